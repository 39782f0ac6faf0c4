//! A lock of ZooKeeper: a session, and the lock recipe of the client library.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tokio::time::{sleep, timeout};
use zookeeper_client::{Acls, Client, Error, LockOptions, LockPrefix, SessionState};

use super::AcquireOutcome;
use super::lease_state::LeaseState;
use crate::protocol::{ClientConfig, Grant};
use crate::time::{Timestamp, sleep_until};

/// The protocol of one client.
pub struct ZooKeeperLock {
    client: Client,
    /// What the name of the client's znode begins with.
    prefix: String,
    session_timeout: Duration,
    request_timeout: Duration,
    lease_state: Arc<LeaseState>,
    /// The client's own znode.
    znode: String,
    /// When the last request was sent that was answered.
    last_acked_request: Timestamp,
}

impl ZooKeeperLock {
    /// Connects a client, which gives it a session.
    pub async fn connect(
        config: &ClientConfig,
        number: usize,
        lease_state: Arc<LeaseState>,
    ) -> Result<ZooKeeperLock> {
        let servers: Vec<String> = config.servers.iter().map(ToString::to_string).collect();
        let client = Client::connector()
            .with_session_timeout(config.lease)
            .connect(&servers.join(","))
            .await
            .context("ZooKeeper does not answer")?;
        let session_timeout = client.session_timeout();
        Ok(ZooKeeperLock {
            client,
            prefix: format!("/{}/lock-{number}-", config.lock),
            session_timeout,
            request_timeout: config.request_timeout,
            lease_state,
            znode: String::new(),
            last_acked_request: Timestamp::now(),
        })
    }

    /// Waits for the lock. The library sends heartbeats by itself.
    pub async fn acquire(&mut self) -> Result<AcquireOutcome> {
        let prefix = LockPrefix::new_custom(self.prefix.clone(), "lock-")?;
        let options = LockOptions::new(Acls::anyone_all());
        let held = match self.client.lock(prefix, b"", options).await {
            Ok(held) => held,
            Err(Error::SessionExpired | Error::RuntimeInconsistent | Error::Timeout) => {
                return Ok(AcquireOutcome::SessionExpired);
            }
            Err(error) => return Err(error).context("no lock was to be had"),
        };
        self.znode = held.lock_path().to_owned();
        // The library deletes the znode when this is dropped; here that is done by `release`.
        std::mem::forget(held);
        let (sent, stat) = loop {
            let sent = Timestamp::now();
            match self.client.check_stat(&self.znode).await {
                Ok(stat) => break (sent, stat),
                Err(Error::ConnectionLoss) => sleep(self.request_timeout).await,
                Err(Error::SessionExpired) => return Ok(AcquireOutcome::SessionExpired),
                Err(error) => return Err(error).context("the lock cannot be looked at"),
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

    /// Sends signs of life at every third of the timeout, and says what the library finds out.
    pub async fn keep_alive(&self) -> Result<()> {
        tokio::join!(self.watch_session(), self.send_heartbeats());
        Ok(())
    }

    /// Notes what the library says about the session.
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

    /// The library's own heartbeats come when there is nothing else to send, and it does not say
    /// when. These are visible, so that it is known until when the client may rely on its lock.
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

    /// Deletes the client's znode, again and again until the service has heard of it.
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
