//! A process of a server.

use std::fmt;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use anyhow::{Context as _, Result, bail};
use rustix::process::{Pid, Signal, kill_process};
use tokio::process::{Child, Command};

/// Where a program comes from. It is displayed as the way to install it.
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

/// A running process. It ends when this is dropped.
pub struct ServerProcess {
    child: Child,
    pid: Pid,
    command: Command,
    package: Package,
    name: String,
    log_path: PathBuf,
}

impl ServerProcess {
    /// Starts a program that is in this package. Its output goes into the file `log`.
    pub fn start(mut command: Command, package: Package, log: &Path) -> Result<ServerProcess> {
        let name = command.as_std().get_program().to_string_lossy().into_owned();
        let file = File::create(log).with_context(|| format!("cannot write {}", log.display()))?;
        let child = command
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file)
            .spawn()
            .with_context(|| format!("{name} cannot be started; install it ({package})"))?;
        let pid = child.id().and_then(|id| Pid::from_raw(id as i32));
        let pid = pid.with_context(|| format!("{name} ended at once"))?;
        Ok(ServerProcess { child, pid, command, package, name, log_path: log.to_owned() })
    }

    /// Starts it again after it was killed. It needs a while before it answers.
    pub async fn restart(&mut self) -> Result<()> {
        self.wait_for_exit().await?;
        let command = std::mem::replace(&mut self.command, Command::new(&self.name));
        *self = ServerProcess::start(command, self.package, &self.log_path)?;
        Ok(())
    }

    /// The process's number.
    pub fn pid(&self) -> Pid {
        self.pid
    }

    /// Makes sure that the process has not ended by itself.
    pub fn ensure_running(&mut self) -> Result<()> {
        if let Some(status) = self.child.try_wait()? {
            let log = fs::read_to_string(&self.log_path).unwrap_or_default();
            let last: Vec<&str> = log.lines().rev().take(5).collect();
            let last: Vec<&str> = last.into_iter().rev().collect();
            bail!("{} has ended by itself ({status}), saying:\n{}", self.name, last.join("\n"));
        }
        Ok(())
    }

    /// Ends the process, without giving it time to do anything.
    pub fn kill(&mut self) -> Result<()> {
        kill_process(self.pid, Signal::KILL).context("a server was gone already")
    }

    /// Stops the process, or lets it go on.
    pub fn set_paused(&self, is_frozen: bool) -> Result<()> {
        kill_process(self.pid, if is_frozen { Signal::STOP } else { Signal::CONT })
            .context("a server was gone already")
    }

    /// Waits until a process that was killed is gone, and its port free.
    pub async fn wait_for_exit(&mut self) -> Result<()> {
        self.child.wait().await.map(drop).context("a server does not end")
    }
}
