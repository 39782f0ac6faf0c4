//! Grades answers to exercises.

use locksim_analysis::{Run, explain};
use locksim_model::limits::{Disruption, Limits, ToleranceSearch};
use locksim_model::search::{Bounds, Search, SearchAnswer, SearchResult};
use locksim_model::{Duration, FaultList, Outcome, Property, ServiceKind, Setup};
use locksim_params::{Query, Resolved};

use super::{Exercise, Goal};
use crate::text::limits::{ASSUMPTIONS, limit_rows};
use crate::text::search::{SearchSummary, format_run_count};
use crate::text::{Verdict, capitalize, format_duration, property_clause, verdict};

/// The result of grading an answer.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Grade {
    /// Whether the answer is correct.
    pub is_solved: bool,
    /// A short summary of the result.
    pub title: String,
    /// The reason for the grade.
    pub reason: String,
    /// The limits or assumptions of the search. Set only if the answer passed because the search
    /// found no counterexample.
    pub bounds: Option<String>,
    /// The run that best challenges the student's settings. The page shows it instead of the
    /// student's own run.
    pub counterexample: Option<Resolved>,
}

impl Grade {
    fn new(is_solved: bool, title: &str, reason: String) -> Grade {
        let title = format!("{} {title}", if is_solved { "Solved." } else { "Not yet." });
        Grade { is_solved, title, reason, ..Grade::default() }
    }
}

/// An answer that tries to break a lock: the student's run and the property that it must violate.
pub struct Attack {
    run: Resolved,
    property: Property,
}

impl Attack {
    /// Grades the attack using a run and verdict that the caller already has, which avoids
    /// simulating the run again. Returns `None` if `run` is not the student's run.
    pub fn grade_from_run(&self, run: &Run, verdict: &Verdict) -> Option<Grade> {
        if run.resolved != self.run {
            return None;
        }
        Some(grade_attack(self.property, run, verdict))
    }
}

/// The state of grading an answer. Grading is incremental because it can require searching a
/// million runs.
pub enum Grading {
    /// Grading has finished.
    Done(Box<Grade>),
    /// The student's run has not been simulated yet. The answer is correct if that run violates the
    /// property.
    Attacking(Box<Attack>),
    /// A search for a counterexample is in progress. The answer is correct if it finds none.
    Searching {
        /// The goal of the exercise.
        goal: Goal,
        /// The student's run.
        answer: Box<Resolved>,
        /// The search in progress.
        search: Box<Search>,
    },
}

impl Grading {
    /// Starts grading the answer in `query`.
    pub fn new(exercise: &Exercise, query: &Query) -> Grading {
        let answer = exercise.resolve_query(query);
        if let Some(rule) = exercise.rule_violation(answer.run()) {
            return Grading::Done(Grade::new(false, "This answer breaks a rule.", rule).into());
        }

        let goal = exercise.goal;
        let run = *answer.run();
        let search = |bounds| Grading::Searching {
            goal,
            search: Search::from_space(searched_run(goal, &run).search_space(bounds)).into(),
            answer: run.into(),
        };
        match goal {
            Goal::Break(bounds) if answer.view.impossible => search(bounds),
            Goal::Break(bounds) => {
                Grading::Attacking(Attack { run, property: bounds.property }.into())
            }
            Goal::Defend(bounds) => search(bounds),
            Goal::ShortestLease => Grading::Done(grade_lease(&run).into()),
        }
    }

    /// Advances a search by about `steps` steps, or simulates an attack to completion. Returns
    /// whether any work remains.
    pub fn advance(&mut self, steps: u64) -> bool {
        match self {
            Grading::Done(_) => false,
            Grading::Attacking(attack) => {
                let run = Run::of(&attack.run);
                let grade = grade_attack(attack.property, &run, &verdict(&run, &explain(&run)));
                *self = Grading::Done(grade.into());
                false
            }
            Grading::Searching { goal, answer, search } => {
                if search.advance(steps) {
                    return true;
                }
                *self = Grading::Done(
                    grade_search(*goal, answer, search.bounds(), &search.result()).into(),
                );
                false
            }
        }
    }

    /// Returns the completed fraction of the work, from 0 to 1.
    pub fn progress(&self) -> f64 {
        match self {
            Grading::Done(_) => 1.0,
            Grading::Attacking(_) => 0.0,
            Grading::Searching { search, .. } => search.progress().fraction,
        }
    }

    /// Returns the grade, or `None` if grading has not finished.
    pub fn grade(&self) -> Option<Grade> {
        match self {
            Grading::Done(grade) => Some(grade.as_ref().clone()),
            Grading::Attacking(_) | Grading::Searching { .. } => None,
        }
    }

    /// Runs grading to completion and returns the grade.
    pub fn finish(mut self) -> Grade {
        while self.advance(100_000) {}
        self.grade().unwrap_or_default()
    }

