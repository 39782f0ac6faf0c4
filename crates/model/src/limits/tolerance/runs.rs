//! Builds the runs into which a pause or outage is injected. The holder is always client A.

use crate::fault::{Extent, Fault, FaultKind, Start, Target};
use crate::limits::margin::Margins;
use crate::limits::worst_case::{
    A, B, MICROSECOND, with_max_latency, with_shared_connection, with_single_job,
};
use crate::node::ClientId;
use crate::protocol::{Protocol, ReleaseMode};
use crate::random::Backoff;
use crate::setup::{AbortPolicy, ClientSetup, RenewalPolicy, Setup};
use crate::time::{Duration, Time};

/// Returns the runs in which A acquires the lock first, for each way in which a holder can behave.
fn first_holders(lock: &Setup, is_outage: bool) -> Vec<Setup> {
    let run = base_run(lock, is_outage);
    // Steps that coincide without latency can come in a worse order than with the shortest one.
    let instant = lock.max_latency().is_zero().then_some(Setup { latency: Duration::ZERO, ..run });
    let latencies = [Some(run), instant].into_iter().flatten();
    let behaviors = latencies.flat_map(|run| [Some(run), with_a_behaving_like_b(&run)]).flatten();
    let holds =
        |run| [with_min_hold_as_work(&run), Some(run), with_immediate_release(&run, is_outage)];
    behaviors.flat_map(holds).flatten().collect()
}

/// Returns the runs into which a disruption is injected. They vary the holder's behavior and its
/// position in the wait queue.
pub fn holder_runs(lock: &Setup, is_outage: bool) -> Vec<Setup> {
    let has_queue = matches!(lock.profile().protocol, Protocol::Sessions(_));
    let mut runs = Vec::new();
    for tenure in first_holders(lock, is_outage) {
        runs.extend(queue_positions(tenure, has_queue));
        let may_wait = has_queue && is_outage && !tenure.workload.kind().repeats();
        if may_wait || lock.client_rules.sessions().may_reuse_session {
            runs.extend(with_session_age_as_work(&tenure));
        }
    }
    runs.dedup();

    // The stated work comes first, so that an example has it if that is as bad.
    let longer: Vec<Setup> =
        runs.iter().filter_map(|run| with_work_margin(run, lock, is_outage)).collect();
    [runs, longer].concat()
}

