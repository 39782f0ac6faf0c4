//! The servers of a lock service, whichever protocol they speak.

use super::connection::server::ConnectionService;
use super::keys::server::KeyService;
use super::options::LockOptions;
use super::record::server::RecordService;
use super::rules::Protocol;
use super::sessions::server::SessionService;
use crate::clock::{ClientClock, Ppm};
use crate::context::Context;
use crate::event::{LockEndReason, Write};
use crate::fault::OutageMode;
use crate::message::{Message, Reply, Request};
use crate::node::{ClientId, Node, ServerId};
use crate::time::{Duration, Time};

/// The lock service of a run: all its servers.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LockService {
    /// A queue of sessions.
    Sessions(SessionService),
    /// Servers that hold a key each.
    Keys(KeyService),
    /// A record without timers.
    Record(RecordService),
    /// A lock that belongs to a connection.
    Connections(ConnectionService),
}

impl LockService {
    /// The servers for so many clients that use the lock with these options and this minimum hold.
    pub fn new(
        protocol: Protocol,
        servers: u8,
        clients: u8,
        options: &LockOptions,
        hold: Duration,
    ) -> LockService {
        match protocol {
            Protocol::Sessions(rules) => {
                LockService::Sessions(SessionService::new(rules, options.lease))
            }
            Protocol::Keys(rules) => {
                LockService::Keys(KeyService::new(rules, servers, clients, options.lease, hold))
            }
            Protocol::Record(rules) => LockService::Record(RecordService::new(rules)),
            Protocol::Connection(rules) => {
                LockService::Connections(ConnectionService::new(rules, options.is_blocking))
            }
        }
    }

    /// Whether the server knows that a client waits for the lock on its connection.
    pub fn is_queued(&self, client: ClientId) -> bool {
        matches!(self, LockService::Connections(server) if server.is_queued(client))
    }

    /// Handles what a client asks of one of the servers.
    pub fn handle_request(
        &mut self,
        server: ServerId,
        client: ClientId,
        request: Request,
        asked: Time,
        context: &mut Context,
    ) {
        match self {
            LockService::Sessions(sessions) => {
                sessions.handle_request(client, request, asked, context)
            }
            LockService::Keys(keys) => keys.handle_request(server, client, request, asked, context),
            LockService::Record(record) => record.handle_request(client, request, asked, context),
            LockService::Connections(server) => {
                server.handle_request(client, request, asked, context)
            }
        }
    }

