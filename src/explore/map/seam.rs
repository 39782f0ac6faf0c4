//! How boundaries go on from one column of a map to the next.

use super::axes::Range;
use super::class_at;
use crate::sim::{Boundary, Duration, OutcomeClass};

/// A boundary that moves by more than this many half steps between two columns is looked at more
/// closely: it may jump.
const STEEP: u64 = 3;

/// Where a steep boundary is looked at: at these quarters of the way from its lower to its higher
/// value.
const LOOKS: [u64; 2] = [1, 3];
/// If both looks find the boundary within this distance, it jumps.
const SAME: Duration = Duration::from_millis(2);

/// How two columns beside each other are joined.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Seam {
    /// Both columns have the same results in the same order. One entry for each boundary: the
    /// values between the columns at which it was found. Empty if nobody looked, as for the first
    /// boundary.
    Joined(Vec<Vec<Duration>>),
    /// The results differ. Below this value they are those of the left column, from it on those of
    /// the right.
    Apart(Duration),
}

/// An open question about a seam: with a certain value of the vertical axis, where between the two
/// columns does the result change?
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OpenSeam {
    /// The place of the seam, which is that of the column to its left.
    pub seam: usize,
    /// The boundary to look for. `None`: any boundary.
    boundary: Option<usize>,
    /// The value of the vertical axis.
    pub at: Duration,
}

impl OpenSeam {
    /// Closes it with what was found between the two columns.
    pub fn close(self, seams: &mut [Seam], found: &[Boundary]) {
        let [_, Boundary { from, .. }, ..] = found else {
            return;
        };
        match (seams.get_mut(self.seam), self.boundary) {
            (Some(Seam::Apart(at)), None) => *at = *from,
            (Some(Seam::Joined(looks)), Some(boundary)) => looks[boundary].push(*from),
            (Some(Seam::Apart(_) | Seam::Joined(_)) | None, _) => {}
        }
    }
}

impl Seam {
    /// The seam between two columns before any run between them is tried, and the questions that
    /// are open.
    pub fn between(
        seam: usize,
        left: &[Boundary],
        right: &[Boundary],
        middle: Duration,
        up: &Range,
    ) -> (Seam, Vec<OpenSeam>) {
        let ends = |column: &[Boundary]| -> Vec<OutcomeClass> {
            column.iter().map(|boundary| boundary.class).collect()
        };
        if ends(left) != ends(right) {
            let at = widest_difference(left, right, up.last());
            let open = at.map(|at| OpenSeam { seam, boundary: None, at });
            return (Seam::Apart(middle), open.into_iter().collect());
        }
        let looks = left.iter().zip(right).enumerate().flat_map(|(boundary, (left, right))| {
            let (low, high) = (left.from.min(right.from), left.from.max(right.from));
            let far = high.saturating_sub(low);
            let looks = if far * 2 > up.step * STEEP { &LOOKS[..] } else { &[] };
            let look = move |quarters: &u64| low + far * *quarters / 4;
            looks.iter().map(move |quarters| OpenSeam {
                seam,
                boundary: Some(boundary),
                at: look(quarters),
            })
        });
        (Seam::Joined(vec![Vec::new(); left.len()]), looks.collect())
    }

    /// The value between the two columns at which a boundary jumps, if it does.
    pub fn jump(&self, boundary: usize) -> Option<Duration> {
        let Seam::Joined(looks) = self else {
            return None;
        };
        // One look alone cannot tell whether it jumps.
        let [one, other] = *looks[boundary].as_slice() else {
            return None;
        };
        let (first, last) = (one.min(other), one.max(other));
        (last <= first + SAME).then_some(first)
    }

    /// The column at the value `across`, between `left` and `right`. `whole` is the distance
    /// between these two, and `part` the distance from the left one.
    pub fn column(
        &self,
        left: &[Boundary],
        right: &[Boundary],
        across: Duration,
        (part, whole): (Duration, Duration),
    ) -> Vec<Boundary> {
        if let Seam::Apart(at) = self {
            return if across < *at { left } else { right }.to_vec();
        }
        let pairs = left.iter().zip(right).enumerate();
        let joined = pairs.map(|(place, (left, right))| {
            let from = match self.jump(place) {
                Some(at) if across < at => left.from,
                Some(_) => right.from,
                None => between(left.from, right.from, part, whole),
            };
            Boundary { from, class: left.class }
        });
        joined.collect()
    }
}

/// Interpolates from `left` to `right`: `part` of `whole` of the way.
fn between(left: Duration, right: Duration, part: Duration, whole: Duration) -> Duration {
    let far = |length: Duration| {
        Duration::from_micros(length.as_micros() * part.as_micros() / whole.as_micros().max(1))
    };
    let (up, down) = (far(right.saturating_sub(left)), far(left.saturating_sub(right)));
    (left + up).saturating_sub(down)
}

/// The middle of the longest stretch, up to a value, in which runs end differently in two columns.
fn widest_difference(left: &[Boundary], right: &[Boundary], last: Duration) -> Option<Duration> {
    let stretches = differences(left, right, last).into_iter();
    let widest = stretches.max_by_key(|(from, to, ..)| to.saturating_sub(*from));
    widest.map(|(from, to)| from + to.saturating_sub(from) / 2)
}

/// The stretches, from a value to another one, in which runs end differently in two columns.
pub fn differences(
    left: &[Boundary],
    right: &[Boundary],
    last: Duration,
) -> Vec<(Duration, Duration)> {
    let mut ends: Vec<Duration> = left.iter().chain(right).map(|boundary| boundary.from).collect();
    ends.push(last);
    ends.sort_unstable();
    ends.dedup();
    let differs = |pair: &&[Duration]| class_at(left, pair[0]) != class_at(right, pair[0]);
    ends.windows(2).filter(differs).map(|pair| (pair[0], pair[1])).collect()
}
