//! What a client does with the lock.

use locksim_model::{
    AbortReason, ClientId, Event, EventKind, Period, RejectReason, SkipReason, Time, Token,
};

use super::cursor::TraceCursor;
use crate::run::{Run, Tenure};

/// A client gets on with its work, or gives it up.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum WorkAnnotation {
    /// It has read the storage, and begins its work.
    Read {
        /// Whose value it found.
        value: Option<ClientId>,
        /// How this read decides the run, if it does.
        role: Option<ReadRole>,
    },
    /// It sends its write, or its e-mail.
    WriteSent {
        /// The token that goes with it.
        token: Option<Token>,
        /// Whether it will take much longer than messages do.
        is_slow: bool,
    },
    /// It hears what became of its write.
    WriteReplyReceived {
        /// Whether the storage took it.
        accepted: bool,
    },
    /// It stops without knowing that it has written.
    Aborted {
        /// What made it stop.
        reason: AbortReason,
        /// Whether its lease was still good.
        has_lease: bool,
        /// Whether the lock is still its own, by the account of the service.
        has_lock: bool,
    },
    /// It begins another attempt.
    Retrying,
    /// It leaves out a scheduled job.
    JobSkipped {
        /// The period of that job.
        period: Period,
        /// What kept it from the job.
        reason: SkipReason,
        /// Whether it had the lock, and heard of that only after the lease.
        was_too_late: bool,
    },
}

/// How a read decides a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ReadRole {
    /// It shows a token, because of which the storage will refuse a write.
    Fences(Token),
    /// Another client has saved while the answer was on its way.
    StaleOnArrival,
    /// It finds the lines of these clients. Another client saves before the reader does.
    Stale(Vec<ClientId>),
}

impl WorkAnnotation {
    pub(super) fn of(history: &TraceCursor, index: usize, me: ClientId) -> Option<WorkAnnotation> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        Some(match kind {
            EventKind::Read { value, .. } => {
                WorkAnnotation::Read { value, role: read_role(run, me, at) }
            }
            EventKind::WriteSent { token, .. } => {
                let arrival = history.events()[index..].iter().find_map(|event| match event.kind {
                    EventKind::WriteAccepted { write, .. }
                    | EventKind::WriteRejected { write, .. }
                        if (write.client, write.sent_at) == (me, at) =>
                    {
                        Some(run.is_slow_write(&write, event.at))
                    }
                    _ => None,
                });
                WorkAnnotation::WriteSent { token, is_slow: arrival.unwrap_or_default() }
            }
            EventKind::WriteReplyReceived { accepted } => {
                WorkAnnotation::WriteReplyReceived { accepted }
            }
            EventKind::Aborted { reason } => WorkAnnotation::Aborted {
                reason,
                has_lease: history.tracker.has_local_lease(me),
                has_lock: history.tracker.holds(me),
            },
            EventKind::Retrying => WorkAnnotation::Retrying,
            EventKind::JobSkipped { period, reason } => {
                let asked = run.attempt_at(me, at).started_at;
                let is_own =
                    |it: &Tenure| it.client == me && asked <= it.span.from && it.span.from < at;
                WorkAnnotation::JobSkipped {
                    period,
                    reason,
                    was_too_late: reason == SkipReason::LockDenied
                        && run.tenures.iter().any(is_own),
                }
            }
            _ => return None,
        })
    }
}

fn read_role(run: &Run, me: ClientId, at: Time) -> Option<ReadRole> {
    let read = run.reads.iter().find(|read| (read.client, read.received_at) == (me, at))?;
    let refuses = |&highest: &Token| {
        run.rejected_writes.iter().any(|it| it.reason == RejectReason::StaleToken { highest })
    };
    match read.token.filter(refuses) {
        Some(token) => Some(ReadRole::Fences(token)),
        None if !run.is_stale_read(read) => None,
        None if run
            .accepted_writes
            .iter()
            .any(|saved| read.served_at < saved.at && saved.at <= at) =>
        {
            Some(ReadRole::StaleOnArrival)
        }
        None => Some(ReadRole::Stale(read.authors.clone())),
    }
}
