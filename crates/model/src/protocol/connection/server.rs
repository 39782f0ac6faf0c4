//! The server side of a connection-based lock.
//!
//! Every message carries the time at which its connection was opened. The server uses that time to
//! deduplicate retransmitted requests, as TCP would.

use crate::context::Context;
use crate::event::{EventKind, LockEndReason, Write};
use crate::event_queue::ScheduledEvent;
use crate::fact::Fact;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, Node, ServerId};
use crate::protocol::rules::ConnectionRules;
use crate::protocol::sessions::server::SERVICE_NODE;
use crate::time::{Duration, Time};

/// The server's state for one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Peer {
    /// When the client opened its latest connection.
    connected_at: Option<Time>,
    /// Whether the client acquired the lock on that connection and has not unlocked it.
    has_locked: bool,
    /// When TCP keepalive times out, if the client is partitioned.
    keepalive_deadline: Option<Time>,
    /// The number of former primaries that still serve this client because of a split brain.
    old_primaries: u8,
}

/// The database server, and the connection pool in front of it if there is one.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionService {
    rules: ConnectionRules,
    /// Whether clients queue for the lock. Otherwise, they call `pg_try_advisory_lock`.
    has_queue: bool,
    peers: Vec<Peer>,
    /// The client that acquired the lock last, or `None` if the lock is free.
    holder: Option<ClientId>,
    /// The number of unlocks needed to free the lock. It exceeds 1 only with a pool.
    lock_count: u32,
    queue: Vec<ClientId>,
}

impl ConnectionService {
    /// Creates a server with no connections.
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

    /// Handles a request on the connection that the client opened at `opened_at`.
    pub fn handle_request(
        &mut self,
        client: ClientId,
        request: Request,
        opened_at: Time,
        context: &mut Context,
    ) {
        let peer = &mut self.peers[client.index()];
        let is_new = peer.connected_at.replace(opened_at) != Some(opened_at);
        // No other client can reach the old primary, so this client always holds the lock there.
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
            | Request::Reacquire
            | Request::Confirm(_)
            | Request::Get
            | Request::CompareAndSwap { .. } => {
                return;
            }
        };
        self.reply(client, reply, context);
    }

    /// Starts the keepalive timer when a client is partitioned, and cancels it when the partition
    /// heals.
    pub fn on_connectivity_change(&mut self, client: ClientId, context: &mut Context) {
        let deadline = &mut self.peers[client.index()].keepalive_deadline;
        if !context.network.is_partitioned(client, ServerId::FIRST) {
            *deadline = None;
            context
                .event_queue
                .cancel(|event| *event == ScheduledEvent::LeaseCheck(ServerId::FIRST, client));
        } else if deadline.is_none() {
            let at = *deadline.insert(context.now + self.rules.keepalive);
            context.schedule_lease_check(ServerId::FIRST, client, at);
        }
    }

    /// Closes a client's connection if keepalive has timed out.
    pub fn check_keepalive(&mut self, client: ClientId, context: &mut Context) {
        if self.peers[client.index()].keepalive_deadline.is_some_and(|at| at <= context.now) {
            context.faults.record_activity(context.now);
            context.faults.extend_horizon(context.now);
            if self.holder == Some(client)
                && let Some(effect) = context.network.obstacle(client, ServerId::FIRST)
                && !self.rules.is_pooled
            {
                context.report(Fact::KeepaliveTimedOut(effect));
            }
            self.disconnect(client, context);
        }
    }

    /// Returns when a keepalive timeout frees the lock, if the holder is partitioned.
    pub fn holder_keepalive_deadline(&self) -> Option<Time> {
        if self.rules.is_pooled {
            return None;
        }
        self.peers[self.holder?.index()].keepalive_deadline
    }

    /// Terminates a client's session. A waiter's query fails, but a holder is not notified.
    pub fn terminate(&mut self, client: ClientId, reason: LockEndReason, context: &mut Context) {
        if self.dequeue(client, reason, context) {
            self.reply(client, Reply::Lost, context);
        }
        if self.holder == Some(client) || self.peers[client.index()].has_locked {
            self.free_lock(reason, context);
        }
    }

    /// Promotes a standby, which has no sessions and no locks.
    pub fn promote_standby(&mut self, context: &mut Context) {
        context.emit(SERVICE_NODE, EventKind::ReplicaPromoted { lag: Duration::ZERO });
        self.drop_all_sessions(context);
    }

    /// Terminates all sessions, which frees the lock.
    pub fn drop_all_sessions(&mut self, context: &mut Context) {
        for client in self.queue.clone() {
            self.dequeue(client, LockEndReason::StateLost, context);
            self.reply(client, Reply::Lost, context);
        }
        self.free_lock(LockEndReason::StateLost, context);
    }

    /// Promotes a standby while the old primary keeps serving `client`.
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

    /// Returns whether an old primary is still serving `client`.
    pub fn is_on_old_primary(&self, client: ClientId) -> bool {
        self.peers[client.index()].old_primaries > 0
    }

    /// Removes the old primary that was still serving `client`.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        self.peers[client.index()].old_primaries -= 1;
        context.emit(SERVICE_NODE, EventKind::SplitBrainEnded { client });
    }

    /// Returns the client that acquired the lock last, or `None` if the lock is free.
    pub fn holder(&self) -> Option<ClientId> {
        self.holder
    }

    /// Returns whether `client` is queued for the lock.
    pub fn is_queued(&self, client: ClientId) -> bool {
        self.queue.contains(&client)
    }

    /// Returns whether `write` can commit, which requires that its session still holds the lock.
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

    /// Closes a client's connection. A pool keeps its server connection open, so the lock stays
    /// held.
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
        self.holder = Some(client);
        self.lock_count += 1;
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

/// Returns whether the pool runs a statement on the connection that holds the lock. In reality that
/// depends on other traffic, so the model flips a coin.
fn runs_on_locked_connection(context: &mut Context) -> bool {
    context.random.next_u16() & 1 == 0
}
