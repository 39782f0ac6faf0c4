//! Divides a range of start times or durations into the parts in which the holder behaves alike.
//!
//! Every time in a run either moves with the fault or stays where it is, so the order of two of them
//! changes at most once in such a range. If two probes match, those between them are therefore taken to
//! match as well.

use super::monitor::LockFate;
use super::probe::{OutOfSteps, Probe};
use crate::time::Duration;

/// Consecutive offsets whose probes match.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Region {
    pub first: Duration,
    pub last: Duration,
    pub fate: LockFate,
}

/// Whether two probes differ if they recover with different retries, and are otherwise alike.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Retries {
    /// They match. A long fault has thousands of retries, but if the deadline stays where it is, a later
    /// one is never better than an earlier one.
    Ignored,
    /// They differ, which is needed if the deadline moves with the fault.
    Compared,
}

struct Sample {
    offset: Duration,
    probe: Probe,
    /// The number of splits that led to this sample.
    depth: u32,
}

impl Sample {
    /// Returns whether no probe between the two can add anything: both lose the lock, or both keep it
    /// in the same way.
    fn matches(&self, later: &Sample, retries: Retries) -> bool {
        let own = &self.probe.behavior;
        let other = &later.probe.behavior;
        match (self.probe.fate, later.probe.fate) {
            (LockFate::Lost, LockFate::Lost) => true,
            (LockFate::Kept, LockFate::Kept) => {
                let distance = later.offset.saturating_sub(self.offset);
                own.matches(other)
                    && (retries == Retries::Ignored || own.recovers_in_step(other, distance))
            }
            (LockFate::Kept, LockFate::Lost) | (LockFate::Lost, LockFate::Kept) => false,
        }
    }
}

/// Returns both ends of each of `regions` in which the lock is lost, latest first.
pub fn lost_edges(regions: &[Region]) -> Vec<Duration> {
    let lost = regions.iter().rev().filter(|region| region.fate == LockFate::Lost);
    lost.flat_map(|region| [region.last, region.first]).collect()
}

/// Returns the regions of the multiples of `step` from zero to `length`, in order.
pub fn regions(
    length: Duration,
    step: Duration,
    retries: Retries,
    probe_at: impl Fn(Duration) -> Result<Probe, OutOfSteps>,
) -> Result<Vec<Region>, OutOfSteps> {
    let sample = |offset, depth| Ok(Sample { offset, probe: probe_at(offset)?, depth });
    let region = |sample: &Sample| Region {
        first: sample.offset,
        last: sample.offset,
        fate: sample.probe.fate,
    };

    let mut left = sample(Duration::ZERO, 0)?;
    let mut pending = Vec::new();
    if !length.is_zero() {
        pending.push(sample(length, 0)?);
    }

    let mut regions = Vec::new();
    let mut current = region(&left);
    while let Some(right) = pending.pop() {
        if left.matches(&right, retries) {
            current.last = right.offset;
            left = right;
        } else if right.offset <= left.offset + step {
            regions.push(current);
            current = region(&right);
            left = right;
        } else {
            let depth = left.depth.max(right.depth) + 1;
            let middle = sample(split(&left, &right, step, depth), depth)?;
            pending.extend([right, middle]);
        }
    }
    regions.push(current);
    Ok(regions)
}

/// Returns the offset to try between two samples that differ.
///
/// The times of their steps usually give the boundary away, so that two probes replace twenty. They
/// do not show a deadline that has no timer, so every third split is in the middle.
fn split(left: &Sample, right: &Sample, step: Duration, depth: u32) -> Duration {
    let width = right.offset.saturating_sub(left.offset);
    let distance = match left.probe.behavior.distance_to_change(&right.probe.behavior) {
        Some(distance) if distance <= width && !depth.is_multiple_of(3) => distance,
        _ => width / 2,
    };
    left.offset + distance.round_up(step).clamp(step, width.saturating_sub(step))
}
