//! The button below a run: which remedy it offers. Each is run before it is offered.
//!
//! All settings of the lock come from the [adviser](crate::adviser). The others here are changes to a program,
//! for harms that no need of the check is about.

use locksim_analysis::run::{NEVER, Run, ServiceFaultKind};
use locksim_model::{
    ClientId, Duration, Fault, Outcome, OutcomeClass, ReleaseTiming, RunEndReason, Setup, Start,
    StorageCheck, StorageCheckKind,
};
use locksim_params::{KEYS, Key, Params, RenewalChoice, Resolved, ShutdownMode};

use crate::adviser::{changed_settings, round_up_with_margin, with_proposed_settings};

/// What a remedy achieves.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Benefit {
    /// The lock is not released before the commit.
    CommitFirst,
    /// No two clients have the lock at once.
    SingleHolder,
    /// No two clients work at once.
    NoOverlappingWork,
    /// No e-mail is sent twice.
    NoDuplicates,
    /// The work is not stuck.
    RestoreProgress,
    /// Fewer jobs are missed.
    FewerMissedJobs,
    /// The leader stays through an outage.
    TolerateOutage,
    /// The leader stays through other trouble.
    KeepLeadership,
    /// The next client gets the lock sooner.
    FasterFailover,
    /// Tokens protect the data at every moment.
    CloseFencingGap,
    /// The lost data stays: that of this client, or that of several.
    PreventLostUpdate(Option<ClientId>),
    /// A client is refused instead of losing its data.
    NoSilentLoss,
}

/// What a remedy changes. The new values are those of its run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RemedyKind {
    /// The storage gets another check.
    StorageCheck(StorageCheckKind),
    /// Reads show the fencing token too.
    FenceReads {
        /// Whether the storage checked the tokens of writes before.
        was_fenced: bool,
    },
    /// The lock gets the settings that the check proposes.
    Settings(ChangedKeys),
    /// The release waits for the commit.
    ReleaseAfterCommit,
    /// A client that is shut down releases its lock.
    ReleaseAtShutdown,
    /// Holders renew the lease.
    Renewal,
    /// A holder stops by its own clock, and does not wait for its library.
    AbortOnLeaseLoss,
    /// Nobody renews the lease.
    NoRenewal,
    /// Clients begin again after a failure.
    Retry,
    /// The job is due less often.
    LongerPeriod,
    /// A health check kills a client so long after it began to hang.
    HealthCheck(ClientId, Duration),
}

/// The keys that a remedy changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ChangedKeys(u64);

const _: () = assert!(KEYS.len() <= u64::BITS as usize);

