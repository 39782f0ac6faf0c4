//! The events of a run, as plain data. Other crates turn them into text.

mod details;

pub use details::{
    AbortReason, DisconnectionCause, LockEndReason, RejectReason, SkipReason, Write,
    WriteBlockReason,
};
use serde::Serialize;

use super::clock::Ppm;
use super::fact::Fact;
pub use super::fact::MessageTopic;
use super::fault::{ClockDirection, OutageMode, Route};
pub use super::node::{Attempt, LockValue, Node, Period, Token, Version};
use super::node::{ClientId, Generation, ProcessId, ServerId};
use super::time::{Duration, Time};

/// An event in a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Event {
    /// The time of the event.
    pub at: Time,
    /// The node that acted or was affected.
    pub actor: Node,
    /// The attempt number of the client that acted or, for a storage event, of the client that sent
    /// the write. `None` for lock server events.
    pub attempt: Option<Attempt>,
    /// Which process of a client the event concerns: that of the actor, of the sender of a write,
    /// or of the `client` that a server's event names. The last two may have been replaced since.
    pub generation: Generation,
    /// The kind of event, with its details.
    pub kind: EventKind,
}

impl Event {
    /// Returns the actor if it is a client.
    pub fn client(&self) -> Option<ClientId> {
        match self.actor {
            Node::Client(client) => Some(client),
            Node::Server(_) | Node::Storage => None,
        }
    }

    /// Returns the process of `client`, which must be the client that the event concerns.
    pub fn process_of(&self, client: ClientId) -> ProcessId {
        ProcessId { client, generation: self.generation }
    }
}

