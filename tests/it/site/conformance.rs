//! What the site says about the runs on real servers.

use lock_simulator::site::{conformance_page, conformance_summary};
use locksim_conformance::clients::Case;
use locksim_conformance::{Difference, DurationResult, MatrixResults, RunResult};
use locksim_params::Query;

use super::{links, root};

fn cases() -> Vec<Case> {
    let record = include_str!("../../../crates/conformance/clients.json");
    serde_json::from_str(record).expect("the record is valid")
}

fn page(results: &MatrixResults) -> String {
    conformance_page(results, &[])
}

fn recorded() -> MatrixResults {
    let text =
        std::fs::read(root().join("crates/conformance/results.json")).expect("there are results");
    serde_json::from_slice(&text).expect("they can be read")
}

/// Every cell, with three runs that agree.
fn whole() -> MatrixResults {
    let mut results =
        MatrixResults { earlier_attempts: Vec::new(), claims: Vec::new(), ..recorded() };
    for cell in &mut results.cells {
        (cell.runs, cell.durations) = (vec![RunResult::default(); 3], Vec::new());
    }
    results
}

fn difference() -> Difference {
    Difference { label: "the stored value".into(), model: "from B".into(), real: "from A".into() }
}

#[test]
fn every_attempt_is_published_and_explains_its_differences() {
    let results = recorded();
    let page = page(&results);
    for attempt in results.attempts() {
        assert!(
            attempt.mismatches.is_empty() || !attempt.explanation.is_empty(),
            "{}",
            attempt.date
        );
        assert!(
            page.contains(&format!(
                "Of {} runs, {} had",
                attempt.tally.runs, attempt.tally.outcome
            ))
        );
    }
}

#[test]
fn every_cell_links_to_its_run_and_says_how_many_runs_agree() {
    let results = whole();
    let page = page(&results);
    let links = links(&page);
    for cell in &results.cells {
        assert_eq!(links.iter().filter(|link| **link == cell.query).count(), 1, "{}", cell.query);
    }
    assert_eq!(page.matches("outcome&nbsp;3/3").count(), results.cells.len());
    assert!(page.contains("We tried 216 combinations"));
    assert!(!page.contains("What does not agree") && !page.contains("✗"));
}

#[test]
fn every_link_to_a_run_is_in_order_and_the_shortest_one() {
    for link in links(&page(&whole())) {
        let (query, notices) = Query::parse(&link);
        assert_eq!((query.print(), notices), (link, Vec::new()));
    }
}

#[test]
fn a_cell_that_does_not_agree_is_named_with_what_differs() {
    let mut results = whole();
    results.cells[4].runs[1].outcome.push(difference());
    let page = page(&results);
    assert!(page.contains("Of 648 runs, 647 had the model’s outcome, and 648 its timing."));
    let (_, named) = page.split_once("What does not agree").expect("it is named");
    let (named, _) = named.split_once("</details>").expect("the list ends");
    assert_eq!(links(named), [results.cells[4].query.clone()]);
    assert!(named.contains("the stored value: from B in the model, really from A"));
}

#[test]
fn a_point_is_told_with_what_was_measured_and_named_again_if_it_does_not_agree() {
    for (agreed, times) in [(true, 1), (false, 2)] {
        let mut point = recorded().claims.remove(0);
        (point.agreed, point.measured) = (agreed, "It stayed.".into());
        let page = page(&MatrixResults { claims: vec![point], ..whole() });
        assert_eq!(page.matches("It stayed.").count(), times);
    }
}

#[test]
fn lengths_of_runs_that_differ_in_the_storage_only_are_told_together() {
    let mut results = whole();
    results.cells.retain(|it| ["latency=5", "storage=fencing&latency=5"].contains(&&*it.query));
    for (cell, max) in results.cells.iter_mut().zip([5_230, 6_250]) {
        let label = "A holds the lock".into();
        cell.durations = vec![DurationResult {
            label,
            model: 5_495,
            min: 5_020,
            max,
            min_allowed: 4_745,
            max_allowed: 6_245,
        }];
    }
    let page = page(&results);
    assert_eq!(page.matches("A holds the lock</th><td>5.50</td>").count(), 1);
    assert!(page.contains("✗</span> 5.02–6.25</td><td>4.75–6.25</td>"), "{page}");
}

#[test]
fn text_stays_text() {
    let mut results = whole();
    results.cells[0].stored = "<s>\"&".into();
    results.date = "<i>".into();
    results.versions.insert("etcd".into(), "<u>".into());
    let page = page(&results);
    assert!(page.contains("&#60;s&#62;&#34;&#38;, fine"));
    assert!(!["<s>", "<i>", "<u>"].iter().any(|tag| page.contains(tag)));
}

#[test]
fn the_table_claims_agreement_only_for_the_runs_that_agree() {
    let mut results = whole();
    assert!(conformance_summary(&results, &[]).contains("216 of 216 runs"));
    results.cells[0].runs[0].outcome.push(difference());
    assert!(conformance_summary(&results, &[]).contains("215 of 216 runs"));
    assert!(conformance_summary(&results, &[]).contains("We did not run Chubby."));
}

#[test]
fn a_run_with_other_settings_than_those_of_the_page_confirms_nothing() {
    let mut results = whole();
    results.cells.retain(|cell| cell.lease == "2");
    assert!(conformance_summary(&results, &[]).contains(" 0 of 0 runs"));
}

#[test]
fn every_element_of_the_page_is_closed() {
    let page = conformance_page(&whole(), &cases()[..1]);
    let mut open: Vec<&str> = Vec::new();
    for tag in page.split('<').skip(2) {
        let (tag, _) = tag.split_once('>').expect("a tag ends");
        match tag.strip_prefix('/') {
            Some(name) => assert_eq!(open.pop(), Some(name)),
            None if tag.ends_with('/') => {}
            None => open.extend(tag.split(' ').next()),
        }
        open.retain(|name| !["meta", "base", "link"].contains(name));
    }
    assert!(open.is_empty(), "{open:?}");
}

#[test]
fn the_table_says_which_services_had_only_selected_cases() {
    let text = conformance_summary(&whole(), &cases());
    let partly = "For Kubernetes, PostgreSQL, ShedLock and Consul, we ran only";
    assert!(text.contains(partly), "{text}");
    assert_eq!(text.matches("We did not run").count(), 1);
    assert!(conformance_summary(&whole(), &[]).contains("We did not run Consul."));
}

#[test]
fn a_run_that_failed_is_published_with_its_versions_and_the_explanation() {
    let mut case = cases().remove(0);
    case.runs.truncate(2);
    (case.runs[0].timeline, case.runs[0].versions) = (Err("no port".into()), "kube 0.1".into());
    case.explanation = Some("It was taken.".into());
    let page = conformance_page(&whole(), &[case]);
    for part in ["1 of 2 runs agree", "✗", "A run failed: no port", "kube 0.1", "It was taken."] {
        assert!(page.contains(part), "{part}");
    }
}
