//! The limits that need no fault: of the work, of a late timer, and of a waiter's tries.

use locksim_model::{Duration, EventKind, GaveUp, Outcome};
use locksim_params::{Params, Renewal, ranges};

use super::holder::{Disruption, Holder, bisect};
use super::{A, B, Limit, NoLimit, first, slowest};

/// How many random waits of a waiter are tried.
const SEEDS: u32 = 8;

/// The longest work during which a holder keeps its lock.
pub fn longest_work(lock: Params) -> Limit {
    // The timers of a job only add steps to long work.
    let rare = Params { every: *ranges::EVERY.end(), ..lock };
    let lasts =
        |work| Holder::new(Params { work, ..rare }, Disruption::Freeze).survives(Duration::ZERO);
    // A holder that gets through three leases gets through any number of them.
    let endless = (lock.profile().finite_lease() * 3).min(*ranges::WORK.end());
    let idle = Holder::new(Params { work: Duration::ZERO, ..lock }, Disruption::Freeze);
    if !idle.survives(Duration::ZERO) {
        return idle.limit().0;
    }
    if lasts(endless) {
        return Limit {
            length: Err(NoLimit::Unbounded),
            witness: Params { work: endless.max(lock.work), ..lock },
        };
    }
    let work = bisect(endless, lasts);
    Limit { length: Ok(work), witness: Params { work, ..lock } }
}

/// The run of a job in which B's timer is late. Work protects only while it lasts, and it can be short.
pub fn with_late_timer(lock: Params, late: Duration) -> Params {
    let starts = lock.starts.with(A, Duration::ZERO).with(B, late.min(*ranges::START.end()));
    Params { work: Duration::ZERO, clients: 2, starts, ..lock }
}

/// Whether a job is done only once, though a timer is so late.
pub fn is_done_once(lock: Params, late: Duration) -> bool {
    // Later than a period, a timer would meet the lock of the next job.
    let outcome = Outcome::of(with_late_timer(lock, late).setup());
    outcome.duplicates + outcome.deduplicated == 0 && (lock.once || late < lock.every)
}

/// How late a timer can fire without that job being done a second time.
pub fn latest_timer(lock: Params) -> Limit {
    let is_once = |late| is_done_once(lock, late);
    let released = lock.hold + (lock.latency + lock.jitter) * 8 + Duration::from_millis(100);
    if lock.once && is_once(released) {
        return Limit {
            length: Err(NoLimit::Unbounded),
            witness: with_late_timer(lock, lock.every / 2),
        };
    }
    let late = bisect(released, is_once);
    Limit { length: Ok(late), witness: with_late_timer(lock, late) }
}

/// Whether the minimum hold of a job is over when the next one is due.
pub fn is_due_again(lock: Params) -> bool {
    lock.hold.is_zero()
        || Outcome::of(with_late_timer(slowest(lock), Duration::ZERO).setup()).missed == 0
}

/// For how long a waiter asks before it gives up.
pub fn patience(lock: Params) -> Limit {
    let endless = *ranges::WORK.end();
    let busy = Params { lease: endless, work: endless, renew: Renewal::Off, clients: 2, ..lock };
    let gives_up = |kind| kind == EventKind::GaveUp { why: GaveUp::OutOfTries };
    let wait = |seed| Some(first(Params { seed, ..busy }, gives_up)?.since(lock.starts.of(B)));
    // Over many tries, the random waits even out.
    let seeds = lock.tries.map_or(0, |tries| if tries > 100 { 1 } else { SEEDS });
    match (0..seeds).filter_map(wait).min() {
        Some(length) => {
            Limit { length: Ok(length), witness: Params { work: length + lock.retry * 4, ..lock } }
        }
        None => Limit { length: Err(NoLimit::Unbounded), witness: lock },
    }
}
