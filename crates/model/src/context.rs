//! The interface through which clients, servers and storage read the time, send messages and emit
//! events.

use std::hash::{Hash, Hasher};
use std::mem::discriminant;
use std::sync::Arc;

use super::broken_connections::BrokenConnection;
use super::event::{DisconnectionCause, Event, EventKind, Observer};
use super::event_queue::{EventQueue, ScheduledEvent, Timer};
use super::fact::{Effect, Fact, Lease, LeaseOrigin, MessageFate};
use super::fault::{Anchor, Fault, Route, Start};
use super::message::{Envelope, Message, Request};
use super::network::{KeptMessage, MessageFault, Network};
use super::node::{Attempt, ClientId, Generation, Node, ProcessId, ServerId};
use super::protocol::{ClientConnection, Transport};
use super::random::Random;
use super::time::{Duration, Time};
use crate::counter::counters;

/// The minimum time that a run may continue after its last fault and its last work, so that clients
/// can recover.
pub const MIN_RECOVERY_WINDOW: Duration = Duration::from_secs(600);

/// The time that a client takes to detect a broken connection to storage.
const STORAGE_TIMEOUT: Duration = Duration::from_millis(500);

/// The faults of a run, and which of them have been scheduled.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultSchedule {
    list: Arc<[Fault]>,
    scheduled: Vec<bool>,
    /// The latest time at which the run can end.
    pub horizon: Time,
    /// How long the run may continue after its last fault and its last work.
    recovery_window: Duration,
    /// The last time at which a fault began, took effect or ended.
    pub last_activity: Option<Time>,
}

counters!(FaultSchedule { horizon });

/// Hashes only which faults have been scheduled: the list itself does not change during a run.
impl Hash for FaultSchedule {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.scheduled.hash(state);
    }
}

impl FaultSchedule {
    /// Creates a schedule in which no fault is scheduled yet. `max_tenure` is the longest time that
    /// one client can keep the others waiting, and `last_start` is the start time of the last
    /// client.
    pub fn new(list: &[Fault], max_tenure: Duration, last_start: Time) -> FaultSchedule {
        let recovery_window = MIN_RECOVERY_WINDOW.max(max_tenure * ClientId::MAX as u64);
        let horizon = (Time::ZERO + recovery_window).max(last_start + recovery_window / 2);
        FaultSchedule {
            scheduled: vec![false; list.len()],
            list: list.into(),
            horizon,
            recovery_window,
            last_activity: None,
        }
    }

    /// Moves the run's time limit, if necessary, to one recovery window after `at`.
    pub fn extend_horizon(&mut self, at: Time) {
        self.horizon = self.horizon.max(at + self.recovery_window);
    }

    /// Records that a fault has an effect at `at`.
    pub fn record_activity(&mut self, at: Time) {
        self.last_activity = self.last_activity.max(Some(at));
    }

    /// Returns the fault at `index` in the list.
    pub fn get(&self, index: usize) -> Option<Fault> {
        self.list.get(index).copied()
    }

    /// Returns whether any fault has not been scheduled yet.
    pub fn has_unscheduled(&self) -> bool {
        self.scheduled.contains(&false)
    }

    /// Schedules each unscheduled fault for which `due` returns a start time, and returns the
    /// earliest of those times.
    pub fn schedule(
        &mut self,
        event_queue: &mut EventQueue,
        due: impl Fn(Start) -> Option<Time>,
    ) -> Option<Time> {
        let mut first: Option<Time> = None;
        for (index, fault) in self.list.iter().enumerate() {
            if self.scheduled[index] {
                continue;
            }
            if let Some(at) = due(fault.start) {
                self.scheduled[index] = true;
                self.horizon = self.horizon.max(at + fault.duration() + self.recovery_window);
                event_queue.schedule(at, ScheduledEvent::FaultBegins(index));
                first = Some(first.map_or(at, |first| first.min(at)));
            }
        }
        first
    }
}

