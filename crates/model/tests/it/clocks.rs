//! Stepped and slewed clocks, and the exact boundaries of leases.

use locksim_model::event::{AbortReason, LockEndReason};
use locksim_model::fault::Ppm;
use locksim_model::{Duration, EventKind, OutcomeClass, ServiceKind, Trace};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SESSION_SERVICES, at_millis, final_outcome, first_acquisition, has_event,
    lock_end_time, millis, run, run_query, seconds, services_with_lock_values,
    services_with_tokens, write_results,
};

use crate::support::event_time;

#[test]
fn redis_clock_jump_expires_key_before_local_lease() {
    let trace = run_query("service=redis&scenario=clock-jump");
    let (acquired_at, _, until) = first_acquisition(&trace, A);
    assert_eq!(lock_end_time(&trace, A, LockEndReason::Expired), acquired_at);
    assert!(first_acquisition(&trace, B).0 < until);
    assert_eq!(final_outcome(&trace), (Some(B), OutcomeClass::Corrupted));
    assert_eq!((trace.outcome.lost_updates, trace.outcome.late_accepted), (1, 0));
}

#[test]
fn clock_jump_does_not_affect_monotonic_leases() {
    for &service in services_with_tokens() {
        let params = Params { service, ..Params::default() };
        let baseline = run(Params { scenario: Scenario::Normal, ..params });
        let mut jumped = run(Params { scenario: Scenario::ClockJump, ..params });
        jumped
            .trace
            .events
            .retain(|event| !matches!(event.kind, EventKind::ServerClockJumped { .. }));
        assert_eq!(jumped.events, baseline.events, "{service:?}");
        assert_eq!(jumped.outcome, baseline.outcome, "{service:?}");
    }
}

#[test]
fn slewed_clock_causes_no_violation() {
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
fn slewed_clock_expires_lease_at_most_500_ppm_early() {
    // Client A crashes, so its key expires. A clock that runs 500 ppm fast gains 2.5 ms in 5 s.
    let query = |clock: &str| {
        format!("service=redis&scenario=custom&{clock}faults=crash:A:work,jump:redis1:acquired:10")
    };
    let stepped = run_query(&query(""));
    assert_eq!(
        lock_end_time(&stepped, A, LockEndReason::Expired),
        first_acquisition(&stepped, A).0
    );
    let slewed = run_query(&query("clock=slew&"));
    let early = at_millis(5_021).since(lock_end_time(&slewed, A, LockEndReason::Expired));
    assert!(millis(2) <= early && early <= millis(3), "{early}");
    assert!(slewed.outcome.lease_overlap <= millis(3));
    // Redlock subtracts 52 ms from the lease to allow for this clock drift.
    let trace = run_query(
        "service=redlock&scenario=custom&clock=slew&faults=crash:A:work,jump:redis1:acquired:10,\
         jump:redis2:acquired:10,jump:redis3:acquired:10,jump:redis4:acquired:10",
    );
    assert!(first_acquisition(&trace, A).2 < lock_end_time(&trace, A, LockEndReason::Expired));
    assert_eq!(trace.outcome.lease_overlap, Duration::ZERO);
}

#[test]
fn lease_is_valid_at_exact_ttl_in_redis_but_not_in_etcd() {
    // Without latency, A's lease runs from 0 s to 5 s, which coincides with one of etcd's expiry
    // scans.
    let query = |service| format!("service={service}&scenario=crash&latency=0");
    assert_eq!(
        lock_end_time(&run_query(&query("etcd")), A, LockEndReason::Expired),
        at_millis(5_000)
    );
    assert_eq!(
        lock_end_time(&run_query(&query("chubby")), A, LockEndReason::Expired),
        at_millis(5_000)
    );
    assert_eq!(
        lock_end_time(&run_query(&query("redis")), A, LockEndReason::Expired),
        at_millis(5_001)
    );
    assert_eq!(
        lock_end_time(&run_query(&query("redlock")), A, LockEndReason::Expired),
        at_millis(5_001)
    );
    assert_eq!(
        lock_end_time(&run_query(&query("zookeeper")), A, LockEndReason::Expired),
        at_millis(6_000)
    );
}

#[test]
fn renewal_at_exact_ttl_succeeds_in_redis_but_not_in_etcd() {
    // Client A pauses at 0.25 s and renews when it resumes, so the renewal arrives at exactly 5 s.
    let query = |service: ServiceKind| {
        format!("service={}&scenario=pause&latency=0&renew=on&work=2&pause=4.75", service.keyword())
    };
    for (service, in_time) in [
        (ServiceKind::Redis, true),
        (ServiceKind::Redlock, true),
        (ServiceKind::ZooKeeper, true),
        (ServiceKind::Etcd, false),
        (ServiceKind::Chubby, false),
    ] {
        let trace = run_query(&query(service));
        let lost = has_event(&trace, |kind| {
            matches!(kind, EventKind::LossDetected { handled: false, .. })
        });
        assert_eq!(lost, !in_time, "{service:?}");
    }
}

#[test]
fn clock_rollback_makes_redis_client_trust_expired_lease() {
    let query = |service: &str, faults: &str| {
        format!("service={service}&scenario=custom&check=on&faults=pause:A:work~0.25:8{faults}")
    };
    let lease_check = |trace: &Trace| {
        trace.events.iter().find_map(|event| match event.kind {
            EventKind::LeaseChecked { valid } if event.client() == Some(A) => Some(valid),
            _ => None,
        })
    };
    for &service in services_with_lock_values() {
        let accurate = run_query(&query(service.keyword(), ""));
        assert_eq!(
            (lease_check(&accurate), final_outcome(&accurate).1),
            (Some(false), OutcomeClass::Safe),
            "{service:?}"
        );
        let rolled_back = run_query(&query(service.keyword(), ",back:A:work:10"));
        assert_eq!(lease_check(&rolled_back), Some(true), "{service:?}");
        assert_eq!(final_outcome(&rolled_back), (Some(A), OutcomeClass::Corrupted), "{service:?}");
        // The service is not at fault, because the two clients' leases never overlap.
        assert_eq!(rolled_back.outcome.lease_overlap, Duration::ZERO, "{service:?}");
    }
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let trace = run_query(&query(service.keyword(), ",back:A:work:10"));
        assert_eq!(lease_check(&trace), Some(false), "{service:?} should use a monotonic clock");
    }
}

