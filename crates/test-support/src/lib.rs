//! Test helpers shared across the workspace: random setups, input counts for slow tests, and
//! functions that look up events in a trace.
//!
//! This crate depends only on the model and its parameters, so that a change to the analysis or the
//! view never recompiles the tests of the model.

pub mod menus;
mod played;
mod random;
mod restarts;
pub mod sweep;

use std::sync::LazyLock;

use locksim_model::event::{LockEndReason, Token, Write};
use locksim_model::search::{Bounds, Search};
use locksim_model::service::ServiceProfile;
use locksim_model::trace::{Span, SpanKind};
use locksim_model::{
    ClientId, Duration, Event, EventKind, OutcomeClass, Service, ServiceKind, Time, Trace,
};
use locksim_params::{Params, Query, Resolved, ResolvedQuery};
pub use played::played_setups;
pub use random::{
    Coverage, any_setups, check_with_hits, custom_setups, extreme_setups, logarithmic, long_setups,
    mixed_setups, sample, seeded, small_setups_with, update_setups, workload_setups,
};
pub use restarts::{restart_setups, with_restarts};

/// The client that every scenario injects its fault into.
pub const A: ClientId = ClientId::A;
/// The second client to request the lock.
pub const B: ClientId = ClientId::B;

/// A trace together with the parameters that produced it.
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
        SimulatedRun { resolved: *resolved, trace: Trace::of(resolved.setup()) }
    }

    /// Returns the validated value of every URL parameter.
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

/// Simulates a run with `params`, which must be valid.
pub fn run(params: Params) -> SimulatedRun {
    SimulatedRun::of(&params.try_resolve().expect("test parameters should be valid"))
}

/// Simulates the run that a query string describes.
pub fn run_query(query: &str) -> SimulatedRun {
    run(parse_query(query).params)
}

/// Parses a query string. Panics if it produces a notice, for example about an invalid value.
pub fn parse_query(text: &str) -> ResolvedQuery {
    let (query, notices) = Query::parse(text);
    assert_eq!(notices, [], "{text}");
    query
}

/// Parses a query string and returns its validated parameters. Panics if it produces a notice.
pub fn resolve_query(query: &str) -> Resolved {
    *parse_query(query).run()
}

/// Returns the query string for `params`.
pub fn query_string(params: &Params) -> String {
    Query::from(*params).print()
}

fn services_where(predicate: fn(&ServiceProfile) -> bool) -> Vec<ServiceKind> {
    let matches = |service: &ServiceKind| predicate(&Service::new(*service, seconds(5)).profile());
    ServiceKind::ALL.iter().copied().filter(matches).collect()
}

/// Returns the services that issue fencing tokens.
pub fn services_with_tokens() -> &'static [ServiceKind] {
    static SERVICES: LazyLock<Vec<ServiceKind>> =
        LazyLock::new(|| services_where(|it| it.has_tokens));
    &SERVICES
}

/// The services that expire a 5 s lease on their own before the default 8 s pause ends.
/// `crates/model/tests/it/common_locks.rs` covers the other services.
pub const FAST_EXPIRY_SERVICES: &[ServiceKind] = &[
    ServiceKind::Etcd,
    ServiceKind::ZooKeeper,
    ServiceKind::Chubby,
    ServiceKind::Redis,
    ServiceKind::Redlock,
    ServiceKind::ShedLock,
];
/// The session-based subset of [`FAST_EXPIRY_SERVICES`].
pub const FAST_EXPIRY_SESSION_SERVICES: &[ServiceKind] = FAST_EXPIRY_SERVICES.split_at(3).0;

/// Returns the services whose clients identify their lock by a random value.
pub fn services_with_lock_values() -> &'static [ServiceKind] {
    static SERVICES: LazyLock<Vec<ServiceKind>> =
        LazyLock::new(|| services_where(|it| it.has_lock_values));
    &SERVICES
}

