//! A client, which is a process of its own: gets the lock, reads, works, writes, gives it back.
//!
//! Everything that goes through the lock service runs on one thread, as do the heartbeats. A client
//! that does not renew does its work on that very thread, so that the heartbeats stop: that is the
//! mistake that the model's `renew=off` stands for. One that renews works on a thread of its own.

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

/// How the attempt to get the lock ended.
enum AcquireOutcome {
    Acquired(Grant),
    /// The session was over before the client had the lock.
    SessionExpired,
}

/// The client's side of the protocol with the lock service.
#[expect(clippy::large_enum_variant, reason = "there are only a few of them")]
enum Lock {
    Etcd(etcd::EtcdLock),
    ZooKeeper(zookeeper::ZooKeeperLock),
    Redis(redis::RedisLock),
}

impl Lock {
    async fn connect(
        config: &ClientConfig,
        number: usize,
        standing: Arc<LeaseState>,
    ) -> Result<Lock> {
        Ok(match config.service {
            ClientKind::Etcd => {
                Lock::Etcd(etcd::EtcdLock::connect(config, number, standing).await?)
            }
            ClientKind::ZooKeeper => {
                Lock::ZooKeeper(zookeeper::ZooKeeperLock::connect(config, number, standing).await?)
            }
            ClientKind::Redis => Lock::Redis(redis::RedisLock::connect(config, standing).await?),
        })
    }

    async fn acquire(&mut self) -> Result<AcquireOutcome> {
        match self {
            Lock::Etcd(lock) => lock.acquire().await,
            Lock::ZooKeeper(lock) => lock.acquire().await,
            Lock::Redis(lock) => lock.acquire().await,
        }
    }

    /// Keeps the lease alive for as long as it is polled, and says so.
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

/// Carries out an order, which is given in JSON, as the client with this number, from 0 for A. This
/// is all that a client's process does.
///
/// # Errors
///
/// If the configuration cannot be read, or something fails that a client cannot deal with.
pub fn run(config: &str, number: &str) -> Result<()> {
    let config: ClientConfig =
        serde_json::from_str(config).context("the configuration cannot be read")?;
    let number: usize = number.parse().context("clients have numbers")?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let result = runtime.block_on(run_client(config, number));
    // The run does not wait for what the libraries still do in the background.
    runtime.shutdown_background();
    result
}

async fn run_client(config: ClientConfig, number: usize) -> Result<()> {
    let standing = Arc::new(LeaseState::default());
    let job = Job::connect(config.clone(), number, standing.clone())?;
    let mut lock = Lock::connect(&config, number, standing).await?;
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

/// Heartbeats that go on until they fail; the work goes on without them when the lease is lost.
async fn keep_alive_forever(lock: &Lock) -> Result<()> {
    lock.keep_alive().await?;
    std::future::pending().await
}
