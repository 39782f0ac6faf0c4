//! Test helpers shared by the crates of the workspace: random setups, sweeps and event lookups.
//!
//! This crate depends only on the model and its parameters, so that a change to the analysis or the
//! view never recompiles the tests of the model.

mod random;
pub mod sweep;

use std::sync::LazyLock;

use locksim_model::search::{Bounds, Search};
use locksim_model::{
    ClientId, Duration, Event, EventKind, LockEndReason, OutcomeClass, Service, ServiceKind,
    ServiceProfile, Span, SpanKind, Time, Token, Trace, Write,
};
use locksim_params::{AnalysisOptions, Params, Query, Resolved, ResolvedQuery};
pub use random::{
    any_setups, custom_setups, long_setups, mixed_setups, sample, small_setups_with, update_setups,
    workload_setups,
};

/// The client that the fault of every scenario happens to.
pub const A: ClientId = ClientId::A;
/// The client that asks second.
pub const B: ClientId = ClientId::B;

/// A trace, and the parameters that made it.
#[derive(Clone, PartialEq, Debug)]
pub struct SimulatedRun {
    /// The validated parameters and their setup.
    pub resolved: Resolved,
    /// The events and the outcome.
    pub trace: Trace,
}

impl SimulatedRun {
    /// Simulates a run.
    pub fn of(resolved: &Resolved) -> SimulatedRun {
        SimulatedRun { resolved: *resolved, trace: Trace::of(*resolved.setup()) }
    }

    /// Returns the validated value of every URL key.
    pub fn params(&self) -> &Params {
        self.resolved.params()
    }
}

impl std::ops::Deref for SimulatedRun {
    type Target = Trace;

    fn deref(&self) -> &Trace {
        &self.trace
    }
}

/// Runs what the test describes.
pub fn run(params: Params) -> SimulatedRun {
    SimulatedRun::of(&params.try_resolve().expect("the test's parameters are possible"))
}

/// Runs what a link says.
pub fn run_query(link: &str) -> SimulatedRun {
    run(parse_query(link).params)
}

/// Parses a query string that must not produce any notice.
pub fn parse_query(link: &str) -> ResolvedQuery {
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    query
}

/// Returns the run of a query string that must not produce any notice.
pub fn resolve_query(link: &str) -> Resolved {
    *parse_query(link).run()
}

/// The link of a setup.
pub fn query_string(params: &Params) -> String {
    Query::from(*params).print()
}

fn services_where(are: fn(&ServiceProfile) -> bool) -> Vec<ServiceKind> {
    let are = |service: &ServiceKind| are(&Service::new(*service, seconds(5)).profile());
    ServiceKind::ALL.iter().copied().filter(are).collect()
}

/// The services that hand out fencing tokens.
pub fn services_with_tokens() -> &'static [ServiceKind] {
    static SERVICES: LazyLock<Vec<ServiceKind>> =
        LazyLock::new(|| services_where(|it| it.has_tokens));
    &SERVICES
}

/// The services that end a lease of 5 s by themselves, in time for the default freeze of 8 s.
/// `crates/model/tests/it/everyday_locks.rs` has the examples for the others.
pub const FAST_EXPIRY_SERVICES: &[ServiceKind] = &[
    ServiceKind::Etcd,
    ServiceKind::ZooKeeper,
    ServiceKind::Chubby,
    ServiceKind::Redis,
    ServiceKind::Redlock,
    ServiceKind::ShedLock,
];
/// Those of them that keep a queue of sessions.
pub const FAST_EXPIRY_SESSION_SERVICES: &[ServiceKind] = FAST_EXPIRY_SERVICES.split_at(3).0;

