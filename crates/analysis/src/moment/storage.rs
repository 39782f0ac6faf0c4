//! What the storage does.

use locksim_model::{ClientId, Event, EventKind, Period, Refusal, Write};

use super::history::History;

/// The storage expects a write, or decides about one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StorageMoment {
    /// A period of the scheduled job begins.
    JobDue(Period),
    /// This client's write has arrived, and waits because the lock service is down.
    Waits(ClientId),
    /// It takes a write.
    Saved(Save),
    /// It refuses a write.
    Refused(Rejection),
}

/// A write that the storage takes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Save {
    /// The write as it arrives.
    pub write: Write,
    /// Whether its sender has lost the lock by now.
    pub is_late: bool,
    /// Whether it took much longer than messages do.
    pub is_slow: bool,
    /// Whether its sender released the lock as it sent it.
    pub is_released: bool,
    /// Whether it is an e-mail that has arrived before.
    pub is_duplicate: bool,
    /// Whether it keeps the lines of other clients.
    pub keeps_lines: bool,
    /// Whose value it replaces without having read it.
    pub unread: Option<ClientId>,
    /// Whose line disappears by it. Of several, it is the one that was saved last.
    pub victim: Option<ClientId>,
}

/// A write that the storage refuses.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Rejection {
    /// The write as it arrives.
    pub write: Write,
    /// What the storage's check has found.
    pub why: Refusal,
    /// Whether it comes too late. If not, it is refused in spite of a good lock or lease.
    pub is_late: bool,
    /// Whether it took much longer than messages do.
    pub is_slow: bool,
    /// Whether its sender has the lock, by the account of the service.
    pub has_lock: bool,
    /// Who has saved last.
    pub last_writer: Option<ClientId>,
}

impl StorageMoment {
    pub(super) fn of(history: &History, index: usize) -> Option<StorageMoment> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        let (judge, last_writer) = (&history.judge, history.judge.stored());
        Some(match kind {
            EventKind::PeriodBegan { period } => StorageMoment::JobDue(period),
            EventKind::WriteWaits { client } => StorageMoment::Waits(client),
            EventKind::WriteAccepted { write, .. } => {
                let saved =
                    &run.saved[run.saved.binary_search_by_key(&index, |it| it.event).ok()?];
                let victim = last_writer.filter(|it| saved.lost.contains(it));
                StorageMoment::Saved(Save {
                    write,
                    is_late: saved.late,
                    is_slow: run.is_slow(&write, at),
                    is_released: run.client_at(write.client, write.sent).released
                        == Some(write.sent),
                    is_duplicate: saved.is_duplicate,
                    keeps_lines: saved.parts.len() > 1,
                    unread: last_writer.filter(|_| write.base < judge.version()),
                    victim: victim.or(saved.lost.last().copied()),
                })
            }
            EventKind::WriteRejected { write, why } => StorageMoment::Refused(Rejection {
                write,
                why,
                is_late: run.refused.iter().find(|it| it.event == index)?.late,
                is_slow: run.is_slow(&write, at),
                has_lock: judge.holds(write.client),
                last_writer,
            }),
            _ => return None,
        })
    }
}
