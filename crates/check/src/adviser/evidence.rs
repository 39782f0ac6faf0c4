//! Builds the example runs for a report. They show the same fault with the current and the proposed
//! settings.

use locksim_analysis::bounds::with_host_pause;
use locksim_model::limits::{DataLoss, Disruption, ToleranceSearch, max_work, with_skew};
use locksim_model::{
    Backoff, ClientId, ClientSetup, Duration, EventKind, OutageMode, Outcome, OutcomeClass,
    Property, Setup, StorageCheck, StorageCheckKind, Time, Trace,
};
use locksim_params::{Params, Resolved, Scenario};
use locksim_view::Resource;

use super::requirement::{Measurement, RequiredValues, Requirement};
use super::rounding::SECOND;
use super::waiting::premature_timeout;
use crate::query::{CheckQuery, with_scenario_of};

/// The number of seeds to try when searching for the longest overlap of two leaders.
const OVERLAP_SEED_COUNT: u32 = 24;

/// A run that supports a claim in the report.
#[derive(Clone, Copy, PartialEq, Debug)]
#[expect(clippy::large_enum_variant, reason = "a report has only a few, and most have a URL")]
pub enum Evidence {
    /// A run that can be expressed as a URL.
    WithUrl(Resolved),
    /// A run that has no URL, because one of its values is out of range for a URL parameter.
    WithoutUrl(Setup),
}

impl Evidence {
    pub(super) fn of(base: &Resolved, witness: Setup) -> Evidence {
        base.reproduce(&witness).map_or(Evidence::WithoutUrl(witness), Evidence::WithUrl)
    }