/// The services whose clients hold the lock under a random value.
pub fn services_with_lock_values() -> &'static [ServiceKind] {
    static SERVICES: LazyLock<Vec<ServiceKind>> =
        LazyLock::new(|| services_where(|it| it.has_lock_values));
    &SERVICES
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
pub fn at_millis(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

/// The moment of the first event of a kind.
pub fn first_event_time(trace: &Trace, is: impl Fn(&Event) -> bool) -> Time {
    let event = trace.events.iter().find(|event| is(event));
    event.unwrap_or_else(|| panic!("no such event in {:#?}", trace.events)).at
}

/// Whether there is an event of a kind.
pub fn has_event(trace: &Trace, is: impl Fn(EventKind) -> bool) -> bool {
    trace.events.iter().any(|event| is(event.kind))
}

/// Returns when the lock of a client first ends for the given reason.
pub fn lock_end_time(trace: &Trace, me: ClientId, reason: LockEndReason) -> Time {
    first_event_time(trace, |event| event.kind == EventKind::LockEnded { client: me, reason })
}

/// Returns the time, fencing token and local lease deadline of a client's first acquisition.
pub fn first_acquisition(trace: &Trace, me: ClientId) -> (Time, Option<Token>, Time) {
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
pub fn write_results(trace: &Trace) -> Vec<(ClientId, bool)> {
    writes(trace).iter().map(|(write, taken)| (write.client, *taken)).collect()
}

/// Who is stored in the end, and the headline.
pub fn final_outcome(trace: &Trace) -> (Option<ClientId>, OutcomeClass) {
    (trace.outcome.stored, trace.outcome.class())
}

/// The stretches of time of a kind.
pub fn spans_of(trace: &Trace, kind: SpanKind) -> Vec<Span> {
    trace.spans().into_iter().filter(|span| span.kind == kind).collect()
}

/// Two spans of different clients that have more than an instant in common.
pub fn find_overlap(spans: &[Span]) -> Option<(Span, Span)> {
    spans.iter().enumerate().find_map(|(index, one)| {
        let meets = |other: &&Span| {
            one.client != other.client && one.from.max(other.from) < one.to.min(other.to)
        };
        spans[..index].iter().find(meets).map(|other| (*one, *other))
    })
}

/// Returns the search that the page and the command line start for a run.
pub fn start_search(run: &Resolved, bounds: Bounds) -> Search {
    Search::from_space(run.search_space(bounds))
}

/// Parses search bounds that must be valid.
pub fn parse_bounds(text: &str) -> Bounds {
    Bounds::parse(text).expect("the test's bounds are possible")
}

/// A query in which a scheduled job outlasts its lock.
pub const OVERRUN_QUERY: &str = "library=shedlock&every=1m&lease=5m&work=10m&scenario=normal";

/// A query in which a network partition causes a split brain.
pub const SPLIT_BRAIN_QUERY: &str = "service=zookeeper&lease=60&workload=leader&scenario=custom&work=100&faults=partition:A-service:2:100";

/// Returns whether two clients work at the same time, judging by the spans and not by the outcome.
/// A client that ever hangs is ignored.
fn has_concurrent_work(trace: &Trace) -> bool {
    let (beliefs, pauses) = (spans_of(trace, SpanKind::Belief), spans_of(trace, SpanKind::Pause));
    let has_hung =
        |id| trace.events.iter().any(|it| it.client() == Some(id) && it.kind == EventKind::Hung);
    trace.events.iter().any(|event| {
        let covers = |span: &&Span| span.from <= event.at && event.at < span.to;
        let is_awake =
            |id| !has_hung(id) && !pauses.iter().filter(covers).any(|it| it.client == id);
        beliefs.iter().filter(covers).filter(|it| is_awake(it.client)).count() > 1
    })
}

/// Returns random runs of jobs and leaders in which two clients work at the same time.
pub fn runs_with_concurrent_work() -> impl Iterator<Item = SimulatedRun> {
    let runs = sample(workload_setups()).filter(|it| it.workload.repeats()).map(run);
    let short = runs.filter(|it| it.events.len() < 2_000);
    short.filter(|it| has_concurrent_work(it)).take(sweep::input_count(200))
}

/// Returns a run without faults in which a transaction pool in front of PostgreSQL leads to `class`.
///
/// # Panics
///
/// If none of the first 20 seeds does.
pub fn pooled_run(class: OutcomeClass) -> SimulatedRun {
    let with_seed =
        |seed| run_query(&format!("service=postgres&scenario=normal&pool=transaction&seed={seed}"));
    (0..20).map(with_seed).find(|it| it.outcome.class() == class).expect("a seed shows it")
}
