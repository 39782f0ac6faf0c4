//! The runs that an answer shows: one fault with the present and the proposed settings, and what is left.

use locksim_model::limits::{DataLoss, Disruption, ToleranceSearch, leader_overlap, with_skew};
use locksim_model::{
    Check, ClientId, ClientSetup, Duration, OutageForm, Outcome, Policy, Property, Setup,
};
use locksim_params::{Params, Resolved, Scenario};
use locksim_view::Resource;

use super::demand::{Demand, Finding, Need, gives_up_when_refused};
use crate::query::{CheckQuery, with_events_of};

/// How many random waits of the next leader are tried, for a run that shows two leaders.
const SEEDS: u32 = 24;

/// A run that supports a statement of the answer.
#[derive(Clone, Copy, PartialEq, Debug)]
#[expect(clippy::large_enum_variant, reason = "an answer has only a few, and most have a URL")]
pub enum Evidence {
    /// A run that a URL can express.
    Linked(Resolved),
    /// A run with a value outside the range of its URL key.
    Unlinked(Setup),
}

impl Evidence {
    pub(super) fn of(base: &Resolved, witness: Setup) -> Evidence {
        base.reproduce(&witness).map_or(Evidence::Unlinked(witness), Evidence::Linked)
    }

    /// Returns the run.
    pub fn setup(&self) -> &Setup {
        match self {
            Evidence::Linked(run) => run.setup(),
            Evidence::Unlinked(setup) => setup,
        }
    }

    /// Returns the run's URL parameters, if it has any.
    pub fn linked(&self) -> Option<&Resolved> {
        match self {
            Evidence::Linked(run) => Some(run),
            Evidence::Unlinked(_) => None,
        }
    }
}

/// The run in which a need is put to the test, at the worst moment for these settings.
pub fn trial(need: Need, lock: &Resolved, demand: Demand) -> Evidence {
    let base = demand.run(lock);
    let (run, workload) = (*base.setup(), base.setup().workload);
    let work = run.longest_work();
    let witness = || demand.measure(need, lock).limit.witness;
    let disrupted = |disruption, duration| {
        let worst = ToleranceSearch::new(&run, disruption).worst_injection().lasting(duration);
        // The limits let a leader write rarely, since that saves steps.
        match workload.kind().is_leader() {
            true => worst.map_clients(|id, it| ClientSetup { start: it.start, ..run.clients[id] }),
            false => worst,
        }
    };
    let crash = || base.edit(|params| params.scenario = Scenario::Crash);
    let setup = match need {
        Need::Work if run.profile().is_pooled() => witness().with_work(work),
        // A timer that fires during the work finds the lock free, if the lease has expired by then.
        Need::Work if let Some(period) = workload.period() => {
            let skew = (run.profile().finite_lease() + work) / 2;
            let usual = run.clients[ClientId::B].start.since(run.clients[ClientId::A].start);
            with_skew(&run, if skew < period { skew } else { usual }).with_work(work)
        }
        Need::Tries if Outcome::of(run).dropped.is_empty() => return Evidence::Linked(crash()),
        Need::Rules | Need::Work | Need::Tries => run,
        Need::Period => witness().with_work(work.min(workload.hold() / 4)),
        Need::Skew => with_skew(&run, demand.skew).with_work(work.min(demand.skew / 2)),
        Need::Freeze => {
            let late = demand.with_frozen_timer(&run, demand.freeze);
            let is_too_late = workload.kind().is_scheduled() && Outcome::of(late).duplicates > 0;
            if is_too_late { late } else { disrupted(Disruption::Pause, demand.freeze) }
        }
        Need::Outage => {
            let form = witness().faults.first().and_then(|it| OutageForm::of(it.kind));
            disrupted(Disruption::Outage(form.unwrap_or(OutageForm::Hang)), demand.outage)
        }
        Need::Wait if run.profile().has_lease() => {
            return Evidence::Linked(crash().edit(|params| params.tries = None));
        }
        Need::Wait => witness(),
        Need::Cut => with_two_leaders(witness().with_work(work)),
    };
    Evidence::of(&base, setup)
}

