//! The only source of randomness in a run.

use std::hash::{Hash, Hasher};

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::time::Duration;

/// How clients choose a backoff from the range that their library allows. With the longest, a reply also
/// loses any race with a timeout.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Backoff {
    /// At random, from the setup's seed.
    Seeded,
    /// Always the shortest.
    Shortest,
    /// Always the longest. A waiter that knows when the lease expires, as on Kubernetes, shortens
    /// its backoffs just enough to miss that instant, which delays its takeover the most.
    Longest,
}

/// A random number generator that depends only on its seed, both natively and in WebAssembly. It
/// uses ChaCha8 and draws only fixed-width values.
///
/// It is seeded lazily, because most runs never draw from it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Random {
    seed: u32,
    pub backoff: Backoff,
    generator: Option<ChaCha8Rng>,
}

impl Hash for Random {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.seed.hash(state);
        self.generator.as_ref().map(ChaCha8Rng::get_word_pos).hash(state);
    }
}

impl Random {
    /// Creates a generator from a setup's seed.
    pub fn new(seed: u32, backoff: Backoff) -> Random {
        Random { seed, backoff, generator: None }
    }

    fn generator(&mut self) -> &mut ChaCha8Rng {
        self.generator.get_or_insert_with(|| ChaCha8Rng::seed_from_u64(u64::from(self.seed)))
    }

    /// Returns a uniformly distributed duration in `0..=max`.
    pub fn duration_up_to(&mut self, max: Duration) -> Duration {
        if max.is_zero() {
            return max;
        }
        Duration::from_micros(self.generator().random_range(0..=max.as_micros()))
    }

    /// Returns the random part of a backoff, in `0..=max`.
    pub fn backoff_up_to(&mut self, max: Duration) -> Duration {
        match self.backoff {
            Backoff::Seeded => self.duration_up_to(max),
            Backoff::Shortest => Duration::ZERO,
            Backoff::Longest => max,
        }
    }

    /// Returns whether a reply is handled before a timeout that is also due. The [`Backoff`] decides that
    /// like any other delay.
    pub fn reply_wins_race(&mut self) -> bool {
        self.backoff_up_to(Duration::from_micros(1)).is_zero()
    }

    /// Returns 16 random bits.
    pub fn next_u16(&mut self) -> u16 {
        self.generator().random()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seed_produces_stable_sequence() {
        let mut random = Random::new(7, Backoff::Seeded);
        let second = Duration::from_secs(1);
        let drawn = [157_796, 167_989, 704_276].map(Duration::from_micros);
        assert_eq!([(); 3].map(|()| random.duration_up_to(second)), drawn);
        assert_eq!(random.next_u16(), 15_075);
    }

    #[test]
    fn zero_range_does_not_initialize_generator() {
        let mut random = Random::new(7, Backoff::Seeded);
        assert_eq!(random.duration_up_to(Duration::ZERO), Duration::ZERO);
        assert!(random.generator.is_none(), "the generator should not be seeded");
    }
}
