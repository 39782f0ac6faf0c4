//! Sentences about what happens to the lock service.

use locksim_analysis::moment::ServerMoment;
use locksim_analysis::run::Casualty;
use locksim_model::{OutageForm, Protocol, ServerId};

use super::{Narrator, lasting};
use crate::text::names::{capital, exact, grouped, server_name, too_early};
use crate::text::phrases::number;

impl Narrator<'_> {
    pub(super) fn log_server(&self, server: ServerId, moment: ServerMoment) -> String {
        let (service, name) = (self.words.name, server_name(server, self.setup));
        let (profile, election) = (self.setup.profile(), self.words.election.as_ref());
        let is_timed_by_server = profile.has_lease()
            && !profile.goes_by_client_clocks()
            && !profile.is_timed_by_waiters();
        match moment {
            ServerMoment::Jumped { by, .. } if profile.goes_by_client_clocks() => format!(
                "The database’s clock jumps ahead by {}. The lock does not go by it.",
                exact(by)
            ),
            ServerMoment::Jumped { by, .. } => {
                let why_not = self.words.clock_jump.map(|why| format!(" Nothing happens. {why}"));
                format!(
                    "The clock of {name} jumps ahead by {}.{}",
                    exact(by),
                    why_not.unwrap_or_default()
                )
            }
            ServerMoment::Slewed { by, .. } if !is_timed_by_server => format!(
                "The server’s clock slowly gains {}. The lock does not go by it.",
                exact(by)
            ),
            ServerMoment::Slewed { by, rate } => format!(
                "The clock of {name} is set ahead by {}, little by little: it runs {} ppm too fast. A \
                 lease of {} ends up to {} early.",
                exact(by),
                grouped(rate.get().into()),
                exact(profile.finite_lease()),
                too_early(profile.finite_lease(), rate, by)
            ),
            ServerMoment::LeaderLost => {
                election.map_or_else(|| format!("{service} loses its leader."), |it| it.lost.into())
            }
            ServerMoment::LeaderElected { .. } | ServerMoment::OutageEnded => {
                election.map_or_else(|| format!("{service} answers again."), |it| it.won.into())
            }
            ServerMoment::Promoted { behind, holder, .. } => {
                let lag = matches!(profile.protocol, Protocol::Keys(_))
                    .then(|| format!(", and is {} behind", exact(behind)));
                let knows = holder.map(|client| format!(" It knows of {client}’s lock."));
                let remark = self.words.promotion.map(|remark| format!(" {remark}"));
                let [lag, knows, remark] = [lag, knows, remark].map(Option::unwrap_or_default);
                format!("The {service} server fails. Its replica takes over{lag}.{knows}{remark}")
            }
            ServerMoment::LivesOn { client, length } => {
                format!(
                    "The old server lives on{}, and {client} still talks to it.",
                    lasting(length)
                )
            }
            ServerMoment::SteppedDown { client } => {
                format!("The old server is gone. {client} talks to the new one from now on.")
            }
            ServerMoment::Down { length } => {
                format!("{name} is down{}, and forgets everything.", lasting(length))
            }
            ServerMoment::Up => format!("{name} is back."),
            ServerMoment::OutageBegan { form, length, .. } => {
                let how = match form {
                    OutageForm::Hang => "Requests hang, and are never answered.",
                    OutageForm::Refuse => "Each request fails at once.",
                    OutageForm::Forget if profile.stores_locks() => {
                        "It restarts, and has stored its locks."
                    }
                    OutageForm::Forget => "It restarts, and has not stored its locks.",
                };
                format!("{service} is down{}. {how}", lasting(length))
            }
        }
    }

    pub(super) fn caption_server(&self, server: ServerId, moment: ServerMoment) -> Option<String> {
        let (service, are_several) = (self.words.name, self.setup.servers() > 1);
        Some(match moment {
            ServerMoment::Jumped { casualty, .. } => {
                let effect = match casualty {
                    Some(Casualty { client, servers_left }) if are_several => {
                        format!(
                            "{client} has only {} left, and does not know.",
                            number(servers_left)
                        )
                    }
                    Some(Casualty { client, .. }) => {
                        format!("{client}’s lock is gone, and {client} does not know.")
                    }
                    None => "The lock does not mind.".into(),
                };
                format!("One server’s clock jumps ahead. {effect}")
            }
            ServerMoment::Slewed { .. } => {
                "A server’s clock runs a little too fast from now on.".into()
            }
            ServerMoment::LeaderLost => {
                format!("{service} loses its leader. Nobody gets an answer.")
            }
            ServerMoment::LeaderElected { knows_lock } => {
                let effect = if knows_lock { " It knows about the lock." } else { "" };
                format!("A new leader takes over.{effect}")
            }
            ServerMoment::Promoted { holder, casualty, .. } => {
                let effect = match (casualty, holder) {
                    (Some(it), _) => {
                        format!("The new server has never heard of {}’s lock.", it.client)
                    }
                    (None, Some(_)) => "The new server knows the lock.".into(),
                    (None, None) => "Nobody has the lock just then.".into(),
                };
                format!("{service} fails over. {effect}")
            }
            ServerMoment::LivesOn { client, .. } => {
                self.log_server(server, ServerMoment::LivesOn { client, length: None })
            }
            ServerMoment::Down { .. } => {
                let what = if are_several {
                    "restarts, and forgets its keys"
                } else {
                    "goes down, and forgets its locks"
                };
                format!("{} {what}.", capital(&server_name(server, self.setup)))
            }
            ServerMoment::OutageBegan { form, casualty, .. } => match (form, casualty) {
                (OutageForm::Hang, _) => format!("{service} is down. Nobody gets an answer."),
                (OutageForm::Forget, Some(it)) => {
                    format!("{service} restarts, and forgets {}’s lock.", it.client)
                }
                (OutageForm::Refuse | OutageForm::Forget, _) => {
                    format!("{service} is down. Each request fails at once.")
                }
            },
            ServerMoment::OutageEnded => format!("{service} answers again."),
            ServerMoment::SteppedDown { .. } | ServerMoment::Up => return None,
        })
    }
}