/// The same cut, with the waits of the next leader that make the two overlap most.
fn with_two_leaders(run: Setup) -> Setup {
    let seeds = 0..if run.is_random() { SEEDS } else { 1 };
    let runs = seeds.map(|seed| Setup { seed, ..run });
    runs.max_by_key(|it| Outcome::of(*it).work_overlap).unwrap_or(run)
}

/// The same events with other settings.
pub fn replayed(run: &Resolved, query: &CheckQuery) -> Resolved {
    let run = run.params();
    let lock = if run.workload == query.lock.workload { query.run() } else { query.update() };
    // A trial can have its own clients and network, and waiters that never give up.
    let Params { clients, latency, jitter, .. } = *run;
    let tries = run.tries.and(lock.params().tries);
    Params { clients, latency, jitter, tries, ..with_events_of(*lock.params(), run) }.resolve()
}

/// The run without a fault in which a check at the storage can show what it does. Only an update reads data.
fn guarded_run(query: &CheckQuery) -> Resolved {
    let sends = query.guards() == Resource::Effect
        && query.lock.workload.is_scheduled()
        && !query.lock.once;
    if sends || query.lock.storage == Policy::Idempotent && query.guards() == Resource::Data {
        query.run()
    } else {
        query.update()
    }
}

/// Whether what the lock guards is safe, with a run in which one fault would harm it without a check.
pub fn guard(query: &CheckQuery) -> Finding {
    let (run, is_met) = (guarded_run(query), query.is_guarded());
    let own = *run.setup();
    let exposed = if is_met { Setup { check: Check::Nothing, ..own } } else { own };
    let loss = DataLoss::of(&exposed).witness();
    Finding::whether(is_met, run, Setup { check: own.check, ..loss.unwrap_or(own) })
}

/// Something that can go wrong though all needs are met.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Risk {
    /// Work that hangs keeps the lock for ever.
    Hang,
    /// A holder that is cut off works on without its lock.
    WorksOn,
    /// A leader that is cut off stops so much too late.
    LateStop(Duration),
    /// A leader stops when its requests are refused.
    Disconnect,
    /// The service loses a lock when it restarts.
    Restart,
    /// A job is skipped while the one before still runs.
    SkippedJobs,
}

/// The risks of a lock, each with a run that shows it.
pub fn risks(lock: &Resolved, demand: Demand) -> Vec<(Risk, Evidence)> {
    let base = demand.run(lock).edit(|params| params.storage = Policy::Any);
    let (run, profile, workload) = (base.setup(), base.setup().profile(), base.setup().workload);
    let with = |scenario, pause| Params { scenario, pause, ..*base.params() };
    let short = Duration::from_secs(1);
    let work = run.longest_work();
    let outage = |down| Params { down, work: work.max(short * 3), ..with(Scenario::Outage, short) };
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
            Risk::WorksOn,
            run.has_renewals() && !workload.kind().repeats(),
            with(Scenario::Partition, profile.finite_lease() * 2),
            &lost,
        ),
        (
            Risk::Disconnect,
            gives_up_when_refused(&base),
            Params { pause: short * 5, ..outage(OutageForm::Refuse) },
            &[Property::Stepdown],
        ),
        (
            Risk::Restart,
            !profile.stores_locks(),
            with_prompt_timer(outage(OutageForm::Forget)),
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
            harms.iter().any(|it| it.is_in(&outcome)).then_some((risk, Evidence::Linked(run)))
        });
    let overlap = workload.kind().is_leader().then(|| leader_overlap(run)).and_then(|it| {
        let duration = it.duration.ok().filter(|it| !it.is_zero())?;
        Some((Risk::LateStop(duration), Evidence::of(&base, it.witness.with_work(work))))
    });
    shown.chain(overlap).collect()
}

/// The same run, in which B asks when the servers are back. A job tries only once.
fn with_prompt_timer(run: Params) -> Params {
    if run.workload.is_scheduled() {
        Params { starts: run.starts.with(ClientId::B, run.pause * 2), ..run }
    } else {
        run
    }
}
