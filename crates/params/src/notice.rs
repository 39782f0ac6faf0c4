//! The messages about mistakes in a link.

use std::fmt;

use locksim_model::{Policy, ServiceKind};

use super::faults;
use super::schema::{COMPARE, STORAGE};
use super::validity::Conflict;
use crate::Keyword;

/// How many characters of a wrong key or value a notice repeats.
const SHOWN: usize = 40;

/// A part of a query that is not taken as it is.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Notice {
    /// There is no such key.
    Unknown {
        /// The key, shortened.
        key: String,
    },
    /// A key does not take this value.
    Bad {
        /// The key.
        key: &'static str,
        /// The value, shortened.
        value: String,
        /// Which values the key takes, in words.
        allowed: String,
        /// What is used instead; empty, if nothing is.
        used: String,
    },
    /// An entry of the list of faults makes no sense.
    BadFault {
        /// Its place in the list, from 1.
        place: usize,
        /// The entry, shortened.
        entry: String,
    },
    /// An entry of the list of faults needs a client or a server that does not take part.
    Absent {
        /// The entry.
        entry: String,
    },
    /// A key was given more than once.
    Repeated {
        /// The key.
        key: &'static str,
    },
    /// Both `storage` and its alias `fencing` were given.
    StorageWins,
    /// The storage should check something that locks of this service do not have.
    Unavailable {
        /// What it should check.
        storage: Policy,
        /// The service.
        service: ServiceKind,
    },
    /// A setting makes no sense with the others.
    Senseless {
        /// Which, and why.
        conflict: Conflict,
        /// Its value.
        value: String,
        /// What is used instead.
        used: String,
    },
    /// The link asks for the map of two settings, which the page does not have any more.
    MapRemoved,
    /// A mistake in the settings of the second run, in `compare`.
    InCompare(Box<Notice>),
    /// How many more mistakes there are.
    Others(usize),
    /// The query is longer than [`LONGEST`](super::LONGEST), so it was not read.
    TooLong,
}

impl Notice {
    /// Returns the notice for a key that does not exist. A long key is shortened.
    pub fn unknown(key: &str) -> Notice {
        Notice::Unknown { key: shorten(key) }
    }

    pub(super) fn fault(place: usize, entry: &str) -> Notice {
        Notice::BadFault { place, entry: shorten(entry) }
    }

    /// Returns the notice for an invalid value. `used` is the replacement, or empty if there is none.
    pub fn bad(key: &'static str, value: &str, allowed: String, used: String) -> Notice {
        Notice::Bad { key, value: shorten(value), allowed, used }
    }
}

fn shorten(text: &str) -> String {
    if text.chars().count() <= SHOWN {
        return text.into();
    }
    text.chars().take(SHOWN).chain(['…']).collect()
}

impl Notice {
    /// Whether the author of the link has made a mistake. An old link that once worked has none.
    pub fn is_mistake(&self) -> bool {
        *self != Notice::MapRemoved
    }

    /// The key whose value is wrong, if the notice is about one.
    pub fn key(&self) -> Option<&'static str> {
        match self {
            Notice::Bad { key, .. } => Some(key),
            Notice::Senseless { conflict, .. } => Some(conflict.word()),
            Notice::Unavailable { .. } => Some(STORAGE.name),
            Notice::Unknown { .. }
            | Notice::BadFault { .. }
            | Notice::Absent { .. }
            | Notice::Repeated { .. }
            | Notice::StorageWins
            | Notice::MapRemoved
            | Notice::InCompare(_)
            | Notice::Others(_)
            | Notice::TooLong => None,
        }
    }

    /// What is wrong, and what is allowed.
    pub fn mistake(&self) -> String {
        match self {
            Notice::Unknown { key } => format!("There is no key {key}."),
            Notice::Bad { key, value, allowed, .. } => {
                format!("{key}={value} is not possible: it takes {allowed}.")
            }
            Notice::BadFault { place, entry } => format!(
                "Entry {place} of faults, {entry}, is not possible: entries are {}.",
                faults::outline()
            ),
            Notice::Absent { entry } => format!(
                "{entry} in faults needs a client or a server that does not take part in this run."
            ),
            Notice::Repeated { key } => format!("{key} is given more than once."),
            Notice::StorageWins => "Both storage and fencing are given.".into(),
            Notice::Unavailable { storage, service } => {
                let lacks = match storage {
                    Policy::Transaction => "whose lock is not in an SQL database",
                    Policy::Value => "whose clients have no lock value",
                    Policy::Any | Policy::Fencing | Policy::Conditional | Policy::Idempotent => {
                        "which hands out no fencing token"
                    }
                };
                let (storage, service) = (storage.word(), service.word());
                format!("storage={storage} is not possible with service={service}, {lacks}.")
            }
            Notice::Senseless { conflict, value, .. } => {
                let why = match conflict {
                    Conflict::Lease => "every lock of this service expires. It needs service=redis",
                    Conflict::Storage if value == Policy::Idempotent.word() => {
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
                format!("{}={value} is not possible here: {why}.", conflict.word())
            }
            Notice::MapRemoved => {
                "ask=map: the map was removed. Check my lock shows the limits of a lock.".into()
            }
            Notice::InCompare(notice) => format!("In {COMPARE}: {}", notice.mistake()),
            Notice::Others(1) => "One more part of the link was not taken as it is.".into(),
            Notice::Others(count) => {
                format!("{count} more parts of the link were not taken as they are.")
            }
            Notice::TooLong => {
                format!("The link is longer than {} KiB and was not read.", super::LONGEST / 1024)
            }
        }
    }

    /// What the page does instead.
    fn fallback(&self) -> Option<String> {
        match self {
            Notice::Unknown { .. } | Notice::BadFault { .. } | Notice::Absent { .. } => {
                Some("It is left out.".into())
            }
            Notice::Bad { used, .. } | Notice::Senseless { used, .. } => {
                (!used.is_empty()).then(|| format!("{used} is used."))
            }
            Notice::Repeated { .. } => Some("The last one counts.".into()),
            Notice::StorageWins => Some("storage counts.".into()),
            Notice::Unavailable { .. } => Some("The storage accepts every write.".into()),
            Notice::InCompare(notice) => notice.fallback(),
            Notice::MapRemoved => Some("The run is shown without it.".into()),
            Notice::Others(_) => None,
            Notice::TooLong => Some("This is the default run.".into()),
        }
    }
}

impl fmt::Display for Notice {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.mistake())?;
        self.fallback().map_or(Ok(()), |fallback| write!(out, " {fallback}"))
    }
}
