name: macOS and Windows

# Runs both README commands and the release build. It is a workflow of its own, so that no
# deployment waits for it.
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: other-systems-${{ github.ref }}
  cancel-in-progress: true

jobs:
  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - name: Serve the page
        timeout-minutes: 30
        run: |
          cargo xtask serve --port 8080 > "$RUNNER_TEMP/serve.log" 2>&1 &
          trap 'cat "$RUNNER_TEMP/serve.log"' EXIT
          until curl --silent --output /dev/null http://127.0.0.1:8080/; do
            kill -0 $!
            sleep 5
          done
          curl --fail --head http://127.0.0.1:8080/lock-simulator_bg.wasm
          kill $!
      - if: ${{ !cancelled() }}
        run: cargo xtask test
      - if: ${{ !cancelled() }}
        run: cargo xtask build
