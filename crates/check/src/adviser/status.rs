//! The status of a requirement and of a lock. Every output takes its verdict from these.

use serde::{Deserialize, Serialize};

use super::coverage::UncheckedReason;
use crate::query::KeySet;

/// The result of checking a lock against one requirement.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum RequirementStatus {
    /// The settings meet the requirement.
    Met {
        /// The guessed settings with whose other values the requirement may be missed.
        guesses: KeySet,
    },
    /// The settings miss the requirement, which therefore has a finding of its own.
    Missed {
        /// The assumed settings with whose other values the requirement may be met.
        guesses: KeySet,
    },
    /// The settings miss the requirement, and the user allows its finding.
    Accepted,
    /// It is not known whether the settings meet the requirement.
    NotChecked(UncheckedReason),
}

impl RequirementStatus {
    /// Returns the status without its guesses or its reason.
    pub fn kind(self) -> RequirementStatusKind {
        match self {
            RequirementStatus::Met { .. } => RequirementStatusKind::Met,
            RequirementStatus::Missed { .. } => RequirementStatusKind::Missed,
            RequirementStatus::Accepted => RequirementStatusKind::Accepted,
            RequirementStatus::NotChecked(_) => RequirementStatusKind::NotChecked,
        }
    }

    /// Returns whether the requirement is met, even if that depends on guesses.
    pub fn is_met(self) -> bool {
        matches!(self, RequirementStatus::Met { .. })
    }

    /// Returns the guessed settings on which the status depends.
    pub fn guesses(self) -> KeySet {
        match self {
            RequirementStatus::Met { guesses } | RequirementStatus::Missed { guesses } => guesses,
            RequirementStatus::Accepted | RequirementStatus::NotChecked(_) => KeySet::default(),
        }
    }
}

/// A variant of [`RequirementStatus`] without its data. It is serialized as a requirement's `status`
/// in the JSON output.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RequirementStatusKind {
    /// See [`RequirementStatus::Met`].
    Met,
    /// See [`RequirementStatus::Missed`].
    Missed,
    /// See [`RequirementStatus::Accepted`].
    Accepted,
    /// See [`RequirementStatus::NotChecked`].
    NotChecked,
}

/// The result of checking a lock. It is serialized as a lock's `status` in the JSON output.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LockStatus {
    /// The lock has an error, or a warning that the [`WarningPolicy`] denies.
    Failed,
    /// Something that the user asks for was not checked, or is missed only with assumed settings.
    Incomplete,
    /// The stated requirements are met or accepted, but only with guessed values.
    Unconfirmed,
    /// Nothing is required of the lock, and too little is known about it to compute any limit.
    NotChecked,
    /// The lock has no error, and each stated requirement is met without a guess, or accepted.
    Passed,
}

/// Whether a warning fails a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WarningPolicy {
    /// Only an error fails a lock.
    Allow,
    /// A warning fails a lock too, as with `--deny-warnings`.
    Deny,
}
