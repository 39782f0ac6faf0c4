//! Tracks liveness: the longest downtime, and the job periods in which the job has completed.

use super::event::{Event, EventKind, SkipReason, Write};
use super::node::Period;
use super::time::{Duration, Time};

/// A set of job periods.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct PeriodSet(Vec<Period>);

impl PeriodSet {
    /// Adds a job period. Returns false if it was already present.
    pub fn insert(&mut self, period: Period) -> bool {
        let Err(index) = self.0.binary_search(&period) else { return false };
        self.0.insert(index, period);
        true
    }

    /// Returns whether `period` is in the set.
    pub fn contains(&self, period: Period) -> bool {
        self.0.binary_search(&period).is_ok()
    }

    /// Returns the number of job periods before `end` that are not in the set.
    pub fn count_missing_before(&self, end: Option<Period>) -> u32 {
        let Some(end) = end else { return 0 };
        let present = self.0.partition_point(|period| *period < end) as u32;
        end.number() - 1 - present
    }
}

/// Tracks which clients want to work and which are working. The `u8` fields are client bitmasks.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct LivenessTracker {
    /// The job periods for which storage has accepted an email.
    pub completed_periods: PeriodSet,
    /// The job periods that are completed, or in which no run is expected.
    pub settled_periods: PeriodSet,
    period: Option<Period>,
    alive: u8,
    waiting: u8,
    holding: u8,
    paused: u8,
    hung: u8,
    pub downtime_since: Option<Time>,
    max_downtime: Duration,
}

impl LivenessTracker {
    /// Returns the longest interval up to `now` in which a live client wanted to work but none was
    /// working.
    pub fn longest_downtime(&self, now: Time) -> Duration {
        self.max_downtime.max(now.since(self.downtime_since.unwrap_or(now)))
    }

    /// Returns the bitmask of working clients.
    pub fn working_mask(&self) -> u8 {
        self.alive & self.holding & !self.paused & !self.hung
    }

    /// Updates the tracker with an event.
    pub fn observe(&mut self, event: &Event) {
        let bit = event.client().map_or(0, |client| 1 << client.index());
        match event.kind {
            EventKind::LockRequested => {
                self.alive |= bit;
                self.waiting |= bit;
            }
            EventKind::Acquired { .. } => {
                self.holding |= bit;
                self.waiting &= !bit;
            }
            EventKind::Paused { .. } => self.paused |= bit,
            EventKind::Resumed => self.paused &= !bit,
            EventKind::Hung => self.hung |= bit,
            EventKind::HangEnded => self.hung &= !bit,
            EventKind::Crashed | EventKind::ShutDown { .. } | EventKind::Finished => {
                self.alive &= !bit
            }
            EventKind::Restarted => {
                self.alive |= bit;
                for mask in [&mut self.waiting, &mut self.holding, &mut self.paused, &mut self.hung]
                {
                    *mask &= !bit;
                }
            }
            EventKind::PeriodBegan { period } => self.period = Some(period),
            EventKind::WriteAccepted { write: Write { period: Some(period), .. }, .. }
            | EventKind::JobSkipped { period, reason: SkipReason::FixedDelay } => {
                self.settled_periods.insert(period);
            }
            EventKind::WriteAccepted { .. } => {}
            // A waiter that has lost its queue position still wants the lock.
            kind if kind.ends_belief() => self.holding &= !bit,
            _ => return,
        }

        let is_wanted = match self.period {
            Some(period) => self.alive != 0 && !self.settled_periods.contains(period),
            None => self.alive & (self.waiting | self.holding) != 0,
        };
        let is_idle = is_wanted && self.working_mask() == 0;
        self.max_downtime = self.longest_downtime(event.at);
        if !is_idle {
            self.downtime_since = None;
        } else if self.downtime_since.is_none() {
            self.downtime_since = Some(event.at);
        }
    }
}
