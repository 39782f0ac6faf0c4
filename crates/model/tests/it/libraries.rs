//! Checks that the modeled clients behave like the real libraries, whose runs are recorded in
//! `crates/conformance/clients.json`.

use locksim_model::event::{AbortReason, LockEndReason};
use locksim_model::fact::MessageFate;
use locksim_model::limits::{LimitValue, Limits, leader_overlap};
use locksim_model::{Duration, EventKind, OutageMode, OutcomeClass, Time};
use locksim_test_support::{
    A, B, at_millis, first_event_time, has_event, lock_end_time, millis, parse_query, run_query,
    seconds,
};

use crate::support::grant_time;

fn limits(query: &str) -> Limits {
    Limits::of(parse_query(query).run().setup())
}

fn tolerates_pause(query: &str, duration: Duration) -> bool {
    limits(query).tolerates_pause(duration)
}

#[test]
fn client_go_keeps_leading_while_release_on_cancel_hangs() {
    let partitioned =
        "library=client-go&lease=66&deadline=61&scenario=custom&faults=partition:A-service:1";
    let abort_time = |query: &str| {
        first_event_time(&run_query(query), |it| matches!(it.kind, EventKind::Aborted { .. }))
    };
    let releasing = format!("{partitioned}&shutdown=release");
    assert_eq!(abort_time(&releasing).since(abort_time(partitioned)), seconds(61));
    let with_timeout = format!("{releasing}&request-timeout=half");
    assert_eq!(abort_time(&with_timeout).since(abort_time(partitioned)), millis(30_500));
    assert!(run_query(partitioned).outcome.work_overlap.is_zero());
    assert!(run_query(&releasing).outcome.work_overlap > seconds(20));
    let refused = "library=client-go&scenario=outage&outage-mode=refuse&pause=30";
    assert!(
        abort_time(&format!("{refused}&shutdown=release")).since(abort_time(refused)) < millis(100)
    );
}

#[test]
fn client_go_survives_60_s_of_refused_requests_but_not_35_s_of_silence() {
    let limits =
        limits("library=client-go&lease=66&deadline=61&request-timeout=half&silence-timeout=0");
    assert!(limits.outage(OutageMode::Refuse).duration.covers(seconds(60)));
    assert!(!limits.outage(OutageMode::Drop).duration.covers(seconds(35)));
}

#[test]
fn redis_py_key_does_not_survive_restart() {
    assert_eq!(
        limits("library=redis-py&lease=30").worst_outage().limit.duration,
        LimitValue::Impossible
    );
}

#[test]
fn pause_tolerance_allows_for_late_renewal_and_reconnect() {
    for (query, survived, lost) in [
        ("library=redis-py&lease=3&renew=on&work=10", 1_800, 2_000),
        ("library=etcd&lease=5&work=20", 2_700, 3_000),
        ("library=curator&lease=6&work=20", 1_800, 3_000),
    ] {
        assert!(tolerates_pause(query, millis(survived)), "{query}");
        assert!(!tolerates_pause(query, millis(lost)), "{query}");
    }
}

#[test]
fn redlock_waiter_aborts_after_max_attempts() {
    for (query, expected) in
        [("library=node-redlock&work=3", 2_500), ("library=redsync&work=7", 6_500)]
    {
        let trace = run_query(&format!("{query}&scenario=normal"));
        let aborted = first_event_time(&trace, |it| {
            it.kind == EventKind::Aborted { reason: AbortReason::AttemptsExhausted }
        });
        assert!(
            (at_millis(expected - 1_000)..at_millis(expected + 1_000)).contains(&aborted),
            "{aborted:?}"
        );
        assert_eq!(
            (trace.outcome.class(), &trace.outcome.dropped),
            (OutcomeClass::Stuck, &vec![B])
        );
        assert_eq!(run_query(&format!("{query}&scenario=normal&tries=100")).outcome.accepted, 2);
        assert_eq!(trace.setup.servers(), 1);
    }
}

#[test]
fn leader_latch_steps_down_during_failover_and_leads_again() {
    let trace =
        run_query("library=curator&workload=leader&scenario=custom&faults=failover:service:2");
    let leaders = trace.events.iter().filter(|it| matches!(it.kind, EventKind::Acquired { .. }));
    assert_eq!(leaders.map(|it| it.client()).collect::<Vec<_>>(), [Some(A), Some(A)]);
    assert_eq!(trace.outcome.class(), OutcomeClass::Interrupted);
}

#[test]
fn curator_waiter_requeues_after_session_expires() {
    let query = "lease=4&work=20&scenario=custom&faults=partition:B-service:1:10";
    assert_eq!(run_query(&format!("library=curator&{query}")).outcome.accepted, 2);
    assert_eq!(run_query(&format!("service=zookeeper&{query}")).outcome.accepted, 1);
}

