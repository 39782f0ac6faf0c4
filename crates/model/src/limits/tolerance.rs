//! The longest pause and the longest outage that a holder tolerates, at any start time.
//!
//! The search knows no service. `tenure` divides the holder's run at its steps, `bisection` splits
//! a range of start times or durations wherever two runs differ in the holder's events or in the
//! deadlines that they cross, and `scans` gives every periodic check its worst phase. A new timer
//! or message therefore needs no change here, but a new check that rounds a deadline must be added
//! to `Protocol::with_continuous_scans`, and a new random delay needs a safety margin in
//! `limits/margin.rs`.

mod behavior;
mod bisection;
mod monitor;
pub(super) mod probe;
pub(super) mod runs;
pub(super) mod scans;
mod shortest;
mod space;
pub(super) mod tenure;
mod waiters;

pub(super) use monitor::LockFate;
use probe::OutOfSteps;
use shortest::Bound;
use space::FaultSpace;

use super::limit::{Limit, LimitValue};
use super::margin::Margins;
use super::worst_case::{A, MILLISECOND, baseline, reconnects_at_random, recovers_at_random};
use crate::budget::StepBudget;
use crate::fault::{Anchor, Fault, FaultList, OutageMode, Start};
use crate::protocol::{CleanupPolicy, Protocol, ReleaseMode};
use crate::random::Backoff;
use crate::setup::Setup;
use crate::time::{Duration, Time};
use crate::trace::Trace;

/// The number of steps after which the search for one limit gives up, and the limit is unknown.
pub(super) const MAX_SEARCH_STEPS: u64 = 1_500_000;

/// Returns the longest process pause during which the holder keeps the lock at any start time, in
/// whole milliseconds.
///
/// The result depends on the duration of the work, so set that first with [`Setup::with_work`].
/// Work that ends before the first renewal tolerates about the lease minus the work, while longer
/// work tolerates only what is left of the lease just before a renewal.
pub fn pause_tolerance(lock: &Setup) -> Limit {
    ToleranceSearch::new(lock, Disruption::Pause).limit()
}

/// Returns the longest outage in `mode` during which the holder keeps the lock at any start time, in
/// whole milliseconds.
pub fn outage_tolerance(setup: &Setup, mode: OutageMode) -> Limit {
    let lock = &baseline(setup);
    if lock.distinct_outage(mode) == OutageMode::LoseState {
        // The lock is lost as soon as the servers stop, however quickly they restart.
        let restart =
            mode.to_fault(Duration::from_millis(100)).with_start(Start::at_anchor(A, Anchor::Work));
        let witness = lock.with_faults([lock.with_restart_delay(restart)]);
        return Limit { duration: LimitValue::Impossible, witness };
    }
    if waiter_can_delete_holder_key(lock) {
        return Limit { duration: LimitValue::Unknown, witness: *lock };
    }
    ToleranceSearch::new(lock, Disruption::Outage(mode)).limit()
}

/// Returns whether a waiter can delete the holder's lock key when it cleans up after an unanswered
/// request. If so, the result of an outage depends on the waiters' timing, which this module does
/// not vary.
fn waiter_can_delete_holder_key(lock: &Setup) -> bool {
    let profile = lock.profile();
    matches!(profile.protocol, Protocol::Keys(rules) if rules.release == ReleaseMode::Naive)
        && profile.has_lock_values
        && lock.client_rules.keys().cleanup != CleanupPolicy::LeaveToExpire
}

/// A fault that a holder has to tolerate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Disruption {
    /// The holder's process is paused.
    Pause,
    /// The lock service is unavailable.
    Outage(OutageMode),
}

impl Disruption {
    fn to_fault(self, duration: Duration) -> Fault {
        match self {
            Disruption::Pause => Fault::pause(A, duration),
            Disruption::Outage(mode) => mode.to_fault(duration),
        }
    }

    fn is_outage(self) -> bool {
        self != Disruption::Pause
    }
}

/// A pause or outage to inject into a run. Its start time is fixed, but its duration is not.
#[derive(Clone, Copy, Debug)]
pub struct Injection {
    /// The run without the disruption, whose holder is client A. Its only fault, if any, is the
    /// shutdown of the previous leader.
    pub run: Setup,
    /// The fault that the holder has to tolerate.
    pub disruption: Disruption,
    /// The start of the disruption.
    pub start: Start,
}

impl Injection {
    /// Returns the run in which the disruption lasts for `duration`. If `duration` is zero, returns
    /// the run without it.
    pub fn to_setup(&self, duration: Duration) -> Setup {
        if duration.is_zero() {
            return self.run;
        }
        let fault = self.disruption.to_fault(duration).with_start(self.start);
        let faults = FaultList::of([fault].into_iter().chain(self.run.faults.iter().copied()));
        self.run.with_faults(faults.unwrap_or([fault].into()))
    }
}

