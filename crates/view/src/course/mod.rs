//! The lesson, and the exercises in which students break or fix a lock.
//!
//! An [`Exercise`] is plain data. A student's answer is a URL query, which [`Grading`] evaluates by
//! simulating it. Answers are not compared with a stored solution, so any valid solution passes.

mod chapter;
mod chapters;
mod exercises;
mod grading;
mod lesson;

pub use chapter::{Chapter, Control, Example, LessonActivity, LessonStep, Protection};
pub use chapters::{CHAPTERS, NUMBERED_CHAPTERS, TAKEAWAYS};
pub use exercises::EXERCISES;
pub use grading::{Attack, Grade, Grading};
pub use lesson::{LessonPosition, LessonQuery, grade_prediction};
use locksim_model::ClientId;
use locksim_model::search::Bounds;
use locksim_params::{KEYS, Key, Keyword, Params, Query, Resolved, ResolvedQuery, faults, schema};

use crate::text::{join_with_and, spell_number};

/// An exercise in which the student attacks or defends a lock.
#[derive(PartialEq, Debug)]
pub struct Exercise {
    /// A short heading.
    pub title: &'static str,
    /// The problem statement, which describes the lock and the objective.
    pub task: &'static str,
    /// The query of the run that students start from. It must differ from the default query.
    pub start_query: &'static str,
    /// The URL parameters that students may change. Whether they may also change the faults depends
    /// on the goal.
    pub editable_keys: &'static [&'static Key],
    /// What the page offers for editing faults. Grading accepts any faults that the goal allows.
    pub fault_controls: FaultControls,
    /// The condition for solving the exercise.
    pub goal: Goal,
    /// Hints, ordered from the most subtle to the most explicit.
    pub hints: &'static [&'static str],
    /// The takeaway shown once the exercise is solved. It must be true of every solution.
    pub takeaway: &'static str,
}

/// How much of the fault editor is shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum FaultControls {
    /// Everything that adds, changes or removes a fault.
    #[default]
    All,
    /// Only the duration of each fault.
    Duration,
}

/// The condition for solving an exercise.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Goal {
    /// Inject faults within the bounds that violate the property, or correctly claim that this is
    /// impossible. To rule out guessing, that claim is accepted only if the student's faults would
    /// violate the property on a single Redis server.
    Break(Bounds),
    /// Choose settings for which a search within the bounds finds no violation.
    Defend(Bounds),
    /// Find the shortest lease with which the client keeps the lock through a pause, no matter when
    /// the pause starts. The `pause` URL parameter gives the duration.
    ShortestLease,
}

impl Exercise {
    /// Returns the exercise with the given one-based number.
    ///
    /// # Errors
    ///
    /// Returns a message with the valid range if there is no such exercise.
    pub fn by_number(number: u8) -> Result<&'static Exercise, String> {
        let last = EXERCISES.len();
        match usize::from(number).checked_sub(1) {
            None => Err(format!("The URL does not specify an exercise. Add exercise=1 to {last}.")),
            Some(index) => EXERCISES.get(index).ok_or_else(|| {
                format!("Invalid value for exercise: {number}. Expected 1 to {last}.")
            }),
        }
    }

    /// Resolves a student's answer, filling in missing values from the exercise's starting query.
    ///
    /// An answer that sets no parameters gets all of the starting parameters. If the goal is to
    /// defend the lock, an answer that sets no scenario gets the starting scenario.
    pub fn resolve_query(&self, query: &Query) -> ResolvedQuery {
        let start = Query::parse(self.start_query).0.params;
        let defaults = Params::default();
        let params = match self.goal {
            _ if query.params == defaults => start,
            Goal::Defend(_) | Goal::ShortestLease if query.params.scenario == defaults.scenario => {
                Params { scenario: start.scenario, ..query.params }
            }
            Goal::Break(_) | Goal::Defend(_) | Goal::ShortestLease => query.params,
        };
        Query { params, ..*query }.resolve()
    }

    /// Returns an error message if the answer changes a URL parameter that is not editable, or uses
    /// faults that the exercise does not allow.
    pub fn rule_violation(&self, answer: &Resolved) -> Option<String> {
        self.parameter_violation(answer).or_else(|| self.fault_violation(answer))
    }

    /// Returns an error message if the answer changes a URL parameter that is not editable.
    fn parameter_violation(&self, answer: &Resolved) -> Option<String> {
        let start = *Query::parse(self.start_query).0.run();
        // Convert both runs to custom scenarios before comparing them, because a named scenario is
        // only shorthand for a list of faults.
        let required = *start.to_custom().params();
        let given = *answer.to_custom().params();

        let has_same_client_a =
            start.setup().clients[ClientId::A] == answer.setup().clients[ClientId::A];
        let is_attack = matches!(self.goal, Goal::Break(_));
        let is_editable = |key: &'static Key| {
            self.editable_keys.contains(&key)
                || (*key == schema::CLIENT_A && has_same_client_a)
                || (is_attack && (*key == schema::FAULTS || !(key.is_relevant)(&required)))
        };
        let is_changed =
            |key: &&&'static Key| !is_editable(key) && required.get(key) != given.get(key);
        let key = KEYS.iter().find(is_changed)?;

        let required = key.kind.print(required.get(key));
        let required = if required.is_empty() { "none" } else { &required };
        let given = key.kind.print(given.get(key));
        Some(format!("{0}={given}: this exercise requires {0} to be “{required}”.", key.name))
    }

    /// Returns an error message if the answer uses a kind or number of faults that is not allowed.
    fn fault_violation(&self, answer: &Resolved) -> Option<String> {
        let Goal::Break(Bounds { max_faults, kinds, .. }) = self.goal else { return None };
        let injected = answer.setup().faults;
        if let Some(fault) = injected.iter().find(|fault| !kinds.contains(fault.kind)) {
            let fault = faults::print_fault(fault);
            let allowed: Vec<String> = kinds.iter().map(|kind| kind.keyword().into()).collect();
            let allowed = join_with_and(&allowed);
            return Some(format!("faults={fault}: this exercise allows only {allowed}."));
        }
        if let Some(fault) = injected.iter().find(|fault| fault.restarts_client()) {
            let fault = faults::print_fault(fault);
            return Some(format!("faults={fault}: this exercise allows no restart of a client."));
        }
        if injected.len() > max_faults.into() {
            let given = spell_number(injected.len());
            let max = spell_number(max_faults.into());
            return Some(format!(
                "Your answer has {given} faults, but this exercise allows {max}."
            ));
        }
        None
    }
}
