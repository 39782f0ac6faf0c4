//! What a client does with the lock: one update, a scheduled job, or a leader's many updates.

use super::protocol::LockClient;
use super::{Client, Phase};
use crate::sim::choice::Unlock;
use crate::sim::context::Context;
use crate::sim::event::{EventKind, GaveUp, Skip, Write};
use crate::sim::event_queue::Timer;
use crate::sim::fault::Anchor;
use crate::sim::message::Message;
use crate::sim::node::{Node, Period};
use crate::sim::setup::Setup;
use crate::sim::time::{Duration, Time};

/// How long a client waits before it begins again.
const RESTART_DELAY: Duration = Duration::from_millis(500);

/// How many writes in a row show that a leader is at work.
const FEW_WRITES: u8 = 3;

/// After so many, a run does not wait for the first renewal of a new and long lease.
const MANY_WRITES: u8 = 20;

impl Client {
    /// Whether it leads, and has written and renewed since the last fault.
    pub fn is_established(&self, last_fault: Time, setup: &Setup) -> bool {
        self.phase == Phase::Reading
            && self.streak >= FEW_WRITES
            && self.hold.is_some_and(|hold| {
                if let LockClient::Connection(lock) = &self.protocol {
                    return lock.was_checked_since(last_fault);
                }
                let lease = setup.granted_lease();
                let interval = setup.params().interval_for(lease);
                let is_renewed = hold.until >= last_fault.max(hold.since + interval / 2) + lease;
                let is_fresh = hold.since >= last_fault && interval <= lease / 2;
                is_renewed || is_fresh && self.streak >= MANY_WRITES
            })
    }

    /// Its timer for the scheduled job has fired.
    pub(super) fn on_due(&mut self, period: Period, context: &mut Context) {
        if self.phase != Phase::Idle {
            return context
                .emit(Node::Client(self.id), EventKind::Skipped { period, why: Skip::Busy });
        }
        if self.period.replace(period).is_some() {
            self.begin_attempt(context);
        }
        context.emit(Node::Client(self.id), EventKind::Due { period });
        self.phase = Phase::Waiting;
        self.protocol.ask(context);
    }

    pub(super) fn skip(&self, why: Skip, context: &mut Context) {
        if let Some(period) = self.period {
            context.emit(Node::Client(self.id), EventKind::Skipped { period, why });
        }
    }

    /// An update begins with a read. A scheduled job reads nothing.
    pub(super) fn begin_work(&mut self, context: &mut Context) {
        if self.period.is_some() {
            self.work(self.job.work, context);
            context.reach(self.id, Anchor::Work);
        } else {
            self.phase = Phase::Reading;
            self.read(context);
        }
    }

    pub(super) fn work(&mut self, left: Duration, context: &mut Context) {
        if self.hangs > 0 {
            self.phase = Phase::Hung { left };
            context.faults.note(context.now);
            context.faults.extend_horizon(context.now);
            return context.emit(Node::Client(self.id), EventKind::Hung);
        }
        let ends = context.now + left;
        // A leader would put the end of the run off for ever.
        if !self.job.leads {
            context.faults.extend_horizon(ends + context.setup.params().hold);
        }
        self.phase = Phase::Working { ends };
        context.set_timer(self.id, ends, Timer::WorkDone);
    }

    pub(super) fn read(&self, context: &mut Context) {
        let (token, value) = self.hold.map_or((None, None), |hold| (hold.token, hold.value));
        let token = token.filter(|_| context.setup.params().fence_reads);
        let attempt = context.attempts[self.id.index()];
        context.send(Node::Client(self.id), Node::Storage, Message::Read { token, value, attempt });
    }

