//! Faults injected by the search, and the ordering that determines the smallest counterexample.

use crate::fault::{Extent, Fault};
use crate::time::{Duration, Time};

/// A fault that the search has started.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InjectedFault {
    /// The start time.
    pub at: Time,
    /// The fault, in a form that can be added to a setup. Until its end time is chosen, it has its
    /// maximum duration.
    pub fault: Fault,
    /// Whether the search has yet to choose the fault's end time.
    pub is_open: bool,
}

impl InjectedFault {
    /// Returns whether the fault is still active at the later time `at`.
    pub fn is_active_at(&self, at: Time) -> bool {
        self.is_open || self.fault.is_active_after(at.since(self.at))
    }

    /// Returns the duration that this fault adds to the [`ScheduleSize`]. If its end time is not
    /// chosen yet, that is the time elapsed so far. A permanent fault adds `horizon`.
    pub fn size(&self, now: Time, horizon: Duration) -> Duration {
        match self.fault.extent {
            _ if self.is_open && self.fault.target.writer().is_some() => Duration::ZERO,
            _ if self.is_open => now.since(self.at),
            Extent::Instant => Duration::ZERO,
            Extent::For(amount) | Extent::By(amount) => amount,
            Extent::Forever => horizon,
        }
    }
}

/// The size of a fault schedule, used to pick the smallest counterexample. Sizes are compared by
/// total duration and then by start times.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ScheduleSize {
    /// The total duration of all faults.
    pub duration: Duration,
    /// The start time of each fault.
    pub starts: Vec<Time>,
}