/// The longest tolerated disruption, and the start time at which it is hardest to tolerate.
struct WorstCase {
    duration: LimitValue,
    injection: Injection,
}

/// A search for the start time at which a disruption is worst for the lock holder.
///
/// The search knows no service. It divides the holder's tenure into windows, from one of its steps to
/// the next. Within a window, the outcome can change only where the order of the holder's events
/// changes, or where a deadline is crossed. So the search bisects wherever two runs differ in either,
/// down to 1 µs: over the start times, over the durations, over the repetitions of a cycle, and over the
/// arrival of a holder that has waited. It treats a server's periodic scans as continuous, which is
/// their worst phase for every deadline.
///
/// This is not a proof, for these reasons:
///
/// - It takes the runs between two that behave alike to do so too. Repeated events, such as
///   retries, count only once, except between two arrivals.
/// - It tries shorter durations only at the end of each window, so it could miss a loss that needs
///   both an earlier start and a shorter duration than the limit.
/// - It varies when the holder has joined the queue only for faults that begin during the handover,
///   and only if the wait can exceed a renewal interval.
/// - Jitter and random backoffs are not searched. It uses the longest delays, and adds a safety margin
///   for a mix of short and long ones, which is tested against random runs.
#[derive(Debug)]
pub struct ToleranceSearch {
    /// The fault-free runs into which the disruption is injected. Never empty.
    runs: Vec<Setup>,
    /// The runs in which the holder has waited for long. Only their handovers are searched.
    waiting_runs: Vec<Setup>,
    /// The safety margin that is added to the duration of every disruption; see [`Margins`].
    margin: Duration,
    disruption: Disruption,
    /// The backoff of the original setup. The entries of `runs` may use the longest instead.
    backoff: Backoff,
    /// Whether `runs` include the worst case. Otherwise, they can prove only that the lock is lost.
    is_exhaustive: bool,
}

impl ToleranceSearch {
    /// Prepares a search for the lock in `setup`.
    pub fn new(setup: &Setup, disruption: Disruption) -> ToleranceSearch {
        let lock = &baseline(setup);
        let margins = Margins::of(lock);
        let is_random = reconnects_at_random(lock)
            || (disruption.is_outage()
                && (recovers_at_random(lock) || runs::lacks_work_margin(lock)));
        let margin = match disruption {
            Disruption::Pause => margins.pause,
            Disruption::Outage(OutageMode::Hang | OutageMode::Drop) => {
                margins.outage + margins.silence
            }
            Disruption::Outage(OutageMode::Refuse | OutageMode::LoseState) => {
                margins.outage + margins.refusal
            }
        };
        ToleranceSearch {
            runs: runs::holder_runs(lock, disruption.is_outage()),
            waiting_runs: runs::waiting_runs(lock, disruption.is_outage()),
            margin,
            disruption,
            backoff: lock.backoff,
            is_exhaustive: !is_random,
        }
    }

    /// Returns whether the holder is known to keep the lock during a disruption of exactly this
    /// duration. That is faster than computing the [`limit`](Self::limit), which also tries shorter ones.
    pub fn tolerates(&self, duration: Duration) -> bool {
        self.fate(duration, &StepBudget::of(MAX_SEARCH_STEPS)) == Some(LockFate::Kept)
    }

    /// Returns whether a disruption of exactly this duration is known to cost the holder its lock, which
    /// is possible even if the [`limit`](Self::limit) is unknown.
    pub fn loses_lock(&self, duration: Duration) -> bool {
        self.has_loss(duration, &StepBudget::of(MAX_SEARCH_STEPS)) == Ok(true)
    }

    /// Returns what a disruption of exactly this duration, plus the safety margin, does to the lock at
    /// its worst start time, or `None` if that is unknown.
    pub(super) fn fate(&self, duration: Duration, budget: &StepBudget) -> Option<LockFate> {
        match self.has_loss(duration + self.margin, budget) {
            Ok(true) => Some(LockFate::Lost),
            Ok(false) if self.is_exhaustive => Some(LockFate::Kept),
            Ok(false) | Err(OutOfSteps) => None,
        }
    }

    fn has_loss(&self, duration: Duration, budget: &StepBudget) -> Result<bool, OutOfSteps> {
        if runs::with_shared_lock(&self.runs[0]).is_some() {
            return Ok(true);
        }
        let space = FaultSpace::of(&self.runs, &self.waiting_runs, self.disruption, budget)?;
        Ok(space.lost_without_fault().is_some() || space.has_loss(duration)?)
    }

    /// Returns the run and start time for which the disruption is hardest to tolerate.
    pub fn worst_injection(&self) -> Injection {
        self.worst_case().injection
    }

