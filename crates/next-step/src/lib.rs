//! The main button below a run. An [`Offer`] says what it does at each point of a visit, and a
//! [`FollowUp`] what it suggests after the run: a fix that was verified by simulation, or a related
//! run.

mod button;
mod follow_up;
mod offer;
mod remedies;

pub use button::{ButtonLabel, button_label};
pub use follow_up::{FollowUp, FollowUpAction, Suggestion};
use locksim_analysis::Run;
use locksim_model::{
    ClientId, Duration, Extent, Fault, FaultKind, OutcomeClass, ServiceKind, StorageCheckKind,
    Target,
};
use locksim_params::{Params, Resolved, Scenario, presets};
pub use offer::{Action, Offer, Progress};
pub use remedies::{Benefit, RemedyKind};

/// How long A is down in the suggested restart. It is back before a usual lease has expired, so the run
/// shows that it waits for its own lock.
const RESTART_DELAY: Duration = Duration::from_secs(2);

/// The suggestion that follows a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NextStep {
    /// A different run, played from the start.
    NewRun(Variation, Resolved),
    /// The same run with a fix that is verified to help. Playback starts where the two runs first
    /// differ.
    Remedy(Benefit, RemedyKind, Resolved),
    /// The same run, with the pause extended until a write is lost.
    ExtendFault,
    /// The lesson, because there is no further run to suggest.
    Lesson,
}

/// How a suggested run differs from the current one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Variation {
    /// Client A retries after storage has rejected its write.
    Retry,
    /// The default run of Redlock with a clock jump.
    RedlockClockJump,
    /// The next scenario in the list.
    NextScenario,
    /// Client A resumes after B acquires the lock but before B writes.
    ResumeInFencingGap,
    /// The run uses etcd instead of a service that lost the lock.
    SwitchToEtcd,
    /// Client A's session is revoked.
    RevokeSession,
    /// Client A restarts after its crash.
    RestartAfterCrash,
    /// Client A pauses, as in the default run.
    DefaultPause,
}

/// Returns the next step to suggest after `run`. Every fix is simulated before it is offered.
pub fn next_step(run: &Run) -> NextStep {
    if let Some(remedy) = remedies::find_client_remedy(run) {
        NextStep::Remedy(remedy.benefit, remedy.kind, remedy.run)
    } else if !run.overwritten_clients().is_empty() {
        match remedies::find_storage_remedy(run) {
            Some(remedy) => NextStep::Remedy(remedy.benefit, remedy.kind, remedy.run),
            None => NextStep::NewRun(Variation::DefaultPause, default_run(run.params())),
        }
    } else if run.is_recurring() {
        match presets::next_scenario(run.params()) {
            Some(params) => NextStep::NewRun(Variation::NextScenario, params.resolve()),
            None => NextStep::Lesson,
        }
    } else {
        fencing_gap_step(run).unwrap_or_else(|| step_after_update(run))
    }
}

/// Returns whether `run` is the point on the main page's path at which both writes are safe.
pub fn completes_fencing(run: &Run) -> bool {
    is_fenced_pause(run) && has_all_lines(run)
}

fn is_fenced_pause(run: &Run) -> bool {
    run.params().scenario == Scenario::Pause
        && run.params().storage == StorageCheckKind::Fencing
        && !run.is_recurring()
        && run.trace.outcome.class() == OutcomeClass::Protected
}

fn has_all_lines(run: &Run) -> bool {
    let last = run.accepted_writes.last();
    run.overwritten_clients().is_empty()
        && last.is_some_and(|last| last.authors.len() == run.first_attempts.len())
}

/// Returns how the main page goes on once fencing has rejected the write of a paused client: to a
/// retry that completes the file, and from there to a lock without tokens.
fn step_after_fencing(run: &Run) -> Option<NextStep> {
    if !is_fenced_pause(run) {
        return None;
    }

    let params = run.params();
    if let Some(retry) = try_simulate(Params { retry_work: true, ..*params })
        && !has_all_lines(run)
        && has_all_lines(&retry)
    {
        return Some(NextStep::NewRun(Variation::Retry, retry.resolved));
    }

    let redlock = Params {
        service: ServiceKind::Redlock,
        scenario: Scenario::ClockJump,
        ..Params::default()
    };
    Some(NextStep::NewRun(Variation::RedlockClockJump, redlock.resolve()))
}

