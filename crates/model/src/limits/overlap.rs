//! How long a partitioned leader can keep working after its lock is free.

use std::ops::ControlFlow;

use super::limit::{Limit, LimitValue};
use super::margin::Margins;
use super::tolerance::probe::{OutOfSteps, advance, spend_step};
use super::tolerance::tenure::Tenure;
use super::tolerance::{Disruption, MAX_SEARCH_STEPS, runs, scans};
use super::worst_case::{A, MICROSECOND, baseline};
use crate::budget::StepBudget;
use crate::event::{Event, EventKind};
use crate::fault::{Anchor, Extent, Fault, FaultKind, OutageMode, Start, Target};
use crate::setup::Setup;
use crate::time::{Duration, Time};
use crate::workload::ClientStatus;
use crate::world::{FastForward, StopReason, World};

const PARTITION: Fault =
    Fault::new(FaultKind::Partition, Target::Connection(A, None), Extent::Forever);

/// Returns the longest time that a partitioned leader keeps working after its lock has become free.
/// The result is zero if the leader always steps down first.
pub fn leader_overlap(setup: &Setup) -> Limit {
    let lock = &baseline(setup);
    match longest_overlap(lock, Duration::FOREVER) {
        Ok(worst) => worst.limit,
        Err(OutOfSteps) => Limit { duration: LimitValue::Unknown, ..no_overlap(lock) },
    }
}

/// Returns whether a partitioned leader steps down before its lock becomes free, apart from the
/// [`unavoidable_overlap`].
pub fn steps_down_in_time(setup: &Setup) -> bool {
    let allowed = unavoidable_overlap(setup);
    longest_overlap(&baseline(setup), allowed)
        .is_ok_and(|worst| !worst.is_lost_without_fault && worst.limit.duration.is_within(allowed))
}

/// Returns the part of the [`leader_overlap`] that no lease setting can eliminate, because the
/// client library checks its lease only periodically.
pub fn unavoidable_overlap(lock: &Setup) -> Duration {
    Margins::of(lock).step_down
}

fn no_overlap(lock: &Setup) -> Limit {
    Limit {
        duration: LimitValue::Finite(Duration::ZERO),
        witness: lock.with_faults([PARTITION.with_start(Start::at_anchor(A, Anchor::Work))]),
    }
}

struct WorstOverlap {
    limit: Limit,
    is_lost_without_fault: bool,
}

/// Returns the longest overlap, or the first that exceeds `enough`.
fn longest_overlap(lock: &Setup, enough: Duration) -> Result<WorstOverlap, OutOfSteps> {
    let budget = &StepBudget::of(MAX_SEARCH_STEPS);
    let mut worst = WorstOverlap { limit: no_overlap(lock), is_lost_without_fault: false };
    let mut runs = runs::holder_runs(lock, true);
    if !lock.jitter.is_zero() {
        // A fast renewal starts the server's lease sooner, while the leader's deadline stays.
        runs.extend(runs::holder_runs(&Setup { jitter: Duration::ZERO, ..*lock }, true));
    }

    for run in runs {
        // To a leader, a partition looks like an outage in which requests hang.
        let tenure = Tenure::of(&run, Disruption::Outage(OutageMode::Hang), budget)?;
        worst.is_lost_without_fault |= tenure.lost_at.is_some();
        // The loss of the lock and the step-down each move with the start of the partition or do
        // not, so the extremes are at the ends of a window.
        let ends = tenure.windows.iter().flat_map(|window| {
            [*window.starts.end(), *window.starts.start()].map(|start| (window, start))
        });
        for (window, start) in ends {
            let continuous = PartitionTimes::of(window.world(Duration::ZERO), start, budget)?;
            for delay in continuous.worst_delays(&run) {
                let run = run.with_start_delay(delay);
                let world = World::new(&runs::simplified(&run));
                let duration = PartitionTimes::of(world, start + delay, budget)?.overlap(&run);
                if duration > worst.limit.duration {
                    let witness = run.with_faults([PARTITION.with_start(Start::At(start + delay))]);
                    worst.limit = Limit { duration, witness };
                }
                if !duration.is_within(enough) {
                    return Ok(worst);
                }
            }
        }
    }
    Ok(worst)
}

/// The two times between which a partitioned leader works without its lock.
#[derive(Default)]
struct PartitionTimes {
    freed_at: Option<Time>,
    stepped_down_at: Option<Time>,
}

impl PartitionTimes {
    /// Partitions the leader of `world` at `start`, and follows it until it steps down or never will.
    fn of(
        mut world: World,
        start: Time,
        budget: &StepBudget,
    ) -> Result<PartitionTimes, OutOfSteps> {
        advance(&mut world, start, budget)?;
        let mut events = Vec::<Event>::new();
        world.inject(start, PARTITION, &mut events);

        let run = world.setup();
        let is_timed_by_waiters = run.profile().is_timed_by_waiters();
        // A lock without a lease lasts until its keepalive times out, and its next check can be later.
        let next_check = run.renewal_interval().finite().unwrap_or_default();
        let keepalive = run.profile().keepalive().finite().unwrap_or_default();
        let end = start + runs::saturation_duration(run) + next_check + keepalive;
        let mut driver = FastForward::until(end);
        let mut times = PartitionTimes::default();
        while world.now() < end {
            spend_step(budget, &world)?;
            match driver.step(&mut world, &mut events) {
                ControlFlow::Continue(()) => {}
                ControlFlow::Break(StopReason::Finished | StopReason::Horizon) => break,
                ControlFlow::Break(StopReason::StepLimit | StopReason::InvalidSetup) => {
                    return Err(OutOfSteps);
                }
            }
            for event in events.drain(..) {
                let is_own = event.client() == Some(A);
                let is_freed = match event.kind {
                    EventKind::LockEnded { client, .. } => client == A,
                    // A waiter could poll at exactly this time.
                    EventKind::LocalLeaseExpired => is_own && is_timed_by_waiters,
                    EventKind::Aborted { .. } if is_own => {
                        return Ok(PartitionTimes { stepped_down_at: Some(event.at), ..times });
                    }
                    _ => false,
                };
                if is_freed {
                    times.freed_at.get_or_insert(event.at);
                }
            }
        }
        // A client whose grant the partition has held up never leads.
        Ok(if world.status(A) == ClientStatus::Waiting { PartitionTimes::default() } else { times })
    }

    /// Returns the delays of `run` that can make the overlap longest, given these times with continuous
    /// scans: the lease expires at a scan, or the library's deadline just misses one.
    fn worst_delays(&self, run: &Setup) -> Vec<Duration> {
        let deadlines = [self.freed_at, self.stepped_down_at.map(|at| at - MICROSECOND)];
        let mut delays: Vec<Duration> =
            deadlines.into_iter().flatten().map(|at| scans::delay_until_scan(run, at)).collect();
        delays.dedup();
        delays
    }

    fn overlap(&self, run: &Setup) -> LimitValue {
        match (self.freed_at, self.stepped_down_at) {
            (None, _) => LimitValue::Finite(Duration::ZERO),
            (Some(_), None) => LimitValue::Unbounded,
            (Some(freed), Some(stepped_down)) => LimitValue::Finite(
                stepped_down.since(freed).saturating_sub(run.profile().lock_delay()),
            ),
        }
    }
}
