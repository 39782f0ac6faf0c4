//! Annotations for what a client knows about its lock.

use locksim_model::event::{LockValue, Token};
use locksim_model::fact::AbandonReason;
use locksim_model::{AbortPolicy, ClientId, Event, EventKind, Time};

use super::cursor::{AcquireFailure, TraceCursor, ends_interruption};
use crate::run::ServiceFaultKind;

/// An event in which a client requests the lock or learns about its state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockAnnotation {
    /// The client requests the lock for the first time in this attempt.
    Requested,
    /// The client fails to acquire the lock.
    AcquireFailed {
        /// Why the request failed.
        reason: AcquireFailure,
        /// The number of the client's requests that fail for this reason in the whole run.
        count: usize,
    },
    /// The client learns that it has acquired the lock.
    Acquired {
        /// The fencing token issued with the lock.
        token: Option<Token>,
        /// The random value that identifies the holder, if the service uses one.
        value: Option<LockValue>,
        /// The client's local lease deadline.
        until: Time,
        /// What the grant is worth when it arrives.
        grant: GrantState,
        /// Whether the message that granted the lock was delayed or lost.
        is_delayed: bool,
    },
    /// The application code learns that it has acquired the lock. The client view omits the lease
    /// because the library manages it.
    AcquiredInClientView {
        /// The fencing token issued with the lock.
        token: Option<Token>,
    },
    /// The client learns that its lease was renewed.
    Renewed(RenewalSeries),
    /// The client's local lease deadline passes.
    LocalLeaseExpired {
        /// Whether the client can tell.
        awareness: ExpiryAwareness,
        /// Whether only the client's clock says so. That clock is correct, but the service keeps the
        /// lock for as long as the client goes on using it, or has restarted its lease.
        is_only_local: bool,
    },
    /// The client's library detects that the lock is lost.
    LossDetected {
        /// Whether the application code checks for lock loss.
        handled: bool,
        /// Whether the library infers the loss from a timeout.
        assumed: bool,
    },
    /// The client's library reports the lock as lost, because its watch of the lock has failed.
    WatchFailed {
        /// Whether the application code checks for lock loss.
        handled: bool,
    },
    /// The client's library loses contact with the service.
    SessionSuspended {
        /// The number of times that the session is suspended in the rest of the run, including this
        /// time.
        count: usize,
    },
    /// The client's library regains contact with the service.
    SessionResumed,
    /// The client checks its lease before writing and finds it valid.
    LeaseChecked {
        /// Whether the lease really is valid. It may not be if the client's clock is wrong.
        is_clock_correct: bool,
        /// Whether the client loses the lock before it sends the write.
        is_lost_before_write: bool,
    },
    /// The client has finished but keeps the lock until the minimum hold time has passed.
    ReleaseDeferred {
        /// When the minimum hold time ends.
        until: Time,
    },
    /// The client releases the lock before its write is acknowledged.
    ReleasedEarly,
    /// The client keeps polling without success, and the simulation skips those requests.
    PollingSkipped {
        /// When the simulation stops skipping requests.
        until: Time,
    },
}

/// The service's view of a lock that a client has just been told it holds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GrantState {
    /// The client holds the lock.
    Held,
    /// The lock has already ended.
    Lost,
    /// Only a primary that has been replaced knows of the lock.
    FromOldPrimary,
}

/// A summary of one lease renewal and all later renewals in the same attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RenewalSeries {
    /// The new local lease deadline.
    pub until: Time,
    /// Whether the client has already lost the lock, according to the service.
    pub is_lost: bool,
    /// Whether this is the first periodic renewal. etcd's renewal right after the grant does not
    /// count.
    pub is_first: bool,
    /// The number of later renewals.
    pub later_renewals: usize,
    /// The local lease deadline after the last renewal.
    pub last_deadline: Time,
    /// Whether the local lease expires between two renewals.
    pub has_gaps: bool,
}

/// Whether a client can tell that its lease has expired.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExpiryAwareness {
    /// The expiry does not surprise the client: it monitors its lease deadline, knows that its
    /// session is suspended, or is no longer running.
    Expected,
    /// The client is paused.
    Paused,
    /// The client's library checks the deadline only between its tries to renew.
    Retrying,
    /// The client does not monitor its lease deadline, so it misses the expiry.
    Unaware,
}

