//! Tests of the step log and the captions of a run.

use locksim_analysis::annotation::{Annotation, FaultAnnotation, ResumeState};
use locksim_analysis::{Run, annotate};
use locksim_model::{EventKind, ServiceKind};
use locksim_params::{Keyword, Query};
use locksim_test_support::{
    any_setups, custom_setups, resolve_query, restart_setups, run, run_query, sample, seeded,
    sweep, update_setups,
};
use locksim_view::text::{NarrationStyle, describe_event, log_text, step_log};
use proptest::prelude::*;

use crate::support::{Analyze as _, assert_phrases, story_of, verdict_of, verdict_text};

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
            .map(|style| describe_event(&event, style, &run));
        assert_eq!(texts, ["Client A resumes.", caption].map(|it| Some(it.into())));
    }
}

#[test]
fn log_has_one_line_per_step_in_order() {
    let random = sample(any_setups()).take(sweep::input_count(200));
    let faulty = sample(custom_setups(ServiceKind::ALL)).take(sweep::input_count(30));
    let restarts = sample(restart_setups()).take(sweep::input_count(200));
    for params in random.chain(faulty).chain(restarts) {
        let run = Run::of(&params.resolve());
        let (lines, link) = (step_log(&run), run.resolved.print());
        let events = || lines.iter().filter_map(|line| line.event_index);
        let steps = annotate(&run).into_iter().filter(|event| event.is_step);
        assert!(steps.map(|it| it.event).eq(events()) && events().is_sorted(), "{link}");
        assert!(lines.iter().map(|line| line.number as usize).eq(1..=lines.len()), "{link}");
        assert!(lines.is_sorted_by_key(|line| line.at), "{link}");
    }
}

#[test]
fn log_omits_key_deletions_for_failed_redlock_requests_after_retry() {
    let query = "service=redlock&scenario=custom&lease=6&check=on&retry-work=on&work=5.52&clients=3&jitter=182&seed=3791017743";
    let lines = step_log(&run_query(query).analyzed());
    let deleted = lines.iter().filter(|line| line.text.contains("deletes")).count();
    assert!(deleted <= 9 * 5, "{deleted} deletions in nine attempts on five servers");
}

fn lines(query: &str) -> Vec<String> {
    step_log(&run_query(query).analyzed()).into_iter().map(|line| line.text).collect()
}

#[test]
fn repeated_attempts_collapse_to_one_line_even_if_granted() {
    for (query, expected) in [
        (
            "service=redis&latency=5000&lease=0.5",
            "Client A was granted the lock, but learns of it only after the lease has expired, so A \
             does not use it. This happens 58 times.",
        ),
        (
            "service=redlock&latency=300&lease=0.5",
            "Client A was granted the lock, but learns of it only after the lease has expired, so A \
             does not use it. This happens 343 times.",
        ),
        (
            "service=redis",
            "B’s request is denied because the lock is already held. This happens 18 times.",
        ),
        (
            "service=redlock",
            "Client B locks 0 of 5 servers. That is not a majority, so B releases any keys it set. This happens 18 times.",
        ),
    ] {
        let lines = lines(query);
        assert!(lines.iter().any(|line| line == expected), "{query}: {lines:#?}");
        assert!(lines.len() < 25, "{query}: {lines:#?}");
    }
    // The log has one line per client and per reason for failing to acquire the lock.
    assert_eq!(lines("service=redis&latency=5000&lease=0.5").len(), 5);
}

#[test]
fn repeated_renewals_collapse_to_one_line() {
    let lines = lines("renew=on&pause=3&work=20");
    let expected = "Client A renews its 5 s lease. By its own clock, the lease is now valid until \
                    8.33 s. Another 11 renewals extend it to 26.663 s.";
    assert_eq!(lines.iter().filter(|line| line.contains("renews its")).count(), 2, "{lines:#?}");
    assert!(lines.iter().any(|line| line == expected), "{lines:#?}");
}

#[test]
fn repeatedly_late_renewals_collapse_to_one_line() {
    let lines = lines("scenario=normal&renew=on&work=75&latency=1570");
    let expected = "Client A renews its 5 s lease. By its own clock, the lease is now valid until \
                    8.14 s. Another 24 renewals extend it to 83.5 s, but not always in time.";
    assert!(lines.iter().any(|line| line == expected), "{lines:#?}");
    assert!(lines.len() < 35, "{lines:#?}");
}

#[test]
fn repeated_disconnections_collapse_to_few_lines() {
    let partitions = "service=zookeeper&scenario=custom&work=30&renew=on&faults=partition:A-service:2:4,\
                partition:A-service:9:3.6,partition:A-service:15:3.6,partition:A-service:22:20";
    let session_lines: Vec<String> = lines(partitions)
        .into_iter()
        .filter(|line| {
            ["disconnected", "reconnects", "lock is lost"].iter().any(|part| line.contains(part))
        })
        .collect();
    let in_doubt = "Client A is disconnected from ZooKeeper. Its library cannot tell whether it \
                    still holds the lock, and tries to reconnect.";
    let first = [in_doubt, " This happens 4 times."].concat();
    let (reconnected, lost) = (
        "Client A reconnects to ZooKeeper.",
        "A’s library times out and assumes the lock is lost. Client A does not check for this.",
    );
    assert_eq!(session_lines, [&first, reconnected, in_doubt, lost]);
    // In this run, every reply arrives slightly too late.
    let slow = "service=zookeeper&scenario=normal&renew=on&clients=3&latency=1667&work=167.5";
    assert!(lines(slow).len() < 50);
}

#[test]
fn log_summarizes_day_of_missed_jobs() {
    let query =
        "service=redis&workload=cron&every=10m&lease=24h&scenario=custom&faults=crash:A:0.2";
    let log = log_text(&run_query(query).analyzed());
    assert!(
        log.contains("Jobs 3 to 144 run the same way as job 2.") && log.lines().count() < 40,
        "{log}"
    );
}

#[test]
fn log_columns_align_for_every_service() {
    for service in ServiceKind::KEYWORDS {
        let run = run_query(&format!("service={service}")).analyzed();
        let (text, steps) = (log_text(&run), step_log(&run));
        let starts: Vec<usize> =
            text.lines().zip(&steps).map(|(line, step)| line.len() - step.text.len()).collect();
        assert!(starts.iter().all(|start| *start == starts[0]), "{text}");
    }
}

#[test]
fn partitioned_holder_writes_only_after_its_stated_work() {
    let run = Run::of(&resolve_query("library=redisson&work=1h&scenario=partition&pause=10"));
    assert_phrases(&log_text(&run), &["1 h", "A sends its write"], &[]);
    assert_eq!(run.first_attempts[0].work_duration(), Some(run.params().work));
    assert_phrases(&verdict_of(&run).to_string(), &["[safe]"], &[]);
}

#[test]
fn lease_does_not_expire_by_a_clock_that_runs_slow() {
    let query = "scenario=custom&renew=off&check=on&abort=on&retry-work=on&work=4.96\
                 &faults=back:A:7.395969:0.75&clock=slew";
    assert_phrases(
        &log_text(&run_query(query).analyzed()),
        &["By its own clock, the lease is still valid."],
        &["A’s lease expires by its own clock"],
    );
}

#[test]
fn retry_has_caption() {
    let run = Run::of(&run_query("storage=fencing&retry-work=on").resolved);
    let story = story_of(&run);
    assert!(story.keyframes.iter().any(|keyframe| keyframe.caption == "Client A retries."));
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
