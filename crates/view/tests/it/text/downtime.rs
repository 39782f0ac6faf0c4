//! Tests that the verdict reports the duration of any downtime and explains what caused it.

use locksim_analysis::explain;
use locksim_analysis::explanation::DowntimeCause;
use locksim_model::engine::{StepBudget, WhatIf};
use locksim_model::{Duration, WorkloadKind};
use locksim_test_support::{query_string, run, run_query, sample, sweep, workload_setups};

use crate::support::{Analyze as _, verdict_text};

#[test]
fn verdict_names_each_downtime_cause() {
    let partition = "service=postgres&workload=leader&scenario=custom&faults=partition:A-service:2";
    for (query, expected) in [
        (
            partition,
            "No leader for 2 h 11 min. Client A was partitioned from PostgreSQL. Client A stepped down while healthy. TCP keepalive took 2 h 11 min to detect the unresponsive host.",
        ),
        (
            &format!("{partition}&keepalive=60"),
            "No leader for 47 s. Client A was partitioned from PostgreSQL. Client A stepped down while healthy. TCP keepalive took 60 s to detect the unresponsive host.",
        ),
        (
            "library=client-go&scenario=stop",
            "No leader for 17.4 s. Client A was shut down, and B took over. Client A did not release the lock, so its 15 s lease had to expire first. Waiters poll only every 2 s to 4.4 s. Nothing is lost.",
        ),
        (
            "service=consul&workload=leader&lease=15&scenario=custom&faults=crash:A:5",
            "No leader for 40 s. Client A crashed, and B took over. Consul invalidates a session only after twice its 15 s TTL. The lock-delay kept the lock unavailable for 15 s. Nothing is lost. If only the “consul lock” process crashes or pauses, its child process keeps running alongside the new holder. That case is not simulated.",
        ),
        (
            "library=shedlock&every=1m&work=1&lease=10m&hold=2m&scenario=normal",
            "No other job starts for 2 min. The minimum hold was 2 min. One job was missed, and this keeps happening.",
        ),
        (
            "service=redis&retry=8000&scenario=crash",
            "Nothing is lost. Client B had to wait 9 s. A’s 5 s lease had to expire first. Waiters poll only every 8 s to 10 s.",
        ),
        (
            "hold=10&scenario=normal",
            "Nothing is lost. Both writes succeeded. Clients A and B took turns. No work was done for 9.5 s. The lock has a minimum hold of 10 s.",
        ),
        (
            "workload=leader&scenario=custom&faults=crash:A:2,outage:service:3:60",
            "No leader for 67.1 s. Client A crashed and etcd was down for 60 s. Then B took over. A’s 5 s lease had to expire first. Nothing is lost.",
        ),
    ] {
        assert_eq!(verdict_text(&run_query(query)), expected, "{query}");
    }
}

#[test]
fn verdict_names_fault_behind_downtime_and_client_that_took_over() {
    for (query, expected) in [
        (
            "leader&faults=hang:A:2:30,stop:A:50",
            "No progress for 30 s. A’s work hung for 30 s. Then A continued.",
        ),
        (
            "leader&service=postgres&clients=3&faults=stop:A:3,crash:B:60",
            "B crashed. Then C took over.",
        ),
        ("leader&retry-work=on&faults=pause:A:3:20,crash:B:60", "B crashed. Then A took over."),
        ("leader&faults=stop:A:2,hang:B:20:30", "No progress for 30 s."),
        (
            "leader&service=kubernetes&lease=15&retry-work=on&faults=partition:A-service:3:40,stop:B:100",
            "B was shut down. Client B did not release",
        ),
        (
            "cron&service=shedlock&lease=300&work=70&faults=crash:A:5",
            "for 5 min. Client A crashed. The work took 70 s. A’s lock",
        ),
        (
            "leader&service=postgres&work=20&faults=pause:A:1:0.5,crash:A:5",
            "A crashed, and B took over.",
        ),
        (
            "leader&service=consul&lease=10&faults=revoke:A:5",
            "A’s lock was revoked, and B took over.",
        ),
        ("cron&service=redis&lease=100&work=20&faults=revoke:A:5", "sent the email anyway."),
        ("cron&work=90", "One job was missed, and this keeps happening."),
        (
            "update&service=redis&lease=10m&faults=leak:A:0",
            "A’s release failed. A’s 10 min lease had to expire first.",
        ),
    ] {
        let verdict = verdict_text(&run_query(&format!("scenario=custom&workload={query}")));
        assert!(verdict.contains(expected), "{query}: {verdict}");
    }
}

#[test]
fn downtime_omits_causes_that_added_no_delay() {
    let causes = |query| {
        explain(&run_query(query).analyzed()).downtime.expect("the run should have downtime").causes
    };
    assert!(!causes("library=client-go&scenario=crash").contains(&DowntimeCause::NoRelease));
    assert_eq!(causes("service=consul&workload=leader&lease=15&scenario=stop"), []);
    assert_eq!(causes("service=postgres&workload=leader&scenario=crash"), []);
}

#[test]
fn stepdown_is_called_tradeoff_only_if_continuing_is_unsafe() {
    let verdict_with = |rest| {
        verdict_text(&run_query(&format!("workload=leader&lease=15&deadline=2&pause=30&{rest}")))
    };
    assert!(verdict_with("scenario=partition").contains("trades availability for safety"));
    assert!(verdict_with("scenario=outage").contains("Continuing would have been safe this time"));
}

#[test]
fn leader_verdict_always_reports_downtime() {
    for trace in sample(workload_setups())
        .filter(|it| it.workload == WorkloadKind::Leader)
        .take(sweep::input_count(500))
        .map(run)
    {
        let (verdict, query) = (verdict_text(&trace), query_string(trace.params()));
        let has_gap = trace
            .analyzed()
            .idle_intervals
            .iter()
            .any(|it| it.to < trace.end && it.duration() > Duration::ZERO);
        let phrases = [
            "No leader for ",
            "No progress for ",
            "There was no leader for ",
            "No leader can make progress",
            "was truncated",
        ];
        assert!(!has_gap || phrases.iter().any(|it| verdict.contains(it)), "{query}: {verdict}");
        if verdict.contains("trades availability for safety") {
            let without_stepdown = WhatIf::NoEarlyAbort.build_world(trace.setup).map(|it| {
                it.outcome_at(trace.end + Duration::from_secs(600), &StepBudget::unlimited())
            });
            assert!(
                without_stepdown.is_some_and(|it| it.is_unsafe()) && !trace.outcome.is_unsafe(),
                "{query}"
            );
        }
    }
}
