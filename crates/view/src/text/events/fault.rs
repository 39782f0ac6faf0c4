//! Sentences about what happens to a client.

use locksim_analysis::annotation::{FaultAnnotation, PausePhase, Reachability, ResumeState};
use locksim_analysis::run::DelayedMessage;
use locksim_model::{ClientId, ClockDirection, Duration, LeaseClock, Ppm, Route, ServerId, Time};
use locksim_params::Keyword;

use super::Narrator;
use crate::text::faults::message_name;
use crate::text::names::{capitalize, format_exact, format_thousands, join_with_and, server_name};
use crate::text::phrases::{format_duration, spell_number};

impl Narrator<'_> {
    pub(super) fn log_fault(&self, me: ClientId, moment: &FaultAnnotation) -> String {
        match *moment {
            FaultAnnotation::Paused { duration, .. } => {
                format!("{me} freezes for {}.", format_exact(duration))
            }
            FaultAnnotation::Resumed(_) => format!("{me} wakes up and goes on."),
            FaultAnnotation::Crashed { .. } => format!("{me} crashes, and does not come back."),
            FaultAnnotation::Hung => format!("{me}’s work hangs. Its library does not notice."),
            FaultAnnotation::ReleaseFailed { keeps_lock } => {
                let then = match keeps_lock {
                    true if self.setup.profile().has_lease() => {
                        "Its library goes on renewing the lease."
                    }
                    true => "Its connection keeps the lock.",
                    false => "It does not try again.",
                };
                format!("{me}’s release fails. {then}")
            }
            FaultAnnotation::HangEnded => format!("{me}’s work goes on."),
            FaultAnnotation::ShutDown { releases: true } => {
                format!("{me} is shut down in good order.")
            }
            FaultAnnotation::ShutDown { releases: false } => {
                format!("{me} is shut down, and releases nothing.")
            }
            FaultAnnotation::MessageDelayed {
                message: DelayedMessage { route, topic, delay, .. },
                ..
            } => {
                let message = capitalize(&message_name(me, route, topic, self.setup));
                match delay {
                    Some(by) => {
                        format!("{message} is held up on its way for {}.", format_exact(by))
                    }
                    None => format!("{message} is lost on its way."),
                }
            }
            FaultAnnotation::Partitioned { ref servers, duration, .. } => {
                let ends = self.endpoint_names(servers.iter().copied());
                match duration.map(format_exact) {
                    Some(length) => format!(
                        "{me} cannot reach {ends} for {length}, but it can reach the storage."
                    ),
                    None if self.at == Time::ZERO => {
                        format!("{me} cannot reach {ends}, for the whole run.")
                    }
                    None => format!("{me} cannot reach {ends}, for the rest of the run."),
                }
            }
            FaultAnnotation::PartitionHealed { server, ref still_unreachable } => {
                let but = match still_unreachable.is_empty() {
                    true => String::new(),
                    false => format!(
                        ", but not {}",
                        self.endpoint_names(still_unreachable.iter().copied().map(Some))
                    ),
                };
                format!("{me} can reach {} again{but}.", self.endpoint_names([server]))
            }
            FaultAnnotation::ClockChanged { direction, by, rate } => {
                self.log_clock_change(me, direction, by, rate)
            }
        }
    }

    pub(super) fn caption_fault(&self, me: ClientId, moment: &FaultAnnotation) -> Option<String> {
        let service = self.service_text.name;
        Some(match *moment {
            FaultAnnotation::Paused { duration, phase } => match phase {
                PausePhase::Waiting => format!("{me} freezes while it waits."),
                PausePhase::FirstWhileHolding => {
                    format!("Then {me} freezes for {}.", format_duration(duration))
                }
                PausePhase::LaterWhileHolding => {
                    format!("Then {me} freezes again for {}.", format_duration(duration))
                }
            },
            FaultAnnotation::Resumed(waking) => match waking {
                ResumeState::Waiting => return None,
                ResumeState::Done | ResumeState::AboutToAbort { .. } => format!("{me} wakes up."),
                ResumeState::LossDetected => {
                    format!("{me} wakes up, and learns that its lock is gone.")
                }
                ResumeState::UnawareOfLoss => {
                    format!("{me} wakes up, and thinks the lock is still its own.")
                }
                ResumeState::ExpiredButHeld if self.setup.profile().is_timed_by_waiters() => {
                    format!("{me} wakes up before a waiter has noticed.")
                }
                ResumeState::ExpiredButHeld => {
                    format!("{me} wakes up before {service} has noticed.")
                }
                ResumeState::LeaseValid => format!("{me} wakes up in time."),
            },
            FaultAnnotation::Crashed { has_lock: true } => {
                format!("Then {me} crashes, with the lock in its hands.")
            }
            FaultAnnotation::Crashed { has_lock: false } => format!("{me} crashes."),
            FaultAnnotation::Hung => format!("Then {}", self.log_fault(me, moment)),
            FaultAnnotation::ShutDown { releases: true } => format!("{me} is shut down."),
            FaultAnnotation::MessageDelayed { is_grant: true, .. }
            | FaultAnnotation::PartitionHealed { .. } => {
                return None;
            }
            FaultAnnotation::MessageDelayed {
                message: DelayedMessage { route: Route::ToStorage, .. },
                ..
            } => {
                format!("{me} sends its data. It never arrives.")
            }
            FaultAnnotation::MessageDelayed {
                message: DelayedMessage { route, topic, delay: Some(by), .. },
                ..
            } => {
                let message = capitalize(&message_name(me, route, topic, self.setup));
                format!("{message} is held up for {}.", format_duration(by))
            }
            FaultAnnotation::HangEnded
            | FaultAnnotation::ReleaseFailed { .. }
            | FaultAnnotation::ShutDown { .. }
            | FaultAnnotation::MessageDelayed { .. } => self.log_fault(me, moment),
            FaultAnnotation::Partitioned { reachability, .. } => {
                let all = spell_number(self.setup.servers().into());
                match reachability? {
                    Reachability::NoServers { is_working: true } => {
                        format!("Then {me} loses touch with {service}, but keeps working.")
                    }
                    Reachability::NoServers { is_working: false } => {
                        format!("{me} cannot reach {service}.")
                    }
                    Reachability::Servers(0) => format!("{me} reaches none of the {all} servers."),
                    Reachability::Servers(some) => {
                        format!("{me} reaches only {} of the {all} servers.", spell_number(some))
                    }
                }
            }
            FaultAnnotation::ClockChanged { direction, by, .. } => {
                format!("{me}’s clock is set {} by {}.", direction.keyword(), format_duration(by))
            }
        })
    }

    /// The lock servers at the other end of some connections.
    fn endpoint_names(&self, ends: impl IntoIterator<Item = Option<ServerId>>) -> String {
        let name = |end| match end {
            Some(server) => server_name(server, self.setup),
            None if self.setup.servers() > 1 => "any lock server".into(),
            None => self.service_text.name.into(),
        };
        join_with_and(&ends.into_iter().map(name).collect::<Vec<String>>())
    }

    /// A client's clock is set, and whether it judges its lease by that clock.
    fn log_clock_change(
        &self,
        me: ClientId,
        to: ClockDirection,
        by: Duration,
        rate: Option<Ppm>,
    ) -> String {
        let what = format!("{me}’s clock is set {} by {}", to.keyword(), format_exact(by));
        match (rate, self.setup.profile().client_clock) {
            (Some(rate), _) => {
                let pace = if to == ClockDirection::Forward { "fast" } else { "slowly" };
                format!(
                    "{what}, little by little: it runs {} ppm too {pace}.",
                    format_thousands(rate.get().into())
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
