//! What goes wrong in a run, as data. A scenario is a list of these, and may also change what a
//! client does.

use serde::Serialize;

use super::limits;
use super::node::{ClientId, ServerId};
use super::time::{Duration, Time};

/// One thing that goes wrong.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Fault {
    /// When it begins.
    pub start: Start,
    /// What goes wrong.
    pub kind: FaultKind,
}

impl Fault {
    /// Whether its start and its length are within their [`limits`].
    pub(crate) fn is_in_range(&self) -> bool {
        let start = match self.start {
            Start::At(at) => at,
            Start::After { offset, .. } => Time::ZERO + offset,
        };
        start <= limits::LATEST
            && match self.kind {
                FaultKind::Jump { by, .. } | FaultKind::SetClock { by, .. } => {
                    limits::JUMP.contains(&by)
                }
                FaultKind::Pause { .. }
                | FaultKind::Outage { .. }
                | FaultKind::Crash { .. }
                | FaultKind::Stop { .. }
                | FaultKind::Revoke { .. }
                | FaultKind::Delay { .. }
                | FaultKind::Partition { .. }
                | FaultKind::ServerCrash { .. }
                | FaultKind::Failover
                | FaultKind::Hang { .. }
                | FaultKind::Split { .. } => limits::FAULT.contains(&self.kind.length()),
            }
    }
}

/// What goes wrong.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum FaultKind {
    /// A client does nothing at all for a while: a garbage collection, a suspended machine.
    Pause {
        /// Who stops.
        client: ClientId,
        /// For how long.
        length: Duration,
    },
    /// A client dies and does not come back.
    Crash {
        /// Who dies.
        client: ClientId,
    },
    /// The next message that goes a certain way takes longer, or is lost.
    Delay {
        /// The client that sends it, or that it is for.
        client: ClientId,
        /// Which way.
        route: Route,
        /// How much longer than usual. If this is not given, the message is lost.
        by: Option<Duration>,
    },
    /// A client and a lock server cannot talk, in either direction.
    Partition {
        /// One end of the link.
        client: ClientId,
        /// The other end, or all servers if none is given.
        server: Option<ServerId>,
        /// For how long; until the run ends, if it is not given.
        length: Option<Duration>,
    },
    /// The wall clock of a lock server is set forward.
    Jump {
        /// Whose clock.
        server: ServerId,
        /// How far.
        by: Duration,
    },
    /// The clock of a client is set. Whether its library goes by that clock depends on the service.
    SetClock {
        /// Whose clock.
        client: ClientId,
        /// Which way.
        to: Direction,
        /// How far.
        by: Duration,
    },
    /// A server that holds keys dies, and comes back without its memory, if it does.
    ServerCrash {
        /// Which.
        server: ServerId,
        /// How long it is gone; for ever, if it is not given.
        down: Option<Duration>,
    },
    /// The lock service loses its leader or its primary, and another takes its place.
    Failover,
    /// The same, but the old leader or primary lives on, and one of the clients still talks to it.
    /// A leader without the others can do nothing for it. A primary of Redis goes on as before.
    Split {
        /// Who does not hear of the new one.
        client: ClientId,
        /// For how long; until the run ends, if it is not given.
        length: Option<Duration>,
    },
    /// The lock service answers nobody, and forgets nothing. A service with a leader has lost its
    /// quorum, so no lease ends meanwhile. Keys of Redis expire as usual.
    Outage {
        /// For how long.
        length: Duration,
    },
    /// A client's work stands still, and its library goes on renewing. A client that is not at work
    /// hangs as soon as it is.
    Hang {
        /// Whose work.
        client: ClientId,
        /// For how long; for ever, if it is not given.
        length: Option<Duration>,
    },
    /// A client is shut down in good order, and does not come back.
    Stop {
        /// Who.
        client: ClientId,
    },
    /// A client's session is killed, or its key is deleted. Nobody tells it.
    Revoke {
        /// Whose.
        client: ClientId,
    },
}

impl FaultKind {
    /// The client to which it happens. `None`: it happens to the lock service.
    pub fn client(&self) -> Option<ClientId> {
        match *self {
            FaultKind::Pause { client, .. }
            | FaultKind::Crash { client }
            | FaultKind::Delay { client, .. }
            | FaultKind::Partition { client, .. }
            | FaultKind::SetClock { client, .. }
            | FaultKind::Hang { client, .. }
            | FaultKind::Split { client, .. }
            | FaultKind::Stop { client }
            | FaultKind::Revoke { client } => Some(client),
            FaultKind::Jump { .. }
            | FaultKind::ServerCrash { .. }
            | FaultKind::Failover
            | FaultKind::Outage { .. } => None,
        }
    }

