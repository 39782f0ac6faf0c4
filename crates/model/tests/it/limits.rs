//! The limits hold at every moment, and agree with each other and with the search.

use locksim_model::limits::{
    DataLoss, Limit, Limits, NoLimit, OutageLimit, failover_time, max_work, pause_tolerance,
};
use locksim_model::search::Bounds;
use locksim_model::{
    AbortReason, Attempt, Clients, Duration, Event, EventKind, Fault, FaultList, LockEndReason,
    OutageMode, Outcome, OutcomeClass, Property, Protocol, Service, ServiceKind, Setup, SkipReason,
    Start, Time, Trace, WorkloadKind, World,
};
use locksim_params::{AnalysisOptions, Keyword, Params, Query, Resolved, StartTimes};
use locksim_test_support::{
    A, B, SimulatedRun, any_setups, first_acquisition, millis, resolve_query, run, sample, seconds,
    start_search, sweep,
};
use proptest::prelude::any;

use crate::support::search_bases;

/// Random locks, and rare ones whose limits were once too generous, or took minutes.
fn locks() -> impl Iterator<Item = Resolved> {
    let rare = [
        "renew=work&check=on&abort=on&latency=276&jitter=21",
        "service=redis&renew=work&check=on&latency=3212&jitter=1062.815",
        "lease=120&renew=off&latency=2420&jitter=3931",
        "workload=leader&lease=1.5&abort=on&retry-work=on&work=3&interval=2.1&deadline=0.35&jitter=250",
        "service=chubby&renew=on&latency=1765.978&jitter=92",
        "service=consul&renew=on&check=on&latency=1994.765&jitter=979.361&lock-delay=0",
        "lease=2&renew=work&check=on&work=2.553&hold=2&unlock=early&latency=250",
        "lease=3.176&abort=on&work=0.185511&hold=1.75&interval=2.85&latency=250",
        "service=zookeeper&workload=cron&work=3&every=2&interval=1.85&deadline=1.85&latency=0&jitter=103&tick=1.35",
    ];
    sample(any_setups())
        .take(sweep::input_count(400))
        .map(|it| it.resolve())
        .chain(rare.map(resolve_query))
}

