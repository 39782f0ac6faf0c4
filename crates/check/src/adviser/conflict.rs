//! Finds the best that durations can achieve if none meet the requirements.

use locksim_model::Duration;
use locksim_params::Resolved;

use super::connection::with_tuned_connection;
use super::requirement::{Measurement, RequiredValues, Requirement};
use super::rounding::DurationGrid;
use super::server_timeouts::with_fast_deployment;
use super::sizing::{Goal, shortest, size, trim};
use super::tuning::Tuning;
use super::waiting::with_hold_and_attempts;

/// A requirement that no durations meet together with the others.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Conflict {
    /// The failover time if all other requirements can be met, or else the first that cannot.
    pub requirement: Requirement,
    /// The best limit that any durations achieve for `requirement`.
    pub best: Measurement,
    /// The settings that achieve it.
    pub lock: Resolved,
}

impl Conflict {
    /// Finds the conflict in `required`, for which `lock` must have no fix.
    pub(super) fn of(lock: &Resolved, required: RequiredValues) -> Conflict {
        if required.has_fatal_outage_for(lock) {
            let requirement = Requirement::Outage;
            return Conflict {
                requirement,
                best: required.measure(requirement, lock),
                lock: *lock,
            };
        }

        let patient = RequiredValues { failover_time: None, ..required };
        let lock = &with_fast_deployment(lock, required);
        let lock = &with_tuned_connection(lock, required).unwrap_or(*lock);
        let tuning = Tuning::new(with_hold_and_attempts(lock, required));
        let lock = fastest(tuning, patient)
            .or_else(|| size(&tuning, Goal::bare(patient)))
            .unwrap_or(tuning.lock);

        // What no durations meet even without a fault also keeps them from tolerating one.
        let faultless = RequiredValues { pause: None, outage: None, ..patient };
        let requirement = match faultless.first_unmet(&lock) {
            Some(unmet) if size(&tuning, Goal::bare(faultless)).is_none() => unmet,
            _ => patient.first_unmet(&lock).unwrap_or(Requirement::FailoverTime),
        };
        Conflict { requirement, best: required.measure(requirement, &lock), lock }
    }
}

/// Returns the settings with the shortest failover time that meet `required`.
fn fastest(tuning: Tuning, required: RequiredValues) -> Option<Resolved> {
    let tuning = tuning.escalations().pop()?;
    let lock = shortest(&tuning, Goal::bare(required), DurationGrid::fine, Duration::ZERO)?;
    let failover_time = required.measure(Requirement::FailoverTime, &lock).limit.duration.finite();
    Some(trim(&tuning, Goal::bare(RequiredValues { failover_time, ..required }), lock))
}
