//! End-to-end tests of the `locksim` binary.

mod check;
mod files;
mod grade;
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

#[test]
fn removed_spellings_are_rejected() {
    let keys = "again=on dbtime=on down=hang job=checks lockdelay=9 mark=on maxsession=9 obey=on \
                unlucky=on veil=on freeze=9 guards=work embed=on";
    for pair in keys.split(' ') {
        for command in ["run", "check"] {
            let output = locksim(command, &["service=etcd", pair]);
            assert_eq!(output.status.code(), Some(2), "{command} {pair}");
            assert!(text(&output.stderr).contains("Unknown key"), "{command} {pair}");
        }
    }
    for (query, message) in [
        ("scenario=custom&faults=cut:A-service:2:7", "Invalid entry 1"),
        ("scenario=custom&faults=cu:A-service:2:7", "Invalid entry 1"),
        ("library=redsync&tries=endless", "Invalid value for tries"),
        ("ask=map", "Invalid value for ask"),
        ("ask=lease", "Invalid value for ask"),
    ] {
        let output = locksim("run", &[query]);
        assert_eq!(output.status.code(), Some(2), "{query}");
        assert!(text(&output.stderr).contains(message), "{query}");
    }
    assert!(text(&locksim("search", &["--kinds=cut"]).stderr).contains("Unknown fault kind"));
}

#[test]
fn seventeenth_fault_is_refused_with_the_limit() {
    let faults = format!("faults={}", vec!["crash:A:1"; 17].join(","));
    let output = locksim("run", &["scenario=custom", &faults]);
    assert_eq!(text(&output.stderr), "error: A run can have at most 16 faults.\n");
}

/// Asserts that a terminal or a CI runner would only display what a command has printed.
fn assert_inert(output: &Output) {
    let printed = [text(&output.stdout), text(&output.stderr)].concat();
    let has_command = printed.lines().any(|line| line.trim_start().starts_with("::"));
    assert!(!has_command && !printed.contains("##[") && !printed.contains("##vso["), "{printed}");
    assert!(!printed.contains(['\r', '\u{1b}', '\u{202e}']), "{printed}");
}

#[test]
fn arguments_stay_inert_in_messages() {
    for attack in ["\n::error::x", "\r::error::x", "##[error]x", "##vso[a]", "\u{1b}[2J\u{202e}"] {
        let value = format!("lease={attack}x");
        let key = format!("a{attack}=1");
        for (command, arguments) in [
            ("run", ["", &value]),
            ("run", ["", &key]),
            ("limits", ["", &value]),
            ("search", ["--bad", attack]),
            ("check", ["service=etcd", &value]),
            ("check", ["--", attack]),
            ("grade", ["--", attack]),
        ] {
            let output = locksim(command, &arguments);
            assert!(!output.status.success() && !output.stderr.is_empty(), "{arguments:?}");
            assert_inert(&output);
        }
    }
    assert_inert(&locksim("run", &["lease=%0A::error::x"]));
}