    /// Ends a client's lease or key if it is over by the server's clock.
    pub fn check_expiry(&mut self, server: ServerId, client: ClientId, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.check_expiry(client, context),
            LockService::Keys(keys) => keys.check_expiry(server, context),
            LockService::Record(_) => {}
            LockService::Connections(server) => server.check_keepalive(client, context),
        }
    }

    /// Sets a server's clock forward. A monotonic clock notices only if that is done by slewing.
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

    /// The service loses its leader or its primary. Returns for how long nobody takes its place.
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
                Duration::ZERO
            }
        }
    }

    /// A replica takes over, and the old primary lives on for one client. False where there is no
    /// primary: a leader can do nothing without the others.
    pub fn begin_split_brain(
        &mut self,
        client: ClientId,
        length: Option<Duration>,
        context: &mut Context,
    ) -> bool {
        match self {
            LockService::Sessions(_) | LockService::Record(_) => false,
            LockService::Connections(server) => {
                server.begin_split_brain(client, length, context);
                true
            }
            LockService::Keys(keys) => {
                keys.begin_split_brain(client, length, context);
                true
            }
        }
    }

    /// Whether an old primary lives on.
    pub fn has_split_brain(&self) -> bool {
        match self {
            LockService::Sessions(_) | LockService::Record(_) => false,
            LockService::Keys(keys) => keys.has_split_brain(),
            LockService::Connections(server) => server.has_split_brain(),
        }
    }

    /// The old primary that lived on for a client is gone.
    pub fn heal_split_brain(&mut self, client: ClientId, context: &mut Context) {
        match self {
            LockService::Sessions(_) | LockService::Record(_) => {}
            LockService::Keys(keys) => keys.heal_split_brain(client, context),
            LockService::Connections(server) => server.heal_split_brain(client, context),
        }
    }

    /// Another leader takes the place of the one that was lost. A replica of Redis has done so
    /// at once.
    pub fn complete_failover(&mut self, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.elect_leader(context),
            LockService::Record(record) => record.elect_leader(context),
            LockService::Keys(_) | LockService::Connections(_) => {}
        }
    }

    /// A server dies, and with it all that it knows. A service with a quorum does not notice.
    pub fn crash_server(
        &mut self,
        server: ServerId,
        down: Option<Duration>,
        context: &mut Context,
    ) {
        match self {
            LockService::Sessions(_) | LockService::Record(_) | LockService::Connections(_) => {}
            LockService::Keys(keys) => keys.crash_server(server, down, context),
        }
    }

    /// A server that died takes part again.
    pub fn restart_server(&mut self, server: ServerId, context: &mut Context) {
        match self {
            LockService::Sessions(_) | LockService::Record(_) | LockService::Connections(_) => {}
            LockService::Keys(keys) => keys.restart_server(server, context),
        }
    }

    /// An outage begins. Keys expire by the wall clock all the same.
    pub fn begin_outage(&mut self, form: OutageMode, context: &mut Context) {
        match (self, form) {
            (LockService::Sessions(sessions), _) => sessions.begin_outage(form, context),
            (LockService::Keys(keys), OutageMode::LoseState) => keys.lose_all_data(context),
            (LockService::Connections(server), OutageMode::LoseState) => {
                server.drop_all_sessions(context)
            }
            (
                LockService::Keys(_) | LockService::Connections(_),
                OutageMode::Hang | OutageMode::Refuse,
            )
            | (LockService::Record(_), _) => {}
        }
    }

    /// The last outage ends.
    pub fn end_outage(&mut self, context: &mut Context) {
        match self {
            LockService::Sessions(sessions) => sessions.end_outage(context),
            LockService::Keys(_) | LockService::Record(_) | LockService::Connections(_) => {}
        }
    }

    /// A request arrives during an outage.
    pub fn handle_request_during_outage(
        &self,
        form: OutageMode,
        server: ServerId,
        client: ClientId,
        request_sent_at: Time,
        context: &mut Context,
    ) {
        let reply = match (form, self) {
            (OutageMode::Refuse | OutageMode::LoseState, _) => Reply::Unavailable,
            (OutageMode::Hang, LockService::Record(_)) => Reply::Stalled,
            // These clients ask again after a fixed time, whether their request has arrived or not.
            (
                OutageMode::Hang,
                LockService::Sessions(_) | LockService::Keys(_) | LockService::Connections(_),
            ) => return,
        };
        context.send(
            Node::Server(server),
            Node::Client(client),
            Message::Reply { reply, request_sent_at },
        );
    }

    /// Takes the lock, or the place in the queue, away from a client.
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

    /// Who holds the lock.
    pub fn holder(&self) -> Option<ClientId> {
        match self {
            LockService::Sessions(sessions) => sessions.holder_id(),
            LockService::Keys(keys) => keys.holder(),
            LockService::Record(record) => record.holder(),
            LockService::Connections(server) => server.holder(),
        }
    }

    /// Whether the lock is neither held nor held back.
    pub fn is_free(&self) -> bool {
        match self {
            LockService::Sessions(sessions) => sessions.is_free(),
            LockService::Keys(_) | LockService::Record(_) | LockService::Connections(_) => {
                self.holder().is_none()
            }
        }
    }

    /// Whether a server runs.
    pub fn is_up(&self, server: ServerId) -> bool {
        match self {
            LockService::Sessions(_) | LockService::Record(_) | LockService::Connections(_) => true,
            LockService::Keys(keys) => keys.is_up(server),
        }
    }

    /// Whether the service says that the sender of a write still has the lock that it had then, or
    /// `None` if nobody answers.
    pub fn validate_write(&self, write: &Write) -> Option<bool> {
        match self {
            LockService::Sessions(sessions) => sessions.validate_token(write.client, write.token),
            LockService::Keys(keys) => Some(keys.all_servers_store(write.value)),
            LockService::Record(_) => Some(false),
            LockService::Connections(server) => Some(server.can_commit(write)),
        }
    }

    /// A client's clock was set.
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

    /// A client's link was cut or healed.
    pub fn on_connectivity_change(&mut self, client: ClientId, context: &mut Context) {
        if let LockService::Connections(server) = self {
            server.on_connectivity_change(client, context);
        }
    }

    /// When the connection of a holder that is cut off times out.
    pub fn holder_keepalive_deadline(&self) -> Option<Time> {
        if let LockService::Connections(server) = self {
            server.holder_keepalive_deadline()
        } else {
            None
        }
    }
}
