//! Tests of exporting a run to a file and importing it again.

use locksim_analysis::Run;
use locksim_model::{Duration, ServiceKind};
use locksim_params::{Query, ThemeChoice, ViewOptions};
use locksim_test_support::{custom_setups, parse_query, seeded, update_setups};
use locksim_view::diagram;
use locksim_view::diagram::{Placement, Scene, Theme};
use locksim_view::export;
use locksim_view::export::{MAX_FILE_SIZE, file_name, import_json};
use locksim_view::text::log_text;
use proptest::prelude::*;
use serde_json::json;

const REDLOCK: &str = "service=redlock&scenario=clock-jump&clients=5";

fn simulate(query: &str) -> Run {
    Run::of(parse_query(query).run())
}

fn page_url(query: &Query) -> String {
    export::page_url("https://your.host/locks/?pause=3#reading", query)
}

#[test]
fn page_url_opens_full_page_and_keeps_playback_position() {
    assert_eq!(page_url(&parse_query("")), "https://your.host/locks/");
    let shown = parse_query("lease=4&t=1.5&state=on&theme=dark");
    assert_eq!(page_url(&shown), "https://your.host/locks/?lease=4&t=1.5&theme=dark");
}

#[test]
fn file_name_identifies_run() {
    let name = |query| file_name(&parse_query(query), "svg");
    assert_eq!(name(""), "lock-etcd-pause.svg");
    assert_eq!(name("storage=fencing"), "lock-etcd-pause-fencing.svg");
    assert!(name(REDLOCK).starts_with("lock-redlock-clock-jump-"));
    assert_ne!(name("pause=3"), name("pause=4"));
}

#[test]
fn log_starts_with_settings_and_verdict() {
    let query = parse_query("storage=fencing");
    let log = export::log(&query.resolve(), &page_url(&query));
    let head = "https://your.host/locks/?storage=fencing\n\n\
                Lock service: etcd\nScenario: A pauses\nStorage check: fencing tokens\n\
                Lease: 5 s\nPause: 8 s\nClients: 2\n\n\
                B’s write is safe. [safe]\n  1. Client A";
    assert!(log.starts_with(head), "{log}");
    assert!(log.ends_with(&log_text(&simulate("storage=fencing"))), "{log}");
}

#[test]
fn import_restores_exported_query() {
    let query = "service=redis&pause=3&t=1.5";
    assert_eq!(import_json(&export::json(&simulate(query), query)), Ok(parse_query(query)));
    assert_eq!(
        import_json(&format!("\u{feff}{}\r\n", export::json(&simulate(""), ""))),
        Ok(parse_query(""))
    );
}

fn exported_with(query: &str) -> String {
    json!({ "query": query, "outcome": {}, "events": [] }).to_string()
}

#[test]
fn import_error_states_cause_and_expected_format() {
    let long = exported_with(&"a".repeat(MAX_FILE_SIZE));
    let cases = [
        ("", "The input is empty."),
        (" \n", "The input is empty."),
        ("<svg></svg>", "Invalid or incomplete JSON at line 1, column 1."),
        (&exported_with("")[..20], "Invalid or incomplete JSON at line 1, column 20."),
        ("[1, 2]", "The JSON does not contain a run."),
        ("\"query\"", "The JSON does not contain a run."),
        (r#"{"query": "", "events": []}"#, "The JSON does not contain a run."),
        (r#"{"query": 3, "outcome": {}, "events": []}"#, "The JSON does not contain a run."),
        (&long, "The input exceeds the 5 MB limit."),
    ];
    for (text, message) in cases {
        let expected = format!("{message} Expected a run exported as JSON.");
        assert_eq!(import_json(text), Err(expected), "{}", text.get(..50).unwrap_or(text));
    }
    for (query, message) in [
        ("color=red", "Unknown key: color."),
        (
            "lease=0",
            "Invalid value for lease: 0. Expected none, or 0.5 to 48h (in seconds, or with the unit ms, s, m or h).",
        ),
        ("seed=1&seed=2", "Duplicate key: seed."),
        (&"a".repeat(70_000), "The URL exceeds 64 KiB and was ignored."),
    ] {
        let error = import_json(&exported_with(query)).expect_err(message);
        let expected = format!("The query in this file is invalid. {message} Expected a run");
        assert!(error.starts_with(&expected), "{error}");
    }
}

#[test]
fn rejects_deeply_nested_json() {
    assert!(import_json(&"[".repeat(100_000)).is_err());
    assert!(import_json(&r#"{"query":"#.repeat(100_000)).is_err());
}

proptest! {
    #![proptest_config(seeded(100))]

    #[test]
    fn every_exported_run_round_trips(
        given in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)],
        theme in proptest::sample::select(ThemeChoice::ALL),
        time in (0_u64..3_600_000).prop_map(Duration::from_millis),
    ) {
        let view = ViewOptions { theme, time, ..Query::default().view };
        let text = Query { params: given, view }.print();
        let exported = export::json(&Run::of(&given.resolve()), &text);
        // With many clients retrying, the export can exceed the import size limit.
        prop_assume!(exported.len() <= MAX_FILE_SIZE);
        let imported = import_json(&exported).expect("an exported run should import");
        prop_assert_eq!(*imported.run().params(), given);
        prop_assert_eq!((imported.view, imported.print()), (view, text));
    }

    #[test]
    fn arbitrary_input_imports_or_gives_short_error(
        text in prop_oneof![
            ".{0,300}",
            "[\\[\\]{}\":,0-9a-z \\\\]{0,300}",
            "[a-z&=.:,0-9]{0,60}".prop_map(|query| exported_with(&query)),
        ],
    ) {
        if let Err(error) = import_json(&text) {
            prop_assert!(error.ends_with("Expected a run exported as JSON."));
            prop_assert!(error.chars().count() < 600, "{}", error);
        }
    }

    #[test]
    fn every_run_has_poster_and_log(
        given in prop_oneof![update_setups(), custom_setups(ServiceKind::ALL)],
    ) {
        let query = Query { params: given, view: Query::default().view };
        let href = page_url(&query);
        let poster = diagram::poster(&diagram::Scene::new(given.resolve()), &href);
        let svg = diagram::svg_file(&poster, diagram::Theme::Light);
        prop_assert!(svg.starts_with("<svg ") && svg.ends_with("</svg>\n"));
        prop_assert!(export::log(&query.resolve(), &href).starts_with(&href));
    }
}

#[test]
fn exported_diagram_includes_summary() {
    let scene = Scene::of(&Query::default().resolve(), Placement::Page);
    let svg = diagram::svg_file(
        &diagram::titled_diagram(&scene, &scene.run.resolved.into()),
        Theme::Light,
    );
    assert!(svg.contains("With etcd, A pauses for 8"));
}

#[test]
fn link_keeps_an_open_question() {
    assert_eq!(page_url(&parse_query("quiz=loss")), "https://your.host/locks/?quiz=loss");
}
