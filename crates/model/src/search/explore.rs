//! Tries every combination of faults, the fewest first.

use super::bounds::Bounds;
use super::branch::Branch;
use super::injected::Size;
use super::result::{SearchProgress, SearchResult};
use super::space::SearchSpace;
use crate::fault::{Fault, FaultList};
use crate::monitor::Status;
use crate::outcome::Outcome;
use crate::setup::Setup;
use crate::time::Time;
use crate::world::{InjectionPoint, Onset};

/// A run from which others branch off.
#[derive(Debug)]
struct StackFrame {
    /// The run as it stands at a place, or, if there is none, between two of them.
    branch: Branch,
    here: Option<InjectionPoint>,
    /// Which of the ways to go on from here comes next: first the faults that can begin, then those
    /// that can end, and the last is to go on without.
    cursor: usize,
    /// How many places it has passed.
    passed: u64,
    /// For each fault that can begin, at how many of the last places it would have had the same
    /// effect as at the next one.
    waiting: Vec<u64>,
}

impl StackFrame {
    /// Another run that goes on from the same place. It needs `waiting` only if it has fewer than
    /// `most` faults.
    fn fork(&self, most: usize) -> StackFrame {
        let can_begin = self.branch.begun() < most;
        StackFrame {
            branch: self.branch.clone(),
            here: self.here,
            cursor: self.cursor,
            passed: 0,
            waiting: if can_begin { self.waiting.clone() } else { Vec::new() },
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
    places: u64,
    runs: u64,
    states: u64,
    /// How many runs were copied.
    copies: u64,
    best: Option<(Size, Setup)>,
    is_over: bool,
    /// How many steps it may take.
    budget: u64,
    /// Whether a schedule was left undecided.
    has_gaps: bool,
}

impl Search {
    /// How many states a search visits at the most, unless it gets another budget.
    pub const BUDGET: u64 = 100_000_000;

    /// Prepares a search that adds faults within `bounds` to those of `setup`.
    pub fn new(setup: Setup, bounds: Bounds) -> Search {
        Search::within(SearchSpace::new(setup, bounds))
    }

    /// Prepares a search of `space`.
    pub fn within(space: SearchSpace) -> Search {
        let mut search = Search {
            space,
            bounds: space.bounds(),
            candidates: space.faults(),
            level: 0,
            stack: Vec::new(),
            places: 0,
            runs: 0,
            states: 0,
            copies: 0,
            best: None,
            is_over: false,
            budget: Search::BUDGET,
            has_gaps: false,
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
        while !self.is_over && self.states + self.copies < until {
            self.turn();
            if self.states >= self.budget {
                (self.is_over, self.has_gaps) = (true, true);
            }
        }
        !self.is_over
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
                let passed = trunk.passed as f64 + (trunk.cursor as f64 / ways).min(1.0);
                (passed / self.places.max(1) as f64).min(1.0)
            }
            _ => 0.0,
        };
        let part = if self.is_over { 1.0 } else { part };
        SearchProgress { faults: self.level as u8, part, runs: self.runs }
    }

    /// Returns the result so far.
    pub fn result(&self) -> SearchResult {
        let counterexample = self.best.as_ref().map(|(_, setup)| *setup);
        SearchResult {
            runs: self.runs,
            states: self.states,
            counterexample,
            requested_faults: self.space.requested_faults(),
            is_complete: self.is_over && !self.has_gaps,
        }
    }

    fn start(&mut self) {
        let branch = Branch::new(&self.space, self.bounds().property);
        let here = Some(branch.first_place());
        let waiting = vec![0; self.candidates.len()];
        self.stack.push(StackFrame { branch, here, cursor: 0, passed: 0, waiting });
    }

    /// Takes a step of the run that is being tried, or another way on from it.
    fn turn(&mut self) {
        let Some(frame) = self.stack.last_mut() else {
            self.next_level();
            return;
        };
        let Some(here) = frame.here else {
            self.step();
            return;
        };
        let way = frame.cursor;
        frame.cursor += 1;
        match (self.candidates.get(way).copied(), here) {
            (Some(fault), _) => self.try_to_begin(fault, here),
            (None, InjectionPoint::Step(at)) if way - self.candidates.len() < self.level => {
                self.try_to_end(way - self.candidates.len(), at);
            }
            (None, _) => self.go_on(here),
        }
    }

    fn try_to_begin(&mut self, fault: Fault, here: InjectionPoint) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if frame.branch.begun() == self.level {
            frame.cursor = self.candidates.len();
            return;
        }
        let way = frame.cursor - 1;
        let alike = frame.branch.stands_for(&fault);
        match frame.branch.onset(&fault, here) {
            Onset::Distinct if alike > 0 => {
                let as_many = 1 + std::mem::take(&mut frame.waiting[way]);
                let mut other = frame.fork(self.level - 1);
                other.branch.begin(fault, here);
                other.branch.weight *= as_many;
                self.enter(other);
            }
            // Another server stands for this one, and for what has waited here too.
            Onset::Distinct => frame.waiting[way] = 0,
            Onset::SameAsNext => frame.waiting[way] += 1,
            Onset::SameAsPrevious => self.runs += frame.branch.weight * alike,
            Onset::Impossible => {}
        }
    }

