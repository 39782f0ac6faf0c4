//! Messages about problems in a query string.

use std::fmt;

use locksim_model::{FaultKind, ServiceKind, StorageCheckKind};

use super::faults::{self, EntryError, Rejection};
use super::schema::{COMPARE, STORAGE};
use super::validation::Conflict;
use crate::Keyword;
use crate::quoting::quotable;

/// A message telling the user that part of the URL was ignored or replaced.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Notice {
    /// The URL has an unknown parameter.
    UnknownKey {
        /// The parameter's name, truncated if it is long.
        key: String,
        /// The parameter of which it is a likely typo, if any.
        intended: Option<&'static str>,
    },
    /// A URL parameter has a value that is malformed or out of range.
    InvalidValue {
        /// The name of the URL parameter.
        key: &'static str,
        /// The invalid value, truncated if it is long.
        value: String,
        /// A description of the allowed values.
        allowed: String,
        /// The value that is used instead, or an empty string if there is none.
        fallback: String,
    },
    /// An entry in the fault list is malformed or out of range.
    InvalidFault {
        /// The entry's 1-based position in the list.
        position: usize,
        /// The text of the entry, truncated if it is long.
        entry: String,
        /// What is wrong with it.
        error: EntryError,
    },
    /// The fault list has more entries than a run can have.
    TooManyFaults,
    /// An entry in the fault list is not possible with the service, or targets a client or server that
    /// is not part of the run.
    UnsupportedFault {
        /// The text of the entry, such as `crash:C:2`.
        entry: String,
        /// The kind of its fault.
        kind: FaultKind,
        /// The lock service.
        service: ServiceKind,
    },
    /// A URL parameter appears more than once.
    DuplicateKey {
        /// The name of the URL parameter.
        key: &'static str,
    },
    /// A setting makes no difference to the lock that is being checked.
    NoEffect {
        /// The name of the URL parameter.
        key: &'static str,
    },
    /// A `locksim:` comment states another duration than the code below it.
    ContradictsCode {
        /// The name of the URL parameter.
        key: &'static str,
        /// The value in the comment.
        stated: String,
        /// The value in the code.
        read: String,
        /// The line of the code, from 1.
        line: usize,
    },
    /// The URL sets both `storage` and its alias `fencing`, so `fencing` is ignored.
    FencingAliasIgnored,
    /// The storage check requires something that the lock service does not provide.
    UnsupportedStorageCheck {
        /// The requested storage check.
        storage: StorageCheckKind,
        /// The lock service.
        service: ServiceKind,
    },
    /// A setting conflicts with the other settings.
    ConflictingValue {
        /// The conflicting setting.
        conflict: Conflict,
        /// The lock service.
        service: ServiceKind,
        /// The requested value.
        value: String,
        /// The value that is used instead.
        fallback: String,
    },
    /// A problem in the value of `compare`, which describes the second run.
    InCompare(Box<Notice>),
    /// The number of further notices that were omitted.
    Omitted(usize),
    /// The query is longer than [`MAX_QUERY_LEN`](super::MAX_QUERY_LEN), so it was ignored.
    TooLong,
}

impl Notice {
    /// Returns the notice for an unknown URL parameter. A long name is truncated.
    pub(super) fn unknown_key(key: &str, intended: Option<&'static str>) -> Notice {
        Notice::UnknownKey { key: quotable(key), intended }
    }

    pub(super) fn rejected_fault(rejection: Rejection) -> Notice {
        match rejection {
            Rejection::Invalid(position, entry, error) => {
                Notice::InvalidFault { position, entry: quotable(entry), error }
            }
            Rejection::OverLimit => Notice::TooManyFaults,
        }
    }

    /// Returns the notice for an invalid value. `fallback` is the replacement value, or an empty
    /// string if there is none.
    pub fn invalid_value(
        key: &'static str,
        value: &str,
        allowed: String,
        fallback: String,
    ) -> Notice {
        Notice::InvalidValue { key, value: quotable(value), allowed, fallback }
    }

    /// Returns whether the notice is about a value that its key never accepts, whatever the other
    /// settings are.
    pub(crate) fn is_malformed_value(&self) -> bool {
        match self {
            Notice::InvalidValue { .. }
            | Notice::InvalidFault { .. }
            | Notice::TooManyFaults
            | Notice::TooLong => true,
            Notice::InCompare(notice) => {
                matches!(**notice, Notice::UnknownKey { .. }) || notice.is_malformed_value()
            }
            Notice::UnknownKey { .. }
            | Notice::UnsupportedFault { .. }
            | Notice::DuplicateKey { .. }
            | Notice::NoEffect { .. }
            | Notice::ContradictsCode { .. }
            | Notice::FencingAliasIgnored
            | Notice::UnsupportedStorageCheck { .. }
            | Notice::ConflictingValue { .. }
            | Notice::Omitted(_) => false,
        }
    }

