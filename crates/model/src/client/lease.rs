//! How a client reacts to lock events and lease expiry.

use super::{Client, HeldLock, Phase};
use crate::context::Context;
use crate::event::{AbortReason, EventKind};
use crate::event_queue::{Notification, Timer};
use crate::fault::Anchor;
use crate::node::{LockValue, Node, Token};
use crate::protocol::{LockEvent, LockOptions};
use crate::setup::AbortPolicy;
use crate::time::Time;
use crate::workload::PostReleaseAction;

impl Client {
    pub(super) fn on_lock_event(&mut self, lock_event: Option<LockEvent>, context: &mut Context) {
        let node = Node::Client(self.id);
        match lock_event {
            None => {}
            Some(LockEvent::InDoubt) if self.postpones(Notification::InDoubt, context) => {}
            Some(LockEvent::Lost { assumed })
                if self.postpones(Notification::Lost { assumed }, context) => {}
            Some(LockEvent::Acquired { token, value, until }) => {
                self.on_lock_acquired(token, value, until, context)
            }
            Some(LockEvent::Renewed { until }) => {
                if let Some(lock) = &mut self.held_lock {
                    lock.local_deadline = until;
                    lock.local_lease_expired = false;
                    lock.has_ended_min_hold = self.protocol.renewal_ends_min_hold();
                    lock.clock_deadline = self.clock.lease_deadline(context.now, until);
                    context.emit(node, EventKind::Renewed { until });
                    context.set_timer(self.id, until.max(context.now), Timer::LocalLeaseExpiry);
                    self.schedule_clock_check(context);
                }
            }
            Some(LockEvent::Skipped(reason)) => {
                self.skip_scheduled_run(reason, context);
                self.await_next_job(context);
            }
            Some(LockEvent::TryLockFailed(reason)) => {
                self.skip_scheduled_run(reason, context);
                self.release(context);
            }
            Some(LockEvent::Denied { grants, replies, retry_in }) => {
                context.emit(node, EventKind::AcquireFailed { grants, replies, retry_in });
                context.set_timer(self.id, context.now + retry_in, Timer::Acquire);
            }
            Some(LockEvent::InDoubt) => {
                context.emit(node, EventKind::SessionSuspended);
                if self.should_suspend_leadership() {
                    self.become_standby(context);
                } else if self.can_abort() && self.setup.abort == AbortPolicy::OnLocalExpiry {
                    self.abort(AbortReason::SessionSuspended, context);
                }
            }
            Some(LockEvent::Lost { .. }) if self.phase == Phase::Leaking => {
                self.on_released(context)
            }
            Some(LockEvent::Lost { assumed: true }) if self.should_suspend_leadership() => {
                self.become_standby(context)
            }
            Some(LockEvent::Lost { assumed }) => {
                if let Some(lock) = &mut self.held_lock
                    && !lock.lost
                {
                    lock.lost = true;
                    let handled = self.setup.abort >= AbortPolicy::OnLockLost
                        && !matches!(self.phase, Phase::Hung { .. });
                    context.emit(node, EventKind::LossDetected { handled, assumed });
                }
                self.abort_if_lease_expired(context);
            }
            // The client holds nothing at the service, so there is nothing to release.
            Some(LockEvent::WaitFailed(reason @ AbortReason::AttemptsExhausted))
                if self.task.should_requeue() =>
            {
                context.emit(node, EventKind::Aborted { reason });
                self.task.on_failure();
                self.on_released(context);
            }
            // The error reaches the application, so even a standby tries again only if it retries.
            Some(LockEvent::WaitFailed(reason @ AbortReason::RequestFailed)) => {
                context.emit(node, EventKind::Aborted { reason });
                self.task.on_failure();
                match self.task.end_attempt(true) {
                    PostReleaseAction::Retry => self.schedule_retry(context),
                    PostReleaseAction::AwaitPeriod | PostReleaseAction::Finish => {
                        self.phase = Phase::Done
                    }
                }
            }
            Some(LockEvent::WaitFailed(reason)) if self.task.should_requeue() => {
                self.abort(reason, context)
            }
            Some(LockEvent::WaitFailed(reason)) => {
                context.emit(node, EventKind::Aborted { reason });
                if self.protocol.options().client_rules.sessions().keeps_session {
                    self.schedule_retry(context)
                } else {
                    self.phase = Phase::Done
                }
            }
            Some(LockEvent::Released) => self.on_released(context),
        }
    }

