//! Tests of `locksim check`.

use std::fs;
use std::io::Write as _;
use std::process::{Command, Stdio};

use serde_json::{Value, json};

use super::{locksim, text};

fn run_check(query: &str) -> (Option<i32>, Value) {
    let output = locksim("check", &[query, "--format", "json"]);
    (output.status.code(), serde_json::from_slice(&output.stdout).expect("stdout is JSON"))
}

#[test]
fn exit_code_reflects_errors_and_printed_queries_can_be_run() {
    let (code, change) =
        run_check("https://example.org/check.html?library=redis-py&lease=30&work=40&protects=work");
    assert_eq!(code, Some(1));
    assert_eq!(
        change["changes"],
        json!([{ "key": "lease", "name": "timeout", "from": "30", "to": "60" }])
    );
    assert!(change["code"].as_str().is_some_and(|it| it.contains("timeout=60")));
    let work = &change["requirements"]["work"];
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
    assert_eq!((code, &keep["changes"]), (Some(0), &json!([])));
    let (code, conflict) = run_check("library=redisson&work=40&pause=30&wait=10");
    assert_eq!(code, Some(1));
    assert!(["proposed", "run", "code"].iter().all(|key| conflict[key].is_null()));
}

#[test]
fn invalid_or_incomplete_query_exits_with_2_and_explains_error() {
    for (query, message) in [
        ("no-such-file.java", "cannot read no-such-file.java"),
        ("../../Cargo.toml", "no lock found"),
        ("work=45", "there is no lock to check"),
        ("service=etcd&work=1&wait=soon", "Invalid value for wait: soon. Expected 0 to 48h"),
    ] {
        let output = locksim("check", &[query]);
        assert_eq!((output.status.code(), text(&output.stdout)), (Some(2), ""));
        assert!(text(&output.stderr).contains(message), "{query}");
    }
}

#[test]
fn text_output_has_findings_fix_and_advice() {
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
    assert_eq!(output.status.code(), Some(1));
    insta::assert_snapshot!(
        "file",
        [text(&output.stdout), text(&output.stderr)].join("===== stderr\n")
    );
}

