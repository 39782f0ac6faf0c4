//! Files that a run can be saved to, and opening them again.

use locksim_analysis::Run;
use locksim_model::{Duration, ServiceKind};
use locksim_params::{Query, ThemeChoice, ViewOptions};
use locksim_test_support::{custom_setups, parse_query, update_setups};
use locksim_view::diagram;
use locksim_view::diagram::export::{MAX_FILE_SIZE, file_name, import_json};
use locksim_view::diagram::{Placement, Scene, Theme, export};
use locksim_view::text::log_text;
use proptest::prelude::*;
use serde_json::json;

const REDLOCK: &str = "service=redlock&scenario=clock-jump&clients=5";

fn trace(link: &str) -> Run {
    Run::of(parse_query(link).run())
}

fn address(query: &Query) -> String {
    export::page_url("https://your.host/locks/?pause=3#reading", query)
}

#[test]
fn an_address_leads_to_the_whole_page_and_to_the_moment() {
    assert_eq!(address(&parse_query("")), "https://your.host/locks/");
    let shown = parse_query("lease=4&t=1.5&embed=on&theme=dark");
    assert_eq!(address(&shown), "https://your.host/locks/?lease=4&t=1.5&theme=dark");
}

#[test]
fn a_file_is_called_after_its_run() {
    let name = |link| file_name(parse_query(link).run(), "svg");
    assert_eq!(name(""), "lock-etcd-pause.svg");
    assert_eq!(name("storage=fencing"), "lock-etcd-pause-fencing.svg");
    assert!(name(REDLOCK).starts_with("lock-redlock-clock-jump-"));
    assert_ne!(name("pause=3"), name("pause=4"));
}

#[test]
fn the_log_begins_with_the_run_and_its_result() {
    let query = parse_query("storage=fencing");
    let log = export::log(&query.resolve(), &address(&query));
    let head = "https://your.host/locks/?storage=fencing\n\n\
                Lock service: etcd\nScenario: A freezes\nThe storage checks: fencing tokens\n\
                Lease: 5 s\nPause: 8 s\nClients: 2\n\n\
                B’s data is safe. ";
    assert!(log.starts_with(head), "{log}");
    assert!(log.ends_with(&log_text(&trace("storage=fencing"))), "{log}");
}

#[test]
fn an_exported_run_is_opened_as_the_query_that_it_was_made_from() {
    let link = "service=redis&pause=3&t=1.5";
    assert_eq!(import_json(&export::json(&trace(link), link)), Ok(parse_query(link)));
    assert_eq!(
        import_json(&format!("\u{feff}{}\r\n", export::json(&trace(""), ""))),
        Ok(parse_query(""))
    );
}

fn exported_with(query: &str) -> String {
    json!({ "query": query, "outcome": {}, "events": [] }).to_string()
}

#[test]
fn the_error_says_why_a_text_cannot_be_opened_and_what_is_expected() {
    let long = exported_with(&"a".repeat(MAX_FILE_SIZE));
    let cases = [
        ("", "There is nothing in this."),
        (" \n", "There is nothing in this."),
        ("<svg></svg>", "This is not JSON, or not all of it, from line 1, column 1 on."),
        (
            &exported_with("")[..20],
            "This is not JSON, or not all of it, from line 1, column 20 on.",
        ),
        ("[1, 2]", "This is JSON, but no run."),
        ("\"query\"", "This is JSON, but no run."),
        (r#"{"query": "", "events": []}"#, "This is JSON, but no run."),
        (r#"{"query": 3, "outcome": {}, "events": []}"#, "This is JSON, but no run."),
        (&long, "This has more than 5 MB, which is not read."),
    ];
    for (text, what) in cases {
        let wanted = format!("{what} A file that was taken along as JSON is expected.");
        assert_eq!(import_json(text), Err(wanted), "{}", text.get(..50).unwrap_or(text));
    }
    for (link, what) in [
        ("colour=red", "There is no key colour."),
        (
            "lease=0",
            "lease=0 is not possible: it takes none, or 0.5 to 48h, in seconds or with ms, s, m or h.",
        ),
        ("seed=1&seed=2", "seed is given more than once."),
        (&"a".repeat(70_000), "The link is longer than 64 KiB and was not read."),
    ] {
        let said = import_json(&exported_with(link)).expect_err(what);
        let wanted = format!("The query in this file is not in order. {what} A file");
        assert!(said.starts_with(&wanted), "{said}");
    }
}

#[test]
fn json_that_is_nested_too_deeply_is_refused() {
    assert!(import_json(&"[".repeat(100_000)).is_err());
    assert!(import_json(&r#"{"query":"#.repeat(100_000)).is_err());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(100))]

    #[test]
    fn every_exported_run_is_opened_as_the_same_query(
        given in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)],
        theme in proptest::sample::select(ThemeChoice::ALL),
        time in (0_u64..3_600_000).prop_map(Duration::from_millis),
    ) {
        let view = ViewOptions { theme, time, ..Query::default().view };
        let text = Query { params: given, view }.print();
        let exported = export::json(&Run::of(&given.resolve()), &text);
        // If many clients try again and again, the file can be too long to be opened.
        prop_assume!(exported.len() <= MAX_FILE_SIZE);
        let opened = import_json(&exported).expect("an exported run");
        prop_assert_eq!(*opened.run().params(), given);
        prop_assert_eq!((opened.view, opened.print()), (view, text));
    }

    #[test]
    fn any_text_is_opened_or_refused_in_words(
        text in prop_oneof![
            ".{0,300}",
            "[\\[\\]{}\":,0-9a-z \\\\]{0,300}",
            "[a-z&=.:,0-9]{0,60}".prop_map(|query| exported_with(&query)),
        ],
    ) {
        if let Err(said) = import_json(&text) {
            prop_assert!(said.ends_with("A file that was taken along as JSON is expected."));
            prop_assert!(said.chars().count() < 600, "{}", said);
        }
    }

    #[test]
    fn every_run_has_a_poster_and_a_log(
        given in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)],
    ) {
        let query = Query { params: given, view: Query::default().view };
        let href = address(&query);
        let poster = diagram::poster(&diagram::Scene::new(given.resolve()), &href);
        let svg = diagram::svg_file(&poster, diagram::Theme::Light);
        prop_assert!(svg.starts_with("<svg ") && svg.ends_with("</svg>\n"));
        prop_assert!(export::log(&query.resolve(), &href).starts_with(&href));
    }
}

#[test]
fn a_run_that_was_saved_with_the_map_open_is_still_opened() {
    assert_eq!(import_json(&exported_with("pause=3&ask=map")), Ok(parse_query("pause=3")));
}

#[test]
fn a_saved_picture_says_what_its_run_is() {
    let scene = Scene::of(&Query::default().resolve(), Placement::Page);
    let svg = diagram::svg_file(&diagram::titled_diagram(&scene, None), Theme::Light);
    assert!(svg.contains("With etcd, A freezes for 8"));
}
