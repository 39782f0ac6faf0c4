//! Clocks that are set, at once and little by little, and leases to the microsecond.

use locksim_model::{
    AbortReason, Duration, EventKind, LockEndReason, OutcomeClass, Ppm, ServiceKind, Trace,
};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SESSION_SERVICES, at_millis, final_outcome, first_acquisition, has_event,
    lock_end_time, millis, run, run_query, seconds, services_with_lock_values,
    services_with_tokens, write_results,
};

use crate::support::when;

#[test]
fn when_the_clock_of_redis_jumps_its_key_is_gone_at_once_and_a_relies_on_it_still() {
    let trace = run_query("service=redis&scenario=clock-jump");
    let (learned, _, until) = first_acquisition(&trace, A);
    assert_eq!(lock_end_time(&trace, A, LockEndReason::Expired), learned);
    assert!(first_acquisition(&trace, B).0 < until);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Corrupted));
    assert_eq!((trace.outcome.lost_updates, trace.outcome.late_accepted), (1, 0));
}

#[test]
fn a_clock_jump_leaves_the_monotonic_leases_of_the_others_alone() {
    for &service in services_with_tokens() {
        let params = Params { service, ..Params::default() };
        let calm = run(Params { scenario: Scenario::Normal, ..params });
        let mut jumped = run(Params { scenario: Scenario::ClockJump, ..params });
        jumped
            .trace
            .events
            .retain(|event| !matches!(event.kind, EventKind::ServerClockJumped { .. }));
        assert_eq!(jumped.events, calm.events, "{service:?}");
        assert_eq!(jumped.outcome, calm.outcome, "{service:?}");
    }
}

#[test]
fn a_clock_that_is_slewed_instead_does_no_harm() {
    for &service in services_with_lock_values() {
        let trace =
            run_query(&format!("service={}&scenario=clock-jump&clock=slew", service.keyword()));
        assert!(
            has_event(&trace, |kind| kind
                == EventKind::ServerClockSlewed { by: seconds(6), rate: Ppm::new(500) }),
            "{service:?}"
        );
        assert!(
            !has_event(&trace, |kind| matches!(kind, EventKind::ServerClockJumped { .. })),
            "{service:?}"
        );
        assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?}");
        assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Safe), "{service:?}");
        assert_eq!(trace.outcome.lease_overlap, Duration::ZERO, "{service:?}");
    }
}

#[test]
fn a_lease_on_a_slewed_clock_ends_at_most_500_ppm_early() {
    // A has crashed, so its key runs out: within 5 s a clock that runs 500 ppm fast gains 2.5 ms.
    let link = |clock: &str| {
        format!("service=redis&scenario=custom&{clock}faults=crash:A:work,jump:redis1:acquired:10")
    };
    let stepped = run_query(&link(""));
    assert_eq!(
        lock_end_time(&stepped, A, LockEndReason::Expired),
        first_acquisition(&stepped, A).0
    );
    let slewed = run_query(&link("clock=slew&"));
    let early = at_millis(5_021).since(lock_end_time(&slewed, A, LockEndReason::Expired));
    assert!(millis(2) <= early && early <= millis(3), "{early}");
    assert!(slewed.outcome.lease_overlap <= millis(3));
    // Redlock has subtracted 52 ms from the lease for that.
    let trace = run_query(
        "service=redlock&scenario=custom&clock=slew&faults=crash:A:work,jump:redis1:acquired:10,\
         jump:redis2:acquired:10,jump:redis3:acquired:10,jump:redis4:acquired:10",
    );
    assert!(first_acquisition(&trace, A).2 < lock_end_time(&trace, A, LockEndReason::Expired));
    assert_eq!(trace.outcome.lease_overlap, Duration::ZERO);
}

