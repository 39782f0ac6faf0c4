//! Tests of the step log and the captions of a run.

use locksim_analysis::annotation::{Annotation, FaultAnnotation, ResumeState};
use locksim_analysis::{Run, annotate};
use locksim_model::{EventKind, ServiceKind};
use locksim_params::Query;
use locksim_test_support::{
    any_setups, custom_setups, run, run_query, sample, seeded, sweep, update_setups,
};
use locksim_view::text::{NarrationStyle, describe_event, step_log};
use proptest::prelude::*;

use crate::support::{Analyze as _, verdict_text};

#[test]
fn resume_event_has_log_text_and_caption() {
    for (query, state, caption) in [
        (
            "pause=8",
            ResumeState::UnawareOfLoss,
            "Client A resumes, believing it still holds the lock.",
        ),
        ("pause=3", ResumeState::LeaseValid, "Client A resumes while its lock is still valid."),
    ] {
        let run = Run::of(Query::parse(query).0.run());
        let is_resume = |annotation: &Annotation| matches!(annotation, Annotation::Fault(_, FaultAnnotation::Resumed(it)) if *it == state);
        let event = annotate(&run).into_iter().find(|it| is_resume(&it.annotation)).expect(query);
        let texts = [NarrationStyle::Log, NarrationStyle::Caption]
            .map(|style| describe_event(&event, style, run.setup()));
        assert_eq!(texts, ["Client A resumes.", caption].map(|it| Some(it.into())));
    }
}

#[test]
fn log_has_one_line_per_step() {
    for run in
        sample(any_setups()).take(sweep::input_count(200)).map(|params| Run::of(&params.resolve()))
    {
        let steps = annotate(&run).into_iter().filter(|event| event.is_step);
        assert!(
            steps.map(|it| it.event).eq(step_log(&run).iter().filter_map(|line| line.event_index))
        );
    }
}

#[test]
fn log_names_delayed_or_lost_message() {
    for (query, expected) in [
        ("faults=lose:A-service:0", "A’s lock request is lost in transit."),
        ("faults=lose:service-A:0", "The reply granting A the lock is lost in transit."),
        ("faults=delay:service-B:0:2", "The reply to B’s lock request is delayed by 2 s."),
        ("work=3&faults=lose:A-service:1", "A’s renewal is lost in transit."),
        ("faults=lose:A-service:write", "A’s release is lost in transit."),
        ("faults=lose:A-storage:0", "A’s write is lost in transit."),
        ("faults=lose:storage-A:0", "The reply to A’s read is lost in transit."),
        (
            "service=redlock&faults=lose:A-redis2:0",
            "A’s lock request to redis 2 is lost in transit.",
        ),
        (
            "service=redlock&faults=lose:service-A:0",
            "The reply from each server to A’s lock request is lost in transit.",
        ),
    ] {
        let trace = run_query(&["scenario=custom&", query].concat());
        let lines: Vec<String> =
            step_log(&trace.analyzed()).into_iter().map(|line| line.text).collect();
        assert!(lines.iter().any(|line| line == expected), "{query}: {lines:#?}");
    }
}

#[test]
fn log_omits_key_deletions_for_failed_redlock_requests_after_retry() {
    let query = "service=redlock&scenario=custom&lease=6&check=on&retry-work=on&work=5.52&clients=3&jitter=182&seed=3791017743";
    let lines = step_log(&run_query(query).analyzed());
    let deleted = lines.iter().filter(|line| line.text.contains("deletes")).count();
    assert!(deleted <= 9 * 5, "{deleted} deletions in nine attempts on five servers");
}

proptest! {
    // The verdict reruns the simulation to find causes, so each case is expensive.
    #![proptest_config(seeded(30))]

    #[test]
    fn log_is_bounded_and_well_formed(params in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)]) {
        let trace = run(params);
        let lines = step_log(&trace.analyzed());
        let faults = params.faults.len();
        // On each retry, every server sets a key and removes it.
        let retries = trace.events.iter().filter(|it| it.kind == EventKind::Retrying).count();
        let keys = 2 * retries * usize::from(params.resolve().setup().servers());
        let max_lines = 60 * usize::from(params.clients) + 10 * faults + keys;
        prop_assert!(lines.len() <= max_lines, "{} lines", lines.len());
        let numbers = lines.iter().map(|line| line.number as usize);
        prop_assert!(numbers.eq(1..=lines.len()));
        prop_assert!(lines.is_sorted_by_key(|line| line.at));
        prop_assert!(lines.iter().filter_map(|line| line.event_index).is_sorted());
        let verdict = verdict_text(&trace);
        for sentence in lines.iter().map(|line| &line.text).chain([&verdict]) {
            prop_assert!(sentence.ends_with('.') && !sentence.contains("  "), "{}", sentence);
            let numerals = sentence.split(|letter: char| !letter.is_ascii_digit() && letter != '.');
            for number in numerals.filter_map(|number| number.trim_end_matches('.').split_once('.')) {
                prop_assert!(number.1.len() <= 3, "a time has more than three decimals in: {}", sentence);
            }
        }
    }
}
