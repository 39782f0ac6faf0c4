//! Searches all the tenures that a lock's holder can have.

use super::probe::OutOfSteps;
use super::scans::LostRun;
use super::shortest::{Bound, WindowSearch, shortest_loss};
use super::tenure::Tenure;
use super::{Disruption, Injection, waiters};
use crate::budget::StepBudget;
use crate::fault::Start;
use crate::setup::Setup;
use crate::time::{Duration, Time};

/// The simulated tenures into which a disruption is injected.
pub struct FaultSpace<'a> {
    whole: Vec<Tenure>,
    /// For each run in which the holder waits for long, its [handovers](waiters::handovers).
    handovers: Vec<Vec<Tenure>>,
    disruption: Disruption,
    budget: &'a StepBudget,
}

impl<'a> FaultSpace<'a> {
    /// Simulates `runs` and the handovers of `waiting_runs`. Stops at a run that loses the lock.
    pub fn of(
        runs: &[Setup],
        waiting_runs: &[Setup],
        disruption: Disruption,
        budget: &'a StepBudget,
    ) -> Result<FaultSpace<'a>, OutOfSteps> {
        let mut space = FaultSpace { whole: Vec::new(), handovers: Vec::new(), disruption, budget };
        for run in runs {
            let tenure = Tenure::of(run, disruption, budget)?;
            let is_lost = tenure.lost_at.is_some();
            space.whole.push(tenure);
            if is_lost {
                return Ok(space);
            }
        }
        for run in waiting_runs {
            space.handovers.push(waiters::handovers(run, disruption, budget)?);
        }
        Ok(space)
    }

    fn iter(&self) -> impl Iterator<Item = &Tenure> {
        self.whole.iter().chain(self.handovers.iter().flatten())
    }

    /// Returns a run that loses the lock even without the disruption.
    pub fn lost_without_fault(&self) -> Option<LostRun> {
        let (run, at) = self.iter().find_map(|tenure| Some((tenure.run, tenure.lost_at?)))?;
        let injection =
            Injection { run, disruption: self.disruption, start: Start::At(Time::ZERO) };
        Some(LostRun { injection, duration: Duration::ZERO, deadlines: vec![at] })
    }

    /// Returns whether a disruption of exactly `duration` costs the lock at some start time.
    pub fn has_loss(&self, duration: Duration) -> Result<bool, OutOfSteps> {
        for search in self.searches(self.iter()) {
            if search.has_loss(duration)? {
                return Ok(true);
            }
        }
        Ok(!self.losing_handovers(duration)?.is_empty())
    }

    /// Lowers `bound` until no disruption within it costs the lock. Returns the last run that did.
    pub fn shortest_loss(&self, bound: &mut Bound) -> Result<Option<LostRun>, OutOfSteps> {
        let mut shortest = None;
        loop {
            shortest = shortest_loss(&self.searches(self.iter()), bound)?.or(shortest);
            let losing = self.losing_handovers(bound.longest)?;
            let Some(shorter) = shortest_loss(&self.searches(losing.iter()), bound)? else {
                return Ok(shortest);
            };
            shortest = Some(shorter);
        }
    }

    fn losing_handovers(&self, duration: Duration) -> Result<Vec<Tenure>, OutOfSteps> {
        let mut losing = Vec::new();
        for handovers in &self.handovers {
            losing.extend(waiters::losing_handovers(
                handovers,
                self.disruption,
                duration,
                self.budget,
            )?);
        }
        Ok(losing)
    }

    fn searches<'b>(&'b self, tenures: impl Iterator<Item = &'b Tenure>) -> Vec<WindowSearch<'b>> {
        let FaultSpace { disruption, budget, .. } = *self;
        let searches = tenures.flat_map(|Tenure { run, windows, .. }| {
            windows.iter().map(move |window| WindowSearch { run, window, disruption, budget })
        });
        searches.collect()
    }
}
