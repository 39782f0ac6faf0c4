//! The fault-free runs that cover every situation of the holder, which is always client A.

use crate::event::{Event, EventKind};
use crate::fault::Fault;
use crate::limits::worst_case::{
    A, B, MICROSECOND, align_to_tick, with_max_latency, with_shared_connection,
};
use crate::protocol::{Protocol, ReleaseMode};
use crate::random::WORST_BACKOFF_SEED;
use crate::setup::{AbortPolicy, ClientSetup, RenewalPolicy, Setup};
use crate::time::Time;
use crate::world::World;

/// Returns runs that cover each client behavior in `lock`, each queue position, and the worst-case
/// offsets from the service's ticks.
pub fn holder_runs(lock: &Setup, is_outage: bool) -> Vec<Setup> {
    let (mut run, profile) = (with_max_latency(lock), lock.profile());
    let is_leader = run.workload.kind().is_leader();
    // Neither disruption affects storage, so a leader's many writes would only add steps.
    if is_leader {
        run = run.with_work(profile.finite_lease());
    }
    // A lease check can coincide with any local expiry: a leader checks often, and jitter can shift
    // a single check.
    if (is_leader || !lock.jitter.is_zero()) && run.clients[A].checks_lease {
        run = run.map_clients(|_, it| ClientSetup { abort: AbortPolicy::OnLocalExpiry, ..it });
    }
    let has_queue = matches!(profile.protocol, Protocol::Sessions(_));
    // A holder's only random backoff is the one before it reconnects its session.
    if profile.is_random && has_queue {
        run.seed = WORST_BACKOFF_SEED;
    }
    let behaviors = [run].into_iter().chain(with_b_behavior_for_a(&run));
    let tenures = behaviors.flat_map(|run| hold_as_work(&run).into_iter().chain([run]));
    let may_wait = has_queue && is_outage;
    let tenures =
        tenures.flat_map(|run| [run].into_iter().chain(wait_as_work(&run).filter(|_| may_wait)));
    let positions = tenures.flat_map(|run| queue_positions(run, has_queue));
    let mut runs: Vec<Setup> = positions.flat_map(|run| worst_offsets(run, is_outage)).collect();
    runs.dedup();
    runs
}

/// Returns the run in which A behaves like the other clients, unless it already does.
fn with_b_behavior_for_a(run: &Setup) -> Option<Setup> {
    let like_b = run.map_clients(|id, own| match id {
        A => ClientSetup { start: own.start, ..run.clients[B] },
        _ => own,
    });
    (like_b != *run).then(|| match like_b.has_renewals() {
        true => like_b,
        false => {
            Setup { interval: None, deadline: None, renewal_abort: AbortPolicy::Never, ..like_b }
        }
    })
}

fn all_renew_until_release(run: &Setup) -> bool {
    run.clients.iter().all(|client| client.renewal == RenewalPolicy::Always)
}

/// Returns the run with its minimum hold converted to extra work, if both are renewed the same way.
fn hold_as_work(run: &Setup) -> Option<Setup> {
    let hold = run.workload.min_hold();
    (all_renew_until_release(run) && !run.profile().enforces_min_hold() && !hold.is_zero()).then(
        || {
            Setup { workload: run.workload.without_min_hold(), ..*run }
                .map_clients(|_, it| ClientSetup { work: it.work + hold, ..it })
        },
    )
}

/// Returns the run with a queue wait converted to extra work. A waiter also renews its session, so
/// it can acquire the lock just before a renewal is due. An outage then begins with that much of
/// the lease already used.
fn wait_as_work(run: &Setup) -> Option<Setup> {
    let work = run.clients[B].work;
    let longer = |it: ClientSetup| ClientSetup { work: work + run.renewal_interval(), ..it };
    (all_renew_until_release(run) && !run.workload.kind().repeats() && work < run.granted_lease())
        .then(|| run.map_clients(|_, it| if it.work == work { longer(it) } else { it }))
}

/// Returns the run with A first, and the runs with A behind one or more of the others.
fn queue_positions(run: Setup, has_queue: bool) -> impl Iterator<Item = Setup> {
    // Waiting uses up part of the session's lease, but no more than long work does. It also shifts
    // a lease check relative to the renewals.
    let workload = run.workload.kind();
    let is_short = run.clients[B].work < run.granted_lease();
    let matters = has_queue
        && !workload.is_scheduled()
        && (is_short || run.clients[A].checks_lease && !workload.is_leader());
    let behind = (2..=run.clients.count()).filter(move |_| matters).map(move |count| {
        run.with_first_clients(count)
            .map_clients(|_, it| ClientSetup { start: Time::ZERO, ..it })
            .with_start(A, Time::ZERO + MICROSECOND)
    });
    [run.with_first_clients(2)].into_iter().chain(behind)
}

/// Returns the run shifted twice: so that A's first lease, and then its last, expires just before a
/// tick.
fn worst_offsets(run: Setup, is_outage: bool) -> [Setup; 2] {
    let profile = run.profile();
    let first = run.clients[A].start + profile.finite_lease();
    // During an outage, the client library detects the expiry, and it measures from the reply.
    let transit = run.latency * if is_outage { 2 } else { 1 };
    let last = (run.has_renewals() && !profile.scan_period.is_zero()).then(|| last_expiry(&run));
    [first, last.flatten().unwrap_or(first)]
        .map(|expiry| align_to_tick(run, expiry.since(Time::ZERO) + transit + MICROSECOND))
}

/// Returns when the lease of A's last renewal expires.
fn last_expiry(run: &Setup) -> Option<Time> {
    // A holder that retries has lost its lock, and a leader may do that for hours.
    let (mut world, mut events) = (World::new(without_waiter(run)), Vec::new());
    let retries = |it: &Event| it.client() == Some(A) && it.kind == EventKind::Retrying;
    let mut seen = 0;
    while world.step(&mut events) && !events[seen..].iter().any(retries) {
        seen = events.len();
    }
    events.iter().rev().find_map(|event| match event.kind {
        EventKind::Renewed { until } if event.client() == Some(A) => Some(until),
        _ => None,
    })
}

/// Removes client B if it starts after the holder, because its constant polling cannot affect when
/// A's lease expires.
pub fn without_waiter(run: &Setup) -> Setup {
    let is_waiter = run.clients[A].start < run.clients[B].start;
    if is_waiter { run.with_faults([Fault::crash(B)]) } else { *run }
}

/// Returns a run in which another client acquires or releases the holder's lock regardless of the
/// lease, if there is one.
pub fn with_shared_lock(run: &Setup) -> Option<Setup> {
    if run.profile().is_pooled() {
        return Some(with_shared_connection(run));
    }
    is_released_by_predecessor(run)
        .then(|| run.with_start(B, Time::ZERO).with_start(A, Time::ZERO + MICROSECOND))
}

/// Returns whether each holder releases only after its lease has expired, thereby releasing its
/// successor's lock.
fn is_released_by_predecessor(run: &Setup) -> bool {
    let is_naive = matches!(run.profile().protocol, Protocol::Keys(rules) if rules.release == ReleaseMode::Naive && !rules.enforces_min_hold);
    let successor = run.granted_lease().max(run.workload.period().unwrap_or_default());
    is_naive
        && !all_renew_until_release(run)
        && run.workload.min_hold() + run.latency * 2 > successor
}
