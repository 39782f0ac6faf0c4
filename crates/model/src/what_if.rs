//! What-if runs, which change one rule of a setup to show what that rule costs or prevents.

use super::budget::StepBudget;
use super::node::ClientId;
use super::outcome::{Outcome, RunEnd, RunEndReason};
use super::outcome_tracker::OutcomeTracker;
use super::protocol::{ClientRules, LockOptions, Protocol, RenewalRetry};
use super::service::ServiceProfile;
use super::setup::{AbortPolicy, ClientSetup, Setup};
use super::time::{Duration, Time};
use super::world::World;

/// How many times more often waiters poll under [`WhatIf::EagerWaiters`].
const EAGER_POLL_FACTOR: u64 = 20;

/// A hypothetical change to the rules of a run. No real service supports all of these changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WhatIf {
    /// A client releases its lock when it shuts down.
    ReleaseOnShutdown,
    /// A session expires with its lease, without a grace period.
    NoGracePeriod,
    /// The lock is available immediately after its holder fails, without a lock-delay.
    NoLockDelay,
    /// The server drops an unresponsive host immediately.
    NoKeepalive,
    /// A client releases the lock without waiting for a minimum hold time.
    NoMinHold,
    /// A waiter notices almost immediately that the lock is free.
    EagerWaiters,
    /// A holder keeps working until the service reports that its lock is lost.
    NoEarlyAbort,
}

impl WhatIf {
    /// Returns the initial world with this change applied, or `None` if the change does not affect
    /// `setup`.
    pub fn build_world(self, setup: Setup) -> Option<World> {
        let profile = self.apply_to_profile(setup.profile());
        let (changed, options) = (self.apply_to_setup(setup), setup.lock_options(ClientId::A));
        let has_effect = changed != setup
            || profile != setup.profile()
            || self.apply_to_options(options) != options;
        has_effect
            .then(|| World::with_rules(changed, profile, |options| self.apply_to_options(options)))
    }

    fn apply_to_setup(self, mut setup: Setup) -> Setup {
        match self {
            WhatIf::ReleaseOnShutdown => setup.releases_at_shutdown = true,
            WhatIf::NoMinHold => setup.workload = setup.workload.without_min_hold(),
            WhatIf::NoEarlyAbort => {
                let abort = AbortPolicy::OnLockLost;
                setup = setup.map_clients(|_, it| ClientSetup { checks_lease: false, abort, ..it });
                setup.renewal_abort = setup.renewal_abort.min(abort);
                match &mut setup.client_rules {
                    ClientRules::Sessions(rules) => rules.suspends_leadership = false,
                    ClientRules::Keys(rules)
                        if rules.renewal_retry == RenewalRetry::UntilExpiry =>
                    {
                        rules.renewal_retry = RenewalRetry::OnTimeout
                    }
                    ClientRules::Keys(_) | ClientRules::Standard => {}
                }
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
    /// Runs until `until`, or until the run ends if that is sooner, and returns the outcome so far.
    /// The world must be in its initial state.
    pub fn outcome_at(mut self, until: Time, budget: &StepBudget) -> Outcome {
        let mut tracker = OutcomeTracker::default();
        while self.next_event_time().is_some_and(|at| at <= until)
            && budget.step(&mut self, &mut tracker)
        {}
        let end = self.run_end();
        // The current state persists until the next event.
        let at = if self.next_event_time().is_some() { until } else { end.at };
        tracker.finish(RunEnd { at, ..end })
    }

    /// Returns the total time between `from` and `to` in which a live client wants to work but none
    /// is working. The world must be in its initial state.
    pub fn downtime_between(mut self, from: Time, to: Time, budget: &StepBudget) -> Duration {
        let (mut tracker, mut downtime) = (OutcomeTracker::default(), Duration::ZERO);
        loop {
            // A finished run adds no further downtime, unless it is deadlocked.
            let is_stuck = || self.run_end().ending == RunEndReason::Deadlock;
            let Some(next) = self.next_event_time().or_else(|| is_stuck().then_some(to)) else {
                return downtime;
            };
            let next = next.min(to);
            if tracker.downtime_since().is_some() {
                downtime += next.since(self.now().max(from));
            }
            if next == to || !budget.step(&mut self, &mut tracker) {
                return downtime;
            }
        }
    }
}
