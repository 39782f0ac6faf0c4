//! What the storage does.

use locksim_model::{ClientId, Event, EventKind, Period, RejectReason, Write};

use super::cursor::TraceCursor;

/// The storage expects a write, or decides about one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StorageAnnotation {
    /// A period of the scheduled job begins.
    JobDue(Period),
    /// This client's write has arrived, and waits because the lock service is down.
    WriteBlocked(ClientId),
    /// It takes a write.
    Accepted(WriteAcceptance),
    /// It refuses a write.
    Rejected(WriteRejection),
}

/// A write that the storage takes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WriteAcceptance {
    /// The write as it arrives.
    pub write: Write,
    /// Whether its sender has lost the lock by now.
    pub is_late: bool,
    /// Whether it took much longer than messages do.
    pub is_slow: bool,
    /// Whether its sender released the lock as it sent it.
    pub released_early: bool,
    /// Whether it is an e-mail that has arrived before.
    pub is_duplicate: bool,
    /// Whether it keeps the lines of other clients.
    pub preserves_other_data: bool,
    /// Whose value it replaces without having read it.
    pub unread_writer: Option<ClientId>,
    /// Whose line disappears by it. Of several, it is the one that was saved last.
    pub overwritten_client: Option<ClientId>,
}

/// A write that the storage refuses.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WriteRejection {
    /// The write as it arrives.
    pub write: Write,
    /// What the storage's check has found.
    pub reason: RejectReason,
    /// Whether it comes too late. If not, it is refused in spite of a good lock or lease.
    pub is_late: bool,
    /// Whether it took much longer than messages do.
    pub is_slow: bool,
    /// Whether its sender has the lock, by the account of the service.
    pub has_lock: bool,
    /// Who has saved last.
    pub last_writer: Option<ClientId>,
}

impl StorageAnnotation {
    pub(super) fn of(history: &TraceCursor, index: usize) -> Option<StorageAnnotation> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        let (judge, last_writer) = (&history.tracker, history.tracker.last_writer());
        Some(match kind {
            EventKind::PeriodBegan { period } => StorageAnnotation::JobDue(period),
            EventKind::WriteBlocked { client } => StorageAnnotation::WriteBlocked(client),
            EventKind::WriteAccepted { write, .. } => {
                let saved = &run.accepted_writes
                    [run.accepted_writes.binary_search_by_key(&index, |it| it.event).ok()?];
                let victim = last_writer.filter(|it| saved.overwritten.contains(it));
                StorageAnnotation::Accepted(WriteAcceptance {
                    write,
                    is_late: saved.is_late,
                    is_slow: run.is_slow_write(&write, at),
                    released_early: run.attempt_at(write.client, write.sent_at).released_at
                        == Some(write.sent_at),
                    is_duplicate: saved.is_duplicate,
                    preserves_other_data: saved.authors.len() > 1,
                    unread_writer: last_writer.filter(|_| write.base_version < judge.version()),
                    overwritten_client: victim.or(saved.overwritten.last().copied()),
                })
            }
            EventKind::WriteRejected { write, reason } => {
                StorageAnnotation::Rejected(WriteRejection {
                    write,
                    reason,
                    is_late: run.rejected_writes.iter().find(|it| it.event == index)?.is_late,
                    is_slow: run.is_slow_write(&write, at),
                    has_lock: judge.holds(write.client),
                    last_writer,
                })
            }
            _ => return None,
        })
    }
}
