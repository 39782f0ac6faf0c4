//! Runs the cases of wording in the folder `cases`, which has one file for each subject.
//!
//! A case belongs in the first of these files that fits what it checks:
//!
//! 1. `log` or `summary`, for those texts;
//! 2. `assumptions`, `causes`, `downtime`, `episodes`, `releases` or `storage`, for those topics of a verdict;
//! 3. the file of the run's fault, such as `pauses` or `outages`, or else `no_fault`.
//!
//! ```text
//! === A short pause only postpones the renewal.
//! ?pause=3&work=3
//! verdict has "Nothing is lost. [safe]" "renews it after it resumes"
//! verdict lacks "cannot renew"
//! ```
//!
//! A case has a reason, one or more queries, and one or more assertions, which must hold for each
//! query. An assertion is a part of the text (see [`part_text`]), an operator (see [`holds`]), and
//! one or more phrases as JSON strings. A space in a phrase also matches a non-breaking space.
//! Empty lines and lines that start with `#` are ignored.

use std::path::Path;
use std::{fs, panic};

use locksim_analysis::Run;
use locksim_params::Query;
use locksim_view::diagram::Scene;
use locksim_view::text::{Verdict, log_text, run_summary};

use crate::support::verdict_of;

/// A line of a file, with its number.
type Line<'a> = (usize, &'a str);

/// Returns the text that an assertion calls `part`.
fn part_text(part: &str, run: &Run, verdict: &Verdict) -> Result<String, String> {
    Ok(match part {
        // The title with its `[tone]`, the numbered steps and the notes, one per line.
        "verdict" => verdict.to_string(),
        // The title, the steps and the notes as one paragraph, for a phrase that spans them.
        "prose" => format!("{} {}", verdict.title, verdict.reason()),
        "title" => verdict.title.clone(),
        "body" => verdict.reason(),
        "tone" => verdict.tone.map_or("none", |tone| tone.name()).into(),
        "causes" => verdict.causes.join(" "),
        "summary" => run_summary(run),
        "log" => log_text(run),
        "alt" => Scene::new(run.resolved).alt_text(),
        _ => return Err(format!("unknown part “{part}”")),
    })
}

/// Returns whether `operator` holds for `text` and each of `phrases`.
fn holds(text: &str, operator: &str, phrases: &[String]) -> Result<bool, String> {
    let mut phrases = phrases.iter().map(String::as_str);
    Ok(match operator {
        // The phrases must appear in the given order.
        "has" => phrases.try_fold(text, |rest, phrase| Some(rest.split_once(phrase)?.1)).is_some(),
        "lacks" => phrases.all(|phrase| !text.contains(phrase)),
        "once" => phrases.all(|phrase| text.matches(phrase).count() == 1),
        "is" => phrases.all(|phrase| text == phrase),
        "starts" => phrases.all(|phrase| text.starts_with(phrase)),
        "ends" => phrases.all(|phrase| text.ends_with(phrase)),
        // A whole line of the log, without the columns for the time and the actor.
        "line" => phrases.all(|phrase| text.contains(&format!("  {phrase}\n"))),
        _ => return Err(format!("unknown operator “{operator}”")),
    })
}

/// Returns an error if `assertion` is malformed or does not hold.
fn check_assertion(assertion: &str, run: &Run, verdict: &Verdict) -> Result<(), String> {
    let (part, rest) = assertion.split_once(' ').ok_or("expected an operator")?;
    let (operator, rest) = rest.split_once(' ').ok_or("expected a phrase")?;
    let phrases: Vec<String> = serde_json::Deserializer::from_str(rest)
        .into_iter()
        .collect::<Result<_, _>>()
        .map_err(|error| format!("expected quoted phrases: {error}"))?;
    if phrases.iter().any(|phrase| phrase.is_empty() || phrase.contains('\u{a0}')) {
        return Err("a phrase must not be empty or have a non-breaking space".into());
    }
    let text = part_text(part, run, verdict)?.replace('\u{a0}', " ");
    if holds(&text, operator, &phrases)? {
        Ok(())
    } else if part == "verdict" {
        // Every failure ends with the verdict.
        Err("does not hold".into())
    } else {
        Err(format!("does not hold for:\n{text}"))
    }
}

/// Returns an error with each assertion that fails for `query`, followed by the verdict.
fn check_query(query: &str, assertions: &[Line]) -> Result<(), String> {
    let (query, notices) = Query::parse(query);
    if !notices.is_empty() {
        return Err(format!("the query has notices: {notices:?}"));
    }
    let run = Run::of(query.run());
    let verdict = verdict_of(&run);
    let mut errors = String::new();
    for (number, assertion) in assertions {
        if let Err(error) = check_assertion(assertion, &run, &verdict) {
            errors += &format!("line {number}: {assertion}: {error}\n");
        }
    }
    if errors.is_empty() { Ok(()) } else { Err(format!("{errors}{verdict}")) }
}

/// Returns the failures of all cases in the text of a file. Each starts with a line number.
fn failures_in(text: &str) -> Vec<String> {
    let lines: Vec<Line> = (1..)
        .zip(text.lines().map(str::trim))
        .filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
        .collect();
    if lines.is_empty() {
        return vec!["1: the file has no cases".into()];
    }
    let mut failures = Vec::new();
    for case in lines.chunk_by(|_, (_, next)| !next.starts_with("===")) {
        let ((number, reason), rest) = (case[0], &case[1..]);
        let queries: Vec<_> = rest.iter().map_while(|(_, line)| line.strip_prefix('?')).collect();
        let assertions = &rest[queries.len()..];
        if !reason.starts_with("=== ") || queries.is_empty() || assertions.is_empty() {
            failures.push(format!("{number}: {reason}\nexpected a reason, queries and assertions"));
            continue;
        }
        for query in queries {
            let result = panic::catch_unwind(|| check_query(query, assertions));
            if let Err(error) = result.unwrap_or_else(|_| Err("the run panicked".into())) {
                failures.push(format!("{number}: {reason}\n?{query}\n{error}"));
            }
        }
    }
    failures
}

#[test]
fn every_case_has_its_wording() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/it/text/cases");
    let mut paths: Vec<_> = fs::read_dir(folder)
        .expect("the folder should exist")
        .map(|entry| entry.expect("the folder should be readable"))
        // Editors and file managers leave hidden files behind.
        .filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'))
        .map(|entry| entry.path())
        .collect();
    paths.sort();
    assert!(!paths.is_empty(), "the folder has no cases");
    let mut report = String::new();
    for path in paths {
        let text = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path:?}: {error}"));
        for failure in failures_in(&text) {
            report += &format!("\n{}:{failure}\n", path.display());
        }
    }
    assert!(report.is_empty(), "{report}");
}

#[test]
fn malformed_or_false_case_fails() {
    let valid = "=== Reason.\r\n?pause=8\r\ntone is \"failure\"\r\n";
    assert_eq!(failures_in(valid), [""; 0]);
    for (from, to) in [
        (valid, ""),
        ("=== ", ""),
        ("Reason.", ""),
        ("?pause=8", ""),
        ("pause", "puase"),
        ("=8", "=long"),
        ("tone", "# tone"),
        ("tone", "tune"),
        ("is", "was"),
        ("is", "lacks"),
        ("\"", ""),
        ("\"failure\"", ""),
        ("failure", "fail"),
        ("is \"failure\"", "has \"\""),
        ("is \"failure\"", "has \"ure\" \"fail\""),
    ] {
        let case = valid.replace(from, to);
        assert_eq!(failures_in(&case).len(), 1, "{case}");
    }
}
