//! The limits hold at every moment, and agree with each other and with the search.

use locksim_analysis::limits::{Limit, Limits, Loss, NoLimit};
use locksim_analysis::search::Search;
use locksim_model::{
    Attempt, Duration, Ended, Event, EventKind, Fault, FaultList, GaveUp, OutageForm, OutcomeClass,
    Property, Protocol, ServiceKind, Skip, Start, Time, WorkloadKind, World,
};
use locksim_params::{Bounds, Keyword, Params, Query, Starts};
use locksim_test_support::{
    A, B, Played, acquired, any_setups, link, linked, millis, run, sample, seconds, sweep,
};
use proptest::prelude::any;

use crate::support::search_bases;

/// Random locks, and rare ones whose limits were once too generous, or took minutes.
fn locks() -> impl Iterator<Item = Params> {
    let rare = [
        "renew=work&check=on&obey=on&latency=276&jitter=21",
        "service=redis&renew=work&check=on&latency=3212&jitter=1062.815",
        "lease=120&renew=off&latency=2420&jitter=3931",
        "workload=leader&lease=1.5&obey=on&again=on&work=3&interval=2.1&deadline=0.35&jitter=250",
        "service=chubby&renew=on&latency=1765.978&jitter=92",
        "service=consul&renew=on&check=on&latency=1994.765&jitter=979.361&lockdelay=0",
        "lease=2&renew=work&check=on&work=2.553&hold=2&unlock=early&latency=250",
        "lease=3.176&obey=on&work=0.185511&hold=1.75&interval=2.85&latency=250",
        "service=zookeeper&workload=cron&work=3&every=2&interval=1.85&deadline=1.85&latency=0&jitter=103&tick=1.35",
    ];
    sample(any_setups()).take(sweep::inputs(400)).chain(rare.map(|link| linked(link).params))
}

pub(super) fn costs_the_lock(trace: &Played) -> bool {
    // The limits are about one turn with the lock, up to the end of its work.
    let is_done = |it: &&Event| {
        it.client() == Some(A)
            && (matches!(it.kind, EventKind::Lingers { .. }) || it.attempt > Some(Attempt::FIRST))
    };
    trace.events.iter().take_while(|it| !is_done(it)).any(|event| match event.kind {
        EventKind::Ended { client, why } => client == A && why != Ended::Released,
        // A candidate that freezes after its read has no lock to lose.
        EventKind::Refused { .. } | EventKind::Skipped { why: Skip::Refused, .. }
            if trace.params.profile().is_timed_by_waiters() =>
        {
            false
        }
        // From then on, a waiter with the right timing takes over.
        EventKind::PromiseOver => {
            event.client() == Some(A) && trace.params.profile().is_timed_by_waiters()
        }
        EventKind::GaveUp { .. }
        | EventKind::LearnedLoss { .. }
        | EventKind::Refused { .. }
        | EventKind::Skipped { why: Skip::Refused | Skip::Unanswered, .. } => {
            event.client() == Some(A)
        }
        _ => false,
    })
}

/// Runs of a lock with one fault of A at a random moment, with random seeds and offsets.
fn with_fault(params: &Params, fault: Fault, runs: usize) -> impl Iterator<Item = (Time, Played)> {
    let lock = Params { clients: 2, ..params.as_custom() };
    let message = lock.latency + lock.jitter;
    let term = if lock.workload == WorkloadKind::Leader {
        lock.profile().finite_lease()
    } else {
        Duration::ZERO
    };
    let busy = params.setup().clients[A].work + term + message * 6;
    sample((any::<u32>(), 0..2_000_u64, 0..=busy.as_micros())).take(runs).map(
        move |(seed, offset, into)| {
            let at = Time::from_micros(into + 1) + millis(offset);
            let starts =
                Starts::default().with(A, millis(offset)).with(B, millis(offset + 1) + lock.jitter);
            let faults = [fault.starting(Start::At(at))].into();
            (at, run(Params { seed, starts, faults, ..lock }))
        },
    )
}

/// The length of a fault that tests a limit, if the limit promises anything.
pub(super) fn tried_length(limit: Limit) -> Option<Duration> {
    match limit.length {
        Ok(length) => Some(length),
        Err(NoLimit::Unbounded) => Some(seconds(100)),
        Err(NoLimit::Impossible | NoLimit::Unknown) => None,
    }
}

fn assert_survives_freeze(params: &Params, length: Duration, runs: usize) {
    for (_, trace) in with_fault(params, Fault::pause(A, length), runs) {
        assert!(!costs_the_lock(&trace), "{}", link(&trace.params));
    }
}

fn assert_survives_outage(params: &Params, form: OutageForm, length: Duration, runs: usize) {
    for (at, mut trace) in with_fault(params, form.lasting(length), runs) {
        let own = |is: fn(EventKind) -> bool| {
            trace.events.iter().position(|it| it.client() == Some(A) && is(it.kind))
        };
        let holds = own(|kind| matches!(kind, EventKind::Acquired { .. }))
            .is_some_and(|got| trace.events[got].at < at);
        trace.trace.events.truncate(own(|kind| kind == EventKind::Releasing).unwrap_or(usize::MAX));
        assert!(!holds || !costs_the_lock(&trace), "{}", link(&trace.params));
    }
}

fn assert_takes_over(params: &Params, longest: Duration, runs: usize) {
    for (at, trace) in with_fault(&Params { tries: None, ..*params }, Fault::crash(A), runs) {
        assert!(acquired(&trace, B).0 <= at + longest, "{longest} {}", link(&trace.params));
    }
}

#[test]
fn no_freeze_within_a_limit_costs_the_lock_at_random_starts() {
    for params in locks() {
        let Ok(longest) = Limits::of(&params).freeze.length else { continue };
        for length in [longest, longest * 9 / 10] {
            assert_survives_freeze(&params, length, 25);
        }
    }
}

