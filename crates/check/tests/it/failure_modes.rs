//! The remedy for each failure mode. The tests of `locksim-model` check the outcomes of the same runs.

use locksim_analysis::Run;
use locksim_check::next_step::{NextStep, next_step};
use locksim_model::OutcomeClass::{Corrupted, Interrupted, Safe, Stuck};
use locksim_model::{Ending, Outcome, Policy, ServiceKind, WorkloadKind};
use locksim_params::presets::{Pick, Picker, with_lengths_of};
use locksim_params::{Params, Pool, Scenario};
use locksim_test_support::{
    B, OVERRUN, Played, TWO_LEADERS, acquired, at, link, linked, pooled_run, run, seconds,
};

/// The settings after the next button.
fn remedy(trace: &Played) -> Params {
    match next_step(&Run::of(&trace.resolved)) {
        NextStep::Remedy(_, _, run) => *run.params(),
        other => panic!("{}: {other:?}", link(trace.params())),
    }
}

#[test]
fn the_remedy_ends_overlapping_jobs_and_split_brain() {
    for link in [OVERRUN, TWO_LEADERS] {
        assert!(run(remedy(&linked(link))).outcome.work_overlap.is_zero(), "{link}");
    }
}

#[test]
fn a_kubernetes_leader_gets_fencing_for_a_pause_and_a_longer_deadline_for_an_outage() {
    let remedy_for =
        |rest| remedy(&linked(&format!("service=kubernetes&workload=leader&lease=15&{rest}")));
    assert_eq!(remedy_for("pause=30").storage, Policy::Fencing);
    let better = remedy_for("scenario=outage&pause=14");
    assert!(better.deadline.is_some_and(|it| it > seconds(14) && it < better.lease));
}

#[test]
fn after_hours_of_waiting_for_a_dead_host_the_page_offers_a_shorter_keepalive() {
    let trace = linked("service=postgres&scenario=custom&faults=crash:A:0.3,cut:A-service:0.3");
    assert_eq!(remedy(&trace).keepalive, seconds(55));
}

#[test]
fn the_remedy_for_a_lost_postgres_session_is_a_transaction() {
    for scenario in ["revoke", "failover"] {
        let trace = linked(&format!("service=postgres&scenario={scenario}"));
        assert_eq!(remedy(&trace).storage, Policy::Transaction, "{scenario}");
    }
}

#[test]
fn the_remedy_for_a_transaction_pool_is_a_session_pool() {
    for class in [Corrupted, Stuck] {
        assert_eq!(remedy(&pooled_run(class)).pool, Pool::Session);
    }
}

#[test]
fn the_remedy_for_clock_skew_in_shedlock_is_the_database_clock() {
    let link =
        "service=shedlock&workload=cron&every=10m&scenario=custom&lease=2m&faults=jump:B:0:3m";
    assert!(remedy(&linked(link)).dbtime);
}

#[test]
fn without_renewals_the_lease_ends_a_lock_whose_release_fails() {
    let trace = linked("library=redisson&scenario=custom&faults=leak:A:0");
    let mended = run(remedy(&trace));
    assert_eq!(mended.outcome.class(), Safe);
    assert!(acquired(&mended, B).0 > at(30_000));
}

#[test]
fn a_duplicated_job_gets_a_minimum_hold() {
    let trace = linked("service=redis&workload=cron&scenario=normal&starts=0,2&lease=30");
    assert_eq!(remedy(&trace).hold, seconds(15));
}

#[test]
fn a_day_of_missed_jobs_gets_a_shorter_lease() {
    let trace = linked(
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
        assert_eq!(run(remedy(&linked(link))).outcome.class(), Safe, "{link}");
    }
}

#[test]
fn a_leader_that_steps_down_in_an_outage_gets_a_longer_deadline() {
    let with = |deadline| {
        linked(&format!(
            "workload=leader&lease=30&interval=10&deadline={deadline}&scenario=custom&faults=outage:service:8:7"
        ))
    };
    assert_eq!(remedy(&with(2)), *with(11).params());
}

#[test]
fn the_remedy_for_an_early_unlock_changes_nothing_else() {
    let link = "lease=30&scenario=custom&faults=delay:A-storage:write:1";
    assert_eq!(remedy(&linked(&format!("{link}&unlock=early"))), *linked(link).params());
}

#[test]
fn every_story_of_a_job_or_a_leader_ends_and_each_harm_has_a_remedy() {
    for &service in ServiceKind::ALL {
        let first = with_lengths_of(&Params::default(), service);
        let scenarios = |workload| Scenario::of(workload).iter().map(move |&it| (workload, it));
        for (workload, scenario) in
            [WorkloadKind::Cron, WorkloadKind::Leader].into_iter().flat_map(scenarios)
        {
            let mut picker = Picker::default();
            let chosen = picker.pick(&first, Pick::Workload(workload));
            let trace = run(picker.pick(&chosen, Pick::Scenario(scenario)));
            assert_ne!(trace.outcome.ending, Ending::CutShort, "{}", link(trace.params()));
            let is_inevitable = |it: &Outcome| it.class() == Interrupted && it.missed == 1;
            if trace.outcome.class().is_harmful() && !is_inevitable(&trace.outcome) {
                remedy(&trace);
            }
            assert_eq!(picker.pick(trace.params(), Pick::Workload(WorkloadKind::Update)), first);
        }
    }
}
