//! Describes lock ownership from the lock service's point of view.

use locksim_analysis::annotation::{
    Grant, GrantEffect, GrantKind, Handover, TenureAnnotation, TenureEnd, TenureEndKind,
};
use locksim_model::activity::Activity;
use locksim_model::event::{LockEndReason, Node};

use locksim_model::ClientId;

use super::{Narrator, repeat_count_suffix, token_suffix};
use crate::text::library::renewer_name;
use crate::text::names::{actor_name, format_instant, join_with_and};
use crate::text::phrases::{format_duration, next_token_suffix, spell_number};
use crate::text::services::{ReleaseText, release_text};

impl Narrator<'_> {
    pub(super) fn log_tenure(&self, client: ClientId, annotation: &TenureAnnotation) -> String {
        let service = self.service_text.name;
        let has_queue = !self.setup.waiters_race();
        let names = |servers: &[Node]| {
            join_with_and(
                &servers
                    .iter()
                    .map(|&server| actor_name(server, self.setup))
                    .collect::<Vec<String>>(),
            )
        };
        match *annotation {
            TenureAnnotation::Queued(_) if !has_queue => {
                format!("Client {client} finds the lock taken, and watches its key.")
            }
            TenureAnnotation::WaiterRemoved { has_left: true } if !has_queue => {
                format!("Client {client} stops waiting.")
            }
            TenureAnnotation::WaiterRemoved { .. } if !has_queue => {
                format!("{client}’s session ends.")
            }
            TenureAnnotation::Queued(Some(token)) => {
                format!(
                    "Client {client} joins the queue. {service} assigns it token {token} in advance."
                )
            }
            TenureAnnotation::Queued(None) => format!("Client {client} joins the queue."),
            TenureAnnotation::Granted(grant) => self.log_grant(client, grant),
            TenureAnnotation::Inherited => {
                format!("{client}’s new process has the same identity, so it takes over the lock.")
            }
            TenureAnnotation::Ended(end) => self.log_tenure_end(client, end),
            TenureAnnotation::UnlockIneffective { wrong_connection: true } => {
                format!(
                    "The pool runs {client}’s unlock on a different connection, so the lock is not released."
                )
            }
            TenureAnnotation::UnlockIneffective { wrong_connection: false } => {
                format!(
                    "Client {client} unlocks, but the lock stays held because its connection acquired it more than once."
                )
            }
            TenureAnnotation::StaleLockRestored => {
                format!(
                    "The replica missed the removal of {client}’s lock, so {client} holds it again."
                )
            }
            TenureAnnotation::LockDelayBegan { until } => format!(
                "{service} will not grant the lock until {} because its last holder failed.",
                format_instant(until)
            ),
            TenureAnnotation::WaiterRemoved { has_left: true } => {
                format!("Client {client} leaves the queue.")
            }
            TenureAnnotation::WaiterRemoved { has_left: false } => {
                format!("{client}’s session ends, so it loses its place in the queue.")
            }
            TenureAnnotation::NothingToRelease => {
                format!(
                    "{service} has nothing to release because {client} no longer holds the lock."
                )
            }
            TenureAnnotation::RenewedByOther { by, count } => {
                format!(
                    "Client {by} renews the key without checking its owner, which is now {client}.{}",
                    repeat_count_suffix(count)
                )
            }
            TenureAnnotation::KeysSet { ref servers, value } => {
                let set = if servers.len() == 1 { "sets" } else { "set" };
                format!("{} {set} the key to {client}’s lock value {value}.", names(servers))
            }
            TenureAnnotation::KeysRemoved { ref servers, reason } => {
                let delete = if servers.len() == 1 { "deletes" } else { "delete" };
                match reason {
                    LockEndReason::StateLost => {
                        format!("As a result, {client}’s key is lost on {}.", names(servers))
                    }
                    LockEndReason::Expired => {
                        format!("{client}’s key expires on {}.", names(servers))
                    }
                    LockEndReason::Revoked => {
                        format!("{client}’s key is revoked on {}.", names(servers))
                    }
                    LockEndReason::Deleted { .. }
                    | LockEndReason::Released
                    | LockEndReason::Disconnected
                    | LockEndReason::NodeFailed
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
        annotation: &TenureAnnotation,
    ) -> Option<String> {
        Some(match *annotation {
            TenureAnnotation::Granted(grant) => self.caption_grant(client, grant)?,
            TenureAnnotation::Inherited => self.log_tenure(client, annotation),
            TenureAnnotation::Ended(end) => self.caption_tenure_end(client, end)?,
            TenureAnnotation::LockDelayBegan { until } => format!(
                "{} withholds the lock for {} in case {client} is still writing.",
                self.service_text.name,
                format_duration(until.since(self.at))
            ),
            TenureAnnotation::RenewedByOther { by, .. } => {
                format!("Client {by} renews the key, but it now belongs to {client}.")
            }
            TenureAnnotation::StaleLockRestored => {
                format!("The new primary thinks {client} still holds the lock.")
            }
            TenureAnnotation::UnlockIneffective { wrong_connection: true } => {
                format!("Client {client} unlocks on the wrong connection, so the lock stays held.")
            }
            _ => return None,
        })
    }

    fn log_grant(&self, client: ClientId, grant: Grant) -> String {
        let service = self.service_text.name;
        let all = self.setup.servers();
        match grant.kind {
            GrantKind::Unwanted => format!(
                "{service} grants {client}’s pending request, but {client} does not learn that in time for its job."
            ),
            GrantKind::Unnoticed => {
                format!("{service} grants the lock to {client}, but {client} never learns of it.")
            }
            GrantKind::RecreatedByRenewal if self.setup.profile().is_timed_by_waiters() => {
                format!(
                    "{client}’s {} reacquires the lock, and {client} never learns that it was lost.",
                    renewer_name(self.params)
                )
            }
            GrantKind::RecreatedByRenewal => {
                format!("{service} recreates {client}’s key as if it had never been lost.")
            }
            GrantKind::Requested if all > 1 => {
                format!(
                    "Client {client} holds the lock on {} of {all} servers, which is a majority.",
                    grant.server_count
                )
            }
            GrantKind::Requested => {
                format!("{service} grants the lock to {client}{}.", token_suffix(grant.token))
            }
        }
    }

    fn caption_grant(&self, id: ClientId, grant: Grant) -> Option<String> {
        Some(match grant.effect? {
            GrantEffect::ReplyDelayed(by) => {
                let fate =
                    by.map_or("lost".into(), |by| format!("delayed by {}", format_duration(by)));
                format!("{} grants {id} the lock, but the reply is {fate}.", self.service_text.name)
            }
            GrantEffect::Reacquired => {
                format!(
                    "{id}’s {} reacquires the lock without telling {id}.",
                    renewer_name(self.params)
                )
            }
            GrantEffect::WorkStarted { period: Some(period), is_duplicate_job: true, .. } => {
                format!("Client {id} finds the lock free and also starts job {period}.")
            }
            GrantEffect::WorkStarted { period: Some(period), .. } => {
                format!("Client {id} acquires the lock and starts job {period}.")
            }
            GrantEffect::WorkStarted { .. } if self.setup.workload.kind().is_leader() => {
                format!("Client {id} acquires the lock and becomes leader.")
            }
            GrantEffect::WorkStarted { is_token_reused, handover, .. } => {
                self.caption_handover(id, grant, is_token_reused, handover)
            }
        })
    }

    /// Returns the caption for an acquisition, including how the lock became free.
    fn caption_handover(
        &self,
        id: ClientId,
        grant: Grant,
        is_token_reused: bool,
        handover: Handover,
    ) -> String {
        // Mention the token only if storage checks it.
        let token = self.setup.check.checked_token(grant.token);
        let with_token =
            token.map(|token| next_token_suffix(token, is_token_reused)).unwrap_or_default();
        let all = usize::from(self.setup.servers());
        let quorum = if all > 1 && grant.server_count < all {
            Some(format!("{} of {} servers", spell_number(grant.server_count), spell_number(all)))
        } else {
            None
        };

        match (handover, quorum) {
            (Handover::FirstGrant, Some(_)) => format!(
                "{} needs a majority of {} {} servers: {id} locks {}.",
                self.service_text.name,
                spell_number(all),
                self.service_text.server_software,
                spell_number(grant.server_count)
            ),
            (Handover::FirstGrant, None) => {
                match (token, self.setup.profile().lease().map(format_duration)) {
                    _ if !self.setup.profile().has_lease() => {
                        format!("Client {id} acquires the lock for the life of its connection.")
                    }
                    (_, None) => format!("Client {id} acquires the lock, which never expires."),
                    (None, Some(lease)) => {
                        format!("Client {id} acquires the lock with a lease of {lease}.")
                    }
                    (Some(token), Some(lease)) => {
                        format!(
                            "Client {id} acquires the lock with token {token} and a lease of {lease}."
                        )
                    }
                }
            }
            (Handover::SameClient, _) => format!("Client {id} reacquires the lock{with_token}."),
            (Handover::ReleasedUnused, _) => {
                format!("Client {id} now acquires the lock{with_token}.")
            }
            (Handover::Released(last), _) => {
                format!("Client {last} is done, so {id} acquires the lock{with_token}.")
            }
            (Handover::AfterLockDelay, _) => {
                format!("Client {id} finally acquires the lock{with_token}.")
            }
            (Handover::Lost { holder_continues: true, .. }, Some(quorum)) => {
                format!("Client {id} locks {quorum}, so it also holds the lock.")
            }
            (Handover::Lost { .. }, Some(quorum)) => {
                format!("Client {id} acquires the lock on {quorum}.")
            }
            (Handover::Lost { holder_continues: true, lease_expired: false }, None) => {
                format!("As a result, {id} also acquires the lock{with_token}.")
            }
            (Handover::Lost { .. }, None) => {
                format!("Client {id} now acquires the lock{with_token}.")
            }
        }
    }

    fn log_tenure_end(
        &self,
        client: ClientId,
        TenureEnd { reason, server_count, believes_held, .. }: TenureEnd,
    ) -> String {
        let unaware = if believes_held {
            format!(" Client {client} is unaware of this.")
        } else {
            String::new()
        };
        let all = self.setup.servers();
        match reason {
            _ if all > 1 => format!(
                "Client {client} now holds the lock on {server_count} of {all} servers, which is \
                 not a majority.{unaware}"
            ),
            LockEndReason::StateLost => format!("As a result, {client}’s lock is lost.{unaware}"),
            LockEndReason::Deleted { by } => {
                let ReleaseText { verb, object } = release_text(self.setup.service.kind());
                format!(
                    "Client {by} {verb} the {object} without checking its owner, which is now \
                     {client}.{unaware}"
                )
            }
            LockEndReason::Released => {
                format!("{} processes {client}’s release.", self.service_text.name)
            }
            LockEndReason::ConnectionReused => {
                format!("The pool runs this request on the connection that holds {client}’s lock.")
            }
            LockEndReason::Expired | LockEndReason::Disconnected => {
                (self.service_text.describe_expiry)(client)
            }
            LockEndReason::NodeFailed => self.node_failure(client),
            LockEndReason::Revoked => {
                format!("{client}’s lock is revoked.{unaware}")
            }
        }
    }

    fn node_failure(&self, client: ClientId) -> String {
        let service = self.service_text.name;
        format!("{service} declares {client}’s node failed, which ends its session.")
    }

    fn caption_tenure_end(
        &self,
        id: ClientId,
        TenureEnd { reason, kind, believes_held, .. }: TenureEnd,
    ) -> Option<String> {
        let service = self.service_text.name;
        let profile = self.setup.profile();

        Some(match (reason, kind?) {
            (LockEndReason::Deleted { by }, _) => {
                format!("Client {by} releases the lock, but it now belongs to {id}.")
            }
            (LockEndReason::Disconnected, _) => {
                format!("{service} detects that {id}’s connection is gone.")
            }
            (LockEndReason::NodeFailed, _) => self.node_failure(id),
            (LockEndReason::ConnectionReused, _) => {
                format!("The pool hands out the connection that holds {id}’s lock.")
            }
            (LockEndReason::Revoked, _) if profile.notifies_holder() => {
                format!("{id}’s lock is revoked.")
            }
            (LockEndReason::Revoked, _) => {
                format!("{id}’s lock is revoked, but {id} is not notified.")
            }
            (LockEndReason::Released, _) if self.setup.workload.kind().repeats() => {
                format!("Client {id} releases the lock.")
            }
            (_, TenureEndKind::ReleasedEarly) => {
                format!("Client {id} releases the lock before its write is confirmed.")
            }
            (_, TenureEndKind::ClockSkew) => {
                format!("Clock skew makes {id}’s lease appear expired.")
            }
            (_, TenureEndKind::Expired { activity, has_aborted, .. }) => match activity {
                Activity::Dead => "The lease expires.".into(),
                _ if has_aborted && profile.is_timed_by_waiters() => {
                    "The waiter has seen no renewal for a full lease period.".into()
                }
                _ if has_aborted => format!("{service} expires the lease."),
                Activity::Paused if believes_held => {
                    format!("The lease expires while {id} is still paused.")
                }
                Activity::Writing => {
                    format!("The lease expires while {id}’s write is still in flight.")
                }
                Activity::Reading | Activity::Working | Activity::Hung => {
                    format!("The lease expires, but {id} does not notice.")
                }
                Activity::Idle
                | Activity::Waiting(_)
                | Activity::Paused
                | Activity::DeferringRelease
                | Activity::Releasing
                | Activity::Leaking => "The lease expires.".into(),
            },
            (_, TenureEndKind::Ordinary | TenureEndKind::ServiceFault) => return None,
        })
    }
}
