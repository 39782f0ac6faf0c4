//! Faults, as plain data. Every fault has a kind, a target, a start and an extent (its duration or
//! magnitude). [`FaultKind::rules`] defines the valid combinations.

pub(super) mod table;

use std::fmt;
use std::ops::Deref;

use serde::Serialize;
pub use table::{FaultKind, FaultRules, OutageMode, SearchExtent, SearchTier, TargetKind};

pub use super::clock::{ClockDirection, Ppm};
use super::node::{ClientId, Node, ServerId};
use super::time::{Duration, Time};
use crate::enumerable::enumerable;

/// A fault to inject into a run. An invalid combination of fields is a
/// [`SetupError`](crate::SetupError).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Fault {
    /// The kind of fault.
    pub kind: FaultKind,
    /// The component that the fault affects.
    pub target: Target,
    /// The start of the fault.
    pub start: Start,
    /// The duration or magnitude of the fault.
    pub extent: Extent,
}

/// The component that a fault affects.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Target {
    /// A client's process.
    Client(ClientId),
    /// A client's connection to one lock server, or to all of them if `None`.
    Connection(ClientId, Option<ServerId>),
    /// The next message that a client sends or receives on a route.
    Message(ClientId, Route),
    /// One lock server.
    Server(ServerId),
    /// The lock service as a whole.
    Service,
}

impl Target {
    /// Returns the client that is targeted, either directly or through its connection or message.
    pub fn client(self) -> Option<ClientId> {
        match self {
            Target::Client(id) | Target::Connection(id, _) | Target::Message(id, _) => Some(id),
            Target::Server(_) | Target::Service => None,
        }
    }

    /// Returns the lock server, if the target involves a specific one.
    pub fn server(self) -> Option<ServerId> {
        match self {
            Target::Connection(_, server) => server,
            Target::Message(_, route) => route.server(),
            Target::Server(server) => Some(server),
            Target::Client(_) | Target::Service => None,
        }
    }

    /// Returns the node that the fault affects. The first server represents the whole service.
    pub fn affected_node(self) -> Node {
        self.client().map_or(Node::Server(self.server().unwrap_or(ServerId::FIRST)), Node::Client)
    }

    /// Returns the client that sends the write if the target is a write to storage, and `None`
    /// otherwise.
    pub fn writer(self) -> Option<ClientId> {
        if let Target::Message(client, Route::ToStorage) = self { Some(client) } else { None }
    }
}

/// The duration or magnitude of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Extent {
    /// The fault is instantaneous, and the system recovers on its own.
    Instant,
    /// The fault lasts for this duration.
    For(Duration),
    /// The fault adjusts a clock by this amount.
    By(Duration),
    /// The fault is permanent.
    Forever,
}

impl Extent {
    /// Returns the duration if the fault ends after a fixed time.
    pub fn duration(self) -> Option<Duration> {
        if let Extent::For(duration) = self { Some(duration) } else { None }
    }

    /// Returns the fault's duration or the size of its clock adjustment, if it has either.
    pub fn amount(self) -> Option<Duration> {
        match self {
            Extent::For(amount) | Extent::By(amount) => Some(amount),
            Extent::Instant | Extent::Forever => None,
        }
    }

    /// Returns a copy with the duration or clock adjustment set to `amount`. `Instant` and
    /// `Forever` are returned unchanged.
    #[must_use]
    pub fn with_amount(self, amount: Duration) -> Extent {
        match self {
            Extent::For(_) => Extent::For(amount),
            Extent::By(_) => Extent::By(amount),
            Extent::Instant | Extent::Forever => self,
        }
    }

    /// Returns whether `self` and `other` are the same variant, ignoring their values.
    pub fn is_same_variant(self, other: Extent) -> bool {
        self.with_amount(Duration::ZERO) == other.with_amount(Duration::ZERO)
    }
}

impl Fault {
    /// Creates a fault that starts at time zero. Use [`Fault::with_start`] to change the start.
    pub const fn new(kind: FaultKind, target: Target, extent: Extent) -> Fault {
        Fault { kind, target, start: Start::At(Time::ZERO), extent }
    }

    /// Creates a client pause that starts at time zero.
    pub const fn pause(client: ClientId, duration: Duration) -> Fault {
        Fault::new(FaultKind::Pause, Target::Client(client), Extent::For(duration))
    }

