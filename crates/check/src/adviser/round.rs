//! The lengths that advice may have.

use locksim_model::Duration;
use locksim_model::limits::last_passing;

pub const SECOND: Duration = Duration::from_secs(1);

const HOUR: u64 = 3_600;

/// Up to so many seconds, in steps of so many.
type Scale = &'static [(u64, u64)];

/// The lengths that people write into a configuration.
const ROUND: Scale = &[
    (20, 1),
    (120, 5),
    (300, 10),
    (1_200, 60),
    (2 * HOUR, 300),
    (6 * HOUR, 1_800),
    (48 * HOUR, HOUR),
];

/// For when every second counts.
const FINE: Scale = &[(300, 1), (HOUR, 10), (48 * HOUR, 60)];

/// Some lengths, the shortest first.
#[derive(Clone)]
pub struct Lengths(Vec<Duration>);

impl Lengths {
    /// The round multiples of a step.
    pub fn round(step: Duration) -> Lengths {
        Lengths::of(ROUND, step)
    }

    /// More of them, and less round.
    pub fn fine(step: Duration) -> Lengths {
        Lengths::of(FINE, step)
    }

    fn of(scale: Scale, step: Duration) -> Lengths {
        let starts = [0].into_iter().chain(scale.iter().map(|(end, _)| *end));
        let seconds = starts
            .zip(scale)
            .flat_map(|(start, &(end, by))| (start / by + 1..=end / by).map(move |it| it * by));
        Lengths(seconds.map(Duration::from_secs).filter(|it| it.round_up(step) == *it).collect())
    }

    /// This length, and all that are longer.
    pub fn from(&self, least: Duration) -> Lengths {
        let longer = self.0.iter().copied().filter(|it| *it > least);
        Lengths((!least.is_zero()).then_some(least).into_iter().chain(longer).collect())
    }

    /// Those that are not longer than this.
    pub fn up_to(&self, most: Duration) -> Lengths {
        Lengths(self.0.iter().copied().filter(|it| *it <= most).collect())
    }

    /// The lengths from the shortest that passes on. All longer ones are taken to pass too.
    pub fn passing(&self, passes: impl Fn(Duration) -> bool) -> &[Duration] {
        &self.0[self.count(|it| !passes(it))..]
    }

    /// The longest that passes. All shorter ones are taken to pass too.
    pub fn longest(&self, passes: impl Fn(Duration) -> bool) -> Option<Duration> {
        self.0[..self.count(passes)].last().copied()
    }

    /// For how many lengths at the beginning something holds. Runs with long ones are slow, so it begins
    /// with the short ones.
    fn count(&self, holds: impl Fn(Duration) -> bool) -> usize {
        let holds = |count: u64| self.0.get(count as usize - 1).is_some_and(|it| holds(*it));
        let mut count = 1;
        while holds(count) {
            count *= 2;
        }
        last_passing(count / 2, count, holds) as usize
    }
}

/// The next round length.
pub fn round_up(length: Duration) -> Duration {
    let round = Lengths::round(SECOND);
    round.passing(|it| it >= length).first().copied().unwrap_or(length)
}

/// The longest length that is not above this one, and not too odd. It is zero below a second.
pub fn round_down(length: Duration) -> Duration {
    Lengths::fine(SECOND).longest(|it| it <= length).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_longer_length_is_rounded_more() {
        let seconds = |it| round_up(Duration::from_secs(it)).as_millis() / 1_000;
        assert_eq!([0, 7, 21, 121, 301, 1_808].map(seconds), [1, 7, 25, 130, 360, 2_100]);
    }

    #[test]
    fn a_search_can_find_the_first_or_the_last_length_or_none() {
        let minutes = Lengths::round(Duration::from_secs(60));
        assert_eq!(minutes.passing(|_| true)[0], Duration::from_secs(60));
        assert_eq!(minutes.longest(|_| true), Some(Duration::from_secs(48 * HOUR)));
        assert!(minutes.passing(|_| false).is_empty() && minutes.longest(|_| false).is_none());
    }
}
