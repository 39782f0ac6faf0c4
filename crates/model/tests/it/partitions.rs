//! Network partitions between clients and servers, and how clients detect them.

use locksim_model::event::{AbortReason, LockEndReason};
use locksim_model::trace::SpanKind;
use locksim_model::{ClientId, EventKind, OutcomeClass, ServiceKind, Time, Trace};
use locksim_params::Keyword;
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, SimulatedRun, at_millis,
    final_outcome, find_overlap, first_acquisition, first_event_time, has_event, lock_end_time,
    millis, run_query, seconds, services_with_tokens, spans_of, write_results,
};

use crate::support::{event_time, grant_time};

/// Returns when the first partition starts.
fn partition_start(trace: &Trace) -> Time {
    first_event_time(trace, |event| matches!(event.kind, EventKind::Partitioned { .. }))
}

/// Returns when A last received a grant or renewal reply before the partition.
fn last_renewal_time(trace: &Trace) -> Time {
    let renewed = trace.events.iter().rfind(|event| {
        event.client() == Some(A)
            && matches!(event.kind, EventKind::Acquired { .. } | EventKind::Renewed { .. })
            && event.at <= at_millis(2_100)
    });
    renewed.expect("A should hold the lock").at
}

/// Returns a run in which A renews and works for 60 s, and is partitioned from the service at 2 s.
fn partition_for(service: ServiceKind, duration: &str, extra: &str) -> SimulatedRun {
    run_query(&format!(
        "service={}&scenario=custom&renew=on&work=60&faults=partition:A-service:2:{duration}{extra}",
        service.keyword()
    ))
}

#[test]
fn zookeeper_client_is_suspended_at_two_thirds_and_lost_at_four_thirds_of_timeout() {
    let trace = partition_for(ServiceKind::ZooKeeper, "20", "");
    let renewed = last_renewal_time(&trace);
    let thirds = |count| renewed + seconds(5) * count / 3;
    assert_eq!(event_time(&trace, A, EventKind::SessionSuspended), thirds(2));
    assert_eq!(
        event_time(&trace, A, EventKind::LossDetected { handled: false, assumed: true }),
        thirds(4)
    );
    assert!(
        event_time(&trace, A, EventKind::SessionSuspended)
            < event_time(&trace, A, EventKind::LocalLeaseExpired)
    );
    // Client A detects the loss only after the service has granted the lock to B.
    assert!(
        grant_time(&trace, B)
            < event_time(&trace, A, EventKind::LossDetected { handled: false, assumed: true })
    );
}

#[test]
fn aborting_zookeeper_client_stops_before_lease_expires() {
    let trace = partition_for(ServiceKind::ZooKeeper, "20", "&abort=on");
    let aborted =
        event_time(&trace, A, EventKind::Aborted { reason: AbortReason::SessionSuspended });
    assert!(aborted < lock_end_time(&trace, A, LockEndReason::Expired));
    assert!(aborted < at_millis(5_000) + millis(400), "{aborted}");
    assert_eq!(write_results(&trace), [(B, true)]);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
    assert_eq!(trace.outcome.belief_overlap, seconds(0));
}

