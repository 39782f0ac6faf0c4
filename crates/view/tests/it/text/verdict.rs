//! Tests that the verdict claims only what happened in the run.

use locksim_analysis::Run;
use locksim_model::event::LockEndReason;
use locksim_model::trace::SpanKind;
use locksim_model::{Event, EventKind, OutageMode, Outcome, OutcomeClass, RunEndReason};
use locksim_params::Keyword;
use locksim_params::schema::WORK;
use locksim_test_support::{
    SimulatedRun, any_setups, find_overlap, has_event, query_string, run, run_query, sample,
    spans_of, sweep,
};
use locksim_view::diagram::{Scene, export};
use locksim_view::text::{log_text, run_summary};

use crate::support::{Analyze as _, verdict_text};

#[test]
fn verdict_states_outcome_and_cause() {
    assert_verdicts_contain(&[
        (
            "",
            "B’s write is lost. Client A paused for 8 s, so the 5 s lease expired. Client A read the file before B wrote.",
        ),
        ("service=zookeeper", "A paused for 8 s, so the 5 s lease expired"),
        ("scenario=check-pause", "A paused for 8 s"),
        ("service=redis&scenario=overrun", "A’s work took 8 s, so the 5 s lease expired."),
        (
            "service=redis&scenario=normal&work=300",
            "The work took 5 min, so the 5 s lease expired.",
        ),
        ("scenario=delay", "A’s write was delayed by 8 s"),
        ("scenario=normal&latency=700&lease=2&renew=off", "Renewal was off"),
        (
            "service=redlock&scenario=clock-jump",
            "A’s write is lost. The clock on redis 3 jumped. Client A held only three of five servers. Clients A and B held the lock at the same time.",
        ),
        ("pause=4.95&clients=5", "Client A wrote late, but had read the latest data."),
        (
            "pause=5.2",
            "A’s write is lost. Client A paused for 5.2 s, so the 5 s lease expired. Client B read the file before A wrote.",
        ),
        // Client C reads A's data before B overwrites it, and C writes last.
        (
            "scenario=normal&work=8&clients=3&renew=off",
            "A’s write was also overwritten, but a later write restored the data",
        ),
        ("scenario=normal&work=20&clients=3&renew=off", "A’s and B’s writes are lost."),
        ("storage=fencing", "Token 33 was stale"),
        ("scenario=crash", "B had to wait 5.3 s."),
        ("scenario=crash&service=redis&clients=5", "E had to wait 4.1 s."),
        ("abort=on", "A saw that its lease had expired"),
        ("latency=5000&lease=0.5&abort=on", "B lost its place in the queue."),
        (
            "service=redis&latency=5000&lease=0.5",
            "Clients A and B never use the lock. Each message took 5 s",
        ),
        ("scenario=overrun&pause=300&renew=on&clients=5&work=300", "All five writes succeeded."),
        ("latency=5000", "A wrote late: each message took 5 s and A paused for 8 s"),
        ("scenario=clock-jump", "etcd preserved the lock despite the fault."),
    ]);
}

#[test]
fn conditional_write_is_not_reported_as_luck() {
    let title = |query| Scene::new(run_query(query).resolved).verdict.title;
    let late = "service=redis&storage=conditional&lease=10&pause=4&work=12";
    assert_eq!(title(late), "A’s write is safe.");
    assert_eq!(title("pause=4.95"), "Nothing is lost, but only by luck.");
    assert_eq!(title("pause=4.95&storage=conditional"), "Nothing is lost.");
    // Both clients hold the lock at the same time, but B reads only after A has written.
    let both = "service=redis&scenario=failover&work=0.2&storage=conditional";
    let reason = Scene::new(run_query(both).resolved).verdict.reason;
    assert!(
        reason.starts_with("Storage uses compare-and-set, which protects the data. "),
        "{reason}"
    );
}

#[test]
fn verdict_omits_writes_if_nobody_wrote() {
    for query in ["service=redis&latency=5000&lease=0.5", "latency=5000&lease=0.5&abort=on"] {
        let verdict = verdict_text(&run_query(query));
        assert!(
            verdict.contains(" never use")
                && !verdict.contains("writ")
                && !verdict.contains("wrote"),
            "{verdict}"
        );
    }
}

