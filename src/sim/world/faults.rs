//! Begins and ends the faults of a run.

use super::World;
use crate::sim::choice::ClockSetting;
use crate::sim::client::Client;
use crate::sim::event::{EventKind, Observer};
use crate::sim::event_queue::Scheduled;
use crate::sim::fault::FaultKind;
use crate::sim::message::Message;
use crate::sim::node::{Node, ServerId};
use crate::sim::time::Time;

impl World {
    pub(super) fn begin(&mut self, number: usize, observer: &mut dyn Observer) {
        if let Some(fault) = self.faults.get(number) {
            observer.fault_begins(number, self.now);
            self.inject_now(fault.kind, observer);
        }
    }

    /// Lets a fault begin now, and plans its end.
    pub(super) fn inject_now(&mut self, kind: FaultKind, observer: &mut dyn Observer) {
        self.note_fault();
        let lasts = match kind {
            FaultKind::Pause { length, .. }
            | FaultKind::Outage { length }
            | FaultKind::Hang { length: Some(length), .. }
                if length.is_zero() =>
            {
                None
            }
            FaultKind::Outage { length } => {
                self.outages += 1;
                if self.outages == 1 {
                    self.with(observer, |actors, context| {
                        context.emit(Node::Server(ServerId::FIRST), EventKind::OutageBegan);
                        actors.service.set_down(true, context);
                    });
                }
                Some(length)
            }
            FaultKind::Hang { client, length } => {
                self.with_client(client, observer, Client::hang);
                length
            }
            FaultKind::Stop { client } => {
                self.with_client(client, observer, Client::stop);
                None
            }
            FaultKind::Revoke { client } => {
                self.with(observer, |actors, context| actors.service.revoke(client, context));
                None
            }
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
                    self.with(observer, |actors, context| {
                        context.emit(Node::Client(client), EventKind::CutOff { server, length });
                        actors.service.watch_link(client, context);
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
                self.with(observer, |actors, context| {
                    if let Some(clock) = actors.clients[client.index()].set_clock(to, by, context) {
                        actors.service.set_client_clock(client, clock, context);
                    }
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

    pub(super) fn finish(&mut self, kind: FaultKind, observer: &mut dyn Observer) {
        self.note_fault();
        match kind {
            FaultKind::Outage { .. } => {
                self.outages -= 1;
                if self.outages == 0 {
                    self.with(observer, |actors, context| {
                        context.emit(Node::Server(ServerId::FIRST), EventKind::OutageEnded);
                        actors.service.set_down(false, context);
                        actors.retry_writes(context);
                    });
                }
            }
            FaultKind::Hang { client, .. } => self.with_client(client, observer, Client::end_hang),
            FaultKind::Pause { client, .. } => self.with_client(client, observer, Client::resume),
            FaultKind::Partition { client, server, .. } => {
                if self.network.heal(client, server) {
                    self.with(observer, |actors, context| {
                        context.emit(Node::Client(client), EventKind::Reconnected { server });
                        actors.service.watch_link(client, context);
                    });
                }
            }
            FaultKind::ServerCrash { server, .. } => {
                self.with(observer, |actors, context| actors.service.restart(server, context));
            }
            FaultKind::Failover => {
                self.with(observer, |actors, context| {
                    actors.service.recover(context);
                    actors.retry_writes(context);
                });
            }
            FaultKind::Split { client, .. } => {
                self.with(observer, |actors, context| {
                    actors.service.heal_split_brain(client, context)
                });
            }
            FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Delay { .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. } => {}
        }
    }

    pub(super) fn note_fault(&mut self) {
        self.faults.note(self.now);
        self.clients.iter_mut().for_each(Client::reset_streak);
    }

    /// Whether a message is a write that a fault has held up.
    pub(super) fn is_late_write(&self, message: &Message, arrival: Time) -> bool {
        let params = self.setup.params();
        matches!(message, Message::Write(write) if arrival > write.sent + params.latency + params.jitter)
    }

    /// Whether a fault is still to begin or to end.
    pub(super) fn has_pending_fault(&self) -> bool {
        self.faults.last > Some(self.now)
            || self.service.timeout().is_some()
            || self.event_queue.iter().any(|(at, what)| match what {
                Scheduled::FaultBegins(_) | Scheduled::FaultEnds(_) => true,
                Scheduled::Arrives(envelope) => self.is_late_write(&envelope.message, at),
                Scheduled::LeaseCheck(..)
                | Scheduled::LockDelayCheck
                | Scheduled::PeriodBegins(_)
                | Scheduled::ClientTimer(..) => false,
            })
    }
}
