//! Watches a run, and ends it as soon as nothing can go wrong any more.

use super::event::{Event, EventKind, Observer};
use super::judge::Judge;
use super::node::{ClientId, ClientSet};
use super::outcome::{Ending, RunEnd};
use super::property::Property;
use super::setup::Setup;

/// What is known so far of whether a run goes wrong.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Status {
    /// It has gone wrong.
    Bad,
    /// It does not, whatever else happens.
    Good,
    /// It is too early to tell.
    Open,
}

/// The judge, which decides whether a run goes wrong, and all that is needed to know that it cannot
/// go wrong any more.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Monitor {
    judge: Judge,
    bad: Property,
    /// Whether that can happen in the workload at all.
    is_possible: bool,
    /// How many clients take part.
    clients: u32,
    /// Whether a write can still come after a client has written or is done.
    can_write_later: bool,
    /// Whether the run has left out steps, at which no fault could begin or end.
    pub has_gaps: bool,
    /// Those who got the lock.
    acquired: ClientSet,
    /// Those whose write is on its way or has been.
    sent: ClientSet,
    /// Those of whom no write can arrive any more.
    spent: ClientSet,
    /// Those who are done: they know that they have given the lock back.
    finished: ClientSet,
    /// Those who do not believe any more that they hold the lock, and will not again.
    without_belief: ClientSet,

    /// Those who may not rely on the lock any more, and will not again.
    without_promise: ClientSet,
}

impl Monitor {
    /// Watches a run for one thing that can go wrong.
    pub fn new(bad: Property, setup: &Setup) -> Monitor {
        Monitor {
            judge: Judge::default(),
            bad,
            is_possible: bad.applies_to(setup.workload.kind()),
            clients: setup.clients.count().into(),
            can_write_later: !setup.workload.is_single_turn(),
            has_gaps: false,
            acquired: ClientSet::default(),
            sent: ClientSet::default(),
            spent: ClientSet::default(),
            finished: ClientSet::default(),
            without_belief: ClientSet::default(),

            without_promise: ClientSet::default(),
        }
    }

    /// What is known so far.
    pub fn status(&self) -> Status {
        if !self.is_possible {
            return Status::Good;
        }
        // Every run is without a write at first.
        if self.bad != Property::Stuck && self.bad.is_in(self.judge.so_far()) {
            return Status::Bad;
        }
        let left = |gone: ClientSet| self.clients - gone.count();
        let is_good = match self.bad {
            // Two have to do it at once, and nobody gets the lock a second time.
            Property::BeliefOverlap => left(self.without_belief) < 2,
            Property::LeaseOverlap => left(self.without_promise) < 2,
            Property::MissedJob
            | Property::Duplicate
            | Property::Stepdown
            | Property::WorkOverlap
            | Property::Stuck
            | Property::HeldByDead
            | Property::LateRefusal
            | Property::Conflict
            | Property::Fenced => false,
            Property::LateWrite => left(self.spent) == 0,
            Property::Overwritten => left(self.spent) == 0 || self.none_but_the_latest_is_left(),
            // If the last client that can write has not got the lock yet, it will read the newest
            // data first.
            Property::LostUpdate => {
                left(self.spent) == 0
                    || left(self.spent) == 1 && left(self.spent.union(self.acquired)) == 1
            }
        };
        if is_good && !self.can_write_later { Status::Good } else { Status::Open }
    }

    /// Whether all clients but one are done, and that one is the latest holder, or will be if it
    /// gets the lock. By then the service has heard all that the others asked for, so it does not
    /// give them the lock again.
    fn none_but_the_latest_is_left(&self) -> bool {
        let mut left = ClientId::first(self.clients as usize)
            .filter(|client| !self.finished.contains(*client));
        left.next().is_none_or(|last| !self.judge.is_superseded(last)) && left.next().is_none()
    }

    /// What is known once the run has ended like this. It stays open if the run was cut short.
    pub fn final_status(&self, end: RunEnd) -> Status {
        let outcome = self.judge.clone().conclude(end);
        match outcome.ending {
            _ if self.bad.is_in(&outcome) => Status::Bad,
            Ending::Complete | Ending::Deadlock => Status::Good,
            Ending::CutShort => Status::Open,
        }
    }
}

impl Observer for Monitor {
    fn observe(&mut self, event: Event) {
        self.judge.observe(event);
        if let EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } =
            event.kind
        {
            self.spent.insert(write.client);
        }
        let Some(client) = event.client() else {
            return;
        };
        if event.kind.ends_belief() {
            self.without_belief.insert(client);
        }
        match event.kind {
            EventKind::Acquired { .. } => self.acquired.insert(client),
            EventKind::WriteSent { .. } => self.sent.insert(client),
            EventKind::GaveUp { .. } | EventKind::Crashed if !self.sent.contains(client) => {
                self.spent.insert(client);
            }
            EventKind::KeepsAsking { .. } => self.has_gaps = true,
            EventKind::Finished => self.finished.insert(client),
            EventKind::Releasing => self.without_promise.insert(client),
            _ => {}
        }
        if matches!(event.kind, EventKind::GaveUp { .. } | EventKind::Crashed)
            && !self.judge.may_rely(client)
        {
            self.without_promise.insert(client);
        }
    }
}
