//! Describes lock events from the client's point of view.

use locksim_analysis::annotation::{
    AcquireFailure, ExpiryAwareness, GrantState, LockAnnotation, RenewalSeries,
};
use locksim_model::protocol::Protocol;
use locksim_model::{ClientId, RenewalPolicy, StorageCheckKind, Time};
use locksim_params::library::Renewer;

use super::{Narrator, repeat_count_suffix, token_suffix};
use crate::text::library::renewer_name;
use crate::text::names::format_instant;
use crate::text::precision::format_exact;

impl Narrator<'_> {
    pub(super) fn log_lock(&self, me: ClientId, annotation: LockAnnotation) -> String {
        let service = self.service_text.name;
        let profile = self.setup.profile();
        match annotation {
            LockAnnotation::Requested => match self.setup.servers() {
                1 => format!("Client {me} requests the lock from {service}."),
                servers => format!("Client {me} requests the lock from all {servers} servers."),
            },
            LockAnnotation::AcquireFailed { reason, count } => {
                self.log_acquire_failure(me, reason) + &repeat_count_suffix(count)
            }
            LockAnnotation::Acquired { grant, .. } if !profile.has_lease() => {
                let origin =
                    if grant == GrantState::FromOldPrimary { " from the old primary" } else { "" };
                let is_scoped = self.setup.check.kind() == StorageCheckKind::Transaction;
                let scope = if is_scoped { "transaction" } else { "connection" };
                format!("Client {me} acquires the lock{origin} for the lifetime of its {scope}.")
            }
            LockAnnotation::Acquired { token, value, until, grant, .. } => {
                let credential = match (token, value) {
                    (None, Some(value)) => format!(" with the random value {value}"),
                    _ => token_suffix(token),
                };
                let acquisition = match grant {
                    GrantState::Lost => {
                        format!("is told it holds the lock{credential}, but has already lost it")
                    }
                    GrantState::Held => format!("acquires the lock{credential}"),
                    GrantState::FromOldPrimary => {
                        format!("acquires the lock{credential} from the old primary")
                    }
                };
                let validity = match until {
                    Time::NEVER => "The lock never expires".into(),
                    _ if until > self.at => {
                        format!(
                            "By its own clock, the lease is valid until {}",
                            format_instant(until)
                        )
                    }
                    _ => "By its own clock, the lease has already expired".into(),
                };
                format!("Client {me} {acquisition}. {validity}.")
            }
            LockAnnotation::AcquiredInClientView { token } => {
                format!("Client {me} is told it holds the lock{}.", token_suffix(token))
            }
            LockAnnotation::Renewed(renewed) => self.log_renewal(me, renewed),
            LockAnnotation::LocalLeaseExpired { awareness, is_only_local } => {
                let caveat = match awareness {
                    ExpiryAwareness::Expected => String::new(),
                    ExpiryAwareness::Paused => format!(", but {me} is paused and cannot notice"),
                    ExpiryAwareness::Retrying => {
                        ", which its library checks only between its tries to renew".into()
                    }
                    ExpiryAwareness::Unaware => format!(", but {me} does not check the time"),
                };
                let clock = if is_only_local { " by its own clock" } else { "" };
                format!("{me}’s lease expires{clock}{caveat}.")
            }
            LockAnnotation::WatchFailed { handled } => log_failed_watch(me, handled),
            LockAnnotation::LossDetected { handled, assumed } => {
                self.log_lock_loss(me, handled, assumed)
            }
            LockAnnotation::SessionSuspended { count } => {
                let fallback = || format!("Client {me} has lost contact with {service}.");
                self.service_text.describe_in_doubt.map_or_else(fallback, |describe| describe(me))
                    + &repeat_count_suffix(count)
            }
            LockAnnotation::SessionResumed => format!("Client {me} reconnects to {service}."),
            LockAnnotation::LeaseChecked { .. } if !profile.has_lease() => format!(
                "Client {me} checks its lock just before writing, and sees no sign that it is lost."
            ),
            LockAnnotation::LeaseChecked { is_clock_correct, .. } => {
                let subject = if is_clock_correct { "It" } else { "By its own clock, the lease" };
                format!(
                    "Client {me} checks its lease just before writing. {subject} is still valid."
                )
            }
            LockAnnotation::ReleaseDeferred { until } if profile.enforces_min_hold() => {
                format!(
                    "Client {me} sets its lock to expire at {}, when the minimum hold ends.",
                    format_instant(until)
                )
            }
            LockAnnotation::ReleaseDeferred { until } => {
                format!(
                    "Client {me} defers its release until {}, when the minimum hold ends.",
                    format_instant(until)
                )
            }
            LockAnnotation::ReleasedEarly => {
                format!("Client {me} releases the lock before its write is confirmed.")
            }
            LockAnnotation::PollingSkipped { until } => format!(
                "Client {me} keeps retrying without success. The simulator skips these retries until {}.",
                format_instant(until)
            ),
        }
    }

    fn log_acquire_failure(&self, me: ClientId, reason: AcquireFailure) -> String {
        let service = self.service_text.name;
        let servers = self.setup.servers();
        match reason {
            AcquireFailure::NoReply if servers > 1 => {
                format!("Client {me} gets no reply from any server.")
            }
            AcquireFailure::NoReply => format!("Client {me} gets no reply from {service}."),
            AcquireFailure::HeldByOther if self.setup.profile().is_once_per_period() => {
                format!(
                    "{me}’s request is denied because the lock is held or the job has already run."
                )
            }
            AcquireFailure::HeldByOther => {
                format!("{me}’s request is denied because the lock is already held.")
            }
            AcquireFailure::HeldBySelf => format!(
                "{me}’s request is denied because {me} already holds the lock. {service} granted it \
                 earlier, but {me} never learned of it."
            ),
            AcquireFailure::HeldByPredecessor => format!(
                "{me}’s request is denied because its previous process still holds the lock."
            ),
            AcquireFailure::TooLate => format!(
                "Client {me} was granted the lock, but learns of it only after the lease has expired, \
                 so {me} does not use it."
            ),
            AcquireFailure::VaryingVotes => format!(
                "Client {me} does not lock a majority of the {servers} servers, so it releases any keys it set."
            ),
            AcquireFailure::NoQuorum { grants, replies } => {
                let tally = if replies < servers {
                    format!(
                        "Only {replies} of {servers} servers reply, and {me} locks {grants} of them"
                    )
                } else {
                    format!("Client {me} locks {grants} of {servers} servers")
                };
                format!("{tally}. That is not a majority, so {me} releases any keys it set.")
            }
        }
    }

    fn log_renewal(&self, me: ClientId, renewed: RenewalSeries) -> String {
        let until = format_instant(renewed.until);
        let last = format_instant(renewed.last_deadline);
        let lease = format_exact(self.setup.granted_lease());
        let expiry = format!("By its own clock, the lease is now valid until {until}.");
        let gaps = if renewed.has_gaps { ", but not always in time" } else { "" };
        let later = match renewed.later_renewals {
            0 => String::new(),
            1 => format!(" One more renewal extends it to {last}{gaps}."),
            count => format!(" Another {count} renewals extend it to {last}{gaps}."),
        };

        if renewed.until <= self.at {
            format!(
                "Client {me} receives a stale reply: its lease was renewed until {until}, which has \
                 already passed."
            )
        } else if renewed.is_lost {
            format!(
                "Client {me} is told its lease was renewed until {until}, but it has already lost \
                 the lock."
            )
        } else if self.setup.clients[me].renewal == RenewalPolicy::Never {
            // A client that never renews its lock still keeps its session alive while it waits.
            format!("Client {me} renews its {lease} lease, as it did while waiting. {expiry}")
        } else {
            format!("Client {me} renews its {lease} lease. {expiry}{later}")
        }
    }

    fn log_lock_loss(&self, me: ClientId, handled: bool, assumed: bool) -> String {
        let ignored = unhandled_loss(me, handled);
        let has_only_lease = matches!(self.setup.profile().protocol, Protocol::Keys(_))
            && self.setup.renewal_deadline().is_none();
        if assumed && has_only_lease {
            format!(
                "No renewal has succeeded for a whole lease, so {me}’s lock counts as lost.{ignored}"
            )
        } else if assumed {
            format!(
                "{me}’s {} times out and assumes the lock is lost.{ignored}",
                renewer_name(self.params)
            )
        } else if !handled && self.params.renewer() == Renewer::Application {
            format!("{me}’s renewal is denied because the lock is lost.{ignored}")
        } else if !handled {
            format!("{me}’s {} learns that the lock is lost.{ignored}", renewer_name(self.params))
        } else if self.setup.profile().is_timed_by_waiters() {
            format!("{me}’s library does not report the lost lock until its deadline passes.")
        } else {
            format!("Client {me} learns that it has lost the lock.")
        }
    }
}