    fn try_to_end(&mut self, number: usize, to: Time) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if !frame.branch.can_end(number, to) {
            return;
        }
        if frame.branch.has_effect(number) {
            let mut other = frame.fork(self.level);
            other.branch.end(number, to);
            self.enter(other);
        } else {
            self.runs += frame.branch.weight;
        }
    }

    /// Goes on from a place where nothing else begins or ends. Only faults that have lasted as long
    /// as they can end here.
    fn go_on(&mut self, here: InjectionPoint) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if let InjectionPoint::Step(at) = here {
            frame.branch.end_longest(at);
        }
        if frame.branch.begun() < self.level {
            frame.branch.pass(here);
        }
        frame.here = None;
        frame.cursor = 0;
        frame.passed += 1;
    }

    /// Tries a run. One that has all its faults and knows when they end goes on in one way only.
    fn enter(&mut self, mut frame: StackFrame) {
        self.copies += 1;
        let branch = &frame.branch;
        if self.is_too_long(branch) {
            self.runs += branch.weight;
            return;
        }
        if branch.is_complete(self.level) {
            frame.here = None;
        }
        self.stack.push(frame);
    }

    /// Whether its faults are longer by now than those of a run that is known to go wrong.
    fn is_too_long(&self, branch: &Branch) -> bool {
        self.best.as_ref().is_some_and(|(best, _)| branch.duration() > best.duration)
    }

    fn step(&mut self) {
        // What goes on has become longer since it was entered.
        if self.stack.last().is_some_and(|frame| self.is_too_long(&frame.branch)) {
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
            Status::Open if !goes_on => frame.branch.final_status(),
            status => status,
        };
        match status {
            Status::Open if goes_on => {
                // The run without faults stops at all its places too, to count them.
                if self.level == 0 || !frame.branch.is_complete(self.level) {
                    frame.here = frame.branch.place();
                }
            }
            Status::Open | Status::Good | Status::Bad => {
                if let Some(frame) = self.stack.pop() {
                    self.leave(frame, status);
                }
            }
        }
    }

    /// Counts a run that is decided.
    fn leave(&mut self, mut frame: StackFrame, status: Status) {
        self.has_gaps |=
            status == Status::Open || frame.branch.has_gaps() && self.space.requested_faults() > 0;
        let missing = self.level - frame.branch.begun();
        if missing == 1 {
            // The faults that waited for a later place have had no effect.
            self.runs += frame.branch.weight * frame.waiting.iter().sum::<u64>();
        }
        if missing == 0 {
            self.runs += frame.branch.weight;
            if status == Status::Bad {
                frame.branch.settle();
                self.take(&frame.branch);
            }
        }
        if self.level == 0 {
            self.places = frame.passed;
        }
    }

    /// Takes note of a run that goes wrong.
    fn take(&mut self, branch: &Branch) {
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
            if !branch.has_gaps() || self.bounds.property.is_in(&Outcome::of(setup)) {
                self.best = Some((size, setup));
            }
        }
    }

    fn next_level(&mut self) {
        if self.best.is_some() || self.level == usize::from(self.bounds().max_faults) {
            self.is_over = true;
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
    use crate::{Check, Duration, FaultKind, Property, Redlock, Service, ServiceKind};

    /// How many schedules are decided if no server stands for another one.
    fn one_by_one(mut search: Search) -> u64 {
        while !search.is_over {
            for frame in &mut search.stack {
                frame.branch.tell_servers_apart();
            }
            search.turn();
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
        let setup = Setup { check: Check::Version, ..Setup::new(three_nodes) };
        let overwritten =
            |kinds| Bounds { kinds: FaultKinds::of(kinds), ..Bounds::new(Property::Overwritten) };
        for bounds in [
            overwritten(&[FaultKind::Partition]),
            overwritten(&[FaultKind::Pause, FaultKind::Jump, FaultKind::Restart]),
            Bounds::new(Property::LateWrite),
        ] {
            let alike = Search::new(setup, bounds).finish().runs;
            assert_eq!(alike, one_by_one(Search::new(setup, bounds)), "{bounds:?}");
        }
    }
}
