//! Searches for settings that meet the requirements. Candidates are evaluated by running the model,
//! not by a formula.
//!
//! The search first applies the fixes that do not depend on the lease. If that is not enough, it
//! sizes each usual [`Strategy`], and prefers a result that lowers no tolerance, then one with the
//! safety margin, and then the one with the fewest changes. Last resorts are tried only for an error.

use locksim_params::{Resolved, schema};

use super::remedies::with_basic_remedies;
use super::requirement::{RequiredValues, Requirement};
use super::sizing::{Goal, size};
use super::strategy::Strategy;
use crate::query::{Setting, changed_settings, default_lock};

/// Returns the proposed settings, which equal `lock` if nothing is better, or `None` if no settings
/// meet the requirements.
pub fn propose(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let mut best = with_basic_remedies(lock, required);
    if !required.is_met_by(&best) {
        best = best_usual(&best, required).or_else(|| {
            let goal = Goal::with_margin(required).keeping(&best);
            let mut sized =
                Strategy::last_resorts(best, required).into_iter().filter_map(|it| size(&it, goal));
            sized.find(|it| required.is_met_by(it))
        })?;
    }
    // Each iteration increases the safety margin. Repeat until nothing improves, so that checking
    // the proposal again does not produce a different proposal.
    while !required.is_met_with_margin_by(&best)
        && let Some(next) = best_usual(&best, required)
        && has_more_margin(&next, &best, required)
        && lowered_tolerances(&best, &next, required).next().is_none()
    {
        best = next;
    }
    Some(best)
}

/// Returns the best settings among the usual strategies that meet the requirements.
fn best_usual(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let (goal, mut ranked) = (Goal::with_margin(required), Vec::new());
    let careful = goal.keeping(lock);
    for strategy in Strategy::usual(*lock, required) {
        let sized = size(&strategy, if strategy.keeps_tolerances { careful } else { goal });
        let Some(it) = sized.filter(|it| required.is_met_by(it)) else { continue };
        let is_harmful =
            strategy.keeps_tolerances && lowered_tolerances(lock, &it, required).next().is_some();
        let rank = (is_harmful, !required.is_met_with_margin_by(&it), change_count(lock, &it));
        if rank <= (false, false, 1) {
            return Some(it);
        }
        ranked.push((rank, it));
    }
    ranked.into_iter().min_by_key(|(rank, _)| *rank).map(|(_, it)| it)
}

/// Returns the number of settings that the user has to change.
fn change_count(from: &Resolved, to: &Resolved) -> usize {
    let (from, to) = (from.params(), to.params());
    let is_new_default = |it: &&Setting| {
        **it != Setting::of(it.key, from)
            && it.key == &schema::LEASE
            && to.lease == default_lock(to.library, to.service).lease
    };
    changed_settings(from, to).iter().filter(|it| !is_new_default(it)).count()
}

/// Returns the tolerances that are lower with `to` than with `from`.
fn lowered_tolerances(
    from: &Resolved,
    to: &Resolved,
    required: RequiredValues,
) -> impl Iterator<Item = Requirement> {
    Requirement::TOLERANCES.into_iter().filter(move |&it| {
        let rank = |lock| required.measure(it, lock).limit.rank();
        it.applies_to(from.setup()) && rank(to) < rank(from)
    })
}

/// Returns whether `left` has a larger safety margin than `right` for at least one requirement and
/// a smaller margin for none. Any margin above 50% is ignored.
fn has_more_margin(left: &Resolved, right: &Resolved, required: RequiredValues) -> bool {
    let [left_values, right_values] =
        [left, right].map(|it| required.with_margin().achieved_by(it, required).durations());
    // The margins can all be there separately, and yet not together.
    left_values != right_values
        && left_values.iter().zip(right_values).all(|(left, right)| *left >= right)
        || required.is_met_with_margin_by(left)
}