    /// Returns the name of the URL parameter whose value was rejected, if the notice is about a
    /// single parameter.
    pub fn key(&self) -> Option<&'static str> {
        match self {
            Notice::InvalidValue { key, .. } => Some(key),
            Notice::ConflictingValue { conflict, .. } => Some(conflict.keyword()),
            Notice::UnsupportedStorageCheck { .. } => Some(STORAGE.name),
            Notice::UnknownKey { .. }
            | Notice::InvalidFault { .. }
            | Notice::UnsupportedFault { .. }
            | Notice::DuplicateKey { .. }
            | Notice::NoEffect { .. }
            | Notice::ContradictsCode { .. }
            | Notice::FencingAliasIgnored
            | Notice::InCompare(_)
            | Notice::Omitted(_)
            | Notice::TooManyFaults
            | Notice::TooLong => None,
        }
    }

    /// Returns a message that describes the problem and what is allowed. It does not say what the
    /// page does instead.
    pub fn message(&self) -> String {
        match self {
            Notice::UnknownKey { key, intended: None } => format!("Unknown key: {key}."),
            Notice::UnknownKey { key, intended: Some(intended) } => {
                format!("Unknown key: {key}. Did you mean {intended}?")
            }
            Notice::InvalidValue { key, value, allowed, .. } => {
                let value = if value.is_empty() { "(empty)" } else { value.as_str() };
                format!("Invalid value for {key}: {value}. Expected {allowed}.")
            }
            Notice::InvalidFault { position, entry, error } => format!(
                "Invalid entry {position} in faults: {entry}. Expected {}.",
                error.describe_expected()
            ),
            Notice::TooManyFaults => faults::describe_limit(),
            Notice::UnsupportedFault { entry, kind, service } => {
                faults::describe_unsupported(entry, *kind, *service)
            }
            Notice::DuplicateKey { key } => format!("Duplicate key: {key}."),
            Notice::NoEffect { key } => format!(
                "The key {key} has no effect with this library, workload and way of renewing."
            ),
            Notice::ContradictsCode { key, stated, read, line } => format!(
                "The comment contradicts the code: it states {key}={stated}, but line {line} has {key}={read}. Remove {key} from the comment, or change the code."
            ),
            Notice::FencingAliasIgnored => "Both storage and fencing are set.".into(),
            Notice::UnsupportedStorageCheck { storage, service } => {
                let reason = match storage {
                    StorageCheckKind::Transaction => "whose lock is not in an SQL database",
                    StorageCheckKind::LockValue => "whose clients have no lock value",
                    StorageCheckKind::Unchecked
                    | StorageCheckKind::Fencing
                    | StorageCheckKind::Conditional
                    | StorageCheckKind::IdempotencyKey => "which issues no fencing tokens",
                };
                let storage = storage.keyword();
                let service = service.keyword();
                format!("Cannot use storage={storage} with service={service}, {reason}.")
            }
            Notice::ConflictingValue { conflict, service, value, .. } => {
                let reason = match conflict {
                    Conflict::Lease if *service == ServiceKind::Consul => {
                        "a Consul session without a TTL is not modeled. It requires service=redis"
                    }
                    Conflict::Lease => {
                        "this service’s locks always expire. It requires service=redis"
                    }
                    Conflict::Storage if value == StorageCheckKind::IdempotencyKey.keyword() => {
                        "only a scheduled job has an idempotency key. It requires workload=cron"
                    }
                    Conflict::Storage => {
                        "a scheduled job does not read before it writes. Expected any, fencing or idempotent"
                    }
                    Conflict::Every => {
                        "only a scheduled job has a period. It requires workload=cron"
                    }
                    Conflict::Unlock => {
                        "a leader or a transaction holds its lock until it ends. Expected confirmed"
                    }
                    Conflict::Hold => {
                        "a leader holds its lock indefinitely. It requires workload=update or cron"
                    }
                    Conflict::PauseAt => {
                        "client A never gets there. Only check=on adds a check, a scheduled job never reads, and a leader never releases the lock"
                    }
                    Conflict::Renew => "a leader always renews its lease. Expected auto or on",
                    Conflict::Interval | Conflict::Deadline => {
                        "no client renews its lease. It requires a lease and renew=on"
                    }
                };
                format!("Cannot use {}={value} because {reason}.", conflict.keyword())
            }
            Notice::InCompare(notice) => format!("In {COMPARE}: {}", notice.message()),
            Notice::Omitted(1) => "The URL has one more problem.".into(),
            Notice::Omitted(count) => format!("The URL has {count} more problems."),
            Notice::TooLong => {
                format!("The URL exceeds {} KiB and was ignored.", super::MAX_QUERY_LEN / 1024)
            }
        }
    }

    /// Returns the sentence that says what the page does instead, such as "Using 5."
    fn fallback_message(&self) -> Option<String> {
        match self {
            Notice::UnknownKey { key, intended: Some(_) } => Some(format!("Ignoring {key}.")),
            Notice::UnknownKey { intended: None, .. }
            | Notice::InvalidFault { .. }
            | Notice::UnsupportedFault { .. } => Some("Ignoring it.".into()),
            Notice::InvalidValue { fallback, .. } | Notice::ConflictingValue { fallback, .. } => {
                if fallback.is_empty() {
                    None
                } else {
                    Some(format!("Using {fallback}."))
                }
            }
            Notice::TooManyFaults => Some("Ignoring the rest.".into()),
            Notice::DuplicateKey { .. } => Some("Using the last value.".into()),
            Notice::FencingAliasIgnored => Some("Ignoring fencing.".into()),
            Notice::UnsupportedStorageCheck { .. } => Some("Storage accepts every write.".into()),
            Notice::InCompare(notice) => notice.fallback_message(),
            Notice::NoEffect { .. } | Notice::ContradictsCode { .. } | Notice::Omitted(_) => None,
            Notice::TooLong => Some("Showing the default run.".into()),
        }
    }
}

impl fmt::Display for Notice {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.message())?;
        self.fallback_message().map_or(Ok(()), |fallback| write!(out, " {fallback}"))
    }
}
