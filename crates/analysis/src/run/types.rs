//! The types that the events of a run are sorted into.

use locksim_model::{
    AbortReason, ClientId, ClockDirection, Duration, LockEndReason, MessageTopic, Period, Ppm,
    RejectReason, Route, ServerId, Time, Token, Version, Write,
};
use serde::{Deserialize, Serialize};

use super::NEVER;

/// A stretch of time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Interval {
    /// Its first moment.
    pub from: Time,
    /// The first moment after it, or `NEVER`.
    pub to: Time,
}

impl Interval {
    /// Whether a moment is in it.
    pub fn contains(&self, at: Time) -> bool {
        self.from <= at && at < self.to
    }

    /// How long it is.
    pub fn duration(&self) -> Duration {
        self.to.since(self.from)
    }
}

/// What a client did, and what happened to it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientAttempt {
    /// Which client.
    pub id: ClientId,
    /// When it began; later than the run, if it began again.
    pub started_at: Time,
    /// When it first asked for the lock.
    pub requested_at: Option<Time>,
    /// When it heard that it has the lock.
    pub acquired_at: Option<Time>,
    /// When it had read what is stored, and began its work.
    pub read_at: Option<Time>,
    /// When it renewed its lease while it had the lock.
    pub renewals: Vec<Time>,
    /// When it looked at its lease before a write, and found it good.
    pub lease_checks: Vec<Time>,
    /// When it could not count on the lock any more, by its own clock.
    pub lease_expired_at: Option<Time>,
    /// When it learned that its lock is gone.
    pub loss_detected_at: Option<Time>,
    /// When it was frozen.
    pub pauses: Vec<Interval>,
    /// When its work hung.
    pub hangs: Vec<Interval>,
    /// The period, if this is an attempt at a scheduled job.
    pub period: Option<Period>,
    /// When it left that job out, since it did not get the lock.
    pub skipped_at: Option<Time>,
    /// When it was shut down.
    pub shut_down_at: Option<Time>,
    /// When it had no more use for the lock.
    pub released_at: Option<Time>,
    /// When its release failed, if its library then kept the lock alive.
    pub leaked_at: Option<Time>,
    /// When it could not reach the lock service, or one of several servers.
    pub partitions: Vec<Partition>,
    /// Its messages that were held up or lost.
    pub delayed_messages: Vec<DelayedMessage>,
    /// When its clock was set.
    pub clock_changes: Vec<ClockChange>,
    /// When it sent its data.
    pub write_sent_at: Option<Time>,
    /// When it heard what became of its data.
    pub write_reply_at: Option<Time>,
    /// When it crashed.
    pub crashed_at: Option<Time>,
    /// When and why it stopped without having written.
    pub aborted: Option<(Time, AbortReason)>,
    /// The place in [`Run::tenures`](super::Run::tenures) of its turn with the lock.
    pub tenure: Option<usize>,
    /// When it was done with the lock, by its own account.
    pub hold_ended_at: Time,
    /// When it had nothing more to do.
    pub finished_at: Time,
    /// From when on it only thought that it had the lock.
    pub lock_lost_at: Option<Time>,
}

/// A time during which a client could not talk to the lock service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Partition {
    /// From the cut until it heals.
    pub span: Interval,
    /// With which server, if not with all.
    pub server: Option<ServerId>,
}

/// A client's clock that was set.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClockChange {
    /// The moment at which it was set.
    pub at: Time,
    /// Which way.
    pub direction: ClockDirection,
    /// How far.
    pub by: Duration,
}

/// A message from a client, or to it, that was held up on its way or lost.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DelayedMessage {
    /// When it was sent.
    pub at: Time,
    /// Which way.
    pub route: Route,
    /// What it is about.
    pub topic: MessageTopic,
    /// How much later than usual it arrives, if it does.
    pub delay: Option<Duration>,
}

/// A turn with the lock, by the account of the service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tenure {
    /// Who has the lock.
    pub client: ClientId,
    /// The token that came with it.
    pub token: Option<Token>,
    /// The event that began it.
    pub event: usize,
    /// From the grant until the service takes the lock back.
    pub span: Interval,
    /// When the lease was over, which the service may notice later.
    pub lease_expired_at: Time,
    /// Why it ended, if it did.
    pub end_reason: Option<LockEndReason>,
    /// How many of several servers the client had when the turn began.
    pub server_count: usize,
}

/// A key on one of several servers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServerKey {
    /// The server that stores it.
    pub server: ServerId,
    /// The client that set it.
    pub client: ClientId,
    /// From when until when.
    pub span: Interval,
}

