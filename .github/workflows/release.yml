name: Release

# A tag such as v1.2.0 publishes the tested site as an archive, for people who host it themselves.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  site:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask test --only lints,native,build,chromium
      - run: tar --create --gzip --file site.tar.gz --directory dist .
      - uses: actions/upload-artifact@v6
        with:
          name: site
          path: site.tar.gz

  release:
    needs: site
    timeout-minutes: 10
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: site
      - run: gh release create "$GITHUB_REF_NAME" site.tar.gz --repo "$GITHUB_REPOSITORY" --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
