//! The remedies that are no length of a lease or a deadline.

use locksim_model::limits::{hold_ends_in_period, runs_once};
use locksim_model::{Duration, ReleaseMode, ReleaseTiming, RenewMode};
use locksim_params::{Params, PoolMode, RenewalChoice, Resolved, schema};

use super::requirement::{RequiredValues, Requirement};
use super::rounding::{DurationGrid, SECOND};
use crate::query::{Setting, default_lock, is_configurable};

/// The lock with each remedy that does not depend on its lease.
pub fn with_basic_remedies(lock: &Resolved, demand: RequiredValues) -> Resolved {
    let lock = with_free_remedies(lock);
    let setup = lock.setup();
    if let Some(period) = setup.workload.period() {
        return with_skew_protection(&lock, period, demand);
    }
    // Without a deadline, only the leader's own clock can stop it in time.
    let obeys = setup.workload.kind().is_leader()
        && setup.renewal_deadline().is_none()
        && !demand.measure(Requirement::Partition, &lock).is_met;
    lock.edit(|it| it.abort_on_lease_loss |= obeys)
}

/// The lock with the remedies that cost nothing, as far as its owner can set them.
pub fn with_free_remedies(lock: &Resolved) -> Resolved {
    let own = lock.params();
    let safest = Params {
        pool: if lock.setup().profile().is_pooled() { PoolMode::Session } else { own.pool },
        db_time: true,
        recheck: true,
        release: ReleaseMode::Safe,
        extend: RenewMode::Safe,
        unlock: ReleaseTiming::AfterWriteConfirmed,
        ..*own
    };
    let keys = schema::KEYS.iter().filter(|key| is_configurable(own, key));
    lock.edit(|params| keys.for_each(|key| params.set(key, safest.get(key))))
}

/// The job with a minimum hold, or with a lock for each period, if a late timer needs that.
fn with_skew_protection(lock: &Resolved, period: Duration, demand: RequiredValues) -> Resolved {
    let margin = demand.with_margin();
    // A hold that ends just as the next job is due would leave that job to chance.
    let longest = period * 9 / 10;
    let with =
        |hold: Duration| *lock.edit(|it| (it.hold, it.lease) = (hold, it.lease.max(hold))).setup();
    let covers_all = |hold| runs_once(&with(hold), margin.skew + margin.pause);
    let fits = |hold| hold_ends_in_period(&with(hold));
    let own = Some(lock.setup().workload.min_hold())
        .filter(|&it| it < period && fits(it))
        .unwrap_or_default();
    let with_hold = |hold| lock.edit(|it| it.hold = hold);
    if covers_all(own) {
        return with_hold(own);
    }
    let enough = DurationGrid::coarse(SECOND * 5)
        .starting_at(own)
        .up_to(longest)
        .passing_suffix(covers_all)
        .first()
        .copied();
    match enough.filter(|&it| is_configurable(lock.params(), &schema::HOLD) && fits(it)) {
        Some(hold) => with_hold(hold),
        None if is_configurable(lock.params(), &schema::ONCE) => {
            with_hold(own).edit(|it| it.once = true)
        }
        None => with_hold(
            DurationGrid::fine(SECOND)
                .up_to(longest)
                .longest_passing(fits)
                .unwrap_or_default()
                .max(own),
        ),
    }
}

/// The lock as it is, and with renewal if its owner can turn that on, in the order of its documentation.
pub fn renewal_candidates(lock: Resolved) -> impl Iterator<Item = Resolved> {
    let (own, profile) = (lock.params(), lock.setup().profile());
    let expiring = Params { lease: profile.finite_lease(), ..*own };
    let usual = default_lock(own.library, own.service);
    let renews_by_default =
        Params { renew: usual.renew, ..expiring }.renewal() != RenewalChoice::Off;
    let mut renewing =
        Params { renew: if renews_by_default { usual.renew } else { RenewalChoice::On }, ..*own };
    // Then the lease is another setting of the library, and begins at its default.
    if Setting::of(&schema::LEASE, &renewing) != Setting::of(&schema::LEASE, own) {
        renewing.lease = own.lease.max(usual.lease);
    }
    let is_setting =
        expiring.library().is_none() || expiring.library_field(&schema::RENEW).is_some();
    let can_renew = is_setting
        && is_configurable(&expiring, &schema::RENEW)
        && expiring.renewal() != RenewalChoice::On;
    let mut ways = [Some(lock), can_renew.then(|| renewing.resolve())];
    if own.library().map_or(profile.library_renews, |it| it.prefers_renewal()) {
        ways.reverse();
    }
    ways.into_iter().flatten()
}

/// The lock with more frequent renewals, which waiters on Kubernetes share, or without its lock-delay.
pub fn faster_failover_candidates(lock: Resolved) -> impl Iterator<Item = Resolved> {
    let shorter = [5, 2, 1]
        .map(Duration::from_secs)
        .into_iter()
        .filter(move |it| lock.setup().interval.is_some_and(|own| *it < own));
    let prompt = (!lock.setup().profile().lock_delay().is_zero())
        .then(|| lock.edit(|it| it.lock_delay = Some(Duration::ZERO)));
    shorter.map(move |interval| lock.edit(|it| it.interval = Some(interval))).chain(prompt)
}
