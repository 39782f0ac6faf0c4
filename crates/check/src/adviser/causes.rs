//! Finds the causes that a symptom can have with the user's lock, and rates them by its values.

use locksim_analysis::Run;
use locksim_model::service::FailoverMode;
use locksim_model::{ClientId, Duration, EventKind, OutageMode, Start, Time, WorkloadKind};
use locksim_params::library::{CaveatOwner, LibraryId, NO_EVICTION, SymptomId};
use locksim_params::{Params, PoolMode, RenewalChoice, Resolved, Scenario, schema};
use serde::{Deserialize, Serialize};

use super::evaluation::Evaluation;
use super::evidence::has_abort;
use super::risks::{SHARED_LOCK, holder_partition};
use super::rounding::SECOND;
use crate::finding_id::FindingId;
use crate::query::{CheckQuery, RequirementKey, default_lock};
use crate::symptoms::{SymptomCause, symptom_info};

/// The lease with which causes are tried. Whether one is possible depends on how the lock works,
/// while its durations decide only how likely it is.
const LEASE: Duration = Duration::from_secs(30);

/// The work of a holder that has to renew its lock several times.
const LONG_WORK: Duration = Duration::from_secs(120);

/// A cause of the user's symptom that a run has shown.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PossibleCause {
    /// The cause.
    pub cause: SymptomCause,
    /// How likely it is with the user's values.
    pub likelihood: Likelihood,
    /// The query string of the run, whose durations need not be the user's.
    pub run: String,
}

/// How likely a cause is, given the values that the user entered.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Likelihood {
    /// The user's values can lead to this cause.
    Likely,
    /// The user's values do not lead to this cause.
    Unlikely,
    /// The answer depends on a value that the user has not entered.
    MissingInput,
    /// The values in the form cannot confirm or rule out this cause.
    Unknown,
}

impl Likelihood {
    /// Returns a short label to show next to the cause.
    pub fn label(self) -> &'static str {
        match self {
            Likelihood::Likely => "Likely with your values",
            Likelihood::Unlikely => "Unlikely with your values",
            Likelihood::MissingInput => "Depends on a value that you have not entered",
            Likelihood::Unknown => "Cannot tell from your values",
        }
    }
}

/// Returns each cause for which a run shows the user's symptom, most common first.
pub fn possible_causes(evaluation: &Evaluation) -> Vec<PossibleCause> {
    let query = &evaluation.query;
    let Some(symptom) = query.symptom else { return Vec::new() };
    let usual = symptom_info(symptom).causes;
    let general = [SymptomCause::Pause, SymptomCause::Partition, SymptomCause::Restart]
        .iter()
        .filter(|cause| !usual.contains(cause));
    let possible = |&cause| {
        let run = find_run(symptom, cause, evaluation)?.print_minimal();
        Some(PossibleCause { cause, likelihood: likelihood(cause, evaluation), run })
    };
    usual.iter().chain(general).filter_map(possible).collect()
}

/// Returns the first run in which `cause` leads to `symptom`.
fn find_run(symptom: SymptomId, cause: SymptomCause, evaluation: &Evaluation) -> Option<Resolved> {
    let shows_symptom = |run: &Resolved| shows(symptom, &Run::of(run));
    let typical = typical_locks(&evaluation.query)
        .into_iter()
        .flat_map(|lock| runs_with(cause, lock))
        .map(|run| run.resolve())
        .find(shows_symptom);
    if typical.is_some() || cause != SymptomCause::Partition {
        return typical;
    }

    // Whether a partitioned holder stops in time also depends on the user's durations.
    [FindingId::SplitBrain, FindingId::LateStepDown, FindingId::WorkAfterLockLoss]
        .into_iter()
        .filter_map(|id| evaluation.finding(id)?.evidence?.resolved().copied())
        .find(shows_symptom)
}

