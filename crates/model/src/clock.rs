//! The clock of a node.

use serde::Serialize;

use super::fault::ClockDirection;
use super::time::{Duration, Time};

const MILLION: u64 = 1_000_000;
/// What a client's clock shows when a run begins. All faults together set it back by less.
const EPOCH: Duration = Duration::from_secs(365 * 86_400);

/// How much faster a clock runs than it should, in millionths.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Ppm(u32);

impl Ppm {
    /// So many millionths.
    pub const fn new(millionths: u32) -> Ppm {
        Ppm(millionths)
    }

    /// How many millionths.
    pub const fn get(self) -> u32 {
        self.0
    }

    /// How much a clock with this rate gains while `passed` goes by.
    pub fn gain(self, passed: Duration) -> Duration {
        passed * u64::from(self.0) / MILLION
    }

    /// How long a clock with this rate takes to gain so much.
    fn time_to_gain(self, gain: Duration) -> Duration {
        gain * MILLION / u64::from(self.0)
    }

    /// The time after which a clock with this rate shows at least `shown` more than before.
    fn time_to_advance(self, shown: Duration) -> Duration {
        let rate = MILLION + u64::from(self.0);
        Duration::from_micros((shown * MILLION).as_micros().div_ceil(rate))
    }
}

/// A clock that an administrator or a time daemon may set.
///
/// It starts in step with true time. A wall clock can be stepped and slewed. A monotonic clock
/// cannot be stepped; slewing makes it run faster too, as `CLOCK_MONOTONIC` does on Linux
/// (`clock_gettime(2)`).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Clock {
    offset: Duration,
    slew: Option<Slew>,
}

/// Makes a clock run fast until it has gained something.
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
    /// What the clock shows at the true time `now`.
    pub fn reading_at(self, now: Time) -> Time {
        now + self.offset + self.gained(now)
    }

    /// The true time at which the clock first shows `reading`, if nobody sets it meanwhile. If it
    /// had shown that when it was last set, the result is no later than that time.
    pub fn time_of_reading(self, reading: Time) -> Time {
        let plain = reading - self.offset;
        let Some(Slew { since, gain, rate }) = self.slew else {
            return plain;
        };
        if self.reading_at(since + rate.time_to_gain(gain)) <= reading {
            return plain - gain;
        }
        since.min(plain) + rate.time_to_advance(plain.since(since))
    }

    /// Steps the clock forward by `by`.
    pub fn step(&mut self, by: Duration) {
        self.offset += by;
    }

    /// Lets the clock run fast from `now` on until it has gained `by`, besides what it has still
    /// to gain.
    pub fn slew(&mut self, now: Time, by: Duration, rate: Ppm) {
        let gained = self.gained(now);
        let left = self.slew.map_or(Duration::ZERO, |slew| slew.gain.saturating_sub(gained));
        self.offset += gained;
        self.slew = Some(Slew { since: now, gain: left + by, rate });
    }

    fn gained(self, now: Time) -> Duration {
        self.slew.map_or(Duration::ZERO, |slew| slew.gained(now))
    }
}

/// The clock by which a client judges its lease. It can be set ahead and back.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct ClientClock {
    /// How far it was set ahead, as a clock that is only ever set forward.
    ahead: Clock,
    /// How far it was set back, in the same way.
    behind: Clock,
}

/// The end of a lease, for which a client waits by its own clock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct LeaseDeadline {
    /// The true time at which it comes if nobody sets the clock.
    at: Time,
    /// How far the clock had been set when the client began to wait.
    ahead: Duration,
    behind: Duration,
}

impl ClientClock {
    /// Sets the clock, little by little if there is a rate.
    pub fn adjust(&mut self, now: Time, to: ClockDirection, by: Duration, rate: Option<Ppm>) {
        let clock = match to {
            ClockDirection::Forward => &mut self.ahead,
            ClockDirection::Backward => &mut self.behind,
        };
        match rate {
            Some(rate) => clock.slew(now, by, rate),
            None => clock.step(by),
        }
    }

    /// What it shows at the true time `now`. Only readings of clients can be compared with it.
    pub fn reading_at(self, now: Time) -> Time {
        self.ahead.reading_at(now) + EPOCH - self.behind.reading_at(now).since(now)
    }

    /// The first true time from `now` on at which it shows `reading`, if nobody sets it meanwhile.
    pub fn time_of_reading(self, reading: Time, mut now: Time) -> Time {
        while self.reading_at(now) < reading {
            // No clock runs twice as fast as it should, so this does not overshoot.
            now = now + (reading.since(self.reading_at(now)) / 2).max(Duration::from_micros(1));
        }
        now
    }

