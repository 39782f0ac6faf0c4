//! Derives the status of each requirement from its measurement, and the lock's status from those.

use locksim_model::limits::LimitValue;
use locksim_model::{Duration, OutageMode};
use locksim_params::{CONNECTION_KEYS, Key, Value, schema};

use super::Evaluation;
use crate::adviser::coverage::UncheckedReason;
use crate::adviser::requirement::{LockOrigin, Measurement, RequiredValues, Requirement};
use crate::adviser::status::{LockStatus, RequirementStatus, WarningPolicy};
use crate::finding_id::FindingId;
use crate::query::KeySet;

impl Evaluation {
    /// Returns whether the lock passes. Nothing else decides that.
    pub fn lock_status(&self, warnings: WarningPolicy) -> LockStatus {
        let misses_requirement = self.statuses.iter().any(|(_, status)| {
            matches!(status, RequirementStatus::Missed { guesses } if guesses.is_empty())
        });
        let has_denied_warning =
            warnings == WarningPolicy::Deny && self.problems().next().is_some();
        let is_protection_open = self.query.is_protected().is_some() && self.protection.is_none();

        if misses_requirement || self.has_errors() || has_denied_warning {
            LockStatus::Failed
        } else if self.has_open_requirement() || self.may_be_invalid() || is_protection_open {
            LockStatus::Incomplete
        } else if !self.unconfirmed().is_empty() {
            LockStatus::Unconfirmed
        } else if self.has_limit() {
            LockStatus::Passed
        } else {
            LockStatus::NotChecked
        }
    }

    /// Returns whether a requirement that decides a pass was not checked, or is missed only with
    /// assumed settings.
    pub fn has_open_requirement(&self) -> bool {
        self.decisive_statuses().into_iter().any(|status| match status {
            RequirementStatus::NotChecked(_) => true,
            RequirementStatus::Missed { guesses } => !guesses.is_empty(),
            RequirementStatus::Met { .. } | RequirementStatus::Accepted => false,
        })
    }

    /// Returns the guesses without which a requirement that decides a pass is not known to be met. A
    /// lock with errors has nothing to confirm.
    pub fn unconfirmed(&self) -> KeySet {
        if self.has_errors() {
            return KeySet::default();
        }
        let met = self.decisive_statuses().into_iter().filter(|status| status.is_met());
        met.flat_map(|status| status.guesses().keys()).collect()
    }

    /// Returns the statuses of the stated requirements. A leader that meets one of those must also
    /// step down in time.
    fn decisive_statuses(&self) -> Vec<RequirementStatus> {
        let mut statuses: Vec<RequirementStatus> =
            self.stated_statuses().map(|(_, status)| status).collect();
        if statuses.iter().any(|status| status.is_met()) {
            statuses.extend(self.status(Requirement::Partition));
        }
        statuses
    }

    /// Returns whether a setting that another file may set leaves a requirement unchecked that every
    /// lock must meet, such as its library's rules.
    fn may_be_invalid(&self) -> bool {
        self.statuses.iter().any(|(requirement, status)| match status {
            RequirementStatus::NotChecked(UncheckedReason::UnknownSetting(key)) => {
                requirement.key().is_none() && self.provenance.contested.contains(key)
            }
            _ => false,
        })
    }

    /// Returns the status of `requirement`, or `None` if nothing is required. The requirements before
    /// it in [`Requirement::ALL`] must have their status already.
    pub(super) fn judge(&self, requirement: Requirement) -> Option<RequirementStatus> {
        if let Some(&(_, reason)) = self.skipped.iter().find(|entry| entry.0 == requirement) {
            return Some(RequirementStatus::NotChecked(reason));
        }

        let is_met = self.measurement(requirement)?.is_met?;
        // A program whose settings are rejected never starts, so it has no second leader.
        let never_starts =
            requirement == Requirement::Partition && self.is_missed(Requirement::LibraryRules);
        Some(if is_met {
            RequirementStatus::Met { guesses: self.guesses_if_met(requirement) }
        } else if never_starts {
            RequirementStatus::NotChecked(UncheckedReason::InvalidSettings)
        } else if self.query.allowed.contains(self.error_id(requirement)) {
            RequirementStatus::Accepted
        } else {
            RequirementStatus::Missed { guesses: self.guesses_if_missed(requirement) }
        })
    }

