//! What searches find, and what they do not.

use locksim_model::search::{Bounds, FaultKinds, SearchProgress, SearchResult};
use locksim_model::{Duration, Outcome, Property, ServiceKind, Setup, StorageCheckKind};
use locksim_params::search::parse_kinds;
use locksim_params::{AnalysisOptions, Params, Query, RenewalChoice};
use locksim_test_support::{
    parse_bounds, resolve_query, seconds, services_with_tokens, start_search, sweep,
};

use crate::support::services_and_policies;

fn kinds(words: &str) -> FaultKinds {
    parse_kinds(words, '.').expect("the test's kinds are kinds")
}

fn search(params: Params, bounds: Bounds) -> SearchResult {
    let given = params.try_resolve().expect("the test's setup is possible");
    start_search(&given, bounds).finish()
}

/// The same setup with fewer steps, so that a search through it is quick.
fn quick(params: Params) -> Params {
    let (lease, tick, retry) = (seconds(2), Duration::from_millis(500), seconds(1));
    Params { work: Duration::ZERO, lease, tick, retry, nodes: 3, ..params }
}

fn linked(link: &str) -> Params {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    query.params
}

/// Returns the outcome of opening the link to a counterexample that a search of `searched` has found.
fn replayed(searched: Params, found: Setup) -> Outcome {
    let link = searched.resolve().query_for(&found).expect("a URL can express the counterexample");
    Outcome::of(*resolve_query(&link).setup())
}

#[test]
fn without_fencing_one_fault_is_enough_with_every_service() {
    for service in ServiceKind::ALL.iter().copied() {
        let params = Params { service, ..Params::default() };
        // Without a lease no write is late, but an update is lost all the same.
        let bounds = parse_bounds(if params.resolve().setup().profile().has_lease() {
            "overwritten"
        } else {
            "lost-update"
        });
        let found = search(params, bounds);
        let run = found.counterexample.expect("there is such a run");
        assert_eq!(run.faults.len(), 1, "{service:?}");
        assert!(bounds.property.occurred_in(&replayed(params, run)), "{service:?}");
    }
}

/// If a scenario with one fault goes wrong, a search for faults of that kind finds a bad run too.
/// It does so whenever the other clients ask for the lock, and however long leases, messages and
/// the fault are.
#[test]
fn a_search_finds_what_one_fault_of_a_scenario_does() {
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
    let mut shown = 0;
    for (service, (scenario, kind)) in
        SERVICES.iter().flat_map(|service| SCENARIOS.map(|scenario| (service, scenario)))
    {
        // The search for a cut takes longer, since A goes on working meanwhile.
        let times = TIMES.iter().take(if kind == "partition" { 4 } else { TIMES.len() });
        for times in times {
            let link = format!("{service}&scenario={scenario}&{times}");
            let params = linked(&link).try_resolve().expect("it is possible");
            // With Redlock, some scenarios have more than one fault.
            if params.setup().faults.len() > 1 {
                continue;
            }
            let outcome = Outcome::of(*params.setup());
            for bad in Property::SEARCHABLE.iter().copied().filter(|bad| bad.occurred_in(&outcome))
            {
                let mut search = start_search(
                    &params,
                    Bounds { property: bad, max_faults: 1, kinds: kinds(kind) },
                );
                while search.advance(100)
                    && search.result().counterexample.is_none()
                    && search.result().states < 400_000
                {}
                let found = search.result();
                assert!(found.counterexample.is_some(), "{link} {bad:?}: {found:?}");
                shown += 1;
            }
        }
    }
    assert!(shown > 300, "{shown}");
}

#[test]
fn with_fencing_no_late_write_overwrites_a_later_value() {
    for &service in sweep::subsample(services_with_tokens()) {
        let fenced = Params { service, storage: StorageCheckKind::Fencing, ..Params::default() };
        assert_eq!(search(fenced, parse_bounds("overwritten")).counterexample, None, "{service:?}");
        let two = parse_bounds("overwritten:2:pause.delay");
        assert_eq!(search(quick(fenced), two).counterexample, None, "{service:?}");
    }
}

