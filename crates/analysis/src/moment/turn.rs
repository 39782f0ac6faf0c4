//! Who has the lock, by the account of the service.

use locksim_model::{
    ClientId, Duration, Ended, Event, EventKind, LockValue, Node, Period, Time, Token,
};

use super::history::{History, is_same_key};
use crate::run::{ClientAttempt, Interval, Run, Turn};

/// The service changes its mind about a client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TurnMoment {
    /// The client stands in the queue, with this token if it gets one before the lock.
    Queued(Option<Token>),
    /// Its turn with the lock begins.
    Granted(Grant),
    /// Its turn ends.
    Ended(TurnEnd),
    /// It has unlocked, and a connection of the pool still has the lock.
    StaysLocked {
        /// Whether the unlock ran on another connection. Otherwise the lock was taken several times.
        missed: bool,
    },
    /// A promoted replica has not heard that its lock has ended.
    Remembered,
    /// Its lock has ended without a release, so nobody gets it for a while.
    HeldBack {
        /// The end of the lock-delay.
        until: Time,
    },
    /// It is not in the queue any more.
    WaiterGone {
        /// Whether it left by itself. Otherwise its session is over.
        has_left: bool,
    },
    /// It releases a lock that it does not have.
    NothingToRelease,
    /// Another client renews its key, and takes it for its own.
    Prolonged {
        /// The other client.
        by: ClientId,
        /// How often that happens in the whole run.
        times: usize,
    },
    /// Some of several servers store its key.
    KeysSet {
        /// The servers that do so at this moment.
        servers: Vec<Node>,
        /// The random value of the key.
        value: LockValue,
    },
    /// Its key is gone from some of several servers.
    KeysGone {
        /// The servers from which it goes at this moment.
        servers: Vec<Node>,
        /// What has ended the key on the first of them.
        why: Ended,
    },
}

/// The beginning of a turn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Grant {
    /// The token that comes with it.
    pub token: Option<Token>,
    /// On how many of several servers the client has its key.
    pub servers: usize,
    /// What it is to the client's library.
    pub kind: GrantKind,
    /// What follows for the client's work. `None`: nothing, since this try fails all the same.
    pub beginning: Option<Beginning>,
}

/// What a grant is to the library of the client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GrantKind {
    /// The answer to its request.
    Asked,
    /// It does not hear of it, and finds its own key when it asks again.
    Unnoticed,
    /// A renewal has brought back a lock that was gone.
    Revived,
}

/// What follows a grant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Beginning {
    /// The news of it is held up for this long, or lost.
    Strayed(Option<Duration>),
    /// The client is at work already, and never learns that its lock was gone.
    Retaken,
    /// The client hears of it, and begins.
    Heard {
        /// When it hears of it.
        at: Time,
        /// The period, if it begins a scheduled job.
        period: Option<Period>,
        /// Whether another client has begun the job of that period before.
        is_second: bool,
        /// Whether its token is no higher than that of the turn before.
        is_token_used: bool,
        /// How the lock came to be free.
        handover: Handover,
    },
}

/// How a lock came to be free.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Handover {
    /// Nobody has had it yet.
    First,
    /// The same client had it last.
    Again,
    /// This client has done its work, and released it.
    Released(ClientId),
    /// A client has given back a lock that it never got to use.
    Unused,
    /// The lock-delay is over.
    Delayed,
    /// The last holder has lost it.
    Lost {
        /// Whether that one goes on as if it had the lock.
        goes_on: bool,
        /// Whether its lease ran out, without any fault of the service.
        ran_out: bool,
    },
}

/// The end of a turn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TurnEnd {
    /// What has ended it.
    pub why: Ended,
    /// On how many of several servers the client still has its key.
    pub servers: usize,
    /// Whether the client still believes that it has the lock.
    pub believes: bool,
    /// What it means for the client's work. `None`: the client never heard of this turn.
    pub end: Option<End>,
}

/// What the end of a turn means for the work of its client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum End {
    /// [`TurnEnd::why`] says all.
    Plain,
    /// It has released the lock before its write is confirmed.
    ReleasedEarly,
    /// Its lease is good, but looks over by another client's clock.
    Misjudged,
    /// A fault of the service has ended its lease early.
    ServiceFault,
    /// Its lease has run out.
    Lapsed {
        /// When it did. The service may notice that later.
        at: Time,
        /// What the client was doing then.
        lapse: Lapse,
    },
}

/// What a client is doing when its lease runs out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Lapse {
    /// It is dead, or done.
    Gone,
    /// It has given up.
    GaveUp,
    /// It is frozen.
    Frozen,
    /// Its write is on its way.
    Writing,
    /// It works on.
    Working,
}

/// A length that only separates two things that happen at once.
const INSTANT: Duration = Duration::from_millis(1);

