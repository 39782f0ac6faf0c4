//! Determines which violations occurred in a run, whom they affected, and why. All text about the
//! outcome of a run is derived from this diagnosis.
//!
//! Causes are not inferred from the events. Instead, the simulation is rerun without a fault or
//! setting to see whether the violation disappears.

use std::cell::RefCell;

use locksim_model::activity::Activity;
use locksim_model::causes::ObservedFault;
use locksim_model::engine::StepBudget;
use locksim_model::trace::SpanKind;
use locksim_model::{
    ClientId, Duration, EventKind, Fault, Outcome, OutcomeClass, Property, Setup, Start, Time,
    Trace,
};
use locksim_params::faults::print_fault;
use locksim_params::{Key, Resolved, schema};

use super::run::{Run, work_overlaps};
use crate::sort::CompactSort as _;

/// The approximate limit on how many events are simulated while searching for the smallest set of
/// causes of one violation.
const MAX_SEARCH_EVENTS: usize = 300_000;

/// The diagnosis of a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Diagnosis {
    /// The outcome class of the run.
    pub class: OutcomeClass,
    /// The violations, most severe first.
    pub violations: Vec<DiagnosedViolation>,
}

/// One violation in a run, with its causes.
#[derive(Clone, PartialEq, Debug)]
pub struct DiagnosedViolation {
    /// The violated property. A late write is reported only if there was no lost update, duplicate
    /// or overlap. A missed job is reported only if the job eventually runs again.
    pub property: Property,
    /// The clients that lost data, wrote late or twice, or never acquired the lock, in alphabetical
    /// order.
    pub affected_clients: Vec<ClientId>,
    /// The smallest set of faults and settings that must be removed to prevent the violation. For
    /// example, if two faults would each cause it alone, the set contains both.
    ///
    /// For a very long run with many candidates, the search stops early. Every cause in the set is
    /// then still needed, but a different, smaller set may exist.
    pub causes: Vec<Cause>,
    /// Other faults and settings that the violation depends on. Removing any one of them also
    /// prevents it.
    ///
    /// There is one exception. If the violation needs a fault but any of several would do, and no
    /// fault is listed otherwise, this list contains all of those faults.
    pub conditions: Vec<Cause>,
}

/// Returns whether a property counts as violated. A late write does not count if the storage check
/// rules out a lost update.
pub fn is_violated(property: Property, outcome: &Outcome) -> bool {
    property.severity() < OutcomeClass::Incomplete
        && property.occurred_in(outcome)
        && !(property == Property::LateWrite && outcome.is_protected)
}

fn affected_clients(property: Property, trace: &Trace) -> Vec<ClientId> {
    let mut clients = match property {
        Property::LostUpdate => overwritten_clients(trace),
        Property::LeaseOverlap => first_lease_overlap(trace).into_iter().flatten().collect(),
        Property::WorkOverlap => {
            work_overlaps(trace).into_iter().flat_map(|overlap| overlap.clients).collect()
        }
        Property::Stuck => [&trace.outcome.waiting[..], &trace.outcome.dropped].concat(),
        other => involved_clients(trace, other),
    };
    clients.compact_sort();
    clients.dedup();
    clients
}

/// A fault or setting that can be removed from a run.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Cause {
    /// An injected fault.
    Fault(Fault),
    /// A URL parameter with a non-default value.
    Setting(&'static Key),
}

impl Cause {
    /// Returns whether the cause is a fault rather than a setting.
    pub fn is_fault(&self) -> bool {
        matches!(self, Cause::Fault(_))
    }

