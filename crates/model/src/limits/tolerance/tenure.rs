//! Simulates a holder's tenure without a fault, and divides it at the holder's steps.

use std::ops::RangeInclusive;
use std::rc::Rc;

use super::monitor::{LeaseMonitor, LockFate};
use super::probe::{OutOfSteps, spend, spend_step};
use super::{Disruption, runs, scans};
use crate::budget::StepBudget;
use crate::fault::OutageMode;
use crate::limits::worst_case::{A, MICROSECOND};
use crate::node::Node;
use crate::setup::Setup;
use crate::time::{Duration, Time};
use crate::world::{Cycle, World};

/// What a stored state is charged, in steps, so that a budget bounds the memory too.
const STATE_COST: u64 = 100;

/// How many earlier states a new one is compared with. A longer cycle is simulated in full.
const MAX_CYCLE_STATES: usize = 64;

/// The start times from just after one step of the holder until its next, and the same times in each
/// repetition if they belong to a cycle.
pub struct Window {
    /// The start times in the first repetition.
    pub starts: RangeInclusive<Time>,
    /// Whether the holder knows at those times that it has the lock.
    pub has_lock: bool,
    /// The state before the first of them.
    world: World,
    repetitions: Option<Rc<Repetitions>>,
}

/// A cycle of [`Window`]s.
struct Repetitions {
    /// The state before the first window.
    origin: World,
    cycle: Cycle,
    /// The number of repetitions after the first.
    count: u64,
}

impl Window {
    /// Returns the time from one repetition to the next, or zero if there is only one.
    pub fn period(&self) -> Duration {
        self.repetitions.as_ref().map_or(Duration::ZERO, |repeated| repeated.cycle.period)
    }

    /// Returns the time from the first repetition to the last.
    pub fn last_shift(&self) -> Duration {
        self.period() * self.repetitions.as_ref().map_or(0, |repeated| repeated.count)
    }

    /// Returns a state shortly before the repetition that is `shift` after the first.
    pub fn world(&self, shift: Duration) -> World {
        match self.repetitions.as_deref() {
            Some(Repetitions { origin, cycle, .. }) if !shift.is_zero() => {
                cycle.repeat(origin, shift.as_micros() / cycle.period.as_micros())
            }
            _ => self.world.clone(),
        }
    }
}

/// Client A's first tenure, with [continuous scans](scans).
pub struct Tenure {
    /// The setup of the run.
    pub run: Setup,
    /// The times at which the disruption can start, in order. A pause can also hit a client that does
    /// not know yet that it has the lock.
    pub windows: Vec<Window>,
    /// When the holder loses the lock, if it does so without a fault.
    pub lost_at: Option<Time>,
}

impl Tenure {
    /// Returns the world with which the tenure of `run` is simulated.
    pub fn initial_world(run: &Setup) -> World {
        scans::continuous_world(&runs::simplified(&runs::with_endless_work(run)))
    }

    /// Simulates `run` until its holder has released or lost the lock, or is a leader that only
    /// repeats itself.
    pub fn of(
        run: &Setup,
        disruption: Disruption,
        budget: &StepBudget,
    ) -> Result<Tenure, OutOfSteps> {
        let mut world = Tenure::initial_world(run);
        let mut monitor = LeaseMonitor::new(run, disruption.is_outage());
        let mut windows: Vec<Window> = Vec::new();

        while monitor.fate.is_none() && world.next_event_time().is_some() {
            spend(budget, STATE_COST)?;
            if let Some((first, repetitions)) = find_cycle(&windows, &world) {
                if runs::is_endless(run) && monitor.has_lock {
                    break;
                }
                world = repetitions.cycle.repeat(&world, repetitions.count);
                let repetitions = Rc::new(repetitions);
                for window in &mut windows[first..] {
                    window.repetitions = Some(Rc::clone(&repetitions));
                }
            }

            let before = world.clone();
            let has_lock = monitor.has_lock;
            step_past_holder(&mut world, &mut monitor, budget)?;
            if world.now() > before.now() {
                let starts = before.now() + MICROSECOND..=world.now();
                windows.push(Window { starts, has_lock, world: before, repetitions: None });
            }
        }

        let lost_at = match monitor.fate {
            Some(LockFate::Kept) => None,
            None if world.is_cut_short() => return Err(OutOfSteps),
            // A leader never releases.
            None if monitor.has_lock => None,
            Some(LockFate::Lost) | None => Some(world.now()),
        };
        // A transaction that hangs uses up the lease that it is about to grant.
        let shortens_lease = disruption == Disruption::Outage(OutageMode::Hang)
            && run.client_connection().transport.has_transactions();
        if disruption.is_outage() && !shortens_lease {
            windows.retain(|window| window.has_lock);
        }
        Ok(Tenure { run: *run, windows, lost_at })
    }
}

/// Takes steps until the end of the next instant that involves the holder, or until its tenure ends.
fn step_past_holder(
    world: &mut World,
    monitor: &mut LeaseMonitor,
    budget: &StepBudget,
) -> Result<(), OutOfSteps> {
    let mut last = Time::NEVER;
    while monitor.fate.is_none()
        && let Some(at) = world.next_event_time().filter(|at| *at <= last)
    {
        if world.next_events_may_involve(|node| node == Node::Client(A)) {
            last = at;
        }
        spend_step(budget, world)?;
        if world.step(monitor).is_break() {
            break;
        }
    }
    Ok(())
}

/// Returns the index of the first of the last `windows` that repeat from `world` on, and how they do.
fn find_cycle(windows: &[Window], world: &World) -> Option<(usize, Repetitions)> {
    let recent = windows.iter().enumerate().rev().take(MAX_CYCLE_STATES);
    let (first, cycle) = recent
        .take_while(|(_, window)| window.repetitions.is_none())
        .find_map(|(index, window)| Some((index, Cycle::between(&window.world, world)?)))?;
    let count = cycle.verified_count(world, Time::NEVER, 1)?;
    Some((first, Repetitions { origin: windows[first].world.clone(), cycle, count }))
}
