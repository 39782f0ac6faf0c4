//! What several tests need.

pub mod model;
mod random;
pub mod schedules;
pub mod sweep;

use std::sync::LazyLock;

use locksim_analysis::search::Scope;
use locksim_analysis::{Run, explain};
use locksim_model::{
    ClientId, Duration, Ended, Event, EventKind, OutcomeClass, Policy, ServiceKind, Span, SpanKind,
    Time, Token, Trace, WorkloadKind, Write,
};
use locksim_params::{Bounds, Key, Params, Query};
use locksim_view::text::{Verdict, verdict};
pub use random::{any_setups, custom_setups, long_setups, sample, setups, workload_setups};

/// The client that the fault of every scenario happens to.
pub const A: ClientId = ClientId::A;
/// The client that asks second.
pub const B: ClientId = ClientId::B;

/// The third client.
pub fn c() -> ClientId {
    ClientId::first(3).last().expect("there are three")
}

/// A trace, and the parameters that made it.
#[derive(Clone, PartialEq, Debug)]
pub struct Played {
    pub params: Params,
    pub trace: Trace,
}

impl Played {
    /// Its events, sorted by what they mean.
    pub fn sorted(&self) -> Run {
        Run::from_trace(self.params, self.trace.clone())
    }
}

impl std::ops::Deref for Played {
    type Target = Trace;

    fn deref(&self) -> &Trace {
        &self.trace
    }
}

/// Runs what the test describes.
pub fn run(params: Params) -> Played {
    let params = params.checked().expect("the test's parameters are possible");
    Played { params, trace: Trace::of(params.setup()) }
}

/// Runs what a link says.
pub fn linked(link: &str) -> Played {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    run(query.params)
}

/// The page's verdict on a run, with plain spaces.
pub fn said(trace: &Played) -> String {
    let verdict = verdict_of(&trace.sorted());
    format!("{} {}", verdict.title, verdict.reason).replace('\u{a0}', " ")
}

/// The link of a setup.
pub fn link(params: &Params) -> String {
    Query::from(*params).print()
}

/// Every service with every policy that it can have.
pub fn services_and_policies() -> impl Iterator<Item = Params> {
    let all = ServiceKind::ALL.iter().flat_map(|&service| {
        Policy::ALL.iter().map(move |&storage| Params { service, storage, ..Params::default() })
    });
    all.filter(|params| params.allows(params.storage))
}

fn services_that(are: fn(&Params) -> bool) -> Vec<ServiceKind> {
    let are = |service: &ServiceKind| are(&Params { service: *service, ..Params::default() });
    ServiceKind::ALL.iter().copied().filter(are).collect()
}

/// The services that hand out fencing tokens.
pub fn with_tokens() -> &'static [ServiceKind] {
    static FOUND: LazyLock<Vec<ServiceKind>> =
        LazyLock::new(|| services_that(|it| it.profile().has_tokens));
    &FOUND
}

/// The services that end a lease of 5 s by themselves, in time for the default freeze of 8 s.
/// `sim/everyday_locks.rs` has the examples for the others.
pub const PROMPT: &[ServiceKind] = &[
    ServiceKind::Etcd,
    ServiceKind::ZooKeeper,
    ServiceKind::Chubby,
    ServiceKind::Redis,
    ServiceKind::Redlock,
    ServiceKind::ShedLock,
];
/// Those of them that keep a queue of sessions.
pub const PROMPT_QUEUES: &[ServiceKind] = PROMPT.split_at(3).0;

/// The services whose clients hold the lock under a random value.
pub fn with_values() -> &'static [ServiceKind] {
    static FOUND: LazyLock<Vec<ServiceKind>> =
        LazyLock::new(|| services_that(|it| it.profile().has_values));
    &FOUND
}

