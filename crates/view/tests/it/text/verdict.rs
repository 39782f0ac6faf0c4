//! The verdict says only what the run shows.

use locksim_analysis::Run;
use locksim_model::{
    Event, EventKind, LockEndReason, OutageMode, Outcome, OutcomeClass, RunEndReason, SpanKind,
};
use locksim_params::Keyword;
use locksim_params::schema::WORK;
use locksim_test_support::{
    SimulatedRun, any_setups, find_overlap, has_event, query_string, run, run_query, sample,
    spans_of, sweep,
};
use locksim_view::diagram::{Scene, export};
use locksim_view::text::{log_text, run_summary};

use crate::support::{Analyze as _, said};

#[test]
fn the_verdict_says_what_went_wrong_and_why() {
    assert_says(&[
        (
            "",
            "B’s data is lost. A froze for 8 s on a lease of 5 s. A had read the file before B saved.",
        ),
        ("service=zookeeper", "A froze for 8 s on a lease of 5 s"),
        ("scenario=check-pause", "A froze for 8 s"),
        ("service=redis&scenario=overrun", "A’s work took 8 s on a lease of 5 s."),
        ("service=redis&scenario=normal&work=300", "The work took 5 min on a lease of 5 s."),
        ("scenario=delay", "A’s write was 8 s late"),
        ("scenario=normal&latency=700&lease=2&renew=off", "Renewal was off"),
        (
            "service=redlock&scenario=clock-jump",
            "A’s data is lost. The clock of redis 3 jumped. A had only three of five servers. A and B had the lock at once.",
        ),
        ("pause=4.95&clients=5", "A wrote late, but on the newest data."),
        (
            "pause=5.2",
            "A’s data is lost. A froze for 5.2 s on a lease of 5 s. B had read the file before A saved.",
        ),
        // C read A's line before B overwrote it, and saves last.
        (
            "scenario=normal&work=8&clients=3&renew=off",
            "A’s data was overwritten too, but came back",
        ),
        ("scenario=normal&work=20&clients=3&renew=off", "A’s and B’s data is lost."),
        ("storage=fencing", "33 came too late"),
        ("scenario=crash", "B had to wait for 5.3 s."),
        ("scenario=crash&service=redis&clients=5", "E had to wait for 4.1 s."),
        ("abort=on", "A saw that its lease was over"),
        ("latency=5000&lease=0.5&abort=on", "B lost its place in the queue."),
        (
            "service=redis&latency=5000&lease=0.5",
            "A and B never get to use the lock. Each message took 5 s",
        ),
        ("scenario=overrun&pause=300&renew=on&clients=5&work=300", "All five are saved."),
        ("latency=5000", "A wrote late: each message took 5 s and A froze for 8 s"),
        ("scenario=clock-jump", "etcd kept the lock through it."),
    ]);
}

#[test]
fn a_version_check_leaves_nothing_to_luck() {
    let says = |query| Scene::new(run_query(query).resolved).verdict.title;
    let late = "service=redis&storage=conditional&lease=10&pause=4&work=12";
    assert_eq!(says(late), "A’s data is safe.");
    assert_eq!(says("pause=4.95"), "Nothing is lost, by luck.");
    assert_eq!(says("pause=4.95&storage=conditional"), "Nothing is lost.");
    // Both have the lock at once, and B reads only after A has saved.
    let both = "service=redis&scenario=failover&work=0.2&storage=conditional";
    let why = Scene::new(run_query(both).resolved).verdict.reason;
    assert!(why.starts_with("The check of versions protects the data. "), "{why}");
}

#[test]
fn nothing_is_said_about_writes_where_nobody_wrote() {
    for query in ["service=redis&latency=5000&lease=0.5", "latency=5000&lease=0.5&abort=on"] {
        let said = said(&run_query(query));
        assert!(
            said.contains(" never get") && !said.contains("save") && !said.contains("write"),
            "{said}"
        );
    }
}

