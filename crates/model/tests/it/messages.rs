//! Messages between a client and a server or the storage that come late or never.

use locksim_model::{
    AbortReason, EventKind, MessageTopic, OutcomeClass, ServerId, ServiceKind, SpanKind,
};
use locksim_params::Keyword;
use locksim_test_support::{
    A, B, SimulatedRun, at_millis, final_outcome, first_acquisition, first_event_time, has_event,
    millis, run_query, seconds, spans_of, write_results,
};

use crate::support::{granted, when};

/// A run in which only this goes wrong.
fn custom(service: ServiceKind, more: &str) -> SimulatedRun {
    run_query(&format!("service={}&scenario=custom&{more}", service.keyword()))
}

#[test]
fn if_the_answer_is_lost_a_client_has_the_lock_and_does_not_know() {
    for &service in ServiceKind::ALL {
        // client-go reads the Lease first.
        let asks = if service == ServiceKind::Kubernetes { 40 } else { 0 };
        let trace = custom(service, &format!("faults=lose:service-A:{asks}ms"));
        let (held, known) = (granted(&trace, A), first_acquisition(&trace, A).0);
        assert_eq!(held, at_millis(asks + 20), "{service:?}");
        assert!(known > held + millis(50), "{service:?}: {known}");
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
fn a_lost_release_keeps_the_next_client_waiting_until_it_is_repeated_or_the_lease_is_over() {
    for &service in ServiceKind::ALL {
        let released = when(&custom(service, ""), A, EventKind::Releasing);
        let trace = custom(service, &format!("faults=lose:A-service:{released}"));
        let wait = first_acquisition(&trace, B).0.since(released);
        match service {
            // Its clients do not repeat a release that nobody answers.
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
fn messages_behind_a_late_one_are_late_too() {
    let trace = custom(ServiceKind::Etcd, "faults=delay:A-service:0:3");
    assert_eq!(granted(&trace, B), at_millis(270));
    assert!(granted(&trace, A) >= at_millis(3_020), "{}", granted(&trace, A));
    assert_eq!(write_results(&trace), [(B, true), (A, true)]);
}

#[test]
fn one_server_of_several_can_miss_a_message() {
    let trace = custom(ServiceKind::Redlock, "faults=lose:A-redis2:0,lose:redis4-A:0");
    let keys = |server| {
        spans_of(&trace, SpanKind::Key(server)).iter().filter(|key| key.client == A).count()
    };
    let keys: Vec<usize> = ServerId::first(5).map(keys).collect();
    assert_eq!(keys, [1, 0, 1, 1, 1]);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe));
}

#[test]
fn a_client_stops_if_its_write_or_the_answer_to_it_is_lost() {
    for (fault, saved) in
        [("lose:A-storage:0", &[(B, true)][..]), ("lose:storage-A:write", &[(A, true), (B, true)])]
    {
        for &service in ServiceKind::ALL {
            let trace = custom(service, &format!("faults={fault}"));
            assert_eq!(write_results(&trace), saved, "{service:?}, {fault}");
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
fn a_client_whose_read_is_not_answered_reads_again() {
    let trace = run_query("scenario=custom&faults=lose:storage-A:0");
    let read = first_event_time(&trace, |event| matches!(event.kind, EventKind::Read { .. }));
    assert!(read > first_acquisition(&trace, A).0 + millis(500), "{read}");
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
}

#[test]
fn work_that_waits_for_the_storage_can_outlast_a_lease_that_nobody_renews() {
    let trace = run_query("service=redis&scenario=custom&faults=delay:storage-A:0:8");
    assert_eq!(final_outcome(&trace).1, OutcomeClass::Corrupted);
}

#[test]
fn a_fault_for_a_message_that_is_never_sent_changes_nothing_and_is_not_told() {
    let trace = run_query("scenario=custom&faults=lose:A-service:500,lose:storage-B:500");
    assert_eq!(trace.events, run_query("scenario=custom").events);
}

#[test]
fn faults_for_the_same_message_add_up() {
    let link = "scenario=custom&faults=delay:A-storage:0:1,delay:A-storage:write:2";
    let arrived = crate::support::arrived(&run_query(link), A);
    assert_eq!(arrived, crate::support::arrived(&run_query("scenario=custom"), A) + seconds(3));
    let lost = run_query(&[link, ",lose:A-storage:0"].concat());
    assert_eq!(write_results(&lost), [(B, true)]);
}
