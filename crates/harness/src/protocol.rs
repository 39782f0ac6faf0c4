//! The protocol between the harness and a built-in client's process: one JSON value per line.

use std::net::SocketAddr;
use std::time::Duration;

use locksim_model::ServiceKind;
use serde::{Deserialize, Serialize};

use crate::time::Timestamp;

/// A client's configuration, which the harness passes to the client process on the command line.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ClientConfig {
    /// The client implementation to use.
    pub service: ClientKind,
    /// The address of each lock server.
    pub servers: Vec<SocketAddr>,
    /// The address of the storage server.
    pub storage: SocketAddr,
    /// The name of the lock.
    pub lock: String,
    /// The lock value: a random string that identifies the client as the lock holder.
    pub value: String,
    /// The requested lease duration.
    pub lease: Duration,
    /// The duration of the work between the read and the write.
    pub work: Duration,
    /// Whether the client keeps renewing its lease while it works.
    pub renew: bool,
    /// Whether the client checks its lease immediately before it writes.
    pub check_lease: bool,
    /// Whether the client aborts its work as soon as it knows that its lease has expired.
    pub abort_on_expiry: bool,
    /// Whether the client sends its fencing token with reads.
    pub fence_reads: bool,
    /// The time to wait for a reply before retrying.
    pub request_timeout: Duration,
    /// The time to wait for each server's reply when there are several (Redlock).
    pub server_timeout: Duration,
    /// The amount subtracted from the lease to allow for clock drift.
    pub drift_allowance: Duration,
    /// The minimum delay before retrying a denied lock request.
    pub retry_delay: Duration,
    /// Whether the client releases the lock by deleting the Redis key without checking who owns it.
    pub naive_release: bool,
}

/// The built-in client implementations.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ClientKind {
    /// An etcd client that uses a lease and the lock API.
    Etcd,
    /// A ZooKeeper client that uses the standard lock recipe.
    ZooKeeper,
    /// A Redis client that sets a key on one server or, for Redlock, on a majority of the servers.
    Redis,
}

impl ClientKind {
    /// Returns the built-in client for a service, or `None` if there is none.
    pub fn of(service: ServiceKind) -> Option<ClientKind> {
        match service {
            ServiceKind::Etcd => Some(ClientKind::Etcd),
            ServiceKind::ZooKeeper => Some(ClientKind::ZooKeeper),
            ServiceKind::Redis | ServiceKind::Redlock => Some(ClientKind::Redis),
            ServiceKind::Chubby
            | ServiceKind::Kubernetes
            | ServiceKind::Postgres
            | ServiceKind::ShedLock
            | ServiceKind::Consul => None,
        }
    }
}

/// A timestamped event that a client reports to the harness.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ClientEvent {
    /// The time of the event.
    pub at: Timestamp,
    /// The event type and its data.
    pub kind: ClientEventKind,
}

/// The kinds of event that a client can report. After some of them, called [sync
/// points](Self::is_sync_point), the client waits until the harness tells it to continue.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum ClientEventKind {
    /// The client is connected and ready to request the lock.
    Ready,
    /// The client requested the lock, for the first time or after a denial.
    Requested,
    /// An attempt to acquire the lock failed.
    Denied {
        /// The number of servers that granted the lock.
        granted: u8,
        /// The number of servers that replied.
        replied: u8,
        /// The delay before the next attempt.
        retry_in: Duration,
    },
    /// The client acquired the lock.
    Acquired {
        /// The lease duration and fencing token that the service granted.
        grant: Grant,
        /// The local lease deadline.
        until: Timestamp,
    },
    /// The lease was renewed.
    Extended {
        /// The new local lease deadline.
        until: Timestamp,
    },
    /// The client learned from the service or its library that the lock is lost.
    LockLost,
    /// The client's library lost its connection to the service.
    Disconnected,
    /// The client's library reconnected.
    Reconnected,
    /// The client read the stored value and is about to start its work.
    Read {
        /// The version of the value.
        version: u64,
    },
    /// The client checked its lease.
    Checked {
        /// Whether the lease is still valid.
        valid: bool,
    },
    /// The client is about to send its write.
    AboutToWrite,
    /// The client is sending its write.
    WriteSent,
    /// The client received the reply to its write.
    WriteReplied {
        /// Whether storage accepted the write.
        accepted: bool,
    },
    /// The client aborted without writing.
    Aborted {
        /// The reason for the abort.
        reason: ClientAbortReason,
    },
    /// The client is releasing the lock.
    Releasing,
    /// The client is done.
    Finished,
}

/// The reason why a client aborted without writing.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum ClientAbortReason {
    /// The lease check before the write failed.
    LeaseCheckFailed,
    /// The lease expired or was reported lost during the work.
    LeaseLost,
    /// The library reported that it lost its connection to the service.
    Disconnected,
    /// The session expired while the client was waiting for the lock.
    SessionExpired,
}

/// The lease duration and fencing token that a client receives when it acquires the lock.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Grant {
    /// The granted lease duration, which may differ from the requested duration.
    pub lease: Duration,
    /// The fencing token, if the service has one.
    pub token: Option<u64>,
}

impl ClientEventKind {
    /// Returns whether the client stops after this event until the harness tells it to continue.
    /// This lets the harness inject a fault at an exact point in the client's job.
    pub fn is_sync_point(&self) -> bool {
        match self {
            ClientEventKind::Ready
            | ClientEventKind::Acquired { .. }
            | ClientEventKind::Read { .. }
            | ClientEventKind::Checked { .. }
            | ClientEventKind::AboutToWrite => true,
            ClientEventKind::Requested
            | ClientEventKind::Denied { .. }
            | ClientEventKind::Extended { .. }
            | ClientEventKind::LockLost
            | ClientEventKind::Disconnected
            | ClientEventKind::Reconnected
            | ClientEventKind::WriteSent
            | ClientEventKind::WriteReplied { .. }
            | ClientEventKind::Aborted { .. }
            | ClientEventKind::Releasing
            | ClientEventKind::Finished => false,
        }
    }
}