    /// How long the fault lasts; zero for what happens in an instant or lasts to the end.
    pub fn length(&self) -> Duration {
        match *self {
            FaultKind::Pause { length, .. } | FaultKind::Outage { length } => length,
            FaultKind::Delay { by: length, .. }
            | FaultKind::Partition { length, .. }
            | FaultKind::ServerCrash { down: length, .. }
            | FaultKind::Hang { length, .. }
            | FaultKind::Split { length, .. } => length.unwrap_or_default(),
            FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. }
            | FaultKind::Failover => Duration::ZERO,
        }
    }

    /// Whether its length can be changed: that of a pause, of a message's delay, of a cut that is
    /// mended, or of the life of an old leader.
    pub fn has_variable_length(&self) -> bool {
        match self {
            FaultKind::Pause { .. }
            | FaultKind::Outage { .. }
            | FaultKind::Delay { by: Some(_), .. }
            | FaultKind::Partition { length: Some(_), .. }
            | FaultKind::Hang { length: Some(_), .. }
            | FaultKind::Split { length: Some(_), .. } => true,
            FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Delay { by: None, .. }
            | FaultKind::Partition { length: None, .. }
            | FaultKind::Hang { length: None, .. }
            | FaultKind::Split { length: None, .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. }
            | FaultKind::ServerCrash { .. }
            | FaultKind::Failover => false,
        }
    }

    /// The same with another length, if it [has a variable length](FaultKind::has_variable_length).
    #[must_use]
    pub fn lasting(self, length: Duration) -> FaultKind {
        match self {
            FaultKind::Pause { client, .. } => FaultKind::Pause { client, length },
            FaultKind::Outage { .. } => FaultKind::Outage { length },
            FaultKind::Hang { client, length: Some(_) } => {
                FaultKind::Hang { client, length: Some(length) }
            }
            FaultKind::Delay { client, route, by: Some(_) } => {
                FaultKind::Delay { client, route, by: Some(length) }
            }
            FaultKind::Partition { client, server, length: Some(_) } => {
                FaultKind::Partition { client, server, length: Some(length) }
            }
            FaultKind::Split { client, length: Some(_) } => {
                FaultKind::Split { client, length: Some(length) }
            }
            FaultKind::Crash { .. }
            | FaultKind::Stop { .. }
            | FaultKind::Revoke { .. }
            | FaultKind::Delay { by: None, .. }
            | FaultKind::Partition { length: None, .. }
            | FaultKind::Hang { length: None, .. }
            | FaultKind::Split { length: None, .. }
            | FaultKind::Jump { .. }
            | FaultKind::SetClock { .. }
            | FaultKind::ServerCrash { .. }
            | FaultKind::Failover => self,
        }
    }
}

/// Which way a clock is set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Direction {
    /// It shows a later time than before.
    Ahead,
    /// It shows an earlier time than before.
    Back,
}

impl Direction {
    /// How a sentence says it.
    pub fn word(self) -> &'static str {
        match self {
            Direction::Ahead => "ahead",
            Direction::Back => "back",
        }
    }
}

/// The way of a message between a client and a lock server or the storage. If no lock server is
/// given, this is about the next message from or to each of them.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Route {
    /// The client's write, to the storage.
    ToStorage,
    /// Any answer of the storage.
    FromStorage,
    /// Any request of the client to a lock server.
    ToService(Option<ServerId>),
    /// Any message from a lock server to the client.
    FromService(Option<ServerId>),
}

impl Route {
    /// The lock server at its other end, if it is a certain one.
    pub fn server(self) -> Option<ServerId> {
        match self {
            Route::ToService(server) | Route::FromService(server) => server,
            Route::ToStorage | Route::FromStorage => None,
        }
    }
}

/// When a fault begins.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Start {
    /// At a fixed instant.
    At(Time),
    /// A while after a client first gets to a point of its job, so that a scenario works out with
    /// any lease and any length of the work.
    After {
        /// Whose job.
        client: ClientId,
        /// The point of the job.
        anchor: Anchor,
        /// How long after it.
        offset: Duration,
    },
}

super::choice::choices! {
    /// A point in a client's job that faults can be tied to.
    Anchor {
        /// The client learns that it holds the lock.
        Acquired = "acquired",
        /// It begins its work.
        Work = "work",
        /// It has looked at its lease and found it good.
        Checked = "checked",
        /// It is about to send its write.
        Write = "write",
    }
}

/// Fills the places of a list that are not taken.
const NONE: Fault = Fault { start: Start::At(Time::ZERO), kind: FaultKind::Failover };

/// A few faults, in the order in which a link lists them.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct FaultList {
    list: [Fault; FaultList::MOST],
    len: usize,
}

impl FaultList {
    /// How many faults there can be at the most.
    pub const MOST: usize = 16;

    /// Adds a fault; false if there is no more room.
    pub fn push(&mut self, fault: Fault) -> bool {
        let Some(place) = self.list.get_mut(self.len) else {
            return false;
        };
        *place = fault;
        self.len += 1;
        true
    }

    /// The faults, in the order of the link.
    pub fn iter(&self) -> std::slice::Iter<'_, Fault> {
        self.list[..self.len].iter()
    }
}

impl Default for FaultList {
    fn default() -> FaultList {
        FaultList { list: [NONE; FaultList::MOST], len: 0 }
    }
}

impl<'a> FromIterator<&'a Fault> for FaultList {
    /// The first of some faults, as many as there is room for.
    fn from_iter<I: IntoIterator<Item = &'a Fault>>(faults: I) -> FaultList {
        let mut list = FaultList::default();
        for fault in faults {
            list.push(*fault);
        }
        list
    }
}
