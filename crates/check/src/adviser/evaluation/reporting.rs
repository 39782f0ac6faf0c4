//! Turns statuses and measurements into findings.
//!
//! A missed requirement that depends on an assumed setting is normally only a warning. It is an
//! error if that setting is `on` or `off` and the requirement is missed with both values, or if no
//! outage is tolerated because the connection stays silent. A leader that fails even without a
//! pause, and has no stated `pause`, gets `renewal-too-slow` or `shared-connection` in place of
//! `pause-not-tolerated`.

use locksim_model::Duration;
use locksim_model::limits::LimitValue;
use locksim_model::protocol::ReleaseMode;
use locksim_params::library::syntax::Unmodeled;
use locksim_params::{Value, schema};
use locksim_view::Resource;

use super::Evaluation;
use crate::adviser::coverage::{needs_shared_cache, skip_reason};
use crate::adviser::evidence::{Evidence, failing_run};
use crate::adviser::finding::Finding;
use crate::adviser::job_wait;
use crate::adviser::requirement::{RequiredValues, Requirement};
use crate::adviser::risks::risks;
use crate::adviser::status::RequirementStatus;
use crate::adviser::tuning::outlasts_release;
use crate::finding_id::{FindingId, Severity};
use crate::query::{CheckQuery, KeySet, Store, differs_from_default};

/// The time for which a crashed holder can block the lock without a warning.
const SLOW_FAILOVER: Duration = Duration::from_secs(3_600);

impl Evaluation {
    /// Returns the findings that the user has not allowed, starting with the worst.
    pub(super) fn report(&self) -> Vec<Finding> {
        let query = &self.query;
        let mut findings = self.errors();
        if self.can_simulate() {
            findings.extend(self.warnings());
            findings.extend(risks(query, self.required));
        } else {
            findings.extend(findings_without_run(query));
        }
        findings.extend(job_wait::repetition(query, self.provenance));
        if needs_shared_cache(query) && query.lock.deployment.has_private_cache() {
            findings.push(Finding::new(FindingId::LocalCache, None));
        }
        if query.unmodeled.contains(Unmodeled::IgnoredSetting) {
            findings.push(Finding::new(FindingId::IgnoredSetting, None));
        }
        if self.provenance.overrides_text {
            findings.push(Finding::new(FindingId::StatedValueDiffers, None));
        }

        findings.retain(|finding| !query.allowed.contains(finding.id));
        findings.sort_by_key(|finding| (finding.severity, finding.id as usize));
        findings
    }

    /// Returns one finding for each missed requirement, and those for the causes that none names.
    fn errors(&self) -> Vec<Finding> {
        let lock = self.query.run();
        let error = |id, requirement, guesses: KeySet, required| Finding {
            id,
            severity: if guesses.is_empty() { Severity::Error } else { Severity::Warning },
            requirement: Some(requirement),
            evidence: failing_run(requirement, &lock, required),
        };

        let mut errors = Vec::new();
        for &(requirement, status) in &self.statuses {
            if let RequirementStatus::Missed { guesses } = status {
                errors.push(error(self.error_id(requirement), requirement, guesses, self.required));
            }
        }

        // Without a limit on the work, as for a leader, only the pause tolerance shows this failure.
        let pause = Requirement::Pause;
        let has_unnamed_cause = self.is_stated(pause)
            && self.has_value(pause, LimitValue::Impossible)
            && !self.fails(Requirement::Work);
        if has_unnamed_cause {
            let id = self.cause_of_loss_without_fault();
            let faultless = RequiredValues { pause: None, ..self.required };
            let cause = error(id, pause, self.guesses_if_missed(pause), faultless);
            errors.push(Finding { requirement: None, ..cause });
        }

        if self.query.has_miswritten_value() && !self.fails(Requirement::LibraryRules) {
            errors.push(Finding::new(FindingId::InvalidSettings, None));
        }
        errors
    }

