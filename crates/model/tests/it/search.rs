//! The counterexamples that the search should and should not find.

use locksim_model::search::{Bounds, FaultKinds, SearchProgress, SearchResult};
use locksim_model::{
    Duration, FaultKind, Outcome, OutcomeClass, Property, ServiceKind, Setup, StorageCheckKind,
};
use locksim_params::search::{self, parse_kinds, print_bounds};
use locksim_params::{Params, Query, RenewalChoice, Resolved};
use locksim_test_support::{
    parse_bounds, resolve_query, seconds, services_with_tokens, start_search, sweep,
};

use crate::support::services_and_policies;

fn kinds(keywords: &str) -> FaultKinds {
    parse_kinds(keywords, '.').expect("fault kinds should be valid")
}

fn default_run(service: ServiceKind) -> Resolved {
    Params { service, ..Params::default() }.resolve()
}

fn search(params: Params, bounds: Bounds) -> SearchResult {
    let resolved = params.try_resolve().expect("test setup should be valid");
    start_search(&resolved, bounds).finish()
}

/// Returns `params` adjusted for a shorter run, to keep the search fast.
fn shortened(params: Params) -> Params {
    let (lease, tick, retry) = (seconds(2), Duration::from_millis(500), seconds(1));
    Params { work: Duration::ZERO, lease, tick: Some(tick), retry, nodes: 3, ..params }
}

fn parse_params(text: &str) -> Params {
    let (query, notices) = Query::parse(text);
    assert_eq!(notices, [], "{text}");
    query.params
}

/// Replays the counterexample `found` from its query string, and returns the outcome. `searched` is
/// the run in which the search found it.
fn replayed(searched: Params, found: Setup) -> Outcome {
    let query = searched.resolve().query_for(&found).expect("counterexample should have a URL");
    Outcome::of(resolve_query(&query).setup())
}

#[test]
fn one_fault_breaks_every_service_without_fencing() {
    for service in ServiceKind::ALL.iter().copied() {
        let params = Params { service, ..Params::default() };
        // Without a lease, no write is late, but an update can still be lost.
        let bounds = parse_bounds(if params.resolve().setup().profile().has_lease() {
            "overwritten"
        } else {
            "lost-update"
        });
        let found = search(params, bounds);
        let run = found.counterexample.expect("search should find a counterexample");
        assert_eq!(run.faults.len(), 1, "{service:?}");
        assert!(bounds.property.occurred_in(&replayed(params, run)), "{service:?}");
    }
}

