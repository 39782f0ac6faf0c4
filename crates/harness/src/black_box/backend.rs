//! The servers for a black-box run.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use locksim_conformance::clients::SpecialCondition;
use locksim_model::{FaultKind, ServiceKind};
use locksim_params::Resolved;
use tokio::sync::OnceCell;

use crate::proxy::Proxy;
use crate::sandbox::Sandbox;
use crate::servers::kubernetes::{self, Kubernetes};
use crate::servers::postgres::Postgres;
use crate::servers::{ServerProcess, ServerSpec, Servers, consul};

/// The replication lag of a Redis replica.
const REPLICATION_LAG: Duration = Duration::from_millis(300);

/// The servers that all runs share, currently only the Kubernetes API server. It is slow to start,
/// and sharing it is safe: it never expires a Lease itself, so each run can simulate any fault in
/// its own proxies.
#[derive(Default)]
pub struct SharedServers(OnceCell<(Kubernetes, SocketAddr)>);

/// Running servers. Dropping this value kills them, unless they are shared.
pub enum Backend {
    Kubernetes(SocketAddr),
    Consul { _server: Box<ServerProcess>, address: SocketAddr },
    Postgres(Box<Postgres>),
    Other(Box<Servers>),
}

impl Backend {
    /// Starts the servers that a query needs in the `child` sandbox. Shared servers start in
    /// `parent`, so that they outlive the run.
    pub async fn start(
        [parent, child]: [&Sandbox; 2],
        shared: &SharedServers,
        resolved: &Resolved,
        condition: Option<SpecialCondition>,
    ) -> Result<Backend> {
        let fails_over = resolved.setup().faults.iter().any(|it| it.kind == FaultKind::Failover);
        Ok(match resolved.setup().service.kind() {
            ServiceKind::Kubernetes => {
                Backend::Kubernetes(shared.0.get_or_try_init(|| kubernetes::start(parent)).await?.1)
            }
            ServiceKind::Consul => {
                let (server, address) = consul::start(child).await?;
                Backend::Consul { _server: server.into(), address }
            }
            ServiceKind::Postgres | ServiceKind::ShedLock => {
                let mut postgres = Postgres::start(child).await?;
                if fails_over {
                    postgres.add_standby(child).await?;
                }
                if resolved.setup().profile().is_pooled() {
                    postgres.add_pool(child).await?;
                }
                Backend::Postgres(postgres.into())
            }
            ServiceKind::Etcd
            | ServiceKind::ZooKeeper
            | ServiceKind::Redis
            | ServiceKind::Redlock
            | ServiceKind::Chubby => {
                let has_replica = fails_over || condition == Some(SpecialCondition::HangingReplica);
                let spec =
                    ServerSpec::without_cluster(resolved, has_replica.then_some(REPLICATION_LAG));
                Backend::Other(Servers::start(child, spec).await?.into())
            }
        })
    }

    /// Returns the addresses that clients connect to.
    pub fn addresses(&self) -> Vec<SocketAddr> {
        match self {
            Backend::Kubernetes(address) | Backend::Consul { address, .. } => vec![*address],
            Backend::Postgres(postgres) => vec![postgres.address()],
            Backend::Other(servers) => servers.addresses(),
        }
    }

    /// Returns the Redis replica's address and the proxy between it and the primary.
    pub fn replica(&self) -> Option<(SocketAddr, &Proxy)> {
        let Backend::Other(servers) = self else { return None };
        if let Servers::Redis(redis) = &**servers { redis.replica() } else { None }
    }

    /// Returns the server processes, so that they can be killed and restarted.
    pub fn processes(&mut self) -> Result<Vec<&mut ServerProcess>> {
        let Backend::Other(servers) = self else { bail!("this service does not support restarts") };
        Ok(servers.processes())
    }

    /// Kills the primary, promotes its replica, and returns the new primary's address.
    pub async fn fail_over(&mut self, sandbox: &Sandbox) -> Result<SocketAddr> {
        match self {
            Backend::Postgres(postgres) => {
                postgres.fail_over(sandbox).await.map(|()| postgres.address())
            }
            Backend::Other(servers) => servers.fail_over().await?.context("there is no replica"),
            Backend::Kubernetes(_) | Backend::Consul { .. } => bail!("there is no replica"),
        }
    }
}