/// Returns the runs in which the holder first waits for more than a renewal interval, or else for as
/// long as the other clients can make it. There are none unless it can wait in a queue.
pub fn waiting_runs(lock: &Setup, is_outage: bool) -> Vec<Setup> {
    let workload = lock.workload.kind();
    if !matches!(lock.profile().protocol, Protocol::Sessions(_)) || workload.is_scheduled() {
        return Vec::new();
    }

    let interval = lock.renewal_interval();
    let with_long_wait = |run: &Setup| {
        if workload.is_leader() {
            let at = Time::ZERO + interval * 2 + run.latency * 4;
            let shutdown = Fault::new(FaultKind::Shutdown, Target::Client(B), Extent::Forever);
            let releasing = Setup { releases_at_shutdown: true, ..*run };
            return behind(&releasing, B).with_faults([shutdown.with_start(Start::At(at))]);
        }
        let queued = behind(run, last_of_longest_queue(run));
        with_work_margin(&queued, lock, is_outage).unwrap_or(queued)
    };
    first_holders(lock, is_outage).iter().map(with_long_wait).collect()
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
    let is_random = if is_outage {
        lock.client_connection().recovers_at_random()
    } else {
        profile.is_timed_by_waiters()
    };
    if is_random || (profile.is_random && has_queue) {
        run.backoff = Backoff::Longest;
    }
    run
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

/// Returns the run without its minimum hold, if that can outlast the lease. A lock has to last through
/// a pause until its release would arrive, and deferring the release must not count as tolerating more.
fn with_immediate_release(run: &Setup, is_outage: bool) -> Option<Setup> {
    let can_outlast_lease = run.workload.min_hold() + run.latency * 2 >= run.granted_lease();
    if is_outage || !can_outlast_lease || run.workload.min_hold().is_zero() {
        return None;
    }
    Some(Setup { workload: run.workload.without_min_hold(), ..*run })
}

/// Returns a run with extra work that stands in for the age of the holder's session. A session that has
/// waited in the queue or has served an earlier lock can be about to renew when it acquires the lock.
/// A fault then begins when part of the lease has already elapsed.
fn with_session_age_as_work(run: &Setup) -> Option<Setup> {
    let work = run.clients[B].work;
    // Longer work outlasts the lease by itself, wherever the fault begins.
    let age_matters = all_renew_until_release(run)
        && !run.workload.kind().is_leader()
        && work < longest_deadline(run);
    if !age_matters {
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

/// Returns `run` with the [safety margin](Margins::work) of `lock` added to its work, or `None` if the
/// end of the work cannot save the holder from an outage, or if the lease would not last that long.
fn with_work_margin(run: &Setup, lock: &Setup, is_outage: bool) -> Option<Setup> {
    if !is_outage {
        return None;
    }
    with_longer_work(run, lock).filter(|longer| !longer.can_expire_without_fault())
}

/// Returns whether a renewing holder needs a [safety margin](Margins::work) on its work that cannot be
/// simulated, so that no run covers an outage that jitter lets it notice just before its work ends.
pub fn lacks_work_margin(lock: &Setup) -> bool {
    if Margins::of(lock).work.is_zero() {
        return false;
    }
    let runs = first_holders(lock, true);
    runs.iter().filter_map(|run| with_longer_work(run, lock)).any(|longer| {
        longer.clients[A].renewal != RenewalPolicy::Never && longer.can_expire_without_fault()
    })
}

/// Returns `run` with the safety margin of `lock` added to its work, if the end of the work matters.
fn with_longer_work(run: &Setup, lock: &Setup) -> Option<Setup> {
    let margin = Margins::of(lock).work;
    let end_matters =
        !run.workload.kind().is_leader() && run.clients[A].work < longest_deadline(run);
    if margin.is_zero() || !end_matters {
        return None;
    }

    let longer = run.map_clients(|_, client| ClientSetup { work: client.work + margin, ..client });
    if !longer.can_expire_without_fault() {
        return Some(longer);
    }
    // The margin must not be what makes the lease expire, so renewals go on after the write.
    Some(longer.map_clients(|_, client| match client.renewal {
        RenewalPolicy::UntilWrite => ClientSetup { renewal: RenewalPolicy::Always, ..client },
        RenewalPolicy::Never | RenewalPolicy::Always => client,
    }))
}

/// Returns the longest disruption worth trying: a holder that tolerates this duration tolerates any
/// duration. The extra minute allows for the service's periodic expiry scans.
pub fn saturation_duration(run: &Setup) -> Duration {
    longest_deadline(run) + Duration::from_secs(60)
}

/// Returns a bound on the time after a renewal at which the service or the library gives up the lock.
/// A library may do so well after the lease has expired.
fn longest_deadline(run: &Setup) -> Duration {
    let profile = run.profile();
    let silence = match profile.protocol {
        Protocol::Sessions(rules) => rules.session_loss_timeout.extra,
        Protocol::Keys(_) | Protocol::Record(_) | Protocol::Connection(_) => Duration::ZERO,
    };
    silence + profile.lease().unwrap_or_default() * 2 + run.deadline.unwrap_or_default()
}

/// Returns one run in which A acquires the lock first, and runs in which A waits behind one client
/// and in the longest queue.
fn queue_positions(run: Setup, has_queue: bool) -> Vec<Setup> {
    // A waiter always renews its session, so waiting changes only the handover if the holder renews
    // for a whole lease anyway. It also shifts a lease check relative to the renewals.
    let workload = run.workload.kind();
    let renews_anyway = all_renew_until_release(&run) && run.clients[B].work >= run.granted_lease();
    let matters =
        has_queue && !workload.repeats() && (!renews_anyway || run.clients[A].checks_lease);

    let mut positions = vec![run.with_clients_up_to(B)];
    if matters {
        for last in [B, last_of_longest_queue(&run)] {
            positions.push(behind(&run, last));
        }
        positions.dedup();
    }
    positions
}

/// Returns the last client that A has to wait behind, so that it can acquire the lock at any point of
/// its cycle of renewals, or at as many as possible.
fn last_of_longest_queue(run: &Setup) -> ClientId {
    let is_one_enough = run.clients[B].work > run.renewal_interval() * 2;
    if is_one_enough { B } else { run.clients.last_id() }
}

/// Returns the run in which A joins the queue just after the other clients up to `last`.
fn behind(run: &Setup, last: ClientId) -> Setup {
    run.with_clients_up_to(last)
        .map_clients(|_, client| ClientSetup { start: Time::ZERO, ..client })
        .with_start(A, Time::ZERO + MICROSECOND)
}

/// Returns `run` without the steps that cannot affect when A's lease expires: later jobs, and the
/// polling of a client B that starts after the holder.
pub fn simplified(run: &Setup) -> Setup {
    let run = with_single_job(*run);
    let is_queued = run.clients[B].start <= run.clients[A].start;
    if is_queued {
        return run;
    }
    run.with_faults(run.faults.with(Fault::crash(B)).unwrap_or(run.faults))
}

/// Returns whether A is a leader that renews its lock forever.
pub fn is_endless(run: &Setup) -> bool {
    run.workload.kind().is_leader() && run.clients[A].renewal == RenewalPolicy::Always
}

/// Returns `run` with a first write that no probe reaches, if A [is endless](is_endless). Writes do not
/// affect its lock, and without them its renewals form an exact cycle.
pub fn with_endless_work(run: &Setup) -> Setup {
    if !is_endless(run) {
        return *run;
    }
    let interval = run.renewal_interval().finite().unwrap_or_default();
    run.with_work((saturation_duration(run) + interval) * 4)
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
