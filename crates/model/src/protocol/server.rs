//! The server side of a lock, which forwards each call to one of the four protocols.

use super::connection::server::ConnectionService;
use super::keys::server::KeyService;
use super::options::LockOptions;
use super::record::server::RecordService;
use super::rules::Protocol;
use super::sessions::server::SessionService;
use crate::clock::{ClientClock, Ppm};
use crate::context::Context;
use crate::counter::counters;
use crate::event::{LockEndReason, Write};
use crate::fault::OutageMode;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, Node, ProcessId, ServerId};
use crate::time::{Duration, Time};

/// The state of all lock servers in a run.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LockService {
    /// A queue of sessions.
    Sessions(SessionService),
    /// Independent servers that each store one key.
    Keys(KeyService),
    /// A compare-and-set record with no server-side expiry.
    Record(RecordService),
    /// A lock that is tied to a connection.
    Connections(ConnectionService),
}

counters!(LockService {
    LockService::Sessions(service) => service,
    LockService::Keys(service) => service,
    LockService::Record(service) => service,
});

impl LockService {
    /// Creates the lock servers for `clients` clients that share `options` and `min_hold`.
    pub fn new(
        protocol: Protocol,
        servers: u8,
        clients: u8,
        options: &LockOptions,
        min_hold: Duration,
    ) -> LockService {
        match protocol {
            Protocol::Sessions(rules) => LockService::Sessions(SessionService::new(rules, options)),
            Protocol::Keys(rules) => {
                LockService::Keys(KeyService::new(rules, servers, clients, options, min_hold))
            }
            Protocol::Record(rules) => LockService::Record(RecordService::new(rules)),
            Protocol::Connection(rules) => {
                LockService::Connections(ConnectionService::new(rules, options.is_blocking))
            }
        }
    }

    /// Returns whether `process` is queued for a connection-based lock.
    pub fn is_queued(&self, process: ProcessId) -> bool {
        matches!(self, LockService::Connections(server) if server.is_queued(process))
    }

    /// Handles a client's request to one of the servers.
    pub fn handle_request(
        &mut self,
        server: ServerId,
        process: ProcessId,
        request: Request,
        sent_at: Time,
        context: &mut Context,
    ) {
        match self {
            LockService::Sessions(sessions) => {
                sessions.handle_request(process, request, sent_at, context)
            }
            LockService::Keys(keys) => {
                keys.handle_request(server, process, request, sent_at, context)
            }
            LockService::Record(record) => {
                record.handle_request(process, request, sent_at, context)
            }
            LockService::Connections(server) => {
                server.handle_request(process, request, sent_at, context)
            }
        }
    }

