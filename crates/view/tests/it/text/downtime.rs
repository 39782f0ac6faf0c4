//! Tests that the verdict reports the duration of any downtime and explains what caused it.

use locksim_analysis::explain;
use locksim_model::engine::{StepBudget, World};
use locksim_model::{Duration, WorkloadKind};
use locksim_test_support::{query_string, run, run_query, sample, sweep, workload_setups};

use crate::support::{Analyze as _, verdict_text};

#[test]
fn verdict_names_each_downtime_cause() {
    let partition = "service=postgres&workload=leader&scenario=custom&faults=partition:A-service:2";
    for (query, expected) in [
        (
            partition,
            &[
                "No leader for 2 h 11 min.",
                "steps down",
                "keepalive closes the connection after 2 h 11 min",
            ][..],
        ),
        (
            &format!("{partition}&keepalive=60"),
            &["No leader for 47 s.", "keepalive closes the connection after 60 s"],
        ),
        (
            "library=client-go&scenario=stop",
            &[
                "No leader for 17.4 s, but nothing is lost.",
                "does not release the lock",
                "Lease unchanged for 15 s",
                "polls only every 2 s to 4.4 s",
            ],
        ),
        (
            "service=consul&workload=leader&lease=15&scenario=custom&faults=crash:A:5",
            &[
                "No leader for 40 s, but nothing is lost.",
                "crashes",
                "30 s, twice the lease",
                "15 s lock-delay",
            ],
        ),
        (
            "library=shedlock&every=1m&work=1&lease=10m&hold=2m&scenario=normal",
            &[
                "No other job starts for 2 min.",
                "minimum hold of 2 min",
                "skips job 2",
                "keep being missed",
            ],
        ),
        (
            "service=redis&retry=8000&scenario=crash",
            &["5 s lease expires", "polls only every 8 s to 10 s", "After waiting 9 s"],
        ),
        ("hold=10&scenario=normal", &["minimum hold of 10 s", "B waits until A releases"]),
        (
            "workload=leader&scenario=custom&faults=crash:A:2,outage:service:3:60",
            &[
                "No leader for 67.1 s, but nothing is lost.",
                "crashes",
                "restarts every lease",
                "etcd is down for 60 s",
            ],
        ),
    ] {
        let verdict = verdict_text(&run_query(query));
        assert!(expected.iter().all(|part| verdict.contains(part)), "{query}: {verdict}");
    }
}

#[test]
fn verdict_names_fault_behind_downtime_and_client_that_took_over() {
    for (query, expected) in [
        (
            "leader&faults=hang:A:2:30,stop:A:50",
            "No progress for 30 s, but nothing is lost. A’s work hangs for 30 s",
        ),
        (
            "leader&service=postgres&clients=3&faults=stop:A:3,crash:B:60",
            "PostgreSQL frees it immediately. Client C takes over",
        ),
        (
            "leader&retry-work=on&faults=pause:A:3:20,crash:B:60",
            "last contact with etcd. Client A takes over",
        ),
        ("leader&faults=stop:A:2,hang:B:20:30", "No progress for 30 s, but nothing is lost."),
        (
            "leader&service=kubernetes&lease=15&retry-work=on&faults=partition:A-service:3:40,stop:B:100",
            "because B is shut down",
        ),
        (
            "cron&service=shedlock&lease=300&work=70&faults=crash:A:5",
            "5 min lease expires. Another cause: the work takes 70 s.",
        ),
        (
            "leader&service=postgres&work=20&faults=pause:A:1:0.5,crash:A:5",
            "At another time, B takes over",
        ),
        (
            "leader&service=consul&lease=10&faults=revoke:A:5",
            "After the 15 s lock-delay, B takes over",
        ),
        (
            "cron&service=redis&lease=100&work=20&faults=revoke:A:5",
            "sends the email without the lock",
        ),
        ("cron&work=90", "so jobs keep being missed"),
        (
            "update&service=redis&lease=10m&faults=leak:A:0",
            "stays held until the 10 min lease expires",
        ),
    ] {
        let verdict = verdict_text(&run_query(&format!("scenario=custom&workload={query}")));
        assert!(verdict.contains(expected), "{query}: {verdict}");
    }
}

#[test]
fn downtime_omits_causes_that_added_no_delay() {
    let crash = verdict_text(&run_query("library=client-go&scenario=crash"));
    assert!(!crash.contains("releas"), "{crash}");
    for query in [
        "service=consul&workload=leader&lease=15&scenario=stop",
        "service=postgres&workload=leader&scenario=crash",
    ] {
        let explanation = explain(&run_query(query).analyzed());
        assert_eq!(explanation.chain.takeover().map(|takeover| takeover.delay), Some(None));
        assert_eq!(explanation.notes, [], "{query}");
    }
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
            "There is no leader for ",
            " without a leader",
            "No leader can make progress",
            "is truncated",
        ];
        assert!(!has_gap || phrases.iter().any(|it| verdict.contains(it)), "{query}: {verdict}");
        if verdict.contains("trades availability for safety") {
            let until = trace.end + Duration::from_secs(600);
            let continued = World::without_early_abort(&trace.setup)
                .outcome_at(until, &StepBudget::unlimited());
            assert!(continued.is_unsafe() && !trace.outcome.is_unsafe(), "{query}");
        }
    }
}
