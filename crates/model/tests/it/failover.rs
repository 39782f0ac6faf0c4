//! The behavior of a lock when the service loses its leader or primary.

use locksim_model::event::{LockEndReason, Token};
use locksim_model::trace::SpanKind;
use locksim_model::{EventKind, OutcomeClass, ServiceKind, StorageCheckKind};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SESSION_SERVICES, at_millis, final_outcome, find_overlap, first_acquisition,
    first_event_time, has_event, lock_end_time, millis, run, run_query, seconds,
    services_with_tokens, spans_of, write_results, writes,
};

use crate::support::grant_time;

#[test]
fn failover_extends_lease_of_crashed_client() {
    // Without a failover, the lease expires at 5.5 s in etcd, at 6 s in ZooKeeper, and at 5.02 s in
    // Chubby. After a failover at 2 s, a new leader is elected at 3 s and restarts the 5 s lease.
    // etcd adds its 1 s election timeout.
    for (service, without, with) in [
        (ServiceKind::Etcd, 5_500, 9_000),
        (ServiceKind::ZooKeeper, 6_000, 10_000),
        (ServiceKind::Chubby, 5_020, 8_000),
    ] {
        let query =
            |faults: &str| format!("service={}&scenario=custom&faults={faults}", service.keyword());
        let baseline = run_query(&query("crash:A:0.3"));
        let failed_over = run_query(&query("crash:A:0.3,failover:service:2"));
        assert_eq!(grant_time(&baseline, B), at_millis(without), "{service:?}");
        assert_eq!(grant_time(&failed_over, B), at_millis(with), "{service:?}");
        for trace in [baseline, failed_over] {
            assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe), "{service:?}");
            assert_eq!(find_overlap(&spans_of(&trace, SpanKind::Ownership)), None, "{service:?}");
        }
    }
}

#[test]
fn leaderless_service_neither_replies_nor_expires_leases() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let keyword = service.keyword();
        // Client A's lease would expire while the service has no leader.
        let trace = run_query(&format!(
            "service={keyword}&scenario=custom&faults=crash:A:0.3,failover:service:4.9"
        ));
        let [lost, elected] = [EventKind::LeaderLost, EventKind::LeaderElected]
            .map(|kind| first_event_time(&trace, |event| event.kind == kind));
        assert_eq!((lost, elected), (at_millis(4_900), at_millis(5_900)), "{service:?}");
        assert!(
            lock_end_time(&trace, A, LockEndReason::Expired) >= elected + seconds(5),
            "{service:?}"
        );
        let during = |event: &&locksim_model::Event| {
            matches!(event.kind, EventKind::Renewed { .. })
                && lost + locksim_test_support::millis(41) < event.at
                && event.at < elected
        };
        assert_eq!(trace.events.iter().find(during), None, "{service:?}");
    }
}

#[test]
fn new_leader_serves_requests_sent_during_election() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace = run(Params { service, scenario: Scenario::Failover, ..Params::default() });
        // Client A finishes its work during the election, so its release waits for the new leader.
        // A ZooKeeper client must also reconnect, which takes up to another second.
        let elected = first_event_time(&trace, |event| event.kind == EventKind::LeaderElected);
        let reconnect_delay = millis(if service == ServiceKind::ZooKeeper { 1_040 } else { 0 });
        let released = lock_end_time(&trace, A, LockEndReason::Released);
        assert!(
            (elected..=elected + reconnect_delay).contains(&released),
            "{service:?}: {released}"
        );
        assert_eq!(grant_time(&trace, B), released, "{service:?}");
        assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?}");
        assert_eq!(trace.outcome.lease_overlap, seconds(0), "{service:?}");
    }
}