    /// Removes a client's session, key or connection if it has expired by the server's clock.
    pub fn check_expiry(&mut self, server: ServerId, process: ProcessId, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.check_expiry(process, context),
            LockService::Keys(keys) => keys.check_expiry(server, context),
            LockService::Record(_) => {}
            LockService::Connections(server) => server.check_keepalive(process.client, context),
        }
    }

    /// Moves a server's clock forward. A monotonic clock is affected only by slewing.
    pub fn advance_clock(
        &mut self,
        server: ServerId,
        by: Duration,
        slew: Option<Ppm>,
        context: &mut Context,
    ) {
        match self {
            LockService::Sessions(sessions) => sessions.advance_clock(by, slew, context),
            LockService::Keys(keys) => keys.advance_clock(server, by, slew, context),
            LockService::Record(_) | LockService::Connections(_) => {}
        }
    }

    /// Starts a failover of the leader or primary, and returns how long it takes.
    pub fn fail_over(&mut self, context: &mut Context) -> Duration {
        match self {
            LockService::Sessions(sessions) => sessions.lose_leader(context),
            LockService::Record(record) => record.lose_leader(context),
            LockService::Connections(server) => {
                server.promote_standby(context);
                Duration::ZERO
            }
            LockService::Keys(keys) => {
                keys.promote_replica(context);
                context.break_connections();
                Duration::ZERO
            }
        }
    }

    /// Promotes a replica while the old primary keeps serving `client`. Returns `false` for a
    /// quorum-based service, whose leader cannot act without its followers.
    pub fn begin_split_brain(
        &mut self,
        client: ClientId,
        duration: Option<Duration>,
        context: &mut Context,
    ) -> bool {
        match self {
            LockService::Sessions(_) | LockService::Record(_) => false,
            LockService::Connections(server) => {
                server.begin_split_brain(client, duration, context);
                true
            }
            LockService::Keys(keys) => {
                keys.begin_split_brain(client, duration, context);
                true
            }
        }
    }

    /// Returns whether an old primary is still serving a client.
    pub fn has_split_brain(&self) -> bool {
        ClientId::first(ClientId::MAX).any(|client| self.is_on_old_primary(client))
    }

    /// Removes the old primary that was still serving `client`.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        match self {
            LockService::Sessions(_) | LockService::Record(_) => {}
            LockService::Keys(keys) => keys.heal_split_brain(client, context),
            LockService::Connections(server) => server.heal_split_brain(client, context),
        }
    }

    /// Completes a leader election. Does nothing for a primary-replica service such as Redis, whose
    /// replica is promoted immediately.
    pub fn complete_failover(&mut self, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.elect_leader(context),
            LockService::Record(record) => record.elect_leader(context),
            LockService::Keys(_) | LockService::Connections(_) => {}
        }
    }

    /// Crashes a server, which loses its state. Only key-based services are affected.
    pub fn crash_server(
        &mut self,
        server: ServerId,
        downtime: Option<Duration>,
        context: &mut Context,
    ) {
        match self {
            LockService::Sessions(_) | LockService::Record(_) | LockService::Connections(_) => {}
            LockService::Keys(keys) => keys.crash_server(server, downtime, context),
        }
    }

    /// Restarts a crashed server.
    pub fn restart_server(&mut self, server: ServerId, context: &mut Context) {
        match self {
            LockService::Sessions(_) | LockService::Record(_) | LockService::Connections(_) => {}
            LockService::Keys(keys) => keys.restart_server(server, context),
        }
    }

    /// Begins an outage. Keys continue to expire by the wall clock, and a lock that is tied to a connection
    /// ends if that is reset or dropped.
    pub fn begin_outage(&mut self, mode: OutageMode, context: &mut Context) {
        match (self, mode) {
            (LockService::Sessions(sessions), _) => sessions.begin_outage(mode, context),
            (LockService::Keys(keys), OutageMode::LoseState) => keys.lose_all_data(context),
            (
                LockService::Connections(server),
                OutageMode::Refuse | OutageMode::Drop | OutageMode::LoseState,
            ) => server.drop_all_sessions(context),
            (LockService::Keys(_), OutageMode::Hang | OutageMode::Refuse | OutageMode::Drop)
            | (LockService::Connections(_), OutageMode::Hang)
            | (LockService::Record(_), _) => {}
        }
    }

    /// Restores the service once the last active outage has ended.
    pub fn end_outage(&mut self, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.end_outage(context),
            LockService::Keys(_) | LockService::Record(_) | LockService::Connections(_) => {}
        }
    }

    /// Handles a request that arrives during an outage, unless the client's connection holds or drops it.
    pub fn handle_request_during_outage(
        &self,
        mode: OutageMode,
        server: ServerId,
        process: ProcessId,
        request_sent_at: Time,
        context: &mut Context,
    ) {
        let reply = match (mode, self) {
            (OutageMode::Refuse | OutageMode::LoseState, _) => Reply::Unavailable,
            (OutageMode::Hang | OutageMode::Drop, LockService::Record(_)) => Reply::Stalled,
            // The clients of these services retry after a fixed timeout, whether or not the request
            // was delivered.
            (
                OutageMode::Hang | OutageMode::Drop,
                LockService::Sessions(_) | LockService::Keys(_) | LockService::Connections(_),
            ) => return,
        };
        context.send_to(Node::Server(server), process, Message::Reply { reply, request_sent_at });
    }

    /// Revokes a client's lock or its place in the queue.
    pub fn revoke(&mut self, client: ClientId, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.revoke(client, context),
            LockService::Keys(keys) => keys.revoke(client, context),
            LockService::Record(record) => record.revoke(client, context),
            LockService::Connections(server) => {
                server.terminate(client, LockEndReason::Revoked, context)
            }
        }
    }

    /// Returns the current lock holder, according to the service.
    pub fn holder(&self) -> Option<ProcessId> {
        match self {
            LockService::Sessions(sessions) => sessions.holder_id(),
            LockService::Keys(keys) => keys.holder(),
            LockService::Record(record) => record.holder(),
            LockService::Connections(server) => server.holder(),
        }
    }

    /// Returns whether the lock is neither held nor in its lock-delay.
    pub fn is_free(&self) -> bool {
        match self {
            LockService::Sessions(sessions) => sessions.is_free(),
            LockService::Keys(_) | LockService::Record(_) | LockService::Connections(_) => {
                self.holder().is_none()
            }
        }
    }

    /// Returns when the current lock-delay ends. Waiters that poll may acquire the lock only later.
    pub fn lock_delay_end(&self) -> Option<Time> {
        match self {
            LockService::Sessions(sessions) => sessions.lock_delay_end(),
            LockService::Keys(_) | LockService::Record(_) | LockService::Connections(_) => None,
        }
    }

    /// Returns whether the servers are electing a leader.
    pub fn is_electing(&self) -> bool {
        match self {
            LockService::Sessions(sessions) => sessions.is_electing(),
            LockService::Record(record) => record.is_electing(),
            LockService::Keys(_) | LockService::Connections(_) => false,
        }
    }

    /// Returns whether an old primary is still serving `client`.
    pub fn is_on_old_primary(&self, client: ClientId) -> bool {
        match self {
            LockService::Sessions(_) | LockService::Record(_) => false,
            LockService::Keys(keys) => keys.is_on_old_primary(client),
            LockService::Connections(server) => server.is_on_old_primary(client),
        }
    }

    /// Returns whether a server is running.
    pub fn is_up(&self, server: ServerId) -> bool {
        match self {
            LockService::Sessions(_) | LockService::Record(_) | LockService::Connections(_) => true,
            LockService::Keys(keys) => keys.is_up(server),
        }
    }

    /// Returns whether the sender of `write` still holds the lock under which it sent the write, or
    /// `None` if the service cannot reply.
    pub fn validate_write(&self, write: &Write) -> Option<bool> {
        match self {
            LockService::Sessions(sessions) => sessions.validate_token(write.sender(), write.token),
            LockService::Keys(keys) => Some(keys.all_servers_store(write.value)),
            LockService::Record(_) => Some(false),
            LockService::Connections(server) => Some(server.can_commit(write)),
        }
    }

    /// Records an adjustment of a client's clock.
    pub fn set_client_clock(
        &mut self,
        client: ClientId,
        clock: ClientClock,
        context: &mut Context,
    ) {
        if let LockService::Keys(keys) = self {
            keys.set_client_clock(client, clock, context);
        }
    }

    /// Handles the exit of a client's process, which sends no message about that.
    pub fn on_process_exit(&mut self, process: ProcessId, context: &mut Context) {
        if let LockService::Sessions(server) = self {
            server.end_watch(process, context);
        }
    }

    /// Handles the start or end of a client's network partition.
    pub fn on_connectivity_change(&mut self, client: ClientId, context: &mut Context) {
        match self {
            LockService::Connections(server) => server.on_connectivity_change(client, context),
            LockService::Sessions(server) => {
                server.observe_node(client, context);
                server.resume_watch(context.process(client), context);
            }
            LockService::Keys(_) | LockService::Record(_) => {}
        }
    }

    /// Returns when the service gives up on a partitioned holder's connection or host.
    pub fn holder_silence_deadline(&self) -> Option<Time> {
        match self {
            LockService::Connections(server) => server.holder_keepalive_deadline(),
            LockService::Sessions(server) => server.holder_node_deadline(),
            LockService::Keys(_) | LockService::Record(_) => None,
        }
    }
}
