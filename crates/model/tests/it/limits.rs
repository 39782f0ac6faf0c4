//! Checks that the computed limits, such as the pause tolerance, hold whenever the fault starts.
//! Also checks that they agree with each other and with the search.

use locksim_model::engine::World;
use locksim_model::event::{AbortReason, Attempt, LockEndReason, SkipReason};
use locksim_model::limits::{
    DataLoss, Limit, LimitValue, Limits, OutageLimit, failover_time, leader_overlap, max_work,
    pause_tolerance,
};
use locksim_model::search::Bounds;
use locksim_model::{
    Clients, Duration, Event, EventKind, Fault, FaultList, OutageMode, Outcome, OutcomeClass,
    Property, ReleaseTiming, Service, ServiceKind, Setup, Start, Time, Trace, WorkloadKind,
};
use locksim_params::library::LibraryId;
use locksim_params::{AnalysisOptions, Keyword, Params, Query, Resolved, StartTimes};
use locksim_test_support::{
    A, B, SimulatedRun, any_setups, at_millis, first_acquisition, millis, no_lock_is_lost,
    resolve_query, run, sample, seconds, start_search, sweep,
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
fn holder_survives_pause_within_limit_at_random_times() {
    let mut tested = 0;
    for lock in locks() {
        let Some(limit) = tolerated_duration(pause_tolerance(lock.setup())) else { continue };
        for duration in [limit, limit * 9 / 10] {
            assert_survives_pause(&lock, duration, 25);
        }
        tested += 1;
    }
    assert_enough_limits(tested);
}

#[test]
fn job_that_pauses_after_a_minority_of_the_replies_has_no_lock_to_lose() {
    let query = "library=node-redlock&workload=cron&scenario=custom&work=0&jitter=259.938&nodes=3\
                 &seed=798583628&faults=pause:A:0.703364:4.2&starts=0.428,0.688938&tries=unlimited";
    assert!(!loses_lock(&run(*resolve_query(query).params())));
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
fn first_holder_and_waiter_survive_pause_within_limit_at_every_step() {
    let (mut tried, mut failures) = (0, Vec::new());
    let regressions = [
        "library=node-redlock&scenario=custom&lease=2&renew=work&work=1&hold=2.25&renew-threshold=3.1\
         &latency=250&worst-backoff=on&tries=unlimited",
        "service=shedlock&scenario=custom&lease=1.5&renew=on&work=2.5&hold=2&unlock=early&jitter=250\
         &seed=633393185&client-a=renews&worst-backoff=on&release=naive&extend=blind",
        "library=node-redlock&scenario=custom&storage=value&pause=2.5&renew=off&abort=on&work=0.564499\
         &hold=1.015&deadline=2.85&renew-threshold=1.85&latency=136.532&jitter=250&client-a=renews\
         &worst-backoff=on&nodes=3&tries=unlimited",
        "library=patroni&workload=update&scenario=custom&lease=2.306&renew=work&abort=on&work=0.75\
         &hold=1&interval=auto&deadline=1.6&unlock=early&latency=236.967",
        "service=zookeeper&scenario=custom&renew=off&abort=on&work=0&hold=3&unlock=early&jitter=250\
         &tick=2.629039&worst-backoff=on",
        "service=zookeeper&scenario=custom&lease=1.8701&pause=2.25&work=2.789&unlock=early\
         &latency=261.806&client-a=works&tick=1.35",
        "service=redis&scenario=custom&lease=3&renew=on&check=on&work=3&latency=0",
        "library=redisson&scenario=custom&lease=2.315&work=1.688&hold=1.75&interval=0.1&jitter=250\
         &client-a=works&worst-backoff=on&max-wait=2.75&release=naive",
        "library=laravel&workload=update&scenario=custom&lease=3&renew=on&retry-work=on&work=3\
         &hold=0.75&unlock=early&latency=0&client-a=checks&worst-backoff=on&release=safe&extend=blind",
    ];
    for lock in search_bases().take(sweep::input_count(150)).chain(regressions.map(resolve_query)) {
        let LimitValue::Finite(duration) = Limits::of(lock.setup()).pause.duration else {
            continue;
        };
        let gap = millis(1) + lock.setup().jitter;
        for second in [B, A] {
            let starts = StartTimes::default().with(B, Duration::ZERO).with(second, gap);
            let params =
                Params { clients: 2, starts, faults: FaultList::default(), ..*lock.params() };
            let mut world = World::new(&run(params).setup);
            while let Some(at) = world.next_event_time() {
                let pause = Fault::pause(A, duration).with_start(Start::At(at));
                let mut trace = run(Params { faults: [pause].into(), ..params });
                // A waiter whose request is denied has no lock to lose.
                let is_denial = |kind| {
                    matches!(
                        kind,
                        EventKind::AcquireFailed { replies: 1.., .. }
                            | EventKind::JobSkipped { reason: SkipReason::LockDenied, .. }
                            | EventKind::Aborted { reason: AbortReason::AttemptsExhausted }
                    )
                };
                let first = trace.events.iter().find(|it| it.kind == EventKind::LockRequested);
                // With jitter, a later request can overtake A's.
                let is_overtaken = trace
                    .events
                    .iter()
                    .take_while(|event| !matches!(event.kind, EventKind::Granted { client: A, .. }))
                    .any(|event| event.client() == Some(A) && is_denial(event.kind));
                let waits = is_overtaken || first.and_then(Event::client) == Some(B);
                // A ZooKeeper waiter reconnects before it takes over, so its library can give up on
                // a lock that the server keeps. `docs/limitations.md` says so.
                let is_holder =
                    (trace.events.iter().take_while(|event| event.at < at)).any(|event| {
                        event.client() == Some(A)
                            && matches!(event.kind, EventKind::Acquired { .. })
                    });
                let is_excused = |kind| {
                    is_denial(kind)
                        || params.service == ServiceKind::ZooKeeper
                            && !is_holder
                            && matches!(
                                kind,
                                EventKind::LossDetected { assumed: true, .. }
                                    | EventKind::Aborted { reason: AbortReason::LockLost }
                            )
                };
                trace.trace.events.retain(|event| !waits || !is_excused(event.kind));
                failures.extend(loses_lock(&trace).then(|| trace.resolved.print()));
                tried += 1;
                while world.next_event_time() == Some(at) && world.step(&mut ()).is_continue() {}
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(tried > sweep::min_hits(3_000), "only {tried} start times were tried");
}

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
fn outage_tolerance_is_limited_by_a_deadline_that_starts_when_the_connection_closes() {
    // Only an outage that begins before the first renewal leaves enough work to miss the deadline.
    let lock =
        resolve_query("service=consul&workload=cron&abort=on&work=2.8&interval=1.1&deadline=2.6");
    let limit = Limits::of(lock.setup()).outage(OutageMode::Refuse).duration;
    assert!(limit.is_within(millis(2_600)), "{limit}");
}

// The table in `docs/real-servers.md` has the same figures, and the times of Patroni's own code.
#[test]
fn outage_tolerance_of_patroni_ends_at_its_last_attempt() {
    for (retry_timeout, expected) in [(3, 500), (5, 2_000), (10, 6_500), (30, 25_500)] {
        let lock = resolve_query(&format!("library=patroni&lease=90&deadline={retry_timeout}"));
        let limit = Limits::of(lock.setup()).worst_outage().limit.duration;
        let rounded = limit.finite().map(|limit| limit.round_up(millis(100)));
        assert_eq!(rounded, Some(millis(expected)), "{retry_timeout} s: {limit:?}");
    }
}

#[test]
fn outage_tolerance_counts_the_wait_in_the_queue_exactly_once() {
    let tolerance =
        |query: &str| Limits::of(resolve_query(query).setup()).worst_outage().limit.duration;
    // A waiter has at least 39.5 s of its 60 s lease left when it acquires the lock. The reply to its
    // last retry can arrive just as that ends.
    for work in 1..60 {
        let expected =
            if work < 40 { LimitValue::Unbounded } else { LimitValue::Finite(seconds(39)) };
        assert_eq!(tolerance(&format!("library=etcd&work={work}")), expected, "{work}");
    }
    // A waiter's last renewal can be refused, even if holders do not renew.
    assert!(tolerance("service=consul&lease=10&renew=off&work=13").is_within(seconds(4)));
}

#[test]
fn pause_tolerance_holds_if_the_work_ends_just_before_the_library_reports_a_loss() {
    for work in (300..2_500).step_by(103) {
        let lock = resolve_query("library=curator&scenario=custom&lease=6")
            .setup()
            .with_work(millis(work));
        let limit = pause_tolerance(&lock).duration.finite().expect("limit should be finite");
        for start in (0..work + 100).step_by(11).map(at_millis) {
            let pause = Fault::pause(A, limit).with_start(Start::At(start));
            assert!(!loses_lock(&Trace::of(&lock.with_faults([pause]))), "{work} ms, {pause:?}");
        }
    }
}

#[test]
fn outage_tolerance_is_unknown_if_recovery_depends_on_chance() {
    for query in [
        "service=consul&renew=work&jitter=3319.345",
        "service=zookeeper&work=0.2&lease=2.75&tick=0.177&max-session=0.827",
    ] {
        let limit = Limits::of(resolve_query(query).setup()).outage(OutageMode::Refuse);
        assert_eq!(limit.duration, LimitValue::Unknown, "{query}");
    }
}

#[test]
fn pause_tolerance_is_unknown_if_only_the_safety_margin_fails() {
    let lock = resolve_query("service=consul&renew=work&jitter=3319.345");
    let limit = pause_tolerance(lock.setup());
    assert_eq!(limit.duration, LimitValue::Unknown);
    assert!(!loses_lock(&Trace::of(&limit.witness)));
}

#[test]
fn each_limit_is_demonstrated_by_its_example_run() {
    for params in sample(any_setups()).take(sweep::input_count(600)) {
        let lock = params.resolve();
        let (limits, query) = (Limits::of(lock.setup()), lock.print());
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
            let reconnects = lock.setup().service.kind() == ServiceKind::ZooKeeper;
            assert_shows_tolerance(limit, has_jitter || reconnects, &query);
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
fn search_finds_no_lost_update_within_pause_tolerance() {
    let regressions = [
        "lease=9&clients=5",
        "work=2&pause=20&lease=23&clients=4",
        "service=redis&scenario=overrun&pause=2&work=6",
        "service=postgres&scenario=custom&pause=2.463&work=1.25&hold=2&unlock=early&jitter=250\
         &seed=3374651033&client-a=works&keepalive=1",
    ];
    let random =
        search_bases().filter(|it| it.setup().faults.is_empty()).take(sweep::input_count(150));
    for lock in regressions.map(resolve_query).into_iter().chain(random) {
        let bounds = Bounds::parse("lost-update:1:pause").expect("bounds should be valid");
        if let Some(found) = start_search(&lock, bounds).finish().counterexample {
            let duration = found.faults.iter().next().map(|fault| fault.duration());
            // A release that overtakes its write loses data, although no holder loses the lock.
            let is_released_early = lock.params().unlock != ReleaseTiming::AfterWriteConfirmed
                && no_lock_is_lost(&Trace::of(&found));
            assert!(
                is_released_early
                    || !Limits::of(lock.setup()).tolerates_pause(duration.unwrap_or_default()),
                "{:?}",
                lock.query_for(&found)
            );
        }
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
fn pause_tolerance_holds_for_latency_above_url_maximum() {
    let lock = resolve_query("lease=120&work=60&latency=5000&jitter=4000");
    let limit = pause_tolerance(lock.setup());
    let tolerance = limit.duration.finite().expect("lease should be long enough for this latency");
    assert!(!tolerance.is_zero());
    assert_survives_pause(&lock, tolerance, 500);

    assert_eq!(limit.witness.latency, seconds(9));
    assert_eq!(lock.reproduce(&limit.witness), None);
}

#[test]
fn pause_tolerance_is_two_thirds_of_100_hour_lease() {
    let lease = seconds(100 * 3_600);
    let lock = Setup::new(Service::new(ServiceKind::Etcd, lease)).with_work(lease);
    let tolerance =
        pause_tolerance(&lock).duration.finite().expect("pause tolerance should be finite");
    let expected = lease * 2 / 3;
    assert!(
        (expected.saturating_sub(seconds(1))..=expected + seconds(1)).contains(&tolerance),
        "{tolerance}"
    );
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
fn pause_tolerance_is_unchanged_if_only_one_client_renews() {
    // Only A renews in this scenario, so the other clients determine the limit.
    let a_renews = resolve_query("library=redsync&scenario=partition&lease=5&work=3");
    let nobody_renews = resolve_query("library=redsync&scenario=normal&lease=5&work=3");
    assert_eq!(pause_tolerance(a_renews.setup()), pause_tolerance(nobody_renews.setup()));
}

#[test]
fn kubernetes_lease_that_predecessor_releases_has_no_pause_tolerance() {
    let lock = resolve_query("service=kubernetes&lease=1&renew=work&hold=1.5&release=naive");
    assert!(Limits::of(lock.setup()).pause.duration.finite().is_none());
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
fn session_that_times_out_between_heartbeats_has_no_guaranteed_pause() {
    let pause = |query| pause_tolerance(resolve_query(query).setup()).duration;
    let doomed = "service=zookeeper&lease=2&renew=work&work=1.75&hold=2.5&interval=1.928&tick=0.1";
    assert_eq!(pause(doomed), LimitValue::Impossible);
    assert_eq!(pause("service=zookeeper&lease=10&interval=8&work=30"), LimitValue::Unknown);
}

#[test]
fn lease_check_after_many_renewals_limits_the_pause() {
    for timing in ["lease=90&work=20&interval=1", "lease=1h&work=1000&interval=1.0001"] {
        let lock = *resolve_query(&format!("service=consul&check=on&{timing}")).setup();
        assert!(pause_tolerance(&lock).duration.is_within(lock.granted_lease()), "{timing}");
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
fn holder_that_the_shortest_outage_stops_tolerates_none() {
    let lock = resolve_query("library=curator&work=300");
    let limit = Limits::of(lock.setup()).outage(OutageMode::Refuse);
    assert_eq!(limit.duration, LimitValue::Finite(Duration::ZERO));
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

#[test]
fn holder_that_tolerates_no_outage_of_one_form_tolerates_none_even_if_another_is_unknown() {
    let limits = Limits::of(resolve_query("library=curator&lease=2&work=4").setup());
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