    /// Formats the cause as it appears in a URL: as an entry of `faults`, or as `key=value`. If the
    /// scenario implies the setting, the result names the scenario instead.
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

/// Diagnoses a run from its trace.
pub fn diagnose(run: &Resolved, trace: &Trace) -> Diagnosis {
    diagnose_within(run, trace, &StepBudget::unlimited())
}

/// Diagnoses a run within a step budget. The result is invalid if the budget is exhausted.
pub(super) fn diagnose_within(run: &Resolved, trace: &Trace, budget: &StepBudget) -> Diagnosis {
    let class = trace.outcome.class();
    let is_reported = |property: &Property| {
        is_violated(*property, &trace.outcome)
            && (*property != Property::LateWrite || class > OutcomeClass::Concurrent)
            && (*property != Property::MissedJob || !trace.outcome.is_stuck())
    };

    let reruns = Reruns { run, trace, budget, cache: RefCell::default() };
    let mut violations: Vec<DiagnosedViolation> = Vec::new();
    for property in Property::ALL.iter().copied().filter(is_reported) {
        let causes = find_causes(trace, property, &violations, &reruns);
        let mut conditions = candidate_causes(reruns.run);
        conditions.retain(|candidate| {
            !causes.contains(candidate)
                && !is_violated(property, &reruns.outcome_without(&[*candidate]))
        });
        if !causes.iter().chain(&conditions).any(Cause::is_fault) {
            conditions.extend(redundant_faults(property, &reruns));
        }
        violations.push(DiagnosedViolation {
            property,
            affected_clients: affected_clients(property, trace),
            causes,
            conditions,
        });
    }
    Diagnosis { class, violations }
}

/// A helper that reruns a simulation with selected causes removed. It caches the reruns that remove
/// a single cause, because they are needed again for every violation.
struct Reruns<'a> {
    run: &'a Resolved,
    trace: &'a Trace,
    budget: &'a StepBudget,
    cache: RefCell<Vec<(Cause, Outcome)>>,
}

impl Reruns<'_> {
    fn outcome_without(&self, causes: &[Cause]) -> Outcome {
        let mut cache = self.cache.borrow_mut();
        if let Some((_, outcome)) = cache.iter().find(|(cause, _)| [*cause] == causes) {
            return outcome.clone();
        }
        let outcome =
            Outcome::with_budget(&rerun_without(self.run, self.trace, causes), self.budget);
        if let [cause] = causes {
            cache.push((*cause, outcome.clone()));
        }
        outcome
    }
}

impl DiagnosedViolation {
    /// Returns whether `cause` is among the causes or the conditions of the violation.
    pub fn depends_on(&self, cause: Cause) -> bool {
        self.causes.contains(&cause) || self.conditions.contains(&cause)
    }
}

impl Diagnosis {
    /// Returns the violation that determines the outcome class, if one does.
    pub fn decisive_violation(&self) -> Option<&DiagnosedViolation> {
        self.violations.iter().find(|violation| violation.property.severity() == self.class)
    }

    /// Returns the distinct causes of all violations. Removing all of them eliminates every
    /// violation.
    pub fn causes(&self) -> Vec<Cause> {
        all_causes(&self.violations)
    }
}

fn all_causes(violations: &[DiagnosedViolation]) -> Vec<Cause> {
    let mut all = Vec::new();
    for cause in violations.iter().flat_map(|violation| &violation.causes) {
        if !all.contains(cause) {
            all.push(*cause);
        }
    }
    all
}

/// Returns the run with the given faults removed and the given settings reset to their defaults.
pub fn without_causes(run: &Resolved, causes: &[Cause]) -> Resolved {
    run.to_custom().edit(|params| {
        params.faults = params.faults.filter_map(|_, fault| {
            if causes.contains(&Cause::Fault(fault)) { None } else { Some(fault) }
        });
        for cause in causes {
            match cause {
                // The default would leave it to the library whether a job waits.
                Cause::Setting(key)
                    if *key == &schema::MAX_WAIT && params.workload.is_scheduled() =>
                {
                    params.max_wait = Some(Duration::ZERO);
                }
                Cause::Setting(key) => params.set(key, key.default_value()),
                Cause::Fault(_) => {}
            }
        }
    })
}

/// Returns the setup of [`without_causes`], which runs at least until the last fault of `trace`.
/// Removing that fault would otherwise shorten the run, and could hide an unrelated violation.
pub fn rerun_without(run: &Resolved, trace: &Trace, causes: &[Cause]) -> Setup {
    let is_shortened = run.setup().workload.kind().repeats() && causes.iter().any(Cause::is_fault);
    let until = if is_shortened { trace.last_fault_at.unwrap_or(Time::ZERO) } else { Time::ZERO };
    Setup { min_duration: until.since(Time::ZERO), ..*without_causes(run, causes).setup() }
}

