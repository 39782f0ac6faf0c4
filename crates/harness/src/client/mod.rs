//! The built-in client, which runs in its own process. It acquires the lock, reads, works, writes
//! and releases the lock.
//!
//! All calls to the lock service, including heartbeats, run on one thread. With `renew=off`, the
//! client does its work on the same thread, so no heartbeats are sent while it works. That is the
//! bug that `renew=off` stands for in the model. With `renew=on`, the work runs on a separate
//! thread.

mod etcd;
mod job;
mod lease_state;
mod redis;
mod zookeeper;

use std::sync::Arc;

use anyhow::{Context as _, Result};
use job::Job;
use lease_state::{LeaseState, emit_event, wait_for_go_ahead};

use crate::protocol::{ClientAbortReason, ClientConfig, ClientEventKind, ClientKind, Grant};

/// The result of trying to acquire the lock.
enum AcquireOutcome {
    Acquired(Grant),
    /// The session expired before the client acquired the lock.
    SessionExpired,
}

/// The client side of a lock service's protocol.
#[expect(clippy::large_enum_variant, reason = "only a few instances exist")]
enum Lock {
    Etcd(etcd::EtcdLock),
    ZooKeeper(zookeeper::ZooKeeperLock),
    Redis(redis::RedisLock),
}

impl Lock {
    async fn connect(
        config: &ClientConfig,
        index: usize,
        lease_state: Arc<LeaseState>,
    ) -> Result<Lock> {
        Ok(match config.service {
            ClientKind::Etcd => {
                Lock::Etcd(etcd::EtcdLock::connect(config, index, lease_state).await?)
            }
            ClientKind::ZooKeeper => Lock::ZooKeeper(
                zookeeper::ZooKeeperLock::connect(config, index, lease_state).await?,
            ),
            ClientKind::Redis => Lock::Redis(redis::RedisLock::connect(config, lease_state).await?),
        })
    }

    async fn acquire(&mut self) -> Result<AcquireOutcome> {
        match self {
            Lock::Etcd(lock) => lock.acquire().await,
            Lock::ZooKeeper(lock) => lock.acquire().await,
            Lock::Redis(lock) => lock.acquire().await,
        }
    }

    /// Renews the lease for as long as the future is polled, and reports each renewal.
    async fn keep_alive(&self) -> Result<()> {
        match self {
            Lock::Etcd(lock) => lock.keep_alive().await,
            Lock::ZooKeeper(lock) => lock.keep_alive().await,
            Lock::Redis(lock) => lock.keep_alive().await,
        }
    }

    async fn release(&mut self) -> Result<()> {
        match self {
            Lock::Etcd(lock) => lock.release().await,
            Lock::ZooKeeper(lock) => lock.release().await,
            Lock::Redis(lock) => lock.release().await,
        }
    }
}

/// Runs a client process. `config` is a [`ClientConfig`] in JSON, and `index` identifies the client
/// (0 for A).
///
/// # Errors
///
/// Fails if an argument is invalid or the client hits an unrecoverable error.
pub fn run(config: &str, index: &str) -> Result<()> {
    let config: ClientConfig =
        serde_json::from_str(config).context("invalid client configuration")?;
    let index: usize = index.parse().context("invalid client index")?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let result = runtime.block_on(run_client(config, index));
    // Do not wait for the libraries' background tasks.
    runtime.shutdown_background();
    result
}

async fn run_client(config: ClientConfig, index: usize) -> Result<()> {
    let lease_state = Arc::new(LeaseState::default());
    let job = Job::connect(config.clone(), index, lease_state.clone())?;
    let mut lock = Lock::connect(&config, index, lease_state).await?;
    emit_event(ClientEventKind::Ready);
    tokio::task::spawn_blocking(wait_for_go_ahead).await??;

    emit_event(ClientEventKind::Requested);
    let AcquireOutcome::Acquired(grant) = lock.acquire().await? else {
        emit_event(ClientEventKind::Aborted { reason: ClientAbortReason::SessionExpired });
        return Ok(());
    };
    if config.renew {
        let working = tokio::task::spawn_blocking(move || job.run(grant));
        tokio::select! {
            worked = working => worked??,
            ended = keep_alive_forever(&lock) => ended?,
        }
    } else {
        job.run(grant)?;
    }
    emit_event(ClientEventKind::Releasing);
    lock.release().await?;
    emit_event(ClientEventKind::Finished);
    Ok(())
}

/// Keeps renewing the lease, and returns only on an error. If the lease is lost, the future never
/// completes, so the work continues without renewals.
async fn keep_alive_forever(lock: &Lock) -> Result<()> {
    lock.keep_alive().await?;
    std::future::pending().await
}
