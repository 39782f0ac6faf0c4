//! Starts and controls an example client, including its child processes. `crates/harness/README.md`
//! describes how the harness communicates with the client.

use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use locksim_conformance::clients::{Case, SpecialCondition};
use locksim_conformance::history::Action;
use locksim_conformance::trigger::Breakpoint;
use locksim_model::ClientId;
use locksim_model::event::Period;
use locksim_model::protocol::Protocol;
use locksim_params::library::LibraryId;
use locksim_params::{ConnectionParams, Params, Resolved};
use rustix::io::Errno;
use rustix::process::{
    Pid, Signal, WaitId, WaitIdOptions, getpgid, kill_process, kill_process_group, waitid,
};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout};
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::backend::Backend;
use crate::build::Build;
use crate::proxy::Proxy;
use crate::recorder::Recorder;
use crate::sandbox::{Sandbox, processes_in};
use crate::servers::STARTUP_TIMEOUT;
use crate::time::to_std;

/// A running example client. Dropping this value kills all of its processes.
pub struct ExampleProcess {
    child: Child,
    group: Pid,
    folder: PathBuf,
    /// A channel that tells the client to request the lock for a job period. Messages are
    /// ignored while the client is still handling an earlier request.
    pub acquire_trigger: UnboundedSender<Period>,
    /// The names of the breakpoints that the client has reached.
    breakpoints: watch::Receiver<Vec<String>>,
    /// The client's proxy to each server.
    pub proxies: Vec<Proxy>,
    /// The server and client library versions, as reported by the client.
    pub versions: String,
}

impl ExampleProcess {
    /// Starts a client, and waits until it is ready to request the lock.
    pub async fn start(
        sandbox: &Sandbox,
        case: &Case,
        build: &Build,
        backend: &Backend,
        client: ClientId,
        lock: &str,
        recorder: Recorder,
    ) -> Result<ExampleProcess> {
        let resolved = case.resolved();
        let folder = sandbox.create_dir("client")?;
        let mut proxies = Vec::new();
        for server in backend.addresses().repeat(addresses_per_server(resolved.params())) {
            proxies.push(
                Proxy::open(sandbox.allocate_address(), server, to_std(resolved.setup().latency))
                    .await?,
            );
        }

        let mut child = build
            .command(sandbox, &folder, resolved.params().library().is_some())?
            .envs(environment(case, client, backend, &proxies))
            .env("LOCK_NAME", lock)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(folder.join("log"))?)
            .process_group(0)
            .spawn()
            .context("failed to start the example client")?;
        let group = child.id().and_then(|id| Pid::from_raw(id as i32));
        let pipes = child.stdin.take().zip(child.stdout.take());
        let (group, (input, output)) = group.zip(pipes).context("the client exited immediately")?;

        let mut lines = BufReader::new(output).lines();
        let first = timeout(STARTUP_TIMEOUT, lines.next_line()).await.unwrap_or(Ok(None))?;
        let (acquire_trigger, triggers) = mpsc::unbounded_channel();
        let (reached, breakpoints) = watch::channel(Vec::new());
        let mut process = ExampleProcess {
            breakpoints,
            child,
            group,
            folder,
            acquire_trigger,
            proxies,
            versions: String::new(),
        };
        process.versions = (first.as_deref().and_then(|line| line.strip_prefix("ready ")))
            .with_context(|| {
                format!("client {client} did not become ready: {}", process.last_line())
            })?
            .into();

