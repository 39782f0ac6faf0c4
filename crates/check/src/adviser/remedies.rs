//! Fixes that do not depend on the duration of the lease.

use locksim_model::limits::{min_hold_ends_before_next_run, runs_once};
use locksim_model::{Duration, JobTrigger, ReleaseMode, ReleaseTiming, RenewMode};
use locksim_params::library::Unit;
use locksim_params::{Params, PoolMode, Resolved, ranges, schema};

use super::requirement::{RequiredValues, Requirement};
use super::rounding::{DurationGrid, SECOND};
use crate::query::is_configurable;

/// Returns `lock` with the fixes that have no downside, with a minimum hold time that suits its
/// job, and with enough attempts for a waiter.
pub fn with_basic_remedies(lock: &Resolved, required: RequiredValues) -> Resolved {
    let lock = with_free_remedies(lock);
    let workload = lock.setup().workload;
    match (workload.period(), workload.trigger()) {
        (Some(period), Some(JobTrigger::Cron)) => with_skew_protection(&lock, period, required),
        (Some(period), _) => with_rate_limit(&lock, period),
        (None, _) => with_enough_attempts(&lock, required),
    }
}

/// Returns `lock` with every fix that has no downside and that the user can configure, such as
/// using the database's clock.
fn with_free_remedies(lock: &Resolved) -> Resolved {
    let current = lock.params();
    let safest = Params {
        pool: if lock.setup().profile().is_pooled() { PoolMode::Session } else { current.pool },
        db_time: true,
        recheck: true,
        release: ReleaseMode::Safe,
        extend: RenewMode::Safe,
        unlock: ReleaseTiming::AfterWriteConfirmed,
        ..*current
    };
    let keys = schema::KEYS.iter().filter(|key| is_configurable(current, key));
    lock.edit(|params| keys.for_each(|key| params.set(key, safest.get(key))))
}

/// Returns `lock` with this minimum hold, and with a lease that does not cut it short.
fn with_covered_hold(lock: &Resolved, hold: Duration) -> Resolved {
    lock.edit(|it| (it.hold, it.lease) = (hold, it.lease.max(hold)))
}

/// Returns the shortest minimum hold that counts as limiting a job to one run per `period`.
pub fn rate_limiting_hold(period: Duration) -> Duration {
    period * 9 / 10
}

/// Limits a job whose instances have no common schedule to one run per period.
fn with_rate_limit(lock: &Resolved, period: Duration) -> Resolved {
    let is_limited = lock.params().hold >= rate_limiting_hold(period);
    if is_limited || !is_configurable(lock.params(), &schema::HOLD) {
        return *lock;
    }
    // The lock must be free again when the same instance is next due. A fixed delay starts only
    // after the run, so it allows a full period if the library holds the lock in the background.
    let params = lock.params();
    if params.schedule == JobTrigger::FixedDelay && params.library_field(&schema::HOLD).is_some() {
        return lock.edit(|it| it.hold = period);
    }
    let round = |scale: fn(Duration) -> DurationGrid| {
        scale(SECOND)
            .longest_passing(|it| it < period)
            .filter(|it| *it >= rate_limiting_hold(period))
    };
    let hold = round(DurationGrid::coarse).or(round(DurationGrid::fine));
    lock.edit(|it| it.hold = hold.unwrap_or(rate_limiting_hold(period)))
}

/// Prevents a late instance from running a job again, if the user has stated how late it can be.
/// Either sets a minimum hold time or allows the lock to be acquired only once per scheduled run.
fn with_skew_protection(lock: &Resolved, period: Duration, required: RequiredValues) -> Resolved {
    let fits = |hold| {
        hold < period && min_hold_ends_before_next_run(with_covered_hold(lock, hold).setup())
    };
    let longest =
        |max| DurationGrid::fine(SECOND).up_to(max).longest_passing(fits).unwrap_or_default();
    // Release the lock well before the next scheduled run, to avoid racing with it.
    let comfortable = period * 9 / 10;
    let current =
        Some(lock.params().hold).filter(|it| fits(*it)).unwrap_or_else(|| longest(comfortable));
    let with_hold = |lock: &Resolved, hold| lock.edit(|it| it.hold = hold);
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
    let once = is_configurable(lock.params(), &schema::ONCE)
        .then(|| with_hold(lock, current).edit(|it| it.once = true));
    // A job that waits for the lock runs again as soon as the first run has released it.
    let lock = &lock.edit(|it| it.max_wait = it.max_wait.filter(|it| it.is_zero()));
    let shortest = |grid: DurationGrid, late| {
        let holds = grid.starting_at(current).up_to(period);
        let hold = holds.passing_suffix(|it| covers(lock, it, late)).first().copied();
        hold.filter(|it| is_configurable(lock.params(), &schema::HOLD) && fits(*it))
    };
    let hold = shortest(DurationGrid::coarse(SECOND).up_to(comfortable), padded);
    let without_margin = || {
        let widest = Some(longest(comfortable).max(current)).filter(|it| covers(lock, *it, late));
        widest.or_else(|| shortest(DurationGrid::around(late, SECOND / 10), late))
    };
    match (hold, once) {
        (Some(hold), _) => with_hold(lock, hold),
        (None, Some(once)) => once,
        (None, None) => with_hold(lock, without_margin().unwrap_or(current)),
    }
}

/// Returns `lock` with enough attempts and time for the required wait. If a limit is too low,
/// raises it to a round number such as 50 or 100, or removes it.
fn with_enough_attempts(lock: &Resolved, required: RequiredValues) -> Resolved {
    let is_enough = |it: &Resolved| {
        !Requirement::Attempts.applies_to(it.setup())
            || required.acquire_time.is_none()
            || !required.measure(Requirement::Attempts, it).fails()
    };
    let params = lock.params();
    if let Some(current) = lock.setup().profile().max_wait().filter(|_| !is_enough(lock)) {
        let with = |max_wait| lock.edit(|it| it.max_wait = max_wait);
        let waits =
            DurationGrid::coarse(SECOND).starting_at(current).up_to(*ranges::MAX_WAIT.end());
        let enough = waits.passing_suffix(|it| is_enough(&with(Some(it)))).first().copied();
        if enough.is_none() {
            return with_enough_attempts(&with(None), required);
        }
        return with(enough);
    }
    let counts_retries =
        params.library_field(&schema::TRIES).is_some_and(|it| it.unit == Unit::Retries);
    let counts = [20, 50, 100, 200, 300, 500, 1_000, 2_000, 3_000, 4_500]
        .map(|it| Some(it + u32::from(counts_retries)));
    let more = counts.into_iter().filter(|it| *it > params.tries);
    let with = |tries| lock.edit(|it| it.tries = tries);
    [params.tries].into_iter().chain(more).map(with).find(is_enough).unwrap_or_else(|| with(None))
}
