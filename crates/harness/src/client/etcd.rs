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
    /// The time of the grant. From then on, the client checks once per second whether the lease has
    /// expired.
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
        // The connection is established lazily. Make a call now to keep the setup time out of the
        // run.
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

    /// Requests a lease, retrying until the service replies. A member without a leader drops the
    /// request, and reports the error only after 7 s.
    async fn grant_lease(&mut self) -> (Timestamp, Lease) {
        loop {
            let sent = Timestamp::now();
            // etcd names the key after the lease ID, so encode the client's index in the ID to
            // identify the key's owner.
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
                // A member that loses its leader drops the call, but the key keeps its queue
                // position.
                Err(_) => sleep(self.request_timeout).await,
            }
        }
    }

    /// Returns the create revision of the client's key, or `None` if the key is already gone.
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

    /// Renews the lease every third of its TTL until it is lost. Also checks once per second
    /// whether the TTL has elapsed since the last reply, as etcd's Go client does (`deadlineLoop`
    /// in `client/v3/lease.go`). The Rust client leaves that check to the caller.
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
