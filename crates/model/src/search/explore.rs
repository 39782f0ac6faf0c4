//! Explores every combination of faults, in order of increasing fault count.

use super::bounds::Bounds;
use super::branch::Branch;
use super::injected::ScheduleSize;
use super::result::{SearchProgress, SearchResult};
use super::space::SearchSpace;
use crate::fault::{Fault, FaultList};
use crate::monitor::MonitorStatus;
use crate::outcome::Outcome;
use crate::setup::{Setup, SetupError};
use crate::time::Time;
use crate::world::{InjectionEffect, InjectionPoint};

/// An entry on the depth-first search stack: a run from which other runs branch off.
#[derive(Debug)]
struct StackFrame {
    /// The run. It is stopped at `point`, or between two injection points if `point` is `None`.
    branch: Branch,
    point: Option<InjectionPoint>,
    /// The next choice to explore at this point. The choices are, in order: start each candidate
    /// fault, end each open fault, and continue unchanged.
    cursor: usize,
    /// The number of injection points passed so far.
    points_passed: u64,
    /// For each candidate fault, the number of start times that were skipped because starting the
    /// fault at the next point has the same effect.
    deferred: Vec<u64>,
}

impl StackFrame {
    /// Returns a copy that continues from the same point. `deferred` is copied only if the branch
    /// has fewer than `max_faults` faults.
    fn fork(&self, max_faults: usize) -> StackFrame {
        let can_begin = self.branch.fault_count() < max_faults;
        StackFrame {
            branch: self.branch.clone(),
            point: self.point,
            cursor: self.cursor,
            points_passed: 0,
            deferred: if can_begin { self.deferred.clone() } else { Vec::new() },
        }
    }
}

/// A search over fault schedules. [`finish`](Self::finish) runs it to completion, and
/// [`advance`](Self::advance) runs it incrementally.
#[derive(Debug)]
pub struct Search {
    space: SearchSpace,
    /// The bounds, restricted to the faults that can be added to this run.
    bounds: Bounds,
    /// Every fault that the search can inject.
    candidates: Vec<Fault>,
    /// The number of added faults in the schedules currently being explored.
    level: usize,
    /// The path from the run without added faults to the run being explored.
    stack: Vec<StackFrame>,
    /// The number of injection points in the run without added faults.
    point_count: u64,
    runs: u64,
    states: u64,
    /// The number of cloned runs.
    copies: u64,
    best: Option<(ScheduleSize, Setup)>,
    is_finished: bool,
    /// The maximum number of states to visit.
    budget: u64,
    /// Whether any fault schedule could not be checked completely.
    has_undecided: bool,
}

impl Setup {
    /// Prepares a search that adds faults within `bounds` to the setup's own.
    ///
    /// ```
    /// use locksim_model::search::{Bounds, SearchAnswer};
    /// use locksim_model::{Duration, Property, Service, ServiceKind, Setup};
    ///
    /// let redis = Setup::new(Service::new(ServiceKind::Redis, Duration::from_secs(5)));
    /// let result = redis.search(Bounds::new(Property::LostUpdate))?.finish();
    /// assert_eq!(result.answer(), SearchAnswer::Yes);
    /// # Ok::<(), locksim_model::SetupError>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if the setup is [invalid](Self::validate).
    pub fn search(&self, bounds: Bounds) -> Result<Search, SetupError> {
        self.validate().map(|()| Search::from_space(SearchSpace::new(*self, bounds)))
    }
}

impl Search {
    /// The default limit on the number of states that a search visits.
    pub const DEFAULT_BUDGET: u64 = 100_000_000;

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