/// If a scenario causes a violation with a single fault, a search for that kind of fault must also
/// find the violation. This holds for any start times, lease, latency and fault duration.
#[test]
fn search_finds_violations_of_single_fault_scenarios() {
    const SERVICES: [&str; 7] = [
        "service=etcd",
        "service=zookeeper",
        "service=chubby&lock-delay=4",
        "service=redis&retry=2000",
        "service=redlock&nodes=3&retry=2000",
        "service=etcd&clients=3&renew=on",
        "service=chubby&storage=fencing",
    ];
    const SCENARIOS: [(&str, &str); 7] = [
        ("pause", "pause"),
        ("check-pause", "pause"),
        ("crash", "crash"),
        ("delay", "delay"),
        ("partition", "partition"),
        ("clock-jump", "jump"),
        ("failover", "failover"),
    ];
    const TIMES: [&str; 7] = [
        "pause=5.2",
        "starts=0,20&pause=30",
        "lease=2&starts=0,10&pause=12",
        "lease=2&latency=500&pause=10",
        "lease=10&latency=3000&pause=30",
        "lease=20&latency=5000&pause=75&jitter=1000",
        "lease=2&starts=4,0,12&pause=15",
    ];
    let mut found_count = 0;
    for (service, (scenario, kind)) in
        SERVICES.iter().flat_map(|service| SCENARIOS.map(|scenario| (service, scenario)))
    {
        // Searching partitions takes longer, because A keeps working during the fault.
        let times = TIMES.iter().take(if kind == "partition" { 4 } else { TIMES.len() });
        for times in times {
            let query = format!("{service}&scenario={scenario}&{times}");
            let params = parse_params(&query).try_resolve().expect("setup should be valid");
            // With Redlock, some scenarios have more than one fault.
            if params.setup().faults.len() > 1 {
                continue;
            }
            let outcome = Outcome::of(params.setup());
            for property in Property::SEARCHABLE
                .iter()
                .copied()
                .filter(|property| property.occurred_in(&outcome))
            {
                let mut search =
                    start_search(&params, Bounds { property, max_faults: 1, kinds: kinds(kind) });
                while search.advance(100)
                    && search.result().counterexample.is_none()
                    && search.result().states < 400_000
                {}
                let found = search.result();
                assert!(found.counterexample.is_some(), "{query} {property:?}: {found:?}");
                found_count += 1;
            }
        }
    }
    assert!(found_count > 300, "{found_count}");
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn fencing_prevents_late_write_from_overwriting_newer_value() {
    for &service in sweep::subsample(services_with_tokens(), |service| default_run(**service)) {
        let fenced = Params { service, storage: StorageCheckKind::Fencing, ..Params::default() };
        assert_eq!(search(fenced, parse_bounds("overwritten")).counterexample, None, "{service:?}");
        let two_faults = parse_bounds("overwritten:2:pause.delay");
        assert_eq!(search(shortened(fenced), two_faults).counterexample, None, "{service:?}");
    }
}

#[test]
fn fencing_can_lose_update_unless_reads_are_fenced() {
    for &service in sweep::subsample(services_with_tokens(), |service| default_run(**service)) {
        let fenced = Params { service, storage: StorageCheckKind::Fencing, ..Params::default() };
        let bounds = Bounds::default();
        let run =
            search(fenced, bounds).counterexample.expect("search should find a counterexample");
        assert_eq!(run.faults.len(), 1, "{service:?}");
        assert!(replayed(fenced, run).lost_updates > 0, "{service:?}");
        let fenced_reads = Params { fence_reads: true, ..fenced };
        assert_eq!(search(fenced_reads, bounds).counterexample, None, "{service:?}");
        let two_faults = Bounds { max_faults: 2, kinds: kinds("pause.delay"), ..bounds };
        assert_eq!(search(shortened(fenced_reads), two_faults).counterexample, None, "{service:?}");
    }
}

#[test]
fn conditional_write_loses_no_update_on_any_service() {
    for service in ServiceKind::ALL.iter().copied() {
        let params =
            Params { service, storage: StorageCheckKind::Conditional, ..Params::default() };
        let bounds = Bounds::default();
        assert_eq!(search(params, bounds).counterexample, None, "{service:?}");
        let two_faults = Bounds { max_faults: 2, kinds: kinds("pause.delay"), ..bounds };
        assert_eq!(search(shortened(params), two_faults).counterexample, None, "{service:?}");
    }
}

#[test]
fn redlock_fails_once_clock_jumps_cost_holder_its_majority() {
    for (partitions, jumps) in
        [("partition:A-redis4:0,partition:A-redis5:0", 1), ("partition:A-redis5:0", 2), ("", 3)]
    {
        let base = parse_params(&format!("service=redlock&scenario=custom&faults={partitions}"));
        let found = search(base, parse_bounds("double:4:jump"));
        let run = found.counterexample.expect("search should find a counterexample");
        let added = run.faults.len() - base.faults.len();
        assert_eq!(added, jumps, "{partitions}");
        assert!(!replayed(base, run).lease_overlap.is_zero(), "{partitions}");
    }
}

#[test]
fn delayed_redlock_restart_causes_no_lease_overlap() {
    let partitioned =
        "service=redlock&scenario=custom&faults=partition:A-redis4:0,partition:A-redis5:0";
    let bounds = parse_bounds("double:1:restart");
    let run = search(parse_params(partitioned), bounds)
        .counterexample
        .expect("search should find a counterexample");
    assert!(!replayed(parse_params(partitioned), run).lease_overlap.is_zero());
    let delayed = parse_params(&[partitioned, "&restart=delayed"].concat());
    assert_eq!(search(delayed, bounds).counterexample, None);
}

#[test]
fn no_lease_overlap_without_state_loss_or_clock_fault() {
    let bounds = parse_bounds("double:1:pause.crash.delay.partition");
    for params in services_and_policies() {
        let counterexample = search(params, bounds).counterexample;
        if params.service == ServiceKind::Postgres
            && params.storage == StorageCheckKind::Transaction
        {
            // The holder has no lease, and waits for its commit until after the server has dropped it.
            let run = counterexample.expect("a partition should outlast the TCP keepalive");
            assert_eq!(run.faults[0].kind, FaultKind::Partition);
            assert_eq!(Outcome::of(&run).class(), OutcomeClass::Protected);
        } else {
            assert_eq!(counterexample, None, "{params:?}");
        }
    }
    for service in ServiceKind::ALL.iter().copied() {
        let plain = Params { service, ..Params::default() };
        for params in [
            Params { renew: RenewalChoice::On, ..plain },
            Params { renew: RenewalChoice::On, abort_on_lease_loss: true, ..plain },
            Params { clients: 3, ..plain },
        ] {
            assert_eq!(search(params, bounds).counterexample, None, "{params:?}");
        }
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn curator_leader_that_returns_to_standby_causes_no_lease_overlap() {
    let leader = "library=curator&workload=leader&scenario=custom";
    let partitioned = resolve_query(&format!("{leader}&faults=partition:A-service:1:100"));
    assert_eq!(Outcome::of(partitioned.setup()).lease_overlap, Duration::ZERO);
    let found = search(parse_params(leader), parse_bounds("double:1:partition"));
    assert_eq!(found.counterexample, None);
}

#[test]
fn single_lost_message_never_loses_data() {
    for service in ServiceKind::ALL.iter().copied() {
        let params =
            Params { service, ..Params::default() }.try_resolve().expect("setup should be valid");
        for bounds in ["double:1:lose", "overwritten:1:lose"] {
            let found = start_search(&params, parse_bounds(bounds)).finish();
            assert!(found.runs > 10, "{service:?}: {}", found.runs);
            assert_eq!(found.counterexample, None, "{service:?}, {bounds}");
        }
    }
}

#[test]
fn no_lease_overlap_with_two_pauses_delays_or_partitions() {
    let cases = [
        (ServiceKind::Etcd, "pause.delay.partition"),
        (ServiceKind::ZooKeeper, "pause.delay.partition"),
        (ServiceKind::Chubby, "pause.delay.partition"),
        (ServiceKind::Redis, "pause.delay.partition"),
        (ServiceKind::Redlock, "pause.delay"),
    ];
    for (service, kinds) in sweep::subsample(cases, |(service, _)| default_run(*service)) {
        let plain = shortened(Params { service, ..Params::default() });
        let renews = Params { renew: RenewalChoice::On, abort_on_lease_loss: true, ..plain };
        for (params, kinds) in [(plain, kinds), (renews, "pause.delay")] {
            let bounds = parse_bounds(&format!("double:2:{kinds}"));
            assert_eq!(search(params, bounds).counterexample, None, "{params:?}");
        }
    }
}

#[test]
fn naive_release_causes_lease_overlap() {
    let base = parse_params("service=redis&release=naive&clients=3&scenario=custom");
    let run = search(base, parse_bounds("double:1:pause"))
        .counterexample
        .expect("search should find a counterexample");
    assert!(!replayed(base, run).lease_overlap.is_zero());
}

#[test]
fn zero_fault_search_checks_only_base_run() {
    let found = search(Params::default(), parse_bounds("overlap:0"));
    assert_eq!((found.runs, found.counterexample), (1, None));
    let violating = parse_params("scenario=custom&faults=pause:A:work:8");
    assert_eq!(
        search(violating, parse_bounds("overwritten:3")).counterexample,
        Some(*violating.resolve().setup())
    );
}

#[test]
fn search_drops_scenario_faults_but_keeps_client_behavior() {
    let overrun = parse_params("service=redis&scenario=overrun");
    let found = search(overrun, parse_bounds("overwritten:0"));
    let run = found.counterexample.expect("A's work should outlast its lease");
    let query = overrun.resolve().query_for(&run).expect("counterexample should have a URL");
    assert_eq!(query, "service=redis&scenario=custom&client-a=works");
    assert_eq!(
        search(parse_params("scenario=pause"), parse_bounds("overwritten:0")).counterexample,
        None
    );
}

#[test]
fn incremental_search_matches_uninterrupted_search() {
    let params = Params::default().resolve();
    let whole = start_search(&params, parse_bounds("overwritten")).finish();
    let mut search = start_search(&params, parse_bounds("overwritten"));
    let mut last = 0.0;
    while search.advance(100) {
        let progress = search.progress();
        assert!(progress.faults == 0 || (last..=1.0).contains(&progress.fraction), "{progress:?}");
        last = progress.fraction;
    }
    assert_eq!(search.result(), whole);
    assert!(last > 0.9, "{last}");
}

#[test]
fn progress_is_monotonic_and_tracks_work_done() {
    let params = parse_params("storage=fencing").try_resolve().expect("setup should be valid");
    let all = start_search(&params, parse_bounds("overwritten:1")).finish().states;
    let mut search = start_search(&params, parse_bounds("overwritten:1"));
    let (mut last, mut at_a_third) = (0.0, None);
    while search.advance(20) {
        let SearchProgress { faults, fraction, .. } = search.progress();
        assert!(faults == 0 || (last..=1.0).contains(&fraction), "{fraction} after {last}");
        last = fraction;
        if search.result().states >= all / 3 {
            at_a_third.get_or_insert(fraction);
        }
    }
    let at_a_third = at_a_third.expect("progress should be reported during the search");
    assert!(at_a_third > 0.0 && at_a_third < 0.5, "{at_a_third}");
    assert!(last > 0.8, "{last}");
}

#[test]
fn bounds_parse_and_print_consistently() {
    for text in ["overwritten:1", "lost-update:4:pause.delay", "double:0:jump", "late:2:none"] {
        assert_eq!(print_bounds(parse_bounds(text)), text);
    }
    assert_eq!(parse_bounds(""), Bounds::default());
    assert_eq!(print_bounds(parse_bounds("late")), "late:1");
    for (text, prefix) in [
        ("worse", "Invalid property: worse. Expected one of lost-update, overwritten, duplicate"),
        ("late:5", "Invalid number of faults: 5. Expected 0 to 4."),
        (
            "late:1:pause.rain",
            "Unknown fault kind: rain. Expected any of \
             pause.crash.delay.partition.jump.restart.failover.lose.back.split.outage.hang.stop.revoke.refuse.drop.forget.leak, or none.",
        ),
        ("late:1:pause.", "Missing fault kind. Expected any of pause.crash"),
        ("late:1:pause:2", "Unexpected extra option: 2."),
    ] {
        let message = search::parse_bounds(text).expect_err(text);
        assert!(message.starts_with(prefix), "{message}");
    }
}

#[test]
fn search_respects_fault_list_capacity() {
    for (existing, max_faults) in [(14, 2), (15, 1), (16, 0)] {
        let list = vec!["pause:B:0:0.1"; existing].join(",");
        let query = format!("scenario=custom&storage=fencing&faults={list}");
        let params = parse_params(&query).try_resolve().expect("setup should be valid");
        let bounds = parse_bounds("late:4:delay");
        let search = start_search(&params, bounds);
        assert_eq!(search.bounds().max_faults, max_faults);
    }
}

#[test]
fn search_result_can_depend_on_seed() {
    let query = |seed| {
        parse_params(&format!("scenario=normal&renew=off&latency=100&jitter=2000&seed={seed}"))
    };
    assert_eq!(search(query(3), parse_bounds("late:1:crash")).counterexample, None);
    let run = search(query(0), parse_bounds("late:1:crash"))
        .counterexample
        .expect("search should find a counterexample");
    assert_eq!(run.faults.len(), 0);
}
