//! A client's process, seen from outside: what it says, and what is done to it.

use std::fs;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use locksim_model::ClientId;
use rustix::io::Errno;
use rustix::process::{Pid, Signal, kill_process};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, ChildStdin};
use tokio::sync::mpsc;
use tokio::time::sleep;

use crate::protocol::{ClientConfig, ClientEvent};
use crate::sandbox::Sandbox;

/// The first word of a client's command line.
pub const CLIENT_SUBCOMMAND: &str = "client";

/// What the harness hears of a client.
pub enum ClientMessage {
    /// It says something.
    Event(ClientEvent),
    /// It has ended. The message says what went wrong, if anything did.
    Exited(Option<String>),
}

/// A client's process. It ends when this is dropped.
pub struct ClientProcess {
    pid: Pid,
    stdin: ChildStdin,
}

impl ClientProcess {
    /// Starts a client. What it says goes to `to`.
    ///
    /// # Errors
    ///
    /// If no process can be started.
    pub fn start(
        sandbox: &Sandbox,
        client: ClientId,
        config: &ClientConfig,
        to: mpsc::UnboundedSender<(ClientId, ClientMessage)>,
    ) -> Result<ClientProcess> {
        let program = std::env::current_exe()?;
        let mut child = sandbox
            .command(program)
            .args([CLIENT_SUBCOMMAND, &client.index().to_string(), &serde_json::to_string(config)?])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .context("a client cannot be started")?;
        let pid = child.id().and_then(|id| Pid::from_raw(id as i32));
        let (Some(pid), Some(stdin)) = (pid, child.stdin.take()) else {
            bail!("a client ended at once");
        };
        tokio::spawn(forward_output(client, child, to));
        Ok(ClientProcess { pid, stdin })
    }

    /// Lets the client go on. One that is stopped goes on when it wakes.
    pub async fn send_go_ahead(&mut self) {
        // If the client is gone, its end is reported elsewhere.
        let _ = self.stdin.write_all(b"\n").await;
    }

    /// Stops the process, and returns once it is stopped; false if it has ended by itself.
    ///
    /// # Errors
    ///
    /// If the process goes on.
    pub async fn pause(&self) -> Result<bool> {
        if !self.signal(Signal::STOP)? {
            return Ok(false);
        }
        for _ in 0..200 {
            let status = fs::read_to_string(format!("/proc/{}/stat", self.pid)).unwrap_or_default();
            // The state follows the name, which is in brackets.
            match status.rsplit_once(") ").and_then(|(_, rest)| rest.chars().next()) {
                Some('T') => return Ok(true),
                None | Some('Z' | 'X') => return Ok(false),
                Some(_) => sleep(Duration::from_millis(1)).await,
            }
        }
        bail!("a client does not stop")
    }

    /// Lets a process that was stopped go on; false if it is gone.
    ///
    /// # Errors
    ///
    /// If that is not allowed.
    pub fn resume(&self) -> Result<bool> {
        self.signal(Signal::CONT)
    }

    /// Ends the process; false if it has ended by itself.
    ///
    /// # Errors
    ///
    /// If that is not allowed.
    pub fn crash(&self) -> Result<bool> {
        self.signal(Signal::KILL)
    }

    fn signal(&self, signal: Signal) -> Result<bool> {
        match kill_process(self.pid, signal) {
            Ok(()) => Ok(true),
            Err(Errno::SRCH) => Ok(false),
            Err(error) => Err(error).context("a client cannot be stopped, woken or ended"),
        }
    }
}

/// Passes on what a client says until it ends. The process is killed when this task is.
async fn forward_output(
    client: ClientId,
    mut child: Child,
    to: mpsc::UnboundedSender<(ClientId, ClientMessage)>,
) {
    let (stdout, stderr) = (child.stdout.take(), child.stderr.take());
    let speech = async {
        let mut lines = BufReader::new(stdout?).lines();
        while let Ok(Some(line)) = lines.next_line().await {
            let said = serde_json::from_str(&line).ok()?;
            to.send((client, ClientMessage::Event(said))).ok()?;
        }
        Some(())
    };
    let complaint = async {
        let mut text = String::new();
        stderr?.read_to_string(&mut text).await.ok()?;
        Some(text)
    };
    let listened = async { tokio::join!(speech, complaint).1.unwrap_or_default() };
    let text = tokio::select! {
        text = listened => text,
        // There is nobody left to tell.
        () = to.closed() => return,
    };
    let status = child.wait().await;
    let problem = match status {
        Ok(status) if status.success() => None,
        Ok(status) => Some(format!("{status}; {}", text.trim())),
        Err(error) => Some(error.to_string()),
    };
    let _ = to.send((client, ClientMessage::Exited(problem)));
}
