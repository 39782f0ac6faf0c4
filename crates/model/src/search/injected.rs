//! A fault that the search has started, and the order that decides which run is the smallest.

use crate::fault::{Extent, Fault};
use crate::time::{Duration, Time};

/// A fault that has begun.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InjectedFault {
    /// When it began.
    pub at: Time,
    /// The fault as a setup lists it. While it is open, it lasts as long as it can.
    pub fault: Fault,
    /// Whether it is still to be settled when it ends.
    pub is_open: bool,
}

impl InjectedFault {
    /// Whether it still goes on at a later time.
    pub fn is_active_at(&self, at: Time) -> bool {
        self.is_open || self.fault.is_active_after(at.since(self.at))
    }

    /// Returns what it adds to the size of its schedule. An open fault counts for as long as it has
    /// lasted, and a permanent one for the whole `horizon`.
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

/// The size of a schedule. Of two equally long ones, the earlier is the smaller.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ScheduleSize {
    /// The sizes of all its faults together.
    pub duration: Duration,
    /// When each of them begins.
    pub starts: Vec<Time>,
}
