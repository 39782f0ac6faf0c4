//! Measures one set of settings, and turns the measurements into findings.

use locksim_model::limits::{NoLimit, has_too_many_renewals};
use locksim_model::{Duration, Setup};
use locksim_params::{Key, Keyword, schema};
use locksim_view::Resource;

use super::evidence::{Evidence, measure_protection, worst_case_run};
use super::finding::{Finding, FindingId};
use super::requirement::{Measurement, RequiredValues, Requirement};
use super::risks::{concurrent_work, risks};
use super::sizing::SLOW_FAILOVER;
use crate::query::{CheckQuery, RequirementKey, Store};
use crate::symptoms::symptom_info;

/// An unknown value on which the answer depends.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Question {
    /// A lock setting.
    Setting(&'static Key),
    /// A requirement.
    Requirement(RequirementKey),
}

impl Question {
    /// Returns the name of the URL parameter that answers the question.
    pub fn key(self) -> &'static str {
        match self {
            Question::Setting(key) => key.name,
            Question::Requirement(key) => key.keyword(),
        }
    }
}

/// What is known about one set of settings.
#[derive(Clone, PartialEq, Debug)]
pub struct Diagnosis {
    /// The settings and the requirements.
    pub query: CheckQuery,
    /// The values to ask for. If there are any, the diagnosis has only what holds regardless.
    pub questions: Vec<Question>,
    /// The findings, starting with the worst.
    pub findings: Vec<Finding>,
    /// One measurement for each requirement that applies to the lock.
    pub measurements: Vec<(Requirement, Measurement)>,
    /// Whether a single fault can corrupt the protected data or repeat the side effect. `None` if
    /// the lock is not known to protect either.
    pub protection: Option<Measurement>,
    /// How long two clients work at the same time in the run of [`FindingId::WorkAfterLockLoss`].
    pub concurrent_work: Option<Duration>,
}

impl Diagnosis {
    /// Measures the lock in `query`, without looking for better settings.
    pub fn of(query: &CheckQuery) -> Diagnosis {
        let questions = query.missing_settings().map(Question::Setting).collect();
        let mut diagnosis = Diagnosis {
            query: *query,
            questions,
            findings: Vec::new(),
            measurements: Vec::new(),
            protection: None,
            concurrent_work: None,
        };
        if diagnosis.questions.is_empty() {
            diagnosis.measure();
        } else if query.lacks_work() {
            diagnosis.questions.push(Question::Requirement(RequirementKey::Work));
        }
        diagnosis
    }

    /// Returns the measurement for `requirement`, or `None` if it does not apply to this lock.
    pub fn measurement(&self, requirement: Requirement) -> Option<&Measurement> {
        self.measurements.iter().find(|(it, _)| *it == requirement).map(|(_, it)| it)
    }

    /// Returns the finding of this kind, if there is one.
    pub fn finding(&self, id: FindingId) -> Option<&Finding> {
        self.findings.iter().find(|it| it.id == id)
    }

    /// Returns whether any finding is an error.
    pub fn has_errors(&self) -> bool {
        self.findings.iter().any(Finding::is_error)
    }

    fn fails(&self, requirement: Requirement) -> bool {
        self.measurement(requirement).is_some_and(Measurement::fails)
    }