#[test]
fn zookeeper_client_continues_if_partition_heals_in_time() {
    let trace = partition_for(ServiceKind::ZooKeeper, "4", "");
    let [suspended, resumed] = [EventKind::SessionSuspended, EventKind::SessionResumed]
        .map(|kind| event_time(&trace, A, kind));
    assert!(
        suspended < resumed && at_millis(6_000) < resumed && resumed < at_millis(6_600),
        "{suspended} {resumed}"
    );
    assert!(!has_event(&trace, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
}

#[test]
fn etcd_client_assumes_lease_lost_after_one_ttl_without_reply() {
    let trace = partition_for(ServiceKind::Etcd, "20", "");
    let lost = event_time(&trace, A, EventKind::LossDetected { handled: false, assumed: true });
    let deadline = last_renewal_time(&trace) + seconds(5);
    assert_eq!(lost, deadline.round_up(seconds(1)));
    // The client may detect the loss after the server has revoked the lease, as it does here.
    assert!(lock_end_time(&trace, A, LockEndReason::Expired) <= lost, "{lost}");
    assert!(
        !has_event(&trace, |kind| kind == EventKind::SessionSuspended),
        "etcd's library should never suspend a session"
    );
}

#[test]
fn aborting_etcd_client_stops_at_local_lease_deadline() {
    // The library may report the loss too late, but the client also checks its own clock and aborts
    // at its local lease deadline.
    let trace = partition_for(ServiceKind::Etcd, "20", "&abort=on");
    let aborted = event_time(&trace, A, EventKind::Aborted { reason: AbortReason::LockLost });
    assert_eq!(aborted, event_time(&trace, A, EventKind::LocalLeaseExpired));
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
}

#[test]
fn no_library_detects_partition_without_renewal() {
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
fn partitioned_holder_loses_lock_and_writes_late_despite_renewing() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = run_query(&format!("service={}&scenario=partition", service.keyword()));
        assert!(partition_start(&trace) < at_millis(1_000), "{service:?}");
        assert_eq!(write_results(&trace), [(B, true), (A, true)], "{service:?}");
        assert_eq!(final_outcome(&trace), (Some(A), OutcomeClass::Corrupted), "{service:?}");
        assert_eq!(trace.outcome.overwritten, 1, "{service:?}");
    }
}

#[test]
fn lost_request_is_retried_until_answered() {
    for &service in ServiceKind::ALL {
        let keyword = service.keyword();
        // Depending on its start time, the partition drops the first request, the release, or the
        // reply to either of them.
        for start in ["0", "0.03", "0.61", "0.65"] {
            let trace = run_query(&format!(
                "service={keyword}&scenario=custom&faults=partition:A-service:{start}:1"
            ));
            assert_eq!(trace.outcome.waiting, [], "{service:?} {start}");
            assert_eq!(trace.outcome.unfinished, [], "{service:?} {start}");
            let mut results: Vec<_> = write_results(&trace);
            results.sort_unstable();
            assert_eq!(results, [(A, true), (B, true)], "{service:?} {start}");
            assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{service:?} {start}");
        }
    }
}

#[test]
fn lease_counts_from_retried_request_after_lost_reply() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        // The service grants the lock to A at 0.02 s, and A receives a reply at 3.54 s.
        let trace = run_query(&format!(
            "service={}&scenario=custom&faults=partition:A-service:0.03:3,crash:A:acquired",
            service.keyword()
        ));
        let (learned, _, until) = first_acquisition(&trace, A);
        assert_eq!((learned, until), (at_millis(3_540), at_millis(8_500)), "{service:?}");
        assert!(
            until <= lock_end_time(&trace, A, LockEndReason::Expired),
            "{service:?}: lease should not expire before the local deadline"
        );
        assert_eq!(find_overlap(&spans_of(&trace, SpanKind::LocalLease)), None, "{service:?}");
    }
    // If the lease has expired by then but has not been revoked yet, A must rejoin the queue.
    let trace = run_query("scenario=custom&faults=partition:A-service:0.03:4.7,crash:A:acquired");
    assert!(first_acquisition(&trace, B).0 < first_acquisition(&trace, A).0);
}

#[test]
fn waiter_partitioned_during_grant_still_acquires_lock() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        // This holds for any short partition, whether or not it drops a renewal.
        for (start, duration) in
            [("0.645", "0.05"), ("0.64", "0.021"), ("0.5", "2.2"), ("0.3", "4")]
        {
            let trace = run_query(&format!(
                "service={}&scenario=custom&faults=partition:B-service:{start}:{duration}",
                service.keyword()
            ));
            assert_eq!(
                write_results(&trace),
                [(A, true), (B, true)],
                "{service:?} {start} {duration}"
            );
            assert!(
                first_acquisition(&trace, B).0 < at_millis(5_000),
                "{service:?} {start} {duration}"
            );
        }
    }
}

#[test]
fn etcd_waiter_without_recheck_assumes_lock_after_missed_grant() {
    // Client C is granted the lock around the time it is partitioned, and its session expires
    // before the partition heals.
    let query = "scenario=custom&clients=3&work=3.84&faults=partition:C-service:7.99:4";
    let naive = run_query(&[query, "&recheck=off"].concat());
    assert_eq!(naive.outcome.waiting, []);
    assert_eq!(write_results(&naive), [(A, true), (B, true), (ClientId::C, true)]);
    assert_eq!(write_results(&run_query(query)), [(A, true), (B, true)]);
}

#[test]
fn overlapping_partitions_merge() {
    let trace =
        run_query("scenario=custom&work=9&faults=partition:A-service:1:2,partition:A-service:2:3");
    let partitions = spans_of(&trace, SpanKind::Partition(None));
    let found: Vec<(Time, Time)> = partitions.iter().map(|span| (span.from, span.to)).collect();
    assert_eq!(found, [(at_millis(1_000), at_millis(5_000))]);
    let count = |predicate: fn(EventKind) -> bool| {
        trace.events.iter().filter(|e| predicate(e.kind)).count()
    };
    assert_eq!(count(|kind| matches!(kind, EventKind::Partitioned { .. })), 1);
    assert_eq!(count(|kind| matches!(kind, EventKind::PartitionHealed { .. })), 1);
}

#[test]
fn partial_partition_leaves_other_servers_and_storage_reachable() {
    let trace = run_query(
        "service=redlock&scenario=custom&faults=partition:A-redis1:0,partition:A-redis2:0",
    );
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    let keys = spans_of(&trace, SpanKind::Key(locksim_model::ServerId::FIRST));
    assert!(keys.iter().all(|span| span.client == B), "{keys:?}");
}
