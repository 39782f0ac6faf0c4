//! Finds the shortest fault that costs the holder its lock, at any start time.

use super::bisection::{Region, Retries, lost_edges, regions};
use super::monitor::LockFate;
use super::probe::{OutOfSteps, Probe};
use super::scans::LostRun;
use super::tenure::Window;
use super::{Disruption, Injection};
use crate::budget::StepBudget;
use crate::fault::Start;
use crate::limits::LimitValue;
use crate::limits::worst_case::{MICROSECOND, MILLISECOND};
use crate::setup::Setup;
use crate::time::{Duration, Time};

/// Lowers `bound` until no fault within it costs the lock in any window. Returns the last run that
/// did.
pub fn shortest_loss(
    searches: &[WindowSearch],
    bound: &mut Bound,
) -> Result<Option<LostRun>, OutOfSteps> {
    let mut shortest = None;
    // The bound with which the start times of each window were last tried.
    let mut tried: Vec<Option<Duration>> = vec![None; searches.len()];
    while let Some(index) = next_to_search(&tried, bound) {
        let search = &searches[index];
        let needs_search = tried[index].is_none() || search.has_loss(bound.longest)?;
        if needs_search && let Some(loss) = search.tighten(bound)? {
            shortest = Some((search, loss));
        }
        tried[index] = Some(bound.longest);
    }
    shortest.map(|(search, loss)| search.lost_run(loss)).transpose()
}

/// Returns the first window that has not been searched, or else one that was with a longer fault.
fn next_to_search(tried: &[Option<Duration>], bound: &Bound) -> Option<usize> {
    let outdated = || tried.iter().position(|longest| *longest != Some(bound.longest));
    tried.iter().position(Option::is_none).or_else(outdated)
}

/// The faults that start in one [`Window`].
pub struct WindowSearch<'a> {
    pub run: &'a Setup,
    pub window: &'a Window,
    pub disruption: Disruption,
    pub budget: &'a StepBudget,
}

/// A start time in a [`Window`].
#[derive(Clone, Copy)]
struct Position {
    /// The time from the window's first repetition to the one with the fault.
    shift: Duration,
    /// The time from the beginning of that repetition.
    offset: Duration,
}

/// A fault that costs the holder its lock.
#[derive(Clone, Copy)]
struct Loss {
    position: Position,
    duration: Duration,
}

