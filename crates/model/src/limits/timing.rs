//! Limits that apply even without faults: the maximum work duration, the scheduler skew tolerance
//! and the acquire timeout.

use super::limit::{Limit, LimitValue, bisect};
use super::tolerance::probe::OutOfSteps;
use super::tolerance::{Disruption, LockFate, MAX_SEARCH_STEPS, ToleranceSearch};
use super::worst_case::{A, B, MILLISECOND, baseline, with_max_latency};
use crate::budget::StepBudget;
use crate::outcome::Outcome;
use crate::outcome_tracker::OutcomeTracker;
use crate::protocol::Protocol;
use crate::random::Backoff;
use crate::setup::Setup;
use crate::time::{Duration, Time};
use crate::world::{FastForward, World};

/// Returns the longest work duration for which a holder keeps its lock in the absence of faults, in
/// whole milliseconds.
pub fn max_work(setup: &Setup) -> Limit {
    let lock = &baseline(setup);
    let idle = ToleranceSearch::new(&lock.with_work(Duration::ZERO), Disruption::Pause);
    if !idle.tolerates(Duration::ZERO) {
        return idle.limit();
    }
    let budget = StepBudget::of(MAX_SEARCH_STEPS);
    let fate = |work| {
        ToleranceSearch::new(&lock.with_work(work), Disruption::Pause).fate(Duration::ZERO, &budget)
    };
    // A holder that keeps its lock for three lease durations keeps it indefinitely.
    let cutoff = lock.profile().lease().map_or(lock.max_work_duration(), |lease| lease * 3);
    let work = match fate(cutoff) {
        Some(LockFate::Kept) => {
            let witness = lock.with_work(cutoff.max(lock.max_work_duration()));
            return Limit { duration: LimitValue::Unbounded, witness };
        }
        Some(LockFate::Lost) => bisect(cutoff, |work| fate(work) == Some(LockFate::Kept)),
        None => return Limit { duration: LimitValue::Unknown, witness: *lock },
    };
    let duration = match fate(work + MILLISECOND) {
        Some(_) => LimitValue::Finite(work),
        None => LimitValue::Unknown,
    };
    Limit { duration, witness: lock.with_work(work) }
}

/// Returns a run of a scheduled job in which B's timer fires `skew` after A's. The work takes no
/// time, because longer work would keep the lock held, unless a renewal would end the minimum hold.
pub fn with_skew(lock: &Setup, skew: Duration) -> Setup {
    let work = if outlasts_renewed_hold(lock, skew) {
        lock.renewal_interval() + lock.max_latency() * 4
    } else {
        Duration::ZERO
    };
    let mut pair = baseline(lock).with_clients_up_to(B).with_work(work);
    if lock.jobs_wait() && lock.profile().max_attempts().is_some() {
        pair.backoff = Backoff::Longest;
    }
    pair.with_start(A, Time::ZERO).with_start(B, Time::ZERO + skew)
}

/// Returns whether a timer that is `skew` late fires after a renewal has ended the minimum hold.
fn outlasts_renewed_hold(lock: &Setup, skew: Duration) -> bool {
    let first_renewal = lock.nominal_interval(lock.granted_lease());
    lock.has_renewals()
        && lock.profile().renewal_ends_min_hold()
        && first_renewal < skew.min(lock.workload.min_hold())
}

/// Returns whether a scheduled job is known to run only once per job period when two clients' timers
/// are `skew` apart.
pub fn runs_once(lock: &Setup, skew: Duration) -> bool {
    runs_twice(lock, skew) == Ok(false)
}

