//! Lets a search start and end faults in a running world.
//!
//! Such a fault acts like one that is listed in the setup, and comes before listed ones at the same
//! time. So a run that the search finds can be repeated from a list of faults.

use std::hash::{Hash, Hasher};

use super::World;
use crate::event::Observer;
use crate::event_queue::ScheduledEvent;
use crate::fault::table::FaultMechanism;
use crate::fault::{Fault, Route, Target};
use crate::message::{Envelope, Message};
use crate::node::{ClientId, ClientSet, Node, ServerId};
use crate::time::{Duration, Time};

/// A place in a run at which faults can begin and end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum InjectionPoint {
    /// Before the next event, which happens at this time.
    Step(Time),
    /// Between a client's decision to write and its write. Nothing can end there.
    Write {
        /// The client that writes.
        client: ClientId,
        /// A link can name this place only before a client's first write. Later, only a delay can
        /// begin here, by its time.
        is_first: bool,
    },
}

/// Whom the events of one instant may concern.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ActiveNodes {
    clients: ClientSet,
    service: bool,
    storage: bool,
}

impl ActiveNodes {
    /// Stands for the time before the first step, when no start has been tried yet.
    pub const ALL: ActiveNodes =
        ActiveNodes { clients: ClientSet::ALL, service: true, storage: true };
}

/// What comes of a fault that begins at a place.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum InjectionEffect {
    /// It makes a run of its own.
    Distinct,
    /// It cannot begin there.
    Impossible,
    /// It would have the same effect if it began at the place before.
    SameAsPrevious,
    /// It would have the same effect if it began at the next place.
    SameAsNext,
}

/// Only a model checker needs this, to tell worlds apart. Two worlds are the same if they go on in
/// the same way, however they came about. The setup is left out, because it does not change during
/// a run. So are the limits at which the run is cut short. They make a
/// difference only to runs that do not come to an end.
impl Hash for World {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let World {
            config: _,
            now,
            event_queue,
            faults,
            network,
            random,
            service,
            storage,
            clients,
            attempts,
            progress,
            outages,
            steps: _,
        } = self;
        (now, event_queue, faults, network, random, service, storage, clients, attempts)
            .hash(state);
        (progress, outages, faults.last_activity.filter(|_| self.workload_repeats())).hash(state);
    }
}

impl World {
    /// When the next thing happens; never, if the run is over.
    pub fn next_event_time(&self) -> Option<Time> {
        let at = self.event_queue.next_time()?;
        (at <= self.horizon() && !self.is_finished()).then_some(at)
    }

    /// Whether anything that happens at the next time may concern one of these nodes. A fault may
    /// happen to anybody, and without latency one thing may lead to any other.
    pub fn next_events_may_involve(&self, is: impl Fn(Node) -> bool) -> bool {
        self.setup().latency.is_zero()
            || self.faults.has_unscheduled()
            || self.event_queue.any_at_next_time(|what| match *what {
                ScheduledEvent::FaultBegins(_)
                | ScheduledEvent::FaultEnds(..)
                | ScheduledEvent::PeriodBegins(_) => true,
                ScheduledEvent::LockDelayCheck => is(Node::Server(ServerId::FIRST)),
                ScheduledEvent::MessageArrives(envelope) => is(envelope.from) || is(envelope.to),
                ScheduledEvent::LeaseCheck(server, _) => is(Node::Server(server)),
                ScheduledEvent::ClientTimer(client, _) => is(Node::Client(client)),
            })
    }

    /// The clients that have decided to write and have not done so, each with the number of that
    /// write.
    pub fn pending_writes(&self) -> impl Iterator<Item = (ClientId, u32)> {
        self.setup()
            .client_ids()
            .zip(&self.clients)
            .filter_map(|(id, client)| Some((id, client.pending_write()?)))
    }

