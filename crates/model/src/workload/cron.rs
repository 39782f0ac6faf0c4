//! A scheduled job. Its timers never stop, so a run is over when it has begun to repeat itself.

use super::situation::Situation;
use crate::node::{ClientId, Period};
use crate::outcome::Ending;
use crate::time::{Duration, Time};

/// A run with more periods is cut short. A job that runs every minute has 2,880 in 48 hours.
const MOST_PERIODS: u32 = 3_000;

/// A reader sees that a job recurs only from its second period on.
const FEWEST_PERIODS: u32 = 2;

/// The latest turn with the lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Turn {
    client: ClientId,
    /// If so, the lock may still be held back.
    is_over: bool,
}

/// What earlier periods have left when a period is due. Ages count in periods.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Backlog {
    /// The age of the job that each client is busy with.
    jobs: [Option<u32>; ClientId::MOST],
    /// How many timers are still to fire.
    timers: usize,
    /// The latest turn with the lock, and its age. `None` if no wait can change anything.
    lock: Option<(Turn, u32)>,
    /// Where the service is in its round of looking for leases that are over, if that matters.
    phase: Duration,
}

impl Backlog {
    /// The age of its oldest part.
    fn age(&self) -> usize {
        let ages = self.jobs.into_iter().flatten().chain(self.lock.map(|(_, age)| age));
        ages.max().unwrap_or_default() as usize
    }
}

/// How far the periods have come.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Schedule {
    /// The last period that has begun.
    pub period: Option<Period>,
    /// The latest turn, and the period in which it began or ended.
    turn: Option<(Turn, Period)>,
    /// When the first period after the last fault began.
    calm_since: Option<Time>,
    /// The backlog of each period since then.
    backlogs: Vec<Backlog>,
    /// The first period that began like an earlier one of those.
    repeat: Option<Period>,
    /// Why no more periods begin, once that is so.
    end: Option<Ending>,
}

impl Schedule {
    /// Takes note of who has the lock after a step.
    pub fn watch(&mut self, holder: Option<ClientId>) {
        let before = self.turn.map(|(turn, _)| turn);
        let turn = match holder {
            Some(client) => Some(Turn { client, is_over: false }),
            None => before.map(|turn| Turn { is_over: true, ..turn }),
        };
        if turn != before {
            self.turn = turn.zip(self.period);
        }
    }

    /// A period is due. It begins, unless the run has shown all that it can.
    pub fn advance(&mut self, period: Period, now: Time, run: &impl Situation) {
        if run.has_pending_fault() {
            (self.calm_since, self.repeat) = (None, None);
            self.backlogs.clear();
        } else if self.calm_since <= run.last_fault() {
            (self.calm_since, self.repeat) = (Some(now), None);
            self.backlogs = vec![self.backlog(period, run)];
        } else if self.repeat.is_none() {
            let backlog = self.backlog(period, run);
            // A job or a lock from the time of the faults may end differently from a later one.
            let mut calm = self.backlogs.iter().skip(backlog.age());
            self.repeat = calm.any(|earlier| *earlier == backlog).then_some(period);
            self.backlogs.push(backlog);
        }
        // Timers go on until the jobs of all periods before the repeat have come to their end.
        let is_shown =
            self.repeat.is_some_and(|repeat| run.open_period().unwrap_or(period) >= repeat);
        if is_shown && period.number() > FEWEST_PERIODS {
            self.end = Some(Ending::Complete);
        } else if period.number() > MOST_PERIODS {
            self.end = Some(Ending::CutShort);
        } else {
            self.period = Some(period);
        }
    }

    fn backlog(&self, due: Period, run: &impl Situation) -> Backlog {
        let age = |since: Period| due.number() - since.number();

        // Chance decides about a lock in a pool, and not its age.
        let is_settled = run.is_lock_free() || run.is_lock_pooled() || run.is_deadlocked();
        Backlog {
            jobs: run.running_jobs().map(|job| job.map(age)),
            timers: run.pending_timers(),
            lock: self.turn.filter(|_| !is_settled).map(|(turn, since)| (turn, age(since))),
            phase: run.phase(),
        }
    }

    pub fn is_over(&self) -> bool {
        self.end.is_some()
    }

    pub fn ending(&self, run: &impl Situation) -> Ending {
        if run.is_deadlocked() { Ending::Deadlock } else { self.end.unwrap_or(Ending::CutShort) }
    }
}