impl WindowSearch<'_> {
    /// Returns the time of `position`.
    fn start(&self, position: Position) -> Time {
        *self.window.starts.start() + position.shift + position.offset
    }

    /// Simulates one fault.
    fn probe(&self, position: Position, duration: Duration) -> Result<Probe, OutOfSteps> {
        let world = self.window.world(position.shift);
        Probe::run(world, self.disruption, self.start(position), duration, self.budget)
    }

    fn length(&self) -> Duration {
        self.window.starts.end().since(*self.window.starts.start())
    }

    /// Returns the repetitions that stand for all others, for a fault of `duration`.
    fn distinct_shifts(&self, duration: Duration) -> Result<Vec<Duration>, OutOfSteps> {
        let last_shift = self.window.last_shift();
        if last_shift.is_zero() {
            return Ok(vec![Duration::ZERO]);
        }
        let probe = |shift| self.probe(Position { shift, offset: self.length() }, duration);
        let mut shifts = Vec::new();
        for region in regions(last_shift, self.window.period(), Retries::Ignored, probe)? {
            shifts.push(region.first);
            if region.fate == LockFate::Lost {
                shifts.push(region.last);
            }
        }
        shifts.dedup();
        Ok(shifts)
    }

    /// Returns both ends of each range of start times in one repetition at which a fault of `duration`
    /// costs the lock, latest first.
    fn losing_starts(
        &self,
        shift: Duration,
        duration: Duration,
    ) -> Result<Vec<Position>, OutOfSteps> {
        if duration.is_zero() {
            return Ok(Vec::new());
        }
        let probe = |offset| self.probe(Position { shift, offset }, duration);
        let regions = regions(self.length(), MICROSECOND, Retries::Ignored, probe)?;
        Ok(lost_edges(&regions).into_iter().map(|offset| Position { shift, offset }).collect())
    }

    /// Returns the shortest fault at `position` that costs the lock, or `None` if none up to
    /// `longest` does.
    fn shortest_at(
        &self,
        position: Position,
        longest: Duration,
    ) -> Result<Option<Loss>, OutOfSteps> {
        if longest.is_zero() {
            return Ok(None);
        }
        let probe = |offset| self.probe(position, MICROSECOND + offset);
        let regions =
            regions(longest.saturating_sub(MICROSECOND), MICROSECOND, Retries::Ignored, probe)?;
        let lost = regions.iter().find(|region| region.fate == LockFate::Lost);
        Ok(lost.map(|Region { first, .. }| Loss { position, duration: MICROSECOND + *first }))
    }

    /// Returns the run that shows `loss`, in whole milliseconds if such a duration costs the lock too.
    fn lost_run(&self, loss: Loss) -> Result<LostRun, OutOfSteps> {
        let mut duration = loss.duration.round_up(MILLISECOND);
        let mut probe = self.probe(loss.position, duration)?;
        if probe.fate == LockFate::Kept {
            duration = loss.duration;
            probe = self.probe(loss.position, duration)?;
        }

        let start = Start::At(self.start(loss.position));
        let injection = Injection { run: *self.run, disruption: self.disruption, start };
        Ok(LostRun { injection, duration, deadlines: probe.behavior.deadlines().collect() })
    }

    /// Returns whether a fault of exactly `duration` costs the lock at some start time.
    pub fn has_loss(&self, duration: Duration) -> Result<bool, OutOfSteps> {
        if duration.is_zero() {
            return Ok(false);
        }
        for shift in self.distinct_shifts(duration)? {
            if !self.losing_starts(shift, duration)?.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Lowers `bound` until no fault within it costs the lock, and returns the last fault that did.
    ///
    /// It tries every duration at the end of the window, because a longer fault is not always worse,
    /// and every start time with the longest duration.
    fn tighten(&self, bound: &mut Bound) -> Result<Option<Loss>, OutOfSteps> {
        let mut shortest = None;
        let mut tighten_at = |position, bound: &mut Bound| {
            if let Some(loss) = self.shortest_at(position, bound.longest)? {
                bound.exclude(loss);
                shortest = Some(loss);
            }
            Ok(())
        };

        let mut searched = Vec::new();
        let mut previous = Duration::FOREVER;
        while bound.longest < previous && !bound.longest.is_zero() {
            previous = bound.longest;
            for shift in self.distinct_shifts(bound.longest)? {
                if !searched.contains(&shift) {
                    searched.push(shift);
                    tighten_at(Position { shift, offset: self.length() }, bound)?;
                }
                for position in self.losing_starts(shift, bound.longest)? {
                    tighten_at(position, bound)?;
                }
            }
        }
        Ok(shortest)
    }
}

/// The longest fault that is not known to cost the lock.
pub struct Bound {
    /// Its duration, with the safety margin.
    pub longest: Duration,
    margin: Duration,
    /// The tolerance that the losses so far leave.
    pub tolerance: LimitValue,
}

impl Bound {
    /// Creates the bound of a holder that tolerates any fault, given that it tolerates `saturation`.
    pub fn new(saturation: Duration, margin: Duration) -> Bound {
        Bound { longest: saturation + margin, margin, tolerance: LimitValue::Unbounded }
    }

    fn exclude(&mut self, loss: Loss) {
        if loss.duration > self.margin {
            let spare = loss.duration.saturating_sub(self.margin + MICROSECOND);
            let tolerance = Duration::from_millis(spare.as_millis());
            self.tolerance = LimitValue::Finite(tolerance);
            self.longest = tolerance + self.margin;
        } else if loss.duration > MILLISECOND {
            // Only the safety margin fails, which is a bound and not a run. The tolerance can still
            // turn out to be zero.
            self.tolerance = LimitValue::Unknown;
            self.longest = MILLISECOND;
        } else {
            self.tolerance = LimitValue::Finite(Duration::ZERO);
            self.longest = Duration::ZERO;
        }
    }
}
