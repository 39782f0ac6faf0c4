//! Sentences about what happens to the lock service.

use locksim_analysis::annotation::ServerAnnotation;
use locksim_analysis::run::DisplacedHolder;
use locksim_model::{OutageMode, Protocol, ServerId};

use super::{Narrator, duration_suffix};
use crate::text::names::{
    capitalize, format_early_expiry, format_exact, format_thousands, server_name,
};
use crate::text::phrases::spell_number;

impl Narrator<'_> {
    pub(super) fn log_server(&self, server: ServerId, moment: ServerAnnotation) -> String {
        let (service, name) = (self.service_text.name, server_name(server, self.setup));
        let (profile, election) = (self.setup.profile(), self.service_text.election.as_ref());
        let is_timed_by_server =
            profile.has_lease() && !profile.uses_client_clocks() && !profile.is_timed_by_waiters();
        match moment {
            ServerAnnotation::ClockJumped { by, .. } if profile.uses_client_clocks() => format!(
                "The database’s clock jumps ahead by {}. The lock does not go by it.",
                format_exact(by)
            ),
            ServerAnnotation::ClockJumped { by, .. } => {
                let why_not =
                    self.service_text.clock_jump.map(|why| format!(" Nothing happens. {why}"));
                format!(
                    "The clock of {name} jumps ahead by {}.{}",
                    format_exact(by),
                    why_not.unwrap_or_default()
                )
            }
            ServerAnnotation::ClockSlewed { by, .. } if !is_timed_by_server => format!(
                "The server’s clock slowly gains {}. The lock does not go by it.",
                format_exact(by)
            ),
            ServerAnnotation::ClockSlewed { by, rate } => format!(
                "The clock of {name} is set ahead by {}, little by little: it runs {} ppm too fast. A \
                 lease of {} ends up to {} early.",
                format_exact(by),
                format_thousands(rate.get().into()),
                format_exact(profile.finite_lease()),
                format_early_expiry(profile.finite_lease(), rate, by)
            ),
            ServerAnnotation::LeaderLost => election
                .map_or_else(|| format!("{service} loses its leader."), |it| it.leader_lost.into()),
            ServerAnnotation::LeaderElected { .. } | ServerAnnotation::OutageEnded => election
                .map_or_else(|| format!("{service} answers again."), |it| it.leader_elected.into()),
            ServerAnnotation::ReplicaPromoted { lag: behind, holder, .. } => {
                let lag = matches!(profile.protocol, Protocol::Keys(_))
                    .then(|| format!(", and is {} behind", format_exact(behind)));
                let knows = holder.map(|client| format!(" It knows of {client}’s lock."));
                let remark = self.service_text.promotion.map(|remark| format!(" {remark}"));
                let [lag, knows, remark] = [lag, knows, remark].map(Option::unwrap_or_default);
                format!("The {service} server fails. Its replica takes over{lag}.{knows}{remark}")
            }
            ServerAnnotation::SplitBrainBegan { client, duration } => {
                format!(
                    "The old server lives on{}, and {client} still talks to it.",
                    duration_suffix(duration)
                )
            }
            ServerAnnotation::SplitBrainEnded { client } => {
                format!("The old server is gone. {client} talks to the new one from now on.")
            }
            ServerAnnotation::Down { duration } => {
                format!("{name} is down{}, and forgets everything.", duration_suffix(duration))
            }
            ServerAnnotation::Up => format!("{name} is back."),
            ServerAnnotation::OutageBegan { mode, duration, .. } => {
                let how = match mode {
                    OutageMode::Hang => "Requests hang, and are never answered.",
                    OutageMode::Refuse => "Each request fails at once.",
                    OutageMode::LoseState if profile.persists_locks() => {
                        "It restarts, and has stored its locks."
                    }
                    OutageMode::LoseState => "It restarts, and has not stored its locks.",
                };
                format!("{service} is down{}. {how}", duration_suffix(duration))
            }
        }
    }

    pub(super) fn caption_server(
        &self,
        server: ServerId,
        moment: ServerAnnotation,
    ) -> Option<String> {
        let (service, are_several) = (self.service_text.name, self.setup.servers() > 1);
        Some(match moment {
            ServerAnnotation::ClockJumped { displaced, .. } => {
                let effect = match displaced {
                    Some(DisplacedHolder { client, servers_left }) if are_several => {
                        format!(
                            "{client} has only {} left, and does not know.",
                            spell_number(servers_left)
                        )
                    }
                    Some(DisplacedHolder { client, .. }) => {
                        format!("{client}’s lock is gone, and {client} does not know.")
                    }
                    None => "The lock does not mind.".into(),
                };
                format!("One server’s clock jumps ahead. {effect}")
            }
            ServerAnnotation::ClockSlewed { .. } => {
                "A server’s clock runs a little too fast from now on.".into()
            }
            ServerAnnotation::LeaderLost => {
                format!("{service} loses its leader. Nobody gets an answer.")
            }
            ServerAnnotation::LeaderElected { lock_survived } => {
                let effect = if lock_survived { " It knows about the lock." } else { "" };
                format!("A new leader takes over.{effect}")
            }
            ServerAnnotation::ReplicaPromoted { holder, displaced, .. } => {
                let effect = match (displaced, holder) {
                    (Some(it), _) => {
                        format!("The new server has never heard of {}’s lock.", it.client)
                    }
                    (None, Some(_)) => "The new server knows the lock.".into(),
                    (None, None) => "Nobody has the lock just then.".into(),
                };
                format!("{service} fails over. {effect}")
            }
            ServerAnnotation::SplitBrainBegan { client, .. } => self
                .log_server(server, ServerAnnotation::SplitBrainBegan { client, duration: None }),
            ServerAnnotation::Down { .. } => {
                let what = if are_several {
                    "restarts, and forgets its keys"
                } else {
                    "goes down, and forgets its locks"
                };
                format!("{} {what}.", capitalize(&server_name(server, self.setup)))
            }
            ServerAnnotation::OutageBegan { mode, displaced, .. } => match (mode, displaced) {
                (OutageMode::Hang, _) => format!("{service} is down. Nobody gets an answer."),
                (OutageMode::LoseState, Some(it)) => {
                    format!("{service} restarts, and forgets {}’s lock.", it.client)
                }
                (OutageMode::Refuse | OutageMode::LoseState, _) => {
                    format!("{service} is down. Each request fails at once.")
                }
            },
            ServerAnnotation::OutageEnded => format!("{service} answers again."),
            ServerAnnotation::SplitBrainEnded { .. } | ServerAnnotation::Up => return None,
        })
    }
}
