//! Checks that the computed limits are known, and agree with their example runs and with the search.
//! The submodules check each limit against faults at many start times.

mod outage;
mod pause;
mod takeover;

use locksim_model::event::{Attempt, LockEndReason, SkipReason};
use locksim_model::limits::{
    DataLoss, Limit, LimitValue, Limits, OutageLimit, failover_time, max_work, pause_tolerance,
};
use locksim_model::search::Bounds;
use locksim_model::{
    Clients, Duration, Event, EventKind, Fault, OutageMode, Outcome, OutcomeClass, Property,
    Service, ServiceKind, Setup, Start, Time, Trace, WorkloadKind,
};
use locksim_params::library::LibraryId;
use locksim_params::{Keyword, Params, Query, Resolved, StartTimes};
use locksim_test_support::{
    A, B, SimulatedRun, any_setups, at_millis, first_acquisition, millis, resolve_query, run,
    sample, seconds, start_search, sweep,
};
use proptest::prelude::any;

use crate::support::search_bases;

/// Returns random lock setups, followed by regression cases for incorrect or slow limit
/// computations.
fn locks() -> impl Iterator<Item = Resolved> {
    let regressions = [
        "renew=work&check=on&abort=on&latency=276&jitter=21",
        "service=redis&renew=work&check=on&latency=3212&jitter=1062.815",
        "lease=120&renew=off&latency=2420&jitter=3931",
        "workload=leader&lease=1.5&abort=on&retry-work=on&work=3&interval=2.1&deadline=0.35&jitter=250",
        "service=chubby&renew=on&latency=1765.978&jitter=92",
        "service=consul&renew=on&check=on&latency=1994.765&jitter=979.361&lock-delay=0",
        "lease=2&renew=work&check=on&work=2.553&hold=2&unlock=early&latency=250",
        "lease=3.176&abort=on&work=0.185511&hold=1.75&interval=2.85&latency=250",
        "service=zookeeper&workload=cron&work=3&every=2&interval=1.85&deadline=1.85&latency=0&jitter=103&tick=1.35",
        "service=zookeeper&workload=cron&deadline=0.1&unlock=early",
        "service=kubernetes&lease=2&renew=work&abort=on&work=0.25&hold=0.5&unlock=early&shutdown=release",
    ];
    sample(any_setups())
        .take(sweep::input_count(400))
        .map(|it| it.resolve())
        .chain(regressions.map(resolve_query))
}

pub(super) fn loses_lock(trace: &Trace) -> bool {
    loses_lock_in(&trace.setup, &trace.events)
}

pub(super) fn loses_lock_in(setup: &Setup, events: &[Event]) -> bool {
    // The limits apply only to A's first tenure, and only until A has finished its work.
    // A grant that the library discards after a pause never becomes a tenure.
    let has_timed_out = |kind| {
        setup.client_rules.keys().ignores_late_replies
            && match kind {
                EventKind::AcquireFailed { replies, .. } => replies < setup.profile().majority(),
                EventKind::JobSkipped { reason, .. } => reason == SkipReason::ServiceUnavailable,
                _ => false,
            }
    };
    let is_done = |it: &&Event| {
        it.client() == Some(A)
            && (matches!(it.kind, EventKind::ReleaseDeferred { .. })
                || it.attempt > Some(Attempt::FIRST)
                || has_timed_out(it.kind))
    };
    events.iter().take_while(|it| !is_done(it)).any(|event| match event.kind {
        EventKind::LockEnded { client, reason } => client == A && reason != LockEndReason::Released,
        // A candidate that pauses after its read has no lock to lose.
        EventKind::AcquireFailed { .. }
        | EventKind::JobSkipped { reason: SkipReason::LockDenied, .. }
            if setup.profile().is_timed_by_waiters() =>
        {
            false
        }
        // After the local lease expires, a waiter with the right timing can take over.
        EventKind::LocalLeaseExpired => {
            event.client() == Some(A) && setup.profile().is_timed_by_waiters()
        }
        EventKind::Aborted { .. }
        | EventKind::LossDetected { .. }
        | EventKind::AcquireFailed { .. }
        | EventKind::JobSkipped {
            reason: SkipReason::LockDenied | SkipReason::ServiceUnavailable,
            ..
        } => event.client() == Some(A),
        _ => false,
    })
}

/// Simulates `lock` `runs` times. Each run injects `fault` at a random time, and has a random seed
/// and random client start times.
fn with_fault(
    lock: &Resolved,
    fault: Fault,
    runs: usize,
) -> impl Iterator<Item = (Time, SimulatedRun)> + use<> {
    let setup = lock.setup();
    let term = if setup.workload.kind() == WorkloadKind::Leader {
        setup.profile().lease().unwrap_or(seconds(5))
    } else {
        Duration::ZERO
    };
    let busy = setup.clients[A].work + term + setup.max_latency() * 6;
    let lock = Params { clients: 2, ..*lock.to_custom().params() };
    sample((any::<u32>(), 0..2_000_u64, 0..=busy.as_micros())).take(runs).map(
        move |(seed, offset, elapsed)| {
            let at = Time::from_micros(elapsed + 1) + millis(offset);
            let starts = StartTimes::default()
                .with(A, millis(offset))
                .with(B, millis(offset + 1) + lock.jitter);
            let faults = [fault.with_start(Start::At(at))].into();
            (at, run(Params { seed, starts, faults, ..lock }))
        },
    )
}

