//! Applies the start and end of each fault to the world.

use super::{Actors, RunConfig, World};
use crate::client::Client;
use crate::context::Context;
use crate::event::{EventKind, Observer};
use crate::event_queue::ScheduledEvent;
use crate::fact::Fact;
use crate::fault::{ClockDirection, Extent, Fault, FaultKind, OutageMode, Target};
use crate::message::Message;
use crate::node::{ClientId, Node, ServerId};
use crate::protocol::LockService;
use crate::time::{Duration, Time};

const SERVICE: Node = Node::Server(ServerId::FIRST);

impl Actors<'_> {
    /// Starts a fault now and schedules its end.
    fn begin_fault(&mut self, fault: Fault, context: &mut Context) {
        let Fault { kind, target, extent, .. } = fault;
        let mut duration = extent.duration();
        let amount = extent.amount().unwrap_or_default();

        match (kind, target) {
            (
                FaultKind::Pause
                | FaultKind::Outage
                | FaultKind::RefusingOutage
                | FaultKind::DroppingOutage
                | FaultKind::Hang,
                _,
            ) if duration == Some(Duration::ZERO) => {
                return;
            }
            // A restart that loses nothing is only a refusal.
            (FaultKind::StateLossOutage, _)
                if duration == Some(Duration::ZERO) && self.config.profile.persists_locks() =>
            {
                return;
            }

            (FaultKind::Revoke, Target::Client(id)) => self.service.revoke(id, context),
            (FaultKind::ClockJump, Target::Client(id)) => {
                self.set_client_clock(id, ClockDirection::Forward, amount, context)
            }
            (FaultKind::ClockRollback, Target::Client(id)) => {
                self.set_client_clock(id, ClockDirection::Backward, amount, context)
            }
            (FaultKind::ClockJump, Target::Server(server)) => {
                let slew = self.config.setup.slew;
                let event = slew.map_or(EventKind::ServerClockJumped { by: amount }, |rate| {
                    EventKind::ServerClockSlewed { by: amount, rate }
                });
                context.emit(Node::Server(server), event);
                self.service.advance_clock(server, amount, slew, context);
            }
            (FaultKind::Delay | FaultKind::MessageLoss, Target::Message(id, route)) => {
                // The fault ends when it has been applied to its message.
                return context.network.delay_next(
                    id,
                    route,
                    duration,
                    self.config.profile.servers,
                );
            }
            (FaultKind::Partition, Target::Connection(id, server)) => {
                if context.network.partition(id, server) {
                    context.emit(Node::Client(id), EventKind::Partitioned { server, duration });
                    self.service.on_connectivity_change(id, context);
                }
            }
            (FaultKind::Restart, Target::Server(server)) => {
                context.network.cancel_retransmissions(Some(server));
                self.service.crash_server(server, duration, context)
            }
            (FaultKind::Failover, Target::Service) => {
                duration = Some(self.service.fail_over(context));
                if matches!(self.service, LockService::Keys(_)) {
                    self.replace_connections(None, context);
                }
            }
            (_, Target::Service) if let Some(mode) = OutageMode::from_kind(kind) => {
                if self.outages.begin(mode) {
                    context.emit(SERVICE, EventKind::OutageBegan { mode });
                }
                let keeps_locks =
                    mode == OutageMode::LoseState && self.config.profile.persists_locks();
                self.service
                    .begin_outage(if keeps_locks { OutageMode::Refuse } else { mode }, context);
                if mode.resets_connections() {
                    self.reset_connections(context);
                }
            }
            (FaultKind::SplitBrain, Target::Client(id)) => {
                if !self.service.begin_split_brain(id, duration, context) {
                    // A leader without a quorum cannot serve requests, so its client is effectively
                    // partitioned.
                    let partition =
                        Fault::new(FaultKind::Partition, Target::Connection(id, None), extent);
                    self.begin_fault(partition, context);
                    let failover =
                        Fault::new(FaultKind::Failover, Target::Service, Extent::Instant);
                    return self.begin_fault(failover, context);
                }
            }
            // The client schedules its own restart, because it may handle the fault later or never.
            (FaultKind::Crash | FaultKind::Shutdown, Target::Client(id)) => {
                self.client(id).begin_fault(kind, duration, context);
                return self.report_exit(id, context);
            }
            (_, Target::Client(id)) => self.client(id).begin_fault(kind, duration, context),
            // The fault table rules out all other targets.
            (
                _,
                Target::Connection(..) | Target::Message(..) | Target::Server(_) | Target::Service,
            ) => return,
        }
        if let Some(duration) = duration {
            context
                .event_queue
                .schedule(context.now + duration, ScheduledEvent::FaultEnds(kind, target));
        }
    }

    fn end_fault(&mut self, kind: FaultKind, target: Target, context: &mut Context) {
        match (kind, target) {
            (FaultKind::SplitBrain, Target::Client(id)) => {
                self.service.heal_split_brain(id, context)
            }
            (FaultKind::Restart, Target::Server(server)) => {
                self.service.restart_server(server, context);
                self.replace_connections(Some(server), context);
            }
            (FaultKind::Partition, Target::Connection(id, server)) => {
                if context.network.heal(id, server) {
                    context.emit(Node::Client(id), EventKind::PartitionHealed { server });
                    self.service.on_connectivity_change(id, context);
                    if self.config.setup.check.shares_lock_connection()
                        && self.storage.has_pending_write_of(id)
                    {
                        self.retry_writes(context);
                    }
                    let client = self.client(id);
                    context.retransmit(id, &|message, now| client.awaits(message, now));
                }
            }
            (FaultKind::Failover, _) => {
                self.service.complete_failover(context);
                self.retry_writes(context);
            }
            (_, Target::Service) if let Some(mode) = OutageMode::from_kind(kind) => {
                self.outages.end(mode);
                if self.outages.mode().is_none() {
                    context.emit(SERVICE, EventKind::OutageEnded);
                    self.service.end_outage(context);
                    self.recover_connections(context);
                    self.retry_writes(context);
                }
            }
            (FaultKind::Crash | FaultKind::Shutdown, Target::Client(id)) => {
                self.client(id).restart(context);
                self.connect_new_process(id, context);
            }
            (_, Target::Client(id)) => {
                self.client(id).end_fault(kind, context);
                // A shutdown can have waited for the end of a pause.
                self.report_exit(id, context);
            }
            (
                _,
                Target::Connection(..) | Target::Message(..) | Target::Server(_) | Target::Service,
            ) => {}
        }
    }

    /// Tells the service if the process of a client has exited.
    fn report_exit(&mut self, id: ClientId, context: &mut Context) {
        if self.client(id).has_exited() {
            self.service.on_process_exit(context.process(id), context);
        }
    }

    fn set_client_clock(
        &mut self,
        id: ClientId,
        direction: ClockDirection,
        by: Duration,
        context: &mut Context,
    ) {
        let RunConfig { setup, profile, .. } = self.config;
        // If clients compare their clocks with each other's, the skew that has built up decides who
        // sees a lease expire. The fault is then in effect until the slew is complete.
        if profile.uses_client_clocks()
            && let Some(rate) = setup.slew
        {
            let end = context.now + rate.time_to_gain(by);
            context.faults.record_activity(end);
            context.faults.extend_horizon(end);
        }
        if let Some(clock) =
            self.client(id).set_clock(direction, by, setup.slew, profile.client_clock, context)
        {
            self.service.set_client_clock(id, clock, context);
        }
    }

    fn client(&mut self, id: ClientId) -> &mut Client {
        &mut self.clients[id.index()]
    }
}

