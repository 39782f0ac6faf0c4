//! The messages that clients, lock servers and the storage send to each other.

use super::event::{Topic, Write};
use super::node::{Attempt, ClientId, LockValue, Node, Period, Token, Version};
use super::time::Time;

/// A message on its way.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Envelope {
    /// Who sent it.
    pub from: Node,
    /// Who is to get it.
    pub to: Node,
    /// What it says.
    pub message: Message,
}

/// What a message says.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// A client asks something of a lock server.
    Request {
        /// What it asks.
        request: Request,
        /// When it asked; the answer repeats it.
        asked: Time,
    },
    /// A lock server answers a client.
    Reply {
        /// The answer.
        reply: Reply,
        /// When the client asked.
        asked: Time,
    },
    /// A lock server tells a waiting client that the one before it in the queue is gone.
    PredecessorGone,
    /// A lock server that has lost its leader closes a client's connection.
    ConnectionClosed,
    /// A client asks the storage for its value.
    Read {
        /// Its token, which a storage may remember.
        token: Option<Token>,
        /// Its lock value, if it is to leave it there.
        value: Option<LockValue>,
        /// The attempt that reads; the answer repeats it.
        attempt: Attempt,
    },
    /// The storage answers.
    Value {
        /// The attempt that has read.
        attempt: Attempt,
        /// Who wrote the stored value; nobody, if it is still empty.
        value: Option<ClientId>,
        /// The version of the value.
        version: Version,
    },
    /// A client writes to the storage.
    Write(Write),
    /// The storage answers.
    WriteAnswer {
        /// Whether it took the write.
        accepted: bool,
    },
}

impl Message {
    /// What it is about.
    pub fn topic(&self) -> Topic {
        match self {
            Message::Request { request, .. } => match request {
                Request::Acquire(_)
                | Request::Claim(..)
                | Request::Confirm(_)
                | Request::Get
                | Request::Swap { renews: false, .. } => Topic::Request,
                Request::Renew(_) | Request::Swap { renews: true, .. } => Topic::Renewal,
                Request::Release(_) | Request::Close => Topic::Release,
            },
            Message::Reply { reply, .. } => match reply {
                Reply::Granted(_) | Reply::Swapped { renews: false, .. } => Topic::Grant,
                Reply::Queued(_) | Reply::Refused | Reply::Record { .. } => Topic::Request,
                Reply::Renewed { .. } | Reply::Swapped { renews: true, .. } => Topic::Renewal,
                Reply::Lost | Reply::Unavailable | Reply::Stalled => Topic::News,
                Reply::Released => Topic::Release,
            },
            Message::PredecessorGone | Message::ConnectionClosed => Topic::News,
            Message::Read { .. } | Message::Value { .. } => Topic::Read,
            Message::Write(_) | Message::WriteAnswer { .. } => Topic::Write,
        }
    }
}

/// What a client asks of a lock server.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Request {
    /// The lock, or a place in the queue for it. The value matters to Redis only.
    Acquire(LockValue),
    /// Whether it is the client's turn, after the one before it is gone. The token is the one
    /// that it got with its place in the queue.
    Confirm(Option<Token>),
    /// More time for its session or key.
    Renew(LockValue),
    /// To take the lock back, and the place in the queue.
    Release(LockValue),
    /// For a key, unless a key was granted for this period or a later one.
    Claim(LockValue, Period),
    /// To read the record.
    Get,
    /// To name the client in the record, if that has not changed.
    Swap {
        /// The identity of the client's process.
        identity: LockValue,
        /// The version that it has seen.
        version: Version,
        /// Whether it thinks that it has the lock.
        renews: bool,
    },
    /// The client's process has ended, and its kernel closes the connection.
    Close,
}

/// What a lock server answers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reply {
    /// The client holds the lock.
    Granted(Option<Token>),
    /// It has a place in the queue, and maybe the token that goes with it.
    Queued(Option<Token>),
    /// Somebody else has the key, and there is no queue.
    Refused,
    /// The session or key lives on.
    Renewed {
        /// Whether the client holds the lock, known to it or not.
        holds: bool,
    },
    /// There is no such session or key any more.
    Lost,
    /// The client does not hold the lock any more.
    Released,
    /// The service cannot serve the request now.
    Unavailable,
    /// TCP has delivered the request, so it is not sent again. But no answer will come.
    Stalled,
    /// The record.
    Record {
        /// The identity that it names.
        holder: Option<LockValue>,
        /// Its version.
        version: Version,
    },
    /// The record names the client, and has the next version.
    Swapped {
        /// It rises whenever the holder changes.
        token: Token,
        /// As in the request.
        renews: bool,
    },
}
