//! Compares the search with the stateright model checker.

use locksim_model::search::{Bounds, FaultKinds};
use locksim_model::{Duration, Property, ServiceKind};
use locksim_params::search::parse_bounds;
use locksim_params::search::parse_kinds;
use locksim_params::{Params, Resolved, Scenario};
use locksim_test_support::{resolve_query, seconds, start_search, sweep};

use crate::support::model_checker::{CheckResult, SAFE_CASES, ScheduleModel, VIOLATING_CASES};
use crate::support::{is_affordable, search_bases, services_and_policies};

/// Asserts that the search and the model checker agree on whether a violation exists.
fn assert_agree(run: Resolved, bounds: Bounds) -> CheckResult {
    assert_agree_if_checkable(run, bounds)
        .unwrap_or_else(|| panic!("too many states: {bounds:?} {}", run.print()))
}

/// Asserts that the search agrees with the model checker, unless that gives up.
fn assert_agree_if_checkable(run: Resolved, bounds: Bounds) -> Option<CheckResult> {
    let checked = ScheduleModel::new(&run, bounds).check()?;
    let found = start_search(&run, bounds).finish().counterexample;
    assert_eq!(found.is_some(), checked.has_violation, "{bounds:?} {}", run.print());
    assert!(checked.states > 0);
    Some(checked)
}

/// Returns the searchable properties that apply to the run's workload.
fn applicable_properties(run: &Resolved) -> Vec<Property> {
    Property::SEARCHABLE
        .iter()
        .copied()
        .filter(|it| it.applies_to(run.setup().workload.kind()))
        .collect()
}

fn resolve_custom(query: &str) -> Resolved {
    resolve_query(&["scenario=custom&", query].concat())
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn model_checker_agrees_for_every_service_and_storage() {
    for params in sweep::subsample(services_and_policies(), |params| params.resolve()) {
        let quick = Params {
            lease: seconds(2),
            work: Duration::ZERO,
            nodes: 3,
            lock_delay: Some(Duration::ZERO),
            keepalive: seconds(2),
            ..params
        };
        // Polling and long sessions take many steps. Zero latency reduces the number.
        let quick = match params.service {
            ServiceKind::Kubernetes | ServiceKind::Consul => Params {
                latency: Duration::ZERO,
                interval: Some(
                    quick.resolve().setup().profile().lease().unwrap_or(quick.lease) / 2,
                ),
                ..quick
            },
            _ => quick,
        };
        let resolved = Params { scenario: Scenario::Custom, ..quick }
            .try_resolve()
            .expect("setup should be valid");
        for property in applicable_properties(&resolved) {
            assert_agree(resolved, Bounds { property, max_faults: 1, kinds: FaultKinds::ALL });
        }
    }
}

#[test]
fn model_checker_agrees_for_two_faults() {
    let cases = [
        ("lease=2&work=0&latency=0", "pause.delay"),
        ("lease=2&work=0&latency=0&storage=fencing&fence-reads=on", "pause.crash"),
        ("lease=2&work=0&latency=100&storage=fencing", "delay.crash"),
        ("service=zookeeper&lease=1&tick=0.5&work=0&storage=fencing", "delay.crash.failover"),
        ("service=redis&lease=0.5&retry=500&work=0&latency=100", "delay.jump.failover"),
        ("service=redlock&nodes=3&lease=0.5&retry=500&work=0&latency=100", "delay.restart"),
    ];
    for (query, kinds) in sweep::subsample(cases, |(query, _)| resolve_custom(query)) {
        let kinds = parse_kinds(kinds, '.').expect("fault kinds should be valid");
        for property in applicable_properties(&resolve_custom(query)) {
            assert_agree(resolve_custom(query), Bounds { property, max_faults: 2, kinds });
        }
    }
}

#[test]
fn benchmark_cases_have_expected_results() {
    let agree = |(query, bounds)| {
        assert_agree(resolve_custom(query), parse_bounds(bounds).expect("bounds should be valid"))
    };
    for checked in SAFE_CASES.map(agree) {
        assert!(!checked.has_violation);
        // Schedules that reach the same state are explored only once.
        assert!(checked.unique < checked.states);
    }
    assert!(VIOLATING_CASES.map(agree).iter().all(|checked| checked.has_violation));
}

#[test]
fn model_checker_agrees_for_random_parameters() {
    let wanted = sweep::input_count(25);
    let runs = search_bases().filter(is_affordable).take(wanted + 2);
    let compared = runs.enumerate().filter_map(|(index, run)| {
        let properties = applicable_properties(&run);
        let property = properties[index % properties.len()];
        assert_agree_if_checkable(run, Bounds { property, max_faults: 1, kinds: FaultKinds::ALL })
    });
    assert_eq!(compared.take(wanted).count(), wanted);
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn model_checker_agrees_for_jobs_and_leaders() {
    let queries = [
        "workload=cron&service=redis&lease=1&every=2&hold=1&latency=0",
        "workload=cron&lease=2&every=3&storage=idempotent&latency=0",
        "workload=leader&lease=2&work=1&deadline=1&latency=0",
        "workload=leader&service=kubernetes&lease=2&interval=1&work=1&latency=0",
    ];
    for query in sweep::subsample(queries, |query| resolve_custom(query)) {
        let run = resolve_custom(query);
        for property in applicable_properties(&run) {
            assert_agree(run, Bounds { property, max_faults: 1, kinds: FaultKinds::ALL });
        }
    }
}
