//! A single black-box run, with its servers and clients.

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use locksim_conformance::clients::{
    Case, ClientAction, Measurement, Milestone, SpecialCondition, Timeline,
};
use locksim_model::{ClientId, Time};
use locksim_params::Resolved;
use rustix::process::Signal;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

use super::backend::{Backend, SharedServers};
use super::build::Build;
use super::process::ExampleProcess;
use super::schedule::{self, Operation};
use crate::run::StallDetector;
use crate::sandbox::Sandbox;
use crate::servers::STARTUP_TIMEOUT;
use crate::time::{Timestamp, sleep_until, to_std};

const A: ClientId = ClientId::A;

/// The length to which recorded library messages are truncated.
const MAX_MESSAGE_CHARS: usize = 100;

/// A run whose servers and clients are ready.
pub struct PreparedRun<'a> {
    case: &'a Case,
    build: &'a Build,
    resolved: Resolved,
    clients: Vec<ExampleProcess>,
    backend: Backend,
    sandbox: Sandbox,
    log: mpsc::UnboundedReceiver<(Timestamp, Milestone)>,
}

impl<'a> PreparedRun<'a> {
    /// Starts the servers and the clients.
    pub async fn prepare(
        parent: &Sandbox,
        shared: &SharedServers,
        case: &'a Case,
        build: &'a Build,
    ) -> Result<PreparedRun<'a>> {
        let (resolved, sandbox) = (case.resolved(), parent.create_child()?);
        let starting = Backend::start([parent, &sandbox], shared, &resolved, case.condition);
        let backend = timeout(STARTUP_TIMEOUT, starting)
            .await
            .context("timed out waiting for the server to start")??;
        let lock = format!("lock-{:x}", fastrand::u64(..));
        let (sender, log) = mpsc::unbounded_channel();
        let mut clients = Vec::new();
        for client in resolved.setup().client_ids() {
            clients.push(
                ExampleProcess::start(
                    &sandbox,
                    case,
                    build,
                    &backend,
                    client,
                    &lock,
                    sender.clone(),
                )
                .await?,
            );
        }
        Ok(PreparedRun { case, build, resolved, clients, backend, sandbox, log })
    }

    /// Executes the run and returns its measurements. A failure is recorded in the result instead
    /// of being retried.
    pub async fn measure(mut self) -> Measurement {
        let stalls = StallDetector::start();
        let mut timeline = self.record_timeline().await;
        let (max_stall_ms, messages) = (stalls.longest_stall().as_millis() as u64, self.messages());
        let versions = self.clients[A.index()].versions.clone();
        drop(self.clients);
        if let Backend::Postgres(postgres) = self.backend {
            timeline = postgres.stop().await.and(timeline);
        }
        // Give daemons time to exit on their own.
        sleep(Duration::from_millis(300)).await;
        Measurement {
            date: jiff::Zoned::now().date().to_string(),
            versions,
            hash: Some(self.build.hash.clone()),
            messages,
            max_stall_ms,
            timeline: self.sandbox.clean_up().await.and(timeline).map_err(|it| format!("{it:#}")),
        }
    }

    /// Returns the log messages that the clients printed and that the library spec lists as known
    /// messages.
    fn messages(&self) -> Vec<String> {
        let output: String = self.clients.iter().map(ExampleProcess::output).collect();
        let known =
            self.resolved.params().library().into_iter().flat_map(|library| library.messages);
        let lines = known.filter_map(|message| output[output.find(message.text)?..].lines().next());
        lines.map(|line| line.chars().take(MAX_MESSAGE_CHARS).collect()).collect()
    }

    async fn record_timeline(&mut self) -> Result<Timeline> {
        self.break_replication().await;
        let requested_at = Timestamp::now();
        self.clients[A.index()].acquire_trigger.send(())?;
        // Clients take a while to start, so time is measured from when A acquires the lock.
        let first = timeout(STARTUP_TIMEOUT, self.log.recv()).await.ok().flatten();
        let (received_at, first) = first.context("client A did not acquire the lock")?;
        let mut start = if first.1 == ClientAction::Acquires { received_at } else { requested_at };
        let mut log = vec![(received_at.since(start), first)];
        self.start_timers(start);

        let operations = schedule::for_case(self.case)?;
        let mut faults_start = start;
        if let Some(((first, _), phase)) = operations.first().zip(self.case.renewal_phase) {
            let due = to_std(first.since(Time::ZERO).saturating_sub(phase.delay()));
            faults_start = self.wait_for_renewal(start.after(due)).await?.before(due);
        }
        for &(at, operation) in &operations {
            let at = faults_start.after(to_std(at.since(Time::ZERO)));
            // Do not sleep if the operation is already due. Even a zero-length sleep could let a
            // renewal through that the fault should block.
            if at > Timestamp::now() {
                sleep_until(at).await;
            }
            self.apply(operation).await?;
        }
        // For leader election, measure time relative to the renewals, because they alone determine
        // the timing. Patroni starts renewing long before it reports that it is the leader.
        if self.resolved.setup().workload.kind().is_leader() {
            start = faults_start;
        }
        sleep_until(start.after(Duration::from_secs(self.case.seconds))).await;
        for (id, client) in self.resolved.setup().client_ids().zip(&mut self.clients) {
            let kills = [Signal::KILL, Signal::TERM].map(|signal| Operation::Signal(id, signal));
            client.ensure_not_failed(operations.iter().any(|(_, it)| kills.contains(it)))?;
        }
        let rest = std::iter::from_fn(|| self.log.try_recv().ok());
        log.extend(rest.map(|(at, action)| (at.since(start), action)));
        let log = log.into_iter().map(|(at, action)| (at.as_millis() as u64, action));
        Ok(Timeline::of(self.resolved.setup().workload.kind(), log))
    }

    async fn break_replication(&self) {
        match (self.case.condition, self.backend.replica()) {
            (Some(SpecialCondition::HangingReplica), Some((_, proxy))) => proxy.partition(),
            (Some(SpecialCondition::DisconnectedReplica), Some((_, proxy))) => {
                proxy.set_refusing(true);
                // Give the client time to notice the disconnect.
                sleep(Duration::from_secs(1)).await;
            }
            _ => {}
        }
    }

    /// Schedules the first lock request of every client except A, which has already made its
    /// request. For a scheduled job, also schedules each client's request in every later job
    /// period.
    fn start_timers(&self, start: Timestamp) {
        let setup = *self.resolved.setup();
        for client in setup.client_ids() {
            let first = start.after(to_std(setup.clients[client].start.since(Time::ZERO)));
            let times = std::iter::successors(Some(first), move |at| {
                Some(at.after(to_std(setup.workload.period()?)))
            });
            let trigger = self.clients[client.index()].acquire_trigger.clone();
            tokio::spawn(async move {
                for at in times.skip((client == A).into()) {
                    sleep_until(at).await;
                    if trigger.send(()).is_err() {
                        break;
                    }
                }
            });
        }
    }

    /// Waits for client A to send the renewal that the model expects at about `due`, and returns
    /// the time at which A sent it.
    async fn wait_for_renewal(&self, due: Timestamp) -> Result<Timestamp> {
        let interval = to_std(self.resolved.setup().renewal_interval());
        sleep_until(due.before(interval / 2)).await;
        let proxies = self.clients[A.index()].proxies.iter();
        let request = futures::future::select_all(proxies.map(|it| Box::pin(it.next_request())));
        timeout(interval * 2, request).await.context("client A did not renew its lease")?;
        Ok(Timestamp::now())
    }

    async fn apply(&mut self, operation: Operation) -> Result<()> {
        let PreparedRun { sandbox, clients, backend, case, .. } = self;
        let proxies = |client: ClientId| clients[client.index()].proxies.iter();
        match operation {
            Operation::Signal(client, signal)
                if case.condition == Some(SpecialCondition::OrphanedWorker) =>
            {
                clients[client.index()].signal_holder(signal)?
            }
            Operation::Signal(client, signal) => clients[client.index()].signal(signal)?,
            Operation::Partition(client, true) => proxies(client).for_each(|it| it.partition()),
            Operation::Partition(client, false) => proxies(client).for_each(|it| it.heal()),
            Operation::Blackhole(client, begins) => {
                proxies(client).for_each(|it| it.set_blackholing(begins))
            }
            Operation::Refuse(client, begins) => {
                proxies(client).for_each(|it| it.set_refusing(begins))
            }
            Operation::KillServers => {
                backend.processes()?.into_iter().try_for_each(|it| it.kill())?
            }
            Operation::StartServers => {
                for process in backend.processes()? {
                    process.restart().await?;
                }
            }
            Operation::TerminateSession(client) => {
                let Backend::Postgres(postgres) = backend else {
                    bail!("only PostgreSQL supports terminating a session");
                };
                postgres.terminate_session(sandbox, client).await?
            }
            Operation::Failover => {
                let primary = backend.fail_over(sandbox).await?;
                clients.iter().flat_map(|it| &it.proxies).for_each(|it| it.redirect(primary));
            }
        }
        Ok(())
    }
}
