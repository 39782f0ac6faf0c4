//! The measured results of a run.

use serde::{Serialize, Serializer};

use super::node::{ClientId, Period};
use super::time::{Duration, Time};

/// The measured results of a run.
///
/// A write is *late* if, when it arrives, its sender neither has a valid local lease nor holds the
/// lock according to the service.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default, Serialize)]
pub struct Outcome {
    /// The client that wrote the final stored value.
    #[serde(serialize_with = "serialize_stored")]
    pub stored: Option<ClientId>,
    /// The number of accepted writes.
    pub accepted: u32,
    /// The number of rejected writes.
    pub rejected: u32,
    /// The number of late writes that were accepted.
    pub late_accepted: u32,
    /// The number of late writes that were rejected.
    pub late_rejected: u32,
    /// The number of late writes that overwrote a later holder's value.
    pub overwritten: u32,
    /// The number of accepted writes that were based on a stale version.
    pub lost_updates: u32,
    /// The number of rejected writes that were not late.
    pub conflicts: u32,
    /// The number of duplicate emails that were accepted. The first email in each job period is not
    /// a duplicate.
    pub duplicates: u32,
    /// The number of duplicate emails that the receiver dropped.
    pub deduplicated: u32,
    /// The number of writes that were rejected because of a stale fencing token. Such a write is
    /// not always late, because client-go can reacquire a lost lock without notifying the
    /// application.
    #[serde(skip)]
    pub fenced: u32,
    /// The number of job periods in which no client completed the job.
    pub missed: u32,
    /// The number of times that a leader stepped down while it still held the lock.
    pub stepdowns: u32,
    /// The longest interval in which a live client wanted to work but none was working.
    #[serde(rename = "idle_us")]
    pub downtime: Duration,
    /// The reason that the run ended.
    pub ending: RunEndReason,
    /// The total time during which two or more clients believed that they held the lock.
    #[serde(rename = "overlap_us")]
    pub belief_overlap: Duration,
    /// The total time during which two or more jobs or leaders were working. Zero for the update
    /// workload.
    #[serde(rename = "concurrent_us")]
    pub work_overlap: Duration,
    /// The total time during which two or more live clients had a valid local lease.
    #[serde(rename = "double_us")]
    pub lease_overlap: Duration,
    /// The total time during which the lock was held by a client that had crashed or shut down.
    #[serde(rename = "dead_us")]
    pub held_by_dead: Duration,
    /// For each client that acquired the lock, the time from its first request until it acquired
    /// the lock.
    #[serde(rename = "waits_us")]
    pub waits: Vec<(ClientId, Duration)>,
    /// The clients that wait for the lock forever.
    pub waiting: Vec<ClientId>,
    /// The clients that aborted while waiting, because they lost their session or ran out of
    /// attempts.
    pub dropped: Vec<ClientId>,
    /// The clients that had acquired the lock but not finished when the run ended.
    pub unfinished: Vec<ClientId>,
    /// Whether the storage check ruled out a lost update, regardless of timing.
    #[serde(skip)]
    pub is_protected: bool,
}

/// The conditions under which the storage check rules out lost updates or duplicate jobs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum StorageGuarantee {
    /// No guarantee. For example, if only writes carry a fencing token, storage accepts a late
    /// write until the next holder has written.
    #[default]
    None,
    /// Guaranteed as long as the service never issues the same token to two clients.
    WithUniqueTokens,
    /// Guaranteed under any faults.
    Always,
}

fn serialize_stored<S: Serializer>(
    stored: &Option<ClientId>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    match stored {
        Some(client) => serializer.collect_str(&format_args!("from {client}")),
        None => serializer.serialize_str("empty"),
    }
}

impl Outcome {
    /// Returns whether a live client never acquired the lock, or no write was accepted.
    pub fn is_stuck(&self) -> bool {
        match self.ending {
            RunEndReason::Complete => {
                !self.waiting.is_empty()
                    || !self.dropped.is_empty()
                    || self.accepted + self.missed == 0
            }
            RunEndReason::Deadlock => true,
            RunEndReason::Truncated => false,
        }
    }
}

/// The state in which a run ended.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct RunEnd {
    /// The time of the last step.
    pub at: Time,
    /// The reason that the run ended.
    pub ending: RunEndReason,
    /// Whether the workload [repeats](super::WorkloadKind::repeats).
    pub repeats: bool,
    /// The first job period in which the job may still complete.
    pub first_undecided_period: Option<Period>,
    /// The clients that wait for the lock forever.
    pub waiting: Vec<ClientId>,
    /// The guarantee that the storage check provided.
    pub guarantee: StorageGuarantee,
    /// The clients that had acquired the lock but not finished.
    pub unfinished: Vec<ClientId>,
}

/// The reason that a run ended.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum RunEndReason {
    /// The workload finished or reached a steady state.
    #[default]
    Complete,
    /// Work remains, but no pending event can unblock it.
    Deadlock,
    /// The run reached its step or time limit before it finished, its periods do not show how it
    /// ends, or its setup is invalid.
    #[serde(rename = "cut-short")]
    Truncated,
}
