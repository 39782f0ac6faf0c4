//! Measures a lock against each requirement, or finds the reason why that is not possible.

use std::cell::LazyCell;

use locksim_analysis::bounds::BoundCause;
use locksim_model::limits::LimitValue;
use locksim_model::{Duration, JobTrigger};
use locksim_params::library::LibraryId;
use locksim_params::library::syntax::Unmodeled;
use locksim_params::{CacheScope, ranges, schema};

use super::Evaluation;
use crate::adviser::coverage::{UncheckedReason, needs_shared_cache, skip_reason};
use crate::adviser::requirement::{Measurement, RequiredValues, Requirement};
use crate::adviser::waiting::premature_timeout;

/// The lifetime of the lock of `onOneServer()` (`CacheSchedulingMutex`).
const LARAVEL_PERIOD_KEY: Duration = Duration::from_secs(3_600);

impl Evaluation {
    /// Adds `requirement` to `measurements` or to `skipped`, if it applies or is stated.
    pub(super) fn measure(&mut self, requirement: Requirement) {
        let query = &self.query;
        let applies = requirement.key().map_or_else(
            || requirement.applies_to(query.run().setup()),
            |key| query.is_applicable(key),
        );
        let result = match skip_reason(query, requirement) {
            _ if !applies && !self.is_stated(requirement) => return,
            Some(reason) => Err(reason),
            None if applies => self.try_measure(requirement),
            None => Err(UncheckedReason::NotApplicable),
        };
        match result {
            Ok(measurement) => self.measurements.push((requirement, measurement)),
            Err(reason) => {
                self.skipped.push((requirement, reason));
                if (requirement, reason) == (Requirement::Work, UncheckedReason::UnknownLimit) {
                    // The other limits depend on the stated work, even if its own limit is unknown.
                    self.required.waived = self.required.waived.with([requirement]);
                } else if !reason.is_about_deployment() {
                    self.required = self.required.waiving(requirement);
                }
            }
        }
    }

    fn try_measure(&self, requirement: Requirement) -> Result<Measurement, UncheckedReason> {
        let query = &self.query;
        let lock = query.run();
        let required = self.required;
        let measurement = required.measure(requirement, &lock);

        // Work that ends before the first renewal tolerates more.
        let with_brief_work = LazyCell::new(|| {
            RequiredValues { work: Some(Duration::ZERO), ..required }.measure(requirement, &lock)
        });
        let depends_on_work = || {
            if query.lacks_work() && lock.setup().profile().expires() {
                !measurement.fails()
            } else {
                measurement.fails() && !with_brief_work.fails()
            }
        };
        let is_fault = matches!(requirement, Requirement::Pause | Requirement::Outage);
        let has_unknown_work = is_fault && required.work.is_none();
        let may_be_job =
            query.unmodeled.contains(Unmodeled::Scheduler) && !query.lock.workload.repeats();
        let has_expiring_key = query.lock.library == Some(LibraryId::Laravel) && query.lock.once;

        if measurement.limit.duration == LimitValue::Unknown
            && !required.is_refuted(requirement, &lock)
        {
            Err(measurement
                .bound
                .map_or(UncheckedReason::UnknownLimit, |_| UncheckedReason::AttemptTimeout))
        } else if requirement == Requirement::Skew
            && has_expiring_key
            && required.late_start() >= Some(LARAVEL_PERIOD_KEY)
        {
            Err(UncheckedReason::PeriodKeyExpiry)
        } else if requirement == Requirement::FailoverTime
            && measurement.fails()
            && self.recovers_on_schedule(&measurement)
        {
            Err(UncheckedReason::TimerAlignment)
        } else if requirement == Requirement::FailoverTime && may_be_job && !measurement.fails() {
            Err(UncheckedReason::Unmodeled(Unmodeled::Scheduler))
        } else if requirement == Requirement::FailoverTime
            && premature_timeout(&measurement).is_some()
        {
            Ok(measurement.missed())
        } else if has_unknown_work && depends_on_work() {
            Err(UncheckedReason::UnknownWork)
        } else if has_unknown_work
            && measurement.fails()
            && measurement.limit.duration == LimitValue::Impossible
        {
            // The miss is certain, but perhaps only long work loses the lock without a fault.
            Ok(*with_brief_work)
        } else {
            self.doubt_about_deployment(requirement, &measurement).map_or(Ok(measurement), Err)
        }
    }

    /// Returns why a requirement that the lock's own settings meet may not be met where it runs.
    fn doubt_about_deployment(
        &self,
        requirement: Requirement,
        measurement: &Measurement,
    ) -> Option<UncheckedReason> {
        if measurement.is_met != Some(true) {
            return None;
        }

        let lock = &self.query.lock;
        let deployment = lock.deployment;
        let excludes_others = matches!(
            requirement,
            Requirement::Work | Requirement::Skew | Requirement::Pause | Requirement::Outage
        );
        if excludes_others && needs_shared_cache(&self.query) {
            return match deployment.cache {
                None => Some(UncheckedReason::UnknownCache),
                Some(CacheScope::Local | CacheScope::Process) => Some(UncheckedReason::LocalCache),
                Some(CacheScope::Shared) => None,
            };
        }

        let lacks_thread = (schema::SCHEDULED_JOBS.is_relevant)(lock) && deployment.lacks_thread();
        let cause = measurement.bound.map(|bound| bound.cause);
        match requirement {
            Requirement::Skew if lacks_thread => Some(UncheckedReason::BusyScheduler),
            Requirement::FailoverTime if cause == Some(BoundCause::PodReplacement) => {
                Some(UncheckedReason::PodReplacement)
            }
            Requirement::FailoverTime if self.may_outlive_holder() => {
                Some(UncheckedReason::UnknownWork)
            }
            _ => None,
        }
    }

    /// Returns whether work of unknown duration can miss the failover time with a query that outlives its
    /// client.
    fn may_outlive_holder(&self) -> bool {
        let lock = &self.query.lock;
        let longest = RequiredValues { work: Some(*ranges::WORK.end()), ..self.required };
        (schema::QUERY_CHECK.is_relevant)(lock)
            && self.required.work.is_none()
            && !longest.meets_failover_time(&self.query.run())
    }

    /// Returns whether a cron job's first scheduled run after its lease is soon enough. The limit
    /// itself also allows for an instance that is almost a period late.
    pub(in crate::adviser) fn recovers_on_schedule(&self, failover: &Measurement) -> bool {
        let run = failover.base.setup();
        let is_aligned = run.workload.trigger() == Some(JobTrigger::Cron)
            && !run.has_renewals()
            && !run.jobs_wait_forever()
            && failover.bound.is_none();
        if !is_aligned {
            return false;
        }
        let Some(period) = run.workload.period() else { return false };
        let Some(worst) = failover.limit.duration.finite() else { return false };
        // The longest period also stands for a weekly or monthly schedule.
        if period >= *ranges::EVERY.end() {
            return false;
        }

        let skew = self.required.skew.unwrap_or_default();
        let recovery = (worst.saturating_sub(period) + skew).round_up(period) + skew;
        failover.required.is_some_and(|required| recovery <= required)
    }
}
