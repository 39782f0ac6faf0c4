name: Set up
description: Installs Rust, Node.js and Python, and restores the job's caches.

inputs:
  cache:
    description: Whether to use caches. A release does not, because other runs can write to them.
    default: "true"

runs:
  using: composite
  steps:
    # The toolchain is pinned because a later release may add lints that fail the build.
    - shell: bash
      run: |
        rustup toolchain install 1.100.1 --profile minimal --no-self-update
        rustup default 1.100.1
        echo "LOCK_SIMULATOR_CACHE=$RUNNER_TEMP/tools" >> "$GITHUB_ENV"
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    # The Debian containers bring the Python that their servers' packages are built for.
    - if: ${{ !job.container.id }}
      uses: actions/setup-python@v6
      with:
        python-version-file: .python-version
    - if: inputs.cache == 'true'
      uses: Swatinem/rust-cache@v2
      with:
        cache-on-failure: true
    - if: inputs.cache == 'true'
      uses: actions/cache@v6
      with:
        path: ${{ env.LOCK_SIMULATOR_CACHE }}
        key: tools-${{ runner.os }}-${{ github.job }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools.rs', 'xtask/bindgen/**') }}
        restore-keys: tools-${{ runner.os }}-${{ github.job }}-
