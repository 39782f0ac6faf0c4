//! What clients do with the lock. Each workload has a file with its state in a client, and its rule
//! for the end of a run. A workload knows neither the protocol nor the storage's check.

mod cron;
mod leader;
mod run_status;
mod update;

pub use cron::Schedule;
pub use run_status::{ClientStatus, RunStatus};

use super::node::Period;
use super::outcome::RunEndReason;
use super::time::Duration;
use crate::enumerable::enumerable;

enumerable! {
    /// What clients do with the lock.
    #[derive(Default)]
    pub enum WorkloadKind {
        /// Each waits for the lock, reads, works, writes once, and releases.
        #[default]
        Update,
        /// In every period, each tries the lock once. With it, it works and sends an e-mail.
        Cron,
        /// Each waits for the lock, keeps it, and does one update after another.
        Leader,
    }
}

enumerable! {
    /// When a client releases the lock.
    pub enum ReleaseTiming {
        /// When its write is confirmed.
        AfterWriteConfirmed,
        /// When it has sent its write, as inside a transaction that commits later.
        AfterWriteSent,
    }
}

impl WorkloadKind {
    /// Whether the work comes in periods. In each, a client tries the lock once and reads nothing.
    pub fn is_scheduled(self) -> bool {
        match self {
            WorkloadKind::Cron => true,
            WorkloadKind::Update | WorkloadKind::Leader => false,
        }
    }

    /// Whether this is leader election: a holder keeps the lock after a write, until it is stopped.
    pub fn is_leader(self) -> bool {
        match self {
            WorkloadKind::Leader => true,
            WorkloadKind::Update | WorkloadKind::Cron => false,
        }
    }

    /// Whether clients do their work again and again, so that a run lasts until its last fault.
    pub fn repeats(self) -> bool {
        self.is_scheduled() || self.is_leader()
    }
}

/// What clients do with the lock, with the options of that workload.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Workload {
    /// See [`WorkloadKind::Update`].
    Update {
        /// When a client releases the lock.
        release: ReleasePolicy,
        /// Whether a client begins again, up to twice, if it ends without a confirmed write.
        retries: bool,
    },
    /// See [`WorkloadKind::Cron`].
    Cron {
        /// The length of a period.
        every: Duration,
        /// When a client releases the lock.
        release: ReleasePolicy,
    },
    /// See [`WorkloadKind::Leader`].
    Leader {
        /// Whether a leader that has given up competes again.
        retries: bool,
    },
}

/// When a client releases the lock after its work.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ReleasePolicy {
    /// Whether it waits for the answer to its write.
    pub timing: ReleaseTiming,
    /// How long it keeps the lock at the least, if it gets to its write.
    pub min_hold: Duration,
}

impl Workload {
    /// Which workload it is, without its options.
    pub fn kind(self) -> WorkloadKind {
        match self {
            Workload::Update { .. } => WorkloadKind::Update,
            Workload::Cron { .. } => WorkloadKind::Cron,
            Workload::Leader { .. } => WorkloadKind::Leader,
        }
    }

    /// The length of a period, if the work is scheduled.
    pub fn period(self) -> Option<Duration> {
        match self {
            Workload::Cron { every, .. } => Some(every),
            Workload::Update { .. } | Workload::Leader { .. } => None,
        }
    }

    /// When a client releases the lock. `None`: it keeps it.
    pub fn release_policy(self) -> Option<ReleasePolicy> {
        match self {
            Workload::Update { release, .. } | Workload::Cron { release, .. } => Some(release),
            Workload::Leader { .. } => None,
        }
    }

    /// The minimum hold; zero if there is none.
    pub fn min_hold(self) -> Duration {
        self.release_policy().map_or(Duration::ZERO, |release| release.min_hold)
    }

    /// Returns the workload without a minimum hold.
    #[must_use]
    pub(crate) fn without_min_hold(mut self) -> Workload {
        if let Workload::Update { release, .. } | Workload::Cron { release, .. } = &mut self {
            release.min_hold = Duration::ZERO;
        }
        self
    }

