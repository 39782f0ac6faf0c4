//! The words on the card of storage.

use locksim_analysis::run::{DecidingState, RejectedWrite};
use locksim_analysis::snapshot::StorageState;
use locksim_model::event::RejectReason;
use locksim_model::{Setup, StorageCheck};

use super::Emphasis::{Quiet, Safe, Strong};
use super::{Phrase, Sheet};
use crate::text::{capitalize, receiver_name};

/// The card of storage.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StorageCard {
    /// Its role, which is its title unless the author names it.
    pub role: String,
    /// The highest token or the version, if storage remembers one.
    pub memory: Option<Phrase>,
    /// Which writes storage rejects, or why it has rejected one. It wraps to at most four lines.
    pub rule: Phrase,
    /// The file, or the inbox of a scheduled job.
    pub file: Sheet,
}

impl StorageCard {
    pub(super) fn of(storage: &StorageState, setup: &Setup) -> StorageCard {
        StorageCard {
            role: capitalize(receiver_name(setup.workload.kind())),
            memory: storage.memory.and_then(memory),
            rule: match storage.rejection {
                Some(rejected) => rejection(rejected),
                None => Quiet.of(rule(setup)),
            },
            file: Sheet::stored(storage, setup),
        }
    }
}

fn memory(state: DecidingState) -> Option<Phrase> {
    match state {
        DecidingState::NoToken => Some(Quiet.of("highest token: none")),
        DecidingState::HighestToken(token, _) => Some(Strong.of(format!("highest token: {token}"))),
        DecidingState::Version(version, _) => Some(Strong.of(format!("version: v{version}"))),
        DecidingState::NoKeys | DecidingState::Minority(..) | DecidingState::Majority(..) => None,
    }
}

fn rule(setup: &Setup) -> &'static str {
    let is_job = setup.workload.kind().is_scheduled();
    match setup.check {
        StorageCheck::IdempotencyKey if is_job => "takes one email for each job",
        StorageCheck::Unchecked if is_job => "accepts every email",
        StorageCheck::Unchecked | StorageCheck::IdempotencyKey => "accepts every write",
        StorageCheck::Fencing { validates_with_service: false, .. } => "rejects a lower token",
        StorageCheck::Fencing { .. } => "asks the lock service about each token",
        StorageCheck::Conditional => "rejects a copy of an older version",
        StorageCheck::LockValue => "wants the latest lock value that it has seen",
        StorageCheck::Transaction => "checks the lock at each commit",
    }
}

fn rejection(RejectedWrite { write, reason, .. }: RejectedWrite) -> Phrase {
    let reason = match (reason, write.token) {
        (RejectReason::StaleToken { highest }, Some(token)) => {
            format!("{token} is below {highest}")
        }
        (RejectReason::StaleToken { .. }, None) => "it has no token".into(),
        (RejectReason::VersionMismatch { .. }, _) => {
            format!("v{} is outdated", write.base_version)
        }
        (RejectReason::LockValueMismatch { .. }, _) => "outdated lock value".into(),
        (RejectReason::InvalidSequencer, _) => "its token is invalid".into(),
        (RejectReason::TransactionAborted, _) => "its lock is gone".into(),
        (RejectReason::Duplicate, _) => "it is a duplicate".into(),
    };
    let noun = if write.period.is_some() { "email" } else { "write" };
    Safe.of(format!("{}’s {noun} rejected:\n{reason}", write.client))
}