/// Returns whether one of `faults`, or one that never takes effect, would hit the work of another holder,
/// or of none, in the run without `causes`.
/// Faults that start at a fixed time do not move with the events around them, so such a rerun says
/// nothing about `causes` themselves.
pub fn shifts_faults(
    run: &Run,
    causes: &[Cause],
    faults: &[ObservedFault],
    budget: &StepBudget,
) -> bool {
    if timed_faults(run, faults).next().is_none() {
        return false;
    }
    let rerun = Trace::with_budget(&rerun_without(&run.resolved, &run.trace, causes), budget);
    shifted_faults(run, &rerun, faults).next().is_some()
}

/// Iterates over the faults that are [shifted](shifts_faults) in `rerun`.
pub(crate) fn shifted_faults(
    run: &Run,
    rerun: &Trace,
    faults: &[ObservedFault],
) -> impl Iterator<Item = Fault> {
    timed_faults(run, faults).filter(|&fault| is_shifted(run, rerun, fault))
}

/// Returns whether `fault` hits the work of another holder, or of none, in `rerun`.
pub(crate) fn is_shifted(run: &Run, rerun: &Trace, fault: Fault) -> bool {
    hit_holder(rerun, fault) != hit_holder(&run.trace, fault)
}

/// Iterates over those of `faults`, and of the faults that never take effect, that start at a fixed time.
fn timed_faults(run: &Run, faults: &[ObservedFault]) -> impl Iterator<Item = Fault> {
    let all = faults.iter().map(|observed| observed.fault).chain(run.inactive_faults());
    all.filter(|fault| matches!(fault.start, Start::At(_)))
}

/// Returns the holder that is at work when `fault` takes effect.
pub(crate) fn hit_holder(trace: &Trace, fault: Fault) -> Option<ClientId> {
    let observed = trace.causes.faults.iter().find(|observed| observed.fault == fault)?;
    let mut earlier = trace.events[..observed.event].iter().rev();
    let holder = earlier.find_map(|event| match event.kind {
        EventKind::Granted { client, .. } => Some(Some(client)),
        EventKind::LockEnded { .. } => Some(None),
        _ => None,
    })??;
    let last = trace.causes.activity_before(holder, observed.span.from);
    let is_done =
        last.is_some_and(|own| matches!(own.activity, Activity::Idle | Activity::Releasing));
    if is_done { None } else { Some(holder) }
}

/// Returns every fault and setting that could be a cause: first client bugs, then faults, then
/// other settings. If two sets of causes are equally small, the diagnosis prefers the set that
/// comes first in this order.
///
/// Longer faults come first. Faults of equal duration are in the reverse order of the fault list.
pub fn candidate_causes(run: &Resolved) -> Vec<Cause> {
    use schema::*;
    // These parameters define what is being simulated. Changing one would not fix the run but
    // replace it with a different run.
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
    // Blame the period and the lease last, because every job and every lock needs one, and the
    // default is no more correct than the user's.
    let last = [&EVERY, &LEASE];
    let custom = *run.to_custom().params();
    let others = KEYS
        .iter()
        .copied()
        .filter(|key| ![&fixed[..], &bugs, &likely, &last].iter().any(|keys| keys.contains(key)));
    let is_changed = |key: &&Key| {
        if *key == &MAX_WAIT && custom.workload.is_scheduled() {
            return run.setup().jobs_wait()
                && (custom.max_wait.is_some()
                    || custom.tries.is_none()
                    || run.setup().client_rules.keys().blocks_by_default);
        }
        custom.get(key) != key.default_value() && (key.is_relevant)(&custom)
    };
    let mut faults = run.setup().faults.to_vec();
    faults.compact_sort_by_key(|fault| fault.duration());
    (bugs.into_iter().filter(is_changed).map(Cause::Setting))
        .chain(faults.into_iter().rev().map(Cause::Fault))
        .chain(likely.into_iter().chain(others).chain(last).filter(is_changed).map(Cause::Setting))
        .collect()
}

