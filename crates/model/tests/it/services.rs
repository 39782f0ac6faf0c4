//! Behavior specific to each lock service.

use locksim_model::event::{AbortReason, LockEndReason};
use locksim_model::{
    Duration, Event, EventKind, OutcomeClass, ServiceKind, StorageCheckKind, Time,
};
use locksim_params::{Keyword, Params, RenewalChoice, Scenario};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, at_millis, first_acquisition, first_event_time, lock_end_time,
    millis, run, run_query, seconds, services_with_lock_values, services_with_tokens,
    write_results, writes,
};

use crate::support::grant_time;

#[test]
fn renewal_makes_overrun_and_delayed_write_safe() {
    for &service in ServiceKind::ALL {
        for scenario in [Scenario::Overrun, Scenario::Delay] {
            let trace =
                run(Params { service, scenario, renew: RenewalChoice::On, ..Params::default() });
            assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?} {scenario:?}");
            assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{service:?} {scenario:?}");
        }
    }
}

#[test]
fn holder_keeps_renewing_after_pause_shorter_than_lease() {
    for &service in ServiceKind::ALL {
        let (renew, work, pause) = (RenewalChoice::On, seconds(20), seconds(3));
        let trace = run(Params { service, renew, work, pause, ..Params::default() });
        assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?}");
        assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{service:?}");
    }
}

#[test]
fn etcd_rejects_renewal_at_exact_ttl_before_revocation() {
    // Client A renews every third of its lease. A pause delays one renewal so that it arrives
    // exactly at the TTL, or 1 µs earlier.
    let scenario = Scenario::Pause;
    for (micros, renewed) in [(0, false), (1, true)] {
        // Client A acquires the lock at 0.04 s, starts work at 0.08 s and pauses at 0.33 s. Its
        // lease is granted at 0.02 s and expires at 5.02 s. When A resumes, it sends a renewal that
        // takes 0.02 s to arrive.
        let pause = Duration::from_micros(4_670_000 - micros);
        let (renew, work) = (RenewalChoice::On, seconds(2));
        let trace = run(Params { scenario, pause, renew, work, ..Params::default() });
        let is_renewal = |event: &&Event| {
            matches!(event.kind, EventKind::Renewed { .. }) && event.client() == Some(A)
        };
        let is_loss =
            |event: &&Event| matches!(event.kind, EventKind::LossDetected { handled: false, .. });
        assert_eq!(trace.events.iter().any(|event| is_renewal(&event)), renewed);
        assert_eq!(trace.events.iter().any(|event| is_loss(&event)), !renewed);
        if !renewed {
            let detected = first_event_time(&trace, |event| {
                matches!(event.kind, EventKind::LossDetected { handled: false, .. })
            });
            assert_eq!(detected, at_millis(5_520), "reply should wait for the revocation");
        }
    }
}

#[test]
fn fencing_requires_service_with_tokens() {
    for &service in services_with_lock_values() {
        let params = Params { service, storage: StorageCheckKind::Fencing, ..Params::default() };
        assert_eq!(params.try_resolve(), None);
        let trace = run(Params { service, ..Params::default() });
        assert!(writes(&trace).iter().all(|(write, _)| write.token.is_none()), "{service:?}");
    }
}

#[test]
fn lock_value_check_requires_service_with_lock_values() {
    for &service in services_with_tokens() {
        let params = Params { service, storage: StorageCheckKind::LockValue, ..Params::default() };
        assert_eq!(params.try_resolve(), None);
    }
    for &service in services_with_lock_values() {
        let params = Params { service, storage: StorageCheckKind::LockValue, ..Params::default() };
        assert!(params.try_resolve().is_some(), "{service:?}");
    }
}

