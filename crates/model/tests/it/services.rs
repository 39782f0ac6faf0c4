//! The special rules of each lock service.

use locksim_model::{
    AbortReason, Duration, Event, EventKind, LockEndReason, OutcomeClass, ServiceKind,
    StorageCheckKind, Time,
};
use locksim_params::{Params, RenewalChoice, Scenario};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, at_millis, first_acquisition, first_event_time, lock_end_time,
    millis, run, seconds, services_with_lock_values, services_with_tokens, write_results, writes,
};

use crate::support::granted;

#[test]
fn renewal_makes_overlong_work_and_a_delayed_write_safe() {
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
fn a_holder_goes_on_renewing_after_a_pause_that_its_lease_outlives() {
    for &service in ServiceKind::ALL {
        let (renew, work, pause) = (RenewalChoice::On, seconds(20), seconds(3));
        let trace = run(Params { service, renew, work, pause, ..Params::default() });
        assert_eq!(write_results(&trace), [(A, true), (B, true)], "{service:?}");
        assert_eq!(trace.outcome.class(), OutcomeClass::Safe, "{service:?}");
    }
}

#[test]
fn etcd_renews_no_lease_at_exactly_its_ttl_though_it_is_not_revoked_yet() {
    // A renews every third of its lease. A pause delays one renewal, so that it arrives exactly at
    // the TTL, or one microsecond before.
    let scenario = Scenario::Pause;
    for (micros, renewed) in [(0, false), (1, true)] {
        // A acquires at 0.04 s, works from 0.08 s, stops at 0.33 s, and its lease, granted at
        // 0.02 s, is over at 5.02 s. It renews on waking, 0.02 s before that arrives.
        let pause = Duration::from_micros(4_670_000 - micros);
        let (renew, work) = (RenewalChoice::On, seconds(2));
        let trace = run(Params { scenario, pause, renew, work, ..Params::default() });
        let extended = |event: &&Event| {
            matches!(event.kind, EventKind::Renewed { .. }) && event.client() == Some(A)
        };
        let told =
            |event: &&Event| matches!(event.kind, EventKind::LossDetected { handled: false, .. });
        assert_eq!(trace.events.iter().any(|event| extended(&event)), renewed);
        assert_eq!(trace.events.iter().any(|event| told(&event)), !renewed);
        if !renewed {
            let learned = first_event_time(&trace, |event| {
                matches!(event.kind, EventKind::LossDetected { handled: false, .. })
            });
            assert_eq!(learned, at_millis(5_520), "the answer waits for the revocation");
        }
    }
}

#[test]
fn a_service_without_tokens_cannot_have_fencing() {
    for &service in services_with_lock_values() {
        let params = Params { service, storage: StorageCheckKind::Fencing, ..Params::default() };
        assert_eq!(params.try_resolve(), None);
        let trace = run(Params { service, ..Params::default() });
        assert!(writes(&trace).iter().all(|(write, _)| write.token.is_none()), "{service:?}");
    }
}

#[test]
fn a_storage_can_compare_lock_values_only_where_there_are_any() {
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
fn a_service_may_grant_another_lease_than_was_asked_for() {
    let etcd = |lease| Params { lease: millis(lease), ..Params::default() };
    let zookeeper =
        |lease, tick| Params { service: ServiceKind::ZooKeeper, tick: millis(tick), ..etcd(lease) };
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
            params.try_resolve().map(|given| given.setup().granted_lease()),
            Some(granted),
            "{params:?}"
        );
        assert_eq!(first_acquisition(&run(params), A).2, Time::ZERO + granted, "{params:?}");
    }
    for service in [ServiceKind::Redis, ServiceKind::Redlock, ServiceKind::Chubby] {
        let given = Params { service, ..etcd(500) }.try_resolve();
        assert_eq!(given.map(|given| given.setup().granted_lease()), Some(millis(500)));
    }
}

/// When A's lock ends, if A never gives it back.
fn end_of_lease(service: ServiceKind, latency: Duration, lease: Duration, tick: Duration) -> Time {
    let (scenario, renew) = (Scenario::Crash, RenewalChoice::Off);
    let params = Params { service, scenario, latency, lease, tick, renew, ..Params::default() };
    let trace = run(params);
    assert_eq!(granted(&trace, A), Time::ZERO + latency);
    lock_end_time(&trace, A, LockEndReason::Expired)
}

