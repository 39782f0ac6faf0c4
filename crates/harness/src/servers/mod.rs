//! Starts the real lock services, inspects their state, and injects server faults.

mod clock;
pub mod consul;
mod etcd;
pub mod kubernetes;
pub mod postgres;
mod process;
mod redis;
mod zookeeper;

use std::net::SocketAddr;
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, Result, bail, ensure};
pub use clock::ProcessClock;
use locksim_model::fault::ClockDirection;
use locksim_model::{FaultKind, ServerId, Service, ServiceKind, Setup};
use locksim_params::Keyword;
use process::Package;
pub use process::ServerProcess;
use tokio::net::TcpStream;
use tokio::process::Command;
use tokio::time::{sleep, timeout};

use crate::sandbox::Sandbox;
use crate::time::to_std;

/// How long to wait for a server to become ready.
pub const STARTUP_TIMEOUT: Duration = Duration::from_secs(60);

/// The timeout for one readiness check.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(2);

/// The smallest clock jump that can be verified.
const MIN_CLOCK_JUMP: Duration = Duration::from_secs(2);

/// The server configuration that a query requires.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServerSpec {
    service: ServiceKind,
    /// The number of servers to start, excluding a Redis replica.
    server_count: u8,
    /// ZooKeeper's `tickTime`.
    tick: Duration,
    /// ZooKeeper's `maxSessionTimeout`, if the query sets it.
    max_session: Option<Duration>,
    /// The lag of the Redis replica, if there is one.
    replication_lag: Option<Duration>,
    /// Whether the harness must be able to adjust a server's clock, to inject a clock jump.
    adjustable_clock: bool,
}

impl ServerSpec {
    /// Returns the server configuration that `setup` requires. If `replication_lag` is set, Redis
    /// gets a replica that lags by that amount.
    pub fn of(setup: &Setup, replication_lag: Option<Duration>) -> ServerSpec {
        let service = setup.service.kind();
        let needs_cluster = matches!(service, ServiceKind::Etcd | ServiceKind::ZooKeeper)
            && setup.faults.iter().any(|fault| fault.kind == FaultKind::Failover);
        let server_count = if needs_cluster { 3 } else { setup.servers() };
        let adjustable_clock = setup
            .faults
            .iter()
            .any(|fault| fault.kind == FaultKind::ClockJump && fault.target.server().is_some());
        let (tick, max_session) = if let Service::ZooKeeper(options) = setup.service {
            (to_std(options.tick), options.max_session.map(to_std))
        } else {
            (Duration::ZERO, None)
        };
        ServerSpec { service, server_count, tick, max_session, replication_lag, adjustable_clock }
    }
}

/// The running servers of one service. Dropping this value kills them.
#[expect(clippy::large_enum_variant, reason = "only a few instances exist")]
pub enum Servers {
    /// One or three etcd members.
    Etcd(etcd::Etcd),
    /// One or three ZooKeeper servers.
    ZooKeeper(zookeeper::ZooKeeper),
    /// Independent Redis servers, or a primary with a replica.
    Redis(redis::Redis),
}

impl Servers {
    /// Starts the servers, and waits until they are ready.
    ///
    /// # Errors
    ///
    /// Fails if a server is not installed or does not start.
    pub async fn start(sandbox: &Sandbox, spec: ServerSpec) -> Result<Servers> {
        let count = usize::from(spec.server_count);
        let starting = async {
            Ok(match spec.service {
                ServiceKind::Etcd => {
                    Servers::Etcd(etcd::Etcd::start(sandbox, count, spec.adjustable_clock).await?)
                }
                ServiceKind::ZooKeeper => {
                    let tick = spec.tick;
                    Servers::ZooKeeper(
                        zookeeper::ZooKeeper::start(
                            sandbox,
                            count,
                            tick,
                            spec.max_session,
                            spec.adjustable_clock,
                        )
                        .await?,
                    )
                }
                ServiceKind::Redis if let Some(lag) = spec.replication_lag => {
                    Servers::Redis(redis::Redis::start_with_replica(sandbox, lag).await?)
                }
                ServiceKind::Redis | ServiceKind::Redlock => Servers::Redis(
                    redis::Redis::start(sandbox, count, spec.adjustable_clock).await?,
                ),
                ServiceKind::Chubby => bail!("Chubby is not available outside Google"),
                ServiceKind::Kubernetes
                | ServiceKind::Postgres
                | ServiceKind::ShedLock
                | ServiceKind::Consul => bail!("this service has its own backend"),
            })
        };
        let name = spec.service.keyword();
        timeout(STARTUP_TIMEOUT, starting)
            .await
            .with_context(|| {
                format!("{name} did not respond within {} s", STARTUP_TIMEOUT.as_secs())
            })?
            .with_context(|| format!("failed to start {name}"))
    }

    /// Returns the addresses that clients connect to.
    pub fn addresses(&self) -> Vec<SocketAddr> {
        match self {
            Servers::Etcd(etcd) => etcd.addresses(),
            Servers::ZooKeeper(zookeeper) => zookeeper.addresses(),
            Servers::Redis(redis) => redis.addresses(),
        }
    }

    /// Returns the server processes.
    pub fn processes(&mut self) -> Vec<&mut ServerProcess> {
        match self {
            Servers::Etcd(etcd) => etcd.processes(),
            Servers::ZooKeeper(zookeeper) => zookeeper.processes(),
            Servers::Redis(redis) => redis.processes(),
        }
    }

