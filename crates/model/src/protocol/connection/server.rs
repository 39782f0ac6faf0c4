//! The server side of a connection-based lock.
//!
//! Every message carries the time at which its connection was opened. The server uses that time to
//! deduplicate retransmitted requests, as TCP would.

use crate::context::Context;
use crate::event::{EventKind, LockEndReason, Write};
use crate::event_queue::ScheduledEvent;
use crate::fact::Fact;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, ProcessId, ServerId};
use crate::protocol::rules::ConnectionRules;
use crate::protocol::sessions::server::SERVICE_NODE;
use crate::time::{Duration, Time};

/// The server's state for one process.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Peer {
    /// When the process opened its latest connection.
    connected_at: Option<Time>,
    /// Whether the process acquired the lock on that connection and has not unlocked it.
    has_locked: bool,
}

/// The server's state for the host of a client, which its processes share.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Host {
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
    /// The peers by [`ProcessId::index`]. The list grows when a restarted client connects.
    peers: Vec<Peer>,
    hosts: [Host; ClientId::MAX],
    /// The process that acquired the lock last, or `None` if the lock is free.
    holder: Option<ProcessId>,
    /// The number of unlocks needed to free the lock. It exceeds 1 only with a pool.
    lock_count: u32,
    queue: Vec<ProcessId>,
}

impl ConnectionService {
    /// Creates a server with no connections.
    pub fn new(rules: ConnectionRules, has_queue: bool) -> ConnectionService {
        ConnectionService {
            rules,
            has_queue,
            peers: vec![Peer::default(); ClientId::MAX],
            hosts: [Host::default(); ClientId::MAX],
            holder: None,
            lock_count: 0,
            queue: Vec::new(),
        }
    }

