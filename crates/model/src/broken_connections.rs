//! The connections to lock servers that carry no messages, although the network between them works.

use crate::event::DisconnectionCause;
use crate::fact::Effect;
use crate::node::{ClientId, ServerId};
use crate::time::Time;

/// A connection that has gone silent or has been reset.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BrokenConnection {
    pub client: ClientId,
    /// The server at the other end, or `None` for all of them.
    pub server: Option<ServerId>,
    pub cause: DisconnectionCause,
    /// When it broke.
    pub since: Time,
    /// When the client has a new connection, which can be [`Time::NEVER`]. `None` while that depends on
    /// the end of an outage.
    pub until: Option<Time>,
}

impl BrokenConnection {
    /// Returns what the connection does to messages.
    pub fn effect(&self) -> Effect {
        match self.cause {
            DisconnectionCause::Silence => Effect::Silence(self.client),
            DisconnectionCause::Backoff => Effect::Reconnection(self.client),
        }
    }
}

/// The broken connections of all clients.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct BrokenConnections(Vec<BrokenConnection>);

impl BrokenConnections {
    pub fn add(&mut self, broken: BrokenConnection) {
        self.0.push(broken);
    }

    /// Removes and returns the connections that satisfy `matches`.
    pub fn take(&mut self, matches: impl Fn(&BrokenConnection) -> bool) -> Vec<BrokenConnection> {
        self.0.extract_if(.., |broken| matches(broken)).collect()
    }

    /// Removes and returns the silent connections to one server, or to any if `None`.
    pub fn take_silent(&mut self, server: Option<ServerId>) -> Vec<BrokenConnection> {
        self.take(|broken| {
            broken.cause == DisconnectionCause::Silence
                && (server.is_none() || broken.server == server)
        })
    }

    /// Returns what keeps messages between `client` and `server` from being carried. While the servers
    /// refuse connections, a request counts as an attempt to connect, and so reaches them.
    pub fn obstacle(&self, client: ClientId, server: ServerId) -> Option<Effect> {
        let blocks = |broken: &&BrokenConnection| {
            broken.client == client
                && broken.server.is_none_or(|own| own == server)
                && (broken.cause == DisconnectionCause::Silence || broken.until.is_some())
        };
        self.0.iter().find(blocks).map(BrokenConnection::effect)
    }
}
