//! Holds the lock back after its holder has failed.

use super::{SERVICE, Sessions};
use crate::context::Context;
use crate::event::{Ended, EventKind};
use crate::event_queue::Scheduled;
use crate::time::Time;

impl Sessions {
    /// Gives the lock to the next client, now or after the lock-delay.
    pub(super) fn pass_on(&mut self, why: Ended, context: &mut Context) {
        let delay = self.rules.lock_delay;
        if why != Ended::Released && !delay.is_zero() {
            let until = self.clock.shows(context.now) + delay;
            self.held_back = Some(until);
            context.emit(SERVICE, EventKind::HeldBack { until: self.clock.when(until) });
            self.schedule_end_of_delay(context);
        } else {
            self.hand_over(context);
        }
    }

    pub(super) fn schedule_end_of_delay(&self, context: &mut Context) {
        if let Some(until) = self.end_of_delay() {
            context
                .event_queue
                .schedule(self.clock.when(until).max(context.now), Scheduled::LockDelayCheck);
        }
    }

    /// When the lock is handed on, by the clock of the service: at the first waiter's first try
    /// after the lock-delay.
    pub(super) fn end_of_delay(&self) -> Option<Time> {
        let until = self.held_back?;
        let first_try =
            self.queue.first().map_or(until, |it| it.joined.max(until - self.rules.lock_delay));
        Some(first_try + until.since(first_try).round_up(self.rules.delay_retry))
    }

    /// The queue has changed, and another waiter tries at other times.
    pub(super) fn follow_first_waiter(&self, context: &mut Context) {
        if !self.rules.delay_retry.is_zero() {
            self.schedule_end_of_delay(context);
        }
    }
}
