//! The simulated network: latency, jitter, partitions and message faults.
//!
//! The network keeps what a partition drops, and retransmits it if the protocol still awaits it
//! when the partition heals.

use super::broken_connections::BrokenConnections;
use super::fact::Effect;
use super::fault::Route;
use super::message::{Envelope, Message};
use super::node::{ClientId, Node, ServerId};
use super::protocol::Transport;
use super::random::Random;
use super::storage::StorageCheck;
use super::time::{Duration, Time};
use crate::counter::counters;

/// The links from clients to lock servers and to storage.
///
/// Each link delivers messages in order, like a TCP connection, unless the [`Transport`] says
/// otherwise.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Network {
    latency: Duration,
    jitter: Duration,
    transport: Transport,
    /// The connections that have gone silent or have been reset.
    pub broken_connections: BrokenConnections,
    /// Faults that are waiting for a matching message.
    message_faults: Vec<MessageFault>,
    /// The active partitions. A server of `None` means that the client cannot reach any server.
    partitions: Vec<(ClientId, Option<ServerId>)>,
    /// The latest arrival time on each link. Tracked only with jitter, or once a message has been
    /// delayed.
    last_arrivals: Vec<(Node, Node, Time)>,
    /// The messages that a partition or a hanging service holds up. Only the latest for each link
    /// and topic is kept, because a client no longer waits for a request that it has repeated.
    unacknowledged: Vec<KeptMessage>,
    in_flight: u32,
}

counters!(Network { unacknowledged });

/// A message that a partition or a hanging service holds up.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct KeptMessage {
    pub envelope: Envelope,
    /// Since when its connection has been trying to deliver it, or an earlier message.
    pub since: Time,
}

counters!(KeptMessage { envelope, since });

impl KeptMessage {
    fn involves(&self, node: Node) -> bool {
        [self.envelope.from, self.envelope.to].contains(&node)
    }
}

impl Network {
    /// Creates an idle network.
    pub fn new(latency: Duration, jitter: Duration, transport: Transport) -> Network {
        Network {
            latency,
            jitter,
            transport,
            broken_connections: BrokenConnections::default(),
            message_faults: Vec::new(),
            partitions: Vec::new(),
            last_arrivals: Vec::new(),
            unacknowledged: Vec::new(),
            in_flight: 0,
        }
    }

    /// Returns how the clients use their connections.
    pub fn transport(&self) -> Transport {
        self.transport
    }

    /// Gives a client a new long-lived connection, which is neither silent nor held up by a delay.
    pub fn reconnect(&mut self, client: ClientId) {
        self.broken_connections.take(|broken| broken.client == client);
        self.unacknowledged.retain(|kept| !kept.involves(Node::Client(client)));
        self.clear_backlog(client);
    }

    /// Lets the messages of a client's new long-lived connection overtake those of its old one.
    pub fn clear_backlog(&mut self, client: ClientId) {
        if self.transport == Transport::LongLived {
            let is_old = |from, to| {
                [from, to].contains(&Node::Client(client)) && ![from, to].contains(&Node::Storage)
            };
            self.last_arrivals.retain(|&(from, to, _)| !is_old(from, to));
        }
    }

    /// Gives a client's new process connections of its own, to the lock servers and to storage.
    pub fn restart(&mut self, client: ClientId) {
        self.reconnect(client);
        self.last_arrivals.retain(|&(from, to, _)| ![from, to].contains(&Node::Client(client)));
    }

    /// Gives every client a new long-lived connection.
    pub fn reconnect_all(&mut self) {
        self.broken_connections.take_silent(None);
        self.unacknowledged.clear();
        self.last_arrivals.retain(|(from, to, _)| [from, to].contains(&&Node::Storage));
    }

    /// Returns whether no message is in flight.
    pub fn is_idle(&self) -> bool {
        self.in_flight == 0
    }

    /// Delays the next message on `route`, or drops it if `delay` is `None`. If a service route
    /// names no server, the fault applies to the next message to or from each server.
    pub fn delay_next(
        &mut self,
        client: ClientId,
        route: Route,
        delay: Option<Duration>,
        servers: u8,
    ) {
        let remaining_targets = match route {
            Route::ToStorage | Route::FromStorage => 1,
            Route::ToService(Some(server)) | Route::FromService(Some(server)) => {
                1 << server.index()
            }
            Route::ToService(None) | Route::FromService(None) => (1 << servers) - 1,
        };
        // A delayed write needs no event, because the write carries its send time.
        let is_reported = delay.is_some_and(|by| by.is_zero() || route == Route::ToStorage);
        self.message_faults.push(MessageFault {
            client,
            route,
            delay,
            is_reported,
            remaining_targets,
        });
    }

