//! The longest wait after a crash.

use locksim_model::{
    Duration, Ending, EventKind, Fault, FaultKind, Outcome, Protocol, Start, Target, Time,
};
use locksim_params::{Params, ServiceOption, ranges};

use super::{A, B, Limit, MICROSECOND, NoLimit, aligned, excess_delay, first, slowest, with_fault};

/// How many seeds are tried where `unlucky` does not decide.
const SEEDS: u32 = 256;

/// The holder dies right after it has asked for a whole lease. The next client just misses its end.
pub fn longest(lock: Params) -> Limit {
    // With jitter, a waiter's polls can come closer to the end of a lease than on any steady network.
    let has_margin = lock.profile().is_timed_by_waiters() && !lock.jitter.is_zero();
    let margin = if has_margin {
        (lock.latency + lock.jitter) * 2 + excess_delay(lock)
    } else {
        Duration::ZERO
    };
    let (lock, excess) =
        (slowest(Params { clients: 2, tries: None, ..lock }), excess_delay(lock) + margin);
    let profile = lock.profile();
    let (run, crash) = worst_crash(aligned(
        lock,
        (lock.profile().finite_lease() + lock.latency).saturating_sub(MICROSECOND),
    ));
    // A waiter that is not sure of its own session asks again before it takes the lock.
    let may_ask_again =
        matches!(profile.protocol, Protocol::Sessions(rules) if rules.token_comes_with_grant);
    let asks_again = may_ask_again
        && !lock.workload.is_scheduled()
        && lock.setup().longest_renewal() >= profile.granted_lease;
    let excess = excess + if asks_again { lock.latency * 2 } else { Duration::ZERO };
    let waits_at_random = !lock.workload.is_scheduled() && lock.profile().expires() && !run.unlucky;
    if lock.profile().is_pooled() {
        // The pool keeps the lock. Only chance lets the next client in.
        let mut runs = (0..SEEDS).map(|seed| Params { seed, ..run });
        let witness = runs.find(|it| Outcome::of(it.setup()).waits.is_empty()).unwrap_or(run);
        return Limit { length: Err(NoLimit::Unbounded), witness };
    }
    let mut longest = Limit { length: Ok(Duration::ZERO), witness: run };
    for seed in 0..if profile.is_random && waits_at_random { SEEDS } else { 1 } {
        let witness = Params { seed, ..run };
        let Some(wait) = first(witness, |kind| matches!(kind, EventKind::Acquired { .. }))
            .map(|at| at.since(crash) + excess)
        else {
            let is_cut_short = Outcome::of(witness.setup()).ending == Ending::CutShort;
            let why = if is_cut_short { NoLimit::Unknown } else { NoLimit::Unbounded };
            return Limit { length: Err(why), witness };
        };
        if longest.length.is_ok_and(|known| known < wait) {
            longest = Limit { length: Ok(wait), witness };
        }
    }
    longest
}

/// The run with the worst crash, and the time of that.
fn worst_crash(lock: Params) -> (Params, Time) {
    let protocol = lock.profile().protocol;
    let crash = lock.starts.of(A)
        + MICROSECOND
        + match protocol {
            Protocol::Sessions(_) | Protocol::Keys(_) => Duration::ZERO,
            // The holder reads the record first.
            Protocol::Record(_) => lock.latency * 2,
            Protocol::Connection(_) => lock.latency,
        };
    let death = Fault::crash(A).starting(Start::At(crash));
    let mut run = with_fault(lock, death);
    let waits = !lock.workload.is_scheduled();
    run.unlucky = waits && lock.has_option(ServiceOption::Unlucky);
    let start = match protocol {
        Protocol::Sessions(rules)
            if waits && (rules.delay_retry.is_zero() || rules.lock_delay.is_zero()) =>
        {
            run.starts.of(B)
        }
        Protocol::Sessions(_) | Protocol::Keys(_) => just_too_early(run, crash),
        Protocol::Record(_) => {
            // B reads just before A's update arrives, and sees that only at its next poll.
            crash - MICROSECOND * 2
        }
        Protocol::Connection(_) => {
            // The whole host is gone, so nothing closes the connection.
            let cut =
                Fault { kind: FaultKind::Partition, target: Target::Connection(A, None), ..death };
            run.faults = [death, cut].into();
            if waits { run.starts.of(B) } else { just_too_early(run, crash) }
        }
    };
    run.starts = run.starts.with(B, start.since(Time::ZERO).min(*ranges::START.end()));
    (run, crash)
}

/// The start with which a try of B arrives a microsecond before the lock is free.
fn just_too_early(run: Params, crash: Time) -> Time {
    let expiry = first(run, |kind| matches!(kind, EventKind::Ended { .. }))
        .unwrap_or(crash + run.profile().finite_lease());
    let start = expiry + run.profile().lock_delay() - run.latency - MICROSECOND;
    if !run.workload.is_scheduled() {
        return start;
    }
    // B's timer fires in the first period, but after A's.
    crash + Duration::from_micros(start.since(crash).as_micros() % run.every.as_micros())
}
