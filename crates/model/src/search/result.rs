//! What a search reports.

use crate::setup::Setup;

/// The result of a search, or its result so far.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchResult {
    /// How many schedules are decided, at the least. This includes those that are known to have
    /// the same effect as a simulated one. A run that is decided during a fault counts once, not
    /// once for each time at which the fault could end. A run that goes on like an earlier one
    /// counts once too, whatever faults could follow.
    pub runs: u64,
    /// How many steps of runs were taken for that.
    pub states: u64,
    /// The smallest run that violates the property: the one with the fewest added faults, then with the
    /// shortest ones, then with the earliest ones. Only faults that end at a step of the run are
    /// compared. So a pause that is shorter by less than the time between two steps can violate
    /// it too. Its faults are the added ones, followed by those of the searched setup.
    pub counterexample: Option<Setup>,
    /// How many faults the bounds allowed.
    pub requested_faults: u8,
    /// Whether every schedule within the bounds is decided.
    pub is_complete: bool,
}

/// Whether the property can be violated within the bounds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchAnswer {
    /// A run violates it.
    Yes,
    /// No run within the bounds violates it.
    No,
    /// None was found, but the budget is spent, or some runs were too long to follow.
    Incomplete,
    /// The run does not violate it as it is, and none of the chosen faults could be added.
    NothingAdded,
}

impl SearchResult {
    /// Returns the answer of a finished search.
    pub fn answer(&self) -> SearchAnswer {
        match (self.counterexample, self.runs) {
            (Some(_), _) => SearchAnswer::Yes,
            (None, _) if !self.is_complete => SearchAnswer::Incomplete,
            // The only run was the one without added faults.
            (None, 0..=1) if self.requested_faults > 0 => SearchAnswer::NothingAdded,
            (None, _) => SearchAnswer::No,
        }
    }
}

/// How far a search has come.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SearchProgress {
    /// How many added faults the schedules have that it tries now.
    pub faults: u8,
    /// Which part of these it has tried, from 0 to 1.
    pub fraction: f64,
    /// How many schedules are decided, with those of fewer faults.
    pub runs: u64,
}
