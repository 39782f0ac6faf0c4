name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  # The weekly run picks up new advisories and gives the property tests a new seed.
  schedule:
    - cron: "17 4 * * 1"

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  native:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - if: github.event_name == 'schedule'
        run: echo "PROPTEST_RNG_SEED=$GITHUB_RUN_ID" | tee --append "$GITHUB_ENV"
      - run: cargo xtask test --quick

  dependencies:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          rust-version: 1.95.0
          arguments: --workspace --locked

  build:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo run --locked --package locksim -- run
      - run: cargo xtask build

  # The following jobs run as root on Debian, so xtask can install the packages that they need.
  chromium:
    runs-on: ubuntu-latest
    container:
      image: rust:1.95-bookworm
      options: --init --ipc=host
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask test --only build,chromium
      - uses: actions/upload-artifact@v6
        with:
          name: dist
          path: dist
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-results
          path: tests/browser/test-results

  engines:
    needs: chromium
    runs-on: ubuntu-latest
    container:
      image: rust:1.95-bookworm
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
    needs: chromium
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    container:
      image: rust:1.95-bookworm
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

  # Injecting a clock jump writes to the server's memory, which requires SYS_PTRACE.
  servers:
    runs-on: ubuntu-latest
    container:
      image: rust:1.95-bookworm
      options: --init --cap-add=SYS_PTRACE
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask test --only snippets,conformance

  # A new seed each week. The model has known differences, so a miss is reported without failing the
  # workflow. These libraries need neither Go nor conda-forge.
  campaign:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    continue-on-error: true
    container:
      image: rust:1.95-bookworm
      options: --init --cap-add=SYS_PTRACE --shm-size=2g
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask conformance fuzz --seed "$GITHUB_RUN_ID" --runs 60 redis-py redisson node-redlock shedlock curator
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: campaign
          path: target/campaigns
