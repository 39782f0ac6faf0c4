//! For how long nobody worked, and why that long. Like all causes, these are found by running again.

use locksim_model::{Budget, ClientId, Duration, Ended, Fault, WhatIf, World};

use crate::diagnosis::{Cause, without};
use crate::run::{NEVER, Run};

/// The longest time in a run in which a live client wanted to work, and nobody did.
#[derive(Clone, PartialEq, Debug)]
pub struct Downtime {
    /// How long it lasted.
    pub length: Duration,
    /// The faults without each of which it would have been much shorter, or not have begun then.
    pub faults: Vec<Fault>,
    /// The client that had the lock meanwhile.
    pub holder: Option<ClientId>,
    /// The last client that had begun to work before it.
    pub predecessor: Option<ClientId>,
    /// The client that has taken over at its end. `None`: the predecessor has only gone on.
    pub successor: Option<ClientId>,
    /// What ended the holder's lock, if the next one had to wait for that.
    pub awaited: Option<Ended>,
    /// The rules without each of which it would have been shorter, in the order in which they act.
    pub holdups: Vec<Holdup>,
    /// Whether it is longer than a lease, and those rules account for most of it.
    pub is_mostly_holdups: bool,
}

/// A rule that keeps the next client waiting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Holdup {
    /// A client that stops does not release its lock.
    NoRelease,
    /// The lock has a minimum hold.
    Hold,
    /// The service keeps a session for twice its lease.
    Grace,
    /// Only TCP keepalive notices a silent host.
    Keepalive,
    /// The lock is held back after its holder has failed.
    LockDelay,
    /// A waiter asks only now and then.
    Polling,
}

/// Each rule, and how to run without it.
const HOLDUPS: [(Holdup, WhatIf); 6] = [
    (Holdup::NoRelease, WhatIf::Release),
    (Holdup::Hold, WhatIf::NoHold),
    (Holdup::Grace, WhatIf::NoGrace),
    (Holdup::Keepalive, WhatIf::NoKeepalive),
    (Holdup::LockDelay, WhatIf::NoLockDelay),
    (Holdup::Polling, WhatIf::EagerWaiters),
];

/// A rule that costs less than this is not worth a sentence.
const LEAST_COST: Duration = Duration::from_millis(500);

impl Downtime {
    /// `None` if somebody always worked, or if the end of that time is not in the run. Everything is
    /// about that one time, however many others a run has.
    pub(super) fn of(run: &Run, budget: &Budget) -> Option<Downtime> {
        let span = run.longest_idle().filter(|it| it.to != NEVER && it.to < run.trace.end)?;
        let (setup, length) = (*run.setup(), span.length());
        let saving =
            |world: World| length.saturating_sub(world.idle_between(span.from, span.to, budget));
        let turn =
            run.turns.iter().find(|turn| turn.span.to > span.from && turn.span.from < span.to);
        let why = turn.filter(|turn| turn.span.to <= span.to).and_then(|turn| turn.why);
        // Without a rule, a lock can also end that has not ended in this run. That is not its cost.
        let has_acted = |(holdup, _): &(Holdup, WhatIf)| match holdup {
            Holdup::NoRelease | Holdup::Grace => why == Some(Ended::Expired),
            Holdup::Keepalive => why == Some(Ended::Disconnected) && run.has_keepalive_timeout(),
            Holdup::LockDelay => {
                run.held_back.iter().any(|it| it.to > span.from && it.from < span.to)
            }
            Holdup::Hold | Holdup::Polling => true,
        };
        let matters = |saved: Duration| saved * 20 > length && saved >= LEAST_COST;
        let is_to_blame = |fault: &Fault| {
            let world = World::new(*without(&run.resolved, &[Cause::Fault(*fault)]).setup());
            let onset = span.from + length.min(LEAST_COST);
            let has_begun_it = world.clone().idle_between(span.from, onset, budget).is_zero();
            // Any fault can change what a waiter draws, so a small saving proves nothing.
            has_begun_it || saving(world) * 4 > length
        };
        let cost = |(holdup, what_if): (Holdup, WhatIf)| {
            let saved = saving(what_if.world(setup)?);
            matters(saved).then_some((holdup, saved))
        };
        let costs: Vec<(Holdup, Duration)> =
            HOLDUPS.into_iter().filter(has_acted).filter_map(cost).collect();
        // What the polls cost is a matter of luck, so they never head a verdict.
        let total = costs
            .iter()
            .filter(|(it, _)| *it != Holdup::Polling)
            .fold(Duration::ZERO, |sum, (_, cost)| sum + *cost);

        Some(Downtime {
            length,
            faults: setup.faults.iter().copied().filter(is_to_blame).collect(),
            holder: turn.map(|turn| turn.client),
            predecessor: run
                .tries()
                .filter(|it| it.got.is_some_and(|got| got <= span.from))
                .max_by_key(|it| it.got)
                .map(|it| it.id),
            successor: run
                .tries()
                .find(|it| it.got.is_some_and(|got| span.from < got && got <= span.to))
                .map(|it| it.id),
            awaited: why.filter(|_| turn.is_some_and(|it| matters(it.span.to.since(span.from)))),
            holdups: costs.into_iter().map(|(holdup, _)| holdup).collect(),
            is_mostly_holdups: length > setup.profile().finite_lease() && total * 2 > length,
        })
    }
}