    /// Whether it was ever set.
    pub fn was_adjusted(self) -> bool {
        self != ClientClock::default()
    }

    /// The end of a lease that is over at the true time `at`, as the client learns at `now`.
    pub fn lease_deadline(self, now: Time, at: Time) -> LeaseDeadline {
        let [ahead, behind] =
            [self.ahead, self.behind].map(|clock| clock.reading_at(now).since(now));
        LeaseDeadline { at, ahead, behind }
    }

    /// Whether the clock shows that a lease is over.
    pub fn has_reached(self, end: LeaseDeadline, now: Time) -> bool {
        self.ahead.reading_at(now) >= self.target_reading(end, now)
    }

    /// When the clock will show that, if nobody sets it meanwhile. If it runs too slowly, that may
    /// be too early, so ask again then.
    pub fn time_of_deadline(self, end: LeaseDeadline, now: Time) -> Time {
        self.ahead.time_of_reading(self.target_reading(end, now)).max(now)
    }

    /// What the clock would have to show if it had only been set ahead.
    fn target_reading(self, end: LeaseDeadline, now: Time) -> Time {
        let lost = self.behind.reading_at(now).since(now).saturating_sub(end.behind);
        end.at + end.ahead + lost
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_whose_clock_is_set_sees_its_lease_end_so_much_later_or_earlier() {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let mut clock = ClientClock::default();
        let end = clock.lease_deadline(at(0), at(5_000));
        assert!(!clock.has_reached(end, at(4_999)) && clock.has_reached(end, at(5_000)));
        clock.adjust(at(1_000), ClockDirection::Backward, Duration::from_secs(3), None);
        assert_eq!(clock.time_of_deadline(end, at(1_000)), at(8_000));
        assert!(!clock.has_reached(end, at(7_999)) && clock.has_reached(end, at(8_000)));
        clock.adjust(at(2_000), ClockDirection::Forward, Duration::from_secs(4), None);
        assert_eq!(clock.time_of_deadline(end, at(2_000)), at(4_000));
        // A client that begins to wait afterwards does not notice.
        assert_eq!(
            clock.time_of_deadline(clock.lease_deadline(at(2_000), at(9_000)), at(2_000)),
            at(9_000)
        );
    }

    #[test]
    fn a_client_whose_clock_runs_slowly_finds_the_end_of_its_lease_by_asking_again() {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let mut clock = ClientClock::default();
        let end = clock.lease_deadline(at(0), at(10_000));
        clock.adjust(
            at(0),
            ClockDirection::Backward,
            Duration::from_secs(60),
            Some(Ppm::new(100_000)),
        );
        let mut now = at(0);
        let mut looks = 0;
        while !clock.has_reached(end, now) {
            let next = clock.time_of_deadline(end, now);
            assert!(next > now);
            (now, looks) = (next, looks + 1);
        }
        assert_eq!(now.as_micros() / 1_000, 11_111);
        assert!(looks < 10);
    }

    const DEFAULT_SLEW_RATE: Ppm = Ppm::new(500);

    #[test]
    fn a_clock_that_is_slewed_gains_half_a_millisecond_a_second_until_it_is_right() {
        let mut clock = Clock::default();
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        clock.slew(at(1_000), Duration::from_millis(3), DEFAULT_SLEW_RATE);
        assert_eq!(clock.reading_at(at(1_000)), at(1_000));
        assert_eq!(clock.reading_at(at(3_000)), at(3_001));
        assert_eq!(clock.reading_at(at(7_000)), at(7_003));
        assert_eq!(clock.reading_at(at(60_000)), at(60_003));
    }

    #[test]
    fn a_clock_shows_a_reading_when_it_says_it_will_and_not_before() {
        for rate in [1, 500, 83_333].map(Ppm::new) {
            let mut clock = Clock::default();
            clock.step(Duration::from_millis(7));
            clock.slew(Time::from_micros(1_234_567), Duration::from_millis(4), rate);
            clock.slew(Time::from_micros(2_000_001), Duration::from_millis(2), rate);
            for micros in (1_300_000..20_000_000).step_by(997) {
                let reading = Time::from_micros(micros);
                let when = clock.time_of_reading(reading);
                assert!(clock.reading_at(when) >= reading, "{reading} is shown by {when}");
                if when > Time::from_micros(2_000_001) {
                    let before = when - Duration::from_micros(1);
                    assert!(
                        clock.reading_at(before) < reading,
                        "{reading} is not shown before {when}"
                    );
                }
            }
        }
    }
}
