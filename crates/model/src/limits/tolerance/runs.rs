//! Builds the fault-free runs into which a pause or outage is injected. The holder is always client
//! A.

use crate::event::{Event, EventKind};
use crate::fault::Fault;
use crate::limits::worst_case::{
    A, B, MICROSECOND, align_to_tick, events, with_max_latency, with_shared_connection,
    with_single_job,
};
use crate::protocol::{Protocol, ReleaseMode};
use crate::random::Backoff;
use crate::setup::{AbortPolicy, ClientSetup, RenewalPolicy, Setup};
use crate::time::{Duration, Time};

/// The number of events after which a holder's renewals only repeat themselves.
const FIRST_EVENTS: usize = 1_000;

/// Returns the runs into which a disruption is injected. They vary the holder's behavior,
/// its position in the wait queue, and its timing relative to the service's expiry scans.
pub fn holder_runs(lock: &Setup, is_outage: bool) -> Vec<Setup> {
    let run = base_run(lock, is_outage);
    // Steps that coincide without latency can come in a worse order than with the shortest one.
    let instant = lock.max_latency().is_zero().then_some(Setup { latency: Duration::ZERO, ..run });
    let latencies = [Some(run), instant].into_iter().flatten();
    let behaviors = latencies.flat_map(|run| [Some(run), with_a_behaving_like_b(&run)]).flatten();
    let tenures = behaviors.flat_map(|run| [with_min_hold_as_work(&run), Some(run)]).flatten();

    let has_queue = matches!(lock.profile().protocol, Protocol::Sessions(_));
    let may_wait = has_queue && is_outage;
    let mut runs = Vec::new();
    for tenure in tenures {
        for position in queue_positions(tenure, has_queue) {
            add_worst_offsets(&mut runs, position, is_outage);
        }
        if may_wait && let Some(after_wait) = with_queue_wait_as_work(&tenure) {
            add_worst_offsets(&mut runs, after_wait, is_outage);
        }
    }
    runs.dedup();
    runs
}

/// Returns the run of which all [`holder_runs`] are variations.
fn base_run(lock: &Setup, is_outage: bool) -> Setup {
    let mut run = with_max_latency(lock);
    let profile = lock.profile();
    let is_leader = run.workload.kind().is_leader();

    // Pauses and outages do not affect storage, so simulating a leader's many writes would only add
    // steps.
    if is_leader {
        let cycle = profile.lease().or(run.renewal_interval().finite());
        run = cycle.map_or(run, |work| run.with_work(work));
    }

    // Assume that a lease check catches every local lease expiry. A leader checks often, and jitter
    // can move a single check to any time.
    if (is_leader || !lock.jitter.is_zero()) && run.clients[A].checks_lease {
        run = run.map_clients(|_, client| ClientSetup {
            checks_lease: true,
            abort: AbortPolicy::OnLocalExpiry,
            ..client
        });
    }

    let has_queue = matches!(profile.protocol, Protocol::Sessions(_));
    // Chance decides when a holder reconnects its session, and whether a reply beats its deadline after
    // a pause.
    if (profile.is_random && has_queue) || (profile.is_timed_by_waiters() && !is_outage) {
        run.backoff = Backoff::Longest;
    }
    run
}

/// Adds the [`worst_offsets`] of `run` to `runs`, for each party that can end A's lease.
fn add_worst_offsets(runs: &mut Vec<Setup>, run: Setup, is_outage: bool) {
    runs.extend(worst_offsets(run, is_outage));
    if matches!(run.profile().protocol, Protocol::Keys(_)) {
        runs.extend(with_shortest_keys(run));
    }

    // Before an outage begins, it is still the service that ends a lease.
    let may_expire = !all_renew_until_release(&run) || run.can_expire_without_fault();
    if is_outage && may_expire {
        runs.extend(worst_offsets(run, false));
    }
}

/// Returns the run in which A behaves like the other clients, unless it already does.
fn with_a_behaving_like_b(run: &Setup) -> Option<Setup> {
    let like_b = run.map_clients(|id, own| match id {
        A => ClientSetup { start: own.start, ..run.clients[B] },
        _ => own,
    });
    if like_b == *run {
        return None;
    }
    if like_b.has_renewals() {
        return Some(like_b);
    }
    Some(Setup {
        interval: None,
        deadline: None,
        renewal_abort: AbortPolicy::Never,
        client_rules: like_b.client_rules.without_deadline(),
        ..like_b
    })
}

