//! What becomes of a lock when the service loses its leader or its primary.

use locksim_model::{
    EventKind, LockEndReason, OutcomeClass, ServiceKind, SpanKind, StorageCheckKind, Token,
};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SESSION_SERVICES, at_millis, final_outcome, find_overlap, first_acquisition,
    first_event_time, has_event, lock_end_time, millis, run, run_query, seconds,
    services_with_tokens, spans_of, write_results,
};

use crate::support::granted;

#[test]
fn a_failover_lengthens_the_lease_of_a_client_that_has_crashed() {
    // Without the failover: etcd revokes at 5.5 s, ZooKeeper at the bucket of 6 s, Chubby at
    // 5.02 s. With one at 2 s there is a new leader at 3 s, which gives 5 s anew, and in etcd an
    // election timeout of 1 s on top.
    for (service, without, with) in [
        (ServiceKind::Etcd, 5_500, 9_000),
        (ServiceKind::ZooKeeper, 6_000, 10_000),
        (ServiceKind::Chubby, 5_020, 8_000),
    ] {
        let link =
            |faults: &str| format!("service={}&scenario=custom&faults={faults}", service.keyword());
        let calm = run_query(&link("crash:A:0.3"));
        let failed = run_query(&link("crash:A:0.3,failover:service:2"));
        assert_eq!(granted(&calm, B), at_millis(without), "{service:?}");
        assert_eq!(granted(&failed, B), at_millis(with), "{service:?}");
        for trace in [calm, failed] {
            assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe), "{service:?}");
            assert_eq!(find_overlap(&spans_of(&trace, SpanKind::Ownership)), None, "{service:?}");
        }
    }
}

#[test]
fn without_a_leader_nobody_is_answered_and_no_lease_ends() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let word = service.keyword();
        // The lease of A would end while there is no leader.
        let trace = run_query(&format!(
            "service={word}&scenario=custom&faults=crash:A:0.3,failover:service:4.9"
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
fn what_was_asked_without_a_leader_is_answered_by_the_next_one() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace = run(Params { service, scenario: Scenario::Failover, ..Params::default() });
        // A is done with its work before there is a new leader, and its release waits for that. A
        // client of ZooKeeper has to connect again, which takes up to a second more.
        let elected = first_event_time(&trace, |event| event.kind == EventKind::LeaderElected);
        let connects = millis(if service == ServiceKind::ZooKeeper { 1_040 } else { 0 });
        let released = lock_end_time(&trace, A, LockEndReason::Released);
        assert!((elected..=elected + connects).contains(&released), "{service:?}: {released}");
        assert_eq!(granted(&trace, B), released, "{service:?}");
        assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?}");
        assert_eq!(trace.outcome.lease_overlap, seconds(0), "{service:?}");
    }
}

#[test]
fn a_failover_of_redis_gives_the_lock_to_two_clients() {
    let trace = run_query("service=redis&scenario=failover");
    assert_eq!(lock_end_time(&trace, A, LockEndReason::StateLost), first_acquisition(&trace, A).0);
    assert!(first_acquisition(&trace, B).0 < first_acquisition(&trace, A).2);
    assert!(find_overlap(&spans_of(&trace, SpanKind::LocalLease)).is_some());
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Corrupted));
    assert_eq!((trace.outcome.lost_updates, trace.outcome.late_accepted), (1, 0));
}

#[test]
fn after_a_failover_the_counter_of_redis_gives_both_clients_the_same_token() {
    for mark in ["", "&fence-reads=on"] {
        let trace =
            run_query(&format!("service=redis&scenario=failover&token=incr&storage=fencing{mark}"));
        assert_eq!(first_acquisition(&trace, A).1, Some(Token::FIRST));
        assert_eq!(first_acquisition(&trace, B).1, Some(Token::FIRST));
        // The storage lets both in, so fencing does not save A's update.
        assert_eq!(write_results(&trace), [(A, true), (B, true)]);
        assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Corrupted));
    }
}

#[test]
fn a_restart_of_redis_without_its_memory_repeats_tokens_too() {
    let trace = run_query(
        "service=redis&scenario=custom&token=incr&storage=fencing&faults=crash:redis1:acquired:0.1",
    );
    assert_eq!([A, B].map(|client| first_acquisition(&trace, client).1), [Some(Token::FIRST); 2]);
    assert!(!trace.outcome.lease_overlap.is_zero());
}

#[test]
fn without_a_failover_tokens_from_a_counter_are_as_good_as_others() {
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
fn a_lock_delay_goes_on_through_a_failover() {
    let trace = run_query(
        "service=chubby&lock-delay=5&scenario=custom&faults=crash:A:0.3,failover:service:9.5",
    );
    // The session ends at 5.02 s and the delay would at 10.02 s, when there is no leader.
    assert!(
        has_event(&trace, |kind| kind == EventKind::LockDelayBegan { until: at_millis(10_020) })
    );
    assert_eq!(granted(&trace, B), at_millis(10_500));
}

#[test]
fn an_old_primary_of_redis_goes_on_renewing_a_lock_that_somebody_else_has_by_now() {
    let link =
        |faults: &str| format!("service=redis&scenario=custom&renew=on&work=9&faults={faults}");
    let calm = run_query(&link("failover:service:2"));
    assert_eq!(final_outcome(&calm), (Some(B), OutcomeClass::Safe));
    // The replica knows of the lock, but hears of no renewal.
    let split = run_query(&link("split:A:2:20"));
    assert!(has_event(&split, |kind| kind
        == EventKind::SplitBrainBegan { client: A, duration: Some(seconds(20)) }));
    assert!(granted(&split, B) < at_millis(9_000), "A is still at work then");
    assert!(split.outcome.lease_overlap > seconds(1), "both may rely on the lock");
    assert_eq!(final_outcome(&split), (Some(B), OutcomeClass::Corrupted));
    assert_eq!(find_overlap(&spans_of(&split, SpanKind::Ownership)), None);
    // Once the old primary is gone, A hears that its lock is lost.
    let short = run_query(&link("split:A:2:5"));
    let stepped_down =
        first_event_time(&short, |event| event.kind == EventKind::SplitBrainEnded { client: A });
    assert_eq!(stepped_down, at_millis(7_000));
    assert!(has_event(&short, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
}

#[test]
fn an_old_leader_without_the_others_renews_nothing() {
    for &service in services_with_tokens() {
        let word = service.keyword();
        let link = format!("service={word}&scenario=custom&work=20&faults=split:A:2");
        let trace = run_query(&link);
        assert!(has_event(&trace, |kind| kind == EventKind::LeaderElected), "{service:?}");
        assert_eq!(find_overlap(&spans_of(&trace, SpanKind::LocalLease)), None, "{service:?}");
        assert!(lock_end_time(&trace, A, LockEndReason::Expired) > at_millis(5_000), "{service:?}");
    }
}
