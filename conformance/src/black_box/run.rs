//! One run, on servers of its own.

use std::any::Any;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use lock_simulator::conformance::clients::{Case, Measurement, Milestone, Timeline};
use lock_simulator::sim::{ClientId, FaultKind, ServiceKind, Time};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::process::Script;
use super::schedule::{self, Operation};
use crate::run::Stalls;
use crate::sandbox::Sandbox;
use crate::servers::postgres::Postgres;
use crate::servers::{Needs, START, Servers, consul, kubernetes};
use crate::time::{Stamp, real, sleep_until};
use lock_simulator::link::{Params, Pool, ServiceOption};

/// The servers of a run.
enum Backend {
    Postgres(Box<Postgres>),
    /// No fault touches these. They end when this is dropped.
    Untouched {
        _servers: Box<dyn Any>,
    },
}

impl Backend {
    async fn start(sandbox: &Sandbox, params: &Params) -> Result<(Backend, SocketAddr)> {
        fn untouched((servers, address): (impl Any, SocketAddr)) -> (Backend, SocketAddr) {
            (Backend::Untouched { _servers: Box::new(servers) }, address)
        }
        Ok(match params.service {
            ServiceKind::Kubernetes => untouched(kubernetes::start(sandbox).await?),
            ServiceKind::Consul => untouched(consul::start(sandbox).await?),
            ServiceKind::Postgres | ServiceKind::ShedLock => {
                let mut postgres = Postgres::start(sandbox).await?;
                if params.setup().faults.iter().any(|it| it.kind == FaultKind::Failover) {
                    postgres.add_standby(sandbox).await?;
                }
                if params.pool == Pool::Transaction {
                    postgres.add_pool(sandbox).await?;
                }
                let address = postgres.address();
                (Backend::Postgres(Box::new(postgres)), address)
            }
            ServiceKind::Redis | ServiceKind::ZooKeeper => {
                let servers = Servers::start(sandbox, Needs::of(params)).await?;
                let address = *servers.addresses().first().context("there is no server")?;
                untouched((servers, address))
            }
            ServiceKind::Etcd | ServiceKind::Redlock | ServiceKind::Chubby => {
                bail!("conformance/clients has no script for this service")
            }
        })
    }

    fn postgres(&mut self) -> Result<&mut Postgres> {
        match self {
            Backend::Postgres(postgres) => Ok(postgres),
            Backend::Untouched { .. } => bail!("only PostgreSQL can have this fault"),
        }
    }
}

/// A run whose servers and clients are ready.
pub struct Trial<'a> {
    sandbox: &'a Sandbox,
    case: &'a Case,
    params: Params,
    clients: Vec<Script>,
    backend: Backend,
    log: mpsc::UnboundedReceiver<(Stamp, Milestone)>,
}

impl<'a> Trial<'a> {
    /// Starts the servers and the clients.
    pub async fn prepare(
        sandbox: &'a Sandbox,
        case: &'a Case,
        params: Params,
    ) -> Result<Trial<'a>> {
        let starting = timeout(START, Backend::start(sandbox, &params));
        let (backend, address) = starting.await.context("the server does not answer")??;
        let (sender, log) = mpsc::unbounded_channel();
        let mut clients = Vec::new();
        for name in params.setup().client_ids() {
            clients.push(
                Script::start(sandbox, &params, case.variant, name, address, sender.clone())
                    .await?,
            );
        }
        Ok(Trial { sandbox, case, params, clients, backend, log })
    }

    /// Carries the run out. From here on it counts, whatever goes wrong.
    pub async fn measure(mut self) -> Measurement {
        let stalls = Stalls::watch();
        let mut timeline = self.watch().await;
        if let Backend::Postgres(postgres) = self.backend {
            timeline = postgres.stop().await.and(timeline);
        }
        Measurement {
            date: jiff::Zoned::now().date().to_string(),
            programs: self.clients[ClientId::A.index()].programs.clone(),
            stall: stalls.longest().as_millis() as u64,
            timeline: timeline.map_err(|error| format!("{error:#}")),
        }
    }

    async fn watch(&mut self) -> Result<Timeline> {
        let params = self.params;
        if params.has_option(ServiceOption::Tick) {
            // The model begins at a tick, and ZooKeeper counts its ticks on the monotonic clock.
            sleep_until(Stamp::now().round_up(real(params.tick))).await;
        }
        self.carry_out(Operation::Ask(ClientId::A)).await?;
        // Programs take a while to start, so time counts from the moment when A has the lock.
        let first = timeout(START, self.log.recv()).await.ok().flatten();
        let first @ (start, _) = first.context("A does not get the lock")?;
        for (at, operation) in schedule::of(&self.params, self.case.variant)? {
            sleep_until(start.after(real(at.since(Time::ZERO)))).await;
            self.carry_out(operation).await?;
        }
        sleep_until(start.after(Duration::from_secs(self.case.seconds))).await;
        self.clients.iter_mut().try_for_each(Script::require_no_failure)?;
        let log = std::iter::successors(Some(first), |_| self.log.try_recv().ok());
        let log = log.map(|(at, milestone)| (at.since(start).as_millis() as u64, milestone));
        Ok(Timeline::of(params.workload, log))
    }

    async fn carry_out(&mut self, operation: Operation) -> Result<()> {
        let Trial { sandbox, clients, backend, .. } = self;
        match operation {
            Operation::Ask(name) => clients[name.index()].ask().await?,
            Operation::Signal(name, signal) => clients[name.index()].signal(signal)?,
            Operation::KillParent(name) => clients[name.index()].kill_parent()?,
            Operation::Cut(name) => clients[name.index()].proxy.cut(),
            Operation::Restore(name) => clients[name.index()].proxy.restore(),
            Operation::EndSession(name) => backend.postgres()?.terminate(sandbox, name).await?,
            Operation::Failover => {
                let postgres = backend.postgres()?;
                postgres.fail_over(sandbox).await?;
                clients.iter().for_each(|it| it.proxy.lead_to(postgres.address()));
            }
        }
        Ok(())
    }
}
