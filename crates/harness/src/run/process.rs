//! Starts a built-in client process, reads its output and sends it signals.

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

/// The hidden subcommand that runs a client.
pub const CLIENT_SUBCOMMAND: &str = "client";

/// A message to the harness about a client process.
pub enum ClientMessage {
    /// The client reported an event.
    Event(ClientEvent),
    /// The process exited, with an error message if it failed.
    Exited(Option<String>),
}

/// A running client process. The process is killed when the receiving end of its message channel is
/// dropped.
pub struct ClientProcess {
    pid: Pid,
    stdin: ChildStdin,
}

impl ClientProcess {
    /// Starts a client, and forwards its messages to `sender`.
    ///
    /// # Errors
    ///
    /// Fails if the process cannot be spawned.
    pub fn start(
        sandbox: &Sandbox,
        client: ClientId,
        config: &ClientConfig,
        sender: mpsc::UnboundedSender<(ClientId, ClientMessage)>,
    ) -> Result<ClientProcess> {
        let program = std::env::current_exe()?;
        let mut child = sandbox
            .command(program)
            .args([CLIENT_SUBCOMMAND, &client.index().to_string(), &serde_json::to_string(config)?])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .context("failed to start a client")?;
        let pid = child.id().and_then(|id| Pid::from_raw(id as i32));
        let (Some(pid), Some(stdin)) = (pid, child.stdin.take()) else {
            bail!("the client exited immediately");
        };
        tokio::spawn(forward_output(client, child, sender));
        Ok(ClientProcess { pid, stdin })
    }

    /// Tells the client to continue. A paused client continues when it resumes.
    pub async fn send_go_ahead(&mut self) {
        // If the client has exited, `forward_output` reports that.
        let _ = self.stdin.write_all(b"\n").await;
    }

    /// Sends SIGSTOP, and waits until the process has stopped. Returns false if it has already
    /// exited.
    ///
    /// # Errors
    ///
    /// Fails if the process does not stop.
    pub async fn pause(&self) -> Result<bool> {
        if !self.signal(Signal::STOP)? {
            return Ok(false);
        }
        for _ in 0..200 {
            let status = fs::read_to_string(format!("/proc/{}/stat", self.pid)).unwrap_or_default();
            // The state field follows the command name, which is in parentheses.
            match status.rsplit_once(") ").and_then(|(_, rest)| rest.chars().next()) {
                Some('T') => return Ok(true),
                None | Some('Z' | 'X') => return Ok(false),
                Some(_) => sleep(Duration::from_millis(1)).await,
            }
        }
        bail!("the client did not stop after SIGSTOP")
    }

    /// Resumes a paused process. Returns false if it has already exited.
    ///
    /// # Errors
    ///
    /// Fails if the signal cannot be sent.
    pub fn resume(&self) -> Result<bool> {
        self.signal(Signal::CONT)
    }

    /// Kills the process. Returns false if it has already exited.
    ///
    /// # Errors
    ///
    /// Fails if the signal cannot be sent.
    pub fn crash(&self) -> Result<bool> {
        self.signal(Signal::KILL)
    }

    fn signal(&self, signal: Signal) -> Result<bool> {
        match kill_process(self.pid, signal) {
            Ok(()) => Ok(true),
            Err(Errno::SRCH) => Ok(false),
            Err(error) => Err(error).context("failed to signal the client"),
        }
    }
}

/// Forwards a client's events until it exits. The process is killed if this task ends first.
async fn forward_output(
    client: ClientId,
    mut child: Child,
    sender: mpsc::UnboundedSender<(ClientId, ClientMessage)>,
) {
    let (stdout, stderr) = (child.stdout.take(), child.stderr.take());
    let forward_events = async {
        let mut lines = BufReader::new(stdout?).lines();
        while let Ok(Some(line)) = lines.next_line().await {
            let event = serde_json::from_str(&line).ok()?;
            sender.send((client, ClientMessage::Event(event))).ok()?;
        }
        Some(())
    };
    let read_stderr = async {
        let mut text = String::new();
        stderr?.read_to_string(&mut text).await.ok()?;
        Some(text)
    };
    let drained = async { tokio::join!(forward_events, read_stderr).1.unwrap_or_default() };
    let text = tokio::select! {
        text = drained => text,
        // The receiver was dropped.
        () = sender.closed() => return,
    };
    let status = child.wait().await;
    let failure = match status {
        Ok(status) if status.success() => None,
        Ok(status) => Some(format!("{status}; {}", text.trim())),
        Err(error) => Some(error.to_string()),
    };
    let _ = sender.send((client, ClientMessage::Exited(failure)));
}
