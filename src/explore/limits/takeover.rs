//! The longest wait after a crash.

use super::{
    A, B, Limit, MICROSECOND, NoLimit, aligned, excess_delay, first, setup, slowest, with_fault,
};
use crate::sim::{
    Duration, Ending, EventKind, Fault, FaultKind, Outcome, Params, Protocol, ServiceOption, Start,
    Workload, limits,
};

/// How many of a polling client's random waits are tried.
const SEEDS: u32 = 256;

/// The holder dies right after it has asked for a whole lease. The next client just misses its end.
pub fn longest(lock: Params) -> Limit {
    let (lock, excess) = (slowest(Params { clients: 2, ..lock }), excess_delay(lock));
    let profile = lock.profile();
    let lease = lock.finite_lease();
    let lock = aligned(lock, (lease + lock.latency).saturating_sub(MICROSECOND));
    let crash = lock.starts.of(A) + MICROSECOND;
    let mut run =
        with_fault(lock, Fault { start: Start::At(crash), kind: FaultKind::Crash { client: A } });
    match profile.protocol {
        Protocol::Sessions(_) if lock.workload != Workload::Cron => {}
        Protocol::Sessions(_) | Protocol::Keys(_) => {
            let expiry =
                first(run, |kind| matches!(kind, EventKind::Ended { .. })).unwrap_or(crash + lease);
            let delay = if lock.has_option(ServiceOption::LockDelay) {
                lock.lockdelay
            } else {
                Duration::ZERO
            };
            let mut start = (expiry + delay - run.latency - MICROSECOND).as_micros();
            if lock.workload == Workload::Cron {
                // B's timer fires in the first period, but after A's.
                start = crash.as_micros()
                    + start.saturating_sub(crash.as_micros()) % lock.every.as_micros();
            }
            run.starts = run.starts.with(B, Duration::from_micros(start).min(*limits::START.end()));
        }
    }
    let waits_at_random = lock.workload != Workload::Cron && lock.lease.finite().is_some();
    let mut longest = Limit { length: Ok(Duration::ZERO), witness: run };
    for seed in 0..if profile.is_random && waits_at_random { SEEDS } else { 1 } {
        let witness = Params { seed, ..run };
        let Some(wait) = first(witness, |kind| matches!(kind, EventKind::Acquired { .. }))
            .map(|at| at.since(crash) + excess)
        else {
            let is_cut_short = Outcome::of(setup(witness)).ending == Ending::CutShort;
            let why = if is_cut_short { NoLimit::Unknown } else { NoLimit::Unbounded };
            return Limit { length: Err(why), witness };
        };
        if longest.length.is_ok_and(|known| known < wait) {
            longest = Limit { length: Ok(wait), witness };
        }
    }
    longest
}