        let on_not_acquired = NotAcquiredPolicy::of(&resolved, case.condition);
        tokio::spawn(
            ClientDriver {
                client,
                input,
                lines,
                triggers,
                on_not_acquired,
                recorder,
                reached,
                has_storage: case.has_storage,
            }
            .run(),
        );
        Ok(process)
    }

    /// Sends a signal to all of the client's processes, to simulate a fault of its entire host.
    pub fn signal(&self, signal: Signal) -> Result<()> {
        let result = kill_process_group(self.group, signal);
        // The PostgreSQL server that Patroni starts is not in the process group, so signal it
        // separately. Send SIGQUIT instead of SIGKILL: PostgreSQL still exits immediately, but does
        // not leak shared memory.
        let signal = if signal == Signal::KILL { Signal::QUIT } else { signal };
        for process in processes_in(&self.folder) {
            if getpgid(Some(process)).is_ok_and(|group| group != self.group) {
                // The process may have exited in the meantime.
                let _ = kill_process(process, signal);
            }
        }
        // Another fault may have ended the process. `ensure_not_failed` detects other reasons.
        result.or_else(|error| if error == Errno::SRCH { Ok(()) } else { Err(error.into()) })
    }

    /// Waits until every thread has stopped after SIGSTOP, or the process has exited. The kernel
    /// delivers the signal to one thread, and the others keep running until that one is scheduled.
    pub async fn wait_until_stopped(&self) {
        let options = WaitIdOptions::STOPPED
            | WaitIdOptions::EXITED
            | WaitIdOptions::NOHANG
            | WaitIdOptions::NOWAIT;
        while let Ok(None) = waitid(WaitId::Pid(self.group), options) {
            sleep(Duration::from_millis(1)).await;
        }
    }

    /// Returns the ID of the client's main process.
    pub fn pid(&self) -> Pid {
        self.group
    }

    /// Creates or removes one of the files through which the harness controls the simulated work.
    pub fn set_control_file(&self, name: &str, exists: bool) -> Result<()> {
        let path = self.folder.join(name);
        if exists {
            File::create(path)?;
        } else if path.exists() {
            fs::remove_file(path)?;
        }
        Ok(())
    }

    /// Waits until the client is blocked at a breakpoint. Never returns if it exits first.
    pub async fn wait_for(&self, point: Breakpoint) {
        let mut breakpoints = self.breakpoints.clone();
        let is_reached = |reached: &Vec<String>| reached.iter().any(|name| name == point.name());
        if breakpoints.wait_for(is_reached).await.is_err() {
            std::future::pending().await
        }
    }

    /// Sends a signal only to the process that holds the lock.
    pub fn signal_holder(&self, signal: Signal) -> Result<()> {
        let holder = fs::read_to_string(self.folder.join("holder.pid")).ok();
        let holder = holder.and_then(|text| Pid::from_raw(text.trim().parse().ok()?));
        Ok(kill_process(holder.unwrap_or(self.group), signal)?)
    }

    /// Fails if the client exited abnormally, which could otherwise be mistaken for waiting for the
    /// lock. Set `was_killed` if an injected fault killed the client, to allow termination by a
    /// signal.
    pub fn ensure_not_failed(&mut self, was_killed: bool) -> Result<()> {
        // A JVM reports SIGTERM as a shell does.
        let is_signaled = |status: ExitStatus| matches!(status.code(), None | Some(143));
        let is_expected =
            |status: ExitStatus| status.success() || was_killed && is_signaled(status);
        ensure!(
            self.child.try_wait()?.is_none_or(is_expected),
            "a client failed: {}",
            self.last_line()
        );
        Ok(())
    }

    /// Returns everything that the client has written to stderr.
    pub fn output(&self) -> String {
        String::from_utf8_lossy(&fs::read(self.folder.join("log")).unwrap_or_default()).into()
    }

    fn last_line(&self) -> String {
        self.output().trim().lines().last().unwrap_or_default().into()
    }
}

impl Drop for ExampleProcess {
    fn drop(&mut self) {
        // The client may have exited already.
        let _ = self.signal(Signal::KILL);
    }
}

