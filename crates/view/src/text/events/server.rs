//! Describes faults that affect the lock service.

use locksim_analysis::annotation::ServerAnnotation;
use locksim_analysis::run::DisplacedHolder;
use locksim_model::protocol::Protocol;
use locksim_model::protocol::Transport;
use locksim_model::service::LeaseClock;
use locksim_model::{ClientId, Duration, OutageMode, ServerId};

use super::{Narrator, duration_suffix};
use crate::text::names::{
    capitalize, format_early_expiry, format_thousands, sentence_case, server_name,
};
use crate::text::phrases::spell_number;
use crate::text::precision::format_exact;
use crate::text::services::clock_clause;

impl Narrator<'_> {
    pub(super) fn log_server(&self, server: ServerId, annotation: ServerAnnotation) -> String {
        let service = self.service_text.name;
        let name = server_name(server, self.setup);
        let backend = sentence_case(self.service_text.backend);
        let profile = self.setup.profile();
        let is_timed_by_server =
            profile.has_lease() && !profile.uses_client_clocks() && !profile.is_timed_by_waiters();

        match annotation {
            ServerAnnotation::ClockJumped { by, .. } if profile.uses_client_clocks() => format!(
                "The database’s clock jumps forward by {}, but the lock does not depend on it.",
                format_exact(by)
            ),
            ServerAnnotation::ClockJumped { by, .. } => {
                let no_effect = if profile.lease_clock == LeaseClock::Monotonic {
                    format!(" This has no effect: {}.", clock_clause(self.setup))
                } else {
                    String::new()
                };
                format!("The clock on {name} jumps forward by {}.{}", format_exact(by), no_effect)
            }
            ServerAnnotation::ClockSlewed { by, .. } if !is_timed_by_server => format!(
                "The server’s clock gradually gains {}, but the lock does not depend on it.",
                format_exact(by)
            ),
            ServerAnnotation::ClockSlewed { by, rate } => {
                let effect = profile.lease().map_or_else(String::new, |lease| {
                    let early = format_early_expiry(lease, rate, by);
                    format!(", so each {} lease expires up to {early} early", format_exact(lease))
                });
                let gain = format_exact(by);
                let rate = format_thousands(rate.get().into());
                format!(
                    "The clock on {name} gradually gains {gain} by running {rate} ppm fast{effect}."
                )
            }
            ServerAnnotation::LeaderLost => match &self.service_text.election {
                Some(election) => election.leader_lost.into(),
                None => format!("{service} loses its leader."),
            },
            ServerAnnotation::ElectedInOutage => {
                "The election ends, but the outage goes on.".into()
            }
            ServerAnnotation::LeaderElected { .. } | ServerAnnotation::OutageEnded => {
                match &self.service_text.election {
                    Some(election) => election.leader_elected.into(),
                    None => format!("{backend} is available again."),
                }
            }
            ServerAnnotation::ReplicaPromoted { lag, holder, .. } => {
                self.log_promotion(lag, holder)
            }
            ServerAnnotation::SplitBrainBegan { client, duration } => {
                format!(
                    "The old primary keeps running{}, and {client} is still connected to it.",
                    duration_suffix(duration)
                )
            }
            ServerAnnotation::SplitBrainEnded { client } => {
                format!("The old primary is gone, so {client} switches to the new one.")
            }
            ServerAnnotation::Down { duration } => {
                format!("{name} goes down{} and loses all its state.", duration_suffix(duration))
            }
            ServerAnnotation::Up => format!("{name} is back up."),
            ServerAnnotation::OutageBegan { mode, duration, .. } => {
                let effect = match mode {
                    OutageMode::Drop if !profile.has_lease() => {
                        "Its host is replaced, which ends every session."
                    }
                    OutageMode::Hang | OutageMode::Drop
                        if self.setup.client_connection().transport == Transport::Ideal =>
                    {
                        "Requests hang and never get a reply."
                    }
                    OutageMode::Hang => "Requests hang until it is back.",
                    OutageMode::Drop => {
                        "A connection that carries a request now stays silent for good."
                    }
                    OutageMode::Refuse if !profile.has_lease() => {
                        "Connections are reset, and new ones are refused."
                    }
                    OutageMode::Refuse => "Requests fail immediately.",
                    OutageMode::LoseState if profile.persists_locks() => {
                        "It restarts and keeps its locks, which were persisted."
                    }
                    OutageMode::LoseState => {
                        "It restarts and loses its locks, which were not persisted."
                    }
                };
                format!("{backend} is unavailable{}. {effect}", duration_suffix(duration))
            }
        }
    }

    /// Describes the promotion of a replica that is `behind` the primary. `holder` is the client
    /// whose lock has been replicated, if any.
    fn log_promotion(&self, behind: Duration, holder: Option<ClientId>) -> String {
        let profile = self.setup.profile();
        let mechanisms = &self.service_text.mechanisms;
        let lag = if matches!(profile.protocol, Protocol::Keys(_)) {
            format!(" with a replication lag of {}", format_exact(behind))
        } else {
            String::new()
        };
        let replicated = match holder {
            Some(client) => format!(" {client}’s lock has been replicated."),
            None => String::new(),
        };
        let remark = if profile.has_lease() {
            String::new()
        } else {
            format!(" {}.", sentence_case(mechanisms.replication))
        };
        format!("{}{lag}.{replicated}{remark}", sentence_case(mechanisms.failover))
    }

    pub(super) fn caption_server(
        &self,
        server: ServerId,
        annotation: ServerAnnotation,
    ) -> Option<String> {
        let service = self.service_text.name;
        let backend = sentence_case(self.service_text.backend);
        let is_multi_server = self.setup.servers() > 1;

        Some(match annotation {
            ServerAnnotation::ClockJumped { displaced, .. } => {
                let effect = match displaced {
                    Some(DisplacedHolder { client, servers_left }) if is_multi_server => {
                        format!(
                            ", so {client}’s key on it expires, leaving {}",
                            spell_number(servers_left)
                        )
                    }
                    Some(DisplacedHolder { client, .. }) => {
                        format!(", so {client} unknowingly loses the lock")
                    }
                    None => ". The lock is unaffected".into(),
                };
                format!("One server’s clock jumps forward{effect}.")
            }
            ServerAnnotation::ClockSlewed { .. } => {
                "One server’s clock starts running slightly fast.".into()
            }
            ServerAnnotation::LeaderLost => {
                format!("{service} loses its leader and stops responding.")
            }
            ServerAnnotation::ElectedInOutage => self.log_server(server, annotation),
            ServerAnnotation::LeaderElected { lock_survived } => {
                let effect = if lock_survived { " The lock is preserved." } else { "" };
                format!("A new leader takes over.{effect}")
            }
            ServerAnnotation::ReplicaPromoted { holder, displaced, .. } => {
                let effect = match (displaced, holder) {
                    (Some(displaced), _) => {
                        format!("The new primary has no record of {}’s lock.", displaced.client)
                    }
                    (None, Some(_)) => "The lock is preserved.".into(),
                    (None, None) => "No client holds the lock at the time.".into(),
                };
                format!("{backend} fails over. {effect}")
            }
            ServerAnnotation::SplitBrainBegan { client, .. } => self
                .log_server(server, ServerAnnotation::SplitBrainBegan { client, duration: None }),
            ServerAnnotation::Down { .. } => {
                let event = if is_multi_server {
                    "restarts and loses its keys"
                } else {
                    "goes down and loses its locks"
                };
                format!("{} {event}.", capitalize(&server_name(server, self.setup)))
            }
            ServerAnnotation::OutageBegan { mode, displaced, .. } => match (mode, displaced) {
                (OutageMode::Hang, _) => format!("{backend} is unavailable, and requests hang."),
                (OutageMode::Drop, Some(displaced)) => {
                    format!("{service}’s host is replaced, which ends {}’s lock.", displaced.client)
                }
                (OutageMode::Drop, None) => {
                    format!("{backend} is unavailable, and its connections go silent.")
                }
                (OutageMode::LoseState, Some(displaced)) => {
                    format!("{service} restarts and loses {}’s lock.", displaced.client)
                }
                (OutageMode::Refuse, Some(displaced)) => {
                    format!(
                        "{service} resets its connections, which ends {}’s lock.",
                        displaced.client
                    )
                }
                (OutageMode::Refuse | OutageMode::LoseState, _) => {
                    format!("{backend} is unavailable, and requests fail immediately.")
                }
            },
            ServerAnnotation::OutageEnded => format!("{backend} is available again."),
            ServerAnnotation::SplitBrainEnded { .. } | ServerAnnotation::Up => return None,
        })
    }
}
