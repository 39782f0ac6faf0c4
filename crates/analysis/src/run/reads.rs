//! What each client found when it read the file.

use locksim_model::{ClientId, Duration, Event, EventKind, StorageCheck, Time, Token, Version};

use super::{NEVER, Run};

/// A read whose answer reached its client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StorageRead {
    /// Who read.
    pub client: ClientId,
    /// About when the storage answered. It is in the right order with every save.
    pub served_at: Time,
    /// When the client got the answer.
    pub received_at: Time,
    /// Whose lines the file had.
    pub authors: Vec<ClientId>,
    /// The fencing token that the client showed.
    pub token: Option<Token>,
    /// The version of the file, if the storage checks that.
    pub version: Option<Version>,
}

impl Run {
    /// The reads, in the order in which they were heard.
    pub(super) fn find_reads(&self) -> Vec<StorageRead> {
        let setup = self.setup();
        let shows_token = matches!(setup.check, StorageCheck::Fencing { on_reads: true, .. });
        let read = |event: &Event| {
            let EventKind::Read { version, .. } = event.kind else { return None };
            let client = self.attempt_at(event.client()?, event.at);
            let saves = self.accepted_writes.partition_point(|saved| saved.version <= version);
            let (last, next) =
                (self.accepted_writes[..saves].last(), self.accepted_writes.get(saves));
            // The storage reports no reads. The version tells between which saves this one was.
            let served = (event.at - setup.latency)
                .min(next.map_or(NEVER, |next| next.at - Duration::from_micros(1)))
                .max(last.map_or(Time::ZERO, |last| last.at));
            // An answer that waited for its client was given right after the client had the lock.
            let has_waited = next.is_some_and(|next| next.at + setup.latency < event.at);
            let soonest =
                (client.acquired_at? + setup.latency).max(last.map_or(Time::ZERO, |it| it.at));
            Some(StorageRead {
                client: client.id,
                served_at: if has_waited { served.min(soonest) } else { served },
                received_at: event.at,
                version: (setup.check == StorageCheck::Conditional).then_some(version),
                authors: last.map(|last| last.authors.clone()).unwrap_or_default(),
                token: client
                    .tenure
                    .and_then(|turn| self.tenures[turn].token)
                    .filter(|_| shows_token),
            })
        };
        self.trace.events.iter().filter_map(read).collect()
    }

    /// Whether a client later overwrites data because of what it read here.
    pub(crate) fn is_stale_read(&self, read: &StorageRead) -> bool {
        let mut own = self.accepted_writes.iter().filter(|saved| saved.write.client == read.client);
        own.find(|saved| saved.write.sent_at >= read.received_at)
            .is_some_and(|saved| !saved.overwritten.is_empty())
    }

    /// The shortest time from a read to another client's write that arrives before the reader's own.
    pub fn closest_race(&self) -> Option<Duration> {
        let arrivals = self.arrivals();
        let race = |read: &StorageRead| {
            let next =
                arrivals.get(arrivals.partition_point(|write| write.at <= read.served_at))?;
            (next.write.client != read.client).then(|| next.at.since(read.served_at))
        };
        self.reads.iter().filter_map(race).min()
    }
}