/// Something that happened to the lock service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServiceFault {
    /// What happened to it.
    pub kind: ServiceFaultKind,
    /// To which server.
    pub server: ServerId,
    /// From when until when; both are the same where it takes no time.
    pub span: Interval,
}

/// What can happen to a lock service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServiceFaultKind {
    /// It had no leader.
    Leaderless,
    /// A replica took the place of the primary.
    ReplicaPromoted,
    /// A clock was set ahead.
    ClockJumped,
    /// A clock ran too fast.
    ClockSlewed(Ppm),
    /// A server restarted and forgot its keys.
    Restarted,
    /// It answered nobody.
    Outage,
    /// The lock was taken from its holder.
    Revoked,
}

/// A write that the storage took. The storage is a document to which each client adds its part.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AcceptedWrite {
    /// The event.
    pub event: usize,
    /// When it arrived.
    pub at: Time,
    /// The write.
    pub write: Write,
    /// The version that it made.
    pub version: Version,
    /// Whether its sender had lost the lock by then.
    pub is_late: bool,
    /// Whose parts the document has now: those that the client had read, and its own.
    pub authors: Vec<ClientId>,
    /// Whose parts it had before and has no more.
    pub overwritten: Vec<ClientId>,
    /// Whether it is an e-mail that had arrived before.
    pub is_duplicate: bool,
}

/// A write that the storage refused.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RejectedWrite {
    /// The event.
    pub event: usize,
    /// When it arrived.
    pub at: Time,
    /// The write.
    pub write: Write,
    /// Whether its sender had lost the lock by then. If not, it was refused wrongly.
    pub is_late: bool,
    /// What the check has found.
    pub reason: RejectReason,
}

/// A write that arrived at the storage, whatever became of it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WriteArrival {
    /// When it arrived.
    pub at: Time,
    /// The write.
    pub write: Write,
    /// Whether it was refused, or made data disappear.
    pub is_decisive: bool,
    /// Whether it took much longer than messages do.
    pub is_slow: bool,
}

/// Clients that had the lock at once, or worked at once.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Overlap {
    /// From when until when.
    pub span: Interval,
    /// The clients, in alphabetical order.
    pub clients: Vec<ClientId>,
}

impl ClientAttempt {
    /// Whether any fault happened to it.
    pub fn has_faults(&self) -> bool {
        let lasting = self.pauses.len() + self.hangs.len() + self.partitions.len();
        lasting + self.delayed_messages.len() + self.clock_changes.len() > 0
            || self.crashed_at.or(self.shut_down_at).or(self.leaked_at).is_some()
    }

    /// Whether it is frozen at a moment.
    pub fn is_paused(&self, at: Time) -> bool {
        self.pauses.iter().any(|freeze| freeze.contains(at))
    }

    /// For how long it worked, frozen or not, until it sent its data.
    pub fn work_duration(&self) -> Option<Duration> {
        Some(self.write_sent_at?.since(self.read_at?))
    }

    /// The first time that it could not reach the lock service at all.
    pub fn first_full_partition(&self) -> Option<&Partition> {
        self.partitions.iter().find(|cut| cut.server.is_none())
    }

    /// Whether it went on as if it had the lock, for long enough to matter.
    pub(crate) fn continues_without_lock(&self) -> bool {
        self.lock_lost_at.is_some_and(|lost| {
            self.write_sent_at.is_some_and(|sent| sent > lost)
                || self.hold_ended_at.since(lost) > Duration::from_millis(100)
        })
    }

    /// Whether it goes on after it has learned that its lock is gone.
    pub fn ignores_loss(&self) -> bool {
        self.loss_detected_at.is_some_and(|at| at + Duration::from_millis(50) < self.hold_ended_at)
    }

    /// Finds its turn with the lock, and when it had lost it.
    pub(crate) fn resolve_tenure(&mut self, turns: &[Tenure]) {
        let Some(got) = self.acquired_at else {
            return;
        };
        let begun = turns.partition_point(|turn| turn.span.from <= got);
        self.tenure = turns[..begun].iter().rposition(|turn| turn.client == self.id);
        let gave_up = self.aborted.map(|(at, _)| at);
        let ends = [self.crashed_at, gave_up, self.shut_down_at, self.released_at];
        self.hold_ended_at = ends.into_iter().flatten().min().unwrap_or(NEVER);
        let over = self.tenure.map_or(NEVER, |turn| turns[turn].span.to);
        self.lock_lost_at = (over < self.hold_ended_at).then(|| over.max(got));
    }
}

/// A client that loses the lock by a fault of the service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DisplacedHolder {
    /// The holder of the lock until then.
    pub client: ClientId,
    /// On how many of several servers it still has its key.
    pub servers_left: usize,
}
