//! A lock of Redis: a key with a time to live on one server, or on a majority of several, as the
//! documentation of Redis describes both.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result};
use futures::future::join_all;
use redis::aio::MultiplexedConnection;
use redis::{Cmd, Value};
use tokio::time::{sleep, timeout};

use super::Attempt;
use super::standing::{Standing, say};
use crate::protocol::{ClientConfig, ClientEventKind, Grant};
use crate::time::{Stamp, sleep_until};

/// Deletes a key if it still has this value.
const RELEASE: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then \
                       return redis.call('del', KEYS[1]) else return 0 end";

/// Gives a key more time if it still has this value.
const EXTEND: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then \
                      return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end";

/// How long it may take to connect to a server.
const CONNECT: Duration = Duration::from_millis(500);

/// The protocol of one client.
pub struct Lock {
    servers: Vec<Server>,
    config: ClientConfig,
    standing: Arc<Standing>,
}

/// One server, and the connection to it if there is one.
struct Server {
    address: SocketAddr,
    connection: Mutex<Option<MultiplexedConnection>>,
}

impl Server {
    /// Waits at most `patience` for the answer. Connecting has a limit of its own: its round trips
    /// would use up Redlock's 50 ms, and a server that has just restarted would count as silent.
    async fn ask(&self, command: &Cmd, patience: Duration) -> Result<Value> {
        let open = self.connection.lock().unwrap_or_else(PoisonError::into_inner).clone();
        if let Some(mut connection) = open {
            match timeout(patience, command.query_async(&mut connection)).await? {
                // The server has dropped the connection since it was last used.
                Err(error) if error.is_unrecoverable_error() => self.keep(None),
                answer => return Ok(answer?),
            }
        }
        let client = redis::Client::open(format!("redis://{}", self.address))?;
        let mut connection = timeout(CONNECT, client.get_multiplexed_async_connection()).await??;
        self.keep(Some(connection.clone()));
        Ok(timeout(patience, command.query_async(&mut connection)).await??)
    }

    fn keep(&self, connection: Option<MultiplexedConnection>) {
        *self.connection.lock().unwrap_or_else(PoisonError::into_inner) = connection;
    }
}

/// The answers to a question that went to all servers.
struct Round {
    sent: Stamp,
    agreed: usize,
    answered: usize,
}

impl Lock {
    /// Connects a client to all servers.
    pub async fn connect(config: &ClientConfig, standing: Arc<Standing>) -> Result<Lock> {
        let server = |&address| Server { address, connection: Mutex::default() };
        let servers: Vec<Server> = config.servers.iter().map(server).collect();
        for server in &servers {
            server.ask(&redis::cmd("PING"), CONNECT).await.context("Redis does not answer")?;
        }
        Ok(Lock { servers, config: config.clone(), standing })
    }

    fn majority(&self) -> usize {
        self.servers.len() / 2 + 1
    }

    /// Asks all servers at once, and waits at most `patience` for each answer.
    async fn put(&self, command: &Cmd, patience: Duration) -> Round {
        let sent = Stamp::now();
        let asked = self.servers.iter().map(|server| server.ask(command, patience));
        let answers = join_all(asked).await;
        let answered = answers.iter().filter(|answer| answer.is_ok()).count();
        let agreed =
            answers.iter().filter(|answer| matches!(answer, Ok(Value::Okay | Value::Int(1))));
        Round { sent, agreed: agreed.count(), answered }
    }

    /// How long a round takes at the most: a single server is asked again when it does not answer.
    fn patience(&self) -> Duration {
        if self.servers.len() == 1 { self.config.patience } else { self.config.server_timeout }
    }

    /// Until when a lock lasts that was asked for at `sent`.
    fn until(&self, sent: Stamp) -> Stamp {
        sent.after(self.config.lease.saturating_sub(self.config.drift_allowance))
    }

    /// Asks for the lock until a majority of the servers give it.
    pub async fn acquire(&mut self) -> Result<Attempt> {
        let mut set = redis::cmd("SET");
        set.arg(&self.config.lock).arg(&self.config.value).arg("NX");
        set.arg("PX").arg(self.config.lease.as_millis() as u64);
        loop {
            let round = self.put(&set, self.patience()).await;
            let until = self.until(round.sent);
            if round.agreed >= self.majority() && Stamp::now() < until {
                self.standing.extend(until);
                return Ok(Attempt::Acquired(Grant { lease: self.config.lease, token: None }));
            }
            // A server that did not answer may have stored the key all the same, and one that said
            // yes has stored it, even if too late.
            let unsure = round.answered < self.servers.len() || round.agreed > 0;
            let quarter = self.config.retry.as_micros() as u64 / 4;
            let retry_in = self.config.retry + Duration::from_micros(fastrand::u64(0..=quarter));
            let (won, answered) = (round.agreed as u8, round.answered as u8);
            say(ClientEventKind::Refused { won, answered, retry_in });
            let retry_at = Stamp::now().after(retry_in);
            if self.servers.len() > 1 || unsure {
                self.put(&self.deletion(), self.patience()).await;
            }
            sleep_until(retry_at).await;
            say(ClientEventKind::Asked);
        }
    }

    /// Extends the lock at every third of the lease, for as long as it is there.
    pub async fn heartbeats(&self) -> Result<()> {
        let mut extend = redis::cmd("EVAL");
        extend.arg(EXTEND).arg(1).arg(&self.config.lock).arg(&self.config.value);
        extend.arg(self.config.lease.as_millis() as u64);
        let mut next = Stamp::now().after(self.config.lease / 3);
        loop {
            sleep_until(next).await;
            let round = self.put(&extend, self.patience()).await;
            let until = self.until(round.sent);
            if round.agreed >= self.majority() && Stamp::now() < until {
                self.standing.extend(until);
                next = round.sent.after(self.config.lease / 3);
            } else if round.answered == self.servers.len() && round.agreed < self.majority() {
                self.standing.lose();
                return Ok(());
            } else {
                next = round.sent.after(self.config.patience);
            }
        }
    }

    fn deletion(&self) -> Cmd {
        if self.config.naive_release {
            let mut delete = redis::cmd("DEL");
            delete.arg(&self.config.lock);
            return delete;
        }
        let mut delete = redis::cmd("EVAL");
        delete.arg(RELEASE).arg(1).arg(&self.config.lock).arg(&self.config.value);
        delete
    }

    /// Deletes the keys. A single server is asked again until it has answered; of several, those
    /// that do not answer keep the key until it ends by itself.
    pub async fn release(&mut self) -> Result<()> {
        let deletion = self.deletion();
        loop {
            let round = self.put(&deletion, self.patience()).await;
            if round.answered == self.servers.len() || self.servers.len() > 1 {
                return Ok(());
            }
            sleep(self.config.patience.saturating_sub(Stamp::now().since(round.sent))).await;
        }
    }
}
