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
use locksim_model::{ClientId, ClockDirection, Fault, FaultKind, Protocol, ServerId, ServiceKind};
use locksim_params::{Keyword, Resolved, Scenario};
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

const BLACK_BOX_ONLY_HINT: &str =
    "add the query to crates/conformance/clients.json and run `cargo xtask conformance clients`";

/// The smallest clock jump that can be verified.
const MIN_CLOCK_JUMP: Duration = Duration::from_secs(2);

/// A client's entry on a lock server: its place in the queue (etcd and ZooKeeper) or its lock key
/// (Redis).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct LockEntry {
    /// The position in the queue (lowest first), or zero if there is no queue.
    pub position: u64,
    /// The client that owns the entry.
    pub client: ClientId,
}

/// The server configuration that a query requires.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServerSpec {
    service: ServiceKind,
    /// The number of servers to start, including any that are needed only for a failover or an
    /// outage.
    server_count: u8,
    /// ZooKeeper's `tickTime`.
    tick: Duration,
    /// ZooKeeper's `maxSessionTimeout`, if the query sets it.
    max_session: Option<Duration>,
    /// The Redis replica's lag. If `None`, replication stops before the run begins.
    replication_lag: Option<Duration>,
    /// Whether the harness must be able to adjust a server's clock, to inject a clock jump.
    adjustable_clock: bool,
    /// Whether the run needs its own servers, because one of its faults affects a server.
    exclusive: bool,
}

impl ServerSpec {
    /// Returns the server configuration that a query requires.
    pub fn of(resolved: &Resolved) -> ServerSpec {
        let setup = resolved.setup();
        let faults = setup.faults;
        let any = |predicate: fn(&Fault) -> bool| faults.iter().any(predicate);
        let fails_over = any(|fault| fault.kind == FaultKind::Failover);
        let adjustable_clock =
            any(|fault| fault.kind == FaultKind::ClockJump && fault.target.server().is_some());
        let restarts = any(|fault| fault.kind == FaultKind::Restart);
        let has_outage = any(|fault| fault.kind == FaultKind::Outage);
        let server_count = match resolved.setup().service.kind() {
            ServiceKind::Etcd | ServiceKind::ZooKeeper if fails_over || has_outage => 3,
            ServiceKind::Redis if fails_over => 2,
            ServiceKind::Etcd
            | ServiceKind::ZooKeeper
            | ServiceKind::Redis
            | ServiceKind::Redlock
            | ServiceKind::Chubby
            | ServiceKind::Kubernetes
            | ServiceKind::Postgres
            | ServiceKind::ShedLock
            | ServiceKind::Consul => resolved.setup().servers(),
        };
        let (tick, max_session) = match setup.service {
            locksim_model::Service::ZooKeeper(it) => (to_std(it.tick), it.max_session.map(to_std)),
            _ => (Duration::ZERO, None),
        };
        let lag = if let Protocol::Keys(rules) = setup.profile().protocol {
            rules.replication_lag
        } else {
            None
        };
        // In the failover scenario, the replica must never receive the lock, however busy the
        // machine is.
        let replication_lag =
            lag.filter(|_| resolved.params().scenario != Scenario::Failover).map(to_std);
        // Each run uses a different lock name, so runs without server faults can share servers.
        let exclusive = fails_over || adjustable_clock || restarts || has_outage;
        ServerSpec {
            service: resolved.setup().service.kind(),
            server_count,
            tick,
            max_session,
            replication_lag,
            adjustable_clock,
            exclusive,
        }
    }

    /// Returns the server configuration for a run of example clients, in which an outage needs no
    /// cluster. If `replication_lag` is set, Redis gets a replica that lags by that amount.
    pub fn for_example_clients(
        resolved: &Resolved,
        replication_lag: Option<Duration>,
    ) -> ServerSpec {
        let (setup, spec) = (resolved.setup(), ServerSpec::of(resolved));
        let server_count = match replication_lag {
            Some(_) => 2,
            None if setup.faults.iter().any(|it| it.kind == FaultKind::Failover) => {
                spec.server_count
            }
            None => setup.servers(),
        };
        ServerSpec { server_count, replication_lag, ..spec }
    }

