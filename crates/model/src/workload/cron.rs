//! A scheduled job. Its timers never stop, so a run is over when it has begun to repeat itself.

use super::run_status::RunStatus;
use crate::node::{ClientId, Period};
use crate::outcome::RunEndReason;
use crate::time::{Duration, Time};

/// A run with more periods is cut short. A job that runs every minute has 2,880 in 48 hours.
const MAX_PERIODS: u32 = 3_000;

/// A reader sees that a job recurs only from its second period on.
const MIN_PERIODS: u32 = 2;

/// The latest turn with the lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Tenure {
    client: ClientId,
    /// If so, the lock may still be held back.
    has_ended: bool,
}

/// What earlier periods have left when a period is due. Ages count in periods.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Backlog {
    /// The age of the job that each client is busy with.
    job_ages: [Option<u32>; ClientId::MAX],
    /// How many timers are still to fire.
    pending_timers: usize,
    /// The latest turn with the lock, and its age. `None` if no wait can change anything.
    lock: Option<(Tenure, u32)>,
    /// Where the service is in its round of looking for leases that are over, if that matters.
    scan_phase: Duration,
}

impl Backlog {
    /// The age of its oldest part.
    fn age(&self) -> usize {
        let ages = self.job_ages.into_iter().flatten().chain(self.lock.map(|(_, age)| age));
        ages.max().unwrap_or_default() as usize
    }
}

/// How far the periods have come.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Schedule {
    /// The last period that has begun.
    pub period: Option<Period>,
    /// The latest turn, and the period in which it began or ended.
    last_tenure: Option<(Tenure, Period)>,
    /// When the first period after the last fault began.
    fault_free_since: Option<Time>,
    /// The backlog of each period since then.
    backlogs: Vec<Backlog>,
    /// The first period that began like an earlier one of those.
    first_repeated_period: Option<Period>,
    /// Why no more periods begin, once that is so.
    ending: Option<RunEndReason>,
}

impl Schedule {
    /// Takes note of who has the lock after a step.
    pub fn observe_holder(&mut self, holder: Option<ClientId>) {
        let before = self.last_tenure.map(|(turn, _)| turn);
        let turn = match holder {
            Some(client) => Some(Tenure { client, has_ended: false }),
            None => before.map(|turn| Tenure { has_ended: true, ..turn }),
        };
        if turn != before {
            self.last_tenure = turn.zip(self.period);
        }
    }

    /// A period is due. It begins, unless the run has shown all that it can.
    pub fn advance(&mut self, period: Period, now: Time, run: &impl RunStatus) {
        if run.has_pending_fault() {
            (self.fault_free_since, self.first_repeated_period) = (None, None);
            self.backlogs.clear();
        } else if self.fault_free_since <= run.last_fault_time() {
            (self.fault_free_since, self.first_repeated_period) = (Some(now), None);
            self.backlogs = vec![self.backlog(period, run)];
        } else if self.first_repeated_period.is_none() {
            let backlog = self.backlog(period, run);
            // A job or a lock from the time of the faults may end differently from a later one.
            let mut calm = self.backlogs.iter().skip(backlog.age());
            self.first_repeated_period = calm.any(|earlier| *earlier == backlog).then_some(period);
            self.backlogs.push(backlog);
        }
        // Timers go on until the jobs of all periods before the repeat have come to their end.
        let is_shown = self
            .first_repeated_period
            .is_some_and(|repeat| run.oldest_open_period().unwrap_or(period) >= repeat);
        if is_shown && period.number() > MIN_PERIODS {
            self.ending = Some(RunEndReason::Complete);
        } else if period.number() > MAX_PERIODS {
            self.ending = Some(RunEndReason::Truncated);
        } else {
            self.period = Some(period);
        }
    }

    fn backlog(&self, due: Period, run: &impl RunStatus) -> Backlog {
        let age = |since: Period| due.number() - since.number();

        // Chance decides about a lock in a pool, and not its age.
        let is_settled = run.is_lock_free() || run.is_lock_pooled() || run.is_deadlocked();
        Backlog {
            job_ages: run.running_jobs().map(|job| job.map(age)),
            pending_timers: run.pending_timers(),
            lock: self.last_tenure.filter(|_| !is_settled).map(|(turn, since)| (turn, age(since))),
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
