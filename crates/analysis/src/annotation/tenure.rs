//! Who has the lock, by the account of the service.

use locksim_model::{
    ClientId, Duration, Event, EventKind, LockEndReason, LockValue, Node, Period, Time, Token,
};

use super::cursor::{TraceCursor, is_same_key_change};
use crate::run::{ClientAttempt, Interval, Run, Tenure};

/// The service changes its mind about a client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TenureAnnotation {
    /// The client stands in the queue, with this token if it gets one before the lock.
    Queued(Option<Token>),
    /// Its turn with the lock begins.
    Granted(Grant),
    /// Its turn ends.
    Ended(TenureEnd),
    /// It has unlocked, and a connection of the pool still has the lock.
    UnlockIneffective {
        /// Whether the unlock ran on another connection. Otherwise the lock was taken several times.
        wrong_connection: bool,
    },
    /// A promoted replica has not heard that its lock has ended.
    StaleLockRestored,
    /// Its lock has ended without a release, so nobody gets it for a while.
    LockDelayBegan {
        /// The end of the lock-delay.
        until: Time,
    },
    /// It is not in the queue any more.
    WaiterRemoved {
        /// Whether it left by itself. Otherwise its session is over.
        has_left: bool,
    },
    /// It releases a lock that it does not have.
    NothingToRelease,
    /// Another client renews its key, and takes it for its own.
    RenewedByOther {
        /// The other client.
        by: ClientId,
        /// How often that happens in the whole run.
        count: usize,
    },
    /// Some of several servers store its key.
    KeysSet {
        /// The servers that do so at this moment.
        servers: Vec<Node>,
        /// The random value of the key.
        value: LockValue,
    },
    /// Its key is gone from some of several servers.
    KeysRemoved {
        /// The servers from which it goes at this moment.
        servers: Vec<Node>,
        /// What has ended the key on the first of them.
        reason: LockEndReason,
    },
}

/// The beginning of a turn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Grant {
    /// The token that comes with it.
    pub token: Option<Token>,
    /// On how many of several servers the client has its key.
    pub server_count: usize,
    /// What it is to the client's library.
    pub kind: GrantKind,
    /// What follows for the client's work. `None`: nothing, since this try fails all the same.
    pub effect: Option<GrantEffect>,
}

/// What a grant is to the library of the client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GrantKind {
    /// The answer to its request.
    Requested,
    /// It does not hear of it, and finds its own key when it asks again.
    Unnoticed,
    /// A renewal has brought back a lock that was gone.
    RecreatedByRenewal,
}

/// What follows a grant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GrantEffect {
    /// The news of it is held up for this long, or lost.
    ReplyDelayed(Option<Duration>),
    /// The client is at work already, and never learns that its lock was gone.
    Reacquired,
    /// The client hears of it, and begins.
    WorkStarted {
        /// When it hears of it.
        at: Time,
        /// The period, if it begins a scheduled job.
        period: Option<Period>,
        /// Whether another client has begun the job of that period before.
        is_duplicate_job: bool,
        /// Whether its token is no higher than that of the turn before.
        is_token_reused: bool,
        /// How the lock came to be free.
        handover: Handover,
    },
}

/// How a lock came to be free.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Handover {
    /// Nobody has had it yet.
    FirstGrant,
    /// The same client had it last.
    SameClient,
    /// This client has done its work, and released it.
    Released(ClientId),
    /// A client has given back a lock that it never got to use.
    ReleasedUnused,
    /// The lock-delay is over.
    AfterLockDelay,
    /// The last holder has lost it.
    Lost {
        /// Whether that one goes on as if it had the lock.
        holder_continues: bool,
        /// Whether its lease ran out, without any fault of the service.
        lease_expired: bool,
    },
}

/// The end of a turn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TenureEnd {
    /// What has ended it.
    pub reason: LockEndReason,
    /// On how many of several servers the client still has its key.
    pub server_count: usize,
    /// Whether the client still believes that it has the lock.
    pub believes_held: bool,
    /// What it means for the client's work. `None`: the client never heard of this turn.
    pub kind: Option<TenureEndKind>,
}