    /// Returns the finding that says that `requirement` is missed. Allowing it accepts that
    /// requirement and no other.
    pub(super) fn error_id(&self, requirement: Requirement) -> FindingId {
        match requirement {
            Requirement::LibraryRules => FindingId::InvalidSettings,
            Requirement::Pause if self.is_stated(requirement) => FindingId::PauseNotTolerated,
            Requirement::Work | Requirement::Pause => self.cause_of_loss_without_fault(),
            Requirement::Outage => FindingId::OutageNotTolerated,
            Requirement::Attempts => FindingId::AcquireTimeoutTooShort,
            Requirement::Period => FindingId::HoldLongerThanPeriod,
            Requirement::Skew => FindingId::SkewNotTolerated,
            Requirement::FailoverTime
                if self.measurement(requirement).map(Measurement::simulated)
                    == Some(LimitValue::Unbounded) =>
            {
                FindingId::LockNeverExpires
            }
            Requirement::FailoverTime => FindingId::FailoverTooSlow,
            Requirement::Partition => FindingId::SplitBrain,
        }
    }

    /// Returns the finding for a holder that loses its lock although there is no fault.
    pub(super) fn cause_of_loss_without_fault(&self) -> FindingId {
        let lock = self.query.run();
        if lock.setup().profile().is_pooled() {
            FindingId::SharedConnection
        } else if lock.params().counts_wait_against_lease() && self.keeps_lock_without_wait() {
            FindingId::WaitConsumesLease
        } else if lock.setup().has_renewals() {
            FindingId::RenewalTooSlow
        } else {
            FindingId::LeaseShorterThanWork
        }
    }

    /// Returns whether a holder that acquires the lock at its first attempt keeps it if there is no fault.
    fn keeps_lock_without_wait(&self) -> bool {
        let required = RequiredValues { origin: LockOrigin::Simulation, ..self.required };
        let pause = required.measure(Requirement::Pause, &self.query.run());
        pause.limit.duration != LimitValue::Impossible
    }

    fn guesses_if_met(&self, requirement: Requirement) -> KeySet {
        // A renewed lease outlasts the work, whatever its duration.
        let is_renewed_work =
            requirement == Requirement::Work && self.query.run().setup().has_renewals();
        let matters = |key: &&'static Key| {
            let is_renewed_lease =
                is_renewed_work && [&schema::LEASE, &schema::RENEW_THRESHOLD].contains(key);
            self.depends_on(requirement, key)
                && !CONNECTION_KEYS.contains(key)
                && !is_renewed_lease
                && self.fails_if_switched(requirement, key) != Some(false)
        };
        self.provenance
            .guesses
            .keys()
            .filter(matters)
            .chain(self.client_guesses(requirement))
            .chain(self.deployment_guess(requirement))
            .collect()
    }

    pub(super) fn guesses_if_missed(&self, requirement: Requirement) -> KeySet {
        let matters = |key: &&'static Key| {
            // client-go rejects a deadline that outlasts the lease, whatever its retry period.
            if requirement == Requirement::LibraryRules {
                *key != &schema::INTERVAL
            } else {
                self.fails_if_switched(requirement, key) != Some(true)
            }
        };
        // A client that recovers from no silent connection is taken to miss with any usual lease.
        let tolerates_no_drop = self.measurement(requirement).is_some_and(|measured| {
            measured.outage_limits().any(|(mode, limit)| {
                mode == OutageMode::Drop && limit == LimitValue::Finite(Duration::ZERO)
            })
        });
        let assumed = self.assumed_settings(requirement).filter(matters);
        assumed.filter(|key| !tolerates_no_drop || CONNECTION_KEYS.contains(key)).collect()
    }

    /// Returns whether `requirement` is missed with the other value of `key`, if that is a switch.
    fn fails_if_switched(&self, requirement: Requirement, key: &'static Key) -> Option<bool> {
        let Value::Switch(is_on) = self.query.lock.get(key) else { return None };
        let other = self.query.with_value(key, Value::Switch(!is_on));
        Some(self.required.measure(requirement, &other.run()).fails())
    }
}
