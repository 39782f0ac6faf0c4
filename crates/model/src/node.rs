//! Names for what takes part in a run, and the numbers they hand to each other.

use std::fmt;
use std::num::NonZeroU16;

use serde::{Serialize, Serializer};

/// A client, A to E.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ClientId(u8);

impl ClientId {
    /// The client that asks first, and to which every preset's fault happens.
    pub const A: ClientId = ClientId(0);
    /// The client that asks second.
    pub const B: ClientId = ClientId(1);
    /// How many clients a run can have at the most.
    pub const MAX: usize = 5;

    /// The first `count` clients, at most [`ClientId::MAX`].
    pub fn first(count: usize) -> impl Iterator<Item = ClientId> {
        (0..count.min(ClientId::MAX) as u8).map(ClientId)
    }

    /// 0 for A, 1 for B, and so on.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }

    /// The client's letter.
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
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_char(self.letter())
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

/// A server of the lock service. Only Redlock has more than one that matters here.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ServerId(u8);

impl ServerId {
    /// The only server, or the first of several.
    pub const FIRST: ServerId = ServerId(0);
    /// How many servers a run can have at the most.
    pub const MAX: u8 = 7;

    /// The first `count` servers.
    pub fn first(count: u8) -> impl Iterator<Item = ServerId> {
        (0..count).map(ServerId)
    }

    /// 0 for the first server.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }

    /// 1 for the first server, as people count.
    pub fn number(self) -> u8 {
        self.0 + 1
    }
}

impl Serialize for ServerId {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_u8(self.number())
    }
}

/// Everything that can act, send and receive.
///
/// The order of the variants is the order in which things that happen in the same microsecond
/// are handled.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Node {
    /// A server of the lock service.
    Server(ServerId),
    /// The storage that the clients write to.
    Storage,
    /// A client.
    Client(ClientId),
}

/// A fencing token: a number that rises with every new holder of the lock.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Token(u64);

impl Token {
    /// The token of the first client in every run. It is not 1 so that a token is not mistaken
    /// for a count of anything.
    pub const FIRST: Token = Token(33);

    /// The next higher token.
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

/// The version of the stored value: how many writes the storage has accepted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Version(u64);

impl Version {
    /// The version after one more accepted write.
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

/// The random value that a client of Redis or Redlock stores under the lock's key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct LockValue(u16);

impl LockValue {
    /// A value of `bits` random bits, a few of which are given up so that no two clients ever
    /// have the same: real values are long enough for that, and too long to show.
    pub fn new(bits: u16, client: ClientId) -> LockValue {
        LockValue(bits & !7 | u16::from(client.0))
    }
}

impl fmt::Display for LockValue {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:04x}", self.0)
    }
}

impl Serialize for LockValue {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(self)
    }
}

/// Which attempt of a client at its job, counted from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize)]
pub struct Attempt(u16);

impl Attempt {
    /// The attempt with which a client starts.
    pub const FIRST: Attempt = Attempt(1);

    pub(super) fn next(self) -> Attempt {
        Attempt(self.0.saturating_add(1))
    }
}

/// A period of a scheduled job, counted from 1. It is also the idempotency key of its e-mail.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize)]
pub struct Period(NonZeroU16);

impl Period {
    /// The period with which a run starts.
    pub const FIRST: Period = Period(NonZeroU16::MIN);

    /// The period after this one.
    pub fn next(self) -> Period {
        Period(self.0.saturating_add(1))
    }

    /// 1 for the first period.
    pub fn number(self) -> u32 {
        self.0.get().into()
    }
}

impl fmt::Display for Period {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}
