//! Lets a search start and end faults in a running world.
//!
//! An injected fault behaves like one listed in the setup, and precedes listed faults with the same
//! start time. Any run that the search finds can therefore be replayed from a fault list.

use std::hash::{Hash, Hasher};

use super::World;
use crate::event::Observer;
use crate::event_queue::ScheduledEvent;
use crate::fault::table::FaultMechanism;
use crate::fault::{Fault, Route, Target};
use crate::message::{Envelope, Message};
use crate::node::{ClientId, ClientSet, Node, ServerId};
use crate::time::{Duration, Time};

/// A point in a run at which faults can begin and end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum InjectionPoint {
    /// Just before the next event, which occurs at this time.
    Step(Time),
    /// Between a client's decision to write and the write itself. No fault can end here.
    Write {
        /// The client that is about to write.
        client: ClientId,
        /// Whether this is the client's first write, which is the only write that `Anchor::Write`
        /// can refer to. At a later write, the only fault that can begin is a delay, with an
        /// absolute start time.
        is_first: bool,
    },
}

/// The nodes that may be involved in the events of one instant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ActiveNodes {
    clients: ClientSet,
    service: bool,
    storage: bool,
}

impl ActiveNodes {
    /// All nodes. Used before the first step, when no start time has been tried yet.
    pub const ALL: ActiveNodes =
        ActiveNodes { clients: ClientSet::ALL, service: true, storage: true };
}

/// The effect of starting a fault at an injection point, compared with starting it at the
/// neighboring points.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum InjectionEffect {
    /// The fault produces a run that the search has to simulate separately.
    Distinct,
    /// The fault cannot begin at this point.
    Impossible,
    /// The fault has the same effect as at the previous point.
    SameAsPrevious,
    /// The fault has the same effect as at the next point.
    SameAsNext,
}

/// Lets a model checker deduplicate states. Two worlds hash alike if they behave identically from
/// now on, regardless of their history. The setup is excluded because it is constant during a run.
/// The step and time limits are excluded because they affect only runs that never finish.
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
            generations,
            progress,
            outages,
            steps: _,
        } = self;
        (now, event_queue, faults, network, random, service, storage, clients, attempts)
            .hash(state);
        let last_activity = if self.workload_repeats() { faults.last_activity } else { None };
        (generations, progress, outages, last_activity).hash(state);
    }
}

impl World {
    /// Returns the time of the next event, or `None` if the run has ended.
    pub fn next_event_time(&self) -> Option<Time> {
        let at = self.event_queue.next_time()?;
        if at > self.horizon() || self.is_finished() {
            return None;
        }
        Some(at)
    }

    /// Iterates over the pending events, earliest first.
    pub(crate) fn pending_events(&self) -> impl ExactSizeIterator<Item = (Time, &ScheduledEvent)> {
        self.event_queue.iter()
    }

    /// Returns whether any event at the next instant may involve a node that matches `predicate`.
    /// This is conservative: a fault may affect any node, and with zero latency any event may
    /// trigger any other.
    pub fn next_events_may_involve(&self, predicate: impl Fn(Node) -> bool) -> bool {
        self.setup().latency.is_zero()
            || self.faults.has_unscheduled()
            || self.event_queue.any_at_next_time(|event| match *event {
                ScheduledEvent::FaultBegins(_)
                | ScheduledEvent::FaultEnds(..)
                | ScheduledEvent::MinDurationEnds
                | ScheduledEvent::PeriodBegins(_) => true,
                ScheduledEvent::LockDelayCheck => predicate(Node::Server(ServerId::FIRST)),
                ScheduledEvent::MessageArrives(envelope) => {
                    predicate(envelope.from) || predicate(envelope.to)
                }
                ScheduledEvent::LeaseCheck(server, _) => predicate(Node::Server(server)),
                ScheduledEvent::ClientTimer(client, _) | ScheduledEvent::Reconnects(client) => {
                    predicate(Node::Client(client))
                }
            })
    }