/// Returns a duration of `seconds` seconds.
pub fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// Returns a duration of `millis` milliseconds.
pub fn millis(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// Returns the instant `millis` milliseconds after the start of a run.
pub fn at_millis(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

/// Returns the time of the first event that matches `predicate`. Panics if there is none.
pub fn first_event_time(trace: &Trace, predicate: impl Fn(&Event) -> bool) -> Time {
    let event = trace.events.iter().find(|event| predicate(event));
    event.unwrap_or_else(|| panic!("no such event in {:#?}", trace.events)).at
}

/// Returns whether the kind of any event matches `predicate`.
pub fn has_event(trace: &Trace, predicate: impl Fn(EventKind) -> bool) -> bool {
    trace.events.iter().any(|event| predicate(event.kind))
}

/// Returns when a client's lock is first freed for the given reason.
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
    found.unwrap_or_else(|| panic!("{me} never acquired the lock in {:#?}", trace.events))
}

/// Returns the writes in order of arrival, each with whether storage accepted it.
pub fn writes(trace: &Trace) -> Vec<(Write, bool)> {
    let to_result = |event: &Event| match event.kind {
        EventKind::WriteAccepted { write, .. } => Some((write, true)),
        EventKind::WriteRejected { write, .. } => Some((write, false)),
        _ => None,
    };
    trace.events.iter().filter_map(to_result).collect()
}

/// Returns the client of each write in order of arrival, and whether storage accepted the write.
pub fn write_results(trace: &Trace) -> Vec<(ClientId, bool)> {
    writes(trace).iter().map(|(write, accepted)| (write.client, *accepted)).collect()
}

/// Returns the client whose write is stored at the end of the run, and the outcome class.
pub fn final_outcome(trace: &Trace) -> (Option<ClientId>, OutcomeClass) {
    (trace.outcome.stored, trace.outcome.class())
}

/// Returns all spans of the given kind.
pub fn spans_of(trace: &Trace, kind: SpanKind) -> Vec<Span> {
    trace.spans().into_iter().filter(|span| span.kind == kind).collect()
}

/// Returns two spans of different clients that overlap for more than an instant, if any.
pub fn find_overlap(spans: &[Span]) -> Option<(Span, Span)> {
    spans.iter().enumerate().find_map(|(index, span)| {
        let overlaps = |other: &&Span| {
            span.client != other.client && span.from.max(other.from) < span.to.min(other.to)
        };
        spans[..index].iter().find(overlaps).map(|other| (*span, *other))
    })
}

/// Returns the same search that the web app and the CLI start for `run`.
pub fn start_search(run: &Resolved, bounds: Bounds) -> Search {
    Search::from_space(run.search_space(bounds))
}

/// Parses search bounds that must be valid.
pub fn parse_bounds(text: &str) -> Bounds {
    locksim_params::search::parse_bounds(text).expect("test bounds should be valid")
}

/// A query in which a scheduled job outlasts its lock.
pub const OVERRUN_QUERY: &str = "library=shedlock&every=1m&lease=5m&work=10m&scenario=normal";

/// A query in which a network partition causes a split brain.
pub const SPLIT_BRAIN_QUERY: &str = "service=zookeeper&lease=60&workload=leader&scenario=custom&work=100&faults=partition:A-service:2:100";

/// Returns whether two clients work at the same time, according to the trace's spans rather than
/// its outcome. Clients that hang at any point are ignored.
fn has_concurrent_work(trace: &Trace) -> bool {
    let (beliefs, pauses) = (spans_of(trace, SpanKind::Belief), spans_of(trace, SpanKind::Pause));
    let has_hung =
        |id| trace.events.iter().any(|it| it.client() == Some(id) && it.kind == EventKind::Hung);
    trace.events.iter().any(|event| {
        let covers = |span: &&Span| span.from <= event.at && event.at < span.to;
        let is_running =
            |id| !has_hung(id) && !pauses.iter().filter(covers).any(|it| it.client == id);
        beliefs.iter().filter(covers).filter(|it| is_running(it.client)).count() > 1
    })
}

/// Returns random runs of jobs and leaders in which two clients work at the same time.
pub fn runs_with_concurrent_work() -> impl Iterator<Item = SimulatedRun> {
    let runs = sample(workload_setups()).filter(|it| it.workload.repeats()).map(run);
    let short = runs.filter(|it| it.events.len() < 2_000);
    short.filter(|it| has_concurrent_work(it)).take(sweep::input_count(200))
}

/// Returns a PostgreSQL run with transaction pooling and no faults, whose outcome is `class`.
///
/// # Panics
///
/// Panics if none of the first 20 seeds produces that outcome.
pub fn pooled_run(class: OutcomeClass) -> SimulatedRun {
    let with_seed =
        |seed| run_query(&format!("service=postgres&scenario=normal&pool=transaction&seed={seed}"));
    (0..20)
        .map(with_seed)
        .find(|it| it.outcome.class() == class)
        .expect("one of the seeds should produce the class")
}

/// Returns whether every lock that ended in `trace` was released by its holder.
pub fn no_lock_is_lost(trace: &Trace) -> bool {
    trace.events.iter().all(|event| match event.kind {
        EventKind::LockEnded { reason, .. } => reason == LockEndReason::Released,
        _ => true,
    })
}
