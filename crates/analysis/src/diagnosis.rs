//! What went wrong in a run, for whom, and why. Everything that is said about how a run ends only
//! puts this into words.
//!
//! Causes are not guessed from the events. They are found by running again without them.

use std::cell::RefCell;

use locksim_model::{
    ClientId, Duration, EventKind, Fault, Outcome, OutcomeClass, Property, SpanKind, Start,
    StepBudget, Trace,
};
use locksim_params::faults::print_fault;
use locksim_params::{Key, Resolved, ranges, schema};

use super::run::work_overlaps;

/// About how many events the search for one smallest set of causes may simulate.
const MAX_SEARCH_EVENTS: usize = 300_000;

/// The diagnosis of a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Diagnosis {
    /// How the run ended.
    pub class: OutcomeClass,
    /// Its harms, the worst first.
    pub findings: Vec<Finding>,
}

/// One harm of a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Finding {
    /// What happened. A late write is reported only if nothing was lost, done twice or done at
    /// once, and a missed job only if the job runs again.
    pub property: Property,
    /// Whose data was lost, who wrote late or twice, or who went without the lock. In alphabetical
    /// order.
    pub affected_clients: Vec<ClientId>,
    /// A smallest set without which the harm disappears. If each of two faults is enough, it has
    /// both. In a very long run with many suspects it is only minimal: none of it can be left out.
    pub causes: Vec<Cause>,
    /// What else the harm needs: without any one of these, it disappears too. If it needs one of
    /// several faults, and no fault is named otherwise, all of those are here.
    pub conditions: Vec<Cause>,
}

/// Whether a property does harm in a run. A late write does none where a check rules a loss out.
pub fn is_violated(property: Property, outcome: &Outcome) -> bool {
    property.severity() < OutcomeClass::Incomplete
        && property.occurred_in(outcome)
        && !(property == Property::LateWrite && outcome.is_protected)
}

fn affected_clients(harm: Property, trace: &Trace) -> Vec<ClientId> {
    let mut victims = match harm {
        Property::LostUpdate => overwritten_clients(trace),
        Property::LeaseOverlap => first_lease_overlap(trace).into_iter().flatten().collect(),
        Property::WorkOverlap => {
            work_overlaps(trace).into_iter().flat_map(|it| it.clients).collect()
        }
        Property::Stuck => [&trace.outcome.waiting[..], &trace.outcome.dropped].concat(),
        other => involved_clients(trace, other),
    };
    victims.sort_unstable();
    victims.dedup();
    victims
}

/// Something that can be taken out of a run.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Cause {
    /// A fault.
    Fault(Fault),
    /// A key of the link that does not have its default value.
    Setting(&'static Key),
}

impl Cause {
    /// Returns whether the cause is a fault, and not a setting.
    pub fn is_fault(&self) -> bool {
        matches!(self, Cause::Fault(_))
    }

    /// As a link writes it: an entry of `faults`, or `key=value`. A setting that only comes with
    /// the scenario is written as that scenario.
    pub fn to_query_text(&self, run: &Resolved) -> String {
        let key = match self {
            Cause::Fault(fault) => return print_fault(fault),
            Cause::Setting(key) => *key,
        };
        let is_implied = run.params().get(key) != run.to_custom().params().get(key);
        let key = if is_implied { &schema::SCENARIO } else { key };
        format!("{}={}", key.name, key.kind.print(run.params().get(key)))
    }
}

/// Diagnoses a run whose trace is given.
pub fn diagnose(run: &Resolved, trace: &Trace) -> Diagnosis {
    diagnose_within(run, trace, &StepBudget::unlimited())
}

/// The same. It means nothing if the budget is spent afterwards.
pub(super) fn diagnose_within(run: &Resolved, trace: &Trace, budget: &StepBudget) -> Diagnosis {
    let class = trace.outcome.class();
    let is_reported = |harm: &Property| {
        is_violated(*harm, &trace.outcome)
            && (*harm != Property::LateWrite || class > OutcomeClass::Concurrent)
            && (*harm != Property::MissedJob || !trace.outcome.is_stuck())
    };
    let reruns = Reruns { run, budget, cache: RefCell::default() };
    let mut findings: Vec<Finding> = Vec::new();
    for property in Property::ALL.iter().copied().filter(is_reported) {
        let causes = find_causes(trace, property, &findings, &reruns);
        let mut conditions = candidate_causes(reruns.run);
        conditions.retain(|it| {
            !causes.contains(it) && !is_violated(property, &reruns.outcome_without(&[*it]))
        });
        if !causes.iter().chain(&conditions).any(Cause::is_fault) {
            conditions.extend(redundant_faults(property, &reruns));
        }
        findings.push(Finding {
            property,
            affected_clients: affected_clients(property, trace),
            causes,
            conditions,
        });
    }
    Diagnosis { class, findings }
}

