//! The simulation state: everything needed to continue a run, without its history.
//!
//! Events are passed to an [`Observer`] instead of being stored, so a world is cheap to clone and a
//! search can branch at any step.

mod activity;
mod connections;
mod cycle;
mod fast_forward;
mod faults;
mod injection;
mod outages;
mod polling;
mod termination;

use std::ops::ControlFlow;
use std::sync::Arc;

pub(crate) use cycle::Cycle;
pub use fast_forward::FastForward;
pub use injection::{ActiveNodes, InjectionEffect, InjectionPoint};
use outages::ActiveOutages;
pub use termination::StopReason;

use super::client::Client;
use super::context::{Context, FaultSchedule};
use super::event::FencedRead;
use super::event::{EventKind, MessageTopic, Observer, Write, WriteBlockReason};
use super::event_queue::{EventQueue, ScheduledEvent, Timer};
use super::fact::Fact;
use super::fault::Start;
use super::message::{Envelope, Message};
use super::network::Network;
use super::node::{Attempt, ClientId, Generation, Node, Period, ProcessId, ServerId};
use super::protocol::{LockClient, LockOptions, LockService};
use super::random::Random;
use super::service::ServiceProfile;
use super::setup::Setup;
use super::storage::Storage;
use super::time::{Duration, Time};
use super::workload::{Workload, WorkloadProgress};
use crate::counter::counters;

/// The immutable part of a run.
#[derive(PartialEq, Eq, Debug)]
struct RunConfig {
    setup: Setup,
    profile: ServiceProfile,
    /// The lock options of client A, whose connection and timeouts are those of every client.
    options: LockOptions,
    /// The cached result of [`Setup::can_expire_without_fault`].
    can_expire_without_fault: bool,
    /// Whether [`Setup::validate`] fails.
    is_invalid: bool,
}

/// The state of a run: its actors, the network between them, and the pending events.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct World {
    config: Arc<RunConfig>,
    now: Time,
    event_queue: EventQueue,
    faults: FaultSchedule,
    network: Network,
    random: Random,
    service: LockService,
    storage: Storage,
    clients: Vec<Client>,
    attempts: [Attempt; ClientId::MAX],
    generations: [Generation; ClientId::MAX],
    progress: WorkloadProgress,
    outages: ActiveOutages,
    /// The number of steps taken so far.
    steps: u32,
}

counters!(World { now, event_queue, faults, network, service, storage, clients });

impl World {
    /// Creates the initial world for `setup`. If that is [invalid](Setup::validate), the world takes
    /// no step.
    pub fn new(setup: &Setup) -> World {
        World::with_rules(*setup, setup.profile(), |options| options)
    }

    /// Creates the initial world with a custom service profile. `change` is applied to each
    /// client's lock options.
    pub(super) fn with_rules(
        setup: Setup,
        profile: ServiceProfile,
        change: impl Fn(LockOptions) -> LockOptions,
    ) -> World {
        let clients = setup.clients.count();
        let cycle_time = match setup.workload {
            Workload::Update { .. } => Duration::ZERO,
            Workload::Cron { every, .. } => every,
            Workload::Leader { .. } => {
                setup.max_work_duration()
                    + setup.interval.unwrap_or_default()
                    + setup.deadline.unwrap_or_default()
            }
        };
        let options = setup.lock_options(ClientId::A);
        let hold = setup.workload.min_hold();
        let faults = setup.faults.filter_map(|_, fault| Some(setup.with_restart_delay(fault)));
        let mut world = World {
            config: Arc::new(RunConfig {
                setup,
                profile,
                options,
                can_expire_without_fault: setup.can_expire_without_fault(),
                is_invalid: setup.validate().is_err(),
            }),
            now: Time::ZERO,
            event_queue: EventQueue::default(),
            faults: FaultSchedule::new(
                &faults,
                profile.lease().unwrap_or_default() + cycle_time,
                setup.last_start(),
            ),
            network: Network::new(setup.latency, setup.jitter, options.connection.transport),
            random: Random::new(setup.seed, setup.backoff),
            service: LockService::new(profile.protocol, profile.servers, clients, &options, hold),
            storage: Storage::new(setup.check),
            progress: WorkloadProgress::new(setup.workload),
            outages: ActiveOutages::default(),
            steps: 0,
            attempts: [Attempt::FIRST; ClientId::MAX],
            generations: [Generation::FIRST; ClientId::MAX],
            clients: Vec::with_capacity(clients.into()),
        };

        world.faults.schedule(&mut world.event_queue, |start| match start {
            Start::At(time) => Some(time),
            Start::After { .. } => None,
        });
        if !setup.min_duration.is_zero() {
            let end = Time::ZERO + setup.min_duration;
            world.event_queue.schedule(end, ScheduledEvent::MinDurationEnds);
            world.extend_horizon(end);
        }
        if setup.workload.period().is_some() {
            world
                .event_queue
                .schedule(setup.first_start(), ScheduledEvent::PeriodBegins(Period::FIRST));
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
                world.with_actors(observer, |_, context| Client::new(id, &setup, library, context));
            world.clients.push(client);
        }
        world
    }

