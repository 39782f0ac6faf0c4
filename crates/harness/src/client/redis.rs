//! A Redis lock: a key with a TTL on one server, or on a majority of several (Redlock). Both follow
//! the Redis documentation.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result};
use futures::future::join_all;
use redis::aio::MultiplexedConnection;
use redis::{Cmd, Value};
use tokio::time::{sleep, timeout};

use super::AcquireOutcome;
use super::lease_state::{LeaseState, emit_event};
use crate::protocol::{ClientConfig, ClientEventKind, Grant};
use crate::time::{Timestamp, sleep_until};

/// Deletes the key if it still has the given value.
const RELEASE_SCRIPT: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then \
                       return redis.call('del', KEYS[1]) else return 0 end";

/// Resets the key's TTL if it still has the given value.
const EXTEND_SCRIPT: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then \
                      return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end";

/// The timeout for connecting to a server.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(500);

/// The Redis lock protocol for one client.
pub struct RedisLock {
    servers: Vec<Server>,
    config: ClientConfig,
    lease_state: Arc<LeaseState>,
}

/// A Redis server and the connection to it, if one is open.
struct Server {
    address: SocketAddr,
    connection: Mutex<Option<MultiplexedConnection>>,
}

impl Server {
    /// Sends a command, and waits up to `max_wait` for the reply. Connecting does not count toward
    /// `max_wait`. Otherwise, the handshake would use up Redlock's 50 ms timeout, and a server that
    /// had just restarted would appear unresponsive.
    async fn request(&self, command: &Cmd, max_wait: Duration) -> Result<Value> {
        let open = self.connection.lock().unwrap_or_else(PoisonError::into_inner).clone();
        if let Some(mut connection) = open {
            match timeout(max_wait, command.query_async(&mut connection)).await? {
                // The server has dropped the connection since it was last used.
                Err(error) if error.is_unrecoverable_error() => self.set_connection(None),
                reply => return Ok(reply?),
            }
        }
        let client = redis::Client::open(format!("redis://{}", self.address))?;
        let mut connection =
            timeout(CONNECT_TIMEOUT, client.get_multiplexed_async_connection()).await??;
        self.set_connection(Some(connection.clone()));
        Ok(timeout(max_wait, command.query_async(&mut connection)).await??)
    }

    fn set_connection(&self, connection: Option<MultiplexedConnection>) {
        *self.connection.lock().unwrap_or_else(PoisonError::into_inner) = connection;
    }
}

/// A summary of the replies to a command that was sent to all servers.
struct BroadcastResult {
    sent_at: Timestamp,
    succeeded: usize,
    replied: usize,
}

impl RedisLock {
    /// Connects to all servers.
    pub async fn connect(config: &ClientConfig, lease_state: Arc<LeaseState>) -> Result<RedisLock> {
        let server = |&address| Server { address, connection: Mutex::default() };
        let servers: Vec<Server> = config.servers.iter().map(server).collect();
        for server in &servers {
            server
                .request(&redis::cmd("PING"), CONNECT_TIMEOUT)
                .await
                .context("Redis is not responding")?;
        }
        Ok(RedisLock { servers, config: config.clone(), lease_state })
    }

    fn majority(&self) -> usize {
        self.servers.len() / 2 + 1
    }

    /// Sends a command to all servers concurrently, and waits up to `max_wait` for each reply.
    async fn broadcast(&self, command: &Cmd, max_wait: Duration) -> BroadcastResult {
        let sent_at = Timestamp::now();
        let requests = self.servers.iter().map(|server| server.request(command, max_wait));
        let replies = join_all(requests).await;
        let replied = replies.iter().filter(|reply| reply.is_ok()).count();
        let successes =
            replies.iter().filter(|reply| matches!(reply, Ok(Value::Okay | Value::Int(1))));
        BroadcastResult { sent_at, succeeded: successes.count(), replied }
    }