fn all_renew_until_release(run: &Setup) -> bool {
    run.clients.iter().all(|client| client.renewal == RenewalPolicy::Always)
}

/// Returns an equivalent run in which the minimum hold time is replaced by extra work. Returns
/// `None` if the two are not renewed in the same way.
fn with_min_hold_as_work(run: &Setup) -> Option<Setup> {
    let hold = run.workload.min_hold();
    let is_renewed_like_work = all_renew_until_release(run) && !run.profile().enforces_min_hold();
    if !is_renewed_like_work || hold.is_zero() {
        return None;
    }

    let without_hold = Setup { workload: run.workload.without_min_hold(), ..*run };
    Some(without_hold.map_clients(|_, client| ClientSetup { work: client.work + hold, ..client }))
}

/// Returns a run with extra work that stands in for time spent in the wait queue. A waiter also
/// renews its session, so it can acquire the lock just before a renewal is due. An outage then
/// begins when part of the lease has already elapsed.
fn with_queue_wait_as_work(run: &Setup) -> Option<Setup> {
    let work = run.clients[B].work;
    // Longer work outlasts the lease by itself, wherever the outage begins.
    let wait_matters = all_renew_until_release(run)
        && !run.workload.kind().repeats()
        && work < longest_deadline(run);
    if !wait_matters {
        return None;
    }

    Some(run.with_clients_up_to(B).map_clients(|_, client| {
        if client.work == work {
            ClientSetup { work: work + run.renewal_interval(), ..client }
        } else {
            client
        }
    }))
}

/// Returns a bound on the time after a renewal at which the service or the library gives up the lock.
/// A library may do so well after the lease has expired.
pub fn longest_deadline(run: &Setup) -> Duration {
    let profile = run.profile();
    let silence = match profile.protocol {
        Protocol::Sessions(rules) => rules.session_loss_timeout.extra,
        Protocol::Keys(_) | Protocol::Record(_) | Protocol::Connection(_) => Duration::ZERO,
    };
    silence + profile.lease().unwrap_or_default() * 2 + run.deadline.unwrap_or_default()
}

/// Returns one run in which A acquires the lock first, and runs in which A waits behind one or more
/// other clients.
fn queue_positions(run: Setup, has_queue: bool) -> Vec<Setup> {
    // A waiter always renews its session, so waiting adds nothing only for a holder that renews
    // for a whole lease anyway. It also shifts a lease check relative to the renewals.
    let workload = run.workload.kind();
    let renews_anyway = all_renew_until_release(&run) && run.clients[B].work >= run.granted_lease();
    let matters =
        has_queue && !workload.repeats() && (!renews_anyway || run.clients[A].checks_lease);

    let mut positions = vec![run.with_clients_up_to(B)];
    if matters {
        for last in run.client_ids().skip(1) {
            let behind = run
                .with_clients_up_to(last)
                .map_clients(|_, client| ClientSetup { start: Time::ZERO, ..client })
                .with_start(A, Time::ZERO + MICROSECOND);
            positions.push(behind);
        }
    }
    positions
}

/// Returns two copies of `run` with shifted start times. In one, A's first lease expires at the last
/// moment that an expiry scan of the service covers. In the other, A's last lease does.
fn worst_offsets(run: Setup, is_outage: bool) -> [Setup; 2] {
    let profile = run.profile();
    let Some(lease) = profile.lease() else { return [run; 2] };

    let first = run.clients[A].start + lease;
    let last = if run.has_renewals() && !profile.scan_period.is_zero() {
        last_renewal(&run).map_or(first, |renewal| renewal.valid_until)
    } else {
        first
    };

    // During an outage, it is the client library that detects the expiry, and it times the lease
    // from when the reply arrived.
    let transit = run.latency * if is_outage { 2 } else { 1 };
    // ZooKeeper leaves a lease that expires exactly at a scan to the next one, but etcd does not.
    let is_scan_inclusive = !is_outage
        && matches!(profile.protocol, Protocol::Sessions(rules) if !rules.expiry_scan_interval.is_zero());
    let lead = if is_scan_inclusive { Duration::ZERO } else { MICROSECOND };
    [first, last].map(|expiry| align_to_tick(run, expiry.since(Time::ZERO) + transit + lead))
}