/// Returns the fault duration to test `limit` with, or `None` if the limit guarantees nothing.
pub(super) fn tolerated_duration(limit: Limit) -> Option<Duration> {
    match limit.duration {
        LimitValue::Finite(duration) => Some(duration),
        LimitValue::Unbounded => Some(seconds(100)),
        LimitValue::Impossible | LimitValue::Unknown => None,
    }
}

/// Fails if too few limits of [`locks`] guarantee anything, because a test skips the others.
fn assert_enough_limits(tested: usize) {
    assert!(tested >= sweep::min_hits(200), "only {tested} limits were tested");
}

fn assert_survives_pause(lock: &Resolved, duration: Duration, runs: usize) {
    for (_, trace) in with_fault(lock, Fault::pause(A, duration), runs) {
        assert!(!loses_lock(&trace), "{}", trace.resolved.print());
    }
}

fn assert_survives_outage(lock: &Resolved, mode: OutageMode, duration: Duration, runs: usize) {
    for (at, mut trace) in with_fault(lock, mode.to_fault(duration), runs) {
        let position_for_a = |predicate: fn(EventKind) -> bool| {
            trace.events.iter().position(|it| it.client() == Some(A) && predicate(it.kind))
        };
        let holds = position_for_a(|kind| matches!(kind, EventKind::Acquired { .. }))
            .is_some_and(|index| trace.events[index].at < at);
        trace
            .trace
            .events
            .truncate(position_for_a(|kind| kind == EventKind::Releasing).unwrap_or(usize::MAX));
        assert!(!holds || !loses_lock(&trace), "{}", trace.resolved.print());
    }
}

fn assert_fails_over_within(lock: &Resolved, limit: Duration, runs: usize) {
    for (at, trace) in
        with_fault(&lock.edit(|it| (it.tries, it.max_wait) = (None, None)), Fault::crash(A), runs)
    {
        assert!(first_acquisition(&trace, B).0 <= at + limit, "{limit} {}", trace.resolved.print());
    }
}

#[test]
fn limits_hold_if_lease_expires_exactly_at_a_scan() {
    for service in ["etcd", "zookeeper"] {
        for options in ["workload=cron&work=1.75&interval=4.1&unlock=early", "renew=off", "work=8"]
        {
            let lock =
                resolve_query(&format!("service={service}&lease=4&scenario=custom&{options}"));
            let limits = Limits::of(lock.setup());
            let pause = tolerated_duration(limits.pause).map(|limit| Fault::pause(A, limit));
            let outages = limits
                .outages
                .iter()
                .filter_map(|outage| Some(outage.mode.to_fault(outage.limit.duration.finite()?)));
            for fault in pause.into_iter().chain(outages) {
                // The service or the client starts to time the lease on a whole number of scans.
                for (start, step) in [1_960, 1_980]
                    .into_iter()
                    .flat_map(|start| (5..250).map(move |step| (start, step)))
                {
                    let starts = StartTimes::default().with(A, millis(start)).with(B, seconds(2));
                    let faults = [fault.with_start(Start::At(at_millis(start + step * 20)))].into();
                    let trace = run(Params { starts, faults, ..*lock.params() });
                    let release = trace.events.iter().position(|event| {
                        event.kind == EventKind::Releasing && Some(fault) != pause
                    });
                    let events = &trace.events[..release.unwrap_or(trace.events.len())];
                    assert!(!loses_lock_in(&trace.setup, events), "{}", trace.resolved.print());
                }
            }
        }
    }
}

#[test]
fn each_limit_is_demonstrated_by_its_example_run() {
    for params in sample(any_setups()).take(sweep::input_count(600)) {
        let lock = params.resolve();
        let limits = Limits::of(lock.setup());
        let query = lock.print();
        assert!(
            limits
                .loss
                .witness()
                .is_none_or(|it| Outcome::of(&it).class() <= OutcomeClass::Duplicated),
            "{query}"
        );

        // A safety margin is a bound that no run has to reach.
        let has_jitter = !lock.setup().jitter.is_zero();
        assert_shows_tolerance(limits.pause, has_jitter, &query);
        for OutageLimit { limit, .. } in limits.outages {
            let retries_at_random = lock.setup().service.kind() == ServiceKind::ZooKeeper
                || lock.setup().client_connection().resends.is_random();
            assert_shows_tolerance(limit, has_jitter || retries_at_random, &query);
        }
    }
}

