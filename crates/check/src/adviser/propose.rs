//! Searches for settings that meet the requirements. Candidates are evaluated by running the model,
//! not by a formula.
//!
//! Settings that have a margin are kept. Otherwise, the search applies the lease-independent
//! remedies and then, for each renewal mode, looks for the shortest round durations that have a
//! margin. If the required failover time rules those out, it uses the longest durations that the
//! failover time allows.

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
    // Each iteration gains margin, so the result is a fixed point: checking it again changes
    // nothing.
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

/// Returns whether `lock` meets the requirements both as given and with the 50% margin.
pub fn has_margin(lock: &Resolved, required: RequiredValues) -> bool {
    required.with_margin().is_met_by(lock) && required.is_met_by(lock)
}

/// Returns `lock` with the shortest round durations that have a margin. Durations shrink only if
/// the failover time requires it.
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

/// Returns, for each renewal mode, the most tolerant settings within the required failover time.
/// With `include_last_resorts`, candidates that use less desirable remedies follow.
pub fn candidates_within_failover_time(
    current: Resolved,
    required: RequiredValues,
    include_last_resorts: bool,
) -> impl Iterator<Item = Resolved> {
    let lock = with_basic_remedies(&current, required);
    // A leader that aborts on its local clock may step down at the first disruption. A renewal
    // deadline tolerates more.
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

/// Returns the shortest failover time that allows the full margin, or failing that, the failover
/// time of any settings that meet the other requirements.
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