    /// Returns the warnings and notes that follow from the measurements.
    fn warnings(&self) -> Vec<Finding> {
        let lock = self.query.run();
        let required = self.required;
        let about = |id, requirement, required| Finding {
            requirement: Some(requirement),
            ..Finding::new(id, failing_run(requirement, &lock, required))
        };

        let mut warnings = Vec::new();
        let strict = self.without_allowed_faults();
        let misses_nothing = !self.measurements.iter().any(|(_, measurement)| measurement.fails());
        if misses_nothing
            && !self.query.has_miswritten_value()
            && let Some(tight) = strict.first_without_margin(&lock)
        {
            warnings.push(about(FindingId::LowMargin, tight, strict.with_margin()));
        }
        if let Some(finding) = self.missing_protection() {
            warnings.push(finding);
        }
        if self.is_failover_slow() {
            warnings.push(about(FindingId::SlowFailover, Requirement::FailoverTime, required));
        }

        let is_in_time =
            self.measurement(Requirement::Partition).is_some_and(|overlap| !overlap.fails());
        let is_late = is_in_time && self.limit(Requirement::Partition) != Some(Duration::ZERO);
        if is_late {
            warnings.push(about(FindingId::LateStepDown, Requirement::Partition, required));
        }
        let is_timeout_open = self.query.lacks(&schema::REQUEST_TIMEOUT)
            || (is_in_time && lock.with_real_connection() != lock);
        if is_timeout_open && !outlasts_release(&lock) {
            warnings.push(Finding::new(FindingId::SlowRelease, None));
        }

        // Only a wait can put a limit on the work of a holder that renews.
        let may_wait_too_long = lock.params().counts_wait_against_lease()
            && !self.is_stated(Requirement::Work)
            && self.limit(Requirement::Work).is_some();
        if may_wait_too_long {
            let finding = Finding::new(FindingId::WaitConsumesLease, None);
            warnings.push(Finding { severity: Severity::Warning, ..finding });
        }
        warnings
    }

    /// Returns the required values without the faults that the user allows to cost the lock, and
    /// that therefore need no margin.
    fn without_allowed_faults(&self) -> RequiredValues {
        let is_allowed = |fault: &Requirement| {
            self.is_stated(*fault) && self.query.allowed.contains(self.error_id(*fault))
        };
        let faults = [Requirement::Pause, Requirement::Outage].into_iter();
        faults.filter(is_allowed).fold(self.required, RequiredValues::waiving)
    }

    /// Returns whether a crash blocks the lock for over an hour and for several runs of a job,
    /// although the user has not chosen that: it is the default, or far more than the work needs.
    fn is_failover_slow(&self) -> bool {
        let required = self.required;
        let period =
            required.longest_gap.or(self.query.run().setup().workload.period()).unwrap_or_default();
        let blocked =
            self.limit(Requirement::FailoverTime).unwrap_or_default().saturating_sub(period);
        let is_chosen = match required.work {
            Some(work) => blocked < work * 4,
            None => differs_from_default(&self.query.lock, &schema::LEASE),
        };
        required.failover_time.is_none()
            && !is_chosen
            && blocked > SLOW_FAILOVER.max(period * 2) * 101 / 100
    }

    fn missing_protection(&self) -> Option<Finding> {
        let protection = self.protection?;
        let requirements = self.query.requirements;
        let id = match requirements.protects? {
            Resource::Data if requirements.store == Some(Store::Row) => FindingId::LockNotNeeded,
            _ if !protection.fails() => return None,
            Resource::Data | Resource::Work => FindingId::UnfencedWrites,
            Resource::Effect => FindingId::NotIdempotent,
        };
        Some(Finding::new(id, Some(Evidence::of(&protection.base, protection.limit.witness))))
    }
}

/// Returns the findings that are certain although the lock cannot be simulated.
fn findings_without_run(query: &CheckQuery) -> impl Iterator<Item = Finding> {
    let lock = &query.lock;
    let is_naive =
        lock.release == ReleaseMode::Naive && differs_from_default(lock, &schema::RELEASE);
    // ShedLock accepts no lease that is shorter than the hold.
    let blocks_next_run = || {
        let query = query.with_value(&schema::LEASE, Value::Duration(lock.lease.max(lock.hold)));
        Requirement::Period.applies_to(query.run().setup())
            && skip_reason(&query, Requirement::Period).is_none()
            && RequiredValues::of(&query).measure(Requirement::Period, &query.run()).fails()
    };

    let lacks_lease = query.lacks(&schema::LEASE);
    let findings = [
        (FindingId::UncheckedRelease, is_naive),
        (
            FindingId::RenewalTooSlow,
            lacks_lease && query.unmodeled.contains(Unmodeled::ShortWatchdog),
        ),
        (
            FindingId::HoldLongerThanPeriod,
            lacks_lease && lock.profile().enforces_min_hold() && blocks_next_run(),
        ),
    ];
    findings.into_iter().filter(|(_, is_found)| *is_found).map(|(id, _)| Finding::new(id, None))
}
