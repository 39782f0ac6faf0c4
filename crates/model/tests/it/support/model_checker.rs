//! The same schedules as a model for the model checker stateright.
//!
//! This file decides anew when faults can begin and end, without the shortcuts of the search. It
//! shares the rest with the search: which faults there are, how long they can be, what they do in a
//! running world, and the judge. A mistake in these would be in both and go unnoticed here.
//! `brute_force.rs` runs its faults from lists instead.

use locksim_model::search::Bounds;
use locksim_model::{
    ClientId, Duration, Fault, FaultKind, Outcome, OutcomeTracker, Property, Setup, Time, World,
};
use locksim_params::Resolved;
use stateright::{Checker, HasDiscoveries, Model};

/// Links and bounds with which nothing goes wrong, so that both have to search to the end.
pub const COMPARED: [(&str, &str); 2] = [
    ("storage=fencing", "overwritten:1:pause.delay.crash"),
    ("service=redis&storage=conditional", "overwritten:1:pause.delay.crash"),
];

/// Links and bounds with which something goes wrong.
pub const GOES_WRONG: [(&str, &str); 2] = [
    ("", "overwritten:1:pause.delay.crash"),
    ("storage=fencing", "lost-update:1:pause.delay.crash"),
];

/// All runs of a setup with some faults more.
pub struct Schedules {
    base: Setup,
    bounds: Bounds,
    faults: Vec<Fault>,
}

/// A run as it stands.
#[derive(Clone, Debug, PartialEq, Hash)]
pub struct State {
    world: World,
    judge: OutcomeTracker,
    /// How many faults have begun.
    begun: usize,
    /// The faults that have not ended yet. When the others ended makes no difference any more.
    open: Vec<Open>,
    /// The place in the run, if faults can begin or end there.
    place: Option<Place>,
    /// The clients that have come to their write.
    at_write: Vec<(ClientId, u32)>,
    /// How many of the possible actions at this place have been taken or left out.
    taken: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
enum Place {
    Step(Time),
    Write(ClientId),
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
struct Open {
    at: Time,
    fault: Fault,
}

/// What can be done next.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Action {
    /// The next event happens.
    GoOn,
    /// The fault with this place in `Schedules::faults` begins.
    Begin(usize),
    /// The fault with this place in `State::open` ends.
    End(usize),
}

/// What the model checker says.
pub struct Checked {
    /// Whether there is a run that goes wrong.
    pub goes_wrong: bool,
    /// How many states it has looked at.
    pub states: usize,
    /// How many of these are different.
    #[allow(dead_code, reason = "the benchmark has no use for it")]
    pub unique: usize,
}

impl Schedules {
    /// The runs with at most so many faults as the bounds say.
    pub fn new(run: &Resolved, bounds: Bounds) -> Schedules {
        Schedules { base: *run.setup(), bounds, faults: run.search_space(bounds).faults() }
    }

    /// Has all of them checked by one thread, depth first, until one is found that goes wrong.
    pub fn check(self) -> Checked {
        let checker = self.checker().threads(1).finish_when(HasDiscoveries::AnyFailures);
        let checker = checker.spawn_dfs().join();
        Checked {
            goes_wrong: checker.discovery(GOOD).is_some(),
            states: checker.state_count(),
            unique: checker.unique_state_count(),
        }
    }

