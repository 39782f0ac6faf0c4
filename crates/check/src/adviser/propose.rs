//! Finds durations and counts that meet the requirements, within the mechanism that the lock has.
//! Candidates are evaluated by running the model, not by a formula.

use locksim_params::Resolved;

use super::requirement::{RequiredValues, Requirement, effective_settings};
use super::sizing::{Goal, size};
use super::tuning::Tuning;
use super::waiting::with_hold_and_attempts;

/// Returns the proposed settings, which equal `lock` if nothing is better, or `None` if no
/// durations meet the requirements.
pub fn propose(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    // If the values that the library really uses are enough, writing them down changes nothing.
    let effective = effective_settings(lock);
    if effective != *lock && required.is_met_with_margin_by(&effective) {
        return Some(effective);
    }
    let mut best = with_hold_and_attempts(lock, required);
    if !required.is_met_by(&best) {
        let mut tunings = Tuning::new(best).escalations().into_iter();
        best = tunings.find_map(|tuning| resize(tuning, required))?;
    }
    // Each iteration increases the safety margin. Repeat until nothing improves, so that checking
    // the fix again does not produce another.
    while !required.is_met_with_margin_by(&best)
        && let Some(next) = resize(Tuning::new(best), required)
        && has_more_margin(&next, &best, required)
        && !lowers_tolerance(&best, &next, required)
    {
        best = next;
    }
    Some(best)
}

/// Returns the settings of `tuning` that meet the requirements. A leader whose lease has to grow
/// gets a shorter retry period too, if that saves a fifth of the failover time.
fn resize(tuning: Tuning, required: RequiredValues) -> Option<Resolved> {
    let goal = Goal::with_margin(required).keeping(&tuning.lock);
    let sized = |tuning: Tuning| size(&tuning, goal).filter(|lock| required.is_met_by(lock));
    let failover =
        |lock: &Resolved| required.measure(Requirement::FailoverTime, lock).limit.duration.finite();
    let lock = sized(tuning)?;
    let has_grown = lock.params().workload.is_leader() && lock.params().lease > tuning.lease();
    let eager = tuning.with_shorter_intervals().next().filter(|_| has_grown);
    let eager = eager.and_then(|eager| sized(Tuning::new(eager.with_lease(eager.lease()))));
    let is_faster = |eager: &Resolved| {
        failover(eager).zip(failover(&lock)).is_some_and(|(eager, usual)| eager * 5 < usual * 4)
    };
    Some(eager.filter(is_faster).unwrap_or(lock))
}

fn lowers_tolerance(from: &Resolved, to: &Resolved, required: RequiredValues) -> bool {
    Requirement::TOLERANCES.into_iter().any(|tolerance| {
        let rank = |lock| required.measure(tolerance, lock).limit.duration;
        tolerance.applies_to(from.setup()) && rank(to) < rank(from)
    })
}

/// Returns whether `left` has a larger safety margin than `right` for at least one requirement and
/// a smaller margin for none. Any margin above 50% is ignored.
fn has_more_margin(left: &Resolved, right: &Resolved, required: RequiredValues) -> bool {
    let achieved = |lock| Some(required.with_margin().achieved_by(lock, required)?.durations());
    // The margins can all be there separately, and yet not together.
    achieved(left).zip(achieved(right)).is_some_and(|(left, right)| {
        left != right && left.iter().zip(right).all(|(left, right)| *left >= right)
    }) || required.is_met_with_margin_by(left)
}
