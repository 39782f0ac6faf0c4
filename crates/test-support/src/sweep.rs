//! Input counts for sweeps, which are tests that check a property on many inputs. `cargo test` runs
//! a sample of the inputs, while `cargo xtask test --exhaustive` runs all of them.

use std::env;

fn is_full_sweep() -> bool {
    env::var("LOCK_SIMULATOR_SWEEPS").is_ok_and(|it| it == "all")
}

/// Returns how many random inputs to test: `all` in a full sweep, and a tenth of `all` otherwise.
pub fn input_count(all: usize) -> usize {
    if is_full_sweep() { all } else { all.div_ceil(10) }
}

/// Returns the minimum number of inputs that must reach the case under test: `all` in a full sweep,
/// and a twentieth of `all` otherwise. That is less than the tenth that is run, because a small
/// sample varies more.
pub fn min_hits(all: usize) -> usize {
    if is_full_sweep() { all } else { all / 20 }
}

/// Returns every input in a full sweep, and every fourth input otherwise. Use it for inputs that
/// are slow to test.
pub fn subsample<T>(all: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    all.into_iter().step_by(if is_full_sweep() { 1 } else { 4 })
}

/// Returns whether to test an input of this size. A full sweep tests every input, while a sample
/// leaves out those above `sample_limit`. Use it if the cost grows much faster than the size.
pub fn includes_size(size: usize, sample_limit: usize) -> bool {
    is_full_sweep() || size <= sample_limit
}
