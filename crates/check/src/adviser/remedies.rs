//! Fixes other than changing the duration of the lease or the renewal deadline.

use locksim_model::limits::{min_hold_ends_before_next_run, runs_once};
use locksim_model::{Duration, ReleaseMode, ReleaseTiming, RenewMode};
use locksim_params::{Params, PoolMode, RenewalChoice, Resolved, schema};

use super::requirement::{RequiredValues, Requirement};
use super::rounding::{DurationGrid, SECOND};
use crate::query::{Setting, default_lock, is_configurable};

/// Returns `lock` with the fixes that do not depend on the lease duration, such as a minimum hold
/// time for a scheduled job.
pub fn with_basic_remedies(lock: &Resolved, required: RequiredValues) -> Resolved {
    let lock = with_free_remedies(lock);
    let setup = lock.setup();
    if let Some(period) = setup.workload.period() {
        return with_skew_protection(&lock, period, required);
    }
    // Without a renewal deadline, only the leader's local clock can make it step down in time.
    let must_abort = setup.workload.kind().is_leader()
        && setup.renewal_deadline().is_none()
        && !required.measure(Requirement::Partition, &lock).is_met;
    lock.edit(|it| it.abort_on_lease_loss |= must_abort)
}

/// Returns `lock` with every fix that has no downside and that the user can configure, such as
/// using the database's clock.
pub fn with_free_remedies(lock: &Resolved) -> Resolved {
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

/// Prevents scheduler skew from running a job twice, if necessary. Either sets a minimum hold time
/// or allows the lock to be acquired only once per scheduled run.
fn with_skew_protection(lock: &Resolved, period: Duration, required: RequiredValues) -> Resolved {
    let margin = required.with_margin();
    // Release the lock well before the next scheduled run, to avoid racing with it.
    let longest = period * 9 / 10;
    let with =
        |hold: Duration| *lock.edit(|it| (it.hold, it.lease) = (hold, it.lease.max(hold))).setup();
    let covers_all = |hold| runs_once(&with(hold), margin.skew + margin.pause);
    let fits = |hold| min_hold_ends_before_next_run(&with(hold));
    let current = Some(lock.setup().workload.min_hold())
        .filter(|&it| it < period && fits(it))
        .unwrap_or_default();
    let with_hold = |hold| lock.edit(|it| it.hold = hold);
    if covers_all(current) {
        return with_hold(current);
    }
    let enough = DurationGrid::coarse(SECOND * 5)
        .starting_at(current)
        .up_to(longest)
        .passing_suffix(covers_all)
        .first()
        .copied();
    match enough.filter(|&it| is_configurable(lock.params(), &schema::HOLD) && fits(it)) {
        Some(hold) => with_hold(hold),
        None if is_configurable(lock.params(), &schema::ONCE) => {
            with_hold(current).edit(|it| it.once = true)
        }
        None => with_hold(
            DurationGrid::fine(SECOND)
                .up_to(longest)
                .longest_passing(fits)
                .unwrap_or_default()
                .max(current),
        ),
    }
}

/// Returns the renewal modes to try: `lock` as it is, and `lock` with renewal if the user can
/// enable it. The mode that the library's documentation recommends comes first.
pub fn renewal_candidates(lock: Resolved) -> impl Iterator<Item = Resolved> {
    let (current, profile) = (lock.params(), lock.setup().profile());
    let expiring = Params { lease: profile.finite_lease(), ..*current };
    let defaults = default_lock(current.library, current.service);
    let renews_by_default =
        Params { renew: defaults.renew, ..expiring }.renewal() != RenewalChoice::Off;
    let mut renewing = Params {
        renew: if renews_by_default { defaults.renew } else { RenewalChoice::On },
        ..*current
    };
    // With renewal enabled, a different library setting may control the lease. In that case, use at
    // least that setting's default.
    if Setting::of(&schema::LEASE, &renewing) != Setting::of(&schema::LEASE, current) {
        renewing.lease = current.lease.max(defaults.lease);
    }
    let is_setting =
        expiring.library().is_none() || expiring.library_field(&schema::RENEW).is_some();
    let can_renew = is_setting
        && is_configurable(&expiring, &schema::RENEW)
        && expiring.renewal() != RenewalChoice::On;
    let mut modes = [Some(lock), can_renew.then(|| renewing.resolve())];
    // Tested code is worth more than the documentation's preference.
    let loses_code = expiring.snippet().is_some()
        && Params { lease: expiring.lease, ..renewing }.snippet().is_none();
    if current.library().map_or(profile.library_renews, |it| it.prefers_renewal() && !loses_code) {
        modes.reverse();
    }
    modes.into_iter().flatten()
}

/// Returns variants of `lock` that may fail over faster, because they renew more often or have no
/// lock-delay. On Kubernetes, the renewal interval also determines how often waiters retry.
pub fn faster_failover_candidates(lock: Resolved) -> impl Iterator<Item = Resolved> {
    let shorter = [5, 2, 1]
        .map(Duration::from_secs)
        .into_iter()
        .filter(move |it| lock.setup().interval.is_some_and(|current| *it < current));
    let without_lock_delay = (!lock.setup().profile().lock_delay().is_zero())
        .then(|| lock.edit(|it| it.lock_delay = Some(Duration::ZERO)));
    shorter
        .map(move |interval| lock.edit(|it| it.interval = Some(interval)))
        .chain(without_lock_delay)
}
