//! Runs that differ from a setup in one rule. They show what that rule has cost, or prevented.

use super::budget::StepBudget;
use super::outcome::{Outcome, RunEnd, RunEndReason};
use super::outcome_tracker::OutcomeTracker;
use super::protocol::{LockOptions, Protocol};
use super::service::ServiceProfile;
use super::setup::{AbortPolicy, ClientSetup, Setup};
use super::time::{Duration, Time};
use super::world::World;

/// How much more often an eager waiter asks.
const EAGER_POLL_FACTOR: u64 = 20;

/// A change to the rules of a run. No real service offers all of them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WhatIf {
    /// A client that stops releases its lock.
    ReleaseOnShutdown,
    /// A session ends with its lease, and not later.
    NoGracePeriod,
    /// Nothing holds the lock back after its holder has failed.
    NoLockDelay,
    /// The server drops a silent host at once.
    NoKeepalive,
    /// There is no minimum hold.
    NoMinHold,
    /// A waiter notices almost at once that the lock is free.
    EagerWaiters,
    /// A holder goes on until the service tells it that its lock is gone.
    NoEarlyAbort,
}

impl WhatIf {
    /// The changed world before anything has happened. `None` if the change makes no difference to
    /// its rules.
    pub fn build_world(self, setup: Setup) -> Option<World> {
        let profile = self.apply_to_profile(setup.profile());
        let world = World::with_rules(self.apply_to_setup(setup), profile, |options| {
            self.apply_to_options(options)
        });
        (world != World::new(setup)).then_some(world)
    }

    fn apply_to_setup(self, mut setup: Setup) -> Setup {
        match self {
            WhatIf::ReleaseOnShutdown => setup.releases_at_shutdown = true,
            WhatIf::NoMinHold => setup.workload = setup.workload.without_min_hold(),
            WhatIf::NoEarlyAbort => {
                let abort = AbortPolicy::OnLockLost;
                setup = setup.map_clients(|_, it| ClientSetup { checks_lease: false, abort, ..it });
                setup.renewal_abort = setup.renewal_abort.min(abort);
            }
            WhatIf::NoGracePeriod
            | WhatIf::NoLockDelay
            | WhatIf::NoKeepalive
            | WhatIf::EagerWaiters => {}
        }
        setup
    }

    fn apply_to_profile(self, mut profile: ServiceProfile) -> ServiceProfile {
        match (self, &mut profile.protocol) {
            (WhatIf::NoGracePeriod, Protocol::Sessions(rules)) => {
                rules.grace_period = Duration::ZERO
            }
            (WhatIf::NoLockDelay, Protocol::Sessions(rules)) => rules.lock_delay = Duration::ZERO,
            (WhatIf::NoKeepalive, Protocol::Connection(rules)) => rules.keepalive = Duration::ZERO,
            (WhatIf::EagerWaiters, Protocol::Sessions(rules)) => {
                rules.lock_delay_retry_interval = Duration::ZERO
            }
            (WhatIf::EagerWaiters, Protocol::Keys(rules)) => {
                rules.polling.retry_delay = rules.polling.retry_delay / EAGER_POLL_FACTOR
            }
            (WhatIf::EagerWaiters, Protocol::Record(rules)) => {
                rules.polls_per_interval = EAGER_POLL_FACTOR
            }
            (WhatIf::NoEarlyAbort, Protocol::Sessions(rules)) => rules.error_retry_window = None,
            _ => {}
        }
        profile
    }

    fn apply_to_options(self, options: LockOptions) -> LockOptions {
        if self == WhatIf::NoEarlyAbort {
            LockOptions { renewal_deadline: Some(Duration::FOREVER), ..options }
        } else {
            options
        }
    }
}

impl World {
    /// Runs on until a time, or to the end if that comes sooner, and judges the run so far. Nothing
    /// must have happened in it yet.
    pub fn outcome_at(mut self, until: Time, budget: &StepBudget) -> Outcome {
        let mut judge = OutcomeTracker::default();
        while self.next_event_time().is_some_and(|at| at <= until)
            && budget.step(&mut self, &mut judge)
        {}
        let end = self.run_end();
        // Whatever is so now stays so until the next event.
        let at = if self.next_event_time().is_some() { until } else { end.at };
        judge.finish(RunEnd { at, ..end })
    }

    /// For how long nobody works between two times, though a live client wants to. Nothing must have
    /// happened in the world yet.
    pub fn downtime_between(mut self, from: Time, to: Time, budget: &StepBudget) -> Duration {
        let (mut judge, mut idle) = (OutcomeTracker::default(), Duration::ZERO);
        loop {
            // A run that is over would only repeat itself, unless nobody ever works again.
            let is_stuck = || self.run_end().ending == RunEndReason::Deadlock;
            let Some(next) = self.next_event_time().or_else(|| is_stuck().then_some(to)) else {
                return idle;
            };
            let next = next.min(to);
            if judge.downtime_since().is_some() {
                idle += next.since(self.now().max(from));
            }
            if next == to || !budget.step(&mut self, &mut judge) {
                return idle;
            }
        }
    }
}
