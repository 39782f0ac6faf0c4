//! How long messages take, and which of them get lost.

use super::fault::Route;
use super::message::{Envelope, Message};
use super::node::{ClientId, Node, ServerId};
use super::random::Random;
use super::time::{Duration, Time};

/// The links between clients and servers, and between clients and the storage.
///
/// Messages on one link arrive in the order in which they were sent, as on a connection: one that a
/// fault delays holds back those behind it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Network {
    latency: Duration,
    jitter: Duration,
    /// Faults that wait for a message.
    message_faults: Vec<MessageFault>,
    /// A client and the server that it cannot reach, or `None` if it can reach no server.
    partitions: Vec<(ClientId, Option<ServerId>)>,
    /// The last arrival on each link that carried a message. Kept only with jitter, or once a
    /// message is late.
    last_arrivals: Vec<(Node, Node, Time)>,
    in_flight: u32,
}

impl Network {
    /// A network on which nothing has been sent.
    pub fn new(latency: Duration, jitter: Duration) -> Network {
        Network {
            latency,
            jitter,
            message_faults: Vec::new(),
            partitions: Vec::new(),
            last_arrivals: Vec::new(),
            in_flight: 0,
        }
    }

    /// Whether messages are on their way.
    pub fn is_idle(&self) -> bool {
        self.in_flight == 0
    }

    /// Delays the next message that goes this way, or loses it if `by` is `None`. If the way names
    /// none of several lock servers, this happens to the next message from or to each of them.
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
        // A write that is late shows when it arrives.
        let is_reported = delay.is_some_and(|by| by.is_zero() || route == Route::ToStorage);
        self.message_faults.push(MessageFault {
            client,
            route,
            delay,
            is_reported,
            remaining_targets,
        });
    }

    /// Whether faults wait for a message.
    pub fn has_message_faults(&self) -> bool {
        !self.message_faults.is_empty()
    }

    /// The fault that a message meets when it is sent. The delays of several faults add up.
    pub fn take_fault(&mut self, envelope: &Envelope) -> Option<MessageFault> {
        if self.is_dropped_by_partition(envelope) {
            return None;
        }
        let mut met: Option<MessageFault> = None;
        self.message_faults.retain_mut(|fault| {
            let caught = fault.remaining_targets & fault.target_bit(envelope);
            if caught == 0 {
                return true;
            }
            met = Some(match met {
                Some(other) => MessageFault {
                    delay: other.delay.zip(fault.delay).map(|(one, other)| one + other),
                    is_reported: other.is_reported && fault.is_reported,
                    ..*fault
                },
                None => *fault,
            });
            fault.is_reported = true;
            fault.remaining_targets &= !caught;
            fault.remaining_targets != 0
        });
        met
    }

    /// Cuts the link between a client and a server, or all of them, in both directions. Returns
    /// false if the same was cut already. Then it is cut twice now.
    pub fn partition(&mut self, client: ClientId, server: Option<ServerId>) -> bool {
        self.partitions.push((client, server));
        self.partitions.iter().filter(|partition| **partition == (client, server)).count() == 1
    }

    /// Takes back one such cut. Returns false if another one like it is left.
    pub fn heal(&mut self, client: ClientId, server: Option<ServerId>) -> bool {
        if let Some(index) =
            self.partitions.iter().position(|partition| *partition == (client, server))
        {
            self.partitions.swap_remove(index);
        }
        !self.partitions.contains(&(client, server))
    }

    fn is_dropped_by_partition(&self, envelope: &Envelope) -> bool {
        let (Node::Client(client), Node::Server(server)) = (match (envelope.from, envelope.to) {
            (from @ Node::Server(_), to) => (to, from),
            ends => ends,
        }) else {
            return false;
        };
        self.is_partitioned(client, server)
    }

    /// Whether a client and a server cannot talk.
    pub fn is_partitioned(&self, client: ClientId, server: ServerId) -> bool {
        self.partitions
            .iter()
            .any(|&(end, other)| end == client && other.is_none_or(|other| other == server))
    }

    /// Sends a message at `now` that takes `delay` longer than usual. Returns when it will arrive,
    /// or `None` if it is lost.
    pub fn send(
        &mut self,
        now: Time,
        envelope: &Envelope,
        delay: Duration,
        random: &mut Random,
    ) -> Option<Time> {
        if self.is_dropped_by_partition(envelope) {
            return None;
        }
        self.in_flight += 1;
        let arrival = now + self.latency + random.duration_up_to(self.jitter) + delay;
        // A client sends nothing after its write until that is answered.
        let is_late_write = matches!(envelope.message, Message::Write(_)) && !delay.is_zero();
        let is_in_order = self.jitter.is_zero() && delay.is_zero() && self.last_arrivals.is_empty();
        if is_late_write || is_in_order {
            return Some(arrival);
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
        Some(arrival)
    }

    /// Ends the way of a message. Returns whether it gets through.
    pub fn deliver(&mut self, envelope: &Envelope) -> bool {
        self.in_flight = self.in_flight.saturating_sub(1);
        !self.is_dropped_by_partition(envelope)
    }
}

/// A fault that waits for a message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct MessageFault {
    /// The client at one end of the way.
    pub client: ClientId,
    /// Which way the message goes.
    pub route: Route,
    /// How much later it arrives, if it does.
    pub delay: Option<Duration>,
    /// Whether the observer has been told, or need not be.
    pub is_reported: bool,
    /// One bit for each lock server whose message is still to come; the first one for the storage.
    remaining_targets: u8,
}

impl MessageFault {
    /// The bit for a message that goes this way, or 0 for any other.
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