/// What the end of a turn means for the work of its client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TenureEndKind {
    /// [`TenureEnd::reason`] says all.
    Ordinary,
    /// It has released the lock before its write is confirmed.
    ReleasedEarly,
    /// Its lease is good, but looks over by another client's clock.
    ClockSkew,
    /// A fault of the service has ended its lease early.
    ServiceFault,
    /// Its lease has run out.
    Expired {
        /// When it did. The service may notice that later.
        at: Time,
        /// What the client was doing then.
        state: StateAtExpiry,
    },
}

/// What a client is doing when its lease runs out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StateAtExpiry {
    /// It is dead, or done.
    Inactive,
    /// It has given up.
    Aborted,
    /// It is frozen.
    Paused,
    /// Its write is on its way.
    Writing,
    /// It works on.
    Working,
}

/// A length that only separates two things that happen at once.
const TIME_EPSILON: Duration = Duration::from_millis(1);

impl TenureAnnotation {
    /// The client that an event of a server is about, and what it means for that client.
    pub(super) fn of(history: &TraceCursor, index: usize) -> Option<(ClientId, TenureAnnotation)> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        let servers = || {
            let alike = history
                .simultaneous_events(index)
                .filter(|other| is_same_key_change(other.kind, kind));
            alike.map(|event| event.actor).collect()
        };
        Some(match kind {
            EventKind::Queued { client, token } => (client, TenureAnnotation::Queued(token)),
            EventKind::Granted { client, token } => {
                let kind = match history.client_state(client).acquired {
                    _ if history.is_grant_unnoticed(index, client) => GrantKind::Unnoticed,
                    true => GrantKind::RecreatedByRenewal,
                    false => GrantKind::Requested,
                };
                let (server_count, effect) =
                    (key_count(history, index, client), grant_effect(run, index));
                (client, TenureAnnotation::Granted(Grant { token, server_count, kind, effect }))
            }
            EventKind::LockEnded { client, reason } => {
                let (server_count, believes_held) =
                    (key_count(history, index, client), history.tracker.believes(client));
                let end = classify_end(run, client, at);
                (
                    client,
                    TenureAnnotation::Ended(TenureEnd {
                        reason,
                        server_count,
                        believes_held,
                        kind: end,
                    }),
                )
            }
            EventKind::UnlockIneffective { client, wrong_connection } => {
                (client, TenureAnnotation::UnlockIneffective { wrong_connection })
            }
            EventKind::StaleLockRestored { client } => {
                (client, TenureAnnotation::StaleLockRestored)
            }
            EventKind::LockDelayBegan { until } => (
                run.tenures.iter().rfind(|turn| turn.span.to <= at)?.client,
                TenureAnnotation::LockDelayBegan { until },
            ),
            EventKind::WaiterRemoved { client, reason } => (
                client,
                TenureAnnotation::WaiterRemoved { has_left: reason == LockEndReason::Released },
            ),
            EventKind::NothingToRelease { client } => (client, TenureAnnotation::NothingToRelease),
            EventKind::RenewedByOther { client, by } => {
                let count = history.events()[index..].iter().filter(|it| it.kind == kind).count();
                (client, TenureAnnotation::RenewedByOther { by, count })
            }
            EventKind::KeySet { client, value } => {
                (client, TenureAnnotation::KeysSet { servers: servers(), value })
            }
            EventKind::KeyRemoved { client, reason } => {
                (client, TenureAnnotation::KeysRemoved { servers: servers(), reason })
            }
            _ => return None,
        })
    }
}

/// How many servers store a client's key after all that happens at the time of an event.
fn key_count(history: &TraceCursor, index: usize, me: ClientId) -> usize {
    history.simultaneous_events(index).fold(history.client_state(me).key_count, |keys, event| {
        match event.kind {
            EventKind::KeySet { client, .. } if client == me => keys + 1,
            EventKind::KeyRemoved { client, .. } if client == me => keys.saturating_sub(1),
            _ => keys,
        }
    })
}

