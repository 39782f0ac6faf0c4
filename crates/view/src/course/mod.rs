//! The lesson, and the exercises: break this lock, or mend it.
//!
//! An [`Exercise`] is data. An answer is a link, and a [`Grading`] judges it by running it. No
//! solution is stored, so every valid one counts.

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

/// One task.
#[derive(PartialEq, Debug)]
pub struct Exercise {
    /// A few words for a heading.
    pub title: &'static str,
    /// The lock, and what to do with it.
    pub task: &'static str,
    /// The query of the run that students begin with. Never that of the default run.
    pub start_query: &'static str,
    /// The settings that they may change. The goal says whether they may change faults.
    pub editable_keys: &'static [&'static Key],
    /// What counts as solved.
    pub goal: Goal,
    /// From a nudge to nearly the solution.
    pub hints: &'static [&'static str],
    /// What it teaches, shown once it is solved. It must be true for every solution.
    pub takeaway: &'static str,
}

/// What counts as solved.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Goal {
    /// Cause the harm with faults within the bounds, or rightly say that this is impossible.
    /// That claim needs an attempt: faults that would cause the harm with a single Redis.
    Break(Bounds),
    /// Choose settings for which a search within the bounds finds nothing.
    Defend(Bounds),
    /// Find the shortest lease that keeps the lock through any freeze as long as `pause`.
    ShortestLease,
}

impl Exercise {
    /// The exercise with a number, from 1.
    ///
    /// # Errors
    ///
    /// Names the number, and those that there are.
    pub fn by_number(number: u8) -> Result<&'static Exercise, String> {
        let last = EXERCISES.len();
        match usize::from(number).checked_sub(1) {
            None => Err(format!("The link names no exercise. It needs exercise=1 to {last}.")),
            Some(index) => EXERCISES
                .get(index)
                .ok_or_else(|| format!("exercise={number} is not possible: it takes 1 to {last}.")),
        }
    }

    /// The same link, with what it leaves out: the start if it has no run, or the scenario of a defence.
    pub fn resolve_query(&self, link: &Query) -> ResolvedQuery {
        let (start, usual) = (Query::parse(self.start_query).0.params, Params::default());
        let params = match self.goal {
            _ if link.params == usual => start,
            Goal::Defend(_) | Goal::ShortestLease if link.params.scenario == usual.scenario => {
                Params { scenario: start.scenario, ..link.params }
            }
            Goal::Break(_) | Goal::Defend(_) | Goal::ShortestLease => link.params,
        };
        Query { params, ..*link }.resolve()
    }

    /// Why a link is no answer, if it changes something that is locked.
    pub fn rule_violation(&self, answer: &Resolved) -> Option<String> {
        let start = *Query::parse(self.start_query).0.run();
        // A scenario is only a short way to write faults.
        let [locked, given] = [&start, answer].map(|it| *it.to_custom().params());
        let is_free = |key: &'static Key| {
            self.editable_keys.contains(&key)
                || *key == schema::CLIENT_A
                    && start.setup().clients[ClientId::A] == answer.setup().clients[ClientId::A]
                || matches!(self.goal, Goal::Break(_))
                    && (*key == schema::FAULTS || !(key.is_relevant)(&locked))
        };
        let is_changed = |key: &&&'static Key| !is_free(key) && locked.get(key) != given.get(key);
        if let Some(key) = KEYS.iter().find(is_changed) {
            let [locked, given] = [locked, given].map(|it| key.kind.print(it.get(key)));
            let locked = if locked.is_empty() { "none" } else { &locked };
            return Some(format!("{0}={given}: this exercise locks {0} at {locked}.", key.name));
        }
        let Goal::Break(Bounds { max_faults, kinds, .. }) = self.goal else { return None };
        let all = answer.setup().faults;
        if let Some(fault) = all.iter().find(|it| !kinds.contains(it.kind)) {
            let allowed: Vec<String> = kinds.iter().map(|kind| kind.keyword().into()).collect();
            let (fault, allowed) = (faults::print_fault(fault), join_with_and(&allowed));
            return Some(format!("faults={fault}: this exercise allows only {allowed}."));
        }
        (all.len() > max_faults.into()).then(|| {
            let (given, most) = (spell_number(all.len()), spell_number(max_faults.into()));
            format!("The link has {given} faults. This exercise allows {most}.")
        })
    }
}