    /// Returns the run's setup.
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

/// Returns the run that tests `requirement` with the worst-case timing for these settings.
fn worst_case_run(requirement: Requirement, lock: &Resolved, required: RequiredValues) -> Evidence {
    let base = required.base_run_for(requirement, lock);
    let run = *base.setup();
    let workload = run.workload;
    let work = run.max_work_duration();
    let witness = || required.measure(requirement, lock).limit.witness;
    let disrupted = |disruption, duration| {
        let injection = ToleranceSearch::new(&run, disruption).injection_for(duration);
        let worst = injection.to_setup(duration);
        // To run faster, the search makes leaders write less often. Restore the original clients, unless
        // A takes over from a leader whose last write could then delay the handover.
        if workload.kind().is_leader() && injection.run.faults.is_empty() {
            worst.map_clients(|id, client| ClientSetup { start: client.start, ..run.clients[id] })
        } else {
            worst
        }
    };
    let crash = || base.edit(|params| params.scenario = Scenario::Crash);

    let setup = match requirement {
        Requirement::Work if run.profile().is_pooled() => witness().with_work(work),
        // If B's timer fires after A's lease expires but while A is still working, B finds the lock
        // free.
        Requirement::Work if let Some(period) = workload.period() => {
            let skew = (run.profile().lease().unwrap_or_default() + work) / 2;
            if run.profile().is_once_per_period() {
                return Evidence::of(
                    &base,
                    with_skew(&run, Duration::ZERO)
                        .with_start(ClientId::B, Time::ZERO + SECOND / 10)
                        .with_work(work),
                );
            }
            let default_skew = run.clients[ClientId::B].start.since(run.clients[ClientId::A].start);
            with_skew(&run, if skew < period { skew } else { default_skew }).with_work(work)
        }
        // The holder must keep its lock, or the run would show a different failure.
        Requirement::Attempts => {
            let longest =
                max_work(&run).duration.finite().map_or(Duration::FOREVER, |work| work * 9 / 10);
            run.with_work(required.acquire_time.unwrap_or(work).min(longest))
        }
        Requirement::LibraryRules | Requirement::Work => run,
        Requirement::Period => witness().with_work(work.min(workload.min_hold() / 4)),
        Requirement::Skew => {
            let late = required.late_start().unwrap_or_default();
            with_skew(&run, late).with_work(work.min(late / 2))
        }
        Requirement::Pause => match required.pause {
            Some(pause) if required.measure(requirement, lock).bound.is_some() => {
                with_host_pause(&run, pause)
            }
            Some(pause) => disrupted(Disruption::Pause, pause),
            None => witness(),
        },
        Requirement::Outage => {
            let mode = required.measure(requirement, lock).outage_mode.unwrap_or(OutageMode::Hang);
            disrupted(Disruption::Outage(mode), required.outage.unwrap_or_default())
        }
        Requirement::FailoverTime if run.profile().has_lease() && !run.profile().expires() => {
            return Evidence::WithUrl(crash().edit(|params| {
                params.tries = None;
                params.max_wait = None;
            }));
        }
        Requirement::FailoverTime => {
            let failover = required.measure(requirement, lock);
            if premature_timeout(&failover).is_some() {
                return Evidence::WithUrl(crash());
            }
            return Evidence::of(&failover.base, failover.limit.witness);
        }
        Requirement::Partition => with_max_leader_overlap(witness().with_work(work)),
    };
    Evidence::of(&base, setup)
}

/// Returns a run that shows how `lock` misses `requirement`, or `None` if its worst case is one
/// that no run reaches.
pub fn failing_run(
    requirement: Requirement,
    lock: &Resolved,
    required: RequiredValues,
) -> Option<Evidence> {
    let is_beyond_runs = requirement == Requirement::FailoverTime
        && required.measure(requirement, lock).bound.is_some();
    if is_beyond_runs {
        return None;
    }

    let evidence = worst_case_run(requirement, lock, required);
    let outcome = Outcome::of(&Setup { check: StorageCheck::Unchecked, ..*evidence.setup() });
    let is_shown = match requirement {
        Requirement::LibraryRules => false,
        Requirement::Attempts => !outcome.dropped.is_empty(),
        Requirement::Period => outcome.missed > 0,
        Requirement::Skew => outcome.duplicates > 0,
        Requirement::Partition => Property::WorkOverlap.occurred_in(&outcome),
        Requirement::FailoverTime => {
            outcome.is_stuck()
                || required
                    .failover_time
                    .is_none_or(|max| takeover_time(evidence.setup()).is_none_or(|time| time > max))
        }
        Requirement::Work | Requirement::Pause | Requirement::Outage => {
            outcome.class() != OutcomeClass::Safe || has_abort(&Trace::of(evidence.setup()))
        }
    };
    if !is_shown {
        return None;
    }
    Some(evidence)
}

/// Returns whether a client aborts its work or its wait.
pub(super) fn has_abort(trace: &Trace) -> bool {
    trace.events.iter().any(|event| matches!(event.kind, EventKind::Aborted { .. }))
}

/// Returns the time from the first crash in `run` until a client acquires the lock, if one does.
fn takeover_time(run: &Setup) -> Option<Duration> {
    let mut events = Trace::of(run).events.into_iter();
    let crash = events.find(|event| matches!(event.kind, EventKind::Crashed))?;
    Some(events.find(|event| matches!(event.kind, EventKind::Acquired { .. }))?.at.since(crash.at))
}

/// Returns `run` with the seed that maximizes the overlap of the two leaders. The longest backoffs are
/// not the worst for that, because they also delay the successor.
fn with_max_leader_overlap(run: Setup) -> Setup {
    let seeds = 0..if run.is_random() { OVERLAP_SEED_COUNT } else { 0 };
    let runs = seeds.map(|seed| Setup { seed, backoff: Backoff::Seeded, ..run });
    runs.chain([run]).max_by_key(|run| Outcome::of(run).work_overlap).unwrap_or(run)
}

/// Returns the scenario of `run` with the lock settings of `query`.
pub fn replay_with_settings(run: &Resolved, query: &CheckQuery) -> Resolved {
    let run = run.params();
    let lock = if run.workload == query.lock.workload { query.run() } else { query.update_run() };
    // Keep the run's own clients, network settings and unlimited attempts.
    let Params { clients, latency, jitter, .. } = *run;
    let tries = if run.workload.is_scheduled() {
        lock.params().tries
    } else {
        run.tries.and(lock.params().tries)
    };
    Params { clients, latency, jitter, tries, ..with_scenario_of(*lock.params(), run) }.resolve()
}

/// Returns the fault-free run that is used to demonstrate the storage check. The run usually has
/// the update workload, because no other workload reads data.
fn storage_check_baseline_run(query: &CheckQuery) -> Resolved {
    let sends_effect = query.drawn_resource() == Resource::Effect
        && query.lock.workload.is_scheduled()
        && !query.lock.once;
    let has_keyed_data = query.lock.storage == StorageCheckKind::IdempotencyKey
        && query.drawn_resource() == Resource::Data;
    if sends_effect || has_keyed_data { query.run() } else { query.update_run() }
}

/// Returns the measurement for a resource that is protected or not. Its example run has a single
/// fault that causes a violation without a storage check.
pub fn measure_protection(query: &CheckQuery, is_met: bool) -> Measurement {
    let run = storage_check_baseline_run(query);
    let setup = *run.setup();
    let unchecked = if is_met { Setup { check: StorageCheck::Unchecked, ..setup } } else { setup };
    let loss = DataLoss::of(&unchecked).witness();
    Measurement::pass_fail(is_met, run, Setup { check: setup.check, ..loss.unwrap_or(setup) })
}
