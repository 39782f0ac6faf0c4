//! Checks that a holder keeps its lock through an outage within its tolerance, whenever that starts.

use locksim_model::limits::{LimitValue, Limits, OutageLimit};
use locksim_model::{Duration, EventKind, OutageMode, Trace};
use locksim_test_support::{A, B, at_millis, millis, resolve_query, seconds};

use super::{
    assert_enough_limits, assert_survives_outage, locks, loses_lock, loses_lock_in,
    tolerated_duration,
};

#[test]
fn outage_tolerance_is_limited_by_a_deadline_that_starts_when_the_connection_closes() {
    // Only an outage that begins before the first renewal leaves enough work to miss the deadline.
    let lock =
        resolve_query("service=consul&workload=cron&abort=on&work=2.8&interval=1.1&deadline=2.6");
    let limit = Limits::of(lock.setup()).outage(OutageMode::Refuse).duration;
    assert!(limit.is_within(millis(2_600)), "{limit}");
}

// The table in `crates/harness/README.md` has the same figures, and the times of Patroni's own code.
#[test]
fn outage_tolerance_of_patroni_ends_at_its_last_attempt() {
    for (retry_timeout, expected) in [(3, 500), (5, 2_000), (10, 6_500), (30, 25_500)] {
        let lock = resolve_query(&format!(
            "library=patroni&request-retries=unlimited&lease=90&deadline={retry_timeout}"
        ));
        let limit = Limits::of(lock.setup()).worst_outage().limit.duration;
        let rounded = limit.finite().map(|limit| limit.round_up(millis(100)));
        assert_eq!(rounded, Some(millis(expected)), "{retry_timeout} s: {limit:?}");
    }
}

#[test]
fn outage_tolerance_counts_the_wait_in_the_queue_exactly_once() {
    let limits = |query: &str| Limits::of(resolve_query(query).setup());
    let tolerance = |query: &str| limits(query).worst_outage().limit.duration;
    // A waiter has at least 39.5 s of its 60 s lease left when it acquires the lock.
    for work in 1..60 {
        let expected =
            if work < 40 { LimitValue::Unbounded } else { LimitValue::Finite(millis(39_479)) };
        let hang = limits(&format!("library=etcd&work={work}")).outage(OutageMode::Hang);
        assert_eq!(hang.duration, expected, "{work}");
    }
    // A waiter's last renewal can be refused, even if holders do not renew.
    assert!(tolerance("service=consul&lease=10&renew=off&work=13").is_within(seconds(4)));
}

#[test]
fn outage_tolerance_is_unknown_if_recovery_depends_on_chance() {
    for query in [
        "service=consul&renew=on&jitter=3319.345&watch-retry=3",
        "service=zookeeper&work=0.2&lease=2.75&tick=0.177&max-session=0.827",
    ] {
        let limit = Limits::of(resolve_query(query).setup()).outage(OutageMode::Refuse);
        assert_eq!(limit.duration, LimitValue::Unknown, "{query}");
    }
}

#[test]
fn holder_survives_outage_within_limit() {
    let mut tested = 0;
    for lock in locks() {
        for OutageLimit { mode, limit } in Limits::of(lock.setup()).outages {
            if let Some(duration) = tolerated_duration(limit) {
                assert_survives_outage(&lock, mode, duration, 25);
                tested += 1;
            }
        }
    }
    assert_enough_limits(tested);
}

#[test]
fn lock_that_expires_without_a_fault_tolerates_no_outage() {
    for workload in ["update", "cron"] {
        let mut lost = 0;
        for work in (900..2_000).step_by(50).map(millis) {
            let query = format!("workload={workload}&lease=2&renew=off&work={work}&latency=245");
            let lock = *resolve_query(&query).setup();
            let expires = (0..500).step_by(10).any(|delay| {
                let run = lock.with_faults([]).with_start(A, at_millis(delay));
                let mut events = Trace::of(&run.with_start(B, at_millis(delay + 1))).events;
                let release = (events.iter())
                    .position(|it| it.client() == Some(A) && it.kind == EventKind::Releasing);
                events.truncate(release.unwrap_or(usize::MAX));
                loses_lock_in(&lock, &events)
            });
            let limit = Limits::of(&lock).outage(OutageMode::Hang).duration;
            assert!(!expires || limit == LimitValue::Impossible, "{query}: {limit:?}");
            lost += usize::from(expires);
        }
        assert!(lost > 0, "{workload}");
    }
}

#[test]
fn outage_limit_holds_if_a_round_trip_outlasts_the_retry_window() {
    for latency in [1_400.0, 1_500.0, 1_600.0, 1_892.685, 2_400.0, 2_600.0, 3_100.0, 4_500.0] {
        for rest in ["work=40", "work=4", "workload=leader", "work=60&lease=30&interval=4"] {
            let lock = resolve_query(&format!("service=consul&renew=on&latency={latency}&{rest}"));
            let limit = Limits::of(lock.setup()).outage(OutageMode::Refuse);
            if let Some(duration) = tolerated_duration(limit) {
                assert_survives_outage(&lock, OutageMode::Refuse, duration, 200);
            }
        }
    }
}

#[test]
fn release_that_hangs_until_the_work_is_done_does_not_raise_the_outage_tolerance() {
    let [with, without] = ["release", "keep"].map(|shutdown| {
        let query = format!("service=kubernetes&lease=50&work=40&interval=1&shutdown={shutdown}");
        Limits::of(resolve_query(&query).setup()).outage(OutageMode::Hang).duration
    });
    assert!(with == without && with.is_within(seconds(20)), "{with:?} and {without:?}");
}

#[test]
fn holder_that_the_shortest_outage_stops_tolerates_none() {
    let lock = resolve_query("library=curator&abort=on&work=300");
    let limit = Limits::of(lock.setup()).outage(OutageMode::Refuse);
    assert_eq!(limit.duration, LimitValue::Finite(Duration::ZERO));
}

#[test]
fn holder_that_tolerates_no_outage_of_one_form_tolerates_none_even_if_another_is_unknown() {
    let limits = Limits::of(resolve_query("library=curator&abort=on&lease=2&work=4").setup());
    assert_eq!(limits.outage(OutageMode::Hang).duration, LimitValue::Unknown);
    let OutageLimit { mode, limit } = limits.worst_outage();
    assert_eq!((mode, limit.duration), (OutageMode::Refuse, LimitValue::Finite(Duration::ZERO)));
    assert!(loses_lock(&Trace::of(&limit.witness)));
}

#[test]
fn outage_tolerance_after_a_handover_is_the_same_if_the_work_ends_soon_after_it() {
    for work in [7, 12, 30] {
        let lock =
            resolve_query(&format!("service=consul&lease=10&abort=on&latency=200&work={work}"));
        let limit = Limits::of(lock.setup()).outage(OutageMode::Hang).duration;
        assert_eq!(limit, LimitValue::Finite(millis(4_100)), "{work}");
    }
}