/// Fails unless the example run keeps the lock, and loses it if its fault lasts up to 1 ms longer.
fn assert_shows_tolerance(limit: Limit, has_margin: bool, query: &str) {
    let witness = limit.witness;
    let Some(duration) = limit.duration.finite() else { return };
    let Some(fault) = witness.faults.first() else { return };
    let is_lost = |extra| {
        let longer = fault.with_amount(duration + Duration::from_micros(extra));
        let faults =
            witness.faults.filter_map(|index, old| Some(if index == 0 { longer } else { old }));
        let run = witness.with_faults(faults);
        let mut events = Trace::of(&run).events;
        if fault.target.client().is_none() {
            let is_release = |it: &Event| it.client() == Some(A) && it.kind == EventKind::Releasing;
            events.truncate(events.iter().position(is_release).unwrap_or(usize::MAX));
        }
        loses_lock_in(&run, &events)
    };
    assert!(duration.is_zero() || !is_lost(0), "{fault:?}: {query}");
    assert!(has_margin || (1..=1_000).rev().any(is_lost), "{fault:?}: {query}");
}

#[test]
fn search_finds_no_data_loss_that_limits_rule_out() {
    for lock in search_bases()
        .filter(|it| Limits::of(it.setup()).loss == DataLoss::RuledOut)
        .take(sweep::input_count(40))
    {
        let bounds = Bounds::new(Property::worst_for(lock.setup().workload.kind()));
        assert_eq!(start_search(&lock, bounds).finish().counterexample, None);
    }
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn update_and_job_limits_hold_for_1000_seeds() {
    let run_of = |service: &&&str| resolve_query(&format!("service={service}"));
    for service in sweep::subsample(ServiceKind::KEYWORDS, run_of) {
        for workload in ["update", "cron"] {
            let query = format!("service={service}&workload={workload}&lease=15&work=6&jitter=30");
            let lock = resolve_query(&query);
            let limits = Limits::of(lock.setup());
            assert_survives_pause(&lock, tolerated_duration(limits.pause).expect(&query), 1_000);
            for mode in [OutageMode::Hang, OutageMode::Refuse] {
                assert_survives_outage(
                    &lock,
                    mode,
                    tolerated_duration(limits.outage(mode)).expect(&query),
                    1_000,
                );
            }
            if let Some(duration) = tolerated_duration(limits.worst_outage().limit) {
                assert_survives_outage(&lock, OutageMode::LoseState, duration, 1_000);
            }
            assert_fails_over_within(
                &lock,
                limits.failover.duration.finite().expect(&query),
                1_000,
            );
        }
    }
}

#[test]
fn limits_are_known_despite_millions_of_renewals() {
    for query in [
        "service=kubernetes&lease=48h&interval=0.1&workload=leader",
        "service=redlock&lease=48h&work=48h&renew=on&interval=0.1",
    ] {
        let pause = Limits::of(resolve_query(query).setup()).pause.duration;
        assert!(pause.covers(seconds(3_600)) && pause.is_within(seconds(48 * 3_600)), "{pause:?}");
    }
}

#[test]
fn limits_ignore_faults_start_times_and_missing_second_client() {
    for &kind in ServiceKind::ALL {
        let lock = Setup::new(Service::new(kind, seconds(10)));
        let alone = Setup { clients: Clients::up_to(A, |id| lock.clients[id]), ..lock };
        let late = lock.with_start(A, Time::ZERO + seconds(1));
        for other in [alone, late, lock.with_faults([Fault::crash(A)])] {
            for limit in [failover_time, max_work, pause_tolerance] {
                assert_eq!(limit(&other), limit(&lock), "{kind:?}");
            }
        }
    }
}

#[test]
fn every_limit_is_known_with_default_settings() {
    let libraries = LibraryId::KEYWORDS.iter().map(|library| format!("library={library}"));
    let services = ServiceKind::KEYWORDS.iter().map(|service| format!("service={service}"));
    let mut unknown = Vec::new();
    for lock in libraries.chain(services) {
        for workload in WorkloadKind::KEYWORDS {
            for work in ["30", "5m", "1h"] {
                let query = format!("{lock}&workload={workload}&work={work}");
                let limits = Limits::of(Query::parse(&query).0.run().setup());
                let outages = limits.outages.iter().map(|outage| outage.limit);
                let mut all = outages.chain([limits.pause, limits.failover]);
                if all.any(|limit| limit.duration == LimitValue::Unknown) {
                    unknown.push(query);
                }
            }
        }
    }
    assert_eq!(unknown, [""; 0]);
}

#[test]
fn ordinary_queues_do_not_use_up_the_search() {
    for query in [
        "service=zookeeper&lease=40&work=35&clients=5&jitter=5&hold=3",
        "service=zookeeper&lease=10m&max-session=10m&work=9m&clients=5",
        "service=chubby&lease=12&work=100&check=on&clients=5&interval=0.5",
    ] {
        let limits = Limits::of(resolve_query(query).setup());
        let worst = limits.worst_outage().limit.duration.min(limits.pause.duration);
        assert!(worst.covers(seconds(1)), "{query}: {worst}");
    }
}
