//! Two jobs or leaders that work at the same time are a violation, even if no data is lost.

use locksim_model::Duration;
use locksim_model::OutcomeClass::{Concurrent, Protected, Safe};
use locksim_model::search::SearchAnswer;
use locksim_test_support::{
    OVERRUN_QUERY, SPLIT_BRAIN_QUERY, parse_bounds, query_string, run_query,
    runs_with_concurrent_work, start_search,
};

#[test]
fn job_outlasting_lock_overlaps_next_job() {
    let trace = run_query(OVERRUN_QUERY);
    assert_eq!(trace.outcome.class(), Concurrent);
    for bounds in ["overlap:0", "concurrent:0"] {
        assert_eq!(
            start_search(&trace.resolved, parse_bounds(bounds)).finish().answer(),
            SearchAnswer::Yes
        );
    }
}

#[test]
fn idempotency_key_protects_only_within_one_scheduled_run() {
    let same_period = "service=redis&workload=cron&scenario=normal&starts=0,6&work=7";
    let class = |query: &str| run_query(&format!("{query}&storage=idempotent")).outcome.class();
    assert_eq!([same_period, OVERRUN_QUERY].map(class), [Protected, Concurrent]);
}

#[test]
fn split_brain_is_violation_even_without_writes() {
    let trace = run_query(SPLIT_BRAIN_QUERY);
    assert_eq!((trace.outcome.class(), trace.outcome.lost_updates), (Concurrent, 0));
    let checked = run_query(&format!("{SPLIT_BRAIN_QUERY}&storage=conditional"));
    assert_eq!(checked.outcome.class(), Protected);
}

#[test]
fn work_does_not_overlap_if_leader_steps_down_when_it_resumes() {
    let outcome = run_query("workload=leader&abort=on&work=3&pause=20").trace.outcome;
    assert!(!outcome.belief_overlap.is_zero());
    assert_eq!((outcome.work_overlap, outcome.class()), (Duration::ZERO, Safe));
}

#[test]
fn crashed_client_has_no_lease_overlap() {
    let trace =
        run_query("service=redis&lease=none&scenario=custom&faults=crash:A:0.3,revoke:A:600");
    assert_eq!((trace.outcome.lease_overlap, trace.outcome.class()), (Duration::ZERO, Safe));
}

#[test]
fn unprotected_concurrent_work_is_never_classified_safe() {
    for trace in runs_with_concurrent_work() {
        let query = query_string(trace.params());
        assert!(trace.outcome.is_protected || trace.outcome.class() <= Concurrent, "{query}");
    }
}
