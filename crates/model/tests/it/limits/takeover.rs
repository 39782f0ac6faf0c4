//! Checks the limits on a change of holder: the failover time, and the overlap of two leaders.

use locksim_model::limits::{LimitValue, Limits, failover_time, leader_overlap};
use locksim_model::{Fault, Outcome, Setup, Start, Time, Trace};
use locksim_test_support::{A, B, at_millis, first_acquisition, resolve_query, seconds};

use super::{assert_enough_limits, assert_fails_over_within, locks, tolerated_duration};

#[test]
fn failover_time_never_exceeds_limit() {
    let mut tested = 0;
    for lock in locks() {
        let limits = Limits::of(lock.setup());
        let (LimitValue::Finite(limit), Some(_)) =
            (limits.failover.duration, tolerated_duration(limits.pause))
        else {
            continue;
        };
        assert_fails_over_within(&lock, limit, 25);
        tested += 1;
    }
    assert_enough_limits(tested);
}

#[test]
fn failover_time_of_a_job_holds_for_every_phase_of_the_next_timer() {
    for query in [
        // A failed attempt outlasts the period.
        "service=chubby&lease=3.5&every=1&schedule=fixed-rate&lock-delay=2.75&latency=270",
        "service=chubby&lease=3.5&every=1&lock-delay=2.75&latency=270",
        "service=chubby&lease=3.5&every=1&schedule=fixed-rate&lock-delay=2.75&jitter=250",
        // A fast request just misses the lock, and a slow one follows.
        "service=redis&lease=3&every=2&jitter=100",
    ] {
        let lock = *resolve_query(&format!("workload=cron&scenario=custom&{query}")).setup();
        let limit = failover_time(&lock).duration.finite().expect(query);
        let crash = Fault::crash(A).with_start(Start::At(Time::from_micros(1)));
        for seed in 0..1_500_u16 {
            let start = at_millis(300 + u64::from(seed) * 7 % 2_000);
            let run = Setup { seed: seed.into(), ..lock }.with_faults([crash]).with_start(B, start);
            let acquired = first_acquisition(&Trace::of(&run), B).0;
            assert!(acquired <= Time::from_micros(1) + limit, "{query}: {limit}, seed {seed}");
        }
    }
}

#[test]
fn overlap_of_leaders_holds_if_their_checks_are_minutes_apart() {
    for (interval, keepalive) in [(60, 65), (120, 70), (120, 120), (600, 30)] {
        let query = format!(
            "service=postgres&workload=leader&scenario=custom&interval={interval}&keepalive={keepalive}"
        );
        let limit = leader_overlap(resolve_query(&query).setup()).duration.finite().expect(&query);
        let overlaps = (1..interval).step_by(7).map(|start| {
            let run = resolve_query(&format!("{query}&faults=partition:A-service:{start}"));
            Outcome::of(run.setup()).work_overlap
        });
        let longest = overlaps.max().expect("the interval has a start time");
        assert!(longest <= limit && limit < longest + seconds(2), "{query}: {limit}, {longest}");
    }
}

#[test]
fn overlap_of_leaders_holds_if_jitter_makes_a_renewal_fast() {
    for settings in ["service=etcd&lease=2&deadline=2.35", "service=redis&lease=2&deadline=2.85"] {
        let query = format!("{settings}&workload=leader&scenario=custom");
        let overlap = |network: &str| {
            let lock = resolve_query(&format!("{query}&{network}"));
            leader_overlap(lock.setup()).duration.finite().expect(&query)
        };
        for constant in ["latency=20", "latency=120", "latency=220"] {
            assert!(!overlap(constant).is_zero(), "{query}&{constant}");
            assert!(overlap(constant) <= overlap("latency=20&jitter=200"), "{query}&{constant}");
        }
    }
}
