//! The job that a client runs while it holds the lock. All functions in this module block the
//! calling thread.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::sync::Arc;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};

use super::lease_state::{LeaseState, emit_event, wait_for_go_ahead};
use crate::protocol::{ClientAbortReason, ClientConfig, ClientEventKind, Grant};
use crate::storage::{Request, Response, WriteRequest};
use crate::time::Timestamp;

/// The length of one slice of simulated work. The client sleeps in short slices so that it makes no
/// progress while it is paused. A single long sleep would keep counting down during the pause.
const WORK_SLICE: Duration = Duration::from_millis(2);

/// The longest that a slice of work can take without being treated as a process pause. Shorter
/// overruns are normal on a busy machine.
const PAUSE_THRESHOLD: Duration = Duration::from_millis(200);

/// A client's read-modify-write job.
pub struct Job {
    config: ClientConfig,
    client_index: usize,
    lease_state: Arc<LeaseState>,
    storage: BufReader<TcpStream>,
}

impl Job {
    /// Connects to storage and prepares the job.
    pub fn connect(
        config: ClientConfig,
        client_index: usize,
        lease_state: Arc<LeaseState>,
    ) -> Result<Job> {
        let stream = TcpStream::connect(config.storage).context("failed to connect to storage")?;
        stream.set_nodelay(true)?;
        Ok(Job { config, client_index, lease_state, storage: BufReader::new(stream) })
    }

    /// Reads the stored value, does the work, and writes the result.
    pub fn run(mut self, grant: Grant) -> Result<()> {
        let Some(until) = self.lease_state.local_deadline() else {
            bail!("the client holds the lock but has no local lease deadline");
        };
        self.lease_state.mark_held();
        emit_event(ClientEventKind::Acquired { grant, until });
        wait_for_go_ahead()?;
        let read_token = grant.token.filter(|_| self.config.fence_reads);
        let read = Request::Read { token: read_token, value: self.config.value.clone() };
        let Response::Version(version) = self.request(&read)? else {
            bail!("unexpected response type from storage");
        };
        emit_event(ClientEventKind::Read { version });
        wait_for_go_ahead()?;

        if let Some(reason) = self.work() {
            emit_event(ClientEventKind::Aborted { reason });
            return Ok(());
        }
        if self.config.check_lease {
            let valid = self.lease_state.is_valid();
            emit_event(ClientEventKind::Checked { valid });
            wait_for_go_ahead()?;
            if !valid {
                emit_event(ClientEventKind::Aborted {
                    reason: ClientAbortReason::LeaseCheckFailed,
                });
                return Ok(());
            }
        }

        emit_event(ClientEventKind::AboutToWrite);
        wait_for_go_ahead()?;
        let value = self.config.value.clone();
        let (token, client, sent_at) = (grant.token, self.client_index, Timestamp::now());
        emit_event(ClientEventKind::WriteSent);
        let write = WriteRequest { client, token, value, base_version: version, sent_at };
        let Response::Accepted(accepted) = self.request(&Request::Write(write))? else {
            bail!("unexpected response type from storage");
        };
        emit_event(ClientEventKind::WriteReplied { accepted });
        Ok(())
    }

    /// Does the work. Returns the abort reason if `abort_on_expiry` is set and the client loses its
    /// lease or its connection.
    fn work(&self) -> Option<ClientAbortReason> {
        let mut remaining = self.config.work;
        while !remaining.is_zero() {
            if self.config.abort_on_expiry && !self.lease_state.is_valid() {
                return Some(ClientAbortReason::LeaseLost);
            }
            if self.config.abort_on_expiry && self.lease_state.is_disconnected() {
                return Some(ClientAbortReason::Disconnected);
            }
            let slice = remaining.min(WORK_SLICE);
            let start = Timestamp::now();
            sleep(slice);
            let elapsed = Timestamp::now().since(start);
            remaining =
                remaining.saturating_sub(if elapsed < PAUSE_THRESHOLD { elapsed } else { slice });
        }
        None
    }

    fn request(&mut self, request: &Request) -> Result<Response> {
        let mut line = serde_json::to_vec(request)?;
        line.push(b'\n');
        self.storage.get_mut().write_all(&line)?;
        let mut reply = String::new();
        self.storage.read_line(&mut reply)?;
        serde_json::from_str(&reply).context("no valid response from storage")
    }
}