    /// Creates a client crash at time zero.
    pub const fn crash(client: ClientId) -> Fault {
        Fault::new(FaultKind::Crash, Target::Client(client), Extent::Forever)
    }

    /// Creates an outage that starts at time zero and makes requests hang.
    pub const fn outage(duration: Duration) -> Fault {
        OutageMode::Hang.to_fault(duration)
    }

    /// Returns the fault with its start replaced.
    #[must_use]
    pub fn with_start(self, start: Start) -> Fault {
        Fault { start, ..self }
    }

    /// Returns the fault with its duration or clock adjustment set to `amount`; see
    /// [`Extent::with_amount`].
    #[must_use]
    pub fn with_amount(self, amount: Duration) -> Fault {
        Fault { extent: self.extent.with_amount(amount), ..self }
    }

    /// Returns the duration, or zero if the fault does not end after a fixed time.
    pub fn duration(&self) -> Duration {
        self.extent.duration().unwrap_or_default()
    }

    /// Returns whether the fault is a crash or a shutdown after which the client starts a new process.
    pub fn restarts_client(&self) -> bool {
        self.kind.ends_process() && self.extent.duration().is_some()
    }

    /// Returns whether both faults have the same kind and target.
    pub fn has_same_kind_and_target(&self, other: &Fault) -> bool {
        (self.kind, self.target) == (other.kind, other.target)
    }
}

/// The route of a message between a client and either a lock server or storage. If a route to or
/// from the service names no server, it applies to every server.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Route {
    /// The client's write to storage.
    ToStorage,
    /// Any reply from storage.
    FromStorage,
    /// Any request from the client to a lock server.
    ToService(Option<ServerId>),
    /// Any message from a lock server to the client.
    FromService(Option<ServerId>),
}

impl Route {
    /// Returns the lock server, if the route names a specific one.
    pub fn server(self) -> Option<ServerId> {
        match self {
            Route::ToService(server) | Route::FromService(server) => server,
            Route::ToStorage | Route::FromStorage => None,
        }
    }
}

/// The time at which a fault starts.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Start {
    /// An absolute time.
    At(Time),
    /// A time relative to a point in a client's job, such as 1 s after it first acquires the lock.
    /// This lets a scenario work with any lease and work duration.
    After {
        /// The client that triggers the fault.
        client: ClientId,
        /// The point in the client's job.
        anchor: Anchor,
        /// The delay between the client reaching that point and the start of the fault.
        offset: Duration,
    },
}

enumerable! {
    /// A point in a client's job that can trigger a fault.
    pub enum Anchor {
        /// The client learns that it holds the lock. It sends its read before a fault can stop it.
        Acquired,
        /// The client holds the lock and is about to send its read. A scheduled job never reads.
        Read,
        /// The client starts its work.
        Work,
        /// The client has finished its work, and has not checked its lease yet.
        WorkDone,
        /// The client has checked its lease and found it valid.
        Checked,
        /// The client is about to send its write.
        Write,
        /// The client has written and is about to release the lock. A leader never gets here, and
        /// neither does a client that aborts.
        Release,
    }
}

impl Start {
    /// Returns a start that triggers the fault when `client` first reaches the point `anchor` in
    /// its job.
    pub const fn at_anchor(client: ClientId, anchor: Anchor) -> Start {
        Start::After { client, anchor, offset: Duration::ZERO }
    }
}

/// A list of at most [`FaultList::MAX`] faults, in insertion order.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct FaultList {
    list: [Fault; FaultList::MAX],
    len: usize,
}

impl FaultList {
    /// The maximum number of faults.
    pub const MAX: usize = 16;

    /// Collects `faults` into a list. Returns `None` if there are too many.
    pub fn of(faults: impl IntoIterator<Item = Fault>) -> Option<FaultList> {
        faults.into_iter().try_fold(FaultList::default(), FaultList::with)
    }

    /// Returns the list with `fault` appended, or `None` if the list is full.
    pub fn with(mut self, fault: Fault) -> Option<FaultList> {
        *self.list.get_mut(self.len)? = fault;
        self.len += 1;
        Some(self)
    }

    /// Returns a new list with `change` applied to each index and fault. A fault is dropped if
    /// `change` returns `None`.
    #[must_use]
    pub fn filter_map(&self, change: impl Fn(usize, Fault) -> Option<Fault>) -> FaultList {
        let mut changed = FaultList::default();
        for fault in self.iter().enumerate().filter_map(|(index, fault)| change(index, *fault)) {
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
