//! Sentences about the storage.

use locksim_analysis::annotation::{StorageAnnotation, WriteAcceptance, WriteRejection};
use locksim_model::{RejectReason, StorageCheckKind, Write};

use super::Narrator;
use crate::text::names::quoted_value;

impl Narrator<'_> {
    pub(super) fn log_storage(&self, moment: StorageAnnotation) -> String {
        match moment {
            StorageAnnotation::JobDue(period) => format!("Job {period} is due."),
            StorageAnnotation::WriteBlocked(client)
                if self.setup.check.kind() == StorageCheckKind::Transaction =>
            {
                format!("The database is down, so {client}’s write waits.")
            }
            StorageAnnotation::WriteBlocked(client) => format!(
                "The storage asks {} about {client}’s token. Nobody answers, so {client}’s write waits.",
                self.service_text.name
            ),
            StorageAnnotation::Accepted(save) => self.log_accepted_write(save),
            StorageAnnotation::Rejected(WriteRejection { write, reason, .. }) => {
                self.log_rejected_write(write, reason)
            }
        }
    }

    pub(super) fn caption_storage(&self, moment: StorageAnnotation) -> Option<String> {
        match moment {
            StorageAnnotation::JobDue(_) | StorageAnnotation::WriteBlocked(_) => None,
            StorageAnnotation::Accepted(save) => Some(self.caption_accepted_write(save)),
            StorageAnnotation::Rejected(rejection) => Some(self.caption_rejected_write(rejection)),
        }
    }

    fn log_accepted_write(&self, save: WriteAcceptance) -> String {
        let client = save.write.client;
        if let Some(period) = save.write.period {
            let again = if save.is_duplicate { " It has got that e-mail before." } else { "" };
            return format!("The receiver takes {client}’s e-mail of job {period}.{again}");
        }
        let though = if !save.is_late {
            String::new()
        } else if self.setup.workload.releases_early() || !self.setup.profile().has_lease() {
            format!(", though {client} has no lock any more")
        } else {
            format!(", though {client}’s lease is over")
        };
        let effect = match save.unread_writer {
            Some(_) => {
                format!("{} is lost. {client} had never read it.", quoted_value(save.unread_writer))
            }
            None => format!("It now has {}.", quoted_value(Some(client))),
        };
        format!("The storage saves {client}’s data{though}. {effect}")
    }

    fn caption_accepted_write(&self, save: WriteAcceptance) -> String {
        let id = save.write.client;
        match (save.write.period, save.overwritten_client) {
            (Some(_), _) if save.is_duplicate => format!("{id} sends the same e-mail again."),
            (Some(period), _) => format!("{id} sends the e-mail of job {period}."),
            (_, Some(victim)) if save.is_slow => {
                format!("Now {id}’s data arrives, and lands on {victim}’s.")
            }
            (_, Some(victim)) => format!("{id} saves its old copy. {victim}’s line is not in it."),
            _ if save.is_late && save.released_early => {
                format!("{id}’s data arrives, after its release.")
            }
            _ if save.is_late && !self.setup.profile().has_lease() => {
                format!("{id}’s data arrives without the lock.")
            }
            _ if save.is_late => format!("{id} saves its data, after its lease."),
            _ if self.setup.workload.kind().is_leader() => {
                format!("{id} writes one update after another.")
            }
            _ if save.is_slow => format!("{id}’s data arrives."),
            _ if save.preserves_other_data => {
                format!("{id} has read what was saved, and adds its line.")
            }
            _ => format!("{id} saves its data."),
        }
    }

    fn log_rejected_write(&self, write: Write, why: RejectReason) -> String {
        let client = write.client;
        let reason = match (why, write.token) {
            (RejectReason::Duplicate, _) => "it has seen its key before".into(),
            _ if write.period.is_some() => "its token is too old".into(),
            (RejectReason::StaleToken { highest }, Some(token)) => {
                format!("token {token} is lower than {highest}, which it has seen")
            }
            (RejectReason::StaleToken { .. }, None) => "it has no token".into(),
            (RejectReason::VersionMismatch { stored }, _) => {
                format!(
                    "{client} read version {}, and the storage has version {stored} by now",
                    write.base_version
                )
            }
            (RejectReason::LockValueMismatch { stored }, _) => {
                let stored = stored.map(|value| value.to_string()).unwrap_or_default();
                format!("somebody newer has left the value {stored}")
            }
            (RejectReason::TransactionAborted, _) => {
                return format!(
                    "{client}’s lock is gone, so the database does not commit its write."
                );
            }
            (RejectReason::InvalidSequencer, _) => {
                return format!(
                    "The storage asks {} about {client}’s sequencer. It is not valid any more, so \
                     the storage refuses the write.",
                    self.service_text.name
                );
            }
        };
        match write.period {
            Some(period) => {
                format!("The receiver drops {client}’s e-mail of job {period}: {reason}.")
            }
            None => format!("The storage refuses {client}’s write: {reason}."),
        }
    }

    fn caption_rejected_write(&self, rejection: WriteRejection) -> String {
        let WriteRejection { write, reason, is_late, has_lock, last_writer, .. } = rejection;
        let id = write.client;
        match reason {
            RejectReason::Duplicate => {
                format!("The receiver has seen this key before, and drops {id}’s e-mail.")
            }
            _ if write.period.is_some() => {
                format!("{id}’s token is too old. The receiver drops its e-mail.")
            }
            RejectReason::TransactionAborted => {
                format!("{id}’s lock is gone, so its write cannot commit.")
            }
            _ if !is_late => match last_writer {
                Some(last) if has_lock => format!(
                    "{id} has the lock. But {last}’s data came first, so the storage refuses."
                ),
                Some(last) if !self.setup.profile().has_lease() => {
                    format!("{last}’s data came first, so the storage refuses {id}’s.")
                }
                Some(last) => format!(
                    "{id}’s lease is not over. But {last}’s data came first, so the storage refuses."
                ),
                None => format!("{id} has the lock, but the storage refuses its data."),
            },
            RejectReason::StaleToken { highest } => match write.token {
                Some(token) => format!(
                    "{id} brings token {token}. The storage has seen {highest}, and refuses."
                ),
                None => format!("{id} brings no token. The storage refuses."),
            },
            RejectReason::VersionMismatch { .. } => {
                let newer =
                    last_writer.map_or_else(|| "the new".into(), |last| format!("{last}’s"));
                format!("{id} has not read {newer} data. The storage refuses.")
            }
            RejectReason::LockValueMismatch { .. } => {
                "The storage finds another lock value, and refuses.".into()
            }
            RejectReason::InvalidSequencer => {
                format!(
                    "{} says that {id}’s lock is over. The storage refuses.",
                    self.service_text.name
                )
            }
        }
    }
}
