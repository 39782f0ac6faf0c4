//! The types that the events of a run are sorted into.

use locksim_model::{
    ClientId, Direction, Duration, Ended, GaveUp, Period, Ppm, Refusal, Route, ServerId, Time,
    Token, Topic, Version, Write,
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
    pub fn length(&self) -> Duration {
        self.to.since(self.from)
    }
}

/// What a client did, and what happened to it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientAttempt {
    /// Which client.
    pub id: ClientId,
    /// When it began; later than the run, if it began again.
    pub from: Time,
    /// When it first asked for the lock.
    pub asked: Option<Time>,
    /// When it heard that it has the lock.
    pub got: Option<Time>,
    /// When it had read what is stored, and began its work.
    pub read: Option<Time>,
    /// When it renewed its lease while it had the lock.
    pub renewals: Vec<Time>,
    /// When it looked at its lease before a write, and found it good.
    pub checks: Vec<Time>,
    /// When it could not count on the lock any more, by its own clock.
    pub lease_over: Option<Time>,
    /// When it learned that its lock is gone.
    pub learned: Option<Time>,
    /// When it was frozen.
    pub freezes: Vec<Interval>,
    /// When its work hung.
    pub hangs: Vec<Interval>,
    /// The period, if this is an attempt at a scheduled job.
    pub period: Option<Period>,
    /// When it left that job out, since it did not get the lock.
    pub skipped: Option<Time>,
    /// When it was shut down.
    pub stopped: Option<Time>,
    /// When it had no more use for the lock.
    pub released: Option<Time>,
    /// When its release failed, if its library then kept the lock alive.
    pub leaked: Option<Time>,
    /// When it could not reach the lock service, or one of several servers.
    pub cuts: Vec<Partition>,
    /// Its messages that were held up or lost.
    pub delays: Vec<DelayedMessage>,
    /// When its clock was set.
    pub clocks: Vec<ClockSet>,
    /// When it sent its data.
    pub sent: Option<Time>,
    /// When it heard what became of its data.
    pub answered: Option<Time>,
    /// When it crashed.
    pub crashed: Option<Time>,
    /// When and why it stopped without having written.
    pub gave_up: Option<(Time, GaveUp)>,
    /// The place in [`Run::turns`](super::Run::turns) of its turn with the lock.
    pub turn: Option<usize>,
    /// When it was done with the lock, by its own account.
    pub done: Time,
    /// When it had nothing more to do.
    pub over: Time,
    /// From when on it only thought that it had the lock.
    pub lost: Option<Time>,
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
pub struct ClockSet {
    /// The moment at which it was set.
    pub at: Time,
    /// Which way.
    pub to: Direction,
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
    pub topic: Topic,
    /// How much later than usual it arrives, if it does.
    pub by: Option<Duration>,
}

/// A turn with the lock, by the account of the service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Turn {
    /// Who has the lock.
    pub client: ClientId,
    /// The token that came with it.
    pub token: Option<Token>,
    /// The event that began it.
    pub event: usize,
    /// From the grant until the service takes the lock back.
    pub span: Interval,
    /// When the lease was over, which the service may notice later.
    pub lease_over: Time,
    /// Why it ended, if it did.
    pub why: Option<Ended>,
    /// How many of several servers the client had when the turn began.
    pub servers: usize,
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
    Promoted,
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
pub struct Saved {
    /// The event.
    pub event: usize,
    /// When it arrived.
    pub at: Time,
    /// The write.
    pub write: Write,
    /// The version that it made.
    pub version: Version,
    /// Whether its sender had lost the lock by then.
    pub late: bool,
    /// Whose parts the document has now: those that the client had read, and its own.
    pub parts: Vec<ClientId>,
    /// Whose parts it had before and has no more.
    pub lost: Vec<ClientId>,
    /// Whether it is an e-mail that had arrived before.
    pub is_duplicate: bool,
}

/// A write that the storage refused.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Refused {
    /// The event.
    pub event: usize,
    /// When it arrived.
    pub at: Time,
    /// The write.
    pub write: Write,
    /// Whether its sender had lost the lock by then. If not, it was refused wrongly.
    pub late: bool,
    /// What the check has found.
    pub why: Refusal,
}

/// A write that arrived at the storage, whatever became of it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Arrival {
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
        let lasting = self.freezes.len() + self.hangs.len() + self.cuts.len();
        lasting + self.delays.len() + self.clocks.len() > 0
            || self.crashed.or(self.stopped).or(self.leaked).is_some()
    }

    /// Whether it is frozen at a moment.
    pub fn is_frozen(&self, at: Time) -> bool {
        self.freezes.iter().any(|freeze| freeze.contains(at))
    }

    /// For how long it worked, frozen or not, until it sent its data.
    pub fn work(&self) -> Option<Duration> {
        Some(self.sent?.since(self.read?))
    }

    /// The first time that it could not reach the lock service at all.
    pub fn cut_off(&self) -> Option<&Partition> {
        self.cuts.iter().find(|cut| cut.server.is_none())
    }

    /// Whether it went on as if it had the lock, for long enough to matter.
    pub(crate) fn goes_on_without_lock(&self) -> bool {
        self.lost.is_some_and(|lost| {
            self.sent.is_some_and(|sent| sent > lost)
                || self.done.since(lost) > Duration::from_millis(100)
        })
    }

    /// Whether it goes on after it has learned that its lock is gone.
    pub fn ignores_loss(&self) -> bool {
        self.learned.is_some_and(|at| at + Duration::from_millis(50) < self.done)
    }

    /// Finds its turn with the lock, and when it had lost it.
    pub(crate) fn find_loss(&mut self, turns: &[Turn]) {
        let Some(got) = self.got else {
            return;
        };
        let begun = turns.partition_point(|turn| turn.span.from <= got);
        self.turn = turns[..begun].iter().rposition(|turn| turn.client == self.id);
        let gave_up = self.gave_up.map(|(at, _)| at);
        let ends = [self.crashed, gave_up, self.stopped, self.released];
        self.done = ends.into_iter().flatten().min().unwrap_or(NEVER);
        let over = self.turn.map_or(NEVER, |turn| turns[turn].span.to);
        self.lost = (over < self.done).then(|| over.max(got));
    }
}

/// A client that loses the lock by a fault of the service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Casualty {
    /// The holder of the lock until then.
    pub client: ClientId,
    /// On how many of several servers it still has its key.
    pub servers_left: usize,
}
