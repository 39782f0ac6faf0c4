//! The storage server that clients write to. It holds one versioned value, and accepts or rejects
//! each write according to the configured check.
//!
//! It shares no code with the model's storage, so a bug in either one shows up as a mismatch.

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context as _, Result, bail};
use locksim_model::{ClientId, StorageCheckKind};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;

use crate::time::Timestamp;

/// A request to the storage server.
#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// Returns the current version. Storage also remembers the client's fencing token and lock
    /// value, and checks later writes against them.
    Read {
        /// The client's fencing token. If it is present, the fencing check rejects later writes
        /// that have a lower token.
        token: Option<u64>,
        /// The random value that identifies the client as the lock holder.
        value: String,
    },
    /// Writes a new value.
    Write(WriteRequest),
}

/// A request to write, including the fields that storage needs to accept or reject it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct WriteRequest {
    /// The client's index (0 for A).
    pub client: usize,
    /// The client's fencing token, if any.
    pub token: Option<u64>,
    /// The random value that identifies the client as the lock holder.
    pub value: String,
    /// The version that the client read.
    pub base_version: u64,
    /// The time at which the write was sent.
    pub sent_at: Timestamp,
}

/// A response from the storage server.
#[derive(Debug, Serialize, Deserialize)]
pub enum Response {
    /// The version of the stored value.
    Version(u64),
    /// Whether the write was accepted.
    Accepted(bool),
}

/// A write that storage received, and its result.
#[derive(Clone, Debug)]
pub struct ReceivedWrite {
    /// The arrival time.
    pub at: Timestamp,
    /// The request as received.
    pub write: WriteRequest,
    /// The client that sent the write.
    pub client: ClientId,
    /// The new version, or the reason why the write was rejected.
    pub result: Result<u64, StorageRejection>,
}

/// The reason why storage rejected a write.
#[derive(Clone, PartialEq, Debug)]
pub enum StorageRejection {
    /// The write's fencing token is too old. The field is the highest token that storage has seen.
    StaleToken(u64),
    /// The value has changed since the client read it. The field is the current version.
    VersionConflict(u64),
    /// Another client has since read the value and registered its own lock value.
    LockValueMismatch,
}

/// The stored version, and the state that the next write is checked against.
#[derive(Debug)]
struct State {
    policy: StorageCheckKind,
    version: u64,
    highest_token: u64,
    lock_value: String,
    received_writes: Vec<ReceivedWrite>,
}

impl State {
    fn handle(&mut self, request: Request) -> Result<Response> {
        match request {
            Request::Read { token, value } => {
                self.highest_token = self.highest_token.max(token.unwrap_or_default());
                if !value.is_empty() {
                    self.lock_value = value;
                }
                Ok(Response::Version(self.version))
            }
            Request::Write(write) => {
                let Some(client) = ClientId::first(ClientId::MAX).nth(write.client) else {
                    bail!("write from unknown client index {}", write.client);
                };
                let result = self.apply_write(&write);
                let accepted = result.is_ok();
                self.received_writes.push(ReceivedWrite {
                    at: Timestamp::now(),
                    write,
                    client,
                    result,
                });
                Ok(Response::Accepted(accepted))
            }
        }
    }

    fn apply_write(&mut self, write: &WriteRequest) -> Result<u64, StorageRejection> {
        match self.policy {
            // Only the `black_box` clients use idempotency keys and transactions.
            StorageCheckKind::Unchecked
            | StorageCheckKind::IdempotencyKey
            | StorageCheckKind::Transaction => {}
            StorageCheckKind::Fencing => {
                if write.token.is_none_or(|token| token < self.highest_token) {
                    return Err(StorageRejection::StaleToken(self.highest_token));
                }
            }
            StorageCheckKind::Conditional => {
                if write.base_version != self.version {
                    return Err(StorageRejection::VersionConflict(self.version));
                }
            }
            StorageCheckKind::LockValue => {
                if write.value != self.lock_value {
                    return Err(StorageRejection::LockValueMismatch);
                }
            }
        }
        self.highest_token = self.highest_token.max(write.token.unwrap_or_default());
        self.version += 1;
        Ok(self.version)
    }
}