#[test]
fn redis_failover_grants_lock_to_two_clients() {
    let trace = run_query("service=redis&scenario=failover");
    assert_eq!(lock_end_time(&trace, A, LockEndReason::StateLost), first_acquisition(&trace, A).0);
    assert!(first_acquisition(&trace, B).0 < first_acquisition(&trace, A).2);
    assert!(find_overlap(&spans_of(&trace, SpanKind::LocalLease)).is_some());
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Corrupted));
    assert_eq!((trace.outcome.lost_updates, trace.outcome.late_accepted), (1, 0));
}

#[test]
fn redis_failover_issues_same_token_twice() {
    for fence_reads in ["", "&fence-reads=on"] {
        let trace = run_query(&format!(
            "service=redis&scenario=failover&token=incr&storage=fencing{fence_reads}"
        ));
        assert_eq!(first_acquisition(&trace, A).1, Some(Token::FIRST));
        assert_eq!(first_acquisition(&trace, B).1, Some(Token::FIRST));
        // Storage accepts both writes, so fencing does not prevent the loss of A's update.
        assert_eq!(write_results(&trace), [(A, true), (B, true)]);
        assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Corrupted));
    }
}

#[test]
fn redis_restart_without_persistence_repeats_tokens() {
    let trace = run_query(
        "service=redis&scenario=custom&token=incr&storage=fencing&faults=crash:redis1:acquired:0.1",
    );
    assert_eq!([A, B].map(|client| first_acquisition(&trace, client).1), [Some(Token::FIRST); 2]);
    assert!(!trace.outcome.lease_overlap.is_zero());
}

#[test]
fn counter_tokens_protect_storage_without_failover() {
    for scenario in [Scenario::Pause, Scenario::CheckPause, Scenario::Overrun, Scenario::Delay] {
        let token = locksim_params::TokenSource::Incr;
        let service = ServiceKind::Redis;
        let params = Params {
            service,
            scenario,
            token,
            storage: StorageCheckKind::Fencing,
            ..Params::default()
        };
        let trace = run(params);
        assert_eq!(write_results(&trace), [(B, true), (A, false)], "{scenario:?}");
        assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Protected), "{scenario:?}");
        assert_eq!(first_acquisition(&trace, B).1, Some(Token::FIRST.next()), "{scenario:?}");
    }
}

#[test]
fn lock_delay_survives_failover() {
    let trace = run_query(
        "service=chubby&lock-delay=5&scenario=custom&faults=crash:A:0.3,failover:service:9.5",
    );
    // The session expires at 5.02 s, so the lock-delay would end at 10.02 s, during the election.
    assert!(
        has_event(&trace, |kind| kind == EventKind::LockDelayBegan { until: at_millis(10_020) })
    );
    assert_eq!(grant_time(&trace, B), at_millis(10_500));
}

