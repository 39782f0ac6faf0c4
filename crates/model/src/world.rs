//! The running state: everything that a run needs to go on from here, and nothing of its past.
//!
//! What happens is told to an [`Observer`] and not kept, so a world is cheap to clone, and a
//! search over many runs can branch anywhere.

mod ending;
mod faults;
mod injection;
mod outages;
mod polling;

use std::sync::Arc;

pub use injection::{Activity, InjectionPoint, Onset};
use outages::Outages;

use super::client::Client;
use super::context::{Context, Faults};
use super::event::{EventKind, Observer, Write};
use super::event_queue::{EventQueue, Scheduled, Timer};
use super::fault::Start;
use super::message::{Envelope, Message};
use super::network::Network;
use super::node::{Attempt, ClientId, Node, Period, ServerId};
use super::protocol::{LockClient, LockOptions, LockService};
use super::random::Random;
use super::service::Profile;
use super::setup::Setup;
use super::storage::Storage;
use super::time::{Duration, Time};
use super::workload::{Progress, Workload};

/// All that never changes during a run.
#[derive(PartialEq, Eq, Debug)]
struct Constants {
    setup: Setup,
    profile: Profile,
    /// See [`Setup::can_lapse`].
    can_lapse: bool,
}

/// The actors of a run and what lies between them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct World {
    constants: Arc<Constants>,
    now: Time,
    event_queue: EventQueue,
    faults: Faults,
    network: Network,
    random: Random,
    service: LockService,
    storage: Storage,
    clients: Vec<Client>,
    attempts: [Attempt; ClientId::MOST],
    progress: Progress,
    outages: Outages,
    /// How many steps the run has taken.
    steps: u32,
}

impl World {
    /// The world before anything has happened.
    pub fn new(setup: Setup) -> World {
        World::with_rules(setup, setup.profile(), |options| options)
    }

    /// The same with other rules for the service, and other options for each client's library.
    pub(super) fn with_rules(
        setup: Setup,
        profile: Profile,
        change: impl Fn(LockOptions) -> LockOptions,
    ) -> World {
        let clients = setup.clients.count();
        let round = match setup.workload {
            Workload::Update { .. } => Duration::ZERO,
            Workload::Cron { every, .. } => every,
            Workload::Leader { .. } => {
                setup.longest_work()
                    + setup.interval.unwrap_or_default()
                    + setup.deadline.unwrap_or_default()
            }
        };
        let (options, hold) = (setup.lock_options(ClientId::A), setup.workload.hold());
        let faults = setup.faults.filter_map(|_, it| Some(setup.with_restart_delay(it)));
        let mut world = World {
            constants: Arc::new(Constants { setup, profile, can_lapse: setup.can_lapse() }),
            now: Time::ZERO,
            event_queue: EventQueue::default(),
            faults: Faults::new(&faults, profile.finite_lease() + round, setup.last_start()),
            network: Network::new(setup.latency, setup.jitter),
            random: Random::new(setup.seed),
            service: LockService::new(profile.protocol, profile.servers, clients, &options, hold),
            storage: Storage::new(setup.check),
            progress: Progress::new(setup.workload),
            outages: Outages::default(),
            steps: 0,
            attempts: [Attempt::FIRST; ClientId::MOST],
            clients: Vec::with_capacity(clients.into()),
        };
        world.faults.schedule(&mut world.event_queue, |start| match start {
            Start::At(time) => Some(time),
            Start::After { .. } => None,
        });
        if setup.workload.period().is_some() {
            world.event_queue.schedule(setup.first_start(), Scheduled::PeriodBegins(Period::FIRST));
        }
        for id in setup.client_ids() {
            let observer = &mut ();
            let library = LockClient::new(
                id,
                profile.protocol,
                profile.servers,
                change(setup.lock_options(id)),
            );
            let client =
                world.with(observer, |_, context| Client::new(id, &setup, library, context));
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
        if let Progress::Cron(schedule) = &mut self.progress {
            schedule.watch(self.service.holder());
        }
        true
    }

    pub(super) fn setup(&self) -> &Setup {
        &self.constants.setup
    }

    fn profile(&self) -> &Profile {
        &self.constants.profile
    }

    fn begin_period(&mut self, period: Period, observer: &mut dyn Observer) {
        let period_length = self.setup().workload.period();
        let (Progress::Cron(schedule), Some(every)) = (&mut self.progress, period_length) else {
            return;
        };
        // The schedule looks at the world, so it cannot be a part of it meanwhile.
        let mut schedule = std::mem::take(schedule);
        schedule.advance(period, self.now, self);
        self.progress = Progress::Cron(schedule);
        if self.is_over() {
            return;
        }
        self.with(observer, |actors, context| {
            let (setup, now) = (&actors.constants.setup, context.now);
            context.emit(Node::Storage, EventKind::PeriodBegan { period });
            for id in setup.client_ids() {
                let due = now + setup.clients[id].start.since(setup.first_start());
                context.set_timer(id, due, Timer::Due(period));
                context.faults.extend_horizon(due);
            }
            context.event_queue.schedule(now + every, Scheduled::PeriodBegins(period.next()));
        });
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
            (Node::Client(id), _) => {
                self.with_client(id, observer, |client, context| {
                    client.receive(from, message, context)
                });
            }
            (Node::Server(server), Node::Client(client)) => {
                self.with(observer, |actors, context| {
                    let Message::Request { request, asked } = message else { return };
                    match actors.outages.form() {
                        None => actors.service.request(server, client, request, asked, context),
                        Some(form) => {
                            actors.service.turn_away(form, server, client, asked, context)
                        }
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
            network: &mut self.network,
            random: &mut self.random,
            event_queue: &mut self.event_queue,
            faults: &mut self.faults,
            attempts: &mut self.attempts,
            observer,
        };
        let mut actors = Actors {
            constants: &self.constants,
            service: &mut self.service,
            storage: &mut self.storage,
            clients: &mut self.clients,
            outages: &mut self.outages,
        };
        act(&mut actors, &mut context)
    }
}

struct Actors<'a> {
    constants: &'a Constants,
    service: &'a mut LockService,
    storage: &'a mut Storage,
    clients: &'a mut Vec<Client>,
    outages: &'a mut Outages,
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
        let vouched = self.service.vouches_for(&write).filter(|_| self.outages.form().is_none());
        let Some(verdict) = self.storage.write(write, vouched) else {
            context.emit(Node::Storage, EventKind::WriteWaits { client });
            return;
        };
        context.emit(Node::Storage, verdict);
        let accepted = matches!(verdict, EventKind::WriteAccepted { .. });
        context.send(Node::Storage, Node::Client(client), Message::WriteAnswer { accepted });
    }
}
