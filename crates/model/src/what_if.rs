//! What-if runs, which show what a rule costs or prevents.

use super::budget::StepBudget;
use super::outcome::{Outcome, RunEnd};
use super::outcome_tracker::OutcomeTracker;
use super::protocol::{ClientConnection, ClientRules, LockOptions, RenewalRetry};
use super::setup::{AbortPolicy, ClientSetup, Setup};
use super::time::{Duration, Time};
use super::world::World;

impl World {
    /// Creates the initial world for `setup`, except that a holder keeps working until the service
    /// reports that its lock is lost. No setting of a real library does that.
    pub fn without_early_abort(setup: &Setup) -> World {
        let abort = AbortPolicy::OnLockLost;
        let mut setup =
            setup.map_clients(|_, client| ClientSetup { checks_lease: false, abort, ..client });
        setup.renewal_abort = setup.renewal_abort.min(abort);
        if let ClientRules::Sessions(rules) = &mut setup.client_rules {
            rules.suspends_leadership = false;
        }
        let mut connection = ClientConnection { watch_retry: None, ..setup.client_connection() };
        if connection.renewal_retry == RenewalRetry::UntilExpiry {
            connection.renewal_retry = RenewalRetry::OnTimeout;
        }
        World::with_rules(setup.with_connection(connection), setup.profile(), |options| {
            LockOptions { renewal_deadline: Some(Duration::FOREVER), ..options }
        })
    }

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
}
