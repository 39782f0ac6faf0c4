//! Input counts for sweeps, which are tests that check a property on many inputs. `cargo test` runs
//! a sample of the inputs, while `cargo xtask test --exhaustive` runs all of them.

use std::env;
use std::mem::discriminant;

use locksim_params::Resolved;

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

/// Returns every input in a full sweep. Otherwise returns every fourth input, and then one for each
/// protocol and workload of the list that those lack. Use it for inputs that are slow to test.
pub fn subsample<T>(
    all: impl IntoIterator<Item = T>,
    run_of: impl Fn(&T) -> Resolved,
) -> impl Iterator<Item = T> {
    let step = if is_full_sweep() { 1 } else { 4 };
    let (regular, others): (Vec<_>, Vec<_>) =
        all.into_iter().enumerate().partition(|(index, _)| index % step == 0);
    let (mut protocols, mut workloads) = (Vec::new(), Vec::new());
    regular.into_iter().chain(others).filter_map(move |(index, input)| {
        let setup = *run_of(&input).setup();
        let (protocol, workload) = (discriminant(&setup.profile().protocol), setup.workload.kind());
        let is_covered = protocols.contains(&protocol) && workloads.contains(&workload);
        protocols.push(protocol);
        workloads.push(workload);
        (index % step == 0 || !is_covered).then_some(input)
    })
}

/// Returns whether to test an input of this size. A full sweep tests every input, while a sample
/// leaves out those above `sample_limit`. Use it if the cost grows much faster than the size.
pub fn includes_size(size: usize, sample_limit: usize) -> bool {
    is_full_sweep() || size <= sample_limit
}