/// Fails if the run is cut short before the late client has had its answer.
fn runs_twice(lock: &Setup, skew: Duration) -> Result<bool, OutOfSteps> {
    // If the skew is a whole job period or more, the late timer collides with the next scheduled
    // run.
    let is_same_period = lock.workload.period().is_none_or(|period| skew < period);
    if !is_same_period && !lock.profile().is_once_per_period() {
        return Ok(true);
    }
    // A real renewal can be more punctual than the model's.
    if outlasts_renewed_hold(lock, skew) {
        return Ok(true);
    }

    let mut world = World::new(&with_skew(lock, skew));
    let mut driver = FastForward::until(Time::ZERO + skew);
    let mut tracker = OutcomeTracker::default();
    while driver.step(&mut world, &mut tracker).is_continue() {
        let outcome = tracker.partial_outcome();
        if outcome.duplicates + outcome.deduplicated > 0 {
            return Ok(true);
        }
    }

    let wait = lock.longest_wait();
    let is_answered = world.now() > Time::ZERO + skew + wait + attempt_duration(lock);
    if world.is_cut_short() && !is_answered { Err(OutOfSteps) } else { Ok(false) }
}

/// Returns a bound on the time that a job without work takes to acquire, write and release.
fn attempt_duration(lock: &Setup) -> Duration {
    lock.max_latency() * 8 + Duration::from_millis(100)
}

/// Returns the largest scheduler skew with which a job still runs only once, in whole milliseconds.
pub fn skew_tolerance(lock: &Setup) -> Limit {
    let released = lock.workload.min_hold() + attempt_duration(lock);
    let Ok(repeats_after_release) = runs_twice(lock, released) else {
        return Limit { duration: LimitValue::Unknown, witness: with_skew(lock, released) };
    };
    if lock.profile().is_once_per_period() && !repeats_after_release {
        let witness = with_skew(lock, lock.workload.period().unwrap_or_default() / 2);
        return Limit { duration: LimitValue::Unbounded, witness };
    }
    // A job that waits for the lock runs again as soon as the first run has released it.
    if lock.jobs_wait() && !runs_once(lock, Duration::ZERO) {
        return Limit {
            duration: LimitValue::Impossible,
            witness: with_skew(lock, Duration::ZERO),
        };
    }
    let skew = bisect(released, |skew| runs_once(lock, skew));
    let duration = match runs_twice(lock, skew + MILLISECOND) {
        Ok(_) => LimitValue::Finite(skew),
        Err(OutOfSteps) => LimitValue::Unknown,
    };
    Limit { duration, witness: with_skew(lock, skew) }
}

/// Returns whether a scheduled job's minimum hold time elapses before its next run is due.
pub fn min_hold_ends_before_next_run(lock: &Setup) -> bool {
    lock.workload.min_hold().is_zero()
        || Outcome::of(&with_skew(&with_max_latency(lock), Duration::ZERO)).missed == 0
}

/// Returns a lower bound on the time that a waiter keeps trying to acquire the lock, if its
/// attempts or its waiting time are limited. For attempts, the bound is that of the shortest
/// backoffs on a network without latency, so most waiters try for longer.
pub fn acquire_timeout(setup: &Setup) -> Limit {
    let lock = &baseline(setup);
    let unbounded = Limit { duration: LimitValue::Unbounded, witness: *lock };
    let Protocol::Keys(rules) = lock.profile().protocol else { return unbounded };

    let polling = rules.polling;
    let client = lock.client_rules.keys();
    let backoff = polling.retry_delay.saturating_sub(client.retry_jitter.unwrap_or_default());
    let attempts = polling.max_attempts.map(|count| backoff * u64::from(count.saturating_sub(1)));
    // A waiter that polls gives up as soon as its next attempt would be too late.
    let last_sleep =
        if client.subscribes_to_release { Duration::ZERO } else { polling.retry_delay };
    let deadline = polling.max_wait.map(|wait| wait.saturating_sub(last_sleep));
    let Some(timeout) = [attempts, deadline].into_iter().flatten().min() else { return unbounded };

    let round = polling.retry_delay * 2 + lock.max_latency() * 4;
    let longest = polling.max_attempts.map_or(timeout, |count| round * u64::from(count));
    Limit { duration: LimitValue::Finite(timeout), witness: lock.with_work(longest + round * 2) }
}