    fn measure(&mut self) {
        let query = self.query;
        let (lock, required) = (query.run(), RequiredValues::of(&query));
        let is_known = |it: &Requirement| match it {
            Requirement::Attempts => {
                ![&schema::TRIES, &schema::MAX_WAIT].iter().any(|it| query.unknown.contains(it))
            }
            Requirement::Outage => !query.unknown.contains(&schema::ABORT),
            _ => true,
        };
        let applicable = Requirement::ALL
            .iter()
            .copied()
            .filter(|it| it.applies_to(lock.setup()))
            .filter(is_known);
        self.measurements = applicable.map(|it| (it, required.measure(it, &lock))).collect();
        self.questions = self.missing_requirements(required).map(Question::Requirement).collect();
        if self.questions.contains(&Question::Requirement(RequirementKey::Work)) {
            let needs_work = [Requirement::Work, Requirement::Pause, Requirement::Outage];
            self.measurements.retain(|(it, _)| !needs_work.contains(it));
        }
        self.findings = self.errors(required);
        if self.questions.is_empty() && !has_too_many_renewals(lock.setup()) {
            self.protection = query.is_protected().map(|it| measure_protection(&query, it));
            let warnings = self.warnings(required);
            self.findings.extend(warnings.into_iter().chain(risks(&query, required)));
            let partition = self.finding(FindingId::WorkAfterLockLoss).and_then(|it| it.evidence);
            self.concurrent_work = partition.and_then(|it| concurrent_work(it.resolved()?));
        }
        self.findings.sort_by_key(|it| it.id.rank());
    }

    /// Returns the requirements without which there is no answer.
    fn missing_requirements(
        &self,
        required: RequiredValues,
    ) -> impl Iterator<Item = RequirementKey> + use<> {
        let (query, lock) = (&self.query, self.query.run());
        let has_work_limit =
            self.measurement(Requirement::Work).is_some_and(|it| it.limit.duration.is_ok());
        // Work that ends before the first renewal tolerates more, and needs no renewal at all.
        let brief = RequiredValues { work: Some(Duration::ZERO), ..required };
        let depends_on_work = |it: Requirement| self.fails(it) && !brief.measure(it, &lock).fails();
        let needs_work = required.work.is_none()
            && query.is_applicable(RequirementKey::Work)
            && (query.lacks_work()
                || has_work_limit
                || [Requirement::Pause, Requirement::Outage].into_iter().any(depends_on_work));
        let blames_outage = query.symptom.is_some_and(|it| {
            symptom_info(it).primary_cause() == Some(FindingId::OutageNotTolerated)
        });
        let needs_outage = blames_outage && required.outage.is_none();
        [(RequirementKey::Work, needs_work), (RequirementKey::Outage, needs_outage)]
            .into_iter()
            .filter_map(|(key, is_needed)| is_needed.then_some(key))
    }

    fn errors(&self, required: RequiredValues) -> Vec<Finding> {
        let lock = self.query.run();
        if has_too_many_renewals(lock.setup()) {
            let evidence = Some(Evidence::WithUrl(lock.to_custom()));
            return vec![Finding { id: FindingId::TooManyRenewals, requirement: None, evidence }];
        }
        let failing = self.measurements.iter().filter(|(_, it)| it.fails());
        let findings = failing.filter_map(|&(requirement, measurement)| {
            Some(Finding {
                id: self.error_id(requirement, &measurement, lock.setup())?,
                requirement: Some(requirement),
                evidence: Some(worst_case_run(requirement, &lock, required)),
            })
        });
        findings.collect()
    }

    /// Returns the error for a failed requirement, or `None` if it merely follows from another.
    fn error_id(
        &self,
        requirement: Requirement,
        failed: &Measurement,
        lock: &Setup,
    ) -> Option<FindingId> {
        let fails_anyway = failed.limit.duration == Err(NoLimit::Impossible);
        let pause = self.measurement(Requirement::Pause).filter(|it| it.fails());
        let loses_lock_anyway =
            pause.is_some_and(|it| it.limit.duration == Err(NoLimit::Impossible));
        Some(match requirement {
            Requirement::LibraryRules => FindingId::InvalidSettings,
            Requirement::Pause | Requirement::Outage | Requirement::Skew
                if self.fails(Requirement::Work) && fails_anyway =>
            {
                return None;
            }
            Requirement::Work | Requirement::Pause if lock.profile().is_pooled() => {
                FindingId::SharedConnection
            }
            Requirement::Work if !lock.has_renewals() => FindingId::LeaseShorterThanWork,
            Requirement::Work => FindingId::RenewalTooSlow,
            Requirement::Pause if fails_anyway => FindingId::RenewalTooSlow,
            Requirement::Pause => FindingId::PauseNotTolerated,
            Requirement::Outage if fails_anyway && loses_lock_anyway => return None,
            Requirement::Outage => FindingId::OutageNotTolerated,
            Requirement::Attempts => FindingId::AcquireTimeoutTooShort,
            Requirement::Period => FindingId::HoldLongerThanPeriod,
            Requirement::Skew => FindingId::SkewNotTolerated,
            Requirement::FailoverTime if lock.profile().is_pooled() => return None,
            Requirement::FailoverTime if failed.limit.duration == Err(NoLimit::Unbounded) => {
                FindingId::LockNeverExpires
            }
            Requirement::FailoverTime => FindingId::FailoverTooSlow,
            Requirement::Partition => FindingId::SplitBrain,
        })
    }

