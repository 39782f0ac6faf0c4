//! One way through the search: a running world, and the faults that were started in it.

use super::bounds::Bounds;
use super::injected::{InjectedFault, ScheduleSize};
use super::space::SearchSpace;
use super::symmetry::ServerSet;
use crate::fault::{Anchor, Fault, Start};
use crate::monitor::{MonitorStatus, PropertyMonitor};
use crate::node::ClientId;
use crate::property::Property;
use crate::time::{Duration, Time};
use crate::world::{ActiveNodes, InjectionEffect, InjectionPoint, World};

/// The run, and its schedule so far.
#[derive(Clone, Debug)]
pub struct Branch {
    world: World,
    monitor: PropertyMonitor,
    /// The number of the last write to which each client has come.
    at_write: [Option<u32>; ClientId::MAX],
    faults: [Option<InjectedFault>; Bounds::MAX_FAULTS as usize],
    /// The servers that are alike.
    symmetric_servers: ServerSet,
    /// See [`SearchSpace::with_horizon`].
    horizon: Duration,
    /// What may have happened since the place before.
    previously_active: ActiveNodes,
    /// How many schedules it stands for.
    pub weight: u64,
}

impl Branch {
    /// A run that begins.
    pub fn new(space: &SearchSpace, property: Property) -> Branch {
        Branch {
            world: World::new(*space.base()),
            monitor: PropertyMonitor::new(property, space.base()),
            at_write: [None; ClientId::MAX],
            faults: [None; Bounds::MAX_FAULTS as usize],
            symmetric_servers: ServerSet::symmetric(space.base()),
            horizon: space.horizon(),
            previously_active: ActiveNodes::ALL,
            weight: 1,
        }
    }

    /// Makes the search try each server by itself.
    #[cfg(test)]
    pub fn disable_symmetry(&mut self) {
        self.symmetric_servers = ServerSet::default();
    }

    /// How many faults have begun.
    pub fn fault_count(&self) -> usize {
        self.faults.iter().flatten().count()
    }

    /// Whether all of them are settled.
    pub fn all_faults_closed(&self) -> bool {
        !self.faults.iter().flatten().any(|begun| begun.is_open)
    }

