//! One way through the search: a running world, and the faults that were started in it.

use super::bounds::Bounds;
use super::injected::{InjectedFault, Size};
use super::space::SearchSpace;
use super::symmetry::Servers;
use crate::fault::{Anchor, Fault, Start};
use crate::monitor::{Monitor, Status};
use crate::node::ClientId;
use crate::property::Property;
use crate::time::{Duration, Time};
use crate::world::{Activity, InjectionPoint, Onset, World};

/// The run, and its schedule so far.
#[derive(Clone, Debug)]
pub struct Branch {
    world: World,
    monitor: Monitor,
    /// The number of the last write to which each client has come.
    at_write: [Option<u32>; ClientId::MOST],
    faults: [Option<InjectedFault>; Bounds::MAX_FAULTS as usize],
    /// The servers that are alike.
    alike: Servers,
    /// See [`SearchSpace::with_horizon`].
    horizon: Duration,
    /// What may have happened since the place before.
    since: Activity,
    /// How many schedules it stands for.
    pub weight: u64,
}

impl Branch {
    /// A run that begins.
    pub fn new(space: &SearchSpace, property: Property) -> Branch {
        Branch {
            world: World::new(*space.base()),
            monitor: Monitor::new(property, space.base()),
            at_write: [None; ClientId::MOST],
            faults: [None; Bounds::MAX_FAULTS as usize],
            alike: Servers::alike(space.base()),
            horizon: space.horizon(),
            since: Activity::ALL,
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
        !self.faults.iter().flatten().any(|begun| begun.is_open)
    }

    /// Whether so many have begun, and all of them are settled: nothing is left to choose.
    pub fn is_complete(&self, faults: usize) -> bool {
        self.begun() == faults && self.is_settled()
    }

    /// How long the faults are together. One that still goes on counts for as long as it has
    /// lasted.
    pub fn duration(&self) -> Duration {
        let now = self.world.now();
        self.faults
            .iter()
            .flatten()
            .fold(Duration::ZERO, |sum, begun| sum + begun.size(now, self.horizon))
    }

    /// The size of the schedule, once all its faults are settled.
    pub fn size(&self) -> Size {
        Size {
            duration: self.duration(),
            starts: self.faults.iter().flatten().map(|begun| begun.at).collect(),
        }
    }

    /// The faults as a setup lists them.
    pub fn faults(&self) -> impl Iterator<Item = Fault> {
        self.faults.iter().flatten().map(|begun| begun.fault)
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
    pub fn final_status(&self) -> Status {
        self.monitor.final_status(self.world.end())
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
            self.since = self.world.activity();
        }
    }

    /// What comes of a fault that begins here. It cannot while one like it goes on.
    pub fn onset(&self, fault: &Fault, here: InjectionPoint) -> Onset {
        let at = self.time_of(here);
        let goes_on = |begun: &InjectedFault| begun.fault.is_like(fault) && begun.goes_on(at);
        if at > Time::ZERO + self.horizon || self.faults.iter().flatten().any(goes_on) {
            return Onset::Impossible;
        }
        self.world.onset(fault, here, self.since)
    }

    fn time_of(&self, here: InjectionPoint) -> Time {
        match here {
            InjectionPoint::Step(at) => at,
            InjectionPoint::Write { .. } => self.world.now(),
        }
    }

    /// How many servers a fault stands for. Servers are alike until something happens to a single
    /// one of them. A fault of the first of these stands for all of them, and a fault of another
    /// one for none. Any other fault stands for itself.
    pub fn stands_for(&self, fault: &Fault) -> u64 {
        let Some(server) = fault.target.server().filter(|server| self.alike.contains(*server))
        else {
            return 1;
        };
        if self.alike.is_first(server) { self.alike.count().into() } else { 0 }
    }

    /// Lets a fault begin here.
    pub fn begin(&mut self, fault: Fault, here: InjectionPoint) {
        let at = self.time_of(here);
        let fault = fault.starting(match here {
            InjectionPoint::Write { client, is_first: true } => Start::on(client, Anchor::Write),
            InjectionPoint::Write { .. } | InjectionPoint::Step(_) => Start::At(at),
        });
        self.world.inject(at, fault, &mut self.monitor);
        let is_open = fault.has_variable_length();
        if !is_open {
            self.world.settle(at, &fault, at + fault.length());
        }
        if let Some(server) = fault.target.server() {
            self.weight *= self.stands_for(&fault);
            self.alike.remove(server);
        }
        if let Some(slot) = self.faults.iter_mut().find(|slot| slot.is_none()) {
            *slot = Some(InjectedFault { at, fault, is_open });
        }
    }

    /// Whether the fault with a number has kept anything from happening, so that it matters when it
    /// ends.
    pub fn has_effect(&self, number: usize) -> bool {
        self.open(number).is_some_and(|begun| self.world.has_felt(&begun.fault))
    }

    /// Whether the fault with a number can end at a time, before it has lasted as long as it can.
    pub fn can_end(&self, number: usize, to: Time) -> bool {
        self.open(number).is_some_and(|begun| {
            let length = |end: Time| begun.fault.length().saturating_sub(end.since(to));
            let end = self.world.end_of(begun.at, &begun.fault);
            end.is_some_and(|end| to < end && !length(end).is_zero())
        })
    }

    /// Lets a fault end at a time.
    pub fn end(&mut self, number: usize, to: Time) {
        if let Some(begun) = self.open(number) {
            let length = self.world.settle(begun.at, &begun.fault, to);
            self.faults[number] = Some(InjectedFault {
                fault: begun.fault.with_amount(length),
                is_open: false,
                ..begun
            });
        }
    }

    /// Settles the faults that have lasted at a time for as long as they can.
    pub fn end_longest(&mut self, now: Time) {
        for number in 0..self.faults.len() {
            let is_over =
                |begun: InjectedFault| self.world.end_of(begun.at, &begun.fault) == Some(now);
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
            let end = self.world.end_of(begun.at, &begun.fault);
            match (next, end) {
                (Some(next), Some(_)) if self.can_end(number, next) => self.end(number, next),
                _ => self.faults[number] = Some(InjectedFault { is_open: false, ..begun }),
            }
        }
    }

    fn open(&self, number: usize) -> Option<InjectedFault> {
        self.faults.get(number).copied().flatten().filter(|begun| begun.is_open)
    }
}