/// Returns copies of `run` in which A's first or last key is set at the very end of a millisecond. A
/// server counts whole milliseconds, so such a key has the shortest life.
fn with_shortest_keys(run: Setup) -> impl Iterator<Item = Setup> {
    let requested = run.clients[A].start + run.latency;
    let renewed = if run.has_renewals() { last_renewal(&run) } else { None };
    let set_times = [Some(requested), renewed.map(|renewal| renewal.confirmed_at - run.latency)];
    set_times.into_iter().flatten().map(move |at| {
        let elapsed = at.since(Time::ZERO) + MICROSECOND;
        run.with_start_delay(elapsed.round_up(Duration::from_millis(1)).saturating_sub(elapsed))
    })
}

/// Returns A's last renewal.
fn last_renewal(run: &Setup) -> Option<Renewal> {
    // A leader has no last renewal, and faults are injected only into its first steps.
    let max_events = if run.workload.kind().is_leader() { FIRST_EVENTS } else { usize::MAX };
    renewals(run, max_events).last()
}

/// Returns the starts of the outages whose first error reaches A exactly one retry window before
/// the reply to one of its first renewals. If that reply is an error too, the library gives up
/// without waiting for its retry. That takes a round trip as long as the window.
pub fn retry_window_starts(run: &Setup) -> Vec<Time> {
    let window = match run.profile().protocol {
        Protocol::Sessions(rules) => rules.error_retry_window,
        Protocol::Keys(_) | Protocol::Record(_) | Protocol::Connection(_) => None,
    };
    match window {
        Some(window) if window <= run.latency * 2 => renewals(run, FIRST_EVENTS)
            .map(|renewal| renewal.confirmed_at - (run.latency + window))
            .collect(),
        _ => Vec::new(),
    }
}

struct Renewal {
    confirmed_at: Time,
    valid_until: Time,
}

/// Returns A's renewals among the first `max_events` events.
fn renewals(run: &Setup, max_events: usize) -> impl Iterator<Item = Renewal> {
    // Stop at A's first retry: A has lost its lock by then, and a leader may keep retrying for
    // hours.
    let retries = |event: &Event| event.client() == Some(A) && event.kind == EventKind::Retrying;
    events(&with_single_job(without_waiter(run)))
        .take(max_events)
        .take_while(move |event| !retries(event))
        .filter_map(|event| match event.kind {
            EventKind::Renewed { until } if event.client() == Some(A) => {
                Some(Renewal { confirmed_at: event.at, valid_until: until })
            }
            _ => None,
        })
}

/// Removes client B if it starts after the holder, because its constant polling cannot affect when
/// A's lease expires.
pub fn without_waiter(run: &Setup) -> Setup {
    let is_waiter = run.clients[A].start < run.clients[B].start;
    if is_waiter { run.with_faults([Fault::crash(B)]) } else { *run }
}

/// Returns a run in which another client acquires or releases the holder's lock even though the
/// lease is still valid, or `None` if that cannot happen.
pub fn with_shared_lock(run: &Setup) -> Option<Setup> {
    if run.profile().is_pooled() {
        return Some(with_shared_connection(run));
    }
    if is_released_by_predecessor(run) {
        return Some(run.with_start(B, Time::ZERO).with_start(A, Time::ZERO + MICROSECOND));
    }
    None
}

/// Returns whether each holder sends its release after its own lease has expired, and so releases
/// the next holder's lock instead.
fn is_released_by_predecessor(run: &Setup) -> bool {
    let is_naive = match run.profile().protocol {
        Protocol::Keys(rules) => rules.release == ReleaseMode::Naive && !rules.enforces_min_hold,
        Protocol::Record(rules) => rules.release == ReleaseMode::Naive,
        Protocol::Sessions(_) | Protocol::Connection(_) => false,
    };
    let successor = run.granted_lease().max(run.workload.period().unwrap_or_default());
    is_naive
        && !all_renew_until_release(run)
        && run.workload.min_hold() + run.latency * 2 > successor
}
