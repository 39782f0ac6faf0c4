//! Describes faults that affect a client.

use locksim_analysis::annotation::{
    FaultAnnotation, PausePhase, Reachability, RestartState, ResumeState,
};
use locksim_analysis::run::DelayedMessage;
use locksim_model::event::DisconnectionCause;
use locksim_model::fault::{ClockDirection, Ppm};
use locksim_model::protocol::Transport;
use locksim_model::service::LeaseClock;
use locksim_model::{ClientId, Duration, Route, ServerId, Time};
use locksim_params::Keyword;

use super::Narrator;
use crate::text::faults::message_name;
use crate::text::library::renewer_name;
use crate::text::names::{capitalize, format_thousands, join_with_and, server_name};
use crate::text::phrases::{format_duration, spell_number};
use crate::text::precision::format_exact;

impl Narrator<'_> {
    pub(super) fn log_fault(&self, me: ClientId, annotation: &FaultAnnotation) -> String {
        match *annotation {
            FaultAnnotation::Paused { duration, .. } => {
                format!("Client {me} pauses for {}.", format_exact(duration))
            }
            FaultAnnotation::Resumed(_) => format!("Client {me} resumes."),
            FaultAnnotation::Crashed { downtime: None, .. } => {
                format!("Client {me} crashes and does not restart.")
            }
            FaultAnnotation::Crashed { downtime: Some(downtime), .. } => {
                format!("Client {me} crashes and is down for {}.", format_exact(downtime))
            }
            FaultAnnotation::Restarted(RestartState::UpdateComplete) => {
                format!("Client {me} restarts. Its update is already complete.")
            }
            FaultAnnotation::Restarted(RestartState::Fresh | RestartState::BlockedByOldLock) => {
                format!("Client {me} restarts as a new process, which remembers nothing.")
            }
            FaultAnnotation::Hung => format!("{me}’s work hangs, but its library does not notice."),
            FaultAnnotation::ReleaseFailed { keeps_lock } => {
                let result = if !keeps_lock {
                    "It is not retried."
                } else if self.setup.profile().has_lease() {
                    &format!("Its {} keeps renewing the lease.", renewer_name(self.params))
                } else {
                    "Its connection still holds the lock."
                };
                format!("{me}’s release fails. {result}")
            }
            FaultAnnotation::HangEnded => format!("{me}’s work continues."),
            FaultAnnotation::ShutDown { releases: true } => {
                format!("Client {me} shuts down gracefully.")
            }
            FaultAnnotation::ShutDown { releases: false } => {
                format!("Client {me} shuts down without releasing anything.")
            }
            FaultAnnotation::MessageDelayed {
                message: DelayedMessage { route, topic, delay, .. },
                ..
            } => {
                let message = capitalize(&message_name(me, route, topic, self.setup));
                match delay {
                    Some(by) => {
                        format!("{message} is delayed by {}.", format_exact(by))
                    }
                    None if self.setup.client_connection().transport == Transport::LongLived
                        && matches!(route, Route::ToService(_) | Route::FromService(_)) =>
                    {
                        format!("{message} is lost, and the connection goes silent.")
                    }
                    None => format!("{message} is lost in transit."),
                }
            }
            FaultAnnotation::Partitioned { ref servers, duration, .. } => {
                let peers = self.endpoint_names(servers.iter().copied());
                let partitioned = format!("Client {me} is partitioned from {peers}");
                match duration.map(format_exact) {
                    Some(duration) if self.setup.check.shares_lock_connection() => {
                        format!("{partitioned} for {duration}.")
                    }
                    Some(duration) => {
                        format!("{partitioned} for {duration}, but can still reach storage.")
                    }
                    None if self.at == Time::ZERO => format!("{partitioned} for the entire run."),
                    None => format!("{partitioned} for the rest of the run."),
                }
            }
            FaultAnnotation::PartitionHealed { server, ref still_unreachable } => {
                let peer = self.endpoint_names([server]);
                if still_unreachable.is_empty() {
                    format!("The partition heals, and {me} can reach {peer} again.")
                } else {
                    format!(
                        "Client {me} can reach {peer} again, but is still partitioned from {}.",
                        self.endpoint_names(still_unreachable.iter().copied().map(Some))
                    )
                }
            }
            FaultAnnotation::StillDisconnected { cause, duration } => {
                describe_disconnection(me, cause, duration)
            }
            FaultAnnotation::Reconnected => format!("Client {me} has a new connection."),
            FaultAnnotation::ClockChanged { direction, by, rate } => {
                self.log_clock_change(me, direction, by, rate)
            }
        }
    }

    pub(super) fn caption_fault(
        &self,
        me: ClientId,
        annotation: &FaultAnnotation,
    ) -> Option<String> {
        let service = self.service_text.name;
        Some(match *annotation {
            FaultAnnotation::Paused { duration, phase } => match phase {
                PausePhase::Waiting => format!("Client {me} pauses while idle."),
                PausePhase::FirstWhileHolding => {
                    format!("Client {me} pauses for {}.", format_duration(duration))
                }
                PausePhase::LaterWhileHolding => {
                    format!("Client {me} pauses again for {}.", format_duration(duration))
                }
            },
            FaultAnnotation::Resumed(state) => self.caption_resume(me, state)?,
            FaultAnnotation::Crashed { has_lock: true, .. } => {
                format!("Client {me} crashes while holding the lock.")
            }
            FaultAnnotation::Crashed { has_lock: false, .. } => format!("Client {me} crashes."),
            FaultAnnotation::Restarted(RestartState::BlockedByOldLock) => {
                format!("Client {me} restarts, but its old process still has the lock.")
            }
            FaultAnnotation::ShutDown { releases: true } => format!("Client {me} shuts down."),
            FaultAnnotation::MessageDelayed { is_grant: true, .. }
            | FaultAnnotation::PartitionHealed { .. } => {
                return None;
            }
            FaultAnnotation::MessageDelayed {
                message: DelayedMessage { route: Route::ToStorage, .. },
                ..
            } => {
                format!("Client {me} sends its write, but it never arrives.")
            }
            FaultAnnotation::MessageDelayed {
                message: DelayedMessage { route, topic, delay: Some(by), .. },
                ..
            } => {
                let message = capitalize(&message_name(me, route, topic, self.setup));
                format!("{message} is delayed by {}.", format_duration(by))
            }
            FaultAnnotation::Hung
            | FaultAnnotation::HangEnded
            | FaultAnnotation::Restarted(_)
            | FaultAnnotation::Reconnected
            | FaultAnnotation::ReleaseFailed { .. }
            | FaultAnnotation::ShutDown { .. }
            | FaultAnnotation::MessageDelayed { .. } => self.log_fault(me, annotation),
            FaultAnnotation::Partitioned { reachability, .. } => {
                let all = spell_number(self.setup.servers().into());
                match reachability? {
                    Reachability::NoServers { is_working: true } => {
                        format!("Client {me} is partitioned from {service} but keeps working.")
                    }
                    Reachability::NoServers { is_working: false } => {
                        format!("Client {me} is partitioned from {service}.")
                    }
                    Reachability::Servers(0) => {
                        format!("Client {me} cannot reach any of the {all} servers.")
                    }
                    Reachability::Servers(count) => format!(
                        "Client {me} can reach only {} of the {all} servers.",
                        spell_number(count)
                    ),
                }
            }
            FaultAnnotation::StillDisconnected { cause: DisconnectionCause::Backoff, .. } => {
                format!("Client {me} is still waiting to reconnect.")
            }
            FaultAnnotation::StillDisconnected { cause: DisconnectionCause::Silence, .. } => {
                format!("Client {me} still uses its silent connection.")
            }
            FaultAnnotation::ClockChanged { direction, by, .. } => {
                format!("{me}’s clock is set {} by {}.", direction.keyword(), format_duration(by))
            }
        })
    }

    fn caption_resume(&self, me: ClientId, state: ResumeState) -> Option<String> {
        let service = self.service_text.name;
        Some(match state {
            ResumeState::Waiting => return None,
            ResumeState::Done | ResumeState::AboutToAbort { .. } => {
                format!("Client {me} resumes.")
            }
            ResumeState::LossDetected => {
                format!("Client {me} resumes and learns that it has lost the lock.")
            }
            ResumeState::UnawareOfLoss => {
                format!("Client {me} resumes, believing it still holds the lock.")
            }
            ResumeState::ExpiredButHeld if self.setup.profile().is_timed_by_waiters() => {
                format!("Client {me} resumes before any waiter notices the expired lease.")
            }
            ResumeState::ExpiredButHeld => {
                format!("Client {me} resumes before {service} notices the expired lease.")
            }
            ResumeState::LeaseValid => {
                format!("Client {me} resumes while its lock is still valid.")
            }
        })
    }

    /// Lists the lock servers that a partition affects. `None` stands for the whole service.
    fn endpoint_names(&self, servers: impl IntoIterator<Item = Option<ServerId>>) -> String {
        let name = |server| match server {
            Some(server) => server_name(server, self.setup),
            None if self.setup.servers() > 1 => "all lock servers".into(),
            None => self.service_text.name.into(),
        };
        join_with_and(&servers.into_iter().map(name).collect::<Vec<String>>())
    }

    /// Describes a change to a client's clock and whether it affects the client's lease.
    fn log_clock_change(
        &self,
        me: ClientId,
        direction: ClockDirection,
        by: Duration,
        rate: Option<Ppm>,
    ) -> String {
        let change = format!("{me}’s clock is set {} by {}", direction.keyword(), format_exact(by));
        match (rate, self.setup.profile().client_clock) {
            (Some(rate), _) => {
                let pace = if direction == ClockDirection::Forward { "fast" } else { "slow" };
                format!(
                    "{change}. The change is gradual: the clock runs {} ppm {pace}.",
                    format_thousands(rate.get().into())
                )
            }
            (None, LeaseClock::Wall) => format!("{change}. Its lease is timed by that clock."),
            (None, LeaseClock::Monotonic) => format!(
                "{change}. This has no effect because its lease is timed by a monotonic clock."
            ),
        }
    }
}

/// Says why a client has no working connection when an outage is over, and for how long.
fn describe_disconnection(
    me: ClientId,
    cause: DisconnectionCause,
    duration: Option<Duration>,
) -> String {
    match (cause, duration.map(format_duration)) {
        (DisconnectionCause::Backoff, Some(wait)) => format!(
            "{me}’s attempts to reconnect have failed, so it waits another {wait} before the next one."
        ),
        (DisconnectionCause::Silence, Some(wait)) => {
            format!("{me}’s connection is still silent, and replacing it takes another {wait}.")
        }
        (_, None) => format!("{me}’s connection is still silent, and nothing ever replaces it."),
    }
}
