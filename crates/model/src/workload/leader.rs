//! The leader election workload. A run ends when there is a single stable leader after the last
//! fault.

use super::run_status::ClientStatus::{Exited, Working};
use super::run_status::RunStatus;
use crate::outcome::RunEndReason;

/// The number of consecutive writes after which a leader counts as stable, provided that it has
/// renewed its lease.
const MIN_WRITES_WITH_RENEWAL: u8 = 3;
/// The number of consecutive writes after which a new leader counts as stable even without a
/// renewal. With a long lease, the first renewal could be far away.
const MIN_WRITES_WITHOUT_RENEWAL: u8 = 20;

/// The state of a client that is either the leader or a standby.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Candidate {
    retries: bool,
    /// Whether the client has aborted its current attempt.
    pub has_failed: bool,
    /// The number of consecutive accepted writes since the last fault.
    consecutive_writes: u8,
}

impl Candidate {
    pub fn new(retries: bool) -> Candidate {
        Candidate { retries, has_failed: false, consecutive_writes: 0 }
    }

    pub fn count_write(&mut self, is_accepted: bool) {
        self.consecutive_writes =
            if is_accepted { self.consecutive_writes.saturating_add(1) } else { 0 };
    }

    /// Ends the current attempt, and returns whether the client campaigns again. A standby whose
    /// attempt failed always campaigns again.
    pub fn end_attempt(&mut self, has_led: bool) -> bool {
        self.consecutive_writes = 0;
        std::mem::take(&mut self.has_failed) && (self.retries || !has_led)
    }

    pub fn is_stable_leader(self, is_renewed: bool, is_fresh: bool) -> bool {
        is_renewed && self.consecutive_writes >= MIN_WRITES_WITH_RENEWAL
            || is_fresh && self.consecutive_writes >= MIN_WRITES_WITHOUT_RENEWAL
    }
}

/// Returns whether the election has settled: the holder is a stable leader, no other client is
/// working, and no fault is pending. If several clients can hold the lock indefinitely, they may
/// all keep working.
fn has_converged(run: &impl RunStatus) -> bool {
    run.has_stable_leader()
        && (run.count_clients(Working) == 1 || run.is_lock_shared())
        && !run.has_pending_fault()
}

pub fn is_finished(run: &impl RunStatus) -> bool {
    run.is_quiescent() && run.all_clients_in(&[Exited]) || run.is_stuck() || has_converged(run)
}

pub fn ending(run: &impl RunStatus) -> RunEndReason {
    if has_converged(run) {
        RunEndReason::Complete
    } else if run.is_deadlocked() {
        RunEndReason::Deadlock
    } else {
        RunEndReason::Truncated
    }
}
