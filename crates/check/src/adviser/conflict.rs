//! Explains conflicting requirements and finds ways to relax them.

use locksim_model::Duration;
use locksim_params::{Params, Resolved, ranges};

use super::propose::propose;
use super::remedies::with_basic_remedies;
use super::requirement::{Measurement, RequiredValues, Requirement};
use super::rounding::{DurationGrid, round_down, round_up};
use super::sizing::{Goal, shortest, size, trim};
use super::strategy::Strategy;
use crate::query::{CheckQuery, RequirementKey};

/// Requirements that no settings can meet together.
#[derive(Clone, PartialEq, Debug)]
pub struct Conflict {
    /// The requirement that cannot be met.
    pub requirement: Requirement,
    /// The other requirement in the conflict. `None` if no settings meet `requirement` even on its
    /// own.
    pub conflicts_with: Option<Requirement>,
    /// The best that any settings achieve: the shortest failover time that the other requirements
    /// allow, or else the highest tolerance for `requirement`.
    pub best: Option<BestValue>,
    /// The ways to resolve the conflict. Accepting a slower failover or running the job less often
    /// is listed first, followed by lowering the other requirements.
    pub relaxations: Vec<Relaxation>,
}

/// The best value of a limit, and the settings that achieve it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BestValue {
    /// The requirement that the limit belongs to.
    pub requirement: Requirement,
    /// The limit.
    pub measurement: Measurement,
    /// The settings.
    pub lock: Resolved,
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
    /// Finds the conflict in `query`, for which there must be no proposal.
    pub(super) fn of(query: &CheckQuery) -> Conflict {
        let required = RequiredValues::of(query);
        let lock = with_basic_remedies(&query.run(), required);
        let best = |requirement, lock| BestValue {
            requirement,
            measurement: required.measure(requirement, &lock),
            lock,
        };
        let closest = closest_settings(lock, required);
        let unmet = closest.and_then(|it| required.first_unmet(&it));
        let lower_tolerances = closest.and_then(|it| relax_tolerances(*query, &it));
        if let Some(fastest) = fastest(lock, required) {
            let fastest = best(Requirement::FailoverTime, fastest);
            let least = fastest
                .measurement
                .limit
                .duration
                .ok()
                .and_then(|it| with_failover_time(query, it));
            let mut relaxations: Vec<Relaxation> =
                [relax_failover_time(query), least].into_iter().flatten().collect();
            relaxations.dedup();
            relaxations.extend(lower_tolerances);
            // Invalid settings mean that the lease would have to be shorter than the library allows.
            let other =
                unmet.filter(|it| it.key().is_some_and(|it| it != RequirementKey::FailoverTime));
            return Conflict {
                requirement: other.unwrap_or(Requirement::FailoverTime),
                conflicts_with: other.map(|_| Requirement::FailoverTime),
                best: Some(fastest),
                relaxations,
            };
        }
        // A tolerance is out of reach, however slow the failover.
        let patient = CheckQuery {
            requirements: query.requirements.with(RequirementKey::FailoverTime, None),
            ..*query
        };
        let closest = closest_settings(lock, RequiredValues::of(&patient)).unwrap_or(lock);
        let requirement =
            RequiredValues::of(&patient).first_unmet(&closest).unwrap_or(Requirement::FailoverTime);
        let longer_period = relax_period(query);
        let with_slower_failover =
            || relax_failover_time(&relax_tolerances(patient, &closest)?.query);
        Conflict {
            requirement,
            conflicts_with: (requirement == Requirement::Skew).then_some(Requirement::Period),
            best: Some(best(requirement, simplified(lock, closest, RequiredValues::of(&patient)))),
            relaxations: longer_period
                .into_iter()
                .chain(lower_tolerances.or_else(with_slower_failover))
                .collect(),
        }
    }
}

/// Returns the settings with the shortest failover time that meet all other requirements.
fn fastest(lock: Resolved, required: RequiredValues) -> Option<Resolved> {
    let strategies = Strategy::last_resorts(lock, required).into_iter().filter(|it| it.is_exact);
    let (strategy, lock, time) =
        with_shortest_failover(strategies, Goal::bare, DurationGrid::fine, required)?;
    Some(trim(
        &strategy,
        Goal::bare(RequiredValues { failover_time: Some(time), ..required }),
        lock,
    ))
}