fn grant_effect(run: &Run, event: usize) -> Option<GrantEffect> {
    let place = run.tenures.iter().position(|turn| turn.event == event)?;
    let (turn, client) = (&run.tenures[place], run.attempt_for_tenure(place));
    if let Some(news) = run.delayed_grant(client, place) {
        return Some(GrantEffect::ReplyDelayed(news.delay));
    }
    if run.is_reacquired_by_renewal(turn) {
        return Some(GrantEffect::Reacquired);
    }
    let (at, period) =
        (client.acquired_at.filter(|_| client.tenure == Some(place))?, client.period);
    let before = place.checked_sub(1);
    let was_first =
        |it: &ClientAttempt| it.period == period && it.acquired_at.is_some_and(|got| got < at);
    Some(GrantEffect::WorkStarted {
        at,
        period,
        is_duplicate_job: period.is_some() && run.attempts().any(was_first),
        is_token_reused: before.is_some_and(|before| run.tenures[before].token >= turn.token),
        handover: before
            .map_or(Handover::FirstGrant, |before| classify_handover(run, before, turn)),
    })
}

fn classify_handover(run: &Run, place_before: usize, turn: &Tenure) -> Handover {
    let (before, last, from) =
        (&run.tenures[place_before], run.attempt_for_tenure(place_before), turn.span.from);
    let ends_now = |span: &Interval| from >= span.to && from.since(span.to) < TIME_EPSILON * 100;
    match before.end_reason {
        _ if before.client == turn.client => Handover::SameClient,
        Some(LockEndReason::Released) if last.tenure != Some(place_before) => {
            Handover::ReleasedUnused
        }
        Some(LockEndReason::Released) => Handover::Released(before.client),
        _ if run.lock_delays.iter().any(ends_now) => Handover::AfterLockDelay,
        why => Handover::Lost {
            holder_continues: last.continues_without_lock() && last.hold_ended_at > from,
            lease_expired: why == Some(LockEndReason::Expired)
                && run.service_fault_at(before.span.to).is_none(),
        },
    }
}

fn classify_end(run: &Run, id: ClientId, at: Time) -> Option<TenureEndKind> {
    let place = run.tenures.iter().position(|turn| turn.client == id && turn.span.to == at)?;
    let (turn, client) = (&run.tenures[place], run.attempts().find(|it| it.tenure == Some(place))?);
    let is_unconfirmed = client.write_sent_at.is_some() && client.write_reply_at.is_none();
    Some(match turn.end_reason? {
        LockEndReason::Released if is_unconfirmed && client.write_sent_at == client.released_at => {
            TenureEndKind::ReleasedEarly
        }
        LockEndReason::Expired if run.expired_by_clock_skew(turn) => TenureEndKind::ClockSkew,
        LockEndReason::Expired if run.service_fault_at(at).is_some() => TenureEndKind::ServiceFault,
        LockEndReason::Expired => classify_expiry(client, turn),
        _ => TenureEndKind::Ordinary,
    })
}

fn classify_expiry(client: &ClientAttempt, turn: &Tenure) -> TenureEndKind {
    let noticed = turn.span.to;
    let gave_up = client.aborted.is_some_and(|(at, _)| at <= noticed);
    let at = if gave_up { noticed } else { turn.lease_expired_at }.min(noticed - TIME_EPSILON);
    let is_writing = client.write_sent_at.is_some_and(|sent| sent < at)
        && client.write_reply_at.is_none_or(|answered| answered > noticed + TIME_EPSILON * 100);
    let state = if client.crashed_at.is_some_and(|crashed| crashed < noticed) {
        StateAtExpiry::Inactive
    } else if gave_up {
        StateAtExpiry::Aborted
    } else if client.hold_ended_at <= at {
        StateAtExpiry::Inactive
    } else if client.is_paused(at) {
        StateAtExpiry::Paused
    } else if is_writing {
        StateAtExpiry::Writing
    } else {
        StateAtExpiry::Working
    };
    TenureEndKind::Expired { at, state }
}
