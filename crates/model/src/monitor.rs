//! Monitors a run for one violation, so that a search can stop as soon as the result is known.

use super::event::{Event, EventKind, Observer};
use super::fault::Fault;
use super::node::{ClientId, ClientSet};
use super::outcome::{RunEnd, RunEndReason};
use super::outcome_tracker::OutcomeTracker;
use super::property::Property;
use super::setup::Setup;

/// Whether the monitored violation has occurred in a run so far.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MonitorStatus {
    /// The violation has occurred.
    Violated,
    /// The violation can no longer occur.
    Satisfied,
    /// It is too early to tell.
    Undecided,
}

/// An observer that detects a violation, and also detects when that violation can no longer occur.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PropertyMonitor {
    tracker: OutcomeTracker,
    property: Property,
    /// Whether the violation is possible in this workload.
    is_possible: bool,
    client_count: u32,
    /// Whether a client can still write after it has written once or finished.
    can_write_later: bool,
    /// Whether the simulation skipped any polling steps. A search cannot start or end a fault at a
    /// skipped step.
    pub has_skipped_steps: bool,
    /// Clients that have acquired the lock.
    acquired: ClientSet,
    /// Clients that have sent a write.
    write_sent: ClientSet,
    /// Clients from which no further write can arrive.
    done_writing: ClientSet,
    /// Clients that have finished and know that they released the lock.
    finished: ClientSet,
    /// Clients that have permanently stopped believing that they hold the lock.
    belief_ended: ClientSet,
    /// Clients whose local lease has permanently ended.
    local_lease_ended: ClientSet,
}

impl PropertyMonitor {
    /// Creates a monitor for `property` in a run of `setup`.
    pub fn new(property: Property, setup: &Setup) -> PropertyMonitor {
        PropertyMonitor {
            tracker: OutcomeTracker::default(),
            property,
            is_possible: property.applies_to(setup.workload.kind()),
            client_count: setup.clients.count().into(),
            can_write_later: !setup.workload.is_single_tenure()
                || setup.faults.iter().any(Fault::restarts_client),
            has_skipped_steps: false,
            acquired: ClientSet::default(),
            write_sent: ClientSet::default(),
            done_writing: ClientSet::default(),
            finished: ClientSet::default(),
            belief_ended: ClientSet::default(),
            local_lease_ended: ClientSet::default(),
        }
    }

    /// Returns whether the violation has occurred, can no longer occur, or is still possible.
    pub fn status(&self) -> MonitorStatus {
        if !self.is_possible {
            return MonitorStatus::Satisfied;
        }
        // Every run looks stuck until its first write, so `Stuck` is decided only at the end.
        if self.property != Property::Stuck
            && self.property.occurred_in(self.tracker.partial_outcome())
        {
            return MonitorStatus::Violated;
        }
        let remaining = |excluded: ClientSet| self.client_count - excluded.count();
        let is_satisfied = match self.property {
            // An overlap requires two clients, and no client acquires the lock twice.
            Property::BeliefOverlap => remaining(self.belief_ended) < 2,
            Property::LeaseOverlap => remaining(self.local_lease_ended) < 2,
            Property::MissedJob
            | Property::Duplicate
            | Property::Stepdown
            | Property::WorkOverlap
            | Property::Stuck
            | Property::HeldByDead
            | Property::LateRejection
            | Property::Conflict
            | Property::Fenced => false,
            Property::LateWrite => remaining(self.done_writing) == 0,
            Property::Overwritten => {
                remaining(self.done_writing) == 0 || self.only_latest_holder_remains()
            }
            // If the only client that can still write has not acquired the lock yet, it will read
            // the latest value first.
            Property::LostUpdate => {
                remaining(self.done_writing) == 0
                    || remaining(self.done_writing) == 1
                        && remaining(self.done_writing.union(self.acquired)) == 1
            }
        };
        if is_satisfied && !self.can_write_later {
            MonitorStatus::Satisfied
        } else {
            MonitorStatus::Undecided
        }
    }

    /// Returns whether no client can still overwrite a later holder's value.
    ///
    /// This is the case if at most one client is unfinished and no later holder has written. The
    /// service has processed every request from the finished clients, so it will not grant them the
    /// lock again.
    fn only_latest_holder_remains(&self) -> bool {
        let mut remaining = ClientId::first(self.client_count as usize)
            .filter(|client| !self.finished.contains(*client));
        remaining.next().is_none_or(|last| !self.tracker.is_superseded(self.tracker.process(last)))
            && remaining.next().is_none()
    }

    /// Returns the status of a run that ended with `end`. A truncated run without a violation
    /// remains undecided.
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
        // A library may wait again after a failed wait, even if the work is never retried.
        if matches!(event.kind, EventKind::Aborted { .. }) && !self.acquired.contains(client) {
            return;
        }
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
