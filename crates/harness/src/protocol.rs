//! What the harness and a client's process say to each other: one JSON value on a line.

use std::net::SocketAddr;
use std::time::Duration;

use locksim_model::ServiceKind;
use serde::{Deserialize, Serialize};

use crate::time::Timestamp;

/// What a client has to do, given to its process on the command line.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ClientConfig {
    /// Which lock service it uses.
    pub service: ClientKind,
    /// The address by which it reaches each of the lock servers.
    pub servers: Vec<SocketAddr>,
    /// The address by which it reaches the storage.
    pub storage: SocketAddr,
    /// The name of the lock.
    pub lock: String,
    /// The random value under which it holds the lock, where the service has such values.
    pub value: String,
    /// The lease that it asks for.
    pub lease: Duration,
    /// How long it works between reading and writing.
    pub work: Duration,
    /// Whether its heartbeats go on while it works.
    pub renew: bool,
    /// Whether it looks at its lease right before it writes.
    pub check_lease: bool,
    /// Whether it stops working as soon as it knows that its lease is over.
    pub abort_on_expiry: bool,
    /// Whether its token goes along when it reads.
    pub fence_reads: bool,
    /// How long it waits for an answer before it asks again.
    pub request_timeout: Duration,
    /// How long it waits for each server of several.
    pub server_timeout: Duration,
    /// What it takes off its lease for clocks that run at different rates.
    pub drift_allowance: Duration,
    /// How long it waits at the least before it asks again for a lock that is taken.
    pub retry_delay: Duration,
    /// Whether it deletes the lock's key without looking whose it is.
    pub naive_release: bool,
}

/// The kinds of clients.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ClientKind {
    /// Leases and the lock of etcd.
    Etcd,
    /// A session and the lock recipe of ZooKeeper.
    ZooKeeper,
    /// A key on one server of Redis, or on a majority of several.
    Redis,
}

impl ClientKind {
    /// The kind of client for a service; none if the harness has no client of its own for it.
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

/// What a client says, and when it happened.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ClientEvent {
    /// When it happened.
    pub at: Timestamp,
    /// What happened.
    pub kind: ClientEventKind,
}

/// What happened to a client.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum ClientEventKind {
    /// It is connected, and asks when it is told to.
    Ready,
    /// It asks for the lock, for the first time or after a refusal.
    Requested,
    /// A try has failed.
    Denied {
        /// How many servers said yes.
        granted: u8,
        /// How many servers answered at all.
        replied: u8,
        /// The delay before the next try.
        retry_in: Duration,
    },
    /// It has the lock. It goes on when it is told to.
    Acquired {
        /// The lease and the token that come with the lock.
        grant: Grant,
        /// Until when it may rely on the lock.
        until: Timestamp,
    },
    /// Its lease was renewed.
    Extended {
        /// Until when it may rely on the lock now.
        until: Timestamp,
    },
    /// It was told, or its library found out, that the lock is lost.
    LockLost,
    /// Its library has lost touch with the service.
    Disconnected,
    /// It is in touch again.
    Reconnected,
    /// It has read the stored value. It begins its work when it is told to.
    Read {
        /// The version of what it read.
        version: u64,
    },
    /// It has looked at its lease. It goes on when it is told to.
    Checked {
        /// Whether it is still valid.
        valid: bool,
    },
    /// It is about to send its write, which it does when it is told to.
    AboutToWrite,
    /// It sends its write.
    WriteSent,
    /// It knows what became of its write.
    WriteReplied {
        /// Whether the storage took it.
        accepted: bool,
    },
    /// It stops without having written.
    Aborted {
        /// What made it stop.
        reason: ClientAbortReason,
    },
    /// It gives the lock back.
    Releasing,
    /// It is done.
    Finished,
}

/// Why a client stops without having written.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum ClientAbortReason {
    /// It looked at its lease before the write and found it over.
    LeaseCheckFailed,
    /// It noticed during its work that its lease is over, or was told.
    LeaseLost,
    /// It was told that it has lost touch with the service.
    Disconnected,
    /// Its session ended while it waited for the lock.
    SessionExpired,
}

/// The lease and the token with which a client holds a lock.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Grant {
    /// The lease, which may be another than was asked for.
    pub lease: Duration,
    /// The fencing token, if the service has one.
    pub token: Option<u64>,
}

impl ClientEventKind {
    /// Whether the client waits until the harness lets it go on. Faults may begin at these points.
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
