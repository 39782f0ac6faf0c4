//! Reconstructs what each client read from storage.

use locksim_model::causes::ServedRead;
use locksim_model::event::{Token, Version};
use locksim_model::{ClientId, Duration, EventKind, StorageCheck, Time};

use super::Run;

/// A storage read whose reply reached the client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StorageRead {
    /// The reader.
    pub client: ClientId,
    /// When storage served the read.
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
    /// Returns the clients whose data is in the given version of the file.
    pub(crate) fn authors_of(&self, version: Version) -> &[ClientId] {
        let count = self.accepted_writes.partition_point(|accepted| accepted.version <= version);
        self.accepted_writes[..count].last().map_or(&[], |last| &last.authors)
    }

    /// Returns the reads in the order in which their replies were received.
    pub(super) fn find_reads(&self) -> Vec<StorageRead> {
        self.trace.causes.reads.iter().filter_map(|served| self.storage_read(served)).collect()
    }

    /// Reconstructs what the client sent and received in a read that storage served.
    fn storage_read(&self, served: &ServedRead) -> Option<StorageRead> {
        let attempt = self.attempt_of(served.event);
        let event = &self.trace.events[served.event];
        let EventKind::Read { version, .. } = event.kind else { return None };

        let check = self.setup().check;
        let token = match attempt.tenure {
            Some(index) if check.fences_reads() => self.tenures[index].token,
            _ => None,
        };
        Some(StorageRead {
            client: attempt.id,
            served_at: served.served_at,
            received_at: event.at,
            version: if check == StorageCheck::Conditional { Some(version) } else { None },
            authors: self.authors_of(version).to_vec(),
            token,
        })
    }

    /// Returns whether the write based on `read` causes a lost update.
    pub(crate) fn is_stale_read(&self, read: &StorageRead) -> bool {
        let reader = self.attempt_at(read.client, read.received_at).process();
        let mut writes =
            self.accepted_writes.iter().filter(|accepted| accepted.write.sender() == reader);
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
            if next.write.client == read.client {
                return None;
            }
            Some(next.at.since(read.served_at))
        };
        self.reads.iter().filter_map(race).min()
    }
}