    /// Returns the current true time, which is unaffected by clock faults.
    pub fn now(&self) -> Time {
        self.now
    }

    /// Processes the next event, or returns the reason that the run has stopped.
    pub fn step(&mut self, observer: &mut dyn Observer) -> ControlFlow<StopReason> {
        if self.is_finished() {
            return ControlFlow::Break(if self.config.is_invalid {
                StopReason::InvalidSetup
            } else if self.is_cut_short() {
                StopReason::StepLimit
            } else {
                StopReason::Finished
            });
        }
        if self.event_queue.next_time() > Some(self.horizon()) {
            self.now = self.horizon();
            return ControlFlow::Break(StopReason::Horizon);
        }
        let Some((at, scheduled)) = self.event_queue.pop() else {
            return ControlFlow::Break(StopReason::Finished);
        };
        self.steps += 1;
        self.now = at;
        match scheduled {
            ScheduledEvent::FaultBegins(index) => self.begin_scheduled_fault(index, observer),
            ScheduledEvent::FaultEnds(kind, target) => self.end_fault(kind, target, observer),
            ScheduledEvent::MinDurationEnds => self.restart_settling(),
            ScheduledEvent::Reconnects(client) => {
                self.restart_settling();
                self.with_actors(observer, |actors, context| actors.reconnect(client, context));
            }
            ScheduledEvent::MessageArrives(envelope) => self.deliver(envelope, observer),
            ScheduledEvent::LeaseCheck(server, owner) => {
                self.with_actors(observer, |actors, context| {
                    actors.service.check_expiry(server, owner, context);
                })
            }
            ScheduledEvent::LockDelayCheck => self.with_actors(observer, |actors, context| {
                actors.service.check_expiry(
                    ServerId::FIRST,
                    ProcessId::first(ClientId::A),
                    context,
                );
            }),
            ScheduledEvent::PeriodBegins(period) => self.begin_period(period, observer),
            ScheduledEvent::ClientTimer(client, Timer::Acquire) => self.poll(client, observer),
            ScheduledEvent::ClientTimer(client, timer) => {
                self.with_client(client, observer, |client, context| {
                    client.on_timer(timer, context)
                });
            }
        }
        if let WorkloadProgress::Cron(schedule) = &mut self.progress {
            schedule.observe_holder(self.service.holder(), at);
        }
        ControlFlow::Continue(())
    }

    pub(super) fn setup(&self) -> &Setup {
        &self.config.setup
    }

    fn profile(&self) -> &ServiceProfile {
        &self.config.profile
    }

    /// Returns the latest process of `client`.
    fn process(&self, client: ClientId) -> ProcessId {
        ProcessId { client, generation: self.generations[client.index()] }
    }

    /// Returns the client that holds the lock, unless one of its earlier processes has left it behind.
    fn current_holder(&self) -> Option<ClientId> {
        let holder = self.service.holder()?;
        if holder == self.process(holder.client) { Some(holder.client) } else { None }
    }

    fn begin_period(&mut self, period: Period, observer: &mut dyn Observer) {
        let Some(every) = self.setup().workload.period() else { return };
        let WorkloadProgress::Cron(schedule) = &mut self.progress else { return };

        // `advance` borrows the world, so move the schedule out for the duration of the call.
        let mut schedule = std::mem::take(schedule);
        schedule.advance(period, self.now, self);
        self.progress = WorkloadProgress::Cron(schedule);
        if self.is_finished() {
            return;
        }

        self.with_actors(observer, |actors, context| {
            let setup = &actors.config.setup;
            let now = context.now;
            context.emit(Node::Storage, EventKind::PeriodBegan { period });
            for id in setup.client_ids() {
                let due = now + setup.clients[id].start.since(setup.first_start());
                actors.clients[id.index()].begin_period(period, due, context);
            }
            context.event_queue.schedule(now + every, ScheduledEvent::PeriodBegins(period.next()));
        });
    }

    /// Returns the run's time limit. If a TCP keepalive timeout would free the lock later than
    /// that, the limit is extended to include the timeout.
    fn horizon(&self) -> Time {
        self.faults.horizon.max(self.service.holder_silence_deadline().unwrap_or_default())
    }

