//! Accounts for the phase of periodic checks, such as a server's scan for expired leases.
//!
//! A scan can only postpone the effect of a deadline, so the worst phase is one at which the deadline
//! that costs the lock falls on a scan. A search therefore simulates *continuous scans*, with which
//! all deadlines do. The example run then gets the phase that has the same result with the real scans.

use super::monitor::{LeaseMonitor, LockFate};
use super::probe::spend_step;
use super::{Injection, runs};
use crate::budget::StepBudget;
use crate::fault::Start;
use crate::protocol::Protocol;
use crate::service::ServiceProfile;
use crate::setup::Setup;
use crate::time::{Duration, Time};
use crate::world::{FastForward, World};

/// The steps that the choice of a phase may take. It affects only the example run.
const MAX_STEPS: u64 = 50_000;

/// Returns the initial world of `run` with continuous scans.
pub fn continuous_world(run: &Setup) -> World {
    let profile = run.profile();
    let protocol = profile.protocol.with_continuous_scans();
    let profile = ServiceProfile { protocol, scan_period: Duration::ZERO, ..profile };
    World::with_rules(*run, profile, |options| options)
}

/// Returns the time after which all periodic checks of `run` repeat, or zero if it has none.
fn period(run: &Setup) -> Duration {
    let profile = run.profile();
    match profile.protocol {
        Protocol::Keys(rules) => rules.clock_resolution,
        Protocol::Sessions(_) | Protocol::Record(_) | Protocol::Connection(_) => {
            profile.scan_period
        }
    }
}

/// Returns the delay of the whole `run` that moves `deadline` onto a scan.
pub fn delay_until_scan(run: &Setup, deadline: Time) -> Duration {
    deadline.round_up(period(run)).since(deadline)
}

/// A run that loses the lock with continuous scans.
pub struct LostRun {
    /// The run without its fault, and the start of the fault.
    pub injection: Injection,
    /// The duration of the fault, which is zero if the lock is lost without one.
    pub duration: Duration,
    /// The times at which deadlines passed, latest first.
    pub deadlines: Vec<Time>,
}

impl LostRun {
    /// Returns the injection, delayed so that it loses the lock with the real scans too.
    pub fn at_worst_phase(&self) -> Injection {
        let run = &self.injection.run;
        if period(run).is_zero() {
            return self.injection;
        }

        let budget = StepBudget::of(MAX_STEPS);
        let mut aligned = self.deadlines.iter().map(|deadline| delay_until_scan(run, *deadline));
        let mut delays = [Duration::ZERO].into_iter().chain(aligned.clone());
        let delay = delays.find(|delay| self.loses_lock(*delay, &budget));
        self.delayed(delay.or_else(|| aligned.next()).unwrap_or_default())
    }

    fn delayed(&self, delay: Duration) -> Injection {
        let Injection { run, disruption, start } = self.injection;
        let postponed = |start| match start {
            Start::At(at) => Start::At(at + delay),
            Start::After { .. } => start,
        };
        let faults =
            run.faults.filter_map(|_, fault| Some(fault.with_start(postponed(fault.start))));
        let start = postponed(start);
        Injection { run: run.with_start_delay(delay).with_faults(faults), disruption, start }
    }

    /// Returns whether the run loses the lock with the real scans, if it is postponed by `delay`.
    fn loses_lock(&self, delay: Duration, budget: &StepBudget) -> bool {
        let injection = self.delayed(delay);
        let run = injection.to_setup(self.duration);
        let last_deadline = self.deadlines.first().copied().unwrap_or_default();
        let end = last_deadline + delay + runs::saturation_duration(&run);

        let mut world = World::new(&runs::simplified(&run));
        let mut monitor = LeaseMonitor::new(&run, injection.disruption.is_outage());
        let mut driver = FastForward::until(end);
        while monitor.fate.is_none() && world.now() <= end && spend_step(budget, &world).is_ok() {
            if driver.step(&mut world, &mut monitor).is_break() {
                break;
            }
        }
        monitor.fate == Some(LockFate::Lost)
    }
}
