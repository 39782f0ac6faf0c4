//! What a workload may ask about a run, to decide whether that is over.

use crate::sim::time::Time;

/// The phases of a client, as far as the end of the run depends on them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Occupation {
    Idle,
    Waiting,
    Working,
    Hung,
    Releasing,
    Over,
}

/// A run as it stands, whatever its lock service and its storage.
pub trait Situation {
    /// Whether every client has one of these occupations.
    fn all_are(&self, occupations: &[Occupation]) -> bool;
    /// How many clients have this occupation.
    fn count(&self, occupation: Occupation) -> usize;
    /// Whether no client with one of these occupations could get even a free lock.
    fn are_locked_out(&self, occupations: &[Occupation]) -> bool;
    /// Whether no message is on its way, and no write waits.
    fn is_quiet(&self) -> bool;
    /// When a fault last had an effect.
    fn last_fault(&self) -> Option<Time>;
    /// Whether a fault is still to begin or to end.
    fn has_pending_fault(&self) -> bool;
    /// Whether the timer of a scheduled job is still to fire.
    fn has_pending_job(&self) -> bool;
    /// Whether every lease from the time of the last fault has ended or was renewed since.
    fn has_outlasted_faults(&self) -> bool;
    /// Whether the next client that asks gets the lock.
    fn is_lock_free(&self) -> bool;
    /// Whether several clients can have the lock for ever, without any fault.
    fn is_lock_shared(&self) -> bool;
    /// Whether the holder has written and kept its lock since the last fault.
    fn has_proven_holder(&self) -> bool;
    /// Whether only renewals for hung work and futile tries are left.
    fn is_at_standstill(&self) -> bool;
    /// Whether nothing that is pending lets anybody work.
    fn is_deadlocked(&self) -> bool;
}
