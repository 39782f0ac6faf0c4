//! The results and progress of a search.

use crate::setup::Setup;

/// The result of a search, or its result so far.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct SearchResult {
    /// A lower bound on the number of fault schedules checked. It includes schedules that were not
    /// simulated because they are equivalent to one that was.
    ///
    /// The true number is higher for two reasons. A run whose result is known before a fault ends
    /// counts once, not once per possible end time. A run that is equivalent to an earlier run also
    /// counts once, regardless of the faults that could follow.
    pub runs: u64,
    /// The number of simulation steps taken.
    pub states: u64,
    /// The smallest run that violates the property. Runs are compared by the number of added
    /// faults, then by the faults' total duration, and then by their start times.
    ///
    /// The search ends a fault only at a simulation step, so a slightly shorter pause may also
    /// cause a violation. The run lists the added faults first, followed by those of the original
    /// setup.
    pub counterexample: Option<Setup>,
    /// The maximum number of faults that the bounds allowed.
    pub requested_faults: u8,
    /// Whether every fault schedule within the bounds was checked.
    pub is_complete: bool,
}

/// Whether the property can be violated within the bounds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchAnswer {
    /// At least one run violates the property.
    Yes,
    /// No run within the bounds violates the property.
    No,
    /// No violation was found, but the budget was exhausted or some runs were too long to check.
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
            // No fault could be injected, so only the unmodified setup was run.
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
    /// The number of fault schedules checked so far, including those with fewer faults.
    pub runs: u64,
}