#[test]
fn no_freeze_within_a_limit_costs_the_lock_before_any_step_whoever_asks_first() {
    let (mut tried, mut costly) = (0, Vec::new());
    for params in search_bases().take(sweep::inputs(150)) {
        let Ok(length) = Limits::of(&params).freeze.length else { continue };
        let gap = millis(1) + params.jitter;
        for second in [B, A] {
            let starts = Starts::default().with(B, Duration::ZERO).with(second, gap);
            let lock = Params { clients: 2, starts, faults: FaultList::default(), ..params };
            // A key ends at a whole millisecond. The limits leave out that a waiter, which polls at random
            // times, can lose a part of one that way.
            let polls = second == A && matches!(params.profile().protocol, Protocol::Keys(_));
            let length = length.saturating_sub(millis(polls.into()));
            let mut world = World::new(run(lock).params.setup());
            while let Some(at) = world.next_at() {
                let freeze = Fault::pause(A, length).starting(Start::At(at));
                let mut trace = run(Params { faults: [freeze].into(), ..lock });
                // A waiter that is turned away has no lock to lose.
                let is_refusal = |kind| {
                    matches!(
                        kind,
                        EventKind::Refused { .. }
                            | EventKind::Skipped { .. }
                            | EventKind::GaveUp { why: GaveUp::OutOfTries }
                    )
                };
                let first = trace.events.iter().find(|it| it.kind == EventKind::Asked);
                let waits = first.and_then(Event::client) == Some(B);
                trace.trace.events.retain(|event| !waits || !is_refusal(event.kind));
                costly.extend(costs_the_lock(&trace).then(|| link(&trace.params)));
                tried += 1;
                while world.next_at() == Some(at) && world.step(&mut ()) {}
            }
        }
    }
    assert!(costly.is_empty(), "{}", costly.join("\n"));
    assert!(tried > sweep::hits(3_000), "only {tried} starts were tried");
}

#[test]
fn no_wait_after_a_crash_is_longer_than_its_limit() {
    for params in locks() {
        let limits = Limits::of(&params);
        let (Ok(longest), Ok(_)) = (limits.takeover.length, limits.freeze.length) else { continue };
        assert_takes_over(&params, longest, 25);
    }
}

#[test]
fn each_witness_shows_its_answer() {
    for params in sample(any_setups()).take(sweep::inputs(600)) {
        let (own, link) = (Limits::of(&params), link(&params));
        assert!(
            own.loss.witness().is_none_or(|it| run(it).outcome.class() <= OutcomeClass::Duplicated),
            "{link}"
        );

        let witness = own.freeze.witness;
        if let (Ok(length), Some(fault)) = (own.freeze.length, witness.faults.iter().next()) {
            assert!(!costs_the_lock(&run(witness)), "{link}");
            let faults = [fault.with_amount(length + millis(1))].into();
            let has_margin = !params.jitter.is_zero();
            assert!(has_margin || costs_the_lock(&run(Params { faults, ..witness })), "{link}");
        }
    }
}

#[test]
fn the_search_finds_no_loss_that_the_limits_rule_out() {
    for params in
        search_bases().filter(|it| Limits::of(it).loss == Loss::RuledOut).take(sweep::inputs(40))
    {
        let bounds = Bounds::usual(Property::worst(params.workload));
        assert_eq!(Search::new(&params, bounds).finish().query(), None);
    }
}

#[test]
fn the_search_loses_no_data_with_a_freeze_that_the_limits_call_safe() {
    let once_wrong = [
        "lease=9&clients=5",
        "work=2&pause=20&lease=23&clients=4",
        "service=redis&scenario=overrun&pause=2&work=6",
    ];
    let random = search_bases().filter(|it| it.setup().faults.is_empty()).take(sweep::inputs(150));
    for params in once_wrong.map(|link| linked(link).params).into_iter().chain(random) {
        let bounds = Bounds::read("lost-update:1:pause").expect("bounds");
        if let Some(found) = Search::new(&params, bounds).finish().counterexample {
            let length = found.faults.iter().next().map(|fault| fault.length());
            assert!(
                !Limits::of(&params).survives(length.unwrap_or_default()),
                "{}",
                link(&run(found).params)
            );
        }
    }
}

#[test]
fn no_outage_within_its_limit_costs_a_holder_the_lock() {
    for params in locks() {
        for (form, limit) in Limits::of(&params).outages {
            if let Some(length) = tried_length(limit) {
                assert_survives_outage(&params, form, length, 25);
            }
        }
    }
}

#[test]
fn none_of_a_thousand_seeds_exceeds_a_limit_of_one_update_or_of_a_scheduled_job() {
    for service in sweep::listed(ServiceKind::WORDS) {
        for workload in ["update", "cron"] {
            let lock = format!("service={service}&workload={workload}&lease=15&work=6&jitter=30");
            let params = linked(&lock).params;
            let limits = Limits::of(&params);
            assert_survives_freeze(&params, tried_length(limits.freeze).expect(&lock), 1_000);
            for form in [OutageForm::Hang, OutageForm::Refuse] {
                assert_survives_outage(
                    &params,
                    form,
                    tried_length(limits.outage_of(form)).expect(&lock),
                    1_000,
                );
            }
            if let Some(length) = tried_length(limits.outage().1) {
                assert_survives_outage(&params, OutageForm::Forget, length, 1_000);
            }
            assert_takes_over(&params, limits.takeover.length.expect(&lock), 1_000);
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
        assert_eq!(Limits::of(&Query::parse(link).0.params).freeze.length, Err(NoLimit::Unknown));
    }
}
