//! Searches for settings that meet the requirements. Candidates are evaluated by running the model,
//! not by a formula.
//!
//! Settings that already have the 50% safety margin are kept. Otherwise, the search first applies
//! the fixes that do not depend on the lease. It then looks for the shortest durations that provide
//! the safety margin, with and without renewal. If those durations make failover too slow, it uses
//! the longest durations that the required failover time allows.

use locksim_model::Duration;
use locksim_params::{Resolved, schema};

use super::remedies::{faster_failover_candidates, renewal_candidates, with_basic_remedies};
use super::requirement::{RequiredValues, Requirement};
use super::rounding::{DurationGrid, SECOND};
use super::sizing::{
    ResizePolicy, has_more_margin, longest_within_failover_time, shortest_tolerant_settings,
};
use crate::query::is_configurable;

/// Returns the proposed settings, which equal `lock` if nothing is better, or `None` if no settings
/// meet the requirements.
pub fn propose(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let mut best = *lock;
    // Each iteration increases the safety margin. Repeat until nothing improves, so that checking
    // the proposal again does not produce a different proposal.
    while !has_margin(&best, required) {
        let mut modes = renewal_candidates(with_basic_remedies(&best, required));
        if let Some(sufficient) = modes.find_map(|it| shortest_with_margin(&it, required)) {
            return Some(sufficient);
        }
        let is_met = required.is_met_by(&best);
        let mut candidates = candidates_within_failover_time(best, required, !is_met)
            .filter(|it| required.is_met_by(it));
        match candidates.find(|it| !is_met || has_more_margin(it, &best, required)) {
            Some(next) => best = next,
            None => return is_met.then_some(best),
        }
    }
    Some(best)
}

/// Returns whether `lock` meets the requirements both as given and with the 50% safety margin.
pub fn has_margin(lock: &Resolved, required: RequiredValues) -> bool {
    required.with_margin().is_met_by(lock) && required.is_met_by(lock)
}

/// Returns `lock` with the shortest durations that provide the safety margin. A duration is reduced
/// below its current value only if failover would otherwise be too slow.
fn shortest_with_margin(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let fit = |policy| {
        shortest_tolerant_settings(*lock, required.with_margin(), DurationGrid::coarse, policy)
            .find(|it| has_margin(it, required))
    };
    let can_keep = lock.params().lease.finite().is_some() && required.meets_failover_time(lock);
    can_keep
        .then(|| fit(ResizePolicy::GrowOnly))
        .flatten()
        .or_else(|| fit(ResizePolicy::AllowShrink))
}

/// Returns the settings that tolerate the longest faults while still failing over in time, with one
/// candidate per renewal mode. If `include_last_resorts` is set, also returns less desirable
/// candidates, such as a shorter renewal interval.
pub fn candidates_within_failover_time(
    current: Resolved,
    required: RequiredValues,
    include_last_resorts: bool,
) -> impl Iterator<Item = Resolved> {
    let lock = with_basic_remedies(&current, required);
    // A leader that aborts based on its local clock may step down at the first disruption. With a
    // renewal deadline instead, it can tolerate longer disruptions.
    let with_deadline = (current.params().abort_on_lease_loss != lock.params().abort_on_lease_loss
        && is_configurable(lock.params(), &schema::DEADLINE))
    .then(|| lock.edit(|it| (it.abort_on_lease_loss, it.deadline) = (false, Some(SECOND))));
    let others = with_deadline
        .into_iter()
        .chain(faster_failover_candidates(lock))
        .filter(move |_| include_last_resorts)
        .flat_map(renewal_candidates);
    renewal_candidates(lock)
        .chain(others)
        .filter_map(move |it| longest_within_failover_time(&it, required))
}

/// Returns the shortest failover time that is possible with the full safety margin. If no settings
/// have that margin, returns the failover time of any settings that meet the other requirements.
pub fn min_failover_time(lock: &Resolved, required: RequiredValues) -> Option<Duration> {
    let relaxed = RequiredValues { failover_time: None, ..required };
    let shortest = |it| {
        shortest_tolerant_settings(
            it,
            relaxed.with_margin(),
            DurationGrid::coarse,
            ResizePolicy::AllowShrink,
        )
        .find(|it| has_margin(it, relaxed))
    };
    let failover_time = |it| relaxed.measure(Requirement::FailoverTime, &it).limit.duration.ok();
    let min = renewal_candidates(with_basic_remedies(lock, relaxed))
        .filter_map(shortest)
        .filter_map(failover_time)
        .min();
    min.or_else(|| failover_time(propose(lock, relaxed)?))
}
