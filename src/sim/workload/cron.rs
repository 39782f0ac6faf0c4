//! A scheduled job. A run has at least two periods, and its last one is free of faults.

use super::situation::Occupation::{Hung, Idle, Over, Releasing, Waiting, Working};
use super::situation::Situation;
use crate::sim::node::Period;
use crate::sim::outcome::Ending;
use crate::sim::time::Time;

/// A run with more periods is cut short. A job that runs every minute has 2,880 in 48 hours.
const MOST_PERIODS: u32 = 3_000;

/// How far the periods have come.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Schedule {
    /// The last period that has begun.
    pub period: Option<Period>,
    /// When it began, if no fault had any effect left by then.
    calm_since: Option<Time>,
    /// Whether no more periods begin.
    pub is_closed: bool,
}

impl Schedule {
    /// The schedule once a period is due: that has begun, or the run has shown enough.
    pub fn advanced(self, period: Period, now: Time, run: &impl Situation) -> Schedule {
        let is_calm = !run.has_pending_fault();
        if is_calm && period.number() > 2 && self.calm_since > run.last_fault() {
            return Schedule { is_closed: true, ..self };
        }
        let is_clear = run.is_lock_free() && run.all_are(&[Idle, Over]);
        let calm_since = (is_calm && (is_clear || run.has_outlasted_faults())).then_some(now);
        Schedule { period: Some(period), calm_since, is_closed: false }
    }

    /// Whether every timer of every period has fired.
    fn is_done(&self, run: &impl Situation) -> bool {
        self.is_closed && !run.has_pending_job() && !run.has_pending_fault()
    }

    pub fn is_over(&self, run: &impl Situation) -> bool {
        self.period.is_some_and(|period| period.number() > MOST_PERIODS)
            || run.is_quiet()
                && self.is_done(run)
                && run.all_are(&[Idle, Hung, Releasing, Over])
                && run.are_locked_out(&[Releasing])
    }

    pub fn ending(&self, run: &impl Situation) -> Ending {
        if run.is_deadlocked() {
            Ending::Deadlock
        } else if self.is_done(run) && run.count(Working) + run.count(Waiting) == 0 {
            Ending::Complete
        } else {
            Ending::CutShort
        }
    }
}
