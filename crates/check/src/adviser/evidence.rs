//! The runs that an answer shows: one fault with the present and the proposed settings, and what is left.

use locksim_model::limits::{DataLoss, Disruption, ToleranceSearch, leader_overlap, with_skew};
use locksim_model::{
    ClientId, ClientSetup, Duration, OutageMode, Outcome, Property, Setup, StorageCheck,
    StorageCheckKind,
};
use locksim_params::{Params, Resolved, Scenario};
use locksim_view::Resource;

use super::requirement::{Finding, RequiredValues, Requirement, loses_lock_when_refused};
use crate::query::{CheckQuery, with_scenario_of};

/// How many random waits of the next leader are tried, for a run that shows two leaders.
const OVERLAP_SEED_COUNT: u32 = 24;

/// A run that supports a statement of the answer.
#[derive(Clone, Copy, PartialEq, Debug)]
#[expect(clippy::large_enum_variant, reason = "an answer has only a few, and most have a URL")]
pub enum Evidence {
    /// A run that a URL can express.
    WithUrl(Resolved),
    /// A run with a value outside the range of its URL key.
    WithoutUrl(Setup),
}

impl Evidence {
    pub(super) fn of(base: &Resolved, witness: Setup) -> Evidence {
        base.reproduce(&witness).map_or(Evidence::WithoutUrl(witness), Evidence::WithUrl)
    }

    /// Returns the run.
    pub fn setup(&self) -> &Setup {
        match self {
            Evidence::WithUrl(run) => run.setup(),
            Evidence::WithoutUrl(setup) => setup,
        }
    }

    /// Returns the run's URL parameters, if it has any.
    pub fn resolved(&self) -> Option<&Resolved> {
        match self {
            Evidence::WithUrl(run) => Some(run),
            Evidence::WithoutUrl(_) => None,
        }
    }
}

/// The run in which a need is put to the test, at the worst moment for these settings.
pub fn worst_case_run(need: Requirement, lock: &Resolved, demand: RequiredValues) -> Evidence {
    let base = demand.base_run(lock);
    let (run, workload) = (*base.setup(), base.setup().workload);
    let work = run.max_work_duration();
    let witness = || demand.measure(need, lock).limit.witness;
    let disrupted = |disruption, duration| {
        let worst = ToleranceSearch::new(&run, disruption).worst_injection().to_setup(duration);
        // The limits let a leader write rarely, since that saves steps.
        match workload.kind().is_leader() {
            true => worst.map_clients(|id, it| ClientSetup { start: it.start, ..run.clients[id] }),
            false => worst,
        }
    };
    let crash = || base.edit(|params| params.scenario = Scenario::Crash);
    let setup = match need {
        Requirement::Work if run.profile().is_pooled() => witness().with_work(work),
        // A timer that fires during the work finds the lock free, if the lease has expired by then.
        Requirement::Work if let Some(period) = workload.period() => {
            let skew = (run.profile().finite_lease() + work) / 2;
            let usual = run.clients[ClientId::B].start.since(run.clients[ClientId::A].start);
            with_skew(&run, if skew < period { skew } else { usual }).with_work(work)
        }
        Requirement::Attempts if Outcome::of(run).dropped.is_empty() => {
            return Evidence::WithUrl(crash());
        }
        Requirement::LibraryRules | Requirement::Work | Requirement::Attempts => run,
        Requirement::Period => witness().with_work(work.min(workload.min_hold() / 4)),
        Requirement::Skew => with_skew(&run, demand.skew).with_work(work.min(demand.skew / 2)),
        Requirement::Pause => {
            let late = demand.with_paused_timer(&run, demand.pause);
            let is_too_late = workload.kind().is_scheduled() && Outcome::of(late).duplicates > 0;
            if is_too_late { late } else { disrupted(Disruption::Pause, demand.pause) }
        }
        Requirement::Outage => {
            let form = witness().faults.first().and_then(|it| OutageMode::from_kind(it.kind));
            disrupted(Disruption::Outage(form.unwrap_or(OutageMode::Hang)), demand.outage)
        }
        Requirement::FailoverTime if run.profile().has_lease() => {
            return Evidence::WithUrl(crash().edit(|params| params.tries = None));
        }
        Requirement::FailoverTime => witness(),
        Requirement::Partition => with_max_leader_overlap(witness().with_work(work)),
    };
    Evidence::of(&base, setup)
}

/// The same cut, with the waits of the next leader that make the two overlap most.
fn with_max_leader_overlap(run: Setup) -> Setup {
    let seeds = 0..if run.is_random() { OVERLAP_SEED_COUNT } else { 1 };
    let runs = seeds.map(|seed| Setup { seed, ..run });
    runs.max_by_key(|it| Outcome::of(*it).work_overlap).unwrap_or(run)
}

