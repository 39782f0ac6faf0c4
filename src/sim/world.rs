//! The running state: everything that a run needs to go on from here, and nothing of its past.
//!
//! What happens is told to an [`Observer`] and not kept, so a world is cheap to clone, and a
//! search over many runs can branch anywhere.

mod ending;
mod faults;
mod injection;
mod polling;
mod schedule;

use std::sync::Arc;

use super::choice::Workload;
use super::client::Client;
use super::context::{Context, Faults};
use super::event::{EventKind, Observer, Write};
use super::event_queue::{EventQueue, Scheduled, Timer};
use super::fault::Start;
use super::message::{Envelope, Message};
use super::network::Network;
use super::node::{Attempt, ClientId, Node, Period, ServerId};
use super::random::Random;
use super::service::LockService;
use super::setup::Setup;
use super::storage::Storage;
use super::time::Time;
pub use injection::{Activity, InjectionPoint, Onset};
use schedule::Schedule;

/// The actors of a run and what lies between them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct World {
    setup: Arc<Setup>,
    now: Time,
    event_queue: EventQueue,
    faults: Faults,
    network: Network,
    random: Random,
    service: LockService,
    storage: Storage,
    clients: Vec<Client>,
    attempts: [Attempt; ClientId::MOST],
    schedule: Schedule,
    /// How many outages the lock service is in at the same time.
    outages: u8,
    /// How many steps the run has taken.
    steps: u32,
}

impl World {
    /// The world before anything has happened.
    pub fn new(setup: Setup) -> World {
        let mut world = World {
            setup: Arc::new(setup),
            now: Time::ZERO,
            event_queue: EventQueue::default(),
            faults: Faults::new(&setup),
            network: Network::new(&setup),
            random: Random::new(setup.params().seed),
            service: LockService::new(&setup),
            storage: Storage::new(&setup),
            schedule: Schedule::default(),
            outages: 0,
            steps: 0,
            attempts: [Attempt::FIRST; ClientId::MOST],
            clients: Vec::with_capacity(usize::from(setup.params().clients)),
        };
        world.faults.schedule(&mut world.event_queue, |start| match start {
            Start::At(time) => Some(time),
            Start::After { .. } => None,
        });
        if setup.params().workload == Workload::Cron {
            world.event_queue.schedule(setup.first_start(), Scheduled::PeriodBegins(Period::FIRST));
        }
        for id in setup.clients() {
            let observer = &mut ();
            let client = world.with(observer, |_, context| Client::new(id, context));
            world.clients.push(client);
        }
        world
    }

    /// The true time.
    pub fn now(&self) -> Time {
        self.now
    }

    /// Lets the next thing happen; false if the run is over.
    pub fn step(&mut self, observer: &mut dyn Observer) -> bool {
        if self.is_over() {
            return false;
        }
        if self.event_queue.next_at() > Some(self.horizon()) {
            self.now = self.horizon();
            return false;
        }
        let Some((at, scheduled)) = self.event_queue.next() else {
            return false;
        };
        self.steps += 1;
        self.now = at;
        match scheduled {
            Scheduled::FaultBegins(number) => self.begin(number, observer),
            Scheduled::FaultEnds(kind, target) => self.finish(kind, target, observer),
            Scheduled::Arrives(envelope) => self.deliver(envelope, observer),
            Scheduled::LeaseCheck(server, client) => self.with(observer, |actors, context| {
                actors.service.check_lease(server, client, context);
            }),
            Scheduled::LockDelayCheck => self.with(observer, |actors, context| {
                actors.service.check_lease(ServerId::FIRST, ClientId::A, context);
            }),
            Scheduled::PeriodBegins(period) => self.begin_period(period, observer),
            Scheduled::ClientTimer(client, Timer::Ask) => self.poll(client, observer),
            Scheduled::ClientTimer(client, timer) => {
                self.with_client(client, observer, |client, context| {
                    client.wake_for(timer, context)
                });
            }
        }
        true
    }

    /// When the run ends at the latest. It waits for a keepalive that frees the lock.
    fn horizon(&self) -> Time {
        self.faults.horizon.max(self.service.timeout().unwrap_or_default())
    }

    fn deliver(&mut self, envelope: Envelope, observer: &mut dyn Observer) {
        if !self.network.arrive(&envelope) {
            return;
        }
        let Envelope { from, to, message } = envelope;
        if self.is_late_write(&message, self.now) {
            self.note_fault();
        }
        match (to, from) {
            (Node::Server(_), _) if self.outages > 0 => {}
            (Node::Client(id), _) => {
                self.with_client(id, observer, |client, context| {
                    client.receive(from, message, context)
                });
            }
            (Node::Server(server), Node::Client(client)) => {
                self.with(observer, |actors, context| {
                    if let Message::Request { request, asked } = message {
                        actors.service.request(server, client, request, asked, context);
                    }
                })
            }
            (Node::Storage, _) => self.with(observer, |actors, context| match message {
                Message::Read { token, value, attempt } => {
                    let (value, version) = actors.storage.read(token, value);
                    context.send(Node::Storage, from, Message::Value { attempt, value, version });
                }
                Message::Write(write) => actors.write(write, context),
                Message::Request { .. }
                | Message::Reply { .. }
                | Message::PredecessorGone
                | Message::ConnectionClosed
                | Message::Value { .. }
                | Message::WriteAnswer { .. } => {}
            }),
            (Node::Server(_), Node::Server(_) | Node::Storage) => {}
        }
    }

    fn with_client(
        &mut self,
        id: ClientId,
        observer: &mut dyn Observer,
        act: impl FnOnce(&mut Client, &mut Context),
    ) {
        self.with(observer, |actors, context| {
            if let Some(client) = actors.clients.get_mut(id.index()) {
                act(client, context);
            }
        });
    }

    /// Lends out the actors and, apart from them, everything they may touch.
    fn with<T>(
        &mut self,
        observer: &mut dyn Observer,
        act: impl FnOnce(&mut Actors, &mut Context) -> T,
    ) -> T {
        let mut context = Context {
            now: self.now,
            setup: &self.setup,
            network: &mut self.network,
            random: &mut self.random,
            event_queue: &mut self.event_queue,
            faults: &mut self.faults,
            attempts: &mut self.attempts,
            observer,
        };
        let mut actors = Actors {
            service: &mut self.service,
            storage: &mut self.storage,
            clients: &mut self.clients,
            outages: &mut self.outages,
        };
        act(&mut actors, &mut context)
    }
}

struct Actors<'a> {
    service: &'a mut LockService,
    storage: &'a mut Storage,
    clients: &'a mut Vec<Client>,
    outages: &'a mut u8,
}

impl Actors<'_> {
    /// The storage asks the lock service again about the writes that wait.
    fn retry_writes(&mut self, context: &mut Context) {
        for write in self.storage.take_waiting() {
            self.write(write, context);
        }
    }

    /// The storage decides on a write, or waits until the lock service can tell it what it has to
    /// know.
    fn write(&mut self, write: Write, context: &mut Context) {
        let client = write.client;
        let vouched = self.service.vouches_for(&write).filter(|_| *self.outages == 0);
        let Some(verdict) = self.storage.write(write, vouched) else {
            context.emit(Node::Storage, EventKind::WriteWaits { client });
            return;
        };
        context.emit(Node::Storage, verdict);
        let accepted = matches!(verdict, EventKind::WriteAccepted { .. });
        context.send(Node::Storage, Node::Client(client), Message::WriteAnswer { accepted });
    }
}
