//! What can happen in a run, as data. Sentences about it are made elsewhere.

mod details;

pub use details::{AbortReason, LockEndReason, MessageTopic, RejectReason, SkipReason, Write};
use serde::Serialize;

use super::clock::Ppm;
use super::fault::{ClockDirection, OutageMode, Route};
use super::node::{Attempt, ClientId, LockValue, Node, Period, ServerId, Token, Version};
use super::time::{Duration, Time};

/// Something that happened.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Event {
    /// When it happened.
    pub at: Time,
    /// Who did it, or to whom it happened.
    pub actor: Node,
    /// The attempt of the client that acts, or whose write arrives. Lock servers know of none.
    pub attempt: Option<Attempt>,
    /// What happened.
    pub kind: EventKind,
}

impl Event {
    /// The client that acts, if it is a client.
    pub fn client(&self) -> Option<ClientId> {
        match self.actor {
            Node::Client(client) => Some(client),
            Node::Server(_) | Node::Storage => None,
        }
    }
}

/// What happened. Each kind says who its actor is: a client, unless it says otherwise.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case", rename_all_fields = "snake_case")]
pub enum EventKind {
    /// A client asks for the lock. It does so again after each refusal.
    LockRequested,
    /// A client's try has failed, and it will ask again after `retry_in`.
    AcquireFailed {
        /// How many servers said yes.
        grants: u8,
        /// How many servers answered at all.
        replies: u8,
        /// The delay before the next try.
        retry_in: Duration,
    },
    /// A client hears that the lock is its own. Its belief begins, and so does the promise.
    Acquired {
        /// The token that came with the lock.
        token: Option<Token>,
        /// The random value under which it holds the lock.
        value: Option<LockValue>,
        /// The end of the promise: until then, by its own clock, it may rely on the lock.
        until: Time,
    },
    /// A client learns that its lease was renewed, which moves the end of the promise.
    Renewed {
        /// The new end of the promise.
        until: Time,
    },
    /// A client's promise is over. It need not notice.
    LocalLeaseExpired,
    /// A client's library learns that the lock is lost.
    LossDetected {
        /// Whether the client asks its library about that. Only then its belief ends.
        handled: bool,
        /// Whether the library concludes that from a timeout, and was not told by the service.
        assumed: bool,
    },
    /// A client's library says that it has lost touch with the service, so that nobody can tell
    /// whether the session still lives.
    SessionSuspended,
    /// It is in touch with the service again.
    SessionResumed,
    /// A client has read the stored value and begins its work.
    Read {
        /// Whose value it read.
        value: Option<ClientId>,
        /// The version of that value.
        version: Version,
    },
    /// A client stops doing anything.
    Paused {
        /// For how long.
        duration: Duration,
    },
    /// A client goes on.
    Resumed,
    /// A client dies.
    Crashed,
    /// A client looks at its clock and its lease. A bad result ends its belief.
    LeaseChecked {
        /// Whether the promise still stands.
        valid: bool,
    },
    /// A client sends its write.
    WriteSent {
        /// The token it sends along.
        token: Option<Token>,
        /// The version of the value it has read.
        base_version: Version,
    },
    /// A client learns what became of its write.
    WriteReplyReceived {
        /// Whether the storage took it.
        accepted: bool,
    },
    /// A client stops without knowing that it has written.
    Aborted {
        /// What made it stop.
        reason: AbortReason,
    },
    /// A client gives the lock back, which ends its belief and the promise.
    Releasing,
    /// A client has given back what it had, and begins again soon, since something went wrong.
    Retrying,
    /// A client goes on asking for a lock that cannot become free yet. These tries are left out.
    PollingSkipped {
        /// When its tries are simulated again.
        until: Time,
    },
    /// The storage: a period of the scheduled job begins, and one e-mail is expected.
    PeriodBegan {
        /// The period that begins.
        period: Period,
    },
    /// A client's timer for the scheduled job fires, and a new attempt begins.
    JobDue {
        /// For which period.
        period: Period,
    },
    /// A client leaves out the job of a period.
    JobSkipped {
        /// The period whose job it leaves out.
        period: Period,
        /// What kept it from the job.
        reason: SkipReason,
    },
    /// A client is done with its work, and puts off the release for its minimum hold.
    ReleaseDeferred {
        /// Until when.
        until: Time,
    },
    /// A client's work stands still. Its library does not.
    Hung,
    /// Its work goes on.
    HangEnded,
    /// A client is shut down in good order.
    ShutDown {
        /// Whether it releases what it has.
        releases: bool,
    },
    /// A client's release has failed, and is not tried again.
    ReleaseFailed {
        /// Whether its library goes on renewing the lock, or keeps its connection open.
        keeps_lock: bool,
    },
    /// The service: it serves nobody.
    OutageBegan {
        /// What that does to requests and to locks.
        mode: OutageMode,
    },
    /// The service: it answers again.
    OutageEnded,
    /// A client is done.
    Finished,
    /// A server: a client stands in the queue.
    Queued {
        /// The client that waits.
        client: ClientId,
        /// The token that is now its own, if it gets one before it gets the lock.
        token: Option<Token>,
    },
    /// The service: a client holds the lock from now on, known to it or not.
    Granted {
        /// The new holder.
        client: ClientId,
        /// Its token.
        token: Option<Token>,
    },
    /// The service: a client does not hold the lock any more.
    LockEnded {
        /// The holder until now.
        client: ClientId,
        /// What has ended its lock.
        reason: LockEndReason,
    },
    /// The service: nobody gets the lock for a while, since its last holder has failed.
    LockDelayBegan {
        /// Until when.
        until: Time,
    },
    /// The service: the session of a client that was still waiting is over.
    WaiterRemoved {
        /// The client that waited.
        client: ClientId,
        /// What has ended its session.
        reason: LockEndReason,
    },
    /// A server: it was asked to release a lock that the client did not hold there.
    NothingToRelease {
        /// Who asked.
        client: ClientId,
    },
    /// The service: a client has unlocked, and a connection of the pool still has the lock.
    UnlockIneffective {
        /// The client that has unlocked.
        client: ClientId,
        /// Whether the unlock ran on another connection. Otherwise the lock was taken several times.
        wrong_connection: bool,
    },
    /// A server: a client has given the key of another one more time, and takes it for its own.
    RenewedByOther {
        /// Whose key it is.
        client: ClientId,
        /// Who has renewed it.
        by: ClientId,
    },
    /// One of several servers: it stores a client's value under the lock's key.
    KeySet {
        /// The owner of the key.
        client: ClientId,
        /// The value.
        value: LockValue,
    },
    /// One of several servers: the key is gone.
    KeyRemoved {
        /// Whose it was.
        client: ClientId,
        /// What has removed it.
        reason: LockEndReason,
    },
    /// A server: its clock steps forward.
    ServerClockJumped {
        /// How far.
        by: Duration,
    },
    /// A server: its clock runs fast from now on, until it has gained something.
    ServerClockSlewed {
        /// How much.
        by: Duration,
        /// How much too fast it runs.
        #[serde(rename = "ppm")]
        rate: Ppm,
    },
    /// A client's clock is set, stepped or slewed.
    ClientClockChanged {
        /// Which way.
        direction: ClockDirection,
        /// How far.
        by: Duration,
        /// By how much it runs too fast or too slow meanwhile, if it does not jump.
        #[serde(rename = "ppm")]
        rate: Option<Ppm>,
    },
    /// The service: its leader is gone, and nobody answers.
    LeaderLost,
    /// The service: another leader answers from now on, and gives every session more time.
    LeaderElected,
    /// The service: a replica takes the place of the primary.
    ReplicaPromoted {
        /// How far it is behind. It does not know of anything newer.
        lag: Duration,
    },
    /// The service: the old primary lives on, and a client still talks to it.
    SplitBrainBegan {
        /// The client that stays with the old primary.
        client: ClientId,
        /// For how long, if not until the run ends.
        duration: Option<Duration>,
    },
    /// The service: the old primary is gone, and the client that talked to it talks to the new one.
    SplitBrainEnded {
        /// The client that had stayed with it.
        client: ClientId,
    },
    /// The service: a replica that was promoted holds the lock for a client that has given it back,
    /// or whose lock had ended.
    StaleLockRestored {
        /// The former holder.
        client: ClientId,
    },
    /// A server dies, and with it all that it knows.
    ServerDown {
        /// For how long, if not for ever.
        downtime: Option<Duration>,
    },
    /// A server that knows nothing takes part again.
    ServerUp,
    /// A client and a server, or all of them, cannot talk any more. The actor is the client.
    Partitioned {
        /// The other end.
        server: Option<ServerId>,
        /// For how long, if not until the run ends.
        duration: Option<Duration>,
    },
    /// They can talk again.
    PartitionHealed {
        /// The other end.
        server: Option<ServerId>,
    },
    /// A message from a client, or to it, is held up on its way or lost. A write that is only late
    /// is not reported here: it shows when it arrives.
    MessageDelayed {
        /// Which way it goes.
        route: Route,
        /// What it is about.
        topic: MessageTopic,
        /// For how long it is held up, if it is not lost.
        by: Option<Duration>,
    },
    /// The storage: a write has arrived and waits, since the service does not answer the question
    /// whether its token is still good.
    WriteBlocked {
        /// Whose write.
        client: ClientId,
    },
    /// The storage: a write has arrived and was accepted.
    WriteAccepted {
        /// The write.
        write: Write,
        /// The version that it made.
        version: Version,
    },
    /// The storage: a write has arrived and was refused.
    WriteRejected {
        /// The write.
        write: Write,
        /// What the check has found.
        reason: RejectReason,
    },
}

