//! A model of the search's fault schedules for the stateright model checker.
//!
//! This model decides for itself when faults can start and end, and prunes nothing. It shares
//! everything else with the search: the set of faults, their maximum durations, their effect on a
//! running simulation, and the outcome tracker. A bug in that shared code would go unnoticed here,
//! so `brute_force.rs` simulates each list of faults from the beginning instead.

use locksim_model::engine::{OutcomeTracker, World};
use locksim_model::search::Bounds;
use locksim_model::{ClientId, Duration, Fault, FaultKind, Outcome, Property, Setup, Time};
use locksim_params::Resolved;
use stateright::{Checker, HasDiscoveries, Model};

/// Queries and bounds without a violation, so that both the search and the model checker must
/// explore every schedule.
pub const SAFE_CASES: [(&str, &str); 2] = [
    ("storage=fencing", "overwritten:1:pause.delay.crash"),
    ("service=redis&storage=conditional", "overwritten:1:pause.delay.crash"),
];

/// Queries and bounds that have a violation.
pub const VIOLATING_CASES: [(&str, &str); 2] = [
    ("", "overwritten:1:pause.delay.crash"),
    ("storage=fencing", "lost-update:1:pause.delay.crash"),
];

/// The number of states after which the model checker gives up, which takes about a minute.
const MAX_STATES: usize = 2_000_000;

/// The model of all runs that add faults to a base setup.
pub struct ScheduleModel {
    base: Setup,
    bounds: Bounds,
    faults: Vec<Fault>,
}

/// The state of a partial run.
#[derive(Clone, Debug, PartialEq, Hash)]
pub struct State {
    world: World,
    tracker: OutcomeTracker,
    /// The number of faults that have started.
    started: usize,
    /// The faults that are still active. The end times of the other faults no longer matter.
    open: Vec<OpenFault>,
    /// The current injection point, if faults can start or end here.
    point: Option<InjectionPoint>,
    /// The writes that clients have been about to send so far, as `(client, write number)` pairs.
    at_write: Vec<(ClientId, u64)>,
    /// The index of the next action to consider. Earlier actions at this injection point have been
    /// taken or skipped.
    next_action: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
enum InjectionPoint {
    Step(Time),
    Write(ClientId),
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
struct OpenFault {
    at: Time,
    fault: Fault,
}

/// A transition of the model.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Action {
    /// Executes the next event.
    Step,
    /// Starts the fault at this index of `ScheduleModel::faults`.
    Start(usize),
    /// Ends the fault at this index of `State::open`.
    End(usize),
}

/// The result of model checking.
pub struct CheckResult {
    /// Whether any run has a violation.
    pub has_violation: bool,
    /// The number of states visited.
    pub states: usize,
    /// The number of distinct states visited.
    #[allow(dead_code, reason = "unused in the benchmark")]
    pub unique: usize,
}

impl ScheduleModel {
    /// Creates the model of all runs with at most `bounds.max_faults` added faults.
    pub fn new(run: &Resolved, bounds: Bounds) -> ScheduleModel {
        ScheduleModel { base: *run.setup(), bounds, faults: run.search_space(bounds).faults() }
    }

    /// Checks the model depth-first on one thread, and stops at the first violation. Returns `None` if
    /// there is none among the first [`MAX_STATES`], and others remain.
    pub fn check(self) -> Option<CheckResult> {
        let checker = self.checker().threads(1).finish_when(HasDiscoveries::AnyFailures);
        let checker = checker.target_state_count(MAX_STATES).spawn_dfs().join();
        let result = CheckResult {
            has_violation: checker.discovery(NO_VIOLATION).is_some(),
            states: checker.state_count(),
            unique: checker.unique_state_count(),
        };
        if result.has_violation || result.states < MAX_STATES { Some(result) } else { None }
    }