/// The environment that clients, servers and storage share: the time, the network and the event
/// queue.
pub struct Context<'a> {
    /// The true time.
    pub now: Time,

    /// How every client connects to the lock service.
    pub connection: &'a ClientConnection,
    /// The request timeout of `connection` with the run's renewal deadline.
    pub request_timeout: Duration,
    /// The network that connects the actors.
    pub network: &'a mut Network,
    /// The random number generator.
    pub random: &'a mut Random,
    /// The pending events.
    pub event_queue: &'a mut EventQueue,
    /// The faults of the run.
    pub faults: &'a mut FaultSchedule,
    /// The current attempt of each client.
    pub attempts: &'a mut [Attempt; ClientId::MAX],
    /// The generation of each client's latest process.
    pub generations: &'a mut [Generation; ClientId::MAX],
    /// The receiver of emitted events.
    pub observer: &'a mut dyn Observer,
}

impl Context<'_> {
    /// Returns the latest process of `client`.
    pub fn process(&self, client: ClientId) -> ProcessId {
        ProcessId { client, generation: self.generations[client.index()] }
    }

    /// Returns whether a message is from or for a process that a restart has replaced.
    pub fn is_orphaned(&self, envelope: &Envelope) -> bool {
        envelope.process().is_some_and(|process| process != self.process(process.client))
    }

    /// Reports an event at the current time to the observer. A client acts as its latest process.
    pub fn emit(&mut self, actor: Node, kind: EventKind) {
        let Node::Client(client) = actor else {
            let generation = Generation::FIRST;
            return self.observer.observe(Event {
                at: self.now,
                actor,
                attempt: None,
                generation,
                kind,
            });
        };
        self.emit_about(self.process(client), actor, kind);
    }

    /// Reports an event that concerns `process`, such as the grant of the lock to it.
    pub fn emit_about(&mut self, process: ProcessId, actor: Node, kind: EventKind) {
        let ProcessId { client, generation } = process;
        let attempt = match actor {
            Node::Client(_) | Node::Storage => Some(self.attempts[client.index()]),
            Node::Server(_) => None,
        };
        self.observer.observe(Event { at: self.now, actor, attempt, generation, kind });
    }

    /// Reports a fact at the current time to the observer.
    pub fn report(&mut self, fact: Fact) {
        self.observer.on_fact(self.now, fact);
    }

    /// Reports that the only server starts to time the lease of `owner` now.
    pub fn begin_lease(&mut self, owner: ProcessId, origin: LeaseOrigin) {
        self.report(Fact::LeaseBegan(Lease {
            client: owner.client,
            generation: owner.generation,
            server: ServerId::FIRST,
            from: self.now,
            origin,
        }));
    }

    /// Reports that `effect` keeps a message from being handled as usual. An orphaned message is
    /// left out, because it belongs to no current attempt.
    #[cold]
    pub fn fail(&mut self, envelope: &Envelope, fate: MessageFate, effect: Effect) {
        if !self.is_orphaned(envelope)
            && let Some(header) = envelope.header(self.attempts)
        {
            self.report(Fact::MessageFailed(header, fate, effect));
        }
    }

    /// Reports that `effect` keeps a client's request from being handled as usual.
    pub fn fail_request(
        &mut self,
        sender: ProcessId,
        request: Request,
        fate: MessageFate,
        effect: Effect,
    ) {
        let server = if let Effect::ServerDown(server) = effect { server } else { ServerId::FIRST };
        let message = Message::Request { request, sent_at: self.now };
        self.fail(
            &Envelope {
                from: Node::Client(sender.client),
                to: Node::Server(server),
                generation: sender.generation,
                message,
            },
            fate,
            effect,
        );
    }

    /// Reborrows this context with a different observer.
    pub fn with_observer<'a>(&'a mut self, observer: &'a mut dyn Observer) -> Context<'a> {
        Context {
            now: self.now,
            connection: self.connection,
            request_timeout: self.request_timeout,
            network: self.network,
            random: self.random,
            event_queue: self.event_queue,
            faults: self.faults,
            attempts: self.attempts,
            generations: self.generations,
            observer,
        }
    }

    /// Sends a message from the latest process of `client`.
    pub fn send(&mut self, client: ClientId, to: Node, message: Message) {
        self.send_from(self.process(client), to, message);
    }

    /// Sends a message from `sender`.
    pub fn send_from(&mut self, sender: ProcessId, to: Node, message: Message) {
        let ProcessId { client, generation } = sender;
        self.post(Envelope { from: Node::Client(client), to, generation, message });
    }

    /// Sends a message that only `recipient` can receive, and no later process of its client.
    pub fn send_to(&mut self, from: Node, recipient: ProcessId, message: Message) {
        let ProcessId { client, generation } = recipient;
        self.post(Envelope { from, to: Node::Client(client), generation, message });
    }

    /// Sends a message and schedules its arrival. A fault may delay or drop it.
    fn post(&mut self, envelope: Envelope) {
        let delay = if self.network.has_message_faults() && !self.is_orphaned(&envelope) {
            self.apply_message_fault(&envelope)
        } else {
            Some(Duration::ZERO)
        };
        if let Some(delay) = delay {
            self.transmit(envelope, delay);
        }
    }

    /// Drops the messages that are in flight between clients and lock servers, because the
    /// connections have broken. An [ideal](Transport::Ideal) connection never breaks.
    pub fn break_connections(&mut self) {
        if self.network.transport() == Transport::Ideal {
            return;
        }
        self.network.reconnect_all();
        let mut lost = Vec::new();
        self.event_queue.cancel(|event| match event {
            ScheduledEvent::MessageArrives(envelope)
                if ![envelope.from, envelope.to].contains(&Node::Storage) =>
            {
                lost.push(*envelope);
                true
            }
            _ => false,
        });
        for envelope in lost {
            let effect = self.network.deliver(&envelope).err().unwrap_or(Effect::Promotion);
            self.fail(&envelope, MessageFate::Dropped, effect);
        }
    }

    /// Drops a message because of `effect`. After a partition, TCP may [retransmit](Self::retransmit) it.
    #[cold]
    pub fn drop_message(&mut self, envelope: Envelope, effect: Effect) {
        let is_unsent = matches!(effect, Effect::Reconnection(_));
        let fate = if is_unsent { MessageFate::Disconnected } else { MessageFate::Dropped };
        self.fail(&envelope, fate, effect);
        if let Effect::Partition(..) = effect
            && !self.is_orphaned(&envelope)
        {
            self.network.keep_for_retransmission(envelope, self.now);
        }
    }

    /// Sends again what the partition of `client` that has just healed had dropped, if it `is_awaited`.
    pub fn retransmit(&mut self, client: ClientId, is_awaited: &dyn Fn(&Message, Time) -> bool) {
        for KeptMessage { envelope, since } in self.network.take_retransmissions(client) {
            let wait = self.connection.time_to_retransmit(self.now.since(since));
            // Whatever else is sent on a long-lived connection has to wait for this message.
            let is_shared = self.connection.transport == Transport::LongLived;
            if is_awaited(&envelope.message, if is_shared { self.now } else { self.now + wait })
                && let Some(header) = envelope.header(self.attempts)
            {
                self.report(Fact::MessageRetransmitted(header));
                self.faults.record_activity(self.now + wait);
                self.faults.extend_horizon(self.now + wait);
                self.transmit(envelope, wait);
            }
        }
    }

    /// Records a broken connection, and schedules its replacement if the time for that is known.
    pub fn add_broken_connection(&mut self, broken: BrokenConnection) {
        self.network.broken_connections.add(broken);
        if let Some(until) = broken.until.filter(|until| *until != Time::NEVER) {
            self.faults.extend_horizon(until);
            self.event_queue.schedule(until, ScheduledEvent::Reconnects(broken.client));
        }
    }

    /// Sends a message that no fault is waiting for.
    pub fn transmit(&mut self, envelope: Envelope, delay: Duration) {
        let arrival = match self.network.send(self.now, &envelope, delay, self.random) {
            Ok(arrival) => arrival,
            Err(effect) => return self.drop_message(envelope, effect),
        };
        if arrival > self.now + self.network.max_latency() + delay
            && let (Node::Client(client), Node::Server(_)) | (Node::Server(_), Node::Client(client)) =
                (envelope.from, envelope.to)
        {
            self.fail(&envelope, MessageFate::Delayed, Effect::Backlog(client));
        }
        self.event_queue.schedule(arrival, ScheduledEvent::MessageArrives(envelope));
    }

    /// Applies any matching fault to a message. Returns the extra delay, or `None` if the message
    /// is dropped.
    #[cold]
    fn apply_message_fault(&mut self, envelope: &Envelope) -> Option<Duration> {
        let report = |&MessageFault { client, route, delay, .. }: &MessageFault| {
            if let Some(header) = envelope.header(self.attempts)
                && delay != Some(Duration::ZERO)
            {
                let fate =
                    if delay.is_some() { MessageFate::Delayed } else { MessageFate::Dropped };
                let effect = Effect::NextMessage(client, route, delay);
                self.observer.on_fact(self.now, Fact::MessageFailed(header, fate, effect));
            }
        };
        let Some(MessageFault { client, route, delay, is_reported, .. }) =
            self.network.take_fault(envelope, report)
        else {
            return Some(Duration::ZERO);
        };

        // The search may still change when a delayed write arrives, so that fault's activity is
        // recorded only on arrival.
        let activity_delay =
            if route == Route::ToStorage { Duration::ZERO } else { delay.unwrap_or_default() };
        self.faults.record_activity(self.now + activity_delay);
        if !is_reported {
            let topic = envelope.message.topic();
            self.emit(Node::Client(client), EventKind::MessageDelayed { route, topic, by: delay });
        }

        match (envelope.message, self.network.transport()) {
            (
                Message::Read { .. }
                | Message::ReadReply { .. }
                | Message::Write(_)
                | Message::WriteReply { .. },
                _,
            )
            | (_, Transport::Ideal) => {}
            _ if delay.is_none() && self.connection.stays_silent() => {
                let timeout = self.connection.silence_timeout.unwrap_or(Duration::FOREVER);
                self.add_broken_connection(BrokenConnection {
                    client,
                    server: envelope.header(self.attempts).and_then(|header| header.route.server()),
                    cause: DisconnectionCause::Silence,
                    since: self.now,
                    until: Some(self.now + timeout),
                });
            }
            (Message::Request { .. }, Transport::PerRequest) => {
                return delay.filter(|delay| *delay < self.request_timeout);
            }
            (_, Transport::LongLived | Transport::ReplacedOnTimeout | Transport::PerRequest) => {}
        }

        // Clients retry lock requests on their own, but they send each storage request once and
        // wait indefinitely for the reply. The timeout is therefore set only if no reply will
        // arrive.
        if let (Route::ToStorage | Route::FromStorage, None) = (route, delay) {
            self.set_timer(client, self.now + STORAGE_TIMEOUT, Timer::StorageTimeout);
        }
        delay
    }

    /// Schedules a client timer to fire at `at`.
    pub fn set_timer(&mut self, client: ClientId, at: Time, timer: Timer) {
        self.event_queue.schedule(at, ScheduledEvent::ClientTimer(client, timer));
    }

    /// Schedules a client timer in place of any of the same kind. With a long timeout, every request
    /// would otherwise leave one behind.
    pub fn replace_timer(&mut self, client: ClientId, at: Time, timer: Timer) {
        if self.connection.transport != Transport::Ideal {
            self.event_queue.cancel(|event| {
                matches!(event, ScheduledEvent::ClientTimer(owner, pending)
                    if *owner == client && discriminant(pending) == discriminant(&timer))
            });
        }
        self.set_timer(client, at, timer);
    }

    /// Schedules a check on `server`, at time `at`, of whether the lease or lock key of `owner`
    /// has expired.
    pub fn schedule_lease_check(&mut self, server: ServerId, owner: ProcessId, at: Time) {
        self.event_queue.schedule(at.max(self.now), ScheduledEvent::LeaseCheck(server, owner));
    }

    /// Schedules the faults that are triggered when client `id` reaches the point `reached` in its
    /// job. Returns whether any of them begins at this instant.
    pub fn trigger_faults_at(&mut self, id: ClientId, reached: Anchor) -> bool {
        let now = self.now;
        self.faults.schedule(self.event_queue, |start| match start {
            Start::After { client, anchor, offset } if client == id && anchor == reached => {
                Some(now + offset)
            }
            Start::After { .. } | Start::At(_) => None,
        }) == Some(now)
    }
}
