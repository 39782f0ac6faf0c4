//! A client's critical section: read, work, write and release.

use super::{Action, Client, Phase};
use crate::context::Context;
use crate::event::{AbortReason, EventKind, Write};
use crate::event_queue::{ScheduledEvent, Timer};
use crate::fault::Anchor;
use crate::message::Message;
use crate::node::Node;
use crate::protocol::LockOptions;
use crate::setup::RenewalPolicy;
use crate::time::{Duration, Time};
use crate::workload::PostReleaseAction;

/// How long a client waits before it retries.
const RETRY_DELAY: Duration = Duration::from_millis(500);

impl Client {
    /// Returns whether the client is between two updates: any previous write has completed, and the
    /// next update's work has not started.
    pub fn is_between_updates(&self) -> bool {
        self.phase == Phase::Reading
    }

    /// Returns whether the client is a leader that has written and renewed since the last fault, and
    /// has not been told that its lock is lost.
    pub fn is_stable_leader(&self, last_fault: Time) -> bool {
        self.held_lock.filter(|lock| !lock.lost).is_some_and(|lock| {
            if let Some(is_verified) = self.protocol.was_verified_since(last_fault) {
                return self.task.is_stable_leader(is_verified, false);
            }
            let LockOptions { lease, renewal_interval, .. } = *self.protocol.options();
            let is_renewed = lock.local_deadline
                >= last_fault.max(lock.acquired_at + renewal_interval / 2) + lease;
            self.task.is_stable_leader(
                is_renewed,
                (last_fault..lock.local_deadline).contains(&lock.acquired_at)
                    && renewal_interval <= lease / 2,
            )
        })
    }

    /// Begins the work. A scheduled job starts immediately, while other workloads first read from
    /// storage.
    pub(super) fn begin_work(&mut self, context: &mut Context) {
        if self.task.period().is_some() {
            self.start_full_work(context);
        } else {
            self.reach(Anchor::Read, Action::Read, context);
        }
    }

    /// Takes `action`, but lets the faults that `anchor` triggers begin first.
    pub(super) fn reach(&mut self, anchor: Anchor, action: Action, context: &mut Context) {
        let fault_begins_now = context.trigger_faults_at(self.id, anchor);
        if fault_begins_now {
            self.yield_before(action, context);
        } else {
            self.perform(action, context);
        }
    }

    /// Takes `action` in a step of its own. Faults that start at this instant precede that step.
    fn yield_before(&mut self, action: Action, context: &mut Context) {
        self.phase = Phase::AboutTo(action);
        context.set_timer(self.id, context.now, Timer::Proceed);
    }

    pub(super) fn perform(&mut self, action: Action, context: &mut Context) {
        match action {
            Action::Read => {
                self.phase = Phase::Reading;
                self.read(context);
            }
            Action::Check => self.decide_to_write(context),
            Action::Write => self.send_write(context),
            Action::Release => self.release_after_min_hold(context),
        }
    }

    pub(super) fn start_full_work(&mut self, context: &mut Context) {
        self.work_for(self.setup.work, context);
        context.trigger_faults_at(self.id, Anchor::Work);
    }

    pub(super) fn work_for(&mut self, remaining: Duration, context: &mut Context) {
        if self.fault_state.active_hangs > 0 {
            self.phase = Phase::Hung { remaining };
            context.faults.record_activity(context.now);
            context.faults.extend_horizon(context.now);
            return context.emit(Node::Client(self.id), EventKind::Hung);
        }
        let ends_at = context.now + remaining;
        // Allow the run enough time to finish this work. Leaders are excluded, because they work
        // indefinitely and the run would never end.
        if let Some(release) = self.workload.release_policy() {
            context.faults.extend_horizon(ends_at + release.min_hold);
        }
        self.phase = Phase::Working { ends_at };
        context.set_timer(self.id, ends_at, Timer::WorkDone);
    }

    pub(super) fn read(&self, context: &mut Context) {
        let token = self.held_lock.and_then(|lock| lock.token);
        let value = self.held_lock.and_then(|lock| lock.value);
        let attempt = context.attempts[self.id.index()];
        context.send(self.id, Node::Storage, Message::Read { token, value, attempt });
    }

    fn decide_to_write(&mut self, context: &mut Context) {
        if self.setup.checks_lease {
            let valid = self.held_lock.is_some() && !self.considers_lease_expired(context.now);
            context.emit(Node::Client(self.id), EventKind::LeaseChecked { valid });
            if !valid {
                self.abort(AbortReason::LeaseCheckFailed, context);
                return;
            }
            context.trigger_faults_at(self.id, Anchor::Checked);
        }
        context.trigger_faults_at(self.id, Anchor::Write);
        self.write_count += 1;
        // Always yield here, because the search injects faults between the check and the write.
        self.yield_before(Action::Write, context);
    }

    fn send_write(&mut self, context: &mut Context) {
        if self.fault_state.active_hangs > 0 {
            return self.work_for(Duration::ZERO, context);
        }
        self.phase = Phase::Writing;
        if self.setup.renewal == RenewalPolicy::UntilWrite {
            self.protocol.stop_renewing();
        }
        let token = self.held_lock.and_then(|lock| lock.token);
        let value = self.held_lock.and_then(|lock| lock.value);
        let write = Write {
            client: self.id,
            generation: context.process(self.id).generation,
            workload: self.workload.kind(),
            token,
            value,
            base_version: self.read_version,
            sent_at: context.now,
            period: self.task.period(),
        };
        context.emit(
            Node::Client(self.id),
            EventKind::WriteSent { token, base_version: self.read_version },
        );
        context.send(self.id, Node::Storage, Message::Write(write));
        if self.workload.releases_early() {
            self.reach(Anchor::Release, Action::Release, context);
        }
    }

