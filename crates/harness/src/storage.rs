//! The storage that the clients write to: a server with one value, a version, and a policy.
//!
//! It shares no code with the storage of the model, so a mistake in one of them shows.

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context as _, Result, bail};
use locksim_model::{ClientId, StorageCheckKind};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;

use crate::time::Timestamp;

/// A request to the storage.
#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// To read the value, and to leave a mark.
    Read {
        /// The client's token. From then on, the storage counts it as seen.
        token: Option<u64>,
        /// The random value under which the client holds the lock.
        value: String,
    },
    /// To write.
    Write(WriteRequest),
}

/// A write.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct WriteRequest {
    /// The number of the client, from 0 for A.
    pub client: usize,
    /// The token that comes with it.
    pub token: Option<u64>,
    /// The random value under which the client holds the lock.
    pub value: String,
    /// The version that the client has read.
    pub base_version: u64,
    /// When it was sent.
    pub sent_at: Timestamp,
}

/// What the storage answers.
#[derive(Debug, Serialize, Deserialize)]
pub enum Response {
    /// The version of the stored value.
    Version(u64),
    /// Whether the write was taken.
    Accepted(bool),
}

/// A write that has arrived, and what became of it.
#[derive(Clone, Debug)]
pub struct ReceivedWrite {
    /// When it arrived.
    pub at: Timestamp,
    /// The write.
    pub write: WriteRequest,
    /// The client that sent it.
    pub client: ClientId,
    /// The version that it made, or why it was refused.
    pub result: Result<u64, StorageRejection>,
}

/// Why a write was refused.
#[derive(Clone, PartialEq, Debug)]
pub enum StorageRejection {
    /// A higher token was seen.
    StaleToken(u64),
    /// Another version is stored.
    VersionConflict(u64),
    /// Another client has left its lock value last.
    LockValueMismatch,
}

/// One value, and what the next write is judged by.
#[derive(Debug)]
struct State {
    policy: StorageCheckKind,
    version: u64,
    highest_token: u64,
    lock_value: String,
    received_writes: Vec<ReceivedWrite>,
}

impl State {
    fn handle(&mut self, ask: Request) -> Result<Response> {
        match ask {
            Request::Read { token, value } => {
                self.highest_token = self.highest_token.max(token.unwrap_or_default());
                if !value.is_empty() {
                    self.lock_value = value;
                }
                Ok(Response::Version(self.version))
            }
            Request::Write(write) => {
                let Some(client) = ClientId::first(ClientId::MAX).nth(write.client) else {
                    bail!("a write of client number {}, whom nobody knows", write.client);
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
            // Only the clients of `black_box` have idempotency keys and transactions.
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

/// A running storage. It ends when this is dropped.
pub struct Storage {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
    server_task: JoinHandle<()>,
}

impl Storage {
    /// Starts an empty storage.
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

    /// Where it listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The writes that have arrived, in that order.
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
            // A connection that ends in the middle of a line is one of a client that was killed.
            let _ = handle_connection(client, &state).await;
        });
    }
}

async fn handle_connection(mut client: TcpStream, state: &Mutex<State>) -> Result<()> {
    client.set_nodelay(true)?;
    let (read, mut write) = client.split();
    let mut lines = BufReader::new(read).lines();
    while let Some(line) = lines.next_line().await? {
        let ask = serde_json::from_str(&line)?;
        let answer = state.lock().unwrap_or_else(PoisonError::into_inner).handle(ask)?;
        let mut answer = serde_json::to_vec(&answer)?;
        answer.push(b'\n');
        write.write_all(&answer).await?;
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
    fn with_fencing_a_lower_token_is_refused_and_an_equal_one_is_not() {
        let mut state = state(StorageCheckKind::Fencing);
        assert_eq!(state.apply_write(&write(1, 34, 0)), Ok(1));
        assert_eq!(state.apply_write(&write(1, 34, 0)), Ok(2));
        assert_eq!(state.apply_write(&write(0, 33, 0)), Err(StorageRejection::StaleToken(34)));
    }

    #[test]
    fn with_conditional_writes_the_first_of_two_writers_wins() {
        let mut state = state(StorageCheckKind::Conditional);
        assert_eq!(state.apply_write(&write(0, 33, 0)), Ok(1));
        assert_eq!(state.apply_write(&write(1, 34, 0)), Err(StorageRejection::VersionConflict(1)));
    }

    #[test]
    fn with_lock_values_only_the_last_client_to_store_its_value_can_write() {
        let mut state = state(StorageCheckKind::LockValue);
        for client in [0, 1] {
            let value = format!("value {client}");
            state.handle(Request::Read { token: None, value }).expect("a read is always answered");
        }
        assert_eq!(state.apply_write(&write(0, 33, 0)), Err(StorageRejection::LockValueMismatch));
        assert_eq!(state.apply_write(&write(1, 34, 0)), Ok(1));
    }
}
