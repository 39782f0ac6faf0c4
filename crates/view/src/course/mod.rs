//! The lesson, and the exercises in which students break or fix a lock.
//!
//! An [`Exercise`] is plain data. An answer is a query, which [`Grading`] evaluates by simulating
//! it. Answers are not compared with a stored solution, so any valid solution passes.

mod chapter;
mod chapters;
mod exercises;
mod grading;
mod homework;
mod lesson;

pub use chapter::{Chapter, Step};
pub use chapters::{CHAPTERS, NUMBERED_CHAPTERS, TAKEAWAYS};
pub use exercises::EXERCISES;
pub use grading::{Attack, Grade, Grading};
pub use homework::{Submission, parse_submissions};
pub use lesson::LessonPosition;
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
    /// The keys that students may change. The goal determines whether they may also change faults.
    pub editable_keys: &'static [&'static Key],
    /// The condition for solving the exercise.
    pub goal: Goal,
    /// Hints, ordered from the most subtle to the most explicit.
    pub hints: &'static [&'static str],
    /// The takeaway shown once the exercise is solved. It must be true of every solution.
    pub takeaway: &'static str,
}

/// The condition for solving an exercise.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Goal {
    /// Cause the violation with faults within the bounds, or correctly claim that this is
    /// impossible. The claim counts only with faults that would cause the violation on a single
    /// Redis server.
    Break(Bounds),
    /// Choose settings for which a search within the bounds finds no violation.
    Defend(Bounds),
    /// Find the shortest lease that tolerates a pause of duration `pause` at any point.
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

    /// Resolves an answer and fills in what it omits from the starting query: all parameters if it
    /// sets none, or the scenario if the goal is to defend the lock.
    pub fn resolve_query(&self, query: &Query) -> ResolvedQuery {
        let (start, defaults) = (Query::parse(self.start_query).0.params, Params::default());
        let params = match self.goal {
            _ if query.params == defaults => start,
            Goal::Defend(_) | Goal::ShortestLease if query.params.scenario == defaults.scenario => {
                Params { scenario: start.scenario, ..query.params }
            }
            Goal::Break(_) | Goal::Defend(_) | Goal::ShortestLease => query.params,
        };
        Query { params, ..*query }.resolve()
    }

    /// Returns an error message if the answer changes a locked key or uses faults that the exercise
    /// does not allow.
    pub fn rule_violation(&self, answer: &Resolved) -> Option<String> {
        let start = *Query::parse(self.start_query).0.run();
        // Compare the custom forms, because a scenario is only shorthand for a fault list.
        let [locked, given] = [&start, answer].map(|it| *it.to_custom().params());
        let is_editable = |key: &'static Key| {
            self.editable_keys.contains(&key)
                || *key == schema::CLIENT_A
                    && start.setup().clients[ClientId::A] == answer.setup().clients[ClientId::A]
                || matches!(self.goal, Goal::Break(_))
                    && (*key == schema::FAULTS || !(key.is_relevant)(&locked))
        };
        let is_changed =
            |key: &&&'static Key| !is_editable(key) && locked.get(key) != given.get(key);
        if let Some(key) = KEYS.iter().find(is_changed) {
            let [locked, given] = [locked, given].map(|it| key.kind.print(it.get(key)));
            let locked = if locked.is_empty() { "none" } else { &locked };
            return Some(format!("{0}={given}: this exercise locks {0} at {locked}.", key.name));
        }
        let Goal::Break(Bounds { max_faults, kinds, .. }) = self.goal else { return None };
        let injected = answer.setup().faults;
        if let Some(fault) = injected.iter().find(|it| !kinds.contains(it.kind)) {
            let allowed: Vec<String> = kinds.iter().map(|kind| kind.keyword().into()).collect();
            let (fault, allowed) = (faults::print_fault(fault), join_with_and(&allowed));
            return Some(format!("faults={fault}: this exercise allows only {allowed}."));
        }
        (injected.len() > max_faults.into()).then(|| {
            let (given, max) = (spell_number(injected.len()), spell_number(max_faults.into()));
            format!("Your answer has {given} faults, but this exercise allows {max}.")
        })
    }
}
