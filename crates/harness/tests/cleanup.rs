//! Tests that the harness leaves no processes or files behind, no matter how it exits, and that
//! concurrent instances do not interfere with each other.

#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "only the simulator has to avoid the system clock and the network"
)]

use std::fs;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Once;
use std::thread::sleep;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;

const SHORT_RUN: &str = "library=node-redlock&tries=200&latency=5&scenario=normal";
const LONG_RUN: &str = "library=node-redlock&tries=200&latency=5&nodes=5&pause=200";

/// Returns an empty directory. The first call also builds the example client, so that no test has
/// to wait for a download.
fn scratch_dir() -> TempDir {
    static BUILD: Once = Once::new();
    let dir = TempDir::new().expect("TMPDIR should be writable");
    BUILD.call_once(|| drop(harness(&dir, SHORT_RUN).output().expect("harness should start")));
    dir
}

/// Returns a command that runs the harness with `dir` as its temporary directory. Every process
/// that the harness starts has its working directory under `dir`.
///
/// A shell makes background jobs ignore SIGINT, and their children inherit that. Resetting the
/// signal makes the harness respond to Ctrl-C as it does when started interactively.
fn harness(dir: &TempDir, query: &str) -> Command {
    let mut command = Command::new("/usr/bin/env");
    command.args(["--default-signal=INT", env!("CARGO_BIN_EXE_locksim-harness"), "replay", query]);
    command.env("TMPDIR", dir.path());
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Counts the processes whose working directory is under `dir`.
fn count_processes(dir: &Path) -> usize {
    let dir = dir.canonicalize().expect("directory should exist");
    let processes = fs::read_dir("/proc").expect("/proc should be readable").flatten();
    let dirs = processes.flat_map(|entry| fs::read_link(entry.path().join("cwd")));
    dirs.filter(|folder| folder.starts_with(&dir)).count()
}

/// Finds the harness's cleanup process (the janitor) for `dir`.
fn janitor(dir: &Path) -> Option<Pid> {
    let dir = dir.canonicalize().expect("directory should exist");
    let processes = fs::read_dir("/proc").expect("/proc should be readable").flatten();
    let number = |entry: &fs::DirEntry| entry.file_name().to_str()?.parse().ok();
    processes.filter_map(|entry| Some((number(&entry)?, entry))).find_map(|(pid, entry)| {
        let line = fs::read(entry.path().join("cmdline")).ok()?;
        let line = String::from_utf8_lossy(&line);
        let ours = line.contains("\0janitor\0") && line.contains(dir.to_str()?);
        ours.then(|| Pid::from_raw(pid)).flatten()
    })
}

/// Polls until `condition` holds, and panics after 30 s.
fn wait_until(description: &str, mut condition: impl FnMut() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < Duration::from_secs(30), "timed out waiting until {description}");
        sleep(Duration::from_millis(20));
    }
}

/// A harness process that is killed on drop, so that it does not outlive a failed test.
struct Harness(Child);

impl Drop for Harness {
    fn drop(&mut self) {
        // The process has usually exited already.
        let _ = self.0.kill();
    }
}

/// Starts a run that outlasts any test, and waits until its servers and clients are running.
fn start_long_run(dir: &TempDir) -> Harness {
    let harness = harness(dir, LONG_RUN).spawn().expect("harness should start");
    let harness = Harness(harness);
    // Five servers and two clients.
    wait_until("all processes are running", || count_processes(dir.path()) == 7);
    harness
}

fn assert_cleanup_after(signal: Signal) {
    let dir = scratch_dir();
    let mut harness = start_long_run(&dir);
    let pid = Pid::from_raw(harness.0.id() as i32).expect("PID should be positive");
    kill_process(pid, signal).expect("harness should be running");
    let mut status = None;
    wait_until("the harness exits", || {
        status = harness.0.try_wait().expect("harness status should be available");
        status.is_some()
    });
    let succeeded = status.is_some_and(|status| status.success());
    assert!(!succeeded, "an interrupted run should not report success");
    wait_until("no process is left", || count_processes(dir.path()) == 0);
    wait_until("no file is left", || {
        fs::read_dir(dir.path()).expect("directory should exist").next().is_none()
    });
}

#[test]
fn cleans_up_after_sigkill() {
    assert_cleanup_after(Signal::KILL);
}

#[test]
fn cleans_up_after_sigterm() {
    assert_cleanup_after(Signal::TERM);
}

#[test]
fn cleans_up_after_sigint() {
    assert_cleanup_after(Signal::INT);
}

#[test]
fn cleans_up_when_janitor_also_receives_sigterm() {
    let dir = scratch_dir();
    let mut harness = start_long_run(&dir);
    let janitor = janitor(dir.path()).expect("janitor should exist");
    kill_process(janitor, Signal::TERM).expect("janitor should be running");
    harness.0.kill().expect("harness should be running");
    harness.0.wait().expect("harness should exit");
    wait_until("no process is left", || count_processes(dir.path()) == 0);
    wait_until("no file is left", || {
        fs::read_dir(dir.path()).expect("directory should exist").next().is_none()
    });
}

#[test]
fn concurrent_runs_do_not_interfere() {
    let dirs = [(); 2].map(|()| scratch_dir());
    let run = |dir| harness(dir, SHORT_RUN).spawn();
    let runs: Vec<Child> =
        dirs.iter().map(run).collect::<Result<_, _>>().expect("harness should start");
    for run in runs {
        let output = run.wait_with_output().expect("harness should exit");
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(
            output.status.success() && text.contains("The run agrees with the model."),
            "{output:?}"
        );
    }
    for dir in &dirs {
        assert_eq!(count_processes(dir.path()), 0, "no process should be left");
        let left = fs::read_dir(dir.path()).expect("directory should exist").count();
        assert_eq!(left, 0, "no file should be left");
    }
}

#[test]
fn missing_server_error_includes_install_command() {
    let dir = scratch_dir();
    let mut harness = harness(&dir, SHORT_RUN);
    let output = harness.env("PATH", dir.path()).output().expect("harness should start");
    let text = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success(), "run should fail without a server");
    for part in ["redis-server", "apt-get install"] {
        assert!(text.contains(part), "{part} is missing from: {text}");
    }
}

#[test]
fn unsupported_query_error_names_offending_value() {
    let dir = scratch_dir();
    for (query, part) in [("service=chubby", "chubby"), ("lease=never", "never")] {
        let output = harness(&dir, query).output().expect("harness should start");
        let text = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && text.contains(part), "{query}: {text}");
    }
}