#[test]
fn with_fencing_an_update_can_be_lost_and_with_marked_reads_none() {
    for &service in sweep::subsample(services_with_tokens()) {
        let fenced = Params { service, storage: StorageCheckKind::Fencing, ..Params::default() };
        let bounds = Bounds::default();
        let run = search(fenced, bounds).counterexample.expect("there is such a run");
        assert_eq!(run.faults.len(), 1, "{service:?}");
        assert!(replayed(fenced, run).lost_updates > 0, "{service:?}");
        let marked = Params { fence_reads: true, ..fenced };
        assert_eq!(search(marked, bounds).counterexample, None, "{service:?}");
        let two = Bounds { max_faults: 2, kinds: kinds("pause.delay"), ..bounds };
        assert_eq!(search(quick(marked), two).counterexample, None, "{service:?}");
    }
}

#[test]
fn a_conditional_write_loses_no_update_with_any_service() {
    for service in ServiceKind::ALL.iter().copied() {
        let params =
            Params { service, storage: StorageCheckKind::Conditional, ..Params::default() };
        let bounds = Bounds::default();
        assert_eq!(search(params, bounds).counterexample, None, "{service:?}");
        let two = Bounds { max_faults: 2, kinds: kinds("pause.delay"), ..bounds };
        assert_eq!(search(quick(params), two).counterexample, None, "{service:?}");
    }
}

#[test]
fn redlock_fails_by_as_many_jumps_as_leave_the_holder_without_a_majority() {
    for (cuts, jumps) in
        [("partition:A-redis4:0,partition:A-redis5:0", 1), ("partition:A-redis5:0", 2), ("", 3)]
    {
        let base = linked(&format!("service=redlock&scenario=custom&faults={cuts}"));
        let found = search(base, parse_bounds("double:4:jump"));
        let run = found.counterexample.expect("there is such a run");
        let added = run.faults.len() - base.faults.len();
        assert_eq!(added, jumps, "{cuts}");
        assert!(!replayed(base, run).lease_overlap.is_zero(), "{cuts}");
    }
}

#[test]
fn a_server_of_redlock_that_comes_back_after_a_lease_breaks_no_promise() {
    let cut = "service=redlock&scenario=custom&faults=partition:A-redis4:0,partition:A-redis5:0";
    let wanted = parse_bounds("double:1:restart");
    let run = search(linked(cut), wanted).counterexample.expect("there is such a run");
    assert!(!replayed(linked(cut), run).lease_overlap.is_zero());
    let delayed = linked(&[cut, "&restart=delayed"].concat());
    assert_eq!(search(delayed, wanted).counterexample, None);
}

#[test]
fn only_one_client_may_rely_on_the_lock_unless_a_server_forgets_or_a_clock_is_wrong() {
    let wanted = parse_bounds("double:1:pause.crash.delay.partition");
    for params in services_and_policies() {
        assert_eq!(search(params, wanted).counterexample, None, "{params:?}");
    }
    for service in ServiceKind::ALL.iter().copied() {
        let plain = Params { service, ..Params::default() };
        for params in [
            Params { renew: RenewalChoice::On, ..plain },
            Params { renew: RenewalChoice::On, abort_on_lease_loss: true, ..plain },
            Params { clients: 3, ..plain },
        ] {
            assert_eq!(search(params, wanted).counterexample, None, "{params:?}");
        }
    }
}

#[test]
fn no_service_loses_data_because_of_one_message() {
    for service in ServiceKind::ALL.iter().copied() {
        let params = Params { service, ..Params::default() }.try_resolve().expect("a possible run");
        for bad in ["double:1:lose", "overwritten:1:lose"] {
            let found = start_search(&params, parse_bounds(bad)).finish();
            assert!(found.runs > 10, "{service:?}: {}", found.runs);
            assert_eq!(found.counterexample, None, "{service:?}, {bad}");
        }
    }
}

#[test]
fn only_one_client_may_rely_on_the_lock_with_two_pauses_delays_or_cuts() {
    for (service, kinds) in sweep::subsample([
        (ServiceKind::Etcd, "pause.delay.partition"),
        (ServiceKind::ZooKeeper, "pause.delay.partition"),
        (ServiceKind::Chubby, "pause.delay.partition"),
        (ServiceKind::Redis, "pause.delay.partition"),
        (ServiceKind::Redlock, "pause.delay"),
    ]) {
        let plain = quick(Params { service, ..Params::default() });
        let renews = Params { renew: RenewalChoice::On, abort_on_lease_loss: true, ..plain };
        for (params, kinds) in [(plain, kinds), (renews, "pause.delay")] {
            let wanted = parse_bounds(&format!("double:2:{kinds}"));
            assert_eq!(search(params, wanted).counterexample, None, "{params:?}");
        }
    }
}

