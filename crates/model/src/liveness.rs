//! Watches whether the work gets done: for how long nobody works, and which periods have their job.

use super::event::{Event, EventKind};
use super::node::Period;
use super::time::{Duration, Time};

/// A set of periods.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Periods(Vec<Period>);

impl Periods {
    /// Adds a period. Returns false if it was there already.
    pub fn insert(&mut self, period: Period) -> bool {
        let place = self.0.binary_search(&period).err();
        place.map(|place| self.0.insert(place, period)).is_some()
    }

    /// Whether a period is in the set.
    pub fn contains(&self, period: Period) -> bool {
        self.0.binary_search(&period).is_ok()
    }

    /// How many of the periods before `end` are not in the set.
    pub fn missing_before(&self, end: Option<Period>) -> u32 {
        end.map_or(0, |end| end.number() - 1 - self.0.partition_point(|it| *it < end) as u32)
    }
}

/// Who wants to work and who does. Sets of clients have one bit for each.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Liveness {
    /// The periods whose e-mail has arrived.
    pub done: Periods,
    period: Option<Period>,
    alive: u8,
    waiting: u8,
    holding: u8,
    frozen: u8,
    hung: u8,
    pub idle_since: Option<Time>,
    longest: Duration,
}

impl Liveness {
    /// The longest time up to `now` in which a live client wanted to work and nobody did.
    pub fn longest_idle(&self, now: Time) -> Duration {
        self.longest.max(now.since(self.idle_since.unwrap_or(now)))
    }

    /// The clients that are at work.
    pub fn working(&self) -> u8 {
        self.alive & self.holding & !self.frozen & !self.hung
    }

    /// Takes note of an event.
    pub fn observe(&mut self, event: &Event) {
        let bit = event.client().map_or(0, |client| 1 << client.index());
        match event.kind {
            EventKind::Asked => (self.alive, self.waiting) = (self.alive | bit, self.waiting | bit),
            EventKind::Acquired { .. } => {
                (self.holding, self.waiting) = (self.holding | bit, self.waiting & !bit)
            }
            EventKind::Paused { .. } => self.frozen |= bit,
            EventKind::Woke => self.frozen &= !bit,
            EventKind::Hung => self.hung |= bit,
            EventKind::Recovered => self.hung &= !bit,
            EventKind::Crashed | EventKind::Stopped { .. } | EventKind::Finished => {
                self.alive &= !bit
            }
            EventKind::PeriodBegan { period } => self.period = Some(period),
            EventKind::WriteAccepted { .. } => {}
            // A waiter that has lost its place in the queue still wants the lock.
            kind if kind.ends_belief() => self.holding &= !bit,
            _ => return,
        }
        let is_wanted = match self.period {
            Some(period) => self.alive != 0 && !self.done.contains(period),
            None => self.alive & (self.waiting | self.holding) != 0,
        };
        let is_idle = is_wanted && self.working() == 0;
        self.longest = self.longest_idle(event.at);
        self.idle_since = is_idle.then(|| self.idle_since.unwrap_or(event.at));
    }
}
