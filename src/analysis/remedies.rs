//! Remedies for the harms of a run. Each is run before it is offered.

use super::limits::more_tries;
use super::run::{NEVER, Run, ServiceFaultKind};
use crate::link::{Params, Pool, Renewal, Shutdown, schema};
use crate::sim::{ClientId, Duration, Ending, Fault, Outcome, OutcomeClass, Policy, Start, Unlock};

/// Suggested lengths are multiples of this.
const ROUND: Duration = Duration::from_secs(5);

/// What a remedy achieves.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Benefit {
    /// The lock is not released before the commit.
    CommitFirst,
    /// No two clients have the lock at once.
    OneHolder,
    /// No two clients work at once.
    OneAtWork,
    /// No e-mail is sent twice.
    SendOnce,
    /// The work is not stuck.
    GetGoing,
    /// Fewer jobs are missed.
    MissFewerJobs,
    /// The leader stays through an outage.
    RideOutOutage,
    /// The leader stays through other trouble.
    KeepLeading,
    /// The next client gets the lock sooner.
    WaitLess,
    /// Tokens protect the data at every moment.
    CloseGap,
    /// The lost data stays: that of this client, or that of several.
    SaveData(Option<ClientId>),
    /// A client is refused instead of losing its data.
    NoSilentLoss,
}

/// What a remedy changes. The new values are those of its run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Means {
    /// The storage gets another check.
    Check(Policy),
    /// Reads show the fencing token too.
    FenceReads {
        /// Whether the storage checked the tokens of writes before.
        was_fenced: bool,
    },
    /// The lock gets a connection of its own.
    OwnConnection,
    /// The lock goes by the database's clock.
    DatabaseClock,
    /// TCP keepalive gives up sooner.
    Keepalive,
    /// The lease gets this length.
    Lease(Duration),
    /// The lock gets a minimum hold.
    Hold {
        /// Whether the lease has to grow with it.
        with_lease: bool,
    },
    /// The minimum hold goes.
    NoHold,
    /// The release waits for the commit.
    ReleaseAfterCommit,
    /// A client that is shut down releases its lock.
    ReleaseAtShutdown,
    /// Holders renew the lease.
    Renewal,
    /// A holder stops by its own clock, and does not wait for its library.
    StopInTime,
    /// Nobody renews the lease.
    NoRenewal,
    /// Clients begin again after a failure.
    Retry,
    /// A waiter has this many tries.
    Tries(u32),
    /// The lock is granted only once in each period.
    OncePerPeriod,
    /// The job is due less often.
    Period,
    /// A health check kills a client so long after it began to hang.
    HealthCheck(ClientId, Duration),
    /// A leader tries to renew for longer.
    Deadline {
        /// The new deadline.
        deadline: Duration,
        /// The new lease, if it has to grow too.
        lease: Option<Duration>,
    },
}

/// A change that helps, and the run with it.
pub struct Remedy {
    pub benefit: Benefit,
    pub means: Means,
    pub params: Params,
}

/// A change, and the run with it.
type Candidate = (Means, Params);

/// The first change to the clients or the service that ends all harm, or else the first that makes it
/// smaller.
pub fn of_client(run: &Run) -> Option<Remedy> {
    let (params, before) = (run.params, &run.trace.outcome);
    let has_outage = run.service_faults.iter().any(|fault| fault.kind == ServiceFaultKind::Outage);
    let is_only_wait = before.class() == OutcomeClass::Safe
        || before.class() == OutcomeClass::Interrupted && before.missed == 0;
    let is_left_behind =
        !run.setup().releases_at_shutdown && run.tries().any(|it| it.stopped.is_some());
    let (benefit, candidates) = match before.class() {
        _ if is_only_wait && run.has_keepalive_timeout() => (Benefit::WaitLess, Vec::new()),
        OutcomeClass::Safe if is_left_behind => (
            Benefit::WaitLess,
            vec![(Means::ReleaseAtShutdown, Params { shutdown: Shutdown::Release, ..params })],
        ),
        OutcomeClass::Corrupted | OutcomeClass::AtRisk => (
            if params.unlock == Unlock::Early { Benefit::CommitFirst } else { Benefit::OneHolder },
            vec![commit_first(params)],
        ),
        OutcomeClass::Duplicated => (Benefit::SendOnce, against_duplicates(run)),
        OutcomeClass::Concurrent => (Benefit::OneAtWork, against_overlap(run)),
        OutcomeClass::Stuck => (Benefit::GetGoing, against_standstill(run)),
        OutcomeClass::Interrupted if before.missed > 0 => {
            (Benefit::MissFewerJobs, against_standstill(run))
        }
        OutcomeClass::Interrupted => (
            if has_outage { Benefit::RideOutOutage } else { Benefit::KeepLeading },
            against_stepdowns(run),
        ),

        OutcomeClass::Incomplete | OutcomeClass::Protected | OutcomeClass::Safe => return None,
    };
    let tried = of_service(params)
        .into_iter()
        .chain(candidates)
        .filter(|(_, it)| *it != params && it.checked().is_some())
        .filter(|(_, it)| it.broken_rule().is_none() || params.broken_rule().is_some())
        .map(|(means, it)| (means, it.settled(), Outcome::of(it.setup())));
    // With a longer period fewer jobs are missed, though the gap between two of them can grow.
    let gap = |params: &Params, outcome: &Outcome| params.every * u64::from(outcome.missed);
    let helpful = tried.filter(|(_, it, after)| {
        is_better(benefit, after, before)
            && (before.is_stuck()
                || benefit == Benefit::OneAtWork
                || gap(it, after) <= gap(&params, before))
    });
    let (means, params, _) = helpful.min_by_key(|(.., after)| after.class().is_harmful())?;
    Some(Remedy { benefit, means, params })
}