impl LockAnnotation {
    pub(super) fn of(cursor: &TraceCursor, index: usize, me: ClientId) -> Option<LockAnnotation> {
        let Event { at, kind, .. } = cursor.events()[index];
        let run = cursor.run;
        let tracker = &cursor.tracker;
        let setup = cursor.setup();
        let client = || run.attempt_at(me, at);

        Some(match kind {
            EventKind::LockRequested => LockAnnotation::Requested,
            EventKind::AcquireFailed { .. } => {
                let failures = cursor.failures_starting_at(index)?;
                LockAnnotation::AcquireFailed { reason: failures.reason, count: failures.count }
            }
            EventKind::Acquired { token, value, until } => LockAnnotation::Acquired {
                token,
                value: if setup.profile().has_lock_values { value } else { None },
                until,
                grant: if tracker.holds(me) {
                    GrantState::Held
                } else if run.holds_on_old_primary(client(), at) {
                    GrantState::FromOldPrimary
                } else {
                    GrantState::Lost
                },
                is_delayed: client()
                    .tenure
                    .is_some_and(|tenure| run.delayed_grant(client(), tenure).is_some()),
            },
            EventKind::Renewed { until } => {
                LockAnnotation::Renewed(renewal_series(cursor, index, me, until))
            }
            EventKind::LocalLeaseExpired => {
                let state = cursor.client_state(me);
                let awareness = match setup.abort_policy(me) {
                    _ if state.dead || state.attempt.in_doubt => ExpiryAwareness::Expected,
                    _ if state.paused => ExpiryAwareness::Paused,
                    AbortPolicy::OnLocalExpiry => ExpiryAwareness::Expected,
                    _ if setup.checks_expiry_at_renewal() => ExpiryAwareness::Retrying,
                    _ => ExpiryAwareness::Unaware,
                };
                let is_kept = tracker.holds(me)
                    && client().lock_lost_at.is_none()
                    && at < client().hold_ended_at;
                // A new leader of the service can give the lease a fresh start.
                let is_restarted = tracker.holds(me)
                    && !setup.profile().is_timed_by_waiters()
                    && run.service_faults.iter().any(|fault| {
                        fault.kind == ServiceFaultKind::Leaderless
                            && fault.span.from <= at
                            && at.since(fault.span.to.min(at)) < setup.granted_lease()
                    });
                let is_clock_wrong =
                    state.clock_changed && setup.profile().client_clock.follows(setup.slew);
                LockAnnotation::LocalLeaseExpired {
                    awareness,
                    is_only_local: (is_kept || is_restarted) && !is_clock_wrong,
                }
            }
            EventKind::LossDetected { handled, .. }
                if run.abandoned_renewal(client()) == Some(AbandonReason::Errors) =>
            {
                LockAnnotation::WatchFailed { handled }
            }
            EventKind::LossDetected { handled, assumed } => {
                LockAnnotation::LossDetected { handled, assumed }
            }
            EventKind::SessionSuspended => LockAnnotation::SessionSuspended {
                count: 1 + cursor.count_after(
                    index,
                    me,
                    |later| *later == EventKind::SessionSuspended,
                    usize::MAX,
                ),
            },
            EventKind::SessionResumed => LockAnnotation::SessionResumed,
            EventKind::LeaseChecked { valid: true } => LockAnnotation::LeaseChecked {
                is_clock_correct: tracker.has_local_lease(me),
                is_lost_before_write: client()
                    .lock_lost_at
                    .zip(client().write_sent_at)
                    .is_some_and(|(lost, sent)| sent > lost),
            },
            EventKind::ReleaseDeferred { until } => LockAnnotation::ReleaseDeferred { until },
            EventKind::Releasing
                if setup.workload.releases_early()
                    && matches!(
                        cursor.events()[..index].last()?.kind,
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

fn renewal_series(cursor: &TraceCursor, index: usize, me: ClientId, until: Time) -> RenewalSeries {
    let at = cursor.events()[index].at;
    let is_first = cursor.run.attempt_at(me, at).renewals.first() == Some(&at);
    let is_lost = !cursor.tracker.holds(me);
    let mut series = RenewalSeries {
        until,
        is_lost,
        is_first,
        later_renewals: 0,
        last_deadline: until,
        has_gaps: false,
    };
    let mut has_expired = false;
    let client_events = cursor.events()[index + 1..]
        .iter()
        .take_while(|event| !ends_interruption(event, me))
        .filter(|event| event.client() == Some(me));
    for event in client_events.take_while(|event| !event.kind.begins_attempt()) {
        match event.kind {
            EventKind::Renewed { until } => {
                series.later_renewals += 1;
                series.last_deadline = until;
                series.has_gaps |= has_expired;
            }
            EventKind::LocalLeaseExpired => has_expired = true,
            _ => {}
        }
    }
    series
}
