//! A step limit for one run, or shared by several runs.

use std::cell::Cell;

use super::event::Observer;
use super::world::World;

/// The number of simulation steps remaining. Unlike a timeout, a step budget runs out at the same
/// point on every machine.
#[derive(Debug)]
pub struct StepBudget {
    steps: Cell<u64>,
}

impl StepBudget {
    /// Creates a budget of `steps` steps.
    pub fn of(steps: u64) -> StepBudget {
        StepBudget { steps: Cell::new(steps) }
    }

    /// Creates a budget that is never exhausted in practice.
    pub fn unlimited() -> StepBudget {
        StepBudget::of(u64::MAX)
    }

    /// Returns whether the budget is used up. If so, a run may have stopped early, and its outcome
    /// is meaningless.
    pub fn is_exhausted(&self) -> bool {
        self.steps.get() == 0
    }

    /// Takes `steps` from the budget, or what is left of it.
    pub(crate) fn spend(&self, steps: u64) {
        self.steps.update(|left| left.saturating_sub(steps));
    }

    /// Advances `world` by one step. Returns false if the run has ended or the budget is exhausted.
    pub fn step(&self, world: &mut World, observer: &mut dyn Observer) -> bool {
        self.spend(1);
        !self.is_exhausted() && world.step(observer).is_continue()
    }
}
