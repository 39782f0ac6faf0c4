//! Sentences about what a client knows of its lock.

use locksim_analysis::moment::{Awareness, LockMoment, Rebuff, Renewed};
use locksim_model::{ClientId, Policy, RenewalPolicy, Time};

use super::{Narrator, in_all, with_token};
use crate::text::names::{exact, instant};

impl Narrator<'_> {
    pub(super) fn log_lock(&self, me: ClientId, moment: LockMoment) -> String {
        let (service, profile) = (self.words.name, self.setup.profile());
        match moment {
            LockMoment::Asked => match self.setup.servers() {
                1 => format!("{me} asks {service} for the lock."),
                servers => format!("{me} asks all {servers} servers for the lock."),
            },
            LockMoment::Refused { why, times } => self.refusal(me, why) + &in_all(times),
            LockMoment::Acquired { .. } if !profile.has_lease() => {
                let is_scoped = self.setup.check.policy() == Policy::Transaction;
                let scope = if is_scoped { "transaction" } else { "connection" };
                format!("{me} hears that it has the lock, for as long as its {scope} lives.")
            }
            LockMoment::Acquired { token, value, until, is_gone, .. } => {
                let with = match (token, value) {
                    (None, Some(value)) => format!(", under the random value {value}"),
                    _ => with_token(token),
                };
                let but = if is_gone { ", but the lock is gone already" } else { "" };
                let until = match until {
                    Time::NEVER => "the lock never expires".into(),
                    _ if until > self.at => format!("it can count on it until {}", instant(until)),
                    _ => "its lease is over already".into(),
                };
                format!("{me} hears that it has the lock{with}{but}. By its own clock, {until}.")
            }
            LockMoment::Told { token } => {
                format!("{me} hears that it has the lock{}.", with_token(token))
            }
            LockMoment::Renewed(renewed) => self.renewal(me, renewed),
            LockMoment::LeaseOver(awareness) => {
                let but = match awareness {
                    Awareness::NoSurprise => String::new(),
                    Awareness::Frozen => format!(" {me} is frozen and cannot notice."),
                    Awareness::Unaware => format!(" {me} does not look at the clock."),
                };
                format!("{me}’s lease is over.{but}")
            }
            LockMoment::LearnedLoss { heeded, assumed } => self.loss(me, heeded, assumed),
            LockMoment::InDoubt { times } => {
                let usual = || format!("{me} has lost touch with {service}.");
                self.words.in_doubt.map_or_else(usual, |in_doubt| in_doubt(me)) + &in_all(times)
            }
            LockMoment::BackInTouch => format!("{me} is in touch with {service} again."),
            LockMoment::Checked { is_clock_right, .. } => {
                let it = if is_clock_right { "It" } else { "By its own clock it" };
                format!("{me} looks at its lease just before it writes. {it} is still good.")
            }
            LockMoment::Lingers { until } if profile.keeps_hold() => {
                format!("{me} sets its lock to end at {}, for its minimum hold.", instant(until))
            }
            LockMoment::Lingers { until } => {
                format!("{me} puts off its release until {}, for its minimum hold.", instant(until))
            }
            LockMoment::ReleasedEarly => {
                format!("{me} gives the lock back before its write is confirmed.")
            }
            LockMoment::KeepsAsking { until } => format!(
                "{me} goes on asking in vain. Its tries until {} are not counted.",
                instant(until)
            ),
        }
    }

    fn refusal(&self, me: ClientId, why: Rebuff) -> String {
        let (service, servers) = (self.words.name, self.setup.servers());
        match why {
            Rebuff::Unheard if servers > 1 => format!("{me} hears nothing from any server."),
            Rebuff::Unheard => format!("{me} hears nothing from {service}."),
            Rebuff::Taken => format!("{me} does not get the lock: it is taken."),
            Rebuff::OwnKey => format!(
                "{me} does not get the lock: it has it already. {service} gave it the lock before, \
                 but the answer was lost."
            ),
            Rebuff::TooLate => format!(
                "{me} had got the lock when it asked, but hears of it only after its lease. {me} \
                 gives it back."
            ),
            Rebuff::Minority { won, answered } => {
                let gets = match answered < servers {
                    true => format!(
                        "{answered} of {servers} servers answer {me}, and it gets {won} of them"
                    ),
                    false => format!("{me} gets {won} of {servers} servers"),
                };
                format!("{gets}. That is no majority, so {me} gives them back.")
            }
        }
    }

    fn renewal(&self, me: ClientId, renewed: Renewed) -> String {
        let (until, last) = (instant(renewed.until), instant(renewed.last));
        let lease = exact(self.setup.granted_lease());
        let ends = format!("It now ends at {until}, by {me}’s clock.");
        let gaps = if renewed.has_gaps { ", but not always in time" } else { "" };
        let again = match renewed.more {
            0 => String::new(),
            1 => format!(" {me} renews it once more, until {last}{gaps}."),
            more => format!(" {me} renews it {more} times more, until {last}{gaps}."),
        };
        if renewed.until <= self.at {
            format!(
                "{me} reads an old answer: its lease was renewed until {until}. That is over by now."
            )
        } else if renewed.is_gone {
            format!("{me} hears that its lease is renewed until {until}. But its lock is gone.")
        } else if self.setup.clients[me].renewal == RenewalPolicy::Never {
            // A client that never renews its lock still keeps its session alive while it waits.
            format!("{me} renews its lease of {lease}, as it did while it waited. {ends}")
        } else {
            format!("{me}’s lease of {lease} is renewed. {ends}{again}")
        }
    }

    fn loss(&self, me: ClientId, heeded: bool, assumed: bool) -> String {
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

pub(super) fn caption(me: ClientId, moment: LockMoment) -> Option<String> {
    Some(match moment {
        LockMoment::Acquired { is_overdue: true, is_gone: false, .. } => {
            format!("Only now does {me} hear that it has the lock.")
        }
        LockMoment::Acquired { is_overdue: true, .. } => {
            format!("{me} hears that it has the lock. That is over by now.")
        }
        LockMoment::Renewed(Renewed { is_first: true, is_gone: false, more, .. }) => {
            format!("{me} renews its lease{}.", if more > 0 { " again and again" } else { "" })
        }
        LockMoment::Checked { is_clock_right: false, .. } => {
            format!("{me} looks at its lease: still good, by a clock that is wrong.")
        }
        LockMoment::Checked { is_lost_before_write: true, .. } => {
            format!("{me} looks at its lease: still good.")
        }
        LockMoment::Lingers { .. } => format!("{me} is done, but does not release yet."),
        _ => return None,
    })
}
