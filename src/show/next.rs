//! The button below the verdict: a remedy that was tried, or another run to look at.

use super::phrases::{happens, number, owners, seconds};
use super::run::Run;
use super::words::workload_name;
use super::{remedies, scenarios};
use crate::link::{Params, Scenario};
use crate::sim::{ClientId, Duration, OutcomeClass, Policy, ServiceKind};

/// A button below the verdict.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Next {
    /// The result, or the question.
    pub says: String,
    /// By what means.
    pub how: String,
    /// What it does.
    pub action: Action,
}

/// What the button does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    /// Shows another run from its beginning.
    Begin(Params),
    /// Shows the same run with a remedy, from the decisive turn on.
    Remedy(Params),
    /// Lets the pause grow until data is lost.
    Grow,
}

/// A pause that does no harm with the default lease.
const SHORT: Duration = Duration::from_secs(3);

/// The next step after a run. Each remedy is tried before it is offered.
pub fn next(run: &Run) -> Next {
    let params = &run.params;
    if let Some(remedy) = remedies::of_client(run) {
        return remedy;
    }
    if !run.losers().is_empty() {
        return remedy(run);
    }
    if run.repeats() {
        let question = |next: Params| format!("What if {}?", happens(next.scenario, &next));
        return scenarios::following(params).map_or_else(again, |next| {
            begin(&question(next), &workload_name(next.workload).to_lowercase(), next)
        });
    }
    let is_refused = run.first_late_refusal().is_some() || run.conflict().is_some();
    let is_fenced = params.storage == Policy::Fencing;
    let is_checked = params.storage != Policy::Any;
    if params.scenario == Scenario::Pause && is_fenced && !params.fence_reads {
        if is_refused && params.pause > SHORT {
            let sooner = Params { pause: SHORT, ..*params };
            if is_harmless(sooner) {
                return begin(
                    "What if A wakes up in time?",
                    &format!("after {}", seconds(SHORT)),
                    sooner,
                );
            }
        }
        if let Some(gap) = gap(run, params) {
            let how = format!("after {}", seconds(gap.pause));
            return begin("And just after its lease?", &how, gap);
        }
    }
    let usual = usual(params);
    if run.lease_overlap.is_some() && params.scenario != Scenario::ClockJump {
        let etcd = Params { service: ServiceKind::Etcd, storage: Policy::Any, ..*params };
        if try_out(etcd).is_some_and(|run| run.trace.outcome.class() == OutcomeClass::Safe) {
            return begin("And with etcd?", "it remembers the lock", etcd);
        }
    }
    if !params.profile().has_lease() {
        let revoked = Params { scenario: Scenario::Revoke, ..usual };
        return if is_checked || params.scenario == Scenario::Revoke {
            again()
        } else {
            begin("What if A’s session is ended?", "A is not told", revoked)
        };
    }
    let is_protected = is_refused || params.scenario == Scenario::Pause && is_checked;
    if is_protected && params.profile().has_tokens {
        let redlock = scenarios::with_lengths_of(&usual, ServiceKind::Redlock);
        return begin("What if a lock has no tokens?", "Redlock, A freezes", redlock);
    }
    if is_protected && params.scenario != Scenario::ClockJump {
        let jump = Params { scenario: Scenario::ClockJump, storage: Policy::Any, ..*params };
        return match run.servers() {
            Some(servers) => begin(
                "What if one server’s clock jumps?",
                &format!(
                    "A reaches only {} of {}, and nothing is checked",
                    number(run.setup().profile().majority().into()),
                    number(servers)
                ),
                jump,
            ),
            None => begin("What if the server’s clock jumps?", "the storage checks nothing", jump),
        };
    }
    if is_protected {
        return again();
    }
    if run.client(ClientId::A).crashed.is_some() {
        return begin("What if A comes back?", "", usual);
    }
    if params.scenario == Scenario::Pause {
        return Next {
            says: "How long may A freeze?".into(),
            how: String::new(),
            action: Action::Grow,
        };
    }
    if !run.client(ClientId::A).freezes.is_empty() {
        return again();
    }
    begin("What if A freezes?", "", usual)
}