/// Returns the strategy and settings that reach a goal with the shortest failover, and its time.
fn with_shortest_failover(
    strategies: impl Iterator<Item = Strategy>,
    goal: fn(RequiredValues) -> Goal,
    scale: fn(Duration) -> DurationGrid,
    required: RequiredValues,
) -> Option<(Strategy, Resolved, Duration)> {
    let patient = RequiredValues { failover_time: None, ..required };
    let timed = strategies.filter_map(|strategy| {
        let lock = shortest(&strategy, goal(patient), scale, Duration::ZERO)?;
        Some((
            strategy,
            lock,
            patient.measure(Requirement::FailoverTime, &lock).limit.duration.ok()?,
        ))
    });
    timed.min_by_key(|(.., time)| *time)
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
    let sized = |it: Strategy| size(&it, Goal::bare(required));
    let usual = Strategy::usual(lock, required).into_iter().filter_map(sized).min_by_key(shortfall);
    usual.or_else(|| Strategy::last_resorts(lock, required).into_iter().find_map(sized))
}

/// Returns the settings with the shortest lease that achieve as much as `closest` does.
fn simplified(lock: Resolved, closest: Resolved, required: RequiredValues) -> Resolved {
    let achieved = required.achieved_by(&closest, required);
    let mut strategies = Strategy::usual(lock, required).into_iter();
    let shortest = strategies.find_map(|it| {
        shortest(&it, Goal::bare(achieved), DurationGrid::coarse, it.lease().finite()?)
    });
    shortest.unwrap_or(closest)
}

/// Relaxes the failover time far enough for the safety margin, or else for any settings at all.
pub(super) fn relax_failover_time(query: &CheckQuery) -> Option<Relaxation> {
    let required = RequiredValues::of(query);
    let lock = with_basic_remedies(&query.run(), required);
    let usual = Strategy::usual(lock, required).into_iter();
    let comfortable =
        with_shortest_failover(usual, Goal::with_margin, DurationGrid::coarse, required);
    let least = || {
        required.measure(Requirement::FailoverTime, &fastest(lock, required)?).limit.duration.ok()
    };
    with_failover_time(query, comfortable.map(|(.., time)| time).or_else(least)?)
}

fn with_failover_time(query: &CheckQuery, time: Duration) -> Option<Relaxation> {
    let time = Some(round_up(time)).filter(|it| ranges::FAULT.contains(it))?;
    let requirements = query.requirements.with(RequirementKey::FailoverTime, Some(time));
    Relaxation::of(CheckQuery { requirements, ..*query })
}

fn relax_period(query: &CheckQuery) -> Option<Relaxation> {
    let every = round_up(RequiredValues::of(query).late_start()? * 2).min(*ranges::EVERY.end());
    let is_longer = query.lock.workload.is_scheduled() && every > query.lock.every;
    is_longer
        .then(|| Relaxation::of(CheckQuery { lock: Params { every, ..query.lock }, ..*query }))?
}

/// Lowers each requirement that `lock` fails to the value that `lock` achieves.
fn relax_tolerances(mut query: CheckQuery, lock: &Resolved) -> Option<Relaxation> {
    let work = query.requirements.work;
    for _ in Requirement::ALL {
        let required = RequiredValues::of(&query);
        let Some(unmet) = required.first_unmet(lock) else { break };
        let limit = required.measure(unmet, lock).limit.duration.unwrap_or_default();
        let mut lower = |key, to: Duration| {
            let value = query.requirements.get(key).map(|it| it.min(round_down(to)));
            query.requirements = query.requirements.with(key, value);
        };
        let key = unmet.key().filter(|it| *it != RequirementKey::FailoverTime)?;
        // A pause adds to the work and to the skew, so they share the limit.
        let pause = match unmet {
            Requirement::Skew if required.skew.is_none() => limit,
            Requirement::Work | Requirement::Skew => {
                required.pause.unwrap_or_default().min(limit / 2)
            }
            _ => Duration::ZERO,
        };
        lower(key, limit.saturating_sub(pause));
        if unmet == Requirement::Skew {
            lower(RequirementKey::Pause, pause);
        }
    }
    // Reducing the work to zero is not a useful relaxation.
    Relaxation::of(query).filter(|_| {
        query.requirements.work == work || query.requirements.work != Some(Duration::ZERO)
    })
}