/// Suggests a pause that causes a lost write despite fencing. This is possible if clients send the
/// fencing token with writes but not with reads.
fn fencing_gap_step(run: &Run) -> Option<NextStep> {
    let params = run.params();
    if params.scenario != Scenario::Pause
        || params.storage != StorageCheckKind::Fencing
        || params.fence_reads
    {
        return None;
    }
    fencing_gap_run(run).map(|gap| NextStep::NewRun(Variation::ResumeInFencingGap, gap))
}

/// Returns the next step after a run of the update workload in which no write was lost.
fn step_after_update(run: &Run) -> NextStep {
    let params = run.params();
    let etcd =
        Params { service: ServiceKind::Etcd, storage: StorageCheckKind::Unchecked, ..*params };
    let is_safe = |run: &Run| run.trace.outcome.class() == OutcomeClass::Safe;
    let is_clock_jump = params.scenario == Scenario::ClockJump;
    if run.lease_overlap.is_some()
        && !is_clock_jump
        && let Some(etcd) = try_simulate(etcd).filter(is_safe)
    {
        return NextStep::NewRun(Variation::SwitchToEtcd, etcd.resolved);
    }

    let default = default_run(params);
    let is_checked = run.setup().check.kind() != StorageCheckKind::Unchecked;
    if !run.setup().profile().has_lease() {
        if is_checked || params.scenario == Scenario::Revoke {
            return NextStep::Lesson;
        }
        let revoked = default.edit(|params| params.scenario = Scenario::Revoke);
        return NextStep::NewRun(Variation::RevokeSession, revoked);
    }

    let a = run.first_attempt(ClientId::A);
    let is_protected =
        !run.rejected_writes.is_empty() || (params.scenario == Scenario::Pause && is_checked);
    if is_protected {
        NextStep::Lesson
    } else if a.crashed_at.is_some() {
        match restart_run(run) {
            Some(restart) => NextStep::NewRun(Variation::RestartAfterCrash, restart),
            None => NextStep::NewRun(Variation::DefaultPause, default),
        }
    } else if params.scenario == Scenario::Pause {
        NextStep::ExtendFault
    } else if !a.pauses.is_empty() {
        NextStep::Lesson
    } else {
        NextStep::NewRun(Variation::DefaultPause, default)
    }
}

/// Returns the run in which A restarts after its crash, unless it already does or that run is not safe.
fn restart_run(run: &Run) -> Option<Resolved> {
    if run.restart_after(run.first_attempt(ClientId::A)).is_some() {
        return None;
    }
    let with_restart = |_, fault: Fault| {
        let is_crash =
            (fault.kind, fault.target) == (FaultKind::Crash, Target::Client(ClientId::A));
        Some(if is_crash { Fault { extent: Extent::For(RESTART_DELAY), ..fault } } else { fault })
    };
    let custom = *run.resolved.to_custom().params();
    let restart =
        try_simulate(Params { faults: custom.faults.filter_map(with_restart), ..custom })?;
    if restart.trace.outcome.class() == OutcomeClass::Safe { Some(restart.resolved) } else { None }
}

/// Returns the default run for the same service.
fn default_run(params: &Params) -> Resolved {
    presets::with_service_defaults(
        &Params { nodes: params.nodes, ..Params::default() },
        params.service,
    )
    .resolve()
}

fn try_simulate(params: Params) -> Option<Run> {
    params.try_resolve().as_ref().map(Run::of)
}

/// Returns the run in which A writes after B acquires the lock but before B writes. Storage has not
/// seen B's token yet, so it cannot reject A's write.
fn fencing_gap_run(run: &Run) -> Option<Resolved> {
    let params = run.params();
    let setup = run.setup();
    let paused_at = run.first_attempt(ClientId::A).pauses.first()?.from;

    // Use a long pause to find out when B acquires the lock after A's lease expires.
    let longer = Params {
        pause: (params.lease * 3)
            .max(setup.profile().lease().unwrap_or_default() + setup.handover_delay()),
        ..*params
    };
    let next = try_simulate(longer)?.first_attempt(ClientId::B).acquired_at?;

    let tenth = Duration::from_millis(100);
    let pause = Duration::from_millis((next.since(paused_at) + tenth / 2).as_millis() / 100 * 100);
    let gap = try_simulate(Params { pause, ..*params })?;
    if pause == params.pause || gap.overwritten_clients().is_empty() {
        return None;
    }
    Some(gap.resolved)
}