/// Returns the user's kind of lock with typical durations and a patient waiter: for short work and,
/// if it can keep its lock that long, for long work.
fn typical_locks(query: &CheckQuery) -> Vec<Params> {
    let own = query.lock;
    let defaults = default_lock(own.library, own.service);
    let Params { interval, deadline, renew_threshold, hold, once, storage, every, .. } = defaults;
    let lease =
        if own.profile().expires() || query.lacks(&schema::LEASE) { LEASE } else { own.lease };
    let workload = if own.workload.is_leader() { own.workload } else { WorkloadKind::Update };
    let timed = Params { lease, interval, deadline, renew_threshold, keepalive: LEASE, ..own };
    let single = Params { workload, every, hold, once, storage, pool: PoolMode::Session, ..timed };
    let abort_on_lease_loss = own.abort_on_lease_loss && !query.assumed.contains(&schema::ABORT);
    let lock =
        Params { abort_on_lease_loss, tries: None, max_wait: None, work: SECOND * 5, ..single };

    let [short, long] = if query.symptom == Some(SymptomId::RenewalFailed) {
        [RenewalChoice::On; 2]
    } else if query.lacks(&schema::RENEW) {
        [RenewalChoice::Off, RenewalChoice::On]
    } else {
        [own.renewal(); 2]
    };
    let can_last =
        !workload.is_leader() && (long != RenewalChoice::Off || !lock.profile().expires());

    let mut locks = vec![Params { renew: short, ..lock }];
    if can_last {
        locks.push(Params { renew: long, work: LONG_WORK, ..lock });
    }
    locks
}

/// Returns the ways in which `cause` can affect `lock`.
fn runs_with(cause: SymptomCause, lock: Params) -> Vec<Params> {
    let scenario = |scenario, pause| Params { scenario, pause, ..lock };
    let outage =
        |outage_mode, duration| Params { outage_mode, ..scenario(Scenario::Outage, duration) };
    let long = LEASE * 3;

    match cause {
        SymptomCause::LongWork
            if lock.renewal() == RenewalChoice::Off && lock.profile().expires() =>
        {
            vec![Params { work: long, ..lock }]
        }
        SymptomCause::Pause => {
            vec![scenario(Scenario::Pause, long), scenario(Scenario::CheckPause, long)]
        }
        SymptomCause::Partition => {
            // A client without a timeout accepts a grant that has been held up for most of its lease.
            let in_flight = Start::At(Time::ZERO + lock.latency * 3 / 2);
            let late_grant = holder_partition(LEASE * 5 / 6).with_start(in_flight);
            [holder_partition(long), late_grant]
                .map(|fault| Params { faults: [fault].into(), ..scenario(Scenario::Custom, long) })
                .into()
        }
        SymptomCause::Outage => [OutageMode::Hang, OutageMode::Refuse, OutageMode::Drop]
            .map(|mode| outage(mode, long))
            .into(),
        SymptomCause::Restart => {
            let mut runs = Vec::new();
            if !lock.profile().persists_locks() {
                // A waiter may sleep until the lease would have expired, so B arrives afterward.
                let starts = lock.starts.with(ClientId::B, SECOND * 4);
                runs.push(Params { starts, ..outage(OutageMode::LoseState, SECOND) });
            }
            if lock.profile().failover == FailoverMode::Promotion {
                runs.push(scenario(Scenario::Failover, long));
            }
            runs
        }
        // A host that vanishes closes no connection, so the service sees only a partition.
        SymptomCause::Crash => {
            [vec![scenario(Scenario::Crash, long)], runs_with(SymptomCause::Partition, lock)]
                .concat()
        }
        SymptomCause::Hang => vec![scenario(Scenario::Hang, long)],
        SymptomCause::AdjustedSettings => {
            let invalid =
                Params { deadline: Some(LEASE), ..outage(OutageMode::Hang, LEASE * 2 / 3) };
            let adjusted = invalid.adjusted();
            if adjusted == invalid { Vec::new() } else { vec![adjusted] }
        }
        SymptomCause::TooFewAttempts => {
            vec![Params { tries: Some(2), max_wait: Some(SECOND), ..lock }]
        }
        SymptomCause::SchedulerSkew if !lock.workload.is_leader() => {
            let skewed = scenario(Scenario::SchedulerSkew, SECOND * 7);
            vec![Params { workload: WorkloadKind::Cron, ..skewed }]
        }
        // The model has neither threads nor memory, so these runs show only the effect.
        SymptomCause::BusyScheduler if lock.library == Some(LibraryId::ShedLock) => {
            runs_with(SymptomCause::SchedulerSkew, lock)
        }
        SymptomCause::Eviction if is_evictable(&lock) => vec![scenario(Scenario::Revoke, long)],
        SymptomCause::SharedConnection => vec![Params { pool: PoolMode::Transaction, ..lock }],
        SymptomCause::ClockJump => vec![scenario(Scenario::ClockJump, long)],
        SymptomCause::LongWork
        | SymptomCause::SchedulerSkew
        | SymptomCause::BusyScheduler
        | SymptomCause::Eviction => Vec::new(),
    }
}

