//! Sentences about the storage.

use locksim_analysis::moment::{Rejection, Save, StorageMoment};
use locksim_model::{Policy, Refusal, Write};

use super::Narrator;
use crate::text::names::quoted;

impl Narrator<'_> {
    pub(super) fn log_storage(&self, moment: StorageMoment) -> String {
        match moment {
            StorageMoment::JobDue(period) => format!("Job {period} is due."),
            StorageMoment::Waits(client) if self.setup.check.policy() == Policy::Transaction => {
                format!("The database is down, so {client}’s write waits.")
            }
            StorageMoment::Waits(client) => format!(
                "The storage asks {} about {client}’s token. Nobody answers, so {client}’s write waits.",
                self.words.name
            ),
            StorageMoment::Saved(save) => self.log_save(save),
            StorageMoment::Refused(Rejection { write, why, .. }) => self.log_refusal(write, why),
        }
    }

    pub(super) fn caption_storage(&self, moment: StorageMoment) -> Option<String> {
        match moment {
            StorageMoment::JobDue(_) | StorageMoment::Waits(_) => None,
            StorageMoment::Saved(save) => Some(self.caption_save(save)),
            StorageMoment::Refused(rejection) => Some(self.caption_refusal(rejection)),
        }
    }

    fn log_save(&self, save: Save) -> String {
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
        let effect = match save.unread {
            Some(_) => format!("{} is lost. {client} had never read it.", quoted(save.unread)),
            None => format!("It now has {}.", quoted(Some(client))),
        };
        format!("The storage saves {client}’s data{though}. {effect}")
    }

    fn caption_save(&self, save: Save) -> String {
        let id = save.write.client;
        match (save.write.period, save.victim) {
            (Some(_), _) if save.is_duplicate => format!("{id} sends the same e-mail again."),
            (Some(period), _) => format!("{id} sends the e-mail of job {period}."),
            (_, Some(victim)) if save.is_slow => {
                format!("Now {id}’s data arrives, and lands on {victim}’s.")
            }
            (_, Some(victim)) => format!("{id} saves its old copy. {victim}’s line is not in it."),
            _ if save.is_late && save.is_released => {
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
            _ if save.keeps_lines => format!("{id} has read what was saved, and adds its line."),
            _ => format!("{id} saves its data."),
        }
    }

    fn log_refusal(&self, write: Write, why: Refusal) -> String {
        let client = write.client;
        let reason = match (why, write.token) {
            (Refusal::Duplicate, _) => "it has seen its key before".into(),
            _ if write.period.is_some() => "its token is too old".into(),
            (Refusal::Token { highest }, Some(token)) => {
                format!("token {token} is lower than {highest}, which it has seen")
            }
            (Refusal::Token { .. }, None) => "it has no token".into(),
            (Refusal::Version { stored }, _) => {
                format!(
                    "{client} read version {}, and the storage has version {stored} by now",
                    write.base
                )
            }
            (Refusal::Value { stored }, _) => {
                let stored = stored.map(|value| value.to_string()).unwrap_or_default();
                format!("somebody newer has left the value {stored}")
            }
            (Refusal::Transaction, _) => {
                return format!(
                    "{client}’s lock is gone, so the database does not commit its write."
                );
            }
            (Refusal::Sequencer, _) => {
                return format!(
                    "The storage asks {} about {client}’s sequencer. It is not valid any more, so \
                     the storage refuses the write.",
                    self.words.name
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

    fn caption_refusal(&self, rejection: Rejection) -> String {
        let Rejection { write, why, is_late, has_lock, last_writer, .. } = rejection;
        let id = write.client;
        match why {
            Refusal::Duplicate => {
                format!("The receiver has seen this key before, and drops {id}’s e-mail.")
            }
            _ if write.period.is_some() => {
                format!("{id}’s token is too old. The receiver drops its e-mail.")
            }
            Refusal::Transaction => format!("{id}’s lock is gone, so its write cannot commit."),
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
            Refusal::Token { highest } => match write.token {
                Some(token) => format!(
                    "{id} brings token {token}. The storage has seen {highest}, and refuses."
                ),
                None => format!("{id} brings no token. The storage refuses."),
            },
            Refusal::Version { .. } => {
                let newer =
                    last_writer.map_or_else(|| "the new".into(), |last| format!("{last}’s"));
                format!("{id} has not read {newer} data. The storage refuses.")
            }
            Refusal::Value { .. } => "The storage finds another lock value, and refuses.".into(),
            Refusal::Sequencer => {
                format!("{} says that {id}’s lock is over. The storage refuses.", self.words.name)
            }
        }
    }
}
