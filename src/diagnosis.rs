//! What went wrong in a run, for whom, and why. Everything that is said about how a run ends only
//! puts this into words.
//!
//! Causes are not guessed from the events. They are found by running again without them.

use std::cell::RefCell;

use crate::link::faults::print_fault;
use crate::link::{Key, Query, schema};
use crate::sim::{
    ClientId, Duration, EventKind, Fact, Fault, FaultKind, Outcome, OutcomeClass, Setup, SpanKind,
    Start, Trace, Workload, limits,
};

/// About how many events the search for one smallest set of causes may simulate.
const BUDGET: usize = 300_000;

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
    /// What happened.
    pub harm: Harm,
    /// To whom, in alphabetical order.
    pub victims: Vec<ClientId>,
    /// A smallest set without which the harm disappears. If each of two faults is enough, it has
    /// both. In a very long run with many suspects it is only minimal: none of it can be left out.
    pub causes: Vec<Cause>,
    /// What else the harm needs: without any one of these, it disappears too. If it needs one of
    /// several faults, and no fault is named otherwise, all of those are here.
    pub conditions: Vec<Cause>,
}

/// What can go wrong, the worst first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Harm {
    /// A write replaced data that its sender had not read. The victims wrote that data.
    LostUpdate,
    /// The victims sent an e-mail that had been sent already.
    Duplicate,
    /// The victims had valid leases at the same time.
    LeaseOverlap,
    /// The victims wrote without the lock, and no check stood in the way. It is reported only if no
    /// update was lost.
    LateWrite,
    /// The victims never got the lock, or nobody saved anything.
    NoProgress,
    /// A period had no job. It has no victims, and is reported only if the job runs again.
    MissedJob,
    /// The victims gave up leading while the lock was still theirs.
    Stepdown,
}

impl Harm {
    const ALL: [Harm; 7] = [
        Harm::LostUpdate,
        Harm::Duplicate,
        Harm::LeaseOverlap,
        Harm::LateWrite,
        Harm::NoProgress,
        Harm::MissedJob,
        Harm::Stepdown,
    ];

    /// Whether it happened in a run.
    pub fn is_in(self, outcome: &Outcome) -> bool {
        match self {
            Harm::LostUpdate => outcome.lost_updates > 0,
            Harm::LeaseOverlap => !outcome.lease_overlap.is_zero(),
            Harm::LateWrite => outcome.late_accepted > 0 && !outcome.is_guarded,
            Harm::NoProgress => outcome.is_stuck(),
            Harm::Duplicate => outcome.duplicates > 0,
            Harm::MissedJob => outcome.missed > 0,
            Harm::Stepdown => outcome.stepdowns > 0,
        }
    }

    fn victims(self, trace: &Trace) -> Vec<ClientId> {
        let mut victims = match self {
            Harm::LostUpdate => overwritten(trace),
            Harm::LeaseOverlap => first_overlap(trace).into_iter().flatten().collect(),
            Harm::LateWrite => involved(trace, Fact::LateAccepted),
            Harm::Duplicate => involved(trace, Fact::Duplicates),
            Harm::Stepdown => involved(trace, Fact::Stepdowns),
            Harm::MissedJob => Vec::new(),
            Harm::NoProgress => [&trace.outcome.waiting[..], &trace.outcome.dropped].concat(),
        };
        victims.sort_unstable();
        victims.dedup();
        victims
    }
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
    pub(crate) fn is_fault(&self) -> bool {
        matches!(self, Cause::Fault(_))
    }

    /// As a link writes it: an entry of `faults`, or `key=value`. A setting that only comes with
    /// the scenario is written as that scenario.
    pub fn print(&self, setup: &Setup) -> String {
        let key = match self {
            Cause::Fault(fault) => return print_fault(fault),
            Cause::Setting(key) => *key,
        };
        let given = Query::from(*setup.params());
        let is_implied = (key.get)(&given) != (key.get)(&setup.as_custom().into());
        let key = if is_implied { &schema::SCENARIO } else { key };
        format!("{}={}", key.name, key.kind.print((key.get)(&given)))
    }
}

/// Diagnoses a run.
pub fn diagnose(trace: &Trace) -> Diagnosis {
    let class = trace.outcome.class();
    let is_reported = |harm: &Harm| {
        harm.is_in(&trace.outcome)
            && (*harm != Harm::LateWrite || class > OutcomeClass::Duplicated)
            && (*harm != Harm::MissedJob || !trace.outcome.is_stuck())
    };
    let reruns = Reruns { setup: &trace.setup, known: RefCell::default() };
    let mut findings: Vec<Finding> = Vec::new();
    for harm in Harm::ALL.into_iter().filter(is_reported) {
        let causes = causes(trace, harm, &findings, &reruns);
        let mut conditions = suspects(&trace.setup);
        conditions.retain(|it| !causes.contains(it) && !harm.is_in(&reruns.without(&[*it])));
        if !causes.iter().chain(&conditions).any(Cause::is_fault) {
            conditions.extend(redundant_faults(harm, &reruns));
        }
        findings.push(Finding { harm, victims: harm.victims(trace), causes, conditions });
    }
    Diagnosis { class, findings }
}

/// Runs a setup without some causes. Every harm asks about each single suspect, so those runs are
/// made once.
struct Reruns<'a> {
    setup: &'a Setup,
    known: RefCell<Vec<(Cause, Outcome)>>,
}

