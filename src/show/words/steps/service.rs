//! Sentences about the lock service.

use super::{StepWriter, in_all};
use crate::show::words::names::{
    actor_name, exact, grouped, instant, list, server_name, too_early,
};
use crate::sim::{ClientId, Duration, Ended, Event, EventKind, Protocol, ServerId};

impl StepWriter<'_> {
    pub(super) fn tell_server(
        &self,
        index: usize,
        event: &Event,
        server: ServerId,
    ) -> Option<String> {
        let service = self.service();
        let name = server_name(server, self.setup);
        let several = self.setup.servers() > 1;
        Some(match event.kind {
            EventKind::Queued { .. } | EventKind::WaiterGone { why: Ended::Released, .. }
                if self.setup.workload.period().is_some() =>
            {
                return None;
            }
            EventKind::Queued { client, token } => match token {
                Some(token) => {
                    format!("{client} has to wait. {service} gives it token {token} already.")
                }
                None => format!("{client} has to wait."),
            },
            EventKind::Granted { client, .. } if self.is_unaware(index, client) => {
                format!("{service} gives the lock to {client}. {client} does not hear of it.")
            }
            EventKind::Granted { client, .. } if self.comes_to_nothing(index, client) => {
                return None;
            }
            EventKind::Granted { client, .. }
                if self.known(client).acquired && self.setup.profile().is_timed_by_waiters() =>
            {
                format!(
                    "{client}’s library takes the lock again. {client} never learns that it was gone."
                )
            }
            EventKind::Granted { client, .. } if self.known(client).acquired => {
                format!("{service} sets {client}’s key again, as if it had never been gone.")
            }
            EventKind::Granted { client, .. } if several => format!(
                "{client} has {} of {} servers. That is a majority.",
                self.keys_of(index, client),
                self.setup.servers()
            ),
            EventKind::Granted { client, token } => match token {
                Some(token) => format!("{service} gives the lock to {client}, with token {token}."),
                None => format!("{service} gives the lock to {client}."),
            },
            EventKind::Ended { client, .. } if !self.known(client).granted => return None,
            EventKind::Ended { why: Ended::Released, .. } if several => return None,
            EventKind::Ended { client, .. } if several => format!(
                "{client} has only {} of {} servers now. That is no majority.{}",
                self.keys_of(index, client),
                self.setup.servers(),
                self.unknown_to(client)
            ),
            EventKind::Ended { client, why: Ended::Forgotten } => {
                format!("So {client}’s lock is gone.{}", self.unknown_to(client))
            }
            EventKind::Ended { client, why: Ended::Deleted { by } } => format!(
                "{by} deletes the key without looking whose it is. It is {client}’s.{}",
                self.unknown_to(client)
            ),
            EventKind::Ended { client, why: Ended::Released } => {
                format!("{service} takes the lock back from {client}.")
            }
            EventKind::Ended { client, why: Ended::Shared } => {
                format!("The pool runs this request on the connection that has {client}’s lock.")
            }
            EventKind::StaysLocked { client, missed: true } => {
                format!("The pool runs {client}’s unlock on another connection. The lock stays.")
            }
            EventKind::StaysLocked { client, missed: false } => format!(
                "{client} unlocks. The lock stays: its connection has taken it more than once."
            ),
            EventKind::Ended { client, why: Ended::Expired | Ended::Disconnected } => {
                (self.words().expired)(client)
            }
            EventKind::Ended { client, why: Ended::Revoked } => {
                format!("Somebody takes the lock away from {client}.{}", self.unknown_to(client))
            }
            EventKind::OutageBegan => {
                let length = self.until(index, |kind| kind == EventKind::OutageEnded);
                let length = length.map(|it| format!(" for {}", exact(it))).unwrap_or_default();
                format!("{service} answers nobody{length}, and forgets nothing.")
            }
            EventKind::OutageEnded => self
                .words()
                .election
                .as_ref()
                .map_or_else(|| format!("{service} answers again."), |it| it.won.into()),
            EventKind::Remembered { client } => format!(
                "The replica has not heard that {client}’s lock has ended, so {client} has it again."
            ),
            EventKind::HeldBack { until } => format!(
                "{service} gives the lock to nobody until {}, because its holder has failed.",
                instant(until)
            ),
            EventKind::WaiterGone { client, why: Ended::Released } => {
                format!("{client} leaves the queue.")
            }
            EventKind::WaiterGone { client, .. } => {
                format!("{client}’s session is over, and so is its place in the queue.")
            }
            EventKind::NothingToRelease { client } if !self.known(client).granted => return None,
            EventKind::NothingToRelease { client } => {
                format!("{service} has nothing to take back. {client}’s lock was gone already.")
            }
            EventKind::Prolonged { client, by } => {
                let (before, after) = self.trace.events.split_at(index);
                let is_same = |other: &&Event| other.kind == event.kind;
                if before.iter().rfind(is_same).is_some() {
                    return None;
                }
                let times = in_all(after.iter().filter(is_same).count());
                format!("{by} renews the key without looking whose it is. It is {client}’s.{times}")
            }
            EventKind::KeySet { client, .. } if self.comes_to_nothing(index, client) => {
                return None;
            }
            EventKind::KeySet { client, value } => {
                let servers = self.at_once(index, |kind| {
                    matches!(kind, EventKind::KeySet { client: other, .. } if other == client)
                })?;
                let set = if servers.len() == 1 { "sets" } else { "set" };
                format!("{} {set} the key to {client}’s value {value}.", list(&servers))
            }
            EventKind::KeyGone { client, .. } if !self.known(client).granted => return None,
            EventKind::KeyGone { .. } if self.with_futile_key.contains(&event.actor) => {
                return None;
            }
            EventKind::KeyGone { client, why } => {
                let servers = self.at_once(index, |kind| {
                    matches!(kind, EventKind::KeyGone { client: other, .. } if other == client)
                })?;
                let (delete, clocks) =
                    if servers.len() == 1 { ("deletes", "clock") } else { ("delete", "clocks") };
                let servers = list(&servers);
                match why {
                    Ended::Forgotten => format!("So {client}’s key there is gone."),
                    Ended::Deleted { .. }
                    | Ended::Released
                    | Ended::Revoked
                    | Ended::Disconnected
                    | Ended::Shared => {
                        format!("{servers} {delete} {client}’s key.")
                    }
                    Ended::Expired => {
                        format!("{client}’s key expires, by the {clocks} of {servers}.")
                    }
                }
            }
            EventKind::Jumped { by } if self.setup.profile().goes_by_client_clocks() => format!(
                "The database’s clock jumps ahead by {}. The lock does not go by it.",
                exact(by)
            ),
            EventKind::Slewed { by, .. } if !self.is_timed_by_server() => format!(
                "The server’s clock slowly gains {}. The lock does not go by it.",
                exact(by)
            ),
            EventKind::Jumped { by } => {
                let what = format!("The clock of {name} jumps ahead by {}.", exact(by));
                let why_not =
                    self.words().clock_jump.map(|why| [" Nothing happens. ", why].concat());
                what + &why_not.unwrap_or_default()
            }
            EventKind::Slewed { by, rate } => format!(
                "The clock of {name} is set ahead by {}, little by little: it runs {} ppm too fast. A \
                 lease of {} ends up to {} early.",
                exact(by),
                grouped(rate.get().into()),
                exact(self.setup.profile().finite_lease()),
                too_early(self.setup.profile().finite_lease(), rate, by)
            ),
            EventKind::LeaderLost => self.words().election.as_ref()?.lost.into(),
            EventKind::LeaderElected => self.words().election.as_ref()?.won.into(),
            EventKind::Promoted { behind } => self.tell_promotion(index, behind),
            EventKind::LivesOn { client, length } => {
                let length = length.map(|length| format!(" for {}", exact(length)));
                let length = length.unwrap_or_default();
                format!("The old server lives on{length}, and {client} still talks to it.")
            }
            EventKind::SteppedDown { client } => {
                format!("The old server is gone. {client} talks to the new one from now on.")
            }
            EventKind::ServerDown { .. } => {
                let down = self.until(index, |kind| kind == EventKind::ServerUp);
                let down = down.map(|down| format!(" for {}", exact(down))).unwrap_or_default();
                format!("{name} is down{down}, and forgets everything.")
            }
            EventKind::ServerUp => format!("{name} is back."),
            _ => return None,
        })
    }

    fn is_timed_by_server(&self) -> bool {
        let params = self.setup;
        params.profile().has_lease()
            && !params.profile().goes_by_client_clocks()
            && !params.profile().is_timed_by_waiters()
    }

    /// A replica takes over, and whether it knows of the lock.
    fn tell_promotion(&self, index: usize, behind: Duration) -> String {
        let (service, at) = (self.service(), self.trace.events[index].at);
        let now = self.trace.events[index..].iter().take_while(|event| event.at == at);
        let forgets = now
            .into_iter()
            .any(|event| matches!(event.kind, EventKind::Ended { why: Ended::Forgotten, .. }));
        let holder = self.setup.client_ids().find(|&client| self.judge.holds(client));
        let knows = holder.filter(|_| !forgets);
        let knows =
            knows.map(|client| format!(" It knows of {client}’s lock.")).unwrap_or_default();
        let remark = self.words().promotion.map(|remark| [" ", remark].concat());
        let lag = matches!(self.setup.profile().protocol, Protocol::Keys(_))
            .then(|| format!(", and is {} behind", exact(behind)));
        format!(
            "The {service} server fails. Its replica takes over{}.{knows}{}",
            lag.unwrap_or_default(),
            remark.unwrap_or_default()
        )
    }

    /// Says that a client does not know that its lock is gone, if it still believes in it.
    fn unknown_to(&self, client: ClientId) -> String {
        match self.judge.believes(client) {
            true => format!(" {client} does not know."),
            false => String::new(),
        }
    }

    /// The servers at which the same thing happens at the same time as in the event at `index`;
    /// none, if an event before it is one of them, and so tells of it.
    fn at_once(&self, index: usize, same: impl Fn(EventKind) -> bool) -> Option<Vec<String>> {
        let at = self.trace.events[index].at;
        let alike = |event: &&Event| event.at == at && same(event.kind);
        let before = self.trace.events[..index].iter().rev().take_while(|event| event.at == at);
        if before.into_iter().any(|event| same(event.kind)) {
            return None;
        }
        let servers = self.trace.events[index..].iter().take_while(|event| event.at == at);
        let name = |event: &Event| actor_name(event.actor, self.setup);
        Some(servers.filter(alike).map(name).collect())
    }

    /// How many servers store a client's key when all has happened that happens at the time of
    /// the event at `index`.
    fn keys_of(&self, index: usize, me: ClientId) -> usize {
        let at = self.trace.events[index].at;
        let now = self.trace.events[index..].iter().take_while(|event| event.at == at);
        now.fold(self.known(me).keys, |keys, event| match event.kind {
            EventKind::KeySet { client, .. } if client == me => keys + 1,
            EventKind::KeyGone { client, .. } if client == me => keys.saturating_sub(1),
            _ => keys,
        })
    }
}
