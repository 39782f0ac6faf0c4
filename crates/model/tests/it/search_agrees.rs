//! Compares the search with trying all schedules one by one.

use locksim_model::search::{Bounds, FaultKinds, SearchAnswer};
use locksim_model::{Anchor, EventKind, Fault, Outcome, Property, Setup, Start, Trace, World};
use locksim_params::search::parse_kinds;
use locksim_params::{AnalysisOptions, Resolved};
use locksim_test_support::{
    A, any_setups, query_string, resolve_query, run_query, sample, start_search, sweep,
};

use crate::support::brute_force::{Tried, size, try_all};
use crate::support::search_bases;

/// A run with few steps.
fn small(link: &str) -> Resolved {
    resolve_query(&format!("scenario=custom&{link}"))
}

/// Asserts that a search finds the smallest bad run, or none, just as trying all schedules does.
fn assert_agree(link: &str, kinds: FaultKinds, most: u8) {
    assert_agree_on(small(link), kinds, most);
}

fn assert_agree_on(base: Resolved, kinds: FaultKinds, most: u8) {
    let link = base.print();
    let tried: Vec<Tried> = (0..=most).map(|faults| try_all(base, kinds, faults.into())).collect();
    for bad in Property::SEARCHABLE.iter().copied() {
        let bounds = Bounds { property: bad, max_faults: most, kinds };
        let found = start_search(&base, bounds).finish();
        let smallest = found.counterexample.map(|found| {
            let replayed = base.reproduce(&found).expect("what is found can be run");
            let outcome = Outcome::of(*replayed.setup());
            assert!(bad.occurred_in(&outcome), "{link} {}: it does not go wrong", bounds.print());
            let added = found.faults.len() - base.setup().faults.len();
            (added, size(found, added).expect("what was added begins"))
        });
        let best = tried
            .iter()
            .enumerate()
            .find_map(|(faults, tried)| tried.best(bad).map(|size| (faults, size.clone())));
        assert_eq!(smallest, best, "{link} {}", bounds.print());
        let all: u64 = tried.iter().map(Tried::schedules).sum();
        assert!(found.runs <= all, "{link} {}: {} of {all}", bounds.print(), found.runs);
    }
}

#[test]
fn the_search_agrees_with_brute_force_for_one_fault() {
    for link in sweep::subsample([
        "lease=2&latency=100",
        "lease=2&latency=0&check=on&storage=fencing",
        "lease=2&renew=on&abort=on&clients=3",
        "service=zookeeper&lease=2&tick=0.5&storage=fencing",
        "service=zookeeper&lease=2&tick=0.5&renew=on&work=1",
        "service=chubby&lease=2&lock-delay=1",
        "service=chubby&lease=2&storage=conditional&jitter=200&seed=3",
        "service=redis&lease=1&token=incr&storage=fencing",
        "service=redis&lease=1&release=naive&storage=conditional",
        "service=redis&lease=2&storage=value&retry=500&jitter=100",
        "service=redlock&nodes=3&lease=1&retry=500",
        "library=node-redlock&lease=1&retry=500&tries=3",
        "service=zookeeper&lease=2&tick=0.5&max-session=1",
        "service=kubernetes&lease=2&interval=1&storage=fencing",
        "service=postgres&keepalive=2",
        "service=postgres&storage=transaction",
        "service=postgres&pool=transaction&seed=1",
        "service=shedlock&lease=1&retry=500",
        "service=shedlock&lease=1&retry=500&db-time=on&storage=transaction",
        "service=consul&lock-delay=1&latency=0",
    ]) {
        assert_agree(link, FaultKinds::ALL, 1);
    }
}

#[test]
fn the_search_agrees_with_brute_force_for_two_faults() {
    for (link, kinds) in sweep::subsample([
        ("lease=2&work=0&latency=0", "pause.delay"),
        ("lease=2&work=0&latency=0&storage=fencing&fence-reads=on", "pause.crash"),
        ("lease=2&work=0&latency=100&storage=fencing", "delay.crash"),
        ("service=zookeeper&lease=1&tick=0.5&work=0&storage=fencing", "delay.crash.failover"),
        ("service=redis&lease=0.5&retry=500&work=0&latency=100", "delay.jump.failover"),
        ("service=redis&lease=0.5&retry=500&work=0&latency=100", "restart.crash"),
        ("service=kubernetes&lease=1&interval=0.5&work=0&latency=100", "delay.crash.revoke"),
        ("service=postgres&keepalive=1&work=0&latency=100", "delay.crash.failover"),
    ]) {
        assert_agree(link, parse_kinds(kinds, '.').expect("these are kinds"), 2);
    }
}

#[test]
fn faults_that_the_run_has_stay_in_it() {
    for link in sweep::subsample([
        "service=redlock&nodes=3&lease=1&retry=500&faults=partition:A-redis3:0",
        "lease=2&latency=100&faults=pause:A:work:2,delay:B-storage:write:1",
        "lease=2&latency=100&faults=partition:A-service:1:2,failover:service:1",
    ]) {
        assert_agree(link, FaultKinds::ALL, 1);
    }
}

