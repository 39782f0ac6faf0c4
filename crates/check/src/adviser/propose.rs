//! Finds settings for a demand. Each candidate is run, and no formula decides about it.
//!
//! Settings with a margin stay. Otherwise the remedies that need no lease come first. Then each way to
//! renew gets the shortest round lengths that have a margin. If the wait leaves no room for those, it gets
//! the longest that the wait allows.

use locksim_model::Duration;
use locksim_params::{Resolved, schema};

use super::remedies::{faster_failover_candidates, renewal_candidates, with_basic_remedies};
use super::requirement::{RequiredValues, Requirement};
use super::rounding::{DurationGrid, SECOND};
use super::sizing::{
    ResizePolicy, has_more_margin, longest_within_failover_time, shortest_tolerant_settings,
};
use crate::query::is_configurable;

/// The settings to use. They are the lock's own if nothing is better. `None`: no settings meet the demand.
pub fn propose(lock: &Resolved, demand: RequiredValues) -> Option<Resolved> {
    let mut best = *lock;
    // Each round gains some margin. So the last settings are the answer for themselves too.
    while !has_margin(&best, demand) {
        let mut ways = renewal_candidates(with_basic_remedies(&best, demand));
        if let Some(ample) = ways.find_map(|it| shortest_with_margin(&it, demand)) {
            return Some(ample);
        }
        let is_met = demand.is_met_by(&best);
        let mut candidates = candidates_within_failover_time(best, demand, !is_met)
            .filter(|it| demand.is_met_by(it));
        match candidates.find(|it| !is_met || has_more_margin(it, &best, demand)) {
            Some(next) => best = next,
            None => return is_met.then_some(best),
        }
    }
    Some(best)
}

/// Whether settings meet a demand, and also half as much again.
pub fn has_margin(lock: &Resolved, demand: RequiredValues) -> bool {
    demand.with_margin().is_met_by(lock) && demand.is_met_by(lock)
}

/// The lock with the shortest round lengths that have a margin. They are shorter than its own only if the
/// wait demands that.
fn shortest_with_margin(lock: &Resolved, demand: RequiredValues) -> Option<Resolved> {
    let fit = |own| {
        shortest_tolerant_settings(*lock, demand.with_margin(), DurationGrid::coarse, own)
            .find(|it| has_margin(it, demand))
    };
    let can_keep = lock.params().lease.finite().is_some() && demand.meets_failover_time(lock);
    can_keep
        .then(|| fit(ResizePolicy::GrowOnly))
        .flatten()
        .or_else(|| fit(ResizePolicy::AllowShrink))
}

/// For each way to renew, the settings that survive most within the wait. If `tries_all`, those follow
/// with remedies that few people want.
pub fn candidates_within_failover_time(
    own: Resolved,
    demand: RequiredValues,
    tries_all: bool,
) -> impl Iterator<Item = Resolved> {
    let lock = with_basic_remedies(&own, demand);
    // A leader that goes by its clock can stop at the first trouble. A deadline is more patient.
    let patient = (own.params().abort_on_lease_loss != lock.params().abort_on_lease_loss
        && is_configurable(lock.params(), &schema::DEADLINE))
    .then(|| lock.edit(|it| (it.abort_on_lease_loss, it.deadline) = (false, Some(SECOND))));
    let others = patient
        .into_iter()
        .chain(faster_failover_candidates(lock))
        .filter(move |_| tries_all)
        .flat_map(renewal_candidates);
    renewal_candidates(lock)
        .chain(others)
        .filter_map(move |it| longest_within_failover_time(&it, demand))
}

/// The shortest wait after a crash that leaves the whole margin, or else that of any settings for the demand.
pub fn min_failover_time(lock: &Resolved, demand: RequiredValues) -> Option<Duration> {
    let patient = RequiredValues { failover_time: None, ..demand };
    let shortest = |it| {
        shortest_tolerant_settings(
            it,
            patient.with_margin(),
            DurationGrid::coarse,
            ResizePolicy::AllowShrink,
        )
        .find(|it| has_margin(it, patient))
    };
    let wait = |it| patient.measure(Requirement::FailoverTime, &it).limit.duration.ok();
    let least = renewal_candidates(with_basic_remedies(lock, patient))
        .filter_map(shortest)
        .filter_map(wait)
        .min();
    least.or_else(|| wait(propose(lock, patient)?))
}
