//! Tests of `locksim`, from the outside.

mod check;
mod run;
mod search;

use std::process::{Command, Output};

use serde_json::Value;

const PROGRAM: &str = env!("CARGO_BIN_EXE_locksim");

fn locksim(command: &str, arguments: &[&str]) -> Output {
    let mut program = Command::new(PROGRAM);
    program.arg(command).args(arguments).env("NO_COLOR", "1").output().expect("the program runs")
}

fn text(bytes: &[u8]) -> &str {
    std::str::from_utf8(bytes).expect("the program prints text")
}

/// What a command prints that succeeds without a complaint.
fn printed(command: &str, arguments: &[&str]) -> String {
    let output = locksim(command, arguments);
    assert_eq!((output.status.code(), text(&output.stderr)), (Some(0), ""));
    text(&output.stdout).into()
}

fn json(command: &str, arguments: &[&str]) -> Value {
    let printed = printed(command, &[arguments, &["--format", "json"]].concat());
    serde_json::from_str(&printed).expect("the program prints JSON")
}

#[test]
fn every_example_in_the_help_works() {
    let help = printed("--help", &[]).replace('\'', "");
    let examples: Vec<&str> =
        help.lines().filter_map(|line| line.strip_prefix("  locksim ")).collect();
    assert!(examples.len() >= 4, "{help}");
    for example in examples {
        let words: Vec<&str> = example.split(' ').take_while(|word| *word != ">").collect();
        assert_ne!(printed(words[0], &words[1..]), "");
    }
}

#[test]
fn a_closed_pipe_is_no_error() {
    let (reader, writer) = std::io::pipe().expect("there is a pipe");
    drop(reader);
    let output = Command::new(PROGRAM).arg("run").stdout(writer).output().expect("it runs");
    assert_eq!((output.status.code(), text(&output.stderr)), (Some(0), ""));
}

#[test]
fn each_limit_has_a_witness_and_a_number_or_a_reason() {
    let usual = json("limits", &[]);
    assert!(usual["lease"].is_null() && usual["settings"].is_null(), "it gives no advice");
    for key in ["pause", "takeover"] {
        let witness = usual[key]["witness"].as_str().expect("a link");
        assert_eq!(json("run", &[witness])["outcome"]["headline"], "safe");
    }
    assert_eq!(
        json("limits", &["workload=leader&lease=30&deadline=10"])["outage"]["us"],
        9_500_000
    );
    let slow = json("limits", &["service=redis&work=48h&latency=5000"]);
    for (key, why) in [("pause", "impossible"), ("takeover", "unbounded")] {
        assert_eq!((&slow[key]["us"], &slow[key]["why"]), (&Value::Null, &why.into()));
    }
}

#[test]
fn grading_gives_each_name_a_row_and_says_why_a_link_does_not_count() {
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/homework.txt");
    let solved = "Ada L. https://example.org/exercises.html?exercise=1&pause=9\r\n".repeat(13);
    let others =
        b"exercise=77 \xff\x1b\nBob\texercise=1 exercise=2&scenario=check-pause&check=on&abort=on\n";
    std::fs::write(file, [solved.as_bytes(), others].concat()).expect("it can be written");
    let output = locksim("grade", &[file]);
    let lines: Vec<&str> = text(&output.stdout).lines().collect();
    let starts = [
        "name    score    solved  missing",
        "Ada L.  1 of 13  1       2-13",
        "Bob     1 of 13  2       1,3-13",
        "",
        "line 14 (Ada L.): exercise=77 is not possible",
        "line 15 (Bob): exercise 1: Not yet.",
    ];
    assert_eq!((output.status.code(), lines.len()), (Some(1), starts.len()));
    assert!(lines.iter().zip(starts).all(|(line, start)| line.starts_with(start)), "{lines:#?}");

    std::fs::write(file, solved).expect("it can be written");
    assert!(printed("grade", &[file, "--exercises", "1"]).ends_with("1 of 1  1       none\n"));
    assert!(text(&locksim("grade", &[file, "--exercises", "1,14"]).stderr).contains("1 to 13"));
    assert!(text(&locksim("grade", &["nowhere"]).stderr).contains("cannot read nowhere"));
}

#[test]
fn separate_arguments_mean_the_same_as_one_query() {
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
