//! Tests of the conformance page and its summary, which report the results of runs on real servers.

use lock_simulator::site::{conformance_page, conformance_summary};
use locksim_conformance::campaign::{Campaign, Verdict};
use locksim_conformance::clients::Case;
use locksim_conformance::{Difference, DurationResult, MatrixResults, RunResult};
use locksim_params::Query;
use locksim_params::library::LibrarySpec;

use super::{links, root};

fn cases() -> Vec<Case> {
    let record = include_str!("../../../crates/conformance/clients.json");
    serde_json::from_str(record).expect("the record is valid")
}

fn campaigns() -> Vec<Campaign> {
    let record = include_str!("../../../crates/conformance/campaigns.json");
    serde_json::from_str(record).expect("the record is valid")
}

fn page(results: &MatrixResults) -> String {
    conformance_page(results, &[], &[])
}

fn recorded() -> MatrixResults {
    let text = std::fs::read(root().join("crates/conformance/results.json"))
        .expect("the results file exists");
    serde_json::from_slice(&text).expect("the results are valid")
}

/// Returns results in which every test configuration has three runs that agree with the model.
fn all_agreeing() -> MatrixResults {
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
fn every_attempt_is_published_with_mismatches_explained() {
    let results = recorded();
    let page = page(&results);
    for attempt in results.attempts() {
        assert!(
            attempt.mismatches.is_empty() || !attempt.explanation.is_empty(),
            "{}",
            attempt.date
        );
        assert!(page.contains(&format!(
            "Of {} runs, {} matched",
            attempt.tally.runs, attempt.tally.outcome
        )));
    }
}

#[test]
fn every_table_cell_links_to_its_run_and_counts_matches() {
    let results = all_agreeing();
    let page = page(&results);
    let links = links(&page);
    for cell in &results.cells {
        assert_eq!(links.iter().filter(|link| **link == cell.query).count(), 1, "{}", cell.query);
    }
    assert_eq!(page.matches("outcome&nbsp;3/3").count(), results.cells.len());
    assert!(page.contains("We tested 216 combinations"));
    assert!(!page.contains("Mismatches") && !page.contains("✗"));
}

#[test]
fn run_links_are_valid_and_canonical() {
    for link in links(&page(&all_agreeing())) {
        let (query, notices) = Query::parse(&link);
        assert_eq!((query.print(), notices), (link, Vec::new()));
    }
}

#[test]
fn mismatched_cell_is_listed_with_its_difference() {
    let mut results = all_agreeing();
    results.cells[4].runs[1].outcome.push(difference());
    let page = page(&results);
    assert!(
        page.contains("Of 648 runs, 647 matched the model’s outcome and 648 matched its timing.")
    );
    let (_, mismatches) = page.split_once("Mismatches").expect("the page should list mismatches");
    let (mismatches, _) = mismatches.split_once("</details>").expect("the list should be closed");
    assert_eq!(links(mismatches), [results.cells[4].query.clone()]);
    assert!(mismatches.contains("the stored value: from B in the model, really from A"));
}

#[test]
fn failed_claim_is_also_listed_under_mismatches() {
    for (agreed, count) in [(true, 1), (false, 2)] {
        let mut claim = recorded().claims.remove(0);
        (claim.agreed, claim.measured) = (agreed, "It stayed.".into());
        let page = page(&MatrixResults { claims: vec![claim], ..all_agreeing() });
        assert_eq!(page.matches("It stayed.").count(), count);
    }
}

#[test]
fn durations_are_merged_across_storage_checks() {
    let mut results = all_agreeing();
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
fn recorded_text_is_escaped() {
    let mut results = all_agreeing();
    results.cells[0].stored = "<s>\"&".into();
    results.date = "<i>".into();
    results.versions.insert("etcd".into(), "<u>".into());
    let page = page(&results);
    assert!(page.contains("&#60;s&#62;&#34;&#38;, safe"));
    assert!(!["<s>", "<i>", "<u>"].iter().any(|tag| page.contains(tag)));
}

#[test]
fn summary_counts_only_agreeing_runs() {
    let mut results = all_agreeing();
    assert!(conformance_summary(&results, &[]).contains("216 of 216 runs"));
    results.cells[0].runs[0].outcome.push(difference());
    assert!(conformance_summary(&results, &[]).contains("215 of 216 runs"));
    assert!(conformance_summary(&results, &[]).contains("We did not run Chubby."));
}

#[test]
fn summary_ignores_runs_with_non_default_settings() {
    let mut results = all_agreeing();
    results.cells.retain(|cell| cell.lease == "2");
    assert!(conformance_summary(&results, &[]).contains(" 0 of 0 runs"));
}

#[test]
fn page_has_no_unclosed_elements() {
    let page = conformance_page(&all_agreeing(), &cases()[..1], &campaigns());
    let mut open: Vec<&str> = Vec::new();
    for tag in page.split('<').skip(2) {
        let (tag, _) = tag.split_once('>').expect("the tag should be closed");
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
fn summary_lists_partly_tested_services() {
    let text = conformance_summary(&all_agreeing(), &cases());
    let expected = "For Kubernetes, PostgreSQL, ShedLock and Consul, we ran only";
    assert!(text.contains(expected), "{text}");
    assert_eq!(text.matches("We did not run").count(), 1);
    assert!(conformance_summary(&all_agreeing(), &[]).contains("We did not run Consul."));
}

#[test]
fn failed_run_is_published_with_versions_and_explanation() {
    let mut case = cases().remove(0);
    case.runs.truncate(2);
    (case.runs[0].timeline, case.runs[0].versions) = (Err("no port".into()), "kube 0.1".into());
    case.explanation = Some("It was taken.".into());
    let page = conformance_page(&all_agreeing(), &[case], &[]);
    for part in ["1 of 2 runs agree", "✗", "A run failed: no port", "kube 0.1", "It was taken."] {
        assert!(page.contains(part), "{part}");
    }
}

#[test]
fn campaigns_precede_calibration_and_link_to_every_miss() {
    let campaigns = campaigns();
    let page = conformance_page(&all_agreeing(), &[], &campaigns);
    let (validation, _) = page.split_once("<h2 id=\"tried\">").expect("calibration should follow");
    let links = links(validation);
    for campaign in &campaigns {
        let score = campaign.score(|_| true);
        assert!(validation.contains(&format!(
            "{} of {} runs agree",
            score.agreeing,
            score.judged()
        )));
        for run in
            campaign.runs.iter().filter(|it| it.verdict().is_some_and(|it| it != Verdict::Agrees))
        {
            assert!(links.contains(&run.query), "{}", run.query);
        }
    }
}

#[test]
fn unmodeled_options_of_every_library_are_listed() {
    let mut cases = cases();
    cases.dedup_by_key(|it| it.resolved().params().library);
    let page = conformance_page(&all_agreeing(), &cases, &[]);
    for library in LibrarySpec::all() {
        assert!(page.contains(&library.unmodeled_options().join(", ")), "{}", library.name);
    }
}