    /// Iterates over the clients that have decided to write but not sent the write yet, each with
    /// the sequence number of that write.
    pub fn pending_writes(&self) -> impl Iterator<Item = (ClientId, u64)> {
        self.setup()
            .client_ids()
            .zip(&self.clients)
            .filter_map(|(id, client)| Some((id, client.pending_write()?)))
    }

    /// Returns whether `client` is in the middle of its work, where the exact start of a pause
    /// matters.
    pub fn is_working(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.is_working())
    }

    /// Returns whether `client` has finished or crashed.
    pub fn is_done(&self, client: ClientId) -> bool {
        self.clients.get(client.index()).is_some_and(|client| client.has_exited())
    }

    /// Returns the nodes that may be involved in the events of the next instant.
    pub(crate) fn active_nodes(&self) -> ActiveNodes {
        let is_involved =
            |id: &ClientId| self.next_events_may_involve(|node| node == Node::Client(*id));
        ActiveNodes {
            clients: self.setup().client_ids().filter(is_involved).collect(),
            service: self.next_events_may_involve(is_server),
            storage: self.next_events_may_involve(|node| node == Node::Storage),
        }
    }

    /// Returns the effect of starting `fault` at `point`. `previous` is the value of
    /// [`World::active_nodes`] at the previous step.
    pub(crate) fn injection_effect(
        &self,
        fault: &Fault,
        point: InjectionPoint,
        previous: ActiveNodes,
    ) -> InjectionEffect {
        let mechanism = fault.kind.rules().mechanism;
        match point {
            InjectionPoint::Write { client, is_first } => {
                let stops_writer =
                    matches!(mechanism, FaultMechanism::Pause | FaultMechanism::Crash)
                        && fault.target == Target::Client(client);
                let applies = stops_writer && is_first || fault.target.writer() == Some(client);
                if applies { InjectionEffect::Distinct } else { InjectionEffect::Impossible }
            }
            InjectionPoint::Step(_) => {
                match self.injection_effect_before_step(fault, mechanism, previous) {
                    InjectionEffect::SameAsPrevious | InjectionEffect::SameAsNext
                        if self.workload_repeats() =>
                    {
                        InjectionEffect::Distinct
                    }
                    effect => effect,
                }
            }
        }
    }

    /// Returns whether the workload repeats, in which case a fault's timing also determines when
    /// the run ends.
    fn workload_repeats(&self) -> bool {
        self.setup().workload.kind().repeats()
    }

    fn injection_effect_before_step(
        &self,
        fault: &Fault,
        mechanism: FaultMechanism,
        previous: ActiveNodes,
    ) -> InjectionEffect {
        let next_unless =
            |matters| if matters { InjectionEffect::Distinct } else { InjectionEffect::SameAsNext };
        let previous_unless = |matters| {
            if matters { InjectionEffect::Distinct } else { InjectionEffect::SameAsPrevious }
        };
        let involves = |one: Node| self.next_events_may_involve(|node| node == one);
        match (mechanism, fault.target) {
            (FaultMechanism::Other, _) => InjectionEffect::Distinct,
            (_, Target::Client(id)) if self.is_done(id) => InjectionEffect::Impossible,
            // Without a lease, the server detects a crash or partition itself, so the exact time
            // matters.
            (FaultMechanism::Crash, _) | (_, Target::Connection(..))
                if !self.profile().has_lease() =>
            {
                InjectionEffect::Distinct
            }
            (FaultMechanism::Pause, Target::Client(id)) => next_unless(
                involves(Node::Client(id))
                    || self.is_working(id)
                    || self.pause_delays_notifications(),
            ),
            (FaultMechanism::Crash, Target::Client(id)) => {
                previous_unless(previous.clients.contains(id))
            }
            (FaultMechanism::Network, Target::Connection(id, _)) => match fault.extent.duration() {
                Some(_) => next_unless(
                    self.next_events_may_involve(is_server) || involves(Node::Client(id)),
                ),
                None => previous_unless(previous.service || previous.clients.contains(id)),
            },
            (FaultMechanism::Network, Target::Message(id, route)) => match route {
                Route::ToStorage => InjectionEffect::Impossible,
                Route::FromStorage => next_unless(involves(Node::Storage)),
                Route::ToService(_) => next_unless(involves(Node::Client(id))),
                Route::FromService(_) => next_unless(self.next_events_may_involve(is_server)),
            },
            // A clock jump can expire the lease just before a write arrives, which makes that write
            // late. A transaction reads the clock when it is sent, which involves only its client.
            (FaultMechanism::Clock, Target::Server(_))
                if self.setup().slew.is_none() && !self.network.transport().has_transactions() =>
            {
                previous_unless(previous.service || previous.storage)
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

    /// Returns whether even a pause that blocks nothing makes the library report a loss later.
    fn pause_delays_notifications(&self) -> bool {
        !self.setup().client_rules.sessions().notification_delay.is_zero()
    }

    /// Returns whether an active fault has blocked anything yet. Until it has, its end time makes
    /// no difference.
    pub fn is_affected_by(&self, fault: &Fault) -> bool {
        match (fault.kind.rules().mechanism, fault.target) {
            (FaultMechanism::Pause, Target::Client(id)) => {
                self.workload_repeats()
                    || self.pause_delays_notifications()
                    || self.clients[id.index()].is_delayed_by_pause()
            }
            _ => true,
        }
    }

    /// Starts `fault` at time `at`, ignoring `fault.start`. `at` must lie between now and the next
    /// event. The fault precedes all other events in that microsecond.
    ///
    /// The fault lasts for its full duration unless [`World::set_fault_end`] ends it earlier.
    pub fn inject(&mut self, at: Time, fault: Fault, observer: &mut dyn Observer) {
        self.now = at;
        self.faults.extend_horizon(at);
        self.inject_now(fault, observer);
    }

    /// Returns the current end time of a fault that was [injected](World::inject) at `started_at`.
    /// Returns `None` if the fault has no duration, or if it targets a message other than a write
    /// in flight.
    pub fn fault_end_time(&self, started_at: Time, fault: &Fault) -> Option<Time> {
        let duration = fault.extent.duration()?;
        if let Target::Message(..) = fault.target {
            let writer = fault.target.writer()?;
            return self.event_queue.first_time_of(|event| is_write_arrival(writer, event));
        }
        Some(started_at + duration)
    }

    /// Moves the end of a fault to time `to`, and returns the fault's new duration. `started_at` is
    /// the time at which the fault was injected. `to` must lie between the next event and the
    /// fault's current end time.
    pub fn set_fault_end(&mut self, started_at: Time, fault: &Fault, to: Time) -> Duration {
        let end = self.fault_end_time(started_at, fault).unwrap_or(to);
        self.event_queue.reschedule(end, to, |event| match fault.target.writer() {
            Some(writer) => is_write_arrival(writer, event),
            None => *event == ScheduledEvent::FaultEnds(fault.kind, fault.target),
        });
        let duration = fault.duration().saturating_sub(end.since(to));
        self.faults.extend_horizon(started_at + duration);
        duration
    }
}

fn is_server(node: Node) -> bool {
    matches!(node, Node::Server(_))
}

/// Returns whether `event` is the arrival of a write from `client`.
fn is_write_arrival(client: ClientId, event: &ScheduledEvent) -> bool {
    match event {
        ScheduledEvent::MessageArrives(Envelope { message: Message::Write(write), .. }) => {
            write.client == client
        }
        ScheduledEvent::MessageArrives(_)
        | ScheduledEvent::FaultBegins(_)
        | ScheduledEvent::FaultEnds(..)
        | ScheduledEvent::MinDurationEnds
        | ScheduledEvent::Reconnects(_)
        | ScheduledEvent::LeaseCheck(..)
        | ScheduledEvent::LockDelayCheck
        | ScheduledEvent::PeriodBegins(_)
        | ScheduledEvent::ClientTimer(..) => false,
    }
}
