//! Tests of `locksim run`.

use super::{json, locksim, stdout_of, text};

#[test]
fn json_output_contains_query_outcome_and_events() {
    let run = json("run", &["service=etcd&scenario=pause&storage=fencing&latency=20"]);
    assert_eq!(run["query"], "storage=fencing");
    let outcome = &run["outcome"];
    assert_eq!((&outcome["stored"], &outcome["headline"]), (&"from B".into(), &"protected".into()));
    let counts = [
        ("accepted", 1),
        ("rejected", 1),
        ("late_accepted", 0),
        ("late_rejected", 1),
        ("overwritten", 0),
        ("lost_updates", 0),
        ("conflicts", 0),
        ("double_us", 0),
    ];
    for (name, count) in counts {
        assert_eq!(outcome[name], count, "{name}");
    }
    assert!(outcome["overlap_us"].as_u64() > Some(0));
    for name in ["dead_us", "waits_us", "waiting"] {
        assert!(!outcome[name].is_null(), "{name}");
    }

    let events = run["events"].as_array().expect("events is an array");
    let mut last = 0;
    for event in events {
        let at = event["at_us"].as_u64().expect("at_us is an integer");
        assert!(last <= at, "{event}");
        last = at;
        assert!(["A", "B", "etcd", "storage"].iter().any(|actor| event["actor"] == *actor));
        assert!(event["kind"].as_str().is_some_and(|kind| !kind.is_empty()), "{event}");
        assert!(event["text"].is_string() || event["text"].is_null(), "{event}");
    }
    let rejection = events.iter().find(|event| event["kind"] == "write_rejected");
    let rejection = rejection.expect("a write is rejected");
    assert_eq!(
        (&rejection["actor"], &rejection["details"]["reason"]["stale_token"]["highest"]),
        (&"storage".into(), &34.into())
    );
    assert_eq!(
        rejection["text"],
        "Storage rejects A’s write because it carries token 33, and storage has already seen 34."
    );
}

#[test]
fn times_are_exact_in_json_and_rounded_to_milliseconds_in_text() {
    let query = "service=redis";
    let run = json("run", &[query]);
    let events = run["events"].as_array().expect("events is an array");
    assert!(events.iter().any(|event| event["at_us"].as_u64().is_some_and(|at| at % 1_000 != 0)));
    let log = locksim("run", &[query]);
    assert!(text(&log.stdout).contains(" 5.117 s  Redis"), "{}", text(&log.stdout));
}

#[test]
fn uses_default_settings_without_query() {
    let run = json("run", &[]);
    assert_eq!(run["query"], "");
    let outcome = &run["outcome"];
    assert_eq!((&outcome["stored"], &outcome["headline"]), (&"from A".into(), &"corrupted".into()));
}

#[test]
fn headline_is_single_keyword() {
    for query in ["service=redlock&scenario=clock-jump", "service=redis&scenario=clock-jump"] {
        assert_eq!(json("run", &[query])["outcome"]["headline"], "corrupted", "{query}");
    }
    assert_eq!(json("run", &["pause=4.95"])["outcome"]["headline"], "at-risk");
    assert_eq!(json("run", &["scenario=crash"])["outcome"]["headline"], "safe");
}

#[test]
fn log_lines_start_with_their_time() {
    let output = stdout_of("run", &["scenario=normal"]);
    let (verdict, log) = output.split_once("\n\n").expect("the verdict comes first");
    assert!(verdict.contains("Nothing is lost."), "{verdict}");
    assert!(log.lines().count() > 10, "{log}");
    for line in log.lines() {
        let time = line.trim_start().split_once(" s ").map(|(time, _)| time.parse::<f64>());
        assert!(matches!(time, Some(Ok(_))), "{line}");
    }
}

#[test]
fn invalid_query_exits_with_2_and_prints_notice() {
    for (query, notice) in [
        (
            "lease=0",
            "Invalid value for lease: 0. Expected none, or 0.5 to 48h (in seconds, or with the unit ms, s, m or h).",
        ),
        ("color=red", "Unknown key: color."),
        ("leese=4", "Unknown key: leese. Did you mean lease?"),
        ("service=consul&lease=none", "a Consul session without a TTL is not modeled"),
        ("service=redlock&storage=fencing", "service=redlock, which issues no fencing tokens."),
        ("seed=1&seed=2", "Duplicate key: seed."),
    ] {
        let output = locksim("run", &[query]);
        assert_eq!(output.status.code(), Some(2), "{query}");
        assert_eq!(text(&output.stdout), "", "{query}");
        assert!(text(&output.stderr).contains(notice), "{query}: {}", text(&output.stderr));
    }
}

