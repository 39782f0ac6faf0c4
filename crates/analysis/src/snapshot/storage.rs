//! The file at one instant.

use locksim_model::event::{LockValue, Token, Version};
use locksim_model::{ClientId, Time};

use crate::Run;
use crate::run::{DecidingState, RejectedWrite};

/// What a write carries for storage to check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stamp {
    /// A fencing token.
    Token(Token),
    /// The version that its sender has read.
    Version(Version),
    /// The random value of its sender's lock.
    LockValue(LockValue),
}

/// The state of storage. A line is named by its writer, and lines are in alphabetical order.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StorageState {
    /// The lines of the file.
    pub lines: Vec<ClientId>,
    /// The lines that the file has had, and no longer has.
    pub lost_lines: Vec<ClientId>,
    /// The highest token or the version, if storage compares writes with one.
    pub memory: Option<DecidingState>,
    /// The latest rejected write, unless its sender has succeeded since.
    pub rejection: Option<RejectedWrite>,
}

impl StorageState {
    pub(super) fn of(run: &Run, at: Time) -> StorageState {
        let accepted = || run.accepted_writes.iter().filter(|accepted| accepted.at <= at);
        let lines = accepted().next_back().map(|latest| latest.authors.clone()).unwrap_or_default();
        let is_made_up_for = |rejected: &RejectedWrite| {
            accepted().any(|retry| {
                retry.write.client == rejected.write.client && retry.event > rejected.event
            })
        };
        let memory = run.storage_states().into_iter().find(|state| state.span.contains(at));
        StorageState {
            lost_lines: run.lost_writes(at),
            lines,
            memory: memory.map(|memory| memory.state),
            rejection: (run.rejected_writes.iter().copied())
                .rfind(|rejected| rejected.at <= at)
                .filter(|rejected| !is_made_up_for(rejected)),
        }
    }
}
