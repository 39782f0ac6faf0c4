//! Tests the fix that the next-step button suggests for each failure mode. The `locksim-model`
//! tests check the outcomes of the same runs.

use locksim_analysis::Run;
use locksim_model::OutcomeClass::{Corrupted, Interrupted, Safe, Stuck};
use locksim_model::{Outcome, RunEndReason, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_next_step::{NextStep, next_step};
use locksim_params::presets::{ChoiceTracker, UserChoice, with_service_defaults};
use locksim_params::{Params, PoolMode, Scenario};
use locksim_test_support::{
    B, OVERRUN_QUERY, SPLIT_BRAIN_QUERY, SimulatedRun, at_millis, first_acquisition, pooled_run,
    query_string, run, run_query, seconds,
};

/// Returns the settings that the next-step button leads to.
fn remedy(trace: &SimulatedRun) -> Params {
    match next_step(&Run::of(&trace.resolved)) {
        NextStep::Remedy(_, _, run) => *run.params(),
        other => panic!("{}: {other:?}", query_string(trace.params())),
    }
}

#[test]
fn suggested_fix_prevents_overlapping_jobs_and_split_brain() {
    for query in [OVERRUN_QUERY, SPLIT_BRAIN_QUERY] {
        assert!(run(remedy(&run_query(query))).outcome.work_overlap.is_zero(), "{query}");
    }
}

#[test]
fn suggests_fencing_for_leader_pause_and_longer_deadline_for_outage() {
    let remedy_for =
        |rest| remedy(&run_query(&format!("service=kubernetes&workload=leader&lease=15&{rest}")));
    assert_eq!(remedy_for("pause=30").storage, StorageCheckKind::Fencing);
    let better = remedy_for("scenario=outage&pause=14");
    assert!(
        better
            .resolve()
            .setup()
            .renewal_deadline()
            .is_some_and(|it| it > seconds(14) && it < better.lease)
    );
}

#[test]
fn suggests_shorter_keepalive_when_host_dies() {
    let trace =
        run_query("service=postgres&scenario=custom&faults=crash:A:0.3,partition:A-service:0.3");
    assert_eq!(remedy(&trace).keepalive, seconds(55));
}

#[test]
fn suggests_transaction_when_postgres_session_is_lost() {
    for scenario in ["revoke", "failover"] {
        let trace = run_query(&format!("service=postgres&scenario={scenario}"));
        assert_eq!(remedy(&trace).storage, StorageCheckKind::Transaction, "{scenario}");
    }
}

#[test]
fn suggests_session_pooling_instead_of_transaction_pooling() {
    for class in [Corrupted, Stuck] {
        assert_eq!(remedy(&pooled_run(class)).pool, PoolMode::Session);
    }
}

#[test]
fn suggests_database_clock_when_shedlock_clocks_differ() {
    let query =
        "service=shedlock&workload=cron&every=10m&scenario=custom&lease=2m&faults=jump:B:0:3m";
    assert!(remedy(&run_query(query)).db_time);
}

#[test]
fn leaked_lock_expires_once_renewal_is_off() {
    let trace = run_query("library=redisson&scenario=custom&faults=leak:A:0");
    let fixed = run(remedy(&trace));
    assert_eq!(fixed.outcome.class(), Safe);
    assert!(first_acquisition(&fixed, B).0 > at_millis(30_000));
}

#[test]
fn suggests_minimum_hold_when_job_runs_twice() {
    let trace = run_query("service=redis&workload=cron&scenario=normal&starts=0,2&lease=30");
    assert_eq!(remedy(&trace).hold, seconds(3));
}

#[test]
fn suggests_shorter_lease_when_crash_blocks_job_for_24_hours() {
    let trace = run_query(
        "service=redis&workload=cron&every=10m&lease=24h&scenario=custom&faults=crash:A:0.2",
    );
    assert_eq!(remedy(&trace).lease, seconds(590));
}

#[test]
fn suggested_fix_frees_stuck_lock_after_hang_or_crash() {
    for query in [
        "service=redis&lease=30&renew=on&scenario=custom&faults=hang:A:0.2",
        "service=redis&lease=none&scenario=crash",
    ] {
        assert_eq!(run(remedy(&run_query(query))).outcome.class(), Safe, "{query}");
    }
}

#[test]
fn suggests_longer_deadline_when_leader_steps_down_during_outage() {
    let with = |deadline| {
        run_query(&format!(
            "workload=leader&lease=30&interval=10&deadline={deadline}&scenario=custom&faults=outage:service:8:7"
        ))
    };
    assert_eq!(remedy(&with(2)), *with(11).params());
}

#[test]
fn fix_for_early_unlock_changes_no_other_setting() {
    let query = "lease=30&scenario=custom&faults=delay:A-storage:write:1";
    assert_eq!(remedy(&run_query(&format!("{query}&unlock=early"))), *run_query(query).params());
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn job_and_leader_scenarios_terminate_and_violations_have_fixes() {
    for &service in ServiceKind::ALL {
        let first = with_service_defaults(&Params::default(), service);
        let scenarios = |workload| {
            Scenario::for_workload(workload).into_iter().map(move |scenario| (workload, scenario))
        };
        for (workload, scenario) in
            [WorkloadKind::Cron, WorkloadKind::Leader].into_iter().flat_map(scenarios)
        {
            let mut tracker = ChoiceTracker::default();
            let chosen = tracker.apply(&first, UserChoice::Workload(workload));
            let trace = run(tracker.apply(&chosen, UserChoice::Scenario(scenario)));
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
                tracker.apply(trace.params(), UserChoice::Workload(WorkloadKind::Update)),
                first
            );
        }
    }
}
