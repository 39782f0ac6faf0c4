//! Identifiers for the nodes of a run, and the tokens, versions and counters that they exchange.

use std::fmt;
use std::num::NonZeroU16;

use serde::{Serialize, Serializer};

use crate::counter::counters;

/// The identifier of a client, from A to E.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ClientId(u8);

impl ClientId {
    /// The client that requests the lock first, by default.
    pub const A: ClientId = ClientId(0);
    /// The client that requests the lock second.
    pub const B: ClientId = ClientId(1);
    /// The third client.
    pub const C: ClientId = ClientId(2);
    /// The fourth client.
    pub const D: ClientId = ClientId(3);
    /// The fifth client.
    pub const E: ClientId = ClientId(4);
    /// The maximum number of clients in a run.
    pub const MAX: usize = 5;

    /// Iterates over the first `count` clients, up to [`ClientId::MAX`].
    pub fn first(count: usize) -> impl Iterator<Item = ClientId> {
        (0..count.min(ClientId::MAX) as u8).map(ClientId)
    }

    /// Returns the zero-based index: 0 for A, 1 for B, and so on.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }

    /// Returns the client's letter.
    pub fn letter(self) -> char {
        char::from(b'A' + self.0)
    }
}

impl fmt::Display for ClientId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.letter())
    }
}

impl Serialize for ClientId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_char(self.letter())
    }
}

/// The number of times that a client has restarted, which tells its processes apart.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Generation(u8);

impl Generation {
    /// The generation of the process with which a client begins a run.
    pub const FIRST: Generation = Generation(0);

    /// Returns the generation after this one.
    pub fn next(self) -> Generation {
        Generation(self.0.saturating_add(1))
    }
}

/// The identifier of one process of a client. Sessions, keys and connections belong to a process,
/// while partitions and clocks belong to its client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ProcessId {
    /// The client on whose host the process runs.
    pub client: ClientId,
    /// The position of the process among those of its client.
    pub generation: Generation,
}

impl ProcessId {
    /// Returns the process with which `client` begins a run.
    pub const fn first(client: ClientId) -> ProcessId {
        ProcessId { client, generation: Generation::FIRST }
    }

    /// Returns whether this is a process that the same client ran before `other`.
    pub fn precedes(self, other: ProcessId) -> bool {
        self.client == other.client && self.generation < other.generation
    }

    /// Iterates over this process and the earlier ones of its client, latest first.
    pub(crate) fn with_predecessors(self) -> impl Iterator<Item = ProcessId> {
        (0..=self.generation.0)
            .rev()
            .map(move |count| ProcessId { generation: Generation(count), ..self })
    }

    /// Returns a small index that no other process has.
    pub(crate) fn index(self) -> usize {
        usize::from(self.generation.0) * ClientId::MAX + self.client.index()
    }
}

/// A set of clients.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct ClientSet(u8);

impl ClientSet {
    pub const ALL: ClientSet = ClientSet(u8::MAX);

    pub fn insert(&mut self, client: ClientId) {
        self.0 |= 1 << client.index();
    }

    pub fn contains(self, client: ClientId) -> bool {
        self.0 & 1 << client.index() != 0
    }

    pub fn union(self, other: ClientSet) -> ClientSet {
        ClientSet(self.0 | other.0)
    }

    pub fn count(self) -> u32 {
        self.0.count_ones()
    }
}

impl FromIterator<ClientId> for ClientSet {
    fn from_iter<I: IntoIterator<Item = ClientId>>(clients: I) -> ClientSet {
        ClientSet(clients.into_iter().fold(0, |set, client| set | 1 << client.index()))
    }
}

/// The identifier of a lock server. Only Redlock is modeled with more than one server.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ServerId(u8);

impl ServerId {
    /// The only server, or the first of several.
    pub const FIRST: ServerId = ServerId(0);
    /// The maximum number of servers in a run.
    pub const MAX: u8 = 7;

    /// Iterates over the first `count` servers.
    pub fn first(count: u8) -> impl Iterator<Item = ServerId> {
        (0..count).map(ServerId)
    }

    /// Iterates over the servers of a lock that has `count`, unless a single one is the whole service.
    pub fn separate(count: u8) -> impl Iterator<Item = ServerId> {
        ServerId::first(if count > 1 { count } else { 0 })
    }

    /// Returns the zero-based index.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }

    /// Returns the one-based number, for display.
    pub fn number(self) -> u8 {
        self.0 + 1
    }
}

impl Serialize for ServerId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u8(self.number())
    }
}

/// A participant that can act, send messages and receive them.
///
/// Events in the same microsecond are handled in the order of these variants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Node {
    /// A lock server.
    Server(ServerId),
    /// The storage that clients write to.
    Storage,
    /// A client.
    Client(ClientId),
}

/// A fencing token: a number that increases with each new lock holder.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Token(u64);

impl Token {
    /// The first token issued in every run. It is not 1, so that tokens are not mistaken for
    /// counts.
    pub const FIRST: Token = Token(33);

    /// Returns the next token.
    pub fn next(self) -> Token {
        Token(self.0 + 1)
    }
}

impl From<u64> for Token {
    fn from(number: u64) -> Token {
        Token(number)
    }
}

impl fmt::Display for Token {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}

/// The version of the stored value, equal to the number of accepted writes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Version(u64);

counters!(Version { 0 });

impl Version {
    /// Returns the next version.
    pub fn next(self) -> Version {
        Version(self.0 + 1)
    }
}

impl From<u64> for Version {
    fn from(number: u64) -> Version {
        Version(number)
    }
}

impl fmt::Display for Version {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}

/// The random value that a Redis or Redlock client stores under the lock key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct LockValue(u16, Generation);

impl LockValue {
    /// Creates a value from random `bits`. The low three bits are replaced with the client's index,
    /// so two clients never have the same value, and the values of a client's processes differ even
    /// if their bits agree. Real implementations avoid collisions with much longer values, which
    /// would not fit in the diagram.
    pub fn new(bits: u16, process: ProcessId) -> LockValue {
        LockValue(bits & !7 | u16::from(process.client.0), process.generation)
    }
}

impl fmt::Display for LockValue {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:04x}", self.0)
    }
}

impl Serialize for LockValue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// The number of a client's attempt at its job, starting at 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize)]
pub struct Attempt(u16);

impl Attempt {
    /// A client's first attempt.
    pub const FIRST: Attempt = Attempt(1);

    /// Returns the attempt after this one.
    pub fn next(self) -> Attempt {
        Attempt(self.0.saturating_add(1))
    }
}

/// The number of a job period, starting at 1. A scheduled job should run once in each period. The
/// number also serves as the idempotency key of the email that the job sends.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize)]
pub struct Period(NonZeroU16);

impl Period {
    /// The first job period.
    pub const FIRST: Period = Period(NonZeroU16::MIN);

    /// Returns the next job period.
    pub fn next(self) -> Period {
        Period(self.0.saturating_add(1))
    }

    /// Returns the number of the job period, starting at 1.
    pub fn number(self) -> u32 {
        self.0.get().into()
    }
}

impl fmt::Display for Period {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}
