//! Finds the lease and the deadline for one way to use a lock, and the tries that go with them.

use locksim_model::{Duration, Setup};
use locksim_params::library::Unit;
use locksim_params::{Key, Resolved, schema};

use super::requirement::{RequiredValues, Requirement, is_valid_config};
use super::rounding::{DurationGrid, SECOND};
use crate::query::{Setting, is_configurable};

/// How many lengths get the exact test, after the quick one has passed.
const MAX_EXACT_CHECKS: usize = 6;

/// What becomes of the lengths that a lock has now.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ResizePolicy {
    /// They can only grow.
    GrowOnly,
    /// They can also shrink.
    AllowShrink,
}

/// The first few settings that survive a demand by the quick test, the shortest first.
pub fn shortest_tolerant_settings(
    lock: Resolved,
    demand: RequiredValues,
    scale: fn(Duration) -> DurationGrid,
    own: ResizePolicy,
) -> impl Iterator<Item = Resolved> {
    let lengths = |key: &'static Key, now: Duration| {
        let least = if own == ResizePolicy::GrowOnly { now } else { Duration::ZERO };
        let step = Setting::of(key, lock.params()).step();
        scale(step).starting_at(least).up_to(max_useful_lease(lock.setup(), demand))
    };
    // The deadline comes first, with a lease that is too long to be in its way.
    let deadline = configurable_deadline(&lock).and_then(|now| {
        let passes = |it| {
            let lease = (it + lock.setup().nominal_interval(it)) * 2 + SECOND * 20;
            let ample = with_lease(&with_deadline(&lock, it), lease);
            ample.params().rule_violation().is_none() && demand.is_tolerated_by(&ample)
        };
        lengths(&schema::DEADLINE, now).passing_suffix(passes).first().copied()
    });
    let lock = deadline.map_or(lock, |it| with_deadline(&lock, it));
    let (profile, requested) = (lock.setup().profile(), lock.params().lease);
    let leases = match profile.has_lease() {
        true => lengths(
            &schema::LEASE,
            profile.granted_lease.min(requested).finite().unwrap_or_default(),
        ),
        // Nothing in the model speaks for a short keepalive, so only the wait may shorten it.
        false => scale(SECOND)
            .starting_at(profile.keepalive())
            .up_to(profile.keepalive().max(max_useful_lease(lock.setup(), demand))),
    };
    // A session that the server cuts short can grow without a change of what the client asks for.
    let with_lease = move |length| {
        let next = with_lease(&lock, length);
        if own == ResizePolicy::GrowOnly {
            next.edit(|it| it.lease = it.lease.max(requested))
        } else {
            next
        }
    };
    // A lease that nobody renews would cut the minimum hold short.
    let carries_hold = |it: &Resolved| {
        let workload = it.setup().workload;
        !workload.kind().is_scheduled()
            || it.setup().has_renewals()
            || workload.min_hold() <= it.params().lease
    };
    let passes = |lease| {
        let it = with_lease(lease);
        carries_hold(&it)
            && it.params().rule_violation().is_none()
            && demand.is_tolerated_by(&it)
            && is_valid_config(&it)
    };
    let found: Vec<Duration> =
        leases.passing_suffix(passes).iter().copied().take(MAX_EXACT_CHECKS).collect();
    found.into_iter().map(move |lease| with_enough_attempts(&with_lease(lease), demand))
}

/// The lock with the longest lengths that the wait allows.
pub fn longest_within_failover_time(lock: &Resolved, demand: RequiredValues) -> Option<Resolved> {
    let step = Setting::of(&schema::LEASE, lock.params()).step();
    let has_lease = lock.setup().profile().has_lease();
    let lengths = if has_lease { DurationGrid::fine(step) } else { DurationGrid::coarse(step) };
    let lengths = lengths.up_to(max_useful_lease(lock.setup(), demand));
    let mut widest = with_lease(
        lock,
        lengths.longest_passing(|it| demand.meets_failover_time(&with_lease(lock, it)))?,
    );
    if configurable_deadline(lock).is_some() {
        // The search needs one end: it is after the longest deadline, so it passes over those that are too short.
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
    let widest = with_enough_attempts(&widest, demand.with_margin());
    // A part of those lengths may be of no use.
    let reached = demand.with_margin().achieved_by(&widest, demand);
    let own = if demand.meets_failover_time(lock) {
        ResizePolicy::GrowOnly
    } else {
        ResizePolicy::AllowShrink
    };
    let is_as_good = |it: &Resolved| demand.is_met_by(it) && !has_more_margin(&widest, it, demand);
    let trimmed = has_lease
        .then(|| shortest_tolerant_settings(*lock, reached, DurationGrid::fine, own).next())
        .flatten();
    Some(trimmed.filter(is_as_good).unwrap_or(widest)).filter(is_valid_config)
}

/// Whether one lock survives more of something, up to the margin, and less of nothing.
pub fn has_more_margin(one: &Resolved, other: &Resolved, demand: RequiredValues) -> bool {
    let [one, other] =
        [one, other].map(|it| demand.with_margin().achieved_by(it, demand).durations());
    one != other && one.iter().zip(other).all(|(one, other)| *one >= other)
}

/// The longest lease that is worth a try. No takeover comes before the end of a lease, and no library needs
/// more than a few times what it has to survive.
fn max_useful_lease(lock: &Setup, demand: RequiredValues) -> Duration {
    let RequiredValues { work, pause, outage, .. } = demand.with_margin();
    let slack = lock.interval.unwrap_or_default()
        + lock.deadline.unwrap_or_default()
        + lock.max_latency() * 8;
    let enough = work * (u64::from(lock.clients.count()) + 1)
        + (pause + outage + slack) * 4
        + lock.workload.min_hold()
        + SECOND * 120;
    enough.max(lock.profile().finite_lease()).min(demand.failover_time.unwrap_or(Duration::FOREVER))
}

/// The deadline for a renewal, if the lock has one that its owner can set.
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

/// The lock with a lease that the service grants in full. Without leases, TCP keepalive stands in.
pub fn with_lease(lock: &Resolved, length: Duration) -> Resolved {
    if !lock.setup().profile().has_lease() {
        return lock.edit(|it| it.keepalive = length);
    }
    if length == lock.setup().granted_lease() {
        return *lock;
    }
    let asked = lock.edit(|it| it.lease = length);
    let (lease, granted) = (asked.params().lease, asked.setup().granted_lease());
    match granted < lease && is_configurable(asked.params(), &schema::MAX_SESSION) {
        true => asked.edit(|it| it.max_session = Some(lease)),
        false if lease == lock.params().lease => asked,
        false => asked.edit(|it| it.lease = lease.max(granted)),
    }
}

/// The lock with the fewest round tries that a waiter needs.
fn with_enough_attempts(lock: &Resolved, demand: RequiredValues) -> Resolved {
    let is_enough = |it: &Resolved| {
        !Requirement::Attempts.applies_to(it.setup())
            || demand.measure(Requirement::Attempts, it).is_met
    };
    let own = lock.params();
    let first_try = own.library_field(&schema::TRIES).is_some_and(|it| it.unit == Unit::Retries);
    let counts = [20, 50, 100, 200, 300, 500, 1_000, 2_000, 3_000, 4_500]
        .map(|it| Some(it + u32::from(first_try)));
    let more = counts.into_iter().filter(|it| *it > own.tries);
    let with = |tries| lock.edit(|it| it.tries = tries);
    [own.tries].into_iter().chain(more).map(with).find(is_enough).unwrap_or_else(|| with(None))
}
