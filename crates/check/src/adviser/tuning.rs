//! Derives a lock's other durations from its lease. Within one [`Tuning`], a longer lease tolerates
//! more and fails over later.

use locksim_model::{Duration, Setup};
use locksim_params::library::Relation;
use locksim_params::{Resolved, ranges, schema};

use super::coverage::awaits_release;
use super::requirement::is_valid_config;
use super::rounding::{DurationGrid, SECOND};
use crate::query::{Setting, is_configurable};

/// The range of the clock drift tolerance that a fix keeps, in percent. client-go's defaults
/// have the upper end.
const DRIFT_TOLERANCE: (u64, u64) = (25, 50);

/// The shortest lock-delay to propose. Consul's Go client omits a zero, so that the default applies.
const MIN_LOCK_DELAY: Duration = Duration::from_millis(1);

/// A way to configure a lock, for any lease.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Tuning {
    /// The settings to start from.
    pub lock: Resolved,
    /// The [`drift_tolerance`] to keep, in percent.
    drift: u64,
    /// The longest renewal interval to use.
    max_interval: Duration,
    /// Whether the lease and the deadline may be any values that the library accepts, rather than
    /// round ones.
    pub is_exact: bool,
}

impl Tuning {
    pub fn new(lock: Resolved) -> Tuning {
        let (min, max) = DRIFT_TOLERANCE;
        Tuning {
            lock,
            drift: drift_tolerance(&lock).map_or(0, |percent| percent.clamp(min, max)),
            max_interval: Duration::FOREVER,
            is_exact: false,
        }
    }

    /// Returns this tuning with each shorter renewal interval that is worth trying.
    pub fn with_shorter_intervals(self) -> impl Iterator<Item = Tuning> {
        let is_shorter = move |interval: &Duration| {
            is_configurable(self.lock.params(), &schema::INTERVAL)
                && (*interval < self.lock.setup().renewal_interval()
                    // An automatic interval grows with the lease, however short it is now.
                    || (*interval == SECOND && self.lock.params().interval.is_none()))
        };
        let intervals = [5, 2, 1].map(Duration::from_secs).into_iter().filter(is_shorter);
        intervals.map(move |max_interval| Tuning { max_interval, ..self })
    }

    /// Returns this tuning, followed by others that each give up one more thing for a faster
    /// failover: the renewal interval, the lock-delay, the room for clock drift, and round values.
    pub fn escalations(self) -> Vec<Tuning> {
        let mut all: Vec<Tuning> =
            [self].into_iter().chain(self.with_shorter_intervals()).collect();
        let mut last = all.last().copied().unwrap_or(self);
        if self.lock.setup().profile().lock_delay() > MIN_LOCK_DELAY {
            last.lock = last.lock.edit(|params| params.lock_delay = Some(MIN_LOCK_DELAY));
        }
        all.extend([
            last,
            Tuning { drift: 0, ..last },
            Tuning { drift: 0, is_exact: true, ..last },
        ]);
        all.dedup();
        all
    }

    /// Returns whether this tuning keeps less room for clock drift than a fix normally does.
    pub fn gives_up_drift(&self) -> bool {
        self.drift < Tuning::new(self.lock).drift
    }

    /// Returns the current lease, which for a lock without one is its TCP keepalive.
    pub fn lease(&self) -> Duration {
        expiry(self.lock.setup())
    }

    /// Returns the smallest increment of the lease. TCP keepalive and a Kubernetes Lease have whole
    /// seconds.
    pub fn resolution(&self) -> Duration {
        let lease = Setting::of(&schema::LEASE, self.lock.params());
        let profile = self.lock.setup().profile();
        if profile.has_lease() && !profile.is_timed_by_waiters() {
            lease.resolution()
        } else {
            SECOND
        }
    }

    /// Returns the settings with this lease and a renewal schedule that suits it. The renewal
    /// deadline is left to [`Tuning::fit`], because failover does not depend on it.
    pub fn with_lease(&self, lease: Duration) -> Resolved {
        self.with_schedule(with_lease(&self.lock, lease))
    }

