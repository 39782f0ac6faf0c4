//! Sentences about who has the lock, by the account of the service.

use locksim_analysis::moment::{
    Beginning, End, Grant, GrantKind, Handover, Lapse, TurnEnd, TurnMoment,
};
use locksim_model::{ClientId, Ended, Node, Policy, Protocol};

use super::{Narrator, in_all, with_token};
use crate::text::names::{actor_name, instant, list};
use crate::text::phrases::{number, seconds};

impl Narrator<'_> {
    pub(super) fn log_turn(&self, client: ClientId, moment: &TurnMoment) -> String {
        let service = self.words.name;
        let names = |servers: &[Node]| {
            list(&servers.iter().map(|it| actor_name(*it, self.setup)).collect::<Vec<String>>())
        };
        match *moment {
            TurnMoment::Queued(Some(token)) => {
                format!("{client} has to wait. {service} gives it token {token} already.")
            }
            TurnMoment::Queued(None) => format!("{client} has to wait."),
            TurnMoment::Granted(grant) => self.log_grant(client, grant),
            TurnMoment::Ended(end) => self.log_end(client, end),
            TurnMoment::StaysLocked { missed: true } => {
                format!("The pool runs {client}’s unlock on another connection. The lock stays.")
            }
            TurnMoment::StaysLocked { missed: false } => {
                format!(
                    "{client} unlocks. The lock stays: its connection has taken it more than once."
                )
            }
            TurnMoment::Remembered => {
                format!(
                    "The replica has not heard that {client}’s lock has ended, so {client} has it again."
                )
            }
            TurnMoment::HeldBack { until } => format!(
                "{service} gives the lock to nobody until {}, because its holder has failed.",
                instant(until)
            ),
            TurnMoment::WaiterGone { has_left: true } => format!("{client} leaves the queue."),
            TurnMoment::WaiterGone { has_left: false } => {
                format!("{client}’s session is over, and so is its place in the queue.")
            }
            TurnMoment::NothingToRelease => {
                format!("{service} has nothing to take back. {client}’s lock was gone already.")
            }
            TurnMoment::Prolonged { by, times } => {
                format!(
                    "{by} renews the key without looking whose it is. It is {client}’s.{}",
                    in_all(times)
                )
            }
            TurnMoment::KeysSet { ref servers, value } => {
                let set = if servers.len() == 1 { "sets" } else { "set" };
                format!("{} {set} the key to {client}’s value {value}.", names(servers))
            }
            TurnMoment::KeysGone { ref servers, why } => {
                let (delete, clocks) =
                    if servers.len() == 1 { ("deletes", "clock") } else { ("delete", "clocks") };
                match why {
                    Ended::Forgotten => format!("So {client}’s key there is gone."),
                    Ended::Expired => {
                        format!("{client}’s key expires, by the {clocks} of {}.", names(servers))
                    }
                    Ended::Deleted { .. }
                    | Ended::Released
                    | Ended::Revoked
                    | Ended::Disconnected
                    | Ended::Shared => {
                        format!("{} {delete} {client}’s key.", names(servers))
                    }
                }
            }
        }
    }

    pub(super) fn caption_turn(&self, client: ClientId, moment: &TurnMoment) -> Option<String> {
        Some(match *moment {
            TurnMoment::Granted(grant) => self.caption_grant(client, grant)?,
            TurnMoment::Ended(end) => self.caption_end(client, end)?,
            TurnMoment::HeldBack { until } => format!(
                "{} gives the lock to nobody for {}, in case {client} still writes.",
                self.words.name,
                seconds(until.since(self.at))
            ),
            TurnMoment::Prolonged { by, .. } => {
                format!("{by} renews its lease. But the key is {client}’s by now.")
            }
            TurnMoment::Remembered => {
                format!("The new server thinks that {client} still has the lock.")
            }
            TurnMoment::StaysLocked { missed: true } => {
                format!("{client} unlocks on another connection. The lock stays.")
            }
            _ => return None,
        })
    }

    fn log_grant(&self, client: ClientId, grant: Grant) -> String {
        let (service, all) = (self.words.name, self.setup.servers());
        match grant.kind {
            GrantKind::Unnoticed => {
                format!("{service} gives the lock to {client}. {client} does not hear of it.")
            }
            GrantKind::Revived if self.setup.profile().is_timed_by_waiters() => {
                format!(
                    "{client}’s library takes the lock again. {client} never learns that it was gone."
                )
            }
            GrantKind::Revived => {
                format!("{service} sets {client}’s key again, as if it had never been gone.")
            }
            GrantKind::Asked if all > 1 => {
                format!("{client} has {} of {all} servers. That is a majority.", grant.servers)
            }
            GrantKind::Asked => {
                format!("{service} gives the lock to {client}{}.", with_token(grant.token))
            }
        }
    }

    fn caption_grant(&self, id: ClientId, grant: Grant) -> Option<String> {
        Some(match grant.beginning? {
            Beginning::Strayed(by) => {
                let what = by.map_or("lost".into(), |by| format!("held up for {}", seconds(by)));
                format!("{} gives {id} the lock, but the news is {what}.", self.words.name)
            }
            Beginning::Retaken => {
                format!("{id}’s library takes the lock again, and tells {id} nothing.")
            }
            Beginning::Heard { period: Some(period), is_second: true, .. } => {
                format!("{id} finds the lock free, and begins job {period} too.")
            }
            Beginning::Heard { period: Some(period), .. } => {
                format!("{id} gets the lock, and begins job {period}.")
            }
            Beginning::Heard { .. } if self.setup.workload.kind().is_leader() => {
                format!("{id} gets the lock, and leads.")
            }
            Beginning::Heard { is_token_used, handover, .. } => {
                self.handover(id, grant, is_token_used, handover)
            }
        })
    }

    /// That a client gets the lock, and why it does.
    fn handover(
        &self,
        id: ClientId,
        grant: Grant,
        is_token_used: bool,
        handover: Handover,
    ) -> String {
        // A token that nobody checks would only distract.
        let token = grant.token.filter(|_| self.setup.check.policy() == Policy::Fencing);
        let which = if is_token_used { "used" } else { "higher" };
        let and = token.map(|token| format!(", and a {which} token: {token}")).unwrap_or_default();
        let all = usize::from(self.setup.servers());
        let part = (all > 1 && grant.servers < all)
            .then(|| format!("{} of {} servers", number(grant.servers), number(all)));
        match (handover, part) {
            (Handover::First, Some(part)) => {
                format!("{id} gets the lock from {part}. That is enough.")
            }
            (Handover::First, None) => {
                match (token, self.setup.granted_lease().finite().map(seconds)) {
                    _ if !self.setup.profile().has_lease() => {
                        format!("{id} gets the lock. It lasts as long as the connection.")
                    }
                    (_, None) => format!("{id} gets the lock. It never expires."),
                    (None, Some(lease)) => format!("{id} gets the lock. Its lease lasts {lease}."),
                    (Some(token), Some(lease)) => {
                        format!("{id} gets the lock on a lease of {lease}, and token {token}.")
                    }
                }
            }
            (Handover::Again, _) => format!("{id} gets the lock again{and}."),
            (Handover::Unused, _) => format!("Now {id} gets the lock{and}."),
            (Handover::Released(last), _) => {
                format!("{last} is done. Now {id} gets the lock{and}.")
            }
            (Handover::Delayed, _) => format!("Only now does {id} get the lock{and}."),
            (Handover::Lost { goes_on: true, .. }, Some(part)) => {
                format!("{id} gets {part}. So it has the lock too.")
            }
            (Handover::Lost { .. }, Some(part)) => format!("{id} gets the lock from {part}."),
            (Handover::Lost { goes_on: true, ran_out: false }, None) => {
                format!("So {id} gets the lock too{and}.")
            }
            (Handover::Lost { .. }, None) => format!("So {id} gets the lock{and}."),
        }
    }

    fn log_end(&self, client: ClientId, TurnEnd { why, servers, believes, .. }: TurnEnd) -> String {
        let unknown = if believes { format!(" {client} does not know.") } else { String::new() };
        let all = self.setup.servers();
        match why {
            _ if all > 1 => format!(
                "{client} has only {servers} of {all} servers now. That is no majority.{unknown}"
            ),
            Ended::Forgotten => format!("So {client}’s lock is gone.{unknown}"),
            Ended::Deleted { by } => format!(
                "{by} deletes the key without looking whose it is. It is {client}’s.{unknown}"
            ),
            Ended::Released => format!("{} takes the lock back from {client}.", self.words.name),
            Ended::Shared => {
                format!("The pool runs this request on the connection that has {client}’s lock.")
            }
            Ended::Expired | Ended::Disconnected => (self.words.expired)(client),
            Ended::Revoked => format!("Somebody takes the lock away from {client}.{unknown}"),
        }
    }

    fn caption_end(&self, id: ClientId, TurnEnd { why, end, .. }: TurnEnd) -> Option<String> {
        let (service, profile) = (self.words.name, self.setup.profile());
        let is_told = matches!(profile.protocol, Protocol::Sessions(rules) if rules.holder_watches);
        Some(match (why, end?) {
            (Ended::Deleted { by }, _) => {
                format!("{by} gives the lock back. But it is {id}’s by now.")
            }
            (Ended::Disconnected, _) => format!("{service} sees that {id}’s connection is gone."),
            (Ended::Shared, _) => {
                format!("The pool hands out the connection that has {id}’s lock.")
            }
            (Ended::Revoked, _) if is_told => format!("Somebody takes the lock from {id}."),
            (Ended::Revoked, _) => format!("Somebody takes the lock from {id}. {id} is not told."),
            (Ended::Released, _) if self.setup.workload.kind().repeats() => {
                format!("{id} releases the lock.")
            }
            (_, End::ReleasedEarly) => {
                format!("{id} releases the lock before its write is confirmed.")
            }
            (_, End::Misjudged) => format!("The clocks differ, so {id}’s lease looks over."),
            (_, End::Lapsed { lapse, .. }) => match lapse {
                Lapse::Gone => "The lease runs out.".into(),
                Lapse::GaveUp if profile.is_timed_by_waiters() => {
                    "The waiter has seen no renewal for a whole lease.".into()
                }
                Lapse::GaveUp => format!("{service} ends the lease."),
                Lapse::Frozen => format!("The lease is over, but {id} is still frozen."),
                Lapse::Writing => format!("The lease is over. {id}’s write is still on its way."),
                Lapse::Working => format!("The lease is over. {id} does not notice."),
            },
            (_, End::Plain | End::ServiceFault) => return None,
        })
    }
}
