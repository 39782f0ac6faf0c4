//! Simulation throughput: `cargo bench -p locksim-model --bench run`.

use std::hint::black_box;

use divan::Bencher;
use divan::counter::ItemsCount;
use locksim_model::{Outcome, OutcomeTracker, ServiceKind, Setup, Trace, World};
use locksim_params::{Params, Resolved, ranges};

fn main() {
    divan::main();
}

/// What a search over many runs does: nothing of a run is kept but what came of it.
fn judge(setup: Setup) -> Outcome {
    let mut world = World::new(setup);
    let mut judge = OutcomeTracker::default();
    while world.step(&mut judge) {}
    judge.finish(world.run_end())
}

fn each_run<T>(bencher: Bencher, run: impl Fn(Setup) -> T + Sync) {
    let setup = *Resolved::default().setup();
    bencher.counter(ItemsCount::new(1_u32)).bench(|| run(black_box(setup)));
}

#[divan::bench]
fn judged_without_events(bencher: Bencher) {
    each_run(bencher, judge);
}

#[divan::bench]
fn traced(bencher: Bencher) {
    each_run(bencher, Trace::of);
}

/// About the longest run that can be set up: five clients of Redlock poll seven servers as often
/// as they may, until the run is cut short.
#[divan::bench(sample_count = 10)]
fn longest_judged_without_events(bencher: Bencher) {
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
    let given = params.try_resolve().expect("the setup is possible");
    bencher.bench(|| judge(black_box(*given.setup())));
}