/// Returns whether Redis can evict the key of `lock`, if it is configured to evict keys.
fn is_evictable(lock: &Params) -> bool {
    CaveatOwner::of(lock).conditions().contains(&NO_EVICTION) && lock.profile().expires()
}

/// What a run must have to show a symptom.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    SharedLock,
    LostLock,
    BlockedWaiter,
}

fn effect(symptom: SymptomId) -> Effect {
    use SymptomId::*;
    match symptom {
        JobRanTwice | TwoHolders | ForeignRelease | PgBouncer => Effect::SharedLock,
        LeaderElectionLost | PrimaryDemoted | LockNotOwned | RenewalFailed | SessionExpired => {
            Effect::LostLock
        }
        WaiterGivesUp | JobStopped | Stuck => Effect::BlockedWaiter,
    }
}

fn shows(symptom: SymptomId, run: &Run) -> bool {
    let trace = &run.trace;
    let is_shared = SHARED_LOCK.iter().any(|violation| violation.occurred_in(&trace.outcome))
        || run.longest_concurrent_work().is_some();
    match effect(symptom) {
        Effect::SharedLock => is_shared,
        Effect::LostLock => is_shared || trace.outcome.stepdowns > 0 || has_abort(trace),
        Effect::BlockedWaiter => {
            let setup = &trace.setup;
            // A healthy leader or long work that keeps its lock is no failure.
            let is_blocked_anyway = if setup.workload.kind().is_leader() {
                setup.faults.is_empty()
            } else {
                setup.max_work_duration() >= LONG_WORK
            };
            let early = trace.events.iter().take_while(|event| event.at < Time::ZERO + LEASE / 2);
            !is_blocked_anyway
                && early.filter(|event| matches!(event.kind, EventKind::Acquired { .. })).count()
                    < 2
        }
    }
}

fn likelihood(cause: SymptomCause, evaluation: &Evaluation) -> Likelihood {
    use FindingId::*;
    use RequirementKey::*;
    // The findings that confirm the cause, and the value without which it cannot be ruled out.
    let (findings, key): (&[FindingId], _) = match cause {
        SymptomCause::LongWork => (&[LeaseShorterThanWork], Some(Work)),
        SymptomCause::Pause => (&[PauseNotTolerated], Some(Pause)),
        SymptomCause::Outage => (&[OutageNotTolerated], Some(Outage)),
        SymptomCause::Crash => {
            (&[FailoverTooSlow, LockNeverExpires, SlowFailover], Some(FailoverTime))
        }
        SymptomCause::AdjustedSettings => (&[InvalidSettings], None),
        SymptomCause::TooFewAttempts => (&[WaiterGivesUp, AcquireTimeoutTooShort], Some(Work)),
        SymptomCause::SchedulerSkew => (&[SkewNotTolerated, JobCanRepeat], Some(Skew)),
        SymptomCause::BusyScheduler if evaluation.finding(JobCanRepeat).is_some() => {
            return Likelihood::Likely;
        }
        SymptomCause::SharedConnection => (&[SharedConnection], None),
        SymptomCause::Partition
        | SymptomCause::Restart
        | SymptomCause::Hang
        | SymptomCause::ClockJump
        | SymptomCause::BusyScheduler
        | SymptomCause::Eviction => {
            return Likelihood::Unknown;
        }
    };

    let query = &evaluation.query;
    let has = |id: &FindingId| evaluation.finding(*id).is_some();
    let is_skipped = evaluation.skipped.iter().any(|(requirement, _)| requirement.key() == key);
    let is_blocked = query.symptom.map(effect) == Some(Effect::BlockedWaiter);
    match key {
        // Whether the holder tolerates a fault says nothing about how long it blocks others.
        Some(Pause | Outage) if is_blocked => Likelihood::Unknown,
        // If the work alone outlasts the lease, the lock is lost with or without this fault.
        Some(Pause | Outage) if has(&LeaseShorterThanWork) && !is_skipped => Likelihood::Unknown,
        _ if findings.iter().any(has) => Likelihood::Likely,
        _ if is_skipped => Likelihood::MissingInput,
        Some(Skew) if !query.lock.workload.is_scheduled() => Likelihood::MissingInput,
        Some(key) if query.is_applicable(key) && query.required_value(key).is_none() => {
            Likelihood::MissingInput
        }
        Some(_) | None => Likelihood::Unlikely,
    }
}
