//! A lock of etcd: a lease, and the lock call of its server.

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

/// gRPC's code for something that does not exist.
const NOT_FOUND: i32 = 5;

/// The protocol of one client.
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
    /// When it was granted. Once a second from then on, the client checks whether it is over.
    granted_at: Timestamp,
    /// When the service has last answered.
    last_reply_at: Cell<Timestamp>,
}

enum RenewalOutcome {
    Renewed,
    NoReply,
    Lost,
}

impl EtcdLock {
    /// Connects a client.
    pub async fn connect(
        config: &ClientConfig,
        client_index: usize,
        lease_state: Arc<LeaseState>,
    ) -> Result<EtcdLock> {
        let endpoints: Vec<String> = config.servers.iter().map(ToString::to_string).collect();
        // A member that is gone must not hold up the calls to the others.
        let options = ConnectOptions::new().with_connect_timeout(config.request_timeout);
        let mut client = Client::connect(endpoints, Some(options)).await?;
        // The connection is made by the first call, and is not to be part of the run.
        client.get(config.lock.as_str(), None).await.context("etcd does not answer")?;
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

    /// Waits for the lock, with heartbeats.
    pub async fn acquire(&mut self) -> Result<AcquireOutcome> {
        let (sent, lease) = self.grant_lease().await;
        self.lease_state.extend(sent.after(lease.ttl));
        let (id, ttl) = (lease.id, lease.ttl);
        self.lease = Some(lease);

        let key = {
            let locking = std::pin::pin!(self.lock(id));
            let beating = std::pin::pin!(self.keep_alive());
            match select(locking, beating).await {
                Either::Left((locked, _)) => locked?,
                // The heartbeats have ended, but the service may still answer the call.
                Either::Right((beaten, locking)) => {
                    beaten?;
                    locking.await?
                }
            }
        };
        let Some(key) = key else {
            return Ok(AcquireOutcome::SessionExpired);
        };
        // The client renews once, so that its time in the queue does not count for the lease.
        let (token, _) = tokio::join!(self.token(&key), self.renew());
        Ok(AcquireOutcome::Acquired(Grant { lease: ttl, token }))
    }

    /// Asks for a lease, again and again until the service answers. A member that knows of no
    /// leader loses the request, and says so only after 7 s.
    async fn grant_lease(&mut self) -> (Timestamp, Lease) {
        loop {
            let sent = Timestamp::now();
            // The name of a key is that of its lease, so this is how to tell whose key it is.
            let id = fastrand::i64(1 << 40..1 << 58) << 4 | self.client_index as i64;
            let options = LeaseGrantOptions::new().with_id(id);
            let asking = self.client.lease_grant(ceil_seconds(self.requested_ttl), Some(options));
            if let Ok(Ok(granted)) = timeout(self.request_timeout, asking).await {
                let ttl = Duration::from_secs(granted.ttl().max(0) as u64);
                let heard = Timestamp::now();
                let lease = Lease {
                    id: granted.id(),
                    ttl,
                    granted_at: heard,
                    last_reply_at: Cell::new(heard),
                };
                return (sent, lease);
            }
            sleep_until(sent.after(self.request_timeout)).await;
        }
    }

    /// Calls for the lock until the service answers; none if it says that the lease is over.
    async fn lock(&self, lease: i64) -> Result<Option<Vec<u8>>> {
        let mut client = self.client.clone();
        loop {
            let options = LockOptions::new().with_lease(lease);
            match client.lock(self.name.as_str(), Some(options)).await {
                Ok(locked) => return Ok(Some(locked.key().to_vec())),
                Err(error) if is_lease_expired(&error) => return Ok(None),
                // A member that lost its leader drops the call; the key keeps its place.
                Err(_) => sleep(self.request_timeout).await,
            }
        }
    }

    /// The revision that created the client's key; none if that is gone already.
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

    /// Renews the lease at every third of it, for as long as it lives. Once a second it checks
    /// whether the lease must be over by now, as etcd's library for Go does (`client/v3/lease.go`,
    /// `deadlineLoop`). The library for Rust leaves that to its user.
    pub async fn keep_alive(&self) -> Result<()> {
        let Some(lease) = &self.lease else {
            return Ok(());
        };
        let mut next = lease.last_reply_at.get().after(lease.ttl / 3);
        loop {
            let seconds = Timestamp::now().since(lease.granted_at).as_secs();
            let look = lease.granted_at.after(Duration::from_secs(seconds + 1));
            sleep_until(next.min(look)).await;
            let looks = Timestamp::now() >= look;
            if looks && Timestamp::now() >= lease.last_reply_at.get().after(lease.ttl) {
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
            // This library says in this way that the service knows no such lease.
            Ok(Err(Error::LeaseKeepAliveError(_))) => RenewalOutcome::Lost,
            Ok(Err(_)) => {
                sleep_until(sent.after(self.request_timeout)).await;
                RenewalOutcome::NoReply
            }
            Err(_) => RenewalOutcome::NoReply,
        }
    }

    /// Revokes the lease, and with it the key, again and again until the service has heard of it.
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

/// A duration in whole seconds, as etcd counts them, rounded up.
fn ceil_seconds(duration: Duration) -> i64 {
    duration.as_millis().div_ceil(1_000) as i64
}

/// Whether an answer to the lock call says that the client's lease is over.
fn is_lease_expired(error: &Error) -> bool {
    let Error::GRpcStatus(status) = error else {
        return false;
    };
    status.code() as i32 == NOT_FOUND || status.message().contains("session is expired")
}
