//! What goes wrong in a run, as data. Every fault has the same four parts, and
//! [`FaultKind::rules`] says which of them go together.

pub(super) mod table;

use std::fmt;
use std::ops::Deref;

use serde::Serialize;
pub use table::{FaultKind, OutageMode};

use super::node::{ClientId, Node, ServerId};
use super::time::{Duration, Time};
use crate::enumerable::enumerable;

/// One thing that goes wrong. A fault whose parts do not go together has no effect.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Fault {
    /// What goes wrong.
    pub kind: FaultKind,
    /// What it hits.
    pub target: Target,
    /// When it begins.
    pub start: Start,
    /// How long it lasts, or how far it goes.
    pub extent: Extent,
}

/// What a fault hits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Target {
    /// The process of a client.
    Client(ClientId),
    /// A client's connection to one lock server, or with `None` to all of them.
    Connection(ClientId, Option<ServerId>),
    /// The next message that a client sends or gets on a route.
    Message(ClientId, Route),
    /// One lock server.
    Server(ServerId),
    /// The lock service as a whole.
    Service,
}

impl Target {
    /// The client that is hit, or that is at one end of what is hit.
    pub fn client(self) -> Option<ClientId> {
        match self {
            Target::Client(id) | Target::Connection(id, _) | Target::Message(id, _) => Some(id),
            Target::Server(_) | Target::Service => None,
        }
    }

    /// The lock server that is involved, if it is a certain one.
    pub fn server(self) -> Option<ServerId> {
        match self {
            Target::Connection(_, server) => server,
            Target::Message(_, route) => route.server(),
            Target::Server(server) => Some(server),
            Target::Client(_) | Target::Service => None,
        }
    }

    /// The node that suffers the fault. The first server stands for the whole service.
    pub fn affected_node(self) -> Node {
        self.client().map_or(Node::Server(self.server().unwrap_or(ServerId::FIRST)), Node::Client)
    }

    /// The client whose write this is, if it is one.
    pub fn writer(self) -> Option<ClientId> {
        if let Target::Message(client, Route::ToStorage) = self { Some(client) } else { None }
    }
}

/// How long a fault lasts, or how far it goes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Extent {
    /// It happens at once, and the system gets over it by itself.
    Instant,
    /// It lasts so long.
    For(Duration),
    /// It sets a clock by so much.
    By(Duration),
    /// It is never undone.
    Forever,
}

impl Extent {
    /// How long it lasts, if it ends after a set time.
    pub fn duration(self) -> Option<Duration> {
        if let Extent::For(length) = self { Some(length) } else { None }
    }

    /// Its number, whether that is a length or a step of a clock.
    pub fn amount(self) -> Option<Duration> {
        match self {
            Extent::For(amount) | Extent::By(amount) => Some(amount),
            Extent::Instant | Extent::Forever => None,
        }
    }

    /// The same with another number, if it has one.
    #[must_use]
    pub fn with_amount(self, amount: Duration) -> Extent {
        match self {
            Extent::For(_) => Extent::For(amount),
            Extent::By(_) => Extent::By(amount),
            Extent::Instant | Extent::Forever => self,
        }
    }

    /// Whether both differ in their number at the most.
    pub fn is_same_variant(self, other: Extent) -> bool {
        self.with_amount(Duration::ZERO) == other.with_amount(Duration::ZERO)
    }
}

impl Fault {
    /// A fault at the beginning of a run. [`Fault::with_start`] moves it.
    pub const fn new(kind: FaultKind, target: Target, extent: Extent) -> Fault {
        Fault { kind, target, start: Start::At(Time::ZERO), extent }
    }

    /// A freeze of a client at the beginning of a run.
    pub const fn pause(client: ClientId, length: Duration) -> Fault {
        Fault::new(FaultKind::Pause, Target::Client(client), Extent::For(length))
    }

    /// A crash of a client at the beginning of a run.
    pub const fn crash(client: ClientId) -> Fault {
        Fault::new(FaultKind::Crash, Target::Client(client), Extent::Forever)
    }

    /// An outage in which requests hang, at the beginning of a run.
    pub const fn outage(length: Duration) -> Fault {
        OutageMode::Hang.to_fault(length)
    }

