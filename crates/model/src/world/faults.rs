//! Begins and ends the faults of a run.

use super::{Actors, Constants, World};
use crate::client::Client;
use crate::context::Context;
use crate::event::{EventKind, Observer};
use crate::event_queue::Scheduled;
use crate::fault::{Direction, Extent, Fault, FaultKind, OutageForm, Target};
use crate::message::Message;
use crate::node::{ClientId, Node, ServerId};
use crate::time::{Duration, Time};

const SERVICE: Node = Node::Server(ServerId::FIRST);

impl Actors<'_> {
    /// Lets a fault begin now, and plans its end.
    fn begin_fault(&mut self, fault: Fault, context: &mut Context) {
        let Fault { kind, target, extent, .. } = fault;
        let (mut lasts, amount) = (extent.length(), extent.amount().unwrap_or_default());
        match (kind, target) {
            (FaultKind::Pause | FaultKind::Outage | FaultKind::Refuse | FaultKind::Hang, _)
                if lasts == Some(Duration::ZERO) =>
            {
                return;
            }

            (FaultKind::Revoke, Target::Client(id)) => self.service.revoke(id, context),
            (FaultKind::Jump, Target::Client(id)) => {
                self.set_client_clock(id, Direction::Ahead, amount, context)
            }
            (FaultKind::Back, Target::Client(id)) => {
                self.set_client_clock(id, Direction::Back, amount, context)
            }
            (FaultKind::Jump, Target::Server(server)) => {
                let slew = self.constants.setup.slew;
                let what = slew.map_or(EventKind::Jumped { by: amount }, |rate| {
                    EventKind::Slewed { by: amount, rate }
                });
                context.emit(Node::Server(server), what);
                self.service.set_clock(server, amount, slew, context);
            }
            (FaultKind::Delay | FaultKind::Lose, Target::Message(id, route)) => {
                // The fault is over when it has met its message.
                return context.network.delay_next(
                    id,
                    route,
                    lasts,
                    self.constants.profile.servers,
                );
            }
            (FaultKind::Partition, Target::Connection(id, server)) => {
                if context.network.partition(id, server) {
                    context.emit(Node::Client(id), EventKind::CutOff { server, length: lasts });
                    self.service.watch_link(id, context);
                }
            }
            (FaultKind::Restart, Target::Server(server)) => {
                self.service.stop(server, lasts, context)
            }
            (FaultKind::Failover, Target::Service) => lasts = Some(self.service.fail_over(context)),
            (_, Target::Service) if let Some(form) = OutageForm::of(kind) => {
                if self.outages.begin(form) {
                    context.emit(SERVICE, EventKind::OutageBegan { form });
                }
                let keeps_locks =
                    form == OutageForm::Forget && self.constants.profile.stores_locks();
                self.service
                    .begin_outage(if keeps_locks { OutageForm::Refuse } else { form }, context);
            }
            (FaultKind::Split, Target::Client(id)) => {
                if !self.service.split(id, lasts, context) {
                    // A leader that has lost the others is no help, so its client is as good as cut
                    // off.
                    let cut =
                        Fault::new(FaultKind::Partition, Target::Connection(id, None), extent);
                    self.begin_fault(cut, context);
                    let failover =
                        Fault::new(FaultKind::Failover, Target::Service, Extent::Instant);
                    return self.begin_fault(failover, context);
                }
            }
            (_, Target::Client(id)) => self.client(id).begin_fault(kind, amount, context),
            // The table rules out other targets.
            (
                _,
                Target::Connection(..) | Target::Message(..) | Target::Server(_) | Target::Service,
            ) => return,
        }
        if let Some(length) = lasts {
            context.event_queue.schedule(context.now + length, Scheduled::FaultEnds(kind, target));
        }
    }

    fn end_fault(&mut self, kind: FaultKind, target: Target, context: &mut Context) {
        match (kind, target) {
            (FaultKind::Split, Target::Client(id)) => self.service.heal_split_brain(id, context),
            (FaultKind::Restart, Target::Server(server)) => self.service.restart(server, context),
            (FaultKind::Partition, Target::Connection(id, server)) => {
                if context.network.heal(id, server) {
                    context.emit(Node::Client(id), EventKind::Reconnected { server });
                    self.service.watch_link(id, context);
                }
            }
            (FaultKind::Failover, _) => {
                self.service.recover(context);
                self.retry_writes(context);
            }
            (_, Target::Service) if let Some(form) = OutageForm::of(kind) => {
                self.outages.end(form);
                if self.outages.form().is_none() {
                    context.emit(SERVICE, EventKind::OutageEnded);
                    self.service.end_outage(context);
                    self.retry_writes(context);
                }
            }
            (_, Target::Client(id)) => self.client(id).end_fault(kind, context),
            (
                _,
                Target::Connection(..) | Target::Message(..) | Target::Server(_) | Target::Service,
            ) => {}
        }
    }

    fn set_client_clock(
        &mut self,
        id: ClientId,
        to: Direction,
        by: Duration,
        context: &mut Context,
    ) {
        let Constants { setup, profile, .. } = self.constants;
        if let Some(clock) =
            self.client(id).set_clock(to, by, setup.slew, profile.client_clock, context)
        {
            self.service.set_client_clock(id, clock, context);
        }
    }

    fn client(&mut self, id: ClientId) -> &mut Client {
        &mut self.clients[id.index()]
    }
}

impl World {
    pub(super) fn begin(&mut self, number: usize, observer: &mut dyn Observer) {
        if let Some(fault) = self.faults.get(number) {
            observer.fault_begins(number, self.now);
            self.inject_now(fault, observer);
        }
    }

    pub(super) fn inject_now(&mut self, fault: Fault, observer: &mut dyn Observer) {
        if fault.is_possible(self.profile(), self.setup().clients.count()) {
            self.note_fault();
            self.with(observer, |actors, context| actors.begin_fault(fault, context));
        }
    }

    pub(super) fn finish(&mut self, kind: FaultKind, target: Target, observer: &mut dyn Observer) {
        self.note_fault();
        self.with(observer, |actors, context| actors.end_fault(kind, target, context));
    }

    pub(super) fn note_fault(&mut self) {
        self.faults.note(self.now);
        self.clients.iter_mut().for_each(Client::note_fault);
    }

    /// Whether a message is a write that a fault has held up.
    pub(super) fn is_late_write(&self, message: &Message, arrival: Time) -> bool {
        matches!(message, Message::Write(write) if arrival > write.sent + self.setup().longest_trip())
    }
}
