//! Tests of `locksim check`.

use serde_json::{Value, json};

use super::{locksim, text};

fn run_check(query: &str) -> (Option<i32>, Value) {
    let output = locksim("check", &[query, "--format", "json"]);
    (output.status.code(), serde_json::from_slice(&output.stdout).expect("stdout is JSON"))
}

#[test]
fn exit_code_reflects_verdict_and_printed_queries_can_be_run() {
    let (code, change) =
        run_check("https://example.org/check.html?library=redis-py&lease=30&work=40&protects=work");
    assert_eq!((code, &change["verdict"]), (Some(1), &json!("change")));
    assert_eq!(
        change["changes"],
        json!([{ "key": "lease", "name": "timeout", "from": "30", "to": "70" }])
    );
    assert!(change["code"].as_str().is_some_and(|it| it.contains("timeout=70")));
    let work = &change["needs"]["work"];
    assert!(
        work["now"]["met"] == false
            && work["proposed"]["met"] == true
            && work["now"]["us"].is_u64()
    );
    for query in [&change["run"], &work["proposed"]["witness"]] {
        assert_eq!(
            super::json("run", &[query.as_str().expect("a query string")])["outcome"]["headline"],
            "safe"
        );
    }
    let (code, keep) = run_check(change["proposed"].as_str().expect("a query string"));
    assert_eq!((code, &keep["verdict"], &keep["changes"]), (Some(0), &json!("keep"), &json!([])));
    let (code, conflict) = run_check("library=redisson&work=40&pause=30&wait=10");
    assert_eq!((code, &conflict["verdict"]), (Some(1), &json!("conflict")));
    assert!(["proposed", "run", "code"].iter().all(|key| conflict[key].is_null()));
}

#[test]
fn invalid_or_incomplete_query_exits_with_2_and_explains_error() {
    for (query, message) in [
        ("library=redisson", "Missing key: work."),
        ("work=1&wait=soon", "Invalid value for wait: soon. Expected 0 to 48h"),
    ] {
        let output = locksim("check", &[query]);
        assert_eq!((output.status.code(), text(&output.stdout)), (Some(2), ""));
        assert!(text(&output.stderr).contains(message), "{query}");
    }
}

#[test]
fn text_output_contains_full_report() {
    let queries = [
        "library=laravel&every=5m&work=40&protects=work",
        "library=patroni&outage=15&wait=60&protects=work",
        "library=redisson&work=40&pause=30&wait=10",
    ];
    let reports =
        queries.map(|query| format!("===== {query}\n{}", text(&locksim("check", &[query]).stdout)));
    insta::assert_snapshot!("answers", reports.join("\n"));
}
