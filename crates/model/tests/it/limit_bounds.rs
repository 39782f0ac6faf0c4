//! Checks each limit from both sides, for durations of every order of magnitude that a URL accepts.

use locksim_model::engine::{FastForward, World};
use locksim_model::limits::{
    Disruption, Injection, LimitValue, ToleranceSearch, acquire_timeout, failover_time, max_work,
    skew_tolerance,
};
use locksim_model::protocol::Protocol;
use locksim_model::{
    Backoff, Duration, Event, EventKind, Fault, OutageMode, Outcome, ServiceKind, Setup, Start,
    Time, WorkloadKind,
};
use locksim_params::library::LibraryId;
use locksim_params::{Params, RenewalChoice, Scenario, ranges};
use locksim_test_support::{A, B, logarithmic, millis, resolve_query, sample, sweep};
use proptest::prelude::*;
use proptest::sample::select;

use crate::limits::loses_lock_in;

const LOCK_COUNT: usize = 600;

/// Returns fault-free locks without jitter. The work is up to ten leases long.
fn locks() -> impl Iterator<Item = Params> {
    let service = (select(ServiceKind::ALL), select(WorkloadKind::ALL))
        .prop_map(|(service, workload)| Params { service, workload, ..Params::default() });
    let base = prop_oneof![service, select(LibraryId::ALL).prop_map(LibraryId::default_params)];
    let parts = (
        base,
        logarithmic(ranges::LEASE),
        logarithmic(millis(1)..=millis(10_000)),
        select(RenewalChoice::ALL),
        proptest::option::weighted(0.25, 3..300_u64),
        proptest::bool::weighted(0.25),
    );
    let locks = parts.prop_map(|(base, lease, work, renew, renewals, check)| {
        let lock = Params {
            scenario: Scenario::Normal,
            lease,
            max_session: Some(lease),
            deadline: base.deadline.map(|_| lease / 3),
            work: lease * work.as_millis() / 1_000,
            every: lease * 2,
            hold: if base.workload.is_scheduled() { lease / 4 } else { Duration::ZERO },
            renew,
            check,
            interval: renewals.map(|count| lease / count).or(base.interval),
            ..base
        };
        *lock.resolve().params()
    });
    sample(locks).take(sweep::input_count(LOCK_COUNT))
}

/// Returns the events of `run` up to the first for which `is_last` is true.
fn events_until(run: &Setup, is_last: impl Fn(&Event) -> bool) -> Vec<Event> {
    let (mut world, mut driver) = (World::new(run), FastForward::until(Time::NEVER));
    let (mut events, mut seen) = (Vec::new(), 0);
    while driver.step(&mut world, &mut events).is_continue() && !events[seen..].iter().any(&is_last)
    {
        seen = events.len();
    }
    events
}

/// Returns whether A loses its lock. In an outage, only the time until it has finished counts.
fn is_lost(mut run: Setup, disruption: Disruption) -> bool {
    // Hours of random polling would use up the run's steps.
    if run.clients[B].start > run.clients[A].start {
        run.faults = run.faults.with(Fault::crash(B)).expect("fault list should have room");
    }
    let is_done = |event: &Event| {
        disruption != Disruption::Pause
            && event.client() == Some(A)
            && event.kind == EventKind::Releasing
    };
    loses_lock_in(&run, &events_until(&run, is_done))
}

/// Asserts that at least 95% of `limits` are known, and that a quarter of them are finite.
fn assert_mostly_known(limits: &[LimitValue]) {
    let unknown = limits.iter().filter(|limit| **limit == LimitValue::Unknown).count();
    let finite = limits.iter().filter_map(|limit| limit.finite()).count();
    println!("{} limits: {finite} finite, {unknown} unknown", limits.len());
    assert!(unknown <= limits.len().div_ceil(20) && finite * 4 >= limits.len());
}

