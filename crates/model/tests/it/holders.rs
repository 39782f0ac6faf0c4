//! Causes of two simultaneous holders: service failures, naive Redis clients, and waiters that have
//! lost their session.

use locksim_model::event::{AbortReason, LockEndReason};
use locksim_model::trace::SpanKind;
use locksim_model::{ClientId, EventKind, OutcomeClass, ServiceKind, Time};
use locksim_params::Keyword;
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, SimulatedRun, at_millis,
    final_outcome, find_overlap, first_acquisition, first_event_time, has_event, lock_end_time,
    run_query, seconds, services_with_tokens, spans_of, write_results,
};

use crate::support::{event_time, grant_time};

/// Returns a run in which A releases its expired lock while another client holds the lock.
fn late_release(service: ServiceKind, extra: &str) -> SimulatedRun {
    run_query(&format!(
        "service={}&scenario=pause&clients=3&work=4&pause=3&renew=off{extra}",
        service.keyword()
    ))
}

#[test]
fn late_release_never_frees_lock_of_next_holder() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = late_release(service, "");
        let late = event_time(&trace, A, EventKind::Releasing);
        let next = spans_of(&trace, SpanKind::Ownership)
            .into_iter()
            .find(|span| span.client != A)
            .expect("another client should hold the lock");
        assert!(next.from < late && late < next.to, "{service:?}: {late} within {next:?}");
        let ends = first_event_time(
            &trace,
            |event| matches!(event.kind, EventKind::LockEnded { client, .. } if client == next.client),
        );
        assert_eq!(
            lock_end_time(&trace, next.client, LockEndReason::Released),
            ends,
            "{service:?}"
        );
        assert_eq!(find_overlap(&spans_of(&trace, SpanKind::LocalLease)), None, "{service:?}");
    }
}

#[test]
fn naive_late_release_lets_third_client_acquire_held_lock() {
    let trace = late_release(ServiceKind::Redis, "&release=naive");
    let ownerships = spans_of(&trace, SpanKind::Ownership);
    let holders: Vec<ClientId> = ownerships.iter().map(|span| span.client).collect();
    let [first, second, third] = holders[..] else { panic!("{ownerships:?}") };
    assert_eq!(first, A);
    let deleted = lock_end_time(&trace, second, LockEndReason::Deleted { by: A });
    assert!(
        deleted < first_acquisition(&trace, second).2,
        "{second}'s local lease should still be valid"
    );
    assert!(first_acquisition(&trace, third).0 < first_acquisition(&trace, second).2);
    let local_leases = spans_of(&trace, SpanKind::LocalLease);
    let (one, other) = find_overlap(&local_leases).expect("local leases should overlap");
    assert!(![one.client, other.client].contains(&A), "{one:?} {other:?}");
    // In the same run, the safe release script does not delete the key.
    let safe = late_release(ServiceKind::Redis, "");
    assert!(!has_event(&safe, |kind| matches!(
        kind,
        EventKind::LockEnded { reason: LockEndReason::Deleted { .. }, .. }
    )));
}

#[test]
fn naive_renewal_revives_expired_lock() {
    let query = "service=redis&scenario=pause&pause=6&renew=on&work=3";
    let naive = run_query(&[query, "&extend=naive"].concat());
    let grants: Vec<(ClientId, Time)> =
        spans_of(&naive, SpanKind::Ownership).iter().map(|span| (span.client, span.from)).collect();
    // Client B holds the lock when A resumes, so A finds a different value and does not touch the
    // key.
    assert_eq!(grants.iter().map(|(client, _)| *client).collect::<Vec<_>>(), [A, B]);
    // If no other client has acquired the lock, A sets the key again as if it had never expired.
    let revived = run_query(
        "service=redis&scenario=custom&extend=naive&renew=on&work=3&faults=pause:A:work~0.25:8,\
         pause:B:0.3:20",
    );
    let ownerships = spans_of(&revived, SpanKind::Ownership);
    assert_eq!(ownerships.iter().filter(|span| span.client == A).count(), 2, "{ownerships:?}");
    assert!(!has_event(&revived, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
    let safe = run_query(
        "service=redis&scenario=custom&renew=on&work=3&faults=pause:A:work~0.25:8,pause:B:0.3:20",
    );
    assert!(has_event(&safe, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
}

/// Returns a run in which A works until 15 s, and B is paused from 1 s to 11 s, so B's session
/// expires.
fn expired_waiter(service: ServiceKind, extra: &str) -> SimulatedRun {
    run_query(&format!(
        "service={}&scenario=custom&renew=on&work=15&faults=pause:B:1:10{extra}",
        service.keyword()
    ))
}

#[test]
fn waiter_paused_past_session_expiry_does_not_acquire_lock() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace = expired_waiter(service, "");
        let reason = LockEndReason::Expired;
        let removed = first_event_time(&trace, |event| {
            event.kind == EventKind::WaiterRemoved { client: B, reason }
        });
        let aborted =
            event_time(&trace, B, EventKind::Aborted { reason: AbortReason::SessionEnded });
        assert!(removed < aborted && aborted < at_millis(11_100), "{service:?}: {aborted}");
        assert_eq!(write_results(&trace), [(A, true)], "{service:?}");
        assert_eq!(final_outcome(&trace), (Some(A), OutcomeClass::Stuck), "{service:?}");
    }
}

#[test]
fn waiter_with_expired_session_does_not_acquire_free_lock() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace = run_query(&format!(
            "service={}&scenario=custom&faults=pause:B:0.3:10",
            service.keyword()
        ));
        // The lock was granted to B and expired while B was paused.
        assert_eq!(
            grant_time(&trace, B),
            lock_end_time(&trace, A, LockEndReason::Released),
            "{service:?}"
        );
        assert!(
            lock_end_time(&trace, B, LockEndReason::Expired) < at_millis(10_300),
            "{service:?}"
        );
        let reason = AbortReason::SessionEnded;
        assert!(
            event_time(&trace, B, EventKind::Aborted { reason }) < at_millis(10_400),
            "{service:?}"
        );
        assert_eq!(write_results(&trace), [(A, true)], "{service:?}");
    }
}

