//! Sentences about the storage.

use super::StepWriter;
use crate::show::words::names::value;
use crate::sim::{Event, EventKind, Policy, Refusal};

impl StepWriter<'_> {
    pub(super) fn tell_storage(&self, event: &Event) -> Option<String> {
        match event.kind {
            EventKind::WriteAccepted { write, .. } => {
                let client = write.client;
                let late = self.judge.is_late(client);
                let stored = self.judge.stored();
                let what = match stored {
                    Some(_) if write.base < self.judge.version() => {
                        format!("{} is lost. {client} had never read it.", value(stored))
                    }
                    _ => format!("It now has {}.", value(Some(client))),
                };
                Some(
                    if late
                        && (self.setup.workload.releases_early()
                            || !self.setup.profile().has_lease())
                    {
                        format!(
                            "The storage saves {client}’s data, though {client} has no lock any more. {what}"
                        )
                    } else if late {
                        format!(
                            "The storage saves {client}’s data, though {client}’s lease is over. {what}"
                        )
                    } else {
                        format!("The storage saves {client}’s data. {what}")
                    },
                )
            }
            EventKind::WriteWaits { client }
                if self.setup.check.policy() == Policy::Transaction =>
            {
                Some(format!("The database is down, so {client}’s write waits."))
            }
            EventKind::WriteWaits { client } => Some(format!(
                "The storage asks {} about {client}’s token. Nobody answers, so {client}’s write waits.",
                self.service()
            )),
            EventKind::WriteRejected { write, why } => {
                let client = write.client;
                Some(match (why, write.token) {
                    (Refusal::Token { highest }, Some(token)) => format!(
                        "The storage refuses {client}’s write: token {token} is lower than \
                         {highest}, which it has seen."
                    ),
                    (Refusal::Token { .. }, None) => {
                        format!("The storage refuses {client}’s write: it has no token.")
                    }
                    (Refusal::Duplicate, _) => return None,
                    (Refusal::Transaction, _) => format!(
                        "{client}’s lock is gone, so the database does not commit its write."
                    ),
                    (Refusal::Sequencer, _) => format!(
                        "The storage asks {} about {client}’s sequencer. It is not valid any more, so \
                         the storage refuses the write.",
                        self.service()
                    ),
                    (Refusal::Version { stored }, _) => format!(
                        "The storage refuses {client}’s write: {client} read version {}, and the storage \
                         has version {stored} by now.",
                        write.base
                    ),
                    (Refusal::Value { stored }, _) => {
                        let stored = stored.map(|value| value.to_string()).unwrap_or_default();
                        format!(
                            "The storage refuses {client}’s write: somebody newer has left the value \
                             {stored}."
                        )
                    }
                })
            }
            _ => None,
        }
    }
}
