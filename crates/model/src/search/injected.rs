//! Faults injected by the search, and the ordering that determines the smallest counterexample.

use crate::fault::{Extent, Fault};
use crate::time::{Duration, Time};

/// A fault that the search has started.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InjectedFault {
    /// The start time.
    pub at: Time,
    /// The fault in the form that a setup lists it. While open, it has its maximum duration.
    pub fault: Fault,
    /// Whether the end time is still undecided.
    pub is_open: bool,
}

impl InjectedFault {
    /// Returns whether the fault is still active at the later time `at`.
    pub fn is_active_at(&self, at: Time) -> bool {
        self.is_open || self.fault.is_active_after(at.since(self.at))
    }

    /// Returns the fault's contribution to the schedule size. An open fault counts with its
    /// duration so far, and a permanent one with the whole `horizon`.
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

/// The size of a schedule, ordered by total duration and then by start times.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ScheduleSize {
    /// The sum of the sizes of all faults.
    pub duration: Duration,
    /// The start time of each fault.
    pub starts: Vec<Time>,
}
