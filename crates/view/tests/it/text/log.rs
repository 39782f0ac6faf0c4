//! The step log and the captions of a run.

use locksim_analysis::annotation::{Annotation, FaultAnnotation, ResumeState};
use locksim_analysis::{Run, annotate};
use locksim_model::{EventKind, ServiceKind};
use locksim_params::Query;
use locksim_test_support::{
    any_setups, custom_setups, run, run_query, sample, sweep, update_setups,
};
use locksim_view::text::{NarrationStyle, describe_event, step_log};
use proptest::prelude::*;

use crate::support::{Analyze as _, said};

#[test]
fn a_client_that_wakes_up_is_one_moment_in_two_voices() {
    for (link, waking, caption) in [
        (
            "pause=8",
            ResumeState::UnawareOfLoss,
            "A wakes up, and thinks the lock is still its own.",
        ),
        ("pause=3", ResumeState::LeaseValid, "A wakes up in time."),
    ] {
        let run = Run::of(Query::parse(link).0.run());
        let is_it = |meaning: &Annotation| matches!(meaning, Annotation::Fault(_, FaultAnnotation::Resumed(it)) if *it == waking);
        let moment = annotate(&run).into_iter().find(|it| is_it(&it.annotation)).expect(link);
        let said = [NarrationStyle::Log, NarrationStyle::Caption]
            .map(|voice| describe_event(&moment, voice, run.setup()));
        assert_eq!(said, ["A wakes up and goes on.", caption].map(|it| Some(it.into())));
    }
}

#[test]
fn the_log_has_one_line_for_each_step() {
    for run in
        sample(any_setups()).take(sweep::input_count(200)).map(|params| Run::of(&params.resolve()))
    {
        let steps = annotate(&run).into_iter().filter(|moment| moment.is_step);
        assert!(steps.map(|it| it.event).eq(step_log(&run).iter().map(|line| line.event_index)));
    }
}

#[test]
fn it_is_said_which_message_is_late_or_lost() {
    for (link, told) in [
        ("faults=lose:A-service:0", "A’s request for the lock is lost on its way."),
        ("faults=lose:service-A:0", "The news that A has the lock is lost on its way."),
        (
            "faults=delay:service-B:0:2",
            "The answer to B’s request for the lock is held up on its way for 2 s.",
        ),
        ("work=3&faults=lose:A-service:1", "A’s renewal is lost on its way."),
        ("faults=lose:A-service:write", "A’s release is lost on its way."),
        ("faults=lose:A-storage:0", "A’s write is lost on its way."),
        ("faults=lose:storage-A:0", "The answer to A’s read is lost on its way."),
        (
            "service=redlock&faults=lose:A-redis2:0",
            "A’s request for the lock to redis 2 is lost on its way.",
        ),
        (
            "service=redlock&faults=lose:service-A:0",
            "The answer of each server to A’s request for the lock is lost on its way.",
        ),
    ] {
        let trace = run_query(&["scenario=custom&", link].concat());
        let lines: Vec<String> =
            step_log(&trace.analyzed()).into_iter().map(|line| line.text).collect();
        assert!(lines.iter().any(|line| line == told), "{link}: {lines:#?}");
    }
}

#[test]
fn the_log_leaves_out_the_keys_of_failed_tries_in_later_attempts_too() {
    let link = "service=redlock&scenario=custom&lease=6&check=on&retry-work=on&work=5.52&clients=3&jitter=182&seed=3791017743";
    let lines = step_log(&run_query(link).analyzed());
    let deleted = lines.iter().filter(|line| line.text.contains("deletes")).count();
    assert!(deleted <= 9 * 5, "{deleted} in nine attempts on five servers");
}

proptest! {
    // A verdict looks for causes, so each of these takes several runs.
    #![proptest_config(ProptestConfig { cases: 30, ..ProptestConfig::default() })]

    #[test]
    fn every_run_has_a_bounded_number_of_whole_sentences(params in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)]) {
        let trace = run(params);
        let lines = step_log(&trace.analyzed());
        let faults = params.faults.len();
        // In each further attempt, every server sets a key and ends it.
        let restarts = trace.events.iter().filter(|it| it.kind == EventKind::Retrying).count();
        let keys = 2 * restarts * usize::from(params.resolve().setup().servers());
        let most = 60 * usize::from(params.clients) + 10 * faults + keys;
        prop_assert!(lines.len() <= most, "{} lines", lines.len());
        let numbers = lines.iter().map(|line| line.number as usize);
        prop_assert!(numbers.eq(1..=lines.len()));
        prop_assert!(lines.is_sorted_by_key(|line| (line.at, line.event_index)));
        let verdict = said(&trace);
        for sentence in lines.iter().map(|line| &line.text).chain([&verdict]) {
            prop_assert!(sentence.ends_with('.') && !sentence.contains("  "), "{}", sentence);
            let fine = sentence.split(|letter: char| !letter.is_ascii_digit() && letter != '.');
            for number in fine.filter_map(|number| number.trim_end_matches('.').split_once('.')) {
                prop_assert!(number.1.len() <= 3, "a time is too fine in: {}", sentence);
            }
        }
    }
}
