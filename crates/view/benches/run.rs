//! Time to narrate, lay out and paint a run: `cargo bench -p locksim-view --bench run`.

use std::hint::black_box;

use divan::Bencher;
use divan::counter::ItemsCount;
use locksim_analysis::failure_map::FailureMap;
use locksim_analysis::{Run, explain};
use locksim_params::{Query, Resolved};
use locksim_view::diagram::{Scene, Theme, svg_file};

/// The diagram width, in pixels.
const WIDTH: f64 = 960.0;

fn main() {
    divan::main();
}

#[divan::bench]
fn simulate_and_narrate(bencher: Bencher) {
    let run = Resolved::default();
    let narrate = || locksim_view::text::step_log(&Run::of(black_box(&run)));
    bencher.counter(ItemsCount::new(1_u32)).bench(narrate);
}

/// A lost update, a rejected write, a safe run, Redlock's clock jump, a duplicate job, a day of
/// missed jobs, a failover of leaders, a split brain, and each workload with four faults.
const VERDICT_QUERIES: [&str; 11] = [
    "",
    "storage=fencing",
    "pause=3",
    "service=redlock&scenario=clock-jump",
    "workload=cron&scenario=late&pause=2&lease=30",
    "workload=cron&scenario=crash&every=10m&lease=24h&service=redis",
    "workload=leader&scenario=crash",
    "service=kubernetes&workload=leader&lease=15&pause=30",
    "work=3&clients=3&scenario=custom&faults=pause:A:1:8,jump:service:2:9,crash:B:7,outage:service:8:2",
    "work=3&clients=3&workload=cron&scenario=custom&faults=crash:A:1,failover:service:61,pause:B:122:8,crash:B:181",
    "work=3&clients=3&workload=leader&scenario=custom&faults=pause:A:1:2,partition:A-service:5:8,crash:B:12,failover:service:14",
];

/// Explains a run that has already been simulated, and puts the explanation into words.
#[divan::bench(args = VERDICT_QUERIES)]
fn verdict(bencher: Bencher, query: &str) {
    let run = Run::of(Query::parse(query).0.run());
    bencher.bench(|| locksim_view::text::verdict(&run, &explain(black_box(&run))));
}

/// The runs to draw: the default run, the busiest runs that a user is likely to configure, and one
/// in which five clients contend for ten minutes.
const DIAGRAM_QUERIES: [&str; 4] = [
    "",
    "service=redlock&clients=5&scenario=partition",
    "service=redlock&clients=5&lease=120&pause=300",
    "service=redlock&clients=5&jitter=400&seed=3",
];

fn scene(query: &str) -> Scene {
    Scene::new(*Query::parse(query).0.run())
}

/// Lays out the diagram as the page does, without painting it.
#[divan::bench(args = DIAGRAM_QUERIES)]
fn layout(bencher: Bencher, query: &str) {
    let scene = scene(query);
    bencher.bench(|| black_box(&scene).static_diagram(WIDTH));
}

#[divan::bench(args = DIAGRAM_QUERIES)]
fn render_svg(bencher: Bencher, query: &str) {
    let diagram = scene(query).static_diagram(WIDTH);
    bencher.bench(|| svg_file(black_box(&diagram), Theme::Light));
}

/// Computes the failure map, as the page does after a toggle.
#[divan::bench(args = ["", "renew=off&check=on&work=2&storage=fencing", "service=redis", "service=redlock"])]
fn failure_map(bencher: Bencher, query: &str) {
    let setup = *Query::parse(query).0.run().setup();
    bencher.bench(|| FailureMap::of(black_box(&setup)));
}

/// Cases from public incident reports, with runs of up to a day.
const INCIDENT_QUERIES: [&str; 8] = [
    "service=redis&workload=cron&scenario=normal&starts=0,2&lease=30",
    "service=redis&workload=cron&scenario=normal&starts=0,6&work=7",
    "service=redis&workload=cron&every=10m&lease=24h&scenario=custom&faults=crash:A:0.2",
    "service=redis&lease=30&renew=on&scenario=custom&faults=hang:A:0.2",
    "service=redis&lease=none&scenario=crash",
    "workload=leader&lease=30&interval=10&deadline=2&scenario=custom&faults=outage:service:8:7",
    "lease=30&unlock=early&scenario=custom&faults=delay:A-storage:write:1",
    "work=20&lease=60&scenario=custom&faults=revoke:A:5",
];

/// Does all the work that the page does for a query: simulation, diagnosis, story and diagram.
#[divan::bench(args = INCIDENT_QUERIES, sample_count = 20)]
fn simulate_and_render(query: &str) -> String {
    svg_file(&scene(query).static_diagram(WIDTH), Theme::Light)
}
