//! Two holders: whose fault that is, what careless clients of Redis do, and what becomes of a
//! waiter that has lost its session.

use locksim_model::{
    AbortReason, ClientId, EventKind, LockEndReason, OutcomeClass, ServiceKind, SpanKind, Time,
};
use locksim_params::Keyword;
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, SimulatedRun, at_millis,
    final_outcome, find_overlap, first_acquisition, first_event_time, has_event, lock_end_time,
    run_query, services_with_tokens, spans_of, write_results,
};

use crate::support::{c, granted, when};

/// A's pause ends while B holds the lock, and A gives back what it does not have any more.
fn late_release(service: ServiceKind, more: &str) -> SimulatedRun {
    run_query(&format!(
        "service={}&scenario=pause&clients=3&work=4&pause=3&renew=off{more}",
        service.keyword()
    ))
}

#[test]
fn a_release_after_the_lease_is_over_never_frees_the_lock_of_the_next_holder() {
    for &service in FAST_EXPIRY_SERVICES {
        let trace = late_release(service, "");
        let late = when(&trace, A, EventKind::Releasing);
        let next = spans_of(&trace, SpanKind::Ownership)
            .into_iter()
            .find(|span| span.client != A)
            .expect("somebody else holds the lock");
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
fn a_naive_release_frees_the_lock_of_the_next_holder_and_a_third_client_gets_in() {
    let trace = late_release(ServiceKind::Redis, "&release=naive");
    let truths = spans_of(&trace, SpanKind::Ownership);
    let holders: Vec<ClientId> = truths.iter().map(|span| span.client).collect();
    let [first, second, third] = holders[..] else { panic!("{truths:?}") };
    assert_eq!(first, A);
    let deleted = lock_end_time(&trace, second, LockEndReason::Deleted { by: A });
    assert!(deleted < first_acquisition(&trace, second).2, "{second} could still rely on it");
    assert!(first_acquisition(&trace, third).0 < first_acquisition(&trace, second).2);
    let promises = spans_of(&trace, SpanKind::LocalLease);
    let (one, other) = find_overlap(&promises).expect("two could rely on it at once");
    assert!(![one.client, other.client].contains(&A), "{one:?} {other:?}");
    // The careful script on the same run leaves the key alone.
    let safe = late_release(ServiceKind::Redis, "");
    assert!(!has_event(&safe, |kind| matches!(
        kind,
        EventKind::LockEnded { reason: LockEndReason::Deleted { .. }, .. }
    )));
}

#[test]
fn an_extension_that_does_not_look_revives_a_lock_that_was_gone() {
    let link = "service=redis&scenario=pause&pause=6&renew=on&work=3";
    let naive = run_query(&[link, "&extend=naive"].concat());
    let grants: Vec<(ClientId, Time)> =
        spans_of(&naive, SpanKind::Ownership).iter().map(|span| (span.client, span.from)).collect();
    // B holds the lock when A wakes, so A finds another value there and leaves it alone.
    assert_eq!(grants.iter().map(|(client, _)| *client).collect::<Vec<_>>(), [A, B]);
    // Where nobody else has come in between, A sets the key anew, as if it had never been gone.
    let revived = run_query(
        "service=redis&scenario=custom&extend=naive&renew=on&work=3&faults=pause:A:work~0.25:8,\
         pause:B:0.3:20",
    );
    let truths = spans_of(&revived, SpanKind::Ownership);
    assert_eq!(truths.iter().filter(|span| span.client == A).count(), 2, "{truths:?}");
    assert!(!has_event(&revived, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
    let careful = run_query(
        "service=redis&scenario=custom&renew=on&work=3&faults=pause:A:work~0.25:8,pause:B:0.3:20",
    );
    assert!(has_event(&careful, |kind| matches!(
        kind,
        EventKind::LossDetected { handled: false, .. }
    )));
}

/// B is stopped from 1 s to 11 s, longer than its session lives, and A works until 15 s.
fn forgotten_waiter(service: ServiceKind, more: &str) -> SimulatedRun {
    run_query(&format!(
        "service={}&scenario=custom&renew=on&work=15&faults=pause:B:1:10{more}",
        service.keyword()
    ))
}

#[test]
fn a_waiter_that_is_stopped_until_its_own_session_ends_does_not_get_the_lock() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace = forgotten_waiter(service, "");
        let reason = LockEndReason::Expired;
        let gone = first_event_time(&trace, |event| {
            event.kind == EventKind::WaiterRemoved { client: B, reason }
        });
        let told = when(&trace, B, EventKind::Aborted { reason: AbortReason::SessionEnded });
        assert!(gone < told && told < at_millis(11_100), "{service:?}: {told}");
        assert_eq!(write_results(&trace), [(A, true)], "{service:?}");
        assert_eq!(final_outcome(&trace), (Some(A), OutcomeClass::Stuck), "{service:?}");
    }
}

#[test]
fn a_waiter_that_has_lost_its_session_does_not_get_the_lock_even_if_it_is_free() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace = run_query(&format!(
            "service={}&scenario=custom&faults=pause:B:0.3:10",
            service.keyword()
        ));
        // B's turn came while it was stopped, and went by.
        assert_eq!(
            granted(&trace, B),
            lock_end_time(&trace, A, LockEndReason::Released),
            "{service:?}"
        );
        assert!(
            lock_end_time(&trace, B, LockEndReason::Expired) < at_millis(10_300),
            "{service:?}"
        );
        let reason = AbortReason::SessionEnded;
        assert!(when(&trace, B, EventKind::Aborted { reason }) < at_millis(10_400), "{service:?}");
        assert_eq!(write_results(&trace), [(A, true)], "{service:?}");
    }
}