#[test]
fn etcd_waiter_without_recheck_wrongly_assumes_lock() {
    let trace = expired_waiter(ServiceKind::Etcd, "&recheck=off&clients=3");
    // The service grants the lock to C, while B also believes that it holds the lock.
    assert!(!spans_of(&trace, SpanKind::Ownership).iter().any(|span| span.client == B));
    let [b, third] = [B, ClientId::C].map(|client| first_acquisition(&trace, client).0);
    assert!(
        b < grant_time(&trace, ClientId::C) + locksim_test_support::seconds(1)
            && third > at_millis(15_000)
    );
    assert!(!trace.outcome.belief_overlap.is_zero());
    assert!(trace.outcome.lease_overlap.is_zero(), "B should have no local lease");
    assert_eq!(trace.outcome.class(), OutcomeClass::Corrupted);
    assert_eq!(trace.outcome.lost_updates, 1);
    let rechecking = expired_waiter(ServiceKind::Etcd, "&clients=3");
    assert_eq!(write_results(&rechecking), [(A, true), (ClientId::C, true)]);
    assert_eq!(rechecking.outcome.class(), OutcomeClass::Stuck, "B should abort without writing");
}

#[test]
fn write_without_lock_loses_no_data_if_based_on_latest_value() {
    let trace = expired_waiter(ServiceKind::Etcd, "&recheck=off");
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    assert_eq!((trace.outcome.overwritten, trace.outcome.lost_updates), (0, 0));
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::AtRisk));
}

#[test]
fn leases_overlap_if_service_fails_but_not_if_client_outlives_lease() {
    for query in [
        "service=redis&scenario=clock-jump",
        "service=redlock&scenario=clock-jump",
        "service=redis&scenario=failover",
        "service=redlock&scenario=failover",
    ] {
        let trace = run_query(query);
        assert!(!trace.outcome.lease_overlap.is_zero(), "{query}");
    }
    for &service in FAST_EXPIRY_SERVICES {
        for scenario in ["pause", "check-pause", "overrun&renew=off", "partition"] {
            let trace = run_query(&format!("service={}&scenario={scenario}", service.keyword()));
            assert!(trace.outcome.lease_overlap.is_zero(), "{service:?} {scenario}");
            assert!(!trace.outcome.belief_overlap.is_zero(), "{service:?} {scenario}");
        }
    }
}

#[test]
fn late_renewal_reply_does_not_revive_lost_lock() {
    let failovers = [0.0, 1.9, 2.8, 3.7, 4.6].map(|at| format!("failover:service:{at}"));
    for &service in services_with_tokens() {
        let trace = run_query(&format!(
            "service={}&lease=2&renew=on&work=20&scenario=custom&faults={}",
            service.keyword(),
            failovers.join(",").replacen(":0,", ":acquired,", 1)
        ));
        let lost = trace.events.iter().position(|event| {
            event.client() == Some(A) && matches!(event.kind, EventKind::LossDetected { .. })
        });
        let after = trace.events.iter().skip(lost.unwrap_or(trace.events.len()));
        let revived = |event: &&locksim_model::Event| {
            event.client() == Some(A) && matches!(event.kind, EventKind::Renewed { .. })
        };
        assert_eq!(after.filter(revived).count(), 0, "{}", service.keyword());
    }
}

#[test]
fn replica_replaces_crashed_primary() {
    let trace = run_query(
        "service=redis&scenario=custom&faults=crash:redis1:work,failover:service:work~0.1",
    );
    assert_eq!(trace.outcome.waiting, []);
    assert_eq!(trace.outcome.waits.len(), 2, "{:?}", trace.outcome.waits);
}

#[test]
fn requeued_client_does_not_cause_lease_overlap() {
    for service in ["etcd", "chubby"] {
        let trace = run_query(&format!(
            "service={service}&scenario=custom&work=6&faults=failover:service:0,pause:A:0.1:8"
        ));
        assert!(
            trace.outcome.lease_overlap.is_zero(),
            "{service}: {}",
            trace.outcome.lease_overlap
        );
    }
}

#[test]
fn blind_renewal_of_another_clients_lock_causes_overlap() {
    let query = "service=redis&renew=on&pause=5.2&work=3&storage=conditional";
    let checked = run_query(query);
    assert!(checked.outcome.lease_overlap.is_zero());
    let blind = run_query(&[query, "&extend=blind"].concat());
    assert!(blind.outcome.lease_overlap > seconds(1), "{}", blind.outcome.lease_overlap);
}