#[test]
fn the_verdict_names_the_service_that_failed_and_how() {
    assert_says(&[
        ("service=redis&scenario=failover", "Redis failed over and forgot A’s lock."),
        ("service=redis&scenario=failover&token=incr&storage=fencing", "the same token, 33"),
        ("service=redlock&scenario=failover", "Redis 3 forgot its keys."),
        ("service=redis&scenario=failover&storage=conditional", "at once: Redis failed over"),
        ("service=redis&scenario=clock-jump&clock=slew", "Redis kept the lock through it."),
        ("scenario=failover", "etcd kept the lock through it."),
        ("scenario=partition", "A was cut off from etcd for 8 s"),
        ("scenario=partition&abort=on", "A saw that its lease was over"),
        ("service=zookeeper&scenario=partition&abort=on", "was disconnected from ZooKeeper"),
        ("service=chubby&lock-delay=10", "Chubby had let nobody else in"),
        (
            "scenario=custom&renew=on&work=15&recheck=off&faults=pause:B:1:10",
            "did not check that its own key was still there",
        ),
    ]);
}

#[test]
fn the_verdict_blames_the_fault_that_did_it_and_not_the_first_one() {
    for (faults, part) in [
        ("faults=pause:A:0:0.1,pause:A:work~0.25:8", "A froze for 8 s"),
        ("faults=pause:A:work:1,pause:A:work~0.5:8", "A froze for 8 s"),
        (
            "renew=on&faults=partition:A-service:acquired~0.1:0.2,pause:A:work~0.35:8",
            "A froze for 8 s",
        ),
        (
            "renew=on&work=8&faults=partition:A-service:acquired~0.1",
            "A was cut off from etcd on a lease of 5 s",
        ),
        // The write had left before the pause.
        ("faults=pause:A:2:8,delay:A-storage:write:8", "A’s write was 8 s late"),
        (
            "renew=on&work=8&faults=partition:B-service:0.4:2,partition:A-service:0.4:9",
            "A was cut off from etcd for 9 s",
        ),
        (
            "service=redlock&renew=on&faults=partition:A-redis1:0:1,pause:A:work:8",
            "A froze for 8 s",
        ),
        ("service=redis&faults=jump:redis1:0:0.1,failover:service:acquired", "Redis failed over"),
        (
            "service=redlock&faults=partition:A-redis4:0,partition:A-redis5:0,partition:B-redis1:0,\
             jump:redis3:acquired:6",
            "A had only three of five servers",
        ),
    ] {
        let what = said(&run_query(&format!("scenario=custom&{faults}")));
        assert!(what.contains(part), "{faults}: {what}");
    }
}

#[test]
fn nobody_is_said_to_have_waited_for_what_did_not_happen() {
    for (query, part) in [
        ("scenario=custom&faults=crash:A:write~0.045", "had to wait"),
        ("clients=3&work=2&scenario=custom&faults=pause:A:work:6.3,crash:A:6.8", "had to wait"),
        ("service=redlock&scenario=custom&faults=crash:redis3:0.3:0.1", "had to wait"),
    ] {
        let what = said(&run_query(query));
        assert!(!what.contains(part), "{query}: {what}");
    }
}

/// Whether the last lease of an event's client had ended by then.
fn has_lapsed(trace: &SimulatedRun, event: &Event) -> bool {
    let mut own =
        trace.events.iter().filter(|it| (it.actor, it.attempt) == (event.actor, event.attempt));
    own.all(|it| match it.kind {
        EventKind::Acquired { until, .. } | EventKind::Renewed { until } => until <= event.at,
        _ => true,
    })
}

