//! Sentences about what a client knows of its lock.

use locksim_analysis::annotation::{
    AcquireFailure, ExpiryAwareness, LockAnnotation, RenewalSeries,
};
use locksim_model::{ClientId, RenewalPolicy, StorageCheckKind, Time};

use super::{Narrator, repeat_count_suffix, token_suffix};
use crate::text::names::{format_exact, format_instant};

impl Narrator<'_> {
    pub(super) fn log_lock(&self, me: ClientId, moment: LockAnnotation) -> String {
        let (service, profile) = (self.service_text.name, self.setup.profile());
        match moment {
            LockAnnotation::Requested => match self.setup.servers() {
                1 => format!("{me} asks {service} for the lock."),
                servers => format!("{me} asks all {servers} servers for the lock."),
            },
            LockAnnotation::AcquireFailed { reason, count } => {
                self.log_acquire_failure(me, reason) + &repeat_count_suffix(count)
            }
            LockAnnotation::Acquired { .. } if !profile.has_lease() => {
                let is_scoped = self.setup.check.kind() == StorageCheckKind::Transaction;
                let scope = if is_scoped { "transaction" } else { "connection" };
                format!("{me} hears that it has the lock, for as long as its {scope} lives.")
            }
            LockAnnotation::Acquired { token, value, until, is_lost, .. } => {
                let with = match (token, value) {
                    (None, Some(value)) => format!(", under the random value {value}"),
                    _ => token_suffix(token),
                };
                let but = if is_lost { ", but the lock is gone already" } else { "" };
                let until = match until {
                    Time::NEVER => "the lock never expires".into(),
                    _ if until > self.at => {
                        format!("it can count on it until {}", format_instant(until))
                    }
                    _ => "its lease is over already".into(),
                };
                format!("{me} hears that it has the lock{with}{but}. By its own clock, {until}.")
            }
            LockAnnotation::AcquiredInClientView { token } => {
                format!("{me} hears that it has the lock{}.", token_suffix(token))
            }
            LockAnnotation::Renewed(renewed) => self.log_renewal(me, renewed),
            LockAnnotation::LocalLeaseExpired(awareness) => {
                let but = match awareness {
                    ExpiryAwareness::Expected => String::new(),
                    ExpiryAwareness::Paused => format!(" {me} is frozen and cannot notice."),
                    ExpiryAwareness::Unaware => format!(" {me} does not look at the clock."),
                };
                format!("{me}’s lease is over.{but}")
            }
            LockAnnotation::LossDetected { handled, assumed } => {
                self.log_lock_loss(me, handled, assumed)
            }
            LockAnnotation::SessionSuspended { count } => {
                let usual = || format!("{me} has lost touch with {service}.");
                self.service_text.describe_in_doubt.map_or_else(usual, |in_doubt| in_doubt(me))
                    + &repeat_count_suffix(count)
            }
            LockAnnotation::SessionResumed => format!("{me} is in touch with {service} again."),
            LockAnnotation::LeaseChecked { is_clock_correct, .. } => {
                let it = if is_clock_correct { "It" } else { "By its own clock it" };
                format!("{me} looks at its lease just before it writes. {it} is still good.")
            }
            LockAnnotation::ReleaseDeferred { until } if profile.enforces_min_hold() => {
                format!(
                    "{me} sets its lock to end at {}, for its minimum hold.",
                    format_instant(until)
                )
            }
            LockAnnotation::ReleaseDeferred { until } => {
                format!(
                    "{me} puts off its release until {}, for its minimum hold.",
                    format_instant(until)
                )
            }
            LockAnnotation::ReleasedEarly => {
                format!("{me} gives the lock back before its write is confirmed.")
            }
            LockAnnotation::PollingSkipped { until } => format!(
                "{me} goes on asking in vain. Its tries until {} are not counted.",
                format_instant(until)
            ),
        }
    }

    fn log_acquire_failure(&self, me: ClientId, why: AcquireFailure) -> String {
        let (service, servers) = (self.service_text.name, self.setup.servers());
        match why {
            AcquireFailure::NoReply if servers > 1 => {
                format!("{me} hears nothing from any server.")
            }
            AcquireFailure::NoReply => format!("{me} hears nothing from {service}."),
            AcquireFailure::HeldByOther => format!("{me} does not get the lock: it is taken."),
            AcquireFailure::HeldBySelf => format!(
                "{me} does not get the lock: it has it already. {service} gave it the lock before, \
                 but the answer was lost."
            ),
            AcquireFailure::TooLate => format!(
                "{me} had got the lock when it asked, but hears of it only after its lease. {me} \
                 gives it back."
            ),
            AcquireFailure::NoQuorum { grants, replies } => {
                let gets = match replies < servers {
                    true => format!(
                        "{replies} of {servers} servers answer {me}, and it gets {grants} of them"
                    ),
                    false => format!("{me} gets {grants} of {servers} servers"),
                };
                format!("{gets}. That is no majority, so {me} gives them back.")
            }
        }
    }

    fn log_renewal(&self, me: ClientId, renewed: RenewalSeries) -> String {
        let (until, last) = (format_instant(renewed.until), format_instant(renewed.last_deadline));
        let lease = format_exact(self.setup.granted_lease());
        let ends = format!("It now ends at {until}, by {me}’s clock.");
        let gaps = if renewed.has_gaps { ", but not always in time" } else { "" };
        let again = match renewed.later_renewals {
            0 => String::new(),
            1 => format!(" {me} renews it once more, until {last}{gaps}."),
            more => format!(" {me} renews it {more} times more, until {last}{gaps}."),
        };
        if renewed.until <= self.at {
            format!(
                "{me} reads an old answer: its lease was renewed until {until}. That is over by now."
            )
        } else if renewed.is_lost {
            format!("{me} hears that its lease is renewed until {until}. But its lock is gone.")
        } else if self.setup.clients[me].renewal == RenewalPolicy::Never {
            // A client that never renews its lock still keeps its session alive while it waits.
            format!("{me} renews its lease of {lease}, as it did while it waited. {ends}")
        } else {
            format!("{me}’s lease of {lease} is renewed. {ends}{again}")
        }
    }

    fn log_lock_loss(&self, me: ClientId, heeded: bool, assumed: bool) -> String {
        let but = if heeded {
            String::new()
        } else {
            format!(" {me} does not check for that, and goes on.")
        };
        if assumed {
            format!(
                "{me}’s library has heard nothing for too long, and assumes that the lock is lost.{but}"
            )
        } else if !heeded {
            format!("{me}’s library hears that the lock is lost.{but}")
        } else if self.setup.profile().is_timed_by_waiters() {
            format!("{me}’s library reports the lost lock only now, at its deadline.")
        } else {
            format!("{me} hears that it has lost the lock.")
        }
    }
}

pub(super) fn caption_lock(me: ClientId, moment: LockAnnotation) -> Option<String> {
    Some(match moment {
        LockAnnotation::Acquired { is_delayed: true, is_lost: false, .. } => {
            format!("Only now does {me} hear that it has the lock.")
        }
        LockAnnotation::Acquired { is_delayed: true, .. } => {
            format!("{me} hears that it has the lock. That is over by now.")
        }
        LockAnnotation::Renewed(RenewalSeries {
            is_first: true,
            is_lost: false,
            later_renewals,
            ..
        }) => {
            format!(
                "{me} renews its lease{}.",
                if later_renewals > 0 { " again and again" } else { "" }
            )
        }
        LockAnnotation::LeaseChecked { is_clock_correct: false, .. } => {
            format!("{me} looks at its lease: still good, by a clock that is wrong.")
        }
        LockAnnotation::LeaseChecked { is_lost_before_write: true, .. } => {
            format!("{me} looks at its lease: still good.")
        }
        LockAnnotation::ReleaseDeferred { .. } => {
            format!("{me} is done, but does not release yet.")
        }
        _ => return None,
    })
}
