//! How long a client waits before it opens a new connection or resends a request.

use std::ops::RangeInclusive;

use crate::random::{Backoff, Random};
use crate::time::Duration;

/// The number of failures after which every backoff has stopped growing.
pub(crate) const MAX_GROWTH_STEPS: u32 = 40;

/// How long a client waits before it opens a new connection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReconnectBackoff {
    /// The lock library sees each error, and waits for a time that does not depend on earlier ones.
    Uniform(UniformBackoff),
    /// A driver below the lock library reconnects in the background, and queues requests until then.
    Exponential(ExponentialBackoff),
}

impl ReconnectBackoff {
    /// No wait.
    pub const IMMEDIATE: ReconnectBackoff = ReconnectBackoff::Uniform(UniformBackoff::ZERO);

    /// Creates a backoff that is drawn from `range` each time.
    pub const fn uniform(range: RangeInclusive<Duration>) -> ReconnectBackoff {
        let backoff = UniformBackoff { shortest: *range.start(), longest: *range.end() };
        ReconnectBackoff::Uniform(backoff)
    }

    /// Returns this backoff with another upper limit.
    #[must_use]
    pub fn capped_at(self, longest: Duration) -> ReconnectBackoff {
        match self {
            ReconnectBackoff::Uniform(backoff) => {
                ReconnectBackoff::uniform(backoff.shortest.min(longest)..=longest)
            }
            ReconnectBackoff::Exponential(backoff) => {
                ReconnectBackoff::Exponential(ExponentialBackoff { longest, ..backoff })
            }
        }
    }

    /// Returns the wait of the lock library itself, which has none if its driver reconnects.
    pub fn of_library(self) -> UniformBackoff {
        match self {
            ReconnectBackoff::Uniform(backoff) => backoff,
            ReconnectBackoff::Exponential(_) => UniformBackoff::ZERO,
        }
    }

    /// Returns the wait that follows `failures` earlier ones.
    pub(crate) fn after(self, failures: u32) -> UniformBackoff {
        match self {
            ReconnectBackoff::Uniform(backoff) => backoff,
            ReconnectBackoff::Exponential(backoff) => backoff.after(failures),
        }
    }
}

/// When TCP sends a message again that a partition has dropped.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Retransmission {
    /// As soon as the partition heals, which is the best case.
    Immediate,
    /// At Linux's next attempt. Its wait starts at about 0.2 s, and doubles up to 2 min.
    Doubling,
}

impl Retransmission {
    /// Returns how long it takes until the next attempt, if the first was lost `elapsed` ago.
    pub(crate) fn time_to_next_attempt(self, elapsed: Duration) -> Duration {
        const FIRST_WAIT: Duration = Duration::from_millis(210);
        const LONGEST_WAIT: Duration = Duration::from_secs(120);
        if self == Retransmission::Immediate {
            return Duration::ZERO;
        }

        let mut attempt = FIRST_WAIT;
        while attempt < elapsed {
            attempt += attempt.min(LONGEST_WAIT);
        }
        attempt.saturating_sub(elapsed)
    }
}

/// A wait that is drawn from a range.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct UniformBackoff {
    shortest: Duration,
    longest: Duration,
}

impl UniformBackoff {
    const ZERO: UniformBackoff =
        UniformBackoff { shortest: Duration::ZERO, longest: Duration::ZERO };

    /// Returns the shortest wait.
    pub fn shortest(self) -> Duration {
        self.shortest
    }

    /// Returns the longest wait.
    pub fn longest(self) -> Duration {
        self.longest
    }

    /// Returns by how much two waits can differ.
    pub(crate) fn spread(self) -> Duration {
        self.longest.saturating_sub(self.shortest)
    }

    /// Returns whether the wait depends on chance.
    pub(crate) fn is_random(self) -> bool {
        self.shortest < self.longest
    }

    /// Returns the next wait.
    pub(crate) fn draw(self, random: &mut Random) -> Duration {
        self.shortest + random.backoff_up_to(self.spread())
    }
}

/// A wait that grows with each failure.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ExponentialBackoff {
    /// The first wait, which `longest` does not limit.
    pub first: Duration,
    /// Each wait as a percentage of the one before.
    pub growth_percent: u64,
    /// The upper limit of the later waits, before jitter.
    pub longest: Duration,
    /// The random part of each wait.
    pub jitter: BackoffJitter,
}

/// The random part of a wait.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum BackoffJitter {
    /// Each wait but the first is up to this many percent shorter or longer.
    Percent(u64),
    /// Up to this duration is added.
    Added(Duration),
    /// The wait is anything from zero to its nominal value.
    Full,
}

impl ExponentialBackoff {
    /// Creates a backoff that always waits for `delay`.
    pub const fn constant(delay: Duration) -> ExponentialBackoff {
        let jitter = BackoffJitter::Percent(0);
        ExponentialBackoff { first: delay, growth_percent: 100, longest: delay, jitter }
    }

    /// Returns the wait that follows `failures` earlier ones.
    pub(crate) fn after(self, failures: u32) -> UniformBackoff {
        let grow = |wait: Duration, _| (wait * self.growth_percent / 100).min(self.longest);
        let nominal = (0..failures.min(MAX_GROWTH_STEPS)).fold(self.first, grow);
        match self.jitter {
            BackoffJitter::Percent(percent) => {
                let spread = if failures == 0 { Duration::ZERO } else { nominal * percent / 100 };
                UniformBackoff {
                    shortest: nominal.saturating_sub(spread),
                    longest: nominal + spread,
                }
            }
            BackoffJitter::Added(jitter) => {
                UniformBackoff { shortest: nominal, longest: nominal + jitter }
            }
            BackoffJitter::Full => UniformBackoff { shortest: Duration::ZERO, longest: nominal },
        }
    }

    /// Returns how long it takes until the next attempt, if every attempt has failed for `elapsed`.
    ///
    /// With [`Backoff::Longest`], that is the worst case: short waits fit in as many failures as they
    /// can, the last of those comes as late as it can, and the longest wait follows it.
    pub(crate) fn time_to_next_attempt(self, elapsed: Duration, random: &mut Random) -> Duration {
        let mut earliest_failure = Duration::ZERO;
        let mut latest_failure = Duration::ZERO;
        for failures in 0..MAX_GROWTH_STEPS {
            let range = self.after(failures);
            let wait = range.draw(random);
            let shortest = if random.backoff == Backoff::Longest { range.shortest } else { wait };
            if earliest_failure + shortest >= elapsed {
                return (latest_failure.min(elapsed) + wait).saturating_sub(elapsed);
            }
            earliest_failure += shortest;
            latest_failure += wait;
        }
        // By now, the attempts can have any phase.
        random.backoff_up_to(self.after(MAX_GROWTH_STEPS).longest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GRPC: ExponentialBackoff = ExponentialBackoff {
        first: Duration::from_secs(1),
        growth_percent: 160,
        longest: Duration::from_secs(120),
        jitter: BackoffJitter::Percent(20),
    };

    #[test]
    fn no_seed_reconnects_later_than_the_worst_case() {
        for elapsed in (1..400).map(|step| Duration::from_millis(step * step * 50)) {
            let wait =
                |seed, backoff| GRPC.time_to_next_attempt(elapsed, &mut Random::new(seed, backoff));
            let worst = wait(0, Backoff::Longest);
            assert!((0..20).all(|seed| wait(seed, Backoff::Seeded) <= worst), "{elapsed}");
        }
    }
}
