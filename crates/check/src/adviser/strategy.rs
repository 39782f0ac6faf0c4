//! The discrete choices of a proposal, such as whether to renew. Within one [`Strategy`], the lease
//! determines every other duration, so that a longer lease tolerates more and fails over later.

use locksim_model::{Duration, Setup};
use locksim_params::library::Relation;
use locksim_params::{Params, RenewalChoice, Resolved, schema};

use super::requirement::{RequiredValues, Requirement, is_valid_config};
use super::rounding::{DurationGrid, SECOND};
use crate::query::{Setting, default_lock, is_configurable};

/// The range of the clock drift tolerance that a proposal keeps, in percent. client-go's defaults
/// have the upper end.
const DRIFT_TOLERANCE: (u64, u64) = (25, 50);

/// A way to configure a lock, for any lease.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Strategy {
    /// The settings to start from.
    pub lock: Resolved,
    /// The [`drift_tolerance`] to keep, in percent.
    drift: u64,
    /// The longest renewal interval to use.
    max_interval: Duration,
    /// Whether the tolerances of the current settings count. Those of a leader that does not step
    /// down in time come only from the split brain itself.
    pub keeps_tolerances: bool,
    /// Whether the lease may be any value that the library accepts, rather than a round one.
    pub is_exact: bool,
}

impl Strategy {
    fn new(lock: Resolved) -> Strategy {
        let (min, max) = DRIFT_TOLERANCE;
        Strategy {
            lock,
            drift: drift_tolerance(lock.setup()).map_or(0, |it| it.clamp(min, max)),
            max_interval: Duration::FOREVER,
            keeps_tolerances: true,
            is_exact: false,
        }
    }

    /// Returns the usual strategies for `lock`, starting with the one to prefer in a tie.
    pub fn usual(lock: Resolved, required: RequiredValues) -> Vec<Strategy> {
        let (params, setup) = (lock.params(), lock.setup());
        let can_abort =
            is_configurable(params, &schema::ABORT) || setup.renewal_deadline().is_none();
        let must_abort = setup.workload.kind().is_leader()
            && can_abort
            && !params.abort_on_lease_loss
            && required.measure(Requirement::Partition, &lock).fails();
        let aborting = must_abort.then(|| Strategy {
            keeps_tolerances: false,
            ..Strategy::new(lock.edit(|it| it.abort_on_lease_loss = true))
        });
        let mut modes = [Some(lock), with_renewal(&lock, true)];
        // Renewal is a new mechanism, unless it is how the library works by default.
        if renews_by_default(params) {
            modes.reverse();
        }
        aborting.into_iter().chain(modes.into_iter().flatten().map(Strategy::new)).collect()
    }

    /// Returns the strategies that have a cost, from the least to the greatest. Together with the
    /// usual ones, they cover every setting that affects a requirement.
    pub fn last_resorts(lock: Resolved, required: RequiredValues) -> Vec<Strategy> {
        let (params, setup) = (lock.params(), lock.setup());
        let without_renewal = with_renewal(&lock, false).filter(|_| required.work.is_some());
        // Aborting at the first sign of trouble tolerates no outage, while a deadline does.
        let has_own_deadline = is_configurable(params, &schema::DEADLINE);
        let can_be_patient = is_configurable(params, &schema::ABORT) && required.outage.is_some();
        let patient = [Some(lock), with_renewal(&lock, true)].map(|mode| {
            Some(mode.filter(|_| can_be_patient)?.edit(|it| {
                it.abort_on_lease_loss = false;
                it.deadline =
                    setup.renewal_deadline().or(Some(SECOND)).filter(|_| has_own_deadline);
            }))
        });
        let usual = Strategy::usual(lock, required);
        let others = [without_renewal].into_iter().chain(patient).flatten().map(Strategy::new);
        let all = usual.iter().copied().chain(others).flat_map(Strategy::escalations);
        all.filter(|it| !usual.contains(it)).collect()
    }