    /// Whether so many have begun, and all of them are settled: nothing is left to choose.
    pub fn is_complete(&self, faults: usize) -> bool {
        self.fault_count() == faults && self.all_faults_closed()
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
    pub fn size(&self) -> ScheduleSize {
        ScheduleSize {
            duration: self.duration(),
            starts: self.faults.iter().flatten().map(|begun| begun.at).collect(),
        }
    }

    /// The faults as a setup lists them.
    pub fn faults(&self) -> impl Iterator<Item = Fault> {
        self.faults.iter().flatten().map(|begun| begun.fault)
    }

    /// What is known of the run.
    pub fn status(&self) -> MonitorStatus {
        self.monitor.status()
    }

    /// Lets the next thing happen; false if the run is over.
    pub fn step(&mut self) -> bool {
        self.world.step(&mut self.monitor)
    }

    /// The verdict on the run, which is over. It stays open if the run was cut short.
    pub fn final_status(&self) -> MonitorStatus {
        self.monitor.final_status(self.world.run_end())
    }

    /// Whether the run has left out steps.
    pub fn has_skipped_steps(&self) -> bool {
        self.monitor.has_skipped_steps
    }

    /// The place at which the run stands, if faults can begin or end there.
    pub fn injection_point(&mut self) -> Option<InjectionPoint> {
        let writer = self
            .world
            .pending_writes()
            .find(|(id, write)| self.at_write[id.index()] != Some(*write));
        if let Some((client, write)) = writer {
            let is_first = self.at_write[client.index()].replace(write).is_none();
            return Some(InjectionPoint::Write { client, is_first });
        }
        self.world.next_event_time().filter(|at| *at > self.world.now()).map(InjectionPoint::Step)
    }

    /// The place before the first step.
    pub fn first_injection_point(&self) -> InjectionPoint {
        InjectionPoint::Step(self.world.next_event_time().unwrap_or_default())
    }

    /// Notes what may happen between this place and the next one.
    pub fn pass_point(&mut self, here: InjectionPoint) {
        if let InjectionPoint::Step(_) = here {
            self.previously_active = self.world.active_nodes();
        }
    }

    /// What comes of a fault that begins here. It cannot while one like it goes on.
    pub fn injection_effect(&self, fault: &Fault, here: InjectionPoint) -> InjectionEffect {
        let at = self.time_of(here);
        let goes_on = |begun: &InjectedFault| {
            begun.fault.has_same_kind_and_target(fault) && begun.is_active_at(at)
        };
        if at > Time::ZERO + self.horizon || self.faults.iter().flatten().any(goes_on) {
            return InjectionEffect::Impossible;
        }
        self.world.injection_effect(fault, here, self.previously_active)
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
    pub fn symmetry_weight(&self, fault: &Fault) -> u64 {
        let Some(server) =
            fault.target.server().filter(|server| self.symmetric_servers.contains(*server))
        else {
            return 1;
        };
        if self.symmetric_servers.is_first(server) {
            self.symmetric_servers.count().into()
        } else {
            0
        }
    }

    /// Lets a fault begin here.
    pub fn begin_fault(&mut self, fault: Fault, here: InjectionPoint) {
        let at = self.time_of(here);
        let fault = fault.with_start(match here {
            InjectionPoint::Write { client, is_first: true } => {
                Start::at_anchor(client, Anchor::Write)
            }
            InjectionPoint::Write { .. } | InjectionPoint::Step(_) => Start::At(at),
        });
        self.world.inject(at, fault, &mut self.monitor);
        let is_open = fault.has_variable_duration();
        if !is_open {
            self.world.set_fault_end(at, &fault, at + fault.duration());
        }
        if let Some(server) = fault.target.server() {
            self.weight *= self.symmetry_weight(&fault);
            self.symmetric_servers.remove(server);
        }
        if let Some(slot) = self.faults.iter_mut().find(|slot| slot.is_none()) {
            *slot = Some(InjectedFault { at, fault, is_open });
        }
    }

    /// Whether the fault with a number has kept anything from happening, so that it matters when it
    /// ends.
    pub fn has_effect(&self, number: usize) -> bool {
        self.open_fault(number).is_some_and(|begun| self.world.is_affected_by(&begun.fault))
    }

    /// Whether the fault with a number can end at a time, before it has lasted as long as it can.
    pub fn can_end(&self, number: usize, to: Time) -> bool {
        self.open_fault(number).is_some_and(|begun| {
            let length = |end: Time| begun.fault.duration().saturating_sub(end.since(to));
            let end = self.world.fault_end_time(begun.at, &begun.fault);
            end.is_some_and(|end| to < end && !length(end).is_zero())
        })
    }

    /// Lets a fault end at a time.
    pub fn end_fault(&mut self, number: usize, to: Time) {
        if let Some(begun) = self.open_fault(number) {
            let length = self.world.set_fault_end(begun.at, &begun.fault, to);
            self.faults[number] = Some(InjectedFault {
                fault: begun.fault.with_amount(length),
                is_open: false,
                ..begun
            });
        }
    }

    /// Settles the faults that have lasted at a time for as long as they can.
    pub fn end_faults_at_max_duration(&mut self, now: Time) {
        for number in 0..self.faults.len() {
            let is_over = |begun: InjectedFault| {
                self.world.fault_end_time(begun.at, &begun.fault) == Some(now)
            };
            if self.open_fault(number).is_some_and(is_over) {
                self.end_fault(number, now);
            }
        }
    }

    /// Settles all faults that still go on. What has happened so far does not depend on when they
    /// end, so they end as early as they can from now on.
    pub fn close_open_faults(&mut self) {
        let now = self.world.now();
        while self.world.next_event_time() == Some(now) && self.step() {}
        let next = self.world.next_event_time();
        for number in 0..self.faults.len() {
            let Some(begun) = self.open_fault(number) else {
                continue;
            };
            let end = self.world.fault_end_time(begun.at, &begun.fault);
            match (next, end) {
                (Some(next), Some(_)) if self.can_end(number, next) => self.end_fault(number, next),
                _ => self.faults[number] = Some(InjectedFault { is_open: false, ..begun }),
            }
        }
    }

    fn open_fault(&self, number: usize) -> Option<InjectedFault> {
        self.faults.get(number).copied().flatten().filter(|begun| begun.is_open)
    }
}
