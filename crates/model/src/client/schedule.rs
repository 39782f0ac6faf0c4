//! A client's scheduler, which decides when its scheduled job runs.

use super::{Client, Phase};
use crate::context::Context;
use crate::event::{EventKind, SkipReason};
use crate::event_queue::{ScheduledEvent, Timer};
use crate::node::{Node, Period};
use crate::time::Time;
use crate::workload::{ClientStatus, JobTrigger, TaskState};

/// What a client's scheduler remembers between runs.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Scheduler {
    /// The fixed-rate run that starts as soon as the current run has finished.
    overdue: Option<Period>,
    /// When the next fixed-delay run is due, if the previous run has finished and the timer has not
    /// been set yet.
    next_due: Option<Time>,
    /// When the latest fixed-rate run began. An overdue run begins off its schedule.
    started_at: Option<Time>,
}

impl Scheduler {
    /// Creates a scheduler whose first run is due at `start`.
    pub fn new(start: Time) -> Scheduler {
        Scheduler { overdue: None, next_due: Some(start), started_at: None }
    }
}

impl Client {
    /// Sets the job timer for `period`, which begins now. `due` is the client's usual time in this
    /// period, which a fixed delay ignores.
    pub fn begin_period(&mut self, period: Period, due: Time, context: &mut Context) {
        let due = match self.workload.trigger() {
            Some(JobTrigger::FixedDelay) => {
                let end = context.now + self.workload.period().unwrap_or_default();
                self.scheduler.next_due.take_if(|due| *due < end)
            }
            Some(JobTrigger::Cron | JobTrigger::FixedRate) | None => Some(due),
        };
        let is_healthy = self.fault_state.active_pauses == 0
            && matches!(self.status(), ClientStatus::Idle | ClientStatus::Working);
        match due {
            Some(due) => {
                context.set_timer(self.id, due, Timer::JobDue(period));
                context.faults.extend_horizon(due);
            }
            None if is_healthy && self.period().is_some() => {
                self.skip(period, SkipReason::FixedDelay, context)
            }
            None => {}
        }
    }

    /// Starts the run for `period`. If the client is not idle, the run is postponed or skipped.
    pub(super) fn on_job_due(&mut self, period: Period, context: &mut Context) {
        if self.phase == Phase::Leaking {
            return self.skip(period, SkipReason::LockLeaked, context);
        }
        if self.phase != Phase::Idle {
            let skipped = match self.workload.trigger() {
                Some(JobTrigger::FixedRate) => self.scheduler.overdue.replace(period),
                Some(JobTrigger::Cron | JobTrigger::FixedDelay) | None => Some(period),
            };
            if let Some(period) = skipped {
                self.skip(period, SkipReason::Busy, context);
            }
            return;
        }
        if std::mem::replace(&mut self.task, TaskState::Cron(Some(period))).period().is_some() {
            self.begin_attempt(context);
        }
        if self.workload.trigger() == Some(JobTrigger::FixedRate) {
            self.scheduler.started_at = Some(context.now);
        }
        context.emit(Node::Client(self.id), EventKind::JobDue { period });
        self.phase = Phase::Waiting;
        self.protocol.begin_period(period);
        self.protocol.acquire(context);
    }

    /// Returns when the latest fixed-rate run began, or `None` with any other trigger.
    pub fn fixed_rate_start(&self) -> Option<Time> {
        self.scheduler.started_at
    }

    /// Ends the current run, and waits until the next is due.
    pub(super) fn await_next_job(&mut self, context: &mut Context) {
        self.phase = Phase::Idle;
        if self.workload.trigger() == Some(JobTrigger::FixedDelay) {
            self.scheduler.next_due = self.workload.period().map(|delay| context.now + delay);
        }
        if let Some(period) = self.scheduler.overdue.take() {
            context.set_timer(self.id, context.now, Timer::JobDue(period));
        }
    }

    /// Makes a new process wait until its job is next due. It knows of no overdue run, and a fixed
    /// delay counts from now unless the next run was already planned.
    pub(super) fn restart_scheduler(&mut self, context: &mut Context) {
        let id = self.id;
        let is_own_timer = |event: &ScheduledEvent| match *event {
            ScheduledEvent::ClientTimer(client, Timer::JobDue(_)) => client == id,
            _ => false,
        };
        let next_due = self.scheduler.next_due;
        self.scheduler = Scheduler { next_due, ..Scheduler::default() };
        if next_due.is_none() && context.event_queue.first_time_of(is_own_timer).is_none() {
            self.await_next_job(context);
        }
    }

    /// Reports that the client skips the run for which it requested the lock.
    pub(super) fn skip_scheduled_run(&self, reason: SkipReason, context: &mut Context) {
        if let Some(period) = self.task.period() {
            self.skip(period, reason, context);
        }
    }

    fn skip(&self, period: Period, reason: SkipReason, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::JobSkipped { period, reason });
    }
}