#[test]
fn verdict_names_failed_service_and_failure() {
    assert_verdicts_contain(&[
        ("service=redis&scenario=failover", "Redis failed over and lost A’s lock."),
        ("service=redis&scenario=failover&token=incr&storage=fencing", "the same token (33)"),
        ("service=redlock&scenario=failover", "Redis 3 lost its keys."),
        (
            "service=redis&scenario=failover&storage=conditional",
            "at the same time: Redis failed over",
        ),
        (
            "service=redis&scenario=clock-jump&clock=slew",
            "Redis preserved the lock despite the fault.",
        ),
        ("scenario=failover", "etcd preserved the lock despite the fault."),
        ("scenario=partition", "A was partitioned from etcd for 8 s"),
        ("scenario=partition&abort=on", "A saw that its lease had expired"),
        ("service=zookeeper&scenario=partition&abort=on", "was disconnected from ZooKeeper"),
        ("service=chubby&lock-delay=10", "Chubby had not granted the lock again"),
        (
            "scenario=custom&renew=on&work=15&recheck=off&faults=pause:B:1:10",
            "did not check that its own key still existed",
        ),
    ]);
}

#[test]
fn verdict_blames_fault_that_caused_violation_not_earliest_fault() {
    for (faults, part) in [
        ("faults=pause:A:0:0.1,pause:A:work~0.25:8", "A paused for 8 s"),
        ("faults=pause:A:work:1,pause:A:work~0.5:8", "A paused for 8 s"),
        (
            "renew=on&faults=partition:A-service:acquired~0.1:0.2,pause:A:work~0.35:8",
            "A paused for 8 s",
        ),
        (
            "renew=on&work=8&faults=partition:A-service:acquired~0.1",
            "A was partitioned from etcd, so the 5 s lease expired",
        ),
        // The write was sent before the pause.
        ("faults=pause:A:2:8,delay:A-storage:write:8", "A’s write was delayed by 8 s"),
        (
            "renew=on&work=8&faults=partition:B-service:0.4:2,partition:A-service:0.4:9",
            "A was partitioned from etcd for 9 s",
        ),
        (
            "service=redlock&renew=on&faults=partition:A-redis1:0:1,pause:A:work:8",
            "A paused for 8 s",
        ),
        ("service=redis&faults=jump:redis1:0:0.1,failover:service:acquired", "Redis failed over"),
        (
            "service=redlock&faults=partition:A-redis4:0,partition:A-redis5:0,partition:B-redis1:0,\
             jump:redis3:acquired:6",
            "A held only three of five servers",
        ),
    ] {
        let verdict = verdict_text(&run_query(&format!("scenario=custom&{faults}")));
        assert!(verdict.contains(part), "{faults}: {verdict}");
    }
}

#[test]
fn verdict_reports_no_wait_if_crash_blocked_nobody() {
    for (query, part) in [
        ("scenario=custom&faults=crash:A:write~0.045", "had to wait"),
        ("clients=3&work=2&scenario=custom&faults=pause:A:work:6.3,crash:A:6.8", "had to wait"),
        ("service=redlock&scenario=custom&faults=crash:redis3:0.3:0.1", "had to wait"),
    ] {
        let verdict = verdict_text(&run_query(query));
        assert!(!verdict.contains(part), "{query}: {verdict}");
    }
}

/// Returns whether every lease in the event's attempt had expired by the time of the event.
fn has_lease_expired(trace: &SimulatedRun, event: &Event) -> bool {
    let mut own =
        trace.events.iter().filter(|it| (it.actor, it.attempt) == (event.actor, event.attempt));
    own.all(|it| match it.kind {
        EventKind::Acquired { until, .. } | EventKind::Renewed { until } => until <= event.at,
        _ => true,
    })
}

