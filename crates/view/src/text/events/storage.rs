//! Describes storage events.

use locksim_analysis::annotation::{StorageAnnotation, WriteAcceptance, WriteRejection};
use locksim_model::event::{RejectReason, Write, WriteBlockReason};
use locksim_model::{Generation, StorageCheckKind};

use super::Narrator;
use crate::text::phrases::describe_rejection;

impl Narrator<'_> {
    pub(super) fn log_storage(&self, annotation: StorageAnnotation) -> String {
        match annotation {
            StorageAnnotation::JobDue(period) => format!("Job {period} is due."),
            StorageAnnotation::WriteBlocked(client, WriteBlockReason::Partition) => format!(
                "{client}’s write uses the same connection as its lock, so the partition blocks it."
            ),
            StorageAnnotation::WriteBlocked(client, WriteBlockReason::Outage)
                if self.setup.check.kind() == StorageCheckKind::Transaction =>
            {
                format!("The database is unavailable, so {client}’s write is blocked.")
            }
            StorageAnnotation::WriteBlocked(client, WriteBlockReason::Outage) => format!(
                "Storage asks {} to validate {client}’s token but gets no reply, so the write is blocked.",
                self.service_text.name
            ),
            StorageAnnotation::Accepted(accepted) => self.log_accepted_write(accepted),
            StorageAnnotation::Rejected(WriteRejection { write, reason, .. }) => {
                self.log_rejected_write(write, reason)
            }
        }
    }

    pub(super) fn caption_storage(&self, annotation: StorageAnnotation) -> Option<String> {
        match annotation {
            StorageAnnotation::JobDue(_) | StorageAnnotation::WriteBlocked(..) => None,
            StorageAnnotation::Accepted(accepted) => Some(self.caption_accepted_write(accepted)),
            StorageAnnotation::Rejected(rejection) => Some(self.caption_rejected_write(rejection)),
        }
    }

    fn log_accepted_write(&self, accepted: WriteAcceptance) -> String {
        let client = accepted.write.client;
        if let Some(period) = accepted.write.period {
            let duplicate = if accepted.is_duplicate { " It is a duplicate." } else { "" };
            return format!("The receiver accepts {client}’s email for job {period}.{duplicate}");
        }
        let caveat = if !accepted.is_late {
            String::new()
        } else if self.setup.workload.releases_early() || !self.setup.profile().has_lease() {
            format!(" even though {client} no longer holds the lock")
        } else {
            format!(" even though {client}’s lease has expired")
        };
        let effect = match accepted.unread_writer {
            Some(writer) if writer == client => format!("It replaces a newer write by {client}."),
            Some(writer) => format!("It replaces {writer}’s line, which {client} never read."),
            None => format!("It adds {client}’s line to the file."),
        };
        if self.replaced_client.is_some() {
            return format!("Storage accepts the write of {client}’s previous process. {effect}");
        }
        format!("Storage accepts {client}’s write{caveat}. {effect}")
    }

    fn caption_accepted_write(&self, accepted: WriteAcceptance) -> String {
        let id = accepted.write.client;
        match (accepted.write.period, accepted.overwritten_client) {
            (Some(_), _) if accepted.is_duplicate => {
                format!("Client {id} sends a duplicate of the email.")
            }
            (Some(period), _) => format!("Client {id} sends the email for job {period}."),
            (_, None) if self.replaced_client.is_some() => {
                format!("The write of {id}’s previous process finally arrives.")
            }
            (_, Some(victim)) if victim == id && accepted.write.generation != Generation::FIRST => {
                format!("Client {id} overwrites a write that it has not read.")
            }
            (_, Some(victim)) if accepted.is_slow => {
                format!("{id}’s write finally arrives and overwrites {victim}’s.")
            }
            (_, Some(victim)) => {
                format!("Client {id} writes back its stale copy, without {victim}’s line.")
            }
            _ if accepted.is_late && accepted.released_early => {
                format!("{id}’s write arrives after {id} has released the lock.")
            }
            _ if accepted.is_late && !self.setup.profile().has_lease() => {
                format!("{id}’s write arrives after {id} has lost the lock.")
            }
            _ if accepted.is_late => {
                format!("Storage accepts {id}’s write after {id}’s lease has expired.")
            }
            _ if self.setup.workload.kind().is_leader() => {
                format!("Client {id} keeps writing updates.")
            }
            _ if accepted.is_slow => format!("{id}’s write arrives."),
            _ if accepted.preserves_other_data => {
                format!("Client {id} has read the latest data and adds its line.")
            }
            _ => format!("Storage accepts {id}’s write."),
        }
    }

    fn log_rejected_write(&self, write: Write, reason: RejectReason) -> String {
        let client = write.client;
        let cause = match (reason, write.token) {
            (RejectReason::Duplicate, _) => "it has already seen this idempotency key".into(),
            _ if write.period.is_some() => "the token is stale".into(),
            (RejectReason::StaleToken { highest }, Some(token)) => {
                format!("it carries token {token}, and storage has already seen {highest}")
            }
            (RejectReason::StaleToken { .. }, None) => "it carries no token".into(),
            (RejectReason::VersionMismatch { stored }, _) => {
                format!(
                    "{client} read version {}, but the current version is {stored}",
                    write.base_version
                )
            }
            (RejectReason::LockValueMismatch { stored }, _) => {
                let stored = stored.map(|value| value.to_string()).unwrap_or_default();
                format!("another client has since recorded the lock value {stored}")
            }
            (RejectReason::TransactionAborted, _) => {
                return format!(
                    "Client {client} has lost the lock, so the database does not commit its write."
                );
            }
            (RejectReason::InvalidSequencer, _) => {
                return format!(
                    "Storage asks {} to validate {client}’s sequencer. It is no longer valid, so \
                     storage rejects the write.",
                    self.service_text.name
                );
            }
        };
        match write.period {
            Some(period) => {
                format!("The receiver drops {client}’s email for job {period} because {cause}.")
            }
            None => format!("Storage rejects {client}’s write because {cause}."),
        }
    }

    fn caption_rejected_write(&self, rejection: WriteRejection) -> String {
        let WriteRejection { write, reason, is_late, has_lock, last_writer, .. } = rejection;
        let id = write.client;
        let is_conflict =
            !is_late && write.period.is_none() && reason != RejectReason::TransactionAborted;
        match last_writer {
            _ if !is_conflict => describe_rejection(&write, reason, self.setup),
            Some(last) if has_lock => format!(
                "Client {id} holds the lock, but {last} wrote first, so storage rejects {id}’s write."
            ),
            Some(last) if !self.setup.profile().has_lease() => {
                format!("Client {last} wrote first, so storage rejects {id}’s write.")
            }
            Some(last) => format!(
                "{id}’s lease is still valid, but {last} wrote first, so storage rejects {id}’s write."
            ),
            None => format!("Client {id} holds the lock, but storage rejects its write."),
        }
    }
}
