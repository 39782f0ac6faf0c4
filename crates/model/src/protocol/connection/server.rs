//! A lock that lives as long as the connection of its holder.
//!
//! Every message of a connection carries the time at which that was opened. So a repeated request
//! has no second effect, as with TCP.

use crate::context::Context;
use crate::event::{EventKind, LockEndReason, Write};
use crate::event_queue::ScheduledEvent;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, Node, ServerId};
use crate::protocol::rules::ConnectionRules;
use crate::protocol::sessions::server::SERVICE_NODE;
use crate::time::{Duration, Time};

/// What the server knows of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Peer {
    /// When it opened its newest connection.
    connected_at: Option<Time>,
    /// Whether it was given the lock there, and has not unlocked.
    has_locked: bool,
    /// When keepalive gives up, if the client is cut off.
    keepalive_deadline: Option<Time>,
    /// How many old primaries live on for it.
    old_primaries: u8,
}

/// The server, and the pool in front of it if there is one.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionService {
    rules: ConnectionRules,
    /// Whether clients wait for the lock. Otherwise they call `pg_try_advisory_lock`.
    has_queue: bool,
    peers: Vec<Peer>,
    /// Who got the lock last, unless it is free.
    holder: Option<ClientId>,
    /// How many unlocks it takes to free it. Only a pool makes that more than one.
    lock_count: u32,
    queue: Vec<ClientId>,
}

impl ConnectionService {
    /// A server without connections.
    pub fn new(rules: ConnectionRules, has_queue: bool) -> ConnectionService {
        ConnectionService {
            rules,
            has_queue,
            peers: vec![Peer::default(); ClientId::MAX],
            holder: None,
            lock_count: 0,
            queue: Vec::new(),
        }
    }

    /// Handles what a client asks on the connection that it has `opened`.
    pub fn handle_request(
        &mut self,
        client: ClientId,
        request: Request,
        opened: Time,
        context: &mut Context,
    ) {
        let peer = &mut self.peers[client.index()];
        let is_new = peer.connected_at.replace(opened) != Some(opened);
        // On an old primary, a client is alone.
        let is_holder = peer.has_locked || peer.old_primaries > 0;
        let reply = match request {
            Request::Acquire(_) if is_holder => Reply::Granted(None),
            Request::Acquire(_) if is_new => return self.lock(client, context),
            Request::Acquire(_) if self.is_queued(client) => return,
            Request::Renew(_) if is_holder => Reply::Renewed { is_holder },
            Request::Acquire(_) | Request::Renew(_) => Reply::Lost,
            Request::Release(_) => {
                self.unlock(client, context);
                Reply::Released
            }
            Request::Close => {
                self.disconnect(client, context);
                Reply::Released
            }
            Request::Claim(..)
            | Request::Confirm(_)
            | Request::Get
            | Request::CompareAndSwap { .. } => {
                return;
            }
        };
        self.reply(client, reply, context);
    }

    /// A client's link was cut or healed, so keepalive begins or stops to count.
    pub fn on_connectivity_change(&mut self, client: ClientId, context: &mut Context) {
        let timeout = &mut self.peers[client.index()].keepalive_deadline;
        if !context.network.is_partitioned(client, ServerId::FIRST) {
            *timeout = None;
            context
                .event_queue
                .cancel(|what| *what == ScheduledEvent::LeaseCheck(ServerId::FIRST, client));
        } else if timeout.is_none() {
            let at = *timeout.insert(context.now + self.rules.keepalive);
            context.schedule_lease_check(ServerId::FIRST, client, at);
        }
    }

    /// Closes a client's connection if keepalive has given up.
    pub fn check_keepalive(&mut self, client: ClientId, context: &mut Context) {
        if self.peers[client.index()].keepalive_deadline.is_some_and(|at| at <= context.now) {
            context.faults.record_activity(context.now);
            context.faults.extend_horizon(context.now);
            self.disconnect(client, context);
        }
    }

    /// When keepalive frees the lock, if its holder is cut off.
    pub fn holder_keepalive_deadline(&self) -> Option<Time> {
        self.peers[self.holder?.index()].keepalive_deadline.filter(|_| !self.rules.is_pooled)
    }

    /// Ends a client's session. A waiter's query fails, and a holder is not told.
    pub fn terminate(&mut self, client: ClientId, why: LockEndReason, context: &mut Context) {
        if self.dequeue(client, why, context) {
            self.reply(client, Reply::Lost, context);
        }
        if self.holder == Some(client) || self.peers[client.index()].has_locked {
            self.free_lock(why, context);
        }
    }