    fn is_safe(&self, state: &State) -> bool {
        if state.world.next_event_time().is_some() {
            // A run can be classified as stuck only after it has ended.
            return self.bounds.property == Property::Stuck
                || !self.bounds.property.occurred_in(state.tracker.partial_outcome());
        }
        let end = state.world.run_end();
        let outcome: Outcome = state.tracker.clone().finish(end);
        !self.bounds.property.occurred_in(&outcome)
    }
}

const NO_VIOLATION: &str = "no violation";

impl Model for ScheduleModel {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let world = World::new(&self.base);
        let point = world.next_event_time().map(InjectionPoint::Step);
        let tracker = OutcomeTracker::default();
        let (started, open, at_write, next_action) = (0, Vec::new(), Vec::new(), 0);
        vec![State { world, tracker, started, open, point, at_write, next_action }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        if state.world.next_event_time().is_none() {
            return;
        }
        actions.push(Action::Step);
        let Some(point) = state.point else {
            return;
        };
        if state.started < usize::from(self.bounds.max_faults) {
            let can_start = |&index: &usize| state.can_start(self.faults[index], point);
            actions.extend(
                (state.next_action..self.faults.len()).filter(can_start).map(Action::Start),
            );
        }
        if let InjectionPoint::Step(at) = point {
            let first = state.next_action.saturating_sub(self.faults.len());
            let can_end = |&index: &usize| state.can_end(index, at);
            actions.extend((first..state.open.len()).filter(can_end).map(Action::End));
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut state = state.clone();
        match (action, state.point) {
            (Action::Step, point) => state.step(point),
            (Action::Start(index), Some(point)) => {
                state.start(self.faults[index], point);
                state.next_action = index + 1;
            }
            (Action::End(index), Some(InjectionPoint::Step(at))) => {
                state.end(index, at);
                // Removing the fault has shifted each later fault down by one index.
                state.next_action = self.faults.len() + index;
            }
            (Action::Start(_) | Action::End(_), _) => return None,
        }
        Some(state)
    }

    fn properties(&self) -> Vec<stateright::Property<Self>> {
        vec![stateright::Property::always(NO_VIOLATION, ScheduleModel::is_safe)]
    }
}

impl State {
    fn can_start(&self, fault: Fault, point: InjectionPoint) -> bool {
        let is_open = |open: &OpenFault| open.fault == fault;
        let stopped = fault
            .target
            .client()
            .filter(|_| matches!(fault.kind, FaultKind::Pause | FaultKind::Crash));
        let is_allowed = match point {
            InjectionPoint::Write(writer) => {
                let is_first = self.at_write.iter().filter(|(id, _)| *id == writer).count() == 1;
                stopped == Some(writer) && is_first || fault.target.writer() == Some(writer)
            }
            InjectionPoint::Step(_) => {
                fault.target.writer().is_none() && !stopped.is_some_and(|it| self.world.is_done(it))
            }
        };
        is_allowed && !self.open.iter().any(is_open)
    }

    fn start(&mut self, fault: Fault, point: InjectionPoint) {
        let at = match point {
            InjectionPoint::Step(at) => at,
            InjectionPoint::Write(_) => self.world.now(),
        };
        self.world.inject(at, fault, &mut self.tracker);
        self.started += 1;
        if fault.has_variable_duration() {
            self.open.push(OpenFault { at, fault });
        } else {
            let end = self.world.fault_end_time(at, &fault).unwrap_or(at);
            self.world.set_fault_end(at, &fault, end);
        }
    }

    fn can_end(&self, index: usize, to: Time) -> bool {
        let OpenFault { at, fault } = self.open[index];
        let duration = |end: Time| fault.duration().saturating_sub(end.since(to));
        let end = self.world.fault_end_time(at, &fault);
        end.is_some_and(|end| to < end && duration(end) > Duration::ZERO)
    }

    fn end(&mut self, index: usize, to: Time) {
        let OpenFault { at, fault } = self.open.remove(index);
        self.world.set_fault_end(at, &fault, to);
    }

    fn step(&mut self, point: Option<InjectionPoint>) {
        if let Some(InjectionPoint::Step(now)) = point {
            // End each fault that has reached its maximum duration.
            for index in (0..self.open.len()).rev() {
                let OpenFault { at, fault } = self.open[index];
                if self.world.fault_end_time(at, &fault) == Some(now) {
                    self.end(index, now);
                }
            }
        }
        let _ = self.world.step(&mut self.tracker);
        self.next_action = 0;
        let writer = self.world.pending_writes().find(|id| !self.at_write.contains(id));
        self.at_write.extend(writer);
        let next = self.world.next_event_time().filter(|at| *at > self.world.now());
        self.point =
            writer.map(|(id, _)| InjectionPoint::Write(id)).or(next.map(InjectionPoint::Step));
    }
}
