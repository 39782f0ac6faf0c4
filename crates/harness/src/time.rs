//! The time source for all measurements: the monotonic clock, which is shared by all processes on
//! the machine and cannot be set.

use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};

/// A reading of the machine's monotonic clock, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Timestamp(u64);

impl Timestamp {
    /// Returns the current time.
    pub fn now() -> Timestamp {
        let now = clock_gettime(ClockId::Monotonic);
        Timestamp(now.tv_sec as u64 * 1_000_000 + now.tv_nsec as u64 / 1_000)
    }

    /// Returns the timestamp `duration` after this one.
    pub fn after(self, duration: Duration) -> Timestamp {
        Timestamp(self.0.saturating_add(duration.as_micros() as u64))
    }

    /// Returns the time elapsed since `earlier`, or zero if `earlier` is later than this timestamp.
    pub fn since(self, earlier: Timestamp) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0))
    }
}

/// Sleeps until `deadline`.
pub async fn sleep_until(deadline: Timestamp) {
    tokio::time::sleep(deadline.since(Timestamp::now())).await;
}

/// Converts a model duration to a [`std::time::Duration`].
pub fn to_std(duration: locksim_model::Duration) -> Duration {
    Duration::from_micros(duration.as_micros())
}
