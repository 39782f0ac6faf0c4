//! One update for each client. The run is over when all of them are done.

use super::situation::Occupation::{Hung, Over, Releasing};
use super::situation::Situation;
use crate::outcome::Ending;

/// How often a client begins again at the most.
const MAX_RESTARTS: u8 = 2;

/// A client with one update to make.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Updater {
    restarts_left: u8,
    /// Whether its present attempt ends without a confirmed write.
    pub has_failed: bool,
}

impl Updater {
    pub fn new(retries: bool) -> Updater {
        Updater { restarts_left: if retries { MAX_RESTARTS } else { 0 }, has_failed: false }
    }

    pub fn can_restart(self) -> bool {
        self.restarts_left > 0
    }

    /// Returns whether it begins again.
    pub fn end_attempt(&mut self) -> bool {
        let restarts = std::mem::take(&mut self.has_failed) && self.can_restart();
        self.restarts_left -= u8::from(restarts);
        restarts
    }
}

pub fn is_over(run: &impl Situation) -> bool {
    run.is_quiet() && run.all_are(&[Over]) || run.is_at_standstill()
}

pub fn ending(run: &impl Situation) -> Ending {
    if run.all_are(&[Over]) || !run.has_pending_fault() && run.all_are(&[Hung, Releasing, Over]) {
        Ending::Complete
    } else if run.is_deadlocked() {
        Ending::Deadlock
    } else {
        Ending::CutShort
    }
}
