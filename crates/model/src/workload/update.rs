//! The update workload: each client makes one update, and the run ends when all have finished.

use super::run_status::ClientStatus::{Exited, Hung, Releasing};
use super::run_status::RunStatus;
use crate::outcome::RunEndReason;

/// The maximum number of retries per client.
const MAX_RETRIES: u8 = 2;

/// The state of a client that makes one update.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Updater {
    retries_left: u8,
    /// Whether the current attempt has failed to produce a confirmed write.
    pub has_failed: bool,
    /// Whether the client has learned that storage accepted its write, so a restart does not repeat it.
    pub is_confirmed: bool,
}

impl Updater {
    pub fn new(retries: bool) -> Updater {
        Updater {
            retries_left: if retries { MAX_RETRIES } else { 0 },
            has_failed: false,
            is_confirmed: false,
        }
    }

    pub fn can_retry(self) -> bool {
        self.retries_left > 0
    }

    /// Ends the current attempt, and returns whether the client retries.
    pub fn end_attempt(&mut self) -> bool {
        let retries = std::mem::take(&mut self.has_failed) && self.can_retry();
        self.retries_left -= u8::from(retries);
        retries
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
