//! Compares the search with a model checker.

use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{Duration, Property, ServiceKind};
use locksim_params::search::parse_kinds;
use locksim_params::{AnalysisOptions, Params, Resolved, Scenario};
use locksim_test_support::{resolve_query, seconds, start_search, sweep};

use crate::support::model_checker::{COMPARED, Checked, GOES_WRONG, Schedules};
use crate::support::{search_bases, services_and_policies};

/// Asserts that both agree on whether some run goes wrong.
fn assert_agree(run: Resolved, bounds: Bounds) -> Checked {
    let found = start_search(&run, bounds).finish().counterexample;
    let checked = Schedules::new(&run, bounds).check();
    assert_eq!(found.is_some(), checked.goes_wrong, "{bounds:?} {}", run.print());
    assert!(checked.states > 0);
    checked
}

/// What can go wrong in the workload of a setup.
fn possible_in(run: &Resolved) -> Vec<Property> {
    Property::SEARCHABLE
        .iter()
        .copied()
        .filter(|it| it.applies_to(run.setup().workload.kind()))
        .collect()
}

fn linked(link: &str) -> Resolved {
    resolve_query(&["scenario=custom&", link].concat())
}

#[test]
fn a_model_checker_comes_to_the_same_verdict_for_every_service_and_storage() {
    for params in sweep::subsample(services_and_policies()) {
        let quick = Params {
            lease: seconds(2),
            work: Duration::ZERO,
            nodes: 3,
            lock_delay: Some(Duration::ZERO),
            keepalive: seconds(2),
            ..params
        };
        // Polls and long sessions take many steps. Without latency they take fewer.
        let quick = match params.service {
            ServiceKind::Kubernetes | ServiceKind::Consul => Params {
                latency: Duration::ZERO,
                interval: Some(quick.resolve().setup().profile().finite_lease() / 2),
                ..quick
            },
            _ => quick,
        };
        let given =
            Params { scenario: Scenario::Custom, ..quick }.try_resolve().expect("it is possible");
        for bad in possible_in(&given) {
            assert_agree(given, Bounds { property: bad, max_faults: 1, kinds: FaultKinds::ALL });
        }
    }
}

#[test]
fn a_model_checker_comes_to_the_same_verdict_with_two_faults() {
    for (link, kinds) in sweep::subsample([
        ("lease=2&work=0&latency=0", "pause.delay"),
        ("lease=2&work=0&latency=0&storage=fencing&fence-reads=on", "pause.crash"),
        ("lease=2&work=0&latency=100&storage=fencing", "delay.crash"),
        ("service=zookeeper&lease=1&tick=0.5&work=0&storage=fencing", "delay.crash.failover"),
        ("service=redis&lease=0.5&retry=500&work=0&latency=100", "delay.jump.failover"),
        ("service=redlock&nodes=3&lease=0.5&retry=500&work=0&latency=100", "delay.restart"),
    ]) {
        let kinds = parse_kinds(kinds, '.').expect("these are kinds");
        for bad in possible_in(&linked(link)) {
            assert_agree(linked(link), Bounds { property: bad, max_faults: 2, kinds });
        }
    }
}

#[test]
fn the_setups_of_the_benchmark_go_wrong_exactly_where_it_says_so() {
    let agree = |(link, bounds)| {
        assert_agree(linked(link), Bounds::parse(bounds).expect("these are bounds"))
    };
    for checked in COMPARED.map(agree) {
        assert!(!checked.goes_wrong);
        // Schedules that lead to the same state are continued only once.
        assert!(checked.unique < checked.states);
    }
    assert!(GOES_WRONG.map(agree).iter().all(|checked| checked.goes_wrong));
}

#[test]
fn a_model_checker_comes_to_the_same_verdict_with_every_key() {
    for (number, run) in search_bases().take(sweep::input_count(25)).enumerate() {
        let possible = possible_in(&run);
        let bad = possible[number % possible.len()];
        assert_agree(run, Bounds { property: bad, max_faults: 1, kinds: FaultKinds::ALL });
    }
}

#[test]
fn a_model_checker_comes_to_the_same_verdict_for_jobs_and_leaders() {
    for link in sweep::subsample([
        "workload=cron&service=redis&lease=1&every=2&hold=1&latency=0",
        "workload=cron&lease=2&every=3&storage=idempotent&latency=0",
        "workload=leader&lease=2&work=1&deadline=1&latency=0",
        "workload=leader&service=kubernetes&lease=2&interval=1&work=1&latency=0",
    ]) {
        let run = linked(link);
        for bad in possible_in(&run) {
            assert_agree(run, Bounds { property: bad, max_faults: 1, kinds: FaultKinds::ALL });
        }
    }
}
