//! Two jobs or two leaders at work at once are a harm, even if no data is lost.

use locksim_analysis::search::{Search, SearchAnswer};
use locksim_model::OutcomeClass::{Concurrent, Protected, Safe};
use locksim_model::{Duration, EventKind, Span, SpanKind, Trace};
use locksim_params::Bounds;
use locksim_view::text::log_text;

use super::production::remedy;
use crate::support::{link, linked, run, said, sample, spans_of, sweep, workload_setups};

const OVERRUN: &str = "library=shedlock&every=1m&lease=5m&work=10m&scenario=normal";
const TWO_LEADERS: &str = "service=zookeeper&lease=60&workload=leader&scenario=custom&work=100&faults=cut:A-service:2:100";

#[test]
fn a_job_that_outlasts_its_lock_runs_beside_the_next_one() {
    let trace = linked(OVERRUN);
    assert_eq!(trace.outcome.class(), Concurrent);
    assert!(
        said(&trace).starts_with("A and B ran the job at once for 5 min. The work took 10 min"),
        "{}",
        said(&trace)
    );
    assert!(log_text(&trace.sorted()).contains("A and B both run the job"));
    assert!(run(remedy(&trace)).outcome.work_overlap.is_zero());
    for bad in ["overlap:0", "concurrent:0"] {
        let bounds = Bounds::read(bad).expect("these are bounds");
        assert_eq!(Search::new(&trace.params, bounds).finish().answer(), SearchAnswer::Yes);
    }
}

#[test]
fn an_idempotency_key_covers_two_jobs_of_one_period_but_not_of_two() {
    let same = "service=redis&workload=cron&scenario=normal&starts=0,6&work=7";
    let class = |link: &str| linked(&format!("{link}&storage=idempotent")).outcome.class();
    assert_eq!([same, OVERRUN].map(class), [Protected, Concurrent]);
}

#[test]
fn two_leaders_are_a_harm_though_neither_writes_meanwhile() {
    let trace = linked(TWO_LEADERS);
    assert_eq!((trace.outcome.class(), trace.outcome.lost_updates), (Concurrent, 0));
    assert!(said(&trace).starts_with("A and B led at once for "), "{}", said(&trace));
    assert!(run(remedy(&trace)).outcome.work_overlap.is_zero());
    let checked = linked(&format!("{TWO_LEADERS}&storage=conditional"));
    assert_eq!(checked.outcome.class(), Protected);
    assert!(said(&checked).contains("A and B led at once for "), "{}", said(&checked));
}

#[test]
fn a_leader_that_stops_as_it_wakes_has_not_worked_beside_the_next_one() {
    let outcome = linked("workload=leader&obey=on&work=3&pause=20").trace.outcome;
    assert!(!outcome.belief_overlap.is_zero());
    assert_eq!((outcome.work_overlap, outcome.class()), (Duration::ZERO, Safe));
}

#[test]
fn a_dead_client_holds_nothing() {
    let trace = linked("service=redis&lease=none&scenario=custom&faults=crash:A:0.3,revoke:A:600");
    assert_eq!((trace.outcome.lease_overlap, trace.outcome.class()), (Duration::ZERO, Safe));
}

/// Finds it from the spans, without the judge. A client that ever hangs is left out.
fn has_two_at_work(trace: &Trace) -> bool {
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

#[test]
fn no_verdict_calls_a_run_safe_in_which_two_worked_at_once_without_a_check() {
    let runs = sample(workload_setups()).filter(|it| it.workload.repeats()).map(run);
    let short = runs.filter(|it| it.events.len() < 2_000);
    for trace in short.filter(|it| has_two_at_work(it)).take(sweep::inputs(200)) {
        let (link, said) = (link(&trace.params), said(&trace));
        assert!(trace.outcome.is_guarded || trace.outcome.class() <= Concurrent, "{link}");
        assert!(said.contains(" at once for "), "{link}: {said}");
    }
}
