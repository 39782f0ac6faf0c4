//! Progress output for long-running steps.

use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use xshell::Cmd;

/// Runs one step of a task, printing its name before it starts and its duration when it finishes.
pub fn step<T>(name: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    println!("==> {name}");
    let start = Instant::now();
    let result = work().with_context(|| format!("{name} failed"))?;
    println!("    {name}: {}", format_duration(start.elapsed()));
    Ok(result)
}

/// Runs a test command, passes its output on, and returns how many tests it reports as passed.
pub fn run_tests(command: Cmd<'_>) -> Result<usize> {
    let name = command.to_string();
    eprintln!("$ {name}");
    let mut child = Command::from(command)
        .stdout(Stdio::piped())
        .spawn()
        .with_context(|| format!("cannot start `{name}`"))?;
    let mut passed = 0;
    for line in BufReader::new(child.stdout.take().context("no output")?).split(b'\n') {
        let line = String::from_utf8_lossy(&line?).into_owned();
        println!("{line}");
        passed += passed_tests(&line).unwrap_or_default();
    }
    let status = child.wait()?;
    ensure!(status.success(), "`{name}` ended with {status}");
    Ok(passed)
}

/// Reads the total from the summary line of Cargo, Node.js or `tests/browser/totals.ts`.
fn passed_tests(line: &str) -> Option<usize> {
    match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["test", "result:", _, count, "passed;", ..]
        | ["ℹ", "pass", count]
        | [count, "passed,", _, "failed"] => count.parse().ok(),
        _ => None,
    }
}

/// Formats a duration in tenths of a second if it is under a minute, and otherwise in minutes and
/// seconds.
pub fn format_duration(duration: Duration) -> String {
    match duration.as_secs() {
        0..60 => format!("{:.1} s", duration.as_secs_f64()),
        seconds => format!("{} min {} s", seconds / 60, seconds % 60),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_each_runner_once() {
        let lines = [
            "test result: ok. 7 passed; 0 failed",
            "ℹ pass 30",
            "  9 passed (3s)",
            "9 passed, 0 failed",
        ];
        assert_eq!(lines.map(passed_tests), [Some(7), Some(30), None, Some(9)]);
    }

    #[test]
    fn formats_short_duration_in_tenths_of_seconds() {
        assert_eq!(format_duration(Duration::from_millis(1_240)), "1.2 s");
    }

    #[test]
    fn formats_long_duration_in_minutes() {
        assert_eq!(format_duration(Duration::from_secs(245)), "4 min 5 s");
    }
}
