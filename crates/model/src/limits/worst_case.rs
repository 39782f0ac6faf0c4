//! Helpers that derive worst-case runs from a setup.

use crate::event::{Event, EventKind};
use crate::node::ClientId;
use crate::protocol::Protocol;
use crate::setup::Setup;
use crate::time::{Duration, Time};
use crate::workload::Workload;
use crate::world::{FastForward, World};

pub(super) const A: ClientId = ClientId::A;
pub(super) const B: ClientId = ClientId::B;
pub(super) const MICROSECOND: Duration = Duration::from_micros(1);
pub(super) const MILLISECOND: Duration = Duration::from_millis(1);

/// Returns `setup` reduced to its lock configuration: no faults, at least two clients, and default
/// start times, so that client A acquires the lock first. Every limit is computed from this
/// baseline.
pub(super) fn baseline(setup: &Setup) -> Setup {
    Setup { min_duration: Duration::ZERO, ..*setup }
        .with_clients_up_to(setup.clients.last_id().max(B))
        .with_faults([])
        .with_default_starts()
}

/// Returns whether a connection can time out between two heartbeats. Random backoffs then decide
/// when each heartbeat is sent, and neither the shortest nor the longest are the worst case.
pub(super) fn reconnects_at_random(lock: &Setup) -> bool {
    let Protocol::Sessions(rules) = lock.profile().protocol else { return false };
    let silence = (lock.renewal_interval() + lock.jitter * 2).max(lock.max_latency() * 2);
    (lock.has_renewals() || !lock.workload.kind().is_scheduled())
        && lock.client_connection().reconnect.of_library().is_random()
        && rules.disconnect_timeout.is_some_and(|timeout| {
            timeout.deadline(Time::ZERO, Time::ZERO, lock.granted_lease()) <= Time::ZERO + silence
        })
}

/// Returns whether chance decides if a holder recovers from an outage, whatever its duration, so that
/// no safety margin covers it. Either a reconnection can take a whole lease, or jitter can change how
/// many renewals are sent.
pub(super) fn recovers_at_random(lock: &Setup) -> bool {
    if !matches!(lock.profile().protocol, Protocol::Sessions(_)) || !lock.has_renewals() {
        return false;
    }

    let backoff = lock.client_connection().reconnect.of_library();
    let round_trip = lock.max_latency() * 2;
    let reconnection = backoff.longest() + round_trip;
    (backoff.is_random() && reconnection >= lock.granted_lease())
        || (!lock.jitter.is_zero() && round_trip >= lock.renewal_interval())
}

/// Returns the setup with every message taking the maximum latency.
pub(super) fn with_max_latency(lock: &Setup) -> Setup {
    // With zero latency, steps would happen at the same time, and no fault could begin between
    // them.
    Setup { latency: lock.max_latency().max(MICROSECOND), jitter: Duration::ZERO, ..*lock }
}

/// Returns the setup with a job period that outlasts any tenure. While a holder is busy, its later
/// job timers only add steps.
pub(super) fn with_single_job(mut run: Setup) -> Setup {
    if let Workload::Cron { every, .. } = &mut run.workload {
        *every = Duration::from_secs(365 * 86_400);
    }
    run
}

/// Delays all clients so that an event at time `elapsed` moves to the service's next expiry scan
/// (its tick). A lease is shortest if it expires just before a scan, and longest if it expires just
/// after one.
pub(super) fn align_to_tick(run: Setup, elapsed: Duration) -> Setup {
    run.with_start_delay(elapsed.round_up(run.profile().scan_period).saturating_sub(elapsed))
}

/// Returns a run in which client A acquires the lock on a pooled connection, and the pool then
/// gives that connection to client B. With seed 0, this is the pool's first random choice.
pub(super) fn with_shared_connection(lock: &Setup) -> Setup {
    Setup { seed: 0, ..with_max_latency(lock) }
        .with_default_starts()
        .with_start(B, Time::ZERO + MICROSECOND)
}

/// Returns the events of `run`, simulating only as far as they are read. Cycles are skipped.
pub(super) fn events(run: &Setup) -> impl Iterator<Item = Event> + use<> {
    let mut world = World::new(run);
    let mut driver = FastForward::until(Time::NEVER);
    let steps = std::iter::from_fn(move || {
        let mut events = Vec::new();
        if driver.step(&mut world, &mut events).is_break() {
            return None;
        }
        Some(events)
    });
    steps.flatten()
}

/// Returns the time of the first event for which `matches` is true.
pub(super) fn first_event_time(run: Setup, matches: fn(EventKind) -> bool) -> Option<Time> {
    events(&run).find(|event| matches(event.kind)).map(|event| event.at)
}
