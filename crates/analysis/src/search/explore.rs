//! Tries every combination of faults, the fewest first.

use locksim_model::{Fault, FaultList, InjectionPoint, Onset, Outcome, Status, Time};
use locksim_params::{Bounds, Params};

use super::branch::Branch;
use super::findings::{Findings, SearchProgress};
use super::injected::Size;
use super::scope::Scope;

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

/// A search over schedules, which can be interrupted at any time.
#[derive(Debug)]
pub struct Search {
    scope: Scope,
    /// How many faults were to be added at the most, whether there is room for them or not.
    asked: u8,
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
    best: Option<(Size, Params)>,
    is_over: bool,
    /// How many steps it may take.
    budget: u64,
    /// Whether a schedule was left undecided.
    has_gaps: bool,
}

impl Search {
    /// How many states a search visits at the most, unless it gets another budget.
    pub const BUDGET: u64 = 100_000_000;

    /// A search in the runs of a link that has not begun.
    pub fn new(params: &Params, bounds: Bounds) -> Search {
        let scope = Scope::new(params, bounds);
        let mut search = Search {
            scope,
            asked: bounds.max_faults,
            candidates: scope.faults(),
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

    /// The same search with another budget of states.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Search {
        Search { budget, ..self }
    }

    /// What it looks for, and how far that can go in these runs.
    pub fn bounds(&self) -> Bounds {
        self.scope.bounds()
    }

    /// Goes on for about `steps` steps of runs. To copy a run counts as a step. Returns whether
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

    /// Goes on to the end.
    pub fn finish(mut self) -> Findings {
        while self.advance(u64::MAX / 2) {}
        self.findings()
    }

    /// How far it has come.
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

    /// What has come of it so far.
    pub fn findings(&self) -> Findings {
        let counterexample = self.best.as_ref().map(|(_, params)| *params);
        Findings {
            runs: self.runs,
            states: self.states,
            counterexample,
            asked: self.asked,
            is_complete: self.is_over && !self.has_gaps,
        }
    }

    fn start(&mut self) {
        let branch = Branch::new(*self.scope.base(), self.bounds().property);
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
        self.best.as_ref().is_some_and(|(best, _)| branch.length() > best.length)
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
        self.has_gaps |= status == Status::Open || frame.branch.has_gaps() && self.asked > 0;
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
            let base = self.scope.base();

            // Of the faults that begin in the same microsecond, those that were added come first.
            let Some(faults) = FaultList::of(branch.faults().chain(base.faults.iter().copied()))
            else {
                return;
            };
            let params = Params { faults, ..*base };
            // Its link may leave out other steps than the search did.
            let replays = |given: Params| self.bounds().property.is_in(&Outcome::of(given.setup()));
            if !branch.has_gaps() || params.checked().is_some_and(replays) {
                self.best = Some((size, params));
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
    use locksim_params::Query;

    use super::*;

    fn begun(link: &str, bounds: &str) -> Search {
        let bounds = Bounds::read(bounds).expect("these are bounds");
        Search::new(&Query::parse(link).0.params.settled(), bounds)
    }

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
        let redlock = "service=redlock&scenario=custom&nodes=3&lease=1&storage=conditional";
        for bounds in ["overwritten:1:cut", "overwritten:1:pause.jump.restart", "late:1"] {
            let alike = begun(redlock, bounds).finish().runs;
            assert_eq!(alike, one_by_one(begun(redlock, bounds)), "{bounds}");
        }
    }
}
