//! The results and progress of a search.

use crate::setup::Setup;

/// The result of a search, or its result so far.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchResult {
    /// A lower bound on the number of decided schedules, including those known to be equivalent to
    /// a simulated one. A run that is decided while a fault is active counts once, not once per
    /// possible end time. A run that is equivalent to an earlier one also counts once, regardless
    /// of the faults that could follow.
    pub runs: u64,
    /// The number of simulation steps taken.
    pub states: u64,
    /// The smallest run that violates the property, ordered by the number of added faults, then
    /// their total duration, then their start times. Only faults that end at a step of the run are
    /// compared, so a slightly shorter pause that ends between two steps may also cause a
    /// violation. The run lists the added faults first, followed by those of the original setup.
    pub counterexample: Option<Setup>,
    /// The maximum number of faults that the bounds allowed.
    pub requested_faults: u8,
    /// Whether every schedule within the bounds was decided.
    pub is_complete: bool,
}

/// Whether the property can be violated within the bounds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchAnswer {
    /// At least one run violates the property.
    Yes,
    /// No run within the bounds violates the property.
    No,
    /// No violation was found, but the budget was exhausted or some runs were too long to decide.
    Incomplete,
    /// The original run has no violation, and none of the selected faults could be added.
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

/// The progress of a search.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SearchProgress {
    /// The number of added faults in the schedules currently being explored.
    pub faults: u8,
    /// The fraction of those schedules explored so far, from 0 to 1.
    pub fraction: f64,
    /// The number of decided schedules, including those with fewer faults.
    pub runs: u64,
}