    pub(super) fn release(&mut self, context: &mut Context) {
        let holds_lock = self.held_lock.is_some() || self.phase == Phase::AwaitingMinHold;
        self.phase = Phase::Releasing;
        context.emit(Node::Client(self.id), EventKind::Releasing);
        if self.fault_state.leaks_lock && holds_lock {
            self.leak_lock(context)
        } else {
            self.protocol.release(context)
        }
    }

    /// Handles the reply to a write. `None` means that the connection broke before a reply arrived.
    pub(super) fn on_write_reply(&mut self, accepted: Option<bool>, context: &mut Context) {
        if !matches!(self.phase, Phase::Writing | Phase::Draining) {
            return;
        }
        if let Some(accepted) = accepted {
            context.emit(Node::Client(self.id), EventKind::WriteReplyReceived { accepted });
        }
        if accepted == Some(true) {
            self.task.on_write_confirmed();
        }
        if self.phase == Phase::Draining {
            return self.release(context);
        }
        self.task.on_write_reply(accepted);
        if self.workload.release_policy().is_none() {
            self.begin_work(context);
            self.abort_if_lease_expired(context);
        } else if accepted.is_some() {
            self.reach(Anchor::Release, Action::Release, context);
        } else {
            self.abort(AbortReason::StorageTimeout, context);
        }
    }

    fn release_after_min_hold(&mut self, context: &mut Context) {
        // If the server enforces the minimum hold time, the lock still expires with its lease.
        let LockOptions { lease, renews, .. } = *self.protocol.options();
        let max_hold = if self.protocol.server_enforces_min_hold() && !renews {
            lease
        } else {
            Duration::FOREVER
        };
        let duration = self.workload.min_hold().min(max_hold);
        let until = self.held_lock.map_or(context.now, |lock| lock.acquired_at + duration);
        if until <= context.now || self.held_lock.is_some_and(|lock| lock.has_ended_min_hold) {
            return self.release(context);
        }

        self.phase = Phase::AwaitingMinHold;
        self.held_lock = None;
        context.emit(Node::Client(self.id), EventKind::ReleaseDeferred { until });
        if self.protocol.server_enforces_min_hold() {
            return self.release(context);
        }
        context.set_timer(self.id, until, Timer::MinHoldElapsed);
    }

    pub(super) fn abort(&mut self, cause: AbortReason, context: &mut Context) {
        self.task.on_failure();
        let steps_down = self.workload.kind().is_leader() && self.held_lock.is_some();
        let reason = if steps_down { AbortReason::SteppedDown } else { cause };
        context.emit(Node::Client(self.id), EventKind::Aborted { reason });
        // A leader waits for its write, which its release could otherwise overtake. That is
        // impossible if a partition holds both up on one connection.
        let is_write_blocked = context.network.blocks_write(self.id, self.storage_check);
        if steps_down && self.phase == Phase::Writing && !is_write_blocked {
            self.phase = Phase::Draining;
        } else {
            self.release(context);
        }
    }

    /// Steps down, and waits to learn whether the client is still at the head of the queue.
    pub(super) fn become_standby(&mut self, context: &mut Context) {
        context
            .emit(Node::Client(self.id), EventKind::Aborted { reason: AbortReason::SteppedDown });
        context.emit(Node::Client(self.id), EventKind::Retrying);
        context.emit(Node::Client(self.id), EventKind::LockRequested);
        context.attempts[self.id.index()] = context.attempts[self.id.index()].next();
        self.cancel_tenure_timers(context);
        self.task.on_fault();
        self.phase = Phase::Waiting;
        self.held_lock = None;
        self.protocol.become_standby(context);
    }

    /// Ends the attempt once the client holds nothing at the lock service.
    pub(super) fn on_released(&mut self, context: &mut Context) {
        match self.task.end_attempt(self.held_lock.is_some()) {
            PostReleaseAction::AwaitPeriod if !self.fault_state.is_shutting_down => {
                self.await_next_job(context)
            }
            PostReleaseAction::Retry if !self.fault_state.is_shutting_down => {
                self.schedule_retry(context)
            }
            PostReleaseAction::AwaitPeriod
            | PostReleaseAction::Retry
            | PostReleaseAction::Finish => {
                context.emit(Node::Client(self.id), EventKind::Finished);
                self.phase = Phase::Done;
            }
        }
    }

    /// Schedules a new attempt after [`RETRY_DELAY`].
    pub(super) fn schedule_retry(&mut self, context: &mut Context) {
        context.emit(Node::Client(self.id), EventKind::Retrying);
        self.cancel_tenure_timers(context);
        self.begin_attempt(context);
        let at = context.now + RETRY_DELAY + self.protocol.new_session_delay(context);
        context.set_timer(self.id, at, Timer::Acquire);
        self.phase = Phase::AwaitingRetry { at };
    }

    /// Cancels the timers of a tenure that has ended. They can be hours away, so a leader that keeps
    /// stepping down would otherwise leave thousands of them in the queue.
    fn cancel_tenure_timers(&self, context: &mut Context) {
        context.event_queue.cancel(|event| {
            matches!(event, ScheduledEvent::ClientTimer(id, Timer::WorkDone | Timer::Renew) if *id == self.id)
        });
    }

    /// Begins a new attempt, with a fresh session or lock value.
    pub(super) fn begin_attempt(&mut self, context: &mut Context) {
        context.attempts[self.id.index()] = context.attempts[self.id.index()].next();
        self.protocol.begin_attempt();
        self.held_lock = None;
    }
}
