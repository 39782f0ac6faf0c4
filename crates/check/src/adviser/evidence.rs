//! The runs that an answer shows: one fault with the present and the proposed settings, and what is left.

use locksim_analysis::limits::{Disruption, Holder, Loss, longest_overlap, with_late_timer};
use locksim_model::{ClientId, Duration, OutageForm, Outcome, Policy, Property};
use locksim_params::{Params, Scenario, Starts, ranges};
use locksim_view::Resource;

use super::demand::{Demand, Finding, Need, gives_up_when_refused};
use crate::query::{CheckQuery, with_events_of};

/// How many random waits of the next leader are tried, for a run that shows two leaders.
const SEEDS: u32 = 24;

/// The run in which a need is put to the test, at the worst moment for these settings.
pub fn trial(need: Need, lock: Params, demand: Demand) -> Params {
    let run = demand.run(lock);
    let limit = || demand.measure(need, lock).limit;
    let strike = |disruption, length| {
        let struck = Holder::new(run, disruption).longest().1.with(disruption, length);
        // The limits let a leader write seldom, since that saves steps.
        if run.workload.keeps_lock() {
            Params { work: run.work, abort_on_lease_loss: run.abort_on_lease_loss, ..struck }
        } else {
            struck
        }
    };
    match need {
        Need::Rules => run,
        Need::Work if run.profile().is_pooled() => Params { work: run.work, ..limit().witness },
        // A timer that fires during the work finds the lock free, if the lease is over by then.
        Need::Work if run.workload.is_scheduled() => {
            let late = (run.profile().finite_lease() + run.work) / 2;
            let late = if late < run.every {
                late
            } else {
                run.starts.of(ClientId::B).since(run.starts.of(ClientId::A))
            };
            Params { work: run.work, ..with_late_timer(run, late) }
        }
        Need::Work => run,
        Need::Tries if Outcome::of(run.setup()).dropped.is_empty() => {
            Params { scenario: Scenario::Crash, ..run }
        }
        Need::Tries => run,
        Need::Period => Params { work: run.work.min(run.hold / 4), ..limit().witness },
        Need::Skew => {
            Params { work: run.work.min(demand.skew / 2), ..with_late_timer(run, demand.skew) }
        }
        Need::Freeze => {
            let late = demand.with_frozen_timer(run, demand.freeze);
            let is_too_late =
                run.workload.is_scheduled() && Outcome::of(late.setup()).duplicates > 0;
            if is_too_late { late } else { strike(Disruption::Freeze, demand.freeze) }
        }
        Need::Outage => {
            let form = limit().witness.faults.first().and_then(|it| OutageForm::of(it.kind));
            strike(Disruption::Outage(form.unwrap_or(OutageForm::Hang)), demand.outage)
        }
        Need::Wait if run.profile().has_lease() => {
            Params { scenario: Scenario::Crash, tries: None, ..run }
        }
        Need::Wait => limit().witness,
        Need::Cut => with_two_leaders(Params { work: run.work, ..limit().witness }),
    }
}

/// The same cut, with the waits of the next leader that make the two overlap most.
fn with_two_leaders(run: Params) -> Params {
    let seeds = 0..if run.setup().is_random() { SEEDS } else { 1 };
    let runs = seeds.map(|seed| Params { seed, ..run });
    runs.max_by_key(|it| Outcome::of(it.setup()).work_overlap).unwrap_or(run)
}

/// The same events with other settings.
pub fn replayed(run: Params, query: &CheckQuery) -> Params {
    let lock = if run.workload == query.lock.workload { query.run() } else { query.update() };
    // A trial can have its own clients and network, and waiters that never give up.
    let Params { clients, latency, jitter, .. } = run;
    let tries = run.tries.and(lock.tries);
    Params { clients, latency, jitter, tries, ..with_events_of(lock, &run) }.settled()
}

/// The run without a fault in which a check at the storage can show what it does. Only an update reads data.
fn guarded_run(query: &CheckQuery) -> Params {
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
    let (run, is_met) = (guarded_run(query).as_custom(), query.is_guarded());
    let exposed = if is_met { Params { storage: Policy::Any, ..run } } else { run };
    let loss = Loss::of(exposed, Starts::default()).witness();
    Finding::whether(is_met, Params { storage: run.storage, ..loss.unwrap_or(run) })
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
pub fn risks(lock: Params, demand: Demand) -> Vec<(Risk, Params)> {
    let run = Params { storage: Policy::Any, ..demand.run(lock) }.settled();
    let (lease, leads) = (run.profile().finite_lease(), run.workload.keeps_lock());
    let with = |scenario, pause: Duration| Params {
        scenario,
        pause: pause.min(*ranges::PAUSE.end()),
        ..run
    };
    let short = Duration::from_secs(1);
    let outage =
        |down| Params { down, work: run.work.max(short * 3), ..with(Scenario::Outage, short) };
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
            run.has_renewals() || !run.profile().expires(),
            Params { tries: None, ..with(Scenario::Hang, short) },
            &kept_for_ever,
        ),
        (
            Risk::WorksOn,
            run.has_renewals() && !run.workload.repeats(),
            with(Scenario::Partition, lease * 2),
            &lost,
        ),
        (
            Risk::Disconnect,
            gives_up_when_refused(&run),
            Params { pause: short * 5, ..outage(OutageForm::Refuse) },
            &[Property::Stepdown],
        ),
        (
            Risk::Restart,
            !run.profile().stores_locks(),
            with_prompt_timer(outage(OutageForm::Forget)),
            &lost,
        ),
        (
            Risk::SkippedJobs,
            run.workload.is_scheduled() && run.work >= run.every,
            run,
            &[Property::MissedJob],
        ),
    ];
    let shown = tried.into_iter().filter(|(_, may, run, harms)| {
        *may && {
            let outcome = Outcome::of(run.setup());
            harms.iter().any(|it| it.is_in(&outcome))
        }
    });
    let overlap = leads.then(|| longest_overlap(run)).and_then(|it| {
        let length = it.length.ok().filter(|it| !it.is_zero())?;
        Some((Risk::LateStop(length), Params { work: run.work, ..it.witness }))
    });
    shown.map(|(risk, _, run, _)| (risk, run)).chain(overlap).collect()
}

/// The same run, in which B asks when the servers are back. A job tries only once.
fn with_prompt_timer(run: Params) -> Params {
    if run.workload.is_scheduled() {
        Params { starts: run.starts.with(ClientId::B, run.pause * 2), ..run }
    } else {
        run
    }
}
