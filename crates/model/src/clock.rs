//! Server and client clocks. A fault can step a clock (make it jump) or slew it (make it run fast
//! or slow for a while).

use serde::Serialize;

use super::time::{Duration, Time};
use crate::counter::counters;

const MILLION: u64 = 1_000_000;
/// The initial reading of a client's clock. It is large enough that setting the clock back never
/// underflows.
const EPOCH: Duration = Duration::from_secs(365 * 86_400);

/// The direction of a clock adjustment.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ClockDirection {
    /// The clock is set to a later time.
    Forward,
    /// The clock is set to an earlier time.
    Backward,
}

/// A clock's drift rate, in parts per million.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Ppm(u32);

impl Ppm {
    /// Creates a rate from parts per million.
    pub const fn new(millionths: u32) -> Ppm {
        Ppm(millionths)
    }

    /// Returns the rate in parts per million.
    pub const fn get(self) -> u32 {
        self.0
    }

    /// Returns how far a clock with this drift rate gets ahead during `elapsed`.
    pub fn gain(self, elapsed: Duration) -> Duration {
        elapsed * u64::from(self.0) / MILLION
    }

    /// Returns how long a clock with this drift rate takes to get ahead by `gain`.
    pub fn time_to_gain(self, gain: Duration) -> Duration {
        if self.0 == 0 { Duration::FOREVER } else { gain * MILLION / u64::from(self.0) }
    }

    /// Returns how much true time must pass for a clock with this drift rate to advance by at least
    /// `amount`.
    fn time_to_advance(self, amount: Duration) -> Duration {
        let rate = MILLION + u64::from(self.0);
        Duration::from_micros((amount * MILLION).as_micros().div_ceil(rate))
    }
}

/// A clock that an administrator or a time daemon can adjust.
///
/// It starts in sync with true time. A wall clock can be stepped or slewed. A monotonic clock
/// cannot be stepped, but slewing speeds it up too, like `CLOCK_MONOTONIC` on Linux
/// (`clock_gettime(2)`).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Clock {
    offset: Duration,
    slew: Option<Slew>,
}

/// A gradual adjustment: the clock runs fast by `rate` until it has gained `gain`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Slew {
    since: Time,
    gain: Duration,
    rate: Ppm,
}

impl Slew {
    fn gained(&self, now: Time) -> Duration {
        self.gain.min(self.rate.gain(now.since(self.since)))
    }
}

impl Clock {
    /// Returns the clock's reading at the true time `now`.
    pub fn reading_at(self, now: Time) -> Time {
        now + self.offset + self.gained(now)
    }

    /// Returns the true time at which the clock first reaches `reading`, assuming no further
    /// adjustments. If the clock had already reached `reading` at its last adjustment, the result
    /// is no later than that adjustment.
    pub fn time_of_reading(self, reading: Time) -> Time {
        let unslewed = reading - self.offset;
        let Some(Slew { since, gain, rate }) = self.slew else {
            return unslewed;
        };
        if self.reading_at(since + rate.time_to_gain(gain)) <= reading {
            return unslewed - gain;
        }
        since.min(unslewed) + rate.time_to_advance(unslewed.since(since))
    }

    /// Steps the clock forward by `by`.
    pub fn step(&mut self, by: Duration) {
        self.offset += by;
    }

    /// Makes the clock run fast from `now` until it has gained `by`. If an earlier slew is still in
    /// progress, its remainder is added to `by`.
    pub fn slew(&mut self, now: Time, by: Duration, rate: Ppm) {
        let gained = self.gained(now);
        let remaining = self.slew.map_or(Duration::ZERO, |slew| slew.gain.saturating_sub(gained));
        self.offset += gained;
        self.slew = Some(Slew { since: now, gain: remaining + by, rate });
    }

    fn gained(self, now: Time) -> Duration {
        self.slew.map_or(Duration::ZERO, |slew| slew.gained(now))
    }
}

/// The clock that a client uses to time its lease. It can be adjusted in both directions.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct ClientClock {
    /// A clock that accumulates the forward adjustments.
    ahead: Clock,
    /// A clock that accumulates the backward adjustments. What it gains is subtracted from the
    /// reading.
    behind: Clock,
}

/// A lease deadline as measured by a client's own clock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct LeaseDeadline {
    /// The true time of the deadline if the clock is not adjusted.
    at: Time,
    /// The total forward and backward adjustments that had been applied when the deadline was set.
    ahead: Duration,
    behind: Duration,
}

counters!(LeaseDeadline { at });

impl ClientClock {
    /// Adjusts the clock: gradually at `rate` if a rate is given, and in a single jump otherwise.
    pub fn adjust(
        &mut self,
        now: Time,
        direction: ClockDirection,
        by: Duration,
        rate: Option<Ppm>,
    ) {
        let clock = match direction {
            ClockDirection::Forward => &mut self.ahead,
            ClockDirection::Backward => &mut self.behind,
        };
        match rate {
            Some(rate) => clock.slew(now, by, rate),
            None => clock.step(by),
        }
    }

