//! Varies when a holder that has waited in the queue has joined it.
//!
//! A waiter renews its session too, so its arrival decides where in its cycle of renewals it acquires
//! the lock, and so how much of its lease is left.

use super::Disruption;
use super::probe::OutOfSteps;
use super::tenure::Tenure;
use crate::budget::StepBudget;
use crate::limits::worst_case::{A, MICROSECOND};
use crate::setup::Setup;
use crate::time::{Duration, Time};

/// Returns the tenures in which A joins the queue of `run` so much later that a step of its last
/// renewal as a waiter comes just before or just after it acquires the lock.
///
/// Each has only the windows from then until a renewal has replaced the waiter's lease.
pub fn later_arrivals(
    run: &Setup,
    disruption: Disruption,
    budget: &StepBudget,
) -> Result<Vec<Tenure>, OutOfSteps> {
    let arrival = run.clients[A].start;
    let mut tenures = Vec::new();
    for delay in aligning_delays(run, budget)? {
        let mut tenure = Tenure::of(&run.with_start(A, arrival + delay), disruption, budget)?;
        // The first reply may belong to a renewal that was sent while waiting.
        tenure.windows.retain(|window| window.renewals.is_some_and(|count| count < 2));
        tenures.push(tenure);
    }
    Ok(tenures)
}

fn aligning_delays(run: &Setup, budget: &StepBudget) -> Result<Vec<Duration>, OutOfSteps> {
    let arrival = run.clients[A].start;
    let interval = run.renewal_interval();
    let steps = steps_as_waiter(run, budget)?;
    let Some(&acquired) = steps.last().filter(|at| **at > arrival + interval) else {
        return Ok(Vec::new());
    };

    // The steps of the handover stay where they are, while those of a renewal move with the arrival.
    let shifted = steps_as_waiter(&run.with_start(A, arrival + MICROSECOND), budget)?;
    let last_cycle = (arrival + interval).max(acquired - interval)..acquired;
    let moving = steps.iter().filter(|at| last_cycle.contains(at) && !shifted.contains(at));
    let gaps = moving.map(|at| acquired.since(*at));
    Ok(gaps.flat_map(|gap| [gap.saturating_sub(MICROSECOND), gap + MICROSECOND]).collect())
}

/// Returns the times of A's steps, up to the one in which it acquires the lock.
fn steps_as_waiter(run: &Setup, budget: &StepBudget) -> Result<Vec<Time>, OutOfSteps> {
    let tenure = Tenure::of(run, Disruption::Pause, budget)?;
    let waiting = tenure.windows.iter().take_while(|window| window.renewals.is_none());
    Ok(waiting.map(|window| *window.starts.end() + window.last_shift()).collect())
}
