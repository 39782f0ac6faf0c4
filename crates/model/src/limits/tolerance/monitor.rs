//! Observes whether client A keeps its lock until it releases it.

use crate::event::{AbortReason, Event, EventKind, LockEndReason, Observer, SkipReason};
use crate::fact::Fact;
use crate::limits::worst_case::A;
use crate::node::ClientId;
use crate::setup::Setup;
use crate::time::Time;

pub struct LeaseMonitor {
    is_outage: bool,
    /// Whether waiters time the lease. If so, the lock counts as lost as soon as the local lease
    /// expires, because a waiter could poll at exactly that time.
    is_timed_by_waiters: bool,
    ignores_late_replies: bool,
    /// Whether A's local lease has expired while it was waiting for the lock.
    pub was_in_jeopardy: bool,
    pub has_lock: bool,
    pub renewals: u32,
    /// Whether client A kept its lock, or `None` while that is undecided.
    pub kept_lock: Option<bool>,
}

impl LeaseMonitor {
    pub fn new(run: &Setup, is_outage: bool) -> LeaseMonitor {
        LeaseMonitor {
            is_outage,
            is_timed_by_waiters: run.profile().is_timed_by_waiters(),
            ignores_late_replies: run.client_rules.keys().ignores_late_replies,
            was_in_jeopardy: false,
            has_lock: false,
            renewals: 0,
            kept_lock: None,
        }
    }
}

impl Observer for LeaseMonitor {
    fn on_waiter_in_jeopardy(&mut self, client: ClientId) {
        self.was_in_jeopardy |= client == A;
    }

    fn on_fact(&mut self, _at: Time, fact: Fact) {
        // client-go tries to release before it reports the loss. A longer outage delays that report,
        // possibly beyond the work, but is not tolerated any better.
        if self.is_timed_by_waiters && matches!(fact, Fact::RenewalAbandoned(A, _)) {
            self.kept_lock.get_or_insert(false);
        }
    }

    fn observe(&mut self, event: Event) {
        if event.client().is_some_and(|client| client != A) {
            return;
        }
        self.has_lock |= matches!(event.kind, EventKind::Acquired { .. });
        self.renewals += u32::from(matches!(event.kind, EventKind::Renewed { .. }));
        self.kept_lock = self.kept_lock.or(match event.kind {
            EventKind::LockEnded { client: A, reason } => Some(reason == LockEndReason::Released),
            EventKind::LocalLeaseExpired if self.is_timed_by_waiters => Some(false),
            EventKind::ReleaseDeferred { .. } => Some(true),
            // The work is complete, regardless of when the release gets through.
            EventKind::Releasing if self.is_outage => Some(true),
            // A request that times out during a pause never makes the client a holder.
            EventKind::AcquireFailed { replies: 0, .. }
            | EventKind::JobSkipped { reason: SkipReason::ServiceUnavailable, .. }
            | EventKind::Aborted { reason: AbortReason::AttemptsExhausted }
                if self.ignores_late_replies =>
            {
                Some(true)
            }
            EventKind::Aborted { .. }
            | EventKind::JobSkipped {
                reason: SkipReason::LockDenied | SkipReason::ServiceUnavailable,
                ..
            }
            | EventKind::LossDetected { .. }
            | EventKind::AcquireFailed { .. } => Some(false),
            _ => None,
        });
    }
}
