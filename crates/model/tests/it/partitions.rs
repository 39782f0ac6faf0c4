//! Cuts between clients and servers, and how a client finds out that it is out of touch.

use locksim_model::{
    AbortReason, EventKind, LockEndReason, OutcomeClass, ServiceKind, SpanKind, Time, Trace,
};
use locksim_params::Keyword;
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, SimulatedRun, at_millis,
    final_outcome, find_overlap, first_acquisition, first_event_time, has_event, lock_end_time,
    millis, run_query, seconds, services_with_tokens, spans_of, write_results,
};

use crate::support::{granted, when};

/// The moment from which a client cannot reach the service.
fn cut_off(trace: &Trace) -> Time {
    first_event_time(trace, |event| matches!(event.kind, EventKind::Partitioned { .. }))
}

/// When the last renewal of A was answered.
fn last_heard(trace: &Trace) -> Time {
    let heard = trace.events.iter().rfind(|event| {
        event.client() == Some(A)
            && matches!(event.kind, EventKind::Acquired { .. } | EventKind::Renewed { .. })
            && event.at <= at_millis(2_100)
    });
    heard.expect("A has the lock").at
}

/// A renews and works long, and cannot reach the service from 2 s on.
fn cut_for(service: ServiceKind, length: &str, more: &str) -> SimulatedRun {
    run_query(&format!(
        "service={}&scenario=custom&renew=on&work=60&faults=partition:A-service:2:{length}{more}",
        service.keyword()
    ))
}

#[test]
fn a_client_of_zookeeper_is_told_disconnected_after_two_thirds_and_lost_after_four_thirds() {
    let trace = cut_for(ServiceKind::ZooKeeper, "20", "");
    let heard = last_heard(&trace);
    let thirds = |count| heard + seconds(5) * count / 3;
    assert_eq!(when(&trace, A, EventKind::SessionSuspended), thirds(2));
    assert_eq!(
        when(&trace, A, EventKind::LossDetected { handled: false, assumed: true }),
        thirds(4)
    );
    assert!(
        when(&trace, A, EventKind::SessionSuspended)
            < when(&trace, A, EventKind::LocalLeaseExpired)
    );
    // It finds out only after the service has given the lock to B.
    assert!(
        granted(&trace, B)
            < when(&trace, A, EventKind::LossDetected { handled: false, assumed: true })
    );
}

#[test]
fn a_client_of_zookeeper_that_obeys_stops_before_its_lease_ends() {
    let trace = cut_for(ServiceKind::ZooKeeper, "20", "&abort=on");
    let stops = when(&trace, A, EventKind::Aborted { reason: AbortReason::SessionSuspended });
    assert!(stops < lock_end_time(&trace, A, LockEndReason::Expired));
    assert!(stops < at_millis(5_000) + millis(400), "{stops}");
    assert_eq!(write_results(&trace), [(B, true)]);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
    assert_eq!(trace.outcome.belief_overlap, seconds(0));
}

#[test]
fn a_client_of_zookeeper_that_comes_back_in_time_goes_on() {
    let trace = cut_for(ServiceKind::ZooKeeper, "4", "");
    let [doubt, back] =
        [EventKind::SessionSuspended, EventKind::SessionResumed].map(|kind| when(&trace, A, kind));
    assert!(doubt < back && at_millis(6_000) < back && back < at_millis(6_600), "{doubt} {back}");
    assert!(!has_event(&trace, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
}

#[test]
fn a_client_of_etcd_finds_out_by_itself_at_a_whole_second_a_ttl_after_the_last_answer() {
    let trace = cut_for(ServiceKind::Etcd, "20", "");
    let lost = when(&trace, A, EventKind::LossDetected { handled: false, assumed: true });
    let deadline = last_heard(&trace) + seconds(5);
    assert_eq!(lost, deadline.round_up(seconds(1)));
    // That can be after the server has revoked the lease, and is here.
    assert!(lock_end_time(&trace, A, LockEndReason::Expired) <= lost, "{lost}");
    assert!(
        !has_event(&trace, |kind| kind == EventKind::SessionSuspended),
        "etcd's library is never in doubt"
    );
}

#[test]
fn a_client_of_etcd_that_obeys_stops_by_its_own_clock() {
    // The library may tell it too late. But it also looks at its own clock, and stops when its
    // promise ends.
    let trace = cut_for(ServiceKind::Etcd, "20", "&abort=on");
    let stops = when(&trace, A, EventKind::Aborted { reason: AbortReason::LockLost });
    assert_eq!(stops, when(&trace, A, EventKind::LocalLeaseExpired));
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
}

#[test]
fn without_renewal_no_library_finds_out_anything() {
    for &service in services_with_tokens() {
        let trace = run_query(&format!(
            "service={}&scenario=custom&renew=off&work=60&faults=partition:A-service:2:50",
            service.keyword()
        ));
        for kind in
            [EventKind::SessionSuspended, EventKind::LossDetected { handled: false, assumed: true }]
        {
            assert!(!has_event(&trace, |found| found == kind), "{service:?} {kind:?}");
        }
    }
}

#[test]
fn a_holder_that_is_cut_off_loses_its_lock_though_it_renews_and_its_write_is_late() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = run_query(&format!("service={}&scenario=partition", service.keyword()));
        assert!(cut_off(&trace) < at_millis(1_000), "{service:?}");
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{service:?}");
        assert_eq!(final_outcome(&trace), (Some(A), OutcomeClass::Corrupted), "{service:?}");
        assert_eq!(trace.outcome.overwritten, 1, "{service:?}");
    }
}