impl Reruns<'_> {
    fn without(&self, causes: &[Cause]) -> Outcome {
        let mut known = self.known.borrow_mut();
        if let Some((_, outcome)) = known.iter().find(|(cause, _)| [*cause] == causes) {
            return outcome.clone();
        }
        let outcome = Outcome::of(without(self.setup, causes));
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
pub fn without(setup: &Setup, causes: &[Cause]) -> Setup {
    let mut query = Query::from(setup.as_custom());
    let repeats = query.params.workload != Workload::Update;
    let left = |fault: &Fault| match causes.contains(&Cause::Fault(*fault)) {
        true => repeats.then(|| placeholder(*fault)),
        false => Some(*fault),
    };
    query.params.faults =
        query.params.faults.iter().filter_map(left).collect::<Vec<_>>().iter().collect();
    for cause in causes {
        if let Cause::Setting(key) = cause {
            (key.set)(&mut query, key.default());
        }
    }
    query.setup()
}

/// A fault without any effect, at the end of another one. A job or a leader runs until its last
/// fault, and a fault must not be blamed just because the run is shorter without it.
fn placeholder(Fault { start, kind }: Fault) -> Fault {
    let start = match start {
        Start::At(at) => Start::At((at + kind.length()).min(limits::LATEST)),
        Start::After { client, anchor, offset } => Start::After {
            client,
            anchor,
            offset: (offset + kind.length()).min(*limits::FAULT.end()),
        },
    };
    Fault { start, kind: FaultKind::Outage { length: Duration::ZERO } }
}

/// All that can be taken out of a run. Where several explanations are equally small, the earlier
/// one wins: bugs of clients, then faults, then other settings. The longest fault comes first, and
/// of equally long ones the last in the list.
pub fn suspects(setup: &Setup) -> Vec<Cause> {
    use schema::*;
    // These say which run it is. Another value makes another run, and not a mended one.
    let fixed = [&SERVICE, &WORKLOAD, &SCENARIO, &STORAGE, &MARK, &TOKEN, &PAUSE, &FAULTS, &SEED];
    let bugs = [&RELEASE, &EXTEND, &RECHECK, &UNLOCK, &POOL];
    let likely = [&JOB, &WORK, &RENEW, &LATENCY, &LEASE];
    let query = Query::from(setup.as_custom());
    let others = KEYS
        .iter()
        .copied()
        .filter(|key| ![&fixed[..], &bugs, &likely].iter().any(|keys| keys.contains(key)));
    let is_changed =
        |key: &&Key| (key.get)(&query) != key.default() && (key.matters)(&query.params);
    let mut faults = setup.faults();
    faults.sort_by_key(|fault| fault.kind.length());
    (bugs.into_iter().filter(is_changed).map(Cause::Setting))
        .chain(faults.into_iter().rev().map(Cause::Fault))
        .chain(likely.into_iter().chain(others).filter(is_changed).map(Cause::Setting))
        .collect()
}

fn causes(trace: &Trace, harm: Harm, worse: &[Finding], reruns: &Reruns) -> Vec<Cause> {
    let known = all_causes(worse);
    let run = |causes: &[Cause]| reruns.without(causes);
    // One fault can mask another. So the causes have to work together with the known ones too.
    let cures = |causes: &[Cause]| {
        !harm.is_in(&run(causes))
            && (known.is_empty() || {
                let outcome = run(&[&known, causes].concat());
                !harm.is_in(&outcome) && worse.iter().all(|finding| !finding.harm.is_in(&outcome))
            })
    };
    let suspects = suspects(&trace.setup);
    let mut runs_left = suspects.len() + BUDGET / trace.events.len().max(100);
    let smallest = (1..suspects.len())
        .find_map(|size| first_subset(&suspects, size, &[], &mut runs_left, &cures));
    smallest.unwrap_or_else(|| minimized(suspects, cures))
}

/// The faults that all have to go for a harm to go. Empty if it needs no fault.
fn redundant_faults(harm: Harm, reruns: &Reruns) -> Vec<Cause> {
    let faults: Vec<Cause> = suspects(reruns.setup).into_iter().filter(Cause::is_fault).collect();
    let cures = |causes: &[Cause]| !harm.is_in(&reruns.without(causes));
    if faults.len() > 1 && cures(&faults) { minimized(faults, cures) } else { Vec::new() }
}

/// Leaves out one cause after another, for as long as the rest `cures`.
fn minimized(mut causes: Vec<Cause>, cures: impl Fn(&[Cause]) -> bool) -> Vec<Cause> {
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
fn first_subset(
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
        first_subset(
            &suspects[index + 1..],
            size - 1,
            &[chosen, &[suspect]].concat(),
            runs_left,
            cures,
        )
    })
}

/// Who saved something between another write's read and its arrival.
fn overwritten(trace: &Trace) -> Vec<ClientId> {
    let (mut saved, mut victims) = (Vec::new(), Vec::new());
    for event in &trace.events {
        if let EventKind::WriteAccepted { write, version } = event.kind {
            victims.extend(
                saved
                    .iter()
                    .rev()
                    .take_while(|(_, unread)| *unread > write.base)
                    .map(|(client, _)| *client),
            );
            saved.push((write.client, version));
        }
    }
    victims
}

fn first_overlap(trace: &Trace) -> Option<[ClientId; 2]> {
    let mut leases = trace.spans();
    leases.retain(|span| span.kind == SpanKind::Promise && span.from < span.to);
    let pair = leases.windows(2).find(|pair| pair[1].from < pair[0].to)?;
    Some([pair[0].client, pair[1].client])
}

/// The clients whose writes or other events prove a fact.
fn involved(trace: &Trace, fact: Fact) -> Vec<ClientId> {
    let proofs = trace.proofs().into_iter().filter(|proof| proof.fact == fact);
    let writer = |event: usize| match trace.events[event].kind {
        EventKind::WriteAccepted { write, .. } => Some(write.client),
        _ => trace.events[event].client(),
    };
    proofs.flat_map(|proof| proof.events).filter_map(writer).collect()
}