    /// Returns whether any fault is waiting for a message.
    pub fn has_message_faults(&self) -> bool {
        !self.message_faults.is_empty()
    }

    /// Consumes the faults that match an outgoing message, and returns them as a single fault whose
    /// delay is the sum of theirs. Calls `on_match` for each of them.
    pub fn take_fault(
        &mut self,
        envelope: &Envelope,
        mut on_match: impl FnMut(&MessageFault),
    ) -> Option<MessageFault> {
        if self.check_link(envelope).is_err() {
            return None;
        }
        let mut merged: Option<MessageFault> = None;
        let has_handshake = matches!(
            (self.transport, envelope.message),
            (Transport::PerRequest, Message::Request { .. })
        );
        let handshake_reply = Envelope { from: envelope.to, to: envelope.from, ..*envelope };
        self.message_faults.retain_mut(|fault| {
            let handshake_bit = if has_handshake { fault.target_bit(&handshake_reply) } else { 0 };
            let matched = fault.remaining_targets & (fault.target_bit(envelope) | handshake_bit);
            if matched == 0 {
                return true;
            }
            on_match(fault);
            merged = Some(match merged {
                Some(other) => MessageFault {
                    delay: other.delay.zip(fault.delay).map(|(one, other)| one + other),
                    is_reported: other.is_reported && fault.is_reported,
                    ..*fault
                },
                None => *fault,
            });
            fault.is_reported = true;
            fault.remaining_targets &= !matched;
            fault.remaining_targets != 0
        });
        merged
    }

    /// Partitions a client from one server, or from all of them, in both directions. Returns false
    /// if an identical partition was already active, in which case both must be healed.
    pub fn partition(&mut self, client: ClientId, server: Option<ServerId>) -> bool {
        self.partitions.push((client, server));
        self.partitions.iter().filter(|partition| **partition == (client, server)).count() == 1
    }

    /// Heals one partition. Returns false if an identical partition is still active.
    pub fn heal(&mut self, client: ClientId, server: Option<ServerId>) -> bool {
        if let Some(index) =
            self.partitions.iter().position(|partition| *partition == (client, server))
        {
            self.partitions.swap_remove(index);
        }
        !self.partitions.contains(&(client, server))
    }

    /// Keeps a message that a partition or a hanging service holds up, if the transport retransmits it.
    pub fn keep_for_retransmission(&mut self, envelope: Envelope, now: Time) {
        if self.transport == Transport::Ideal {
            return;
        }
        let shares_link = |kept: &KeptMessage| {
            (kept.envelope.from, kept.envelope.to) == (envelope.from, envelope.to)
        };
        let since = match self.unacknowledged.iter().find(|kept| shares_link(kept)) {
            Some(earlier) if self.transport == Transport::LongLived => earlier.since,
            _ => now,
        };

        let topic = envelope.message.topic();
        self.unacknowledged
            .retain(|kept| !shares_link(kept) || kept.envelope.message.topic() != topic);
        self.unacknowledged.push(KeptMessage { envelope, since });
    }

    /// Discards the kept messages of one server, or of all if `None`, because it has lost its connections.
    pub fn cancel_retransmissions(&mut self, server: Option<ServerId>) {
        self.unacknowledged
            .retain(|kept| server.is_some_and(|server| !kept.involves(Node::Server(server))));
    }

    /// Returns whether a message to or from `client` is kept.
    pub fn has_kept_message(&self, client: ClientId) -> bool {
        self.unacknowledged.iter().any(|kept| kept.involves(Node::Client(client)))
    }

    /// Removes and returns the kept messages of `client` whose link is not partitioned, oldest first.
    pub fn take_retransmissions(&mut self, client: ClientId) -> Vec<KeptMessage> {
        let is_ready = |kept: &KeptMessage| {
            kept.involves(Node::Client(client))
                && !matches!(self.check_link(&kept.envelope), Err(Effect::Partition(..)))
        };
        let (ready, held) = self.unacknowledged.iter().partition(|kept| is_ready(kept));
        self.unacknowledged = held;
        ready
    }

    fn check_link(&self, envelope: &Envelope) -> Result<(), Effect> {
        match (envelope.from, envelope.to) {
            (Node::Client(client), Node::Server(server))
            | (Node::Server(server), Node::Client(client)) => {
                self.obstacle(client, server).map_or(Ok(()), Err)
            }
            _ => Ok(()),
        }
    }

    /// Returns whether `client` is partitioned from `server`, or its connection is broken.
    pub fn is_partitioned(&self, client: ClientId, server: ServerId) -> bool {
        self.obstacle(client, server).is_some()
    }

