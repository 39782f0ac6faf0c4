//! One way through the search: a running world, and the faults that were started in it.

mod beginning;

pub use beginning::Beginning;

use super::injected::{InjectedFault, Size, extent};
use super::monitor::{Clients, Monitor, Status};
use super::symmetry::{Servers, server_of};
use super::{Bounds, Violation};
use crate::sim::{
    Anchor, ClientId, Duration, Ending, Fault, FaultKind, Node, Setup, Start, Time, Workload, World,
};

/// A place in a run at which faults can begin and end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum InjectionPoint {
    /// Before the next event, which happens at this time.
    Step(Time),
    /// Between a client's decision to write and its write. Nothing can end there. A link can name
    /// this place only before a client's first write. Later, only a delay can begin here, by its time.
    Write { client: ClientId, is_first: bool },
}

/// To whom something may have happened between two places.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Activity {
    clients: Clients,
    service: bool,
    storage: bool,
}

fn is_server(node: Node) -> bool {
    matches!(node, Node::Server(_))
}

/// The run, and its schedule so far.
#[derive(Clone, Debug)]
pub struct Branch {
    world: World,
    monitor: Monitor,
    /// The number of the last write to which each client has come.
    at_write: [Option<u32>; ClientId::MOST],
    faults: [Option<InjectedFault>; Bounds::MOST as usize],
    /// The servers that are alike.
    alike: Servers,
    /// Whether the workload repeats. Then the time of a fault also decides when the run ends.
    repeats: bool,
    /// Whether the server notices a crash or a cut by itself, so that its exact time matters.
    watches_connections: bool,
    /// What may have happened since the place before.
    since: Activity,
    /// How many schedules it stands for.
    pub weight: u64,
}

impl Branch {
    /// A run that begins.
    pub fn new(setup: Setup, bad: Violation) -> Branch {
        Branch {
            world: World::new(setup),
            monitor: Monitor::new(bad, setup.params()),
            at_write: [None; ClientId::MOST],
            faults: [None; Bounds::MOST as usize],
            alike: Servers::alike(&setup),
            since: Activity { clients: Clients::ALL, service: true, storage: true },
            repeats: setup.params().workload != Workload::Update,
            watches_connections: !setup.params().has_lease(),
            weight: 1,
        }
    }

    /// Makes the search try each server by itself.
    #[cfg(test)]
    pub fn tell_servers_apart(&mut self) {
        self.alike = Servers::default();
    }

    /// How many faults have begun.
    pub fn begun(&self) -> usize {
        self.faults.iter().flatten().count()
    }

    /// Whether all of them are settled.
    pub fn is_settled(&self) -> bool {
        !self.faults.iter().flatten().any(InjectedFault::is_open)
    }

    /// Whether so many have begun, and all of them are settled: nothing is left to choose.
    pub fn is_complete(&self, faults: usize) -> bool {
        self.begun() == faults && self.is_settled()
    }

    /// How long the faults are together. One that still goes on counts for as long as it has
    /// lasted.
    pub fn length(&self) -> Duration {
        let now = self.world.now();
        self.faults.iter().flatten().fold(Duration::ZERO, |sum, begun| {
            let so_far = match begun.kind {
                FaultKind::Delay { .. } => Duration::ZERO,
                _ => now.since(begun.at),
            };
            sum + if begun.is_open() { so_far } else { extent(begun.fault().kind) }
        })
    }

    /// The size of the schedule, once all its faults are settled.
    pub fn size(&self) -> Size {
        (self.length(), self.faults.iter().flatten().map(|begun| begun.at).collect())
    }

    /// The faults as a link lists them.
    pub fn faults(&self) -> impl Iterator<Item = Fault> {
        self.faults.iter().flatten().map(InjectedFault::fault)
    }

    /// What is known of the run.
    pub fn status(&self) -> Status {
        self.monitor.status()
    }

    /// Lets the next thing happen; false if the run is over.
    pub fn step(&mut self) -> bool {
        self.world.step(&mut self.monitor)
    }

    /// The verdict on the run, which is over. It stays open if the run was cut short.
    pub fn final_status(&self, bad: Violation) -> Status {
        let outcome = self.monitor.judge().clone().conclude(self.world.end());
        match outcome.ending {
            _ if bad.is_in(&outcome) => Status::Bad,
            Ending::Complete | Ending::Deadlock => Status::Good,
            Ending::CutShort => Status::Open,
        }
    }

    /// Whether the run has left out steps.
    pub fn has_gaps(&self) -> bool {
        self.monitor.has_gaps
    }

    /// The place at which the run stands, if faults can begin or end there.
    pub fn place(&mut self) -> Option<InjectionPoint> {
        let writer = self
            .world
            .about_to_write()
            .find(|(id, write)| self.at_write[id.index()] != Some(*write));
        if let Some((client, write)) = writer {
            let is_first = self.at_write[client.index()].replace(write).is_none();
            return Some(InjectionPoint::Write { client, is_first });
        }
        self.world.next_at().filter(|at| *at > self.world.now()).map(InjectionPoint::Step)
    }