    /// Adjusts the renewal schedule and the minimum hold of `lock` to its lease.
    fn with_schedule(&self, lock: Resolved) -> Resolved {
        let Some(lease) = lock.setup().profile().lease() else {
            return lock
                .edit(|params| params.interval = self.max_interval.finite().or(params.interval));
        };

        let third = DurationGrid::coarse(SECOND)
            .longest_passing(|duration| duration <= lease / 3)
            .unwrap_or(lease / 3);
        let params = lock.params();
        let interval = match params.interval {
            None if self.max_interval < lock.setup().renewal_interval() => Some(self.max_interval),
            configured => configured,
        };

        lock.edit(|edited| {
            if lease_limits_hold(&lock) {
                edited.hold = covered_hold(&lock);
            }
            if let Some(delay) = lock_delay_to_step_down(&lock) {
                edited.lock_delay = Some(delay);
            }
            if is_configurable(params, &schema::INTERVAL) {
                edited.interval =
                    interval.map(|interval| interval.min(self.max_interval).min(third));
            }
            if is_configurable(params, &schema::RENEW_THRESHOLD) {
                // node-redlock deducts 1% of the lease for drift, and renews in a busy loop if that
                // leaves no more than the threshold.
                let lead = (lease / 50).round_up(if self.is_exact { SECOND / 5 } else { SECOND });
                edited.renew_threshold = lease.saturating_sub(lead.min(third));
            }
        })
    }

    /// Returns `lock` with the longest valid renewal deadline, or `None` if it cannot be made valid.
    pub fn fit(&self, lock: Resolved) -> Option<Resolved> {
        if configurable_deadline(&lock).is_none() {
            return if is_valid_config(&lock) { Some(lock) } else { None };
        }

        let fitted = with_deadline(&lock, self.longest_deadline(&lock)?);
        if fitted.params().rule_violation().is_some() {
            return None;
        }
        Some(fitted)
    }

    /// Returns the longest renewal deadline that is not too long for `lock`. It may be too short.
    fn longest_deadline(&self, lock: &Resolved) -> Option<Duration> {
        let lease = expiry(lock.setup()).finite()?;
        let step = Setting::of(&schema::DEADLINE, lock.params()).resolution().max(SECOND / 10);
        let grid = DurationGrid::fine(SECOND).up_to(lease * 2);
        let grid = if self.is_exact { grid.subdivided(step) } else { grid };

        let with = |deadline| with_deadline(lock, deadline);
        // The search needs a monotonic predicate, so a deadline that is too short counts as passing.
        let is_too_short = |deadline| {
            with(deadline).params().rule_violation().is_some_and(|violation| {
                violation.field.key == &schema::DEADLINE
                    && matches!(violation.relation, Relation::Above | Relation::AtLeast)
            })
        };
        let is_accepted = |deadline| {
            let candidate = with(deadline);
            candidate.params().rule_violation().is_none() && self.keeps_drift_tolerance(&candidate)
        };
        let longest =
            grid.longest_passing(|deadline| is_too_short(deadline) || is_accepted(deadline))?;

        // Only this last condition needs a simulation.
        if is_valid_config(&with(longest)) {
            return Some(longest);
        }
        grid.up_to(longest)
            .longest_passing(|deadline| is_too_short(deadline) || is_valid_config(&with(deadline)))
    }

    /// Returns whether `lock` tolerates as much clock drift as this tuning requires.
    pub fn keeps_drift_tolerance(&self, lock: &Resolved) -> bool {
        outlasts_release(lock) && drift_tolerance(lock).is_none_or(|percent| percent >= self.drift)
    }
}

/// Returns the lock-delay that a leader needs in order to step down by its own timer, if its session ends
/// with its node's health check and the current delay is too short for that.
fn lock_delay_to_step_down(lock: &Resolved) -> Option<Duration> {
    let params = lock.params();
    let profile = lock.setup().profile();
    if !params.workload.is_leader() || !params.abort_on_lease_loss || params.deadline.is_some() {
        return None;
    }
    let needed = profile.granted_lease.saturating_sub(profile.node_timeout()?).round_up(SECOND);
    if needed > profile.lock_delay() { Some(needed.min(*ranges::LOCK_DELAY.end())) } else { None }
}

