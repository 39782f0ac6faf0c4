//! Workloads: what clients do with the lock. Each submodule defines one workload's state and its
//! termination rule. Workloads are independent of the lock protocol and the storage check.

mod cron;
mod leader;
mod run_status;
mod update;

pub use cron::{JobTrigger, Schedule};
pub use run_status::{ClientStatus, RunStatus};

use super::node::Period;
use super::outcome::RunEndReason;
use super::time::Duration;
use crate::enumerable::enumerable;

enumerable! {
    /// What clients do with the lock.
    #[derive(Default)]
    pub enum WorkloadKind {
        /// Each client waits for the lock, reads, works, writes once and releases the lock.
        #[default]
        Update,
        /// A scheduled job. In every job period, each client tries to acquire the lock. If it
        /// succeeds, it does its work and sends an email.
        Cron,
        /// Each client waits for the lock, then keeps it and performs updates continuously.
        Leader,
    }
}

enumerable! {
    /// The point at which a client releases the lock.
    pub enum ReleaseTiming {
        /// After its write is confirmed.
        AfterWriteConfirmed,
        /// As soon as its write is sent, as when the lock is released inside a transaction that
        /// commits later.
        AfterWriteSent,
    }
}

impl WorkloadKind {
    /// Returns whether the workload is a scheduled job. In each job period, a client requests the
    /// lock, and it never reads from storage.
    pub fn is_scheduled(self) -> bool {
        match self {
            WorkloadKind::Cron => true,
            WorkloadKind::Update | WorkloadKind::Leader => false,
        }
    }

    /// Returns whether this is leader election, in which a holder keeps the lock until it is
    /// stopped.
    pub fn is_leader(self) -> bool {
        match self {
            WorkloadKind::Leader => true,
            WorkloadKind::Update | WorkloadKind::Cron => false,
        }
    }

    /// Returns whether clients work repeatedly, so that a run lasts at least until its last fault.
    pub fn repeats(self) -> bool {
        self.is_scheduled() || self.is_leader()
    }
}

/// A workload with its options.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Workload {
    /// See [`WorkloadKind::Update`].
    Update {
        /// When a client releases the lock.
        release: ReleasePolicy,
        /// Whether a client retries, up to twice, after an attempt without a confirmed write.
        retries: bool,
    },
    /// See [`WorkloadKind::Cron`].
    Cron {
        /// The job period: the time between two scheduled runs.
        every: Duration,
        /// When each client's job is due.
        trigger: JobTrigger,
        /// When a client releases the lock.
        release: ReleasePolicy,
    },
    /// See [`WorkloadKind::Leader`].
    Leader {
        /// Whether a leader campaigns again after stepping down.
        retries: bool,
    },
}

/// The rules for releasing the lock after the work.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ReleasePolicy {
    /// Whether the client releases the lock before or after its write is confirmed.
    pub timing: ReleaseTiming,
    /// The minimum time that the client holds the lock. It applies only if the client gets as far
    /// as sending its write.
    pub min_hold: Duration,
}

impl Workload {
    /// Returns the kind of workload, without its options.
    pub fn kind(self) -> WorkloadKind {
        match self {
            Workload::Update { .. } => WorkloadKind::Update,
            Workload::Cron { .. } => WorkloadKind::Cron,
            Workload::Leader { .. } => WorkloadKind::Leader,
        }
    }

    /// Returns the time between two scheduled runs, or `None` if the workload is not a scheduled
    /// job.
    pub fn period(self) -> Option<Duration> {
        match self {
            Workload::Cron { every, .. } => Some(every),
            Workload::Update { .. } | Workload::Leader { .. } => None,
        }
    }

    /// Returns when each client's job is due, or `None` if the workload is not a scheduled job.
    pub fn trigger(self) -> Option<JobTrigger> {
        match self {
            Workload::Cron { trigger, .. } => Some(trigger),
            Workload::Update { .. } | Workload::Leader { .. } => None,
        }
    }

    /// Returns the release policy, or `None` if clients keep the lock.
    pub fn release_policy(self) -> Option<ReleasePolicy> {
        match self {
            Workload::Update { release, .. } | Workload::Cron { release, .. } => Some(release),
            Workload::Leader { .. } => None,
        }
    }

    /// Returns the minimum time that a client holds the lock, or zero if there is no minimum.
    pub fn min_hold(self) -> Duration {
        self.release_policy().map_or(Duration::ZERO, |release| release.min_hold)
    }

    /// Returns the workload with its minimum hold time set to zero.
    #[must_use]
    pub(crate) fn without_min_hold(mut self) -> Workload {
        if let Workload::Update { release, .. } | Workload::Cron { release, .. } = &mut self {
            release.min_hold = Duration::ZERO;
        }
        self
    }

    /// Returns whether a client releases the lock before its write is confirmed.
    pub fn releases_early(self) -> bool {
        self.release_policy().is_some_and(|release| release.timing == ReleaseTiming::AfterWriteSent)
    }

    /// Returns whether each client acquires the lock at most once and has no write in flight when
    /// it finishes.
    pub(super) fn is_single_tenure(self) -> bool {
        matches!(self, Workload::Update { retries: false, .. }) && !self.releases_early()
    }
}

