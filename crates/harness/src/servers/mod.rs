//! The real lock services: how each is started, asked, and made to fail.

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
use clock::ProcessClock;
use locksim_model::{ClientId, Fault, FaultKind, Protocol, ServerId, ServiceKind};
use locksim_params::{Keyword, Resolved, Scenario};
use process::Package;
pub use process::ServerProcess;
use tokio::net::TcpStream;
use tokio::process::Command;
use tokio::time::{sleep, timeout};

use crate::sandbox::Sandbox;
use crate::time::to_std;

/// How long a server may take to answer for the first time.
pub const STARTUP_TIMEOUT: Duration = Duration::from_secs(60);

/// How long to wait for one answer of a server that may not be ready yet.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(2);

const BLACK_BOX_ONLY_HINT: &str =
    "add the link to crates/conformance/clients.json, and run `cargo xtask conformance clients`";

/// The least jump of a clock that can be proven.
const MIN_CLOCK_JUMP: Duration = Duration::from_secs(2);

/// A client's place in a lock's queue, or its key on a server without a queue.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct LockEntry {
    /// The place: the lower, the earlier. Zero where there is no queue.
    pub position: u64,
    /// The client that has it.
    pub client: ClientId,
}

/// The servers that a link needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServerSpec {
    service: ServiceKind,
    /// How many servers: those of Redlock, or enough for another to take over.
    server_count: u8,
    /// The length of ZooKeeper's tick.
    tick: Duration,
    /// The longest session that it grants, if that is set.
    max_session: Option<Duration>,
    /// How far the replica is behind. If it is not given, it hears nothing once the run begins.
    replication_lag: Option<Duration>,
    /// Whether a clock is to be set.
    adjustable_clock: bool,
    /// Whether a fault happens to a server, so that nobody else can use it.
    exclusive: bool,
}

impl ServerSpec {
    /// What this link needs.
    pub fn of(resolved: &Resolved) -> ServerSpec {
        let setup = resolved.setup();
        let faults = setup.faults;
        let any = |is: fn(&Fault) -> bool| faults.iter().any(is);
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
        // In that scenario the replica must not know of the lock, however busy the machine is.
        let replication_lag =
            lag.filter(|_| resolved.params().scenario != Scenario::Failover).map(to_std);
        // Each run has a lock with another name, so several runs can share servers to which nothing
        // happens.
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

    /// The same without a cluster: one server, those of Redlock, or Redis with a replica that is so far
    /// behind.
    pub fn without_cluster(resolved: &Resolved, replication_lag: Option<Duration>) -> ServerSpec {
        let server_count = if replication_lag.is_some() { 2 } else { resolved.setup().servers() };
        ServerSpec { server_count, replication_lag, ..ServerSpec::of(resolved) }
    }

    /// Whether servers with these needs can serve several runs at once.
    pub fn can_be_shared(self) -> bool {
        !self.exclusive
    }
}

/// Running servers of one service. They end when this is dropped.
#[expect(clippy::large_enum_variant, reason = "there are only a few of them")]
pub enum Servers {
    /// One member of etcd, or three.
    Etcd(etcd::Etcd),
    /// One server of ZooKeeper, or three.
    ZooKeeper(zookeeper::ZooKeeper),
    /// Servers of Redis that know nothing of each other, or one and its replica.
    Redis(redis::Redis),
}

impl Servers {
    /// Starts what is needed and waits until it answers.
    ///
    /// # Errors
    ///
    /// Names what is not installed, or does not start.
    pub async fn start(sandbox: &Sandbox, needs: ServerSpec) -> Result<Servers> {
        let count = usize::from(needs.server_count);
        let starting = async {
            Ok(match needs.service {
                ServiceKind::Etcd => {
                    Servers::Etcd(etcd::Etcd::start(sandbox, count, needs.adjustable_clock).await?)
                }
                ServiceKind::ZooKeeper => {
                    let tick = needs.tick;
                    Servers::ZooKeeper(
                        zookeeper::ZooKeeper::start(
                            sandbox,
                            count,
                            tick,
                            needs.max_session,
                            needs.adjustable_clock,
                        )
                        .await?,
                    )
                }
                ServiceKind::Redis if count == 2 => Servers::Redis(
                    redis::Redis::start_with_replica(sandbox, needs.replication_lag).await?,
                ),
                ServiceKind::Redis | ServiceKind::Redlock => Servers::Redis(
                    redis::Redis::start(sandbox, count, needs.adjustable_clock).await?,
                ),
                ServiceKind::Chubby => bail!("nobody outside of Google can run Chubby"),
                ServiceKind::Kubernetes
                | ServiceKind::Postgres
                | ServiceKind::ShedLock
                | ServiceKind::Consul => bail!(BLACK_BOX_ONLY_HINT),
            })
        };
        let word = needs.service.keyword();
        let _turn = sandbox.lock_startup().await;
        timeout(STARTUP_TIMEOUT, starting)
            .await
            .with_context(|| {
                format!("{word} does not answer within {} s", STARTUP_TIMEOUT.as_secs())
            })?
            .with_context(|| format!("{word} cannot be started"))
    }