#[test]
fn max_session_timeout_allows_longer_session_with_same_tick() {
    let granted_lease = |query| parse_query(query).run().setup().granted_lease();
    assert_eq!(granted_lease("library=curator&lease=70"), seconds(40));
    assert_eq!(granted_lease("library=curator&lease=70&max-session=70"), seconds(70));
}

#[test]
fn etcd_campaign_without_recheck_elects_client_whose_lease_expired() {
    let query = "library=etcd&workload=leader&lease=15&scenario=custom&faults=partition:B-service:1:20,stop:A:30";
    assert!(run_query(&format!("{query}&recheck=off")).outcome.late_accepted > 0);
    assert_eq!(run_query(query).outcome.late_accepted, 0);
}

#[test]
fn shedlock_stops_renewing_after_one_failed_renewal() {
    let query = "lease=30&renew=on&work=50&scenario=custom&faults=refuse:service:14:2";
    let lease_expires = |client| {
        has_event(&run_query(&format!("{client}&{query}")), |it| {
            matches!(it, EventKind::LocalLeaseExpired)
        })
    };
    assert!(lease_expires("library=shedlock") && !lease_expires("service=redis"));
}

#[test]
fn laravel_on_one_server_prevents_duplicate_job_under_scheduler_skew() {
    let query = "library=laravel&scenario=late&pause=2";
    assert_eq!(run_query(query).outcome.class(), OutcomeClass::Duplicated);
    let once = run_query(&format!("{query}&once=on"));
    assert_eq!((once.outcome.class(), once.outcome.missed), (OutcomeClass::Safe, 0));
    // A client that is paused until after the next scheduled run is due still requests the lock for
    // its original run.
    for faults in ["faults=pause:B:20:100", "starts=55,55.25&faults=pause:B:55:8"] {
        let trace = run_query(&format!("library=laravel&once=on&scenario=custom&{faults}"));
        assert_eq!(trace.outcome.duplicates, 0, "{faults}");
    }
}

#[test]
fn only_a_client_that_checks_validity_rejects_a_stale_grant() {
    let works_without_lock = |lock: &str| {
        let trace =
            run_query(&format!("{lock}&lease=5&work=3&scenario=custom&faults=pause:A:0.01:6"));
        trace.outcome.late_accepted > 0
    };
    assert!(
        works_without_lock("library=redis-py") && works_without_lock("library=redisson&renew=off")
    );
    assert!(!works_without_lock("library=redsync") && !works_without_lock("service=redlock"));
}

#[test]
fn curator_mutex_overlaps_with_its_successor_unless_it_stops_on_suspended() {
    let query = "library=curator&lease=40&work=80&scenario=custom&faults=partition:A-service:1:100";
    let overlap = |query: &str| run_query(query).outcome.belief_overlap;
    assert!(overlap(&format!("{query}&abort=on")).is_zero());
    assert!(overlap(query) > seconds(20));
}

#[test]
fn lost_renewal_costs_the_lock_only_if_the_library_keeps_its_silent_connection() {
    let steps_down = |lock: &str| {
        let trace =
            run_query(&format!("{lock}&workload=leader&scenario=custom&faults=lose:A-service:1"));
        has_event(&trace, |it| {
            matches!(it, EventKind::Aborted { reason: AbortReason::SteppedDown })
        })
    };
    assert!(steps_down("library=etcd&lease=15") && steps_down("library=client-go"));
    assert!(
        !steps_down("service=etcd&lease=15")
            && !steps_down("library=client-go&request-timeout=half&silence-timeout=0")
    );
}

#[test]
fn node_redlock_works_until_its_lease_expires_while_others_stop_at_a_denied_renewal() {
    for (library, stops_at) in [
        ("node-redlock&renew-threshold=4", 5_978),
        ("redsync&abort=on", 2_140),
        ("redis-py&abort=on", 2_140),
    ] {
        let run = run_query(&format!("library={library}&lease=6&renew=on&work=9&scenario=revoke"));
        let abort = EventKind::Aborted { reason: AbortReason::LockLost };
        assert_eq!(
            first_event_time(&run, |event| event.kind == abort)
                .since(Time::ZERO)
                .round_up(millis(1)),
            millis(stops_at),
            "{library}"
        );
    }
}