/// The same events with other settings.
pub fn replay_with_settings(run: &Resolved, query: &CheckQuery) -> Resolved {
    let run = run.params();
    let lock = if run.workload == query.lock.workload { query.run() } else { query.update_run() };
    // A trial can have its own clients and network, and waiters that never give up.
    let Params { clients, latency, jitter, .. } = *run;
    let tries = run.tries.and(lock.params().tries);
    Params { clients, latency, jitter, tries, ..with_scenario_of(*lock.params(), run) }.resolve()
}

/// The run without a fault in which a check at the storage can show what it does. Only an update reads data.
fn protection_base_run(query: &CheckQuery) -> Resolved {
    let sends = query.protected_resource() == Resource::Effect
        && query.lock.workload.is_scheduled()
        && !query.lock.once;
    if sends
        || query.lock.storage == StorageCheckKind::IdempotencyKey
            && query.protected_resource() == Resource::Data
    {
        query.run()
    } else {
        query.update_run()
    }
}

/// Whether what the lock guards is safe, with a run in which one fault would harm it without a check.
pub fn measure_protection(query: &CheckQuery) -> Finding {
    let (run, is_met) = (protection_base_run(query), query.is_protected());
    let own = *run.setup();
    let exposed = if is_met { Setup { check: StorageCheck::Unchecked, ..own } } else { own };
    let loss = DataLoss::of(&exposed).witness();
    Finding::pass_fail(is_met, run, Setup { check: own.check, ..loss.unwrap_or(own) })
}

/// Something that can go wrong though all needs are met.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Risk {
    /// Work that hangs keeps the lock for ever.
    Hang,
    /// A holder that is cut off works on without its lock.
    WorkAfterLeaseLoss,
    /// A leader that is cut off stops so much too late.
    LateStepDown(Duration),
    /// A leader stops when its requests are refused.
    StepDownOnDisconnect,
    /// The service loses a lock when it restarts.
    LockLostOnRestart,
    /// A job is skipped while the one before still runs.
    SkippedJobs,
}

/// The risks of a lock, each with a run that shows it.
pub fn residual_risks(lock: &Resolved, demand: RequiredValues) -> Vec<(Risk, Evidence)> {
    let base = demand.base_run(lock).edit(|params| params.storage = StorageCheckKind::Unchecked);
    let (run, profile, workload) = (base.setup(), base.setup().profile(), base.setup().workload);
    let with = |scenario, pause| Params { scenario, pause, ..*base.params() };
    let short = Duration::from_secs(1);
    let work = run.max_work_duration();
    let outage = |outage_mode| Params {
        outage_mode,
        work: work.max(short * 3),
        ..with(Scenario::Outage, short)
    };
    let kept_for_ever = [Property::Stuck, Property::MissedJob];
    let lost = [
        Property::LostUpdate,
        Property::Duplicate,
        Property::WorkOverlap,
        Property::LeaseOverlap,
        Property::LateWrite,
    ];
    let tried: [(Risk, bool, Params, &[Property]); 5] = [
        (
            Risk::Hang,
            run.has_renewals() || !profile.expires(),
            Params { tries: None, ..with(Scenario::Hang, short) },
            &kept_for_ever,
        ),
        (
            Risk::WorkAfterLeaseLoss,
            run.has_renewals() && !workload.kind().repeats(),
            with(Scenario::Partition, profile.finite_lease() * 2),
            &lost,
        ),
        (
            Risk::StepDownOnDisconnect,
            loses_lock_when_refused(&base),
            Params { pause: short * 5, ..outage(OutageMode::Refuse) },
            &[Property::Stepdown],
        ),
        (
            Risk::LockLostOnRestart,
            !profile.persists_locks(),
            with_timer_after_outage(outage(OutageMode::LoseState)),
            &lost,
        ),
        (
            Risk::SkippedJobs,
            workload.period().is_some_and(|period| work >= period),
            *base.params(),
            &[Property::MissedJob],
        ),
    ];
    let shown =
        tried.into_iter().filter(|(_, may, ..)| *may).filter_map(|(risk, _, run, harms)| {
            let run = run.resolve();
            let outcome = Outcome::of(*run.setup());
            harms
                .iter()
                .any(|it| it.occurred_in(&outcome))
                .then_some((risk, Evidence::WithUrl(run)))
        });
    let overlap = workload.kind().is_leader().then(|| leader_overlap(run)).and_then(|it| {
        let duration = it.duration.ok().filter(|it| !it.is_zero())?;
        Some((Risk::LateStepDown(duration), Evidence::of(&base, it.witness.with_work(work))))
    });
    shown.chain(overlap).collect()
}

/// The same run, in which B asks when the servers are back. A job tries only once.
fn with_timer_after_outage(run: Params) -> Params {
    if run.workload.is_scheduled() {
        Params { starts: run.starts.with(ClientId::B, run.pause * 2), ..run }
    } else {
        run
    }
}
