//! The messages exchanged by clients, lock servers and storage.

use super::event::{MessageTopic, Write};
use super::fact::MessageHeader;
use super::fault::Route;
use super::node::{
    Attempt, ClientId, Generation, LockValue, Node, Period, ProcessId, Token, Version,
};
use super::time::{Duration, Time};
use crate::counter::counters;

/// A message in flight.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Envelope {
    /// The sender.
    pub from: Node,
    /// The recipient.
    pub to: Node,
    /// Which process of the client sent the message, or is meant to receive it.
    pub generation: Generation,
    /// The payload.
    pub message: Message,
}

counters!(Envelope { message });

impl Envelope {
    /// Returns the process at the client's end, or `None` if no client is at either end.
    pub fn process(&self) -> Option<ProcessId> {
        match (self.from, self.to) {
            (Node::Client(client), _) | (_, Node::Client(client)) => {
                Some(ProcessId { client, generation: self.generation })
            }
            _ => None,
        }
    }

    /// Returns the header of the message, given the current attempt of each client, or `None` if no
    /// client is at either end.
    pub fn header(&self, attempts: &[Attempt; ClientId::MAX]) -> Option<MessageHeader> {
        let (client, route) = match (self.from, self.to) {
            (Node::Client(client), Node::Server(server)) => {
                (client, Route::ToService(Some(server)))
            }
            (Node::Server(server), Node::Client(client)) => {
                (client, Route::FromService(Some(server)))
            }
            (Node::Client(client), Node::Storage) => (client, Route::ToStorage),
            (Node::Storage, Node::Client(client)) => (client, Route::FromStorage),
            _ => return None,
        };
        Some(MessageHeader {
            client,
            attempt: attempts[client.index()],
            route,
            topic: self.message.topic(),
        })
    }
}

/// The payload of a message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// A request from a client to a lock server.
    Request {
        /// The requested operation.
        request: Request,
        /// The send time, which the reply echoes.
        sent_at: Time,
    },
    /// A reply from a lock server to a client.
    Reply {
        /// The result of the request.
        reply: Reply,
        /// The send time of the request.
        request_sent_at: Time,
    },
    /// A notification to a waiter that the client ahead of it has left the wait queue, or has
    /// released the key that the waiter has subscribed to.
    PredecessorGone,
    /// A notification that a lock server has closed the client's connection because the service
    /// lost its leader.
    ConnectionClosed,
    /// A notice from the client's own driver that it has given up a connection, along with any request
    /// that was waiting on it, and that it can send again. It does not cross the network.
    ConnectionReplaced,
    /// A client's request for the stored value.
    Read {
        /// The client's fencing token, which storage may record.
        token: Option<Token>,
        /// The client's lock value, if storage should record it.
        value: Option<LockValue>,
        /// The client's attempt number, which the reply echoes.
        attempt: Attempt,
    },
    /// The reply to a read.
    ReadReply {
        /// The attempt number from the read request.
        attempt: Attempt,
        /// The client that wrote the stored value, or `None` if storage is empty.
        value: Option<ClientId>,
        /// The version of the value.
        version: Version,
    },
    /// A client's write to storage.
    Write(Write),
    /// The reply to a write.
    WriteReply {
        /// Whether storage accepted the write.
        accepted: bool,
    },
}

counters!(Message {
    Message::Request { sent_at, .. } => sent_at,
    Message::Request { request: Request::CompareAndSwap { version, .. }, .. } => version,
    Message::Reply { request_sent_at, .. } => request_sent_at,
    Message::Reply { reply: Reply::Record { version, .. }, .. } => version,
    Message::ReadReply { version, .. } => version,
    Message::Write(Write { base_version, .. }) => base_version,
    Message::Write(Write { sent_at, .. }) => sent_at,
});

impl Message {
    /// Returns when this request to a lock server, or the request that this reply answers, was sent.
    pub fn request_time(&self) -> Option<Time> {
        match *self {
            Message::Request { sent_at, .. } | Message::Reply { request_sent_at: sent_at, .. } => {
                Some(sent_at)
            }
            _ => None,
        }
    }