    /// Records the newly acquired lock, sets the timers for its expiry, and begins the work.
    fn on_lock_acquired(
        &mut self,
        token: Option<Token>,
        value: Option<LockValue>,
        local_deadline: Time,
        context: &mut Context,
    ) {
        self.held_lock = Some(HeldLock {
            token,
            value,
            local_deadline,
            local_lease_expired: false,
            clock_deadline: self.clock.lease_deadline(context.now, local_deadline),
            clock_check_at: None,
            lost: false,
            has_ended_min_hold: false,
            acquired_at: context.now,
        });
        context.emit(
            Node::Client(self.id),
            EventKind::Acquired { token, value, until: local_deadline },
        );

        let expiry = local_deadline.max(context.now);
        context.set_timer(self.id, expiry, Timer::LocalLeaseExpiry);
        self.schedule_clock_check(context);

        context.trigger_faults_at(self.id, Anchor::Acquired);
        self.begin_work(context);
    }

    /// Postpones a notification if the library is still catching up after a pause. Returns whether
    /// it did.
    fn postpones(&self, notification: Notification, context: &mut Context) -> bool {
        let is_early = context.now < self.fault_state.notifies_from;
        if is_early {
            context.set_timer(self.id, self.fault_state.notifies_from, Timer::Notify(notification));
        }
        is_early
    }

    /// Handles a notification that was postponed, unless the client no longer holds the lock.
    pub(super) fn on_notification(&mut self, notification: Notification, context: &mut Context) {
        match notification {
            _ if self.held_lock.is_none() || self.phase == Phase::Releasing => {}
            Notification::LocalExpiry => self.abort_if_lease_expired(context),
            Notification::InDoubt => self.on_lock_event(Some(LockEvent::InDoubt), context),
            Notification::Lost { assumed } => {
                self.on_lock_event(Some(LockEvent::Lost { assumed }), context)
            }
        }
    }

    /// Records that the local lease deadline has passed, and returns `true` the first time. The
    /// lease expires without any action by the client, so this happens even during a pause.
    pub(super) fn record_local_lease_expiry(&mut self, context: &mut Context) -> bool {
        let releasing = matches!(self.phase, Phase::Releasing | Phase::Idle | Phase::Done);
        let has_just_expired = |lock: &&mut HeldLock| {
            !releasing && !lock.local_lease_expired && lock.local_deadline <= context.now
        };
        let Some(lock) = self.held_lock.as_mut().filter(has_just_expired) else {
            return false;
        };
        lock.local_lease_expired = true;
        context.emit(Node::Client(self.id), EventKind::LocalLeaseExpired);
        true
    }

    /// Returns whether the client knows that the lock is lost, or its own clock shows that the
    /// lease has expired.
    pub(super) fn considers_lease_expired(&self, now: Time) -> bool {
        self.held_lock
            .is_some_and(|lock| lock.lost || self.clock.has_reached(lock.clock_deadline, now))
    }

    /// Aborts the work if the client can no longer rely on the lock, according to its abort policy.
    pub(super) fn abort_if_lease_expired(&mut self, context: &mut Context) {
        if self.setup.abort < AbortPolicy::OnLockLost || !self.can_abort() {
            return;
        }

        let is_expired = if self.setup.abort == AbortPolicy::OnLocalExpiry {
            self.considers_lease_expired(context.now)
        } else {
            self.held_lock.is_some_and(|lock| lock.lost)
        };
        if !is_expired {
            self.schedule_clock_check(context);
        } else if !self.postpones(Notification::LocalExpiry, context) {
            self.abort(AbortReason::LockLost, context);
        }
    }

    /// Schedules a timer for when the client's own clock reaches the lease deadline. The timer is
    /// needed only if that clock has been adjusted and the client aborts on local lease expiry.
    pub(super) fn schedule_clock_check(&mut self, context: &mut Context) {
        if self.setup.abort == AbortPolicy::OnLocalExpiry
            && self.clock.was_adjusted()
            && let Some(lock) = &mut self.held_lock
        {
            let at = self.clock.time_of_deadline(lock.clock_deadline, context.now);
            lock.clock_check_at = Some(at);
            context.set_timer(self.id, at, Timer::AdjustedLeaseExpiry);
        }
    }

    /// Returns whether the leader should step down, but keep its place in the queue, when it loses
    /// contact with the service.
    fn should_suspend_leadership(&self) -> bool {
        let LockOptions { client_rules, holds_until_canceled, .. } = *self.protocol.options();
        self.can_abort() && client_rules.sessions().suspends_leadership && holds_until_canceled
    }

    /// Returns whether the client can still abort. A leader can do so even during a write, because
    /// more writes follow.
    fn can_abort(&self) -> bool {
        matches!(self.phase, Phase::Reading | Phase::Working { .. })
            || self.workload.kind().is_leader() && self.phase == Phase::Writing
    }
}
