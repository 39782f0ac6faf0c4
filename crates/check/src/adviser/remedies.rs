//! The remedies that are no length of a lease or a deadline.

use locksim_analysis::limits::{is_done_once, is_due_again};
use locksim_model::{Duration, ReleaseMode, RenewMode, Unlock};
use locksim_params::{Params, Pool, Query, Renewal, schema};

use super::demand::{Demand, Need};
use super::round::{Lengths, SECOND};
use crate::query::{Setting, offers, usual_lock};

/// The lock with each remedy that does not depend on its lease.
pub fn with_basics(lock: Params, demand: Demand) -> Params {
    let lock = with_free_remedies(lock);
    if lock.workload.is_scheduled() {
        return against_late_timers(lock, demand);
    }
    // Without a deadline, only the leader's own clock can stop it in time.
    let has_deadline = lock.setup().renewal_deadline().is_some();
    let obeys =
        lock.workload.keeps_lock() && !has_deadline && !demand.measure(Need::Cut, lock).is_met;
    Params { abort_on_lease_loss: lock.abort_on_lease_loss || obeys, ..lock }
}

/// The lock with the remedies that cost nothing, as far as its owner can set them.
pub fn with_free_remedies(lock: Params) -> Params {
    let safest = Query::from(Params {
        pool: if lock.profile().is_pooled() { Pool::Session } else { lock.pool },
        dbtime: true,
        recheck: true,
        release: ReleaseMode::Safe,
        extend: RenewMode::Safe,
        unlock: Unlock::Confirmed,
        ..lock
    });
    let mut query = Query::from(lock);
    for key in schema::KEYS.iter().filter(|key| offers(&lock, key)) {
        (key.set)(&mut query, (key.get)(&safest));
    }
    query.params
}

/// The job with a minimum hold, or with a lock for each period, if a late timer needs that.
fn against_late_timers(lock: Params, demand: Demand) -> Params {
    let margin = demand.with_margin();
    // A hold that ends just as the next job is due would leave that job to chance.
    let longest = lock.every * 9 / 10;
    let with = |hold: Duration| Params { hold, lease: lock.lease.max(hold), ..lock };
    let covers_all = |hold| is_done_once(with(hold), margin.skew + margin.freeze);
    let own = if lock.hold < lock.every && is_due_again(with(lock.hold)) {
        lock.hold
    } else {
        Duration::ZERO
    };
    if covers_all(own) {
        return Params { hold: own, ..lock };
    }
    let enough =
        Lengths::round(SECOND * 5).from(own).up_to(longest).passing(covers_all).first().copied();
    match enough.filter(|&it| offers(&lock, &schema::HOLD) && is_due_again(with(it))) {
        Some(hold) => Params { hold, ..lock },
        None if offers(&lock, &schema::ONCE) => Params { once: true, hold: own, ..lock },
        None => {
            let longest = Lengths::fine(SECOND).up_to(longest).longest(|it| is_due_again(with(it)));
            Params { hold: longest.unwrap_or_default().max(own), ..lock }
        }
    }
}

/// The lock as it is, and with renewal if its owner can turn that on, in the order of its documentation.
pub fn ways_to_renew(lock: Params) -> impl Iterator<Item = Params> {
    let expiring = Params { lease: lock.profile().finite_lease(), ..lock };
    let usual = usual_lock(lock.library, lock.service);
    let renews_by_default = Params { renew: usual.renew, ..expiring }.has_renewals();
    let mut renewing =
        Params { renew: if renews_by_default { usual.renew } else { Renewal::On }, ..lock };
    // Then the lease is another setting of the library, and begins at its default.
    if Setting::of(&schema::LEASE, &renewing) != Setting::of(&schema::LEASE, &lock) {
        renewing.lease = lock.lease.max(usual.lease);
    }
    let is_setting =
        expiring.library().is_none() || expiring.library_field(&schema::RENEW).is_some();
    let can_renew =
        is_setting && offers(&expiring, &schema::RENEW) && expiring.renewal() != Renewal::On;
    let mut ways = [Some(lock), can_renew.then_some(renewing)];
    if lock.library().map_or(lock.profile().library_renews, |it| it.prefers_renewal()) {
        ways.reverse();
    }
    ways.into_iter().flatten()
}

/// The lock with more frequent renewals, which waiters on Kubernetes share, or without its lock-delay.
pub fn with_quicker_takeover(lock: Params) -> impl Iterator<Item = Params> {
    let shorter = [5, 2, 1]
        .map(Duration::from_secs)
        .into_iter()
        .filter(move |it| lock.interval.is_some_and(|own| *it < own));
    let prompt = (!lock.profile().lock_delay().is_zero())
        .then_some(Params { lockdelay: Some(Duration::ZERO), ..lock });
    shorter.map(move |it| Params { interval: Some(it), ..lock }).chain(prompt)
}