    /// The place before the first step.
    pub fn first_place(&self) -> InjectionPoint {
        InjectionPoint::Step(self.world.next_at().unwrap_or_default())
    }

    /// Notes what may happen between this place and the next one.
    pub fn pass(&mut self, here: InjectionPoint) {
        if let InjectionPoint::Step(_) = here {
            self.since = Activity {
                clients: self.clients_concerned(),
                service: self.world.may_concern(is_server),
                storage: self.world.may_concern(|node| node == Node::Storage),
            };
        }
    }

    fn clients_concerned(&self) -> Clients {
        let mut clients = Clients::default();
        for client in self.world.clients() {
            if self.world.may_concern(|node| node == Node::Client(client)) {
                clients.insert(client);
            }
        }
        clients
    }

    /// How many servers a fault of this kind stands for. Servers are alike until something happens
    /// to a single one of them. A fault of the first of these stands for all of them, and a fault
    /// of another one for none. Any other fault stands for itself.
    pub fn stands_for(&self, kind: FaultKind) -> u64 {
        let Some(server) = server_of(kind).filter(|server| self.alike.contains(*server)) else {
            return 1;
        };
        if self.alike.is_first(server) { self.alike.count().into() } else { 0 }
    }

    /// Lets a fault begin here.
    pub fn begin(&mut self, kind: FaultKind, here: InjectionPoint) {
        let (at, start) = match here {
            InjectionPoint::Step(at) => (at, Start::At(at)),
            InjectionPoint::Write { is_first: false, .. } => {
                (self.world.now(), Start::At(self.world.now()))
            }
            InjectionPoint::Write { client, is_first: true } => {
                let (anchor, offset) = (Anchor::Write, Duration::ZERO);
                (self.world.now(), Start::After { client, anchor, offset })
            }
        };
        self.world.inject(at, kind, &mut self.monitor);
        let length = (!kind.has_variable_length()).then(|| {
            let end = self.world.end_of(at, kind).unwrap_or(at);
            self.world.settle(at, kind, end)
        });
        if let Some(server) = server_of(kind) {
            self.weight *= self.stands_for(kind);
            self.alike.remove(server);
        }
        if let Some(slot) = self.faults.iter_mut().find(|slot| slot.is_none()) {
            *slot = Some(InjectedFault { at, start, kind, length });
        }
    }

    /// Whether the fault with a number has kept anything from happening, so that it matters when it
    /// ends.
    pub fn has_effect(&self, number: usize) -> bool {
        self.open(number).is_some_and(|begun| match begun.kind {
            FaultKind::Pause { client, .. } => self.repeats || self.world.has_held_back(client),
            FaultKind::Outage { .. } => true,
            FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Delay { .. }
            | FaultKind::Partition { .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. }
            | FaultKind::ServerCrash { .. }
            | FaultKind::Failover
            | FaultKind::Hang { .. }
            | FaultKind::Split { .. } => true,
        })
    }

    /// Whether the fault with a number can end at a time, before it has lasted as long as it can.
    pub fn can_end(&self, number: usize, to: Time) -> bool {
        self.open(number).is_some_and(|begun| {
            let length = |end: Time| begun.kind.length().saturating_sub(end.since(to));
            let end = self.world.end_of(begun.at, begun.kind);
            end.is_some_and(|end| to < end && !length(end).is_zero())
        })
    }

    /// Lets a fault end at a time.
    pub fn end(&mut self, number: usize, to: Time) {
        if let Some(begun) = self.open(number) {
            let length = self.world.settle(begun.at, begun.kind, to);
            self.faults[number] = Some(InjectedFault { length: Some(length), ..begun });
        }
    }

    /// Settles the faults that have lasted at a time for as long as they can.
    pub fn end_longest(&mut self, now: Time) {
        for number in 0..self.faults.len() {
            let is_over =
                |begun: InjectedFault| self.world.end_of(begun.at, begun.kind) == Some(now);
            if self.open(number).is_some_and(is_over) {
                self.end(number, now);
            }
        }
    }

    /// Settles all faults that still go on. What has happened so far does not depend on when they
    /// end, so they end as early as they can from now on.
    pub fn settle(&mut self) {
        let now = self.world.now();
        while self.world.next_at() == Some(now) && self.step() {}
        let next = self.world.next_at();
        for number in 0..self.faults.len() {
            let Some(begun) = self.open(number) else {
                continue;
            };
            let end = self.world.end_of(begun.at, begun.kind);
            match (next, end) {
                (Some(next), Some(_)) if self.can_end(number, next) => self.end(number, next),
                _ => {
                    let length = Some(begun.kind.length());
                    self.faults[number] = Some(InjectedFault { length, ..begun });
                }
            }
        }
    }

    fn open(&self, number: usize) -> Option<InjectedFault> {
        self.faults.get(number).copied().flatten().filter(InjectedFault::is_open)
    }
}
