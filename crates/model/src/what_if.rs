//! Runs that differ from a setup in one rule. They show what that rule has cost, or prevented.

use super::budget::Budget;
use super::judge::Judge;
use super::outcome::{Ending, Outcome, RunEnd};
use super::protocol::{LockOptions, Protocol};
use super::service::Profile;
use super::setup::{AbortPolicy, ClientSetup, Setup};
use super::time::{Duration, Time};
use super::world::World;

/// How much more often an eager waiter asks.
const EAGERNESS: u64 = 20;

/// A change to the rules of a run. No real service offers all of them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WhatIf {
    /// A client that stops releases its lock.
    Release,
    /// A session ends with its lease, and not later.
    NoGrace,
    /// Nothing holds the lock back after its holder has failed.
    NoLockDelay,
    /// The server drops a silent host at once.
    NoKeepalive,
    /// There is no minimum hold.
    NoHold,
    /// A waiter notices almost at once that the lock is free.
    EagerWaiters,
    /// A holder goes on until the service tells it that its lock is gone.
    HoldOn,
}

impl WhatIf {
    /// The changed world before anything has happened. `None` if the change makes no difference to
    /// its rules.
    pub fn world(self, setup: Setup) -> Option<World> {
        let profile = self.profile(setup.profile());
        let world = World::with_rules(self.setup(setup), profile, |options| self.options(options));
        (world != World::new(setup)).then_some(world)
    }

    fn setup(self, mut setup: Setup) -> Setup {
        match self {
            WhatIf::Release => setup.releases_at_shutdown = true,
            WhatIf::NoHold => setup.workload = setup.workload.without_hold(),
            WhatIf::HoldOn => {
                let abort = AbortPolicy::OnLockLost;
                setup = setup.map_clients(|_, it| ClientSetup { checks_lease: false, abort, ..it });
                setup.renewal_abort = setup.renewal_abort.min(abort);
            }
            WhatIf::NoGrace | WhatIf::NoLockDelay | WhatIf::NoKeepalive | WhatIf::EagerWaiters => {}
        }
        setup
    }

    fn profile(self, mut profile: Profile) -> Profile {
        match (self, &mut profile.protocol) {
            (WhatIf::NoGrace, Protocol::Sessions(rules)) => rules.grace = Duration::ZERO,
            (WhatIf::NoLockDelay, Protocol::Sessions(rules)) => rules.lock_delay = Duration::ZERO,
            (WhatIf::NoKeepalive, Protocol::Connection(rules)) => rules.keepalive = Duration::ZERO,
            (WhatIf::EagerWaiters, Protocol::Sessions(rules)) => rules.delay_retry = Duration::ZERO,
            (WhatIf::EagerWaiters, Protocol::Keys(rules)) => {
                rules.polling.retry = rules.polling.retry / EAGERNESS
            }
            (WhatIf::EagerWaiters, Protocol::Record(rules)) => rules.polls_per_interval = EAGERNESS,
            (WhatIf::HoldOn, Protocol::Sessions(rules)) => rules.patience = None,
            _ => {}
        }
        profile
    }

    fn options(self, options: LockOptions) -> LockOptions {
        if self == WhatIf::HoldOn {
            LockOptions { deadline: Some(Duration::FOREVER), ..options }
        } else {
            options
        }
    }
}

impl World {
    /// Runs on until a time, or to the end if that comes sooner, and judges the run so far. Nothing
    /// must have happened in it yet.
    pub fn outcome_at(mut self, until: Time, budget: &Budget) -> Outcome {
        let mut judge = Judge::default();
        while self.next_at().is_some_and(|at| at <= until) && budget.step(&mut self, &mut judge) {}
        let end = self.end();
        // Whatever is so now stays so until the next event.
        let at = if self.next_at().is_some() { until } else { end.at };
        judge.conclude(RunEnd { at, ..end })
    }

    /// For how long nobody works between two times, though a live client wants to. Nothing must have
    /// happened in the world yet.
    pub fn idle_between(mut self, from: Time, to: Time, budget: &Budget) -> Duration {
        let (mut judge, mut idle) = (Judge::default(), Duration::ZERO);
        loop {
            // A run that is over would only repeat itself, unless nobody ever works again.
            let is_stuck = || self.end().ending == Ending::Deadlock;
            let Some(next) = self.next_at().or_else(|| is_stuck().then_some(to)) else {
                return idle;
            };
            let next = next.min(to);
            if judge.idle_since().is_some() {
                idle += next.since(self.now().max(from));
            }
            if next == to || !budget.step(&mut self, &mut judge) {
                return idle;
            }
        }
    }
}
