//! Delayed and lost messages between a client and a lock server or storage.

use locksim_model::event::{AbortReason, MessageTopic};
use locksim_model::trace::SpanKind;
use locksim_model::{EventKind, OutcomeClass, ServerId, Service, ServiceKind};
use locksim_params::Keyword;
use locksim_test_support::{
    A, B, SimulatedRun, at_millis, final_outcome, first_acquisition, first_event_time, has_event,
    millis, run_query, seconds, spans_of, write_results,
};

use crate::support::{event_time, grant_time};

/// Returns a custom run on `service` with the `extra` query parameters.
fn custom(service: ServiceKind, extra: &str) -> SimulatedRun {
    run_query(&format!("service={}&scenario=custom&{extra}", service.keyword()))
}

#[test]
fn lost_grant_leaves_client_unaware_that_it_holds_lock() {
    for &service in ServiceKind::ALL {
        // The client of a record reads it first.
        let reads_first = Service::new(service, seconds(5)).profile().is_timed_by_waiters();
        let request_at = if reads_first { 40 } else { 0 };
        let trace = custom(service, &format!("faults=lose:service-A:{request_at}ms"));
        let (held, acquired_at) = (grant_time(&trace, A), first_acquisition(&trace, A).0);
        assert_eq!(held, at_millis(request_at + 20), "{service:?}");
        assert!(acquired_at > held + millis(50), "{service:?}: {acquired_at}");
        assert_eq!(
            (trace.outcome.accepted, final_outcome(&trace).1),
            (2, OutcomeClass::Safe),
            "{service:?}"
        );
        let lost = |kind| {
            matches!(kind, EventKind::MessageDelayed { topic: MessageTopic::Grant, by: None, .. })
        };
        assert!(has_event(&trace, lost), "{service:?}");
    }
}

#[test]
fn lost_release_blocks_next_client_until_retry_or_expiry() {
    for &service in ServiceKind::ALL {
        let released = event_time(&custom(service, ""), A, EventKind::Releasing);
        let trace = custom(service, &format!("faults=lose:A-service:{released}"));
        let wait = first_acquisition(&trace, B).0.since(released);
        match service {
            // These clients do not retry an unacknowledged release.
            ServiceKind::Redlock | ServiceKind::Kubernetes | ServiceKind::ShedLock => {
                assert!(wait > seconds(4), "{wait}")
            }
            ServiceKind::Etcd
            | ServiceKind::ZooKeeper
            | ServiceKind::Redis
            | ServiceKind::Chubby
            | ServiceKind::Postgres
            | ServiceKind::Consul => {
                assert!((millis(500)..seconds(2)).contains(&wait), "{service:?}: {wait}");
            }
        }
        assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe), "{service:?}");
    }
}

#[test]
fn delayed_message_delays_later_messages() {
    let trace = custom(ServiceKind::Etcd, "faults=delay:A-service:0:3");
    assert_eq!(grant_time(&trace, B), at_millis(270));
    assert!(grant_time(&trace, A) >= at_millis(3_020), "{}", grant_time(&trace, A));
    assert_eq!(write_results(&trace), [(B, true), (A, true)]);
}

#[test]
fn message_loss_can_affect_single_redlock_server() {
    let trace = custom(ServiceKind::Redlock, "faults=lose:A-redis2:0,lose:redis4-A:0");
    let keys = |server| {
        spans_of(&trace, SpanKind::Key(server)).iter().filter(|key| key.client == A).count()
    };
    let keys: Vec<usize> = ServerId::first(5).map(keys).collect();
    assert_eq!(keys, [1, 0, 1, 1, 1]);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
}

#[test]
fn client_aborts_if_write_or_its_reply_is_lost() {
    for (fault, expected) in
        [("lose:A-storage:0", &[(B, true)][..]), ("lose:storage-A:write", &[(A, true), (B, true)])]
    {
        for &service in ServiceKind::ALL {
            let trace = custom(service, &format!("faults={fault}"));
            assert_eq!(write_results(&trace), expected, "{service:?}, {fault}");
            assert!(has_event(&trace, |kind| kind
                == EventKind::Aborted { reason: AbortReason::StorageTimeout }));
            assert_eq!(
                final_outcome(&trace),
                (Some(B), OutcomeClass::Safe),
                "{service:?}, {fault}"
            );
        }
    }
}

#[test]
fn client_retries_unanswered_read() {
    let trace = run_query("scenario=custom&faults=lose:storage-A:0");
    let read = first_event_time(&trace, |event| matches!(event.kind, EventKind::Read { .. }));
    assert!(read > first_acquisition(&trace, A).0 + millis(500), "{read}");
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
}

#[test]
fn slow_storage_can_outlast_unrenewed_lease() {
    let trace = run_query("service=redis&scenario=custom&faults=delay:storage-A:0:8");
    assert_eq!(final_outcome(&trace).1, OutcomeClass::Corrupted);
}

#[test]
fn message_loss_has_no_effect_if_no_message_is_sent() {
    let trace = run_query("scenario=custom&faults=lose:A-service:500,lose:storage-B:500");
    assert_eq!(trace.events, run_query("scenario=custom").events);
}

#[test]
fn faults_on_same_message_accumulate() {
    let query = "scenario=custom&faults=delay:A-storage:0:1,delay:A-storage:write:2";
    let arrived = crate::support::write_arrival_time(&run_query(query), A);
    assert_eq!(
        arrived,
        crate::support::write_arrival_time(&run_query("scenario=custom"), A) + seconds(3)
    );
    let lost = run_query(&[query, ",lose:A-storage:0"].concat());
    assert_eq!(write_results(&lost), [(B, true)]);
}

#[test]
fn delayed_write_within_renewed_lease_is_safe() {
    let trace = run_query("service=zookeeper&scenario=delay&lease=40&pause=12&work=40");
    assert_eq!(trace.outcome.class(), OutcomeClass::Safe);
}