fn assert_says(cases: &[(&str, &str)]) {
    let verdicts = cases.iter().map(|(link, part)| (link, part, said(&run_query(link))));
    let wrong: Vec<_> = verdicts.filter(|(_, part, said)| !said.contains(**part)).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn statements_that_were_once_false_are_true() {
    assert_says(&[
        (
            "service=redis&lease=10&work=12&clients=3&release=naive&scenario=normal",
            "A deleted C’s key, and let B in",
        ),
        (
            "retry-work=on&scenario=custom&faults=pause:A:write~0.01:8",
            "Both are saved. A lost the lock, but only after it had saved.",
        ),
        (
            "service=zookeeper&lease=30&work=5&abort=on&scenario=custom&faults=failover:service:1",
            "A was disconnected from ZooKeeper with 29 s of its lease left",
        ),
        (
            "service=redis&scenario=custom&faults=pause:A:work:4.3,pause:A:write:0.5",
            "4.3 s on a lease of 5 s. B had read the file before A saved. Also, A froze for 0.5 s.",
        ),
        ("service=redis&work=4.8&pause=0.4", "Also, the work took 4.8 s."),
        ("scenario=delay", "Also, renewals stopped at the write."),
        (
            "storage=conditional&scenario=custom&faults=pause:B:3:9,pause:A:0.5:8",
            "B froze for 9 s.",
        ),
        (
            "work=2&lease=11&clients=4&starts=0,0.1,0.6,0.8&scenario=custom&faults=pause:C:4.22:8",
            "C never gets to use the lock.",
        ),
        (
            "service=redis&work=30&storage=value&retry-work=on&scenario=normal",
            "A saved nothing in three attempts. In all, five writes were refused.",
        ),
        ("service=redis&renew=on&extend=naive", "A set its expired key again."),
        (
            "service=redis&storage=conditional&retry-work=on&scenario=failover",
            "B began again, and saved.",
        ),
        ("scenario=normal&work=300&clients=3", "Nothing is lost. All three are saved."),
    ]);
    let checked = run_query("service=redis&work=7&scenario=normal&storage=conditional");
    assert_eq!(checked.outcome.class(), OutcomeClass::Protected);
    // A is late, but it reads B's data first.
    let late = run_query("scenario=custom&faults=pause:A:0.03:8");
    assert_eq!((late.outcome.overwritten, late.outcome.class()), (1, OutcomeClass::AtRisk));
}

#[test]
fn a_library_that_is_cut_off_assumes_the_loss_and_does_not_hear_of_it() {
    let log = log_text(
        &run_query("service=zookeeper&work=10&scenario=custom&faults=partition:A-service:1:8")
            .analyzed(),
    );
    assert!(
        log.contains("assumes that the lock is lost") && !log.contains("library hears"),
        "{log}"
    );
}

#[test]
fn before_a_delayed_write_a_library_renews_and_the_log_says_why_it_stops() {
    let trace = run_query("service=zookeeper&scenario=delay&lease=40&pause=12&work=40");
    assert_eq!(trace.outcome.class(), OutcomeClass::Safe);
    assert!(
        log_text(&trace.analyzed())
            .contains("It blocks until the answer comes, so its renewals stop.")
    );
}

#[test]
fn the_sentence_does_not_take_the_work_for_the_length_of_a_fault() {
    let run =
        Run::of(&run_query("scenario=custom&client-a=works&pause=20&faults=pause:A:1:8").resolved);
    assert!(run_summary(&run).contains("A works for 20\u{a0}s and freezes for 8\u{a0}s"));
}

#[test]
fn a_comma_is_a_decimal_point_unless_it_could_separate_thousands() {
    let typed = |text| WORK.kind.parse_user_input(text).map(|value| WORK.kind.print(value));
    assert_eq!(["2,5", "0,250"].map(typed), [Ok("2.5".into()), Ok("0.25".into())]);
    assert_eq!(typed("12,000"), Err("“12,000” is ambiguous. Write 12 or 12000.".into()));
}

#[test]
fn every_claim_of_a_verdict_shows_in_the_trace_and_page_table_and_json_agree() {
    for params in sample(any_setups()).take(sweep::input_count(3_000)) {
        let trace = run(params);
        let (said, outcome) = (said(&trace), &trace.outcome);
        let claim = |words: &str, is_true: bool| {
            assert!(
                is_true || !said.contains(words),
                "“{words}” in {said}\n{}",
                query_string(&params)
            )
        };
        claim("at once for", !outcome.work_overlap.is_zero());
        claim("lock at once", find_overlap(&spans_of(&trace, SpanKind::LocalLease)).is_some());
        claim("by luck", outcome.late_accepted > 0 && !outcome.is_protected);
        claim("protects the data", outcome.is_protected);
        claim("wrote late", outcome.late_accepted > 0);
        claim("e-mail is sent", outcome.duplicates > 0);
        claim("arrives once", outcome.duplicates + outcome.missed == 0 && outcome.accepted > 1);
        claim("did not run", outcome.missed > 0);
        claim("gave up", outcome.stepdowns > 0);
        claim("never runs again", outcome.ending == RunEndReason::Deadlock);
        claim("No leader works", outcome.ending == RunEndReason::Deadlock);
        claim("was down", has_event(&trace, |kind| matches!(kind, EventKind::OutageBegan { .. })));
        claim("stays the leader", outcome.waits.len() == 1);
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
            "had to run out",
            has_event(&trace, |kind| {
                matches!(kind, EventKind::LockEnded { reason: LockEndReason::Expired, .. })
            }),
        );
        claim("never expires", params.resolve().setup().granted_lease().finite().is_none());
        assert_eq!(
            said.contains("cut short"),
            outcome.ending == RunEndReason::Truncated,
            "{}",
            query_string(&params)
        );
        claim("storage refused", outcome.rejected > 0);
        claim("were refused", outcome.rejected > 0);
        claim(
            "refused requests",
            has_event(
                &trace,
                |kind| matches!(kind, EventKind::OutageBegan { mode } if mode != OutageMode::Hang),
            ),
        );
        claim("took turns", outcome.accepted == u32::from(params.clients));
        claim("is safe", outcome.lost_updates == 0);
        claim("Nothing is lost", outcome.lost_updates == 0);
        claim("Nothing is saved", outcome.accepted == 0);
        claim("data is lost", outcome.lost_updates > 0);
        for client in params.resolve().setup().client_ids() {
            let did = |is: fn(EventKind) -> bool| {
                trace.events.iter().any(|it| it.client() == Some(client) && is(it.kind))
            };
            let saved = did(|kind| kind == EventKind::WriteReplyReceived { accepted: true });
            claim(&format!("{client} froze"), did(|kind| matches!(kind, EventKind::Paused { .. })));
            claim(&format!("{client}’s work hung"), did(|kind| kind == EventKind::Hung));
            claim(
                &format!("{client} was shut down"),
                did(|kind| matches!(kind, EventKind::ShutDown { .. })),
            );
            claim(&format!("{client} crashed"), did(|kind| kind == EventKind::Crashed));
            claim(
                &format!("{client} saw that its lease was over"),
                trace.events.iter().any(|it| {
                    it.client() == Some(client)
                        && matches!(it.kind, EventKind::Aborted { .. })
                        && has_lapsed(&trace, it)
                }),
            );
            claim(&format!("{client} began again"), did(|kind| kind == EventKind::Retrying));
            claim(&format!("{client} has to"), !saved);
            claim(&format!("{client} did not get to write"), !saved);
        }
        if trace.events.len() < 100 {
            let json: serde_json::Value =
                serde_json::from_str(&export::json(&Run::of(&params.resolve()), "")).expect("JSON");
            // The table judges without a trace.
            let (class, page) = (
                Outcome::of(*params.resolve().setup()).class(),
                crate::support::verdict_of(&Run::of(&trace.resolved)),
            );
            assert_eq!(json["outcome"]["headline"], class.keyword());
            assert_eq!(
                json["verdict"],
                serde_json::json!({ "title": page.title, "reason": page.reason, "causes": page.causes })
            );
            assert_eq!(page.is_failure, class.is_violation());
        }
    }
}

