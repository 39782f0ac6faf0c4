//! Tests of the conformance page and its summary, which report the results of runs on real servers.

use lock_simulator::site::{conformance_page, conformance_summary, format_range, format_seconds};
use locksim_conformance::campaign::{Campaign, Verdict};
use locksim_conformance::clients::Case;
use locksim_model::ServiceKind;
use locksim_params::Query;
use locksim_params::library::CaveatOwner;
use locksim_params::library::LibrarySpec;

use super::links;

fn cases() -> Vec<Case> {
    let record = include_str!("../../../crates/conformance/clients.json");
    serde_json::from_str(record).expect("the record is valid")
}

fn campaigns() -> Vec<Campaign> {
    let record = include_str!("../../../crates/conformance/campaigns.json");
    serde_json::from_str(record).expect("the record is valid")
}

/// Returns the long pause on etcd, without and with fencing.
fn long_pause() -> Vec<Case> {
    cases().into_iter().filter(|case| case.title == "Long pause").take(2).collect()
}

#[test]
fn storage_table_shows_the_real_outcomes_and_counts_only_agreeing_runs() {
    let mut cases = long_pause();
    cases.iter_mut().for_each(|case| case.runs.truncate(3));
    cases[0].runs[1].stored = Some("BA".into());
    let page = conformance_page(&cases, &[]);
    for part in [
        "Real storage: 5 of 6 runs agree",
        ">B’s write is lost, or both are stored<",
        ">A’s write is rejected<",
    ] {
        assert!(page.contains(part), "{part}");
    }
}

#[test]
fn run_links_are_valid_and_canonical() {
    let cases: Vec<Case> = cases().into_iter().filter(|case| case.has_storage).collect();
    let links = links(&conformance_page(&cases, &[]));
    assert!(cases.iter().all(|case| links.contains(&case.query)));
    for link in links {
        let (query, notices) = Query::parse(&link);
        assert_eq!((query.print(), notices), (link, Vec::new()));
    }
}

#[test]
fn recorded_text_is_escaped() {
    let mut cases = long_pause();
    let run = &mut cases[0].runs[0];
    (run.stored, run.date, run.versions) = (Some("<s>\"&".into()), "<i>".into(), "<u>".into());
    let page = conformance_page(&cases, &[]);
    assert!(page.contains("&#60;s&#62;&#34;&#38;"));
    assert!(!["<s>", "<i>", "<u>"].iter().any(|tag| page.contains(tag)));
}

#[test]
fn page_has_no_unclosed_elements() {
    let page = conformance_page(&long_pause(), &campaigns());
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
    let text = conformance_summary(&cases());
    let expected = "For Kubernetes, PostgreSQL, ShedLock and Consul, we ran other";
    assert!(text.contains(expected), "{text}");
    // Google alone can run Chubby.
    assert!(text.contains("We did not run Chubby."), "{text}");
    for tested in
        ["etcd", "ZooKeeper", "Redis", "Redlock", "Kubernetes", "PostgreSQL", "ShedLock", "Consul"]
    {
        assert!(!text.contains(&format!("We did not run {tested}")), "{text}");
    }
    assert!(conformance_summary(&[]).contains("We did not run Consul."));
}

#[test]
fn failed_run_is_published_with_versions_and_explanation() {
    let mut case = cases().remove(0);
    case.runs.truncate(2);
    (case.runs[0].timeline, case.runs[0].versions) = (Err("no port".into()), "kube 0.1".into());
    case.explanation = Some("It was taken.".into());
    let page = conformance_page(&[case], &[]);
    for part in ["1 of 2 runs agree", "✗", "A run failed: no port", "kube 0.1", "It was taken."] {
        assert!(page.contains(part), "{part}");
    }
}

#[test]
fn campaigns_precede_calibration_and_link_to_every_miss() {
    let campaigns = campaigns();
    let page = conformance_page(&[], &campaigns);
    let (validation, _) = page.split_once("id=\"storage\"").expect("calibration should follow");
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
    let page = conformance_page(&cases, &[]);
    for library in LibrarySpec::all() {
        assert!(page.contains(&library.unmodeled_options().join(", ")), "{}", library.name);
    }
}

#[test]
fn rounds_seconds_to_two_decimal_places() {
    assert_eq!(
        [0, 4, 5, 994, 5_495, 10_000].map(format_seconds),
        ["0.00", "0.00", "0.01", "0.99", "5.50", "10.00"]
    );
    assert_eq!(format_range(12, 14), "0.01");
    assert_eq!(format_range(12, 140), "0.01–0.14");
}

#[test]
fn every_library_and_service_has_a_list_of_omissions_with_sources() {
    let page = conformance_page(&[], &[]);
    let libraries = LibrarySpec::all().map(|library| CaveatOwner::Library(library.id));
    let services = ServiceKind::ALL.iter().copied().map(CaveatOwner::of_service);
    for list in libraries.chain(services) {
        let heading = format!("<h3 id=\"{}\">", list.anchor());
        let (_, rest) = page.split_once(&heading).expect(&heading);
        let (entries, _) = rest.split_once("</ul>").expect("a list");
        let count = entries.matches("<li>").count();
        assert!(count > 0, "{heading}");
        assert_eq!(entries.matches("href=\"https://").count(), count, "{heading}");
    }
}