pub(super) fn costs_the_lock(trace: &Trace) -> bool {
    // The limits are about one turn with the lock, up to the end of its work.
    let is_done = |it: &&Event| {
        it.client() == Some(A)
            && (matches!(it.kind, EventKind::ReleaseDeferred { .. })
                || it.attempt > Some(Attempt::FIRST))
    };
    trace.events.iter().take_while(|it| !is_done(it)).any(|event| match event.kind {
        EventKind::LockEnded { client, reason } => client == A && reason != LockEndReason::Released,
        // A candidate that freezes after its read has no lock to lose.
        EventKind::AcquireFailed { .. }
        | EventKind::JobSkipped { reason: SkipReason::LockDenied, .. }
            if trace.setup.profile().is_timed_by_waiters() =>
        {
            false
        }
        // From then on, a waiter with the right timing takes over.
        EventKind::LocalLeaseExpired => {
            event.client() == Some(A) && trace.setup.profile().is_timed_by_waiters()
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

/// Runs of a lock with one fault of A at a random moment, with random seeds and offsets.
fn with_fault(
    lock: &Resolved,
    fault: Fault,
    runs: usize,
) -> impl Iterator<Item = (Time, SimulatedRun)> + use<> {
    let setup = lock.setup();
    let term = if setup.workload.kind() == WorkloadKind::Leader {
        setup.profile().finite_lease()
    } else {
        Duration::ZERO
    };
    let busy = setup.clients[A].work + term + setup.max_latency() * 6;
    let lock = Params { clients: 2, ..*lock.to_custom().params() };
    sample((any::<u32>(), 0..2_000_u64, 0..=busy.as_micros())).take(runs).map(
        move |(seed, offset, into)| {
            let at = Time::from_micros(into + 1) + millis(offset);
            let starts = StartTimes::default()
                .with(A, millis(offset))
                .with(B, millis(offset + 1) + lock.jitter);
            let faults = [fault.with_start(Start::At(at))].into();
            (at, run(Params { seed, starts, faults, ..lock }))
        },
    )
}

/// The length of a fault that tests a limit, if the limit promises anything.
pub(super) fn tried_length(limit: Limit) -> Option<Duration> {
    match limit.duration {
        Ok(length) => Some(length),
        Err(NoLimit::Unbounded) => Some(seconds(100)),
        Err(NoLimit::Impossible | NoLimit::Unknown) => None,
    }
}

fn assert_survives_freeze(lock: &Resolved, length: Duration, runs: usize) {
    for (_, trace) in with_fault(lock, Fault::pause(A, length), runs) {
        assert!(!costs_the_lock(&trace), "{}", trace.resolved.print());
    }
}

fn assert_survives_outage(lock: &Resolved, form: OutageMode, length: Duration, runs: usize) {
    for (at, mut trace) in with_fault(lock, form.to_fault(length), runs) {
        let own = |is: fn(EventKind) -> bool| {
            trace.events.iter().position(|it| it.client() == Some(A) && is(it.kind))
        };
        let holds = own(|kind| matches!(kind, EventKind::Acquired { .. }))
            .is_some_and(|got| trace.events[got].at < at);
        trace.trace.events.truncate(own(|kind| kind == EventKind::Releasing).unwrap_or(usize::MAX));
        assert!(!holds || !costs_the_lock(&trace), "{}", trace.resolved.print());
    }
}

fn assert_takes_over(lock: &Resolved, longest: Duration, runs: usize) {
    for (at, trace) in with_fault(&lock.edit(|it| it.tries = None), Fault::crash(A), runs) {
        assert!(
            first_acquisition(&trace, B).0 <= at + longest,
            "{longest} {}",
            trace.resolved.print()
        );
    }
}

#[test]
fn no_freeze_within_a_limit_costs_the_lock_at_random_starts() {
    for lock in locks() {
        let Ok(longest) = Limits::of(lock.setup()).pause.duration else { continue };
        for length in [longest, longest * 9 / 10] {
            assert_survives_freeze(&lock, length, 25);
        }
    }
}

#[test]
fn no_freeze_within_a_limit_costs_the_lock_before_any_step_whoever_asks_first() {
    let (mut tried, mut costly) = (0, Vec::new());
    for lock in search_bases().take(sweep::input_count(150)) {
        let Ok(length) = Limits::of(lock.setup()).pause.duration else { continue };
        let gap = millis(1) + lock.setup().jitter;
        for second in [B, A] {
            let starts = StartTimes::default().with(B, Duration::ZERO).with(second, gap);
            let params =
                Params { clients: 2, starts, faults: FaultList::default(), ..*lock.params() };
            // A key ends at a whole millisecond. The limits leave out that a waiter, which polls at random
            // times, can lose a part of one that way.
            let polls = second == A && matches!(lock.setup().profile().protocol, Protocol::Keys(_));
            let length = length.saturating_sub(millis(polls.into()));
            let mut world = World::new(run(params).setup);
            while let Some(at) = world.next_event_time() {
                let freeze = Fault::pause(A, length).with_start(Start::At(at));
                let mut trace = run(Params { faults: [freeze].into(), ..params });
                // A waiter that is turned away has no lock to lose.
                let is_refusal = |kind| {
                    matches!(
                        kind,
                        EventKind::AcquireFailed { .. }
                            | EventKind::JobSkipped { .. }
                            | EventKind::Aborted { reason: AbortReason::AttemptsExhausted }
                    )
                };
                let first = trace.events.iter().find(|it| it.kind == EventKind::LockRequested);
                let waits = first.and_then(Event::client) == Some(B);
                trace.trace.events.retain(|event| !waits || !is_refusal(event.kind));
                costly.extend(costs_the_lock(&trace).then(|| trace.resolved.print()));
                tried += 1;
                while world.next_event_time() == Some(at) && world.step(&mut ()) {}
            }
        }
    }
    assert!(costly.is_empty(), "{}", costly.join("\n"));
    assert!(tried > sweep::min_hits(3_000), "only {tried} starts were tried");
}

#[test]
fn no_wait_after_a_crash_is_longer_than_its_limit() {
    for lock in locks() {
        let limits = Limits::of(lock.setup());
        let (Ok(longest), Ok(_)) = (limits.failover.duration, limits.pause.duration) else {
            continue;
        };
        assert_takes_over(&lock, longest, 25);
    }
}

#[test]
fn each_witness_shows_its_answer() {
    for params in sample(any_setups()).take(sweep::input_count(600)) {
        let lock = params.resolve();
        let (own, link) = (Limits::of(lock.setup()), lock.print());
        assert!(
            own.loss.witness().is_none_or(|it| Outcome::of(it).class() <= OutcomeClass::Duplicated),
            "{link}"
        );

        let witness = own.pause.witness;
        if let (Ok(length), Some(fault)) = (own.pause.duration, witness.faults.iter().next()) {
            assert!(!costs_the_lock(&Trace::of(witness)), "{link}");
            let longer = witness.with_faults([fault.with_amount(length + millis(1))]);
            let has_margin = !lock.setup().jitter.is_zero();
            assert!(has_margin || costs_the_lock(&Trace::of(longer)), "{link}");
        }
    }
}

#[test]
fn the_search_finds_no_loss_that_the_limits_rule_out() {
    for lock in search_bases()
        .filter(|it| Limits::of(it.setup()).loss == DataLoss::RuledOut)
        .take(sweep::input_count(40))
    {
        let bounds = Bounds::new(Property::worst_for(lock.setup().workload.kind()));
        assert_eq!(start_search(&lock, bounds).finish().counterexample, None);
    }
}

#[test]
fn the_search_loses_no_data_with_a_freeze_that_the_limits_call_safe() {
    let once_wrong = [
        "lease=9&clients=5",
        "work=2&pause=20&lease=23&clients=4",
        "service=redis&scenario=overrun&pause=2&work=6",
    ];
    let random =
        search_bases().filter(|it| it.setup().faults.is_empty()).take(sweep::input_count(150));
    for lock in once_wrong.map(resolve_query).into_iter().chain(random) {
        let bounds = Bounds::parse("lost-update:1:pause").expect("bounds");
        if let Some(found) = start_search(&lock, bounds).finish().counterexample {
            let length = found.faults.iter().next().map(|fault| fault.duration());
            assert!(
                !Limits::of(lock.setup()).tolerates_pause(length.unwrap_or_default()),
                "{:?}",
                lock.query_for(&found)
            );
        }
    }
}

#[test]
fn no_outage_within_its_limit_costs_a_holder_the_lock() {
    for lock in locks() {
        for OutageLimit { mode, limit } in Limits::of(lock.setup()).outages {
            if let Some(length) = tried_length(limit) {
                assert_survives_outage(&lock, mode, length, 25);
            }
        }
    }
}

#[test]
fn none_of_a_thousand_seeds_exceeds_a_limit_of_one_update_or_of_a_scheduled_job() {
    for service in sweep::subsample(ServiceKind::KEYWORDS) {
        for workload in ["update", "cron"] {
            let link = format!("service={service}&workload={workload}&lease=15&work=6&jitter=30");
            let lock = resolve_query(&link);
            let limits = Limits::of(lock.setup());
            assert_survives_freeze(&lock, tried_length(limits.pause).expect(&link), 1_000);
            for form in [OutageMode::Hang, OutageMode::Refuse] {
                assert_survives_outage(
                    &lock,
                    form,
                    tried_length(limits.outage(form)).expect(&link),
                    1_000,
                );
            }
            if let Some(length) = tried_length(limits.worst_outage().limit) {
                assert_survives_outage(&lock, OutageMode::LoseState, length, 1_000);
            }
            assert_takes_over(&lock, limits.failover.duration.expect(&link), 1_000);
        }
    }
}

#[test]
fn limits_that_would_take_millions_of_renewals_are_not_known() {
    for link in [
        "service=kubernetes&lease=48h&interval=0.1&workload=leader",
        "workload=leader&lease=48h&deadline=48h&scenario=outage&pause=48h",
        "service=redlock&lease=48h&work=48h&renew=on&interval=0.1",
    ] {
        assert_eq!(
            Limits::of(Query::parse(link).0.run().setup()).pause.duration,
            Err(NoLimit::Unknown)
        );
    }
}

#[test]
fn the_pause_tolerance_holds_when_messages_are_slower_than_a_url_allows() {
    let lock = resolve_query("lease=120&work=60&latency=5000&jitter=4000");
    let limit = pause_tolerance(lock.setup());
    let tolerance = limit.duration.expect("the lease is long enough for this network");
    assert!(!tolerance.is_zero());
    assert_survives_freeze(&lock, tolerance, 500);

    assert_eq!(limit.witness.latency, seconds(9));
    assert_eq!(lock.reproduce(&limit.witness), None);
}

#[test]
fn a_lease_longer_than_a_url_allows_tolerates_a_pause_of_two_thirds_of_it() {
    let lease = seconds(100 * 3_600);
    let lock = Setup::new(Service::new(ServiceKind::Etcd, lease)).with_work(lease);
    let tolerance = pause_tolerance(&lock).duration.expect("the lease expires");
    let expected = lease * 2 / 3;
    assert!(
        (expected.saturating_sub(seconds(1))..=expected + seconds(1)).contains(&tolerance),
        "{tolerance}"
    );
}

#[test]
fn a_limit_ignores_the_faults_the_starts_and_a_missing_second_client() {
    for &kind in ServiceKind::ALL {
        let lock = Setup::new(Service::new(kind, seconds(10)));
        let alone = Setup { clients: Clients::new(1, |id| lock.clients[id]), ..lock };
        let late = lock.with_start(A, Time::ZERO + seconds(1));
        for other in [alone, late, lock.with_faults([Fault::crash(A)])] {
            for limit in [failover_time, max_work, pause_tolerance] {
                assert_eq!(limit(&other), limit(&lock), "{kind:?}");
            }
        }
    }
}

#[test]
fn a_client_that_does_not_renew_is_not_aborted_by_the_renewal_loop_of_another() {
    // In this scenario only A renews, so the limit is that of the other clients.
    let a_renews = resolve_query("library=redsync&scenario=partition&lease=5&work=3");
    let nobody_renews = resolve_query("library=redsync&scenario=normal&lease=5&work=3");
    assert_eq!(pause_tolerance(a_renews.setup()), pause_tolerance(nobody_renews.setup()));
}
