//! The times at which the clients first request the lock.

use locksim_model::{ClientId, ClientSetup, Duration, Time};

use super::ranges;

/// The time at which each client from A to E first requests the lock, including clients that are
/// not part of the run.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct StartTimes([Duration; ClientId::MAX]);

impl StartTimes {
    /// Returns the start time of `client`.
    pub fn get(&self, client: ClientId) -> Time {
        Time::ZERO + self.0[client.index()]
    }

    /// Returns a copy in which `client` starts at `start`.
    pub fn with(mut self, client: ClientId, start: Duration) -> StartTimes {
        self.0[client.index()] = start;
        self
    }

    /// Returns these start times, clamped to [`ranges::START`].
    pub(crate) fn clamped(self) -> StartTimes {
        StartTimes(self.0.map(|start| start.min(*ranges::START.end())))
    }

    /// Returns the start times in client order, as offsets from the start of the run.
    pub fn iter(&self) -> std::slice::Iter<'_, Duration> {
        self.0.iter()
    }
}

impl Default for StartTimes {
    fn default() -> StartTimes {
        StartTimes([0, 1, 2, 3, 4].map(|index| ClientSetup::STAGGER * index))
    }
}
