//! Cases from public incident reports: duplicated, missed and aborted work.

use locksim_model::OutcomeClass::{
    Corrupted, Duplicated, Incomplete, Interrupted, Protected, Safe, Stuck,
};
use locksim_model::event::LockEndReason;
use locksim_model::{EventKind, Fault, RunEndReason, Start};
use locksim_params::{Keyword, Query};
use locksim_test_support::{
    A, B, FAST_EXPIRY_SERVICES, SimulatedRun, at_millis, first_acquisition, has_event,
    query_string, run, run_query, sample, seconds, sweep, workload_setups,
};

fn job(query: &str) -> SimulatedRun {
    run_query(&format!("service=redis&workload=cron&{query}"))
}

#[test]
fn short_job_runs_on_every_instance_without_min_hold_or_idempotency_key() {
    let with = |extra| job(&format!("scenario=normal&starts=0,2&lease=30&{extra}"));
    let result = |extra| {
        let outcome = with(extra).trace.outcome;
        (outcome.duplicates, outcome.class())
    };
    assert_eq!(
        ["", "hold=10", "storage=idempotent", "token=incr&storage=fencing"].map(result),
        [(2, Duplicated), (0, Safe), (0, Protected), (2, Duplicated)]
    );
}

#[test]
fn work_outlasting_lease_is_duplicated() {
    let duplicates =
        |lease| job(&format!("scenario=normal&starts=0,6&work=7&lease={lease}")).outcome.duplicates;
    assert_eq!([5, 30].map(duplicates), [2, 0]);
}

#[test]
fn killed_job_with_24_h_lease_blocks_jobs_for_24_h() {
    let trace = job("every=10m&lease=24h&scenario=custom&faults=crash:A:0.2");
    assert_eq!((trace.outcome.missed, trace.outcome.class()), (144, Interrupted));
}

#[test]
fn watchdog_renews_lock_forever_if_job_hangs() {
    let trace = run_query("service=redis&lease=30&renew=on&scenario=custom&faults=hang:A:0.2");
    assert_eq!((trace.outcome.class(), &trace.outcome.waiting[..]), (Stuck, &[B][..]));
}

#[test]
fn lock_without_expiry_is_stuck_after_crash() {
    let trace = run_query("service=redis&lease=none&scenario=crash");
    assert_eq!(trace.outcome.class(), Stuck);
}

#[test]
fn leader_steps_down_when_outage_exceeds_deadline() {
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
fn unlock_inside_transaction_loses_update_without_lease_expiry() {
    let trace = run_query("lease=30&unlock=early&scenario=custom&faults=delay:A-storage:write:1");
    assert_eq!(trace.outcome.class(), Corrupted);
    assert!(!has_event(&trace, |kind| matches!(
        kind,
        EventKind::LockEnded { reason: LockEndReason::Expired, .. }
    )));
    let fixed = run_query("lease=30&scenario=custom&faults=delay:A-storage:write:1");
    assert_eq!(fixed.outcome.class(), Safe);
}

#[test]
fn holder_with_revoked_session_overlaps_next_holder() {
    let outcome = run_query("work=20&lease=60&scenario=custom&faults=revoke:A:5").trace.outcome;
    assert!(outcome.belief_overlap > seconds(14) && outcome.class() == Corrupted);
}

#[test]
fn normal_failover_is_safe_and_release_at_shutdown_makes_it_fast() {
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
fn run_simulates_24_h_wait_to_completion() {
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
fn truncated_run_is_incomplete_not_stuck() {
    for query in [
        "service=redis&renew=on&work=48h&scenario=normal",
        "workload=cron&every=1&scenario=custom&faults=crash:B:48h",
    ] {
        let trace = run_query(query);
        assert_eq!(trace.outcome.class(), Incomplete, "{query}");
    }
}

#[test]
fn job_with_reentrant_lock_goes_on_after_a_failed_release() {
    for faults in
        ["leak:A:write", "leak:A:write~0.75,lose:A-service:work~1.693139,refuse:service:10.5:5.75"]
    {
        let query = format!(
            "library=redisson&workload=cron&scenario=custom&lease=none&max-wait=0&faults={faults}"
        );
        assert_eq!(run_query(&query).outcome.ending, RunEndReason::Complete, "{query}");
    }
}

#[test]
fn extending_deadlocked_run_makes_no_progress() {
    let stuck =
        sample(workload_setups()).map(run).filter(|it| it.outcome.ending == RunEndReason::Deadlock);
    let write_in_flight = run_query(
        "service=postgres&scenario=custom&unlock=early&clients=4&jitter=211&client-a=works&pool=transaction",
    );
    let rivals_on_old_primary = [
        "service=postgres&workload=cron&scenario=custom&every=2.357&manager=on&latency=250&faults=leak:A:10.25,split:B:6.082791&tick=2.1",
        "service=redis&workload=cron&scenario=custom&renew=on&every=3&faults=hang:A:6.2,split:B:2",
    ];
    for query in rivals_on_old_primary {
        assert_eq!(run_query(query).outcome.ending, RunEndReason::Complete, "{query}");
    }
    for trace in stuck.take(sweep::input_count(150)).chain([write_in_flight]) {
        // A no-op fault keeps the run going until the fault's start time.
        let noop = Fault::pause(A, seconds(0)).with_start(Start::At(trace.end + seconds(200)));
        let mut longer = *trace.resolved.to_custom().params();
        longer.faults = longer.faults.with(noop).expect("fault list should have room");
        assert_eq!(
            run(longer).outcome.accepted,
            trace.outcome.accepted,
            "{}",
            query_string(trace.params())
        );
    }
}

#[test]
fn unsupported_combination_produces_notice_with_reason() {
    for (base, unsupported) in [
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
        let (query, notices) = Query::parse(&format!("{base}&{unsupported}"));
        assert_eq!((query.print().as_str(), notices.len()), (base, 1));
        assert!(notices[0].to_string().starts_with(&format!("Cannot use {unsupported} because ")));
    }
}

#[test]
fn durations_accept_units_up_to_48_hours() {
    let (query, notices) = Query::parse("lease=1.5h&pause=90s&work=250ms&hold=5m&starts=0,48h");
    assert_eq!(
        (query.print().as_str(), notices),
        ("lease=90m&pause=90&work=0.25&hold=300&starts=0,48h", vec![])
    );
    for invalid in ["49h", "3d", "h", "5mm", "30m1h", "48h1s", "9999999999999h"] {
        assert_eq!(Query::parse(&format!("lease={invalid}")).1.len(), 1, "{invalid}");
    }
}
