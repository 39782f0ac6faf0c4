//! The scheduled job workload. Its timers never stop, so a run ends once its state starts to
//! repeat.

use super::run_status::RunStatus;
use crate::enumerable::enumerable;
use crate::node::{ClientId, Period, ProcessId};
use crate::outcome::RunEndReason;
use crate::time::{Duration, Time};

/// The number of job periods that are simulated until the last fault, and again after it in search
/// of a steady state. A job that runs every minute has 2,880 periods in 48 hours.
const MAX_PERIODS: u32 = 3_000;

/// The minimum number of job periods to simulate. A user needs to see two to tell that the job
/// recurs.
const MIN_PERIODS: u32 = 2;

/// The minimum number of job periods with a fixed delay. The clients' schedules then drift against
/// each other, so a repeated backlog does not prove a steady state.
const MIN_DRIFTING_PERIODS: u32 = 40;

/// The number of job periods for which overdue or waiting runs are followed. Their start times can
/// drift for thousands of periods before they repeat exactly, so such a run is truncated.
const MAX_OVERDUE_PERIODS: usize = 200;

enumerable! {
    /// How each client's scheduler decides when its job is due, as in Spring's `@Scheduled`.
    #[derive(Default)]
    pub enum JobTrigger {
        /// Once per job period. A run is skipped if the client's previous run has not finished.
        #[default]
        Cron,
        /// Once per job period. An overdue run starts as soon as the client's previous run has
        /// finished. If several runs are overdue, the model keeps only the latest.
        FixedRate,
        /// One job period after the client's previous attempt has finished.
        FixedDelay,
    }
}

/// The most recent lock holder, and whether it still holds the lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Tenure {
    holder: ProcessId,
    /// Whether the process has stopped holding the lock. The lock is not necessarily free yet.
    has_ended: bool,
}

/// The state that is left over from earlier job periods when a new period begins. Ages are counted
/// in job periods.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Backlog {
    /// For each client with a running job, the number of job periods since that job was due.
    job_ages: [Option<u32>; ClientId::MAX],
    /// The exact age of each running fixed-rate job. Overdue runs can start a little later in every
    /// period, until one is skipped.
    fixed_rate_ages: [Option<Duration>; ClientId::MAX],
    /// The exact age of the lock, if jobs wait for it. Each can then acquire it a little later than
    /// the one before, until one gives up.
    awaited_lock_age: Option<Duration>,
    /// The number of job timers that have not fired yet.
    pending_timers: usize,
    /// The most recent holder, and the number of job periods since it acquired or lost the lock.
    /// `None` if that number cannot affect the run.
    lock: Option<(Tenure, u32)>,
    /// The time since the service's last expiry scan, or zero if that cannot affect the run.
    scan_phase: Duration,
}

impl Backlog {
    /// Returns the age, in job periods, of the oldest leftover job or lock.
    fn age(&self) -> usize {
        let ages = self.job_ages.into_iter().flatten().chain(self.lock.map(|(_, age)| age));
        ages.max().unwrap_or_default() as usize
    }
}

/// The state of a scheduled job: its current job period, and the history needed to detect a steady
/// state.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Schedule {
    trigger: JobTrigger,
    /// The current job period.
    pub period: Option<Period>,
    /// The most recent holder, and the job period in which it acquired or lost the lock.
    last_tenure: Option<(Tenure, Period)>,
    /// When the lock last changed hands.
    last_handover: Time,
    /// The start of the first job period after the last fault.
    fault_free_since: Option<Time>,
    /// The leftover state at the start of each job period since `fault_free_since`.
    backlogs: Vec<Backlog>,
    /// The first job period that began with the same backlog as an earlier period in `backlogs`.
    first_repeated_period: Option<Period>,
    /// The reason that the simulation ended, or `None` while it is still running.
    ending: Option<RunEndReason>,
}

impl Schedule {
    /// Creates a schedule whose first job period has not begun.
    pub fn new(trigger: JobTrigger) -> Schedule {
        Schedule { trigger, ..Schedule::default() }
    }

    /// Records the current lock holder. Called after each step.
    pub fn observe_holder(&mut self, holder: Option<ProcessId>, now: Time) {
        let previous = self.last_tenure.map(|(tenure, _)| tenure);
        let tenure = match holder {
            Some(holder) => Some(Tenure { holder, has_ended: false }),
            None => previous.map(|tenure| Tenure { has_ended: true, ..tenure }),
        };
        if tenure != previous {
            self.last_tenure = tenure.zip(self.period);
            self.last_handover = now;
        }
    }

