//! What a client does with the lock.

use locksim_model::{ClientId, Event, EventKind, GaveUp, Period, Refusal, Skip, Time, Token};

use super::history::History;
use crate::run::{Run, Turn};

/// A client gets on with its work, or gives it up.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum WorkMoment {
    /// It has read the storage, and begins its work.
    Read {
        /// Whose value it found.
        value: Option<ClientId>,
        /// How this read decides the run, if it does.
        role: Option<ReadRole>,
    },
    /// It sends its write, or its e-mail.
    Sent {
        /// The token that goes with it.
        token: Option<Token>,
        /// Whether it will take much longer than messages do.
        is_slow: bool,
    },
    /// It hears what became of its write.
    Answered {
        /// Whether the storage took it.
        accepted: bool,
    },
    /// It stops without knowing that it has written.
    GaveUp {
        /// What made it stop.
        why: GaveUp,
        /// Whether its lease was still good.
        has_lease: bool,
        /// Whether the lock is still its own, by the account of the service.
        has_lock: bool,
    },
    /// It begins another attempt.
    StartedOver,
    /// It leaves out a scheduled job.
    Skipped {
        /// The period of that job.
        period: Period,
        /// What kept it from the job.
        why: Skip,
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
    Overtaken,
    /// It finds the lines of these clients. Another client saves before the reader does.
    Stale(Vec<ClientId>),
}

impl WorkMoment {
    pub(super) fn of(history: &History, index: usize, me: ClientId) -> Option<WorkMoment> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        Some(match kind {
            EventKind::Read { value, .. } => WorkMoment::Read { value, role: role(run, me, at) },
            EventKind::WriteSent { token, .. } => {
                let arrival = history.events()[index..].iter().find_map(|event| match event.kind {
                    EventKind::WriteAccepted { write, .. }
                    | EventKind::WriteRejected { write, .. }
                        if (write.client, write.sent) == (me, at) =>
                    {
                        Some(run.is_slow(&write, event.at))
                    }
                    _ => None,
                });
                WorkMoment::Sent { token, is_slow: arrival.unwrap_or_default() }
            }
            EventKind::WriteAnswered { accepted } => WorkMoment::Answered { accepted },
            EventKind::GaveUp { why } => WorkMoment::GaveUp {
                why,
                has_lease: history.judge.may_rely(me),
                has_lock: history.judge.holds(me),
            },
            EventKind::StartedOver => WorkMoment::StartedOver,
            EventKind::Skipped { period, why } => {
                let asked = run.client_at(me, at).from;
                let is_own =
                    |it: &Turn| it.client == me && asked <= it.span.from && it.span.from < at;
                WorkMoment::Skipped {
                    period,
                    why,
                    was_too_late: why == Skip::Refused && run.turns.iter().any(is_own),
                }
            }
            _ => return None,
        })
    }
}

fn role(run: &Run, me: ClientId, at: Time) -> Option<ReadRole> {
    let read = run.reads.iter().find(|read| (read.client, read.heard) == (me, at))?;
    let refuses =
        |&highest: &Token| run.refused.iter().any(|it| it.why == Refusal::Token { highest });
    match read.token.filter(refuses) {
        Some(token) => Some(ReadRole::Fences(token)),
        None if !run.is_stale(read) => None,
        None if run.saved.iter().any(|saved| read.served < saved.at && saved.at <= at) => {
            Some(ReadRole::Overtaken)
        }
        None => Some(ReadRole::Stale(read.parts.clone())),
    }
}
