//! Compares the search with a brute-force enumeration of all fault schedules.

use locksim_model::search::{Bounds, FaultKinds, SearchAnswer};
use locksim_model::{EventKind, Outcome, Property, Trace};
use locksim_params::Resolved;
use locksim_params::search::parse_kinds;
use locksim_params::search::{parse_bounds, print_bounds};
use locksim_test_support::{
    any_setups, query_string, resolve_query, run_query, sample, start_search, sweep,
};

use crate::support::brute_force::{Enumeration, enumerate_schedules, schedule_size};
use crate::support::{is_affordable, max_steps, search_bases};

/// Resolves `query` with the custom scenario. The run should be small enough for brute force.
fn small(query: &str) -> Resolved {
    resolve_query(&format!("scenario=custom&{query}"))
}

/// Asserts that the search and brute force find the same smallest counterexample, or both find
/// none.
fn assert_agree(query: &str, kinds: FaultKinds, max_faults: u8) {
    assert_agree_on(small(query), kinds, max_faults);
}

fn assert_agree_on(base: Resolved, kinds: FaultKinds, max_faults: u8) {
    let query = base.print();
    let tried: Vec<Enumeration> =
        (0..=max_faults).map(|faults| enumerate_schedules(base, kinds, faults.into())).collect();
    for property in Property::SEARCHABLE.iter().copied() {
        let bounds = Bounds { property, max_faults, kinds };
        let found = start_search(&base, bounds).finish();
        let smallest = found.counterexample.map(|found| {
            let replayed = base.reproduce(&found).expect("counterexample should be reproducible");
            let outcome = Outcome::of(replayed.setup());
            assert!(
                property.occurred_in(&outcome),
                "{query} {}: replay has no violation",
                print_bounds(bounds)
            );
            let added = found.faults.len() - base.setup().faults.len();
            (added, schedule_size(found, added).expect("added faults should start"))
        });
        let best = tried
            .iter()
            .enumerate()
            .find_map(|(faults, tried)| tried.best(property).map(|size| (faults, size.clone())));
        assert_eq!(smallest, best, "{query} {}", print_bounds(bounds));
        let all: u64 = tried.iter().map(Enumeration::schedules).sum();
        assert!(found.runs <= all, "{query} {}: {} of {all}", print_bounds(bounds), found.runs);
    }
}

