//! Watches a run, and ends it as soon as nothing can go wrong any more.

use super::Violation;
use crate::sim::{ClientId, Event, EventKind, Judge, Observer, Params, Unlock, Workload};

/// Some clients.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Clients(u8);

impl Clients {
    /// All of them.
    pub const ALL: Clients = Clients(u8::MAX);

    /// Adds one.
    pub fn insert(&mut self, client: ClientId) {
        self.0 |= 1 << client.index();
    }

    /// Whether one is among them.
    pub fn contains(self, client: ClientId) -> bool {
        self.0 & 1 << client.index() != 0
    }

    fn union(self, other: Clients) -> Clients {
        Clients(self.0 | other.0)
    }

    fn count(self) -> u32 {
        self.0.count_ones()
    }
}

/// What is known so far of whether a run goes wrong.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Status {
    /// It does.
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
    bad: Violation,
    /// How many clients take part.
    clients: u32,
    /// Whether a write can still come after a client has written or is done.
    can_write_later: bool,
    /// Whether the run has left out steps, at which no fault could begin or end.
    pub has_gaps: bool,
    /// Those who got the lock.
    acquired: Clients,
    /// Those whose write is on its way or has been.
    sent: Clients,
    /// Those of whom no write can arrive any more.
    spent: Clients,
    /// Those who are done: they know that they have given the lock back.
    finished: Clients,
    /// Those who do not believe any more that they hold the lock, and will not again.
    without_belief: Clients,
    /// Those who have died.
    dead: Clients,
    /// Those who may not rely on the lock any more, and will not again.
    without_promise: Clients,
}

impl Monitor {
    /// Watches a run for one thing that can go wrong.
    pub fn new(bad: Violation, params: &Params) -> Monitor {
        Monitor {
            judge: Judge::default(),
            bad,
            clients: params.clients.into(),
            can_write_later: params.retry_job
                || params.workload != Workload::Update
                || params.unlock == Unlock::Early,
            has_gaps: false,
            acquired: Clients::default(),
            sent: Clients::default(),
            spent: Clients::default(),
            finished: Clients::default(),
            without_belief: Clients::default(),
            dead: Clients::default(),
            without_promise: Clients::default(),
        }
    }

    /// What is known so far.
    pub fn status(&self) -> Status {
        // Every run is without a write at first.
        if self.bad != Violation::Stuck && self.bad.is_in(self.judge.so_far()) {
            return Status::Bad;
        }
        let left = |gone: Clients| self.clients - gone.count();
        let is_good = match self.bad {
            // Two have to do it at once, and nobody gets the lock a second time.
            Violation::BeliefOverlap => left(self.without_belief) < 2,
            Violation::LeaseOverlap => left(self.without_promise) < 2,
            // One update has neither periods nor leaders.
            Violation::Missed | Violation::Duplicate | Violation::Stepdown => true,
            Violation::Stuck => false,
            Violation::Late => left(self.spent) == 0,
            Violation::Overwritten => left(self.spent) == 0 || self.none_but_the_latest_is_left(),
            // If the last client that can write has not got the lock yet, it will read the newest
            // data first.
            Violation::LostUpdate => {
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

    /// The judge, for the facts that only the end of the run tells.
    pub fn judge(&self) -> &Judge {
        &self.judge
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
        if event.kind == EventKind::Crashed {
            self.dead.insert(client);
        }
        // The promise to a client that has died stands until its time is over.
        let gave_up_waiting = matches!(event.kind, EventKind::GaveUp { .. });
        if (self.dead.contains(client) || gave_up_waiting) && !self.judge.may_rely(client) {
            self.without_promise.insert(client);
        }
    }
}
