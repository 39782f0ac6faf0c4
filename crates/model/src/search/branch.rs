//! One path through the search tree: a running world and the faults injected into it.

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

/// A run in progress, with the faults injected so far. A fault is *open* until the search has
/// chosen its end time, and *closed* afterward.
#[derive(Clone, Debug)]
pub struct Branch {
    world: World,
    monitor: PropertyMonitor,
    /// For each client, the sequence number of the last write that was offered as an injection
    /// point.
    at_write: [Option<u64>; ClientId::MAX],
    faults: [Option<InjectedFault>; Bounds::MAX_FAULTS as usize],
    /// The servers that are still interchangeable.
    symmetric_servers: ServerSet,
    /// The limit on when a fault can begin and how long it can last; see
    /// [`SearchSpace::with_horizon`].
    horizon: Duration,
    /// The nodes that may have been active since the previous injection point.
    previously_active: ActiveNodes,
    /// The number of equivalent fault schedules that this branch represents.
    pub weight: u64,
}

impl Branch {
    /// Creates a branch at the start of the run.
    pub fn new(space: &SearchSpace, property: Property) -> Branch {
        Branch {
            world: World::new(space.base()),
            monitor: PropertyMonitor::new(property, space.base()),
            at_write: [None; ClientId::MAX],
            faults: [None; Bounds::MAX_FAULTS as usize],
            symmetric_servers: ServerSet::symmetric(space.base()),
            horizon: space.horizon(),
            previously_active: ActiveNodes::ALL,
            weight: 1,
        }
    }

    /// Makes the search try each server individually.
    #[cfg(test)]
    pub fn disable_symmetry(&mut self) {
        self.symmetric_servers = ServerSet::default();
    }

    /// Returns the number of injected faults.
    pub fn fault_count(&self) -> usize {
        self.faults.iter().flatten().count()
    }

    /// Returns whether the end time of every injected fault has been chosen.
    pub fn all_faults_closed(&self) -> bool {
        !self.faults.iter().flatten().any(|injected| injected.is_open)
    }

    /// Returns whether no choices remain: exactly `faults` faults have been injected, and all of
    /// their end times have been chosen.
    pub fn is_complete(&self, faults: usize) -> bool {
        self.fault_count() == faults && self.all_faults_closed()
    }

    /// Returns the total duration of the faults. For a fault whose end time is not chosen yet, this
    /// uses the time elapsed so far.
    pub fn duration(&self) -> Duration {
        let now = self.world.now();
        self.faults
            .iter()
            .flatten()
            .fold(Duration::ZERO, |sum, injected| sum + injected.size(now, self.horizon))
    }

    /// Returns the size of the fault schedule. The result is meaningful only after every fault's
    /// end time has been chosen.
    pub fn size(&self) -> ScheduleSize {
        ScheduleSize {
            duration: self.duration(),
            starts: self.faults.iter().flatten().map(|injected| injected.at).collect(),
        }
    }

    /// Iterates over the injected faults, in a form that can be added to a setup to replay the run.
    pub fn faults(&self) -> impl Iterator<Item = Fault> {
        self.faults.iter().flatten().map(|injected| injected.fault)
    }

    /// Returns whether the violation has occurred, can no longer occur, or is still possible.
    pub fn status(&self) -> MonitorStatus {
        self.monitor.status()
    }

    /// Processes the next event. Returns false if the run has ended.
    pub fn step(&mut self) -> bool {
        self.world.step(&mut self.monitor).is_continue()
    }

    /// Returns the status of the finished run, which can be undecided if the run was truncated.
    pub fn final_status(&self) -> MonitorStatus {
        self.monitor.final_status(self.world.run_end())
    }

    /// Returns whether the simulation skipped any polling steps.
    pub fn has_skipped_steps(&self) -> bool {
        self.monitor.has_skipped_steps
    }

    /// Returns the current injection point, if faults can begin or end here.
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

    /// Returns the injection point before the first step.
    pub fn first_injection_point(&self) -> InjectionPoint {
        InjectionPoint::Step(self.world.next_event_time().unwrap_or_default())
    }

