//! When each client asks for the lock.

use locksim_model::{ClientId, ClientSetup, Duration, Time};

use super::ranges;

/// When each client asks for the lock, A to E, whether it takes part or not.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct StartTimes([Duration; ClientId::MAX]);

impl StartTimes {
    /// When a client asks.
    pub fn get(&self, client: ClientId) -> Time {
        Time::ZERO + self.0[client.index()]
    }

    /// The same but for one client.
    pub fn with(mut self, client: ClientId, start: Duration) -> StartTimes {
        self.0[client.index()] = start;
        self
    }

    /// Returns the starts with none beyond its range.
    pub(crate) fn clamped(self) -> StartTimes {
        StartTimes(self.0.map(|start| start.min(*ranges::START.end())))
    }

    /// All of them, as times since the run began.
    pub fn iter(&self) -> std::slice::Iter<'_, Duration> {
        self.0.iter()
    }
}

impl Default for StartTimes {
    fn default() -> StartTimes {
        StartTimes([0, 1, 2, 3, 4].map(|place| ClientSetup::STAGGER * place))
    }
}