/// A running storage server. Dropping this value stops it.
pub struct Storage {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
    server_task: JoinHandle<()>,
}

impl Storage {
    /// Starts an empty storage server.
    pub async fn start(ip: IpAddr, policy: StorageCheckKind) -> Result<Storage> {
        let listener =
            TcpListener::bind((ip, 0)).await.with_context(|| format!("no port is free on {ip}"))?;
        let address = listener.local_addr()?;
        let state = State {
            policy,
            version: 0,
            highest_token: 0,
            lock_value: String::new(),
            received_writes: Vec::new(),
        };
        let state = Arc::new(Mutex::new(state));
        let server_task = tokio::spawn(serve(listener, state.clone()));
        Ok(Storage { address, state, server_task })
    }

    /// Returns the listening address.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns the writes received so far, in order of arrival.
    pub fn received_writes(&self) -> Vec<ReceivedWrite> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner).received_writes.clone()
    }
}

impl Drop for Storage {
    fn drop(&mut self) {
        self.server_task.abort();
    }
}

async fn serve(listener: TcpListener, state: Arc<Mutex<State>>) {
    while let Ok((client, _)) = listener.accept().await {
        let state = state.clone();
        tokio::spawn(async move {
            // Ignore errors: a connection that closes mid-line belongs to a client that was killed.
            let _ = handle_connection(client, &state).await;
        });
    }
}

async fn handle_connection(mut client: TcpStream, state: &Mutex<State>) -> Result<()> {
    client.set_nodelay(true)?;
    let (read, mut write) = client.split();
    let mut lines = BufReader::new(read).lines();
    while let Some(line) = lines.next_line().await? {
        let request = serde_json::from_str(&line)?;
        let response = state.lock().unwrap_or_else(PoisonError::into_inner).handle(request)?;
        let mut response = serde_json::to_vec(&response)?;
        response.push(b'\n');
        write.write_all(&response).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(policy: StorageCheckKind) -> State {
        State {
            policy,
            version: 0,
            highest_token: 0,
            lock_value: String::new(),
            received_writes: Vec::new(),
        }
    }

    fn write(client: usize, token: u64, base_version: u64) -> WriteRequest {
        let value = format!("value {client}");
        WriteRequest { client, token: Some(token), value, base_version, sent_at: Timestamp::now() }
    }

    #[test]
    fn fencing_rejects_lower_token_and_accepts_equal_token() {
        let mut state = state(StorageCheckKind::Fencing);
        assert_eq!(state.apply_write(&write(1, 34, 0)), Ok(1));
        assert_eq!(state.apply_write(&write(1, 34, 0)), Ok(2));
        assert_eq!(state.apply_write(&write(0, 33, 0)), Err(StorageRejection::StaleToken(34)));
    }

    #[test]
    fn conditional_write_rejects_second_writer() {
        let mut state = state(StorageCheckKind::Conditional);
        assert_eq!(state.apply_write(&write(0, 33, 0)), Ok(1));
        assert_eq!(state.apply_write(&write(1, 34, 0)), Err(StorageRejection::VersionConflict(1)));
    }

    #[test]
    fn lock_value_check_accepts_only_latest_registered_value() {
        let mut state = state(StorageCheckKind::LockValue);
        for client in [0, 1] {
            let value = format!("value {client}");
            state.handle(Request::Read { token: None, value }).expect("read should succeed");
        }
        assert_eq!(state.apply_write(&write(0, 33, 0)), Err(StorageRejection::LockValueMismatch));
        assert_eq!(state.apply_write(&write(1, 34, 0)), Ok(1));
    }
}
