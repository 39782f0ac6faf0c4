//! Tests of `locksim search`.

use locksim_model::Outcome;
use locksim_params::Query;
use serde_json::Value;

use super::{json, locksim, stdout_of, text};

#[test]
fn counterexample_query_reproduces_violation() {
    let result = json("search", &["service=etcd"]);
    let counterexample =
        result["counterexample"].as_str().expect("the search finds a counterexample");
    let (query, notices) = Query::parse(counterexample);
    assert_eq!(notices, [], "{counterexample}");
    assert_eq!(query.print(), counterexample);
    assert!(Outcome::of(query.params.resolve().setup()).lost_updates > 0, "{counterexample}");
    assert!(result["runs"].as_u64() > Some(100), "{result}");
    assert!(result["states"].as_u64() > Some(100), "{result}");
    assert!(result["seconds"].as_f64() > Some(0.0), "{result}");
    let bounds = result["bounds"].as_str().expect("bounds is a string");
    assert!(bounds.contains("one fault"), "{bounds}");
}

#[test]
fn safe_setup_has_no_counterexample() {
    let result =
        json("search", &["service=etcd&storage=fencing", "--faults", "1", "--bad", "overwritten"]);
    assert_eq!(result["counterexample"], Value::Null);
    assert_eq!(
        (&result["query"], &result["bad"]),
        (&"storage=fencing".into(), &"overwritten".into())
    );
}

#[test]
fn options_select_property_and_faults() {
    let result =
        json("search", &["--kinds", "delay", "--bad", "late", "--faults", "2", "service=redis"]);
    let counterexample =
        result["counterexample"].as_str().expect("the search finds a counterexample");
    assert!(counterexample.contains("faults=delay:"), "{counterexample}");
    let none = json("search", &["--kinds", "none"]);
    assert_eq!((&none["runs"], &none["counterexample"]), (&1.into(), &Value::Null));
    let none = json("search", &["--faults", "0"]);
    assert_eq!((&none["runs"], &none["counterexample"]), (&1.into(), &Value::Null));
}

#[test]
fn invalid_argument_exits_with_2_and_is_named_in_error() {
    for (arguments, message) in [
        (
            &["lease=0"][..],
            "Invalid value for lease: 0. Expected none, or 0.5 to 48h (in seconds, or with the unit ms, s, m or h).",
        ),
        (
            &["--bad", "worse"],
            "'worse' for '--bad <BAD>'\n  [possible values: lost-update, overwritten",
        ),
        (&["--faults", "9"], "<FAULTS>': Invalid number of faults: 9. Expected 0 to 4."),
        (&["--kinds", "pause,rain"], "<KINDS>': Unknown fault kind: rain. Expected any of pause,"),
        (&["--kinds"], "a value is required for '--kinds"),
        (&["--kinds", ""], "<KINDS>': Missing fault kind. Expected any of pause,"),
        (&["--quick"], "unexpected argument '--quick'"),
        (&["lease=4", "color=red"], "Unknown key: color."),
    ] {
        let output = locksim("search", arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert_eq!(text(&output.stdout), "", "{arguments:?}");
        let stderr = text(&output.stderr);
        assert!(stderr.contains(message), "{arguments:?}: {stderr}");
    }
}

#[test]
fn text_output_ends_with_command_to_reproduce_counterexample() {
    let result = json("search", &[]);
    let counterexample =
        result["counterexample"].as_str().expect("the search finds a counterexample");
    assert!(stdout_of("search", &[]).ends_with(&format!("locksim run '{counterexample}'\n")));
}

#[test]
fn counterexample_is_explained() {
    let output = stdout_of("search", &["storage=fencing", "--faults", "2"]);
    assert!(
        output.contains("write is lost. [failure]")
            && output.contains("Storage has not seen 34 yet"),
        "{output}"
    );
}
