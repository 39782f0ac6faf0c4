name: New seeds

# Tries inputs that nobody has seen, with the ID of the run as their seed. It is a workflow of its
# own, because a failure here is an old bug and not a regression. See docs/testing.md.
on:
  workflow_dispatch:
  schedule:
    - cron: "17 4 * * 4"

permissions:
  contents: read

jobs:
  # Soundness fails on a bug that misleads a user. Presentation only lists blemishes in its summary.
  sweep:
    name: ${{ matrix.kind }}
    strategy:
      fail-fast: false
      matrix:
        kind: [soundness, presentation]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: cargo xtask sweep ${{ matrix.kind }} "$GITHUB_RUN_ID"

  # The model has known differences, so a miss is reported without failing the workflow. These
  # libraries need neither Go nor conda-forge. A clock jump writes to the server's memory, which
  # requires SYS_PTRACE.
  campaign:
    runs-on: ubuntu-latest
    continue-on-error: true
    container:
      image: rust:1.100-bookworm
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
