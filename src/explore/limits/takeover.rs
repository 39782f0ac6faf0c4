//! The longest wait after a crash.

use super::{A, B, Limit, MICROSECOND, NoLimit, aligned, excess_delay, first, slowest, with_fault};
use crate::sim::{Duration, EventKind, Fault, FaultKind, Params, Protocol, Start};

/// How many of a polling client's random waits are tried.
const SEEDS: u32 = 256;

/// The holder dies right after it has asked for a whole lease. The next client just misses its end.
pub fn longest(lock: Params) -> Limit {
    let (lock, excess) = (slowest(Params { clients: 2, ..lock }), excess_delay(lock));
    let profile = lock.profile();
    let lease = profile.granted_lease;
    let lock = aligned(lock, (lease + lock.latency).saturating_sub(MICROSECOND));
    let crash = lock.starts.of(A) + MICROSECOND;
    let mut run =
        with_fault(lock, Fault { start: Start::At(crash), kind: FaultKind::Crash { client: A } });
    match profile.protocol {
        Protocol::Sessions(_) => {}
        Protocol::Keys(_) => {
            let expiry =
                first(run, |kind| matches!(kind, EventKind::Ended { .. })).unwrap_or(crash);
            run.starts = run.starts.with(B, expiry.since(crash).saturating_sub(run.latency));
        }
    }
    let mut longest = Limit { length: Ok(Duration::ZERO), witness: run };
    for seed in 0..if profile.is_random { SEEDS } else { 1 } {
        let witness = Params { seed, ..run };
        let Some(wait) = first(witness, |kind| matches!(kind, EventKind::Acquired { .. }))
            .map(|at| at.since(crash) + excess)
        else {
            return Limit { length: Err(NoLimit::Unbounded), witness };
        };
        if longest.length.is_ok_and(|known| known < wait) {
            longest = Limit { length: Ok(wait), witness };
        }
    }
    longest
}
