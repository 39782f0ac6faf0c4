name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# Let a running deployment finish, so that the site is never left partially published.
concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  # The slow checks run in test.yml and do not block the deployment.
  site:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      # This fails until Settings > Pages > Source is "GitHub Actions".
      - id: pages
        uses: actions/configure-pages@v6
      - run: |
          cargo xtask test --quick
          cargo xtask build
          cargo xtask browser -- --grep @smoke
        env:
          SITE_ADDRESS: ${{ steps.pages.outputs.base_url }}
          NPM_PACKAGE: ${{ vars.NPM_PACKAGE }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist

  deploy:
    needs: site
    timeout-minutes: 10
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