#[test]
fn node_redlock_leader_overlaps_during_its_last_retry_unless_it_has_its_own_timer() {
    let overlap = |settings: &str| {
        let query = format!(
            "library=node-redlock&request-timeout=0.5&silence-timeout=0.5&reconnect=0.1&workload=leader&using=retried&lease=6&{settings}"
        );
        leader_overlap(parse_query(&query).run().setup()).duration
    };
    for threshold in ["renew-threshold=2.1", "renew-threshold=2.5"] {
        assert!(
            overlap(threshold).covers(millis(400)) && overlap(threshold).is_within(millis(500)),
            "{threshold}"
        );
    }
    assert_eq!(overlap("renew-threshold=2.5&abort=on"), LimitValue::Finite(Duration::ZERO));
}

#[test]
fn request_is_resent_by_tcp_after_a_short_partition_on_every_real_transport() {
    for library in [
        "redis-py",
        "node-redlock",
        "redsync",
        "redisson",
        "shedlock",
        "etcd",
        "curator",
        "patroni",
    ] {
        let run = run_query(&format!(
            "library={library}&starts=0,2&scenario=custom&faults=partition:A-service:0.001:0.3"
        ));
        assert_eq!(grant_time(&run, A), at_millis(460), "{library}");
    }
}

#[test]
fn request_that_has_timed_out_is_retransmitted_only_if_its_connection_stays_open() {
    let is_granted = |library: &str| {
        let run = run_query(&format!(
            "library={library}&workload=cron&lease=5&starts=0,20&scenario=custom&faults=partition:A-service:0.001:10"
        ));
        grant_time(&run, A) == at_millis(13_480)
    };
    let clients =
        ["redis-py&request-retries=0", "shedlock&request-timeout=1", "shedlock", "redisson"];
    assert_eq!(clients.map(is_granted), [false, false, true, true]);
}

#[test]
fn lease_of_a_late_request_counts_from_its_arrival_unless_it_has_read_the_clock_before() {
    for (library, expiry) in
        [("redis-py", 3_461), ("shedlock", 3_021), ("shedlock&db-time=on", 3_021)]
    {
        let run = run_query(&format!(
            "library={library}&lease=3&work=4&starts=0,2&scenario=custom&faults=partition:A-service:0.001:0.3"
        ));
        assert_eq!(lock_end_time(&run, A, LockEndReason::Expired), at_millis(expiry), "{library}");
    }
}

#[test]
fn shutdown_after_the_last_check_stops_the_write_only_if_it_interrupts_the_application() {
    let writes = |library: &str| {
        let run = run_query(&format!("library={library}&scenario=custom&faults=stop:A:write"));
        has_event(
            &run,
            |kind| matches!(kind, EventKind::WriteAccepted { write, .. } if write.client == A),
        )
    };
    assert_eq!(["redsync", "redis-py"].map(writes), [true, false]);
}

#[test]
fn nothing_is_retransmitted_once_either_end_has_crashed() {
    for query in [
        "library=redis-py&work=2&faults=partition:A-service:0.03:0.4,crash:redis1:0.1:0.4",
        "library=redisson&work=2&faults=partition:A-service:0.03:2,forget:service:0.1:0.1",
        "library=redisson&work=20&faults=partition:A-service:1:4,crash:A:3",
    ] {
        let run = run_query(&["lease=6&scenario=custom&", query].concat());
        // A request that the client makes after the crash is a new one.
        let crash = run.causes.faults[1].span.from;
        let mut earlier = run.causes.failed_messages.iter().filter(|streak| streak.first < crash);
        assert!(earlier.all(|streak| streak.fate != MessageFate::Retransmitted), "{query}");
    }
}

#[test]
fn redisson_survives_a_brief_hang_of_its_renewal() {
    let run =
        run_query("library=redisson&lease=4&work=9&scenario=custom&faults=outage:service:1.5:0.1");
    assert_eq!(run.outcome.class(), OutcomeClass::Safe);
}

#[test]
fn only_a_running_patroni_acquires_its_free_key_again() {
    let grants = |faults: &str| {
        let run =
            run_query(&["library=patroni&starts=0,22&scenario=custom&faults=", faults].concat());
        run.events
            .iter()
            .filter(|event| matches!(event.kind, EventKind::Granted { client: A, .. }))
            .count()
    };
    assert_eq!(["revoke:A:1", "delay:A-service:9:8,stop:A:12"].map(grants), [2, 1]);
}

#[test]
fn tcp_doubles_its_wait_until_it_resends_what_a_partition_has_dropped() {
    for (partition, resent_at) in [(2.1, 3_360), (3.6, 6_720), (7.1, 13_440)] {
        let query = format!(
            "library=etcd&lease=60&latency=0&starts=1,30&scenario=custom&faults=partition:A-service:1:{partition}"
        );
        let acquired = locksim_test_support::first_acquisition(&run_query(&query), A).0;
        assert_eq!(acquired, at_millis(1_000 + resent_at), "{query}");
    }
}