fn environment(
    case: &Case,
    client: ClientId,
    backend: &Backend,
    proxies: &[Proxy],
) -> Vec<(&'static str, String)> {
    let resolved = case.resolved();
    let seconds = |duration: locksim_model::Duration| to_std(duration).as_secs_f64().to_string();
    let list =
        |all: Vec<SocketAddr>| all.iter().map(ToString::to_string).collect::<Vec<_>>().join(",");
    let servers = list(proxies.iter().map(Proxy::address).collect());
    let condition = case
        .condition
        .and_then(|condition| Some(serde_json::to_value(condition).ok()?.as_str()?.into()));
    let replica = if case.condition.is_some() { backend.replica() } else { None };

    let all = [
        ("LOCK_VARIANT", case.variant.clone()),
        ("LOCK_CLIENT", Some(client.to_string())),
        ("LOCK_SERVERS", Some(servers)),
        ("LOCK_WORK", Some(seconds(resolved.setup().max_work_duration()))),
        ("LOCK_IS_LEADER", Some(resolved.setup().workload.kind().is_leader().to_string())),
        ("LOCK_REPLICA", replica.map(|(address, _)| address.to_string())),
        // The example clients for real libraries do not use the remaining variables.
        ("LOCK_DIRECT", Some(list(backend.addresses()))),
        ("LOCK_CONDITION", condition),
        ("LOCK_QUERY", Some(case.query.clone())),
    ];
    all.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

/// Returns under how many addresses a client knows each server. Patroni tries each member of etcd once,
/// so one server stands in for as many members as it has attempts.
fn addresses_per_server(params: &Params) -> usize {
    match (params.library, params.effective_connection().request_retries) {
        (Some(LibraryId::Patroni), Some(retries))
            if retries != ConnectionParams::UNLIMITED_RETRIES =>
        {
            retries as usize + 1
        }
        _ => 1,
    }
}

/// What the harness does when a client's call to its library returns without acquiring the lock.
#[derive(Clone, Copy)]
enum NotAcquiredPolicy {
    Report(Action),
    /// Calls the library again. This is for libraries that normally wait forever, but return an
    /// error during an outage.
    Retry,
}

impl NotAcquiredPolicy {
    fn of(resolved: &Resolved, condition: Option<SpecialCondition>) -> NotAcquiredPolicy {
        if resolved.setup().workload.kind().is_scheduled() {
            NotAcquiredPolicy::Report(Action::Skips)
        } else if resolved.setup().profile().has_bounded_wait()
            || condition == Some(SpecialCondition::HangingReplica)
        {
            NotAcquiredPolicy::Report(Action::GivesUp)
        } else if resolved.setup().workload.kind().is_leader()
            || matches!(resolved.setup().profile().protocol, Protocol::Keys(_))
        {
            NotAcquiredPolicy::Retry
        } else {
            NotAcquiredPolicy::Report(Action::Fails)
        }
    }
}

/// Tells an example client when to request the lock, and forwards the actions that it reports.
struct ClientDriver {
    client: ClientId,
    input: ChildStdin,
    lines: Lines<BufReader<ChildStdout>>,
    triggers: UnboundedReceiver<Period>,
    on_not_acquired: NotAcquiredPolicy,
    recorder: Recorder,
    reached: watch::Sender<Vec<String>>,
    has_storage: bool,
}

impl ClientDriver {
    /// Runs until the client exits or the run ends.
    async fn run(mut self) {
        let mut is_busy = false;
        let mut has_acquired = false;
        loop {
            let line = tokio::select! {
                line = self.lines.next_line() => line,
                Some(period) = self.triggers.recv() => {
                    if !std::mem::replace(&mut is_busy, true) {
                        self.call_library(period).await;
                    }
                    continue;
                }
            };
            let Ok(Some(line)) = line else { break };
            if line == "reaches hang" {
                self.recorder.record(self.client, Action::Hangs);
            } else if let Some(point) = line.strip_prefix("reaches ") {
                self.reached.send_modify(|all| all.push(point.into()));
            } else if line == "done" {
                is_busy = !std::mem::take(&mut has_acquired) && self.handle_failed_attempt().await;
            } else if let Ok(action) = serde_json::from_value::<Action>(line.into()) {
                // Other output is skipped, such as the lines that `consul lock` prints itself.
                has_acquired |= action == Action::Acquires;
                // With real storage, the run records these when the database has answered.
                if !(self.has_storage && matches!(action, Action::Writes | Action::Finishes)) {
                    self.recorder.record(self.client, action);
                }
            }
        }
        self.recorder.record(self.client, Action::Exits);
    }

    /// Handles a call that returned without the lock. Returns whether the client tries again.
    async fn handle_failed_attempt(&mut self) -> bool {
        if let NotAcquiredPolicy::Report(action) = self.on_not_acquired {
            self.recorder.record(self.client, action);
            return false;
        }
        sleep(Duration::from_millis(100)).await;
        self.call_library(Period::FIRST).await;
        true
    }

    async fn call_library(&mut self, period: Period) {
        // If the client has exited, its output ends too.
        let _ = self.input.write_all(format!("{period}\n").as_bytes()).await;
    }
}
