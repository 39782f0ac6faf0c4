//! The longest time from the holder's crash until the next client acquires the lock.

use super::limit::{Limit, LimitValue};
use super::margin::Margins;
use super::worst_case::{
    A, B, MICROSECOND, align_to_tick, baseline, events, first_event_time, reconnects_at_random,
    with_max_latency,
};
use crate::event::EventKind;
use crate::fault::{Fault, FaultKind, Start, Target};
use crate::outcome::{Outcome, RunEndReason};
use crate::protocol::Protocol;
use crate::random::Backoff;
use crate::setup::Setup;
use crate::time::{Duration, Time};

/// Returns the longest time from the holder's crash until the next client acquires the lock.
///
/// In the worst case, the holder crashes right after it requests the lock, so a full lease must
/// expire. The next client polls just before the expiry, and retries until it acquires the lock.
pub fn failover_time(setup: &Setup) -> Limit {
    let lock = &baseline(setup);
    let margin = Margins::of(lock).failover;
    let profile = lock.profile();
    let waits = awaits_lock(lock);
    let depends_on_chance = waits && reconnects_at_random(lock);

    let mut lock = with_max_latency(lock).with_clients_up_to(B);
    if waits {
        lock.service = lock.service.with_unlimited_attempts();
    } else if lock.jobs_wait() {
        // A job can give up just before the lock is free, however long it has waited.
        lock.service = lock.service.with_polling_limits(Some(1), None);
    }
    let polls = matches!(profile.protocol, Protocol::Keys(_) | Protocol::Record(_));
    lock.backoff = if waits && polls { Backoff::Longest } else { Backoff::Seeded };
    if let Some(lease) = profile.lease() {
        lock = align_to_tick(lock, (lease + lock.latency).saturating_sub(MICROSECOND));
    }

    let crash = worst_crash_time(&lock);
    let witness = Setup { seed: 0, ..with_crash(&lock, crash) };
    if depends_on_chance {
        return Limit { duration: LimitValue::Unknown, witness };
    }
    if profile.is_pooled() {
        // The pool keeps the lock, so the next client acquires it only by chance. Any seed with
        // which it does not will do as the example.
        let mut runs = (0..u8::MAX).map(|seed| Setup { seed: seed.into(), ..witness });
        let witness = runs.find(|run| Outcome::of(run).waits.is_empty()).unwrap_or(witness);
        return Limit { duration: LimitValue::Unbounded, witness };
    }

    let duration =
        match first_event_time(witness, |kind| matches!(kind, EventKind::Acquired { .. })) {
            Some(acquired) => LimitValue::Finite(acquired.since(crash) + margin),
            None if Outcome::of(&witness).ending == RunEndReason::Truncated => LimitValue::Unknown,
            None => LimitValue::Unbounded,
        };
    Limit { duration, witness }
}

/// Returns whether the next client keeps trying until it has the lock, instead of skipping a job.
fn awaits_lock(lock: &Setup) -> bool {
    lock.workload.period().is_none() || lock.jobs_wait_forever()
}

/// Returns the earliest time at which client A can crash and still be granted the lock.
fn worst_crash_time(lock: &Setup) -> Time {
    let until_request = match lock.profile().protocol {
        Protocol::Sessions(_) | Protocol::Keys(_) => Duration::ZERO,
        // The holder reads the record first.
        Protocol::Record(_) => lock.latency * 2,
        Protocol::Connection(_) => lock.latency,
    };
    lock.clients[A].start + until_request + MICROSECOND
}

/// Returns the run in which client A crashes at `at` and client B has its worst-case start time.
fn with_crash(lock: &Setup, at: Time) -> Setup {
    let crash = Fault::crash(A).with_start(Start::At(at));
    let mut run = lock.with_faults([crash]);
    let waits = awaits_lock(lock);
    let start = match lock.profile().protocol {
        Protocol::Sessions(rules)
            if waits
                && (rules.lock_delay_retry_interval.is_zero() || rules.lock_delay.is_zero()) =>
        {
            run.clients[B].start
        }
        Protocol::Sessions(_) | Protocol::Keys(_) => near_miss_start(&run, at),
        // B reads just before A's update arrives, and sees that update only at its next poll.
        Protocol::Record(_) => at - MICROSECOND * 2,
        Protocol::Connection(_) => {
            // The whole host is gone, so nothing closes the connection.
            let target = Target::Connection(A, None);
            run = run.with_faults([crash, Fault { kind: FaultKind::Partition, target, ..crash }]);
            if waits { run.clients[B].start } else { near_miss_start(&run, at) }
        }
    };
    run.with_start(B, start)
}

/// Returns the start time that makes B's request arrive one microsecond before the lock is free.
fn near_miss_start(run: &Setup, crash: Time) -> Time {
    let ended = first_event_time(*run, |kind| matches!(kind, EventKind::LockEnded { .. }));
    let Some(expiry) = ended.or(run.profile().lease().map(|lease| crash + lease)) else {
        return run.clients[B].start;
    };
    let start = expiry + run.profile().lock_delay() - run.latency - MICROSECOND;
    // For a scheduled job, let B's first attempt be the first after A's, in the same phase.
    run.workload.period().map_or(start, |period| {
        // A job that waits is held up by the lock or by its own timer, whichever is later.
        if run.jobs_wait_forever() {
            return start.max(crash + period - MICROSECOND);
        }
        let cycle = time_between_attempts(run).unwrap_or(period);
        crash + Duration::from_micros(start.since(crash).as_micros() % cycle.as_micros().max(1))
    })
}

/// Returns the time from client B's first scheduled attempt to its second. It exceeds the job period
/// if a failed attempt, which takes one or more round trips, postpones the next or makes B skip it.
fn time_between_attempts(run: &Setup) -> Option<Duration> {
    let mut requests = events(run)
        .filter(|event| event.client() == Some(B) && event.kind == EventKind::LockRequested);
    let first = requests.next()?;
    Some(requests.next()?.at.since(first.at))
}
