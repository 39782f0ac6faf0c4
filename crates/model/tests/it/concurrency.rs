//! Two jobs or two leaders at work at once are a harm, even if no data is lost.

use locksim_model::Duration;
use locksim_model::OutcomeClass::{Concurrent, Protected, Safe};
use locksim_model::search::SearchAnswer;
use locksim_test_support::{
    OVERRUN_QUERY, SPLIT_BRAIN_QUERY, parse_bounds, query_string, run_query,
    runs_with_concurrent_work, start_search,
};

#[test]
fn a_job_that_outlasts_its_lock_runs_beside_the_next_one() {
    let trace = run_query(OVERRUN_QUERY);
    assert_eq!(trace.outcome.class(), Concurrent);
    for bad in ["overlap:0", "concurrent:0"] {
        assert_eq!(
            start_search(&trace.resolved, parse_bounds(bad)).finish().answer(),
            SearchAnswer::Yes
        );
    }
}

#[test]
fn an_idempotency_key_covers_two_jobs_of_one_period_but_not_of_two() {
    let same = "service=redis&workload=cron&scenario=normal&starts=0,6&work=7";
    let class = |link: &str| run_query(&format!("{link}&storage=idempotent")).outcome.class();
    assert_eq!([same, OVERRUN_QUERY].map(class), [Protected, Concurrent]);
}

#[test]
fn two_leaders_are_a_harm_though_neither_writes_meanwhile() {
    let trace = run_query(SPLIT_BRAIN_QUERY);
    assert_eq!((trace.outcome.class(), trace.outcome.lost_updates), (Concurrent, 0));
    let checked = run_query(&format!("{SPLIT_BRAIN_QUERY}&storage=conditional"));
    assert_eq!(checked.outcome.class(), Protected);
}

#[test]
fn a_leader_that_stops_as_it_wakes_has_not_worked_beside_the_next_one() {
    let outcome = run_query("workload=leader&abort=on&work=3&pause=20").trace.outcome;
    assert!(!outcome.belief_overlap.is_zero());
    assert_eq!((outcome.work_overlap, outcome.class()), (Duration::ZERO, Safe));
}

#[test]
fn a_dead_client_holds_nothing() {
    let trace =
        run_query("service=redis&lease=none&scenario=custom&faults=crash:A:0.3,revoke:A:600");
    assert_eq!((trace.outcome.lease_overlap, trace.outcome.class()), (Duration::ZERO, Safe));
}

#[test]
fn no_verdict_calls_a_run_safe_in_which_two_worked_at_once_without_a_check() {
    for trace in runs_with_concurrent_work() {
        let link = query_string(trace.params());
        assert!(trace.outcome.is_protected || trace.outcome.class() <= Concurrent, "{link}");
    }
}
