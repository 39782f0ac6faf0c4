//! Event payloads: writes, message topics and reasons.

use serde::Serialize;

use crate::node::{ClientId, Generation, LockValue, Period, ProcessId, Token, Version};
use crate::time::Time;
use crate::workload::WorkloadKind;

/// A write as received by storage.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
pub struct Write {
    /// The client that sent the write.
    pub client: ClientId,
    /// Which of the client's processes sent the write.
    #[serde(skip)]
    pub generation: Generation,
    /// The workload that the write belongs to. All writes of a client in a single update make the
    /// same change.
    #[serde(skip)]
    pub workload: WorkloadKind,
    /// The fencing token attached to the write.
    pub token: Option<Token>,
    /// The random value that identifies the client as the holder.
    pub value: Option<LockValue>,
    /// The version that the client read.
    pub base_version: Version,
    /// The time at which the write was sent.
    pub sent_at: Time,
    /// The job period, if this write is an email sent by a scheduled job. Unlike other writes, an
    /// email does not overwrite anything.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub period: Option<Period>,
}

impl Write {
    /// Returns the process that sent the write.
    pub fn sender(&self) -> ProcessId {
        ProcessId { client: self.client, generation: self.generation }
    }
}

/// The reason that a client no longer holds the lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum LockEndReason {
    /// The client released the lock.
    Released,
    /// The lease expired.
    Expired,
    /// The service lost its record of the lock.
    StateLost,
    /// The session was revoked, or the lock was forcibly released.
    Revoked,
    /// The connection was closed or timed out.
    Disconnected,
    /// The client's host failed a health check on which its session depends.
    NodeFailed,
    /// A pool handed the connection that holds the lock to the next client.
    ConnectionReused,
    /// Another client deleted the lock key while trying to release its own lock.
    Deleted {
        /// The client that deleted the lock key.
        by: ClientId,
    },
}

/// The reason that storage rejects a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RejectReason {
    /// The token is missing, or lower than the highest one that storage has seen.
    StaleToken {
        /// The highest token seen.
        highest: Token,
    },
    /// Chubby reports that the sequencer is no longer valid.
    InvalidSequencer,
    /// The sender has lost the lock, so its transaction cannot commit.
    TransactionAborted,
    /// Storage has already accepted an email for the same job period.
    Duplicate,
    /// The write is based on a version other than the stored one.
    VersionMismatch {
        /// The stored version.
        stored: Version,
    },
    /// Another client has since stored a different lock value.
    LockValueMismatch {
        /// The stored lock value.
        stored: Option<LockValue>,
    },
}

/// The reason that a client aborts without a confirmed write.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum AbortReason {
    /// The client checked its lease before writing and found it expired.
    LeaseCheckFailed,
    /// The client noticed, or was notified, during its work that its lease had expired.
    LockLost,
    /// The client's library reported that it is disconnected from the service.
    SessionSuspended,
    /// The client's session ended while it was waiting for the lock.
    SessionEnded,
    /// Every attempt to acquire the lock failed, and the client has no attempts or time left.
    AttemptsExhausted,
    /// One of the client's requests failed while it was waiting for the lock.
    RequestFailed,
    /// The client was the leader and could no longer confirm that it holds the lock.
    SteppedDown,
    /// The write or its reply was dropped, so the client cannot tell whether the write succeeded.
    StorageTimeout,
}

/// The reason that a client skips one run of the scheduled job.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SkipReason {
    /// The client's lock request was denied.
    LockDenied,
    /// The lock service timed out or returned an error.
    ServiceUnavailable,
    /// The client's previous run of the job has not finished.
    Busy,
    /// The client's library believes that it still holds the lock from an earlier run of the job.
    LockLeaked,
    /// The client's fixed delay does not elapse in this job period, so no run is expected in it.
    FixedDelay,
}

impl AbortReason {
    /// Returns whether the client was still waiting for the lock when it aborted.
    pub fn was_waiting(self) -> bool {
        matches!(
            self,
            AbortReason::SessionEnded | AbortReason::AttemptsExhausted | AbortReason::RequestFailed
        )
    }
}

/// The reason that a write has to wait for the lock service.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum WriteBlockReason {
    /// The service is not available to validate the write.
    Outage,
    /// The write is in the lock's transaction, and its client is partitioned from the database.
    Partition,
}

/// The reason that a client still cannot reach the service when an outage is over.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DisconnectionCause {
    /// Its attempts to reconnect have failed, and it waits before the next one.
    Backoff,
    /// It still uses a connection on which nothing arrives.
    Silence,
}