    /// Returns the search with its limit on visited states set to `budget`. A search that reaches
    /// the limit is incomplete.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Search {
        Search { budget, ..self }
    }

    /// Returns the [effective bounds](SearchSpace::bounds).
    pub fn bounds(&self) -> Bounds {
        self.bounds
    }

    /// Continues the search for about `steps` simulation steps. Cloning a run counts as one step.
    /// Returns whether the search has more work to do.
    pub fn advance(&mut self, steps: u64) -> bool {
        let until = (self.states + self.copies).saturating_add(steps);
        while !self.is_finished && self.states + self.copies < until {
            self.explore_next();
            if self.states >= self.budget {
                self.is_finished = true;
                self.has_undecided = true;
            }
        }
        !self.is_finished
    }

    /// Runs the search to completion.
    pub fn finish(mut self) -> SearchResult {
        while self.advance(u64::MAX) {}
        self.result()
    }

    /// Returns the progress of the search.
    pub fn progress(&self) -> SearchProgress {
        let explored = match self.stack.first() {
            Some(root) if self.level > 0 => {
                let choices = (self.candidates.len() + 1) as f64;
                let passed = root.points_passed as f64 + (root.cursor as f64 / choices).min(1.0);
                (passed / self.point_count.max(1) as f64).min(1.0)
            }
            _ => 0.0,
        };
        let fraction = if self.is_finished { 1.0 } else { explored };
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

    /// Advances the current run by one step, or explores its next choice.
    fn explore_next(&mut self) {
        let Some(frame) = self.stack.last_mut() else {
            self.next_level();
            return;
        };
        let Some(point) = frame.point else {
            self.step();
            return;
        };
        let choice = frame.cursor;
        frame.cursor += 1;
        match (self.candidates.get(choice).copied(), point) {
            (Some(fault), _) => self.try_begin_fault(fault, point),
            (None, InjectionPoint::Step(at)) if choice - self.candidates.len() < self.level => {
                self.try_end_fault(choice - self.candidates.len(), at);
            }
            (None, _) => self.pass_point(point),
        }
    }

    fn try_begin_fault(&mut self, fault: Fault, point: InjectionPoint) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if frame.branch.fault_count() == self.level {
            frame.cursor = self.candidates.len();
            return;
        }
        let choice = frame.cursor - 1;
        let symmetry_weight = frame.branch.symmetry_weight(&fault);
        match frame.branch.injection_effect(&fault, point) {
            InjectionEffect::Distinct if symmetry_weight > 0 => {
                let equivalent_starts = 1 + std::mem::take(&mut frame.deferred[choice]);
                let mut child = frame.fork(self.level - 1);
                child.branch.begin_fault(fault, point);
                child.branch.weight *= equivalent_starts;
                self.enter(child);
            }
            // The same fault on an interchangeable server already covers this start time and the
            // deferred start times.
            InjectionEffect::Distinct => frame.deferred[choice] = 0,
            InjectionEffect::SameAsNext => frame.deferred[choice] += 1,
            InjectionEffect::SameAsPrevious => self.runs += frame.branch.weight * symmetry_weight,
            InjectionEffect::Impossible => {}
        }
    }

    fn try_end_fault(&mut self, index: usize, to: Time) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if !frame.branch.can_end(index, to) {
            return;
        }
        if frame.branch.has_effect(index) {
            let mut child = frame.fork(self.level);
            child.branch.end_fault(index, to);
            self.enter(child);
        } else {
            self.runs += frame.branch.weight;
        }
    }

    /// Continues past `point` without starting a fault. Only faults that have reached their maximum
    /// duration end here.
    fn pass_point(&mut self, point: InjectionPoint) {
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        if let InjectionPoint::Step(at) = point {
            frame.branch.end_faults_at_max_duration(at);
        }
        if frame.branch.fault_count() < self.level {
            frame.branch.pass_point(point);
        }
        frame.point = None;
        frame.cursor = 0;
        frame.points_passed += 1;
    }

    /// Pushes a run onto the stack, unless it cannot improve on the best counterexample. A run with
    /// no choices left continues without branching.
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

    /// Returns whether the faults of `branch` already last longer than those of the best
    /// counterexample.
    fn exceeds_best(&self, branch: &Branch) -> bool {
        self.best.as_ref().is_some_and(|(best, _)| branch.duration() > best.duration)
    }

    fn step(&mut self) {
        // Faults that are still active have grown longer since the frame was pushed, so check
        // again.
        if self.stack.last().is_some_and(|frame| self.exceeds_best(&frame.branch)) {
            if let Some(frame) = self.stack.pop() {
                self.runs += frame.branch.weight;
            }
            return;
        }
        let Some(frame) = self.stack.last_mut() else {
            return;
        };
        let is_running = frame.branch.step();
        self.states += 1;
        let status = match frame.branch.status() {
            MonitorStatus::Undecided if !is_running => frame.branch.final_status(),
            status => status,
        };
        match status {
            MonitorStatus::Undecided if is_running => {
                // The run without added faults also stops at every injection point, in order to
                // count them.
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

    /// Records the result of a run that has been popped from the stack.
    fn leave(&mut self, mut frame: StackFrame, status: MonitorStatus) {
        self.has_undecided |= status == MonitorStatus::Undecided
            || frame.branch.has_skipped_steps() && self.space.requested_faults() > 0;
        let missing = self.level - frame.branch.fault_count();
        if missing == 1 {
            // Count the deferred start times too: the run ended before those faults could have any
            // effect.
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

    /// Records a run that violates the property, if it is the smallest counterexample so far.
    fn record_counterexample(&mut self, branch: &Branch) {
        let size = branch.size();
        if self.best.as_ref().is_none_or(|(best, _)| size < *best) {
            let base = self.space.base();
            // List the added faults first, so that they precede the setup's faults that start at
            // the same time.
            let Some(faults) = FaultList::of(branch.faults().chain(base.faults.iter().copied()))
            else {
                return;
            };
            let setup = base.with_faults(faults);
            // A replay may skip different polling steps than the search did, so check that it
            // reproduces the violation.
            if !branch.has_skipped_steps() || self.bounds.property.occurred_in(&Outcome::of(&setup))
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
    use crate::service::Redlock;
    use crate::{Duration, FaultKind, Property, Service, ServiceKind, StorageCheck};

    /// Runs the search without symmetry reduction, and returns the number of fault schedules
    /// checked.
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
    fn symmetry_reduction_preserves_schedule_count() {
        let Service::Redlock(redlock) = Service::new(ServiceKind::Redlock, Duration::from_secs(1))
        else {
            panic!("expected a Redlock service");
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
            let reduced = setup.search(bounds).expect("setup is valid").finish().runs;
            assert_eq!(
                reduced,
                count_without_symmetry(setup.search(bounds).expect("setup is valid")),
                "{bounds:?}"
            );
        }
    }
}
