//! One update for each client. The run is over when all of them are done.

use super::run_status::ClientStatus::{Exited, Hung, Releasing};
use super::run_status::RunStatus;
use crate::outcome::RunEndReason;

/// How often a client begins again at the most.
const MAX_RETRIES: u8 = 2;

/// A client with one update to make.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Updater {
    retries_left: u8,
    /// Whether its present attempt ends without a confirmed write.
    pub has_failed: bool,
}

impl Updater {
    pub fn new(retries: bool) -> Updater {
        Updater { retries_left: if retries { MAX_RETRIES } else { 0 }, has_failed: false }
    }

    pub fn can_retry(self) -> bool {
        self.retries_left > 0
    }

    /// Returns whether it begins again.
    pub fn end_attempt(&mut self) -> bool {
        let restarts = std::mem::take(&mut self.has_failed) && self.can_retry();
        self.retries_left -= u8::from(restarts);
        restarts
    }
}

pub fn is_finished(run: &impl RunStatus) -> bool {
    run.is_quiescent() && run.all_clients_in(&[Exited]) || run.is_stuck()
}

pub fn ending(run: &impl RunStatus) -> RunEndReason {
    if run.all_clients_in(&[Exited])
        || !run.has_pending_fault() && run.all_clients_in(&[Hung, Releasing, Exited])
    {
        RunEndReason::Complete
    } else if run.is_deadlocked() {
        RunEndReason::Deadlock
    } else {
        RunEndReason::Truncated
    }
}
