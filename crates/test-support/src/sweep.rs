//! A sweep tries a claim on many inputs. `cargo test` takes a sample of them. `cargo xtask test` takes
//! all, as `.cargo/sweeps.toml` tells it to.

use std::env;

fn is_full_sweep() -> bool {
    env::var("LOCK_SIMULATOR_SWEEPS").is_ok_and(|it| it == "all")
}

/// So many random inputs, or in a sample the first tenth of them.
pub fn input_count(all: usize) -> usize {
    if is_full_sweep() { all } else { all.div_ceil(10) }
}

/// How often a sweep has to meet what it is about. A sample depends more on chance, so it needs only
/// half of its share.
pub fn min_hits(all: usize) -> usize {
    if is_full_sweep() { all } else { all / 20 }
}

/// A list of slow inputs, or in a sample every fourth.
pub fn subsample<T>(all: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    all.into_iter().step_by(if is_full_sweep() { 1 } else { 4 })
}