pub(super) fn caption_lock(me: ClientId, annotation: LockAnnotation) -> Option<String> {
    Some(match annotation {
        LockAnnotation::Acquired { is_delayed: true, grant: GrantState::Held, .. } => {
            format!("Client {me} finally learns that it holds the lock.")
        }
        LockAnnotation::Acquired { is_delayed: true, .. } => {
            format!("Client {me} is told it holds the lock, but has already lost it.")
        }
        LockAnnotation::Renewed(RenewalSeries {
            is_first: true,
            is_lost: false,
            later_renewals,
            ..
        }) => {
            format!(
                "Client {me} renews its lease{}.",
                if later_renewals > 0 { " repeatedly" } else { "" }
            )
        }
        LockAnnotation::LeaseChecked { is_clock_correct: false, .. } => {
            format!("Client {me} checks its lease. It looks valid because {me}’s clock is wrong.")
        }
        LockAnnotation::LeaseChecked { is_lost_before_write: true, .. } => {
            format!("Client {me} checks its lease, which is still valid.")
        }
        LockAnnotation::ReleaseDeferred { .. } => {
            format!("Client {me} is done but does not release the lock yet.")
        }
        _ => return None,
    })
}

fn log_failed_watch(me: ClientId, handled: bool) -> String {
    let ignored = unhandled_loss(me, handled);
    format!("{me}’s watch of the lock fails, so its library reports the lock as lost.{ignored}")
}

/// Returns the sentence, with a leading space, that says that a client ignores the report of a lost lock.
fn unhandled_loss(me: ClientId, handled: bool) -> String {
    if handled { String::new() } else { format!(" Client {me} does not check for this.") }
}
