//! Tries every combination of faults, the fewest first.

use super::bounds::Bounds;
use super::branch::Branch;
use super::injected::ScheduleSize;
use super::result::{SearchProgress, SearchResult};
use super::space::SearchSpace;
use crate::fault::{Fault, FaultList};
use crate::monitor::MonitorStatus;
use crate::outcome::Outcome;
use crate::setup::Setup;
use crate::time::Time;
use crate::world::{InjectionEffect, InjectionPoint};

/// A run from which others branch off.
#[derive(Debug)]
struct StackFrame {
    /// The run as it stands at a place, or, if there is none, between two of them.
    branch: Branch,
    point: Option<InjectionPoint>,
    /// Which of the ways to go on from here comes next: first the faults that can begin, then those
    /// that can end, and the last is to go on without.
    cursor: usize,
    /// How many places it has passed.
    points_passed: u64,
    /// For each fault that can begin, at how many of the last places it would have had the same
    /// effect as at the next one.
    deferred: Vec<u64>,
}

impl StackFrame {
    /// Another run that goes on from the same place. It needs `waiting` only if it has fewer than
    /// `most` faults.
    fn fork(&self, most: usize) -> StackFrame {
        let can_begin = self.branch.fault_count() < most;
        StackFrame {
            branch: self.branch.clone(),
            point: self.point,
            cursor: self.cursor,
            points_passed: 0,
            deferred: if can_begin { self.deferred.clone() } else { Vec::new() },
        }
    }
}

/// A search over fault schedules. [`finish`](Self::finish) runs it to its end, and
/// [`advance`](Self::advance) runs it in slices.
#[derive(Debug)]
pub struct Search {
    space: SearchSpace,
    /// The effective bounds of the space.
    bounds: Bounds,
    /// All that can begin.
    candidates: Vec<Fault>,
    /// How many added faults the schedules have that it tries now.
    level: usize,
    /// From the run without faults to the one that is being tried.
    stack: Vec<StackFrame>,
    /// How many places the run without faults has.
    point_count: u64,
    runs: u64,
    states: u64,
    /// How many runs were copied.
    copies: u64,
    best: Option<(ScheduleSize, Setup)>,
    is_finished: bool,
    /// How many steps it may take.
    budget: u64,
    /// Whether a schedule was left undecided.
    has_undecided: bool,
}

impl Search {
    /// How many states a search visits at the most, unless it gets another budget.
    pub const DEFAULT_BUDGET: u64 = 100_000_000;

    /// Prepares a search that adds faults within `bounds` to those of `setup`.
    pub fn new(setup: Setup, bounds: Bounds) -> Search {
        Search::from_space(SearchSpace::new(setup, bounds))
    }

    /// Prepares a search of `space`.
    pub fn from_space(space: SearchSpace) -> Search {
        let mut search = Search {
            space,
            bounds: space.bounds(),
            candidates: space.faults(),
            level: 0,
            stack: Vec::new(),
            point_count: 0,
            runs: 0,
            states: 0,
            copies: 0,
            best: None,
            is_finished: false,
            budget: Search::DEFAULT_BUDGET,
            has_undecided: false,
        };
        search.start();
        search
    }