fn assert_verdicts_contain(cases: &[(&str, &str)]) {
    let verdicts = cases.iter().map(|(query, part)| (query, part, verdict_text(&run_query(query))));
    let mismatches: Vec<_> =
        verdicts.filter(|(_, part, verdict)| !verdict.contains(**part)).collect();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
fn verdict_is_accurate_in_corner_cases() {
    assert_verdicts_contain(&[
        (
            "service=redis&lease=10&work=12&clients=3&release=naive&scenario=normal",
            "A deleted C’s key and let B acquire the lock",
        ),
        (
            "retry-work=on&scenario=custom&faults=pause:A:write~0.01:8",
            "Both writes succeeded. Client A lost the lock, but only after writing.",
        ),
        (
            "service=zookeeper&lease=30&work=5&abort=on&scenario=custom&faults=failover:service:1",
            "A was disconnected from ZooKeeper with 29 s left on its lease",
        ),
        (
            "service=redis&scenario=custom&faults=pause:A:work:4.3,pause:A:write:0.5",
            "4.3 s, so the 5 s lease expired. Client B read the file before A wrote. Also, A paused for 0.5 s.",
        ),
        ("service=redis&work=4.8&pause=0.4", "Also, the work took 4.8 s."),
        ("scenario=delay", "Also, renewals stopped when the write was sent."),
        (
            "storage=conditional&scenario=custom&faults=pause:B:3:9,pause:A:0.5:8",
            "B paused for 9 s.",
        ),
        (
            "work=2&lease=11&clients=4&starts=0,0.1,0.6,0.8&scenario=custom&faults=pause:C:4.22:8",
            "Client C never uses the lock.",
        ),
        (
            "service=redis&work=30&storage=value&retry-work=on&scenario=normal",
            "Client A failed to write in three attempts. In total, five writes were rejected.",
        ),
        ("service=redis&renew=on&extend=naive", "Client A recreated its expired key."),
        (
            "service=redis&storage=conditional&retry-work=on&scenario=failover",
            "Client B retried successfully.",
        ),
        ("scenario=normal&work=300&clients=3", "Nothing is lost. All three writes succeeded."),
    ]);
    let checked = run_query("service=redis&work=7&scenario=normal&storage=conditional");
    assert_eq!(checked.outcome.class(), OutcomeClass::Protected);
    // Client A writes late, but it reads B's data first.
    let late = run_query("scenario=custom&faults=pause:A:0.03:8");
    assert_eq!((late.outcome.overwritten, late.outcome.class()), (1, OutcomeClass::AtRisk));
}

#[test]
fn partitioned_library_assumes_lock_is_lost_without_being_told() {
    let log = log_text(
        &run_query("service=zookeeper&work=10&scenario=custom&faults=partition:A-service:1:8")
            .analyzed(),
    );
    assert!(log.contains("assumes the lock is lost") && !log.contains("library learns"), "{log}");
}

#[test]
fn log_explains_why_renewals_stop_at_delayed_write() {
    let trace = run_query("service=zookeeper&scenario=delay&lease=40&pause=12&work=40");
    assert_eq!(trace.outcome.class(), OutcomeClass::Safe);
    assert!(
        log_text(&trace.analyzed())
            .contains("It blocks until the reply arrives, so it stops renewing.")
    );
}

#[test]
fn summary_reports_work_and_pause_durations_separately() {
    let run =
        Run::of(&run_query("scenario=custom&client-a=works&pause=20&faults=pause:A:1:8").resolved);
    assert!(run_summary(&run).contains("A works for 20\u{a0}s and pauses for 8\u{a0}s"));
}

#[test]
fn comma_is_decimal_separator_unless_ambiguous() {
    let parse = |text| WORK.kind.parse_user_input(text).map(|value| WORK.kind.print(value));
    assert_eq!(["2,5", "0,250"].map(parse), [Ok("2.5".into()), Ok("0.25".into())]);
    assert_eq!(parse("12,000"), Err("“12,000” is ambiguous. Enter 12 or 12000.".into()));
}

#[test]
fn verdict_agrees_with_trace_table_and_json_export() {
    for params in sample(any_setups()).take(sweep::input_count(3_000)) {
        let trace = run(params);
        let (verdict, outcome) = (verdict_text(&trace), &trace.outcome);
        let claim = |phrase: &str, is_true: bool| {
            assert!(
                is_true || !verdict.contains(phrase),
                "“{phrase}” in {verdict}\n{}",
                query_string(&params)
            )
        };
        claim("overlapped for", !outcome.work_overlap.is_zero());
        claim(
            "lock at the same time",
            find_overlap(&spans_of(&trace, SpanKind::LocalLease)).is_some(),
        );
        claim("by luck", outcome.late_accepted > 0 && !outcome.is_protected);
        claim("protects the data", outcome.is_protected);
        claim("wrote late", outcome.late_accepted > 0);
        claim("email is sent", outcome.duplicates > 0);
        claim("arrives once", outcome.duplicates + outcome.missed == 0 && outcome.accepted > 1);
        claim("did not run", outcome.missed > 0);
        claim("stepped down", outcome.stepdowns > 0);
        claim("never runs again", outcome.ending == RunEndReason::Deadlock);
        claim("No leader can make progress", outcome.ending == RunEndReason::Deadlock);
        let had_outage = has_event(&trace, |kind| matches!(kind, EventKind::OutageBegan { .. }));
        claim("was down", had_outage);
        claim("was unavailable", had_outage);
        claim("remains leader", outcome.waits.len() == 1);
        claim(
            "TCP keepalive",
            has_event(&trace, |kind| {
                matches!(kind, EventKind::LockEnded { reason: LockEndReason::Disconnected, .. })
            }),
        );
        claim(
            "lock-delay",
            has_event(&trace, |kind| matches!(kind, EventKind::LockDelayBegan { .. })),
        );
        claim(
            "had to expire",
            has_event(&trace, |kind| {
                matches!(kind, EventKind::LockEnded { reason: LockEndReason::Expired, .. })
            }),
        );
        claim("never expires", params.resolve().setup().granted_lease().finite().is_none());
        assert_eq!(
            verdict.contains("was truncated"),
            outcome.ending == RunEndReason::Truncated,
            "{}",
            query_string(&params)
        );
        claim("Storage rejected", outcome.rejected > 0);
        claim("were rejected", outcome.rejected > 0);
        claim(
            "refused requests",
            has_event(
                &trace,
                |kind| matches!(kind, EventKind::OutageBegan { mode } if mode != OutageMode::Hang),
            ),
        );
        claim("took turns", outcome.accepted == u32::from(params.clients));
        claim("is safe", outcome.lost_updates == 0);
        claim("are safe", outcome.lost_updates == 0);
        claim("Nothing is lost", outcome.lost_updates == 0);
        claim("Nothing is written", outcome.accepted == 0);
        claim("write is lost", outcome.lost_updates > 0);
        claim("are lost", outcome.lost_updates > 0);
        for client in params.resolve().setup().client_ids() {
            let did = |is: fn(EventKind) -> bool| {
                trace.events.iter().any(|it| it.client() == Some(client) && is(it.kind))
            };
            let wrote = did(|kind| kind == EventKind::WriteReplyReceived { accepted: true });
            claim(
                &format!("{client} paused"),
                did(|kind| matches!(kind, EventKind::Paused { .. })),
            );
            claim(&format!("{client}’s work hung"), did(|kind| kind == EventKind::Hung));
            claim(
                &format!("{client} was shut down"),
                did(|kind| matches!(kind, EventKind::ShutDown { .. })),
            );
            claim(&format!("{client} crashed"), did(|kind| kind == EventKind::Crashed));
            claim(
                &format!("{client} saw that its lease had expired"),
                trace.events.iter().any(|it| {
                    it.client() == Some(client)
                        && matches!(it.kind, EventKind::Aborted { .. })
                        && has_lease_expired(&trace, it)
                }),
            );
            claim(&format!("{client} retried"), did(|kind| kind == EventKind::Retrying));
            claim(&format!("{client} must retry"), !wrote);
            claim(&format!("{client} crashed before any of its writes was accepted"), !wrote);
        }
        if trace.events.len() < 100 {
            assert_table_and_json_agree_with_verdict(trace.resolved);
        }
    }
}

fn assert_table_and_json_agree_with_verdict(run: locksim_params::Resolved) {
    let json: serde_json::Value =
        serde_json::from_str(&export::json(&Run::of(&run), "")).expect("JSON");
    // The table classifies runs without recording a trace.
    let (class, page) =
        (Outcome::of(run.setup()).class(), crate::support::verdict_of(&Run::of(&run)));
    assert_eq!(json["outcome"]["headline"], class.keyword());
    assert_eq!(
        json["verdict"],
        serde_json::json!({ "title": page.title, "reason": page.reason, "causes": page.causes })
    );
    assert_eq!(page.is_failure, class.is_violation());
}

#[test]
fn revoke_after_crash_is_not_reported_as_two_holders() {
    let query = "service=redis&lease=none&scenario=custom&faults=crash:A:0.2,revoke:A:10";
    assert!(verdict_text(&run_query(query)).starts_with("Nothing is lost."));
}

#[test]
fn verdict_mentions_expired_lease_delayed_write_and_long_hold() {
    assert_verdicts_contain(&[
        (
            "scenario=custom&service=chubby&work=40&faults=outage:service:1:30",
            "A’s lease expired, but",
        ),
        (
            "scenario=custom&service=consul&lease=15&work=40&faults=outage:service:5:30",
            "A’s lease expired, but",
        ),
        (
            "scenario=custom&faults=pause:A:work:1,delay:A-storage:write:9",
            "The delayed write arrived",
        ),
        (
            "scenario=custom&library=shedlock&lease=30m&work=20m&every=60",
            "No other job starts for 20 min.",
        ),
        (
            "scenario=custom&library=shedlock&lease=30m&hold=20m&every=60",
            "The minimum hold was 20 min",
        ),
    ]);
}

#[test]
fn verdict_counts_faults_and_lost_writes_correctly() {
    assert_verdicts_contain(&[
        ("scenario=custom&work=20&faults=pause:A:1:8,pause:A:12:30", "A paused for 8 s"),
        ("scenario=custom&work=20&faults=pause:A:1:8,partition:A-service:1:8", "A paused for 8 s"),
        ("scenario=custom&faults=pause:A:0.3:8,pause:A:write:8", "A paused for 8 s twice"),
        ("clients=3&work=4", "A’s write is lost."),
        ("clients=3&work=4", "B’s write was also overwritten, but a later write restored the data"),
        ("library=client-go", "No progress for 8 s."),
        ("service=shedlock&scenario=clock-jump&db-time=on", "The database’s clock jumped"),
    ]);
}

#[test]
fn verdict_explains_why_fencing_accepted_late_write() {
    assert_verdicts_contain(&[("storage=fencing&pause=5.2", "Storage had not seen token 34 yet")]);
}