#[test]
fn client_aborts_when_lease_expires_by_its_own_clock() {
    let abort_time = |faults: &str| {
        let query = format!("service=redis&scenario=custom&abort=on&work=9&faults={faults}");
        let trace = run_query(&query);
        let is_abort = |kind| kind == EventKind::Aborted { reason: AbortReason::LockLost };
        has_event(&trace, is_abort)
            .then(|| event_time(&trace, A, EventKind::Aborted { reason: AbortReason::LockLost }))
    };
    assert_eq!(abort_time("crash:B:0"), Some(at_millis(5_000)));
    assert_eq!(abort_time("crash:B:0,back:A:1:2"), Some(at_millis(7_000)));
    assert_eq!(abort_time("crash:B:0,jump:A:1:2"), Some(at_millis(3_000)));
    assert_eq!(
        abort_time("crash:B:0,jump:A:4:2"),
        Some(at_millis(4_000)),
        "lease should expire immediately"
    );
    assert_eq!(abort_time("crash:B:0,back:A:1:60"), None);
}

#[test]
fn fast_clock_slew_causes_lost_update() {
    let query = "service=redis&scenario=clock-jump&clock=slew&lease=30&work=29";
    assert_eq!(run_query(query).outcome.class(), OutcomeClass::Safe);
    let fast = run_query(&[query, "&slew=83333"].concat());
    assert_eq!(fast.outcome.class(), OutcomeClass::Corrupted);
}

#[test]
fn slewing_affects_monotonic_clocks() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let crash = format!("service={}&scenario=custom&lease=30&renew=off", service.keyword());
        let end = |more: &str| {
            lock_end_time(
                &run_query(&format!("{crash}{more}&faults=jump:service:0:60,crash:A:work")),
                A,
                LockEndReason::Expired,
            )
        };
        let (stepped, slewed) = (end(""), end("&clock=slew&slew=83333"));
        // The clock runs fast by one twelfth, so a 30 s lease expires 2.3 s early. The range allows
        // for the time that the service takes to detect the expiry.
        let early = stepped.since(slewed);
        assert!((millis(1_900)..=millis(2_600)).contains(&early), "{service:?}: {early}");
    }
}

#[test]
fn delayed_request_shortens_shedlock_lease_only_without_database_time() {
    let query = "service=shedlock&workload=cron&every=1h&lease=5&work=3&starts=0,6.1\
                 &scenario=custom&faults=delay:A-service:0:6";
    assert_eq!(first_acquisition(&run_query(query), B).0, at_millis(6_140));
    let by_database = run_query(&format!("{query}&db-time=on"));
    assert!(first_acquisition(&by_database, B).0 > at_millis(11_020));
}
