//! What an outage does to the clients' connections, and how they recover from it.

use super::Actors;
use crate::broken_connections::BrokenConnection;
use crate::context::Context;
use crate::event::{DisconnectionCause, EventKind, MessageTopic};
use crate::event_queue::ScheduledEvent;
use crate::fact::{Effect, Fact, MessageFate};
use crate::fault::OutageMode;
use crate::message::{Envelope, Message};
use crate::network::KeptMessage;
use crate::node::{ClientId, Node, ServerId};
use crate::protocol::{ReconnectBackoff, Transport};
use crate::time::{Duration, Time};

impl Actors<'_> {
    /// Handles a request that reaches the service during an outage in `mode`.
    pub(super) fn fail_request(
        &mut self,
        mode: OutageMode,
        envelope: Envelope,
        context: &mut Context,
    ) {
        let (Node::Client(client), Node::Server(server), Some(sent_at)) =
            (envelope.from, envelope.to, envelope.message.request_time())
        else {
            return;
        };
        // Its connection is not the one that the client uses now.
        if context.is_orphaned(&envelope) {
            return;
        }
        let connection = *context.connection;
        let is_ideal = connection.transport == Transport::Ideal;
        let fate = match mode {
            OutageMode::Drop if !is_ideal => MessageFate::Dropped,
            OutageMode::Hang | OutageMode::Drop => MessageFate::Unanswered,
            OutageMode::Refuse | OutageMode::LoseState => MessageFate::Refused,
        };
        context.fail(&envelope, fate, Effect::Outage(mode));

        match mode {
            OutageMode::Hang if !is_ideal => {
                context.network.keep_for_retransmission(envelope, context.now)
            }
            OutageMode::Drop if connection.stays_silent() => {
                let broken = broken_by_outage(client, DisconnectionCause::Silence, context.now);
                context.report(Fact::ConnectionBroken(broken.effect()));
                context.add_broken_connection(broken);
            }
            OutageMode::Drop if !is_ideal => {}
            _ if connection.queues_requests() => {}
            _ => self.service.handle_request_during_outage(
                mode,
                server,
                context.process(client),
                sent_at,
                context,
            ),
        }
    }

    /// Resets every connection, because the servers have begun to refuse them.
    pub(super) fn reset_connections(&mut self, context: &mut Context) {
        let silent = context.network.broken_connections.take_silent(None);
        let is_waiting = |id: &ClientId| {
            context.network.has_kept_message(*id)
                || silent.iter().any(|broken| broken.client == *id)
        };
        let waiting: Vec<ClientId> = self.config.setup.client_ids().filter(is_waiting).collect();
        context.network.cancel_retransmissions(None);

        if !context.connection.queues_requests() {
            for client in waiting {
                self.replace_connection(client, None, context);
            }
            return;
        }
        for client in self.config.setup.client_ids() {
            // A client that has not reconnected since an earlier outage keeps its backoff.
            let earlier = context.network.broken_connections.take(|broken| broken.client == client);
            let since = earlier.first().map_or(context.now, |broken| broken.since);
            context.add_broken_connection(broken_by_outage(
                client,
                DisconnectionCause::Backoff,
                since,
            ));
        }
    }

    /// Replaces the connections of a client that has restarted. If the servers refuse connections, its
    /// driver begins a new backoff.
    pub(super) fn connect_new_process(&mut self, client: ClientId, context: &mut Context) {
        context.network.restart(client);
        self.service.on_connectivity_change(client, context);
        if context.connection.queues_requests()
            && self.outages.mode().is_some_and(OutageMode::resets_connections)
        {
            let refused = broken_by_outage(client, DisconnectionCause::Backoff, context.now);
            context.add_broken_connection(refused);
        }
    }

    /// Answers the requests that have hung, and decides when each broken connection is replaced. The
    /// attempts to reconnect during the outage have all failed, so they need not be simulated.
    pub(super) fn recover_connections(&mut self, context: &mut Context) {
        for broken in context.network.broken_connections.take(|broken| broken.until.is_none()) {
            let elapsed = context.now.since(broken.since);
            let wait = match (broken.cause, context.connection.reconnect) {
                (DisconnectionCause::Backoff, ReconnectBackoff::Exponential(backoff)) => {
                    Some(backoff.time_to_next_attempt(elapsed, context.random))
                }
                _ => context.connection.time_to_replace(elapsed, context.random),
            };
            if self.clients[broken.client.index()].has_exited() {
                continue;
            }

            let until = wait.map_or(Time::NEVER, |wait| context.now + wait);
            if broken.cause == DisconnectionCause::Backoff {
                context.report(Fact::ConnectionBroken(broken.effect()));
            }
            let event = EventKind::StillDisconnected { cause: broken.cause, until };
            context.emit(Node::Client(broken.client), event);
            context.add_broken_connection(BrokenConnection { until: Some(until), ..broken });
        }

        for id in self.config.setup.client_ids() {
            for KeptMessage { envelope, .. } in context.network.take_retransmissions(id) {
                if !self.clients[id.index()].awaits(&envelope.message, context.now) {
                    continue;
                }
                // A later request must not overtake a cleanup, which would then delete its key.
                if envelope.message.topic() == MessageTopic::Release {
                    hold_back_requests(&envelope, context);
                }
                context.transmit(envelope, Duration::ZERO);
            }
        }
    }

    /// Replaces the broken connections of `client` that are due.
    pub(super) fn reconnect(&mut self, client: ClientId, context: &mut Context) {
        let due = Some(context.now);
        let is_due = |broken: &BrokenConnection| broken.client == client && broken.until == due;
        for broken in context.network.broken_connections.take(is_due) {
            // Only an outage breaks all connections at once, and only that is reported.
            if broken.server.is_none() && !self.clients[client.index()].has_exited() {
                context.emit(Node::Client(client), EventKind::Reconnected);
            }
            context.network.clear_backlog(client);
            self.service.on_connectivity_change(client, context);
            self.replace_connection(client, broken.server, context);
        }
    }

    /// Tells every client that its connection to one server, or to all of them, has been reset.
    pub(super) fn replace_connections(&mut self, server: Option<ServerId>, context: &mut Context) {
        if context.connection.transport == Transport::Ideal {
            return;
        }
        context.network.broken_connections.take_silent(server);
        for client in self.config.setup.client_ids() {
            self.replace_connection(client, server, context);
        }
    }

    fn replace_connection(
        &mut self,
        client: ClientId,
        server: Option<ServerId>,
        context: &mut Context,
    ) {
        let all = ServerId::first(self.config.profile.servers);
        for from in all.filter(|from| server.is_none_or(|server| server == *from)) {
            let notice = Message::ConnectionReplaced;
            self.clients[client.index()].receive(Node::Server(from), notice, context);
        }
    }
}

/// Returns all connections of `client`, as an outage has broken them at `since`.
fn broken_by_outage(client: ClientId, cause: DisconnectionCause, since: Time) -> BrokenConnection {
    BrokenConnection { client, server: None, cause, since, until: None }
}

/// Makes the requests that are in flight on the link of `held` arrive after it, if it is sent now.
fn hold_back_requests(held: &Envelope, context: &mut Context) {
    let is_on_link = |event: &ScheduledEvent| matches!(event, ScheduledEvent::MessageArrives(other) if (other.from, other.to) == (held.from, held.to));
    let behind = context.now + context.network.max_latency() + Duration::from_micros(1);
    while let Some(at) = context.event_queue.first_time_of(is_on_link).filter(|at| *at < behind) {
        context.event_queue.reschedule(at, behind, is_on_link);
    }
}
