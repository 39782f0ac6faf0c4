//! Tests of `locksim check`.

use std::io::Write as _;
use std::process::{Command, Stdio};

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
        json!([{ "key": "lease", "name": "timeout", "from": "30", "to": "60" }])
    );
    assert!(change["code"].as_str().is_some_and(|it| it.contains("timeout=60")));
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
        ("library=redsync", "Missing key: work."),
        ("no-such-file.java", "cannot read no-such-file.java"),
        ("../../Cargo.toml", "no lock found in ../../Cargo.toml"),
        ("work=45", "there is no lock to check"),
        ("service=etcd&work=1&wait=soon", "Invalid value for wait: soon. Expected 0 to 48h"),
    ] {
        let output = locksim("check", &[query]);
        assert_eq!((output.status.code(), text(&output.stdout)), (Some(2), ""));
        assert!(text(&output.stderr).contains(message), "{query}");
    }
}

#[test]
fn text_output_contains_full_report() {
    let queries = [
        "library=laravel&every=5m&work=40&wait=10m&skew=5",
        "library=patroni&outage=15&wait=60&protects=work",
        "library=redisson&work=40&pause=30&wait=10",
    ];
    let reports =
        queries.map(|query| format!("===== {query}\n{}", text(&locksim("check", &[query]).stdout)));
    insta::assert_snapshot!("answers", reports.join("\n"));
}

/// A file with two locks, the second of which takes its lease from elsewhere.
const JOBS: &str = "Jobs.java";

#[test]
fn findings_in_file_are_printed_with_source_line_and_edit() {
    let output = locksim("check", &[JOBS, "work=45s"]);
    assert_eq!(output.status.code(), Some(2));
    insta::assert_snapshot!(
        "file",
        [text(&output.stdout), text(&output.stderr)].join("===== stderr\n")
    );
}

#[test]
fn json_has_one_line_per_lock_even_if_value_is_missing() {
    let output = locksim("check", &[JOBS, "work=45", "hold=20", "--format", "json"]);
    let locks: Vec<Value> = text(&output.stdout)
        .lines()
        .map(|it| serde_json::from_str(it).expect("a JSON line"))
        .collect();
    let [first, second] = &locks[..] else { panic!("expected two locks: {locks:?}") };
    assert_eq!((&first["library"], &second["missing"]), (&json!("shedlock"), &json!(["lease"])));
    assert_eq!(
        first["settings"]["lease"],
        json!({ "name": "lockAtMostFor", "value": "30", "source": "read", "line": 3 })
    );
    assert_eq!(
        second["settings"]["lease"],
        json!({ "name": "lockAtMostFor", "value": null, "source": "unknown", "line": null })
    );
    assert_eq!(
        [&first["settings"]["hold"]["source"], &first["settings"]["renew"]["source"]],
        ["stated", "default"]
    );
    let finding = &first["findings"][0];
    assert_eq!([&finding["id"], &finding["severity"]], ["lease-shorter-than-work", "error"]);
    let run = super::json("run", &[finding["witness"].as_str().expect("a query string")]);
    assert_ne!(run["outcome"]["headline"], "safe");
}

#[test]
fn warnings_fail_only_if_denied_and_not_allowed() {
    let code = |options: &[&str]| {
        locksim("check", &[&["library=patroni"], options].concat()).status.code()
    };
    assert_eq!(code(&[]), Some(0));
    assert_eq!(code(&["--deny-warnings"]), Some(1));
    assert_eq!(code(&["--deny-warnings", "--allow", "hung-holder"]), Some(1));
    assert_eq!(
        code(&["--deny-warnings", "--allow", "hung-holder", "--allow", "orphaned-child-process"]),
        Some(0)
    );
    assert_eq!(code(&["--allow", "everything"]), Some(2));
}

#[test]
#[cfg(target_os = "linux")]
fn unwritable_output_exits_with_2_rather_than_claiming_a_finding() {
    let full = std::fs::File::create("/dev/full").expect("/dev/full should be writable");
    let mut command = Command::new(env!("CARGO_BIN_EXE_locksim"));
    command.args(["check", "library=patroni"]).stdout(full);
    let output = command.output().expect("locksim should start");
    assert_eq!(output.status.code(), Some(2));
    assert_ne!(text(&output.stderr), "");
}

#[test]
fn stdin_may_be_text_binary_or_too_long() {
    let binary: Vec<u8> = (0..=255).cycle().take(1 << 20).collect();
    let cases: [(&[u8], _, _); 4] = [
        (b"\xff\x1b ttl: 30\nloop_wait: 10", 0, ""),
        (b"sqs.receive(VisibilityTimeout=30)", 2, "We do not model SQS"),
        (&binary, 2, "no lock found in <stdin>"),
        (&[b' '; (1 << 20) + 1], 2, "longer than 1 MB"),
    ];
    for (input, code, message) in cases {
        let mut command = Command::new(env!("CARGO_BIN_EXE_locksim"));
        command
            .args(["check", "-"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        let mut child = command.spawn().expect("locksim should start");
        child
            .stdin
            .take()
            .expect("stdin is piped")
            .write_all(input)
            .expect("locksim should read its input");
        let output = child.wait_with_output().expect("locksim should exit");
        assert_eq!(output.status.code(), Some(code), "{}", text(&output.stderr));
        assert!(
            text(&output.stderr).contains(message) && !output.stdout.contains(&0x1b),
            "{message}"
        );
    }
}
