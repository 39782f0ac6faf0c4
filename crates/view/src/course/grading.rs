//! Judges an answer to an exercise.

use locksim_analysis::{Run, explain};
use locksim_model::limits::{Disruption, Limits, ToleranceSearch};
use locksim_model::search::{Search, SearchAnswer};
use locksim_model::{Duration, FaultList, Outcome, Property, ServiceKind, Setup};
use locksim_params::{Query, Resolved};

use super::{Exercise, Goal};
use crate::text::limits::{ASSUMPTIONS, limit_rows};
use crate::text::search::{SearchSummary, format_run_count};
use crate::text::{Verdict, capitalize, format_duration, property_clause, verdict};

/// The result of an answer.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Grade {
    /// Whether the answer is right.
    pub is_solved: bool,
    /// The result in a few words.
    pub title: String,
    /// The reason for the grade.
    pub reason: String,
    /// How far the search went, if the result rests on its finding nothing.
    pub bounds: Option<String>,
    /// The strongest attack on a defence, to show in place of the answer's own run.
    pub counterexample: Option<Resolved>,
}

impl Grade {
    fn new(is_solved: bool, title: &str, reason: String) -> Grade {
        let title = format!("{} {title}", if is_solved { "Solved." } else { "Not yet." });
        Grade { is_solved, title, reason, ..Grade::default() }
    }
}

/// A student's run that has to do a certain harm.
pub struct Attack {
    run: Resolved,
    property: Property,
}

impl Attack {
    /// Grades by a run and its verdict, so that a page that shows them need not simulate twice.
    /// `None` if that is another run.
    pub fn grade_from_run(&self, run: &Run, verdict: &Verdict) -> Option<Grade> {
        (run.resolved == self.run).then(|| grade_attack(self.property, run, verdict))
    }
}

/// A grade in the making. Some need a search of a million runs, so it advances in steps.
pub enum Grading {
    /// It is over.
    Done(Box<Grade>),
    /// The answer is right if its own run does the harm.
    Attacking(Box<Attack>),
    /// The answer is right if this search finds nothing.
    Searching {
        /// The goal of the exercise.
        goal: Goal,
        /// The student's run.
        answer: Box<Resolved>,
        /// The search.
        search: Box<Search>,
    },
}

impl Grading {
    /// Begins to grade a link.
    pub fn new(exercise: &Exercise, link: &Query) -> Grading {
        let (answer, goal) = (exercise.resolve_query(link), exercise.goal);
        if let Some(rule) = exercise.rule_violation(answer.run()) {
            return Grading::Done(Grade::new(false, "This link breaks a rule.", rule).into());
        }
        let run = *answer.run();
        let search = |base: Resolved, bounds| Grading::Searching {
            goal,
            search: Search::from_space(base.search_space(bounds)).into(),
            answer: run.into(),
        };
        match goal {
            Goal::Break(bounds) if answer.view.impossible => search(without_faults(&run), bounds),
            Goal::Break(bounds) => {
                Grading::Attacking(Attack { run, property: bounds.property }.into())
            }
            Goal::Defend(bounds) => search(run, bounds),
            Goal::ShortestLease => Grading::Done(grade_lease(&run).into()),
        }
    }

    /// Goes on for about so many steps of a search, or through the whole run of an attack. Returns
    /// whether there is more to do.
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
                *self = Grading::Done(grade_search(*goal, answer, search).into());
                false
            }
        }
    }

    /// How much is done, from 0 to 1.
    pub fn progress(&self) -> f64 {
        match self {
            Grading::Done(_) => 1.0,
            Grading::Attacking(_) => 0.0,
            Grading::Searching { search, .. } => search.progress().fraction,
        }
    }

    /// The grade, once there is nothing more to do.
    pub fn grade(&self) -> Option<Grade> {
        match self {
            Grading::Done(grade) => Some(grade.as_ref().clone()),
            Grading::Attacking(_) | Grading::Searching { .. } => None,
        }
    }

    /// Goes on to the end.
    pub fn finish(mut self) -> Grade {
        while self.advance(100_000) {}
        self.grade().unwrap_or_default()
    }
}