/// A length in seconds.
pub fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// A length in milliseconds.
pub fn millis(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// An instant in milliseconds.
pub fn at(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

/// The moment of the first event of a kind.
pub fn first(trace: &Trace, is: impl Fn(&Event) -> bool) -> Time {
    let event = trace.events.iter().find(|event| is(event));
    event.unwrap_or_else(|| panic!("no such event in {:#?}", trace.events)).at
}

/// Whether there is an event of a kind.
pub fn has(trace: &Trace, is: impl Fn(EventKind) -> bool) -> bool {
    trace.events.iter().any(|event| is(event.kind))
}

/// When an event of this kind first happens to a client.
pub fn when(trace: &Trace, me: ClientId, kind: EventKind) -> Time {
    first(trace, |event| event.client() == Some(me) && event.kind == kind)
}

pub fn granted(trace: &Trace, me: ClientId) -> Time {
    first(trace, |event| matches!(event.kind, EventKind::Granted { client, .. } if client == me))
}

pub fn ended(trace: &Trace, me: ClientId, why: Ended) -> Time {
    first(trace, |event| event.kind == EventKind::Ended { client: me, why })
}

pub fn acquired(trace: &Trace, me: ClientId) -> (Time, Option<Token>, Time) {
    let found = trace.events.iter().find_map(|event| match event.kind {
        EventKind::Acquired { token, until, .. } if event.client() == Some(me) => {
            Some((event.at, token, until))
        }
        _ => None,
    });
    found.unwrap_or_else(|| panic!("{me} never got the lock in {:#?}", trace.events))
}

/// The writes as they came to the storage, with whether it took them.
pub fn writes(trace: &Trace) -> Vec<(Write, bool)> {
    let verdict = |event: &Event| match event.kind {
        EventKind::WriteAccepted { write, .. } => Some((write, true)),
        EventKind::WriteRejected { write, .. } => Some((write, false)),
        _ => None,
    };
    trace.events.iter().filter_map(verdict).collect()
}

/// Who wrote, in order, and whether the storage took it.
pub fn fates(trace: &Trace) -> Vec<(ClientId, bool)> {
    writes(trace).iter().map(|(write, taken)| (write.client, *taken)).collect()
}

/// Who is stored in the end, and the headline.
pub fn ending(trace: &Trace) -> (Option<ClientId>, OutcomeClass) {
    (trace.outcome.stored, trace.outcome.class())
}

/// When the first write of a client came to the storage.
pub fn arrived(trace: &Trace, me: ClientId) -> Time {
    first(trace, |event| match event.kind {
        EventKind::WriteAccepted { write, .. } | EventKind::WriteRejected { write, .. } => {
            write.client == me
        }
        _ => false,
    })
}

/// The stretches of time of a kind.
pub fn spans_of(trace: &Trace, kind: SpanKind) -> Vec<Span> {
    trace.spans().into_iter().filter(|span| span.kind == kind).collect()
}

/// Two spans of different clients that have more than an instant in common.
pub fn overlap(spans: &[Span]) -> Option<(Span, Span)> {
    spans.iter().enumerate().find_map(|(index, one)| {
        let meets = |other: &&Span| {
            one.client != other.client && one.from.max(other.from) < one.to.min(other.to)
        };
        spans[..index].iter().find(meets).map(|other| (*one, *other))
    })
}

/// Random runs with every key that are short enough for a search without shortcuts.
pub fn search_bases() -> impl Iterator<Item = Params> {
    // A search leaves out the fault of a scenario, and with it the form of an outage.
    // `search_agrees.rs` has links of its own for the keys of libraries.
    let is_drawn = |key: &Key| !["down", "maxsession", "tries", "once"].contains(&key.name);
    let bases = sample(random::small_setups_with(is_drawn))
        .map(|params| locksim_analysis::search::base(&params));
    // A job or a leader goes on working during a fault, so its faults have to be short too.
    let is_brief = |params: &Params| {
        // The same goes for services whose takeover takes many steps.
        let longest = Scope::new(params, Bounds::default()).longest();
        params.workload == WorkloadKind::Update
            && (PROMPT.contains(&params.service) || longest <= seconds(15))
            || params.jitter.is_zero() && longest <= seconds(10)
    };
    bases.filter(is_brief).filter(|params| {
        let trace = Trace::of(params.setup());
        trace.events.len() < 50 && trace.end < at(600_000)
    })
}

/// The verdict of a run.
pub fn verdict_of(run: &Run) -> Verdict {
    verdict(run, &explain(run))
}