    /// Where a client connects to: one address for each of the servers that it is to know of.
    pub fn addresses(&self) -> Vec<SocketAddr> {
        match self {
            Servers::Etcd(etcd) => etcd.addresses(),
            Servers::ZooKeeper(zookeeper) => zookeeper.addresses(),
            Servers::Redis(redis) => redis.addresses(),
        }
    }

    /// Their processes.
    pub fn processes(&mut self) -> Vec<&mut ServerProcess> {
        match self {
            Servers::Etcd(etcd) => etcd.processes(),
            Servers::ZooKeeper(zookeeper) => zookeeper.processes(),
            Servers::Redis(redis) => redis.processes(),
        }
    }

    /// The leader or the primary ends, and another server takes its place. Returns where clients
    /// are led to from now on, if that is somewhere else.
    ///
    /// # Errors
    ///
    /// If there is no other server.
    pub async fn fail_over(&mut self) -> Result<Option<SocketAddr>> {
        match self {
            Servers::Etcd(etcd) => etcd.kill_leader().map(|()| None),
            Servers::ZooKeeper(zookeeper) => zookeeper.kill_leader().map(|()| None),
            Servers::Redis(redis) => redis.promote_replica().await.map(Some),
        }
    }

    /// Ends a server.
    ///
    /// # Errors
    ///
    /// If there is no such server, or its service keeps its data on disk.
    pub fn stop(&mut self, server: ServerId) -> Result<()> {
        match self {
            Servers::Redis(redis) => redis.stop(server.index()),
            Servers::Etcd(_) | Servers::ZooKeeper(_) => bail!("only Redis forgets"),
        }
    }

    /// Restarts a server that has ended, without its memory.
    ///
    /// # Errors
    ///
    /// If it does not start.
    pub async fn restart(&mut self, server: ServerId) -> Result<()> {
        match self {
            Servers::Redis(redis) => redis.restart(server.index()).await,
            Servers::Etcd(_) | Servers::ZooKeeper(_) => bail!("only Redis forgets"),
        }
    }

    /// Sets a server's wall clock forward.
    ///
    /// # Errors
    ///
    /// If that is not possible, or the jump would be too short to be proven.
    pub fn jump_clock(&mut self, server: ServerId, by: Duration) -> Result<()> {
        ensure!(by >= MIN_CLOCK_JUMP, "a jump of less than {MIN_CLOCK_JUMP:?} could not be proven");
        self.clock(server).context("the server's clock was not prepared")?.jump(by)
    }

