//! End-to-end tests of the `locksim` binary.

mod check;
mod messages;
mod ordinary;
mod run;
mod scan;
mod search;
mod stored;

use std::process::{Command, Output};

use serde_json::Value;

const BINARY: &str = env!("CARGO_BIN_EXE_locksim");

fn locksim(command: &str, arguments: &[&str]) -> Output {
    let mut process = Command::new(BINARY);
    process
        .current_dir("tests/files")
        .arg(command)
        .args(arguments)
        .env("NO_COLOR", "1")
        .output()
        .expect("locksim starts")
}

fn text(bytes: &[u8]) -> &str {
    std::str::from_utf8(bytes).expect("the output is UTF-8")
}

/// Runs a command and returns its stdout. Asserts that it succeeds with an empty stderr.
fn stdout_of(command: &str, arguments: &[&str]) -> String {
    let output = locksim(command, arguments);
    assert_eq!((output.status.code(), text(&output.stderr)), (Some(0), ""));
    text(&output.stdout).into()
}

fn json(command: &str, arguments: &[&str]) -> Value {
    let stdout = stdout_of(command, &[arguments, &["--format", "json"]].concat());
    serde_json::from_str(&stdout).expect("stdout is JSON")
}

#[test]
fn help_examples_run_as_given() {
    let help = stdout_of("--help", &[]).replace('\'', "");
    let examples: Vec<&str> =
        help.lines().filter_map(|line| line.strip_prefix("  locksim ")).collect();
    assert!(examples.len() >= 4, "{help}");
    for example in examples {
        let arguments: Vec<&str> =
            example.split(' ').take_while(|argument| *argument != ">").collect();
        let output = locksim(arguments[0], &arguments[1..]);
        // In this example, the work outlasts the lease.
        let has_error = example.starts_with("check library=redisson");
        assert_eq!(output.status.code(), Some(i32::from(has_error)), "{example}");
        assert_eq!(text(&output.stderr), "", "{example}");
        assert_ne!(text(&output.stdout), "");
    }
}

#[test]
fn closed_pipe_is_not_an_error() {
    let (reader, writer) = std::io::pipe().expect("a pipe can be created");
    drop(reader);
    let output = Command::new(BINARY).arg("run").stdout(writer).output().expect("locksim starts");
    assert_eq!((output.status.code(), text(&output.stderr)), (Some(0), ""));
}

#[test]
fn each_limit_has_duration_and_example_run_or_says_why_not() {
    let limits = json("limits", &[]);
    assert!(
        limits["lease"].is_null() && limits["settings"].is_null(),
        "limits must not include advice"
    );
    for key in ["pause", "takeover"] {
        let witness = limits[key]["witness"].as_str().expect("a query string");
        assert_eq!(json("run", &[witness])["outcome"]["headline"], "safe");
    }
    assert_eq!(
        json("limits", &["service=chubby&workload=leader&lease=30&deadline=10"])["outage"]["us"],
        9_500_000
    );
    let slow = json("limits", &["service=redis&work=48h&latency=5000"]);
    for (key, reason) in [("pause", "impossible"), ("takeover", "unbounded")] {
        assert_eq!((&slow[key]["us"], &slow[key]["why"]), (&Value::Null, &reason.into()));
    }
}

#[test]
fn outage_limits_without_a_library_are_those_of_the_usual_client() {
    let outage = &json("limits", &["workload=leader&lease=60"])["outage"];
    assert_eq!((&outage["form"], &outage["us"]), (&"drop".into(), &0.into()));
    let witness = outage["forms"]["refuse"]["witness"].as_str().expect("a query string");
    assert!(witness.contains("reconnect=") || witness.contains("silence-timeout="), "{witness}");
}

#[test]
fn limits_as_json_state_their_conditions() {
    let limits = json("limits", &["service=consul&workload=leader"]);
    assert!(limits["pause"]["conditions"][0].to_string().contains("If the whole host pauses"));
    assert_eq!(limits["takeover"]["conditions"], Value::Array(Vec::new()));
}

#[test]
fn grade_prints_row_per_student_and_explains_rejections() {
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/homework.txt");
    let solved = "Ada L. https://example.org/exercises.html?exercise=1&pause=9\r\n".repeat(13);
    let others =
        b"Ada L. exercise=77 \xff\x1b\nBob\texercise=1 exercise=2&scenario=check-pause&check=on&abort=on\nexercise=1&pause=9";
    std::fs::write(file, [solved.as_bytes(), others].concat()).expect("the file is writable");
    let output = locksim("grade", &[file]);
    let lines: Vec<&str> = text(&output.stdout).lines().collect();
    let prefixes = [
        "name     score    solved  missing",
        "Ada L.   1 of 13  1       2-13",
        "Bob      1 of 13  2       1,3-13",
        "no name  0 of 13",
        "",
        "line 14 (Ada L.): Invalid value for exercise: 77.",
        "line 15 (Bob): exercise 1: Not yet.",
        "line 16 (no name): Expected the student’s name",
    ];
    assert_eq!((output.status.code(), lines.len()), (Some(1), prefixes.len()));
    assert!(
        lines.iter().zip(prefixes).all(|(line, prefix)| line.starts_with(prefix)),
        "{lines:#?}"
    );

    std::fs::write(file, solved).expect("the file is writable");
    assert!(stdout_of("grade", &[file, "--exercises", "1"]).ends_with("1 of 1  1       none\n"));
    assert!(text(&locksim("grade", &[file, "--exercises", "1,14"]).stderr).contains("1 to 13"));
    assert!(text(&locksim("grade", &["nowhere"]).stderr).contains("cannot read nowhere"));
}

#[test]
fn separate_arguments_are_equivalent_to_one_query() {
    for command in ["run", "limits", "check"] {
        let joined = locksim(command, &["service=redis&lease=60&work=4"]);
        assert!(!joined.stdout.is_empty(), "{command}");
        assert_eq!(locksim(command, &["service=redis", "lease=60", "work=4"]), joined);
        assert_eq!(
            locksim(command, &["https://a.example/?service=redis&lease=60", "work=4"]),
            joined
        );
    }
}