/// The workload state of one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TaskState {
    Update(update::Updater),
    /// A scheduled job, with the job period of the client's latest attempt.
    Cron(Option<Period>),
    Leader(leader::Candidate),
}

/// What a client does next after it has released the lock or left the wait queue.
pub enum PostReleaseAction {
    AwaitPeriod,
    Retry,
    Finish,
}

impl TaskState {
    pub fn new(workload: Workload) -> TaskState {
        match workload {
            Workload::Update { retries, .. } => TaskState::Update(update::Updater::new(retries)),
            Workload::Cron { .. } => TaskState::Cron(None),
            Workload::Leader { retries } => TaskState::Leader(leader::Candidate::new(retries)),
        }
    }

    /// Returns the state of a new process, which knows only whether its single update is complete.
    pub fn after_restart(self, workload: Workload) -> TaskState {
        match self {
            TaskState::Update(updater) if updater.is_confirmed => self,
            TaskState::Update(_) | TaskState::Cron(_) | TaskState::Leader(_) => {
                TaskState::new(workload)
            }
        }
    }

    /// Records that the client has learned of an accepted write, even if it is already stopping.
    pub fn on_write_confirmed(&mut self) {
        if let TaskState::Update(updater) = self {
            updater.is_confirmed = true;
        }
    }

    /// Returns the job period of the client's latest attempt, or `None` if it has not run a
    /// scheduled job.
    pub fn period(self) -> Option<Period> {
        match self {
            TaskState::Cron(period) => period,
            TaskState::Update(_) | TaskState::Leader(_) => None,
        }
    }

    /// Records whether storage accepted a write. `None` means that the result is unknown.
    pub fn on_write_reply(&mut self, accepted: Option<bool>) {
        match self {
            TaskState::Update(updater) => updater.has_failed |= accepted != Some(true),
            TaskState::Cron(_) => {}
            TaskState::Leader(candidate) => candidate.count_write(accepted == Some(true)),
        }
    }

    /// Marks the current attempt as failed.
    pub fn on_failure(&mut self) {
        match self {
            TaskState::Update(updater) => updater.has_failed = true,
            TaskState::Cron(_) => {}
            TaskState::Leader(candidate) => candidate.has_failed = true,
        }
    }

    /// Handles the start or end of a fault by resetting a leader's count of consecutive writes.
    pub fn on_fault(&mut self) {
        if let TaskState::Leader(candidate) = self {
            candidate.count_write(false);
        }
    }

    /// Returns whether a waiter rejoins the queue after losing its session.
    pub fn should_requeue(self) -> bool {
        match self {
            TaskState::Update(updater) => updater.can_retry(),
            TaskState::Cron(_) => false,
            TaskState::Leader(_) => true,
        }
    }

    /// Ends the current attempt and returns the next action. `had_lock` is whether the attempt
    /// acquired the lock.
    pub fn end_attempt(&mut self, had_lock: bool) -> PostReleaseAction {
        let retries = match self {
            TaskState::Update(updater) => updater.end_attempt(),
            TaskState::Cron(_) => return PostReleaseAction::AwaitPeriod,
            TaskState::Leader(candidate) => candidate.end_attempt(had_lock),
        };
        if retries { PostReleaseAction::Retry } else { PostReleaseAction::Finish }
    }

    /// Returns whether the client is a leader with enough consecutive writes since the last fault.
    /// Its lock must also have been renewed (`is_renewed`) or acquired (`is_fresh`) since that
    /// fault.
    pub fn is_stable_leader(self, is_renewed: bool, is_fresh: bool) -> bool {
        matches!(self, TaskState::Leader(candidate) if candidate.is_stable_leader(is_renewed, is_fresh))
    }
}

/// The workload state of a whole run.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum WorkloadProgress {
    Update,
    Cron(Schedule),
    Leader,
}

impl WorkloadProgress {
    pub fn new(workload: Workload) -> WorkloadProgress {
        match workload {
            Workload::Update { .. } => WorkloadProgress::Update,
            Workload::Cron { trigger, .. } => WorkloadProgress::Cron(Schedule::new(trigger)),
            Workload::Leader { .. } => WorkloadProgress::Leader,
        }
    }

    /// Returns the schedule if the workload is a scheduled job.
    pub fn schedule(&self) -> Option<&Schedule> {
        if let WorkloadProgress::Cron(schedule) = self { Some(schedule) } else { None }
    }

    /// Returns whether the run can end, because continuing would reveal nothing new.
    pub fn is_finished(&self, run: &impl RunStatus) -> bool {
        match self {
            WorkloadProgress::Update => update::is_finished(run),
            WorkloadProgress::Cron(schedule) => schedule.is_finished(),
            WorkloadProgress::Leader => leader::is_finished(run),
        }
    }

    /// Returns the reason to report if the run ends now.
    pub fn ending(&self, run: &impl RunStatus) -> RunEndReason {
        match self {
            WorkloadProgress::Update => update::ending(run),
            WorkloadProgress::Cron(schedule) => schedule.ending(run),
            WorkloadProgress::Leader => leader::ending(run),
        }
    }
}
