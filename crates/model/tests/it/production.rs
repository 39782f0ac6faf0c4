//! Cases from public reports: work that is done twice, not done, or given up.

use locksim_model::OutcomeClass::{
    Corrupted, Duplicated, Incomplete, Interrupted, Protected, Safe, Stuck,
};
use locksim_model::{EventKind, Fault, LockEndReason, RunEndReason, Start};
use locksim_params::{Keyword, Query};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, SimulatedRun, at_millis, first_acquisition, has_event,
    query_string, run, run_query, sample, seconds, sweep, workload_setups,
};

fn job(link: &str) -> SimulatedRun {
    run_query(&format!("service=redis&workload=cron&{link}"))
}

#[test]
fn a_short_job_runs_on_every_instance_unless_it_holds_the_lock_or_has_a_key() {
    let with = |more| job(&format!("scenario=normal&starts=0,2&lease=30&{more}"));
    let result = |more| {
        let outcome = with(more).trace.outcome;
        (outcome.duplicates, outcome.class())
    };
    assert_eq!(
        ["", "hold=10", "storage=idempotent", "token=incr&storage=fencing"].map(result),
        [(2, Duplicated), (0, Safe), (0, Protected), (2, Duplicated)]
    );
}

#[test]
fn work_that_outlasts_the_lease_is_done_twice() {
    let duplicates =
        |lease| job(&format!("scenario=normal&starts=0,6&work=7&lease={lease}")).outcome.duplicates;
    assert_eq!([5, 30].map(duplicates), [2, 0]);
}

#[test]
fn nothing_runs_for_a_day_after_a_job_with_a_lease_of_a_day_was_killed() {
    let trace = job("every=10m&lease=24h&scenario=custom&faults=crash:A:0.2");
    assert_eq!((trace.outcome.missed, trace.outcome.class()), (144, Interrupted));
}

#[test]
fn a_watchdog_that_renews_for_a_hung_job_keeps_the_lock_for_ever() {
    let trace = run_query("service=redis&lease=30&renew=on&scenario=custom&faults=hang:A:0.2");
    assert_eq!((trace.outcome.class(), &trace.outcome.waiting[..]), (Stuck, &[B][..]));
}

#[test]
fn a_lock_without_expiry_is_stuck_after_a_crash() {
    let trace = run_query("service=redis&lease=none&scenario=crash");
    assert_eq!(trace.outcome.class(), Stuck);
}

#[test]
fn a_leader_quits_in_an_outage_that_is_longer_than_its_deadline() {
    let with = |deadline| {
        run_query(&format!(
            "workload=leader&lease=30&interval=10&deadline={deadline}&scenario=custom&faults=outage:service:8:7"
        ))
    };
    assert_eq!(
        [2, 10].map(with).map(|it| (it.outcome.stepdowns, it.outcome.class())),
        [(1, Interrupted), (0, Safe)]
    );
}

#[test]
fn an_unlock_inside_the_transaction_loses_an_update_though_no_lease_runs_out() {
    let trace = run_query("lease=30&unlock=early&scenario=custom&faults=delay:A-storage:write:1");
    assert_eq!(trace.outcome.class(), Corrupted);
    assert!(!has_event(&trace, |kind| matches!(
        kind,
        EventKind::LockEnded { reason: LockEndReason::Expired, .. }
    )));
    let mended = run_query("lease=30&scenario=custom&faults=delay:A-storage:write:1");
    assert_eq!(mended.outcome.class(), Safe);
}

#[test]
fn a_holder_whose_session_is_killed_works_on_beside_the_next_one() {
    let outcome = run_query("work=20&lease=60&scenario=custom&faults=revoke:A:5").trace.outcome;
    assert!(outcome.belief_overlap > seconds(14) && outcome.class() == Corrupted);
}

#[test]
fn an_ordinary_takeover_is_safe_and_a_release_at_shutdown_makes_it_quick() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        let with = |rest| run_query(&format!("service={service}&workload=leader&scenario={rest}"));
        for (rest, is_quick) in [("crash", false), ("stop", true), ("stop&shutdown=keep", false)] {
            let trace = with(rest);
            assert_eq!(
                (trace.outcome.class(), trace.outcome.downtime < seconds(1)),
                (Safe, is_quick),
                "{service} {rest}"
            );
        }
    }
}

#[test]
fn a_wait_of_a_day_comes_to_its_end() {
    for service in ["etcd", "redis", "redlock"] {
        let trace = run_query(&format!("service={service}&lease=24h&scenario=crash"));
        assert!(
            (at_millis(86_400_000)..at_millis(86_401_000))
                .contains(&first_acquisition(&trace, B).0),
            "{service}"
        );
    }
}

#[test]
fn a_run_that_is_cut_short_says_so_and_is_not_stuck() {
    for link in [
        "service=redis&renew=on&work=48h&scenario=normal",
        "workload=cron&every=1&scenario=custom&faults=crash:B:48h",
    ] {
        let trace = run_query(link);
        assert_eq!(trace.outcome.class(), Incomplete, "{link}");
    }
}

#[test]
fn nothing_more_gets_done_if_a_deadlocked_run_is_made_to_go_on() {
    let stuck =
        sample(workload_setups()).map(run).filter(|it| it.outcome.ending == RunEndReason::Deadlock);
    for trace in stuck.take(sweep::input_count(150)) {
        // A fault without any effect keeps the run going until its time.
        let idle = Fault::pause(A, seconds(0)).with_start(Start::At(trace.end + seconds(200)));
        let mut longer = *trace.resolved.to_custom().params();
        longer.faults = longer.faults.with(idle).expect("there is room");
        assert_eq!(
            run(longer).outcome.accepted,
            trace.outcome.accepted,
            "{}",
            query_string(trace.params())
        );
    }
}

#[test]
fn a_combination_that_makes_no_sense_gets_a_notice_that_says_why() {
    for (base, senseless) in [
        ("", "lease=none"),
        ("", "every=10m"),
        ("", "storage=idempotent"),
        ("workload=cron", "storage=conditional"),
        ("workload=leader", "hold=3"),
        ("workload=leader", "unlock=early"),
        ("workload=leader", "renew=off"),
        ("service=redis", "interval=1"),
        ("renew=off", "deadline=1"),
    ] {
        let (query, notices) = Query::parse(&format!("{base}&{senseless}"));
        assert_eq!((query.print().as_str(), notices.len()), (base, 1));
        assert!(notices[0].to_string().starts_with(&format!("{senseless} is not possible here: ")));
    }
}

#[test]
fn a_length_may_have_a_unit_up_to_48_hours() {
    let (query, notices) = Query::parse("lease=1.5h&pause=90s&work=250ms&hold=5m&starts=0,48h");
    assert_eq!(
        (query.print().as_str(), notices),
        ("lease=90m&pause=90&work=0.25&hold=300&starts=0,48h", vec![])
    );
    for wrong in ["49h", "3d", "h", "5mm", "30m1h", "48h1s", "9999999999999h"] {
        assert_eq!(Query::parse(&format!("lease={wrong}")).1.len(), 1, "{wrong}");
    }
}
