//! Reconstructs what each client read from storage.

use locksim_model::event::{Token, Version};
use locksim_model::{ClientId, Duration, Event, EventKind, StorageCheck, Time};

use super::{NEVER, Run};

/// A storage read whose reply reached the client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StorageRead {
    /// The reader.
    pub client: ClientId,
    /// The estimated time at which storage served the read. The estimate always falls on the
    /// correct side of every accepted write.
    pub served_at: Time,
    /// When the client received the reply.
    pub received_at: Time,
    /// The clients whose data was in the file when it was read.
    pub authors: Vec<ClientId>,
    /// The fencing token sent with the read, if storage fences reads.
    pub token: Option<Token>,
    /// The version of the file, if storage uses conditional writes.
    pub version: Option<Version>,
}

impl Run {
    /// Returns the reads in the order in which their replies were received.
    pub(super) fn find_reads(&self) -> Vec<StorageRead> {
        let setup = self.setup();
        let fences_reads = matches!(setup.check, StorageCheck::Fencing { on_reads: true, .. });
        let read = |event: &Event| {
            let EventKind::Read { version, .. } = event.kind else { return None };
            let client = self.attempt_at(event.client()?, event.at);
            let seen_writes =
                self.accepted_writes.partition_point(|accepted| accepted.version <= version);
            let (last, next) =
                (self.accepted_writes[..seen_writes].last(), self.accepted_writes.get(seen_writes));
            // Storage emits no read events, so use the version to place the read between two
            // writes.
            let served = (event.at - setup.latency)
                .min(next.map_or(NEVER, |next| next.at - Duration::from_micros(1)))
                .max(last.map_or(Time::ZERO, |last| last.at));
            // If the client was paused when the reply arrived, storage actually served the read
            // right after the client acquired the lock.
            let has_waited = next.is_some_and(|next| next.at + setup.latency < event.at);
            let earliest =
                (client.acquired_at? + setup.latency).max(last.map_or(Time::ZERO, |it| it.at));
            Some(StorageRead {
                client: client.id,
                served_at: if has_waited { served.min(earliest) } else { served },
                received_at: event.at,
                version: (setup.check == StorageCheck::Conditional).then_some(version),
                authors: last.map(|last| last.authors.clone()).unwrap_or_default(),
                token: client
                    .tenure
                    .and_then(|index| self.tenures[index].token)
                    .filter(|_| fences_reads),
            })
        };
        self.trace.events.iter().filter_map(read).collect()
    }

    /// Returns whether the write based on `read` causes a lost update.
    pub(crate) fn is_stale_read(&self, read: &StorageRead) -> bool {
        let mut writes =
            self.accepted_writes.iter().filter(|accepted| accepted.write.client == read.client);
        writes
            .find(|accepted| accepted.write.sent_at >= read.received_at)
            .is_some_and(|accepted| !accepted.overwritten.is_empty())
    }

    /// Returns the shortest time between one client's read and another client's write that directly
    /// follows it.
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
