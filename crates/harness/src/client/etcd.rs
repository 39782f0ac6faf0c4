//! An etcd lock, built on a lease and the server's lock API.

use std::cell::Cell;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use etcd_client::{Client, ConnectOptions, Error, LeaseGrantOptions, LockOptions};
use futures::future::{Either, select};
use tokio::time::{sleep, timeout};

use super::AcquireOutcome;
use super::lease_state::LeaseState;
use crate::protocol::{ClientConfig, Grant};
use crate::time::{Timestamp, sleep_until};

/// The gRPC status code `NOT_FOUND`.
const NOT_FOUND: i32 = 5;

/// The etcd lock protocol for one client.
pub struct EtcdLock {
    client: Client,
    client_index: usize,
    name: String,
    requested_ttl: Duration,
    request_timeout: Duration,
    lease_state: Arc<LeaseState>,
    lease: Option<Lease>,
}

struct Lease {
    id: i64,
    ttl: Duration,
    /// The time at which etcd granted the lease. From then on, the client checks once per second
    /// whether the lease has expired.
    granted_at: Timestamp,
    /// The time of the service's last reply.
    last_reply_at: Cell<Timestamp>,
}

enum RenewalOutcome {
    Renewed,
    NoReply,
    Lost,
}

impl EtcdLock {
    /// Connects to etcd.
    pub async fn connect(
        config: &ClientConfig,
        client_index: usize,
        lease_state: Arc<LeaseState>,
    ) -> Result<EtcdLock> {
        let endpoints: Vec<String> = config.servers.iter().map(ToString::to_string).collect();
        // A dead member must not block calls to the other members.
        let options = ConnectOptions::new().with_connect_timeout(config.request_timeout);
        let mut client = Client::connect(endpoints, Some(options)).await?;
        // The library connects lazily. Make a call now, so that connecting does not affect the
        // timing of the run.
        client.get(config.lock.as_str(), None).await.context("etcd is not responding")?;
        let (requested_ttl, request_timeout) = (config.lease, config.request_timeout);
        let name = config.lock.clone();
        Ok(EtcdLock {
            client,
            client_index,
            name,
            requested_ttl,
            request_timeout,
            lease_state,
            lease: None,
        })
    }

    /// Waits for the lock while keeping the lease alive.
    pub async fn acquire(&mut self) -> Result<AcquireOutcome> {
        let (sent, lease) = self.grant_lease().await;
        self.lease_state.extend(sent.after(lease.ttl));
        let (id, ttl) = (lease.id, lease.ttl);
        self.lease = Some(lease);

        let key = {
            let locking = std::pin::pin!(self.lock(id));
            let renewing = std::pin::pin!(self.keep_alive());
            match select(locking, renewing).await {
                Either::Left((locked, _)) => locked?,
                // Renewals have stopped, but the service may still reply to the lock call.
                Either::Right((renewed, locking)) => {
                    renewed?;
                    locking.await?
                }
            }
        };
        let Some(key) = key else {
            return Ok(AcquireOutcome::SessionExpired);
        };
        // Renew once, so that the time spent in the queue does not count against the lease.
        let (token, _) = tokio::join!(self.token(&key), self.renew());
        Ok(AcquireOutcome::Acquired(Grant { lease: ttl, token }))
    }

    /// Requests a lease, and retries until etcd replies. Each attempt has a timeout, because a
    /// member without a leader drops the request and takes 7 s to report an error.
    async fn grant_lease(&mut self) -> (Timestamp, Lease) {
        loop {
            let sent = Timestamp::now();
            // etcd names the lock key after the lease ID. Put the client's index in the ID, so that
            // the harness can tell which client owns a key.
            let id = fastrand::i64(1 << 40..1 << 58) << 4 | self.client_index as i64;
            let options = LeaseGrantOptions::new().with_id(id);
            let request = self.client.lease_grant(ceil_seconds(self.requested_ttl), Some(options));
            if let Ok(Ok(granted)) = timeout(self.request_timeout, request).await {
                let ttl = Duration::from_secs(granted.ttl().max(0) as u64);
                let replied_at = Timestamp::now();
                let lease = Lease {
                    id: granted.id(),
                    ttl,
                    granted_at: replied_at,
                    last_reply_at: Cell::new(replied_at),
                };
                return (sent, lease);
            }
            sleep_until(sent.after(self.request_timeout)).await;
        }
    }

