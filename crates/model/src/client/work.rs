//! The steps of a client under the lock: read, work, write and release.

use super::{Client, Phase};
use crate::context::Context;
use crate::event::{EventKind, GaveUp, Skip, Write};
use crate::event_queue::Timer;
use crate::fault::Anchor;
use crate::message::Message;
use crate::node::{Node, Period};
use crate::protocol::LockOptions;
use crate::setup::RenewalPolicy;
use crate::time::{Duration, Time};
use crate::workload::{AfterRelease, Task};

/// How long a client waits before it begins again.
const RESTART_DELAY: Duration = Duration::from_millis(500);

impl Client {
    /// Whether its last write is answered, and the work for the next one has not begun.
    pub fn is_between_updates(&self) -> bool {
        self.phase == Phase::Reading
    }

    /// Whether it leads, and has written and renewed since the last fault.
    pub fn is_established(&self, last_fault: Time) -> bool {
        self.hold.is_some_and(|hold| {
            if let Some(is_checked) = self.protocol.was_checked_since(last_fault) {
                return self.task.has_proved_itself(is_checked, false);
            }
            let LockOptions { lease, interval, .. } = *self.protocol.options();
            let is_renewed = hold.until >= last_fault.max(hold.since + interval / 2) + lease;
            self.task
                .has_proved_itself(is_renewed, hold.since >= last_fault && interval <= lease / 2)
        })
    }

    /// Its timer for the scheduled job has fired.
    pub(super) fn on_due(&mut self, period: Period, context: &mut Context) {
        if self.phase != Phase::Idle {
            let why = if self.phase == Phase::Leaking { Skip::Leaked } else { Skip::Busy };
            return context.emit(Node::Client(self.id), EventKind::Skipped { period, why });
        }
        if std::mem::replace(&mut self.task, Task::Cron(Some(period))).period().is_some() {
            self.begin_attempt(context);
        }
        context.emit(Node::Client(self.id), EventKind::Due { period });
        self.phase = Phase::Waiting;
        self.protocol.begin_period(period);
        self.protocol.ask(context);
    }

    pub(super) fn skip(&self, why: Skip, context: &mut Context) {
        if let Some(period) = self.task.period() {
            context.emit(Node::Client(self.id), EventKind::Skipped { period, why });
        }
    }

    /// An update begins with a read. A scheduled job reads nothing.
    pub(super) fn begin_work(&mut self, context: &mut Context) {
        if self.task.period().is_some() {
            self.work_in_full(context);
        } else {
            self.phase = Phase::Reading;
            self.read(context);
        }
    }

    pub(super) fn work_in_full(&mut self, context: &mut Context) {
        self.work(self.setup.work, context);
        context.reach(self.id, Anchor::Work);
    }

    pub(super) fn work(&mut self, left: Duration, context: &mut Context) {
        if self.condition.hangs > 0 {
            self.phase = Phase::Hung { left };
            context.faults.note(context.now);
            context.faults.extend_horizon(context.now);
            return context.emit(Node::Client(self.id), EventKind::Hung);
        }
        let ends = context.now + left;
        // A leader would put the end of the run off for ever.
        if let Some(release) = self.workload.release() {
            context.faults.extend_horizon(ends + release.hold);
        }
        self.phase = Phase::Working { ends };
        context.set_timer(self.id, ends, Timer::WorkDone);
    }

    pub(super) fn read(&self, context: &mut Context) {
        let (token, value) = self.hold.map_or((None, None), |hold| (hold.token, hold.value));
        let attempt = context.attempts[self.id.index()];
        context.send(Node::Client(self.id), Node::Storage, Message::Read { token, value, attempt });
    }

    pub(super) fn finish_work(&mut self, context: &mut Context) {
        if self.setup.checks_lease {
            let good = self.hold.is_some() && !self.considers_lease_over(context.now);
            context.emit(Node::Client(self.id), EventKind::Checked { good });
            if !good {
                self.give_up(GaveUp::LeaseOver, context);
                return;
            }
            context.reach(self.id, Anchor::Checked);
        }
        context.reach(self.id, Anchor::Write);
        self.phase = Phase::AboutToWrite;
        self.writes += 1;
        // Faults that begin right now come first, so a pause falls between check and write.
        context.set_timer(self.id, context.now, Timer::SendWrite);
    }