#[test]
fn a_request_that_is_lost_is_repeated_until_it_is_answered() {
    for &service in ServiceKind::ALL {
        let word = service.keyword();
        // The first question, the first answer, the release, and its answer.
        for start in ["0", "0.03", "0.61", "0.65"] {
            let trace = run_query(&format!(
                "service={word}&scenario=custom&faults=partition:A-service:{start}:1"
            ));
            assert_eq!(trace.outcome.waiting, [], "{service:?} {start}");
            assert_eq!(trace.outcome.unfinished, [], "{service:?} {start}");
            let mut wrote: Vec<_> = write_results(&trace);
            wrote.sort_unstable();
            assert_eq!(wrote, [(A, true), (B, true)], "{service:?} {start}");
            assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{service:?} {start}");
        }
    }
}

#[test]
fn a_client_that_asks_again_since_the_answer_was_lost_has_its_lease_from_then_on() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        // The service has given the lock to A at 0.02 s, and A hears of it at 3.54 s.
        let trace = run_query(&format!(
            "service={}&scenario=custom&faults=partition:A-service:0.03:3,crash:A:acquired",
            service.keyword()
        ));
        let (learned, _, until) = first_acquisition(&trace, A);
        assert_eq!((learned, until), (at_millis(3_540), at_millis(8_500)), "{service:?}");
        assert!(
            until <= lock_end_time(&trace, A, LockEndReason::Expired),
            "{service:?}: the promise is kept"
        );
        assert_eq!(find_overlap(&spans_of(&trace, SpanKind::LocalLease)), None, "{service:?}");
    }
    // If its lease is over by then and only not revoked yet, it has to queue up again.
    let trace = run_query("scenario=custom&faults=partition:A-service:0.03:4.7,crash:A:acquired");
    assert!(first_acquisition(&trace, B).0 < first_acquisition(&trace, A).0);
}

#[test]
fn a_waiter_that_was_cut_off_while_its_turn_came_still_gets_the_lock() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        // However short the cut, and whether a renewal is lost in it or not.
        for (start, length) in [("0.645", "0.05"), ("0.64", "0.021"), ("0.5", "2.2"), ("0.3", "4")]
        {
            let trace = run_query(&format!(
                "service={}&scenario=custom&faults=partition:B-service:{start}:{length}",
                service.keyword()
            ));
            assert_eq!(
                write_results(&trace),
                [(A, true), (B, true)],
                "{service:?} {start} {length}"
            );
            assert!(
                first_acquisition(&trace, B).0 < at_millis(5_000),
                "{service:?} {start} {length}"
            );
        }
    }
}

#[test]
fn a_waiter_of_etcd_without_a_session_that_missed_its_turn_takes_the_lock_if_it_does_not_look() {
    // C's turn comes just before it is cut off, and its session ends before it is back.
    let link = "scenario=custom&clients=3&work=3.84&faults=partition:C-service:7.99:4";
    let naive = run_query(&[link, "&recheck=off"].concat());
    assert_eq!(naive.outcome.waiting, []);
    assert_eq!(write_results(&naive), [(A, true), (B, true), (crate::support::c(), true)]);
    assert_eq!(write_results(&run_query(link)), [(A, true), (B, true)]);
}

#[test]
fn two_cuts_of_the_same_link_are_one_until_both_are_over() {
    let trace =
        run_query("scenario=custom&work=9&faults=partition:A-service:1:2,partition:A-service:2:3");
    let cuts = spans_of(&trace, SpanKind::Partition(None));
    let found: Vec<(Time, Time)> = cuts.iter().map(|span| (span.from, span.to)).collect();
    assert_eq!(found, [(at_millis(1_000), at_millis(5_000))]);
    let count = |is: fn(EventKind) -> bool| trace.events.iter().filter(|e| is(e.kind)).count();
    assert_eq!(count(|kind| matches!(kind, EventKind::Partitioned { .. })), 1);
    assert_eq!(count(|kind| matches!(kind, EventKind::PartitionHealed { .. })), 1);
}

#[test]
fn a_cut_of_some_servers_leaves_the_others_and_the_storage_within_reach() {
    let trace = run_query(
        "service=redlock&scenario=custom&faults=partition:A-redis1:0,partition:A-redis2:0",
    );
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    let keys = spans_of(&trace, SpanKind::Key(locksim_model::ServerId::FIRST));
    assert!(keys.iter().all(|span| span.client == B), "{keys:?}");
}