#[test]
fn unknown_option_exits_with_2_and_prints_usage() {
    for arguments in [&["--nonsense"][..], &["pause=3", "--nonsense"]] {
        let output = locksim("run", arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(text(&output.stderr).contains("Usage: locksim"), "{}", text(&output.stderr));
    }
}

#[test]
fn accepts_bare_query_or_full_url() {
    for argument in ["pause=3", "?pause=3", "https://a.b/locks/?pause=3#own", "a.b/v1/?pause=3"] {
        assert_eq!(json("run", &[argument])["query"], "pause=3", "{argument}");
    }
    assert_eq!(json("run", &["https://a.b/locks/#why"])["query"], "");
}

#[test]
fn prints_svg() {
    assert!(stdout_of("run", &["--format", "svg"]).starts_with("<svg "));
}

#[test]
#[ignore = "slow: run by `cargo xtask test --only slow`"]
fn prints_png_and_animated_gif() {
    let file = |format| locksim("run", &["scenario=crash", "--format", format]).stdout;
    assert_eq!(resvg::tiny_skia::Pixmap::decode_png(&file("png")).expect("a PNG").width(), 1_680);
    let animation = file("gif");
    let frames = gif::Decoder::new(animation.as_slice()).expect("a GIF").into_iter();
    let delays: Vec<u16> = frames.map(|frame| frame.expect("a frame").delay).collect();
    assert!(delays.len() > 20 && delays.iter().sum::<u16>() > 1_000, "{delays:?}");
}

#[test]
fn exercise_opens_its_own_run_and_unknown_exercise_is_an_error() {
    assert!(stdout_of("run", &["exercise=5"]).contains("The storage checks tokens."));
    let output = locksim("run", &["exercise=99"]);
    assert!(!output.status.success());
    assert!(text(&output.stderr).contains("Invalid value for exercise: 99. Expected 1 to 13."));
}

#[test]
fn svg_contains_failure_map_on_request() {
    let has_code = |map| stdout_of("run", &[map, "--format", "svg"]).contains("lock.release()");
    assert_eq!([has_code("map=on"), has_code("map=off")], [true, false]);
}

#[test]
fn key_that_the_service_lacks_gets_a_notice() {
    let output = locksim("run", &["service=redlock", "release=naive"]);
    assert!(output.status.success());
    assert!(text(&output.stderr).starts_with("notice: release has no effect"));
    stdout_of("run", &["service=redis", "release=naive"]);
}

#[test]
fn heading_and_names_are_taken_as_typed() {
    let report = stdout_of("run", &["heading=Incident #42: R&D + 5% <b>", "names=A:billing-1"]);
    assert!(report.starts_with("Incident #42: R&D + 5% <b>\nClient A: billing-1.\n"), "{report}");
    assert!(stdout_of("run", &["heading=One+%26+two&pause=3"]).starts_with("One & two\n"));
}

#[test]
fn typed_heading_may_share_argument_with_other_settings() {
    let separate = stdout_of("run", &["heading=R&D incident #42", "service=redis"]);
    for joined in
        ["heading=R&D incident #42&service=redis", "service=redis&heading=R&D incident #42"]
    {
        assert_eq!(stdout_of("run", &[joined]), separate, "{joined}");
    }
    for settings in [
        ["heading=Lost invoice", "fencing=on"],
        ["names=A:web 1", "compare=storage:fencing"],
        ["pause=3", "heading=#42"],
    ] {
        assert_eq!(stdout_of("run", &[&settings.join("&")]), stdout_of("run", &settings));
    }
}

#[test]
fn heading_in_svg_is_no_command_for_ci_runner() {
    let svg = stdout_of("run", &["heading=::error::x ##[error]y", "--format=svg"]);
    assert!(svg.contains("&#58;:error&#58;:x ##&#91;error]y"), "{svg}");
}

#[test]
fn image_says_which_glyphs_it_lacks() {
    let notices = |name| super::locksim("run", &[name, "--format=png"]).stderr;
    assert!(super::text(&notices("names=A:锁-1")).contains("font lacks 锁,"));
    assert_eq!(notices("names=A:Zoë-فاتورة"), b"");
}
