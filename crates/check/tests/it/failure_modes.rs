//! The remedy for each failure mode. The tests of `locksim-model` check the outcomes of the same runs.

use locksim_analysis::Run;
use locksim_check::next_step::{NextStep, next_step};
use locksim_model::OutcomeClass::{Corrupted, Interrupted, Safe, Stuck};
use locksim_model::{Outcome, RunEndReason, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::presets::{ChoiceTracker, UserChoice, with_service_defaults};
use locksim_params::{Params, PoolMode, Scenario};
use locksim_test_support::{
    B, OVERRUN_QUERY, SPLIT_BRAIN_QUERY, SimulatedRun, at_millis, first_acquisition, pooled_run,
    query_string, run, run_query, seconds,
};

/// The settings after the next button.
fn remedy(trace: &SimulatedRun) -> Params {
    match next_step(&Run::of(&trace.resolved)) {
        NextStep::Remedy(_, _, run) => *run.params(),
        other => panic!("{}: {other:?}", query_string(trace.params())),
    }
}

#[test]
fn the_remedy_ends_overlapping_jobs_and_split_brain() {
    for link in [OVERRUN_QUERY, SPLIT_BRAIN_QUERY] {
        assert!(run(remedy(&run_query(link))).outcome.work_overlap.is_zero(), "{link}");
    }
}

#[test]
fn a_kubernetes_leader_gets_fencing_for_a_pause_and_a_longer_deadline_for_an_outage() {
    let remedy_for =
        |rest| remedy(&run_query(&format!("service=kubernetes&workload=leader&lease=15&{rest}")));
    assert_eq!(remedy_for("pause=30").storage, StorageCheckKind::Fencing);
    let better = remedy_for("scenario=outage&pause=14");
    assert!(better.deadline.is_some_and(|it| it > seconds(14) && it < better.lease));
}

#[test]
fn after_hours_of_waiting_for_a_dead_host_the_page_offers_a_shorter_keepalive() {
    let trace =
        run_query("service=postgres&scenario=custom&faults=crash:A:0.3,partition:A-service:0.3");
    assert_eq!(remedy(&trace).keepalive, seconds(55));
}

#[test]
fn the_remedy_for_a_lost_postgres_session_is_a_transaction() {
    for scenario in ["revoke", "failover"] {
        let trace = run_query(&format!("service=postgres&scenario={scenario}"));
        assert_eq!(remedy(&trace).storage, StorageCheckKind::Transaction, "{scenario}");
    }
}

#[test]
fn the_remedy_for_a_transaction_pool_is_a_session_pool() {
    for class in [Corrupted, Stuck] {
        assert_eq!(remedy(&pooled_run(class)).pool, PoolMode::Session);
    }
}

#[test]
fn the_remedy_for_clock_skew_in_shedlock_is_the_database_clock() {
    let link =
        "service=shedlock&workload=cron&every=10m&scenario=custom&lease=2m&faults=jump:B:0:3m";
    assert!(remedy(&run_query(link)).db_time);
}

#[test]
fn without_renewals_the_lease_ends_a_lock_whose_release_fails() {
    let trace = run_query("library=redisson&scenario=custom&faults=leak:A:0");
    let mended = run(remedy(&trace));
    assert_eq!(mended.outcome.class(), Safe);
    assert!(first_acquisition(&mended, B).0 > at_millis(30_000));
}

#[test]
fn a_duplicated_job_gets_a_minimum_hold() {
    let trace = run_query("service=redis&workload=cron&scenario=normal&starts=0,2&lease=30");
    assert_eq!(remedy(&trace).hold, seconds(15));
}

#[test]
fn a_day_of_missed_jobs_gets_a_shorter_lease() {
    let trace = run_query(
        "service=redis&workload=cron&every=10m&lease=24h&scenario=custom&faults=crash:A:0.2",
    );
    assert_eq!(remedy(&trace).lease, seconds(15));
}

#[test]
fn the_remedy_frees_a_lock_that_is_stuck_after_a_hang_or_a_crash() {
    for link in [
        "service=redis&lease=30&renew=on&scenario=custom&faults=hang:A:0.2",
        "service=redis&lease=none&scenario=crash",
    ] {
        assert_eq!(run(remedy(&run_query(link))).outcome.class(), Safe, "{link}");
    }
}

#[test]
fn a_leader_that_steps_down_in_an_outage_gets_a_longer_deadline() {
    let with = |deadline| {
        run_query(&format!(
            "workload=leader&lease=30&interval=10&deadline={deadline}&scenario=custom&faults=outage:service:8:7"
        ))
    };
    assert_eq!(remedy(&with(2)), *with(11).params());
}

#[test]
fn the_remedy_for_an_early_unlock_changes_nothing_else() {
    let link = "lease=30&scenario=custom&faults=delay:A-storage:write:1";
    assert_eq!(remedy(&run_query(&format!("{link}&unlock=early"))), *run_query(link).params());
}

#[test]
fn every_story_of_a_job_or_a_leader_ends_and_each_harm_has_a_remedy() {
    for &service in ServiceKind::ALL {
        let first = with_service_defaults(&Params::default(), service);
        let scenarios =
            |workload| Scenario::for_workload(workload).iter().map(move |&it| (workload, it));
        for (workload, scenario) in
            [WorkloadKind::Cron, WorkloadKind::Leader].into_iter().flat_map(scenarios)
        {
            let mut picker = ChoiceTracker::default();
            let chosen = picker.apply(&first, UserChoice::Workload(workload));
            let trace = run(picker.apply(&chosen, UserChoice::Scenario(scenario)));
            assert_ne!(
                trace.outcome.ending,
                RunEndReason::Truncated,
                "{}",
                query_string(trace.params())
            );
            let is_inevitable = |it: &Outcome| it.class() == Interrupted && it.missed == 1;
            if trace.outcome.class().is_violation() && !is_inevitable(&trace.outcome) {
                remedy(&trace);
            }
            assert_eq!(
                picker.apply(trace.params(), UserChoice::Workload(WorkloadKind::Update)),
                first
            );
        }
    }
}
