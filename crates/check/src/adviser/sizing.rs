//! Chooses the lease, the renewal deadline and the number of attempts, once the renewal mode has
//! been decided.

use locksim_model::{Duration, Setup};
use locksim_params::library::Unit;
use locksim_params::{Key, Resolved, ranges, schema};

use super::requirement::{RequiredValues, Requirement, is_valid_config};
use super::rounding::{DurationGrid, SECOND};
use crate::query::{Setting, is_configurable};

/// The maximum number of candidates to check against all requirements. The full check is slow, so a
/// quick test filters the candidates first.
const MAX_EXACT_CHECKS: usize = 6;

/// How the search may change a lock's current durations.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ResizePolicy {
    /// Durations may only grow.
    GrowOnly,
    /// Durations may grow or shrink.
    AllowShrink,
}

/// Returns a few candidate settings, shortest lease first, with which the holder keeps the lock
/// through the required pause and outage. See [`RequiredValues::is_tolerated_by`].
pub fn shortest_tolerant_settings(
    lock: Resolved,
    required: RequiredValues,
    scale: fn(Duration) -> DurationGrid,
    policy: ResizePolicy,
) -> impl Iterator<Item = Resolved> {
    let grid = |key: &'static Key, current: Duration| {
        let min = if policy == ResizePolicy::GrowOnly { current } else { Duration::ZERO };
        let step = Setting::of(key, lock.params()).step();
        scale(step).starting_at(min).up_to(max_useful_lease(lock.setup(), required))
    };
    // Choose the renewal deadline first. Use a generous lease so that it does not limit the choice.
    let deadline = configurable_deadline(&lock).and_then(|current| {
        let passes = |it| {
            let lease = (it + lock.setup().nominal_interval(it)) * 2 + SECOND * 20;
            let candidate = with_lease(&with_deadline(&lock, it), lease);
            candidate.params().rule_violation().is_none() && required.is_tolerated_by(&candidate)
        };
        grid(&schema::DEADLINE, current).passing_suffix(passes).first().copied()
    });
    let lock = deadline.map_or(lock, |it| with_deadline(&lock, it));
    let (profile, requested) = (lock.setup().profile(), lock.params().lease);
    let leases = match profile.has_lease() {
        true => {
            grid(&schema::LEASE, profile.granted_lease.min(requested).finite().unwrap_or_default())
        }
        // The model sees no downside in a short keepalive, so this search never proposes a shorter
        // keepalive than the current value.
        false => scale(SECOND)
            .starting_at(profile.keepalive())
            .up_to(profile.keepalive().max(max_useful_lease(lock.setup(), required))),
    };
    // If the server caps the session timeout, raising the cap may be enough. Avoid lowering the
    // timeout that the client requests.
    let with_lease = move |duration| {
        let next = with_lease(&lock, duration);
        if policy == ResizePolicy::GrowOnly {
            next.edit(|it| it.lease = it.lease.max(requested))
        } else {
            next
        }
    };
    // Without renewal, a shorter lease would expire before the minimum hold ends.
    let covers_hold = |it: &Resolved| {
        let workload = it.setup().workload;
        !workload.kind().is_scheduled()
            || it.setup().has_renewals()
            || workload.min_hold() <= it.params().lease
    };
    let passes = |lease| {
        let it = with_lease(lease);
        covers_hold(&it)
            && it.params().rule_violation().is_none()
            && required.is_tolerated_by(&it)
            && is_valid_config(&it)
    };
    let found: Vec<Duration> =
        leases.passing_suffix(passes).iter().copied().take(MAX_EXACT_CHECKS).collect();
    found.into_iter().map(move |lease| with_enough_attempts(&with_lease(lease), required))
}

