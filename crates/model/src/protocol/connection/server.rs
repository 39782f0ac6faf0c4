//! A lock that lives as long as the connection of its holder.
//!
//! Every message of a connection carries the time at which that was opened. So a repeated request
//! has no second effect, as with TCP.

use crate::context::Context;
use crate::event::{Ended, EventKind, Write};
use crate::event_queue::Scheduled;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, Node, ServerId};
use crate::protocol::rules::ConnectionRules;
use crate::protocol::sessions::server::SERVICE;
use crate::time::{Duration, Time};

/// What the server knows of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Peer {
    /// When it opened its newest connection.
    opened: Option<Time>,
    /// Whether it was given the lock there, and has not unlocked.
    has_locked: bool,
    /// When keepalive gives up, if the client is cut off.
    timeout: Option<Time>,
    /// How many old primaries live on for it.
    old_primaries: u8,
}

/// The server, and the pool in front of it if there is one.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Connections {
    rules: ConnectionRules,
    /// Whether clients wait for the lock. Otherwise they call `pg_try_advisory_lock`.
    has_queue: bool,
    peers: Vec<Peer>,
    /// Who got the lock last, unless it is free.
    holder: Option<ClientId>,
    /// How many unlocks it takes to free it. Only a pool makes that more than one.
    depth: u32,
    queue: Vec<ClientId>,
}

impl Connections {
    /// A server without connections.
    pub fn new(rules: ConnectionRules, has_queue: bool) -> Connections {
        Connections {
            rules,
            has_queue,
            peers: vec![Peer::default(); ClientId::MOST],
            holder: None,
            depth: 0,
            queue: Vec::new(),
        }
    }

    /// Handles what a client asks on the connection that it has `opened`.
    pub fn request(
        &mut self,
        client: ClientId,
        request: Request,
        opened: Time,
        context: &mut Context,
    ) {
        let peer = &mut self.peers[client.index()];
        let is_new = peer.opened.replace(opened) != Some(opened);
        // On an old primary, a client is alone.
        let holds = peer.has_locked || peer.old_primaries > 0;
        let reply = match request {
            Request::Acquire(_) if holds => Reply::Granted(None),
            Request::Acquire(_) if is_new => return self.lock(client, context),
            Request::Acquire(_) if self.is_queued(client) => return,
            Request::Renew(_) if holds => Reply::Renewed { holds },
            Request::Acquire(_) | Request::Renew(_) => Reply::Lost,
            Request::Release(_) => {
                self.unlock(client, context);
                Reply::Released
            }
            Request::Close => {
                self.disconnect(client, context);
                Reply::Released
            }
            Request::Claim(..) | Request::Confirm(_) | Request::Get | Request::Swap { .. } => {
                return;
            }
        };
        self.reply(client, reply, context);
    }

    /// A client's link was cut or healed, so keepalive begins or stops to count.
    pub fn watch_link(&mut self, client: ClientId, context: &mut Context) {
        let timeout = &mut self.peers[client.index()].timeout;
        if !context.network.is_cut(client, ServerId::FIRST) {
            *timeout = None;
            context
                .event_queue
                .cancel(|what| *what == Scheduled::LeaseCheck(ServerId::FIRST, client));
        } else if timeout.is_none() {
            let at = *timeout.insert(context.now + self.rules.keepalive);
            context.check_lease(ServerId::FIRST, client, at);
        }
    }

    /// Closes a client's connection if keepalive has given up.
    pub fn check(&mut self, client: ClientId, context: &mut Context) {
        if self.peers[client.index()].timeout.is_some_and(|at| at <= context.now) {
            context.faults.note(context.now);
            context.faults.extend_horizon(context.now);
            self.disconnect(client, context);
        }
    }

    /// When keepalive frees the lock, if its holder is cut off.
    pub fn timeout(&self) -> Option<Time> {
        self.peers[self.holder?.index()].timeout.filter(|_| !self.rules.is_pooled)
    }

    /// Ends a client's session. A waiter's query fails, and a holder is not told.
    pub fn terminate(&mut self, client: ClientId, why: Ended, context: &mut Context) {
        if self.dequeue(client, why, context) {
            self.reply(client, Reply::Lost, context);
        }
        if self.holder == Some(client) || self.peers[client.index()].has_locked {
            self.free(why, context);
        }
    }

    /// A standby takes over. It has no sessions and no locks.
    pub fn promote_standby(&mut self, context: &mut Context) {
        context.emit(SERVICE, EventKind::Promoted { behind: Duration::ZERO });
        self.forget(context);
    }