    /// Returns the warnings that follow from the measurements.
    fn warnings(&self, required: RequiredValues) -> Vec<Finding> {
        let (query, lock) = (&self.query, self.query.run());
        let about = |id, requirement, required| Finding {
            id,
            requirement: Some(requirement),
            evidence: Some(worst_case_run(requirement, &lock, required)),
        };
        let limit = |it| self.measurement(it).and_then(|it| it.limit.duration.ok());
        let low_margin = (!self.has_errors())
            .then(|| required.first_without_margin(&lock))
            .flatten()
            .map(|requirement| {
                let padded = required.with_margin();
                let shown = about(
                    FindingId::LowMargin,
                    padded.first_unmet(&lock).unwrap_or(requirement),
                    padded,
                );
                Finding { requirement: Some(requirement), ..shown }
            });
        // A daily job waits a day for its next run anyway, which is not the lock's doing.
        let period = required.longest_gap.or(lock.setup().workload.period()).unwrap_or_default();
        let is_slow = required.failover_time.is_none()
            && limit(Requirement::FailoverTime)
                .is_some_and(|it| it.saturating_sub(period) > SLOW_FAILOVER + SLOW_FAILOVER / 100);
        let is_late = !self.fails(Requirement::Partition)
            && limit(Requirement::Partition).is_some_and(|it| !it.is_zero());
        let unprotected = self.protection.and_then(|it| {
            let id = match query.requirements.protects? {
                Resource::Data if query.requirements.store == Some(Store::Row) => {
                    FindingId::LockNotNeeded
                }
                _ if !it.fails() => return None,
                Resource::Data | Resource::Work => FindingId::UnfencedWrites,
                Resource::Effect => FindingId::NotIdempotent,
            };
            let evidence =
                it.witness().map_or(Evidence::WithoutUrl(it.limit.witness), Evidence::WithUrl);
            Some(Finding { id, requirement: None, evidence: Some(evidence) })
        });
        let slow =
            is_slow.then(|| about(FindingId::SlowFailover, Requirement::FailoverTime, required));
        let late =
            is_late.then(|| about(FindingId::LateStepDown, Requirement::Partition, required));
        let long_wait = self.can_wait_consume_lease().then_some(Finding {
            id: FindingId::WaitConsumesLease,
            requirement: None,
            evidence: None,
        });
        [low_margin, unprotected, slow, late, long_wait].into_iter().flatten().collect()
    }

    /// Returns whether the library counts a wait against the lease, and the longest wait leaves too
    /// little of it for the stated pause.
    fn can_wait_consume_lease(&self) -> bool {
        let query = &self.query;
        let wait = self.measurement(Requirement::Attempts).and_then(|it| it.limit.duration.ok());
        let pause = query.required_value(RequirementKey::Pause).unwrap_or_default();
        query.counts_wait_against_lease()
            && !query.unknown.contains(&schema::TRIES)
            && wait.is_none_or(|it| it + pause >= query.lock.lease)
    }
}