    pub(super) fn finish_work(&mut self, context: &mut Context) {
        if self.job.check {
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
        if self.hangs > 0 {
            return self.work(Duration::ZERO, context);
        }
        self.phase = Phase::Writing;
        if self.job.blocks_on_write {
            self.protocol.stop_renewing();
        }
        let (token, value) = self.hold.map_or((None, None), |hold| (hold.token, hold.value));
        let write = Write {
            client: self.id,
            token,
            value,
            base: self.base,
            sent: context.now,
            period: self.period,
        };
        context.emit(Node::Client(self.id), EventKind::WriteSent { token, base: self.base });
        context.send(Node::Client(self.id), Node::Storage, Message::Write(write));
        if context.setup.params().unlock == Unlock::Early && !self.job.leads {
            self.release_after_hold(context);
        }
    }

    pub(super) fn release(&mut self, context: &mut Context) {
        self.phase = Phase::Releasing;
        context.emit(Node::Client(self.id), EventKind::Releasing);
        self.protocol.release(context);
    }

    /// The storage has answered the write. `None`: the connection broke before that.
    pub(super) fn on_write_answer(&mut self, accepted: Option<bool>, context: &mut Context) {
        if !matches!(self.phase, Phase::Writing | Phase::Draining) {
            return;
        }
        if let Some(accepted) = accepted {
            context.emit(Node::Client(self.id), EventKind::WriteAnswered { accepted });
        }
        match accepted {
            _ if self.phase == Phase::Draining => self.release(context),
            _ if self.job.leads => {
                self.streak =
                    if accepted == Some(true) { self.streak.saturating_add(1) } else { 0 };
                self.begin_work(context);
                self.stop_if_lease_over(context);
            }
            Some(accepted) => {
                self.has_failed |= !accepted;
                self.release_after_hold(context);
            }
            None => self.give_up(GaveUp::Unanswered, context),
        }
    }

    fn release_after_hold(&mut self, context: &mut Context) {
        let params = context.setup.params();
        // A service that keeps the hold itself never keeps it beyond the lease.
        let length = if params.service_keeps_hold() && !self.job.renew {
            params.hold.min(params.lease)
        } else {
            params.hold
        };
        let until = self.hold.map_or(context.now, |hold| hold.since + length);
        if until <= context.now {
            return self.release(context);
        }
        (self.phase, self.hold) = (Phase::Lingering, None);
        context.emit(Node::Client(self.id), EventKind::Lingers { until });
        if context.setup.params().service_keeps_hold() {
            return self.release(context);
        }
        context.set_timer(self.id, until, Timer::HoldOver);
    }

    pub(super) fn give_up(&mut self, why: GaveUp, context: &mut Context) {
        self.has_failed = true;
        let resigns = self.job.leads && self.hold.is_some();
        let why = if resigns { GaveUp::Resigned } else { why };
        context.emit(Node::Client(self.id), EventKind::GaveUp { why });
        if resigns && self.phase == Phase::Writing {
            self.phase = Phase::Draining;
        } else {
            self.release(context);
        }
    }

    /// The client has nothing left at the lock service.
    pub(super) fn on_released(&mut self, context: &mut Context) {
        let is_standby = self.job.leads && self.hold.is_none();
        let retries = self.has_failed && (self.restarts_left > 0 || is_standby);
        if !self.is_stopping && self.period.is_some() {
            self.phase = Phase::Idle;
        } else if !self.is_stopping && retries {
            self.start_over(context);
        } else {
            context.emit(Node::Client(self.id), EventKind::Finished);
            self.phase = Phase::Done;
        }
    }

    /// Begins again after a while. A leader can do so any number of times.
    fn start_over(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::StartedOver);
        self.begin_attempt(context);
        let at = context.now + RESTART_DELAY;
        context.set_timer(self.id, at, Timer::Ask);
        self.phase = Phase::StartingOver { at };
        self.restarts_left -= u8::from(!self.job.leads);
    }

    /// Each attempt has a session or a lock value of its own.
    fn begin_attempt(&mut self, context: &mut Context) {
        context.attempts[self.id.index()] = context.attempts[self.id.index()].next();
        match &mut self.protocol {
            // The process lives on between two periods, and has to remember what it has seen.
            LockClient::Record(_) if !self.job.waits => {}
            protocol => *protocol = LockClient::new(self.id, self.job, context.setup),
        }
        (self.hold, self.has_failed, self.streak) = (None, false, 0);
    }
}
