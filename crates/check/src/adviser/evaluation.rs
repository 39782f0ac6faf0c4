//! Everything that is known about one set of settings. It is measured, judged and reported, in that
//! order, so a status never depends on which findings are shown.

mod guessing;
mod judging;
mod measuring;
mod reporting;

use locksim_model::limits::LimitValue;
use locksim_model::{Anchor, ClientId, Duration, JobTrigger, Outcome, Setup, Start};
use locksim_params::library::Condition;
use locksim_params::{Key, Resolved, Scenario, schema};

use super::coverage::{UncheckedReason, depends_on, skip_reason};
use super::evidence::{failing_run, measure_protection};
use super::finding::Finding;
use super::requirement::{Measurement, RequiredValues, Requirement};
use super::rounding::round_up;
use super::status::RequirementStatus;
use crate::finding_id::{FindingId, Severity};
use crate::input::Provenance;
use crate::query::CheckQuery;

/// What is known about one set of settings.
#[derive(Clone, PartialEq, Debug)]
pub struct Evaluation {
    /// The settings and the requirements.
    pub query: CheckQuery,
    /// What the sources of the settings add to the query.
    pub provenance: Provenance,
    /// The status of each requirement that is stated, missed or not checked, or that every lock of
    /// this kind must meet.
    pub statuses: Vec<(Requirement, RequirementStatus)>,
    /// The findings that the user has not allowed, starting with the worst.
    pub findings: Vec<Finding>,
    /// The requirements that were measured. One that applies to the lock or that the user has stated
    /// is either here or in `skipped`.
    pub measurements: Vec<(Requirement, Measurement)>,
    /// The requirements that could not be measured.
    pub skipped: Vec<(Requirement, UncheckedReason)>,
    /// Whether a single fault can corrupt the protected data or repeat the side effect. `None` if
    /// the lock is not known to protect either, or if that was not checked.
    pub protection: Option<Measurement>,
    /// What a fix must achieve.
    pub(super) required: RequiredValues,
}

impl Evaluation {
    /// Checks the lock that `query` describes by itself, without looking for better settings.
    pub fn of(query: &CheckQuery) -> Evaluation {
        Evaluation::with_provenance(query, Provenance::of_query(query))
    }

    /// Checks a lock whose settings may come from a text, without looking for better settings.
    pub fn with_provenance(query: &CheckQuery, provenance: Provenance) -> Evaluation {
        let mut evaluation = Evaluation {
            query: *query,
            provenance,
            statuses: Vec::new(),
            findings: Vec::new(),
            measurements: Vec::new(),
            skipped: Vec::new(),
            protection: None,
            required: RequiredValues::of(query),
        };
        for &requirement in Requirement::ALL {
            evaluation.measure(requirement);
        }
        if evaluation.can_simulate() {
            evaluation.protection =
                query.is_protected().map(|is_met| measure_protection(query, is_met));
        }

        for &requirement in Requirement::ALL {
            if let Some(status) = evaluation.judge(requirement) {
                evaluation.statuses.push((requirement, status));
            }
        }

        evaluation.findings = evaluation.report();
        evaluation.waive_accepted();
        evaluation
    }

    /// Returns the status of `requirement`, or `None` if nothing is required.
    pub fn status(&self, requirement: Requirement) -> Option<RequirementStatus> {
        self.statuses.iter().find(|entry| entry.0 == requirement).map(|entry| entry.1)
    }

    /// Returns the status of each requirement that the user has stated.
    pub fn stated_statuses(&self) -> impl Iterator<Item = (Requirement, RequirementStatus)> {
        self.statuses.iter().copied().filter(|(requirement, _)| self.is_stated(*requirement))
    }

    /// Returns the measurement for `requirement`, or `None` if it was not checked.
    pub fn measurement(&self, requirement: Requirement) -> Option<&Measurement> {
        self.measurements.iter().find(|entry| entry.0 == requirement).map(|entry| &entry.1)
    }

    /// Returns the limit for `requirement`, if it was checked and is a duration.
    pub fn limit(&self, requirement: Requirement) -> Option<Duration> {
        self.measurement(requirement)?.limit.duration.finite()
    }

    /// Returns how many runs of a regular cron job a crash can cost, including the one that crashes.
    /// The instances' timers fire together, or differ by the stated skew. Returns `None` if the user
    /// has stated a failover time, because the report then counts in time throughout.
    pub fn runs_lost_by_crash(&self) -> Option<u64> {
        let failover = self.measurement(Requirement::FailoverTime)?;
        let run = failover.base.setup();
        let is_regular =
            run.workload.trigger() == Some(JobTrigger::Cron) && self.required.longest_gap.is_none();
        if !is_regular || run.jobs_wait_forever() || self.is_stated(Requirement::FailoverTime) {
            return None;
        }
        let period = run.workload.period()?;

        // A holder that renews can crash just before a run is due, and only then does its lease start.
        let latest = period.saturating_sub(Duration::from_micros(1));
        let renewed = if run.has_renewals() {
            self.required.work.unwrap_or(latest).min(latest)
        } else {
            Duration::ZERO
        };
        let blocked = failover.limit.duration.finite()?.saturating_sub(period)
            + renewed
            + self.required.skew.unwrap_or_default();
        Some(1 + blocked.as_micros() / period.as_micros())
    }

    /// Returns whether the lock got a limit, without which it does not count as checked.
    pub fn has_limit(&self) -> bool {
        self.measurements.iter().any(|(requirement, _)| requirement.key().is_some())
    }

