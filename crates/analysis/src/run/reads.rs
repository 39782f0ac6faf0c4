//! What each client found when it read the file.

use locksim_model::{Check, ClientId, Duration, Event, EventKind, Time, Token, Version};

use super::{NEVER, Run};

/// A read whose answer reached its client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Read {
    /// Who read.
    pub client: ClientId,
    /// About when the storage answered. It is in the right order with every save.
    pub served: Time,
    /// When the client got the answer.
    pub heard: Time,
    /// Whose lines the file had.
    pub parts: Vec<ClientId>,
    /// The fencing token that the client showed.
    pub token: Option<Token>,
    /// The version of the file, if the storage checks that.
    pub version: Option<Version>,
}

impl Run {
    /// The reads, in the order in which they were heard.
    pub(super) fn find_reads(&self) -> Vec<Read> {
        let setup = self.setup();
        let shows_token = matches!(setup.check, Check::Fencing { on_reads: true, .. });
        let read = |event: &Event| {
            let EventKind::Read { version, .. } = event.kind else { return None };
            let client = self.client_at(event.client()?, event.at);
            let saves = self.saved.partition_point(|saved| saved.version <= version);
            let (last, next) = (self.saved[..saves].last(), self.saved.get(saves));
            // The storage reports no reads. The version tells between which saves this one was.
            let served = (event.at - setup.latency)
                .min(next.map_or(NEVER, |next| next.at - Duration::from_micros(1)))
                .max(last.map_or(Time::ZERO, |last| last.at));
            // An answer that waited for its client was given right after the client had the lock.
            let has_waited = next.is_some_and(|next| next.at + setup.latency < event.at);
            let soonest = (client.got? + setup.latency).max(last.map_or(Time::ZERO, |it| it.at));
            Some(Read {
                client: client.id,
                served: if has_waited { served.min(soonest) } else { served },
                heard: event.at,
                version: (setup.check == Check::Version).then_some(version),
                parts: last.map(|last| last.parts.clone()).unwrap_or_default(),
                token: client.turn.and_then(|turn| self.turns[turn].token).filter(|_| shows_token),
            })
        };
        self.trace.events.iter().filter_map(read).collect()
    }

    /// Whether a client later overwrites data because of what it read here.
    pub(crate) fn is_stale(&self, read: &Read) -> bool {
        let mut own = self.saved.iter().filter(|saved| saved.write.client == read.client);
        own.find(|saved| saved.write.sent >= read.heard).is_some_and(|saved| !saved.lost.is_empty())
    }

    /// The shortest time from a read to another client's write that arrives before the reader's own.
    pub fn closest_race(&self) -> Option<Duration> {
        let arrivals = self.arrivals();
        let race = |read: &Read| {
            let next = arrivals.get(arrivals.partition_point(|write| write.at <= read.served))?;
            (next.write.client != read.client).then(|| next.at.since(read.served))
        };
        self.reads.iter().filter_map(race).min()
    }
}
