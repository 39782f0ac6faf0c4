//! The messages that clients, lock servers and the storage send to each other.

use super::event::{MessageTopic, Write};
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
        sent_at: Time,
    },
    /// A lock server answers a client.
    Reply {
        /// The answer.
        reply: Reply,
        /// When the client asked.
        request_sent_at: Time,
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
    ReadReply {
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
    WriteReply {
        /// Whether it took the write.
        accepted: bool,
    },
}

impl Message {
    /// What it is about.
    pub fn topic(&self) -> MessageTopic {
        match self {
            Message::Request { request, .. } => match request {
                Request::Acquire(_)
                | Request::Claim(..)
                | Request::Confirm(_)
                | Request::Get
                | Request::CompareAndSwap { is_renewal: false, .. } => MessageTopic::Request,
                Request::Renew(_) | Request::CompareAndSwap { is_renewal: true, .. } => {
                    MessageTopic::Renewal
                }
                Request::Release(_) | Request::Close => MessageTopic::Release,
            },
            Message::Reply { reply, .. } => match reply {
                Reply::Granted(_) | Reply::Swapped { is_renewal: false, .. } => MessageTopic::Grant,
                Reply::Queued(_) | Reply::Denied | Reply::Record { .. } => MessageTopic::Request,
                Reply::Renewed { .. } | Reply::Swapped { is_renewal: true, .. } => {
                    MessageTopic::Renewal
                }
                Reply::Lost | Reply::Unavailable | Reply::Stalled => MessageTopic::Notification,
                Reply::Released => MessageTopic::Release,
            },
            Message::PredecessorGone | Message::ConnectionClosed => MessageTopic::Notification,
            Message::Read { .. } | Message::ReadReply { .. } => MessageTopic::Read,
            Message::Write(_) | Message::WriteReply { .. } => MessageTopic::Write,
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
    CompareAndSwap {
        /// The identity of the client's process.
        identity: LockValue,
        /// The version that it has seen.
        version: Version,
        /// Whether it thinks that it has the lock.
        is_renewal: bool,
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
    Denied,
    /// The session or key lives on.
    Renewed {
        /// Whether the client holds the lock, known to it or not.
        is_holder: bool,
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
        is_renewal: bool,
    },
}