    /// Like [`Grading::finish`], but lets `run_search` provide the result of a search, which it gets
    /// with the run that is searched. Many answers need the same search.
    pub fn finish_with(self, run_search: impl FnOnce(&Setup, Search) -> SearchResult) -> Grade {
        let Grading::Searching { goal, answer, search } = self else { return self.finish() };
        let bounds = search.bounds();
        let result = run_search(searched_run(goal, &answer).setup(), *search);
        grade_search(goal, &answer, bounds, &result)
    }
}

fn grade_attack(property: Property, run: &Run, verdict: &Verdict) -> Grade {
    let is_solved = property.occurred_in(&run.trace.outcome);
    if property != Property::LeaseOverlap {
        return Grade::new(is_solved, &verdict.title, verdict.reason());
    }
    // The verdict's title is about lost updates, but this exercise asks about overlapping leases,
    // so it needs its own title.
    let title = if is_solved { "Two valid leases overlap." } else { "No valid leases overlap." };
    Grade::new(is_solved, title, format!("{} {}", verdict.title, verdict.reason()))
}

/// Returns the run to which the search adds faults. A claim that an attack is impossible is about
/// the lock, and not about the student's faults.
fn searched_run(goal: Goal, answer: &Resolved) -> Resolved {
    match goal {
        Goal::Break(_) => answer.to_custom().edit(|params| params.faults = FaultList::default()),
        Goal::Defend(_) | Goal::ShortestLease => *answer,
    }
}

/// Returns whether the faults in `run` would violate `property` on a single Redis server.
fn violates_with_redis(run: &Resolved, property: Property) -> bool {
    property
        .occurred_in(&Outcome::of(run.edit(|params| params.service = ServiceKind::Redis).setup()))
}

fn grade_search(goal: Goal, answer: &Resolved, bounds: Bounds, result: &SearchResult) -> Grade {
    let claims_impossible = matches!(goal, Goal::Break(_));
    let summary = SearchSummary::new(&searched_run(goal, answer), bounds, result);

    if result.answer() == SearchAnswer::No {
        if claims_impossible && !violates_with_redis(answer, bounds.property) {
            let reason = "A guess does not count. Set up faults that would break a Redis lock, then make the claim again.";
            return Grade::new(false, "Show your best attempt.", reason.into());
        }
        let title = if claims_impossible { "It cannot be done." } else { "Your defense holds." };
        let tried = format_run_count(result.runs);
        let property = property_clause(bounds.property);
        let reason = format!("The search tried {tried} and found none in which {property}.");
        return Grade { bounds: Some(summary.bounds), ..Grade::new(true, title, reason) };
    }

    match summary.counterexample {
        // Omit the counterexample, because it would reveal the solution.
        Some(_) if claims_impossible => {
            Grade::new(false, "It can be done.", "The search found a solution. Keep trying.".into())
        }
        Some(attack) => {
            let run = Run::of(&attack);
            // The notes may name the remedy, which is the solution.
            let verdict = Verdict { notes: Vec::new(), ..verdict(&run, &explain(&run)) };
            let reason = format!("{} {}", verdict.title, verdict.reason());
            Grade {
                counterexample: Some(attack),
                ..Grade::new(false, "This run beats your defense.", reason)
            }
        }
        None => Grade::new(false, "The search was inconclusive.", capitalize(&summary.description)),
    }
}

fn grade_lease(answer: &Resolved) -> Grade {
    let lock = answer.setup();
    let pause = answer.params().pause;
    let limits = Limits::of(lock);

    let lease = format_duration(limits.lease);
    let pause_text = format_duration(pause);
    let success_reason = format!(
        "With a lease of {lease}, A keeps the lock even if it pauses for {pause_text} at the worst time."
    );

    let shorter = lock.service.with_lease(limits.lease.saturating_sub(Duration::from_secs(1)));
    let grade = if !limits.tolerates_pause(pause) {
        let [tolerance, ..] = limit_rows(&limits, lock).map(|row| row.answer);
        let reason = format!(
            "With a lease of {lease}, A loses the lock if it pauses for {pause_text} at this point. The pause tolerance is {tolerance}, slightly less than two thirds of the lease, because the next renewal still has to reach etcd."
        );
        Grade::new(false, "This run beats your lease.", reason)
    } else if Limits::of(&Setup { service: shorter, ..*lock }).tolerates_pause(pause) {
        Grade::new(false, "A shorter lease also works.", success_reason)
    } else {
        Grade {
            bounds: Some(ASSUMPTIONS.into()),
            ..Grade::new(true, "No shorter lease works.", success_reason)
        }
    };

    let worst = ToleranceSearch::new(lock, Disruption::Pause).worst_injection().to_setup(pause);
    Grade { counterexample: answer.reproduce(&worst), ..grade }
}
