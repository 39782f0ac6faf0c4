//! Tests of the verdict for each failure mode. The `locksim-model` tests check the outcomes of the
//! same runs.

use locksim_analysis::Run;
use locksim_model::trace::SpanKind;
use locksim_model::{OutcomeClass, ServiceKind};
use locksim_params::{Keyword, Params, Scenario};
use locksim_test_support::{
    FAST_EXPIRY_SERVICES, FAST_EXPIRY_SESSION_SERVICES, OVERRUN_QUERY, SPLIT_BRAIN_QUERY,
    pooled_run, query_string, run, run_query, runs_with_concurrent_work, spans_of,
};
use locksim_view::diagram::Story;
use locksim_view::text::log_text;

use crate::support::{Analyze as _, verdict_of, verdict_text};

#[test]
fn verdict_reports_retry_outcome() {
    let run = Run::of(&run_query("storage=fencing&retry-work=on").resolved);
    assert!(
        verdict_of(&run).reason().ends_with("A retries and succeeds."),
        "{:?}",
        verdict_of(&run)
    );
    let story = Story::new(&run);
    assert!(story.keyframes.iter().any(|keyframe| keyframe.caption == "Client A retries."));
    let exhausted =
        Run::of(&run_query("service=redis&scenario=overrun&abort=on&retry-work=on").resolved);
    assert!(
        verdict_of(&exhausted).reason().contains("fails to write in three attempts"),
        "{:?}",
        verdict_of(&exhausted)
    );
}

#[test]
fn verdict_mentions_old_primary_only_if_it_caused_violation() {
    let brief_split = verdict_text(&run_query(
        "service=redis&work=3&lag=1000&scenario=custom&faults=split:B:0.1:0.1",
    ));
    assert!(brief_split.contains("no record of A’s lock"), "{brief_split}");
    assert!(!brief_split.contains("old primary"), "{brief_split}");
    let permanent_split =
        verdict_text(&run_query("service=redis&work=12&renew=on&scenario=custom&faults=split:A:1"));
    assert!(permanent_split.contains("A stays on the old primary"), "{permanent_split}");
}

/// Asserts that the verdict for `query` contains `text`.
#[track_caller]
fn assert_contains(query: &str, text: &str) {
    let verdict = verdict_text(&run_query(query));
    assert!(verdict.contains(text), "{query}: {verdict}");
}

/// Asserts that the verdict for `query` starts with `text`.
#[track_caller]
fn assert_starts_with(query: &str, text: &str) {
    let verdict = verdict_text(&run_query(query));
    assert!(verdict.starts_with(text), "{query}: {verdict}");
}

#[test]
fn verdict_reports_overlapping_jobs_and_split_brain() {
    assert_starts_with(
        OVERRUN_QUERY,
        "A’s and B’s jobs overlap for 5 min. Client A acquires the lock for a job that takes 10 min",
    );
    assert!(
        log_text(&run_query(OVERRUN_QUERY).analyzed())
            .contains("Clients A and B now both run the job")
    );
    assert_starts_with(SPLIT_BRAIN_QUERY, "Leaders A and B overlap for ");
    assert_contains(
        &format!("{SPLIT_BRAIN_QUERY}&storage=conditional"),
        "Leaders A and B overlap for ",
    );
}

#[test]
fn verdict_always_mentions_concurrent_work() {
    for trace in runs_with_concurrent_work() {
        let verdict = verdict_text(&trace);
        assert!(verdict.contains(" overlap for "), "{}: {verdict}", query_string(trace.params()));
    }
}

#[test]
fn verdict_reports_how_long_resumed_leader_kept_leading() {
    assert_contains(
        "service=kubernetes&workload=leader&lease=15&pause=30",
        "overlap for 10 s, because A stops only when its next renewal misses its 10 s deadline",
    );
}

#[test]
fn verdict_blames_tcp_keepalive_for_wait_after_host_dies() {
    assert_contains(
        "service=postgres&scenario=custom&faults=crash:A:0.3,partition:A-service:0.3",
        "TCP keepalive closes the connection after 2 h 11 min",
    );
}

#[test]
fn verdict_names_connection_pool() {
    for class in [OutcomeClass::Corrupted, OutcomeClass::Stuck] {
        assert!(verdict_text(&pooled_run(class)).contains("pooled connection"), "{class:?}");
    }
}

#[test]
fn verdict_reports_whether_lock_survived_failover() {
    for &service in FAST_EXPIRY_SESSION_SERVICES {
        let verdict = verdict_text(&run(Params {
            service,
            scenario: Scenario::Failover,
            ..Params::default()
        }));
        assert!(verdict.contains("so it survives the failover"), "{verdict}");
    }
    assert_contains("service=redis&scenario=failover", "no record of A’s lock");
    for fence_reads in ["", "&fence-reads=on"] {
        assert_contains(
            &format!("service=redis&scenario=failover&token=incr&storage=fencing{fence_reads}"),
            "a reused token (33)",
        );
    }
}

