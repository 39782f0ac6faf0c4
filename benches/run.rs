//! How fast the default run is: `cargo bench`. Runs per second stand beside the times.

use std::hint::black_box;

use divan::Bencher;
use divan::counter::ItemsCount;
use locksim_analysis::Run;
use locksim_model::{Judge, Outcome, ServiceKind, Trace, World};
use locksim_params::{Params, Query, ranges};
use locksim_view::diagram::{Scene, Theme, file};

/// The width of the picture, in pixels.
const WIDTH: f64 = 960.0;

fn main() {
    divan::main();
}

/// What a search over many runs does: nothing of a run is kept but what came of it.
fn judge(params: Params) -> Outcome {
    let mut world = World::new(params.setup());
    let mut judge = Judge::default();
    while world.step(&mut judge) {}
    judge.conclude(world.end())
}

fn each_run<T>(bencher: Bencher, run: impl Fn(Params) -> T + Sync) {
    bencher.counter(ItemsCount::new(1_u32)).bench(|| run(black_box(Params::default())));
}

#[divan::bench]
fn judged_without_events(bencher: Bencher) {
    each_run(bencher, judge);
}

#[divan::bench]
fn traced(bencher: Bencher) {
    each_run(bencher, |params| Trace::of(params.setup()));
}

#[divan::bench]
fn traced_and_told(bencher: Bencher) {
    each_run(bencher, |params| locksim_view::text::log(&Run::of(params)));
}

/// What is drawn: the default run, runs with as much in them as a reader is likely to set, and one
/// in which five clients get in each other's way for ten minutes.
const DRAWN: [&str; 4] = [
    "",
    "service=redlock&clients=5&scenario=partition",
    "service=redlock&clients=5&lease=120&pause=300",
    "service=redlock&clients=5&jitter=400&seed=3",
];

fn scene(link: &str) -> Scene {
    Scene::new(Query::parse(link).0.params.settled())
}

/// The picture as the page lays it out, without painting it.
#[divan::bench(args = DRAWN)]
fn laid_out(bencher: Bencher, link: &str) {
    let scene = scene(link);
    bencher.bench(|| black_box(&scene).still(WIDTH));
}

#[divan::bench(args = DRAWN)]
fn painted_as_svg(bencher: Bencher, link: &str) {
    let picture = scene(link).still(WIDTH);
    bencher.bench(|| file(black_box(&picture), Theme::Light));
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
    let given = params.checked().expect("the setup is possible");
    bencher.bench(|| judge(black_box(given)));
}

/// Cases from public reports, with runs of up to a day.
const REPORTED: [&str; 8] = [
    "service=redis&workload=cron&scenario=normal&starts=0,2&lease=30",
    "service=redis&workload=cron&scenario=normal&starts=0,6&work=7",
    "service=redis&workload=cron&every=10m&lease=24h&scenario=custom&faults=crash:A:0.2",
    "service=redis&lease=30&renew=on&scenario=custom&faults=hang:A:0.2",
    "service=redis&lease=none&scenario=crash",
    "workload=leader&lease=30&interval=10&deadline=2&scenario=custom&faults=outage:service:8:7",
    "lease=30&unlock=early&scenario=custom&faults=delay:A-storage:write:1",
    "work=20&lease=60&scenario=custom&faults=revoke:A:5",
];

/// All that the page does for a link: the run, its diagnosis, a remedy, the story and the picture.
#[divan::bench(args = REPORTED, sample_count = 20)]
fn simulated_and_drawn(link: &str) -> String {
    file(&scene(link).still(WIDTH), Theme::Light)
}
