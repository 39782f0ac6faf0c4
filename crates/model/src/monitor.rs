//! Watches a run, and ends it as soon as nothing can go wrong any more.

use super::event::{Event, EventKind, Observer};
use super::node::{ClientId, ClientSet};
use super::outcome::{RunEnd, RunEndReason};
use super::outcome_tracker::OutcomeTracker;
use super::property::Property;
use super::setup::Setup;

/// What is known so far of whether a run goes wrong.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MonitorStatus {
    /// It has gone wrong.
    Violated,
    /// It does not, whatever else happens.
    Satisfied,
    /// It is too early to tell.
    Undecided,
}

/// The judge, which decides whether a run goes wrong, and all that is needed to know that it cannot
/// go wrong any more.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PropertyMonitor {
    tracker: OutcomeTracker,
    property: Property,
    /// Whether that can happen in the workload at all.
    is_possible: bool,
    /// How many clients take part.
    client_count: u32,
    /// Whether a write can still come after a client has written or is done.
    can_write_later: bool,
    /// Whether the run has left out steps, at which no fault could begin or end.
    pub has_skipped_steps: bool,
    /// Those who got the lock.
    acquired: ClientSet,
    /// Those whose write is on its way or has been.
    write_sent: ClientSet,
    /// Those of whom no write can arrive any more.
    done_writing: ClientSet,
    /// Those who are done: they know that they have given the lock back.
    finished: ClientSet,
    /// Those who do not believe any more that they hold the lock, and will not again.
    belief_ended: ClientSet,

    /// Those who may not rely on the lock any more, and will not again.
    local_lease_ended: ClientSet,
}

impl PropertyMonitor {
    /// Watches a run for one thing that can go wrong.
    pub fn new(property: Property, setup: &Setup) -> PropertyMonitor {
        PropertyMonitor {
            tracker: OutcomeTracker::default(),
            property,
            is_possible: property.applies_to(setup.workload.kind()),
            client_count: setup.clients.count().into(),
            can_write_later: !setup.workload.is_single_tenure(),
            has_skipped_steps: false,
            acquired: ClientSet::default(),
            write_sent: ClientSet::default(),
            done_writing: ClientSet::default(),
            finished: ClientSet::default(),
            belief_ended: ClientSet::default(),

            local_lease_ended: ClientSet::default(),
        }
    }

    /// What is known so far.
    pub fn status(&self) -> MonitorStatus {
        if !self.is_possible {
            return MonitorStatus::Satisfied;
        }
        // Every run is without a write at first.
        if self.property != Property::Stuck
            && self.property.occurred_in(self.tracker.partial_outcome())
        {
            return MonitorStatus::Violated;
        }
        let left = |gone: ClientSet| self.client_count - gone.count();
        let is_good = match self.property {
            // Two have to do it at once, and nobody gets the lock a second time.
            Property::BeliefOverlap => left(self.belief_ended) < 2,
            Property::LeaseOverlap => left(self.local_lease_ended) < 2,
            Property::MissedJob
            | Property::Duplicate
            | Property::Stepdown
            | Property::WorkOverlap
            | Property::Stuck
            | Property::HeldByDead
            | Property::LateRejection
            | Property::Conflict
            | Property::Fenced => false,
            Property::LateWrite => left(self.done_writing) == 0,
            Property::Overwritten => {
                left(self.done_writing) == 0 || self.only_latest_holder_remains()
            }
            // If the last client that can write has not got the lock yet, it will read the newest
            // data first.
            Property::LostUpdate => {
                left(self.done_writing) == 0
                    || left(self.done_writing) == 1
                        && left(self.done_writing.union(self.acquired)) == 1
            }
        };
        if is_good && !self.can_write_later {
            MonitorStatus::Satisfied
        } else {
            MonitorStatus::Undecided
        }
    }

    /// Whether all clients but one are done, and that one is the latest holder, or will be if it
    /// gets the lock. By then the service has heard all that the others asked for, so it does not
    /// give them the lock again.
    fn only_latest_holder_remains(&self) -> bool {
        let mut left = ClientId::first(self.client_count as usize)
            .filter(|client| !self.finished.contains(*client));
        left.next().is_none_or(|last| !self.tracker.is_superseded(last)) && left.next().is_none()
    }

    /// What is known once the run has ended like this. It stays open if the run was cut short.
    pub fn final_status(&self, end: RunEnd) -> MonitorStatus {
        let outcome = self.tracker.clone().finish(end);
        match outcome.ending {
            _ if self.property.occurred_in(&outcome) => MonitorStatus::Violated,
            RunEndReason::Complete | RunEndReason::Deadlock => MonitorStatus::Satisfied,
            RunEndReason::Truncated => MonitorStatus::Undecided,
        }
    }
}

impl Observer for PropertyMonitor {
    fn observe(&mut self, event: Event) {
        self.tracker.observe(event);
        if let EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } =
            event.kind
        {
            self.done_writing.insert(write.client);
        }
        let Some(client) = event.client() else {
            return;
        };
        if event.kind.ends_belief() {
            self.belief_ended.insert(client);
        }
        match event.kind {
            EventKind::Acquired { .. } => self.acquired.insert(client),
            EventKind::WriteSent { .. } => self.write_sent.insert(client),
            EventKind::Aborted { .. } | EventKind::Crashed if !self.write_sent.contains(client) => {
                self.done_writing.insert(client);
            }
            EventKind::PollingSkipped { .. } => self.has_skipped_steps = true,
            EventKind::Finished => self.finished.insert(client),
            EventKind::Releasing => self.local_lease_ended.insert(client),
            _ => {}
        }
        if matches!(event.kind, EventKind::Aborted { .. } | EventKind::Crashed)
            && !self.tracker.has_local_lease(client)
        {
            self.local_lease_ended.insert(client);
        }
    }
}
