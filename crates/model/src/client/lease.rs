//! What a client makes of the news about its lock.

use super::{Client, Hold, Phase};
use crate::context::Context;
use crate::event::{EventKind, GaveUp, Skip};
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
            Some(LockEvent::Acquired { token, value, until }) => {
                let end = self.clock.lease_end(context.now, until);
                let (promise_over, look_at, lost) = (false, None, false);
                self.hold = Some(Hold {
                    token,
                    value,
                    until,
                    promise_over,
                    end,
                    look_at,
                    lost,
                    since: context.now,
                });
                context.emit(me, EventKind::Acquired { token, value, until });
                context.set_timer(self.id, until.max(context.now), Timer::PromiseOver);
                self.schedule_clock_check(context);
                context.reach(self.id, Anchor::Acquired);
                self.begin_work(context);
            }
            Some(LockEvent::Extended { until }) => {
                if let Some(hold) = &mut self.hold {
                    hold.until = until;
                    hold.promise_over = false;
                    hold.end = self.clock.lease_end(context.now, until);
                    context.emit(me, EventKind::Extended { until });
                    context.set_timer(self.id, until.max(context.now), Timer::PromiseOver);
                    self.schedule_clock_check(context);
                }
            }
            Some(LockEvent::Refused { answered, .. }) if !self.protocol.options().waits => {
                self.skip(if answered == 0 { Skip::Unanswered } else { Skip::Refused }, context);
                self.phase = Phase::Idle;
            }
            Some(LockEvent::Declined(why)) => {
                self.skip(why, context);
                self.release(context);
            }
            Some(LockEvent::Refused { won, answered, retry_in }) => {
                context.emit(me, EventKind::Refused { won, answered, retry_in });
                context.set_timer(self.id, context.now + retry_in, Timer::Ask);
            }
            Some(LockEvent::InDoubt) => {
                context.emit(me, EventKind::InDoubt);
                if self.stands_by() {
                    self.stand_by(context);
                } else if self.is_working() && self.setup.abort == AbortPolicy::OnLocalExpiry {
                    self.give_up(GaveUp::InDoubt, context);
                }
            }
            Some(LockEvent::Lost { .. }) if self.phase == Phase::Leaking => {
                self.on_released(context)
            }
            Some(LockEvent::Lost { assumed: true }) if self.stands_by() => self.stand_by(context),
            Some(LockEvent::Lost { assumed }) => {
                if let Some(hold) = self.hold.as_mut().filter(|hold| !hold.lost) {
                    hold.lost = true;
                    context.emit(
                        me,
                        EventKind::LearnedLoss {
                            heeded: self.setup.abort >= AbortPolicy::OnLockLost
                                && !matches!(self.phase, Phase::Hung { .. }),
                            assumed,
                        },
                    );
                }
                self.stop_if_lease_over(context);
            }
            // It has nothing at the service that it could release.
            Some(LockEvent::WaitFailed(why @ GaveUp::OutOfTries)) if self.task.queues_again() => {
                context.emit(me, EventKind::GaveUp { why });
                self.task.note_failure();
                self.on_released(context);
            }
            Some(LockEvent::WaitFailed(why)) if self.task.queues_again() => {
                self.give_up(why, context)
            }
            Some(LockEvent::WaitFailed(why)) => {
                context.emit(me, EventKind::GaveUp { why });
                if self.protocol.options().library.sessions().requeues_on_expiry {
                    self.start_over(context)
                } else {
                    self.phase = Phase::Done
                }
            }
            Some(LockEvent::Released) => self.on_released(context),
        }
    }

    /// Notes that the promise is over, if it is, and was not before. That is a fact about the
    /// client and nothing it does, so it does not matter whether the client is awake.
    pub(super) fn note_end_of_promise(&mut self, context: &mut Context) -> bool {
        let releasing = matches!(self.phase, Phase::Releasing | Phase::Idle | Phase::Done);
        let ended =
            |hold: &&mut Hold| !releasing && !hold.promise_over && hold.until <= context.now;
        let Some(hold) = self.hold.as_mut().filter(ended) else {
            return false;
        };
        hold.promise_over = true;
        context.emit(Node::Client(self.id), EventKind::PromiseOver);
        true
    }

    /// Whether the client has heard that its lock is lost, or its own clock shows that its lease is
    /// over.
    pub(super) fn considers_lease_over(&self, now: Time) -> bool {
        self.hold.is_some_and(|hold| hold.lost || self.clock.has_come(hold.end, now))
    }

    /// Stops working if the client is to obey and knows that it may not rely on the lock.
    pub(super) fn stop_if_lease_over(&mut self, context: &mut Context) {
        if self.setup.abort >= AbortPolicy::OnLockLost && self.is_working() {
            let is_over = match self.setup.abort == AbortPolicy::OnLocalExpiry {
                true => self.considers_lease_over(context.now),
                false => self.hold.is_some_and(|hold| hold.lost),
            };
            if is_over {
                self.give_up(GaveUp::Obeyed, context);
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
            .hold
            .as_mut()
            .filter(|_| self.setup.abort == AbortPolicy::OnLocalExpiry && clock.was_set())
        {
            let at = clock.when(hold.end, now);
            hold.look_at = Some(at);
            context.set_timer(self.id, at, Timer::LeaseOver);
        }
    }

    /// Whether a doubt makes it stop leading, and wait in its place.
    fn stands_by(&self) -> bool {
        let LockOptions { library, until_cancelled, .. } = *self.protocol.options();
        self.is_working() && library.sessions().suspends_leadership && until_cancelled
    }

    /// Whether bad news can still stop it. A leader has more to write after a write.
    fn is_working(&self) -> bool {
        matches!(self.phase, Phase::Reading | Phase::Working { .. })
            || self.workload.kind().is_leader() && self.phase == Phase::Writing
    }
}