/// Returns `lock` with the longest durations that the required failover time allows.
pub fn longest_within_failover_time(lock: &Resolved, required: RequiredValues) -> Option<Resolved> {
    let step = Setting::of(&schema::LEASE, lock.params()).step();
    let has_lease = lock.setup().profile().has_lease();
    let grid = if has_lease { DurationGrid::fine(step) } else { DurationGrid::coarse(step) };
    let grid = grid.up_to(max_useful_lease(lock.setup(), required));
    let mut widest = with_lease(
        lock,
        grid.longest_passing(|it| required.meets_failover_time(&with_lease(lock, it)))?,
    );
    if configurable_deadline(lock).is_some() {
        // The search needs a monotonic predicate. It looks for the longest valid deadline, so
        // deadlines that are too short count as passing.
        let is_too_short = |it: &Resolved| {
            it.params().rule_violation().is_some_and(|it| {
                it.field.key == &schema::DEADLINE
                    && it.value <= it.bound
                    && it.bound < widest.params().lease
            })
        };
        let is_allowed = |deadline| {
            let it = with_deadline(&widest, deadline);
            is_too_short(&it) || is_valid_config(&it)
        };
        widest = with_deadline(&widest, DurationGrid::fine(SECOND).longest_passing(is_allowed)?);
    }
    let widest = with_enough_attempts(&widest, required.with_margin());
    // The longest durations may be longer than necessary, so look for shorter durations that are
    // just as good.
    let achieved = required.with_margin().achieved_by(&widest, required);
    let policy = if required.meets_failover_time(lock) {
        ResizePolicy::GrowOnly
    } else {
        ResizePolicy::AllowShrink
    };
    let is_as_good =
        |it: &Resolved| required.is_met_by(it) && !has_more_margin(&widest, it, required);
    let trimmed = has_lease
        .then(|| shortest_tolerant_settings(*lock, achieved, DurationGrid::fine, policy).next())
        .flatten();
    Some(trimmed.filter(is_as_good).unwrap_or(widest)).filter(is_valid_config)
}

/// Returns whether `left` has a larger safety margin than `right` for at least one requirement and
/// a smaller margin for none. Any margin above 50% is ignored.
pub fn has_more_margin(left: &Resolved, right: &Resolved, required: RequiredValues) -> bool {
    let [left, right] =
        [left, right].map(|it| required.with_margin().achieved_by(it, required).durations());
    left != right && left.iter().zip(right).all(|(left, right)| *left >= right)
}

/// Returns the longest lease worth trying. Failover takes at least one lease, and no library needs
/// a lease of more than a few times the durations that it must tolerate.
fn max_useful_lease(lock: &Setup, required: RequiredValues) -> Duration {
    let RequiredValues { work, pause, outage, .. } = required.with_margin();
    let slack = lock.interval.unwrap_or_default()
        + lock.deadline.unwrap_or_default()
        + lock.max_latency() * 8;
    let enough = work * (u64::from(lock.clients.count()) + 1)
        + (pause + outage + slack) * 4
        + lock.workload.min_hold()
        + SECOND * 120;
    enough
        .max(lock.profile().finite_lease())
        .min(required.failover_time.unwrap_or(Duration::FOREVER))
}

/// Returns the renewal deadline, if the lock has one that the user can configure.
fn configurable_deadline(lock: &Resolved) -> Option<Duration> {
    lock.setup().renewal_deadline().filter(|_| is_configurable(lock.params(), &schema::DEADLINE))
}

fn with_deadline(lock: &Resolved, deadline: Duration) -> Resolved {
    if configurable_deadline(lock) == Some(deadline) {
        *lock
    } else {
        lock.edit(|it| it.deadline = Some(deadline))
    }
}

/// Returns `lock` with the given lease, raising the server's session cap if necessary. For a lock
/// without a lease, sets the TCP keepalive instead.
pub fn with_lease(lock: &Resolved, duration: Duration) -> Resolved {
    if !lock.setup().profile().has_lease() {
        return lock.edit(|it| it.keepalive = duration);
    }
    if duration == lock.setup().granted_lease() {
        return *lock;
    }
    let requested = lock.edit(|it| it.lease = duration);
    let (lease, granted) = (requested.params().lease, requested.setup().granted_lease());
    match granted < lease && is_configurable(requested.params(), &schema::MAX_SESSION) {
        true => requested.edit(|it| it.max_session = Some(lease)),
        false if lease == lock.params().lease => requested,
        false => requested.edit(|it| it.lease = lease.max(granted)),
    }
}

/// Returns `lock` with enough attempts and time for a waiter to acquire the lock. If a limit is
/// too low, raises it to a round number such as 50 or 100, or removes it.
fn with_enough_attempts(lock: &Resolved, required: RequiredValues) -> Resolved {
    let is_enough = |it: &Resolved| {
        !Requirement::Attempts.applies_to(it.setup())
            || required.measure(Requirement::Attempts, it).is_met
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