#[test]
fn stale_redis_primary_keeps_renewing_lock_held_by_another_client() {
    let query =
        |faults: &str| format!("service=redis&scenario=custom&renew=on&work=9&faults={faults}");
    let baseline = run_query(&query("failover:service:2"));
    assert_eq!(final_outcome(&baseline), (Some(B), OutcomeClass::Safe));
    // The replica has the lock but receives none of the renewals.
    let split = run_query(&query("split:A:2:20"));
    assert!(has_event(&split, |kind| kind
        == EventKind::SplitBrainBegan { client: A, duration: Some(seconds(20)) }));
    assert!(grant_time(&split, B) < at_millis(9_000), "A should still be working");
    assert!(split.outcome.lease_overlap > seconds(1), "local leases should overlap");
    assert_eq!(final_outcome(&split), (Some(B), OutcomeClass::Corrupted));
    assert_eq!(find_overlap(&spans_of(&split, SpanKind::Ownership)), None);
    // Once the old primary steps down, A learns that it has lost the lock.
    let short = run_query(&query("split:A:2:5"));
    let stepped_down =
        first_event_time(&short, |event| event.kind == EventKind::SplitBrainEnded { client: A });
    assert_eq!(stepped_down, at_millis(7_000));
    assert!(has_event(&short, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
}

#[test]
fn stale_leader_without_quorum_does_not_renew_leases() {
    for &service in services_with_tokens() {
        let keyword = service.keyword();
        let query =
            format!("service={keyword}&scenario=custom&work=20&node-check=off&faults=split:A:2");
        let trace = run_query(&query);
        assert!(has_event(&trace, |kind| kind == EventKind::LeaderElected), "{service:?}");
        assert_eq!(find_overlap(&spans_of(&trace, SpanKind::LocalLease)), None, "{service:?}");
        assert!(lock_end_time(&trace, A, LockEndReason::Expired) > at_millis(5_000), "{service:?}");
    }
}

#[test]
fn replica_keeps_lock_renewed_ten_seconds_earlier() {
    let query = "service=redis&scenario=custom&lease=30&renew=on&work=25\
                &faults=failover:service:work~20";
    let trace = run_query(query);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    // Tokens do not decrease, and no valid write is rejected.
    let trace = run_query(&[query, "&token=incr&storage=fencing"].concat());
    let tokens = writes(&trace).into_iter().filter_map(|(write, _)| write.token);
    assert_eq!(tokens.map(|token| token.to_string()).collect::<Vec<_>>(), ["33", "34"]);
    assert_eq!((trace.outcome.accepted, trace.outcome.rejected), (2, 0));
}

#[test]
fn failover_loses_changes_not_yet_replicated() {
    // Client A acquires the lock at 0.02 s and releases it at 0.64 s.
    let run = |lag: u32, failover: &str| {
        run_query(&format!(
            "service=redis&scenario=custom&lag={lag}&faults=failover:service:{failover}"
        ))
    };
    let (replicated, missed) = (run(100, "0.121"), run(100, "0.119"));
    assert!(!has_event(&replicated, |kind| matches!(
        kind,
        EventKind::LockEnded { reason: LockEndReason::StateLost, .. }
    )));
    assert_eq!(lock_end_time(&missed, A, LockEndReason::StateLost), at_millis(119));
    // The replica can also miss a release. The lock then stays blocked until its lease expires.
    let late = run(100, "0.7");
    assert_eq!(
        first_event_time(&late, |event| event.kind == EventKind::StaleLockRestored { client: A }),
        at_millis(700)
    );
    assert_eq!(lock_end_time(&late, A, LockEndReason::Expired), at_millis(5_021));
    assert!(first_acquisition(&late, B).0 > at_millis(5_000));
}

#[test]
fn zookeeper_clients_detect_leader_loss() {
    let trace = run_query("service=zookeeper&scenario=custom&work=4&faults=failover:service:1");
    assert_eq!(
        first_event_time(&trace, |event| event.kind == EventKind::SessionSuspended),
        at_millis(1_020)
    );
    assert!(has_event(&trace, |kind| kind == EventKind::SessionResumed));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    // A client with `abort=on` aborts immediately.
    let aborting =
        run_query("service=zookeeper&scenario=custom&work=4&abort=on&faults=failover:service:1");
    assert_eq!(write_results(&aborting), [(B, true)]);
}

#[test]
fn server_crash_after_failover_keeps_its_own_downtime() {
    let trace = run_query(
        "service=redis&scenario=custom&work=4\
         &faults=crash:redis1:1:10,failover:service:2,crash:redis1:5:20",
    );
    let up = trace.events.iter().filter(|event| event.kind == EventKind::ServerUp);
    let up: Vec<_> = up.map(|event| event.at).collect();
    assert!(!up.contains(&at_millis(11_000)), "{up:?}");
}

#[test]
fn key_expires_on_new_primary_while_old_primary_accepts_renewals() {
    let trace = run_query(
        "service=redis&renew=on&lease=1h&interval=25m&work=2h&scenario=custom&faults=split:A:10",
    );
    assert!(first_acquisition(&trace, B).0 < at_millis(3_602_000));
}
