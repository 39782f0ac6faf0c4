//! The button below a run: which remedy it offers. Each is run before it is offered.
//!
//! All settings of the lock come from the [adviser](crate::adviser). The others here are changes to a program,
//! for harms that no need of the check is about.

use locksim_analysis::run::{NEVER, Run, ServiceFaultKind};
use locksim_model::{
    Check, ClientId, Duration, Ending, Fault, Outcome, OutcomeClass, Policy, Setup, Start, Unlock,
};
use locksim_params::{KEYS, Key, Params, Renewal, Resolved, Shutdown};

use crate::adviser::{ample, changes, settings_for};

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
    /// The lock gets the settings that the check proposes.
    Settings(Changed),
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
    /// The job is due less often.
    Period,
    /// A health check kills a client so long after it began to hang.
    HealthCheck(ClientId, Duration),
}

/// The keys that a remedy changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Changed(u64);

const _: () = assert!(KEYS.len() <= u64::BITS as usize);

impl Changed {
    fn between(from: &Params, to: &Params) -> Changed {
        let changes = changes(from, to);
        let is_changed = |key: &Key| changes.iter().any(|it| it.key == key);
        Changed(KEYS.iter().rev().fold(0, |bits, key| bits << 1 | u64::from(is_changed(key))))
    }

    /// The keys, in the order of a link.
    pub fn keys(self) -> impl Iterator<Item = &'static Key> {
        KEYS.iter()
            .enumerate()
            .filter(move |(place, _)| self.0 >> place & 1 == 1)
            .map(|(_, key)| *key)
    }
}

/// A change that helps, and the run with it.
pub struct Remedy {
    pub benefit: Benefit,
    pub means: Means,
    pub run: Resolved,
}

/// A change, and the run with it.
type Candidate = (Means, Params);

/// The first change to the clients or the service that ends all harm, or else the first that makes it
/// smaller.
pub fn of_client(run: &Run) -> Option<Remedy> {
    let (params, before) = (*run.params(), &run.trace.outcome);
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
        // No lease replaces a check at the storage. So that comes first, unless the lock is misused.
        OutcomeClass::Corrupted | OutcomeClass::AtRisk if !is_misused(run.setup()) => return None,
        OutcomeClass::Corrupted | OutcomeClass::AtRisk if params.unlock == Unlock::Early => {
            (Benefit::CommitFirst, vec![commit_first(params)])
        }
        OutcomeClass::Corrupted | OutcomeClass::AtRisk => (Benefit::OneHolder, Vec::new()),
        OutcomeClass::Duplicated => (
            Benefit::SendOnce,
            vec![(
                Means::Check(Policy::Idempotent),
                Params { storage: Policy::Idempotent, ..params },
            )],
        ),
        OutcomeClass::Concurrent => (Benefit::OneAtWork, against_overlap(params)),
        OutcomeClass::Stuck => (Benefit::GetGoing, against_standstill(run)),
        OutcomeClass::Interrupted if before.missed > 0 => {
            (Benefit::MissFewerJobs, against_standstill(run))
        }
        OutcomeClass::Interrupted if has_outage => (Benefit::RideOutOutage, Vec::new()),
        OutcomeClass::Interrupted => (Benefit::KeepLeading, Vec::new()),
        OutcomeClass::Incomplete | OutcomeClass::Protected | OutcomeClass::Safe => return None,
    };
    let advised = (benefit != Benefit::CommitFirst).then(|| settings_for(&run.resolved));
    let advised = advised
        .flatten()
        .map(|it| (Means::Settings(Changed::between(&params, it.params())), *it.params()));
    let tried = advised
        .into_iter()
        .chain(candidates)
        .filter(|(_, it)| *it != params)
        .filter_map(|(means, it)| Some((means, it.try_resolve()?)))
        .filter(|(_, it)| it.params().broken_rule().is_none() || params.broken_rule().is_some())
        .map(|(means, it)| (means, it, Outcome::of(*it.setup())));
    // With a longer period fewer jobs are missed, though the gap between two of them can grow.
    let gap = |setup: &Setup, outcome: &Outcome| {
        setup.workload.period().unwrap_or_default() * u64::from(outcome.missed)
    };
    let helpful = tried.filter(|(_, it, after)| {
        is_better(benefit, after, before)
            && (before.is_stuck()
                || benefit == Benefit::OneAtWork
                || gap(it.setup(), after) <= gap(run.setup(), before))
    });
    let (means, run, _) = helpful.min_by_key(|(.., after)| after.class().is_harmful())?;
    Some(Remedy { benefit, means, run })
}