/// The first check that saves all the lost data. If none does, the first with which a client is
/// refused instead of losing its data.
pub fn of_storage(run: &Run) -> Option<Remedy> {
    let (params, losers) = (run.params, run.losers());
    let was_fenced = params.storage == Policy::Fencing;
    let check = |storage| (Means::Check(storage), Params { storage, fence_reads: false, ..params });
    let fenced_reads = Params { storage: Policy::Fencing, fence_reads: true, ..params };
    let candidates = if params.allows(Policy::Transaction) {
        vec![(Means::Check(Policy::Transaction), Params { storage: Policy::Transaction, ..params })]
    } else if params.profile().has_tokens {
        vec![
            check(Policy::Fencing),
            (Means::FenceReads { was_fenced }, fenced_reads),
            check(Policy::Conditional),
        ]
    } else {
        vec![check(Policy::Conditional)]
    };
    let others = candidates.into_iter().filter(|(_, it)| *it != params);
    let tried = others.filter_map(|(means, it)| Some((means, Run::of(it.checked()?))));
    let safe: Vec<(Means, Run)> = tried.filter(|(_, run)| run.losers().is_empty()).collect();
    let keeps = |run: &Run| {
        run.saved.last().is_some_and(|last| losers.iter().all(|it| last.parts.contains(it)))
    };
    // If tokens are on, and data is lost all the same, this is about the gap, not about one client.
    let closing = safe.iter().find(|(_, run)| was_fenced && run.params.fence_reads);
    let only_loser = losers.first().copied().filter(|_| losers.len() == 1);
    let (benefit, (means, run)) = (closing.map(|it| (Benefit::CloseGap, it)))
        .or_else(|| {
            safe.iter().find(|(_, run)| keeps(run)).map(|it| (Benefit::SaveData(only_loser), it))
        })
        .or_else(|| safe.first().map(|it| (Benefit::NoSilentLoss, it)))?;
    Some(Remedy { benefit, means: *means, params: run.params })
}

/// No lock brings back the job of a client that has died, so one missed job may be left.
fn is_better(benefit: Benefit, after: &Outcome, before: &Outcome) -> bool {
    let is_quicker =
        benefit == Benefit::WaitLess && after.class() >= before.class() && after.idle < before.idle;
    after.ending == Ending::Complete
        && after.class() >= OutcomeClass::Interrupted
        && !after.is_unsafe()
        && (after.class() > before.class() || after.missed < before.missed || is_quicker)
}

/// Settings of the service that end a whole class of harms.
fn of_service(params: Params) -> Vec<Candidate> {
    let keepalive = Duration::from_secs(30);
    [
        (
            params.profile().is_pooled(),
            Means::OwnConnection,
            Params { pool: Pool::Session, ..params },
        ),
        (
            params.profile().goes_by_client_clocks(),
            Means::DatabaseClock,
            Params { dbtime: true, ..params },
        ),
        (
            !params.profile().has_lease() && keepalive < params.keepalive,
            Means::Keepalive,
            Params { keepalive, ..params },
        ),
    ]
    .into_iter()
    .filter_map(|(applies, means, remedy)| applies.then_some((means, remedy)))
    .collect()
}

fn longest_work(run: &Run) -> Duration {
    run.params.work.max(run.setup().clients[ClientId::A].work)
}

fn leased(params: Params, lease: Duration) -> Candidate {
    // Some services have a minimum.
    let granted = Params { lease, ..params }.profile().granted_lease;
    let lease = lease.max(granted.finite().unwrap_or_default());
    (Means::Lease(lease), Params { lease, ..params })
}

