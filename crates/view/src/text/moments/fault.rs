//! Sentences about what happens to a client.

use locksim_analysis::moment::{FaultMoment, Freeze, Reach, Waking};
use locksim_analysis::run::DelayedMessage;
use locksim_model::{ClientId, Direction, Duration, LeaseClock, Ppm, Route, ServerId, Time};
use locksim_params::Keyword;

use super::Narrator;
use crate::text::faults::message_name;
use crate::text::names::{capital, exact, grouped, list, server_name};
use crate::text::phrases::{number, seconds};

impl Narrator<'_> {
    pub(super) fn log_fault(&self, me: ClientId, moment: &FaultMoment) -> String {
        match *moment {
            FaultMoment::Froze { length, .. } => format!("{me} freezes for {}.", exact(length)),
            FaultMoment::Woke(_) => format!("{me} wakes up and goes on."),
            FaultMoment::Crashed { .. } => format!("{me} crashes, and does not come back."),
            FaultMoment::Hung => format!("{me}’s work hangs. Its library does not notice."),
            FaultMoment::ReleaseFailed { is_kept } => {
                let then = match is_kept {
                    true if self.setup.profile().has_lease() => {
                        "Its library goes on renewing the lease."
                    }
                    true => "Its connection keeps the lock.",
                    false => "It does not try again.",
                };
                format!("{me}’s release fails. {then}")
            }
            FaultMoment::Recovered => format!("{me}’s work goes on."),
            FaultMoment::Stopped { releases: true } => format!("{me} is shut down in good order."),
            FaultMoment::Stopped { releases: false } => {
                format!("{me} is shut down, and releases nothing.")
            }
            FaultMoment::Strayed { message: DelayedMessage { route, topic, by, .. }, .. } => {
                let message = capital(&message_name(me, route, topic, self.setup));
                match by {
                    Some(by) => format!("{message} is held up on its way for {}.", exact(by)),
                    None => format!("{message} is lost on its way."),
                }
            }
            FaultMoment::CutOff { ref ends, length, .. } => {
                let ends = self.ends(ends.iter().copied());
                match length.map(exact) {
                    Some(length) => format!(
                        "{me} cannot reach {ends} for {length}, but it can reach the storage."
                    ),
                    None if self.at == Time::ZERO => {
                        format!("{me} cannot reach {ends}, for the whole run.")
                    }
                    None => format!("{me} cannot reach {ends}, for the rest of the run."),
                }
            }
            FaultMoment::Reconnected { end, ref except } => {
                let but = match except.is_empty() {
                    true => String::new(),
                    false => format!(", but not {}", self.ends(except.iter().copied().map(Some))),
                };
                format!("{me} can reach {} again{but}.", self.ends([end]))
            }
            FaultMoment::ClockSet { to, by, rate } => self.clock(me, to, by, rate),
        }
    }

    pub(super) fn caption_fault(&self, me: ClientId, moment: &FaultMoment) -> Option<String> {
        let service = self.words.name;
        Some(match *moment {
            FaultMoment::Froze { length, freeze } => match freeze {
                Freeze::Waiting => format!("{me} freezes while it waits."),
                Freeze::First => format!("Then {me} freezes for {}.", seconds(length)),
                Freeze::Again => format!("Then {me} freezes again for {}.", seconds(length)),
            },
            FaultMoment::Woke(waking) => match waking {
                Waking::Waiting => return None,
                Waking::Done | Waking::ToGiveUp { .. } => format!("{me} wakes up."),
                Waking::Informed => format!("{me} wakes up, and learns that its lock is gone."),
                Waking::Mistaken => format!("{me} wakes up, and thinks the lock is still its own."),
                Waking::Overdue if self.setup.profile().is_timed_by_waiters() => {
                    format!("{me} wakes up before a waiter has noticed.")
                }
                Waking::Overdue => format!("{me} wakes up before {service} has noticed."),
                Waking::InTime => format!("{me} wakes up in time."),
            },
            FaultMoment::Crashed { has_lock: true } => {
                format!("Then {me} crashes, with the lock in its hands.")
            }
            FaultMoment::Crashed { has_lock: false } => format!("{me} crashes."),
            FaultMoment::Hung => format!("Then {}", self.log_fault(me, moment)),
            FaultMoment::Stopped { releases: true } => format!("{me} is shut down."),
            FaultMoment::Strayed { is_grant: true, .. } | FaultMoment::Reconnected { .. } => {
                return None;
            }
            FaultMoment::Strayed {
                message: DelayedMessage { route: Route::ToStorage, .. },
                ..
            } => {
                format!("{me} sends its data. It never arrives.")
            }
            FaultMoment::Strayed {
                message: DelayedMessage { route, topic, by: Some(by), .. },
                ..
            } => {
                let message = capital(&message_name(me, route, topic, self.setup));
                format!("{message} is held up for {}.", seconds(by))
            }
            FaultMoment::Recovered
            | FaultMoment::ReleaseFailed { .. }
            | FaultMoment::Stopped { .. }
            | FaultMoment::Strayed { .. } => self.log_fault(me, moment),
            FaultMoment::CutOff { reach, .. } => {
                let all = number(self.setup.servers().into());
                match reach? {
                    Reach::Nothing { is_working: true } => {
                        format!("Then {me} loses touch with {service}, but keeps working.")
                    }
                    Reach::Nothing { is_working: false } => format!("{me} cannot reach {service}."),
                    Reach::Servers(0) => format!("{me} reaches none of the {all} servers."),
                    Reach::Servers(some) => {
                        format!("{me} reaches only {} of the {all} servers.", number(some))
                    }
                }
            }
            FaultMoment::ClockSet { to, by, .. } => {
                format!("{me}’s clock is set {} by {}.", to.word(), seconds(by))
            }
        })
    }

    /// The lock servers at the other end of some connections.
    fn ends(&self, ends: impl IntoIterator<Item = Option<ServerId>>) -> String {
        let name = |end| match end {
            Some(server) => server_name(server, self.setup),
            None if self.setup.servers() > 1 => "any lock server".into(),
            None => self.words.name.into(),
        };
        list(&ends.into_iter().map(name).collect::<Vec<String>>())
    }

    /// A client's clock is set, and whether it judges its lease by that clock.
    fn clock(&self, me: ClientId, to: Direction, by: Duration, rate: Option<Ppm>) -> String {
        let what = format!("{me}’s clock is set {} by {}", to.word(), exact(by));
        match (rate, self.setup.profile().client_clock) {
            (Some(rate), _) => {
                let pace = if to == Direction::Ahead { "fast" } else { "slowly" };
                format!(
                    "{what}, little by little: it runs {} ppm too {pace}.",
                    grouped(rate.get().into())
                )
            }
            (None, LeaseClock::Wall) => format!("{what}. It judges its lease by that clock."),
            (None, LeaseClock::Monotonic) => {
                format!(
                    "{what}. Nothing happens, since it judges its lease by a clock that nobody can set."
                )
            }
        }
    }
}