    /// Returns whether concurrent runs can share these servers.
    pub fn can_be_shared(self) -> bool {
        !self.exclusive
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
                ServiceKind::Redis if count == 2 => Servers::Redis(
                    redis::Redis::start_with_replica(sandbox, spec.replication_lag).await?,
                ),
                ServiceKind::Redis | ServiceKind::Redlock => Servers::Redis(
                    redis::Redis::start(sandbox, count, spec.adjustable_clock).await?,
                ),
                ServiceKind::Chubby => bail!("Chubby is not available outside Google"),
                ServiceKind::Kubernetes
                | ServiceKind::Postgres
                | ServiceKind::ShedLock
                | ServiceKind::Consul => bail!(BLACK_BOX_ONLY_HINT),
            })
        };
        let name = spec.service.keyword();
        let _guard = sandbox.lock_startup().await;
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
    pub async fn revoke(&self, lock: &str) -> Result<()> {
        match self {
            Servers::Etcd(etcd) => etcd.revoke_holder(lock).await,
            Servers::Redis(redis) => redis.delete(lock).await,
            Servers::ZooKeeper(_) => bail!("a ZooKeeper session cannot be revoked"),
        }
    }

    /// Kills a Redis server.
    ///
    /// # Errors
    ///
    /// Fails if there is no such server, or if the service persists its data (etcd and ZooKeeper).
    pub fn stop(&mut self, server: ServerId) -> Result<()> {
        match self {
            Servers::Redis(redis) => redis.stop(server.index()),
            Servers::Etcd(_) | Servers::ZooKeeper(_) => {
                bail!("restarts with data loss are supported only for Redis")
            }
        }
    }

    /// Restarts a killed Redis server with no data.
    ///
    /// # Errors
    ///
    /// Fails if the server does not start.
    pub async fn restart(&mut self, server: ServerId) -> Result<()> {
        match self {
            Servers::Redis(redis) => redis.restart(server.index()).await,
            Servers::Etcd(_) | Servers::ZooKeeper(_) => {
                bail!("restarts with data loss are supported only for Redis")
            }
        }
    }

    /// Moves a server's wall clock forward.
    ///
    /// # Errors
    ///
    /// Fails if the clock cannot be adjusted, or if the jump is too small to verify.
    pub fn jump_clock(&mut self, server: ServerId, by: Duration) -> Result<()> {
        ensure!(by >= MIN_CLOCK_JUMP, "clock jumps under {MIN_CLOCK_JUMP:?} cannot be verified");
        self.clock(server)
            .context("the server's clock is not adjustable")?
            .jump(ClockDirection::Forward, by)
    }

    /// Verifies that a server's clock has jumped by asking the server for the time.
    ///
    /// # Errors
    ///
    /// Fails if the reported time does not reflect the jump.
    pub async fn verify_clock_jump(&mut self, server: ServerId) -> Result<()> {
        let expected = self.clock(server).map_or(0, |clock| clock.offset_seconds()) as f64;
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

    /// Returns probes that read the lock's state directly from the servers, bypassing the proxies.
    ///
    /// # Errors
    ///
    /// Fails if the servers do not respond.
    pub async fn probes(&self, lock: &str) -> Result<Vec<Probe>> {
        Ok(match self {
            Servers::Etcd(etcd) => vec![Probe::Etcd(etcd.probe(lock).await?)],
            Servers::ZooKeeper(zookeeper) => {
                vec![Probe::ZooKeeper(zookeeper.probe(lock).await?)]
            }
            Servers::Redis(redis) => redis.probes(lock).into_iter().map(Probe::Redis).collect(),
        })
    }
}

/// A connection through which the harness reads a lock's state, either from one Redis server or
/// from a whole etcd or ZooKeeper cluster.
#[expect(clippy::large_enum_variant, reason = "only a few instances exist")]
pub enum Probe {
    /// An etcd client.
    Etcd(etcd::EtcdProbe),
    /// A ZooKeeper session.
    ZooKeeper(zookeeper::ZooKeeperProbe),
    /// A connection to one Redis server.
    Redis(redis::RedisProbe),
}

impl Probe {
    /// Points a Redis probe at another server. Has no effect on other probes.
    pub fn redirect(&mut self, address: SocketAddr) {
        match self {
            Probe::Redis(probe) => probe.redirect(address),
            Probe::Etcd(_) | Probe::ZooKeeper(_) => {}
        }
    }

    /// Returns the lock's holder and waiters, or `None` if the service does not reply.
    pub async fn poll(&mut self) -> Option<Vec<LockEntry>> {
        match self {
            Probe::Etcd(probe) => probe.poll().await,
            Probe::ZooKeeper(probe) => probe.poll().await,
            Probe::Redis(probe) => probe.poll().await,
        }
    }
}

/// Returns the installed version of a service.
///
/// # Errors
///
/// Fails if the service is not installed or has no built-in client.
pub async fn version(sandbox: &Sandbox, service: ServiceKind) -> Result<String> {
    match service {
        ServiceKind::Etcd => etcd::version(sandbox).await,
        ServiceKind::ZooKeeper => zookeeper::version(sandbox).await,
        ServiceKind::Redis | ServiceKind::Redlock => redis::version(sandbox).await,
        ServiceKind::Chubby => bail!("Chubby is not available outside Google"),
        ServiceKind::Kubernetes
        | ServiceKind::Postgres
        | ServiceKind::ShedLock
        | ServiceKind::Consul => bail!(BLACK_BOX_ONLY_HINT),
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
    let name = command.as_std().get_program().display().to_string();
    let output = command.output().await.with_context(|| format!("failed to start {name}"))?;
    ensure!(
        output.status.success(),
        "{name}: {}",
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat())
    );
    Ok(())
}

/// Returns the client with the given index (0 for A).
fn client_by_index(index: usize) -> Option<ClientId> {
    ClientId::first(ClientId::MAX).nth(index)
}
