//! The [conditions](Condition) without which a run would end worse.
//!
//! The model has none of the mechanisms behind them, so each is removed by the fault or the setting
//! that comes closest.

use locksim_model::engine::StepBudget;
use locksim_model::event::SkipReason;
use locksim_model::{
    ClientId, Duration, Event, EventKind, Extent, Fault, FaultKind, Outcome, OutcomeClass, Service,
    ServiceKind, Setup, Start, Target, Time,
};
use locksim_params::ShutdownMode;
use locksim_params::library::LibraryId;

use super::limits::{Condition, can_renewal_end_hold, default_wait};
use crate::run::Run;

/// About how long Consul's gossip takes to declare a node of a small cluster failed (`ProbeInterval`
/// and `SuspicionMult` in memberlist's defaults for a LAN).
const NODE_FAILURE_DETECTION: Duration = Duration::from_secs(5);

/// The least additional wait for which a run counts as worse.
const MIN_EXTRA_WAIT: Duration = Duration::from_secs(1);

impl Condition {
    /// Returns the conditions of a run. If it `needs_close_timers`, a late one would repeat its job.
    pub(super) fn of_run(
        run: &Run,
        needs_close_timers: bool,
        budget: &StepBudget,
    ) -> Vec<Condition> {
        let outcome = &run.trace.outcome;
        let rerun = |setup: Setup| Outcome::with_budget(&setup, budget);
        let mut conditions = Vec::new();
        if let Some(other) = with_failed_agent(run).map(rerun) {
            let changes_leader =
                run.workload().is_leader() && other.waits.len() > outcome.waits.len();
            if has_worse_class(&other, outcome) || changes_leader {
                conditions.push(Condition::AgentStaysUp);
            }
        }

        if let Some(library) = library_that_needs_signal(run) {
            let unreleased = rerun(Setup { releases_at_shutdown: false, ..*run.setup() });
            if has_worse_class(&unreleased, outcome) || waits_longer(&unreleased, outcome) {
                conditions.push(Condition::ReleaseAtShutdown(library));
            }
        }
        if let Some(condition) = Condition::of_job(run.params()) {
            let repeats_job = match condition {
                Condition::SingleAttempt(library) => with_default_wait(run, library)
                    .is_some_and(|setup| outcome.duplicates == 0 && rerun(setup).duplicates > 0),
                // A busy scheduler only delays a timer.
                _ => needs_close_timers,
            };
            if repeats_job {
                conditions.push(condition);
            }
        }
        if let Some(setup) = without_hold_after_renewal(run)
            && has_worse_class(&rerun(setup), outcome)
        {
            conditions.push(Condition::HoldOutlastsRenewal);
        }
        if could_overlap_itself(run) {
            conditions.push(Condition::OneCopyPerServer);
        }
        conditions
    }
}

/// Returns the run in which a job waits for its lock, as the usual call of `library` does.
fn with_default_wait(run: &Run, library: LibraryId) -> Option<Setup> {
    let mut setup = *run.setup();
    match &mut setup.service {
        Service::Redis(service) => service.polling.max_wait = default_wait(library),
        Service::Redlock(service) => service.polling.max_wait = default_wait(library),
        _ => return None,
    }
    Some(setup)
}

fn has_worse_class(other: &Outcome, outcome: &Outcome) -> bool {
    other.class() < outcome.class() && other.class() != OutcomeClass::Incomplete
}

fn waits_longer(other: &Outcome, outcome: &Outcome) -> bool {
    other.missed > outcome.missed || other.downtime >= outcome.downtime + MIN_EXTRA_WAIT
}

/// Returns the client that holds the lock at `at`, according to the service.
fn holder_at(run: &Run, at: Time) -> Option<ClientId> {
    run.setup().client_ids().find(|client| run.holds_lock(*client, at))
}

fn with_fault(run: &Run, fault: Fault, at: Time) -> Option<Setup> {
    let faults = run.setup().faults.with(fault.with_start(Start::At(at)))?;
    Some(Setup { faults, ..*run.setup() })
}

/// Returns the run in which a partition also hides the holder's Consul agent, which ends its session.
fn with_failed_agent(run: &Run) -> Option<Setup> {
    if run.setup().service.kind() != ServiceKind::Consul {
        return None;
    }
    run.trace.causes.faults.iter().find_map(|observed| {
        let Target::Connection(client, _) = observed.fault.target else { return None };
        let detected_at = observed.span.from + NODE_FAILURE_DETECTION;
        if !observed.span.contains(detected_at) || !run.holds_lock(client, detected_at) {
            return None;
        }
        let revoke = Fault::new(FaultKind::Revoke, Target::Client(client), Extent::Forever);
        with_fault(run, revoke, detected_at)
    })
}

/// Returns the run without its minimum hold, if a real ShedLock would end that with a renewal.
fn without_hold_after_renewal(run: &Run) -> Option<Setup> {
    let has_renewed = run.attempts().any(|attempt| !attempt.renewals.is_empty());
    if !can_renewal_end_hold(&run.resolved) || !has_renewed {
        return None;
    }
    Some(*run.resolved.to_custom().edit(|params| params.hold = Duration::ZERO).setup())
}

/// Returns the library of a run with a shutdown, if it releases only with help that the run presumes.
fn library_that_needs_signal(run: &Run) -> Option<LibraryId> {
    let releases = |event: &Event| event.kind == EventKind::ShutDown { releases: true };
    if run.params().shutdown != ShutdownMode::Auto || !run.trace.events.iter().any(releases) {
        return None;
    }
    let library = run.params().library?;
    match library {
        // Patroni handles the signal itself, and client-go releases only if it is told to.
        LibraryId::Patroni | LibraryId::ClientGo => None,
        LibraryId::Etcd
        | LibraryId::ShedLock
        | LibraryId::Redisson
        | LibraryId::RedisPy
        | LibraryId::NodeRedlock
        | LibraryId::Redsync
        | LibraryId::Laravel
        | LibraryId::Curator => Some(library),
    }
}

/// Returns whether only its being busy keeps a Laravel server from starting a second copy of its task,
/// in a run in which no copies overlap.
fn could_overlap_itself(run: &Run) -> bool {
    let skips_free_lock = |event: &Event| {
        matches!(event.kind, EventKind::JobSkipped { reason: SkipReason::Busy, .. })
            && holder_at(run, event.at).is_none()
    };
    run.params().library == Some(LibraryId::Laravel)
        && run.trace.outcome.work_overlap.is_zero()
        && run.trace.events.iter().any(skips_free_lock)
}
