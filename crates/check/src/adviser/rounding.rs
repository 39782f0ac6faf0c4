//! The lengths that advice may have.

use locksim_model::Duration;
use locksim_model::limits::last_passing;

pub const SECOND: Duration = Duration::from_secs(1);

const SECS_PER_HOUR: u64 = 3_600;

/// Up to so many seconds, in steps of so many.
type Scale = &'static [(u64, u64)];

/// The lengths that people write into a configuration.
const COARSE_SCALE: Scale = &[
    (20, 1),
    (120, 5),
    (300, 10),
    (1_200, 60),
    (2 * SECS_PER_HOUR, 300),
    (6 * SECS_PER_HOUR, 1_800),
    (48 * SECS_PER_HOUR, SECS_PER_HOUR),
];

/// For when every second counts.
const FINE_SCALE: Scale = &[(300, 1), (SECS_PER_HOUR, 10), (48 * SECS_PER_HOUR, 60)];

/// Some lengths, the shortest first.
#[derive(Clone)]
pub struct DurationGrid(Vec<Duration>);

impl DurationGrid {
    /// The round multiples of a step.
    pub fn coarse(step: Duration) -> DurationGrid {
        DurationGrid::from_scale(COARSE_SCALE, step)
    }

    /// More of them, and less round.
    pub fn fine(step: Duration) -> DurationGrid {
        DurationGrid::from_scale(FINE_SCALE, step)
    }

    fn from_scale(scale: Scale, step: Duration) -> DurationGrid {
        let starts = [0].into_iter().chain(scale.iter().map(|(end, _)| *end));
        let seconds = starts
            .zip(scale)
            .flat_map(|(start, &(end, by))| (start / by + 1..=end / by).map(move |it| it * by));
        DurationGrid(
            seconds.map(Duration::from_secs).filter(|it| it.round_up(step) == *it).collect(),
        )
    }

    /// This length, and all that are longer.
    pub fn starting_at(&self, least: Duration) -> DurationGrid {
        let longer = self.0.iter().copied().filter(|it| *it > least);
        DurationGrid((!least.is_zero()).then_some(least).into_iter().chain(longer).collect())
    }

    /// Those that are not longer than this.
    pub fn up_to(&self, most: Duration) -> DurationGrid {
        DurationGrid(self.0.iter().copied().filter(|it| *it <= most).collect())
    }

    /// The lengths from the shortest that passes on. All longer ones are taken to pass too.
    pub fn passing_suffix(&self, passes: impl Fn(Duration) -> bool) -> &[Duration] {
        &self.0[self.partition_point(|it| !passes(it))..]
    }

    /// The longest that passes. All shorter ones are taken to pass too.
    pub fn longest_passing(&self, passes: impl Fn(Duration) -> bool) -> Option<Duration> {
        self.0[..self.partition_point(passes)].last().copied()
    }

    /// For how many lengths at the beginning something holds. Runs with long ones are slow, so it begins
    /// with the short ones.
    fn partition_point(&self, holds: impl Fn(Duration) -> bool) -> usize {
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
    let round = DurationGrid::coarse(SECOND);
    round.passing_suffix(|it| it >= length).first().copied().unwrap_or(length)
}

/// The longest length that is not above this one, and not too odd. It is zero below a second.
pub fn round_down(length: Duration) -> Duration {
    DurationGrid::fine(SECOND).longest_passing(|it| it <= length).unwrap_or_default()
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
        let minutes = DurationGrid::coarse(Duration::from_secs(60));
        assert_eq!(minutes.passing_suffix(|_| true)[0], Duration::from_secs(60));
        assert_eq!(
            minutes.longest_passing(|_| true),
            Some(Duration::from_secs(48 * SECS_PER_HOUR))
        );
        assert!(
            minutes.passing_suffix(|_| false).is_empty()
                && minutes.longest_passing(|_| false).is_none()
        );
    }
}
