//! The running state: everything that a run needs to go on from here, and nothing of its past.
//!
//! What happens is told to an [`Observer`] and not kept, so a world is cheap to clone, and a
//! search over many runs can branch anywhere.

mod injection;

use std::sync::Arc;

use super::choice::ClockSetting;
use super::client::Client;
use super::context::{Context, Faults};
use super::event::{EventKind, Observer, Write};
use super::event_queue::{EventQueue, Scheduled};
use super::fault::{FaultKind, Start};
use super::message::{Envelope, Message};
use super::network::Network;
use super::node::{Attempt, ClientId, Node};
use super::outcome::RunEnd;
use super::random::Random;
use super::service::LockService;
use super::setup::Setup;
use super::storage::Storage;
use super::time::Time;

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
}

impl World {
    /// The world before anything has happened.
    pub fn new(setup: Setup) -> World {
        let mut world = World {
            setup: Arc::new(setup),
            now: Time::ZERO,
            event_queue: EventQueue::default(),
            faults: Faults::new(setup.faults()),
            network: Network::new(&setup),
            random: Random::new(setup.params().seed),
            service: LockService::new(&setup),
            storage: Storage::new(&setup),
            attempts: [Attempt::FIRST; ClientId::MOST],
            clients: Vec::with_capacity(usize::from(setup.params().clients)),
        };
        world.faults.schedule(&mut world.event_queue, |start| match start {
            Start::At(time) => Some(time),
            Start::After { .. } => None,
        });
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

    /// How the run ends, if it ends now.
    pub fn end(&self) -> RunEnd {
        let those = |is: fn(&Client) -> bool| {
            let clients = self.setup.clients().zip(&self.clients);
            clients.filter(|(_, client)| is(client)).map(|(id, _)| id).collect()
        };
        let unfinished = those(|client| !client.is_over() && !client.is_waiting());
        RunEnd {
            at: self.now,
            waiting: those(Client::is_waiting),
            guarantee: self.setup.params().guarantee(),
            unfinished,
        }
    }

    fn is_over(&self) -> bool {
        let is_quiet = self.network.is_quiet() && !self.storage.is_waiting();
        is_quiet && self.clients.iter().all(Client::is_over)
    }

    /// Lets the next thing happen; false if the run is over.
    ///
    /// It is over when every client is done or dead and nothing is on its way any more, or ten
    /// minutes after the last fault and the last work.
    pub fn step(&mut self, observer: &mut dyn Observer) -> bool {
        if self.is_over() {
            return false;
        }
        let Some((at, scheduled)) = self.event_queue.next() else {
            return false;
        };
        if at > self.faults.horizon {
            self.now = self.faults.horizon;
            return false;
        }
        self.now = at;
        match scheduled {
            Scheduled::FaultBegins(number) => self.begin(number, observer),
            Scheduled::FaultEnds(kind) => self.finish(kind, observer),
            Scheduled::Arrives(envelope) => self.deliver(envelope, observer),
            Scheduled::LeaseCheck(server, client) => self.with(observer, |actors, context| {
                actors.service.check_lease(server, client, context);
            }),
            Scheduled::ClientTimer(client, timer) => {
                self.with_client(client, observer, |client, context| {
                    client.wake_for(timer, context)
                });
            }
        }
        true
    }

    fn begin(&mut self, number: usize, observer: &mut dyn Observer) {
        if let Some(fault) = self.faults.get(number) {
            observer.fault_begins(number, self.now);
            self.inject_now(fault.kind, observer);
        }
    }

    /// Lets a fault begin now, and plans its end.
    fn inject_now(&mut self, kind: FaultKind, observer: &mut dyn Observer) {
        let lasts = match kind {
            FaultKind::Pause { length, .. } if length.is_zero() => None,
            FaultKind::Pause { client, length } => {
                self.with_client(client, observer, |client, context| client.pause(length, context));
                Some(length)
            }
            FaultKind::Crash { client } => {
                self.with_client(client, observer, Client::crash);
                None
            }
            FaultKind::Delay { client, route, by } => {
                self.network.delay_next(client, route, by, self.setup.servers());
                None
            }
            FaultKind::Partition { client, server, length } => {
                if self.network.partition(client, server) {
                    self.with(observer, |_, context| {
                        context.emit(Node::Client(client), EventKind::CutOff { server, length });
                    });
                }
                length
            }
            FaultKind::Jump { server, by } => {
                self.with(observer, |actors, context| {
                    let (how, rate) = (context.setup.params().clock, context.setup.params().slew);
                    let what = match how {
                        ClockSetting::Step => EventKind::Jumped { by },
                        ClockSetting::Slew => EventKind::Slewed { by, rate },
                    };
                    context.emit(Node::Server(server), what);
                    actors.service.set_clock(server, by, how, context);
                });
                None
            }
            FaultKind::SetClock { client, to, by } => {
                self.with_client(client, observer, |client, context| {
                    client.set_clock(to, by, context);
                });
                None
            }
            FaultKind::ServerCrash { server, down } => {
                self.with(observer, |actors, context| actors.service.stop(server, down, context));
                down
            }
            FaultKind::Failover => {
                Some(self.with(observer, |actors, context| actors.service.fail_over(context)))
            }
            FaultKind::Split { client, length } => {
                let lives_on = self.with(observer, |actors, context| {
                    actors.service.split(client, length, context)
                });
                if lives_on {
                    length
                } else {
                    // A leader that has lost the others is no help, so its client is as good as cut
                    // off.
                    self.inject_now(
                        FaultKind::Partition { client, server: None, length },
                        observer,
                    );
                    self.inject_now(FaultKind::Failover, observer);
                    None
                }
            }
        };
        if let Some(length) = lasts {
            self.event_queue.schedule(self.now + length, Scheduled::FaultEnds(kind));
        }
    }

    fn finish(&mut self, kind: FaultKind, observer: &mut dyn Observer) {
        match kind {
            FaultKind::Pause { client, .. } => self.with_client(client, observer, Client::resume),
            FaultKind::Partition { client, server, .. } => {
                if self.network.heal(client, server) {
                    self.with(observer, |_, context| {
                        context.emit(Node::Client(client), EventKind::Reconnected { server });
                    });
                }
            }
            FaultKind::ServerCrash { server, .. } => {
                self.with(observer, |actors, context| actors.service.restart(server, context));
            }
            FaultKind::Failover => {
                self.with(observer, |actors, context| {
                    actors.service.recover(context);
                    for write in actors.storage.take_waiting() {
                        actors.write(write, context);
                    }
                });
            }
            FaultKind::Split { client, .. } => {
                self.with(observer, |actors, context| {
                    actors.service.heal_split_brain(client, context)
                });
            }
            FaultKind::Crash { .. }
            | FaultKind::Delay { .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. } => {}
        }
    }

    fn deliver(&mut self, envelope: Envelope, observer: &mut dyn Observer) {
        if !self.network.arrive(&envelope) {
            return;
        }
        let Envelope { from, to, message } = envelope;
        match (to, from) {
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
                Message::Read { token, value } => {
                    let (value, version) = actors.storage.read(token, value);
                    context.send(Node::Storage, from, Message::Value { value, version });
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
        };
        act(&mut actors, &mut context)
    }
}

struct Actors<'a> {
    service: &'a mut LockService,
    storage: &'a mut Storage,
    clients: &'a mut Vec<Client>,
}

impl Actors<'_> {
    /// The storage decides on a write, or waits until the lock service can tell it what it has to
    /// know.
    fn write(&mut self, write: Write, context: &mut Context) {
        let client = write.client;
        let vouched = self.service.vouches_for(client, write.token);
        let Some(verdict) = self.storage.write(write, vouched) else {
            context.emit(Node::Storage, EventKind::WriteWaits { client });
            return;
        };
        context.emit(Node::Storage, verdict);
        let accepted = matches!(verdict, EventKind::WriteAccepted { .. });
        context.send(Node::Storage, Node::Client(client), Message::WriteAnswer { accepted });
    }
}
