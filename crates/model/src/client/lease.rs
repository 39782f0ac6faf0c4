//! What a client makes of the news about its lock.

use super::{Client, HeldLock, Phase};
use crate::context::Context;
use crate::event::{AbortReason, EventKind, SkipReason};
use crate::event_queue::Timer;
use crate::fault::Anchor;
use crate::node::Node;
use crate::protocol::{LockEvent, LockOptions};
use crate::setup::AbortPolicy;
use crate::time::Time;

impl Client {
    pub(super) fn on_lock_event(&mut self, lock_event: Option<LockEvent>, context: &mut Context) {
        let me = Node::Client(self.id);
        match lock_event {
            None => {}
            Some(LockEvent::Acquired { token, value, until: local_deadline }) => {
                let clock_deadline = self.clock.lease_deadline(context.now, local_deadline);
                let (local_lease_expired, clock_check_at, lost) = (false, None, false);
                self.held_lock = Some(HeldLock {
                    token,
                    value,
                    local_deadline,
                    local_lease_expired,
                    clock_deadline,
                    clock_check_at,
                    lost,
                    acquired_at: context.now,
                });
                context.emit(me, EventKind::Acquired { token, value, until: local_deadline });
                context.set_timer(
                    self.id,
                    local_deadline.max(context.now),
                    Timer::LocalLeaseExpiry,
                );
                self.schedule_clock_check(context);
                context.reach_anchor(self.id, Anchor::Acquired);
                self.begin_work(context);
            }
            Some(LockEvent::Renewed { until }) => {
                if let Some(hold) = &mut self.held_lock {
                    hold.local_deadline = until;
                    hold.local_lease_expired = false;
                    hold.clock_deadline = self.clock.lease_deadline(context.now, until);
                    context.emit(me, EventKind::Renewed { until });
                    context.set_timer(self.id, until.max(context.now), Timer::LocalLeaseExpiry);
                    self.schedule_clock_check(context);
                }
            }
            Some(LockEvent::Denied { replies, .. }) if !self.protocol.options().is_blocking => {
                self.skip_period(
                    if replies == 0 {
                        SkipReason::ServiceUnavailable
                    } else {
                        SkipReason::LockDenied
                    },
                    context,
                );
                self.phase = Phase::Idle;
            }
            Some(LockEvent::TryLockFailed(why)) => {
                self.skip_period(why, context);
                self.release(context);
            }
            Some(LockEvent::Denied { grants, replies, retry_in }) => {
                context.emit(me, EventKind::AcquireFailed { grants, replies, retry_in });
                context.set_timer(self.id, context.now + retry_in, Timer::Acquire);
            }
            Some(LockEvent::InDoubt) => {
                context.emit(me, EventKind::SessionSuspended);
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
                if let Some(hold) = self.held_lock.as_mut().filter(|hold| !hold.lost) {
                    hold.lost = true;
                    context.emit(
                        me,
                        EventKind::LossDetected {
                            handled: self.setup.abort >= AbortPolicy::OnLockLost
                                && !matches!(self.phase, Phase::Hung { .. }),
                            assumed,
                        },
                    );
                }
                self.abort_if_lease_expired(context);
            }
            // It has nothing at the service that it could release.
            Some(LockEvent::WaitFailed(reason @ AbortReason::AttemptsExhausted))
                if self.task.should_requeue() =>
            {
                context.emit(me, EventKind::Aborted { reason });
                self.task.on_failure();
                self.on_released(context);
            }
            Some(LockEvent::WaitFailed(why)) if self.task.should_requeue() => {
                self.abort(why, context)
            }
            Some(LockEvent::WaitFailed(reason)) => {
                context.emit(me, EventKind::Aborted { reason });
                if self.protocol.options().client_rules.sessions().requeues_on_expiry {
                    self.schedule_retry(context)
                } else {
                    self.phase = Phase::Done
                }
            }
            Some(LockEvent::Released) => self.on_released(context),
        }
    }

    /// Notes that the promise is over, if it is, and was not before. That is a fact about the
    /// client and nothing it does, so it does not matter whether the client is awake.
    pub(super) fn record_local_lease_expiry(&mut self, context: &mut Context) -> bool {
        let releasing = matches!(self.phase, Phase::Releasing | Phase::Idle | Phase::Done);
        let ended = |hold: &&mut HeldLock| {
            !releasing && !hold.local_lease_expired && hold.local_deadline <= context.now
        };
        let Some(hold) = self.held_lock.as_mut().filter(ended) else {
            return false;
        };
        hold.local_lease_expired = true;
        context.emit(Node::Client(self.id), EventKind::LocalLeaseExpired);
        true
    }

    /// Whether the client has heard that its lock is lost, or its own clock shows that its lease is
    /// over.
    pub(super) fn considers_lease_expired(&self, now: Time) -> bool {
        self.held_lock
            .is_some_and(|hold| hold.lost || self.clock.has_reached(hold.clock_deadline, now))
    }

    /// Stops working if the client is to obey and knows that it may not rely on the lock.
    pub(super) fn abort_if_lease_expired(&mut self, context: &mut Context) {
        if self.setup.abort >= AbortPolicy::OnLockLost && self.can_abort() {
            let is_over = match self.setup.abort == AbortPolicy::OnLocalExpiry {
                true => self.considers_lease_expired(context.now),
                false => self.held_lock.is_some_and(|hold| hold.lost),
            };
            if is_over {
                self.abort(AbortReason::LockLost, context);
            } else {
                self.schedule_clock_check(context);
            }
        }
    }

    /// Plans when a client that obeys looks at its clock, if that was set. Otherwise the timer for
    /// the end of the promise is enough.
    pub(super) fn schedule_clock_check(&mut self, context: &mut Context) {
        let (clock, now) = (self.clock, context.now);
        if let Some(hold) = self
            .held_lock
            .as_mut()
            .filter(|_| self.setup.abort == AbortPolicy::OnLocalExpiry && clock.was_adjusted())
        {
            let at = clock.time_of_deadline(hold.clock_deadline, now);
            hold.clock_check_at = Some(at);
            context.set_timer(self.id, at, Timer::AdjustedLeaseExpiry);
        }
    }

    /// Whether a doubt makes it stop leading, and wait in its place.
    fn should_suspend_leadership(&self) -> bool {
        let LockOptions { client_rules, holds_until_canceled, .. } = *self.protocol.options();
        self.can_abort() && client_rules.sessions().suspends_leadership && holds_until_canceled
    }

    /// Whether bad news can still stop it. A leader has more to write after a write.
    fn can_abort(&self) -> bool {
        matches!(self.phase, Phase::Reading | Phase::Working { .. })
            || self.workload.kind().is_leader() && self.phase == Phase::Writing
    }
}
