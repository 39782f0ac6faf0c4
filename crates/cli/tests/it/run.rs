//! `locksim run`.

use super::{json, locksim, printed, text};

#[test]
fn a_run_is_printed_as_json_with_its_query_its_outcome_and_its_events() {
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

    let events = run["events"].as_array().expect("events are a list");
    let mut last = 0;
    for event in events {
        let at = event["at_us"].as_u64().expect("a whole number of microseconds");
        assert!(last <= at, "{event}");
        last = at;
        assert!(["A", "B", "etcd", "storage"].iter().any(|actor| event["actor"] == *actor));
        assert!(event["kind"].as_str().is_some_and(|kind| !kind.is_empty()), "{event}");
        assert!(event["text"].is_string() || event["text"].is_null(), "{event}");
    }
    let refusal = events.iter().find(|event| event["kind"] == "write_rejected");
    let refusal = refusal.expect("a write is refused");
    assert_eq!(
        (&refusal["actor"], &refusal["details"]["why"]["token"]["highest"]),
        (&"storage".into(), &34.into())
    );
    assert_eq!(
        refusal["text"],
        "The storage refuses A’s write: token 33 is lower than 34, which it has seen."
    );
}

#[test]
fn times_are_exact_in_json_and_rounded_to_milliseconds_in_sentences() {
    let query = "service=redis";
    let run = json("run", &[query]);
    let events = run["events"].as_array().expect("events are a list");
    assert!(events.iter().any(|event| event["at_us"].as_u64().is_some_and(|at| at % 1_000 != 0)));
    let log = locksim("run", &[query]);
    assert!(text(&log.stdout).contains(" 5.117 s  Redis"), "{}", text(&log.stdout));
}

#[test]
fn without_a_query_it_is_the_default_run() {
    let run = json("run", &[]);
    assert_eq!(run["query"], "");
    let outcome = &run["outcome"];
    assert_eq!((&outcome["stored"], &outcome["headline"]), (&"from A".into(), &"corrupted".into()));
}

#[test]
fn the_headline_is_one_word() {
    for query in ["service=redlock&scenario=clock-jump", "service=redis&scenario=clock-jump"] {
        assert_eq!(json("run", &[query])["outcome"]["headline"], "corrupted", "{query}");
    }
    assert_eq!(json("run", &["pause=4.95"])["outcome"]["headline"], "at-risk");
    assert_eq!(json("run", &["scenario=crash"])["outcome"]["headline"], "safe");
}

#[test]
fn the_log_is_printed_as_numbered_lines() {
    let output = printed("run", &["scenario=normal"]);
    let (verdict, log) = output.split_once("\n\n").expect("the verdict comes first");
    assert!(verdict.contains("Nothing is lost."), "{verdict}");
    assert!(log.lines().count() > 10, "{log}");
    for (index, line) in log.lines().enumerate() {
        let number = line.split_whitespace().next();
        assert_eq!(number, Some((index + 1).to_string().as_str()), "{line}");
    }
}

#[test]
fn a_bad_query_is_refused_with_exit_code_2_and_a_notice() {
    for (query, notice) in [
        (
            "lease=0",
            "lease=0 is not possible: it takes none, or 0.5 to 48h, in seconds or with ms, s, m or h.",
        ),
        ("colour=red", "There is no key colour."),
        ("service=redlock&storage=fencing", "service=redlock, which hands out no fencing token."),
        ("seed=1&seed=2", "seed is given more than once."),
    ] {
        let output = locksim("run", &[query]);
        assert_eq!(output.status.code(), Some(2), "{query}");
        assert_eq!(text(&output.stdout), "", "{query}");
        assert!(text(&output.stderr).contains(notice), "{query}: {}", text(&output.stderr));
    }
}

#[test]
fn an_argument_that_is_not_understood_is_refused_with_exit_code_2_and_the_usage() {
    for arguments in [&["--nonsense"][..], &["pause=3", "lease=4"]] {
        let output = locksim("run", arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(text(&output.stderr).contains("Usage: locksim"), "{}", text(&output.stderr));
    }
}

#[test]
fn a_link_is_a_query_or_a_whole_address() {
    for link in ["pause=3", "?pause=3", "https://a.b/locks/?pause=3#own", "a.b/v1/?pause=3"] {
        assert_eq!(json("run", &[link])["query"], "pause=3", "{link}");
    }
    assert_eq!(json("run", &["https://a.b/locks/#why"])["query"], "");
}

#[test]
fn a_run_is_printed_as_svg() {
    assert!(printed("run", &["--format", "svg"]).starts_with("<svg "));
}

#[test]
fn a_run_is_printed_as_png_and_its_story_as_gif() {
    let file = |format| locksim("run", &["scenario=crash", "--format", format]).stdout;
    assert_eq!(resvg::tiny_skia::Pixmap::decode_png(&file("png")).expect("a PNG").width(), 1_680);
    let story = file("gif");
    let frames = gif::Decoder::new(story.as_slice()).expect("a GIF").into_iter();
    let delays: Vec<u16> = frames.map(|frame| frame.expect("a frame").delay).collect();
    assert!(delays.len() > 20 && delays.iter().sum::<u16>() > 1_000, "{delays:?}");
}
