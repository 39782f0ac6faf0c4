//! What to show after a run: a remedy that was tried, or another run to look at.

mod button;
mod follow_up;
mod remedies;

pub use button::{ButtonLabel, button_label};
pub use follow_up::{FollowUp, FollowUpAction};
use locksim_analysis::Run;
use locksim_model::{ClientId, Duration, OutcomeClass, ServiceKind, StorageCheckKind};
use locksim_params::{Params, Resolved, Scenario, presets};
pub use remedies::{Benefit, ChangedKeys, RemedyKind};

/// What to show after a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NextStep {
    /// Another run, from its beginning.
    NewRun(Variation, Resolved),
    /// The same run with a remedy, from the decisive turn on. A run has shown that it helps.
    Remedy(Benefit, RemedyKind, Resolved),
    /// The same run, with a pause that grows until data is lost.
    ExtendFault,
}

/// How another run differs from the one before.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Variation {
    /// It is the first run again.
    FirstRun,
    /// It is the next scenario in the list.
    NextScenario,
    /// A wakes up after B has got the lock, and before B writes.
    ResumeInFencingGap,
    /// etcd takes the place of a service that has forgotten the lock.
    SwitchToEtcd,
    /// A's session is ended.
    RevokeSession,
    /// A freezes instead of crashing.
    PauseInsteadOfCrash,
    /// A freezes, as in the first run.
    DefaultPause,
}

impl NextStep {
    /// Back to the first run.
    pub fn first_run() -> NextStep {
        NextStep::NewRun(Variation::FirstRun, Resolved::default())
    }
}

/// The next step after a run. Each remedy is run before it is offered.
pub fn next_step(run: &Run) -> NextStep {
    if let Some(remedy) = remedies::find_client_remedy(run) {
        NextStep::Remedy(remedy.benefit, remedy.kind, remedy.run)
    } else if !run.overwritten_clients().is_empty() {
        let freezes = NextStep::NewRun(Variation::DefaultPause, default_run(run.params()));
        remedies::find_storage_remedy(run)
            .map_or(freezes, |it| NextStep::Remedy(it.benefit, it.kind, it.run))
    } else if run.is_recurring() {
        let next = presets::next_scenario(run.params());
        next.map_or_else(NextStep::first_run, |it| {
            NextStep::NewRun(Variation::NextScenario, it.resolve())
        })
    } else {
        fencing_gap_step(run).unwrap_or_else(|| step_after_update(run))
    }
}

/// With tokens on writes only, the length of the freeze decides.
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

/// The step after a single update that has lost nothing.
fn step_after_update(run: &Run) -> NextStep {
    let (params, a) = (run.params(), run.first_attempt(ClientId::A));
    let (usual, is_checked) =
        (default_run(params), run.setup().check.kind() != StorageCheckKind::Unchecked);
    let etcd =
        Params { service: ServiceKind::Etcd, storage: StorageCheckKind::Unchecked, ..*params };
    let is_safe = |run: &Run| run.trace.outcome.class() == OutcomeClass::Safe;
    let jumps = params.scenario == Scenario::ClockJump;
    if run.lease_overlap.is_some()
        && !jumps
        && let Some(etcd) = try_simulate(etcd).filter(is_safe)
    {
        return NextStep::NewRun(Variation::SwitchToEtcd, etcd.resolved);
    }
    if !run.setup().profile().has_lease() {
        return match is_checked || params.scenario == Scenario::Revoke {
            true => NextStep::first_run(),
            false => NextStep::NewRun(
                Variation::RevokeSession,
                usual.edit(|it| it.scenario = Scenario::Revoke),
            ),
        };
    }
    let is_protected =
        !run.rejected_writes.is_empty() || params.scenario == Scenario::Pause && is_checked;
    if is_protected {
        NextStep::first_run()
    } else if a.crashed_at.is_some() {
        NextStep::NewRun(Variation::PauseInsteadOfCrash, usual)
    } else if params.scenario == Scenario::Pause {
        NextStep::ExtendFault
    } else if !a.pauses.is_empty() {
        NextStep::first_run()
    } else {
        NextStep::NewRun(Variation::DefaultPause, usual)
    }
}

/// The default run with the same service.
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

/// The run in which A writes after B has got the lock, but before B writes. The storage has not
/// seen the token of B yet, so it cannot refuse A.
fn fencing_gap_run(run: &Run) -> Option<Resolved> {
    let (params, setup) = (run.params(), run.setup());
    let froze = run.first_attempt(ClientId::A).pauses.first()?.from;
    // With a long pause, B gets the lock when A's lease is over.
    let longer = Params {
        pause: (params.lease * 3).max(setup.profile().finite_lease() + setup.handover_delay()),
        ..*params
    };
    let next = try_simulate(longer)?.first_attempt(ClientId::B).acquired_at?;
    let tenth = Duration::from_millis(100);
    let pause = Duration::from_millis((next.since(froze) + tenth / 2).as_millis() / 100 * 100);
    let gap = try_simulate(Params { pause, ..*params })?;
    (pause != params.pause && !gap.overwritten_clients().is_empty()).then_some(gap.resolved)
}
