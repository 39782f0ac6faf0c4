//! Explains conflicting requirements and finds ways to relax them.

use locksim_model::Duration;
use locksim_params::{Params, Resolved, ranges};

use super::propose::{candidates_within_failover_time, min_failover_time, propose};
use super::requirement::{RequiredValues, Requirement};
use super::rounding::{round_down, round_up};
use crate::query::{CheckQuery, RequirementKey};

/// Requirements that no settings can meet together.
#[derive(Clone, PartialEq, Debug)]
pub struct Conflict {
    /// The requirement that cannot be met.
    pub requirement: Requirement,
    /// The other requirement in the conflict. `None` if no settings meet `requirement` even on its
    /// own.
    pub conflicts_with: Option<Requirement>,
    /// The ways to resolve the conflict. Accepting a slower failover or running the job less often
    /// is listed first, followed by lowering the other requirements.
    pub relaxations: Vec<Relaxation>,
}

/// Relaxed requirements and the settings that meet them.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Relaxation {
    /// The query with the relaxed requirements and the current settings.
    pub query: CheckQuery,
    /// The settings proposed for `query`.
    pub lock: Resolved,
}

impl Relaxation {
    fn of(query: CheckQuery) -> Option<Relaxation> {
        Some(Relaxation { query, lock: propose(&query.run(), RequiredValues::of(&query))? })
    }
}

impl Conflict {
    /// Finds the conflict in `query`. `protected` is the same query with the storage check that the
    /// adviser would propose.
    pub(super) fn of(query: &CheckQuery, protected: &CheckQuery) -> Conflict {
        let mut conflict = Conflict::find(protected);
        for relaxation in &mut conflict.relaxations {
            relaxation.query.lock = Params { every: relaxation.query.lock.every, ..query.lock };
        }
        conflict
    }

    fn find(query: &CheckQuery) -> Conflict {
        let conflict = Conflict::find_pairwise(query);
        if !conflict.relaxations.is_empty() {
            return conflict;
        }
        // Both the failover time and another requirement must be relaxed.
        let requirements =
            query.requirements.with(RequirementKey::FailoverTime, Some(*ranges::FAULT.end()));
        let other = Conflict::find_pairwise(&CheckQuery { requirements, ..*query });
        Conflict {
            relaxations: other
                .relaxations
                .iter()
                .filter_map(|it| relax_failover_time(&it.query))
                .collect(),
            ..other
        }
    }

    fn find_pairwise(query: &CheckQuery) -> Conflict {
        let (lock, required) = (query.run(), RequiredValues::of(query));
        let closest = closest_settings(lock, required);
        let longer_failover = relax_failover_time(query).map(|it| (Requirement::FailoverTime, it));
        let longer_limit =
            longer_failover.or_else(|| Some((Requirement::Period, relax_period(query)?)));
        let lower_tolerances = closest.and_then(|it| relax_tolerances(*query, &it));
        let requirement = match longer_limit {
            Some((Requirement::Period, _)) if required.skew < required.pause => Requirement::Pause,
            Some((Requirement::Period, _)) => Requirement::Skew,
            _ => closest
                .and_then(|it| required.first_unmet(&it))
                .unwrap_or(Requirement::FailoverTime),
        };
        Conflict {
            requirement,
            conflicts_with: longer_limit.map(|(other, _)| other).filter(|it| *it != requirement),
            relaxations: longer_limit
                .map(|(_, it)| it)
                .into_iter()
                .chain(lower_tolerances)
                .collect(),
        }
    }
}

/// Returns the settings that come closest to the requirements without exceeding the failover time.
/// Each candidate is scored by the requirement that it misses by the largest percentage.
fn closest_settings(lock: Resolved, required: RequiredValues) -> Option<Resolved> {
    let shortfall = |it: &Resolved| {
        let pairs =
            required.durations().into_iter().zip(required.achieved_by(it, required).durations());
        let percent = |(target, achieved): (Duration, Duration)| {
            100 - (achieved.as_millis() * 100).checked_div(target.as_millis()).unwrap_or(100)
        };
        pairs.map(percent).max()
    };
    candidates_within_failover_time(lock, required, false)
        .min_by_key(shortfall)
        .or_else(|| candidates_within_failover_time(lock, required, true).next())
}

pub(super) fn relax_failover_time(query: &CheckQuery) -> Option<Relaxation> {
    let failover_time = min_failover_time(&query.run(), RequiredValues::of(query))?;
    let failover_time = Some(round_up(failover_time)).filter(|it| ranges::FAULT.contains(it))?;
    Relaxation::of(CheckQuery {
        requirements: query.requirements.with(RequirementKey::FailoverTime, Some(failover_time)),
        ..*query
    })
}

fn relax_period(query: &CheckQuery) -> Option<Relaxation> {
    let RequiredValues { skew, pause, .. } = RequiredValues::of(query);
    let every = round_up((skew + pause) * 2).min(*ranges::EVERY.end());
    let is_longer = query.lock.workload.is_scheduled() && every > query.lock.every;
    is_longer
        .then(|| Relaxation::of(CheckQuery { lock: Params { every, ..query.lock }, ..*query }))?
}

/// Lowers each requirement that `lock` fails to the value that `lock` achieves.
fn relax_tolerances(mut query: CheckQuery, lock: &Resolved) -> Option<Relaxation> {
    let work = query.requirements.work;
    for _ in RequirementKey::ALL {
        let required = RequiredValues::of(&query);
        let Some(unmet) = required.first_unmet(lock) else { break };
        let limit = required.measure(unmet, lock).limit.duration.unwrap_or_default();
        // A pause adds to the work or the skew, so leave room for it (at most half the limit).
        let reserved = if matches!(unmet, Requirement::Work | Requirement::Skew) {
            required.pause.min(limit / 2)
        } else {
            Duration::ZERO
        };
        let key = unmet.key().filter(|it| *it != RequirementKey::FailoverTime)?;
        query.requirements =
            query.requirements.with(key, Some(round_down(limit.saturating_sub(reserved))));
    }
    // Reducing the work to zero is not a useful relaxation.
    Relaxation::of(query).filter(|_| {
        query.requirements.work == work || query.requirements.work != Some(Duration::ZERO)
    })
}
