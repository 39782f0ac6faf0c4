//! A record that clients change by compare-and-set. The server has no timers.

use crate::context::Context;
use crate::event::{Ended, EventKind};
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, LockValue, Node, Token, Version};
use crate::protocol::rules::{RecordRules, ReleaseMode};
use crate::protocol::sessions::server::{ELECTION, SERVICE};
use crate::time::{Duration, Time};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Owner {
    client: ClientId,
    identity: LockValue,
    token: Token,
}

/// The record and its server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Record {
    release: ReleaseMode,
    owner: Option<Owner>,
    version: Version,
    next_token: Token,
    /// How many elections are going on.
    elections: u8,
    /// Requests that came meanwhile.
    unheard: Vec<(ClientId, Request, Time)>,
}

impl Record {
    /// A record that names nobody.
    pub fn new(rules: RecordRules) -> Record {
        Record {
            release: rules.release,
            owner: None,
            version: Version::default(),
            next_token: Token::FIRST,
            elections: 0,
            unheard: Vec::new(),
        }
    }

    /// Handles what a client asks.
    pub fn request(
        &mut self,
        client: ClientId,
        request: Request,
        asked: Time,
        context: &mut Context,
    ) {
        if self.elections > 0 {
            return self.unheard.push((client, request, asked));
        }
        let holder = self.owner.map(|owner| owner.identity);
        let reply = match request {
            Request::Get => Reply::Record { holder, version: self.version },
            Request::Swap { version, .. } if version != self.version => Reply::Refused,
            Request::Swap { identity, version, renews } => {
                let own = self.owner.filter(|owner| owner.identity == identity);
                let token = own
                    .map_or_else(|| self.take_over(client, identity, context), |owner| owner.token);
                self.version = version.next();
                Reply::Swapped { token, renews }
            }
            Request::Release(identity) => {
                if holder == Some(identity) {
                    self.clear(Ended::Released, context);
                } else if holder.is_some() && self.release == ReleaseMode::Naive {
                    self.clear(Ended::Deleted { by: client }, context);
                } else {
                    context.emit(SERVICE, EventKind::NothingToRelease { client });
                }
                Reply::Released
            }
            Request::Acquire(_)
            | Request::Claim(..)
            | Request::Confirm(_)
            | Request::Renew(_)
            | Request::Close => {
                return;
            }
        };
        context.send(SERVICE, Node::Client(client), Message::Reply { reply, asked });
    }

    /// The store loses its leader. Returns how long it takes until there is another one.
    pub fn lose_leader(&mut self, context: &mut Context) -> Duration {
        self.elections += 1;
        if self.elections == 1 {
            context.emit(SERVICE, EventKind::LeaderLost);
        }
        ELECTION
    }

    /// A new leader answers what was asked.
    pub fn elect_leader(&mut self, context: &mut Context) {
        self.elections = self.elections.saturating_sub(1);
        if self.elections == 0 {
            context.emit(SERVICE, EventKind::LeaderElected);
            for (client, request, asked) in std::mem::take(&mut self.unheard) {
                self.request(client, request, asked, context);
            }
        }
    }

    /// Somebody clears a client's name.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        if self.holder() == Some(client) {
            self.clear(Ended::Revoked, context);
        }
    }

    /// Whom the record names, however old it is.
    pub fn holder(&self) -> Option<ClientId> {
        self.owner.map(|owner| owner.client)
    }

    fn take_over(&mut self, client: ClientId, identity: LockValue, context: &mut Context) -> Token {
        self.clear(Ended::Expired, context);
        let token = self.next_token;
        (self.owner, self.next_token) = (Some(Owner { client, identity, token }), token.next());
        context.emit(SERVICE, EventKind::Granted { client, token: Some(token) });
        token
    }

    fn clear(&mut self, why: Ended, context: &mut Context) {
        if let Some(Owner { client, .. }) = self.owner.take() {
            self.version = self.version.next();
            context.emit(SERVICE, EventKind::Ended { client, why });
        }
    }
}
