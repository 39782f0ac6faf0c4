//! Lets a search start and end faults in a running world.
//!
//! Such a fault acts like one that is listed in the setup, and comes before listed ones at the same
//! time. So a run that the search finds can be repeated from a list of faults.

use std::hash::{Hash, Hasher};

use super::World;
use crate::sim::choice::{ClockSetting, Workload};
use crate::sim::event::Observer;
use crate::sim::event_queue::Scheduled;
use crate::sim::fault::{FaultKind, Route};
use crate::sim::message::{Envelope, Message};
use crate::sim::node::{ClientId, Node, ServerId};
use crate::sim::time::{Duration, Time};

/// Only a model checker needs this, to tell worlds apart. Two worlds are the same if they go on in
/// the same way, however they came about. The setup is left out, because it does not change during
/// a run. So are the limits at which the run is cut short. They make a
/// difference only to runs that do not come to an end.
impl Hash for World {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let World {
            setup: _,
            now,
            event_queue,
            faults,
            network,
            random,
            service,
            storage,
            clients,
            attempts,
            schedule,
            outages,
            steps: _,
        } = self;
        (now, event_queue, faults, network, random, service, storage, clients, attempts)
            .hash(state);
        let repeats = self.setup.params().workload != Workload::Update;
        (schedule, outages, faults.last.filter(|_| repeats)).hash(state);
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
    pub(crate) fn may_concern(&self, is: impl Fn(Node) -> bool) -> bool {
        self.setup.params().latency.is_zero()
            || self.faults.are_to_come()
            || self.event_queue.has_next(|what| match *what {
                Scheduled::FaultBegins(_)
                | Scheduled::FaultEnds(_)
                | Scheduled::PeriodBegins(_) => true,
                Scheduled::LockDelayCheck => is(Node::Server(ServerId::FIRST)),
                Scheduled::Arrives(envelope) => is(envelope.from) || is(envelope.to),
                Scheduled::LeaseCheck(server, _) => is(Node::Server(server)),
                Scheduled::ClientTimer(client, _) => is(Node::Client(client)),
            })
    }

    /// The clients that take part.
    pub fn clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        self.setup.clients()
    }

    /// Whether a clock that is set shows the new time at once.
    pub(crate) fn steps_clocks(&self) -> bool {
        self.setup.params().clock == ClockSetting::Step
    }

    /// The clients that have decided to write and have not done so, each with the number of that
    /// write.
    pub fn about_to_write(&self) -> impl Iterator<Item = (ClientId, u32)> {
        self.setup
            .clients()
            .zip(&self.clients)
            .filter_map(|(id, client)| Some((id, client.pending_write()?)))
    }

    /// Whether a client is in the midst of its work, so that it matters when exactly it is stopped.
    pub(crate) fn is_working(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.is_in_its_work())
    }

    /// Whether a client is done or dead.
    pub fn is_done(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.is_over())
    }

    /// Whether the pauses of a client have kept it from something.
    pub(crate) fn has_held_back(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.is_held_back())
    }

    /// Lets a fault begin at `at`, between now and the next thing that happens. In its microsecond,
    /// the fault comes before everything else.
    ///
    /// The length of the fault stays open until [`World::settle`] sets it. Until then, the run goes
    /// on as if the fault lasted for as long as `kind` says.
    pub fn inject(&mut self, at: Time, kind: FaultKind, observer: &mut dyn Observer) {
        self.now = at;
        self.faults.extend_horizon(at);
        self.inject_now(kind, observer);
    }

    /// When a fault that was [injected](World::inject) at `begun` will end, as things stand now.
    /// There is no such time if it does not end, nor for the delay of a write that is not on its
    /// way, or of another message.
    pub fn end_of(&self, begun: Time, kind: FaultKind) -> Option<Time> {
        match kind {
            FaultKind::Pause { length, .. }
            | FaultKind::Outage { length }
            | FaultKind::Partition { length: Some(length), .. }
            | FaultKind::Hang { length: Some(length), .. }
            | FaultKind::Split { length: Some(length), .. } => Some(begun + length),
            FaultKind::ServerCrash { down, .. } => down.map(|down| begun + down),
            FaultKind::Delay { client, route: Route::ToStorage, by: Some(_) } => {
                self.event_queue.time_of(|what| is_write(client, what))
            }
            FaultKind::Delay { .. }
            | FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Partition { length: None, .. }
            | FaultKind::Hang { length: None, .. }
            | FaultKind::Split { length: None, .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. }
            | FaultKind::Failover => None,
        }
    }

    /// Settles that a fault which was injected at `begun` ends at `to`, no later than it would have
    /// done otherwise, and not before the next thing happens. Returns how long it lasts.
    pub fn settle(&mut self, begun: Time, kind: FaultKind, to: Time) -> Duration {
        let end = self.end_of(begun, kind).unwrap_or(to);
        match kind {
            FaultKind::Delay { client, route: Route::ToStorage, by: Some(_) } => {
                self.event_queue.move_to(end, to, |what| is_write(client, what));
            }
            FaultKind::Pause { .. }
            | FaultKind::Outage { .. }
            | FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Delay { .. }
            | FaultKind::Partition { .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. }
            | FaultKind::ServerCrash { .. }
            | FaultKind::Failover
            | FaultKind::Hang { .. }
            | FaultKind::Split { .. } => {
                self.event_queue.move_to(end, to, |what| *what == Scheduled::FaultEnds(kind));
            }
        }
        let length = kind.length().saturating_sub(end.since(to));
        self.faults.extend_horizon(begun + length);
        length
    }
}

/// Whether this is the arrival of a client's write.
fn is_write(client: ClientId, what: &Scheduled) -> bool {
    match what {
        Scheduled::Arrives(Envelope { message: Message::Write(write), .. }) => {
            write.client == client
        }
        Scheduled::Arrives(_)
        | Scheduled::FaultBegins(_)
        | Scheduled::FaultEnds(_)
        | Scheduled::LeaseCheck(..)
        | Scheduled::LockDelayCheck
        | Scheduled::PeriodBegins(_)
        | Scheduled::ClientTimer(..) => false,
    }
}