    /// Requests the lock, retrying until the service replies. Returns the client's key, or `None`
    /// if the lease has expired.
    async fn lock(&self, lease: i64) -> Result<Option<Vec<u8>>> {
        let mut client = self.client.clone();
        loop {
            let options = LockOptions::new().with_lease(lease);
            match client.lock(self.name.as_str(), Some(options)).await {
                Ok(locked) => return Ok(Some(locked.key().to_vec())),
                Err(error) if is_lease_expired(&error) => return Ok(None),
                // The call fails if the member loses its leader. Retrying is safe, because the
                // client's key keeps its position in the queue.
                Err(_) => sleep(self.request_timeout).await,
            }
        }
    }

    /// Returns the fencing token, which is the create revision of the client's key, or `None` if
    /// the key no longer exists.
    async fn token(&self, key: &[u8]) -> Option<u64> {
        let mut client = self.client.clone();
        loop {
            let sent = Timestamp::now();
            if let Ok(Ok(found)) = timeout(self.request_timeout, client.get(key, None)).await {
                return found.kvs().first().map(|kv| kv.create_revision() as u64);
            }
            sleep_until(sent.after(self.request_timeout)).await;
        }
    }

    /// Renews the lease at intervals of one third of its TTL, until the lease is lost.
    ///
    /// Once per second, it also checks whether a full TTL has passed since the last reply, and
    /// treats the lease as lost if so. etcd's Go client does the same (`deadlineLoop` in
    /// `client/v3/lease.go`), but the Rust client leaves this check to the caller.
    pub async fn keep_alive(&self) -> Result<()> {
        let Some(lease) = &self.lease else {
            return Ok(());
        };
        let mut next = lease.last_reply_at.get().after(lease.ttl / 3);
        loop {
            let seconds = Timestamp::now().since(lease.granted_at).as_secs();
            let check_at = lease.granted_at.after(Duration::from_secs(seconds + 1));
            sleep_until(next.min(check_at)).await;
            let is_check_due = Timestamp::now() >= check_at;
            if is_check_due && Timestamp::now() >= lease.last_reply_at.get().after(lease.ttl) {
                self.lease_state.mark_lost();
                return Ok(());
            }
            if Timestamp::now() < next {
                continue;
            }
            match self.renew().await {
                RenewalOutcome::Renewed => next = lease.last_reply_at.get().after(lease.ttl / 3),
                RenewalOutcome::NoReply => next = Timestamp::now(),
                RenewalOutcome::Lost => {
                    self.lease_state.mark_lost();
                    return Ok(());
                }
            }
        }
    }

    async fn renew(&self) -> RenewalOutcome {
        let Some(lease) = &self.lease else {
            return RenewalOutcome::Lost;
        };
        let sent = Timestamp::now();
        let mut client = self.client.clone();
        match timeout(self.request_timeout, client.lease_keep_alive(lease.id)).await {
            Ok(Ok(_)) => {
                lease.last_reply_at.set(Timestamp::now());
                self.lease_state.extend(sent.after(lease.ttl));
                RenewalOutcome::Renewed
            }
            // The library returns this error when the service does not know the lease.
            Ok(Err(Error::LeaseKeepAliveError(_))) => RenewalOutcome::Lost,
            Ok(Err(_)) => {
                sleep_until(sent.after(self.request_timeout)).await;
                RenewalOutcome::NoReply
            }
            Err(_) => RenewalOutcome::NoReply,
        }
    }

    /// Revokes the lease, which deletes the key. Retries until the service confirms.
    pub async fn release(&mut self) -> Result<()> {
        let Some(lease) = &self.lease else {
            return Ok(());
        };
        loop {
            match timeout(self.request_timeout, self.client.lease_revoke(lease.id)).await {
                Ok(Ok(_)) => return Ok(()),
                Ok(Err(Error::GRpcStatus(status))) if status.code() as i32 == NOT_FOUND => {
                    return Ok(());
                }
                Ok(Err(_)) => sleep(self.request_timeout).await,
                Err(_) => {}
            }
        }
    }
}

/// Rounds a duration up to whole seconds, the unit of etcd's TTLs.
fn ceil_seconds(duration: Duration) -> i64 {
    duration.as_millis().div_ceil(1_000) as i64
}

/// Returns whether an error from the lock call means that the client's lease has expired.
fn is_lease_expired(error: &Error) -> bool {
    let Error::GRpcStatus(status) = error else {
        return false;
    };
    status.code() as i32 == NOT_FOUND || status.message().contains("session is expired")
}
