//! Covers the handover of the lock to a client that has waited in the queue.
//!
//! A waiter renews its session too, so its arrival decides where in its cycle of renewals it acquires
//! the lock, and so how much of its lease is left. It then renews immediately, and once that is
//! confirmed, its arrival no longer matters.

use super::Disruption;
use super::bisection::{Retries, lost_edges, regions};
use super::probe::{OutOfSteps, Probe};
use super::tenure::Tenure;
use crate::budget::StepBudget;
use crate::limits::worst_case::{A, MICROSECOND};
use crate::setup::Setup;
use crate::time::{Duration, Time};

/// Returns the handovers in which A joins the queue of `run` so much later that a step of its last
/// renewal as a waiter comes just before or just after it acquires the lock, in order of arrival.
pub fn handovers(
    run: &Setup,
    disruption: Disruption,
    budget: &StepBudget,
) -> Result<Vec<Tenure>, OutOfSteps> {
    let delays = aligning_delays(run, budget)?;
    delays
        .into_iter()
        .map(|delay| handover(&arriving_later(run, delay), disruption, budget))
        .collect()
}

/// Returns more handovers, whose arrivals lie between two consecutive ones of `handovers`, in which a
/// disruption of `duration` costs the lock.
///
/// The lease moves with the arrival, but the retries that follow the handover do not. So the last retry
/// in time can come too early for one arrival, although it does not for those on either side.
pub fn losing_handovers(
    handovers: &[Tenure],
    disruption: Disruption,
    duration: Duration,
    budget: &StepBudget,
) -> Result<Vec<Tenure>, OutOfSteps> {
    if duration.is_zero() {
        return Ok(Vec::new());
    }

    let mut losing = Vec::new();
    for (first, last) in handovers.iter().zip(handovers.iter().skip(1)) {
        let length = last.run.clients[A].start.since(first.run.clients[A].start);
        for start in first.windows.iter().map(|window| *window.starts.end()) {
            let moves_with_arrival =
                last.windows.iter().any(|window| *window.starts.end() == start + length);
            if !moves_with_arrival {
                continue;
            }
            let probe = |delay| {
                let world = Tenure::initial_world(&arriving_later(&first.run, delay));
                Probe::run(world, disruption, start + delay, duration, budget)
            };
            for delay in lost_edges(&regions(length, MICROSECOND, Retries::Compared, probe)?) {
                losing.push(handover(&arriving_later(&first.run, delay), disruption, budget)?);
            }
        }
    }
    Ok(losing)
}

fn arriving_later(run: &Setup, delay: Duration) -> Setup {
    run.with_start(A, run.clients[A].start + delay)
}

/// Returns the tenure of `run` from when A acquires the lock until its first renewal is confirmed.
fn handover(
    run: &Setup,
    disruption: Disruption,
    budget: &StepBudget,
) -> Result<Tenure, OutOfSteps> {
    let mut tenure = Tenure::of(run, disruption, budget)?;
    tenure.windows.retain(|window| window.has_lock);
    let held_since = tenure.windows.first().map_or(Time::ZERO, |first| *first.starts.start());
    tenure.windows.retain(|window| *window.starts.start() < held_since + run.latency * 2);
    Ok(tenure)
}

fn aligning_delays(run: &Setup, budget: &StepBudget) -> Result<Vec<Duration>, OutOfSteps> {
    let arrival = run.clients[A].start;
    let interval = run.renewal_interval();
    let steps = steps_as_waiter(run, budget)?;
    let Some(&acquired) = steps.last().filter(|at| **at > arrival + interval) else {
        return Ok(Vec::new());
    };

    // The steps of the handover stay where they are, while those of a renewal move with the arrival.
    let shifted = steps_as_waiter(&arriving_later(run, MICROSECOND), budget)?;
    let last_cycle = (arrival + interval).max(acquired - interval)..=acquired;
    let moving = steps.iter().filter(|at| last_cycle.contains(at) && !shifted.contains(at));
    let gaps = moving.map(|at| acquired.since(*at));
    let mut delays: Vec<Duration> =
        gaps.flat_map(|gap| [gap.saturating_sub(MICROSECOND), gap + MICROSECOND]).collect();
    delays.sort_unstable();

    // The first again, one cycle later, so that the ranges between them cover a whole cycle.
    delays.extend(delays.first().map(|first| *first + interval));
    Ok(delays)
}

/// Returns the times of A's steps, up to the one in which it acquires the lock.
fn steps_as_waiter(run: &Setup, budget: &StepBudget) -> Result<Vec<Time>, OutOfSteps> {
    let tenure = Tenure::of(run, Disruption::Pause, budget)?;
    let waiting = tenure.windows.iter().take_while(|window| !window.has_lock);
    Ok(waiting.map(|window| *window.starts.end() + window.last_shift()).collect())
}
