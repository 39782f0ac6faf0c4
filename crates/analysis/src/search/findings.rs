//! What a search reports.

use locksim_model::{Outcome, OutcomeClass};
use locksim_params::{Params, Query};

/// What came of a search, or has come of it so far.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Findings {
    /// How many schedules are decided, at the least. This includes those that are known to have
    /// the same effect as a simulated one. A run that is decided during a fault counts once, not
    /// once for each time at which the fault could end. A run that goes on like an earlier one
    /// counts once too, whatever faults could follow.
    pub runs: u64,
    /// How many steps of runs were taken for that.
    pub states: u64,
    /// The smallest run that goes wrong: the one with the fewest added faults, then with the
    /// shortest ones, then with the earliest ones. Only faults that end at a step of the run are
    /// compared. So a pause that is shorter by less than the time between two steps can go wrong
    /// too. It is a custom run, with the faults of the link and the added ones.
    pub counterexample: Option<Params>,
    /// How many faults were to be added at the most.
    pub asked: u8,
    /// Whether every schedule within the bounds is decided.
    pub is_complete: bool,
}

/// What a search says when it is over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchAnswer {
    /// There is a run that goes wrong.
    Yes,
    /// There is none among those that were tried.
    No,
    /// None was found, but the budget is spent, or some runs were too long to follow.
    Incomplete,
    /// The run does not go wrong as it is, and none of the chosen faults could be added.
    NothingAdded,
}

/// A run that goes wrong.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Counterexample {
    /// Its query.
    pub query: String,
    /// How it ends. Not everything that a search can look for loses data.
    pub class: OutcomeClass,
}

impl Findings {
    /// The answer of a search that is over.
    pub fn answer(&self) -> SearchAnswer {
        match (self.counterexample, self.runs) {
            (Some(_), _) => SearchAnswer::Yes,
            (None, _) if !self.is_complete => SearchAnswer::Incomplete,
            // The only run was the one without added faults.
            (None, 0..=1) if self.asked > 0 => SearchAnswer::NothingAdded,
            (None, _) => SearchAnswer::No,
        }
    }

    /// The run that goes wrong, and how it ends.
    pub fn bad_run(&self) -> Option<Counterexample> {
        let class = Outcome::of(self.counterexample?.checked()?.setup()).class();
        Some(Counterexample { query: self.query()?, class })
    }

    /// The query of the run that goes wrong.
    pub fn query(&self) -> Option<String> {
        self.counterexample.map(|params| Query::from(params).print())
    }
}

/// How far a search has come.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SearchProgress {
    /// How many added faults the schedules have that it tries now.
    pub faults: u8,
    /// Which part of these it has tried, from 0 to 1.
    pub part: f64,
    /// How many schedules are decided, with those of fewer faults.
    pub runs: u64,
}