#[test]
fn a_waiter_of_etcd_that_does_not_look_for_its_own_key_takes_a_lock_that_it_does_not_have() {
    let trace = forgotten_waiter(ServiceKind::Etcd, "&recheck=off&clients=3");
    // The service gives the lock to C, and B takes it for its own at the same time.
    assert!(!spans_of(&trace, SpanKind::Ownership).iter().any(|span| span.client == B));
    let [b, third] = [B, c()].map(|client| first_acquisition(&trace, client).0);
    assert!(
        b < granted(&trace, c()) + locksim_test_support::seconds(1) && third > at_millis(15_000)
    );
    assert!(!trace.outcome.belief_overlap.is_zero());
    assert!(trace.outcome.lease_overlap.is_zero(), "B was promised nothing");
    assert_eq!(trace.outcome.class(), OutcomeClass::Corrupted);
    assert_eq!(trace.outcome.lost_updates, 1);
    let looks = forgotten_waiter(ServiceKind::Etcd, "&clients=3");
    assert_eq!(write_results(&looks), [(A, true), (c(), true)]);
    assert_eq!(looks.outcome.class(), OutcomeClass::Stuck, "B gives up without having written");
}

#[test]
fn a_client_that_never_held_the_lock_and_has_read_what_it_replaces_harms_nobody_this_time() {
    let trace = forgotten_waiter(ServiceKind::Etcd, "&recheck=off");
    assert_eq!(write_results(&trace), [(A, true), (B, true)]);
    assert_eq!((trace.outcome.overwritten, trace.outcome.lost_updates), (0, 0));
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::AtRisk));
}

#[test]
fn two_holders_by_the_fault_of_the_service_are_told_apart_from_one_that_outlived_its_lease() {
    for link in [
        "service=redis&scenario=clock-jump",
        "service=redlock&scenario=clock-jump",
        "service=redis&scenario=failover",
        "service=redlock&scenario=failover",
    ] {
        let trace = run_query(link);
        assert!(!trace.outcome.lease_overlap.is_zero(), "{link}");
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
fn a_lock_that_is_lost_stays_lost_whatever_a_late_answer_says() {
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
fn a_replica_takes_over_from_a_primary_that_is_dead() {
    let trace = run_query(
        "service=redis&scenario=custom&faults=crash:redis1:work,failover:service:work~0.1",
    );
    assert_eq!(trace.outcome.waiting, []);
    assert_eq!(trace.outcome.waits.len(), 2, "{:?}", trace.outcome.waits);
}