#[test]
fn verdict_names_owner_of_deleted_key() {
    let trace =
        run_query("service=redis&scenario=pause&clients=3&work=4&pause=3&renew=off&release=naive");
    let (second, verdict) = (spans_of(&trace, SpanKind::Ownership)[1].client, verdict_text(&trace));
    assert!(verdict.contains(&format!("it deletes {second}’s key")), "{verdict:?}");
}

#[test]
fn verdict_distinguishes_two_holders_from_expired_lease() {
    for query in [
        "service=redis&scenario=clock-jump",
        "service=redlock&scenario=clock-jump",
        "service=redis&scenario=failover",
        "service=redlock&scenario=failover",
    ] {
        let trace = run_query(query);
        let verdict = verdict_text(&trace);
        assert!(
            verdict.contains("while A still believes that it holds the lock"),
            "{query}: {verdict}"
        );
    }
    for &service in FAST_EXPIRY_SERVICES {
        for scenario in ["pause", "check-pause", "overrun&renew=off", "partition"] {
            let trace = run_query(&format!("service={}&scenario={scenario}", service.keyword()));
            let verdict = verdict_text(&trace);
            assert!(
                verdict.contains("the 5 s lease expires")
                    && !verdict.contains("still believes")
                    && !verdict.contains("overlap"),
                "{service:?} {scenario}: {verdict}"
            );
        }
    }
}

#[test]
fn verdict_explains_failed_release() {
    for service in ServiceKind::KEYWORDS {
        for workload in ["update", "cron"] {
            let query = format!(
                "service={service}&workload={workload}&renew=on&scenario=custom&faults=leak:A:0"
            );
            assert_contains(&query, "A’s release fails. A’s library holds the lock");
        }
    }
}

#[test]
fn verdict_names_delayed_read() {
    assert_contains(
        "service=redis&scenario=custom&faults=delay:storage-A:0:8",
        "The reply to A’s read is delayed by 8 s",
    );
}

#[test]
fn verdict_reports_lock_lost_in_restart() {
    assert_contains(
        "library=redis-py&work=7&scenario=outage&outage-mode=forget&pause=1",
        "so the restart erases it",
    );
}

#[test]
fn verdict_reports_duplicate_job() {
    let query = "service=redis&workload=cron&scenario=normal&starts=0,2&lease=30";
    assert_starts_with(query, "The email is sent twice.");
    assert_contains(query, "B’s timer fires 2 s after A’s.");
}

#[test]
fn verdict_and_log_summarize_day_of_missed_jobs() {
    let query =
        "service=redis&workload=cron&every=10m&lease=24h&scenario=custom&faults=crash:A:0.2";
    assert_starts_with(
        query,
        "The job does not run for 24 h, so 144 emails are never sent. Client A starts its job, then crashes",
    );
    let log = log_text(&run_query(query).analyzed());
    assert!(
        log.contains("Jobs 3 to 144 run the same way as job 2.") && log.lines().count() < 40,
        "{log}"
    );
}

#[test]
fn verdict_reports_healthy_leader_stepping_down() {
    assert_starts_with(
        "workload=leader&lease=30&interval=10&deadline=2&scenario=custom&faults=outage:service:8:7",
        "Client A steps down while healthy.",
    );
}

#[test]
fn verdict_starts_with_downtime_when_leader_changes() {
    for service in FAST_EXPIRY_SERVICES.iter().map(|it| it.keyword()) {
        for rest in ["crash", "stop", "stop&shutdown=keep"] {
            let query = format!("service={service}&workload=leader&scenario={rest}");
            assert_starts_with(&query, "No leader for ");
        }
    }
}

#[test]
fn verdict_and_log_report_truncation() {
    for query in [
        "service=redis&renew=on&work=48h&scenario=normal",
        "workload=cron&every=1&scenario=custom&faults=crash:B:48h",
    ] {
        assert_contains(query, "is truncated");
        assert!(log_text(&run_query(query).analyzed()).contains("is truncated"), "{query}");
    }
}

#[test]
fn verdict_explains_when_redlock_loses_keys_or_lacks_quorum() {
    assert_contains(
        "service=redlock&scenario=failover",
        "Redis 3 crashes and restarts empty, without A’s key",
    );
    assert_contains(
        "service=redlock&scenario=custom&faults=partition:A-redis3:0,partition:A-redis4:0,partition:A-redis5:0",
        "Client A never acquires the lock",
    );
}

#[test]
fn verdict_distinguishes_conflict_from_rejected_late_write() {
    assert_contains(
        "service=redis&scenario=clock-jump&storage=conditional",
        "Client A writes first. Storage rejects B’s write",
    );
    assert_contains("storage=conditional", "A resumes and writes. Storage rejects A’s write");
}

#[test]
fn verdict_reports_exhausted_attempts() {
    for query in ["library=node-redlock&work=3", "library=redsync&work=7"] {
        assert_contains(&format!("{query}&scenario=normal"), "B stops asking for the lock after");
    }
}

#[test]
fn verdict_says_lease_expired_only_if_service_expired_it() {
    for query in [
        "service=consul&workload=leader&scenario=partition&abort=on",
        "service=redis&scenario=custom&faults=delay:A-storage:write:20,forget:service:3:1",
    ] {
        let text = verdict_text(&run_query(query));
        assert!(!text.contains("lease expires"), "{query}: {text}");
    }
}
