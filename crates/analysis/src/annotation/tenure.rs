//! Annotations for who holds the lock, according to the service.

use locksim_model::activity::{Activity, Blocker};
use locksim_model::event::{LockEndReason, LockValue, Node, Period, Token};
use locksim_model::{ClientId, Duration, Event, EventKind, Time};

use super::cursor::{TraceCursor, is_same_key_change};
use crate::run::{ClientAttempt, Interval, Run, Tenure};

/// A change to a client's lock state on the service.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TenureAnnotation {
    /// The client joins the wait queue. Contains its fencing token if the service assigns tokens to
    /// waiters.
    Queued(Option<Token>),
    /// The service grants the lock to the client.
    Granted(Grant),
    /// The client's new process takes over the lock of its previous one, whose identity it has.
    Inherited,
    /// The client stops holding the lock, according to the service.
    Ended(TenureEnd),
    /// The client has unlocked, but a pooled connection still holds the lock.
    UnlockIneffective {
        /// Whether the unlock ran on a different connection. If not, the lock was acquired
        /// reentrantly.
        wrong_connection: bool,
    },
    /// The client's lock reappears after a failover, because the promoted replica never learned
    /// that the lock had ended.
    StaleLockRestored,
    /// The client's lock ended without a release, so nobody can acquire it during the lock-delay.
    LockDelayBegan {
        /// The end of the lock-delay.
        until: Time,
    },
    /// The client is removed from the wait queue.
    WaiterRemoved {
        /// Whether the client left voluntarily. If not, its session ended.
        has_left: bool,
    },
    /// The client releases a lock that it does not hold.
    NothingToRelease,
    /// Another client renews this client's lock key, mistaking the key for its own.
    RenewedByOther {
        /// The renewing client.
        by: ClientId,
        /// The number of such renewals in the whole run.
        count: usize,
    },
    /// One or more servers of a multi-server lock store the client's lock key.
    KeysSet {
        /// The servers that store the key at this instant.
        servers: Vec<Node>,
        /// The random value that is stored in the lock key to identify its owner.
        value: LockValue,
    },
    /// One or more servers of a multi-server lock remove the client's lock key.
    KeysRemoved {
        /// The servers that remove the key at this instant.
        servers: Vec<Node>,
        /// Why the first of these servers removed the key.
        reason: LockEndReason,
    },
}

/// The details of a grant of the lock to a client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Grant {
    /// The fencing token issued with the grant.
    pub token: Option<Token>,
    /// The number of servers that store the client's lock key, for a multi-server lock.
    pub server_count: usize,
    /// What led to the grant, and whether the client noticed it.
    pub kind: GrantKind,
    /// The effect on the client's work, or `None` if the attempt fails despite the grant.
    pub effect: Option<GrantEffect>,
}

/// The circumstances in which the service granted the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GrantKind {
    /// The grant answers a lock request.
    Requested,
    /// The client never receives the grant, and finds its own lock key when it retries.
    Unnoticed,
    /// The client skips the job for which it has requested the lock.
    Unwanted,
    /// A renewal recreated a lock that had been lost.
    RecreatedByRenewal,
}

/// The effect of a grant on the client's work.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GrantEffect {
    /// The reply that grants the lock is delayed by the given duration. `None` means that it is
    /// lost.
    ReplyDelayed(Option<Duration>),
    /// The client regains the lock while it is working, and never learns that it had lost it.
    Reacquired,
    /// The client learns of the grant and starts working.
    WorkStarted {
        /// When the client learns of the grant.
        at: Time,
        /// The job period, if the work is a scheduled job.
        period: Option<Period>,
        /// Whether another client has already started the job in the same job period.
        is_duplicate_job: bool,
        /// Whether the fencing token is no higher than the previous holder's token.
        is_token_reused: bool,
        /// How the lock became available.
        handover: Handover,
    },
}

/// The way in which the lock became available to a new holder.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Handover {
    /// The lock has never been held.
    FirstGrant,
    /// The same client was the previous holder.
    SameClient,
    /// The given client finished its work and released the lock.
    Released(ClientId),
    /// The previous holder released the lock without using it.
    ReleasedUnused,
    /// The lock-delay has elapsed.
    AfterLockDelay,
    /// The previous holder lost the lock.
    Lost {
        /// Whether the previous holder continues as if it still held the lock.
        holder_continues: bool,
        /// Whether the lease expired on its own, without a service fault.
        lease_expired: bool,
    },
}