    pub(super) fn send_write(&mut self, context: &mut Context) {
        if self.condition.hangs > 0 {
            return self.work(Duration::ZERO, context);
        }
        self.phase = Phase::Writing;
        if self.setup.renewal == RenewalPolicy::UntilWrite {
            self.protocol.stop_renewing();
        }
        let (token, value) = self.hold.map_or((None, None), |hold| (hold.token, hold.value));
        let write = Write {
            client: self.id,
            token,
            value,
            base: self.base,
            sent: context.now,
            period: self.task.period(),
        };
        context.emit(Node::Client(self.id), EventKind::WriteSent { token, base: self.base });
        context.send(Node::Client(self.id), Node::Storage, Message::Write(write));
        if self.workload.releases_early() {
            self.release_after_hold(context);
        }
    }

    pub(super) fn release(&mut self, context: &mut Context) {
        let has_lock = self.hold.is_some() || self.phase == Phase::Lingering;
        self.phase = Phase::Releasing;
        context.emit(Node::Client(self.id), EventKind::Releasing);
        if self.condition.leaks && has_lock {
            self.leak(context)
        } else {
            self.protocol.release(context)
        }
    }

    /// The storage has answered the write. `None`: the connection broke before that.
    pub(super) fn on_write_answer(&mut self, accepted: Option<bool>, context: &mut Context) {
        if !matches!(self.phase, Phase::Writing | Phase::Draining) {
            return;
        }
        if let Some(accepted) = accepted {
            context.emit(Node::Client(self.id), EventKind::WriteAnswered { accepted });
        }
        if self.phase == Phase::Draining {
            return self.release(context);
        }
        self.task.note_answer(accepted);
        if self.workload.release().is_none() {
            self.begin_work(context);
            self.stop_if_lease_over(context);
        } else if accepted.is_some() {
            self.release_after_hold(context);
        } else {
            self.give_up(GaveUp::Unanswered, context);
        }
    }

    fn release_after_hold(&mut self, context: &mut Context) {
        // A service that keeps the hold itself never keeps it beyond the lease.
        let LockOptions { lease, renews, .. } = *self.protocol.options();
        let longest = if self.protocol.keeps_hold() && !renews { lease } else { Duration::FOREVER };
        let length = self.workload.hold().min(longest);
        let until = self.hold.map_or(context.now, |hold| hold.since + length);
        if until <= context.now {
            return self.release(context);
        }
        (self.phase, self.hold) = (Phase::Lingering, None);
        context.emit(Node::Client(self.id), EventKind::Lingers { until });
        if self.protocol.keeps_hold() {
            return self.release(context);
        }
        context.set_timer(self.id, until, Timer::HoldOver);
    }

    pub(super) fn give_up(&mut self, why: GaveUp, context: &mut Context) {
        self.task.note_failure();
        let resigns = self.workload.kind().is_leader() && self.hold.is_some();
        let why = if resigns { GaveUp::Resigned } else { why };
        context.emit(Node::Client(self.id), EventKind::GaveUp { why });
        if resigns && self.phase == Phase::Writing {
            self.phase = Phase::Draining;
        } else {
            self.release(context);
        }
    }

    /// A leader stops, and waits to hear whether its place at the head of the queue is still there.
    pub(super) fn stand_by(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::GaveUp { why: GaveUp::Resigned });
        context.emit(Node::Client(self.id), EventKind::StartedOver);
        context.emit(Node::Client(self.id), EventKind::Asked);
        context.attempts[self.id.index()] = context.attempts[self.id.index()].next();
        self.task.note_fault();
        (self.phase, self.hold) = (Phase::Waiting, None);
        self.protocol.stand_by(context);
    }

    /// The client has nothing left at the lock service.
    pub(super) fn on_released(&mut self, context: &mut Context) {
        match self.task.end_attempt(self.hold.is_some()) {
            AfterRelease::AwaitPeriod if !self.condition.is_stopping => self.phase = Phase::Idle,
            AfterRelease::StartOver if !self.condition.is_stopping => self.start_over(context),
            AfterRelease::AwaitPeriod | AfterRelease::StartOver | AfterRelease::Finish => {
                context.emit(Node::Client(self.id), EventKind::Finished);
                self.phase = Phase::Done;
            }
        }
    }

    /// Begins again after a while.
    pub(super) fn start_over(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::StartedOver);
        self.begin_attempt(context);
        let at = context.now + RESTART_DELAY;
        context.set_timer(self.id, at, Timer::Ask);
        self.phase = Phase::StartingOver { at };
    }

    /// Each attempt has a session or a lock value of its own.
    fn begin_attempt(&mut self, context: &mut Context) {
        context.attempts[self.id.index()] = context.attempts[self.id.index()].next();
        self.protocol.begin_attempt();
        self.hold = None;
    }
}