    /// Whether a client is in the midst of its work, so that it matters when exactly it is stopped.
    pub fn is_working(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.is_working())
    }

    /// Whether a client is done or dead.
    pub fn is_done(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.has_exited())
    }

    /// Whom the events of the next instant may concern.
    pub fn active_nodes(&self) -> ActiveNodes {
        let is_concerned =
            |id: &ClientId| self.next_events_may_involve(|node| node == Node::Client(*id));
        ActiveNodes {
            clients: self.setup().client_ids().filter(is_concerned).collect(),
            service: self.next_events_may_involve(is_server),
            storage: self.next_events_may_involve(|node| node == Node::Storage),
        }
    }

    /// What comes of a fault that begins here. `since` is the [activity](World::active_nodes) at the
    /// step before.
    pub fn injection_effect(
        &self,
        fault: &Fault,
        here: InjectionPoint,
        since: ActiveNodes,
    ) -> InjectionEffect {
        let timing = fault.kind.rules().mechanism;
        match here {
            InjectionPoint::Write { client, is_first } => {
                let stops_writer = matches!(timing, FaultMechanism::Pause | FaultMechanism::Crash)
                    && fault.target == Target::Client(client);
                let strikes = stops_writer && is_first || fault.target.writer() == Some(client);
                if strikes { InjectionEffect::Distinct } else { InjectionEffect::Impossible }
            }
            InjectionPoint::Step(_) => {
                match self.injection_effect_before_step(fault, timing, since) {
                    InjectionEffect::SameAsPrevious | InjectionEffect::SameAsNext
                        if self.workload_repeats() =>
                    {
                        InjectionEffect::Distinct
                    }
                    onset => onset,
                }
            }
        }
    }

    /// If the workload repeats, the time of a fault also decides when the run ends.
    fn workload_repeats(&self) -> bool {
        self.setup().workload.kind().repeats()
    }

    fn injection_effect_before_step(
        &self,
        fault: &Fault,
        timing: FaultMechanism,
        since: ActiveNodes,
    ) -> InjectionEffect {
        let later_unless =
            |matters| if matters { InjectionEffect::Distinct } else { InjectionEffect::SameAsNext };
        let earlier_unless = |matters| {
            if matters { InjectionEffect::Distinct } else { InjectionEffect::SameAsPrevious }
        };
        let concerns = |one: Node| self.next_events_may_involve(|node| node == one);
        match (timing, fault.target) {
            (FaultMechanism::Other, _) => InjectionEffect::Distinct,
            (_, Target::Client(id)) if self.is_done(id) => InjectionEffect::Impossible,
            // The server notices a crash or a cut by itself, so the exact time matters.
            (FaultMechanism::Crash, _) | (_, Target::Connection(..))
                if !self.profile().has_lease() =>
            {
                InjectionEffect::Distinct
            }
            (FaultMechanism::Pause, Target::Client(id)) => {
                later_unless(concerns(Node::Client(id)) || self.is_working(id))
            }
            (FaultMechanism::Crash, Target::Client(id)) => {
                earlier_unless(since.clients.contains(id))
            }
            (FaultMechanism::Network, Target::Connection(id, _)) => match fault.extent.duration() {
                Some(_) => later_unless(
                    self.next_events_may_involve(is_server) || concerns(Node::Client(id)),
                ),
                None => earlier_unless(since.service || since.clients.contains(id)),
            },
            (FaultMechanism::Network, Target::Message(id, route)) => match route {
                Route::ToStorage => InjectionEffect::Impossible,
                Route::FromStorage => later_unless(concerns(Node::Storage)),
                Route::ToService(_) => later_unless(concerns(Node::Client(id))),
                Route::FromService(_) => later_unless(self.next_events_may_involve(is_server)),
            },
            // A write that arrives may be late because of the jump.
            (FaultMechanism::Clock, Target::Server(_)) if self.setup().slew.is_none() => {
                earlier_unless(since.service || since.storage)
            }
            (
                FaultMechanism::Pause
                | FaultMechanism::Crash
                | FaultMechanism::Network
                | FaultMechanism::Clock,
                _,
            ) => InjectionEffect::Distinct,
        }
    }

    /// Whether a fault that goes on has kept anything from happening, so that its end matters.
    pub fn is_affected_by(&self, fault: &Fault) -> bool {
        match (fault.kind.rules().mechanism, fault.target) {
            (FaultMechanism::Pause, Target::Client(id)) => {
                self.workload_repeats() || self.clients[id.index()].is_delayed_by_pause()
            }
            _ => true,
        }
    }

    /// Lets a fault begin at `at`, whatever its own start says. That time has to lie between now
    /// and the next thing that happens. In its microsecond, the fault comes before everything else.
    ///
    /// The length of the fault stays open until [`World::set_fault_end`] sets it. Until then, the run goes
    /// on as if the fault lasted for as long as its extent says.
    pub fn inject(&mut self, at: Time, fault: Fault, observer: &mut dyn Observer) {
        self.now = at;
        self.faults.extend_horizon(at);
        self.inject_now(fault, observer);
    }

    /// When a fault that was [injected](World::inject) at `begun` will end, as things stand now.
    /// There is no such time if it does not end, nor for the delay of a write that is not on its
    /// way, or of another message.
    pub fn fault_end_time(&self, begun: Time, fault: &Fault) -> Option<Time> {
        let length = fault.extent.duration()?;
        if let Target::Message(..) = fault.target {
            let writer = fault.target.writer()?;
            return self.event_queue.first_time_of(|what| is_write_arrival(writer, what));
        }
        Some(begun + length)
    }

    /// Settles that a fault which was injected at `begun` ends at `to`, no later than it would have
    /// done otherwise, and not before the next thing happens. Returns how long it lasts.
    pub fn set_fault_end(&mut self, begun: Time, fault: &Fault, to: Time) -> Duration {
        let end = self.fault_end_time(begun, fault).unwrap_or(to);
        self.event_queue.reschedule(end, to, |what| match fault.target.writer() {
            Some(writer) => is_write_arrival(writer, what),
            None => *what == ScheduledEvent::FaultEnds(fault.kind, fault.target),
        });
        let length = fault.duration().saturating_sub(end.since(to));
        self.faults.extend_horizon(begun + length);
        length
    }
}

fn is_server(node: Node) -> bool {
    matches!(node, Node::Server(_))
}

/// Whether this is the arrival of a client's write.
fn is_write_arrival(client: ClientId, what: &ScheduledEvent) -> bool {
    match what {
        ScheduledEvent::MessageArrives(Envelope { message: Message::Write(write), .. }) => {
            write.client == client
        }
        ScheduledEvent::MessageArrives(_)
        | ScheduledEvent::FaultBegins(_)
        | ScheduledEvent::FaultEnds(..)
        | ScheduledEvent::LeaseCheck(..)
        | ScheduledEvent::LockDelayCheck
        | ScheduledEvent::PeriodBegins(_)
        | ScheduledEvent::ClientTimer(..) => false,
    }
}
