//! The connections to lock servers that carry no messages, although the network between them works.

use crate::event::DisconnectionCause;
use crate::fact::Effect;
use crate::node::{ClientId, ServerId};
use crate::time::Time;

/// A connection that has gone silent or has been reset.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BrokenLink {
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

impl BrokenLink {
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
pub struct BrokenLinks(Vec<BrokenLink>);

impl BrokenLinks {
    pub fn add(&mut self, link: BrokenLink) {
        self.0.push(link);
    }

    /// Removes and returns the connections that satisfy `matches`.
    pub fn take(&mut self, matches: impl Fn(&BrokenLink) -> bool) -> Vec<BrokenLink> {
        self.0.extract_if(.., |link| matches(link)).collect()
    }

    /// Removes and returns the silent connections to one server, or to any if `None`.
    pub fn take_silent(&mut self, server: Option<ServerId>) -> Vec<BrokenLink> {
        self.take(|link| {
            link.cause == DisconnectionCause::Silence && (server.is_none() || link.server == server)
        })
    }

    /// Returns what keeps messages between `client` and `server` from being carried. While the servers
    /// refuse connections, a request counts as an attempt to connect, and so reaches them.
    pub fn obstacle(&self, client: ClientId, server: ServerId) -> Option<Effect> {
        let blocks = |link: &&BrokenLink| {
            link.client == client
                && link.server.is_none_or(|own| own == server)
                && (link.cause == DisconnectionCause::Silence || link.until.is_some())
        };
        self.0.iter().find(blocks).map(BrokenLink::effect)
    }
}