#[test]
fn granted_lease_can_differ_from_requested_lease() {
    let etcd = |lease| Params { lease: millis(lease), ..Params::default() };
    let zookeeper = |lease, tick| Params {
        service: ServiceKind::ZooKeeper,
        tick: Some(millis(tick)),
        ..etcd(lease)
    };
    for (params, granted) in [
        (etcd(500), 2_000),
        (etcd(1_000), 2_000),
        (etcd(2_000), 2_000),
        (etcd(2_001), 3_000),
        (etcd(5_000), 5_000),
        (etcd(120_000), 120_000),
        (zookeeper(500, 2_000), 4_000),
        (zookeeper(5_000, 2_000), 5_000),
        (zookeeper(120_000, 2_000), 40_000),
        (zookeeper(500, 100), 500),
        (zookeeper(120_000, 100), 2_000),
        (zookeeper(500, 10_000), 20_000),
    ] {
        let granted = millis(granted);
        assert_eq!(
            params.try_resolve().map(|resolved| resolved.setup().granted_lease()),
            Some(granted),
            "{params:?}"
        );
        assert_eq!(first_acquisition(&run(params), A).2, Time::ZERO + granted, "{params:?}");
    }
    for service in [ServiceKind::Redis, ServiceKind::Redlock, ServiceKind::Chubby] {
        let resolved = Params { service, ..etcd(500) }.try_resolve();
        assert_eq!(resolved.map(|resolved| resolved.setup().granted_lease()), Some(millis(500)));
    }
}

/// Returns when A's lease expires if A never releases the lock.
fn expiry_time(service: ServiceKind, latency: Duration, lease: Duration, tick: Duration) -> Time {
    let (scenario, renew) = (Scenario::Crash, RenewalChoice::Off);
    let params =
        Params { service, scenario, latency, lease, tick: Some(tick), renew, ..Params::default() };
    let trace = run(params);
    assert_eq!(grant_time(&trace, A), Time::ZERO + latency);
    lock_end_time(&trace, A, LockEndReason::Expired)
}

#[test]
fn etcd_expires_lease_at_first_half_second_at_or_after_ttl() {
    for (latency, lease, end) in
        [(0, 5_000, 5_000), (20, 5_000, 5_500), (500, 5_000, 5_500), (501, 5_000, 6_000)]
    {
        let actual = expiry_time(ServiceKind::Etcd, millis(latency), millis(lease), seconds(2));
        assert_eq!(actual, at_millis(end), "latency {latency} ms");
    }
}

#[test]
fn zookeeper_expires_session_at_next_tick_boundary() {
    for (latency, lease, tick, end) in [
        (0, 4_000, 2_000, 6_000),
        (0, 5_000, 2_000, 6_000),
        (20, 5_000, 2_000, 6_000),
        (20, 6_000, 2_000, 8_000),
        (1_000, 5_000, 2_000, 8_000),
        (20, 5_000, 500, 5_500),
    ] {
        let actual =
            expiry_time(ServiceKind::ZooKeeper, millis(latency), millis(lease), millis(tick));
        assert_eq!(
            actual,
            at_millis(end),
            "latency {latency} ms, lease {lease} ms, tick {tick} ms"
        );
    }
}

#[test]
fn redis_key_expires_1_ms_after_ttl() {
    for service in [ServiceKind::Redis, ServiceKind::Redlock] {
        // The key is set during millisecond 20, and Redis counts from the start of that
        // millisecond.
        for latency in [20_000, 20_001, 20_999].map(Duration::from_micros) {
            let end = expiry_time(service, latency, seconds(5), seconds(2));
            assert_eq!(end, at_millis(5_021), "{service:?}, latency {latency} s");
        }
    }
}

#[test]
fn lock_expiring_before_reply_arrives_is_never_acquired() {
    for service in [ServiceKind::Redis, ServiceKind::Redlock] {
        let (latency, lease) = (seconds(5), millis(500));
        let trace = run(Params { service, latency, lease, ..Params::default() });
        let outcome = &trace.outcome;
        assert_eq!((outcome.accepted, outcome.waits.len()), (0, 0), "{service:?}");
        assert_eq!(outcome.waiting, [A, B], "{service:?}");
        assert_eq!(trace.end, Time::ZERO + seconds(600), "{service:?}");
        assert!(trace.events.len() < 3_000, "{service:?}: {}", trace.events.len());
    }
}