impl TurnMoment {
    /// The client that an event of a server is about, and what it means for that client.
    pub(super) fn of(history: &History, index: usize) -> Option<(ClientId, TurnMoment)> {
        let (Event { at, kind, .. }, run) = (history.events()[index], history.run);
        let servers = || {
            let alike = history.at_once(index).filter(|other| is_same_key(other.kind, kind));
            alike.map(|event| event.actor).collect()
        };
        Some(match kind {
            EventKind::Queued { client, token } => (client, TurnMoment::Queued(token)),
            EventKind::Granted { client, token } => {
                let kind = match history.known(client).acquired {
                    _ if history.is_unaware(index, client) => GrantKind::Unnoticed,
                    true => GrantKind::Revived,
                    false => GrantKind::Asked,
                };
                let (servers, beginning) = (keys(history, index, client), beginning(run, index));
                (client, TurnMoment::Granted(Grant { token, servers, kind, beginning }))
            }
            EventKind::Ended { client, why } => {
                let (servers, believes) =
                    (keys(history, index, client), history.judge.believes(client));
                let end = end(run, client, at);
                (client, TurnMoment::Ended(TurnEnd { why, servers, believes, end }))
            }
            EventKind::StaysLocked { client, missed } => {
                (client, TurnMoment::StaysLocked { missed })
            }
            EventKind::Remembered { client } => (client, TurnMoment::Remembered),
            EventKind::HeldBack { until } => (
                run.turns.iter().rfind(|turn| turn.span.to <= at)?.client,
                TurnMoment::HeldBack { until },
            ),
            EventKind::WaiterGone { client, why } => {
                (client, TurnMoment::WaiterGone { has_left: why == Ended::Released })
            }
            EventKind::NothingToRelease { client } => (client, TurnMoment::NothingToRelease),
            EventKind::Prolonged { client, by } => {
                let times = history.events()[index..].iter().filter(|it| it.kind == kind).count();
                (client, TurnMoment::Prolonged { by, times })
            }
            EventKind::KeySet { client, value } => {
                (client, TurnMoment::KeysSet { servers: servers(), value })
            }
            EventKind::KeyGone { client, why } => {
                (client, TurnMoment::KeysGone { servers: servers(), why })
            }
            _ => return None,
        })
    }
}

/// How many servers store a client's key after all that happens at the time of an event.
fn keys(history: &History, index: usize, me: ClientId) -> usize {
    history.at_once(index).fold(history.known(me).keys, |keys, event| match event.kind {
        EventKind::KeySet { client, .. } if client == me => keys + 1,
        EventKind::KeyGone { client, .. } if client == me => keys.saturating_sub(1),
        _ => keys,
    })
}

fn beginning(run: &Run, event: usize) -> Option<Beginning> {
    let place = run.turns.iter().position(|turn| turn.event == event)?;
    let (turn, client) = (&run.turns[place], run.holder(place));
    if let Some(news) = run.stray_grant(client, place) {
        return Some(Beginning::Strayed(news.by));
    }
    if run.is_retaken(turn) {
        return Some(Beginning::Retaken);
    }
    let (at, period) = (client.got.filter(|_| client.turn == Some(place))?, client.period);
    let before = place.checked_sub(1);
    let was_first = |it: &ClientAttempt| it.period == period && it.got.is_some_and(|got| got < at);
    Some(Beginning::Heard {
        at,
        period,
        is_second: period.is_some() && run.tries().any(was_first),
        is_token_used: before.is_some_and(|before| run.turns[before].token >= turn.token),
        handover: before.map_or(Handover::First, |before| handover(run, before, turn)),
    })
}

fn handover(run: &Run, place_before: usize, turn: &Turn) -> Handover {
    let (before, last, from) = (&run.turns[place_before], run.holder(place_before), turn.span.from);
    let ends_now = |span: &Interval| from >= span.to && from.since(span.to) < INSTANT * 100;
    match before.why {
        _ if before.client == turn.client => Handover::Again,
        Some(Ended::Released) if last.turn != Some(place_before) => Handover::Unused,
        Some(Ended::Released) => Handover::Released(before.client),
        _ if run.held_back.iter().any(ends_now) => Handover::Delayed,
        why => Handover::Lost {
            goes_on: last.goes_on_without_lock() && last.done > from,
            ran_out: why == Some(Ended::Expired) && run.service_fault_at(before.span.to).is_none(),
        },
    }
}

fn end(run: &Run, id: ClientId, at: Time) -> Option<End> {
    let place = run.turns.iter().position(|turn| turn.client == id && turn.span.to == at)?;
    let (turn, client) = (&run.turns[place], run.tries().find(|it| it.turn == Some(place))?);
    let is_unconfirmed = client.sent.is_some() && client.answered.is_none();
    Some(match turn.why? {
        Ended::Released if is_unconfirmed && client.sent == client.released => End::ReleasedEarly,
        Ended::Expired if run.is_misjudged(turn) => End::Misjudged,
        Ended::Expired if run.service_fault_at(at).is_some() => End::ServiceFault,
        Ended::Expired => lapsed(client, turn),
        _ => End::Plain,
    })
}

fn lapsed(client: &ClientAttempt, turn: &Turn) -> End {
    let noticed = turn.span.to;
    let gave_up = client.gave_up.is_some_and(|(at, _)| at <= noticed);
    let at = if gave_up { noticed } else { turn.lease_over }.min(noticed - INSTANT);
    let is_writing = client.sent.is_some_and(|sent| sent < at)
        && client.answered.is_none_or(|answered| answered > noticed + INSTANT * 100);
    let lapse = if client.crashed.is_some_and(|crashed| crashed < noticed) {
        Lapse::Gone
    } else if gave_up {
        Lapse::GaveUp
    } else if client.done <= at {
        Lapse::Gone
    } else if client.is_frozen(at) {
        Lapse::Frozen
    } else if is_writing {
        Lapse::Writing
    } else {
        Lapse::Working
    };
    End::Lapsed { at, lapse }
}