/// Back to the first run.
pub fn again() -> Next {
    begin("Begin again", "with etcd, A freezes", Params::default())
}

fn begin(says: &str, how: &str, params: Params) -> Next {
    Next { says: says.into(), how: how.into(), action: Action::Begin(params) }
}

/// The default run with the same service.
fn usual(params: &Params) -> Params {
    scenarios::with_lengths_of(&Params { nodes: params.nodes, ..Params::default() }, params.service)
}

fn try_out(params: Params) -> Option<Run> {
    params.checked().map(Run::of)
}

fn is_harmless(params: Params) -> bool {
    try_out(params).is_some_and(|run| run.losers().is_empty())
}

/// The run in which A writes after B has got the lock, but before B writes. The storage has not
/// seen the token of B yet, so it cannot refuse A.
fn gap(run: &Run, params: &Params) -> Option<Params> {
    let froze = run.client(ClientId::A).freezes.first()?.from;
    // With a long pause, B gets the lock when A's lease is over.
    let longer = Params {
        pause: (params.lease * 3).max(params.profile().finite_lease() + params.setup().handover()),
        ..*params
    };
    let next = try_out(longer)?.client(ClientId::B).got?;
    let tenth = Duration::from_millis(100);
    let pause = Duration::from_millis((next.since(froze) + tenth / 2).as_millis() / 100 * 100);
    let gap = Params { pause, ..*params };
    let is_new = pause > params.pause;
    (is_new && try_out(gap).is_some_and(|run| !run.losers().is_empty())).then_some(gap)
}

/// The first remedy that saves all the lost data. If none does, the first with which a client is
/// refused instead of losing its data.
fn remedy(run: &Run) -> Next {
    let params = &run.params;
    let losers = run.losers();
    let is_fenced = params.storage == Policy::Fencing;
    let fencing = Params { storage: Policy::Fencing, fence_reads: false, ..*params };
    let marked = Params { storage: Policy::Fencing, fence_reads: true, ..*params };
    let versions = Params { storage: Policy::Conditional, fence_reads: false, ..*params };
    let mut remedies = vec![("check versions", versions)];
    if params.profile().has_tokens {
        let reads = if is_fenced {
            "let reads show the token too"
        } else {
            "let reads show a fencing token too"
        };
        remedies.splice(0..0, [("turn on fencing tokens", fencing), (reads, marked)]);
    }
    if params.allows(Policy::Transaction) {
        let together = Params { storage: Policy::Transaction, ..*params };
        // A lock with a lease is a row, which the program has to check by itself.
        let how = if params.profile().has_lease() {
            "check the lock at commit, and replicate synchronously"
        } else {
            "write in the lock’s transaction"
        };
        remedies = vec![(how, together)];
    }
    remedies.retain(|(_, remedy)| remedy != params);
    let tried =
        remedies.iter().filter_map(|(how, remedy)| Some((*how, *remedy, try_out(*remedy)?)));
    let safe: Vec<(&str, Params, Run)> =
        tried.filter(|(_, _, run)| run.losers().is_empty()).collect();
    if is_fenced && let Some((how, gap, _)) = safe.iter().find(|(_, remedy, _)| remedy.fence_reads)
    {
        // Tokens are on, and data is lost all the same: this is about the gap, not about one
        // client.
        return Next {
            says: "Close this gap".into(),
            how: (*how).into(),
            action: Action::Remedy(*gap),
        };
    }
    let keeps = |run: &Run| {
        run.saved.last().is_some_and(|last| losers.iter().all(|loser| last.parts.contains(loser)))
    };
    let best = safe.iter().find(|(_, _, run)| keeps(run));
    let says = match (best, losers.as_slice()) {
        (None, _) => "Lose no data silently".into(),
        (Some(_), [one]) => format!("Save {} data", owners(&[*one])),
        (Some(_), _) => "Save their data".into(),
    };
    match best.or(safe.first()) {
        Some((how, remedy, _)) => {
            Next { says, how: (*how).into(), action: Action::Remedy(*remedy) }
        }
        None => begin("What if A freezes?", "", usual(params)),
    }
}
