//! Search throughput: `cargo bench --bench search`. The counters report schedules decided per
//! second and states visited per second. The `stateright` benchmarks measure that model checker on
//! the same inputs.

#[path = "../tests/it/support/model_checker.rs"]
mod model_checker;

use std::hint::black_box;

use divan::Bencher;
use divan::counter::ItemsCount;
use locksim_model::search::{Bounds, Search, SearchResult};
use locksim_params::search::parse_bounds;
use locksim_params::{Query, Resolved};
use model_checker::{CheckResult, SAFE_CASES, ScheduleModel, VIOLATING_CASES};

fn main() {
    divan::main();
}

/// The query and bounds of each search. Some have no violation, so they explore the whole space.
const SEARCHES: [(&str, &str); 8] = [
    ("", "overwritten:1"),
    ("storage=fencing", "overwritten:1"),
    ("storage=fencing", "lost-update:1"),
    ("storage=fencing", "double:1"),
    ("service=zookeeper&storage=fencing", "overwritten:1"),
    ("service=redis&storage=conditional", "overwritten:1"),
    ("service=redlock&storage=conditional", "overwritten:1"),
    ("storage=fencing", "overwritten:2:pause.delay"),
];

fn parse_case((query, bounds): (&str, &str)) -> (Resolved, Bounds) {
    let query = Query::parse(&["scenario=custom&", query].concat()).0;
    (*query.run(), parse_bounds(bounds).expect("the bounds should be valid"))
}

fn search(case: (&str, &str)) -> SearchResult {
    let (run, bounds) = parse_case(case);
    Search::from_space(run.search_space(bounds)).finish()
}

#[divan::bench(args = SEARCHES)]
fn schedules(bencher: Bencher, case: (&str, &str)) {
    let runs = search(case).runs;
    bencher.counter(ItemsCount::new(runs)).bench(|| search(black_box(case)));
}

#[divan::bench(args = SAFE_CASES)]
fn states(bencher: Bencher, case: (&str, &str)) {
    let states = search(case).states;
    bencher.counter(ItemsCount::new(states)).bench(|| search(black_box(case)));
}

#[divan::bench(args = SAFE_CASES)]
fn states_of_stateright(bencher: Bencher, case: (&str, &str)) {
    let states = check(case).states;
    bencher.counter(ItemsCount::new(states)).bench(|| check(black_box(case)).has_violation);
}

/// Measures the time to the first counterexample, which is not necessarily the smallest.
#[divan::bench(args = VIOLATING_CASES)]
fn first_counterexample(bencher: Bencher, case: (&str, &str)) {
    bencher.bench(|| {
        let (run, bounds) = parse_case(black_box(case));
        let mut search = Search::from_space(run.search_space(bounds));
        while search.result().counterexample.is_none() && search.advance(10) {}
        search.result().runs
    });
}

#[divan::bench(args = VIOLATING_CASES)]
fn first_counterexample_of_stateright(bencher: Bencher, case: (&str, &str)) {
    bencher.bench(|| check(black_box(case)).has_violation);
}

fn check(case: (&str, &str)) -> CheckResult {
    let (run, bounds) = parse_case(case);
    ScheduleModel::new(&run, bounds).check().expect("model checker should finish")
}