impl EventKind {
    /// Whether the client that acts leaves its last attempt behind.
    pub fn begins_attempt(&self) -> bool {
        matches!(self, EventKind::Retrying | EventKind::JobDue { .. })
    }

    /// Whether the client that acts stops believing that it holds the lock.
    pub(crate) fn ends_belief(&self) -> bool {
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

    /// The client that still talks to the old primary after a replica has taken its place.
    pub fn client_on_old_primary(&self) -> Option<ClientId> {
        match self {
            EventKind::SplitBrainBegan { client, .. } => Some(*client),
            _ => None,
        }
    }

    /// Whether the client that acts may not rely on the lock any longer, or is dead and cannot.
    pub(crate) fn ends_local_lease(&self) -> bool {
        matches!(
            self,
            EventKind::LocalLeaseExpired
                | EventKind::Releasing
                | EventKind::ReleaseDeferred { .. }
                | EventKind::Crashed
                | EventKind::ShutDown { releases: false }
        )
    }
}

/// Is told what happens in a run, as it happens.
pub trait Observer {
    /// Takes note of an event. Events come in order.
    fn observe(&mut self, event: Event);

    /// Takes note of a fault that begins now, whether anything comes of it or not. Faults are
    /// counted from 0, in the order of [`Setup::faults`](super::Setup::faults).
    fn on_fault_start(&mut self, _number: usize, _at: Time) {}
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