#[test]
fn etcd_ends_a_lease_at_the_first_half_second_that_is_not_before_its_ttl() {
    for (latency, lease, end) in
        [(0, 5_000, 5_000), (20, 5_000, 5_500), (500, 5_000, 5_500), (501, 5_000, 6_000)]
    {
        let end_found = end_of_lease(ServiceKind::Etcd, millis(latency), millis(lease), seconds(2));
        assert_eq!(end_found, at_millis(end), "latency {latency} ms");
    }
}

#[test]
fn zookeeper_ends_a_session_at_the_next_boundary_of_its_ticks_and_never_early() {
    for (latency, lease, tick, end) in [
        (0, 4_000, 2_000, 6_000),
        (0, 5_000, 2_000, 6_000),
        (20, 5_000, 2_000, 6_000),
        (20, 6_000, 2_000, 8_000),
        (1_000, 5_000, 2_000, 8_000),
        (20, 5_000, 500, 5_500),
    ] {
        let end_found =
            end_of_lease(ServiceKind::ZooKeeper, millis(latency), millis(lease), millis(tick));
        assert_eq!(
            end_found,
            at_millis(end),
            "latency {latency} ms, lease {lease} ms, tick {tick} ms"
        );
    }
}

#[test]
fn redis_still_holds_a_key_at_exactly_its_ttl_and_not_a_millisecond_later() {
    for service in [ServiceKind::Redis, ServiceKind::Redlock] {
        // The key is set within millisecond 20, and Redis counts from the beginning of that.
        for latency in [20_000, 20_001, 20_999].map(Duration::from_micros) {
            let end = end_of_lease(service, latency, seconds(5), seconds(2));
            assert_eq!(end, at_millis(5_021), "{service:?}, latency {latency} s");
        }
    }
}

#[test]
fn a_lock_that_is_over_before_its_client_hears_of_it_is_never_held_and_the_client_says_so() {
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
fn a_client_whose_session_ends_while_it_waits_reports_that_and_stops() {
    // Renewals take so long that the session of B is over before the first of them arrives.
    let (latency, lease) = (seconds(5), seconds(2));
    let trace = run(Params { latency, lease, ..Params::default() });
    let reason = AbortReason::SessionEnded;
    let gave_up = first_event_time(&trace, |event| event.kind == EventKind::Aborted { reason });
    assert!(gave_up < trace.end);
    assert_eq!(trace.outcome.waiting, []);
}

#[test]
fn a_client_that_hears_too_late_that_redis_gave_it_the_key_gives_it_back() {
    let mut too_late = 0;
    for seed in 0..20 {
        let (service, lease) = (ServiceKind::Redis, millis(500));
        let (latency, jitter) = (millis(100), millis(300));
        let params = Params { service, lease, latency, jitter, seed, ..Params::default() };
        let trace = run(Params { scenario: Scenario::Normal, ..params });
        let count =
            |is: fn(EventKind) -> bool| trace.events.iter().filter(|event| is(event.kind)).count();
        let refused_late = count(|kind| matches!(kind, EventKind::AcquireFailed { grants: 1, .. }));
        let finished = count(|kind| kind == EventKind::Finished);
        let given_back = count(|kind| {
            let released =
                matches!(kind, EventKind::LockEnded { reason: LockEndReason::Released, .. });
            released || matches!(kind, EventKind::NothingToRelease { .. })
        });
        assert_eq!((finished, given_back), (2, refused_late + 2), "{params:?}");
        too_late += refused_late;
    }
    assert!(too_late > 0);
}

#[test]
fn a_holder_has_one_renewal_under_way_at_a_time_even_on_a_slow_network() {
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
            // The first renewal may still be one from the time in the queue.
            let too_soon = times[1..].windows(2).find(|two| two[1].since(two[0]) < latency * 2);
            assert_eq!(too_soon, None, "{service:?} {client}");
        }
    }
}