/// Runs a link without some causes. Every harm asks about each single suspect, so those runs are
/// made once.
struct Reruns<'a> {
    run: &'a Resolved,
    budget: &'a StepBudget,
    cache: RefCell<Vec<(Cause, Outcome)>>,
}

impl Reruns<'_> {
    fn outcome_without(&self, causes: &[Cause]) -> Outcome {
        let mut known = self.cache.borrow_mut();
        if let Some((_, outcome)) = known.iter().find(|(cause, _)| [*cause] == causes) {
            return outcome.clone();
        }
        let outcome = Outcome::with_budget(*without_causes(self.run, causes).setup(), self.budget);
        if let [cause] = causes {
            known.push((*cause, outcome.clone()));
        }
        outcome
    }
}

impl Diagnosis {
    /// The causes of all harms, each once. Without all of them, all harms are gone.
    pub fn causes(&self) -> Vec<Cause> {
        all_causes(&self.findings)
    }
}

fn all_causes(findings: &[Finding]) -> Vec<Cause> {
    let mut all = Vec::new();
    for cause in findings.iter().flat_map(|finding| &finding.causes) {
        if !all.contains(cause) {
            all.push(*cause);
        }
    }
    all
}

/// The same run without some faults, and with the defaults of some settings.
pub fn without_causes(run: &Resolved, causes: &[Cause]) -> Resolved {
    let repeats = run.setup().workload.kind().repeats();
    run.to_custom().edit(|params| {
        params.faults =
            params.faults.filter_map(|_, fault| match causes.contains(&Cause::Fault(fault)) {
                true => repeats.then(|| noop_fault(fault)),
                false => Some(fault),
            });
        for cause in causes {
            if let Cause::Setting(key) = cause {
                params.set(key, key.default_value());
            }
        }
    })
}

/// A fault without any effect, at the end of another one. A job or a leader runs until its last
/// fault, and a fault must not be blamed just because the run is shorter without it.
fn noop_fault(fault: Fault) -> Fault {
    let start = match fault.start {
        Start::At(at) => Start::At((at + fault.duration()).min(ranges::MAX_FAULT_START)),
        Start::After { client, anchor, offset } => Start::After {
            client,
            anchor,
            offset: (offset + fault.duration()).min(*ranges::FAULT.end()),
        },
    };
    Fault::outage(Duration::ZERO).with_start(start)
}

/// All that can be taken out of a run. Where several explanations are equally small, the earlier
/// one wins: bugs of clients, then faults, then other settings. The longest fault comes first, and
/// of equally long ones the last in the list.
pub fn candidate_causes(run: &Resolved) -> Vec<Cause> {
    use schema::*;
    // These say which run it is. Another value makes another run, and not a mended one.
    let fixed = [
        &LIBRARY,
        &SERVICE,
        &WORKLOAD,
        &SCENARIO,
        &STORAGE,
        &FENCE_READS,
        &TOKEN,
        &PAUSE,
        &FAULTS,
        &SEED,
    ];
    let bugs = [&RELEASE, &EXTEND, &RECHECK, &UNLOCK, &POOL];
    let likely = [&CLIENT_A, &WORK, &RENEW, &LATENCY];
    // Every lock has some lease. Ours is no more right than the reader’s, so it is blamed last.
    let last = [&LEASE];
    let custom = *run.to_custom().params();
    let others = KEYS
        .iter()
        .copied()
        .filter(|key| ![&fixed[..], &bugs, &likely, &last].iter().any(|keys| keys.contains(key)));
    let is_changed =
        |key: &&Key| custom.get(key) != key.default_value() && (key.is_relevant)(&custom);
    let mut faults = run.setup().faults.to_vec();
    faults.sort_by_key(|fault| fault.duration());
    (bugs.into_iter().filter(is_changed).map(Cause::Setting))
        .chain(faults.into_iter().rev().map(Cause::Fault))
        .chain(likely.into_iter().chain(others).chain(last).filter(is_changed).map(Cause::Setting))
        .collect()
}

