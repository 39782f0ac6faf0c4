//! How fast searches are: `cargo bench --bench search`. The number of schedules decided in a second
//! and that of steps taken in a second stand beside the times; below them is the same for the model
//! checker stateright.

#[path = "../tests/it/support/model_checker.rs"]
mod model_checker;

use std::hint::black_box;

use divan::Bencher;
use divan::counter::ItemsCount;
use locksim_model::search::{Bounds, Search, SearchResult};
use locksim_params::{AnalysisOptions, Query, Resolved};
use model_checker::{COMPARED, Checked, GOES_WRONG, Schedules};

fn main() {
    divan::main();
}

/// What is searched: a link, with the bounds. In some nothing goes wrong, so all is tried.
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

fn parts((link, bounds): (&str, &str)) -> (Resolved, Bounds) {
    let query = Query::parse(&["scenario=custom&", link].concat()).0;
    (*query.run(), Bounds::parse(bounds).expect("these are bounds"))
}

fn search(of: (&str, &str)) -> SearchResult {
    let (run, bounds) = parts(of);
    Search::from_space(run.search_space(bounds)).finish()
}

#[divan::bench(args = SEARCHES)]
fn schedules(bencher: Bencher, of: (&str, &str)) {
    let runs = search(of).runs;
    bencher.counter(ItemsCount::new(runs)).bench(|| search(black_box(of)));
}

#[divan::bench(args = COMPARED)]
fn states(bencher: Bencher, of: (&str, &str)) {
    let states = search(of).states;
    bencher.counter(ItemsCount::new(states)).bench(|| search(black_box(of)));
}

#[divan::bench(args = COMPARED)]
fn states_of_stateright(bencher: Bencher, of: (&str, &str)) {
    let states = check(of).states;
    bencher.counter(ItemsCount::new(states)).bench(|| check(black_box(of)).goes_wrong);
}

/// Until one run is known that goes wrong, be it the smallest or not.
#[divan::bench(args = GOES_WRONG)]
fn first_counterexample(bencher: Bencher, of: (&str, &str)) {
    bencher.bench(|| {
        let (run, bounds) = parts(black_box(of));
        let mut search = Search::from_space(run.search_space(bounds));
        while search.result().counterexample.is_none() && search.advance(10) {}
        search.result().runs
    });
}

#[divan::bench(args = GOES_WRONG)]
fn first_counterexample_of_stateright(bencher: Bencher, of: (&str, &str)) {
    bencher.bench(|| check(black_box(of)).goes_wrong);
}

fn check(of: (&str, &str)) -> Checked {
    let (run, bounds) = parts(of);
    Schedules::new(&run, bounds).check()
}
