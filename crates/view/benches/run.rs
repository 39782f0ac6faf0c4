//! Time to narrate, lay out and paint a run: `cargo bench -p locksim-view --bench run`.

use std::hint::black_box;

use divan::Bencher;
use divan::counter::ItemsCount;
use locksim_analysis::Run;
use locksim_params::{Query, Resolved};
use locksim_view::diagram::{Scene, Theme, svg_file};

/// The width of the picture, in pixels.
const WIDTH: f64 = 960.0;

fn main() {
    divan::main();
}

#[divan::bench]
fn traced_and_told(bencher: Bencher) {
    let run = Resolved::default();
    let narrate = || locksim_view::text::step_log(&Run::of(black_box(&run)));
    bencher.counter(ItemsCount::new(1_u32)).bench(narrate);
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
    Scene::new(*Query::parse(link).0.run())
}

/// The picture as the page lays it out, without painting it.
#[divan::bench(args = DRAWN)]
fn laid_out(bencher: Bencher, link: &str) {
    let scene = scene(link);
    bencher.bench(|| black_box(&scene).static_diagram(WIDTH));
}

#[divan::bench(args = DRAWN)]
fn painted_as_svg(bencher: Bencher, link: &str) {
    let picture = scene(link).static_diagram(WIDTH);
    bencher.bench(|| svg_file(black_box(&picture), Theme::Light));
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
    svg_file(&scene(link).static_diagram(WIDTH), Theme::Light)
}
