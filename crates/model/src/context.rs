//! What clients, servers and the storage use to read the time, send messages and report events.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use super::event::{Event, EventKind, Observer};
use super::event_queue::{EventQueue, ScheduledEvent, Timer};
use super::fault::{Anchor, Fault, Route, Start};
use super::message::{Envelope, Message};
use super::network::{MessageFault, Network};
use super::node::{Attempt, ClientId, Node, ServerId};
use super::random::Random;
use super::time::{Duration, Time};

/// The shortest time for which a run can go on after its last fault and its last work.
pub const MIN_RECOVERY_WINDOW: Duration = Duration::from_secs(600);

/// How long it takes a client to notice that its connection to the storage has broken.
const STORAGE_TIMEOUT: Duration = Duration::from_millis(500);

/// The faults of a run, and which of them have been scheduled.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultSchedule {
    list: Arc<[Fault]>,
    scheduled: Vec<bool>,
    /// When the run ends at the latest.
    pub horizon: Time,
    /// How long the run goes on after its last fault and its last work, at the most.
    recovery_window: Duration,
    /// When a fault last began, struck or ended.
    pub last_activity: Option<Time>,
}

/// Hashes only which faults have been scheduled: the list itself does not change during a run.
impl Hash for FaultSchedule {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.scheduled.hash(state);
    }
}

impl FaultSchedule {
    /// Some faults, none of them scheduled. `turn` is the longest time for which one client may keep
    /// the others waiting, and `last_start` is when the last of them first asks.
    pub fn new(list: &[Fault], turn: Duration, last_start: Time) -> FaultSchedule {
        let recovery_window = MIN_RECOVERY_WINDOW.max(turn * ClientId::MAX as u64);
        let horizon = (Time::ZERO + recovery_window).max(last_start + recovery_window / 2);
        FaultSchedule {
            scheduled: vec![false; list.len()],
            list: list.into(),
            horizon,
            recovery_window,
            last_activity: None,
        }
    }

    /// Lets the run go on for long enough after `at`.
    pub fn extend_horizon(&mut self, at: Time) {
        self.horizon = self.horizon.max(at + self.recovery_window);
    }

    /// Notes that a fault has an effect at `at`.
    pub fn record_activity(&mut self, at: Time) {
        self.last_activity = self.last_activity.max(Some(at));
    }

    /// The fault at this place in the list.
    pub fn get(&self, number: usize) -> Option<Fault> {
        self.list.get(number).copied()
    }

    /// Whether there are faults that have not been scheduled.
    pub fn has_unscheduled(&self) -> bool {
        self.scheduled.contains(&false)
    }

    /// Schedules the faults that `due` gives a time for, unless that was done before.
    pub fn schedule(&mut self, event_queue: &mut EventQueue, due: impl Fn(Start) -> Option<Time>) {
        for (number, fault) in self.list.iter().enumerate() {
            if self.scheduled[number] {
                continue;
            }
            if let Some(at) = due(fault.start) {
                self.scheduled[number] = true;
                self.horizon = self.horizon.max(at + fault.duration() + self.recovery_window);
                event_queue.schedule(at, ScheduledEvent::FaultBegins(number));
            }
        }
    }
}

/// Everything in the world except the actors themselves.
pub struct Context<'a> {
    /// The true time.
    pub now: Time,

    /// The links between the actors.
    pub network: &'a mut Network,
    /// The source of chance.
    pub random: &'a mut Random,
    /// What is going to happen.
    pub event_queue: &'a mut EventQueue,
    /// What goes wrong.
    pub faults: &'a mut FaultSchedule,
    /// The present attempt of each client.
    pub attempts: &'a mut [Attempt; ClientId::MAX],
    /// Who is told what happens.
    pub observer: &'a mut dyn Observer,
}

impl Context<'_> {
    /// Tells the observer what happens now.
    pub fn emit(&mut self, actor: Node, kind: EventKind) {
        let client = match (actor, kind) {
            (Node::Client(client), _) | (_, EventKind::WriteBlocked { client }) => Some(client),
            (
                _,
                EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. },
            ) => Some(write.client),
            _ => None,
        };
        let attempt = client.map(|client| self.attempts[client.index()]);
        self.observer.observe(Event { at: self.now, actor, attempt, kind });
    }

    /// This context with another observer.
    pub fn with_observer<'a>(&'a mut self, observer: &'a mut dyn Observer) -> Context<'a> {
        Context {
            now: self.now,
            network: self.network,
            random: self.random,
            event_queue: self.event_queue,
            faults: self.faults,
            attempts: self.attempts,
            observer,
        }
    }

    /// Plans the arrival of a message. A fault can delay or lose it.
    pub fn send(&mut self, from: Node, to: Node, message: Message) {
        let envelope = Envelope { from, to, message };
        let delay = match self.network.has_message_faults() {
            true => self.apply_message_fault(&envelope),
            false => Some(Duration::ZERO),
        };
        let Some(delay) = delay else {
            return;
        };
        if let Some(arrival) = self.network.send(self.now, &envelope, delay, self.random) {
            self.event_queue.schedule(arrival, ScheduledEvent::MessageArrives(envelope));
        }
    }

    /// How much later than usual a message arrives because of a fault; nothing, if it is lost.
    #[cold]
    fn apply_message_fault(&mut self, envelope: &Envelope) -> Option<Duration> {
        let Some(MessageFault { client, route, delay, is_reported, .. }) =
            self.network.take_fault(envelope)
        else {
            return Some(Duration::ZERO);
        };
        // The search can still move the arrival of a write, so that counts when it happens.
        let late = delay.filter(|_| route != Route::ToStorage).unwrap_or_default();
        self.faults.record_activity(self.now + late);
        if !is_reported {
            let topic = envelope.message.topic();
            self.emit(Node::Client(client), EventKind::MessageDelayed { route, topic, by: delay });
        }
        // Clients ask a lock service again by themselves. But they ask the storage only once, and
        // wait even if the answer takes long. So this timer is set only if no answer will come.
        if let (Route::ToStorage | Route::FromStorage, None) = (route, delay) {
            self.set_timer(client, self.now + STORAGE_TIMEOUT, Timer::StorageTimeout);
        }
        delay
    }

    /// Wakes a client at `at`.
    pub fn set_timer(&mut self, client: ClientId, at: Time, timer: Timer) {
        self.event_queue.schedule(at, ScheduledEvent::ClientTimer(client, timer));
    }

    /// Has a server look at the lease or key of a client at `at`.
    pub fn schedule_lease_check(&mut self, server: ServerId, client: ClientId, at: Time) {
        self.event_queue.schedule(at.max(self.now), ScheduledEvent::LeaseCheck(server, client));
    }

    /// A client has got to a point of its job: faults that are tied to it begin.
    pub fn reach_anchor(&mut self, who: ClientId, point: Anchor) {
        let now = self.now;
        self.faults.schedule(self.event_queue, |start| match start {
            Start::After { client, anchor, offset } if client == who && anchor == point => {
                Some(now + offset)
            }
            Start::After { .. } | Start::At(_) => None,
        });
    }
}
