//! Tests that the verdict claims only what happened in the run.

use locksim_analysis::explanation::{Note, StepdownEffect, Tone};
use locksim_analysis::{Run, explain};
use locksim_model::event::LockEndReason;
use locksim_model::trace::SpanKind;
use locksim_model::{Event, EventKind, OutageMode, Outcome, RunEndReason};
use locksim_params::{Keyword, Params};
use locksim_test_support::{
    FAST_EXPIRY_SERVICES, SimulatedRun, any_setups, find_overlap, has_event, no_lock_is_lost,
    query_string, run, run_query, runs_with_concurrent_work, sample, spans_of, sweep,
};
use locksim_view::export;

use crate::support::{Analyze as _, verdict_of, verdict_text};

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

const NO_LOCK_DELAY: &str = "the session gets a lock-delay of 0";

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
    // A step can have several subjects.
    let texts = verdict.steps.iter().map(|step| &step.text).chain(retries);
    let texts: Vec<String> = texts.map(|text| text.replace(". It ", ", and it ")).collect();
    let sentences: Vec<&str> = texts.iter().flat_map(|text| text.split(". ")).collect();
    for client in trace.setup.client_ids() {
        let subjects =
            [format!("Client {client} "), format!("Leader {client} "), format!("{client}’s work ")];
        let claim = |phrase: &str, is_true: bool| {
            let says = |text: &&&str| {
                let is_stated =
                    text.matches(phrase).count() > text.matches(&format!("never {phrase}")).count();
                is_stated && subjects.iter().any(|subject| text.starts_with(subject))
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
        claim("till paused, ", did(|kind| kind == EventKind::Crashed));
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
    let rightly = Note::Stepdown(StepdownEffect::PreservedSafety);
    let is_justified = explain(&Run::of(&run)).notes.contains(&rightly);
    assert_eq!(page.tone == Some(Tone::Failure), class.is_violation() && !is_justified, "{page}");
}

#[test]
fn verdict_always_mentions_concurrent_work() {
    for trace in runs_with_concurrent_work() {
        let verdict = verdict_text(&trace);
        let is_mentioned = [" overlap for ", " overlap twice, for ", " times, for "]
            .iter()
            .any(|phrase| verdict.contains(phrase) && verdict.contains(" overlap "));
        assert!(is_mentioned, "{}: {verdict}", query_string(trace.params()));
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
fn expired_lease_is_not_reported_as_two_holders() {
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
