//! Lets a search start and end faults in a running world.
//!
//! Such a fault acts like one that is listed in the setup, and comes before listed ones at the same
//! time. So a run that the search finds can be repeated from a list of faults.

use std::hash::{Hash, Hasher};

use super::World;
use crate::event::Observer;
use crate::event_queue::Scheduled;
use crate::fault::table::Timing;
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
pub struct Activity {
    clients: ClientSet,
    service: bool,
    storage: bool,
}

impl Activity {
    /// Stands for the time before the first step, when no start has been tried yet.
    pub const ALL: Activity = Activity { clients: ClientSet::ALL, service: true, storage: true };
}

/// What comes of a fault that begins at a place.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Onset {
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
            constants: _,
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
        (progress, outages, faults.last.filter(|_| self.repeats())).hash(state);
    }
}

impl World {
    /// When the next thing happens; never, if the run is over.
    pub fn next_at(&self) -> Option<Time> {
        let at = self.event_queue.next_at()?;
        (at <= self.horizon() && !self.is_over()).then_some(at)
    }

    /// Whether anything that happens at the next time may concern one of these nodes. A fault may
    /// happen to anybody, and without latency one thing may lead to any other.
    pub fn may_concern(&self, is: impl Fn(Node) -> bool) -> bool {
        self.setup().latency.is_zero()
            || self.faults.are_to_come()
            || self.event_queue.has_next(|what| match *what {
                Scheduled::FaultBegins(_)
                | Scheduled::FaultEnds(..)
                | Scheduled::PeriodBegins(_) => true,
                Scheduled::LockDelayCheck => is(Node::Server(ServerId::FIRST)),
                Scheduled::Arrives(envelope) => is(envelope.from) || is(envelope.to),
                Scheduled::LeaseCheck(server, _) => is(Node::Server(server)),
                Scheduled::ClientTimer(client, _) => is(Node::Client(client)),
            })
    }

    /// The clients that have decided to write and have not done so, each with the number of that
    /// write.
    pub fn about_to_write(&self) -> impl Iterator<Item = (ClientId, u32)> {
        self.setup()
            .client_ids()
            .zip(&self.clients)
            .filter_map(|(id, client)| Some((id, client.pending_write()?)))
    }

