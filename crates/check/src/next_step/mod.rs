//! What to show after a run: a remedy that was tried, or another run to look at.

mod button;
mod follow_up;
mod remedies;

pub use button::{Button, button};
pub use follow_up::{Action, FollowUp};
use locksim_analysis::Run;
use locksim_model::{ClientId, Duration, OutcomeClass, Policy, ServiceKind};
use locksim_params::{Params, Resolved, Scenario, presets};
pub use remedies::{Benefit, Changed, Means};

/// What to show after a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NextStep {
    /// Another run, from its beginning.
    Begin(Variation, Resolved),
    /// The same run with a remedy, from the decisive turn on. A run has shown that it helps.
    Remedy(Benefit, Means, Resolved),
    /// The same run, with a pause that grows until data is lost.
    Grow,
}

/// How another run differs from the one before.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Variation {
    /// It is the first run again.
    FirstRun,
    /// It is the next scenario in the list.
    NextScenario,
    /// A wakes up after B has got the lock, and before B writes.
    WakesInGap,
    /// etcd takes the place of a service that has forgotten the lock.
    Etcd,
    /// A's session is ended.
    Revoked,
    /// A freezes instead of crashing.
    ComesBack,
    /// A freezes, as in the first run.
    Freezes,
}

impl NextStep {
    /// Back to the first run.
    pub fn first_run() -> NextStep {
        NextStep::Begin(Variation::FirstRun, Resolved::default())
    }
}

/// The next step after a run. Each remedy is run before it is offered.
pub fn next_step(run: &Run) -> NextStep {
    if let Some(remedy) = remedies::of_client(run) {
        NextStep::Remedy(remedy.benefit, remedy.means, remedy.run)
    } else if !run.losers().is_empty() {
        let freezes = NextStep::Begin(Variation::Freezes, usual(run.params()));
        remedies::of_storage(run)
            .map_or(freezes, |it| NextStep::Remedy(it.benefit, it.means, it.run))
    } else if run.repeats() {
        let next = presets::following(run.params());
        next.map_or_else(NextStep::first_run, |it| {
            NextStep::Begin(Variation::NextScenario, it.resolve())
        })
    } else {
        around_the_gap(run).unwrap_or_else(|| after_update(run))
    }
}

/// With tokens on writes only, the length of the freeze decides.
fn around_the_gap(run: &Run) -> Option<NextStep> {
    let params = run.params();
    if params.scenario != Scenario::Pause || params.storage != Policy::Fencing || params.fence_reads
    {
        return None;
    }
    gap(run).map(|gap| NextStep::Begin(Variation::WakesInGap, gap))
}

/// The step after a single update that has lost nothing.
fn after_update(run: &Run) -> NextStep {
    let (params, a) = (run.params(), run.client(ClientId::A));
    let (usual, is_checked) = (usual(params), run.setup().check.policy() != Policy::Any);
    let etcd = Params { service: ServiceKind::Etcd, storage: Policy::Any, ..*params };
    let is_safe = |run: &Run| run.trace.outcome.class() == OutcomeClass::Safe;
    let jumps = params.scenario == Scenario::ClockJump;
    if run.lease_overlap.is_some()
        && !jumps
        && let Some(etcd) = try_out(etcd).filter(is_safe)
    {
        return NextStep::Begin(Variation::Etcd, etcd.resolved);
    }
    if !run.setup().profile().has_lease() {
        return match is_checked || params.scenario == Scenario::Revoke {
            true => NextStep::first_run(),
            false => {
                NextStep::Begin(Variation::Revoked, usual.edit(|it| it.scenario = Scenario::Revoke))
            }
        };
    }
    let is_protected = !run.refused.is_empty() || params.scenario == Scenario::Pause && is_checked;
    if is_protected {
        NextStep::first_run()
    } else if a.crashed.is_some() {
        NextStep::Begin(Variation::ComesBack, usual)
    } else if params.scenario == Scenario::Pause {
        NextStep::Grow
    } else if !a.freezes.is_empty() {
        NextStep::first_run()
    } else {
        NextStep::Begin(Variation::Freezes, usual)
    }
}

/// The default run with the same service.
fn usual(params: &Params) -> Resolved {
    presets::with_lengths_of(&Params { nodes: params.nodes, ..Params::default() }, params.service)
        .resolve()
}

fn try_out(params: Params) -> Option<Run> {
    params.try_resolve().as_ref().map(Run::of)
}

/// The run in which A writes after B has got the lock, but before B writes. The storage has not
/// seen the token of B yet, so it cannot refuse A.
fn gap(run: &Run) -> Option<Resolved> {
    let (params, setup) = (run.params(), run.setup());
    let froze = run.client(ClientId::A).freezes.first()?.from;
    // With a long pause, B gets the lock when A's lease is over.
    let longer = Params {
        pause: (params.lease * 3).max(setup.profile().finite_lease() + setup.handover()),
        ..*params
    };
    let next = try_out(longer)?.client(ClientId::B).got?;
    let tenth = Duration::from_millis(100);
    let pause = Duration::from_millis((next.since(froze) + tenth / 2).as_millis() / 100 * 100);
    let gap = try_out(Params { pause, ..*params })?;
    (pause != params.pause && !gap.losers().is_empty()).then_some(gap.resolved)
}
