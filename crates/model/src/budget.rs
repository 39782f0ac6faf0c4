//! A limit on the steps of one run, or of many together.

use std::cell::Cell;

use super::event::Observer;
use super::world::World;

/// How many steps may still be simulated. Unlike a time limit, it ends at the same step on every
/// machine.
#[derive(Debug)]
pub struct StepBudget {
    steps: Cell<u64>,
}

impl StepBudget {
    /// So many steps.
    pub fn of(steps: u64) -> StepBudget {
        StepBudget { steps: Cell::new(steps) }
    }

    /// More than anybody can wait for.
    pub fn unlimited() -> StepBudget {
        StepBudget::of(u64::MAX)
    }

    /// Whether no step is left. Then a run may have stopped early, and its outcome means nothing.
    pub fn is_exhausted(&self) -> bool {
        self.steps.get() == 0
    }

    /// Lets the next thing happen in a world. False if its run is over, or if no step is left.
    pub fn step(&self, world: &mut World, observer: &mut dyn Observer) -> bool {
        self.steps.update(|steps| steps.saturating_sub(1));
        !self.is_exhausted() && world.step(observer)
    }
}
