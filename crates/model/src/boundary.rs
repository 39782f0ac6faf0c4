//! Finds the values of one setting at which a run begins to end differently.

use super::property::OutcomeClass;
use super::time::Duration;

/// How exactly a boundary is found.
const EXACT: Duration = Duration::from_millis(1);

/// From where on a run ends in some way.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Boundary {
    /// The first value with which it does, in whole milliseconds unless it is the least one.
    pub from: Duration,
    /// How the run ends with this value, and with those up to the next boundary.
    pub class: OutcomeClass,
}

/// A search for all boundaries between two values, by sampling and bisection.
///
/// It runs nothing itself: `next_value` names the value to try next, and
/// [`record`](Boundaries::record) takes how the run ends with it. So the caller can stop in between.
///
/// If the class changes and changes back between two samples, neither change is found.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Boundaries {
    least: Duration,
    most: Duration,
    /// Into how many parts the samples divide what is between the least value and the greatest.
    parts: u64,
    /// The number of the sample that was tried last.
    sample: u64,
    /// How the run ends with that sample.
    at_sample: OutcomeClass,
    /// The greatest value up to which the run is known to end as after the last boundary.
    same: Duration,
    /// While a boundary is being narrowed down: a greater value with which the run ends in another
    /// way, and that way.
    other: Option<Boundary>,
    found: Vec<Boundary>,
}

impl Boundaries {
    /// Looks between two values. The samples divide the range between them into this many parts.
    pub fn new(least: Duration, most: Duration, parts: u64) -> Boundaries {
        Boundaries {
            least,
            most,
            parts,
            sample: 0,
            at_sample: OutcomeClass::Safe,
            same: least,
            other: None,
            found: Vec::new(),
        }
    }

    /// The value to try next, or `None` if all boundaries have been found.
    pub fn next_value(&self) -> Option<Duration> {
        if self.found.is_empty() {
            return Some(self.least);
        }
        match self.other {
            Some(other) => Some(self.middle(other.from)),
            None => (self.sample < self.parts).then(|| self.value(self.sample + 1)),
        }
    }

    /// Takes how the run ends with the value that `next_value` names.
    pub fn record(&mut self, class: OutcomeClass) {
        let Some(value) = self.next_value() else {
            return;
        };
        let Some(last) = self.found.last().copied() else {
            self.found.push(Boundary { from: value, class });
            return;
        };
        if self.other.is_none() {
            self.sample += 1;
            self.at_sample = class;
        }
        if class == last.class {
            self.same = value;
        } else {
            self.other = Some(Boundary { from: value, class });
        }
        // There may be several changes between two samples, one soon after the other.
        while let Some(next) = self.other.filter(|other| other.from <= self.same + EXACT) {
            self.found.push(next);
            self.same = next.from;
            self.other = (next.class != self.at_sample)
                .then(|| Boundary { from: self.value(self.sample), class: self.at_sample });
            if self.other.is_none() {
                self.same = self.value(self.sample);
            }
        }
    }

    /// How the run ends with every value, as far as known. The first entry is the least value.
    pub fn found(&self) -> &[Boundary] {
        &self.found
    }

    /// A sample.
    fn value(&self, sample: u64) -> Duration {
        let whole = self.most.saturating_sub(self.least);
        whole_millis(self.least + whole * sample / self.parts)
    }

    fn middle(&self, other: Duration) -> Duration {
        whole_millis(self.same + other.saturating_sub(self.same) / 2).max(self.same + EXACT)
    }
}

fn whole_millis(length: Duration) -> Duration {
    Duration::from_millis(length.as_millis())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn millis(millis: u64) -> Duration {
        Duration::from_millis(millis)
    }

    /// What is found between 0 and 1 s with so many parts, and how many values were tried.
    fn find(parts: u64, ends: impl Fn(u64) -> OutcomeClass) -> (Vec<(u64, OutcomeClass)>, u32) {
        let mut search = Boundaries::new(Duration::ZERO, millis(1_000), parts);
        let mut tried = 0;
        while let Some(value) = search.next_value() {
            search.record(ends(value.as_millis()));
            tried += 1;
        }
        let found = search.found().iter();
        (found.map(|boundary| (boundary.from.as_millis(), boundary.class)).collect(), tried)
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
