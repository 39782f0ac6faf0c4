//! The messages about mistakes in a link.

use std::fmt;

use locksim_model::{ServiceKind, StorageCheckKind};

use super::faults;
use super::schema::{COMPARE, STORAGE};
use super::validation::Conflict;
use crate::Keyword;

/// How many characters of a wrong key or value a notice repeats.
const MAX_QUOTED_CHARS: usize = 40;

/// A part of a query that is not taken as it is.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Notice {
    /// There is no such key.
    UnknownKey {
        /// The key, shortened.
        key: String,
    },
    /// A key does not take this value.
    InvalidValue {
        /// The key.
        key: &'static str,
        /// The value, shortened.
        value: String,
        /// Which values the key takes, in words.
        allowed: String,
        /// What is used instead; empty, if nothing is.
        fallback: String,
    },
    /// An entry of the list of faults makes no sense.
    InvalidFault {
        /// Its place in the list, from 1.
        position: usize,
        /// The entry, shortened.
        entry: String,
    },
    /// An entry of the list of faults needs a client or a server that does not take part.
    MissingFaultTarget {
        /// The entry.
        entry: String,
    },
    /// A key was given more than once.
    DuplicateKey {
        /// The key.
        key: &'static str,
    },
    /// Both `storage` and its alias `fencing` were given.
    FencingAliasIgnored,
    /// The storage should check something that locks of this service do not have.
    UnsupportedPolicy {
        /// What it should check.
        storage: StorageCheckKind,
        /// The service.
        service: ServiceKind,
    },
    /// A setting makes no sense with the others.
    ConflictingValue {
        /// Which, and why.
        conflict: Conflict,
        /// Its value.
        value: String,
        /// What is used instead.
        fallback: String,
    },
    /// The link asks for the map of two settings, which the page does not have any more.
    MapRemoved,
    /// A mistake in the settings of the second run, in `compare`.
    InCompare(Box<Notice>),
    /// How many more mistakes there are.
    Omitted(usize),
    /// The query is longer than [`LONGEST`](super::LONGEST), so it was not read.
    TooLong,
}

impl Notice {
    /// Returns the notice for a key that does not exist. A long key is shortened.
    pub fn unknown_key(key: &str) -> Notice {
        Notice::UnknownKey { key: truncate(key) }
    }

    pub(super) fn invalid_fault(position: usize, entry: &str) -> Notice {
        Notice::InvalidFault { position, entry: truncate(entry) }
    }

    /// Returns the notice for an invalid value. `used` is the replacement, or empty if there is none.
    pub fn invalid_value(
        key: &'static str,
        value: &str,
        allowed: String,
        fallback: String,
    ) -> Notice {
        Notice::InvalidValue { key, value: truncate(value), allowed, fallback }
    }
}

fn truncate(text: &str) -> String {
    if text.chars().count() <= MAX_QUOTED_CHARS {
        return text.into();
    }
    text.chars().take(MAX_QUOTED_CHARS).chain(['…']).collect()
}

impl Notice {
    /// Whether the author of the link has made a mistake. An old link that once worked has none.
    pub fn is_error(&self) -> bool {
        *self != Notice::MapRemoved
    }