#[test]
fn a_naive_release_lets_two_clients_rely_on_the_lock_at_once() {
    let base = linked("service=redis&release=naive&clients=3&scenario=custom");
    let run =
        search(base, parse_bounds("double:1:pause")).counterexample.expect("there is such a run");
    assert!(!replayed(base, run).lease_overlap.is_zero());
}

#[test]
fn a_search_without_faults_tries_the_run_as_it_is() {
    let found = search(Params::default(), parse_bounds("overlap:0"));
    assert_eq!((found.runs, found.counterexample), (1, None));
    let bad = linked("scenario=custom&faults=pause:A:work:8");
    assert_eq!(
        search(bad, parse_bounds("overwritten:3")).counterexample,
        Some(*bad.resolve().setup())
    );
}

#[test]
fn a_search_leaves_out_the_faults_of_a_scenario_and_keeps_its_job() {
    let overrun = linked("service=redis&scenario=overrun");
    let found = search(overrun, parse_bounds("overwritten:0"));
    let run = found.counterexample.expect("A works for longer than its lease");
    let link = overrun.resolve().query_for(&run).expect("a URL can express it");
    assert_eq!(link, "service=redis&scenario=custom&client-a=works");
    assert_eq!(
        search(linked("scenario=pause"), parse_bounds("overwritten:0")).counterexample,
        None
    );
}

#[test]
fn a_search_in_slices_finds_the_same_as_one_in_a_piece() {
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
fn progress_rises_all_the_way_and_is_not_far_ahead_of_the_work() {
    let params = linked("storage=fencing").try_resolve().expect("it is possible");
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
    let at_a_third = at_a_third.expect("it is told on the way");
    assert!(at_a_third > 0.0 && at_a_third < 0.5, "{at_a_third}");
    assert!(last > 0.8, "{last}");
}

#[test]
fn bounds_are_written_as_they_are_read() {
    for text in ["overwritten:1", "lost-update:4:pause.delay", "double:0:jump", "late:2:none"] {
        assert_eq!(parse_bounds(text).print(), text);
    }
    assert_eq!(parse_bounds(""), Bounds::default());
    assert_eq!(parse_bounds("late").print(), "late:1");
    for (text, named) in [
        ("worse", "worse is not possible: it takes one of lost-update, overwritten, duplicate"),
        ("late:5", "5 is not possible: it takes a number of faults from 0 to 4."),
        (
            "late:1:pause.rain",
            "rain is no kind of fault: it takes some of \
             pause.crash.delay.partition.jump.restart.failover.lose.back.split.outage.hang.stop.revoke.refuse.forget.leak, or none.",
        ),
        ("late:1:pause.", "needs a value: it takes some of pause.crash"),
        ("late:1:pause:2", "2 is one part too many."),
    ] {
        let said = Bounds::parse(text).expect_err(text);
        assert!(said.starts_with(named), "{said}");
    }
}

#[test]
fn a_search_adds_no_more_faults_than_a_run_can_have() {
    for (own, most) in [(14, 2), (15, 1), (16, 0)] {
        let list = vec!["pause:B:0:0.1"; own].join(",");
        let link = format!("scenario=custom&storage=fencing&faults={list}");
        let params = linked(&link).try_resolve().expect("it is possible");
        let wanted = parse_bounds("late:4:delay");
        let search = start_search(&params, wanted);
        assert_eq!(search.bounds().max_faults, most);
    }
}

#[test]
fn the_result_of_a_search_can_depend_on_the_seed() {
    let link =
        |seed| linked(&format!("scenario=normal&renew=off&latency=100&jitter=2000&seed={seed}"));
    assert_eq!(search(link(3), parse_bounds("late:1:crash")).counterexample, None);
    let run =
        search(link(0), parse_bounds("late:1:crash")).counterexample.expect("there is such a run");
    assert_eq!(run.faults.len(), 0);
}