    /// Returns the finding of this kind, if there is one.
    pub fn finding(&self, id: FindingId) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.id == id)
    }

    /// Returns the errors and warnings.
    pub fn problems(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.severity != Severity::Note)
    }

    /// Returns whether any finding is an error.
    pub fn has_errors(&self) -> bool {
        self.findings.iter().any(Finding::is_error)
    }

    /// Returns whether any finding is an error, or would be one if the assumed settings were stated.
    pub(crate) fn may_have_errors(&self) -> bool {
        self.problems().any(|finding| finding.id.severity() == Severity::Error)
    }

    /// Returns whether the user has stated a value for `requirement`.
    pub fn is_stated(&self, requirement: Requirement) -> bool {
        requirement.key().is_some_and(|key| self.query.requirements.get(key).is_some())
    }

    /// Returns what must be true for the limit for `requirement` to hold.
    pub fn conditions(&self, requirement: Requirement) -> Vec<&'static Condition> {
        let measured = self.measurement(requirement).zip(requirement.limit_kind());
        measured.map_or(Vec::new(), |(measured, kind)| {
            measured.base.conditions(kind, measured.limit.duration)
        })
    }

    /// Returns the assumed settings on which the result for `requirement` depends.
    pub fn assumed_settings(&self, requirement: Requirement) -> impl Iterator<Item = &'static Key> {
        self.query.assumed.keys().filter(move |key| self.depends_on(requirement, key))
    }

    fn depends_on(&self, requirement: Requirement, key: &Key) -> bool {
        let is_unrelated = key == &schema::LEASE
            && matches!(requirement, Requirement::Attempts | Requirement::Skew);
        (key.is_relevant)(&self.query.lock)
            && !is_unrelated
            && depends_on(&self.query, requirement, key)
    }

    /// Returns a run in which the work or a pause clearly exceeds its limit.
    pub fn breaking_run(&self, requirement: Requirement) -> Option<Resolved> {
        let measured = self.measurement(requirement)?;
        let lock = self.query.run();
        let lease =
            self.limit(requirement)?.max(lock.setup().profile().lease().unwrap_or_default());
        let duration = round_up(lease * 3 / 2);
        let required = if requirement == Requirement::Work {
            RequiredValues { work: Some(duration), ..self.required }
        } else if measured.bound.is_some() {
            RequiredValues { pause: Some(duration), ..self.required }
        } else {
            // A pause during the work shows the harm, while the worst one may only cost the lock.
            // A holder that would notice the loss has to pause just before its write.
            let starts = [None, Some(Start::at_anchor(ClientId::A, Anchor::Write))];
            let mut paused = starts.into_iter().map(|start| {
                lock.edit(|params| {
                    params.scenario = Scenario::Pause;
                    params.pause = duration;
                    params.pause_at = start;
                })
            });
            if let Some(run) = paused.find(|run| Outcome::of(run.setup()).is_unsafe()) {
                return Some(run);
            }
            RequiredValues { pause: Some(duration), ..self.required }
        };
        failing_run(requirement, &lock, required)?.resolved().copied()
    }

    /// Returns whether the report admits that a job can repeat if it starts as late as in `run`.
    pub(super) fn allows_repetition_in(&self, run: &Setup) -> bool {
        let skew = run.last_start().since(run.first_start());
        let late = run.faults.iter().fold(skew, |late, fault| late + fault.duration());
        self.finding(FindingId::JobCanRepeat).is_some()
            || self
                .measurement(Requirement::Skew)
                .is_some_and(|skew| !skew.limit.duration.covers(late))
    }

    /// Returns whether the model knows how a holder keeps and loses this lock.
    pub(super) fn can_simulate(&self) -> bool {
        skip_reason(&self.query, Requirement::Pause).is_none()
    }

    /// Returns what a fix must achieve, including the requirements whose limits are unknown for these
    /// settings. Other settings may have known ones.
    pub(super) fn required_with_unknown(&self) -> RequiredValues {
        let is_waived = |requirement: &Requirement| {
            !self.skipped.contains(&(*requirement, UncheckedReason::UnknownLimit))
        };
        self.required
            .waived
            .iter()
            .filter(is_waived)
            .fold(RequiredValues::of(&self.query), RequiredValues::waiving)
    }

    pub(super) fn fails(&self, requirement: Requirement) -> bool {
        self.measurement(requirement).is_some_and(Measurement::fails)
    }

    pub(super) fn is_missed(&self, requirement: Requirement) -> bool {
        matches!(self.status(requirement), Some(RequirementStatus::Missed { .. }))
    }

    /// Returns whether the limit for `requirement` was measured and is `value`.
    pub(crate) fn has_value(&self, requirement: Requirement, value: LimitValue) -> bool {
        self.measurement(requirement).is_some_and(|measured| measured.limit.duration == value)
    }

    /// Stops requiring of a fix what the user has accepted.
    fn waive_accepted(&mut self) {
        // A lease tolerates a fault only if it also outlasts the work.
        let needs_work = self.is_missed(Requirement::Pause) || self.is_missed(Requirement::Outage);
        for &(requirement, status) in &self.statuses {
            let is_needed = requirement == Requirement::Work && needs_work;
            if status == RequirementStatus::Accepted && !is_needed {
                self.required = self.required.waiving(requirement);
            }
        }
    }
}
