//! The clock that everything is timed by: it is the same for all processes of the machine, and
//! nobody can set it.

use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};
use serde::{Deserialize, Serialize};

/// A reading of the machine's monotonic clock, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Timestamp(u64);

impl Timestamp {
    /// So long before.
    pub fn before(self, duration: Duration) -> Timestamp {
        Timestamp(self.0.saturating_sub(duration.as_micros() as u64))
    }

    /// What the clock shows now.
    pub fn now() -> Timestamp {
        let now = clock_gettime(ClockId::Monotonic);
        Timestamp(now.tv_sec as u64 * 1_000_000 + now.tv_nsec as u64 / 1_000)
    }

    /// The reading after some time has passed.
    pub fn after(self, duration: Duration) -> Timestamp {
        Timestamp(self.0.saturating_add(duration.as_micros() as u64))
    }

    /// How long it is from an earlier reading; zero if that is not earlier.
    pub fn since(self, earlier: Timestamp) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0))
    }

    /// The first reading from this one on that is a multiple of a step.
    pub fn round_up(self, step: Duration) -> Timestamp {
        Timestamp(self.0.next_multiple_of(step.as_micros().max(1) as u64))
    }

    /// The same moment in the time of a run that began at `start`. What came before counts as its
    /// beginning.
    pub fn to_run_time(self, start: Timestamp) -> locksim_model::Time {
        locksim_model::Time::from_micros(self.0.saturating_sub(start.0))
    }
}

/// Sleeps until the clock shows this.
pub async fn sleep_until(stamp: Timestamp) {
    tokio::time::sleep(stamp.since(Timestamp::now())).await;
}

/// A duration of the model as one of the real world.
pub fn to_std(duration: locksim_model::Duration) -> Duration {
    Duration::from_micros(duration.as_micros())
}

/// A duration of the real world as one of the model.
pub fn to_model(duration: Duration) -> locksim_model::Duration {
    locksim_model::Duration::from_micros(duration.as_micros() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reading_on_a_step_is_its_own_next_step() {
        let step = Duration::from_millis(500);
        assert_eq!(Timestamp(1_000_000).round_up(step), Timestamp(1_000_000));
        assert_eq!(Timestamp(1_000_001).round_up(step), Timestamp(1_500_000));
    }

    #[test]
    fn what_came_before_a_run_counts_as_its_beginning() {
        assert_eq!(Timestamp(5).to_run_time(Timestamp(7)), locksim_model::Time::ZERO);
        assert_eq!(Timestamp(9).to_run_time(Timestamp(7)), locksim_model::Time::from_micros(2));
    }
}
