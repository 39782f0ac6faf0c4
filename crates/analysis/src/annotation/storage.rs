//! Annotations for storage events.

use locksim_model::event::{Period, RejectReason, Write, WriteBlockReason};
use locksim_model::{ClientId, EventKind};

use super::cursor::TraceCursor;

/// An event in which a job becomes due or a write reaches storage.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StorageAnnotation {
    /// The scheduled job becomes due for the given job period.
    JobDue(Period),
    /// The given client's write has to wait for the lock service.
    WriteBlocked(ClientId, WriteBlockReason),
    /// Storage accepts a write.
    Accepted(WriteAcceptance),
    /// Storage rejects a write.
    Rejected(WriteRejection),
}

/// The details of an accepted write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WriteAcceptance {
    /// The write as it arrived.
    pub write: Write,
    /// Whether the sender had lost the lock when the write arrived.
    pub is_late: bool,
    /// Whether a fault has delayed the write noticeably.
    pub is_slow: bool,
    /// Whether the sender released the lock as soon as it sent the write.
    pub released_early: bool,
    /// Whether the write is an email that has already been delivered.
    pub is_duplicate: bool,
    /// Whether the file still contains data from other clients after the write.
    pub preserves_other_data: bool,
    /// The previous writer, if the sender replaced that client's value without reading it.
    pub unread_writer: Option<ClientId>,
    /// The client whose data this write erases. If there are several, this is the client that wrote
    /// most recently.
    pub overwritten_client: Option<ClientId>,
}

/// The details of a rejected write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WriteRejection {
    /// The write as it arrived.
    pub write: Write,
    /// Why the storage check failed.
    pub reason: RejectReason,
    /// Whether the sender had lost the lock when the write arrived. If not, storage rejected a
    /// client that had a valid lock or lease.
    pub is_late: bool,
    /// Whether a fault has delayed the write noticeably.
    pub is_slow: bool,
    /// Whether the sender holds the lock, according to the service.
    pub has_lock: bool,
    /// The sender of the most recent accepted write.
    pub last_writer: Option<ClientId>,
}

impl StorageAnnotation {
    pub(super) fn of(cursor: &TraceCursor, index: usize) -> Option<StorageAnnotation> {
        let run = cursor.run;
        let tracker = &cursor.tracker;
        let last_writer = tracker.last_writer();
        Some(match cursor.events()[index].kind {
            EventKind::PeriodBegan { period } => StorageAnnotation::JobDue(period),
            EventKind::WriteBlocked { client, reason } => {
                StorageAnnotation::WriteBlocked(client, reason)
            }
            EventKind::WriteAccepted { write, .. } => {
                let writes = &run.accepted_writes;
                let position =
                    writes.binary_search_by_key(&index, |accepted| accepted.event).ok()?;
                let accepted = &writes[position];
                let last_overwritten =
                    last_writer.filter(|writer| accepted.overwritten.contains(writer));
                let is_based_on_old_version = write.base_version < tracker.version();
                StorageAnnotation::Accepted(WriteAcceptance {
                    write,
                    is_late: accepted.is_late,
                    is_slow: accepted.sent.is_slow(),
                    released_early: run.attempt_of(accepted.sent.event).released_at
                        == Some(write.sent_at),
                    is_duplicate: accepted.is_duplicate,
                    preserves_other_data: accepted.authors.len() > 1,
                    unread_writer: if is_based_on_old_version { last_writer } else { None },
                    overwritten_client: last_overwritten.or(accepted.overwritten.last().copied()),
                })
            }
            EventKind::WriteRejected { write, reason } => {
                let rejected =
                    run.rejected_writes.iter().find(|rejected| rejected.event == index)?;
                StorageAnnotation::Rejected(WriteRejection {
                    write,
                    reason,
                    is_late: rejected.is_late,
                    is_slow: run.trace.causes.write_at(index)?.is_slow(),
                    has_lock: tracker.holder() == Some(write.sender()),
                    last_writer,
                })
            }
            _ => return None,
        })
    }
}
