//! Simulated instants and durations, in whole microseconds.
//!
//! Time is an integer so that a run is bit-for-bit identical on every platform.

use std::fmt;
use std::ops::{Add, AddAssign, Div, Mul, Sub};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::counter::{Counter, Counters};

const MICROS_PER_MILLI: u64 = 1_000;
const MICROS_PER_SECOND: u64 = 1_000_000;

/// An instant of simulated time, in microseconds since the run began.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Time(u64);

/// A span of simulated time, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Duration(u64);

impl Time {
    /// The instant at which every run begins.
    pub const ZERO: Time = Time(0);

    /// An instant later than all others, equal to any instant plus [`Duration::FOREVER`].
    /// Serialized as `null`.
    pub const NEVER: Time = Time(u64::MAX);

    /// Creates the instant `micros` microseconds after the start of the run.
    pub const fn from_micros(micros: u64) -> Time {
        Time(micros)
    }

    /// Returns the microseconds since the start of the run.
    pub const fn as_micros(self) -> u64 {
        self.0
    }

    /// Returns the time elapsed since `earlier`, or zero if `earlier` is later.
    pub const fn since(self, earlier: Time) -> Duration {
        Duration(self.0.saturating_sub(earlier.0))
    }

    /// Rounds up to a multiple of `step`. A zero `step` leaves the instant unchanged.
    pub const fn round_up(self, step: Duration) -> Time {
        if step.0 == 0 {
            return self;
        }
        Time(self.0.div_ceil(step.0).saturating_mul(step.0))
    }
}

impl Duration {
    /// A duration of zero.
    pub const ZERO: Duration = Duration(0);

    /// An infinite duration, such as the lease of a lock that never expires. Addition and
    /// multiplication saturate at this value.
    pub const FOREVER: Duration = Duration(u64::MAX);

    /// Returns this duration, or `None` if it is [`Duration::FOREVER`].
    pub fn finite(self) -> Option<Duration> {
        if self == Duration::FOREVER { None } else { Some(self) }
    }

    /// Creates a duration from microseconds.
    pub const fn from_micros(micros: u64) -> Duration {
        Duration(micros)
    }

    /// Creates a duration from milliseconds.
    pub const fn from_millis(millis: u64) -> Duration {
        Duration(millis.saturating_mul(MICROS_PER_MILLI))
    }

    /// Creates a duration from seconds.
    pub const fn from_secs(seconds: u64) -> Duration {
        Duration(seconds.saturating_mul(MICROS_PER_SECOND))
    }

    /// Returns the duration in microseconds.
    pub const fn as_micros(self) -> u64 {
        self.0
    }

    /// Returns the duration in whole milliseconds, rounded down.
    pub const fn as_millis(self) -> u64 {
        self.0 / MICROS_PER_MILLI
    }

    /// Returns whether the duration is zero.
    pub const fn is_zero(self) -> bool {
        self.0 == 0
    }

    /// Rounds up to a multiple of `step`. A zero `step` leaves the duration unchanged.
    pub const fn round_up(self, step: Duration) -> Duration {
        Duration(Time(self.0).round_up(step).0)
    }

    /// Returns the nearest whole number of `step`s, which must not be zero. A half rounds up.
    pub const fn div_round(self, step: Duration) -> u64 {
        self.0.saturating_add(step.0 / 2) / step.0
    }

    /// Subtracts `other`, or returns zero if `other` is longer.
    pub const fn saturating_sub(self, other: Duration) -> Duration {
        Duration(self.0.saturating_sub(other.0))
    }
}

/// Rounds down to whole microseconds, and saturates at [`Duration::FOREVER`].
impl From<std::time::Duration> for Duration {
    fn from(duration: std::time::Duration) -> Duration {
        duration.as_micros().try_into().map_or(Duration::FOREVER, Duration)
    }
}

