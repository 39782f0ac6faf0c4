//! What a client knows of its lock.

use locksim_model::{AbortPolicy, ClientId, Event, EventKind, LockValue, Time, Token};

use super::cursor::{AcquireFailure, TraceCursor};

/// A client asks for the lock, or learns something about it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockAnnotation {
    /// It asks for the first time in this attempt.
    Requested,
    /// A try comes to nothing.
    AcquireFailed {
        /// The reason for this refusal.
        reason: AcquireFailure,
        /// How many of its tries fail for that reason, in the whole run.
        count: usize,
    },
    /// It hears that it has the lock.
    Acquired {
        /// The token that came with the lock.
        token: Option<Token>,
        /// The random value under which it holds the lock, if the service has such values.
        value: Option<LockValue>,
        /// Until when it may rely on the lock, by its own clock.
        until: Time,
        /// Whether the service has taken the lock back already.
        is_lost: bool,
        /// Whether this news was held up or lost at first.
        is_delayed: bool,
    },
    /// Its program hears that it has the lock. Behind the veil, the lease is left to its library.
    AcquiredInClientView {
        /// The token that came with the lock.
        token: Option<Token>,
    },
    /// It hears that its lease is renewed.
    Renewed(RenewalSeries),
    /// Its lease is over, by its own clock.
    LocalLeaseExpired(ExpiryAwareness),
    /// Its library learns that the lock is lost.
    LossDetected {
        /// Whether the client asks its library about that.
        handled: bool,
        /// Whether the library concludes that from a timeout.
        assumed: bool,
    },
    /// Its library has lost touch with the service.
    SessionSuspended {
        /// How often that happens from here on, including this time.
        count: usize,
    },
    /// Its library is in touch again.
    SessionResumed,
    /// It looks at its lease before it writes, and finds it good.
    LeaseChecked {
        /// Whether that is true. It is not if the client's clock is wrong.
        is_clock_correct: bool,
        /// Whether it will have lost the lock when it writes.
        is_lost_before_write: bool,
    },
    /// It is done, and keeps the lock for its minimum hold.
    ReleaseDeferred {
        /// The end of the hold.
        until: Time,
    },
    /// It releases the lock before its write is confirmed.
    ReleasedEarly,
    /// It goes on asking in vain, and the model skips these tries.
    PollingSkipped {
        /// When its tries are simulated again.
        until: Time,
    },
}

/// A renewal, and those that follow it in the same attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RenewalSeries {
    /// The new end of the lease, by the client's clock.
    pub until: Time,
    /// Whether the service has taken the lock back already.
    pub is_lost: bool,
    /// Whether it is the first that adds much to a lease. etcd also renews right after the grant.
    pub is_first: bool,
    /// How many renewals follow.
    pub later_renewals: usize,
    /// The end of the lease after the last of them.
    pub last_deadline: Time,
    /// Whether the lease runs out between two of them.
    pub has_gaps: bool,
}

/// Whether a client can know that its lease is over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExpiryAwareness {
    /// It watches the clock, is in doubt anyway, or is dead.
    Expected,
    /// It is frozen.
    Paused,
    /// It does not look at the clock.
    Unaware,
}

impl LockAnnotation {
    pub(super) fn of(history: &TraceCursor, index: usize, me: ClientId) -> Option<LockAnnotation> {
        let Event { at, kind, .. } = history.events()[index];
        let (run, judge, setup) = (history.run, &history.tracker, history.setup());
        let client = || run.attempt_at(me, at);
        Some(match kind {
            EventKind::LockRequested => LockAnnotation::Requested,
            EventKind::AcquireFailed { .. } => {
                let refusals = history.failures_starting_at(index)?;
                LockAnnotation::AcquireFailed { reason: refusals.reason, count: refusals.count }
            }
            EventKind::Acquired { token, value, until } => LockAnnotation::Acquired {
                token,
                value: value.filter(|_| setup.profile().has_lock_values),
                until,
                is_lost: !judge.holds(me),
                is_delayed: client()
                    .tenure
                    .is_some_and(|it| run.delayed_grant(client(), it).is_some()),
            },
            EventKind::Renewed { until } => {
                LockAnnotation::Renewed(renewal_series(history, index, me, until))
            }
            EventKind::LocalLeaseExpired => {
                let known = history.client_state(me);
                LockAnnotation::LocalLeaseExpired(match setup.abort_policy(me) {
                    _ if known.dead || known.in_doubt => ExpiryAwareness::Expected,
                    _ if known.paused => ExpiryAwareness::Paused,
                    AbortPolicy::OnLocalExpiry => ExpiryAwareness::Expected,
                    _ => ExpiryAwareness::Unaware,
                })
            }
            EventKind::LossDetected { handled, assumed } => {
                LockAnnotation::LossDetected { handled, assumed }
            }
            EventKind::SessionSuspended => LockAnnotation::SessionSuspended {
                count: 1 + history.count_after(
                    index,
                    me,
                    |it| *it == EventKind::SessionSuspended,
                    usize::MAX,
                ),
            },
            EventKind::SessionResumed => LockAnnotation::SessionResumed,
            EventKind::LeaseChecked { valid: true } => LockAnnotation::LeaseChecked {
                is_clock_correct: judge.has_local_lease(me),
                is_lost_before_write: client()
                    .lock_lost_at
                    .zip(client().write_sent_at)
                    .is_some_and(|(lost, sent)| sent > lost),
            },
            EventKind::ReleaseDeferred { until } => LockAnnotation::ReleaseDeferred { until },
            EventKind::Releasing
                if setup.workload.releases_early()
                    && matches!(
                        history.events()[..index].last()?.kind,
                        EventKind::WriteSent { .. }
                    ) =>
            {
                LockAnnotation::ReleasedEarly
            }
            EventKind::PollingSkipped { until } => LockAnnotation::PollingSkipped { until },
            _ => return None,
        })
    }
}

fn renewal_series(history: &TraceCursor, index: usize, me: ClientId, until: Time) -> RenewalSeries {
    let at = history.events()[index].at;
    let is_first = history.run.attempt_at(me, at).renewals.first() == Some(&at);
    let is_lost = !history.tracker.holds(me);
    let mut renewed = RenewalSeries {
        until,
        is_lost,
        is_first,
        later_renewals: 0,
        last_deadline: until,
        has_gaps: false,
    };
    let mut has_lapsed = false;
    let own = history.events()[index + 1..].iter().filter(|event| event.client() == Some(me));
    for event in own.take_while(|event| !event.kind.begins_attempt()) {
        match event.kind {
            EventKind::Renewed { until } => {
                renewed.later_renewals += 1;
                renewed.last_deadline = until;
                renewed.has_gaps |= has_lapsed;
            }
            EventKind::LocalLeaseExpired => has_lapsed = true,
            _ => {}
        }
    }
    renewed
}
