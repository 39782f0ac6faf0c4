//! What the simulation knows about why something happens, or fails to happen.
//!
//! A fact goes to the observer and never into the state of the world, so it cannot change a run. The
//! world does not know which fault an effect belongs to. A [`Trace`](crate::Trace) resolves that in
//! its [`Causes`](crate::causes::Causes).

use serde::Serialize;

use crate::activity::Activity;
use crate::fault::{OutageMode, Route};
use crate::node::{Attempt, ClientId, Generation, ProcessId, ServerId};
use crate::time::{Duration, Time};

/// A fact that is not an event of its own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Fact {
    /// The fault that has just started has had all of its immediate effects.
    FaultApplied,
    /// An effect keeps a message from being handled as usual.
    MessageFailed(MessageHeader, MessageFate, Effect),
    /// TCP will send a message again that the partition that has just healed had dropped.
    MessageRetransmitted(MessageHeader),
    /// The current outage, or the one that has just ended, leaves a connection with this effect.
    ConnectionBroken(Effect),
    /// A server starts to time a client's lease.
    LeaseBegan(Lease),
    /// A server's key, which belongs to this process, now expires at this time.
    KeyExpiryScheduled(ServerId, ProcessId, Time),
    /// A client that times the holder's lease first sees its latest renewal.
    LeaseObserved(ClientId),
    /// The lock that ends next has expired by this client's clock.
    ExpiryClaimed(ClientId),
    /// The lock that ends next has reached the new primary, but its latest renewals have not.
    ReplicaOutdated,
    /// The new primary lacks the latest renewals, so the lock now expires at this time.
    LeaseRolledBack(Time),
    /// The lock that ends next belongs to a connection that this effect has kept silent for too long.
    KeepaliveTimedOut(Effect),
    /// The lock that ends next belongs to a host that this effect has kept unreachable for too long.
    NodeCheckFailed(Effect),
    /// A holder's library stops retrying its renewal or its watch, and assumes that the lock is lost.
    RenewalAbandoned(ClientId, AbandonReason),
    /// The service denies a holder's renewal, but its library retries instead of reporting the loss.
    DenialIgnored(ClientId),
    /// This client sends its release again.
    ReleaseRetried(ClientId),
    /// Storage serves this client's read.
    ReadServed(ClientId),
    /// This client's request for the lock reaches a server, outside an outage.
    RequestArrived(ClientId),
    /// What a client does from now on, and the effect that makes it do so, if any.
    Activity(ClientId, Activity, Option<Effect>),
}

/// A condition that one or more faults have brought about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Effect {
    /// A client is paused.
    Pause(ClientId),
    /// A client's work hangs.
    Hang(ClientId),
    /// A client has crashed or has been shut down.
    Exit(ClientId),
    /// A client's release has failed in its own process.
    Leak(ClientId),
    /// A client cannot reach one server, or any if `None`.
    Partition(ClientId, Option<ServerId>),
    /// A client's next message on a route is delayed by this much, or dropped if `None`.
    NextMessage(ClientId, Route, Option<Duration>),
    /// A client's messages queue behind a delayed one.
    Backlog(ClientId),
    /// A client's connection is silent after a lost message or an outage.
    Silence(ClientId),
    /// A client waits for its next attempt to reconnect, although the outage is over.
    Reconnection(ClientId),
    /// The service is unavailable.
    Outage(OutageMode),
    /// The service has no leader.
    Election,
    /// A replica has replaced the primary, which has broken all connections.
    Promotion,
    /// A client is connected to an old primary.
    OldPrimary(ClientId),
    /// A server has crashed.
    ServerDown(ServerId),
}

/// What identifies a message to or from a client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MessageHeader {
    /// The client at one end.
    pub client: ClientId,
    /// The client's current attempt.
    pub attempt: Attempt,
    /// The direction, and the other end.
    pub route: Route,
    /// The topic.
    pub topic: MessageTopic,
}

/// The topic of a message. A reply generally has the same topic as its request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum MessageTopic {
    /// A client's request for the lock.
    Request,
    /// A reply that grants the lock. In Redlock, each server sends its own.
    Grant,
    /// A lease renewal.
    Renewal,
    /// A release of the lock.
    Release,
    /// An unsolicited message from a lock server, or a reply that reports an expired lease or an
    /// error.
    Notification,
    /// A read of the stored value.
    Read,
    /// A client's write.
    Write,
}

/// What becomes of a message that is not handled as usual.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MessageFate {
    /// It is due, but its sender is paused.
    Unsent,
    /// It is handled late.
    Delayed,
    /// The network drops it.
    Dropped,
    /// The client has no connection to carry it.
    Disconnected,
    /// A partition has dropped it, and TCP sends it again at its next attempt.
    Retransmitted,
    /// It reaches a server that does not respond.
    Unanswered,
    /// It reaches a server that returns an error or closes the connection.
    Refused,
    /// It reaches only an old primary.
    Misdirected,
}

/// One lease period, as a server times it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Lease {
    /// The owner of the session, key or record.
    pub client: ClientId,
    /// Which of its processes that is.
    pub generation: Generation,
    /// The server that stores it.
    pub server: ServerId,
    /// When the period begins.
    pub from: Time,
    /// What begins the period.
    pub origin: LeaseOrigin,
}

impl Lease {
    /// Returns the process that owns the lease.
    pub fn owner(&self) -> ProcessId {
        ProcessId { client: self.client, generation: self.generation }
    }
}

/// What begins a lease period.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeaseOrigin {
    /// A request for the lock.
    Request,
    /// A renewal that was sent at this time.
    Renewal(Time),
    /// The service, which restarts all leases when it has a leader again.
    Restart,
}

/// The reason why a library stops retrying a renewal.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AbandonReason {
    /// The renewal deadline has passed.
    Deadline,
    /// The holder's watch of the lock keeps failing.
    Errors,
    /// The library was about to try again, but the lease has expired by the client's clock.
    Expiry,
}