    /// Kills the leader or primary so that another server takes over. Returns the new address if
    /// clients have to be redirected.
    ///
    /// # Errors
    ///
    /// Fails if there is no other server to take over.
    pub async fn fail_over(&mut self) -> Result<Option<SocketAddr>> {
        match self {
            Servers::Etcd(etcd) => etcd.kill_leader().map(|()| None),
            Servers::ZooKeeper(zookeeper) => zookeeper.kill_leader().map(|()| None),
            Servers::Redis(redis) => redis.promote_replica().await.map(Some),
        }
    }

    /// Revokes the holder's etcd lease, or deletes the lock key on every Redis server.
    ///
    /// # Errors
    ///
    /// Fails for ZooKeeper, where only the owner of a session can close it.
    pub async fn revoke(&self, sandbox: &Sandbox, lock: &str) -> Result<()> {
        match self {
            Servers::Etcd(etcd) => etcd.revoke_holder(sandbox, lock).await,
            Servers::Redis(redis) => redis.delete(lock).await,
            Servers::ZooKeeper(_) => bail!("a ZooKeeper session cannot be revoked"),
        }
    }

    /// Returns the holder's fencing token: the creation revision of its etcd key, or the czxid of its
    /// znode. Fails if the lock is free, or if the service has no tokens.
    pub async fn holder_token(&self, sandbox: &Sandbox, lock: &str) -> Result<u64> {
        match self {
            Servers::Etcd(etcd) => etcd.holder_field(sandbox, lock, "create_revision").await?,
            Servers::ZooKeeper(zookeeper) => zookeeper.holder_czxid(lock).await?,
            Servers::Redis(_) => bail!("Redis has no fencing tokens"),
        }
        .context("the lock has no holder")
    }

    /// Returns the holder's random value. Fails unless the first Redis server has the lock's key.
    pub async fn lock_value(&self, lock: &str) -> Result<String> {
        let Servers::Redis(redis) = self else { bail!("only Redis has lock values") };
        redis.get(lock).await
    }

    /// Moves a server's wall clock forward, and asks the server for the time to verify the jump.
    ///
    /// # Errors
    ///
    /// Fails if the clock cannot be adjusted, or if the jump is too small to verify.
    pub async fn jump_clock(&mut self, server: ServerId, by: Duration) -> Result<()> {
        ensure!(by >= MIN_CLOCK_JUMP, "clock jumps under {MIN_CLOCK_JUMP:?} cannot be verified");
        let clock = self.clock(server).context("the server's clock is not adjustable")?;
        clock.jump(ClockDirection::Forward, by)?;
        let expected = clock.offset_seconds() as f64;
        let measured = self.measure_clock_offset(server).await?;
        // etcd reports the time only in whole seconds.
        ensure!(
            (measured - expected).abs() < MIN_CLOCK_JUMP.as_secs_f64(),
            "the server's clock should be {expected} s ahead, but is {measured} s ahead"
        );
        Ok(())
    }

    fn clock(&mut self, server: ServerId) -> Option<&mut ProcessClock> {
        match self {
            Servers::Etcd(etcd) => etcd.clock(),
            Servers::ZooKeeper(zookeeper) => zookeeper.clock(),
            Servers::Redis(redis) => redis.clock(server.index()),
        }
    }

    /// Returns how many seconds the server's reported time is ahead of the system clock.
    async fn measure_clock_offset(&mut self, server: ServerId) -> Result<f64> {
        let reported = match self {
            Servers::Etcd(etcd) => etcd.wall_clock().await?,
            Servers::ZooKeeper(zookeeper) => zookeeper.wall_clock().await?,
            Servers::Redis(redis) => redis.wall_clock(server.index()).await?,
        };
        let now = SystemTime::now();
        Ok(match reported.duration_since(now) {
            Ok(ahead) => ahead.as_secs_f64(),
            Err(behind) => -behind.duration().as_secs_f64(),
        })
    }
}

/// Retries `attempt` until it succeeds or one of the processes exits. The caller must set an
/// overall timeout.
async fn retry_until_ready<'a, T, F: Future<Output = Result<T>>>(
    processes: impl IntoIterator<Item = &'a mut ServerProcess>,
    mut attempt: impl FnMut() -> F,
) -> Result<T> {
    let mut processes: Vec<&mut ServerProcess> = processes.into_iter().collect();
    loop {
        // A server that is still starting may accept a request and never reply.
        if let Ok(Ok(result)) = timeout(ATTEMPT_TIMEOUT, attempt()).await {
            return Ok(result);
        }
        for process in &mut processes {
            process.ensure_running()?;
        }
        sleep(Duration::from_millis(20)).await;
    }
}

/// Waits until a server accepts connections. The caller must set a timeout.
async fn wait_until_listening(process: &mut ServerProcess, address: SocketAddr) -> Result<()> {
    retry_until_ready([process], || async { Ok(TcpStream::connect(address).await.map(drop)?) })
        .await
}

/// Runs a command to completion. If it fails, the error includes its output.
pub async fn run_to_completion(command: &mut Command) -> Result<()> {
    read_output(command).await.map(drop)
}

/// Runs a command, and returns its standard output. If it fails, the error includes its output.
async fn read_output(command: &mut Command) -> Result<String> {
    let name = command.as_std().get_program().display().to_string();
    let output = command.output().await.with_context(|| format!("failed to start {name}"))?;
    ensure!(
        output.status.success(),
        "{name}: {}",
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat())
    );
    Ok(String::from_utf8_lossy(&output.stdout).into())
}