    /// Lets the run continue for long enough to recover from a fault that ends at `end`.
    pub(crate) fn extend_horizon(&mut self, end: Time) {
        self.faults.extend_horizon(end);
    }

    fn deliver(&mut self, envelope: Envelope, observer: &mut dyn Observer) {
        if let Err(effect) = self.network.deliver(&envelope) {
            return self.with_actors(observer, |_, context| context.drop_message(envelope, effect));
        }
        let Envelope { from, to, message, .. } = envelope;
        let Some(process) = envelope.process() else { return };
        let is_current = process == self.process(process.client);
        if self.is_delayed_write(&message, self.now) {
            self.restart_settling();
        }
        if let (Node::Client(client), Message::Read { token: Some(token), .. }) = (from, message)
            && self.setup().check.fences_reads()
        {
            observer.on_fenced_read(FencedRead { at: self.now, client, token });
        }
        match (to, from) {
            (Node::Client(id), _) => {
                self.with_client(id, observer, |client, context| {
                    if is_current {
                        client.receive(from, message, context)
                    } else {
                        client.receive_orphaned(process, message, context)
                    }
                });
            }
            (Node::Server(server), Node::Client(client)) => {
                self.with_actors(observer, |actors, context| {
                    let Message::Request { request, sent_at } = message else { return };
                    match actors.outages.mode() {
                        None => {
                            if is_current && message.topic() == MessageTopic::Request {
                                context.report(Fact::RequestArrived(client));
                            }
                            actors
                                .service
                                .handle_request(server, process, request, sent_at, context)
                        }
                        Some(mode) => actors.fail_request(mode, envelope, context),
                    }
                })
            }
            (Node::Storage, _) => self.with_actors(observer, |actors, context| match message {
                Message::Read { token, value, attempt } => {
                    let (value, version) = actors.storage.read(token, value);
                    if is_current {
                        context.report(Fact::ReadServed(process.client));
                    }
                    context.send_to(
                        Node::Storage,
                        process,
                        Message::ReadReply { attempt, value, version },
                    );
                }
                Message::Write(write) => actors.write(write, context),
                Message::Request { .. }
                | Message::Reply { .. }
                | Message::PredecessorGone
                | Message::ConnectionClosed
                | Message::ConnectionReplaced
                | Message::ReadReply { .. }
                | Message::WriteReply { .. } => {}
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
        self.with_actors(observer, |actors, context| {
            if let Some(client) = actors.clients.get_mut(id.index()) {
                act(client, context);
            }
        });
    }

    /// Calls `act` with disjoint borrows of the actors and their context.
    fn with_actors<T>(
        &mut self,
        observer: &mut dyn Observer,
        act: impl FnOnce(&mut Actors, &mut Context) -> T,
    ) -> T {
        let mut context = Context {
            now: self.now,
            connection: &self.config.options.connection,
            request_timeout: self.config.options.request_timeout,
            network: &mut self.network,
            random: &mut self.random,
            event_queue: &mut self.event_queue,
            faults: &mut self.faults,
            attempts: &mut self.attempts,
            generations: &mut self.generations,
            observer,
        };
        let mut actors = Actors {
            config: &self.config,
            service: &mut self.service,
            storage: &mut self.storage,
            clients: &mut self.clients,
            outages: &mut self.outages,
        };
        act(&mut actors, &mut context)
    }
}

struct Actors<'a> {
    config: &'a RunConfig,
    service: &'a mut LockService,
    storage: &'a mut Storage,
    clients: &'a mut Vec<Client>,
    outages: &'a mut ActiveOutages,
}

impl Actors<'_> {
    /// Retries the writes that are waiting for validation by the lock service.
    fn retry_writes(&mut self, context: &mut Context) {
        for write in self.storage.take_pending_writes() {
            self.write(write, context);
        }
    }

    /// Passes a write to storage and sends the reply. If the write needs the lock service and cannot
    /// reach it, the write is blocked instead.
    fn write(&mut self, write: Write, context: &mut Context) {
        let sender = write.sender();
        let client = write.client;
        let is_partitioned = context.network.blocks_write(client, self.config.setup.check);
        let is_valid = if is_partitioned || self.outages.mode().is_some() {
            None
        } else {
            self.service.validate_write(&write)
        };
        let Some(verdict) = self.storage.write(write, is_valid) else {
            let reason =
                if is_partitioned { WriteBlockReason::Partition } else { WriteBlockReason::Outage };
            context.emit_about(sender, Node::Storage, EventKind::WriteBlocked { client, reason });
            return;
        };
        context.emit_about(sender, Node::Storage, verdict);
        let accepted = matches!(verdict, EventKind::WriteAccepted { .. });
        context.send_to(Node::Storage, sender, Message::WriteReply { accepted });
    }
}
