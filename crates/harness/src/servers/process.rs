//! Starts, signals and restarts server processes.

use std::fmt;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use anyhow::{Context as _, Result, bail};
use rustix::process::{Pid, Signal, kill_process};
use tokio::process::{Child, Command};

/// The package that provides a server binary. Its `Display` output is the command that installs it.
#[derive(Clone, Copy)]
pub enum Package {
    Debian(&'static str),
    CondaForge(&'static str),
}

impl fmt::Display for Package {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Package::Debian(name) => write!(out, "on Debian: `apt-get install {name}`"),
            Package::CondaForge(name) => write!(out, "`micromamba install -c conda-forge {name}`"),
        }
    }
}

/// A running server process. Dropping this value kills it.
pub struct ServerProcess {
    child: Child,
    pid: Pid,
    command: Command,
    package: Package,
    name: String,
    log_path: PathBuf,
}

impl ServerProcess {
    /// Starts a server, and sends its output to the file `log`. If the server cannot be started,
    /// the error suggests installing `package`.
    pub fn start(mut command: Command, package: Package, log: &Path) -> Result<ServerProcess> {
        let name = command.as_std().get_program().to_string_lossy().into_owned();
        let file =
            File::create(log).with_context(|| format!("failed to create {}", log.display()))?;
        let child = command
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file)
            .spawn()
            .with_context(|| format!("failed to start {name}; install it ({package})"))?;
        let pid = child.id().and_then(|id| Pid::from_raw(id as i32));
        let pid = pid.with_context(|| format!("{name} exited immediately"))?;
        Ok(ServerProcess { child, pid, command, package, name, log_path: log.to_owned() })
    }

    /// Restarts the process after it was killed, without waiting for it to become ready.
    pub async fn restart(&mut self) -> Result<()> {
        self.wait_for_exit().await?;
        let command = std::mem::replace(&mut self.command, Command::new(&self.name));
        *self = ServerProcess::start(command, self.package, &self.log_path)?;
        Ok(())
    }

    /// Returns the process ID.
    pub fn pid(&self) -> Pid {
        self.pid
    }

    /// Fails with the last lines of the log if the process has exited.
    pub fn ensure_running(&mut self) -> Result<()> {
        if let Some(status) = self.child.try_wait()? {
            let log = fs::read_to_string(&self.log_path).unwrap_or_default();
            let last: Vec<&str> = log.lines().rev().take(5).collect();
            let last: Vec<&str> = last.into_iter().rev().collect();
            bail!(
                "{} exited unexpectedly ({status}). Last output:\n{}",
                self.name,
                last.join("\n")
            );
        }
        Ok(())
    }

    /// Kills the process with SIGKILL.
    pub fn kill(&mut self) -> Result<()> {
        kill_process(self.pid, Signal::KILL).context("the server has already exited")
    }

    /// Waits until a killed process has exited and released its port.
    pub async fn wait_for_exit(&mut self) -> Result<()> {
        self.child.wait().await.map(drop).context("failed to wait for the server to exit")
    }
}