    /// Returns whether a partition from the lock service also blocks the writes of `client`, because
    /// with this `check` they use the lock's connection.
    pub fn blocks_write(&self, client: ClientId, check: StorageCheck) -> bool {
        check.shares_lock_connection()
            && matches!(self.obstacle(client, ServerId::FIRST), Some(Effect::Partition(..)))
    }

    /// Returns what keeps `client` from reaching `server`, if anything does.
    pub fn obstacle(&self, client: ClientId, server: ServerId) -> Option<Effect> {
        let partition = self
            .partitions
            .iter()
            .find(|&&(end, other)| end == client && other.is_none_or(|other| other == server));
        match partition {
            Some(&(_, other)) => Some(Effect::Partition(client, other)),
            None => self.broken_connections.obstacle(client, server),
        }
    }

    /// Returns whether the messages between `client` and `server` queue behind a delayed one at `now`.
    pub fn has_backlog(&self, client: ClientId, server: ServerId, now: Time) -> bool {
        let ends = [Node::Client(client), Node::Server(server)];
        self.last_arrivals.iter().any(|(from, to, last)| {
            ends.contains(from) && ends.contains(to) && *last > now + self.max_latency()
        })
    }

    /// Returns the longest time that a message takes unless it is delayed.
    pub fn max_latency(&self) -> Duration {
        self.latency + self.jitter
    }

    /// Sends a message at `now` with an extra `delay`. Returns its arrival time, or what drops it.
    pub fn send(
        &mut self,
        now: Time,
        envelope: &Envelope,
        delay: Duration,
        random: &mut Random,
    ) -> Result<Time, Effect> {
        self.check_link(envelope)?;
        self.in_flight += 1;
        let arrival = now + self.latency + random.duration_up_to(self.jitter) + delay;
        // A delayed write cannot hold up other messages, because the client sends nothing else to
        // storage until it receives the reply.
        let is_delayed_write = matches!(envelope.message, Message::Write(_)) && !delay.is_zero();
        let is_in_order = self.jitter.is_zero() && delay.is_zero() && self.last_arrivals.is_empty();
        let has_own_connection =
            matches!(self.transport, Transport::ReplacedOnTimeout | Transport::PerRequest)
                && !delay.is_zero()
                && ![envelope.from, envelope.to].contains(&Node::Storage);
        if is_delayed_write || has_own_connection || is_in_order {
            return Ok(arrival);
        }
        let link = self
            .last_arrivals
            .iter_mut()
            .find(|(from, to, _)| (*from, *to) == (envelope.from, envelope.to));
        let arrival = match link {
            Some((_, _, last)) => {
                *last = arrival.max(*last);
                *last
            }
            None => {
                self.last_arrivals.push((envelope.from, envelope.to, arrival));
                arrival
            }
        };
        Ok(arrival)
    }

    /// Takes an arriving message off the network. Fails with what drops it.
    pub fn deliver(&mut self, envelope: &Envelope) -> Result<(), Effect> {
        self.in_flight = self.in_flight.saturating_sub(1);
        self.check_link(envelope)
    }
}

/// A fault that is waiting for a matching message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct MessageFault {
    /// The client at one end of the route.
    pub client: ClientId,
    /// The route of the message.
    pub route: Route,
    /// The extra delay, or `None` to drop the message.
    pub delay: Option<Duration>,
    /// Whether the fault has already been reported to the observer, or needs no report.
    pub is_reported: bool,
    /// A bitmask of the lock servers for which the fault has not matched a message yet. Storage
    /// routes use bit 0.
    remaining_targets: u8,
}

impl MessageFault {
    /// Returns the bit in `remaining_targets` that corresponds to this message, or 0 if the message
    /// is not on this fault's route.
    fn target_bit(&self, envelope: &Envelope) -> u8 {
        let (start, end) = match self.route {
            Route::ToStorage | Route::ToService(_) => (envelope.from, envelope.to),
            Route::FromStorage | Route::FromService(_) => (envelope.to, envelope.from),
        };
        if start != Node::Client(self.client) {
            return 0;
        }
        match (self.route, end) {
            (Route::ToStorage, Node::Storage) => {
                u8::from(matches!(envelope.message, Message::Write(_)))
            }
            (Route::FromStorage, Node::Storage) => 1,
            (Route::ToService(_) | Route::FromService(_), Node::Server(server)) => {
                1 << server.index()
            }
            (Route::ToStorage | Route::FromStorage, Node::Server(_))
            | (Route::ToService(_) | Route::FromService(_), Node::Storage)
            | (_, Node::Client(_)) => 0,
        }
    }
}
