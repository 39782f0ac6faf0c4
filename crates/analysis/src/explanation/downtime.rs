//! For how long nobody worked, and why that long. Like all causes, these are found by running again.

use locksim_model::{ClientId, Duration, Fault, LockEndReason, StepBudget, WhatIf, World};

use crate::diagnosis::{Cause, without_causes};
use crate::run::{NEVER, Run};

/// The longest time in a run in which a live client wanted to work, and nobody did.
#[derive(Clone, PartialEq, Debug)]
pub struct Downtime {
    /// How long it lasted.
    pub duration: Duration,
    /// The faults without each of which it would have been much shorter, or not have begun then.
    pub faults: Vec<Fault>,
    /// The client that had the lock meanwhile.
    pub holder: Option<ClientId>,
    /// The last client that had begun to work before it.
    pub predecessor: Option<ClientId>,
    /// The client that has taken over at its end. `None`: the predecessor has only gone on.
    pub successor: Option<ClientId>,
    /// What ended the holder's lock, if the next one had to wait for that.
    pub awaited_lock_end: Option<LockEndReason>,
    /// The rules without each of which it would have been shorter, in the order in which they act.
    pub causes: Vec<DowntimeCause>,
    /// Whether it is longer than a lease, and those rules account for most of it.
    pub is_mostly_explained: bool,
}

/// A rule that keeps the next client waiting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DowntimeCause {
    /// A client that stops does not release its lock.
    NoRelease,
    /// The lock has a minimum hold.
    MinimumHold,
    /// The service keeps a session for twice its lease.
    SessionGrace,
    /// Only TCP keepalive notices a silent host.
    Keepalive,
    /// The lock is held back after its holder has failed.
    LockDelay,
    /// A waiter asks only now and then.
    Polling,
}

/// Each rule, and how to run without it.
const CAUSE_COUNTERFACTUALS: [(DowntimeCause, WhatIf); 6] = [
    (DowntimeCause::NoRelease, WhatIf::ReleaseOnShutdown),
    (DowntimeCause::MinimumHold, WhatIf::NoMinHold),
    (DowntimeCause::SessionGrace, WhatIf::NoGracePeriod),
    (DowntimeCause::Keepalive, WhatIf::NoKeepalive),
    (DowntimeCause::LockDelay, WhatIf::NoLockDelay),
    (DowntimeCause::Polling, WhatIf::EagerWaiters),
];

/// A rule that costs less than this is not worth a sentence.
const MIN_REPORTED_DELAY: Duration = Duration::from_millis(500);

impl Downtime {
    /// `None` if somebody always worked, or if the end of that time is not in the run. Everything is
    /// about that one time, however many others a run has.
    pub(super) fn of(run: &Run, budget: &StepBudget) -> Option<Downtime> {
        let span =
            run.longest_idle_interval().filter(|it| it.to != NEVER && it.to < run.trace.end)?;
        let (setup, duration) = (*run.setup(), span.duration());
        let saving = |world: World| {
            duration.saturating_sub(world.downtime_between(span.from, span.to, budget))
        };
        let turn =
            run.tenures.iter().find(|turn| turn.span.to > span.from && turn.span.from < span.to);
        let why = turn.filter(|turn| turn.span.to <= span.to).and_then(|turn| turn.end_reason);
        // Without a rule, a lock can also end that has not ended in this run. That is not its cost.
        let has_acted = |(holdup, _): &(DowntimeCause, WhatIf)| match holdup {
            DowntimeCause::NoRelease | DowntimeCause::SessionGrace => {
                why == Some(LockEndReason::Expired)
            }
            DowntimeCause::Keepalive => {
                why == Some(LockEndReason::Disconnected) && run.has_keepalive_timeout()
            }
            DowntimeCause::LockDelay => {
                run.lock_delays.iter().any(|it| it.to > span.from && it.from < span.to)
            }
            DowntimeCause::MinimumHold | DowntimeCause::Polling => true,
        };
        let matters = |saved: Duration| saved * 20 > duration && saved >= MIN_REPORTED_DELAY;
        let is_to_blame = |fault: &Fault| {
            let world = World::new(*without_causes(&run.resolved, &[Cause::Fault(*fault)]).setup());
            let onset = span.from + duration.min(MIN_REPORTED_DELAY);
            let has_begun_it = world.clone().downtime_between(span.from, onset, budget).is_zero();
            // Any fault can change what a waiter draws, so a small saving proves nothing.
            has_begun_it || saving(world) * 4 > duration
        };
        let cost = |(holdup, what_if): (DowntimeCause, WhatIf)| {
            let saved = saving(what_if.build_world(setup)?);
            matters(saved).then_some((holdup, saved))
        };
        let costs: Vec<(DowntimeCause, Duration)> =
            CAUSE_COUNTERFACTUALS.into_iter().filter(has_acted).filter_map(cost).collect();
        // What the polls cost is a matter of luck, so they never head a verdict.
        let total = costs
            .iter()
            .filter(|(it, _)| *it != DowntimeCause::Polling)
            .fold(Duration::ZERO, |sum, (_, cost)| sum + *cost);

        Some(Downtime {
            duration,
            faults: setup.faults.iter().copied().filter(is_to_blame).collect(),
            holder: turn.map(|turn| turn.client),
            predecessor: run
                .attempts()
                .filter(|it| it.acquired_at.is_some_and(|got| got <= span.from))
                .max_by_key(|it| it.acquired_at)
                .map(|it| it.id),
            successor: run
                .attempts()
                .find(|it| it.acquired_at.is_some_and(|got| span.from < got && got <= span.to))
                .map(|it| it.id),
            awaited_lock_end: why
                .filter(|_| turn.is_some_and(|it| matters(it.span.to.since(span.from)))),
            causes: costs.into_iter().map(|(holdup, _)| holdup).collect(),
            is_mostly_explained: duration > setup.profile().finite_lease() && total * 2 > duration,
        })
    }
}