#[test]
fn at_exactly_the_end_of_the_lease_redis_still_holds_and_etcd_does_not() {
    // Without latency A's lease begins at 0 s and ends at 5 s, which is a scan of etcd.
    let link = |service| format!("service={service}&scenario=crash&latency=0");
    assert_eq!(
        lock_end_time(&run_query(&link("etcd")), A, LockEndReason::Expired),
        at_millis(5_000)
    );
    assert_eq!(
        lock_end_time(&run_query(&link("chubby")), A, LockEndReason::Expired),
        at_millis(5_000)
    );
    assert_eq!(
        lock_end_time(&run_query(&link("redis")), A, LockEndReason::Expired),
        at_millis(5_001)
    );
    assert_eq!(
        lock_end_time(&run_query(&link("redlock")), A, LockEndReason::Expired),
        at_millis(5_001)
    );
    assert_eq!(
        lock_end_time(&run_query(&link("zookeeper")), A, LockEndReason::Expired),
        at_millis(6_000)
    );
}

#[test]
fn a_renewal_at_exactly_the_end_comes_in_time_for_redis_and_too_late_for_etcd() {
    // A stops from 0.25 s until its renewal, sent on waking, arrives exactly at 5 s.
    let link = |service: ServiceKind| {
        format!("service={}&scenario=pause&latency=0&renew=on&work=2&pause=4.75", service.keyword())
    };
    for (service, in_time) in [
        (ServiceKind::Redis, true),
        (ServiceKind::Redlock, true),
        (ServiceKind::ZooKeeper, true),
        (ServiceKind::Etcd, false),
        (ServiceKind::Chubby, false),
    ] {
        let trace = run_query(&link(service));
        let lost = has_event(&trace, |kind| {
            matches!(kind, EventKind::LossDetected { handled: false, .. })
        });
        assert_eq!(lost, !in_time, "{service:?}");
    }
}

#[test]
fn a_client_of_redis_whose_clock_is_set_back_thinks_that_its_old_lease_is_valid() {
    let link = |service: &str, faults: &str| {
        format!("service={service}&scenario=custom&check=on&faults=pause:A:work~0.25:8{faults}")
    };
    let looks = |trace: &Trace| {
        trace.events.iter().find_map(|event| match event.kind {
            EventKind::LeaseChecked { valid } if event.client() == Some(A) => Some(valid),
            _ => None,
        })
    };
    for &service in services_with_lock_values() {
        let right = run_query(&link(service.keyword(), ""));
        assert_eq!(
            (looks(&right), final_outcome(&right).1),
            (Some(false), OutcomeClass::Safe),
            "{service:?}"
        );
        let wrong = run_query(&link(service.keyword(), ",back:A:work:10"));
        assert_eq!(looks(&wrong), Some(true), "{service:?}");
        assert_eq!(final_outcome(&wrong), (Some(A), OutcomeClass::Corrupted), "{service:?}");
        // The service is not at fault: it has not promised the lock to two clients at once.
        assert_eq!(wrong.outcome.lease_overlap, Duration::ZERO, "{service:?}");
    }
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace = run_query(&link(service.keyword(), ",back:A:work:10"));
        assert_eq!(looks(&trace), Some(false), "{service:?} goes by a monotonic clock");
    }
}

#[test]
fn a_client_that_obeys_stops_when_its_own_clock_says_that_the_lease_is_over() {
    let stops = |faults: &str| {
        let link = format!("service=redis&scenario=custom&abort=on&work=9&faults={faults}");
        let trace = run_query(&link);
        let stopped = |kind| kind == EventKind::Aborted { reason: AbortReason::LockLost };
        has_event(&trace, stopped)
            .then(|| when(&trace, A, EventKind::Aborted { reason: AbortReason::LockLost }))
    };
    assert_eq!(stops("crash:B:0"), Some(at_millis(5_000)));
    assert_eq!(stops("crash:B:0,back:A:1:2"), Some(at_millis(7_000)));
    assert_eq!(stops("crash:B:0,jump:A:1:2"), Some(at_millis(3_000)));
    assert_eq!(stops("crash:B:0,jump:A:4:2"), Some(at_millis(4_000)), "its lease is over at once");
    assert_eq!(stops("crash:B:0,back:A:1:60"), None);
}