impl From<Duration> for std::time::Duration {
    fn from(duration: Duration) -> std::time::Duration {
        std::time::Duration::from_micros(duration.0)
    }
}

impl Counters for Time {
    fn visit_counters(&mut self, visit: &mut dyn FnMut(Counter)) {
        visit(Counter::Time(&mut self.0));
    }
}

impl Serialize for Time {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let micros = if *self == Time::NEVER { None } else { Some(self.0) };
        micros.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Time {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Time, D::Error> {
        Ok(Option::deserialize(deserializer)?.map_or(Time::NEVER, Time))
    }
}

impl Add<Duration> for Time {
    type Output = Time;
    fn add(self, duration: Duration) -> Time {
        Time(self.0.saturating_add(duration.0))
    }
}

impl Add for Duration {
    type Output = Duration;
    fn add(self, other: Duration) -> Duration {
        Duration(self.0.saturating_add(other.0))
    }
}

impl AddAssign for Duration {
    fn add_assign(&mut self, other: Duration) {
        *self = *self + other;
    }
}

impl Sub<Duration> for Time {
    type Output = Time;
    fn sub(self, duration: Duration) -> Time {
        Time(self.0.saturating_sub(duration.0))
    }
}

impl Mul<u64> for Duration {
    type Output = Duration;
    fn mul(self, factor: u64) -> Duration {
        Duration(self.0.saturating_mul(factor))
    }
}

/// Panics if the divisor is zero, like integer division.
impl Div<u64> for Duration {
    type Output = Duration;
    fn div(self, divisor: u64) -> Duration {
        Duration(self.0 / divisor)
    }
}

/// Formats as seconds without a unit or trailing zeros: `8`, `0.25`, `4.948`.
impl fmt::Display for Duration {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let whole = self.0 / MICROS_PER_SECOND;
        let rest = self.0 % MICROS_PER_SECOND;
        if rest == 0 {
            return write!(out, "{whole}");
        }
        let decimals = format!("{rest:06}");
        write!(out, "{whole}.{}", decimals.trim_end_matches('0'))
    }
}

/// Formats as seconds since the start of the run, like [`Duration`].
impl fmt::Display for Time {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        Duration(self.0).fmt(out)
    }
}

/// A half-open time interval.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Interval {
    /// The inclusive start.
    pub from: Time,
    /// The exclusive end, or [`Time::NEVER`] if the interval is unbounded.
    pub to: Time,
}

impl Interval {
    /// Returns whether `at` lies within the interval.
    pub fn contains(&self, at: Time) -> bool {
        self.from <= at && at < self.to
    }

    /// Returns the duration of the interval.
    pub fn duration(&self) -> Duration {
        self.to.since(self.from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duration_displays_without_trailing_zeros() {
        let display = |micros| Duration::from_micros(micros).to_string();
        assert_eq!(display(8_000_000), "8");
        assert_eq!(display(250_000), "0.25");
        assert_eq!(display(1), "0.000001");
    }

    #[test]
    fn round_up_leaves_exact_multiple_unchanged() {
        let step = Duration::from_millis(500);
        assert_eq!(Time(500_000).round_up(step), Time(500_000));
        assert_eq!(Time(500_001).round_up(step), Time(1_000_000));
        assert_eq!(Time(7).round_up(Duration::ZERO), Time(7));
    }

    #[test]
    fn conversion_from_std_rounds_down_and_saturates() {
        assert_eq!(Duration::from(std::time::Duration::from_nanos(1_999)), Duration(1));
        assert_eq!(Duration::from(std::time::Duration::MAX), Duration::FOREVER);
    }

    #[test]
    fn arithmetic_saturates() {
        assert_eq!(Time(1).since(Time(2)), Duration::ZERO);
        assert_eq!(Time(u64::MAX) + Duration(1), Time(u64::MAX));
        assert_eq!(Duration::from_secs(u64::MAX), Duration(u64::MAX));
    }
}