fn against_duplicates(run: &Run) -> Vec<Candidate> {
    let (setup, params) = (run.setup(), run.params);
    let hold = (setup.last_start().since(setup.first_start()) + ROUND).round_up(ROUND);
    let with_lease = setup.granted_lease() < hold && !params.has_renewals();
    let lease = if with_lease { hold } else { params.lease };
    let held = (Means::Hold { with_lease }, Params { hold, lease, ..params });
    let others = [
        leased(params, (longest_work(run) * 2).round_up(ROUND).max(params.lease)),
        (Means::Check(Policy::Idempotent), Params { storage: Policy::Idempotent, ..params }),
    ];
    // A hold of a whole period would stand in the way of the next job.
    let held = (hold < params.every).then_some(held);
    let has_once = params.library_field(&schema::ONCE).is_some();
    let once = has_once.then_some((Means::OncePerPeriod, Params { once: true, ..params }));
    once.into_iter().chain(held).chain(others).collect()
}

fn against_overlap(run: &Run) -> Vec<Candidate> {
    let (params, work) = (run.params, longest_work(run));
    let outlasts_lease = run.workload().is_scheduled() && work >= run.setup().granted_lease();
    let longer = outlasts_lease.then(|| leased(params, (work * 2).round_up(ROUND)));
    let others = [
        (Means::Renewal, Params { renew: Renewal::On, ..params }),
        (Means::StopInTime, Params { abort_on_lease_loss: true, ..params }),
    ];
    longer.into_iter().chain(others).collect()
}

fn commit_first(params: Params) -> Candidate {
    (Means::ReleaseAfterCommit, Params { unlock: Unlock::Confirmed, ..params })
}

/// A lease that reaches into the next period costs that job too, so its margin gives way.
fn within_period(run: &Run, lease: Duration) -> Duration {
    let (work, every) = (longest_work(run), run.params.every);
    match !run.jobs.is_empty() && work < every && every <= lease {
        true => ((work + every) / 2).round_up(Duration::from_secs(1)),
        false => lease,
    }
}

fn against_standstill(run: &Run) -> Vec<Candidate> {
    let params = run.params;
    let lease = (longest_work(run) * 3 / 2 + (params.latency + params.jitter) * 8).round_up(ROUND);
    let every = (lease + params.hold).max(params.every);
    let patient = |tries| (Means::Tries(tries), Params { tries: Some(tries), ..params });
    let mut candidates = Vec::from_iter(more_tries(&params).map(patient));
    candidates.extend([
        commit_first(params),
        leased(params, within_period(run, lease)),
        (Means::NoRenewal, Params { renew: Renewal::Off, ..params }),
        (Means::Retry, Params { retry_job: true, ..params }),
        (Means::NoHold, Params { hold: Duration::ZERO, ..params }),
    ]);
    // A longer period would also hide a lock that is stuck.
    if longest_work(run) >= params.every {
        candidates.push((Means::Period, Params { every, ..params }));
    }
    candidates.extend(run.tries().find_map(|client| {
        let hang = client.hangs.last().filter(|hang| hang.to == NEVER)?;
        let kill = Fault::crash(client.id).starting(Start::At(hang.from + lease));
        let custom = run.params.as_custom();
        Some((
            Means::HealthCheck(client.id, lease),
            Params { faults: custom.faults.with(kill)?, ..custom },
        ))
    }));
    candidates
}

fn against_stepdowns(run: &Run) -> Vec<Candidate> {
    let params = run.params;
    let trouble = run
        .setup()
        .faults
        .iter()
        .fold((params.latency + params.jitter) * 4, |sum, fault| sum + fault.length());
    // A request of client-go that hangs takes half the deadline.
    [trouble, trouble * 2].into_iter().filter_map(|it| with_patience_for(run, it)).collect()
}

fn with_patience_for(run: &Run, trouble: Duration) -> Option<Candidate> {
    let params = run.params;
    // client-go tries only once per interval, and its default interval grows with the lease.
    let retry = match params.profile().is_timed_by_waiters() {
        true => params.interval.unwrap_or((trouble / 3).max(params.interval_for(params.lease))),
        false => Duration::ZERO,
    };
    let deadline = (trouble + retry.max(Duration::from_secs(1))).round_up(ROUND);
    let patient = Params { deadline: Some(deadline), ..params };
    // A leader has to give up before its lease ends, or two can lead at once.
    let lease = deadline + params.interval.unwrap_or(deadline / 2);
    let longer = match !params.profile().has_lease()
        || lease <= run.setup().granted_lease()
            && deadline + params.interval_for(params.lease) <= params.lease
    {
        true => (Means::Deadline { deadline, lease: None }, patient),
        false => {
            let lease = lease.round_up(ROUND);
            (Means::Deadline { deadline, lease: Some(lease) }, Params { lease, ..patient })
        }
    };
    (longer.1.profile().granted_lease >= lease).then_some(longer)
}