    /// Whether a client releases the lock before its write is confirmed.
    pub fn releases_early(self) -> bool {
        self.release_policy().is_some_and(|release| release.timing == ReleaseTiming::AfterWriteSent)
    }

    /// Whether each client gets the lock once at the most, and has no write left when it is done.
    pub(super) fn is_single_tenure(self) -> bool {
        matches!(self, Workload::Update { retries: false, .. }) && !self.releases_early()
    }
}

/// The state of the workload in one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TaskState {
    Update(update::Updater),
    /// The period of its latest attempt.
    Cron(Option<Period>),
    Leader(leader::Candidate),
}

/// What a client does when it has nothing left at the lock service.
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

    /// The period of the client's latest attempt at a scheduled job.
    pub fn period(self) -> Option<Period> {
        match self {
            TaskState::Cron(period) => period,
            TaskState::Update(_) | TaskState::Leader(_) => None,
        }
    }

    /// The storage has taken a write or refused it. `None`: the client cannot tell.
    pub fn on_write_reply(&mut self, accepted: Option<bool>) {
        match self {
            TaskState::Update(updater) => updater.has_failed |= accepted != Some(true),
            TaskState::Cron(_) => {}
            TaskState::Leader(candidate) => candidate.count_write(accepted == Some(true)),
        }
    }

    /// The client gives up its present attempt.
    pub fn on_failure(&mut self) {
        match self {
            TaskState::Update(updater) => updater.has_failed = true,
            TaskState::Cron(_) => {}
            TaskState::Leader(candidate) => candidate.has_failed = true,
        }
    }

    /// A fault has begun or ended, so a leader has to show again that it is at work.
    pub fn on_fault(&mut self) {
        if let TaskState::Leader(candidate) = self {
            candidate.count_write(false);
        }
    }

    /// Whether a waiter that has lost its session queues again.
    pub fn should_requeue(self) -> bool {
        match self {
            TaskState::Update(updater) => updater.can_retry(),
            TaskState::Cron(_) => false,
            TaskState::Leader(_) => true,
        }
    }

    /// Decides what follows an attempt, in which the client has had the lock or not.
    pub fn end_attempt(&mut self, had_lock: bool) -> PostReleaseAction {
        let starts_over = match self {
            TaskState::Update(updater) => updater.end_attempt(),
            TaskState::Cron(_) => return PostReleaseAction::AwaitPeriod,
            TaskState::Leader(candidate) => candidate.end_attempt(had_lock),
        };
        if starts_over { PostReleaseAction::Retry } else { PostReleaseAction::Finish }
    }

    /// Whether it leads, and has written often enough since the last fault. Since then, its lock
    /// has to be renewed, or to be fresh.
    pub fn is_stable_leader(self, is_renewed: bool, is_fresh: bool) -> bool {
        matches!(self, TaskState::Leader(candidate) if candidate.is_stable_leader(is_renewed, is_fresh))
    }
}

/// The state of the workload in a whole run.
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
            Workload::Cron { .. } => WorkloadProgress::Cron(Schedule::default()),
            Workload::Leader { .. } => WorkloadProgress::Leader,
        }
    }

    /// The periods of a scheduled job.
    pub fn schedule(&self) -> Option<&Schedule> {
        if let WorkloadProgress::Cron(schedule) = self { Some(schedule) } else { None }
    }

    /// Whether the run has shown all that it can.
    pub fn is_finished(&self, run: &impl RunStatus) -> bool {
        match self {
            WorkloadProgress::Update => update::is_finished(run),
            WorkloadProgress::Cron(schedule) => schedule.is_finished(),
            WorkloadProgress::Leader => leader::is_finished(run),
        }
    }

    /// Why the run ends, if it ends now.
    pub fn ending(&self, run: &impl RunStatus) -> RunEndReason {
        match self {
            WorkloadProgress::Update => update::ending(run),
            WorkloadProgress::Cron(schedule) => schedule.ending(run),
            WorkloadProgress::Leader => leader::ending(run),
        }
    }
}
