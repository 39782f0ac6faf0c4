//! Observes whether client A keeps its lock until it releases it.

use crate::event::{Ended, Event, EventKind, Observer, Skip};
use crate::limits::worst_case::A;
use crate::setup::Setup;

pub struct LeaseMonitor {
    is_outage: bool,
    /// If so, the lock counts as lost when its lease expires, because a waiter could poll just then.
    is_timed_by_waiters: bool,
    pub has_lock: bool,
    pub renewals: u32,
    /// `None` until the run has decided it.
    pub is_kept: Option<bool>,
}

impl LeaseMonitor {
    pub fn new(run: &Setup, is_outage: bool) -> LeaseMonitor {
        LeaseMonitor {
            is_outage,
            is_timed_by_waiters: run.profile().is_timed_by_waiters(),
            has_lock: false,
            renewals: 0,
            is_kept: None,
        }
    }
}

impl Observer for LeaseMonitor {
    fn observe(&mut self, event: Event) {
        if event.client().is_some_and(|client| client != A) {
            return;
        }
        self.has_lock |= matches!(event.kind, EventKind::Acquired { .. });
        self.renewals += u32::from(matches!(event.kind, EventKind::Extended { .. }));
        self.is_kept = self.is_kept.or(match event.kind {
            EventKind::Ended { client: A, why } => Some(why == Ended::Released),
            EventKind::PromiseOver if self.is_timed_by_waiters => Some(false),
            EventKind::Lingers { .. } => Some(true),
            // The work is done, whenever the release gets through.
            EventKind::Releasing if self.is_outage => Some(true),
            EventKind::GaveUp { .. }
            | EventKind::Skipped { why: Skip::Refused | Skip::Unanswered, .. }
            | EventKind::LearnedLoss { .. }
            | EventKind::Refused { .. } => Some(false),
            _ => None,
        });
    }
}