/// Returns whether the minimum hold must end within the lease. It need not if the application waits
/// before it releases the lock, and keeps renewing it meanwhile.
pub fn lease_limits_hold(lock: &Resolved) -> bool {
    !lock.setup().has_renewals() || lock.params().library_field(&schema::HOLD).is_some()
}

/// Returns how many times as long as the minimum hold the lease must be, if it limits the hold.
///
/// At each renewal, ShedLock's `KeepAliveLockProvider` subtracts half the lease from the hold. With
/// `usingDbTime()`, the release counts the remainder from the acquisition, so the first renewal ends
/// the hold.
pub fn lease_to_hold_ratio(lock: &Resolved) -> u64 {
    let setup = lock.setup();
    if setup.profile().renewal_ends_min_hold() && setup.has_renewals() { 2 } else { 1 }
}

/// Returns the part of the minimum hold that the lease covers, if it limits the hold.
pub fn covered_hold(lock: &Resolved) -> Duration {
    lock.params().hold.min(lock.params().lease / lease_to_hold_ratio(lock))
}

/// Returns by how many percent a waiter's clock may run faster than the leader's, if waiters time
/// the lease themselves. client-go documents this as the ratio of the lease to the deadline.
pub fn drift_tolerance(run: &Resolved) -> Option<u64> {
    let lock = run.setup();
    if !lock.profile().is_timed_by_waiters() {
        return None;
    }

    let step_down = step_down_timeout(run)?;
    let percent = (lock.granted_lease().as_millis() * 100).checked_div(step_down.as_millis())?;
    Some(percent.saturating_sub(100))
}

/// Returns the time that a leader with a renewal deadline takes to step down once its renewals fail.
fn step_down_timeout(lock: &Resolved) -> Option<Duration> {
    let deadline = lock.setup().renewal_deadline()?;
    // The release has a deadline of its own, even if its request has no timeout.
    let release = lock.with_real_connection().setup().request_timeout().min(deadline);
    Some(deadline + release * u64::from(lock.setup().releases_at_shutdown))
}

/// Returns whether a Kubernetes Lease outlasts its leader's attempt to release it.
pub fn outlasts_release(lock: &Resolved) -> bool {
    let setup = lock.setup();
    if !awaits_release(setup) {
        return true;
    }
    step_down_timeout(lock)
        .is_none_or(|timeout| timeout + setup.renewal_interval() < setup.granted_lease())
}

/// Returns how long a silent holder keeps its lock: the lease, or else the TCP keepalive.
fn expiry(lock: &Setup) -> Duration {
    let profile = lock.profile();
    if profile.has_lease() { profile.granted_lease } else { profile.keepalive() }
}

/// Returns the renewal deadline, if the lock has one that the user can configure.
pub fn configurable_deadline(lock: &Resolved) -> Option<Duration> {
    let deadline = lock.setup().renewal_deadline()?;
    if !is_configurable(lock.params(), &schema::DEADLINE) {
        return None;
    }
    Some(deadline)
}

pub fn with_deadline(lock: &Resolved, deadline: Duration) -> Resolved {
    if configurable_deadline(lock) == Some(deadline) {
        *lock
    } else {
        lock.edit(|params| params.deadline = Some(deadline))
    }
}

/// Returns `lock` with the given lease, raising the server's session cap if necessary. For a lock
/// without a lease, sets the TCP keepalive instead.
pub fn with_lease(lock: &Resolved, duration: Duration) -> Resolved {
    let current = lock.setup().granted_lease();
    if !lock.setup().profile().has_lease() {
        return lock.edit(|params| params.keepalive = duration);
    }
    if duration == current {
        return *lock;
    }

    let requested = lock.edit(|params| params.lease = duration);
    let lease = requested.params().lease;
    let granted = requested.setup().granted_lease();
    if granted < lease && is_configurable(requested.params(), &schema::MAX_SESSION) {
        // Raising the cap is enough if the client already requests more.
        lock.edit(|params| {
            params.lease = params.lease.max(lease);
            params.max_session = Some(lease);
        })
    } else if granted == current {
        *lock
    } else {
        requested.edit(|params| params.lease = lease.max(granted))
    }
}