    /// The key whose value is wrong, if the notice is about one.
    pub fn key(&self) -> Option<&'static str> {
        match self {
            Notice::InvalidValue { key, .. } => Some(key),
            Notice::ConflictingValue { conflict, .. } => Some(conflict.keyword()),
            Notice::UnsupportedPolicy { .. } => Some(STORAGE.name),
            Notice::UnknownKey { .. }
            | Notice::InvalidFault { .. }
            | Notice::MissingFaultTarget { .. }
            | Notice::DuplicateKey { .. }
            | Notice::FencingAliasIgnored
            | Notice::MapRemoved
            | Notice::InCompare(_)
            | Notice::Omitted(_)
            | Notice::TooLong => None,
        }
    }

    /// What is wrong, and what is allowed.
    pub fn message(&self) -> String {
        match self {
            Notice::UnknownKey { key } => format!("There is no key {key}."),
            Notice::InvalidValue { key, value, allowed, .. } => {
                format!("{key}={value} is not possible: it takes {allowed}.")
            }
            Notice::InvalidFault { position, entry } => format!(
                "Entry {position} of faults, {entry}, is not possible: entries are {}.",
                faults::describe_syntax()
            ),
            Notice::MissingFaultTarget { entry } => format!(
                "{entry} in faults needs a client or a server that does not take part in this run."
            ),
            Notice::DuplicateKey { key } => format!("{key} is given more than once."),
            Notice::FencingAliasIgnored => "Both storage and fencing are given.".into(),
            Notice::UnsupportedPolicy { storage, service } => {
                let lacks = match storage {
                    StorageCheckKind::Transaction => "whose lock is not in an SQL database",
                    StorageCheckKind::LockValue => "whose clients have no lock value",
                    StorageCheckKind::Unchecked
                    | StorageCheckKind::Fencing
                    | StorageCheckKind::Conditional
                    | StorageCheckKind::IdempotencyKey => "which hands out no fencing token",
                };
                let (storage, service) = (storage.keyword(), service.keyword());
                format!("storage={storage} is not possible with service={service}, {lacks}.")
            }
            Notice::ConflictingValue { conflict, value, .. } => {
                let why = match conflict {
                    Conflict::Lease => "every lock of this service expires. It needs service=redis",
                    Conflict::Storage if value == StorageCheckKind::IdempotencyKey.keyword() => {
                        "only a scheduled job has an idempotency key. It needs workload=cron"
                    }
                    Conflict::Storage => {
                        "a scheduled job reads nothing. It takes any, fencing or idempotent"
                    }
                    Conflict::Every => "only a scheduled job has a period. It needs workload=cron",
                    Conflict::Unlock => {
                        "a leader keeps its lock, and so does storage=transaction. It takes confirmed"
                    }
                    Conflict::Hold => "a leader keeps its lock. It needs workload=update or cron",
                    Conflict::Renew => "a leader always renews. It takes auto or on",
                    Conflict::Interval | Conflict::Deadline => {
                        "no holder renews. It needs a lease and renew=on"
                    }
                };
                format!("{}={value} is not possible here: {why}.", conflict.keyword())
            }
            Notice::MapRemoved => {
                "ask=map: the map was removed. Check my lock shows the limits of a lock.".into()
            }
            Notice::InCompare(notice) => format!("In {COMPARE}: {}", notice.message()),
            Notice::Omitted(1) => "One more part of the link was not taken as it is.".into(),
            Notice::Omitted(count) => {
                format!("{count} more parts of the link were not taken as they are.")
            }
            Notice::TooLong => {
                format!(
                    "The link is longer than {} KiB and was not read.",
                    super::MAX_QUERY_LEN / 1024
                )
            }
        }
    }

    /// What the page does instead.
    fn fallback_message(&self) -> Option<String> {
        match self {
            Notice::UnknownKey { .. }
            | Notice::InvalidFault { .. }
            | Notice::MissingFaultTarget { .. } => Some("It is left out.".into()),
            Notice::InvalidValue { fallback: used, .. }
            | Notice::ConflictingValue { fallback: used, .. } => {
                (!used.is_empty()).then(|| format!("{used} is used."))
            }
            Notice::DuplicateKey { .. } => Some("The last one counts.".into()),
            Notice::FencingAliasIgnored => Some("storage counts.".into()),
            Notice::UnsupportedPolicy { .. } => Some("The storage accepts every write.".into()),
            Notice::InCompare(notice) => notice.fallback_message(),
            Notice::MapRemoved => Some("The run is shown without it.".into()),
            Notice::Omitted(_) => None,
            Notice::TooLong => Some("This is the default run.".into()),
        }
    }
}

impl fmt::Display for Notice {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.message())?;
        self.fallback_message().map_or(Ok(()), |fallback| write!(out, " {fallback}"))
    }
}
