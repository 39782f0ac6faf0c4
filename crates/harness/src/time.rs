//! The time source for all measurements: the monotonic clock, which is shared by all processes on
//! the machine and cannot be set.

use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};
use serde::{Deserialize, Serialize};

/// A reading of the machine's monotonic clock, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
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

    /// Rounds up to a multiple of `step`.
    pub fn round_up(self, step: Duration) -> Timestamp {
        Timestamp(self.0.next_multiple_of(step.as_micros().max(1) as u64))
    }

    /// Converts this timestamp to a model time, measured from the `start` of the run. Timestamps
    /// before `start` become zero.
    pub fn to_run_time(self, start: Timestamp) -> locksim_model::Time {
        locksim_model::Time::from_micros(self.0.saturating_sub(start.0))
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

/// Converts a [`std::time::Duration`] to a model duration.
pub fn to_model(duration: Duration) -> locksim_model::Duration {
    locksim_model::Duration::from_micros(duration.as_micros() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_up_leaves_exact_multiples_unchanged() {
        let step = Duration::from_millis(500);
        assert_eq!(Timestamp(1_000_000).round_up(step), Timestamp(1_000_000));
        assert_eq!(Timestamp(1_000_001).round_up(step), Timestamp(1_500_000));
    }

    #[test]
    fn timestamps_before_run_start_map_to_zero() {
        assert_eq!(Timestamp(5).to_run_time(Timestamp(7)), locksim_model::Time::ZERO);
        assert_eq!(Timestamp(9).to_run_time(Timestamp(7)), locksim_model::Time::from_micros(2));
    }
}
