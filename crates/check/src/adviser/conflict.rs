//! What to do if no settings meet all needs.

use locksim_model::Duration;
use locksim_params::{Params, Resolved, ranges};

use super::propose::{candidates_within_failover_time, min_failover_time, propose};
use super::requirement::{RequiredValues, Requirement};
use super::rounding::{round_down, round_up};
use crate::query::{CheckQuery, RequirementKey};

/// Needs that no settings meet together.
#[derive(Clone, PartialEq, Debug)]
pub struct Conflict {
    /// The need that asks for more.
    pub requirement: Requirement,
    /// The need that leaves no room for it. `None`: no settings meet `need` at all.
    pub conflicts_with: Option<Requirement>,
    /// The same check with milder needs that settings can meet: first with more room, then with less to
    /// survive.
    pub relaxations: Vec<Relaxation>,
}

/// Milder needs, and the settings for them.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Relaxation {
    /// The check with those needs, and with the settings as they are now.
    pub query: CheckQuery,
    /// The settings that this check proposes.
    pub lock: Resolved,
}

impl Relaxation {
    fn of(query: CheckQuery) -> Option<Relaxation> {
        Some(Relaxation { query, lock: propose(&query.run(), RequiredValues::of(&query))? })
    }
}

impl Conflict {
    /// `guarded` is the same check with the storage that the advice would propose.
    pub(super) fn of(query: &CheckQuery, guarded: &CheckQuery) -> Conflict {
        let mut conflict = Conflict::find(guarded);
        for way in &mut conflict.relaxations {
            way.query.lock = Params { every: way.query.lock.every, ..query.lock };
        }
        conflict
    }

    fn find(query: &CheckQuery) -> Conflict {
        let conflict = Conflict::find_pairwise(query);
        if !conflict.relaxations.is_empty() {
            return conflict;
        }
        // Then the wait is in the way, and something else is too.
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
        let (lock, demand) = (query.run(), RequiredValues::of(query));
        let closest = closest_settings(lock, demand);
        let patient = relax_failover_time(query).map(|it| (Requirement::FailoverTime, it));
        let roomy = patient.or_else(|| Some((Requirement::Period, relax_period(query)?)));
        let modest = closest.and_then(|it| relax_tolerances(*query, &it));
        let requirement = match roomy {
            Some((Requirement::Period, _)) if demand.skew < demand.pause => Requirement::Pause,
            Some((Requirement::Period, _)) => Requirement::Skew,
            _ => {
                closest.and_then(|it| demand.first_unmet(&it)).unwrap_or(Requirement::FailoverTime)
            }
        };
        Conflict {
            requirement,
            conflicts_with: roomy.map(|(against, _)| against).filter(|it| *it != requirement),
            relaxations: roomy.map(|(_, it)| it).into_iter().chain(modest).collect(),
        }
    }
}

/// The settings within the wait whose worst need comes closest to being met.
fn closest_settings(lock: Resolved, demand: RequiredValues) -> Option<Resolved> {
    let shortfall = |it: &Resolved| {
        let pairs = demand.durations().into_iter().zip(demand.achieved_by(it, demand).durations());
        let percent = |(wanted, got): (Duration, Duration)| {
            100 - (got.as_millis() * 100).checked_div(wanted.as_millis()).unwrap_or(100)
        };
        pairs.map(percent).max()
    };
    candidates_within_failover_time(lock, demand, false)
        .min_by_key(shortfall)
        .or_else(|| candidates_within_failover_time(lock, demand, true).next())
}

pub(super) fn relax_failover_time(query: &CheckQuery) -> Option<Relaxation> {
    let wait = min_failover_time(&query.run(), RequiredValues::of(query))?;
    let wait = Some(round_up(wait)).filter(|it| ranges::FAULT.contains(it))?;
    Relaxation::of(CheckQuery {
        requirements: query.requirements.with(RequirementKey::FailoverTime, Some(wait)),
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

/// Lowers each need that some settings do not meet to what they achieve.
fn relax_tolerances(mut query: CheckQuery, lock: &Resolved) -> Option<Relaxation> {
    let work = query.requirements.work;
    for _ in RequirementKey::ALL {
        let demand = RequiredValues::of(&query);
        let Some(need) = demand.first_unmet(lock) else { break };
        let limit = demand.measure(need, lock).limit.duration.unwrap_or_default();
        // Work and skew leave room for the freeze, as far as they can.
        let shared = if matches!(need, Requirement::Work | Requirement::Skew) {
            demand.pause.min(limit / 2)
        } else {
            Duration::ZERO
        };
        let length = need.key().filter(|it| *it != RequirementKey::FailoverTime)?;
        query.requirements =
            query.requirements.with(length, Some(round_down(limit.saturating_sub(shared))));
    }
    // No work is no way out.
    Relaxation::of(query).filter(|_| {
        query.requirements.work == work || query.requirements.work != Some(Duration::ZERO)
    })
}