#[test]
fn waiter_aborts_when_session_expires() {
    // The latency is so high that B's session expires before its first renewal arrives.
    let (latency, lease) = (seconds(5), seconds(2));
    let trace = run(Params { latency, lease, ..Params::default() });
    let reason = AbortReason::SessionEnded;
    let aborted = first_event_time(&trace, |event| event.kind == EventKind::Aborted { reason });
    assert!(aborted < trace.end);
    assert_eq!(trace.outcome.waiting, []);
}

#[test]
fn client_releases_redis_key_if_grant_arrives_too_late() {
    let mut too_late = 0;
    for seed in 0..20 {
        let (service, lease) = (ServiceKind::Redis, millis(500));
        let (latency, jitter) = (millis(100), millis(300));
        let params = Params { service, lease, latency, jitter, seed, ..Params::default() };
        let trace = run(Params { scenario: Scenario::Normal, ..params });
        let count = |predicate: fn(EventKind) -> bool| {
            trace.events.iter().filter(|event| predicate(event.kind)).count()
        };
        let late_grants = count(|kind| matches!(kind, EventKind::AcquireFailed { grants: 1, .. }));
        let finished = count(|kind| kind == EventKind::Finished);
        let releases = count(|kind| {
            let released =
                matches!(kind, EventKind::LockEnded { reason: LockEndReason::Released, .. });
            released || matches!(kind, EventKind::NothingToRelease { .. })
        });
        assert_eq!((finished, releases), (2, late_grants + 2), "{params:?}");
        too_late += late_grants;
    }
    assert!(too_late > 0);
}

#[test]
fn holder_has_one_renewal_in_flight_on_slow_network() {
    let (renew, work, latency) = (RenewalChoice::On, seconds(75), millis(1_570));
    for &service in FAST_EXPIRY_SERVICES {
        let params = Params { service, renew, work, latency, ..Params::default() };
        let trace = run(Params { scenario: Scenario::Normal, ..params });
        for client in [A, B] {
            let renewed = trace.events.iter().filter(|event| {
                event.client() == Some(client) && matches!(event.kind, EventKind::Renewed { .. })
            });
            let times: Vec<Time> = renewed.map(|event| event.at).collect();
            assert!(times.len() > 15, "{service:?} {client}: {times:?}");
            // The first renewal may have been sent while the client was still queued.
            let too_soon = times[1..].windows(2).find(|pair| pair[1].since(pair[0]) < latency * 2);
            assert_eq!(too_soon, None, "{service:?} {client}");
        }
    }
}

#[test]
fn resumed_zookeeper_client_does_not_renew_immediately() {
    // The session expires 0.37 s after the client resumes, and reconnecting takes up to a second.
    let lost = (0..300).filter(|seed| {
        let query = format!("service=zookeeper&renew=on&work=4&pause=5.3&seed={seed}");
        run_query(&query).outcome.class() != OutcomeClass::Safe
    });
    let lost = lost.count();
    // The expected count is 195 of 300. A deviation of more than 25 has a probability of 0.3%.
    assert!((170..=220).contains(&lost), "{lost} of 300");
}

#[test]
fn overrun_loses_data_only_without_renewal() {
    for &service in ServiceKind::ALL {
        let trace = run_query(&format!("service={}&scenario=overrun", service.keyword()));
        let expected = match service {
            ServiceKind::Etcd
            | ServiceKind::ZooKeeper
            | ServiceKind::Chubby
            | ServiceKind::Kubernetes
            | ServiceKind::Postgres
            | ServiceKind::Consul => OutcomeClass::Safe,
            ServiceKind::Redis | ServiceKind::Redlock | ServiceKind::ShedLock => {
                OutcomeClass::Corrupted
            }
        };
        assert_eq!(trace.outcome.class(), expected, "{service:?}");
        // In the `delay` scenario, renewals stop at the write. Otherwise the holder would keep the
        // lock until the write is acknowledged.
        let delayed = run_query(&format!("service={}&scenario=delay&pause=60", service.keyword()));
        assert_eq!(
            delayed.outcome.class() == OutcomeClass::Corrupted,
            service != ServiceKind::Postgres,
            "{service:?}"
        );
    }
}
