//! A script of `conformance/clients`, with all processes that it starts.

use std::fs::{self, File};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use lock_simulator::conformance::clients::{Action, Milestone, Variant};
use lock_simulator::sim::{ClientId, Duration, Extent, FaultKind, Target};
use rustix::process::{Pid, Signal, kill_process_group};
use serde::Serialize;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::Child;
use tokio::sync::mpsc::UnboundedSender;
use tokio::time::timeout;

use crate::proxy::Proxy;
use crate::sandbox::Sandbox;
use crate::servers::START;
use crate::time::{Stamp, real};
use lock_simulator::link::{Params, Pool};

/// What a script is told. Lengths are in seconds.
#[derive(Serialize)]
struct Settings {
    name: ClientId,
    /// The lock's traffic goes to this proxy.
    host: IpAddr,
    port: u16,
    /// The server itself, which no fault cuts off.
    server: SocketAddr,
    lease: Option<f64>,
    work: f64,
    hold: f64,
    every: f64,
    keepalive: f64,
    /// How far the client's wall clock is ahead.
    skew: f64,
    storage: &'static str,
    is_pooled: bool,
    uses_database_time: bool,
    variant: Option<Variant>,
}

/// A client. Its processes end when this is dropped.
pub struct Script {
    child: Child,
    group: Pid,
    errors: PathBuf,
    /// Its way to the lock service.
    pub proxy: Proxy,
    /// Server and client, with their versions.
    pub programs: String,
}

impl Script {
    /// Starts a client, and waits until it is ready to ask for the lock.
    pub async fn start(
        sandbox: &Sandbox,
        params: &Params,
        variant: Option<Variant>,
        name: ClientId,
        server: SocketAddr,
        log: UnboundedSender<(Stamp, Milestone)>,
    ) -> Result<Script> {
        let proxy = Proxy::open(sandbox.ip(), server, real(params.latency)).await?;
        let settings = Settings {
            name,
            host: proxy.address().ip(),
            port: proxy.address().port(),
            server,
            lease: params.lease.finite().map(seconds),
            work: seconds(params.work),
            hold: seconds(params.hold),
            every: seconds(params.every),
            keepalive: seconds(params.keepalive),
            skew: skew(params, name),
            storage: params.storage.word(),
            is_pooled: params.pool == Pool::Transaction,
            uses_database_time: params.dbtime,
            variant,
        };
        let script = format!("clients/{}_client.py", params.service.word());
        let folder = sandbox.folder("client")?;
        let errors = folder.join("log");
        let mut child = sandbox
            .command("python3")
            .current_dir(folder)
            .arg("-B")
            .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join(script))
            .arg(serde_json::to_string(&settings)?)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(&errors)?)
            .process_group(0)
            .spawn()
            .context("python3 cannot be started")?;
        let group = child.id().and_then(|id| Pid::from_raw(id as i32));
        let (group, output) = group.zip(child.stdout.take()).context("a client ended at once")?;
        let mut lines = BufReader::new(output).lines();
        let programs = timeout(START, lines.next_line()).await.unwrap_or(Ok(None))?;
        let programs =
            programs.with_context(|| format!("{name} is not ready: {}", last_line(&errors)))?;
        tokio::spawn(async move {
            while let Ok(Some(line)) = lines.next_line().await {
                // `consul lock` prints lines of its own, too.
                if let Ok(action) = serde_json::from_value::<Action>(line.into())
                    && log.send((Stamp::now(), (name.letter(), action))).is_err()
                {
                    break;
                }
            }
        });
        Ok(Script { child, group, errors, proxy, programs })
    }

    /// Lets the client ask for the lock.
    pub async fn ask(&mut self) -> Result<()> {
        Ok(self.child.stdin.as_mut().context("a client does not listen")?.write_all(b"\n").await?)
    }

    /// Sends a signal to all its processes.
    pub fn signal(&self, signal: Signal) -> Result<()> {
        kill_process_group(self.group, signal).context("a client was gone before its fault")
    }

    /// Kills only its first process.
    pub fn kill_parent(&mut self) -> Result<()> {
        Ok(self.child.start_kill()?)
    }

    /// A script that has failed must not pass for a client that waits.
    pub fn require_no_failure(&mut self) -> Result<()> {
        let code = self.child.try_wait()?.and_then(|status| status.code());
        ensure!(code.is_none_or(|code| code == 0), "a client failed: {}", last_line(&self.errors));
        Ok(())
    }
}

impl Drop for Script {
    fn drop(&mut self) {
        // It may have ended by itself.
        let _ = self.signal(Signal::KILL);
    }
}

fn seconds(length: Duration) -> f64 {
    real(length).as_secs_f64()
}

fn skew(params: &Params, name: ClientId) -> f64 {
    let mut sum = 0.0;
    for fault in params.setup().faults.iter() {
        if let Extent::By(by) = fault.extent
            && fault.target == Target::Client(name)
        {
            sum += if fault.kind == FaultKind::Back { -seconds(by) } else { seconds(by) };
        }
    }
    sum
}

fn last_line(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_default().trim().lines().last().unwrap_or_default().into()
}