    /// Returns the search with another limit on the states that it visits. A search that reaches
    /// the limit is incomplete.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Search {
        Search { budget, ..self }
    }

    /// Returns the [effective bounds](SearchSpace::bounds).
    pub fn bounds(&self) -> Bounds {
        self.bounds
    }

    /// Continues for about `steps` simulation steps; cloning a run counts as one. Returns whether
    /// there is more to try.
    pub fn advance(&mut self, steps: u64) -> bool {
        let until = self.states + self.copies + steps;
        while !self.is_finished && self.states + self.copies < until {
            self.explore_next();
            if self.states >= self.budget {
                (self.is_finished, self.has_undecided) = (true, true);
            }
        }
        !self.is_finished
    }

    /// Runs the search to its end.
    pub fn finish(mut self) -> SearchResult {
        while self.advance(u64::MAX / 2) {}
        self.result()
    }

    /// Returns how far the search has come.
    pub fn progress(&self) -> SearchProgress {
        let part = match self.stack.first() {
            Some(trunk) if self.level > 0 => {
                let ways = (self.candidates.len() + 1) as f64;
                let passed = trunk.points_passed as f64 + (trunk.cursor as f64 / ways).min(1.0);
                (passed / self.point_count.max(1) as f64).min(1.0)
            }
            _ => 0.0,
        };
        let fraction = if self.is_finished { 1.0 } else { part };
        SearchProgress { faults: self.level as u8, fraction, runs: self.runs }
    }

    /// Returns the result so far.
    pub fn result(&self) -> SearchResult {
        let counterexample = self.best.as_ref().map(|(_, setup)| *setup);
        SearchResult {
            runs: self.runs,
            states: self.states,
            counterexample,
            requested_faults: self.space.requested_faults(),
            is_complete: self.is_finished && !self.has_undecided,
        }
    }

    fn start(&mut self) {
        let branch = Branch::new(&self.space, self.bounds().property);
        let point = Some(branch.first_injection_point());
        let deferred = vec![0; self.candidates.len()];
        self.stack.push(StackFrame { branch, point, cursor: 0, points_passed: 0, deferred });
    }

    /// Takes a step of the run that is being tried, or another way on from it.
    fn explore_next(&mut self) {
        let Some(frame) = self.stack.last_mut() else {
            self.next_level();
            return;
        };
        let Some(here) = frame.point else {
            self.step();
            return;
        };
        let way = frame.cursor;
        frame.cursor += 1;
        match (self.candidates.get(way).copied(), here) {
            (Some(fault), _) => self.try_begin_fault(fault, here),
            (None, InjectionPoint::Step(at)) if way - self.candidates.len() < self.level => {
                self.try_end_fault(way - self.candidates.len(), at);
            }
            (None, _) => self.pass_point(here),
        }
    }

    fn try_begin_fault(&mut self, fault: Fault, here: InjectionPoint) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if frame.branch.fault_count() == self.level {
            frame.cursor = self.candidates.len();
            return;
        }
        let way = frame.cursor - 1;
        let alike = frame.branch.symmetry_weight(&fault);
        match frame.branch.injection_effect(&fault, here) {
            InjectionEffect::Distinct if alike > 0 => {
                let as_many = 1 + std::mem::take(&mut frame.deferred[way]);
                let mut other = frame.fork(self.level - 1);
                other.branch.begin_fault(fault, here);
                other.branch.weight *= as_many;
                self.enter(other);
            }
            // Another server stands for this one, and for what has waited here too.
            InjectionEffect::Distinct => frame.deferred[way] = 0,
            InjectionEffect::SameAsNext => frame.deferred[way] += 1,
            InjectionEffect::SameAsPrevious => self.runs += frame.branch.weight * alike,
            InjectionEffect::Impossible => {}
        }
    }

    fn try_end_fault(&mut self, number: usize, to: Time) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if !frame.branch.can_end(number, to) {
            return;
        }
        if frame.branch.has_effect(number) {
            let mut other = frame.fork(self.level);
            other.branch.end_fault(number, to);
            self.enter(other);
        } else {
            self.runs += frame.branch.weight;
        }
    }

    /// Goes on from a place where nothing else begins or ends. Only faults that have lasted as long
    /// as they can end here.
    fn pass_point(&mut self, here: InjectionPoint) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if let InjectionPoint::Step(at) = here {
            frame.branch.end_faults_at_max_duration(at);
        }
        if frame.branch.fault_count() < self.level {
            frame.branch.pass_point(here);
        }
        frame.point = None;
        frame.cursor = 0;
        frame.points_passed += 1;
    }

    /// Tries a run. One that has all its faults and knows when they end goes on in one way only.
    fn enter(&mut self, mut frame: StackFrame) {
        self.copies += 1;
        let branch = &frame.branch;
        if self.exceeds_best(branch) {
            self.runs += branch.weight;
            return;
        }
        if branch.is_complete(self.level) {
            frame.point = None;
        }
        self.stack.push(frame);
    }

    /// Whether its faults are longer by now than those of a run that is known to go wrong.
    fn exceeds_best(&self, branch: &Branch) -> bool {
        self.best.as_ref().is_some_and(|(best, _)| branch.duration() > best.duration)
    }

    fn step(&mut self) {
        // What goes on has become longer since it was entered.
        if self.stack.last().is_some_and(|frame| self.exceeds_best(&frame.branch)) {
            if let Some(frame) = self.stack.pop() {
                self.runs += frame.branch.weight;
            }
            return;
        }
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        let goes_on = frame.branch.step();
        self.states += 1;
        let status = match frame.branch.status() {
            MonitorStatus::Undecided if !goes_on => frame.branch.final_status(),
            status => status,
        };
        match status {
            MonitorStatus::Undecided if goes_on => {
                // The run without faults stops at all its places too, to count them.
                if self.level == 0 || !frame.branch.is_complete(self.level) {
                    frame.point = frame.branch.injection_point();
                }
            }
            MonitorStatus::Undecided | MonitorStatus::Satisfied | MonitorStatus::Violated => {
                if let Some(frame) = self.stack.pop() {
                    self.leave(frame, status);
                }
            }
        }
    }

    /// Counts a run that is decided.
    fn leave(&mut self, mut frame: StackFrame, status: MonitorStatus) {
        self.has_undecided |= status == MonitorStatus::Undecided
            || frame.branch.has_skipped_steps() && self.space.requested_faults() > 0;
        let missing = self.level - frame.branch.fault_count();
        if missing == 1 {
            // The faults that waited for a later place have had no effect.
            self.runs += frame.branch.weight * frame.deferred.iter().sum::<u64>();
        }
        if missing == 0 {
            self.runs += frame.branch.weight;
            if status == MonitorStatus::Violated {
                frame.branch.close_open_faults();
                self.record_counterexample(&frame.branch);
            }
        }
        if self.level == 0 {
            self.point_count = frame.points_passed;
        }
    }

    /// Takes note of a run that goes wrong.
    fn record_counterexample(&mut self, branch: &Branch) {
        let size = branch.size();
        if self.best.as_ref().is_none_or(|(best, _)| size < *best) {
            let base = self.space.base();
            // Of the faults that begin in the same microsecond, those that were added come first.
            let Some(faults) = FaultList::of(branch.faults().chain(base.faults.iter().copied()))
            else {
                return;
            };
            let setup = base.with_faults(faults);
            // A replay may leave out other steps than the search did.
            if !branch.has_skipped_steps() || self.bounds.property.occurred_in(&Outcome::of(setup))
            {
                self.best = Some((size, setup));
            }
        }
    }

    fn next_level(&mut self) {
        if self.best.is_some() || self.level == usize::from(self.bounds().max_faults) {
            self.is_finished = true;
        } else {
            self.level += 1;
            self.start();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::FaultKinds;
    use crate::{Duration, FaultKind, Property, Redlock, Service, ServiceKind, StorageCheck};

    /// How many schedules are decided if no server stands for another one.
    fn count_without_symmetry(mut search: Search) -> u64 {
        while !search.is_finished {
            for frame in &mut search.stack {
                frame.branch.disable_symmetry();
            }
            search.explore_next();
        }
        search.runs
    }

    #[test]
    fn servers_that_are_alike_count_as_often_as_there_are_of_them() {
        let Service::Redlock(redlock) = Service::new(ServiceKind::Redlock, Duration::from_secs(1))
        else {
            panic!("the service is Redlock");
        };
        let three_nodes = Service::Redlock(Redlock { nodes: 3, ..redlock });
        let setup = Setup { check: StorageCheck::Conditional, ..Setup::new(three_nodes) };
        let overwritten =
            |kinds| Bounds { kinds: FaultKinds::of(kinds), ..Bounds::new(Property::Overwritten) };
        for bounds in [
            overwritten(&[FaultKind::Partition]),
            overwritten(&[FaultKind::Pause, FaultKind::ClockJump, FaultKind::Restart]),
            Bounds::new(Property::LateWrite),
        ] {
            let alike = Search::new(setup, bounds).finish().runs;
            assert_eq!(alike, count_without_symmetry(Search::new(setup, bounds)), "{bounds:?}");
        }
    }
}