/// The search counts every schedule with one fault of fixed length, as long as it matters how the
/// run without that fault goes on. In a search for late writes, that is until the last write
/// arrives.
#[test]
fn a_search_counts_as_many_schedules_as_there_are() {
    for link in [
        "lease=2&latency=100",
        "lease=2&renew=on&abort=on&clients=3&storage=fencing",
        "service=zookeeper&lease=2&tick=0.5&storage=fencing",
        "service=redis&lease=1&storage=conditional",
        "service=redlock&nodes=3&lease=1&retry=500",
        "service=redlock&nodes=3&lease=1&retry=500&faults=partition:A-redis3:0",
    ] {
        let base = small(link);

        let kinds = parse_kinds("crash.jump.restart.failover", '.').expect("these are kinds");
        let bounds = Bounds { property: Property::LateWrite, max_faults: 1, kinds };
        let is_write = |kind: &EventKind| {
            matches!(kind, EventKind::WriteAccepted { .. } | EventKind::WriteRejected { .. })
        };
        let trace = Trace::of(*base.setup());
        let last = trace.events.iter().rfind(|event| is_write(&event.kind));
        let last = last.expect("somebody writes").at;
        let tried = try_all(base, kinds, 1).begun_by(last);
        assert_eq!(start_search(&base, bounds).finish().runs, 1 + tried, "{link}");
    }
}

/// How many steps a run takes with the longest freeze of A, or without one. The search has no say.
fn most_steps(given: &Resolved) -> usize {
    let length = given.search_space(Bounds::default()).max_duration();
    let freeze = Fault::pause(A, length).with_start(Start::at_anchor(A, Anchor::Work));
    let setup = *given.setup();
    let paused = setup.with_faults(setup.faults.with(freeze).expect("there is room"));
    let steps = |setup: Setup| {
        let mut world = World::new(setup);
        (0..).take_while(|_| world.step(&mut ())).count()
    };
    steps(setup).max(steps(paused))
}

#[test]
fn the_search_agrees_with_brute_force_with_every_key() {
    // A leader with a fine tick has over 100,000 schedules, and brute force runs each from its start.
    // The model checker covers such runs.
    let is_small = |run: &Resolved| most_steps(run) <= 400;
    for run in search_bases().filter(is_small).take(sweep::input_count(40)) {
        assert_agree_on(run, FaultKinds::ALL, 1);
    }
}

#[test]
fn the_write_of_a_second_attempt_can_be_delayed_too() {
    let link = "lease=2&renew=off&abort=on&retry-work=on&faults=pause:A:work:3,crash:B:0";
    assert_agree(link, parse_kinds("delay", '.').expect("a kind"), 1);
    let bounds = Bounds::parse("late:1:delay").expect("bounds");
    assert!(start_search(&small(link), bounds).finish().counterexample.is_some());
}

#[test]
fn with_no_added_fault_the_search_agrees_with_the_run_that_it_starts_from() {
    let retried = run_query(
        "retry-work=on&abort=on&renew=off&scenario=custom&faults=pause:A:work~0.25:8,delay:A-storage:write:8",
    );
    assert_eq!(retried.outcome.late_accepted, 1);
    for params in sample(any_setups()).take(sweep::input_count(10_000)).chain([*retried.params()]) {
        let run = params.resolve();
        let outcome = Outcome::of(run.search_base());
        for &bad in Property::SEARCHABLE {
            let found =
                start_search(&run, Bounds { property: bad, max_faults: 0, kinds: FaultKinds::ALL })
                    .finish();
            assert_eq!(
                found.counterexample.is_some(),
                bad.occurred_in(&outcome),
                "{bad:?} {}",
                query_string(&params)
            );
        }
    }
}

#[test]
fn the_search_agrees_with_brute_force_for_jobs_and_leaders() {
    for link in sweep::subsample([
        "workload=cron&service=redis&lease=1&every=2&hold=1&latency=0",
        "workload=cron&lease=2&every=3&storage=idempotent&latency=0",
        "workload=leader&lease=2&work=1&deadline=1&latency=0",
        "workload=leader&service=kubernetes&lease=2&interval=1&work=1&latency=0",
        "workload=leader&service=postgres&interval=1&deadline=1&keepalive=2&work=1&latency=0",
        "workload=cron&service=shedlock&lease=1&every=2&hold=1&latency=0",
    ]) {
        assert_agree(link, FaultKinds::ALL, 1);
    }
}

#[test]
fn a_search_that_has_spent_its_budget_does_not_say_no() {
    let search = || start_search(&resolve_query("storage=conditional"), Bounds::default());
    assert_eq!(search().finish().answer(), SearchAnswer::No);
    let found = search().with_budget(1_000).finish();
    assert_eq!((found.answer(), found.states), (SearchAnswer::Incomplete, 1_000));
}