    /// Returns an injection that costs the lock if the disruption lasts for `duration`, which must exceed
    /// the limit. Its run has a previous leader only if the first leader would tolerate that duration.
    pub fn injection_for(&self, duration: Duration) -> Injection {
        let worst = self.worst_injection();
        if worst.run.faults.is_empty() {
            return worst;
        }
        let first = ToleranceSearch { runs: self.runs.clone(), waiting_runs: Vec::new(), ..*self };
        let WorstCase { duration: tolerance, injection } = first.worst_case();
        if tolerance.finite().is_some_and(|limit| limit < duration) { injection } else { worst }
    }

    /// Returns the longest disruption during which the holder keeps the lock at any start time. It is
    /// unknown if the search takes too many steps.
    pub fn limit(&self) -> Limit {
        let WorstCase { duration, injection } = self.worst_case();
        let witness = match duration {
            // A run without a fault would not show why the holder tolerates none.
            LimitValue::Finite(Duration::ZERO) => injection.to_setup(MILLISECOND),
            LimitValue::Finite(duration) => injection.to_setup(duration),
            LimitValue::Impossible | LimitValue::Unknown => injection.run,
            LimitValue::Unbounded => {
                Injection { start: Start::at_anchor(A, Anchor::Work), ..injection }
                    .to_setup(runs::saturation_duration(&injection.run))
            }
        };
        // Keep the longest backoff only if it may change the example run, or that of the shortest
        // disruption that is not tolerated.
        let restored = |run| Setup { backoff: self.backoff, ..run };
        let longer = duration.finite().map(|limit| injection.to_setup(limit + MILLISECOND));
        let budget = StepBudget::of(10_000);
        let events = |run| Trace::with_budget(&run, &budget).events;
        let is_same = witness.backoff == self.backoff
            || [witness]
                .into_iter()
                .chain(longer)
                .all(|run| events(restored(run)) == events(run) && !budget.is_exhausted());
        Limit { duration, witness: if is_same { restored(witness) } else { witness } }
    }

    fn worst_case(&self) -> WorstCase {
        self.find_worst_case(&StepBudget::of(MAX_SEARCH_STEPS)).unwrap_or_else(|OutOfSteps| {
            let injection = self.injection_at_start(self.runs[0]);
            WorstCase { duration: LimitValue::Unknown, injection }
        })
    }

    fn find_worst_case(&self, budget: &StepBudget) -> Result<WorstCase, OutOfSteps> {
        let impossible = |injection| Ok(WorstCase { duration: LimitValue::Impossible, injection });
        if let Some(run) = runs::with_shared_lock(&self.runs[0]) {
            return impossible(self.injection_at_start(run));
        }

        let space = FaultSpace::of(&self.runs, &self.waiting_runs, self.disruption, budget)?;
        if let Some(lost) = space.lost_without_fault() {
            return impossible(lost.at_worst_phase());
        }

        let mut bound = Bound::new(runs::saturation_duration(&self.runs[0]), self.margin);
        let shortest = space.shortest_loss(&mut bound)?;
        // If the shortest disruption costs the lock, chance cannot make the tolerance any lower.
        let is_known = self.is_exhaustive
            || shortest.as_ref().is_some_and(|lost| lost.duration <= MILLISECOND);
        let injection = match shortest {
            Some(lost) => lost.at_worst_phase(),
            None => self.injection_at_start(self.runs[0]),
        };
        let duration = if is_known { bound.tolerance } else { LimitValue::Unknown };
        Ok(WorstCase { duration, injection })
    }

    fn injection_at_start(&self, run: Setup) -> Injection {
        Injection { run, disruption: self.disruption, start: Start::At(Time::ZERO) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::service::{Service, ServiceKind};

    #[test]
    fn search_that_runs_out_of_steps_has_no_result() {
        let etcd = Service::new(ServiceKind::Etcd, Duration::from_secs(6));
        let lock = Setup::new(etcd).with_work(Duration::from_secs(20));
        let search = ToleranceSearch::new(&lock, Disruption::Pause);
        let tolerance = search.limit().duration;
        let duration = tolerance.finite().expect("the lock has a lease");

        let budgets = (0..21).map(|exponent| 1 << exponent);
        let mut results: Vec<_> = budgets
            .clone()
            .map(|steps| search.find_worst_case(&StepBudget::of(steps)).map(|worst| worst.duration))
            .collect();
        results.dedup();
        assert_eq!(results, [Err(OutOfSteps), Ok(tolerance)]);

        let mut fates: Vec<_> =
            budgets.map(|steps| search.fate(duration, &StepBudget::of(steps))).collect();
        fates.dedup();
        assert_eq!(fates, [None, Some(LockFate::Kept)]);
    }
}
