//! Finds the values at which a run's outcome class changes as one duration parameter increases.

use locksim_model::{Duration, OutcomeClass};

/// The precision with which the binary search locates a boundary.
const PRECISION: Duration = Duration::from_millis(1);

/// A parameter value at which the outcome class changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Boundary {
    /// The smallest value that has the new outcome class, in whole milliseconds.
    pub from: Duration,
    /// The outcome class from this value up to the next boundary.
    pub class: OutcomeClass,
}

/// Returns all boundaries between zero and `max`. The first boundary is always at zero.
///
/// Samples the range in `parts` equal steps and bisects wherever adjacent samples differ. If the
/// class changes and then changes back between two samples, both changes may be missed.
pub fn find_boundaries(
    max: Duration,
    parts: u64,
    mut class_at: impl FnMut(Duration) -> OutcomeClass,
) -> Vec<Boundary> {
    let mut probe = |from| Boundary { from, class: class_at(from) };
    let mut low = probe(Duration::ZERO);
    let mut found = vec![low];
    for part in 1..=parts {
        let sample = probe(truncate_to_millis(max * part / parts));
        // There may be several changes between two samples.
        while low.class != sample.class {
            let mut high = sample;
            while high.from > low.from + PRECISION {
                let middle = truncate_to_millis(low.from + high.from.saturating_sub(low.from) / 2);
                let middle = probe(middle.max(low.from + PRECISION));
                if middle.class == low.class { low = middle } else { high = middle }
            }
            found.push(high);
            low = high;
        }
        low = sample;
    }
    found
}

fn truncate_to_millis(duration: Duration) -> Duration {
    Duration::from_millis(duration.as_millis())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn millis(millis: u64) -> Duration {
        Duration::from_millis(millis)
    }

    /// Returns the boundaries between 0 and 1 s, in milliseconds, and the number of probes.
    fn find(parts: u64, class_at: impl Fn(u64) -> OutcomeClass) -> (Vec<(u64, OutcomeClass)>, u32) {
        let mut probes = 0;
        let found = find_boundaries(millis(1_000), parts, |value| {
            probes += 1;
            class_at(value.as_millis())
        });
        (found.iter().map(|boundary| (boundary.from.as_millis(), boundary.class)).collect(), probes)
    }

    #[test]
    fn boundary_is_first_millisecond_of_new_class() {
        for first in 1..=1_000 {
            let (found, probes) =
                find(
                    8,
                    |value| {
                        if value < first { OutcomeClass::Safe } else { OutcomeClass::Corrupted }
                    },
                );
            assert_eq!(found, [(0, OutcomeClass::Safe), (first, OutcomeClass::Corrupted)]);
            assert!(probes <= 9 + 7, "{probes} probes exceed 9 samples plus 7 bisection steps");
        }
    }

    #[test]
    fn finds_multiple_boundaries_between_samples() {
        let (found, _) = find(4, |value| match value {
            0..=600 => OutcomeClass::Safe,
            601..=602 => OutcomeClass::AtRisk,
            603..=640 => OutcomeClass::Corrupted,
            _ => OutcomeClass::Protected,
        });
        let expected = [
            (0, OutcomeClass::Safe),
            (601, OutcomeClass::AtRisk),
            (603, OutcomeClass::Corrupted),
            (641, OutcomeClass::Protected),
        ];
        assert_eq!(found, expected);
    }

    #[test]
    fn sampled_value_keeps_its_class_when_boundaries_are_missed() {
        let (found, _) = find(4, |value| match value {
            100..200 | 240..260 => OutcomeClass::Corrupted,
            _ => OutcomeClass::Safe,
        });
        let at_sample = found.iter().rev().find(|(from, _)| *from <= 250);
        assert_eq!(at_sample.map(|(_, class)| *class), Some(OutcomeClass::Corrupted));
        let expected =
            [(0, OutcomeClass::Safe), (100, OutcomeClass::Corrupted), (260, OutcomeClass::Safe)];
        assert_eq!(found, expected);
    }

    #[test]
    fn skips_bisection_if_class_never_changes() {
        assert_eq!(find(10, |_| OutcomeClass::Safe), (vec![(0, OutcomeClass::Safe)], 11));
    }

    #[test]
    fn finds_both_boundaries_when_class_changes_back() {
        let (found, _) = find(20, |value| match value {
            300..700 => OutcomeClass::Corrupted,
            _ => OutcomeClass::Safe,
        });
        let expected =
            [(0, OutcomeClass::Safe), (300, OutcomeClass::Corrupted), (700, OutcomeClass::Safe)];
        assert_eq!(found, expected);
    }
}