    /// Whether a client is in the midst of its work, so that it matters when exactly it is stopped.
    pub fn is_working(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.is_in_its_work())
    }

    /// Whether a client is done or dead.
    pub fn is_done(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.is_over())
    }

    /// Whom the events of the next instant may concern.
    pub fn activity(&self) -> Activity {
        let is_concerned = |id: &ClientId| self.may_concern(|node| node == Node::Client(*id));
        Activity {
            clients: self.setup().client_ids().filter(is_concerned).collect(),
            service: self.may_concern(is_server),
            storage: self.may_concern(|node| node == Node::Storage),
        }
    }

    /// What comes of a fault that begins here. `since` is the [activity](World::activity) at the
    /// step before.
    pub fn onset(&self, fault: &Fault, here: InjectionPoint, since: Activity) -> Onset {
        let timing = fault.kind.rules().timing;
        match here {
            InjectionPoint::Write { client, is_first } => {
                let stops_writer = matches!(timing, Timing::Freeze | Timing::Death)
                    && fault.target == Target::Client(client);
                let strikes = stops_writer && is_first || fault.target.writer() == Some(client);
                if strikes { Onset::Distinct } else { Onset::Impossible }
            }
            InjectionPoint::Step(_) => match self.onset_before_step(fault, timing, since) {
                Onset::SameAsPrevious | Onset::SameAsNext if self.repeats() => Onset::Distinct,
                onset => onset,
            },
        }
    }

    /// If the workload repeats, the time of a fault also decides when the run ends.
    fn repeats(&self) -> bool {
        self.setup().workload.kind().repeats()
    }

    fn onset_before_step(&self, fault: &Fault, timing: Timing, since: Activity) -> Onset {
        let later_unless = |matters| if matters { Onset::Distinct } else { Onset::SameAsNext };
        let earlier_unless =
            |matters| if matters { Onset::Distinct } else { Onset::SameAsPrevious };
        let concerns = |one: Node| self.may_concern(|node| node == one);
        match (timing, fault.target) {
            (Timing::Any, _) => Onset::Distinct,
            (_, Target::Client(id)) if self.is_done(id) => Onset::Impossible,
            // The server notices a crash or a cut by itself, so the exact time matters.
            (Timing::Death, _) | (_, Target::Connection(..)) if !self.profile().has_lease() => {
                Onset::Distinct
            }
            (Timing::Freeze, Target::Client(id)) => {
                later_unless(concerns(Node::Client(id)) || self.is_working(id))
            }
            (Timing::Death, Target::Client(id)) => earlier_unless(since.clients.contains(id)),
            (Timing::Traffic, Target::Connection(id, _)) => match fault.extent.length() {
                Some(_) => later_unless(self.may_concern(is_server) || concerns(Node::Client(id))),
                None => earlier_unless(since.service || since.clients.contains(id)),
            },
            (Timing::Traffic, Target::Message(id, route)) => match route {
                Route::ToStorage => Onset::Impossible,
                Route::FromStorage => later_unless(concerns(Node::Storage)),
                Route::ToService(_) => later_unless(concerns(Node::Client(id))),
                Route::FromService(_) => later_unless(self.may_concern(is_server)),
            },
            // A write that arrives may be late because of the jump.
            (Timing::Clock, Target::Server(_)) if self.setup().slew.is_none() => {
                earlier_unless(since.service || since.storage)
            }
            (Timing::Freeze | Timing::Death | Timing::Traffic | Timing::Clock, _) => {
                Onset::Distinct
            }
        }
    }

    /// Whether a fault that goes on has kept anything from happening, so that its end matters.
    pub fn has_felt(&self, fault: &Fault) -> bool {
        match (fault.kind.rules().timing, fault.target) {
            (Timing::Freeze, Target::Client(id)) => {
                self.repeats() || self.clients[id.index()].is_held_back()
            }
            _ => true,
        }
    }

    /// Lets a fault begin at `at`, whatever its own start says. That time has to lie between now
    /// and the next thing that happens. In its microsecond, the fault comes before everything else.
    ///
    /// The length of the fault stays open until [`World::settle`] sets it. Until then, the run goes
    /// on as if the fault lasted for as long as its extent says.
    pub fn inject(&mut self, at: Time, fault: Fault, observer: &mut dyn Observer) {
        self.now = at;
        self.faults.extend_horizon(at);
        self.inject_now(fault, observer);
    }

    /// When a fault that was [injected](World::inject) at `begun` will end, as things stand now.
    /// There is no such time if it does not end, nor for the delay of a write that is not on its
    /// way, or of another message.
    pub fn end_of(&self, begun: Time, fault: &Fault) -> Option<Time> {
        let length = fault.extent.length()?;
        if let Target::Message(..) = fault.target {
            let writer = fault.target.writer()?;
            return self.event_queue.time_of(|what| is_write(writer, what));
        }
        Some(begun + length)
    }

    /// Settles that a fault which was injected at `begun` ends at `to`, no later than it would have
    /// done otherwise, and not before the next thing happens. Returns how long it lasts.
    pub fn settle(&mut self, begun: Time, fault: &Fault, to: Time) -> Duration {
        let end = self.end_of(begun, fault).unwrap_or(to);
        self.event_queue.move_to(end, to, |what| match fault.target.writer() {
            Some(writer) => is_write(writer, what),
            None => *what == Scheduled::FaultEnds(fault.kind, fault.target),
        });
        let length = fault.length().saturating_sub(end.since(to));
        self.faults.extend_horizon(begun + length);
        length
    }
}

fn is_server(node: Node) -> bool {
    matches!(node, Node::Server(_))
}

/// Whether this is the arrival of a client's write.
fn is_write(client: ClientId, what: &Scheduled) -> bool {
    match what {
        Scheduled::Arrives(Envelope { message: Message::Write(write), .. }) => {
            write.client == client
        }
        Scheduled::Arrives(_)
        | Scheduled::FaultBegins(_)
        | Scheduled::FaultEnds(..)
        | Scheduled::LeaseCheck(..)
        | Scheduled::LockDelayCheck
        | Scheduled::PeriodBegins(_)
        | Scheduled::ClientTimer(..) => false,
    }
}
