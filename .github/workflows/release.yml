name: Release

# Pushing a tag such as v1.2.0 publishes the tested site as an archive, and also publishes the npm
# package if NPM_PACKAGE is set. See docs/releasing.md.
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
      - name: Check that the tag matches the version in Cargo.toml
        run: grep --fixed-strings --line-regexp "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - run: cargo xtask test --only lints,native,build,chromium
        env:
          NPM_PACKAGE: ${{ vars.NPM_PACKAGE }}
          SITE_ADDRESS: ${{ vars.SITE_ADDRESS }}
      - name: Rebuild the site to work at any URL, keeping the npm package built with SITE_ADDRESS
        run: |
          mv dist/lock-simulator.tgz "$RUNNER_TEMP"
          cargo xtask build
          mv "$RUNNER_TEMP/lock-simulator.tgz" dist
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

  npm:
    needs: site
    if: vars.NPM_PACKAGE != ''
    timeout-minutes: 10
    runs-on: ubuntu-latest
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: site
      # setup-node only passes the token to npm if registry-url is set.
      - id: registry
        run: echo "url=$(npm config get registry)" >> "$GITHUB_OUTPUT"
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          registry-url: ${{ steps.registry.outputs.url }}
      - run: tar --extract --file site.tar.gz ./lock-simulator.tgz
      - run: npm publish ./lock-simulator.tgz --access public --provenance
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
