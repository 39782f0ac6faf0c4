//! A leader and its standbys. The run is over when one client leads alone, after the last fault.

use super::situation::Occupation::{Over, Working};
use super::situation::Situation;
use crate::outcome::Ending;

/// How many writes in a row show that a leader is at work.
const FEW_WRITES: u8 = 3;
/// After so many, a run does not wait for the first renewal of a new and long lease.
const MANY_WRITES: u8 = 20;

/// A client that leads, or stands by.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Candidate {
    retries: bool,
    /// Whether it has given up its present attempt.
    pub has_failed: bool,
    /// How many of its writes were accepted in a row since the last fault.
    streak: u8,
}

impl Candidate {
    pub fn new(retries: bool) -> Candidate {
        Candidate { retries, has_failed: false, streak: 0 }
    }

    pub fn count_write(&mut self, is_accepted: bool) {
        self.streak = if is_accepted { self.streak.saturating_add(1) } else { 0 };
    }

    /// Returns whether it competes again. A standby always does.
    pub fn end_attempt(&mut self, has_led: bool) -> bool {
        self.streak = 0;
        std::mem::take(&mut self.has_failed) && (self.retries || !has_led)
    }

    pub fn has_proved_itself(self, is_renewed: bool, is_fresh: bool) -> bool {
        is_renewed && self.streak >= FEW_WRITES || is_fresh && self.streak >= MANY_WRITES
    }
}

/// Whether the holder of the lock leads alone, and no fault is left to change that.
fn is_settled(run: &impl Situation) -> bool {
    run.has_proven_holder()
        && (run.count(Working) == 1 || run.is_lock_shared())
        && !run.has_pending_fault()
}

pub fn is_over(run: &impl Situation) -> bool {
    run.is_quiet() && run.all_are(&[Over]) || run.is_at_standstill() || is_settled(run)
}

pub fn ending(run: &impl Situation) -> Ending {
    if is_settled(run) {
        Ending::Complete
    } else if run.is_deadlocked() {
        Ending::Deadlock
    } else {
        Ending::CutShort
    }
}