#[test]
fn a_forced_unlock_after_a_crash_is_not_told_as_two_holders() {
    let link = "service=redis&lease=none&scenario=custom&faults=crash:A:0.2,revoke:A:10";
    assert!(said(&run_query(link)).starts_with("Nothing is lost."));
}

#[test]
fn a_verdict_does_not_play_down_a_lapsed_lease_a_slow_write_or_a_long_lock() {
    assert_says(&[
        ("scenario=custom&service=chubby&work=40&faults=outage:service:1:30", "A’s lease ran out"),
        (
            "scenario=custom&service=consul&lease=15&work=40&faults=outage:service:5:30",
            "A’s lease ran out",
        ),
        ("scenario=custom&faults=pause:A:work:1,delay:A-storage:write:9", "The slow write came"),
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
fn a_verdict_counts_its_faults_and_its_victims_rightly() {
    assert_says(&[
        ("scenario=custom&work=20&faults=pause:A:1:8,pause:A:12:30", "A froze for 8 s"),
        ("scenario=custom&work=20&faults=pause:A:1:8,partition:A-service:1:8", "A froze for 8 s"),
        ("scenario=custom&faults=pause:A:0.3:8,pause:A:write:8", "A froze for 8 s twice"),
        ("clients=3&work=4", "A’s data is lost."),
        ("clients=3&work=4", "B’s data was overwritten too, but came back"),
        ("library=client-go", "No work for 8 s."),
        ("service=shedlock&scenario=clock-jump&db-time=on", "The database’s clock jumped"),
    ]);
}

#[test]
fn the_verdict_explains_why_fencing_accepted_a_late_write() {
    assert_says(&[("storage=fencing&pause=5.2", "The storage had not seen 34 yet")]);
}
