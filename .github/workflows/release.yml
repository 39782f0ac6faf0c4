name: Release

# Pushing a tag such as v1.2.0 publishes the tested site as an archive, the `locksim` binaries, and
# the npm package if NPM_PACKAGE is set. Starting the workflow by hand is a rehearsal, which builds
# the same files and publishes nothing. See docs/releasing.md.
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The tests have a job of their own, so that no test tool can touch what is published.
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          cache: "false"
      - run: cargo xtask test --only native,slow,lints,dependencies

  site:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    env:
      NPM_PACKAGE: ${{ vars.NPM_PACKAGE }}
    outputs:
      prerelease: ${{ steps.version.outputs.prerelease }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          cache: "false"
      - name: Read the version and its changelog, and check that a pushed tag matches it
        id: version
        run: |
          version=$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)
          if [[ $GITHUB_EVENT_NAME == push && $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the version in Cargo.toml requires v$version."
            exit 1
          fi
          if [[ $version == *-* ]]; then prerelease=true; else prerelease=false; fi
          echo "prerelease=$prerelease" >> "$GITHUB_OUTPUT"
          # A release candidate has the text of the version that it precedes.
          awk -v title="${version%%-*}" '/^## / { wanted = $2 == title; next } wanted' CHANGELOG.md > notes.md
          if ! grep --quiet . notes.md; then
            echo "::error::CHANGELOG.md has no section for ${version%%-*}."
            exit 1
          fi
      - name: Build the npm package, which links to SITE_ADDRESS
        run: |
          cargo xtask build
          mv dist/lock-simulator.tgz "$RUNNER_TEMP"
        env:
          SITE_ADDRESS: ${{ vars.SITE_ADDRESS }}
      - name: Build the site, which works at any URL
        run: |
          cargo xtask build
          mv "$RUNNER_TEMP/lock-simulator.tgz" dist
      - name: Check the npm package, without any credentials
        if: vars.NPM_PACKAGE != ''
        run: npm publish ./dist/lock-simulator.tgz --access public --tag next --dry-run
      - run: tar --create --gzip --file site.tar.gz --directory dist .
      - uses: actions/upload-artifact@v6
        with:
          name: site
          path: |
            site.tar.gz
            notes.md

  # This suite builds nothing, so it tests exactly the files that are published. The image is that of
  # test.yml, because the layout tests depend on the browser.
  chromium:
    needs: site
    runs-on: ubuntu-latest
    container:
      image: rust:1.100-bookworm
      options: --init --ipc=host
    timeout-minutes: 60
    env:
      NPM_PACKAGE: ${{ vars.NPM_PACKAGE }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          cache: "false"
      - uses: actions/download-artifact@v7
        with:
          name: site
      - run: mkdir dist && tar --extract --file site.tar.gz --directory dist
      - run: cargo xtask test --only chromium

  release:
    needs: [tests, site, chromium]
    if: github.event_name == 'push'
    timeout-minutes: 10
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: site
      - run: gh release create "$GITHUB_REF_NAME" site.tar.gz --notes-file notes.md --prerelease="$PRERELEASE"
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ needs.site.outputs.prerelease }}

  # The environment holds the token, and admits only tags. A version on npm cannot be replaced, so it
  # comes after the release.
  npm:
    needs: [site, release]
    if: github.event_name == 'push' && vars.NPM_PACKAGE != ''
    environment: npm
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
          node-version: 26
          registry-url: ${{ steps.registry.outputs.url }}
      - run: tar --extract --file site.tar.gz ./lock-simulator.tgz
      - run: npm publish ./lock-simulator.tgz --access public --tag "$TAG" --provenance="$PROVENANCE"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
          TAG: ${{ needs.site.outputs.prerelease == 'true' && 'next' || 'latest' }}
          # npm rejects provenance from a private repository.
          PROVENANCE: ${{ !github.event.repository.private }}

  # No job above waits for the binaries, so a failure here cannot hold back the site.
  binaries:
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, target: x86_64-unknown-linux-musl }
          - { os: macos-latest, target: aarch64-apple-darwin }
          - { os: windows-latest, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    env:
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          cache: "false"
      - name: Build, try and pack locksim
        run: |
          rustup target add "$TARGET"
          cargo install --locked --path crates/cli --target "$TARGET" --root target/install
          target/install/bin/locksim run
          cp LICENSE-APACHE LICENSE-MIT crates/cli/generated/third-party-notices.txt target/install/bin
          tar -czf "locksim-$TARGET.tar.gz" -C target/install/bin .
      - uses: actions/upload-artifact@v6
        with:
          name: locksim-${{ matrix.target }}
          path: locksim-${{ matrix.target }}.tar.gz

  # A rehearsal skips `release`, and therefore this job.
  attach-binaries:
    needs: [release, binaries]
    continue-on-error: true
    timeout-minutes: 10
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: locksim-*
          merge-multiple: true
      - run: gh release upload "$GITHUB_REF_NAME" locksim-*.tar.gz --clobber
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
