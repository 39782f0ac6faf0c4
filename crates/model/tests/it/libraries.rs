//! The model's client does what its library does. `crates/conformance/clients.json` has the real runs.

use locksim_model::limits::{Limits, NoLimit, covers};
use locksim_model::{AbortReason, Duration, EventKind, OutageMode, OutcomeClass};
use locksim_test_support::{
    A, B, at_millis, first_event_time, has_event, millis, parse_query, run_query, seconds,
};

fn limits(link: &str) -> Limits {
    Limits::of(parse_query(link).run().setup())
}

fn survives_freeze(link: &str, length: Duration) -> bool {
    limits(link).tolerates_pause(length)
}

#[test]
fn with_release_on_cancel_client_go_leads_on_while_its_release_hangs() {
    let cut = "library=client-go&lease=66&deadline=61&scenario=custom&faults=partition:A-service:1";
    let stops = |link: &str| {
        first_event_time(&run_query(link), |it| matches!(it.kind, EventKind::Aborted { .. }))
    };
    let releasing = format!("{cut}&shutdown=release");
    assert_eq!(stops(&releasing).since(stops(cut)), millis(30_500));
    assert!(run_query(cut).outcome.work_overlap.is_zero());
    assert!(run_query(&releasing).outcome.work_overlap > seconds(20));
    let refused = "library=client-go&scenario=outage&outage-mode=refuse&pause=30";
    assert!(stops(&format!("{refused}&shutdown=release")).since(stops(refused)) < millis(100));
}

#[test]
fn client_go_survives_a_minute_of_refusals_but_only_half_a_minute_of_hanging_requests() {
    let limits = limits("library=client-go&lease=66&deadline=61");
    assert!(covers(limits.outage(OutageMode::Refuse).duration, seconds(60)));
    assert!(!covers(limits.outage(OutageMode::Hang).duration, seconds(35)));
}

#[test]
fn a_key_of_redis_py_does_not_survive_a_restart() {
    assert_eq!(
        limits("library=redis-py&lease=30").worst_outage().limit.duration,
        Err(NoLimit::Impossible)
    );
}

#[test]
fn the_limit_for_a_freeze_allows_for_a_late_timer_and_for_connecting_again() {
    for (link, survived, lost) in [
        ("library=redis-py&lease=3&renew=on&work=10", 1_800, 2_000),
        ("library=etcd&lease=5&work=20", 2_700, 3_000),
        ("library=curator&lease=6&work=20", 1_800, 3_000),
    ] {
        assert!(survives_freeze(link, millis(survived)), "{link}");
        assert!(!survives_freeze(link, millis(lost)), "{link}");
    }
}

#[test]
fn a_waiter_of_redlock_gives_up_after_its_tries() {
    for (link, about) in [("library=node-redlock&work=3", 2_500), ("library=redsync&work=7", 6_500)]
    {
        let trace = run_query(&format!("{link}&scenario=normal"));
        let gives_up = first_event_time(&trace, |it| {
            it.kind == EventKind::Aborted { reason: AbortReason::AttemptsExhausted }
        });
        assert!(
            (at_millis(about - 1_000)..at_millis(about + 1_000)).contains(&gives_up),
            "{gives_up:?}"
        );
        assert_eq!(
            (trace.outcome.class(), &trace.outcome.dropped),
            (OutcomeClass::Stuck, &vec![B])
        );
        assert_eq!(run_query(&format!("{link}&scenario=normal&tries=100")).outcome.accepted, 2);
        assert_eq!(trace.setup.servers(), 1);
    }
}

#[test]
fn a_leader_latch_stops_in_a_failover_and_then_leads_again() {
    let trace =
        run_query("library=curator&workload=leader&scenario=custom&faults=failover:service:2");
    let leaders = trace.events.iter().filter(|it| matches!(it.kind, EventKind::Acquired { .. }));
    assert_eq!(leaders.map(|it| it.client()).collect::<Vec<_>>(), [Some(A), Some(A)]);
    assert_eq!(trace.outcome.class(), OutcomeClass::Interrupted);
}

#[test]
fn a_waiter_of_curator_queues_again_when_its_session_has_ended() {
    let link = "lease=4&work=20&scenario=custom&faults=partition:B-service:1:10";
    assert_eq!(run_query(&format!("library=curator&{link}")).outcome.accepted, 2);
    assert_eq!(run_query(&format!("service=zookeeper&{link}")).outcome.accepted, 1);
}

#[test]
fn max_session_timeout_allows_a_longer_session_without_a_longer_tick() {
    let granted = |link| parse_query(link).run().setup().granted_lease();
    assert_eq!(granted("library=curator&lease=70"), seconds(40));
    assert_eq!(granted("library=curator&lease=70&max-session=70"), seconds(70));
}

#[test]
fn campaign_alone_elects_a_leader_without_a_key() {
    let link = "library=etcd&workload=leader&lease=15&scenario=custom&faults=partition:B-service:1:20,stop:A:30";
    assert!(run_query(&format!("{link}&recheck=off")).outcome.late_accepted > 0);
    assert_eq!(run_query(link).outcome.late_accepted, 0);
}

#[test]
fn one_failed_renewal_ends_those_of_shedlock_for_good() {
    let link = "lease=30&renew=on&work=50&scenario=custom&faults=refuse:service:14:2";
    let lapses = |who| {
        has_event(&run_query(&format!("{who}&{link}")), |it| {
            matches!(it, EventKind::LocalLeaseExpired)
        })
    };
    assert!(lapses("library=shedlock") && !lapses("service=redis"));
}

#[test]
fn with_on_one_server_a_late_timer_does_not_repeat_the_job() {
    let link = "library=laravel&scenario=late&pause=2";
    assert_eq!(run_query(link).outcome.class(), OutcomeClass::Duplicated);
    let once = run_query(&format!("{link}&once=on"));
    assert_eq!((once.outcome.class(), once.outcome.missed), (OutcomeClass::Safe, 0));
    // A client that is frozen into the next period still asks for the job of its own.
    for trouble in ["faults=pause:B:20:100", "starts=55,55.25&faults=pause:B:55:8"] {
        let trace = run_query(&format!("library=laravel&once=on&scenario=custom&{trouble}"));
        assert_eq!(trace.outcome.duplicates, 0, "{trouble}");
    }
}