fn grade_attack(harm: Property, run: &Run, verdict: &Verdict) -> Grade {
    let is_solved = harm.occurred_in(&run.trace.outcome);
    if harm != Property::LeaseOverlap {
        return Grade::new(is_solved, &verdict.title, verdict.reason.clone());
    }
    // Lost data would head the verdict, and is not what was asked for.
    let title =
        if is_solved { "Two leases are valid at once." } else { "No two valid leases overlap." };
    Grade::new(is_solved, title, format!("{} {}", verdict.title, verdict.reason))
}

fn without_faults(run: &Resolved) -> Resolved {
    run.to_custom().edit(|params| params.faults = FaultList::default())
}

/// Whether the faults of a run would do a harm if the lock were a key in a single Redis.
fn violates_with_redis(run: &Resolved, harm: Property) -> bool {
    harm.occurred_in(&Outcome::of(*run.edit(|params| params.service = ServiceKind::Redis).setup()))
}

fn grade_search(goal: Goal, answer: &Resolved, search: &Search) -> Grade {
    let found = search.result();
    let is_claim = matches!(goal, Goal::Break(_));
    let base = if is_claim { without_faults(answer) } else { *answer };
    let summary = SearchSummary::new(&base, search.bounds(), &found);
    if found.answer() == SearchAnswer::No {
        if is_claim && !violates_with_redis(answer, search.bounds().property) {
            let reason = "A guess does not count. Set up faults that would do it with Redis, and say it again.";
            return Grade::new(false, "Show your best attempt.", reason.into());
        }
        let title = if is_claim { "It cannot be done." } else { "Your defence holds." };
        let (tried, property) =
            (format_run_count(found.runs), property_clause(search.bounds().property));
        let reason = format!("The search tried {tried}. It found none in which {property}.");
        return Grade { bounds: Some(summary.bounds), ..Grade::new(true, title, reason) };
    }
    match summary.counterexample {
        // The run would give the solution away.
        Some(_) if is_claim => {
            Grade::new(false, "It can be done.", "The search found a way. Keep trying.".into())
        }
        Some(attack) => {
            let run = Run::of(&attack);
            let verdict = verdict(&run, &explain(&run));
            let reason = format!("{} {}", verdict.title, verdict.reason);
            Grade {
                counterexample: Some(attack),
                ..Grade::new(false, "This run beats your defence.", reason)
            }
        }
        None => Grade::new(false, "The search has no answer.", capitalize(&summary.description)),
    }
}

fn grade_lease(answer: &Resolved) -> Grade {
    let (lock, pause) = (answer.setup(), answer.params().pause);
    let limits = Limits::of(lock);
    let (lease, freeze) = (format_duration(limits.lease), format_duration(pause));
    let holds =
        format!("With a lease of {lease}, A keeps the lock through {freeze} at the worst moment.");
    let shorter = lock.service.with_lease(limits.lease.saturating_sub(Duration::from_secs(1)));
    let grade = if !limits.tolerates_pause(pause) {
        let [longest, ..] = limit_rows(&limits, lock).map(|row| row.answer);
        let reason = format!(
            "With a lease of {lease}, a freeze of {freeze} at this moment costs A the lock. The limit is {longest}. That is a little less than two thirds of the lease, since the next renewal still has to reach etcd."
        );
        Grade::new(false, "This run beats your lease.", reason)
    } else if Limits::of(&Setup { service: shorter, ..*lock }).tolerates_pause(pause) {
        Grade::new(false, "A shorter lease holds too.", holds)
    } else {
        Grade {
            bounds: Some(ASSUMPTIONS.into()),
            ..Grade::new(true, "No shorter lease holds.", holds)
        }
    };
    let worst = ToleranceSearch::new(lock, Disruption::Pause).worst_injection().to_setup(pause);
    Grade { counterexample: answer.reproduce(&worst), ..grade }
}
