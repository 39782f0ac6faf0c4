//! What events carry: writes, topics and reasons.

use serde::Serialize;

use crate::node::{ClientId, LockValue, Period, Token, Version};
use crate::time::Time;

/// A write as it arrives at the storage.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
pub struct Write {
    /// The client that sent it.
    pub client: ClientId,
    /// The token that came with it.
    pub token: Option<Token>,
    /// The random value under which the client holds the lock.
    pub value: Option<LockValue>,
    /// The version of the value that the client had read.
    pub base_version: Version,
    /// When it was sent.
    pub sent_at: Time,
    /// The period, if this is the e-mail of a scheduled job. An e-mail replaces nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub period: Option<Period>,
}

/// Why a client does not hold the lock any more.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum LockEndReason {
    /// It gave the lock back.
    Released,
    /// Its lease ran out.
    Expired,
    /// The service has forgotten it.
    StateLost,
    /// Somebody has killed its session, or forced the unlock.
    Revoked,
    /// Its connection was closed, or has timed out.
    Disconnected,
    /// A pool has lent the connection that has the lock to the next client that asked for it.
    ConnectionReused,
    /// Another client has deleted it along with its own.
    Deleted {
        /// The client that deleted it.
        by: ClientId,
    },
}

/// Why the storage does not take a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RejectReason {
    /// Its token is lower than the highest that the storage has seen, or there is none.
    StaleToken {
        /// The highest.
        highest: Token,
    },
    /// Chubby says that its sequencer is not valid any more.
    InvalidSequencer,
    /// Its sender has lost the lock, so its transaction cannot commit.
    TransactionAborted,
    /// The e-mail of its period has arrived before.
    Duplicate,
    /// It is based on another version than the one that is stored.
    VersionMismatch {
        /// The stored one.
        stored: Version,
    },
    /// Somebody has left another lock value at the storage.
    LockValueMismatch {
        /// That value.
        stored: Option<LockValue>,
    },
}

/// What a message is about. An answer is about the same as the question.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum MessageTopic {
    /// A client's request for the lock.
    Request,
    /// The news that it has the lock, or a server's key.
    Grant,
    /// More time for its lease.
    Renewal,
    /// That it gives the lock back.
    Release,
    /// Something that a lock server says without having been asked, or that a lease is over.
    Notification,
    /// The stored value.
    Read,
    /// The client's write.
    Write,
}

/// Why a client stops without having written, as far as it knows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum AbortReason {
    /// It looked at its lease before the write and found it over.
    LeaseCheckFailed,
    /// It noticed during its work that its lease is over, or was told.
    LockLost,
    /// It was told that it has lost touch with the service.
    SessionSuspended,
    /// Its session ended while it waited for the lock.
    SessionEnded,
    /// All its tries to get the lock have failed.
    AttemptsExhausted,
    /// It was the leader, and is not sure of its lock any more.
    SteppedDown,
    /// Its write, or the answer to it, is lost: it cannot tell whether its data is saved.
    StorageTimeout,
}

/// Why a client leaves out the job of a period.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SkipReason {
    /// It asked for the lock, and did not get it.
    LockDenied,
    /// The lock service did not answer in time, or only with an error.
    ServiceUnavailable,
    /// It is not done with an earlier period.
    Busy,
    /// Its library still counts the lock of an earlier period as taken.
    LockLeaked,
}

impl AbortReason {
    /// Whether the client was still waiting for the lock.
    pub fn was_waiting(self) -> bool {
        matches!(self, AbortReason::SessionEnded | AbortReason::AttemptsExhausted)
    }
}