/// The details of how a client stopped holding the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TenureEnd {
    /// Why the tenure ended.
    pub reason: LockEndReason,
    /// The number of servers that still store the client's lock key, for a multi-server lock.
    pub server_count: usize,
    /// Whether the client still believes that it holds the lock.
    pub believes_held: bool,
    /// The circumstances in which the tenure ended, or `None` if the client never learned that it
    /// held the lock.
    pub kind: Option<TenureEndKind>,
}

/// The circumstances in which a client stopped holding the lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TenureEndKind {
    /// The tenure ended with no special circumstances, so [`TenureEnd::reason`] fully describes it.
    Ordinary,
    /// The holder released the lock before its write was acknowledged.
    ReleasedEarly,
    /// The lease is still valid, but another client's clock says that it has expired.
    ClockSkew,
    /// A service fault ended the lease early.
    ServiceFault,
    /// The lease expired.
    Expired {
        /// When the lease expired. The service may notice only later.
        at: Time,
        /// What the holder does at that time.
        activity: Activity,
        /// Whether the holder has aborted by the time that the service ends the lock.
        has_aborted: bool,
    },
}

/// A small offset that orders two otherwise simultaneous events.
const TIME_EPSILON: Duration = Duration::from_millis(1);

impl TenureAnnotation {
    /// Returns the client that a server event concerns, and the annotation for that client.
    pub(super) fn of(cursor: &TraceCursor, index: usize) -> Option<(ClientId, TenureAnnotation)> {
        let Event { at, kind, .. } = cursor.events()[index];
        let run = cursor.run;
        let servers = || {
            let same_changes = cursor
                .simultaneous_events(index)
                .filter(|other| is_same_key_change(other.kind, kind));
            same_changes.map(|event| event.actor).collect()
        };

        Some(match kind {
            EventKind::Queued { client, token } => (client, TenureAnnotation::Queued(token)),
            EventKind::Granted { client, token } => {
                let grant = Grant {
                    token,
                    kind: classify_grant(cursor, index, client),
                    server_count: key_count(cursor, index, client),
                    effect: grant_effect(run, index),
                };
                (client, TenureAnnotation::Granted(grant))
            }
            EventKind::LockInherited { client } => (client, TenureAnnotation::Inherited),
            EventKind::LockEnded { client, reason } => {
                let end = TenureEnd {
                    reason,
                    server_count: key_count(cursor, index, client),
                    believes_held: cursor.tracker.believes(client)
                        && cursor.is_about_latest_process(index, client),
                    kind: classify_end(run, index),
                };
                (client, TenureAnnotation::Ended(end))
            }
            EventKind::UnlockIneffective { client, wrong_connection } => {
                (client, TenureAnnotation::UnlockIneffective { wrong_connection })
            }
            EventKind::StaleLockRestored { client } => {
                (client, TenureAnnotation::StaleLockRestored)
            }
            EventKind::LockDelayBegan { until } => (
                run.tenures.iter().rfind(|tenure| tenure.span.to <= at)?.client,
                TenureAnnotation::LockDelayBegan { until },
            ),
            EventKind::WaiterRemoved { client, reason } => (
                client,
                TenureAnnotation::WaiterRemoved { has_left: reason == LockEndReason::Released },
            ),
            EventKind::NothingToRelease { client } => (client, TenureAnnotation::NothingToRelease),
            EventKind::RenewedByOther { client, by } => {
                let count =
                    cursor.events()[index..].iter().filter(|event| event.kind == kind).count();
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

/// Returns how many servers store a client's lock key once the event at `index`, and all other
/// events at the same time, have been applied.
fn key_count(cursor: &TraceCursor, index: usize, me: ClientId) -> usize {
    let owner = cursor.events()[index].process_of(me);
    cursor.simultaneous_events(index).fold(cursor.key_count(owner), |keys, event| {
        match event.kind {
            EventKind::KeySet { client, .. } if event.process_of(client) == owner => keys + 1,
            EventKind::KeyRemoved { client, .. } if event.process_of(client) == owner => {
                keys.saturating_sub(1)
            }
            _ => keys,
        }
    })
}

/// Returns the circumstances in which the event at `index` grants the lock to `client`.
fn classify_grant(cursor: &TraceCursor, index: usize, client: ClientId) -> GrantKind {
    let at = cursor.events()[index].at;
    if !cursor.is_about_latest_process(index, client) {
        GrantKind::Requested
    } else if cursor.is_grant_unnoticed(index, client) {
        GrantKind::Unnoticed
    } else if cursor.client_state(client).attempt.acquired {
        GrantKind::RecreatedByRenewal
    } else if cursor.run.attempt_at(client, at).skipped_at.is_some() {
        GrantKind::Unwanted
    } else {
        GrantKind::Requested
    }
}

fn grant_effect(run: &Run, event: usize) -> Option<GrantEffect> {
    let index = run.tenures.iter().position(|tenure| tenure.event == event)?;
    let tenure = &run.tenures[index];
    let client = run.attempt_for_tenure(index);
    if let Some(message) = run.delayed_grant(client, index) {
        return Some(GrantEffect::ReplyDelayed(message.delay));
    }
    if run.is_reacquired_by_renewal(tenure) {
        return Some(GrantEffect::Reacquired);
    }
    if client.tenure != Some(index) {
        return None;
    }

    let at = client.acquired_at?;
    let period = client.period;
    let previous = index.checked_sub(1);
    let started_earlier = |attempt: &ClientAttempt| {
        attempt.period == period && attempt.acquired_at.is_some_and(|acquired| acquired < at)
    };
    Some(GrantEffect::WorkStarted {
        at,
        period,
        is_duplicate_job: period.is_some() && run.attempts().any(started_earlier),
        is_token_reused: previous
            .is_some_and(|previous| run.tenures[previous].token >= tenure.token),
        handover: previous
            .map_or(Handover::FirstGrant, |previous| classify_handover(run, previous, tenure)),
    })
}

fn classify_handover(run: &Run, previous_index: usize, tenure: &Tenure) -> Handover {
    let previous = &run.tenures[previous_index];
    let previous_holder = run.attempt_for_tenure(previous_index);
    let from = tenure.span.from;
    let mut waits = run.waits(tenure.client, Interval { from: previous.span.to, to: from });

    match previous.end_reason {
        _ if previous.client == tenure.client => Handover::SameClient,
        Some(LockEndReason::Released) if previous_holder.tenure != Some(previous_index) => {
            Handover::ReleasedUnused
        }
        Some(LockEndReason::Released) => Handover::Released(previous.client),
        _ if waits.any(|(blocker, _)| blocker == Blocker::LockDelay) => Handover::AfterLockDelay,
        reason => Handover::Lost {
            holder_continues: previous_holder.continues_without_lock()
                && previous_holder.hold_ended_at > from,
            lease_expired: reason == Some(LockEndReason::Expired) && !run.is_displaced(previous),
        },
    }
}

fn classify_end(run: &Run, event: usize) -> Option<TenureEndKind> {
    let index =
        run.tenures.iter().position(|tenure| tenure.end.is_some_and(|end| end.event == event))?;
    let tenure = &run.tenures[index];
    let generation = run.trace.events[event].generation;
    let client = run
        .attempts()
        .find(|attempt| attempt.tenure == Some(index) && attempt.generation == generation)?;

    let is_unacknowledged = client.write_sent_at.is_some() && client.write_reply_at.is_none();
    Some(match tenure.end_reason? {
        LockEndReason::Released
            if is_unacknowledged && client.write_sent_at == client.released_at =>
        {
            TenureEndKind::ReleasedEarly
        }
        LockEndReason::Expired if run.expired_by_clock_skew(tenure) => TenureEndKind::ClockSkew,
        LockEndReason::Expired if run.is_displaced(tenure) => TenureEndKind::ServiceFault,
        LockEndReason::Expired => classify_expiry(client, tenure),
        _ => TenureEndKind::Ordinary,
    })
}

fn classify_expiry(client: &ClientAttempt, tenure: &Tenure) -> TenureEndKind {
    let noticed = tenure.span.to;
    let has_aborted = client.aborted.is_some_and(|(at, _)| at <= noticed);
    let at =
        if has_aborted { noticed } else { tenure.lease_expired_at }.min(noticed - TIME_EPSILON);
    let activity = tenure.end.map_or(Activity::Idle, |end| end.holder_activity);
    TenureEndKind::Expired { at, activity, has_aborted }
}
