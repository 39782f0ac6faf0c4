//! The scheduled job workload. Its timers never stop, so a run ends once its state starts to
//! repeat.

use super::run_status::RunStatus;
use crate::node::{ClientId, Period};
use crate::outcome::RunEndReason;
use crate::time::{Duration, Time};

/// The number of periods after which a run is truncated. A job that runs every minute has 2,880
/// periods in 48 hours.
const MAX_PERIODS: u32 = 3_000;

/// The minimum number of periods in a run. It takes two for a user to see that the job recurs.
const MIN_PERIODS: u32 = 2;

/// The latest tenure of the lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Tenure {
    client: ClientId,
    /// Whether the tenure has ended. The lock may still be unavailable afterward.
    has_ended: bool,
}

/// The state carried over from earlier periods when a new one is due. Ages are measured in periods.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Backlog {
    /// The age of each client's running job.
    job_ages: [Option<u32>; ClientId::MAX],
    /// The number of job timers that have not fired yet.
    pending_timers: usize,
    /// The latest tenure and its age, or `None` if the age cannot affect the run.
    lock: Option<(Tenure, u32)>,
    /// The phase of the service's expiry scan, or zero if the phase cannot affect the run.
    scan_phase: Duration,
}

impl Backlog {
    /// Returns the age of the oldest job or tenure.
    fn age(&self) -> usize {
        let ages = self.job_ages.into_iter().flatten().chain(self.lock.map(|(_, age)| age));
        ages.max().unwrap_or_default() as usize
    }
}

/// The progress of a scheduled job through its periods.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Schedule {
    /// The most recent period to begin.
    pub period: Option<Period>,
    /// The latest tenure, and the period in which it began or ended.
    last_tenure: Option<(Tenure, Period)>,
    /// The start of the first period after the last fault.
    fault_free_since: Option<Time>,
    /// The backlog of each period since `fault_free_since`.
    backlogs: Vec<Backlog>,
    /// The first period whose backlog equals an earlier one in `backlogs`.
    first_repeated_period: Option<Period>,
    /// The reason that no more periods begin, once the run has ended.
    ending: Option<RunEndReason>,
}

impl Schedule {
    /// Records the current lock holder. Called after each step.
    pub fn observe_holder(&mut self, holder: Option<ClientId>) {
        let previous = self.last_tenure.map(|(tenure, _)| tenure);
        let tenure = match holder {
            Some(client) => Some(Tenure { client, has_ended: false }),
            None => previous.map(|tenure| Tenure { has_ended: true, ..tenure }),
        };
        if tenure != previous {
            self.last_tenure = tenure.zip(self.period);
        }
    }

    /// Begins `period`, or ends the run if it has reached a steady state or the period limit.
    pub fn advance(&mut self, period: Period, now: Time, run: &impl RunStatus) {
        if run.has_pending_fault() {
            (self.fault_free_since, self.first_repeated_period) = (None, None);
            self.backlogs.clear();
        } else if self.fault_free_since <= run.last_fault_time() {
            (self.fault_free_since, self.first_repeated_period) = (Some(now), None);
            self.backlogs = vec![self.backlog(period, run)];
        } else if self.first_repeated_period.is_none() {
            let backlog = self.backlog(period, run);
            // A job or tenure that overlapped a fault may end differently from a later one, so skip
            // those.
            let mut fault_free = self.backlogs.iter().skip(backlog.age());
            self.first_repeated_period =
                fault_free.any(|earlier| *earlier == backlog).then_some(period);
            self.backlogs.push(backlog);
        }
        // Keep scheduling jobs until those of all periods before the first repeat have finished.
        let is_steady = self
            .first_repeated_period
            .is_some_and(|repeat| run.oldest_open_period().unwrap_or(period) >= repeat);
        if is_steady && period.number() > MIN_PERIODS {
            self.ending = Some(RunEndReason::Complete);
        } else if period.number() > MAX_PERIODS {
            self.ending = Some(RunEndReason::Truncated);
        } else {
            self.period = Some(period);
        }
    }

    fn backlog(&self, due: Period, run: &impl RunStatus) -> Backlog {
        let age = |since: Period| due.number() - since.number();

        // The fate of a lock on a pooled connection depends on chance, not on its age.
        let ignores_age = run.is_lock_free() || run.is_lock_pooled() || run.is_deadlocked();
        Backlog {
            job_ages: run.running_jobs().map(|job| job.map(age)),
            pending_timers: run.pending_timers(),
            lock: self
                .last_tenure
                .filter(|_| !ignores_age)
                .map(|(tenure, since)| (tenure, age(since))),
            scan_phase: run.scan_phase(),
        }
    }

    pub fn is_finished(&self) -> bool {
        self.ending.is_some()
    }

    pub fn ending(&self, run: &impl RunStatus) -> RunEndReason {
        if run.is_deadlocked() {
            RunEndReason::Deadlock
        } else {
            self.ending.unwrap_or(RunEndReason::Truncated)
        }
    }
}