/// The kind of an [`Event`]. The actor is a client unless the variant names another node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case", rename_all_fields = "snake_case")]
pub enum EventKind {
    /// A client requests the lock. Emitted again for each retry.
    LockRequested,
    /// A client fails to acquire the lock and will retry after `retry_in`.
    AcquireFailed {
        /// The number of servers that granted the request.
        grants: u8,
        /// The number of servers that replied.
        replies: u8,
        /// The delay before the next attempt.
        retry_in: Duration,
    },
    /// A client learns that it has acquired the lock. From now on it believes that it holds the
    /// lock, and its local lease begins.
    Acquired {
        /// The fencing token issued with the lock.
        token: Option<Token>,
        /// The random value that identifies the client as the holder.
        value: Option<LockValue>,
        /// The local lease deadline: the client may rely on the lock until this time.
        until: Time,
    },
    /// A client learns that its lease was renewed, which extends its local lease.
    Renewed {
        /// The new local lease deadline.
        until: Time,
    },
    /// A client's local lease expires. The client does not necessarily notice.
    LocalLeaseExpired,
    /// A client's library detects that the lock is lost.
    LossDetected {
        /// Whether the application handles the notification. If not, it still believes that it
        /// holds the lock.
        handled: bool,
        /// Whether the library inferred the loss from a timeout instead of being told by the
        /// service.
        assumed: bool,
    },
    /// A client's library reports that it is disconnected from the service, so the state of its
    /// session is unknown.
    SessionSuspended,
    /// A client's library reports that it has reconnected to the service.
    SessionResumed,
    /// A client reads the stored value and starts its work.
    Read {
        /// The client that wrote the value, or `None` if storage is empty.
        value: Option<ClientId>,
        /// The version of the value.
        version: Version,
    },
    /// A client's process is paused.
    Paused {
        /// The duration of the pause.
        duration: Duration,
    },
    /// A client resumes after a pause.
    Resumed,
    /// A client crashes.
    Crashed,
    /// A client starts a new process after a crash or a shutdown. This is the first event of that
    /// process, and of a new attempt.
    Restarted,
    /// A client checks its lease against its own clock. If the check fails, the client no longer
    /// believes that it holds the lock.
    LeaseChecked {
        /// Whether the local lease is still valid.
        valid: bool,
    },
    /// A client sends its write.
    WriteSent {
        /// The fencing token attached to the write.
        token: Option<Token>,
        /// The version that the client read.
        base_version: Version,
    },
    /// A client receives the reply to its write.
    WriteReplyReceived {
        /// Whether storage accepted the write.
        accepted: bool,
    },
    /// A client aborts without a confirmed write.
    Aborted {
        /// The cause of the abort.
        reason: AbortReason,
    },
    /// A client releases the lock and stops relying on it. Its local lease ends.
    Releasing,
    /// A client has cleaned up after a failed attempt and will retry shortly.
    Retrying,
    /// The simulation skips a client's polling, because the lock cannot become free yet.
    PollingSkipped {
        /// The time at which polling is simulated again.
        until: Time,
    },
    /// A new job period begins, in which the scheduled job should send exactly one email. The actor
    /// is storage.
    PeriodBegan {
        /// The job period that begins.
        period: Period,
    },
    /// A client's job timer fires, and a new attempt begins.
    JobDue {
        /// The job period that the timer belongs to.
        period: Period,
    },
    /// A client skips one run of the scheduled job.
    JobSkipped {
        /// The job period of the skipped run.
        period: Period,
        /// The reason for skipping the job.
        reason: SkipReason,
    },
    /// A client has finished its work, but keeps the lock until its minimum hold time has elapsed.
    ReleaseDeferred {
        /// The time at which the minimum hold ends.
        until: Time,
    },
    /// A client's work hangs while its library keeps running.
    Hung,
    /// A client's work continues after a hang.
    HangEnded,
    /// A client shuts down gracefully.
    ShutDown {
        /// Whether the client releases its lock on shutdown.
        releases: bool,
    },
    /// A client's release fails and is not retried.
    ReleaseFailed {
        /// Whether the library keeps renewing the lock or keeps its connection open.
        keeps_lock: bool,
    },
    /// The service becomes unavailable.
    OutageBegan {
        /// The effect of the outage on requests and locks.
        mode: OutageMode,
    },
    /// The service becomes available again.
    OutageEnded,
    /// An outage has just ended, but a client still has no working connection.
    StillDisconnected {
        /// Why it has none.
        cause: DisconnectionCause,
        /// When it is due to have one, or [`Time::NEVER`].
        until: Time,
    },
    /// A client that was [still disconnected](Self::StillDisconnected) has a new connection.
    Reconnected,
    /// A client finishes its workload.
    Finished,
    /// A server adds a client to the wait queue.
    Queued {
        /// The waiting client.
        client: ClientId,
        /// The client's fencing token, if the service issues one before it grants the lock.
        token: Option<Token>,
    },
    /// The service grants the lock to a client, which may not know it yet.
    Granted {
        /// The new holder.
        client: ClientId,
        /// The holder's fencing token.
        token: Option<Token>,
    },
    /// The service lets a client's new process continue the tenure of its predecessor, because both
    /// have the same identity.
    LockInherited {
        /// The holder.
        client: ClientId,
    },
    /// The service no longer considers a client the holder.
    LockEnded {
        /// The previous holder.
        client: ClientId,
        /// The reason that the client no longer holds the lock.
        reason: LockEndReason,
    },
    /// The service starts a lock-delay: it grants the lock to no one because the last holder
    /// failed.
    LockDelayBegan {
        /// The end of the lock-delay.
        until: Time,
    },
    /// The service removes a waiter whose session has ended.
    WaiterRemoved {
        /// The removed waiter.
        client: ClientId,
        /// The reason that its session ended.
        reason: LockEndReason,
    },
    /// A server receives a release from a client that does not hold the lock on that server.
    NothingToRelease {
        /// The client that sent the release.
        client: ClientId,
    },
    /// The service handles an unlock request, but the lock stays held by a pooled connection.
    UnlockIneffective {
        /// The client that sent the unlock.
        client: ClientId,
        /// Whether the unlock ran on a different connection. If not, the lock was acquired
        /// reentrantly.
        wrong_connection: bool,
    },
    /// A client renews another client's lock key because it mistakes the key for its own. The actor
    /// is a server.
    RenewedByOther {
        /// The client that owns the lock key.
        client: ClientId,
        /// The client that renewed the lock key.
        by: ClientId,
    },
    /// One server of a multi-server lock (Redlock) sets the lock key to a client's value.
    KeySet {
        /// The client that owns the lock key.
        client: ClientId,
        /// The stored lock value.
        value: LockValue,
    },
    /// One server of a multi-server lock (Redlock) removes the lock key.
    KeyRemoved {
        /// The client that owned the lock key.
        client: ClientId,
        /// The reason for the removal.
        reason: LockEndReason,
    },
    /// A server's clock jumps forward.
    ServerClockJumped {
        /// The size of the jump.
        by: Duration,
    },
    /// A server's clock starts to run fast until it has gained `by`.
    ServerClockSlewed {
        /// The total adjustment.
        by: Duration,
        /// The slew rate.
        #[serde(rename = "ppm")]
        rate: Ppm,
    },
    /// A client's clock is stepped or slewed.
    ClientClockChanged {
        /// The direction of the adjustment.
        direction: ClockDirection,
        /// The total adjustment.
        by: Duration,
        /// The slew rate, or `None` if the clock jumps.
        #[serde(rename = "ppm")]
        rate: Option<Ppm>,
    },
    /// The service loses its leader and stops responding.
    LeaderLost,
    /// The service elects a new leader, which resumes serving and extends every session.
    LeaderElected,
    /// The service promotes a replica to primary.
    ReplicaPromoted {
        /// The replication lag. More recent changes are lost.
        lag: Duration,
    },
    /// A split brain begins in the service: the old primary stays up after a failover, and one
    /// client remains connected to it.
    SplitBrainBegan {
        /// The client that remains connected to the old primary.
        client: ClientId,
        /// The duration of the split, or `None` if it lasts until the run ends.
        duration: Option<Duration>,
    },
    /// The service's old primary goes away, and its client switches to the new primary.
    SplitBrainEnded {
        /// The client that was connected to the old primary.
        client: ClientId,
    },
    /// The service's newly promoted replica restores a lock that was already released or had
    /// otherwise ended.
    StaleLockRestored {
        /// The former holder.
        client: ClientId,
    },
    /// A server crashes and loses its state.
    ServerDown {
        /// The time until the server restarts, or `None` if it never does.
        downtime: Option<Duration>,
    },
    /// A server restarts with empty state.
    ServerUp,
    /// A client is partitioned from one server or from all of them.
    Partitioned {
        /// The unreachable server, or `None` for all servers.
        server: Option<ServerId>,
        /// The duration of the partition, or `None` if it lasts until the run ends.
        duration: Option<Duration>,
    },
    /// A client's partition heals.
    PartitionHealed {
        /// The server that is reachable again, or `None` for all servers.
        server: Option<ServerId>,
    },
    /// A message to or from a client is delayed or dropped. A delayed write does not produce this
    /// event, because the write carries its send time.
    MessageDelayed {
        /// The route of the message.
        route: Route,
        /// The topic of the message.
        topic: MessageTopic,
        /// The delay, or `None` if the message is dropped.
        by: Option<Duration>,
    },
    /// A write that needs the lock service has to wait for it.
    WriteBlocked {
        /// The client that sent the write.
        client: ClientId,
        /// What keeps the write from the service.
        reason: WriteBlockReason,
    },
    /// Storage accepts a write.
    WriteAccepted {
        /// The accepted write.
        write: Write,
        /// The new version of the stored value.
        version: Version,
    },
    /// Storage rejects a write.
    WriteRejected {
        /// The rejected write.
        write: Write,
        /// The reason for the rejection.
        reason: RejectReason,
    },
}

