//! The queries that a workload uses to decide whether a run has ended.

use crate::node::{ClientId, Period};
use crate::time::{Duration, Time};

/// What a client is doing, in just enough detail to decide whether the run has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClientStatus {
    Idle,
    Waiting,
    Working,
    /// The work makes no progress, but the library may keep the lock alive.
    Hung,
    Releasing,
    /// The process has exited, and a new one is due to start.
    Restarting,
    Exited,
}

/// The current state of a run, independent of its lock service and storage.
pub trait RunStatus {
    /// Returns whether every client has one of `statuses`.
    fn all_clients_in(&self, statuses: &[ClientStatus]) -> bool;
    /// Returns the number of clients with `status`.
    fn count_clients(&self, status: ClientStatus) -> usize;

    /// Returns whether no message is in flight and no write is pending.
    fn is_quiescent(&self) -> bool;
    /// Returns the last time at which a fault had an effect.
    fn last_fault_time(&self) -> Option<Time>;
    /// Returns whether a fault has yet to begin or end.
    fn has_pending_fault(&self) -> bool;
    /// Returns the job period of each client's running job, excluding jobs that can never finish.
    fn running_jobs(&self) -> [Option<Period>; ClientId::MAX];
    /// Returns how long each running fixed-rate job has been running.
    fn fixed_rate_ages(&self) -> [Option<Duration>; ClientId::MAX];
    /// Returns whether a job that finds the lock held waits for it, and its holder is alive.
    fn jobs_await_release(&self) -> bool;
    /// Returns the number of job timers that have not fired yet.
    fn pending_timers(&self) -> usize;
    /// Returns the earliest job period that has begun and whose job may still complete.
    fn oldest_open_period(&self) -> Option<Period>;

    /// Returns the time since the service's last expiry scan if a lease can expire without a fault,
    /// and zero otherwise.
    fn scan_phase(&self) -> Duration;
    /// Returns whether the next lock request would be granted.
    fn is_lock_free(&self) -> bool;
    /// Returns whether the end of the lock does not depend on its age. Chance decides it on a pooled
    /// connection, and a key that never expires stays until its idle holder acts again.
    fn is_lock_ageless(&self) -> bool;
    /// Returns whether multiple clients can hold the lock indefinitely without another fault.
    fn is_lock_shared(&self) -> bool;
    /// Returns whether the two primaries of a split brain may still have leases from before the
    /// last fault. Such a lease expires on one primary even if it is renewed on the other.
    fn is_split_brain_settling(&self) -> bool;
    /// Returns whether the holder, and every other working client, has kept its lock and written
    /// since the last fault, and will continue to do so.
    fn has_stable_leader(&self) -> bool;
    /// Returns whether nothing is happening except that hung clients renew their leases and waiters
    /// keep failing to acquire the lock.
    fn is_stuck(&self) -> bool;
    /// Returns whether no pending event can let any client work.
    fn is_deadlocked(&self) -> bool;
}