#[test]
fn search_agrees_with_brute_force_for_one_fault() {
    let queries = [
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
        "service=redis&workload=cron&lease=1&every=2&once=on",
        "service=zookeeper&lease=2&tick=0.5&max-session=1",
        "service=kubernetes&lease=2&interval=1&storage=fencing",
        "service=postgres&keepalive=2",
        "service=postgres&storage=transaction",
        "service=postgres&pool=transaction&seed=1",
        "service=shedlock&lease=1&retry=500",
        "service=shedlock&lease=1&retry=500&db-time=on&storage=transaction",
        "service=consul&lock-delay=1&latency=0",
    ];
    for query in sweep::subsample(queries, |query| small(query)) {
        assert_agree(query, FaultKinds::ALL, 1);
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn search_agrees_with_brute_force_for_two_faults() {
    let cases = [
        ("lease=2&work=0&latency=0", "pause.delay"),
        ("lease=2&work=0&latency=0&storage=fencing&fence-reads=on", "pause.crash"),
        ("lease=2&work=0&latency=100&storage=fencing", "delay.crash"),
        ("service=zookeeper&lease=1&tick=0.5&work=0&storage=fencing", "delay.crash.failover"),
        ("service=redis&lease=0.5&retry=500&work=0&latency=100", "delay.jump.failover"),
        ("service=redis&lease=0.5&retry=500&work=0&latency=100", "restart.crash"),
        ("service=kubernetes&lease=1&interval=0.5&work=0&latency=100", "delay.crash.revoke"),
        ("service=postgres&keepalive=1&work=0&latency=100", "delay.crash.failover"),
    ];
    for (query, kinds) in sweep::subsample(cases, |(query, _)| small(query)) {
        assert_agree(query, parse_kinds(kinds, '.').expect("fault kinds should be valid"), 2);
    }
}

#[test]
fn search_keeps_faults_of_base_run() {
    let queries = [
        "service=redlock&nodes=3&lease=1&retry=500&faults=partition:A-redis3:0",
        "lease=2&latency=100&faults=pause:A:work:2,delay:B-storage:write:1",
        "lease=2&latency=100&faults=partition:A-service:1:2,failover:service:1",
    ];
    for query in sweep::subsample(queries, |query| small(query)) {
        assert_agree(query, FaultKinds::ALL, 1);
    }
}

/// The search must count every schedule that has one fault of fixed duration, unless the fault
/// starts too late to affect the result. In a search for late writes, a fault is too late once the
/// last write has arrived.
#[test]
fn search_counts_every_schedule() {
    for query in [
        "lease=2&latency=100",
        "lease=2&renew=on&abort=on&clients=3&storage=fencing",
        "service=zookeeper&lease=2&tick=0.5&storage=fencing",
        "service=redis&lease=1&storage=conditional",
        "service=redlock&nodes=3&lease=1&retry=500",
        "service=redlock&nodes=3&lease=1&retry=500&faults=partition:A-redis3:0",
    ] {
        let base = small(query);

        let kinds =
            parse_kinds("crash.jump.restart.failover", '.').expect("fault kinds should be valid");
        let bounds = Bounds { property: Property::LateWrite, max_faults: 1, kinds };
        let is_write = |kind: &EventKind| {
            matches!(kind, EventKind::WriteAccepted { .. } | EventKind::WriteRejected { .. })
        };
        let trace = Trace::of(base.setup());
        let last = trace.events.iter().rfind(|event| is_write(&event.kind));
        let last = last.expect("run should have a write").at;
        let tried = enumerate_schedules(base, kinds, 1).started_by(last);
        assert_eq!(start_search(&base, bounds).finish().runs, 1 + tried, "{query}");
    }
}

#[test]
fn search_agrees_with_brute_force_for_random_parameters() {
    // A leader with a short ZooKeeper tick has over 100,000 fault schedules, which is too many for
    // brute force. The model checker covers those runs instead.
    let is_small = |run: &Resolved| max_steps(run) <= 400;
    for run in search_bases().filter(is_small).filter(is_affordable).take(sweep::input_count(40)) {
        assert_agree_on(run, FaultKinds::ALL, 1);
    }
}

#[test]
fn search_tries_a_pause_that_only_delays_the_report_of_a_loss() {
    let query = "library=patroni&workload=update&lease=0.5&renew=on&abort=on&work=0&hold=0.783154&interval=2.85&deadline=auto";
    assert_agree(query, parse_kinds("pause", '.').expect("fault kind should be valid"), 1);
}

#[test]
fn search_can_delay_write_of_second_attempt() {
    let query = "lease=2&renew=off&abort=on&retry-work=on&faults=pause:A:work:3,crash:B:0";
    assert_agree(query, parse_kinds("delay", '.').expect("fault kind should be valid"), 1);
    let bounds = parse_bounds("late:1:delay").expect("bounds should be valid");
    assert!(start_search(&small(query), bounds).finish().counterexample.is_some());
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn zero_fault_search_agrees_with_base_run() {
    let retried = run_query(
        "retry-work=on&abort=on&renew=off&scenario=custom&faults=pause:A:work~0.25:8,delay:A-storage:write:8",
    );
    assert_eq!(retried.outcome.late_accepted, 1);
    let waits_again = run_query(
        "library=curator&scenario=custom&lease=6&work=1.871&faults=hang:A:1.75,forget:service:7.133998:16.25",
    );
    let regressions = [retried, waits_again].map(|run| *run.params());
    for params in sample(any_setups()).take(sweep::input_count(10_000)).chain(regressions) {
        let run = params.resolve();
        let outcome = Outcome::of(&run.search_base());
        for &property in Property::SEARCHABLE {
            let found =
                start_search(&run, Bounds { property, max_faults: 0, kinds: FaultKinds::ALL })
                    .finish();
            assert_eq!(
                found.counterexample.is_some(),
                property.occurred_in(&outcome),
                "{property:?} {}",
                query_string(&params)
            );
        }
    }
}

#[test]
fn search_agrees_with_brute_force_for_jobs_and_leaders() {
    let queries = [
        "workload=cron&service=redis&lease=1&every=2&hold=1&latency=0",
        "workload=cron&lease=2&every=3&storage=idempotent&latency=0",
        "workload=leader&lease=2&work=1&deadline=1&latency=0",
        "workload=leader&service=kubernetes&lease=2&interval=1&work=1&latency=0",
        "workload=leader&service=postgres&interval=1&deadline=1&keepalive=2&work=1&latency=0",
        "workload=cron&service=shedlock&lease=1&every=2&hold=1&latency=0",
    ];
    for query in sweep::subsample(queries, |query| small(query)) {
        assert_agree(query, FaultKinds::ALL, 1);
    }
}

#[test]
fn search_with_exhausted_budget_is_incomplete() {
    let search = || start_search(&resolve_query("storage=conditional"), Bounds::default());
    assert_eq!(search().finish().answer(), SearchAnswer::No);
    let found = search().with_budget(1_000).finish();
    assert_eq!((found.answer(), found.states), (SearchAnswer::Incomplete, 1_000));
}

#[test]
fn search_agrees_if_a_later_write_overtakes_the_delayed_one() {
    let query = "service=chubby&workload=cron&lease=1.216328&renew=on&work=0.465911&every=1.5&hold=1.161714&interval=2.85&unlock=early";
    assert_agree(query, parse_kinds("pause.delay", '.').expect("fault kinds should be valid"), 1);
}

#[test]
fn restart_that_keeps_the_locks_is_searched_as_a_refusing_outage() {
    let query = "service=shedlock&lease=1&renew=work&work=1.5&latency=295.777&starts=1.5&worst-backoff=on&retry=300&max-wait=1.589678";
    assert_agree(query, parse_kinds("refuse.forget", '.').expect("fault kinds should be valid"), 1);
}
