//! Sentences about who has the lock, by the account of the service.

use locksim_analysis::annotation::{
    Grant, GrantEffect, GrantKind, Handover, StateAtExpiry, TenureAnnotation, TenureEnd,
    TenureEndKind,
};
use locksim_model::{ClientId, LockEndReason, Node, Protocol, StorageCheckKind};

use super::{Narrator, repeat_count_suffix, token_suffix};
use crate::text::names::{actor_name, format_instant, join_with_and};
use crate::text::phrases::{format_duration, spell_number};

impl Narrator<'_> {
    pub(super) fn log_tenure(&self, client: ClientId, moment: &TenureAnnotation) -> String {
        let service = self.service_text.name;
        let names = |servers: &[Node]| {
            join_with_and(
                &servers.iter().map(|it| actor_name(*it, self.setup)).collect::<Vec<String>>(),
            )
        };
        match *moment {
            TenureAnnotation::Queued(Some(token)) => {
                format!("{client} has to wait. {service} gives it token {token} already.")
            }
            TenureAnnotation::Queued(None) => format!("{client} has to wait."),
            TenureAnnotation::Granted(grant) => self.log_grant(client, grant),
            TenureAnnotation::Ended(end) => self.log_tenure_end(client, end),
            TenureAnnotation::UnlockIneffective { wrong_connection: true } => {
                format!("The pool runs {client}’s unlock on another connection. The lock stays.")
            }
            TenureAnnotation::UnlockIneffective { wrong_connection: false } => {
                format!(
                    "{client} unlocks. The lock stays: its connection has taken it more than once."
                )
            }
            TenureAnnotation::StaleLockRestored => {
                format!(
                    "The replica has not heard that {client}’s lock has ended, so {client} has it again."
                )
            }
            TenureAnnotation::LockDelayBegan { until } => format!(
                "{service} gives the lock to nobody until {}, because its holder has failed.",
                format_instant(until)
            ),
            TenureAnnotation::WaiterRemoved { has_left: true } => {
                format!("{client} leaves the queue.")
            }
            TenureAnnotation::WaiterRemoved { has_left: false } => {
                format!("{client}’s session is over, and so is its place in the queue.")
            }
            TenureAnnotation::NothingToRelease => {
                format!("{service} has nothing to take back. {client}’s lock was gone already.")
            }
            TenureAnnotation::RenewedByOther { by, count } => {
                format!(
                    "{by} renews the key without looking whose it is. It is {client}’s.{}",
                    repeat_count_suffix(count)
                )
            }
            TenureAnnotation::KeysSet { ref servers, value } => {
                let set = if servers.len() == 1 { "sets" } else { "set" };
                format!("{} {set} the key to {client}’s value {value}.", names(servers))
            }
            TenureAnnotation::KeysRemoved { ref servers, reason } => {
                let (delete, clocks) =
                    if servers.len() == 1 { ("deletes", "clock") } else { ("delete", "clocks") };
                match reason {
                    LockEndReason::StateLost => format!("So {client}’s key there is gone."),
                    LockEndReason::Expired => {
                        format!("{client}’s key expires, by the {clocks} of {}.", names(servers))
                    }
                    LockEndReason::Deleted { .. }
                    | LockEndReason::Released
                    | LockEndReason::Revoked
                    | LockEndReason::Disconnected
                    | LockEndReason::ConnectionReused => {
                        format!("{} {delete} {client}’s key.", names(servers))
                    }
                }
            }
        }
    }

    pub(super) fn caption_tenure(
        &self,
        client: ClientId,
        moment: &TenureAnnotation,
    ) -> Option<String> {
        Some(match *moment {
            TenureAnnotation::Granted(grant) => self.caption_grant(client, grant)?,
            TenureAnnotation::Ended(end) => self.caption_tenure_end(client, end)?,
            TenureAnnotation::LockDelayBegan { until } => format!(
                "{} gives the lock to nobody for {}, in case {client} still writes.",
                self.service_text.name,
                format_duration(until.since(self.at))
            ),
            TenureAnnotation::RenewedByOther { by, .. } => {
                format!("{by} renews its lease. But the key is {client}’s by now.")
            }
            TenureAnnotation::StaleLockRestored => {
                format!("The new server thinks that {client} still has the lock.")
            }
            TenureAnnotation::UnlockIneffective { wrong_connection: true } => {
                format!("{client} unlocks on another connection. The lock stays.")
            }
            _ => return None,
        })
    }

    fn log_grant(&self, client: ClientId, grant: Grant) -> String {
        let (service, all) = (self.service_text.name, self.setup.servers());
        match grant.kind {
            GrantKind::Unnoticed => {
                format!("{service} gives the lock to {client}. {client} does not hear of it.")
            }
            GrantKind::RecreatedByRenewal if self.setup.profile().is_timed_by_waiters() => {
                format!(
                    "{client}’s library takes the lock again. {client} never learns that it was gone."
                )
            }
            GrantKind::RecreatedByRenewal => {
                format!("{service} sets {client}’s key again, as if it had never been gone.")
            }
            GrantKind::Requested if all > 1 => {
                format!("{client} has {} of {all} servers. That is a majority.", grant.server_count)
            }
            GrantKind::Requested => {
                format!("{service} gives the lock to {client}{}.", token_suffix(grant.token))
            }
        }
    }

    fn caption_grant(&self, id: ClientId, grant: Grant) -> Option<String> {
        Some(match grant.effect? {
            GrantEffect::ReplyDelayed(by) => {
                let what =
                    by.map_or("lost".into(), |by| format!("held up for {}", format_duration(by)));
                format!("{} gives {id} the lock, but the news is {what}.", self.service_text.name)
            }
            GrantEffect::Reacquired => {
                format!("{id}’s library takes the lock again, and tells {id} nothing.")
            }
            GrantEffect::WorkStarted { period: Some(period), is_duplicate_job: true, .. } => {
                format!("{id} finds the lock free, and begins job {period} too.")
            }
            GrantEffect::WorkStarted { period: Some(period), .. } => {
                format!("{id} gets the lock, and begins job {period}.")
            }
            GrantEffect::WorkStarted { .. } if self.setup.workload.kind().is_leader() => {
                format!("{id} gets the lock, and leads.")
            }
            GrantEffect::WorkStarted { is_token_reused, handover, .. } => {
                self.caption_handover(id, grant, is_token_reused, handover)
            }
        })
    }

    /// That a client gets the lock, and why it does.
    fn caption_handover(
        &self,
        id: ClientId,
        grant: Grant,
        is_token_used: bool,
        handover: Handover,
    ) -> String {
        // A token that nobody checks would only distract.
        let token = grant.token.filter(|_| self.setup.check.kind() == StorageCheckKind::Fencing);
        let which = if is_token_used { "used" } else { "higher" };
        let and = token.map(|token| format!(", and a {which} token: {token}")).unwrap_or_default();
        let all = usize::from(self.setup.servers());
        let part = (all > 1 && grant.server_count < all).then(|| {
            format!("{} of {} servers", spell_number(grant.server_count), spell_number(all))
        });
        match (handover, part) {
            (Handover::FirstGrant, Some(part)) => {
                format!("{id} gets the lock from {part}. That is enough.")
            }
            (Handover::FirstGrant, None) => {
                match (token, self.setup.granted_lease().finite().map(format_duration)) {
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
            (Handover::SameClient, _) => format!("{id} gets the lock again{and}."),
            (Handover::ReleasedUnused, _) => format!("Now {id} gets the lock{and}."),
            (Handover::Released(last), _) => {
                format!("{last} is done. Now {id} gets the lock{and}.")
            }
            (Handover::AfterLockDelay, _) => format!("Only now does {id} get the lock{and}."),
            (Handover::Lost { holder_continues: true, .. }, Some(part)) => {
                format!("{id} gets {part}. So it has the lock too.")
            }
            (Handover::Lost { .. }, Some(part)) => format!("{id} gets the lock from {part}."),
            (Handover::Lost { holder_continues: true, lease_expired: false }, None) => {
                format!("So {id} gets the lock too{and}.")
            }
            (Handover::Lost { .. }, None) => format!("So {id} gets the lock{and}."),
        }
    }

    fn log_tenure_end(
        &self,
        client: ClientId,
        TenureEnd { reason, server_count, believes_held, .. }: TenureEnd,
    ) -> String {
        let unknown =
            if believes_held { format!(" {client} does not know.") } else { String::new() };
        let all = self.setup.servers();
        match reason {
            _ if all > 1 => format!(
                "{client} has only {server_count} of {all} servers now. That is no majority.{unknown}"
            ),
            LockEndReason::StateLost => format!("So {client}’s lock is gone.{unknown}"),
            LockEndReason::Deleted { by } => format!(
                "{by} deletes the key without looking whose it is. It is {client}’s.{unknown}"
            ),
            LockEndReason::Released => {
                format!("{} takes the lock back from {client}.", self.service_text.name)
            }
            LockEndReason::ConnectionReused => {
                format!("The pool runs this request on the connection that has {client}’s lock.")
            }
            LockEndReason::Expired | LockEndReason::Disconnected => {
                (self.service_text.describe_expiry)(client)
            }
            LockEndReason::Revoked => {
                format!("Somebody takes the lock away from {client}.{unknown}")
            }
        }
    }

    fn caption_tenure_end(
        &self,
        id: ClientId,
        TenureEnd { reason, kind, .. }: TenureEnd,
    ) -> Option<String> {
        let (service, profile) = (self.service_text.name, self.setup.profile());
        let is_told = matches!(profile.protocol, Protocol::Sessions(rules) if rules.holder_watches);
        Some(match (reason, kind?) {
            (LockEndReason::Deleted { by }, _) => {
                format!("{by} gives the lock back. But it is {id}’s by now.")
            }
            (LockEndReason::Disconnected, _) => {
                format!("{service} sees that {id}’s connection is gone.")
            }
            (LockEndReason::ConnectionReused, _) => {
                format!("The pool hands out the connection that has {id}’s lock.")
            }
            (LockEndReason::Revoked, _) if is_told => format!("Somebody takes the lock from {id}."),
            (LockEndReason::Revoked, _) => {
                format!("Somebody takes the lock from {id}. {id} is not told.")
            }
            (LockEndReason::Released, _) if self.setup.workload.kind().repeats() => {
                format!("{id} releases the lock.")
            }
            (_, TenureEndKind::ReleasedEarly) => {
                format!("{id} releases the lock before its write is confirmed.")
            }
            (_, TenureEndKind::ClockSkew) => {
                format!("The clocks differ, so {id}’s lease looks over.")
            }
            (_, TenureEndKind::Expired { state, .. }) => match state {
                StateAtExpiry::Inactive => "The lease runs out.".into(),
                StateAtExpiry::Aborted if profile.is_timed_by_waiters() => {
                    "The waiter has seen no renewal for a whole lease.".into()
                }
                StateAtExpiry::Aborted => format!("{service} ends the lease."),
                StateAtExpiry::Paused => format!("The lease is over, but {id} is still frozen."),
                StateAtExpiry::Writing => {
                    format!("The lease is over. {id}’s write is still on its way.")
                }
                StateAtExpiry::Working => format!("The lease is over. {id} does not notice."),
            },
            (_, TenureEndKind::Ordinary | TenureEndKind::ServiceFault) => return None,
        })
    }
}
