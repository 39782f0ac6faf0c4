//! What a workload may ask about a run, to decide whether that is over.

use crate::node::{ClientId, Period};
use crate::time::{Duration, Time};

/// The phases of a client, as far as the end of the run depends on them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClientStatus {
    Idle,
    Waiting,
    Working,
    /// It does not get on with its work, but its library may keep the lock.
    Hung,
    Releasing,
    Exited,
}

/// A run as it stands, whatever its lock service and its storage.
pub trait RunStatus {
    /// Whether every client has one of these occupations.
    fn all_clients_in(&self, occupations: &[ClientStatus]) -> bool;
    /// How many clients have this occupation.
    fn count_clients(&self, occupation: ClientStatus) -> usize;

    /// Whether no message is on its way, and no write waits.
    fn is_quiescent(&self) -> bool;
    /// When a fault last had an effect.
    fn last_fault_time(&self) -> Option<Time>;
    /// Whether a fault is still to begin or to end.
    fn has_pending_fault(&self) -> bool;
    /// The period of the job that each client is busy with, unless it stays so for ever.
    fn running_jobs(&self) -> [Option<Period>; ClientId::MAX];
    /// How many timers of scheduled jobs are still to fire.
    fn pending_timers(&self) -> usize;
    /// The first period whose job somebody may still do, among those that have begun.
    fn oldest_open_period(&self) -> Option<Period>;

    /// The time since the last tick of the service, if a lease can end without a fault. Else zero.
    fn scan_phase(&self) -> Duration;
    /// Whether the next client that asks gets the lock.
    fn is_lock_free(&self) -> bool;
    /// Whether the lock belongs to a connection that clients share.
    fn is_lock_pooled(&self) -> bool;
    /// Whether several clients can have the lock for ever, without another fault.
    fn is_lock_shared(&self) -> bool;
    /// Whether the holder, and each other client at work, has written and kept its lock since the
    /// last fault, and will go on like that.
    fn has_stable_leader(&self) -> bool;
    /// Whether only renewals for hung work and futile tries are left.
    fn is_stuck(&self) -> bool;
    /// Whether nothing that is pending lets anybody work.
    fn is_deadlocked(&self) -> bool;
}
