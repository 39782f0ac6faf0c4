//! A ZooKeeper lock, built on a session and the client library's lock recipe.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tokio::time::{sleep, timeout};
use zookeeper_client::{Acls, Client, Error, LockOptions, LockPrefix, SessionState};

use super::AcquireOutcome;
use super::lease_state::LeaseState;
use crate::protocol::{ClientConfig, Grant};
use crate::time::{Timestamp, sleep_until};

/// The ZooKeeper lock protocol for one client.
pub struct ZooKeeperLock {
    client: Client,
    /// The path prefix of the client's znode.
    prefix: String,
    session_timeout: Duration,
    request_timeout: Duration,
    lease_state: Arc<LeaseState>,
    /// The path of the client's znode.
    znode: String,
    /// The time at which the client sent the last request that ZooKeeper replied to.
    last_acked_request: Timestamp,
}

impl ZooKeeperLock {
    /// Connects to ZooKeeper, which creates a session.
    pub async fn connect(
        config: &ClientConfig,
        client_index: usize,
        lease_state: Arc<LeaseState>,
    ) -> Result<ZooKeeperLock> {
        let servers: Vec<String> = config.servers.iter().map(ToString::to_string).collect();
        let client = Client::connector()
            .with_session_timeout(config.lease)
            .connect(&servers.join(","))
            .await
            .context("ZooKeeper is not responding")?;
        let session_timeout = client.session_timeout();
        Ok(ZooKeeperLock {
            client,
            prefix: format!("/{}/lock-{client_index}-", config.lock),
            session_timeout,
            request_timeout: config.request_timeout,
            lease_state,
            znode: String::new(),
            last_acked_request: Timestamp::now(),
        })
    }

    /// Waits for the lock. The library sends heartbeats automatically.
    pub async fn acquire(&mut self) -> Result<AcquireOutcome> {
        let prefix = LockPrefix::new_custom(self.prefix.clone(), "lock-")?;
        let options = LockOptions::new(Acls::anyone_all());
        let held = match self.client.lock(prefix, b"", options).await {
            Ok(held) => held,
            Err(Error::SessionExpired | Error::RuntimeInconsistent | Error::Timeout) => {
                return Ok(AcquireOutcome::SessionExpired);
            }
            Err(error) => return Err(error).context("failed to acquire the lock"),
        };
        self.znode = held.lock_path().to_owned();
        // Dropping the guard would delete the znode, but `release` does that explicitly.
        std::mem::forget(held);
        let (sent, stat) = loop {
            let sent = Timestamp::now();
            match self.client.check_stat(&self.znode).await {
                Ok(stat) => break (sent, stat),
                Err(Error::ConnectionLoss) => sleep(self.request_timeout).await,
                Err(Error::SessionExpired) => return Ok(AcquireOutcome::SessionExpired),
                Err(error) => return Err(error).context("failed to stat the lock's znode"),
            }
        };
        let Some(stat) = stat else {
            return Ok(AcquireOutcome::SessionExpired);
        };
        self.last_acked_request = sent;
        self.lease_state.extend(sent.after(self.session_timeout));
        let token = Some(stat.czxid as u64);
        Ok(AcquireOutcome::Acquired(Grant { lease: self.session_timeout, token }))
    }

    /// Sends heartbeats at intervals of one third of the session timeout, and reports changes in
    /// the session state.
    pub async fn keep_alive(&self) -> Result<()> {
        tokio::join!(self.watch_session(), self.send_heartbeats());
        Ok(())
    }

    /// Copies the library's session state into the lease state.
    async fn watch_session(&self) {
        let mut states = self.client.state_watcher();
        let mut state = states.state();
        loop {
            match state {
                SessionState::SyncConnected | SessionState::ConnectedReadOnly => {
                    self.lease_state.set_disconnected(false);
                }
                SessionState::Disconnected => self.lease_state.set_disconnected(true),
                SessionState::Expired | SessionState::AuthFailed | SessionState::Closed => {
                    self.lease_state.mark_lost();
                    return;
                }
            }
            state = states.changed().await;
        }
    }

    /// Sends heartbeats and extends the local lease deadline after each reply. The library's
    /// built-in heartbeats cannot be used for this, because it sends them only when idle and does
    /// not report them.
    async fn send_heartbeats(&self) {
        let mut next = self.last_acked_request.after(self.session_timeout / 3);
        loop {
            sleep_until(next).await;
            let sent = Timestamp::now();
            match timeout(self.request_timeout, self.client.check_stat(&self.znode)).await {
                Ok(Ok(Some(_))) => {
                    self.lease_state.extend(sent.after(self.session_timeout));
                    next = sent.after(self.session_timeout / 3);
                }
                Ok(Ok(None) | Err(Error::SessionExpired)) => {
                    self.lease_state.mark_lost();
                    return;
                }
                Ok(Err(_)) | Err(_) => next = sent.after(self.request_timeout),
            }
        }
    }

    /// Deletes the client's znode. Retries until the service confirms or the session ends.
    pub async fn release(&mut self) -> Result<()> {
        loop {
            match self.client.delete(&self.znode, None).await {
                Ok(()) | Err(Error::NoNode | Error::SessionExpired | Error::Timeout) => {
                    return Ok(());
                }
                Err(_) => sleep(self.request_timeout).await,
            }
        }
    }
}