impl ChangedKeys {
    fn between(from: &Params, to: &Params) -> ChangedKeys {
        let changes = changed_settings(from, to);
        let is_changed = |key: &Key| changes.iter().any(|it| it.key == key);
        ChangedKeys(KEYS.iter().rev().fold(0, |bits, key| bits << 1 | u64::from(is_changed(key))))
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
    pub kind: RemedyKind,
    pub run: Resolved,
}

/// A change, and the run with it.
type Candidate = (RemedyKind, Params);

/// The first change to the clients or the service that ends all harm, or else the first that makes it
/// smaller.
pub fn find_client_remedy(run: &Run) -> Option<Remedy> {
    let (params, before) = (*run.params(), &run.trace.outcome);
    let has_outage = run.service_faults.iter().any(|fault| fault.kind == ServiceFaultKind::Outage);
    let is_only_wait = before.class() == OutcomeClass::Safe
        || before.class() == OutcomeClass::Interrupted && before.missed == 0;
    let is_left_behind =
        !run.setup().releases_at_shutdown && run.attempts().any(|it| it.shut_down_at.is_some());
    let (benefit, candidates) = match before.class() {
        _ if is_only_wait && run.has_keepalive_timeout() => (Benefit::FasterFailover, Vec::new()),
        OutcomeClass::Safe if is_left_behind => (
            Benefit::FasterFailover,
            vec![(
                RemedyKind::ReleaseAtShutdown,
                Params { shutdown: ShutdownMode::Release, ..params },
            )],
        ),
        // No lease replaces a check at the storage. So that comes first, unless the lock is misused.
        OutcomeClass::Corrupted | OutcomeClass::AtRisk if !is_misused(run.setup()) => return None,
        OutcomeClass::Corrupted | OutcomeClass::AtRisk
            if params.unlock == ReleaseTiming::AfterWriteSent =>
        {
            (Benefit::CommitFirst, vec![commit_first_candidate(params)])
        }
        OutcomeClass::Corrupted | OutcomeClass::AtRisk => (Benefit::SingleHolder, Vec::new()),
        OutcomeClass::Duplicated => (
            Benefit::NoDuplicates,
            vec![(
                RemedyKind::StorageCheck(StorageCheckKind::IdempotencyKey),
                Params { storage: StorageCheckKind::IdempotencyKey, ..params },
            )],
        ),
        OutcomeClass::Concurrent => (Benefit::NoOverlappingWork, overlap_candidates(params)),
        OutcomeClass::Stuck => (Benefit::RestoreProgress, liveness_candidates(run)),
        OutcomeClass::Interrupted if before.missed > 0 => {
            (Benefit::FewerMissedJobs, liveness_candidates(run))
        }
        OutcomeClass::Interrupted if has_outage => (Benefit::TolerateOutage, Vec::new()),
        OutcomeClass::Interrupted => (Benefit::KeepLeadership, Vec::new()),
        OutcomeClass::Incomplete | OutcomeClass::Protected | OutcomeClass::Safe => return None,
    };
    let advised = (benefit != Benefit::CommitFirst).then(|| with_proposed_settings(&run.resolved));
    let advised = advised
        .flatten()
        .map(|it| (RemedyKind::Settings(ChangedKeys::between(&params, it.params())), *it.params()));
    let tried = advised
        .into_iter()
        .chain(candidates)
        .filter(|(_, it)| *it != params)
        .filter_map(|(means, it)| Some((means, it.try_resolve()?)))
        .filter(|(_, it)| {
            it.params().rule_violation().is_none() || params.rule_violation().is_some()
        })
        .map(|(means, it)| (means, it, Outcome::of(*it.setup())));
    // With a longer period fewer jobs are missed, though the gap between two of them can grow.
    let gap = |setup: &Setup, outcome: &Outcome| {
        setup.workload.period().unwrap_or_default() * u64::from(outcome.missed)
    };
    let helpful = tried.filter(|(_, it, after)| {
        is_better(benefit, after, before)
            && (before.is_stuck()
                || benefit == Benefit::NoOverlappingWork
                || gap(it.setup(), after) <= gap(run.setup(), before))
    });
    let (kind, run, _) = helpful.min_by_key(|(.., after)| after.class().is_violation())?;
    Some(Remedy { benefit, kind, run })
}

/// The first check that saves all the lost data. If none does, the first with which a client is
/// refused instead of losing its data.
pub fn find_storage_remedy(run: &Run) -> Option<Remedy> {
    let (params, losers) = (*run.params(), run.overwritten_clients());
    let was_fenced = params.storage == StorageCheckKind::Fencing;
    let check = |storage| {
        (RemedyKind::StorageCheck(storage), Params { storage, fence_reads: false, ..params })
    };
    let fenced_reads = Params { storage: StorageCheckKind::Fencing, fence_reads: true, ..params };
    let candidates = if params.supports_policy(StorageCheckKind::Transaction) {
        vec![(
            RemedyKind::StorageCheck(StorageCheckKind::Transaction),
            Params { storage: StorageCheckKind::Transaction, ..params },
        )]
    } else if run.setup().profile().has_tokens {
        vec![
            check(StorageCheckKind::Fencing),
            (RemedyKind::FenceReads { was_fenced }, fenced_reads),
            check(StorageCheckKind::Conditional),
        ]
    } else {
        vec![check(StorageCheckKind::Conditional)]
    };
    let others = candidates.into_iter().filter(|(_, it)| *it != params);
    let tried = others.filter_map(|(means, it)| Some((means, Run::of(&it.try_resolve()?))));
    let safe: Vec<(RemedyKind, Run)> =
        tried.filter(|(_, run)| run.overwritten_clients().is_empty()).collect();
    let keeps = |run: &Run| {
        run.accepted_writes
            .last()
            .is_some_and(|last| losers.iter().all(|it| last.authors.contains(it)))
    };
    // If tokens are on, and data is lost all the same, this is about the gap, not about one client.
    let closing = safe.iter().find(|(_, run)| {
        was_fenced && matches!(run.setup().check, StorageCheck::Fencing { on_reads: true, .. })
    });
    let only_loser = losers.first().copied().filter(|_| losers.len() == 1);
    let (benefit, (means, run)) = (closing.map(|it| (Benefit::CloseFencingGap, it)))
        .or_else(|| {
            safe.iter()
                .find(|(_, run)| keeps(run))
                .map(|it| (Benefit::PreventLostUpdate(only_loser), it))
        })
        .or_else(|| safe.first().map(|it| (Benefit::NoSilentLoss, it)))?;
    Some(Remedy { benefit, kind: *means, run: run.resolved })
}

/// No lock brings back the job of a client that has died, so one missed job may be left.
fn is_better(benefit: Benefit, after: &Outcome, before: &Outcome) -> bool {
    let is_quicker = benefit == Benefit::FasterFailover
        && after.class() >= before.class()
        && after.downtime < before.downtime;
    after.ending == RunEndReason::Complete
        && after.class() >= OutcomeClass::Interrupted
        && !after.is_unsafe()
        && (after.class() > before.class() || after.missed < before.missed || is_quicker)
}

/// Whether the lock fails by the way it is used, and not by its lease.
fn is_misused(setup: &Setup) -> bool {
    let profile = setup.profile();
    setup.workload.releases_early() || profile.is_pooled() || profile.uses_client_clocks()
}

fn overlap_candidates(params: Params) -> Vec<Candidate> {
    vec![
        (RemedyKind::Renewal, Params { renew: RenewalChoice::On, ..params }),
        (RemedyKind::AbortOnLeaseLoss, Params { abort_on_lease_loss: true, ..params }),
    ]
}

fn commit_first_candidate(params: Params) -> Candidate {
    (
        RemedyKind::ReleaseAfterCommit,
        Params { unlock: ReleaseTiming::AfterWriteConfirmed, ..params },
    )
}

fn liveness_candidates(run: &Run) -> Vec<Candidate> {
    let (params, work) = (*run.params(), run.setup().max_work_duration());
    let ample = round_up_with_margin(work + run.setup().max_latency() * 8);
    let mut candidates = vec![
        commit_first_candidate(params),
        (RemedyKind::NoRenewal, Params { renew: RenewalChoice::Off, ..params }),
        (RemedyKind::Retry, Params { retry_work: true, ..params }),
    ];
    // A longer period would also hide a lock that is stuck.
    if work >= params.every {
        candidates
            .push((RemedyKind::LongerPeriod, Params { every: ample + params.hold, ..params }));
    }
    candidates.extend(run.attempts().find_map(|client| {
        let hang = client.hangs.last().filter(|hang| hang.to == NEVER)?;
        let kill = Fault::crash(client.id).with_start(Start::At(hang.from + ample));
        let custom = *run.resolved.to_custom().params();
        Some((
            RemedyKind::HealthCheck(client.id, ample),
            Params { faults: custom.faults.with(kill)?, ..custom },
        ))
    }));
    candidates
}
