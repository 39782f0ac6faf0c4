//! Finds the lease and the deadline for one way to use a lock, and the tries that go with them.

use locksim_model::Duration;
use locksim_params::library::Unit;
use locksim_params::{Key, Params, ranges, schema};

use super::demand::{Demand, Need, is_sound};
use super::round::{Lengths, SECOND};
use crate::query::{Setting, offers};

/// How many lengths get the exact test, after the quick one has passed.
const EXACT_TRIES: usize = 6;

/// What becomes of the lengths that a lock has now.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Own {
    /// They can only grow.
    Kept,
    /// They can also shrink.
    Ignored,
}

/// The first few settings that survive a demand by the quick test, the shortest first.
pub fn shortest_surviving(
    lock: Params,
    demand: Demand,
    scale: fn(Duration) -> Lengths,
    own: Own,
) -> impl Iterator<Item = Params> {
    let lengths = |key: &'static Key, now: Duration| {
        let least = if own == Own::Kept { now } else { Duration::ZERO };
        scale(Setting::of(key, &lock).step()).from(least).up_to(longest_useful(&lock, demand))
    };
    // The deadline comes first, with a lease that is too long to be in its way.
    let deadline = deadline_of(&lock).and_then(|now| {
        let passes = |it| {
            let ample =
                with_lease(with_deadline(lock, it), (it + lock.interval_for(it)) * 2 + SECOND * 20);
            ample.broken_rule().is_none() && demand.is_survived_by(ample)
        };
        lengths(&schema::DEADLINE, now).passing(passes).first().copied()
    });
    let lock = deadline.map_or(lock, |it| with_deadline(lock, it));
    let granted = lock.profile().granted_lease.min(lock.lease).finite();
    let leases = match lock.profile().has_lease() {
        true => lengths(&schema::LEASE, granted.unwrap_or_default()),
        // Nothing in the model speaks for a short keepalive, so only the wait may shorten it.
        false => scale(SECOND)
            .from(lock.keepalive)
            .up_to(lock.keepalive.max(longest_useful(&lock, demand))),
    };
    // A session that the server cuts short can grow without a change of what the client asks for.
    let with_lease = move |lock: Params, length| {
        let next = with_lease(lock, length);
        if own == Own::Kept { Params { lease: next.lease.max(lock.lease), ..next } } else { next }
    };
    // A lease that nobody renews would cut the minimum hold short.
    let carries_hold =
        |it: &Params| !it.workload.is_scheduled() || it.has_renewals() || it.hold <= it.lease;
    let passes = |lease| {
        let it = with_lease(lock, lease);
        carries_hold(&it) && it.broken_rule().is_none() && demand.is_survived_by(it) && is_sound(it)
    };
    let found: Vec<Duration> = leases.passing(passes).iter().copied().take(EXACT_TRIES).collect();
    found.into_iter().map(move |lease| with_tries(with_lease(lock, lease), demand))
}

/// The lock with the longest lengths that the wait allows.
pub fn longest_within_wait(lock: Params, demand: Demand) -> Option<Params> {
    let step = Setting::of(&schema::LEASE, &lock).step();
    let lengths =
        if lock.profile().has_lease() { Lengths::fine(step) } else { Lengths::round(step) };
    let lengths = lengths.up_to(longest_useful(&lock, demand));
    let mut widest = with_lease(lock, lengths.longest(|it| demand.is_quick(with_lease(lock, it)))?);
    if deadline_of(&lock).is_some() {
        // The search needs one end: it is after the longest deadline, so it passes over those that are too short.
        let is_too_short = |it: Params| {
            it.broken_rule().is_some_and(|it| {
                it.field.key == &schema::DEADLINE && it.value <= it.bound && it.bound < widest.lease
            })
        };
        let is_allowed =
            |it| is_too_short(with_deadline(widest, it)) || is_sound(with_deadline(widest, it));
        widest = with_deadline(widest, Lengths::fine(SECOND).longest(is_allowed)?);
    }
    let widest = with_tries(widest, demand.with_margin());
    // A part of those lengths may be of no use.
    let reached = demand.with_margin().reached_by(widest, demand);
    let own = if demand.is_quick(lock) { Own::Kept } else { Own::Ignored };
    let is_as_good = |it: &Params| demand.is_met_by(*it) && !has_more_margin(widest, *it, demand);
    let trimmed = lock
        .profile()
        .has_lease()
        .then(|| shortest_surviving(lock, reached, Lengths::fine, own).next())
        .flatten();
    Some(trimmed.filter(is_as_good).unwrap_or(widest)).filter(|it| is_sound(*it))
}

/// Whether one lock survives more of something, up to the margin, and less of nothing.
pub fn has_more_margin(one: Params, other: Params, demand: Demand) -> bool {
    let [one, other] = [one, other].map(|it| demand.with_margin().reached_by(it, demand).lengths());
    one != other && one.iter().zip(other).all(|(one, other)| *one >= other)
}

/// The longest lease that is worth a try. No takeover comes before the end of a lease, and no library needs
/// more than a few times what it has to survive.
fn longest_useful(lock: &Params, demand: Demand) -> Duration {
    let Demand { work, freeze, outage, .. } = demand.with_margin();
    let slack = lock.interval.unwrap_or_default()
        + lock.deadline.unwrap_or_default()
        + (lock.latency + lock.jitter) * 8;
    let enough = work * (u64::from(lock.clients) + 1)
        + (freeze + outage + slack) * 4
        + lock.hold
        + SECOND * 120;
    enough.max(lock.profile().finite_lease()).min(demand.wait.unwrap_or(Duration::FOREVER))
}

/// The deadline for a renewal, if the lock has one that its owner can set.
fn deadline_of(lock: &Params) -> Option<Duration> {
    lock.setup().renewal_deadline().filter(|_| offers(lock, &schema::DEADLINE))
}

fn with_deadline(lock: Params, deadline: Duration) -> Params {
    if deadline_of(&lock) == Some(deadline) {
        lock
    } else {
        Params { deadline: Some(deadline), ..lock }
    }
}

/// The lock with a lease that the service grants in full. Without leases, TCP keepalive stands in.
pub fn with_lease(lock: Params, length: Duration) -> Params {
    if !lock.profile().has_lease() {
        return Params { keepalive: length.min(*ranges::KEEPALIVE.end()), ..lock };
    }
    if length == lock.profile().granted_lease {
        return lock;
    }
    let lease = length.min(*ranges::LEASE.end());
    let asked = Params { lease, ..lock };
    let granted = asked.profile().granted_lease;
    match granted < lease && offers(&asked, &schema::MAX_SESSION) {
        true => Params { max_session: Some(lease), ..asked },
        false if lease == lock.lease => asked,
        false => Params { lease: lease.max(granted), ..asked },
    }
}

/// The lock with the fewest round tries that a waiter needs.
fn with_tries(lock: Params, demand: Demand) -> Params {
    let is_enough =
        |it: &Params| !Need::Tries.applies_to(it) || demand.measure(Need::Tries, *it).is_met;
    let first_try = lock.library_field(&schema::TRIES).is_some_and(|it| it.unit == Unit::Retries);
    let counts = [20, 50, 100, 200, 300, 500, 1_000, 2_000, 3_000, 4_500]
        .map(|it| Some(it + u32::from(first_try)));
    let more = counts.into_iter().filter(|it| *it > lock.tries);
    let mut all = [lock.tries].into_iter().chain(more).map(|tries| Params { tries, ..lock });
    all.find(is_enough).unwrap_or(Params { tries: None, ..lock })
}