fn find_causes(trace: &Trace, harm: Property, worse: &[Finding], reruns: &Reruns) -> Vec<Cause> {
    let known = all_causes(worse);
    let run = |causes: &[Cause]| reruns.outcome_without(causes);
    // One fault can mask another. So the causes have to work together with the known ones too.
    let cures = |causes: &[Cause]| {
        !is_violated(harm, &run(causes))
            && (known.is_empty() || {
                let outcome = run(&[&known, causes].concat());
                !is_violated(harm, &outcome)
                    && worse.iter().all(|finding| !is_violated(finding.property, &outcome))
            })
    };
    let suspects = candidate_causes(reruns.run);
    let mut runs_left = suspects.len() + MAX_SEARCH_EVENTS / trace.events.len().max(100);
    let smallest = (1..suspects.len())
        .find_map(|size| find_subset(&suspects, size, &[], &mut runs_left, &cures));
    smallest.unwrap_or_else(|| minimize_causes(suspects, cures))
}

/// The faults that all have to go for a harm to go. Empty if it needs no fault.
fn redundant_faults(harm: Property, reruns: &Reruns) -> Vec<Cause> {
    let faults: Vec<Cause> =
        candidate_causes(reruns.run).into_iter().filter(Cause::is_fault).collect();
    let cures = |causes: &[Cause]| !is_violated(harm, &reruns.outcome_without(causes));
    if faults.len() > 1 && cures(&faults) { minimize_causes(faults, cures) } else { Vec::new() }
}

/// Leaves out one cause after another, for as long as the rest `cures`.
fn minimize_causes(mut causes: Vec<Cause>, cures: impl Fn(&[Cause]) -> bool) -> Vec<Cause> {
    while let Some(fewer) = (0..causes.len())
        .rev()
        .map(|index| [&causes[..index], &causes[index + 1..]].concat())
        .find(|fewer| !fewer.is_empty() && cures(fewer))
    {
        causes = fewer;
    }
    causes
}

/// The first set that `cures`, of `chosen` and `size` more suspects.
fn find_subset(
    suspects: &[Cause],
    size: usize,
    chosen: &[Cause],
    runs_left: &mut usize,
    cures: &impl Fn(&[Cause]) -> bool,
) -> Option<Vec<Cause>> {
    if *runs_left == 0 {
        return None;
    }
    if size == 0 {
        *runs_left -= 1;
        return cures(chosen).then(|| chosen.to_vec());
    }
    suspects.iter().enumerate().find_map(|(index, &suspect)| {
        find_subset(
            &suspects[index + 1..],
            size - 1,
            &[chosen, &[suspect]].concat(),
            runs_left,
            cures,
        )
    })
}

/// Who saved something between another write's read and its arrival.
fn overwritten_clients(trace: &Trace) -> Vec<ClientId> {
    let (mut saved, mut victims) = (Vec::new(), Vec::new());
    for event in &trace.events {
        if let EventKind::WriteAccepted { write, version } = event.kind {
            victims.extend(
                saved
                    .iter()
                    .rev()
                    .take_while(|(_, unread)| *unread > write.base_version)
                    .map(|(client, _)| *client),
            );
            saved.push((write.client, version));
        }
    }
    victims
}

fn first_lease_overlap(trace: &Trace) -> Option<[ClientId; 2]> {
    let mut leases = trace.spans();
    leases.retain(|span| span.kind == SpanKind::LocalLease && span.from < span.to);
    let pair = leases.windows(2).find(|pair| pair[1].from < pair[0].to)?;
    Some([pair[0].client, pair[1].client])
}

/// The clients whose writes or other events prove a property.
fn involved_clients(trace: &Trace, property: Property) -> Vec<ClientId> {
    let proofs = trace.proofs().into_iter().filter(|proof| proof.property == property);
    let writer = |event: usize| match trace.events[event].kind {
        EventKind::WriteAccepted { write, .. } => Some(write.client),
        _ => trace.events[event].client(),
    };
    proofs.flat_map(|proof| proof.events).filter_map(writer).collect()
}
