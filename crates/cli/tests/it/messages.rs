//! Tests of `locksim check -` on log lines.

use std::io::Write as _;
use std::process::{Command, Output, Stdio};

use crate::{BINARY, text};

fn check_stdin(line: &str) -> Output {
    let mut process = Command::new(BINARY)
        .args(["check", "-", "--format", "json"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("locksim starts");
    let stdin = process.stdin.as_mut().expect("stdin is a pipe");
    stdin.write_all(line.as_bytes()).expect("locksim reads its input");
    process.wait_with_output().expect("locksim ends")
}

#[test]
fn log_line_gives_its_library_and_symptom_or_no_lock() {
    let rows = include_str!("../../../../tests/log-lines.txt").lines();
    for (expected, line) in rows.filter_map(|row| row.split_once(" | ")) {
        let output = check_stdin(line);
        let printed = [text(&output.stdout), text(&output.stderr)].concat();
        let phrases = match expected.split_once(' ') {
            Some((library, symptom)) => {
                vec![format!("library={library}"), format!("symptom={symptom}")]
            }
            None => vec!["no lock found".into()],
        };
        assert!(phrases.iter().all(|phrase| printed.contains(phrase)), "{line}: {printed}");
    }
}