#[test]
fn json_has_one_line_per_lock_even_if_value_is_missing() {
    let output = locksim("check", &[JOBS, "work=45", "db-time=on", "--format", "json"]);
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
        [&first["settings"]["db-time"]["source"], &first["settings"]["renew"]["source"]],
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
    assert_eq!(code(&["--deny-warnings"]), Some(0), "notes do not count");
    assert_eq!(code(&["outage=6"]), Some(0));
    assert_eq!(code(&["outage=6", "--deny-warnings"]), Some(1));
    assert_eq!(code(&["outage=6", "--deny-warnings", "--allow", "low-margin"]), Some(0));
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
        (&binary, 2, "is binary"),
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

#[test]
fn inputs_that_once_misled_the_checker_get_the_right_answer() {
    let (folder, mut failures) = (tempfile::tempdir().expect("a temporary folder"), String::new());
    for case in include_str!("check_cases.txt").split("\n=== ").skip(1) {
        let (header, body) = case.split_once('\n').unwrap_or((case, ""));
        let words: Vec<&str> = header.split(' ').collect();
        let (expected, source): (Vec<&str>, Vec<&str>) = body
            .lines()
            .partition(|line| ["+++ ", "--- ", "111 "].iter().any(|start| line.starts_with(start)));
        let source = source.join("\n");
        let mut parts = source.split(">>> ");
        let own = parts.next().unwrap_or_default();
        let file = folder.path().join(if own.is_empty() { "empty" } else { words[1] });
        fs::write(&file, own).expect("the folder is writable");
        for (name, text) in parts.filter_map(|part| part.split_once('\n')) {
            let path = folder.path().join(words[1]).join(name);
            fs::create_dir_all(path.with_file_name(""))
                .and_then(|()| fs::write(path, text))
                .expect("the folder is writable");
        }
        let mut command = Command::new(env!("CARGO_BIN_EXE_locksim"));
        command
            .current_dir(&folder)
            .arg("check")
            .args(&words[1..])
            .stdin(fs::File::open(file).expect("it was written"));
        let output = command.output().expect("locksim should start");
        let printed = [text(&output.stdout), text(&output.stderr)].concat();
        let wrong: Vec<_> = expected
            .iter()
            .filter(|line| {
                !matches!(
                    (&line[..3], printed.matches(&line[4..]).count()),
                    ("---", 0) | ("111", 1) | ("+++", 1..)
                )
            })
            .collect();
        if !wrong.is_empty() || output.status.code() != words[0].parse().ok() {
            failures += &format!("=== {header}: {}, {wrong:?}\n{printed}", output.status);
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[cfg(unix)]
#[test]
fn awkward_entries_of_a_directory_do_not_hide_the_other_results() {
    use std::os::unix::fs::{DirBuilderExt as _, symlink};

    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = |name| folder.path().join(name);
    let lock = b"r.lock('a', timeout=30)";
    let files: [(_, &[u8]); 6] = [
        ("binary.js", &[0, 159, 255]),
        ("huge.js", &vec![b'x'; 2 << 20]),
        ("plain.py", b"print(1)"),
        (".gitignore", b"ignored.py"),
        ("ignored.py", lock),
        ("worker.py", lock),
    ];
    files
        .into_iter()
        .try_for_each(|(name, bytes)| fs::write(path(name), bytes))
        .expect("the folder is writable");
    symlink(&folder, path("loop")).expect("the folder is writable");
    fs::DirBuilder::new().mode(0o100).create(path("private")).expect("the folder is writable");
    let output = locksim("check", &[folder.path().to_str().expect("a UTF-8 path")]);
    fs::remove_dir(path("private")).expect("the folder is empty");
    let (printed, skipped) = (text(&output.stdout), text(&output.stderr));
    assert_eq!((output.status.code(), printed.lines().count()), (Some(0), 7), "{printed}");
    assert!(
        printed.contains("worker.py:1")
            && skipped.contains("huge.js")
            && !skipped.contains("plain.py")
    );
}

#[test]
fn redisson_leader_is_sized_with_a_timer_of_its_own() {
    let output = locksim(
        "check",
        &["library=redisson", "workload=leader", "outage=20", "outage-mode=refuse,hang", "wait=60"],
    );
    let report = String::from_utf8_lossy(&output.stdout);
    assert!(report.contains("Set lockWatchdogTimeout to 59.9 s"), "{report}");
}

#[test]
fn readme_shows_the_output_of_its_check() {
    let readme = include_str!("../../../../README.md");
    let arguments =
        readme.lines().find_map(|line| line.strip_prefix("locksim ")).expect("a command");
    let output = Command::new(env!("CARGO_BIN_EXE_locksim"))
        .current_dir("../..")
        .args(arguments.split(' '))
        .output()
        .expect("locksim should start");
    let printed = text(&output.stdout);
    assert!(readme.contains(&format!("```text\n{printed}```")), "{printed}");
    assert_eq!(output.status.code(), Some(1));
}

#[test]
fn json_has_the_status_of_the_lock_and_of_each_requirement() {
    let lock = "library=redis-py&lease=30&work=40&pause=10&wait=60&skew=1";
    let (code, report) = run_check(&format!("{lock}&allow=lease-shorter-than-work"));
    let statuses = ["work", "pause", "wait", "skew", "outage"]
        .map(|name| report["requirements"][name]["status"].clone());
    assert_eq!((code, &report["status"]), (Some(1), &json!("failed")));
    assert_eq!(json!(statuses), json!(["accepted", "missed", "met", "not-checked", null]));

    for (query, code, status, guesses) in [
        ("library=redisson&work=10m&pause=5", 0, "passed", json!([])),
        ("library=redisson&lease=assumed&work=10m&pause=5", 2, "unconfirmed", json!(["lease"])),
        ("library=redisson&lease=assumed&work=10m&pause=50", 2, "incomplete", json!(["lease"])),
        ("library=redisson&lease=unknown", 2, "not-checked", json!([])),
    ] {
        let (actual, report) = run_check(query);
        let pause = &report["requirements"]["pause"];
        assert_eq!(
            (actual, &report["status"], &pause["guesses"]),
            (Some(code), &json!(status), &guesses)
        );
    }
}
