//! Sizes what does not depend on the lease: a job's minimum hold, and a waiter's attempts.

use locksim_model::limits::{acquire_timeout, min_hold_ends_before_next_run, runs_once};
use locksim_model::{Duration, JobTrigger, ServiceKind};
use locksim_params::library::Unit;
use locksim_params::{Resolved, ranges, schema};

use super::requirement::{Measurement, RequiredValues, Requirement};
use super::rounding::{DurationGrid, SECOND};
use super::tuning::lease_to_hold_ratio;

/// Returns `lock` with a minimum hold that suits its job, or with enough attempts for a waiter.
pub fn with_hold_and_attempts(lock: &Resolved, required: RequiredValues) -> Resolved {
    let params = lock.params();
    // With other libraries, a minimum hold takes new code.
    let has_hold = params.service == ServiceKind::ShedLock || !params.hold.is_zero();
    match lock.setup().workload.trigger() {
        Some(JobTrigger::Cron) if has_hold && !required.waived.contains(Requirement::Period) => {
            with_skew_protection(lock, required)
        }
        Some(_) => *lock,
        // The retries of node-redlock's `using()` count against its lease.
        None if params.counts_wait_against_lease() => *lock,
        None => with_enough_attempts(lock, required),
    }
}

/// Returns how soon a waiter can give up, if that is before the takeover that `failover` requires. A client
/// that makes a single attempt is meant to give up, and the next request takes its place.
pub fn premature_timeout(failover: &Measurement) -> Option<Duration> {
    let run = failover.base.setup();
    let is_in_time = failover.limit.duration.is_within(failover.required?);
    if !is_in_time || run.workload.kind().repeats() || run.longest_wait().is_zero() {
        return None;
    }
    let timeout = acquire_timeout(run).duration.finite()?;
    if timeout < failover.limit.duration.finite()? { Some(timeout) } else { None }
}

/// Returns `lock` with a waiter that keeps trying until the required takeover, if that can be proposed.
pub fn with_patient_waiter(lock: &Resolved, required: RequiredValues) -> Resolved {
    let may_give_up = required.failover_time.is_some() && lock.setup().profile().has_bounded_wait();
    if !may_give_up || lock.params().counts_wait_against_lease() {
        return *lock;
    }

    let failover = required.measure(Requirement::FailoverTime, lock);
    if premature_timeout(&failover).is_none() {
        return *lock;
    }
    let acquire_time = failover.limit.duration.finite();
    with_enough_attempts(lock, RequiredValues { acquire_time, ..required })
}

/// Returns `lock` with this minimum hold, and with a lease that does not cut it short.
fn with_covered_hold(lock: &Resolved, hold: Duration) -> Resolved {
    lock.edit(|params| {
        params.hold = hold;
        params.lease = params.lease.max(hold * lease_to_hold_ratio(lock));
    })
}

/// Returns `lock` with a minimum hold that ends within its period, and that keeps a late instance
/// from repeating the job if the user has stated how late it can be.
pub fn with_skew_protection(lock: &Resolved, required: RequiredValues) -> Resolved {
    let period = lock.params().every;
    let fits = |hold| {
        hold < period && min_hold_ends_before_next_run(with_covered_hold(lock, hold).setup())
    };
    let longest =
        |max| DurationGrid::fine(SECOND).up_to(max).longest_passing(fits).unwrap_or_default();
    // Release the lock well before the next scheduled run, to avoid racing with it.
    let comfortable = period * 9 / 10;
    let current = if fits(lock.params().hold) { lock.params().hold } else { longest(comfortable) };

    let with_hold = |lock: &Resolved, hold| lock.edit(|params| params.hold = hold);
    let covers = |lock: &Resolved, hold, late| {
        [Duration::ZERO, late]
            .iter()
            .all(|late| runs_once(with_covered_hold(lock, hold).setup(), *late))
    };
    let Some((late, padded)) = required.late_start().zip(required.with_margin().late_start())
    else {
        return with_hold(lock, current);
    };
    if covers(lock, current, padded) {
        return with_hold(lock, current);
    }

    let shortest = |grid: DurationGrid, late| {
        let holds = grid.starting_at(current).up_to(period);
        let hold = holds.passing_suffix(|hold| covers(lock, hold, late)).first().copied();
        hold.filter(|hold| fits(*hold))
    };
    let hold = shortest(DurationGrid::coarse(SECOND).up_to(comfortable), padded);
    let without_margin = || {
        let widest = longest(comfortable).max(current);
        if covers(lock, widest, late) {
            return Some(widest);
        }
        shortest(DurationGrid::around(late, SECOND / 10), late)
    };
    with_hold(lock, hold.or_else(without_margin).unwrap_or(current))
}

/// Returns `lock` with enough attempts and time for the required wait. If a limit is too low,
/// raises it to a round number such as 50 or 100.
fn with_enough_attempts(lock: &Resolved, required: RequiredValues) -> Resolved {
    let is_enough = |candidate: &Resolved| {
        !Requirement::Attempts.applies_to(candidate.setup())
            || required.acquire_time.is_none()
            || !required.measure(Requirement::Attempts, candidate).fails()
    };

    if let Some(current) = lock.setup().profile().max_wait()
        && !is_enough(lock)
    {
        let with = |max_wait| lock.edit(|params| params.max_wait = max_wait);
        let waits =
            DurationGrid::coarse(SECOND).starting_at(current).up_to(*ranges::MAX_WAIT.end());
        let enough = waits.passing_suffix(|wait| is_enough(&with(Some(wait)))).first().copied();
        return with(enough.or(Some(current)));
    }

    let params = lock.params();
    let counts_retries =
        params.library_field(&schema::TRIES).is_some_and(|field| field.unit == Unit::Retries);
    let counts = [20, 50, 100, 200, 300, 500, 1_000, 2_000, 3_000, 4_500]
        .map(|count| Some(count + u32::from(counts_retries)));
    let more = counts.into_iter().filter(|tries| *tries > params.tries);
    let with = |tries| lock.edit(|params| params.tries = tries);
    [params.tries]
        .into_iter()
        .chain(more)
        .map(with)
        .find(is_enough)
        .unwrap_or_else(|| with(params.tries.and(counts[counts.len() - 1])))
}