    /// Returns the reading at the true time `now`. It is comparable only with other client clock
    /// readings.
    pub fn reading_at(self, now: Time) -> Time {
        self.ahead.reading_at(now) + EPOCH - self.behind.reading_at(now).since(now)
    }

    /// Returns the first true time at or after `now` at which the clock reaches `reading`, assuming
    /// no further adjustments.
    pub fn time_of_reading(self, reading: Time, mut now: Time) -> Time {
        while self.reading_at(now) < reading {
            // No clock runs at twice the true rate, so this cannot overshoot.
            now = now + (reading.since(self.reading_at(now)) / 2).max(Duration::from_micros(1));
        }
        now
    }

    /// Returns whether the clock has ever been adjusted.
    pub fn was_adjusted(self) -> bool {
        self != ClientClock::default()
    }

    /// Returns the deadline that the client sets at `now` for a lease that expires at the true time
    /// `at`.
    pub fn lease_deadline(self, now: Time, at: Time) -> LeaseDeadline {
        let [ahead, behind] =
            [self.ahead, self.behind].map(|clock| clock.reading_at(now).since(now));
        LeaseDeadline { at, ahead, behind }
    }

    /// Returns whether `deadline` has passed according to this clock.
    pub fn has_reached(self, deadline: LeaseDeadline, now: Time) -> bool {
        self.ahead.reading_at(now) >= self.target_reading(deadline, now)
    }

    /// Returns when the clock will reach `deadline`, assuming no further adjustments. The result
    /// can be too early if the clock is running slow, so the caller must check again at that time.
    pub fn time_of_deadline(self, deadline: LeaseDeadline, now: Time) -> Time {
        self.ahead.time_of_reading(self.target_reading(deadline, now)).max(now)
    }

    /// Returns the reading of the `ahead` clock at which `deadline` is reached.
    fn target_reading(self, deadline: LeaseDeadline, now: Time) -> Time {
        let lost = self.behind.reading_at(now).since(now).saturating_sub(deadline.behind);
        deadline.at + deadline.ahead + lost
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clock_step_shifts_lease_deadline() {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let mut clock = ClientClock::default();
        let deadline = clock.lease_deadline(at(0), at(5_000));
        assert!(!clock.has_reached(deadline, at(4_999)) && clock.has_reached(deadline, at(5_000)));
        clock.adjust(at(1_000), ClockDirection::Backward, Duration::from_secs(3), None);
        assert_eq!(clock.time_of_deadline(deadline, at(1_000)), at(8_000));
        assert!(!clock.has_reached(deadline, at(7_999)) && clock.has_reached(deadline, at(8_000)));
        clock.adjust(at(2_000), ClockDirection::Forward, Duration::from_secs(4), None);
        assert_eq!(clock.time_of_deadline(deadline, at(2_000)), at(4_000));
        // A deadline that is set after the adjustments is not affected by them.
        assert_eq!(
            clock.time_of_deadline(clock.lease_deadline(at(2_000), at(9_000)), at(2_000)),
            at(9_000)
        );
    }

    #[test]
    fn slow_clock_reaches_deadline_within_few_checks() {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let mut clock = ClientClock::default();
        let deadline = clock.lease_deadline(at(0), at(10_000));
        clock.adjust(
            at(0),
            ClockDirection::Backward,
            Duration::from_secs(60),
            Some(Ppm::new(100_000)),
        );
        let mut now = at(0);
        let mut checks = 0;
        while !clock.has_reached(deadline, now) {
            let next = clock.time_of_deadline(deadline, now);
            assert!(next > now);
            (now, checks) = (next, checks + 1);
        }
        assert_eq!(now.as_micros() / 1_000, 11_111);
        assert!(checks < 10);
    }

    const DEFAULT_SLEW_RATE: Ppm = Ppm::new(500);

    #[test]
    fn slewed_clock_gains_500_ppm_until_adjustment_completes() {
        let mut clock = Clock::default();
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        clock.slew(at(1_000), Duration::from_millis(3), DEFAULT_SLEW_RATE);
        assert_eq!(clock.reading_at(at(1_000)), at(1_000));
        assert_eq!(clock.reading_at(at(3_000)), at(3_001));
        assert_eq!(clock.reading_at(at(7_000)), at(7_003));
        assert_eq!(clock.reading_at(at(60_000)), at(60_003));
    }

    #[test]
    fn time_of_reading_returns_earliest_matching_time() {
        for rate in [1, 500, 83_333].map(Ppm::new) {
            let mut clock = Clock::default();
            clock.step(Duration::from_millis(7));
            clock.slew(Time::from_micros(1_234_567), Duration::from_millis(4), rate);
            clock.slew(Time::from_micros(2_000_001), Duration::from_millis(2), rate);
            for micros in (1_300_000..20_000_000).step_by(997) {
                let reading = Time::from_micros(micros);
                let when = clock.time_of_reading(reading);
                assert!(clock.reading_at(when) >= reading, "{reading} should be reached by {when}");
                if when > Time::from_micros(2_000_001) {
                    let before = when - Duration::from_micros(1);
                    assert!(
                        clock.reading_at(before) < reading,
                        "{reading} should not be reached before {when}"
                    );
                }
            }
        }
    }
}
