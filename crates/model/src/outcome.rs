//! The facts about a run.

use serde::{Serialize, Serializer};

use super::node::{ClientId, Period};
use super::time::{Duration, Time};

/// The facts about a run.
///
/// A write is *late* if its sender has no right to rely on the lock when it arrives, and does not
/// hold it according to the service either.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default, Serialize)]
pub struct Outcome {
    /// Who wrote the value that is stored in the end.
    #[serde(serialize_with = "serialize_stored")]
    pub stored: Option<ClientId>,
    /// How many writes the storage accepted.
    pub accepted: u32,
    /// How many it refused.
    pub rejected: u32,
    /// How many late writes it accepted.
    pub late_accepted: u32,
    /// How many late writes it refused.
    pub late_rejected: u32,
    /// How many late writes replaced the value of a later holder.
    pub overwritten: u32,
    /// How many accepted writes were based on an older value than the stored one.
    pub lost_updates: u32,
    /// How many writes were refused though they were not late.
    pub conflicts: u32,
    /// How many e-mails were accepted beyond the first of their period.
    pub duplicates: u32,
    /// How many such e-mails the receiver dropped.
    pub deduplicated: u32,
    /// How many writes were refused for an old token. Not all are late: client-go takes a lost lock
    /// again without telling its program.
    #[serde(skip)]
    pub fenced: u32,
    /// In how many periods nobody did the job.
    pub missed: u32,
    /// How many leaders gave up while the lock was still theirs.
    pub stepdowns: u32,
    /// The longest time in which a live client wanted to work and nobody did.
    #[serde(rename = "idle_us")]
    pub downtime: Duration,
    /// Why the run ended.
    pub ending: RunEndReason,
    /// For how long two or more clients believed that they hold the lock.
    #[serde(rename = "overlap_us")]
    pub belief_overlap: Duration,
    /// For how long two or more jobs or leaders were at work. Zero for single updates.
    #[serde(rename = "concurrent_us")]
    pub work_overlap: Duration,
    /// For how long two or more live clients were entitled to rely on the lock.
    #[serde(rename = "double_us")]
    pub lease_overlap: Duration,
    /// For how long the lock was held by a client that had died.
    #[serde(rename = "dead_us")]
    pub held_by_dead: Duration,
    /// How long each client that got the lock had waited for it, from its first question.
    #[serde(rename = "waits_us")]
    pub waits: Vec<(ClientId, Duration)>,
    /// Who waits for the lock for ever.
    pub waiting: Vec<ClientId>,
    /// Who gave up while it waited for the lock: it lost its session, or had no tries left.
    pub dropped: Vec<ClientId>,
    /// Who had got the lock and was not done when the run was cut short.
    pub unfinished: Vec<ClientId>,
    /// Whether the storage's check ruled a lost update out, whatever the timing.
    #[serde(skip)]
    pub is_protected: bool,
}

/// When the storage's check rules a lost update out, or a duplicate of a scheduled job.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum StorageGuarantee {
    /// Never. Tokens on writes alone let a late write in before the next holder has written.
    #[default]
    None,
    /// As long as the service gives no token to two clients.
    WithUniqueTokens,
    /// With any faults.
    Always,
}

fn serialize_stored<S: Serializer>(stored: &Option<ClientId>, to: S) -> Result<S::Ok, S::Error> {
    match stored {
        Some(client) => to.collect_str(&format_args!("from {client}")),
        None => to.serialize_str("empty"),
    }
}

impl Outcome {
    /// Whether a live client never got the lock, or nobody wrote.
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

/// How a run ended.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct RunEnd {
    /// The time of its last step.
    pub at: Time,
    /// What has ended it.
    pub ending: RunEndReason,
    /// Whether the workload [repeats](super::WorkloadKind::repeats).
    pub repeats: bool,
    /// The first period of a scheduled job that is not decided.
    pub first_undecided_period: Option<Period>,
    /// Who waits for the lock for ever.
    pub waiting: Vec<ClientId>,
    /// What the storage's check guaranteed.
    pub guarantee: StorageGuarantee,
    /// Who had got the lock and was not done.
    pub unfinished: Vec<ClientId>,
}

/// Why a run ended.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum RunEndReason {
    /// The workload is done, or it would only repeat itself.
    #[default]
    Complete,
    /// Work is left, and nothing that is pending lets anybody do it.
    Deadlock,
    /// The run reached its limit of steps or of time. The rest is not known.
    #[serde(rename = "cut-short")]
    Truncated,
}
