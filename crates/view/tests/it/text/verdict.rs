//! Tests that the verdict claims only what happened in the run.

use locksim_analysis::Run;
use locksim_analysis::explanation::Tone;
use locksim_model::event::LockEndReason;
use locksim_model::trace::SpanKind;
use locksim_model::{Event, EventKind, OutageMode, Outcome, OutcomeClass, RunEndReason};
use locksim_params::schema::WORK;
use locksim_params::{Keyword, Params};
use locksim_test_support::{
    SimulatedRun, any_setups, find_overlap, has_event, no_lock_is_lost, query_string, run,
    run_query, sample, spans_of, sweep,
};
use locksim_view::diagram::Scene;
use locksim_view::export;
use locksim_view::text::{log_text, run_summary};

use crate::support::{Analyze as _, verdict_of, verdict_text};

#[test]
fn verdict_states_outcome_and_cause() {
    assert_verdicts_contain(&[
        ("service=redis&scenario=normal&work=300", "works for 5 min. Nothing renews the lock"),
        ("scenario=normal&latency=700&lease=2&renew=off", "Nothing renews the lock"),
        ("scenario=normal&latency=700&lease=2&renew=off", "network latency is 700 ms"),
        ("pause=4.95&clients=5", "but by luck, B has not read the file yet."),
        ("pause=5.2", "Client A writes first. Then B writes its stale copy over A’s line"),
        // Client C reads A's data before B overwrites it, and C writes last.
        ("scenario=normal&work=8&clients=3&renew=off", "B’s write is lost."),
        ("scenario=normal&work=20&clients=3&renew=off", "A’s and B’s writes are lost."),
        ("scenario=normal&work=20&clients=3&renew=off", "C also overwrites a write from B."),
        ("scenario=crash&service=redis&clients=5", "After waiting 4.1 s, E acquires the lock"),
        ("abort=on", "A aborts when it sees that its lease has expired"),
        ("latency=5000&lease=0.5&abort=on", "B’s session ends before it can use the lock"),
        ("service=redis&latency=5000&lease=0.5", "Clients A and B never use the lock."),
        ("service=redis&latency=5000&lease=0.5", "network latency is 5000 ms"),
        ("scenario=overrun&pause=300&renew=on&clients=5&work=300", "renews the 5 s lease"),
        ("latency=5000", "Client A writes late, because A pauses for 8 s"),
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
    let reason = Scene::new(run_query(both).resolved).verdict.reason();
    assert!(
        reason.contains("Storage uses compare-and-set, which protects the data")
            && !reason.contains("luck"),
        "{reason}"
    );
}

#[test]
fn verdict_omits_writes_if_nobody_wrote() {
    for query in ["service=redis&latency=5000&lease=0.5", "latency=5000&lease=0.5&abort=on"] {
        let verdict = verdict_text(&run_query(query));
        assert!(
            (verdict.contains(" never use") || verdict.contains(" up waiting"))
                && !verdict.contains("writ")
                && !verdict.contains("wrote"),
            "{verdict}"
        );
    }
}

#[test]
fn verdict_names_failed_service_and_failure() {
    assert_verdicts_contain(&[
        ("service=redis&scenario=failover&token=incr&storage=fencing", "a reused token (33)"),
        ("service=redis&scenario=failover&storage=conditional", "no record of A’s lock"),
        ("service=redis&scenario=clock-jump&clock=slew", "is not enough to expire"),
        ("scenario=partition&abort=on", "A aborts when it sees that its lease has expired"),
        ("service=zookeeper&scenario=partition&abort=on", "is disconnected from ZooKeeper"),
        (
            "scenario=custom&renew=on&work=15&recheck=off&faults=pause:B:1:10",
            "do not check that their key still exists",
        ),
    ]);
}

#[test]
fn verdict_blames_fault_that_caused_violation_not_earliest_fault() {
    for (faults, part) in [
        ("faults=pause:A:0:0.1,pause:A:work~0.25:8", "pauses for 8 s"),
        ("faults=pause:A:work:1,pause:A:work~0.5:8", "pauses for 8.5 s"),
        (
            "renew=on&faults=partition:A-service:acquired~0.1:0.2,pause:A:work~0.35:8",
            "pauses for 8 s",
        ),
        (
            "renew=on&work=8&faults=partition:A-service:acquired~0.1",
            "A is partitioned from etcd permanently",
        ),
        // The write was sent before the pause.
        ("faults=pause:A:2:8,delay:A-storage:write:8", "A’s write is delayed by 8 s"),
        (
            "renew=on&work=8&faults=partition:B-service:0.4:2,partition:A-service:0.4:9",
            "A is partitioned from etcd for 9 s",
        ),
        ("service=redlock&renew=on&faults=partition:A-redis1:0:1,pause:A:work:8", "pauses for 8 s"),
        ("service=redis&faults=jump:redis1:0:0.1,failover:service:acquired", "primary fails over"),
        (
            "service=redlock&faults=partition:A-redis4:0,partition:A-redis5:0,partition:B-redis1:0,\
             jump:redis3:acquired:6",
            "A can reach only three",
        ),
    ] {
        let verdict = verdict_text(&run_query(&format!("scenario=custom&{faults}")));
        assert!(verdict.contains(part), "{faults}: {verdict}");
    }
}

#[test]
fn verdict_reports_no_wait_if_crash_blocked_nobody() {
    for (query, part) in [
        ("scenario=custom&faults=crash:A:write~0.045", "fter waiting"),
        ("clients=3&work=2&scenario=custom&faults=pause:A:work:6.3,crash:A:6.8", "fter waiting"),
        ("service=redlock&scenario=custom&faults=crash:redis3:0.3:0.1", "fter waiting"),
    ] {
        let verdict = verdict_text(&run_query(query));
        assert!(!verdict.contains(part), "{query}: {verdict}");
    }
}

/// Returns whether every earlier lease in the event's attempt had expired by the time of the event.
fn has_lease_expired(trace: &SimulatedRun, event: &Event) -> bool {
    let earlier = trace.events.iter().take_while(|other| *other != event);
    let mut own =
        earlier.filter(|other| (other.actor, other.attempt) == (event.actor, event.attempt));
    own.all(|other| match other.kind {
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
            "service=redis&workload=cron&scenario=custom&lease=2.25&pause=0.5&renew=off&check=on\
             &abort=on&every=2.5&hold=2.679&latency=250&client-a=renews&starts=0.5&worst-backoff=on\
             &max-wait=1.996&release=naive&faults=crash:A:0.2,refuse:service:acquired~1.5:2.774",
            "a fault that this run never reaches would still break it: Redis refuses requests",
        ),
        ("service=zookeeper&tick=2.500001", "so the 5 s lease expires"),
        (
            "service=redis&lease=10&work=12&clients=3&release=naive&scenario=normal",
            "so it deletes C’s key. Client B acquires the lock",
        ),
        (
            "retry-work=on&scenario=custom&faults=pause:A:write~0.01:8",
            "Client A sends its write, then pauses",
        ),
        (
            "service=zookeeper&lease=30&work=5&abort=on&scenario=custom&faults=failover:service:1",
            "A still holds the lock, but aborts when it is disconnected from ZooKeeper",
        ),
        (
            "service=redis&scenario=custom&faults=pause:A:work:4.3,pause:A:write:0.5",
            "Another cause: A pauses for 0.5 s.",
        ),
        ("service=redis&work=4.8&pause=0.4", "The pause plus 4.88 s of work"),
        ("scenario=delay", "stops renewing when it sends its write"),
        (
            "storage=conditional&scenario=custom&faults=pause:B:3:9,pause:A:0.5:8",
            "B pauses for 9 s.",
        ),
        (
            "work=2&lease=11&clients=4&starts=0,0.1,0.6,0.8&scenario=custom&faults=pause:C:4.22:8",
            "Client C gives up waiting for the lock.",
        ),
        (
            "service=redis&work=30&storage=value&retry-work=on&scenario=normal",
            "Client A fails to write in three attempts.",
        ),
        ("service=redis&renew=on&extend=naive", "A’s renewal recreates its expired key."),
        (
            "service=redis&storage=conditional&retry-work=on&scenario=failover",
            "Client B retries and succeeds.",
        ),
        ("scenario=normal&work=300&clients=3", "Nothing is lost. Client A acquires"),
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
fn log_says_that_renewals_stop_at_delayed_write() {
    let trace = run_query("service=zookeeper&scenario=delay&lease=40&pause=12&work=40");
    assert_eq!(trace.outcome.class(), OutcomeClass::Safe);
    assert!(log_text(&trace.analyzed()).contains("It stops its periodic renewals."));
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

/// Returns whether storage accepts a write of a client that has been left on an old primary.
fn has_write_after_split(events: &[locksim_model::Event]) -> bool {
    let mut stranded = Vec::new();
    events.iter().any(|event| {
        stranded.extend(event.kind.client_on_old_primary());
        match event.kind {
            EventKind::WriteAccepted { write, .. } => stranded.contains(&write.client),
            _ => false,
        }
    })
}

const NO_LOCK_DELAY: &str = "the session gets a lock-delay of 0.";

#[test]
fn verdict_agrees_with_trace_table_and_json_export() {
    let zero_lock_delay = *run_query("service=consul&scenario=crash&lock-delay=0").params();
    for params in sample(any_setups()).take(sweep::input_count(3_000)).chain([zero_lock_delay]) {
        let trace = run(params);
        let (verdict, outcome) = (verdict_of(&trace.analyzed()), &trace.outcome);
        // One note is about faults that do not occur, and says so.
        let lines = verdict.lines().filter(|line| !line.contains("this run never reaches"));
        let verdict = lines.fold(verdict.title.clone(), |text, line| text + " " + &line);
        let claim = |phrase: &str, is_true: bool| {
            assert!(
                is_true || !verdict.contains(phrase),
                "“{phrase}” in {verdict}\n{}",
                query_string(&params)
            )
        };
        claim("overlap for", !outcome.work_overlap.is_zero());
        claim(
            "lock at the same time",
            find_overlap(&spans_of(&trace, SpanKind::LocalLease)).is_some(),
        );
        let has_lost_lock = !no_lock_is_lost(&trace)
            || outcome.late_accepted > 0
            || params.unlock != Params::default().unlock;
        let has_lapsed = has_event(&trace, |kind| kind == EventKind::LocalLeaseExpired);
        let writes_on_old_primary = has_write_after_split(&trace.events);
        let is_exposed =
            outcome.is_unsafe() || has_lost_lock || has_lapsed || writes_on_old_primary;
        claim("luck", is_exposed && !outcome.is_protected || trace.setup.profile().is_pooled());
        claim("protects the data", outcome.is_protected);
        claim("writes late", outcome.late_accepted > 0);
        claim("email is sent", outcome.duplicates > 0);
        claim("arrives once", outcome.duplicates + outcome.missed == 0 && outcome.accepted > 1);
        claim("is never sent", outcome.missed > 0);
        claim("does not run", outcome.missed > 0);
        claim("down while healthy", outcome.stepdowns > 0);
        claim("still holds the lock, but steps down", outcome.stepdowns > 0);
        claim("never runs again", outcome.ending == RunEndReason::Deadlock);
        claim("No leader can make progress", outcome.ending == RunEndReason::Deadlock);
        let had_outage = has_event(&trace, |kind| matches!(kind, EventKind::OutageBegan { .. }));
        claim("while it is down", had_outage);
        claim("during the outage", had_outage);
        claim("remains leader", outcome.waits.len() == 1);
        claim(
            "only through TCP keepalive",
            has_event(&trace, |kind| matches!(kind, EventKind::Partitioned { .. })),
        );
        for phrase in ["TCP keepalive closes", "TCP keepalive takes"] {
            claim(
                phrase,
                has_event(&trace, |kind| {
                    matches!(kind, EventKind::LockEnded { reason: LockEndReason::Disconnected, .. })
                }),
            );
        }
        claim(NO_LOCK_DELAY, trace.setup.profile().lock_delay().is_zero());
        claim(
            "lock-delay",
            has_event(&trace, |kind| matches!(kind, EventKind::LockDelayBegan { .. }))
                || !verdict.replace(NO_LOCK_DELAY, "").contains("lock-delay"),
        );
        claim(
            "stays held until the",
            has_event(&trace, |kind| {
                matches!(kind, EventKind::LockEnded { reason: LockEndReason::Expired, .. })
            }),
        );
        claim("lock never expires", params.resolve().setup().granted_lease().finite().is_none());
        assert_eq!(
            verdict.contains("is truncated"),
            outcome.ending == RunEndReason::Truncated,
            "{}",
            query_string(&params)
        );
        claim("Storage rejects", outcome.rejected > 0);
        claim("are rejected", outcome.rejected > 0);
        claim(
            "refuses requests",
            has_event(
                &trace,
                |kind| matches!(kind, EventKind::OutageBegan { mode } if mode != OutageMode::Hang),
            ),
        );
        claim("is safe", outcome.lost_updates == 0);
        claim("are safe", outcome.lost_updates == 0);
        claim("Nothing is lost", outcome.lost_updates == 0);
        claim("Nothing is written", outcome.accepted == 0);
        claim("write is lost", outcome.lost_updates > 0);
        claim("are lost", outcome.lost_updates > 0);
        assert_steps_agree_with_clients(&trace);
        if trace.events.len() < 100 {
            assert_table_and_json_agree_with_verdict(trace.resolved);
        }
    }
}

/// Asserts that each client has done what the verdict says about it.
fn assert_steps_agree_with_clients(trace: &SimulatedRun) {
    let verdict = verdict_of(&trace.analyzed());
    // The other notes can name a fault that the run never reaches.
    let retries = verdict
        .notes
        .iter()
        .filter(|note| note.contains("retr") || note.contains("fails to write"));
    let sentences: Vec<&String> =
        verdict.steps.iter().map(|step| &step.text).chain(retries).collect();
    for client in trace.setup.client_ids() {
        let subjects =
            [format!("Client {client} "), format!("Leader {client} "), format!("{client}’s work ")];
        let claim = |phrase: &str, is_true: bool| {
            let says = |text: &&&String| {
                text.contains(phrase) && subjects.iter().any(|subject| text.starts_with(subject))
            };
            let sentence = sentences.iter().find(says);
            assert!(
                is_true || sentence.is_none(),
                "{sentence:?}\n{}",
                query_string(trace.params())
            );
        };
        let events = || trace.events.iter().filter(|event| event.client() == Some(client));
        let did = |is: fn(EventKind) -> bool| events().any(|event| is(event.kind));
        let wrote = did(|kind| kind == EventKind::WriteReplyReceived { accepted: true });
        claim("pauses", did(|kind| matches!(kind, EventKind::Paused { .. })));
        claim("resumes", did(|kind| kind == EventKind::Resumed));
        claim("hangs", did(|kind| kind == EventKind::Hung));
        claim("shut down", did(|kind| matches!(kind, EventKind::ShutDown { .. })));
        claim("crashes", did(|kind| kind == EventKind::Crashed));
        claim(
            "sees that its lease has expired",
            events().any(|event| {
                matches!(event.kind, EventKind::Aborted { .. }) && has_lease_expired(trace, event)
            }),
        );
        claim("retries and", did(|kind| kind == EventKind::Retrying));
        claim("must retry", !wrote);
        claim("fails to write", !wrote);
    }
}

fn assert_table_and_json_agree_with_verdict(run: locksim_params::Resolved) {
    let json: serde_json::Value =
        serde_json::from_str(&export::json(&Run::of(&run), "")).expect("JSON");
    // The table classifies runs without recording a trace.
    let (class, page) = (Outcome::of(run.setup()).class(), verdict_of(&Run::of(&run)));
    assert_eq!(json["outcome"]["headline"], class.keyword());
    assert_eq!(
        json["verdict"],
        serde_json::json!({ "title": page.title, "tone": page.tone, "steps": page.steps, "notes": page.notes, "reason": page.reason(), "causes": page.causes })
    );
    let is_justified = page.title.contains("down because of a partition");
    assert_eq!(page.tone == Some(Tone::Failure), class.is_violation() && !is_justified, "{page}");
}

#[test]
fn revoke_after_crash_is_not_reported_as_two_holders() {
    let query = "service=redis&lease=none&scenario=custom&faults=crash:A:0.2,revoke:A:10";
    assert!(
        verdict_text(&run_query(query)).starts_with("A’s update never happens, and B’s is safe.")
    );
}

#[test]
fn verdict_mentions_expired_lease_delayed_write_and_long_hold() {
    assert_verdicts_contain(&[
        (
            "scenario=custom&service=chubby&work=40&faults=outage:service:1:30",
            "expires no lease while it is down",
        ),
        (
            "scenario=custom&service=consul&lease=15&work=40&faults=outage:service:5:30",
            "expires no lease while it is down",
        ),
        (
            "scenario=custom&faults=pause:A:work:1,delay:A-storage:write:9",
            "delays by 9 s. The delay does not stop A’s library from renewing",
        ),
        (
            "scenario=custom&library=shedlock&lease=30m&work=20m&every=60",
            "No other job starts for 20 min.",
        ),
        (
            "scenario=custom&library=shedlock&lease=30m&hold=20m&every=60",
            "a minimum hold of 20 min",
        ),
    ]);
}

#[test]
fn verdict_counts_faults_and_lost_writes_correctly() {
    assert_verdicts_contain(&[
        ("scenario=custom&work=20&faults=pause:A:1:8,pause:A:12:30", "pauses for 8 s"),
        ("scenario=custom&work=20&faults=pause:A:1:8,partition:A-service:1:8", "pauses for 8 s"),
        ("scenario=custom&faults=pause:A:0.3:8,pause:A:write:8", "Another cause: A pauses for 8 s"),
        ("clients=3&work=4", "A’s write is lost."),
        ("library=client-go", "No progress for 8 s, but nothing is lost."),
        ("service=shedlock&scenario=clock-jump&db-time=on", "The wall clock on the database jumps"),
    ]);
}

#[test]
fn verdict_explains_why_fencing_accepted_late_write() {
    assert_verdicts_contain(&[("storage=fencing&pause=5.2", "Storage has not seen 34 yet")]);
}

#[test]
fn lock_is_held_on_the_old_primary_only_while_that_has_it() {
    for service in ["redis", "postgres"] {
        for (faults, at_grant, at_write) in [
            ("split:B:2", true, true),
            ("split:B:2:1.2", true, false),
            ("split:B:2,crash:B:3.2", true, false),
            ("split:B:2:1.3,pause:B:3.03:2", false, false),
        ] {
            let query = format!("service={service}&scenario=custom&starts=0,3&faults={faults}");
            let run = run_query(&query).analyzed();
            let (verdict, log) = (verdict_of(&run).to_string(), log_text(&run));
            assert_eq!(log.contains("from the old primary"), at_grant, "{query}: {log}");
            assert_eq!(verdict.contains("only on the old primary"), at_write, "{query}: {verdict}");
            assert!(!(at_grant && verdict.contains("no holder is affected")), "{query}: {verdict}");
        }
    }
}