    /// Returns how long to wait for a reply. With several servers (Redlock), this is the shorter
    /// per-server timeout.
    fn request_timeout(&self) -> Duration {
        if self.servers.len() == 1 {
            self.config.request_timeout
        } else {
            self.config.server_timeout
        }
    }

    /// Returns the local lease deadline for a request that was sent at `sent`.
    fn local_deadline(&self, sent: Timestamp) -> Timestamp {
        sent.after(self.config.lease.saturating_sub(self.config.drift_allowance))
    }

    /// Requests the lock, retrying until a majority of the servers grant it.
    pub async fn acquire(&mut self) -> Result<AcquireOutcome> {
        let mut set = redis::cmd("SET");
        set.arg(&self.config.lock).arg(&self.config.value).arg("NX");
        set.arg("PX").arg(self.config.lease.as_millis() as u64);
        loop {
            let round = self.broadcast(&set, self.request_timeout()).await;
            let until = self.local_deadline(round.sent_at);
            if round.succeeded >= self.majority() && Timestamp::now() < until {
                self.lease_state.extend(until);
                return Ok(AcquireOutcome::Acquired(Grant {
                    lease: self.config.lease,
                    token: None,
                }));
            }
            // A server that did not reply may still have stored the key, and a server that granted
            // the lock has stored it even if the reply came too late.
            let may_own_key = round.replied < self.servers.len() || round.succeeded > 0;
            let max_jitter = self.config.retry_delay.as_micros() as u64 / 4;
            let retry_in =
                self.config.retry_delay + Duration::from_micros(fastrand::u64(0..=max_jitter));
            let (granted, replied) = (round.succeeded as u8, round.replied as u8);
            emit_event(ClientEventKind::Denied { granted, replied, retry_in });
            let retry_at = Timestamp::now().after(retry_in);
            if self.servers.len() > 1 || may_own_key {
                self.broadcast(&self.release_command(), self.request_timeout()).await;
            }
            sleep_until(retry_at).await;
            emit_event(ClientEventKind::Requested);
        }
    }

    /// Renews the lease at intervals of one third of its duration, until the lock is lost.
    pub async fn keep_alive(&self) -> Result<()> {
        let mut extend = redis::cmd("EVAL");
        extend.arg(EXTEND_SCRIPT).arg(1).arg(&self.config.lock).arg(&self.config.value);
        extend.arg(self.config.lease.as_millis() as u64);
        let mut next = Timestamp::now().after(self.config.lease / 3);
        loop {
            sleep_until(next).await;
            let round = self.broadcast(&extend, self.request_timeout()).await;
            let until = self.local_deadline(round.sent_at);
            if round.succeeded >= self.majority() && Timestamp::now() < until {
                self.lease_state.extend(until);
                next = round.sent_at.after(self.config.lease / 3);
            } else if round.replied == self.servers.len() && round.succeeded < self.majority() {
                self.lease_state.mark_lost();
                return Ok(());
            } else {
                next = round.sent_at.after(self.config.request_timeout);
            }
        }
    }

    fn release_command(&self) -> Cmd {
        if self.config.naive_release {
            let mut delete = redis::cmd("DEL");
            delete.arg(&self.config.lock);
            return delete;
        }
        let mut delete = redis::cmd("EVAL");
        delete.arg(RELEASE_SCRIPT).arg(1).arg(&self.config.lock).arg(&self.config.value);
        delete
    }

    /// Releases the lock by deleting its key from every server. With a single server, retries until
    /// the server replies. With several, tries only once and leaves any remaining keys to expire.
    pub async fn release(&mut self) -> Result<()> {
        let deletion = self.release_command();
        loop {
            let round = self.broadcast(&deletion, self.request_timeout()).await;
            if round.replied == self.servers.len() || self.servers.len() > 1 {
                return Ok(());
            }
            sleep(
                self.config.request_timeout.saturating_sub(Timestamp::now().since(round.sent_at)),
            )
            .await;
        }
    }
}