impl EventKind {
    /// Returns whether the acting client starts a new attempt.
    pub fn begins_attempt(&self) -> bool {
        matches!(self, EventKind::Retrying | EventKind::JobDue { .. } | EventKind::Restarted)
    }

    /// Returns whether the acting client stops believing that it holds the lock.
    pub fn ends_belief(&self) -> bool {
        matches!(
            self,
            EventKind::LossDetected { handled: true, .. }
                | EventKind::LeaseChecked { valid: false }
                | EventKind::Aborted { .. }
                | EventKind::Releasing
                | EventKind::ReleaseDeferred { .. }
                | EventKind::ShutDown { .. }
                | EventKind::Crashed
        )
    }

    /// Returns the client that remains connected to the old primary if this event starts a split
    /// brain, and `None` otherwise.
    pub fn client_on_old_primary(&self) -> Option<ClientId> {
        match self {
            EventKind::SplitBrainBegan { client, .. } => Some(*client),
            _ => None,
        }
    }

    /// Returns whether this event ends the acting client's local lease. A crash ends it too, and so
    /// does a retry, because a leader can return to standby without releasing the lock.
    pub(crate) fn ends_local_lease(&self) -> bool {
        matches!(
            self,
            EventKind::LocalLeaseExpired
                | EventKind::Retrying
                | EventKind::Releasing
                | EventKind::ReleaseDeferred { .. }
                | EventKind::Crashed
                | EventKind::Restarted
                | EventKind::ShutDown { releases: false }
        )
    }
}

/// A read whose fencing token storage records. It is not an [`Event`], because only the reply shows
/// that a client has read, and that reply may never arrive.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FencedRead {
    /// The time at which storage serves the read.
    pub at: Time,
    /// The reader.
    pub client: ClientId,
    /// The reader's fencing token.
    pub token: Token,
}

/// A receiver of the events of a run, called as they happen.
pub trait Observer {
    /// Handles an event. Events arrive in chronological order.
    fn observe(&mut self, event: Event);

    /// Handles the start of a fault, whether or not the fault has any effect. `index` is its
    /// position in [`Setup::faults`](super::Setup::faults).
    fn on_fault_start(&mut self, _index: usize, _at: Time) {}

    /// Handles a fact, which is reported in order with the events.
    fn on_fact(&mut self, _at: Time, _fact: Fact) {}

    /// Handles a read whose fencing token storage records.
    fn on_fenced_read(&mut self, _read: FencedRead) {}
}

impl Observer for Vec<Event> {
    fn observe(&mut self, event: Event) {
        self.push(event);
    }
}

/// An observer that ignores everything.
impl Observer for () {
    fn observe(&mut self, _: Event) {}
}