    /// The same fault with another start.
    #[must_use]
    pub fn with_start(self, start: Start) -> Fault {
        Fault { start, ..self }
    }

    /// The same fault with another number in its extent, if that has one.
    #[must_use]
    pub fn with_amount(self, amount: Duration) -> Fault {
        Fault { extent: self.extent.with_amount(amount), ..self }
    }

    /// How long it lasts; zero unless it ends after a set time.
    pub fn duration(&self) -> Duration {
        self.extent.duration().unwrap_or_default()
    }

    /// Whether both are of one kind and hit the same.
    pub fn has_same_kind_and_target(&self, other: &Fault) -> bool {
        (self.kind, self.target) == (other.kind, other.target)
    }
}

/// Which way a clock is set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ClockDirection {
    /// It shows a later time than before.
    Forward,
    /// It shows an earlier time than before.
    Backward,
}

/// The way of a message between a client and a lock server or the storage. If no lock server is
/// given, this is about the next message from or to each of them.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Route {
    /// The client's write, to the storage.
    ToStorage,
    /// Any answer of the storage.
    FromStorage,
    /// Any request of the client to a lock server.
    ToService(Option<ServerId>),
    /// Any message from a lock server to the client.
    FromService(Option<ServerId>),
}

impl Route {
    /// The lock server at its other end, if it is a certain one.
    pub fn server(self) -> Option<ServerId> {
        match self {
            Route::ToService(server) | Route::FromService(server) => server,
            Route::ToStorage | Route::FromStorage => None,
        }
    }
}

/// When a fault begins.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Start {
    /// At a fixed instant.
    At(Time),
    /// A while after a client first gets to a point of its job, so that a scenario works out with
    /// any lease and any length of the work.
    After {
        /// Whose job.
        client: ClientId,
        /// The point of the job.
        anchor: Anchor,
        /// How long after it.
        offset: Duration,
    },
}

enumerable! {
    /// A point in a client's job that faults can be tied to.
    pub enum Anchor {
        /// The client learns that it holds the lock.
        Acquired,
        /// It begins its work.
        Work,
        /// It has looked at its lease and found it good.
        Checked,
        /// It is about to send its write.
        Write,
    }
}

impl Start {
    /// As soon as a client first gets to a point of its job.
    pub const fn at_anchor(client: ClientId, anchor: Anchor) -> Start {
        Start::After { client, anchor, offset: Duration::ZERO }
    }
}

/// At most [`FaultList::MAX`] faults, in the order in which they were added.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct FaultList {
    list: [Fault; FaultList::MAX],
    len: usize,
}

impl FaultList {
    /// How many faults there can be at the most.
    pub const MAX: usize = 16;

    /// A list of these faults. `None` if they are too many.
    pub fn of(faults: impl IntoIterator<Item = Fault>) -> Option<FaultList> {
        faults.into_iter().try_fold(FaultList::default(), FaultList::with)
    }

    /// The list with one more fault at its end. `None` if it is full.
    pub fn with(mut self, fault: Fault) -> Option<FaultList> {
        *self.list.get_mut(self.len)? = fault;
        self.len += 1;
        Some(self)
    }

    /// The list in which each fault is replaced or left out. `change` gets its place too.
    #[must_use]
    pub fn filter_map(&self, change: impl Fn(usize, Fault) -> Option<Fault>) -> FaultList {
        let mut changed = FaultList::default();
        for fault in self.iter().enumerate().filter_map(|(place, fault)| change(place, *fault)) {
            changed.list[changed.len] = fault;
            changed.len += 1;
        }
        changed
    }
}

impl Deref for FaultList {
    type Target = [Fault];

    fn deref(&self) -> &[Fault] {
        &self.list[..self.len]
    }
}

impl fmt::Debug for FaultList {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self[..].fmt(out)
    }
}

impl Default for FaultList {
    fn default() -> FaultList {
        FaultList { list: [Fault::outage(Duration::ZERO); FaultList::MAX], len: 0 }
    }
}

impl<const N: usize> From<[Fault; N]> for FaultList {
    fn from(faults: [Fault; N]) -> FaultList {
        const { assert!(N <= FaultList::MAX) };
        let mut list = FaultList { len: N, ..FaultList::default() };
        list.list[..N].copy_from_slice(&faults);
        list
    }
}