impl World {
    pub(super) fn begin_scheduled_fault(&mut self, index: usize, observer: &mut dyn Observer) {
        if let Some(fault) = self.faults.get(index) {
            observer.on_fault_start(index, self.now);
            self.inject_now(fault, observer);
            observer.on_fact(self.now, Fact::FaultApplied);
        }
    }

    pub(super) fn inject_now(&mut self, fault: Fault, observer: &mut dyn Observer) {
        if fault.is_possible(self.profile(), self.setup().clients.count()) {
            self.restart_settling();
            self.with_actors(observer, |actors, context| actors.begin_fault(fault, context));
        }
    }

    pub(super) fn end_fault(
        &mut self,
        kind: FaultKind,
        target: Target,
        observer: &mut dyn Observer,
    ) {
        self.restart_settling();
        self.with_actors(observer, |actors, context| actors.end_fault(kind, target, context));
    }

    /// Makes the run continue until it has reached a steady state after now.
    pub(super) fn restart_settling(&mut self) {
        self.faults.record_activity(self.now);
        self.clients.iter_mut().for_each(Client::on_fault);
    }

    /// Returns whether `message` is a write that a fault has delayed.
    pub(super) fn is_delayed_write(&self, message: &Message, arrival: Time) -> bool {
        matches!(message, Message::Write(write) if arrival > write.sent_at + self.setup().max_latency())
    }
}
