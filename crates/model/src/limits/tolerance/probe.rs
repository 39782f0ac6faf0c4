//! Simulates one fault, with one start time and one duration.

use std::ops::ControlFlow;

use super::Disruption;
use super::behavior::Behavior;
use super::monitor::{LeaseMonitor, LockFate};
use crate::budget::StepBudget;
use crate::event::{Event, Observer};
use crate::time::{Duration, Time};
use crate::world::{FastForward, StopReason, World};

/// The error of a search that has run out of steps, in one run or in all of them together. What it has
/// found until then is no limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OutOfSteps;

/// Takes `steps` from `budget`, and fails if that uses it up.
pub fn spend(budget: &StepBudget, steps: u64) -> Result<(), OutOfSteps> {
    budget.spend(steps);
    if budget.is_exhausted() { Err(OutOfSteps) } else { Ok(()) }
}

/// Pays for the next step of `world`, which takes longer the more events are pending.
pub fn spend_step(budget: &StepBudget, world: &World) -> Result<(), OutOfSteps> {
    spend(budget, 1 + world.pending_events().len() as u64 / 16)
}

/// The result of one run with a fault.
pub struct Probe {
    pub fate: LockFate,
    pub behavior: Behavior,
}

struct ProbeObserver {
    monitor: LeaseMonitor,
    behavior: Behavior,
}

impl Observer for ProbeObserver {
    fn observe(&mut self, event: Event) {
        self.behavior.add_event(&event);
        self.monitor.observe(event);
    }
}

/// Takes the steps of `world` that precede `at`.
pub fn advance(world: &mut World, at: Time, budget: &StepBudget) -> Result<(), OutOfSteps> {
    let mut driver = FastForward::until(at);
    while world.next_event_time().is_some_and(|next| next < at) {
        spend_step(budget, world)?;
        if driver.step(world, &mut ()).is_break() {
            break;
        }
    }
    Ok(())
}

impl Probe {
    /// Continues `world` with a disruption from `start`, until the holder has recovered from it,
    /// released the lock or lost it.
    pub fn run(
        mut world: World,
        disruption: Disruption,
        start: Time,
        duration: Duration,
        budget: &StepBudget,
    ) -> Result<Probe, OutOfSteps> {
        advance(&mut world, start, budget)?;

        let end = start + duration;
        let monitor = LeaseMonitor::new(world.setup(), disruption.is_outage());
        let mut observer = ProbeObserver { monitor, behavior: Behavior::new(end) };
        let mut driver = FastForward::until(Time::NEVER);
        world.inject(start, disruption.to_fault(duration), &mut observer);
        world.extend_horizon(end);

        // The first renewal reply after the fault may be stale, so wait for two before concluding
        // that the holder has recovered.
        while observer.monitor.fate.is_none() && observer.monitor.renewals < 2 {
            spend_step(budget, &world)?;
            if let Some((at, event)) = world.pending_events().next() {
                observer.behavior.add_step(at, event);
            }
            let step = driver.step(&mut world, &mut observer);
            let is_disrupted = world.now() < end;
            match step {
                ControlFlow::Continue(()) if is_disrupted => observer.monitor.renewals = 0,
                ControlFlow::Continue(()) => {}
                ControlFlow::Break(StopReason::Finished | StopReason::Horizon) if !is_disrupted => {
                    break;
                }
                ControlFlow::Break(_) => return Err(OutOfSteps),
            }
        }

        let fate = observer.monitor.fate.unwrap_or(LockFate::Kept);
        Ok(Probe { fate, behavior: observer.behavior })
    }
}
