//! Simulation throughput: `cargo bench -p locksim-model --bench run`.

use std::hint::black_box;

use divan::Bencher;
use divan::counter::ItemsCount;
use locksim_model::engine::{OutcomeTracker, World};
use locksim_model::{Outcome, ServiceKind, Setup, Trace};
use locksim_params::{Params, Resolved, ranges};

fn main() {
    divan::main();
}

/// Runs a setup and keeps only its outcome, as a search does.
fn outcome_of(setup: Setup) -> Outcome {
    let mut world = World::new(&setup);
    let mut tracker = OutcomeTracker::default();
    while world.step(&mut tracker).is_continue() {}
    tracker.finish(world.run_end())
}

fn each_run<T>(bencher: Bencher, run: impl Fn(Setup) -> T + Sync) {
    let setup = *Resolved::default().setup();
    bencher.counter(ItemsCount::new(1_u32)).bench(|| run(black_box(setup)));
}

#[divan::bench]
fn outcome_only(bencher: Bencher) {
    each_run(bencher, outcome_of);
}

#[divan::bench]
fn traced(bencher: Bencher) {
    each_run(bencher, |setup| Trace::of(&setup));
}

/// Roughly the longest run that the parameters allow: five Redlock clients poll seven servers at
/// the maximum rate until the run is truncated.
#[divan::bench(sample_count = 10)]
fn longest_run_outcome_only(bencher: Bencher) {
    let params = Params {
        service: ServiceKind::Redlock,
        lease: *ranges::LEASE.end(),
        pause: *ranges::PAUSE.end(),
        work: *ranges::WORK.end(),
        clients: *ranges::CLIENTS.end(),
        latency: *ranges::LATENCY.start(),
        nodes: 7,
        retry: *ranges::RETRY.start(),
        ..Params::default()
    };
    let resolved = params.try_resolve().expect("the parameters should be valid");
    bencher.bench(|| outcome_of(black_box(*resolved.setup())));
}