    /// Records which nodes may be active between `point` and the next injection point.
    pub fn pass_point(&mut self, point: InjectionPoint) {
        if let InjectionPoint::Step(_) = point {
            self.previously_active = self.world.active_nodes();
        }
    }

    /// Returns the effect of starting `fault` at `point`. A fault cannot begin while another with
    /// the same kind and target is active.
    pub fn injection_effect(&self, fault: &Fault, point: InjectionPoint) -> InjectionEffect {
        let at = self.time_of(point);
        let overlaps = |injected: &InjectedFault| {
            injected.fault.has_same_kind_and_target(fault) && injected.is_active_at(at)
        };
        if at > Time::ZERO + self.horizon || self.faults.iter().flatten().any(overlaps) {
            return InjectionEffect::Impossible;
        }
        self.world.injection_effect(fault, point, self.previously_active)
    }

    fn time_of(&self, point: InjectionPoint) -> Time {
        match point {
            InjectionPoint::Step(at) => at,
            InjectionPoint::Write { .. } => self.world.now(),
        }
    }

    /// Returns the number of equivalent faults that `fault` represents.
    ///
    /// Servers are interchangeable until a fault targets one of them, so the search tries only the
    /// first. With five interchangeable servers, a fault on the first has weight 5 and a fault on
    /// any of the other four has weight 0. Every other fault has weight 1.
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

    /// Starts `fault` at `point`.
    pub fn begin_fault(&mut self, fault: Fault, point: InjectionPoint) {
        let at = self.time_of(point);
        let fault = fault.with_start(match point {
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

    /// Returns whether the fault at `index` is still open and has blocked anything yet. Until it
    /// has, its end time makes no difference.
    pub fn has_effect(&self, index: usize) -> bool {
        self.open_fault(index).is_some_and(|injected| self.world.is_affected_by(&injected.fault))
    }

    /// Returns whether the open fault at `index` can end at `to`, before its maximum duration.
    pub fn can_end(&self, index: usize, to: Time) -> bool {
        self.open_fault(index).is_some_and(|injected| {
            let duration = |end: Time| injected.fault.duration().saturating_sub(end.since(to));
            let end = self.world.fault_end_time(injected.at, &injected.fault);
            end.is_some_and(|end| to < end && !duration(end).is_zero())
        })
    }

    /// Ends the open fault at `index` at time `to`.
    pub fn end_fault(&mut self, index: usize, to: Time) {
        if let Some(injected) = self.open_fault(index) {
            let duration = self.world.set_fault_end(injected.at, &injected.fault, to);
            self.faults[index] = Some(InjectedFault {
                fault: injected.fault.with_amount(duration),
                is_open: false,
                ..injected
            });
        }
    }

    /// Ends the faults that reach their maximum duration at `now`.
    pub fn end_faults_at_max_duration(&mut self, now: Time) {
        for index in 0..self.faults.len() {
            let has_ended = |injected: InjectedFault| {
                self.world.fault_end_time(injected.at, &injected.fault) == Some(now)
            };
            if self.open_fault(index).is_some_and(has_ended) {
                self.end_fault(index, now);
            }
        }
    }

    /// Ends every fault whose end time is not chosen yet, as early as possible. This does not
    /// change the events so far.
    pub fn close_open_faults(&mut self) {
        let now = self.world.now();
        while self.world.next_event_time() == Some(now) && self.step() {}
        let next = self.world.next_event_time();
        for index in 0..self.faults.len() {
            let Some(injected) = self.open_fault(index) else {
                continue;
            };
            let end = self.world.fault_end_time(injected.at, &injected.fault);
            match (next, end) {
                (Some(next), Some(_)) if self.can_end(index, next) => self.end_fault(index, next),
                _ => self.faults[index] = Some(InjectedFault { is_open: false, ..injected }),
            }
        }
    }

    fn open_fault(&self, index: usize) -> Option<InjectedFault> {
        self.faults.get(index).copied().flatten().filter(|injected| injected.is_open)
    }
}