    /// All sessions end, and the lock with them.
    pub fn forget(&mut self, context: &mut Context) {
        for client in self.queue.clone() {
            self.dequeue(client, Ended::Forgotten, context);
            self.reply(client, Reply::Lost, context);
        }
        self.free(Ended::Forgotten, context);
    }

    /// The same, but the old primary lives on for one client.
    pub fn split(&mut self, client: ClientId, length: Option<Duration>, context: &mut Context) {
        self.promote_standby(context);
        self.peers[client.index()].old_primaries += 1;
        context.emit(SERVICE, EventKind::LivesOn { client, length });
    }

    /// Whether an old primary lives on.
    pub fn is_split(&self) -> bool {
        self.peers.iter().any(|peer| peer.old_primaries > 0)
    }

    /// The primary that lived on for a client is gone.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        self.peers[client.index()].old_primaries -= 1;
        context.emit(SERVICE, EventKind::SteppedDown { client });
    }

    /// Who got the lock last, unless it is free.
    pub fn holder(&self) -> Option<ClientId> {
        self.holder
    }

    /// Whether a client waits for the lock in the server.
    pub fn is_queued(&self, client: ClientId) -> bool {
        self.queue.contains(&client)
    }

    /// Whether the session in which a write was sent still has the lock.
    pub fn can_commit(&self, write: &Write) -> bool {
        let peer = self.peers[write.client.index()];
        peer.has_locked && peer.opened <= Some(write.sent)
    }

    fn lock(&mut self, client: ClientId, context: &mut Context) {
        match self.holder {
            None => self.grant(client, context),
            Some(holder) if self.rules.is_pooled && runs_on_locked_connection(context) => {
                context.emit(SERVICE, EventKind::Ended { client: holder, why: Ended::Shared });
                self.grant(client, context);
            }
            Some(_) if self.has_queue => {
                self.queue.push(client);
                context.emit(SERVICE, EventKind::Queued { client, token: None });
            }
            Some(_) => self.reply(client, Reply::Refused, context),
        }
    }

    fn unlock(&mut self, client: ClientId, context: &mut Context) {
        self.dequeue(client, Ended::Released, context);
        if std::mem::take(&mut self.peers[client.index()].has_locked) {
            let missed = self.rules.is_pooled && !runs_on_locked_connection(context);
            self.depth -= u32::from(!missed);
            match self.depth {
                0 => self.free(Ended::Released, context),
                _ => context.emit(SERVICE, EventKind::StaysLocked { client, missed }),
            }
        }
    }

    /// A pool keeps its own connection open when a client's ends.
    fn disconnect(&mut self, client: ClientId, context: &mut Context) {
        self.dequeue(client, Ended::Disconnected, context);
        if std::mem::take(&mut self.peers[client.index()].has_locked) && !self.rules.is_pooled {
            self.free(Ended::Disconnected, context);
        }
    }

    fn dequeue(&mut self, client: ClientId, why: Ended, context: &mut Context) -> bool {
        let was_queued = self.is_queued(client);
        if was_queued {
            self.queue.retain(|waiter| *waiter != client);
            context.emit(SERVICE, EventKind::WaiterGone { client, why });
        }
        was_queued
    }

    fn free(&mut self, why: Ended, context: &mut Context) {
        let Some(client) = self.holder.take() else { return };
        self.depth = 0;
        self.peers.iter_mut().for_each(|peer| peer.has_locked = false);
        context.emit(SERVICE, EventKind::Ended { client, why });
        if !self.queue.is_empty() {
            let next = self.queue.remove(0);
            self.grant(next, context);
        }
    }

    fn grant(&mut self, client: ClientId, context: &mut Context) {
        (self.holder, self.depth) = (Some(client), self.depth + 1);
        self.peers[client.index()].has_locked = true;
        context.emit(SERVICE, EventKind::Granted { client, token: None });
        self.reply(client, Reply::Granted(None), context);
    }

    fn reply(&self, client: ClientId, reply: Reply, context: &mut Context) {
        if let Some(asked) = self.peers[client.index()].opened {
            context.send(SERVICE, Node::Client(client), Message::Reply { reply, asked });
        }
    }
}

/// Other traffic decides which connection a pool hands out, so here chance does.
fn runs_on_locked_connection(context: &mut Context) -> bool {
    context.random.bits() & 1 == 0
}