    /// A standby takes over. It has no sessions and no locks.
    pub fn promote_standby(&mut self, context: &mut Context) {
        context.emit(SERVICE_NODE, EventKind::ReplicaPromoted { lag: Duration::ZERO });
        self.drop_all_sessions(context);
    }

    /// All sessions end, and the lock with them.
    pub fn drop_all_sessions(&mut self, context: &mut Context) {
        for client in self.queue.clone() {
            self.dequeue(client, LockEndReason::StateLost, context);
            self.reply(client, Reply::Lost, context);
        }
        self.free_lock(LockEndReason::StateLost, context);
    }

    /// The same, but the old primary lives on for one client.
    pub fn begin_split_brain(
        &mut self,
        client: ClientId,
        duration: Option<Duration>,
        context: &mut Context,
    ) {
        self.promote_standby(context);
        self.peers[client.index()].old_primaries += 1;
        context.emit(SERVICE_NODE, EventKind::SplitBrainBegan { client, duration });
    }

    /// Whether an old primary lives on.
    pub fn has_split_brain(&self) -> bool {
        self.peers.iter().any(|peer| peer.old_primaries > 0)
    }

    /// The primary that lived on for a client is gone.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        self.peers[client.index()].old_primaries -= 1;
        context.emit(SERVICE_NODE, EventKind::SplitBrainEnded { client });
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
        peer.has_locked && peer.connected_at <= Some(write.sent_at)
    }

    fn lock(&mut self, client: ClientId, context: &mut Context) {
        match self.holder {
            None => self.grant(client, context),
            Some(holder) if self.rules.is_pooled && runs_on_locked_connection(context) => {
                context.emit(
                    SERVICE_NODE,
                    EventKind::LockEnded {
                        client: holder,
                        reason: LockEndReason::ConnectionReused,
                    },
                );
                self.grant(client, context);
            }
            Some(_) if self.has_queue => {
                self.queue.push(client);
                context.emit(SERVICE_NODE, EventKind::Queued { client, token: None });
            }
            Some(_) => self.reply(client, Reply::Denied, context),
        }
    }

    fn unlock(&mut self, client: ClientId, context: &mut Context) {
        self.dequeue(client, LockEndReason::Released, context);
        if std::mem::take(&mut self.peers[client.index()].has_locked) {
            let wrong_connection = self.rules.is_pooled && !runs_on_locked_connection(context);
            self.lock_count -= u32::from(!wrong_connection);
            match self.lock_count {
                0 => self.free_lock(LockEndReason::Released, context),
                _ => context
                    .emit(SERVICE_NODE, EventKind::UnlockIneffective { client, wrong_connection }),
            }
        }
    }

    /// A pool keeps its own connection open when a client's ends.
    fn disconnect(&mut self, client: ClientId, context: &mut Context) {
        self.dequeue(client, LockEndReason::Disconnected, context);
        if std::mem::take(&mut self.peers[client.index()].has_locked) && !self.rules.is_pooled {
            self.free_lock(LockEndReason::Disconnected, context);
        }
    }

    fn dequeue(&mut self, client: ClientId, reason: LockEndReason, context: &mut Context) -> bool {
        let was_queued = self.is_queued(client);
        if was_queued {
            self.queue.retain(|waiter| *waiter != client);
            context.emit(SERVICE_NODE, EventKind::WaiterRemoved { client, reason });
        }
        was_queued
    }

    fn free_lock(&mut self, reason: LockEndReason, context: &mut Context) {
        let Some(client) = self.holder.take() else { return };
        self.lock_count = 0;
        self.peers.iter_mut().for_each(|peer| peer.has_locked = false);
        context.emit(SERVICE_NODE, EventKind::LockEnded { client, reason });
        if !self.queue.is_empty() {
            let next = self.queue.remove(0);
            self.grant(next, context);
        }
    }

    fn grant(&mut self, client: ClientId, context: &mut Context) {
        (self.holder, self.lock_count) = (Some(client), self.lock_count + 1);
        self.peers[client.index()].has_locked = true;
        context.emit(SERVICE_NODE, EventKind::Granted { client, token: None });
        self.reply(client, Reply::Granted(None), context);
    }

    fn reply(&self, client: ClientId, reply: Reply, context: &mut Context) {
        if let Some(request_sent_at) = self.peers[client.index()].connected_at {
            context.send(
                SERVICE_NODE,
                Node::Client(client),
                Message::Reply { reply, request_sent_at },
            );
        }
    }
}

/// Other traffic decides which connection a pool hands out, so here chance does.
fn runs_on_locked_connection(context: &mut Context) -> bool {
    context.random.next_u16() & 1 == 0
}
