name: Test and publish

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  # The weekly run picks up new advisories, and runs all sweeps in full. Their seed is fixed, so a
  # failure is a regression. new-seeds.yml tries other inputs.
  schedule:
    - cron: "17 4 * * 1"

permissions:
  contents: read

# A run on main may be deploying, so only pull requests cancel earlier runs.
concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  NPM_PACKAGE: ${{ vars.NPM_PACKAGE }}

jobs:
  native:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask test --only native,slow,lints

  # This job also tests the build that `serve` makes.
  sweeps:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask test --exhaustive

  dependencies:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask test --only dependencies
      # Only this step checks the advisories.
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          rust-version: 1.100.1
          arguments: --workspace --locked

  # The only release build on Linux. Later jobs test and publish its output.
  site:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
      pages: read
    outputs:
      address: ${{ steps.pages.outputs.base_url }}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      # Until Settings > Pages > Source is "GitHub Actions", this fails and nothing is published.
      - id: pages
        if: github.ref == 'refs/heads/main' && github.event_name != 'schedule'
        continue-on-error: true
        uses: actions/configure-pages@v6
      - name: Say that nothing will be published
        if: steps.pages.outcome == 'failure'
        run: |
          message='The site is not published. To publish it, set Settings > Pages > Source to "GitHub Actions".'
          echo "::warning title=GitHub Pages is off::$message"
          echo "$message" >> "$GITHUB_STEP_SUMMARY"
      - run: cargo xtask build
        env:
          SITE_ADDRESS: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-artifact@v6
        with:
          name: dist
          path: dist
      - if: steps.pages.outcome == 'success'
        uses: actions/upload-pages-artifact@v5
        with:
          path: dist

  # The other engines and the real servers do not block the deployment.
  deploy:
    needs: [native, site, chromium]
    if: needs.site.outputs.address != ''
    concurrency: pages
    timeout-minutes: 10
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5

  # The following jobs run as root on Debian, so xtask can install the packages that they need.
  chromium:
    needs: site
    runs-on: ubuntu-latest
    container:
      image: rust:1.100-bookworm
      options: --init --ipc=host
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: dist
      - run: cargo xtask test --only chromium
        env:
          SITE_ADDRESS: ${{ needs.site.outputs.address }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-results
          path: tests/browser/test-results

  engines:
    needs: site
    runs-on: ubuntu-latest
    container:
      image: rust:1.100-bookworm
      options: --init --ipc=host
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: dist
      # Firefox refuses to run as root if the home directory belongs to another user.
      - run: HOME=/root cargo xtask test --only engines

  hosts:
    needs: site
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    container:
      image: rust:1.100-bookworm
      options: --init --ipc=host
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: dist
      - run: cargo xtask hosts

  servers:
    runs-on: ubuntu-latest
    container:
      image: rust:1.100-bookworm
      options: --init --shm-size=2g
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask test --only snippets,conformance