    /// Begins the job period `period`, or ends the simulation if it has reached a steady state or
    /// `MAX_PERIODS`.
    pub fn advance(&mut self, period: Period, now: Time, run: &impl RunStatus) {
        self.record_backlog(period, now, run);

        // Even after the state has repeated, continue until the jobs of all earlier job periods
        // have finished.
        let is_steady = self
            .first_repeated_period
            .is_some_and(|repeat| run.oldest_open_period().unwrap_or(period) >= repeat);
        let min_periods = match self.trigger {
            JobTrigger::Cron | JobTrigger::FixedRate => MIN_PERIODS,
            JobTrigger::FixedDelay => MIN_DRIFTING_PERIODS,
        };
        if is_steady && period.number() > min_periods {
            self.ending = Some(RunEndReason::Complete);
        } else if self.has_used_up_periods(period) || self.is_still_drifting() {
            self.ending = Some(RunEndReason::Truncated);
        } else {
            self.period = Some(period);
        }
    }

    /// Records the backlog with which `period` begins, until one repeats. A fault resets the history.
    fn record_backlog(&mut self, period: Period, now: Time, run: &impl RunStatus) {
        if run.has_pending_fault() || run.is_split_brain_settling() {
            self.fault_free_since = None;
            self.first_repeated_period = None;
            self.backlogs.clear();
        } else if self.fault_free_since <= run.last_fault_time() {
            self.fault_free_since = Some(now);
            self.first_repeated_period = None;
            self.backlogs.clear();
            self.backlogs.push(self.backlog(period, now, run));
        } else if self.first_repeated_period.is_none() {
            let backlog = self.backlog(period, now, run);
            // Skip the earliest backlogs: a job or lock that was active during a fault may end
            // differently from later jobs and locks.
            let mut fault_free = self.backlogs.iter().skip(backlog.age());
            if fault_free.any(|earlier| *earlier == backlog) {
                self.first_repeated_period = Some(period);
            }
            self.backlogs.push(backlog);
        }
    }

    /// Returns whether the search for a steady state, or the rest of the run, exceeds [`MAX_PERIODS`].
    fn has_used_up_periods(&self, period: Period) -> bool {
        let searched = self.backlogs.len() as u32;
        searched > MAX_PERIODS || period.number() - searched > MAX_PERIODS
    }

    /// Returns whether the start times of jobs have not repeated for [`MAX_OVERDUE_PERIODS`].
    fn is_still_drifting(&self) -> bool {
        let has_exact_ages = |backlog: &Backlog| {
            backlog.awaited_lock_age.is_some()
                || backlog.fixed_rate_ages.iter().any(Option::is_some)
        };
        self.first_repeated_period.is_none()
            && self.backlogs.len() >= MAX_OVERDUE_PERIODS
            && self.backlogs.last().is_some_and(has_exact_ages)
    }

    fn backlog(&self, due: Period, now: Time, run: &impl RunStatus) -> Backlog {
        let age = |since: Period| due.number() - since.number();

        let ignores_age = run.is_lock_free() || run.is_lock_ageless() || run.is_deadlocked();
        let awaited_lock_age = if !ignores_age && run.jobs_await_release() {
            Some(now.since(self.last_handover))
        } else {
            None
        };
        let lock = match self.last_tenure {
            Some((tenure, since)) if !ignores_age => Some((tenure, age(since))),
            _ => None,
        };

        Backlog {
            job_ages: run.running_jobs().map(|job| job.map(age)),
            fixed_rate_ages: run.fixed_rate_ages(),
            awaited_lock_age,
            pending_timers: run.pending_timers(),
            lock,
            scan_phase: run.scan_phase(),
        }
    }

    pub fn is_finished(&self) -> bool {
        self.ending.is_some()
    }

    pub fn is_truncated(&self) -> bool {
        self.ending == Some(RunEndReason::Truncated)
    }

    pub fn ending(&self, run: &impl RunStatus) -> RunEndReason {
        if run.is_deadlocked() {
            RunEndReason::Deadlock
        } else {
            self.ending.unwrap_or(RunEndReason::Truncated)
        }
    }
}