#[test]
fn disruption_is_tolerated_up_to_its_limit_and_not_beyond_the_margin() {
    let (mut limits, mut draws) = (Vec::new(), sample((any::<u32>(), 0..1_000_u64)));
    let outages = [OutageMode::Hang, OutageMode::Refuse].map(Disruption::Outage);
    let regression = resolve_query(
        "service=zookeeper&scenario=normal&lease=0.92&renew=on&work=1.0948&max-session=0.92",
    );
    for params in locks().chain([*regression.params()]) {
        let lock = *params.resolve().setup();
        for disruption in [Disruption::Pause].into_iter().chain(outages) {
            let search = ToleranceSearch::new(&lock, disruption);
            let (limit, worst) = (search.limit().duration, search.worst_injection());
            limits.push(limit);
            let Some(limit) = limit.finite() else { continue };
            let margin = match lock.profile().protocol {
                Protocol::Sessions(_) if disruption != Disruption::Pause => {
                    let backoff = lock.client_connection().reconnect.of_library().longest();
                    let awaits_error =
                        !backoff.is_zero() && disruption == Disruption::Outage(OutageMode::Refuse);
                    if awaits_error { backoff + lock.latency * 2 } else { backoff }
                }
                Protocol::Keys(_) if disruption != Disruption::Pause => {
                    let resends = lock.client_connection().resends;
                    resends.backoff.longest * u64::from(resends.after_timeout)
                }
                _ => Duration::ZERO,
            };
            let beyond = worst.to_setup(limit + margin + millis(1));
            // A limit of zero has no margin if the shortest disruption costs the lock. A longer
            // outage can then be harmless, because no session expires while it lasts.
            let fails_at_once = limit.is_zero() && is_lost(worst.to_setup(millis(1)), disruption);
            assert!(fails_at_once || is_lost(beyond, disruption), "tolerates {:?}", beyond.faults);
            let random = draws.by_ref().take(3).map(|(seed, permille)| {
                let at =
                    Time::ZERO + lock.latency * 5 + worst.run.clients[A].work * permille / 1_000;
                Injection { run: Setup { seed, ..lock }, start: Start::At(at), disruption }
            });
            for inside in random.chain([worst]).map(|injection| injection.to_setup(limit)) {
                assert!(!is_lost(inside, disruption), "seed {} {:?}", inside.seed, inside.faults);
            }
        }
    }
    assert_mostly_known(&limits);
}

#[test]
fn failover_takes_at_most_its_limit_and_at_worst_one_round_trip_less() {
    let (mut limits, mut draws) = (Vec::new(), sample((any::<u32>(), 0..1_000_u64)));
    let takeover = |run: &Setup| {
        let is_takeover = |event: &Event| {
            event.client() == Some(B) && matches!(event.kind, EventKind::Acquired { .. })
        };
        let Start::At(crash) = run.faults[0].start else { panic!("crash should have a time") };
        events_until(run, is_takeover)
            .into_iter()
            .find(is_takeover)
            .map(|event| event.at.since(crash))
    };
    for params in locks() {
        let limit = failover_time(params.resolve().setup());
        limits.push(limit.duration);
        let (Some(max), worst) = (limit.duration.finite(), limit.witness) else { continue };
        assert!(
            takeover(&worst).is_some_and(|time| time <= max && time + worst.latency * 2 >= max)
        );
        for (seed, offset) in draws.by_ref().take(3) {
            let run = Setup { seed, backoff: Backoff::Seeded, ..worst }
                .with_start(B, worst.clients[A].start + millis(1 + offset / 4));
            let time = takeover(&run).expect("B should take over");
            assert!(time <= max, "{time} exceeds {max}: seed {seed}, offset {offset}");
        }
    }
    assert_mostly_known(&limits);
}

#[test]
fn work_without_renewal_fits_up_to_its_limit_and_no_further() {
    let mut limits = Vec::new();
    for params in locks().filter(|params| !params.workload.is_leader()) {
        let lock = *Params { renew: RenewalChoice::Off, ..params }.resolve().setup();
        let limit = max_work(&lock).duration;
        limits.push(limit);
        let Some(work) = limit.finite() else { continue };
        assert!(!is_lost(lock.with_work(work), Disruption::Pause), "{work}");
        let longer = ToleranceSearch::new(&lock.with_work(work + millis(1)), Disruption::Pause);
        assert!(is_lost(longer.worst_injection().run, Disruption::Pause), "{work}");
    }
    assert_mostly_known(&limits);
}

#[test]
fn job_runs_once_up_to_its_skew_tolerance_and_twice_beyond_it() {
    let mut limits = Vec::new();
    for params in locks().filter(|params| params.workload.is_scheduled() && !params.once) {
        let limit = skew_tolerance(params.resolve().setup());
        limits.push(limit.duration);
        let Some(skew) = limit.duration.finite() else { continue };
        let repeats =
            |skew| Outcome::of(&limit.witness.with_start(B, Time::ZERO + skew)).duplicates > 0;
        assert!(!repeats(skew / 2) && !repeats(skew) && repeats(skew + millis(1)), "{skew}");
    }
    assert_mostly_known(&limits);
}

#[test]
fn waiter_with_the_shortest_backoffs_gives_up_exactly_at_its_acquire_timeout() {
    let waiters = (
        logarithmic(ranges::RETRY),
        1..30_u32,
        select(&[LibraryId::Redsync, LibraryId::NodeRedlock][..]),
    );
    for (retry, tries, library) in sample(waiters).take(sweep::input_count(200)) {
        let (lease, latency) = (*ranges::LEASE.end(), Duration::ZERO);
        let params =
            Params { retry, tries: Some(tries), lease, latency, ..library.default_params() };
        let limit = acquire_timeout(params.resolve().setup());
        let run = Setup { backoff: Backoff::Shortest, ..limit.witness.with_work(lease / 2) };
        let events = events_until(&run, |event| matches!(event.kind, EventKind::Aborted { .. }));
        assert_eq!(
            events.last().map(|event| event.at.since(run.clients[B].start)),
            limit.duration.finite(),
            "{params:?}"
        );
    }
}
