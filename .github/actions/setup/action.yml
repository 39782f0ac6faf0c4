name: Set up
description: Installs Rust and Node.js, and restores the caches of a job.

runs:
  using: composite
  steps:
    # Pinned, because the lints of a later release may find what this one does not.
    - shell: bash
      run: |
        rustup toolchain install 1.95.0 --profile minimal --no-self-update
        rustup default 1.95.0
        echo "LOCK_SIMULATOR_CACHE=$RUNNER_TEMP/tools" >> "$GITHUB_ENV"
    - uses: actions/setup-node@v6
      with:
        node-version: 22
    - uses: Swatinem/rust-cache@v2
      with:
        cache-on-failure: true
    - uses: actions/cache@v6
      with:
        path: ${{ env.LOCK_SIMULATOR_CACHE }}
        key: tools-${{ runner.os }}-${{ github.job }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools.rs') }}
        restore-keys: tools-${{ runner.os }}-${{ github.job }}-