    fn is_good(&self, state: &State) -> bool {
        if state.world.next_event_time().is_some() {
            // Only the end of a run shows that it is stuck.
            return self.bounds.property == Property::Stuck
                || !self.bounds.property.occurred_in(state.judge.partial_outcome());
        }
        let end = state.world.run_end();
        let outcome: Outcome = state.judge.clone().finish(end);
        !self.bounds.property.occurred_in(&outcome)
    }
}

const GOOD: &str = "nothing goes wrong";

impl Model for Schedules {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let world = World::new(self.base);
        let place = world.next_event_time().map(Place::Step);
        let judge = OutcomeTracker::default();
        let (begun, open, at_write, taken) = (0, Vec::new(), Vec::new(), 0);
        vec![State { world, judge, begun, open, place, at_write, taken }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        if state.world.next_event_time().is_none() {
            return;
        }
        actions.push(Action::GoOn);
        let Some(place) = state.place else {
            return;
        };
        if state.begun < usize::from(self.bounds.max_faults) {
            let can_begin = |&number: &usize| state.can_begin(self.faults[number], place);
            actions.extend((state.taken..self.faults.len()).filter(can_begin).map(Action::Begin));
        }
        if let Place::Step(at) = place {
            let first = state.taken.saturating_sub(self.faults.len());
            let can_end = |&number: &usize| state.can_end(number, at);
            actions.extend((first..state.open.len()).filter(can_end).map(Action::End));
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut state = state.clone();
        match (action, state.place) {
            (Action::GoOn, place) => state.go_on(place),
            (Action::Begin(number), Some(place)) => {
                state.begin(self.faults[number], place);
                state.taken = number + 1;
            }
            (Action::End(number), Some(Place::Step(at))) => {
                state.end(number, at);
                // The faults behind it have moved up.
                state.taken = self.faults.len() + number;
            }
            (Action::Begin(_) | Action::End(_), _) => return None,
        }
        Some(state)
    }

    fn properties(&self) -> Vec<stateright::Property<Self>> {
        vec![stateright::Property::always(GOOD, Schedules::is_good)]
    }
}

impl State {
    fn can_begin(&self, fault: Fault, place: Place) -> bool {
        let is_open = |open: &Open| open.fault == fault;
        let stopped = fault
            .target
            .client()
            .filter(|_| matches!(fault.kind, FaultKind::Pause | FaultKind::Crash));
        let fits = match place {
            Place::Write(writer) => {
                let is_first = self.at_write.iter().filter(|(id, _)| *id == writer).count() == 1;
                stopped == Some(writer) && is_first || fault.target.writer() == Some(writer)
            }
            Place::Step(_) => {
                fault.target.writer().is_none() && !stopped.is_some_and(|it| self.world.is_done(it))
            }
        };
        fits && !self.open.iter().any(is_open)
    }

    fn begin(&mut self, fault: Fault, place: Place) {
        let at = match place {
            Place::Step(at) => at,
            Place::Write(_) => self.world.now(),
        };
        self.world.inject(at, fault, &mut self.judge);
        self.begun += 1;
        if fault.has_variable_duration() {
            self.open.push(Open { at, fault });
        } else {
            let end = self.world.fault_end_time(at, &fault).unwrap_or(at);
            self.world.set_fault_end(at, &fault, end);
        }
    }

    fn can_end(&self, number: usize, to: Time) -> bool {
        let Open { at, fault } = self.open[number];
        let length = |end: Time| fault.duration().saturating_sub(end.since(to));
        let end = self.world.fault_end_time(at, &fault);
        end.is_some_and(|end| to < end && length(end) > Duration::ZERO)
    }

    fn end(&mut self, number: usize, to: Time) {
        let Open { at, fault } = self.open.remove(number);
        self.world.set_fault_end(at, &fault, to);
    }

    fn go_on(&mut self, place: Option<Place>) {
        if let Some(Place::Step(now)) = place {
            // A fault that has reached its greatest length ends here.
            for number in (0..self.open.len()).rev() {
                let Open { at, fault } = self.open[number];
                if self.world.fault_end_time(at, &fault) == Some(now) {
                    self.end(number, now);
                }
            }
        }
        self.world.step(&mut self.judge);
        self.taken = 0;
        let writer = self.world.pending_writes().find(|id| !self.at_write.contains(id));
        self.at_write.extend(writer);
        let next = self.world.next_event_time().filter(|at| *at > self.world.now());
        self.place = writer.map(|(id, _)| Place::Write(id)).or(next.map(Place::Step));
    }
}
