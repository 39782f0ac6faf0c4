//! Finds the values of one duration at which the outcome of a run changes.

use locksim_model::{Duration, OutcomeClass};

/// How precisely a boundary is found.
const PRECISION: Duration = Duration::from_millis(1);

/// The start of a range of values with one outcome.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Boundary {
    /// The first value of the range, in whole milliseconds.
    pub from: Duration,
    /// The outcome with this value, and with those up to the next boundary.
    pub class: OutcomeClass,
}

/// Returns all boundaries from zero to `max`, the first of them at zero.
///
/// It samples the range in `parts` equal steps, and bisects wherever two samples differ. If the outcome
/// changes and changes back between two samples, neither change is found.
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

    /// What is found between 0 and 1 s with so many parts, and how many values were tried.
    fn find(parts: u64, ends: impl Fn(u64) -> OutcomeClass) -> (Vec<(u64, OutcomeClass)>, u32) {
        let mut tried = 0;
        let found = find_boundaries(millis(1_000), parts, |value| {
            tried += 1;
            ends(value.as_millis())
        });
        (found.iter().map(|boundary| (boundary.from.as_millis(), boundary.class)).collect(), tried)
    }

    #[test]
    fn a_boundary_is_the_first_millisecond_of_what_follows_it() {
        for first in 1..=1_000 {
            let (found, tried) =
                find(
                    8,
                    |value| {
                        if value < first { OutcomeClass::Safe } else { OutcomeClass::Corrupted }
                    },
                );
            assert_eq!(found, [(0, OutcomeClass::Safe), (first, OutcomeClass::Corrupted)]);
            assert!(tried <= 9 + 7, "{tried} of 125 values between two samples");
        }
    }

    #[test]
    fn several_boundaries_between_two_samples_are_all_found() {
        let (found, _) = find(4, |value| match value {
            0..=600 => OutcomeClass::Safe,
            601..=602 => OutcomeClass::AtRisk,
            603..=640 => OutcomeClass::Corrupted,
            _ => OutcomeClass::Protected,
        });
        let all = [
            (0, OutcomeClass::Safe),
            (601, OutcomeClass::AtRisk),
            (603, OutcomeClass::Corrupted),
            (641, OutcomeClass::Protected),
        ];
        assert_eq!(found, all);
    }

    #[test]
    fn the_last_boundary_before_a_sample_says_how_the_run_ends_at_the_sample() {
        let (found, _) = find(4, |value| match value {
            100..200 | 240..260 => OutcomeClass::Corrupted,
            _ => OutcomeClass::Safe,
        });
        let at_sample = found.iter().rev().find(|(from, _)| *from <= 250);
        assert_eq!(at_sample.map(|(_, class)| *class), Some(OutcomeClass::Corrupted));
        let all =
            [(0, OutcomeClass::Safe), (100, OutcomeClass::Corrupted), (260, OutcomeClass::Safe)];
        assert_eq!(found, all);
    }

    #[test]
    fn a_class_that_never_changes_takes_no_more_than_the_samples() {
        assert_eq!(find(10, |_| OutcomeClass::Safe), (vec![(0, OutcomeClass::Safe)], 11));
    }

    #[test]
    fn a_class_may_come_back() {
        let (found, _) = find(20, |value| match value {
            300..700 => OutcomeClass::Corrupted,
            _ => OutcomeClass::Safe,
        });
        let back =
            [(0, OutcomeClass::Safe), (300, OutcomeClass::Corrupted), (700, OutcomeClass::Safe)];
        assert_eq!(found, back);
    }
}
