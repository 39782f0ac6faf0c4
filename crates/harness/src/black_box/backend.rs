//! The servers of a run.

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

/// How far a replica of Redis is behind.
const REPLICATION_LAG: Duration = Duration::from_millis(300);

/// Servers that all runs use. The API server is slow to start, and ends no lease by itself, so a
/// proxy can stand for any of its faults.
#[derive(Default)]
pub struct SharedServers(OnceCell<(Kubernetes, SocketAddr)>);

/// Running servers. They end when this is dropped.
pub enum Backend {
    Kubernetes(SocketAddr),
    Consul { _server: Box<ServerProcess>, address: SocketAddr },
    Postgres(Box<Postgres>),
    Other(Box<Servers>),
}

impl Backend {
    /// Starts what a link needs in `own`. What is shared outlives the run, in `whole`.
    pub async fn start(
        [whole, own]: [&Sandbox; 2],
        shared: &SharedServers,
        resolved: &Resolved,
        variant: Option<SpecialCondition>,
    ) -> Result<Backend> {
        let fails_over = resolved.setup().faults.iter().any(|it| it.kind == FaultKind::Failover);
        Ok(match resolved.setup().service.kind() {
            ServiceKind::Kubernetes => {
                Backend::Kubernetes(shared.0.get_or_try_init(|| kubernetes::start(whole)).await?.1)
            }
            ServiceKind::Consul => {
                let (server, address) = consul::start(own).await?;
                Backend::Consul { _server: server.into(), address }
            }
            ServiceKind::Postgres | ServiceKind::ShedLock => {
                let mut postgres = Postgres::start(own).await?;
                if fails_over {
                    postgres.add_standby(own).await?;
                }
                if resolved.setup().profile().is_pooled() {
                    postgres.add_pool(own).await?;
                }
                Backend::Postgres(postgres.into())
            }
            ServiceKind::Etcd
            | ServiceKind::ZooKeeper
            | ServiceKind::Redis
            | ServiceKind::Redlock
            | ServiceKind::Chubby => {
                let has_replica = fails_over || variant == Some(SpecialCondition::HangingReplica);
                let needs =
                    ServerSpec::without_cluster(resolved, has_replica.then_some(REPLICATION_LAG));
                Backend::Other(Servers::start(own, needs).await?.into())
            }
        })
    }

    /// Where clients connect to.
    pub fn addresses(&self) -> Vec<SocketAddr> {
        match self {
            Backend::Kubernetes(address) | Backend::Consul { address, .. } => vec![*address],
            Backend::Postgres(postgres) => vec![postgres.address()],
            Backend::Other(servers) => servers.addresses(),
        }
    }

    /// The address of a replica of Redis, and its way to the primary.
    pub fn replica(&self) -> Option<(SocketAddr, &Proxy)> {
        let Backend::Other(servers) = self else { return None };
        if let Servers::Redis(redis) = &**servers { redis.replica() } else { None }
    }

    /// The processes of servers that can be killed and started again.
    pub fn processes(&mut self) -> Result<Vec<&mut ServerProcess>> {
        let Backend::Other(servers) = self else { bail!("this server cannot restart") };
        Ok(servers.processes())
    }

    /// Ends the primary. Returns the address of the new one.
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