    /// Returns the topic of the message.
    pub fn topic(&self) -> MessageTopic {
        match self {
            Message::Request { request, .. } => match request {
                Request::Acquire(_)
                | Request::Claim(..)
                | Request::Confirm(_)
                | Request::Get
                | Request::CompareAndSwap { is_renewal: false, .. } => MessageTopic::Request,
                Request::Reacquire
                | Request::Renew(_)
                | Request::CompareAndSwap { is_renewal: true, .. } => MessageTopic::Renewal,
                Request::Release(_) | Request::Close => MessageTopic::Release,
            },
            Message::Reply { reply, .. } => match reply {
                Reply::Granted(_) | Reply::Swapped { is_renewal: false, .. } => MessageTopic::Grant,
                Reply::Queued(_)
                | Reply::Denied
                | Reply::Subscribed { .. }
                | Reply::Record { .. } => MessageTopic::Request,
                Reply::Renewed { .. } | Reply::Swapped { is_renewal: true, .. } => {
                    MessageTopic::Renewal
                }
                Reply::Lost | Reply::Unavailable | Reply::Stalled => MessageTopic::Notification,
                Reply::Released => MessageTopic::Release,
            },
            Message::PredecessorGone | Message::ConnectionClosed | Message::ConnectionReplaced => {
                MessageTopic::Notification
            }
            Message::Read { .. } | Message::ReadReply { .. } => MessageTopic::Read,
            Message::Write(_) | Message::WriteReply { .. } => MessageTopic::Write,
        }
    }
}

/// A request from a client to a lock server.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Request {
    /// Acquires the lock or joins the wait queue. Only Redis uses the value.
    Acquire(LockValue),
    /// Checks whether the client holds the lock now that the client ahead of it has left the wait
    /// queue. Carries the token that the client received when it joined the queue.
    Confirm(Option<Token>),
    /// Renews the session or lock key.
    Renew(LockValue),
    /// Acquires the lock again with a new session, after a renewal was denied. It never waits.
    Reacquire,
    /// Releases the lock and leaves the wait queue.
    Release(LockValue),
    /// Acquires the lock key, unless it was already granted for this job period or a later one.
    Claim(LockValue, Period),
    /// Reads the state of the lock, without renewing anything.
    Get,
    /// Sets the client as the holder in the record, unless the record has changed.
    CompareAndSwap {
        /// The identity of the client's process.
        identity: LockValue,
        /// The record version that the client last observed.
        version: Version,
        /// Whether the client believes that it already holds the lock.
        is_renewal: bool,
    },
    /// Closes the connection, as the kernel does when the client's process exits.
    Close,
}

/// A lock server's reply to a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reply {
    /// The client holds the lock.
    Granted(Option<Token>),
    /// The client has joined the wait queue, possibly with a token.
    Queued(Option<Token>),
    /// Another client holds the lock, and there is no wait queue.
    Denied,
    /// Another client holds the lock, and the server notifies this client if it is released.
    Subscribed {
        /// The remaining TTL of the lock key.
        expires_in: Duration,
    },
    /// The session or lock key was renewed.
    Renewed {
        /// Whether the client holds the lock, which it may not know yet.
        is_holder: bool,
    },
    /// The session or lock key no longer exists.
    Lost,
    /// The client no longer holds the lock.
    Released,
    /// The service cannot serve the request now.
    Unavailable,
    /// The request will get no timely reply. No real server sends this. It tells a client to wait for
    /// its library's timeout instead of resending.
    Stalled,
    /// The current lock record.
    Record {
        /// The identity of the holder, if any.
        holder: Option<LockValue>,
        /// The version of the record.
        version: Version,
    },
    /// The compare-and-swap succeeded: the client is now the holder in the record, and the version
    /// was incremented.
    Swapped {
        /// A token that increases whenever the holder changes.
        token: Token,
        /// The `is_renewal` flag of the request.
        is_renewal: bool,
    },
}