    /// Returns this strategy, followed by variants that each give up one more thing.
    fn escalations(self) -> Vec<Strategy> {
        let (params, setup) = (self.lock.params(), self.lock.setup());
        let mut all = vec![self];
        let mut push = |change: &dyn Fn(Strategy) -> Strategy| {
            all.extend(all.last().map(|last| change(*last)));
            all.dedup();
        };
        for interval in [5, 2, 1].map(Duration::from_secs) {
            if is_configurable(params, &schema::INTERVAL) && interval < setup.renewal_interval() {
                push(&|it| Strategy { max_interval: interval, ..it });
            }
        }
        if !setup.profile().lock_delay().is_zero() {
            push(&|it| Strategy {
                lock: it.lock.edit(|it| it.lock_delay = Some(Duration::ZERO)),
                ..it
            });
        }
        push(&|it| Strategy { drift: 0, ..it });
        push(&|it| Strategy { is_exact: true, ..it });
        all
    }

    /// Returns the current lease, which for a lock without one is its TCP keepalive.
    pub fn lease(&self) -> Duration {
        expiry(self.lock.setup())
    }

    /// Returns the smallest increment of the lease. TCP keepalive is set in whole seconds.
    pub fn resolution(&self) -> Duration {
        let lease = Setting::of(&schema::LEASE, self.lock.params());
        if self.lock.setup().profile().has_lease() { lease.resolution() } else { SECOND }
    }

    /// Returns the settings with this lease and a renewal schedule that suits it. The renewal
    /// deadline is left to [`Strategy::fit`], because failover does not depend on it.
    pub fn with_lease(&self, lease: Duration) -> Resolved {
        self.with_schedule(with_lease(&self.lock, lease))
    }

    /// Adjusts the renewal schedule and the minimum hold of `lock` to its lease.
    pub fn with_schedule(&self, lock: Resolved) -> Resolved {
        let (params, lease) = (lock.params(), lock.setup().profile().finite_lease());
        let third =
            DurationGrid::coarse(SECOND).longest_passing(|it| it <= lease / 3).unwrap_or(lease / 3);
        let interval = params.interval.or(self.max_interval.finite());
        // An application that waits before it releases the lock keeps renewing it meanwhile.
        let limits_hold = lock.setup().profile().has_lease()
            && (!lock.setup().has_renewals() || params.library_field(&schema::HOLD).is_some());
        lock.edit(|it| {
            if limits_hold {
                it.hold = it.hold.min(it.lease);
            }
            if is_configurable(params, &schema::INTERVAL) && lock.setup().profile().has_lease() {
                it.interval = interval.map(|it| it.min(self.max_interval).min(third));
            }
            if is_configurable(params, &schema::RENEW_THRESHOLD) {
                let lead = if self.is_exact { SECOND / 5 } else { SECOND };
                it.renew_threshold = lease.saturating_sub(lead.min(third));
            }
        })
    }

    /// Returns `lock` with the longest valid renewal deadline, or `None` if it cannot be made valid.
    pub fn fit(&self, lock: Resolved) -> Option<Resolved> {
        if configurable_deadline(&lock).is_none() {
            return is_valid_config(&lock).then_some(lock);
        }
        let with = |deadline| with_deadline(&lock, deadline);
        // The search needs a monotonic predicate, so a deadline that is too short counts as passing.
        let is_too_short = |it: &Resolved| {
            it.params().rule_violation().is_some_and(|it| {
                it.field.key == &schema::DEADLINE
                    && matches!(it.relation, Relation::Above | Relation::AtLeast)
            })
        };
        let lease = expiry(lock.setup()).finite().unwrap_or(lock.setup().profile().finite_lease());
        let grid = DurationGrid::fine(SECOND).up_to(lease * 2);
        let is_accepted = |it: &Resolved| {
            it.params().rule_violation().is_none() && self.keeps_drift_tolerance(it)
        };
        let longest =
            grid.longest_passing(|it| is_too_short(&with(it)) || is_accepted(&with(it)))?;
        // Only this last condition needs a simulation.
        let deadline = match is_valid_config(&with(longest)) {
            true => longest,
            false => grid
                .up_to(longest)
                .longest_passing(|it| is_too_short(&with(it)) || is_valid_config(&with(it)))?,
        };
        Some(with(deadline)).filter(|it| it.params().rule_violation().is_none())
    }