fn find_causes(
    trace: &Trace,
    property: Property,
    more_severe: &[DiagnosedViolation],
    reruns: &Reruns,
) -> Vec<Cause> {
    let known = all_causes(more_severe);
    let rerun = |causes: &[Cause]| reruns.outcome_without(causes);
    // One fault can mask another. Check that the violations also disappear when these causes are
    // removed together with the causes found earlier.
    let fixes = |causes: &[Cause]| {
        !is_violated(property, &rerun(causes))
            && (known.is_empty() || {
                let outcome = rerun(&[&known, causes].concat());
                !is_violated(property, &outcome)
                    && more_severe
                        .iter()
                        .all(|violation| !is_violated(violation.property, &outcome))
            })
    };
    let candidates = candidate_causes(reruns.run);
    let mut runs_left = candidates.len() + MAX_SEARCH_EVENTS / trace.events.len().max(100);
    let smallest = (1..candidates.len())
        .find_map(|size| find_subset(&candidates, size, &[], &mut runs_left, &fixes));
    smallest.unwrap_or_else(|| minimize_causes(candidates, fixes))
}

/// Returns the faults that must all be removed to prevent a violation, because each would cause it
/// alone. Returns an empty list if the run has fewer than two faults, or if the violation also
/// occurs without faults.
fn redundant_faults(property: Property, reruns: &Reruns) -> Vec<Cause> {
    let faults: Vec<Cause> =
        candidate_causes(reruns.run).into_iter().filter(Cause::is_fault).collect();
    let fixes = |causes: &[Cause]| !is_violated(property, &reruns.outcome_without(causes));
    if faults.len() > 1 && fixes(&faults) { minimize_causes(faults, fixes) } else { Vec::new() }
}

/// Drops causes one at a time as long as the remaining set still satisfies `fixes`.
fn minimize_causes(mut causes: Vec<Cause>, fixes: impl Fn(&[Cause]) -> bool) -> Vec<Cause> {
    while let Some(fewer) = (0..causes.len())
        .rev()
        .map(|index| [&causes[..index], &causes[index + 1..]].concat())
        .find(|fewer| !fewer.is_empty() && fixes(fewer))
    {
        causes = fewer;
    }
    causes
}

/// Tries each way of adding `size` candidates to `chosen`, and returns the first set that satisfies
/// `fixes`. Gives up when `runs_left` reaches zero.
fn find_subset(
    candidates: &[Cause],
    size: usize,
    chosen: &[Cause],
    runs_left: &mut usize,
    fixes: &impl Fn(&[Cause]) -> bool,
) -> Option<Vec<Cause>> {
    if *runs_left == 0 {
        return None;
    }
    if size == 0 {
        *runs_left -= 1;
        return if fixes(chosen) { Some(chosen.to_vec()) } else { None };
    }

    candidates.iter().enumerate().find_map(|(index, &candidate)| {
        find_subset(
            &candidates[index + 1..],
            size - 1,
            &[chosen, &[candidate]].concat(),
            runs_left,
            fixes,
        )
    })
}

/// Returns the clients whose write was overwritten by a client that had not read it. A client that
/// writes its single update again loses nothing of its own.
fn overwritten_clients(trace: &Trace) -> Vec<ClientId> {
    let is_recurring = trace.setup.workload.kind().repeats();
    let mut accepted = Vec::new();
    let mut overwritten = Vec::new();
    for event in &trace.events {
        if let EventKind::WriteAccepted { write, version } = event.kind {
            overwritten.extend(
                accepted
                    .iter()
                    .rev()
                    .take_while(|(_, unread)| *unread > write.base_version)
                    .map(|(client, _)| *client)
                    .filter(|client| is_recurring || *client != write.client),
            );
            accepted.push((write.client, version));
        }
    }
    overwritten
}

fn first_lease_overlap(trace: &Trace) -> Option<[ClientId; 2]> {
    let mut leases = trace.spans();
    leases.retain(|span| span.kind == SpanKind::LocalLease && span.from < span.to);
    let pair = leases.windows(2).find(|pair| pair[1].from < pair[0].to)?;
    Some([pair[0].client, pair[1].client])
}

/// Returns the clients whose writes or other events prove that a property occurred.
fn involved_clients(trace: &Trace, property: Property) -> Vec<ClientId> {
    let proofs = trace.proofs().into_iter().filter(|proof| proof.property == property);
    let writer = |event: usize| match trace.events[event].kind {
        EventKind::WriteAccepted { write, .. } => Some(write.client),
        _ => trace.events[event].client(),
    };
    proofs.flat_map(|proof| proof.events).filter_map(writer).collect()
}