    /// Proves that the server's clock has jumped, by asking the server what time it is.
    ///
    /// # Errors
    ///
    /// If it has not.
    pub async fn verify_clock_jump(&mut self, server: ServerId) -> Result<()> {
        let set = self.clock(server).map(|clock| clock.offset()).unwrap_or_default().as_secs_f64();
        let shown = self.measure_clock_offset(server).await?;
        // etcd tells the time in whole seconds.
        ensure!(
            (shown - set).abs() < MIN_CLOCK_JUMP.as_secs_f64(),
            "a server's clock was set {set} s ahead, and is {shown} s ahead"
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

    /// How many seconds a server's wall clock is ahead of the machine's, as the server tells it.
    async fn measure_clock_offset(&mut self, server: ServerId) -> Result<f64> {
        let shown = match self {
            Servers::Etcd(etcd) => etcd.wall_clock().await?,
            Servers::ZooKeeper(zookeeper) => zookeeper.wall_clock().await?,
            Servers::Redis(redis) => redis.wall_clock(server.index()).await?,
        };
        let here = SystemTime::now();
        Ok(match shown.duration_since(here) {
            Ok(ahead) => ahead.as_secs_f64(),
            Err(behind) => -behind.duration().as_secs_f64(),
        })
    }

    /// The witnesses that look at a lock, by asking the servers directly.
    ///
    /// # Errors
    ///
    /// If they do not answer.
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

/// Looks at a lock on one server, or on the service as a whole.
#[expect(clippy::large_enum_variant, reason = "there are only a few of them")]
pub enum Probe {
    /// A client of etcd.
    Etcd(etcd::EtcdProbe),
    /// A session of ZooKeeper.
    ZooKeeper(zookeeper::ZooKeeperProbe),
    /// A connection to a server of Redis.
    Redis(redis::RedisProbe),
}

impl Probe {
    /// Looks at the server with this address from now on. Only a witness of Redis does that.
    pub fn redirect(&mut self, address: SocketAddr) {
        match self {
            Probe::Redis(witness) => witness.redirect(address),
            Probe::Etcd(_) | Probe::ZooKeeper(_) => {}
        }
    }

    /// Who holds the lock or waits for it; nothing if the service does not answer.
    pub async fn poll(&mut self) -> Option<Vec<LockEntry>> {
        match self {
            Probe::Etcd(witness) => witness.poll().await,
            Probe::ZooKeeper(witness) => witness.poll().await,
            Probe::Redis(witness) => witness.poll().await,
        }
    }
}

/// Which release of each service this machine has.
///
/// # Errors
///
/// Names the first that is not installed.
pub async fn version(sandbox: &Sandbox, service: ServiceKind) -> Result<String> {
    match service {
        ServiceKind::Etcd => etcd::version(sandbox).await,
        ServiceKind::ZooKeeper => zookeeper::version(sandbox).await,
        ServiceKind::Redis | ServiceKind::Redlock => redis::version(sandbox).await,
        ServiceKind::Chubby => bail!("nobody outside of Google can run Chubby"),
        ServiceKind::Kubernetes
        | ServiceKind::Postgres
        | ServiceKind::ShedLock
        | ServiceKind::Consul => bail!(BLACK_BOX_ONLY_HINT),
    }
}

/// Tries something again and again until it works, or one of the programs that it needs has ended.
/// The caller sets the time limit.
async fn retry_until_ready<'a, T, F: Future<Output = Result<T>>>(
    programs: impl IntoIterator<Item = &'a mut ServerProcess>,
    mut attempt: impl FnMut() -> F,
) -> Result<T> {
    let mut programs: Vec<&mut ServerProcess> = programs.into_iter().collect();
    loop {
        // A server that has only just begun may take a question and never answer it.
        if let Ok(Ok(result)) = timeout(ATTEMPT_TIMEOUT, attempt()).await {
            return Ok(result);
        }
        for program in &mut programs {
            program.ensure_running()?;
        }
        sleep(Duration::from_millis(20)).await;
    }
}

/// Waits until a program accepts connections. The caller sets the time limit.
async fn wait_until_listening(program: &mut ServerProcess, address: SocketAddr) -> Result<()> {
    retry_until_ready([program], || async { Ok(TcpStream::connect(address).await.map(drop)?) })
        .await
}

/// Runs a command to its end. An error has what the command said.
pub async fn run_to_completion(command: &mut Command) -> Result<()> {
    let name = command.as_std().get_program().display().to_string();
    let output = command.output().await.with_context(|| format!("{name} cannot be started"))?;
    ensure!(
        output.status.success(),
        "{name}: {}",
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat())
    );
    Ok(())
}

/// The client with this number.
fn client_by_index(number: usize) -> Option<ClientId> {
    ClientId::first(ClientId::MAX).nth(number)
}
