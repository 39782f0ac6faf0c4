//! What a client does while it holds the lock. All of it blocks the thread that it runs on.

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

/// Work is done in slices, since a process that is stopped has the rest of its work still to do: a
/// single long sleep would be over when it wakes.
const WORK_SLICE: Duration = Duration::from_millis(2);

/// A slice takes longer than it should on a busy machine. One that took longer than this did so
/// because the process was stopped in it.
const PAUSE_THRESHOLD: Duration = Duration::from_millis(200);

/// A client's job.
pub struct Job {
    config: ClientConfig,
    client_index: usize,
    lease_state: Arc<LeaseState>,
    storage: BufReader<TcpStream>,
}

impl Job {
    /// A job that is about to be done, with a connection to the storage.
    pub fn connect(
        config: ClientConfig,
        client_index: usize,
        lease_state: Arc<LeaseState>,
    ) -> Result<Job> {
        let stream = TcpStream::connect(config.storage).context("there is no storage")?;
        stream.set_nodelay(true)?;
        Ok(Job { config, client_index, lease_state, storage: BufReader::new(stream) })
    }

    /// Reads, works, writes.
    pub fn run(mut self, grant: Grant) -> Result<()> {
        let Some(until) = self.lease_state.local_deadline() else {
            bail!("the client holds a lock that ends at no time");
        };
        self.lease_state.mark_held();
        emit_event(ClientEventKind::Acquired { grant, until });
        wait_for_go_ahead()?;
        let mark = grant.token.filter(|_| self.config.fence_reads);
        let ask = Request::Read { token: mark, value: self.config.value.clone() };
        let Response::Version(version) = self.request(&ask)? else {
            bail!("the storage answers something else than it was asked");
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
            bail!("the storage answers something else than it was asked");
        };
        emit_event(ClientEventKind::WriteReplied { accepted });
        Ok(())
    }

    /// Works, unless the client is to obey and there is a reason to stop.
    fn work(&self) -> Option<ClientAbortReason> {
        let mut left = self.config.work;
        while !left.is_zero() {
            if self.config.abort_on_expiry && !self.lease_state.is_valid() {
                return Some(ClientAbortReason::LeaseLost);
            }
            if self.config.abort_on_expiry && self.lease_state.is_disconnected() {
                return Some(ClientAbortReason::Disconnected);
            }
            let slice = left.min(WORK_SLICE);
            let begin = Timestamp::now();
            sleep(slice);
            let took = Timestamp::now().since(begin);
            left = left.saturating_sub(if took < PAUSE_THRESHOLD { took } else { slice });
        }
        None
    }

    fn request(&mut self, ask: &Request) -> Result<Response> {
        let mut line = serde_json::to_vec(ask)?;
        line.push(b'\n');
        self.storage.get_mut().write_all(&line)?;
        let mut answer = String::new();
        self.storage.read_line(&mut answer)?;
        serde_json::from_str(&answer).context("the storage does not answer")
    }
}
