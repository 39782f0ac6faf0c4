//! `locksim search`.

use locksim_model::Outcome;
use locksim_params::Query;
use serde_json::Value;

use super::{json, locksim, printed, text};

#[test]
fn a_run_that_goes_wrong_is_printed_as_a_query_which_shows_it() {
    let found = json("search", &["service=etcd"]);
    let link = found["counterexample"].as_str().expect("there is such a run");
    let (query, notices) = Query::parse(link);
    assert_eq!(notices, [], "{link}");
    assert_eq!(query.print(), link);
    assert!(Outcome::of(*query.params.resolve().setup()).lost_updates > 0, "{link}");
    assert!(found["runs"].as_u64() > Some(100), "{found}");
    assert!(found["states"].as_u64() > Some(100), "{found}");
    assert!(found["seconds"].as_f64() > Some(0.0), "{found}");
    let bounds = found["bounds"].as_str().expect("the bounds are told");
    assert!(bounds.contains("one fault"), "{bounds}");
}

#[test]
fn where_nothing_goes_wrong_there_is_no_counterexample() {
    let found =
        json("search", &["service=etcd&storage=fencing", "--faults", "1", "--bad", "overwritten"]);
    assert_eq!(found["counterexample"], Value::Null);
    assert_eq!(
        (&found["query"], &found["bad"]),
        (&"storage=fencing".into(), &"overwritten".into())
    );
}

#[test]
fn the_harm_to_look_for_and_the_faults_to_try_can_be_chosen() {
    let found =
        json("search", &["--kinds", "delay", "--bad", "late", "--faults", "2", "service=redis"]);
    let link = found["counterexample"].as_str().expect("there is such a run");
    assert!(link.contains("faults=delay:"), "{link}");
    let none = json("search", &["--kinds", "none"]);
    assert_eq!((&none["runs"], &none["counterexample"]), (&1.into(), &Value::Null));
    let none = json("search", &["--faults", "0"]);
    assert_eq!((&none["runs"], &none["counterexample"]), (&1.into(), &Value::Null));
}

#[test]
fn a_bad_argument_is_refused_with_exit_code_2_and_named() {
    for (arguments, named) in [
        (
            &["lease=0"][..],
            "lease=0 is not possible: it takes none, or 0.5 to 48h, in seconds or with ms, s, m or h.",
        ),
        (
            &["--bad", "worse"],
            "'worse' for '--bad <BAD>'\n  [possible values: lost-update, overwritten",
        ),
        (
            &["--faults", "9"],
            "<FAULTS>': 9 is not possible: it takes a number of faults from 0 to 4",
        ),
        (&["--kinds", "pause,rain"], "<KINDS>': rain is no kind of fault: it takes some of pause,"),
        (&["--kinds"], "a value is required for '--kinds"),
        (&["--kinds", ""], "<KINDS>': needs a value: it takes some of pause,"),
        (&["--quick"], "unexpected argument '--quick'"),
        (&["lease=4", "pause=3"], "unexpected argument 'pause=3'"),
    ] {
        let output = locksim("search", arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert_eq!(text(&output.stdout), "", "{arguments:?}");
        let said = text(&output.stderr);
        assert!(said.contains(named), "{arguments:?}: {said}");
    }
}

#[test]
fn the_text_ends_with_the_command_that_shows_the_run() {
    let found = json("search", &[]);
    let link = found["counterexample"].as_str().expect("there is such a run");
    assert!(printed("search", &[]).ends_with(&format!("locksim run '{link}'\n")));
}
