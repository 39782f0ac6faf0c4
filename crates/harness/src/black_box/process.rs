//! A client's program, with all processes that it starts. `docs/real-servers.md` says how it talks.

use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use locksim_conformance::clients::{Case, ClientAction, Milestone, SpecialCondition};
use locksim_model::{self, ClientId, Extent, FaultKind, Protocol, Target};
use locksim_params::Resolved;
use rustix::process::{Pid, Signal, getpgid, kill_process, kill_process_group};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout};
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio::time::{sleep, timeout};

use super::backend::Backend;
use super::build::Build;
use crate::proxy::Proxy;
use crate::sandbox::{Sandbox, processes_in};
use crate::servers::STARTUP_TIMEOUT;
use crate::time::{Timestamp, to_std};

/// Where clients report what they do.
pub type MilestoneSender = UnboundedSender<(Timestamp, Milestone)>;

/// A client. Its processes end when this is dropped.
pub struct ExampleProcess {
    child: Child,
    group: Pid,
    folder: PathBuf,
    /// Lets it ask for the lock, unless it is still busy with the last time.
    pub acquire_trigger: UnboundedSender<()>,
    /// Its way to each server.
    pub proxies: Vec<Proxy>,
    /// Server and client, with their versions.
    pub versions: String,
}

impl ExampleProcess {
    /// Starts a client, and waits until it is ready to ask for the lock.
    pub async fn start(
        sandbox: &Sandbox,
        case: &Case,
        build: &Build,
        backend: &Backend,
        client: ClientId,
        lock: &str,
        log: MilestoneSender,
    ) -> Result<ExampleProcess> {
        let (resolved, folder) = (case.resolved(), sandbox.create_dir("client")?);
        let mut proxies = Vec::new();
        for server in backend.addresses() {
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
            .context("the program cannot be started")?;
        let group = child.id().and_then(|id| Pid::from_raw(id as i32));
        let pipes = child.stdin.take().zip(child.stdout.take());
        let (group, (input, output)) = group.zip(pipes).context("a client ended at once")?;
        let mut lines = BufReader::new(output).lines();
        let first = timeout(STARTUP_TIMEOUT, lines.next_line()).await.unwrap_or(Ok(None))?;
        let (acquire_trigger, triggers) = mpsc::unbounded_channel();
        let mut script = ExampleProcess {
            child,
            group,
            folder,
            acquire_trigger,
            proxies,
            versions: String::new(),
        };
        script.versions = (first.as_deref().and_then(|line| line.strip_prefix("ready ")))
            .with_context(|| format!("{client} is not ready: {}", script.last_line()))?
            .into();
        let on_not_acquired = NotAcquiredPolicy::of(&resolved, case.condition);
        tokio::spawn(ClientDriver { client, input, lines, triggers, on_not_acquired, log }.run());
        Ok(script)
    }

    /// Sends a signal to all its processes, as a fault of its whole host would.
    pub fn signal(&self, signal: Signal) -> Result<()> {
        let result = kill_process_group(self.group, signal);
        // Patroni's PostgreSQL leaves the group. It ends at once on SIGQUIT too, and then leaves no
        // shared memory behind.
        let signal = if signal == Signal::KILL { Signal::QUIT } else { signal };
        for process in processes_in(&self.folder) {
            if getpgid(Some(process)).is_ok_and(|group| group != self.group) {
                // It may have ended meanwhile.
                let _ = kill_process(process, signal);
            }
        }
        result.context("a client was gone before its fault")
    }

    /// Sends a signal only to the process that holds the lock.
    pub fn signal_holder(&self, signal: Signal) -> Result<()> {
        let named = fs::read_to_string(self.folder.join("holder.pid")).ok();
        let named = named.and_then(|text| Pid::from_raw(text.trim().parse().ok()?));
        Ok(kill_process(named.unwrap_or(self.group), signal)?)
    }

    /// A program that has failed must not pass for a client that waits. A signal may end it only if
    /// it `is_ended` by a fault of the case.
    pub fn ensure_not_failed(&mut self, is_ended: bool) -> Result<()> {
        let is_fine = |status: ExitStatus| status.success() || is_ended && status.code().is_none();
        ensure!(
            self.child.try_wait()?.is_none_or(is_fine),
            "a client failed: {}",
            self.last_line()
        );
        Ok(())
    }

    /// All that it has logged.
    pub fn output(&self) -> String {
        String::from_utf8_lossy(&fs::read(self.folder.join("log")).unwrap_or_default()).into()
    }

    fn last_line(&self) -> String {
        self.output().trim().lines().last().unwrap_or_default().into()
    }
}

impl Drop for ExampleProcess {
    fn drop(&mut self) {
        // It may have ended by itself.
        let _ = self.signal(Signal::KILL);
    }
}

fn environment(
    case: &Case,
    name: ClientId,
    backend: &Backend,
    proxies: &[Proxy],
) -> Vec<(&'static str, String)> {
    let resolved = case.resolved();
    let seconds = |length: locksim_model::Duration| to_std(length).as_secs_f64().to_string();
    let list =
        |all: Vec<SocketAddr>| all.iter().map(ToString::to_string).collect::<Vec<_>>().join(",");
    let servers = list(proxies.iter().map(Proxy::address).collect());
    let variant =
        case.condition.and_then(|it| Some(serde_json::to_value(it).ok()?.as_str()?.into()));
    let skew = resolved.setup().faults.iter().find_map(|fault| match (fault.kind, fault.extent) {
        (FaultKind::ClockJump, Extent::By(by)) if fault.target == Target::Client(name) => {
            Some(seconds(by))
        }
        _ => None,
    });
    let replica = backend.replica().filter(|_| case.condition.is_some());
    let all = [
        ("LOCK_USAGE", case.variant_name.clone()),
        ("LOCK_CLIENT", Some(name.to_string())),
        ("LOCK_SERVERS", Some(servers)),
        ("LOCK_WORK", Some(seconds(resolved.setup().max_work_duration()))),
        ("LOCK_LEADS", Some(resolved.setup().workload.kind().is_leader().to_string())),
        ("LOCK_SKEW", skew),
        ("LOCK_REPLICA", replica.map(|(address, _)| address.to_string())),
        // Only our own scripts need these.
        ("LOCK_DIRECT", Some(list(backend.addresses()))),
        ("LOCK_VARIANT", variant),
        ("LOCK_LINK", Some(case.query.clone())),
    ];
    all.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

/// What follows a call that ends without the lock.
#[derive(Clone, Copy)]
enum NotAcquiredPolicy {
    Report(ClientAction),
    /// The library has no limit to its tries, but throws in an outage. Its caller tries again.
    Retry,
    Ignore,
}

impl NotAcquiredPolicy {
    fn of(resolved: &Resolved, variant: Option<SpecialCondition>) -> NotAcquiredPolicy {
        if resolved.setup().workload.kind().is_scheduled() {
            NotAcquiredPolicy::Report(ClientAction::Skips)
        } else if resolved.setup().profile().max_attempts().is_some()
            || variant == Some(SpecialCondition::HangingReplica)
        {
            NotAcquiredPolicy::Report(ClientAction::StopsWaiting)
        } else if resolved.setup().workload.kind().is_leader()
            || matches!(resolved.setup().profile().protocol, Protocol::Keys(_))
        {
            NotAcquiredPolicy::Retry
        } else {
            NotAcquiredPolicy::Ignore
        }
    }
}

/// Tells a program when to ask for the lock, and passes on what it says.
struct ClientDriver {
    client: ClientId,
    input: ChildStdin,
    lines: Lines<BufReader<ChildStdout>>,
    triggers: UnboundedReceiver<()>,
    on_not_acquired: NotAcquiredPolicy,
    log: MilestoneSender,
}

impl ClientDriver {
    /// Goes on until the program or the run ends.
    async fn run(mut self) -> Option<()> {
        loop {
            self.triggers.recv().await?;
            let due = Timestamp::now();
            while !self.run_attempt().await? {
                match self.on_not_acquired {
                    NotAcquiredPolicy::Retry => sleep(Duration::from_millis(100)).await,
                    NotAcquiredPolicy::Report(action) => {
                        self.report(
                            if action == ClientAction::Skips { due } else { Timestamp::now() },
                            action,
                        )?;
                        break;
                    }
                    NotAcquiredPolicy::Ignore => break,
                }
            }
            // A timer that fires during a job starts no other one.
            while self.triggers.try_recv().is_ok() {}
        }
    }

    /// Returns whether the program got the lock.
    async fn run_attempt(&mut self) -> Option<bool> {
        self.input.write_all(b"\n").await.ok()?;
        let mut had_lock = false;
        loop {
            let line = self.lines.next_line().await.ok()??;
            if line == "done" {
                return Some(had_lock);
            }
            // `consul lock` prints lines of its own, too.
            if let Ok(action) = serde_json::from_value::<ClientAction>(line.into()) {
                had_lock |= action == ClientAction::Acquires;
                self.report(Timestamp::now(), action)?;
            }
        }
    }

    fn report(&self, at: Timestamp, action: ClientAction) -> Option<()> {
        self.log.send((at, (self.client.letter(), action))).ok()
    }
}
