//! Tests that the fixed samples in `tests/stored` still open whole and without an error.

use std::collections::BTreeMap;
use std::fs;

use locksim_check::query::CheckQuery;
use locksim_params::Query;
use locksim_view::export::import_json;
use serde_json::Value;

use crate::stdout_of;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/stored/format-1");

fn sample(name: &str) -> String {
    fs::read_to_string(format!("{FOLDER}/{name}")).expect(name)
}

/// Returns the query string of each link in a sample.
fn query_strings(name: &str) -> Vec<String> {
    let text = sample(name);
    let links = text.split_whitespace().filter_map(|link| link.split_once('?'));
    let queries: Vec<String> = links.map(|(_, query)| query.into()).collect();
    assert!(!queries.is_empty(), "{name} has no links");
    queries
}

/// Asserts that every key of the query string `stored` has the same value in `printed`.
fn assert_keeps_values(stored: &str, printed: &str) {
    let kept: BTreeMap<_, _> = form_urlencoded::parse(printed.as_bytes()).collect();
    for (key, value) in form_urlencoded::parse(stored.as_bytes()) {
        assert_eq!(kept.get(&key), Some(&value), "{key} in {stored}");
    }
}

fn assert_run_opens(stored: &str) {
    let (query, notices) = Query::parse(stored);
    assert_eq!(notices, [], "{stored}");
    assert_keeps_values(stored, &query.print());
}

#[test]
fn links_to_runs_keep_every_value() {
    for stored in query_strings("runs.txt") {
        assert_run_opens(&stored);
    }
}

#[test]
fn links_to_reports_keep_every_value() {
    for stored in query_strings("reports.txt") {
        let (query, notices) = CheckQuery::parse(&stored);
        assert_eq!(notices, [], "{stored}");
        // These words of format 1 have become a setting that is unknown.
        let migrated = stored
            .replace("unmodeled=own-client", "request-timeout=unknown")
            .replace("unmodeled=timeouts,", "request-timeout=unknown&unmodeled=");
        assert_keeps_values(&migrated, &query.print());
    }
}

#[test]
fn exported_run_keeps_every_value() {
    let text = sample("run.json");
    let json: Value = serde_json::from_str(&text).expect("the sample is JSON");
    let stored = json["query"].as_str().expect("the sample has a query");
    assert_run_opens(stored);
    assert_keeps_values(stored, &import_json(&text).expect("the sample imports").print());
}

#[test]
fn saved_solutions_keep_every_value_and_their_exercise() {
    let storage: BTreeMap<String, String> =
        serde_json::from_str(&sample("local-storage.json")).expect("the sample is JSON");
    let submitted = query_strings("hand-in.txt");
    assert_eq!(submitted.len(), 13);
    for (number, link) in (1..).zip(submitted) {
        // The hand-in has the same solutions, so its grade is also theirs.
        assert_eq!(storage[&format!("lock-simulator:exercise:{number}")], link);
        assert_run_opens(&link);
        assert_eq!(Query::parse(&link).0.view.exercise, number);
    }
}

#[test]
fn hand_in_gets_full_points() {
    let file = format!("{FOLDER}/hand-in.txt");
    let report = stdout_of("grade", &[&file, "--exercises", "1,2,3,4,5,6,7,8,9,10,11,12,13"]);
    let row = report.lines().find(|line| line.starts_with("Ada Lovelace"));
    assert!(row.is_some_and(|row| row.contains("13 of 13")), "{report}");
}