/// The first check that saves all the lost data. If none does, the first with which a client is
/// refused instead of losing its data.
pub fn of_storage(run: &Run) -> Option<Remedy> {
    let (params, losers) = (*run.params(), run.losers());
    let was_fenced = params.storage == Policy::Fencing;
    let check = |storage| (Means::Check(storage), Params { storage, fence_reads: false, ..params });
    let fenced_reads = Params { storage: Policy::Fencing, fence_reads: true, ..params };
    let candidates = if params.allows(Policy::Transaction) {
        vec![(Means::Check(Policy::Transaction), Params { storage: Policy::Transaction, ..params })]
    } else if run.setup().profile().has_tokens {
        vec![
            check(Policy::Fencing),
            (Means::FenceReads { was_fenced }, fenced_reads),
            check(Policy::Conditional),
        ]
    } else {
        vec![check(Policy::Conditional)]
    };
    let others = candidates.into_iter().filter(|(_, it)| *it != params);
    let tried = others.filter_map(|(means, it)| Some((means, Run::of(&it.try_resolve()?))));
    let safe: Vec<(Means, Run)> = tried.filter(|(_, run)| run.losers().is_empty()).collect();
    let keeps = |run: &Run| {
        run.saved.last().is_some_and(|last| losers.iter().all(|it| last.parts.contains(it)))
    };
    // If tokens are on, and data is lost all the same, this is about the gap, not about one client.
    let closing = safe.iter().find(|(_, run)| {
        was_fenced && matches!(run.setup().check, Check::Fencing { on_reads: true, .. })
    });
    let only_loser = losers.first().copied().filter(|_| losers.len() == 1);
    let (benefit, (means, run)) = (closing.map(|it| (Benefit::CloseGap, it)))
        .or_else(|| {
            safe.iter().find(|(_, run)| keeps(run)).map(|it| (Benefit::SaveData(only_loser), it))
        })
        .or_else(|| safe.first().map(|it| (Benefit::NoSilentLoss, it)))?;
    Some(Remedy { benefit, means: *means, run: run.resolved })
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

/// Whether the lock fails by the way it is used, and not by its lease.
fn is_misused(setup: &Setup) -> bool {
    let profile = setup.profile();
    setup.workload.releases_early() || profile.is_pooled() || profile.goes_by_client_clocks()
}

fn against_overlap(params: Params) -> Vec<Candidate> {
    vec![
        (Means::Renewal, Params { renew: Renewal::On, ..params }),
        (Means::StopInTime, Params { abort_on_lease_loss: true, ..params }),
    ]
}

fn commit_first(params: Params) -> Candidate {
    (Means::ReleaseAfterCommit, Params { unlock: Unlock::Confirmed, ..params })
}

fn against_standstill(run: &Run) -> Vec<Candidate> {
    let (params, work) = (*run.params(), run.setup().longest_work());
    let ample = ample(work + run.setup().longest_trip() * 8);
    let mut candidates = vec![
        commit_first(params),
        (Means::NoRenewal, Params { renew: Renewal::Off, ..params }),
        (Means::Retry, Params { retry_job: true, ..params }),
    ];
    // A longer period would also hide a lock that is stuck.
    if work >= params.every {
        candidates.push((Means::Period, Params { every: ample + params.hold, ..params }));
    }
    candidates.extend(run.tries().find_map(|client| {
        let hang = client.hangs.last().filter(|hang| hang.to == NEVER)?;
        let kill = Fault::crash(client.id).starting(Start::At(hang.from + ample));
        let custom = *run.resolved.to_custom().params();
        Some((
            Means::HealthCheck(client.id, ample),
            Params { faults: custom.faults.with(kill)?, ..custom },
        ))
    }));
    candidates
}
