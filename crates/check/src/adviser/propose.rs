//! Finds durations and counts that meet the requirements, within the mechanism that the lock has.
//! Candidates are evaluated by running the model, not by a formula.

use std::cmp::{Ordering, Reverse};

use locksim_model::OutageMode;
use locksim_params::{Resolved, schema};

use super::connection::{with_tuned_connection, without_needless_tuning};
use super::requirement::{RequiredValues, Requirement, effective_settings};
use super::rounding::{DurationGrid, SECOND};
use super::server_timeouts::{with_fast_deployment, with_own_deployment};
use super::sizing::{Goal, size};
use super::tuning::{Tuning, with_lease};
use super::waiting::{with_hold_and_attempts, with_patient_waiter};
use crate::query::is_configurable;

/// Returns the proposed settings, which equal `lock` if nothing is better, or `None` if no
/// durations meet the requirements.
pub fn propose(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    if required.has_fatal_outage_for(lock) {
        return None;
    }
    let start = with_watch_retry(&with_fast_deployment(lock, required), required);
    let fixed = with_connection_and_durations(&start, required)?;
    Some(with_patient_waiter(&with_own_deployment(fixed, lock, required), required))
}

fn with_connection_and_durations(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let with_durations = |lock: &Resolved| {
        with_longest_hold(lock, required).or_else(|| with_shorter_hold(lock, required))
    };

    // A tuned connection costs no failover time, unlike a longer lease.
    let Some(tuned) = with_tuned_connection(lock, required).as_ref().and_then(with_durations)
    else {
        return with_durations(lock);
    };
    let fixed = without_needless_tuning(tuned, lock, required);
    if fixed.params().connection != lock.params().connection {
        return Some(fixed);
    }

    // These durations need no tuning, so a shorter lease may not either.
    let lease = |lock: &Resolved| lock.setup().granted_lease();
    Some(with_durations(lock).filter(|plain| lease(plain) <= lease(&fixed)).unwrap_or(fixed))
}

/// Returns `lock` with a holder that retries its watch for longer than the required outage. No lease
/// helps one that reports a loss sooner.
fn with_watch_retry(lock: &Resolved, required: RequiredValues) -> Resolved {
    let padded = required.with_margin();
    let Some(outage) = padded.outage else { return *lock };
    let may_help = is_configurable(lock.params(), &schema::WATCH_RETRY)
        && required.outage_modes.contains(OutageMode::Refuse)
        && padded.is_refuted(Requirement::Outage, lock);
    if !may_help {
        return *lock;
    }

    let enough = (outage + lock.setup().max_latency() * 2).round_up(SECOND);
    lock.edit(|params| params.watch_retry = params.watch_retry.max(enough))
}

/// A minimum hold that blocks the next run has to change anyway, so it may shrink as far as the
/// requirements need. A holder is exposed to faults for as long as it holds the lock.
fn with_shorter_hold(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let period = Requirement::Period;
    let is_checked = period.applies_to(lock.setup()) && !required.waived.contains(period);
    let blocks_next_run = is_checked && required.measure(period, lock).fails();
    if !blocks_next_run {
        return None;
    }

    let with = |hold| with_longest_hold(&lock.edit(|params| params.hold = hold), required);
    let holds = DurationGrid::coarse(SECOND).up_to(lock.params().every.min(lock.params().hold));
    holds.longest_passing(|hold| with(hold).is_some()).and_then(with)
}

/// Proposes settings that keep as much of the minimum hold as the period and the lease allow.
fn with_longest_hold(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    if let Some(valid) = with_one_value_corrected(lock, required) {
        return Some(valid);
    }
    let mut best = with_hold_and_attempts(lock, required);
    if !required.is_met_by(&best) {
        let mut tunings = Tuning::new(best).escalations().into_iter();
        best = tunings.find_map(|tuning| resize(tuning, required))?;
        best = with_longest_lock_delay(best, lock, required);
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

/// Gives `fixed` as much of the lock-delay of `original` back as the failover time allows.
fn with_longest_lock_delay(
    fixed: Resolved,
    original: &Resolved,
    required: RequiredValues,
) -> Resolved {
    let shortest = fixed.setup().profile().lock_delay();
    let longest = original.setup().profile().lock_delay();
    if shortest >= longest {
        return fixed;
    }

    let with = |delay| fixed.edit(|params| params.lock_delay = Some(delay));
    let delays = DurationGrid::fine(SECOND).up_to(longest);
    let fitting = delays.longest_passing(|delay| required.meets_failover_time(&with(delay)));
    fitting.map_or(fixed, with)
}

/// For a library that silently adjusts invalid timeouts, returns the valid settings that keep all but
/// one of the user's values, if they are enough.
fn with_one_value_corrected(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    if effective_settings(lock) == *lock {
        return None;
    }

    let leases = DurationGrid::fine(SECOND).starting_at(lock.params().lease);
    let is_valid = |lease| with_lease(lock, lease).params().rule_violation().is_none();
    let longer_lease =
        leases.passing_suffix(is_valid).first().map(|&lease| with_lease(lock, lease));
    let shorter_deadline = Tuning::new(*lock).fit(*lock);
    [longer_lease, shorter_deadline]
        .into_iter()
        .flatten()
        .find(|candidate| required.is_met_with_margin_by(candidate))
}

/// Returns the settings of `tuning` that meet the requirements. A leader gets a shorter retry period
/// too if that saves a fifth of the failover time of a longer lease, or of a lease that has to shrink.
fn resize(tuning: Tuning, required: RequiredValues) -> Option<Resolved> {
    let goal = Goal::with_margin(required).keeping(&tuning.lock);
    let sized = |tuning: Tuning| size(&tuning, goal).filter(|lock| required.is_met_by(lock));
    let failover =
        |lock: &Resolved| required.measure(Requirement::FailoverTime, lock).simulated().finite();

    let lock = sized(tuning)?;
    if !lock.params().workload.is_leader() {
        return Some(lock);
    }

    let lease = lock.params().lease;
    let mut eager = tuning.with_shorter_intervals();
    let better = match lease.cmp(&tuning.lease()) {
        Ordering::Equal => None,
        Ordering::Greater => {
            let is_faster = |eager: &Resolved| {
                let times = failover(eager).zip(failover(&lock));
                times.is_some_and(|(eager, usual)| eager * 5 < usual * 4)
            };
            let start = eager.next().map(|eager| Tuning::new(eager.with_lease(eager.lease())));
            start.and_then(sized).filter(is_faster)
        }
        Ordering::Less => {
            let longest = eager.filter_map(sized).min_by_key(|eager| Reverse(eager.params().lease));
            longest.filter(|eager| lease * 5 < eager.params().lease * 4)
        }
    };
    Some(better.unwrap_or(lock))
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
