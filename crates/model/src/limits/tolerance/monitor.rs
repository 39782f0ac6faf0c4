//! Observes whether client A keeps its lock until it releases it.

use LockFate::{Kept, Lost};

use crate::event::{AbortReason, Event, EventKind, LockEndReason, Observer, SkipReason};
use crate::limits::worst_case::A;
use crate::setup::Setup;

/// What becomes of the holder's lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockFate {
    Kept,
    Lost,
}

/// An observer that decides the [`LockFate`] of client A.
pub struct LeaseMonitor {
    is_outage: bool,
    /// Whether waiters time the lease. If so, the lock counts as lost as soon as the local lease
    /// expires, because a waiter could poll at exactly that time.
    is_timed_by_waiters: bool,
    ignores_late_replies: bool,
    pub has_lock: bool,
    pub renewals: u32,
    /// What has become of the lock, or `None` while that is undecided.
    pub fate: Option<LockFate>,
}

impl LeaseMonitor {
    pub fn new(run: &Setup, is_outage: bool) -> LeaseMonitor {
        LeaseMonitor {
            is_outage,
            is_timed_by_waiters: run.profile().is_timed_by_waiters(),
            ignores_late_replies: run.client_rules.keys().ignores_late_replies,
            has_lock: false,
            renewals: 0,
            fate: None,
        }
    }
}

impl Observer for LeaseMonitor {
    fn observe(&mut self, event: Event) {
        if event.client().is_some_and(|client| client != A) {
            return;
        }
        self.has_lock |= matches!(event.kind, EventKind::Acquired { .. });
        self.renewals += u32::from(matches!(event.kind, EventKind::Renewed { .. }));
        self.fate = self.fate.or(match event.kind {
            EventKind::LockEnded { client: A, reason } => {
                Some(if reason == LockEndReason::Released { Kept } else { Lost })
            }
            EventKind::LocalLeaseExpired if self.is_timed_by_waiters => Some(Lost),
            EventKind::ReleaseDeferred { .. } => Some(Kept),
            // The work is complete, regardless of when the release gets through.
            EventKind::Releasing if self.is_outage => Some(Kept),
            // A request that times out during the fault never makes the client a holder.
            EventKind::AcquireFailed { replies: 0, .. }
            | EventKind::JobSkipped { reason: SkipReason::ServiceUnavailable, .. }
            | EventKind::Aborted {
                reason: AbortReason::AttemptsExhausted | AbortReason::RequestFailed,
            } if self.ignores_late_replies || self.is_outage => Some(Kept),
            EventKind::Aborted { .. }
            | EventKind::JobSkipped {
                reason: SkipReason::LockDenied | SkipReason::ServiceUnavailable,
                ..
            }
            | EventKind::LossDetected { .. }
            | EventKind::AcquireFailed { .. } => Some(Lost),
            _ => None,
        });
    }
}
