//! For how long a leader that is cut off can go on after its lock is free.

use locksim_model::{
    Anchor, Duration, Event, EventKind, Extent, Fault, FaultKind, OutageForm, Protocol, Start,
    Target, Time, World,
};
use locksim_params::Params;

use super::holder::{Disruption, Holder};
use super::{A, Limit, MICROSECOND, NoLimit, with_fault};

const CUT: Fault = Fault::new(FaultKind::Partition, Target::Connection(A, None), Extent::Forever);

/// The longest such time. It is zero if the leader always stops first.
pub fn longest_overlap(lock: Params) -> Limit {
    let holder = holder(lock);
    let mut worst = Limit {
        length: Ok(Duration::ZERO),
        witness: with_fault(lock, CUT.starting(Start::on(A, Anchor::Work))),
    };
    holder.each_strike(|world, at, run| {
        let length = overlap(world, at, &lock, holder.beyond_all_timers());
        let limit = Limit { length, witness: with_fault(run, CUT.starting(Start::At(at))) };
        worst = std::cmp::max_by_key(limit, worst, Limit::rank);
        true
    });
    worst
}

/// Whether that time is never longer than [`notice_delay`].
pub fn stops_in_time(lock: Params) -> bool {
    let (holder, allowed) = (holder(lock), notice_delay(&lock));
    holder.each_strike(|world, at, _| {
        overlap(world, at, &lock, holder.beyond_all_timers()).is_ok_and(|it| it <= allowed)
    })
}

/// The overlap that no setting rules out. A library without a deadline that looks at its lease only now and
/// then notices its end that late, and it counts from an answer that was on its way.
pub fn notice_delay(lock: &Params) -> Duration {
    match lock.profile().protocol {
        Protocol::Sessions(rules) if !rules.given_up.scan.is_zero() && lock.deadline.is_none() => {
            rules.given_up.scan + (lock.latency + lock.jitter) * 3
        }
        Protocol::Sessions(_)
        | Protocol::Keys(_)
        | Protocol::Record(_)
        | Protocol::Connection(_) => Duration::ZERO,
    }
}

/// To its holder, a cut is an outage in which requests hang. But here it is worst if the library just
/// misses the end of the lease.
fn holder(lock: Params) -> Holder {
    Holder::new(lock, Disruption::Outage(OutageForm::Hang)).later(MICROSECOND * 2)
}

/// The overlap after a cut at a moment. A leader that goes on for `endless` never stops.
fn overlap(world: &World, at: Time, lock: &Params, endless: Duration) -> Result<Duration, NoLimit> {
    let (mut world, mut events) = (world.clone(), Vec::<Event>::new());
    let is_timed_by_waiters = lock.profile().is_timed_by_waiters();
    world.inject(at, CUT, &mut events);
    let mut freed = None;
    while world.now() < at + endless && world.step(&mut events) {
        for event in events.drain(..) {
            let is_own = event.client() == Some(A);
            match event.kind {
                EventKind::Ended { client: A, .. } => freed = freed.or(Some(event.at)),
                // A waiter could look at just that time.
                EventKind::PromiseOver if is_own && is_timed_by_waiters => {
                    freed = freed.or(Some(event.at))
                }
                EventKind::GaveUp { .. } if is_own => {
                    let held_back = lock.profile().lock_delay();
                    return Ok(freed.map_or(Duration::ZERO, |it| {
                        event.at.since(it).saturating_sub(held_back)
                    }));
                }
                _ => {}
            }
        }
    }
    freed.map_or(Ok(Duration::ZERO), |_| Err(NoLimit::Unbounded))
}