    /// Returns whether `lock` tolerates as much clock drift as this strategy requires.
    pub fn keeps_drift_tolerance(&self, lock: &Resolved) -> bool {
        drift_tolerance(lock.setup()).is_none_or(|it| it >= self.drift)
    }
}

/// Returns by how many percent a waiter's clock may run faster than the leader's, if waiters time
/// the lease themselves. client-go documents this as the ratio of the lease to the deadline.
pub fn drift_tolerance(lock: &Setup) -> Option<u64> {
    let step_down = step_down_timeout(lock).filter(|_| lock.profile().is_timed_by_waiters())?;
    let percent = (lock.granted_lease().as_millis() * 100).checked_div(step_down.as_millis())?;
    Some(percent.saturating_sub(100))
}

/// Returns the time that a leader with a renewal deadline takes to step down once its renewals fail.
pub fn step_down_timeout(lock: &Setup) -> Option<Duration> {
    // A leader that releases the Lease first spends up to half of its deadline on that.
    lock.renewal_deadline().map(|it| if lock.releases_at_shutdown { it * 3 / 2 } else { it })
}

/// Returns how long a silent holder keeps its lock: the lease, or else the TCP keepalive.
fn expiry(lock: &Setup) -> Duration {
    let profile = lock.profile();
    if profile.has_lease() { profile.granted_lease } else { profile.keepalive() }
}

fn renews_by_default(lock: &Params) -> bool {
    let renew = default_lock(lock.library, lock.service).renew;
    Params { renew, lease: lock.profile().finite_lease(), ..*lock }.renewal() != RenewalChoice::Off
}

/// Returns `lock` with renewal turned on or off, or `None` if it already is or cannot be.
fn with_renewal(lock: &Resolved, renews: bool) -> Option<Resolved> {
    let current = lock.params();
    let expiring = Params { lease: current.profile().finite_lease(), ..*current };
    let defaults = default_lock(current.library, current.service);
    let (choice, is_default) = match renews {
        true => (RenewalChoice::On, renews_by_default(current)),
        false => (RenewalChoice::Off, !renews_by_default(current)),
    };
    let is_setting =
        renews || expiring.library().is_none() || expiring.library_field(&schema::RENEW).is_some();
    if !is_setting || !is_configurable(&expiring, &schema::RENEW) || expiring.renewal() == choice {
        return None;
    }
    let mut changed =
        Params { renew: if is_default { defaults.renew } else { choice }, ..*current };
    // If another setting of the library now controls the lease, it starts from its own default.
    if renews && Setting::of(&schema::LEASE, &changed) != Setting::of(&schema::LEASE, current) {
        changed.lease = defaults.lease;
    }
    Some(changed.resolve())
}

/// Returns the renewal deadline, if the lock has one that the user can configure.
pub fn configurable_deadline(lock: &Resolved) -> Option<Duration> {
    lock.setup().renewal_deadline().filter(|_| is_configurable(lock.params(), &schema::DEADLINE))
}

pub fn with_deadline(lock: &Resolved, deadline: Duration) -> Resolved {
    if configurable_deadline(lock) == Some(deadline) {
        *lock
    } else {
        lock.edit(|it| it.deadline = Some(deadline))
    }
}

/// Returns `lock` with the given lease, raising the server's session cap if necessary. For a lock
/// without a lease, sets the TCP keepalive instead.
pub fn with_lease(lock: &Resolved, duration: Duration) -> Resolved {
    let current = lock.setup().granted_lease();
    if !lock.setup().profile().has_lease() {
        return lock.edit(|it| it.keepalive = duration);
    }
    if duration == current {
        return *lock;
    }
    let requested = lock.edit(|it| it.lease = duration);
    let (lease, granted) = (requested.params().lease, requested.setup().granted_lease());
    match granted < lease && is_configurable(requested.params(), &schema::MAX_SESSION) {
        // Raising the cap is enough if the client already requests more.
        true => lock.edit(|it| (it.lease, it.max_session) = (it.lease.max(lease), Some(lease))),
        false if granted == current => *lock,
        false => requested.edit(|it| it.lease = lease.max(granted)),
    }
}