    /// Handles a request on the connection that the client opened at `opened_at`.
    pub fn handle_request(
        &mut self,
        process: ProcessId,
        request: Request,
        opened_at: Time,
        context: &mut Context,
    ) {
        if self.peers.len() <= process.index() {
            self.peers.resize(process.index() + 1, Peer::default());
        }
        let is_on_old_primary = self.is_on_old_primary(process.client);
        let peer = &mut self.peers[process.index()];
        let is_new = peer.connected_at.replace(opened_at) != Some(opened_at);
        // No other client can reach the old primary, so this client always holds the lock there.
        let is_holder = peer.has_locked || is_on_old_primary;
        let reply = match request {
            Request::Acquire(_) if is_holder => Reply::Granted(None),
            Request::Acquire(_) if is_new => return self.lock(process, context),
            Request::Acquire(_) if self.is_queued(process) => return,
            Request::Renew(_) if is_holder => Reply::Renewed { is_holder },
            Request::Acquire(_) | Request::Renew(_) => Reply::Lost,
            Request::Release(_) => {
                self.unlock(process, context);
                Reply::Released
            }
            Request::Close => {
                self.disconnect(process, context);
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
        self.reply(process, reply, context);
    }

    /// Starts the keepalive timer when a client is partitioned, and cancels it when the partition
    /// heals. One timer serves all processes of the client.
    pub fn on_connectivity_change(&mut self, client: ClientId, context: &mut Context) {
        let deadline = &mut self.hosts[client.index()].keepalive_deadline;
        let timer = ScheduledEvent::LeaseCheck(ServerId::FIRST, ProcessId::first(client));
        if !context.network.is_partitioned(client, ServerId::FIRST) {
            *deadline = None;
            context.event_queue.cancel(|event| *event == timer);
        } else if deadline.is_none() {
            let at = *deadline.insert(context.now + self.rules.keepalive);
            context.event_queue.schedule(at, timer);
        }
    }

    /// Closes a client's connections if keepalive has timed out.
    pub fn check_keepalive(&mut self, client: ClientId, context: &mut Context) {
        if self.hosts[client.index()].keepalive_deadline.is_some_and(|at| at <= context.now) {
            context.faults.record_activity(context.now);
            context.faults.extend_horizon(context.now);
            for process in context.process(client).with_predecessors() {
                if self.holder == Some(process)
                    && let Some(effect) = context.network.obstacle(client, ServerId::FIRST)
                    && !self.rules.is_pooled
                {
                    context.report(Fact::KeepaliveTimedOut(effect));
                }
                self.disconnect(process, context);
            }
        }
    }

    /// Returns when a keepalive timeout frees the lock, if the holder is partitioned.
    pub fn holder_keepalive_deadline(&self) -> Option<Time> {
        if self.rules.is_pooled {
            return None;
        }
        self.hosts[self.holder?.client.index()].keepalive_deadline
    }

    /// Terminates a client's sessions. A waiter's query fails, but a holder is not notified.
    pub fn terminate(&mut self, client: ClientId, reason: LockEndReason, context: &mut Context) {
        for process in context.process(client).with_predecessors() {
            if self.dequeue(process, reason, context) {
                self.reply(process, Reply::Lost, context);
            }
            if self.holder == Some(process) || self.peer(process).has_locked {
                self.free_lock(reason, context);
            }
        }
    }

    /// Promotes a standby, which has no sessions and no locks.
    pub fn promote_standby(&mut self, context: &mut Context) {
        context.emit(SERVICE_NODE, EventKind::ReplicaPromoted { lag: Duration::ZERO });
        self.drop_all_sessions(context);
    }

    /// Terminates all sessions, which frees the lock.
    pub fn drop_all_sessions(&mut self, context: &mut Context) {
        for process in self.queue.clone() {
            self.dequeue(process, LockEndReason::StateLost, context);
            self.reply(process, Reply::Lost, context);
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
        self.hosts[client.index()].old_primaries += 1;
        context.emit(SERVICE_NODE, EventKind::SplitBrainBegan { client, duration });
    }

    /// Returns whether an old primary is still serving `client`.
    pub fn is_on_old_primary(&self, client: ClientId) -> bool {
        self.hosts[client.index()].old_primaries > 0
    }

    /// Removes the old primary that was still serving `client`.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        self.hosts[client.index()].old_primaries -= 1;
        context.emit(SERVICE_NODE, EventKind::SplitBrainEnded { client });
    }

    /// Returns the process that acquired the lock last, or `None` if the lock is free.
    pub fn holder(&self) -> Option<ProcessId> {
        self.holder
    }

    /// Returns whether `process` is queued for the lock.
    pub fn is_queued(&self, process: ProcessId) -> bool {
        self.queue.contains(&process)
    }

    /// Returns whether `write` can commit, which requires that its session still holds the lock.
    pub fn can_commit(&self, write: &Write) -> bool {
        let peer = self.peer(write.sender());
        peer.has_locked && peer.connected_at <= Some(write.sent_at)
    }

    fn peer(&self, process: ProcessId) -> Peer {
        self.peers.get(process.index()).copied().unwrap_or_default()
    }

    /// Forgets that `process` has acquired the lock, and returns whether it had.
    fn take_lock(&mut self, process: ProcessId) -> bool {
        self.peers.get_mut(process.index()).is_some_and(|peer| std::mem::take(&mut peer.has_locked))
    }

    fn lock(&mut self, process: ProcessId, context: &mut Context) {
        match self.holder {
            None => self.grant(process, context),
            Some(holder) if self.rules.is_pooled && runs_on_locked_connection(context) => {
                context.emit_about(
                    holder,
                    SERVICE_NODE,
                    EventKind::LockEnded {
                        client: holder.client,
                        reason: LockEndReason::ConnectionReused,
                    },
                );
                self.grant(process, context);
            }
            Some(_) if self.has_queue => {
                self.queue.push(process);
                context.emit_about(
                    process,
                    SERVICE_NODE,
                    EventKind::Queued { client: process.client, token: None },
                );
            }
            Some(_) => self.reply(process, Reply::Denied, context),
        }
    }

    fn unlock(&mut self, process: ProcessId, context: &mut Context) {
        self.dequeue(process, LockEndReason::Released, context);
        if self.take_lock(process) {
            let wrong_connection = self.rules.is_pooled && !runs_on_locked_connection(context);
            self.lock_count -= u32::from(!wrong_connection);
            match self.lock_count {
                0 => self.free_lock(LockEndReason::Released, context),
                _ => context.emit_about(
                    process,
                    SERVICE_NODE,
                    EventKind::UnlockIneffective { client: process.client, wrong_connection },
                ),
            }
        }
    }

    /// Closes a client's connection. A pool keeps its server connection open, so the lock stays
    /// held.
    fn disconnect(&mut self, process: ProcessId, context: &mut Context) {
        self.dequeue(process, LockEndReason::Disconnected, context);
        if self.take_lock(process) && !self.rules.is_pooled {
            self.free_lock(LockEndReason::Disconnected, context);
        }
    }

    fn dequeue(
        &mut self,
        process: ProcessId,
        reason: LockEndReason,
        context: &mut Context,
    ) -> bool {
        let was_queued = self.is_queued(process);
        if was_queued {
            self.queue.retain(|waiter| *waiter != process);
            context.emit_about(
                process,
                SERVICE_NODE,
                EventKind::WaiterRemoved { client: process.client, reason },
            );
        }
        was_queued
    }

    fn free_lock(&mut self, reason: LockEndReason, context: &mut Context) {
        let Some(process) = self.holder.take() else { return };
        self.lock_count = 0;
        self.peers.iter_mut().for_each(|peer| peer.has_locked = false);
        context.emit_about(
            process,
            SERVICE_NODE,
            EventKind::LockEnded { client: process.client, reason },
        );
        if !self.queue.is_empty() {
            let next = self.queue.remove(0);
            self.grant(next, context);
        }
    }

    fn grant(&mut self, process: ProcessId, context: &mut Context) {
        self.holder = Some(process);
        self.lock_count += 1;
        self.peers[process.index()].has_locked = true;
        context.emit_about(
            process,
            SERVICE_NODE,
            EventKind::Granted { client: process.client, token: None },
        );
        self.reply(process, Reply::Granted(None), context);
    }

    fn reply(&self, process: ProcessId, reply: Reply, context: &mut Context) {
        if let Some(request_sent_at) = self.peers[process.index()].connected_at {
            context.send_to(SERVICE_NODE, process, Message::Reply { reply, request_sent_at });
        }
    }
}

/// Returns whether the pool runs a statement on the connection that holds the lock. In reality that
/// depends on other traffic, so the model flips a coin.
fn runs_on_locked_connection(context: &mut Context) -> bool {
    context.random.next_u16() & 1 == 0
}
