//! Input counts for sweeps, which are tests that check a property on many inputs. `cargo test` runs
//! a sample of the inputs, while `cargo xtask test --exhaustive` runs all of them.

use std::env;
use std::mem::discriminant;

use locksim_params::Resolved;

/// Returns whether all inputs are tested.
pub fn is_full_sweep() -> bool {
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

/// Returns every input in a full sweep. Otherwise returns every fourth input, and then one for each
/// protocol, workload and storage check of the list that those lack. Use it for inputs that are
/// slow to test.
pub fn subsample<T>(
    all: impl IntoIterator<Item = T>,
    run_of: impl Fn(&T) -> Resolved,
) -> impl Iterator<Item = T> {
    let step = if is_full_sweep() { 1 } else { 4 };
    let (regular, others): (Vec<_>, Vec<_>) =
        all.into_iter().enumerate().partition(|(index, _)| index % step == 0);
    let (mut protocols, mut workloads, mut checks) = (Vec::new(), Vec::new(), Vec::new());
    regular.into_iter().chain(others).filter_map(move |(index, input)| {
        let run = run_of(&input);
        let is_new = insert(&mut protocols, discriminant(&run.setup().profile().protocol))
            | insert(&mut workloads, run.params().workload)
            | insert(&mut checks, run.params().storage);
        (index % step == 0 || is_new).then_some(input)
    })
}

/// Adds `value` to `seen`, and returns whether it was missing.
fn insert<T: PartialEq>(seen: &mut Vec<T>, value: T) -> bool {
    let is_new = !seen.contains(&value);
    seen.push(value);
    is_new
}

/// Returns whether to test an input of this size. A full sweep tests every input, while a sample
/// leaves out those above `sample_limit`. Use it if the cost grows much faster than the size.
pub fn includes_size(size: usize, sample_limit: usize) -> bool {
    is_full_sweep() || size <= sample_limit
}
