//! A single run, with its servers and clients.

use std::time::Duration;

use anyhow::{Context as _, Result};
use futures::future::{join_all, select_all, try_join_all};
use locksim_conformance::clients::{Case, SpecialCondition, timing_tolerance, tolerance};
use locksim_conformance::history::{Action, History};
use locksim_conformance::trigger::{Breakpoint, Trigger};
use locksim_model::event::Period;
use locksim_model::{ClientId, JobTrigger, ServerId, ServiceKind, Time};
use locksim_params::Resolved;
use rustix::process::Signal;
use tokio::sync::{Mutex, watch};
use tokio::time::{sleep, timeout};

use crate::backend::{Backend, LOCK_NAME, SharedServers};
use crate::build::Build;
use crate::client::ExampleProcess;
use crate::proxy::Proxy;
use crate::recorder::Recorder;
use crate::sandbox::Sandbox;
use crate::schedule::{self, Edge, Injection, Link, Operation};
use crate::servers::{ProcessClock, STARTUP_TIMEOUT};
use crate::stalls::StallDetector;
use crate::storage::Row;
use crate::time::{Timestamp, sleep_until, to_std};

/// The length to which recorded library messages are truncated.
const MAX_MESSAGE_CHARS: usize = 100;

/// Everything that was observed in a run.
pub struct Observation {
    /// The names and versions of the server and the client.
    pub versions: String,
    /// The lines of the clients' logs that contain a message listed in the library spec.
    pub messages: Vec<String>,
    /// Everything that the clients logged.
    pub output: String,
    /// The longest stall of the test machine, in milliseconds.
    pub max_stall_ms: u64,
    /// The fencing tokens, in the order in which the clients acquired the lock.
    pub tokens: Vec<u64>,
    /// The history, or the error that prevented the run from completing.
    pub history: Result<History, String>,
}

/// A run whose servers and clients are ready.
pub struct PreparedRun<'a> {
    case: &'a Case,
    resolved: Resolved,
    injections: Vec<Injection>,
    clients: Vec<ExampleProcess>,
    /// The clock of each client that a fault adjusts.
    clocks: Vec<(ClientId, Mutex<ProcessClock>)>,
    backend: Mutex<Backend>,
    row: Option<Row>,
    /// The clients that have read `row`.
    readers: watch::Sender<Vec<ClientId>>,
    sandbox: Sandbox,
    recorder: Recorder,
}

impl<'a> PreparedRun<'a> {
    /// Starts the servers and the clients.
    pub async fn prepare(
        parent: &Sandbox,
        shared: &SharedServers,
        case: &'a Case,
        build: &Build,
    ) -> Result<PreparedRun<'a>> {
        let resolved = case.resolved();
        let sandbox = parent.create_child()?;
        let injections = schedule::for_case(case)?;
        let row = if case.has_storage {
            Some(Row::create(&sandbox, shared.storage(parent).await?, case).await?)
        } else {
            None
        };
        let starting = Backend::start([parent, &sandbox], shared, &resolved, case.condition);
        let backend = timeout(STARTUP_TIMEOUT, starting)
            .await
            .context("timed out waiting for the server to start")??;

        let lock = format!("lock-{:x}", fastrand::u64(..));
        let recorder = Recorder::default();
        let mut clients = Vec::new();
        let mut clocks = Vec::new();
        for id in resolved.setup().client_ids() {
            let client =
                ExampleProcess::start(&sandbox, case, build, &backend, id, &lock, recorder.clone())
                    .await?;
            let mut steps = injections.iter().flat_map(|injection| &injection.steps);
            let adjusts_clock = steps.any(|(_, operation)| {
                matches!(operation, Operation::SetClientClock(target, ..) if *target == id)
            });
            if adjusts_clock {
                clocks.push((id, ProcessClock::attach(client.pid()).await?.into()));
            }
            for point in [Breakpoint::Work, Breakpoint::Release] {
                client.set_control_file(point.name(), case.has_storage)?;
            }
            clients.push(client);
        }
        for injection in &injections {
            if let Trigger::Breakpoint { client, point, .. } = injection.trigger {
                clients[client.index()].set_control_file(point.name(), true)?;
            }
        }

        Ok(PreparedRun {
            case,
            resolved,
            injections,
            clients,
            clocks,
            backend: backend.into(),
            row,
            readers: watch::Sender::default(),
            sandbox,
            recorder,
        })
    }

    /// Executes the run. A failure is recorded in the result instead of being retried.
    pub async fn observe(mut self) -> Observation {
        let stalls = StallDetector::start();
        let mut history = self.record_history().await;
        let max_stall_ms = stalls.longest_stall().as_millis() as u64;

        let output: String = self.clients.iter().map(ExampleProcess::output).collect();
        let mut versions = self.clients[ClientId::A.index()].versions.clone();
        if let Some(row) = &self.row {
            versions.push_str(&format!(", PostgreSQL {}", row.version));
        }

        drop(self.clients);
        if let Backend::Postgres(postgres) = self.backend.into_inner() {
            history = postgres.stop().await.and(history);
        }
        // Give daemons time to exit on their own.
        sleep(Duration::from_millis(300)).await;

        let known = self
            .resolved
            .params()
            .library()
            .into_iter()
            .flat_map(|library| library.guide().messages);
        let lines = known.filter_map(|message| output[output.find(message.text)?..].lines().next());
        Observation {
            versions,
            messages: lines.map(|line| line.chars().take(MAX_MESSAGE_CHARS).collect()).collect(),
            output,
            max_stall_ms,
            tokens: self.row.map(Row::into_tokens).unwrap_or_default(),
            history: self
                .sandbox
                .clean_up()
                .await
                .and(history)
                .map_err(|error| format!("{error:#}")),
        }
    }

    async fn record_history(&mut self) -> Result<History> {
        self.break_replication().await;
        // Patroni is already the leader, so the run starts with one of its renewals instead.
        if self.resolved.params().library().is_some_and(|library| library.manages_storage) {
            timeout(STARTUP_TIMEOUT, self.next_request(ClientId::A, ""))
                .await
                .context("client A does not renew its lease")?;
        }

        let start = Timestamp::now();
        let end = start.after(Duration::from_secs(self.case.seconds));
        let faults =
            try_join_all(self.injections.iter().map(|injection| self.inject(injection, start)));
        let requests = join_all(self.resolved.setup().client_ids().map(|id| self.drive(id, start)));
        let updates =
            try_join_all(self.resolved.setup().client_ids().map(|id| self.update_row(id)));
        // As in the model, a fault precedes a request that is due at the same time.
        tokio::select! {
            biased;
            Err(error) = faults => return Err(error),
            Err(error) = updates => return Err(error),
            _ = async { (requests.await, std::future::pending::<()>().await) } => {}
            () = sleep_until(end) => {}
        }

        for (id, client) in self.resolved.setup().client_ids().zip(&mut self.clients) {
            let kills = [Signal::KILL, Signal::TERM].map(|signal| Operation::Signal(id, signal));
            let mut steps = self.injections.iter().flat_map(|injection| &injection.steps);
            let was_killed = steps.any(|(_, operation)| kills.contains(operation));
            client.ensure_not_failed(was_killed)?;
        }

        let mut history = self.recorder.history(start, end);
        if let Some(row) = &self.row {
            history.stored = Some(row.body(&self.sandbox).await?);
        }
        Ok(history)
    }

    /// Reads and writes the row for a client, which waits for each reply at a breakpoint.
    async fn update_row(&self, id: ClientId) -> Result<()> {
        let client = &self.clients[id.index()];
        let Some(row) = &self.row else { return Ok(()) };

        client.wait_for(Breakpoint::Work).await;
        let write = row.read(&self.sandbox, &mut *self.backend.lock().await, id).await?;
        self.readers.send_modify(|readers| readers.push(id));
        // A fault that starts at this breakpoint lets the client continue once it is in place.
        let starts_here = |injection: &Injection| matches!(injection.trigger, Trigger::Breakpoint { client, point: Breakpoint::Work, .. } if client == id);
        client
            .set_control_file(Breakpoint::Work.name(), self.injections.iter().any(starts_here))?;

        client.wait_for(Breakpoint::Release).await;
        self.recorder.record(id, row.write(&self.sandbox, write).await?);
        self.recorder.record(id, Action::Finishes);
        client.set_control_file(Breakpoint::Release.name(), false)
    }

    async fn break_replication(&mut self) {
        match (self.case.condition, self.backend.get_mut().replica()) {
            (Some(SpecialCondition::HangingReplica), Some((_, proxy))) => proxy.partition(),
            (Some(SpecialCondition::DisconnectedReplica), Some((_, proxy))) => {
                proxy.set_refusing(true);
                // Give the client time to notice the disconnect.
                sleep(Duration::from_secs(1)).await;
            }
            _ => {}
        }
    }

    /// Tells a client to request the lock at its start time and, for a cron job, in every later
    /// period. With any other trigger, the client's own scheduler takes over.
    async fn drive(&self, client: ClientId, start: Timestamp) {
        let setup = self.resolved.setup();
        let is_cron_job = setup.workload.trigger() == Some(JobTrigger::Cron);
        let every = if is_cron_job { setup.workload.period() } else { None };

        let mut due = setup.clients[client].start;
        let mut period = Period::FIRST;
        loop {
            sleep_until(at(start, due)).await;
            // The client may have exited.
            let _ = self.clients[client.index()].acquire_trigger.send(period);
            let Some(every) = every else { return };
            due = due + every;
            period = period.next();
        }
    }

    /// Waits for a fault's trigger, and performs its operations.
    async fn inject(&self, injection: &Injection, start: Timestamp) -> Result<()> {
        let fault_start = self.wait_for(injection.trigger, start).await;
        let (immediate, later): (Vec<_>, _) = injection
            .steps
            .iter()
            .partition(|(offset, _)| fault_start.after(to_std(*offset)) <= Timestamp::now());
        // Do not sleep first. Even a zero-length sleep could let a request through that the fault
        // should block.
        for &(_, operation) in immediate {
            self.apply(operation, start).await?;
        }
        if let Trigger::Breakpoint { client, point, .. } = injection.trigger {
            self.clients[client.index()].set_control_file(point.name(), false)?;
        }
        for &(offset, operation) in later {
            sleep_until(fault_start.after(to_std(offset))).await;
            self.apply(operation, start).await?;
        }
        Ok(())
    }

    /// Waits for a trigger, and returns when its fault starts. If an expected request does not
    /// appear within the tolerance, the fault starts anyway.
    async fn wait_for(&self, trigger: Trigger, start: Timestamp) -> Timestamp {
        let setup = self.resolved.setup();
        let tolerance = tolerance(setup.workload.kind());
        let request_between = async |client, marker, earliest: Time, latest: Time| {
            sleep_until(at(start, earliest)).await;
            tokio::select! {
                () = self.next_request(client, marker) => {}
                () = sleep_until(at(start, latest)) => {}
            }
        };
        let offset = match trigger {
            Trigger::Clock(time) => return at(start, time),
            Trigger::Acquire(client) => {
                let due = setup.clients[client].start;
                request_between(client, acquire_marker(setup.service.kind()), due, due + tolerance)
                    .await;
                return Timestamp::now();
            }
            Trigger::Renewal { client, expected, offset } => {
                let early = (setup.renewal_interval() / 2).min(timing_tolerance(setup));
                request_between(client, "", expected - early, expected + tolerance).await;
                offset
            }
            Trigger::Breakpoint { client, point, offset } => {
                self.clients[client.index()].wait_for(point).await;
                if self.row.is_some() {
                    // This cannot fail, because `self` owns the sender.
                    let _ = self
                        .readers
                        .subscribe()
                        .wait_for(|readers| readers.contains(&client))
                        .await;
                }
                offset
            }
        };
        Timestamp::now().after(to_std(offset))
    }

    /// Waits until a client sends data that contains `marker` to any server.
    async fn next_request(&self, client: ClientId, marker: &str) {
        let proxies = &self.clients[client.index()].proxies;
        select_all(proxies.iter().map(|proxy| Box::pin(proxy.next_request(marker)))).await;
    }

    fn proxies(&self, link: Link) -> impl Iterator<Item = &Proxy> {
        let all = self.clients[link.client.index()].proxies.iter().enumerate();
        all.filter(move |(index, _)| link.server.is_none_or(|server| server.index() == *index))
            .map(|(_, proxy)| proxy)
    }

    async fn apply(&self, operation: Operation, start: Timestamp) -> Result<()> {
        let client = |id: ClientId| &self.clients[id.index()];
        match operation {
            Operation::Signal(id, signal)
                if self.case.condition == Some(SpecialCondition::OrphanedWorker) =>
            {
                client(id).signal_holder(signal)?
            }
            Operation::Signal(id, signal) => {
                client(id).signal(signal)?;
                match signal {
                    Signal::STOP => {
                        self.recorder.record(id, Action::Pauses);
                        client(id).wait_until_stopped().await;
                    }
                    Signal::CONT => self.recorder.record(id, Action::Resumes),
                    _ => {}
                }
            }
            Operation::Hang(id, edge) => {
                client(id).set_control_file("hang", edge == Edge::Begin)?;
                // The client itself reports when its work begins to hang.
                if edge == Edge::End {
                    self.recorder.record(id, Action::Recovers);
                }
            }
            Operation::LeakLock(id) => client(id).set_control_file("leak", true)?,
            Operation::SetClientClock(id, direction, by) => {
                let history = self.recorder.history(start, Timestamp::now());
                let is_alive = history.first_time_of(id, Action::Exits).is_none();
                if is_alive {
                    for (_, clock) in self.clocks.iter().filter(|(owner, _)| *owner == id) {
                        clock.lock().await.jump(direction, to_std(by))?;
                    }
                }
            }
            Operation::Partition(link, Edge::Begin) => {
                self.proxies(link).for_each(Proxy::partition)
            }
            Operation::Partition(link, Edge::End) => self.proxies(link).for_each(Proxy::heal),
            Operation::Blackhole(link, edge) => {
                for proxy in self.proxies(link) {
                    proxy.set_blackholing(edge == Edge::Begin);
                }
            }
            Operation::Refuse(link, edge) => {
                for proxy in self.proxies(link) {
                    proxy.set_refusing(edge == Edge::Begin);
                }
            }
            Operation::DelayNext(link, direction, by) => {
                for proxy in self.proxies(link) {
                    proxy.delay_next(direction, to_std(by));
                }
            }
            Operation::DelayWrite(id, by) => {
                if let Some(row) = &self.row {
                    row.delay_write(id, to_std(by));
                }
            }
            Operation::LoseNext(link, direction) => {
                for proxy in self.proxies(link) {
                    proxy.lose_next(direction);
                }
            }
            Operation::ServerDown(server, edge) => self.kill_or_restart(server, edge).await?,
            Operation::SetServerClock(server, by) => {
                self.backend.lock().await.jump_clock(server, to_std(by)).await?
            }
            Operation::Revoke(id) => {
                if self.recorder.history(start, Timestamp::now()).last_holder() == Some(id.letter())
                {
                    self.backend.lock().await.revoke(&self.sandbox, &self.resolved, id).await?;
                }
            }
            Operation::Failover => {
                if let Some(primary) = self.backend.lock().await.fail_over(&self.sandbox).await? {
                    for proxy in self.clients.iter().flat_map(|client| &client.proxies) {
                        proxy.redirect(primary);
                    }
                }
            }
            Operation::SplitBrain(isolated, edge) => {
                let primary = self.backend.lock().await.split().await?;
                let moves = |id: &ClientId| (*id == isolated) == (edge == Edge::End);
                for id in self.resolved.setup().client_ids().filter(moves) {
                    for proxy in &client(id).proxies {
                        proxy.redirect(primary);
                    }
                }
            }
        }
        Ok(())
    }

    /// Kills a server when an outage begins, and restarts it when the outage ends. If `server` is
    /// `None`, the outage affects every server.
    async fn kill_or_restart(&self, server: Option<ServerId>, edge: Edge) -> Result<()> {
        let mut backend = self.backend.lock().await;
        for (index, process) in backend.servers()?.processes().into_iter().enumerate() {
            if server.is_none_or(|server| server.index() == index) {
                match edge {
                    Edge::Begin => process.kill()?,
                    Edge::End => process.restart().await?,
                }
            }
        }
        Ok(())
    }
}

/// Returns text that identifies the request that acquires the lock. The model has only that request,
/// while a real client may first open a connection, a session or a transaction.
fn acquire_marker(service: ServiceKind) -> &'static str {
    match service {
        ServiceKind::Etcd | ServiceKind::ZooKeeper | ServiceKind::Redis | ServiceKind::Redlock => {
            LOCK_NAME
        }
        ServiceKind::ShedLock => "COMMIT",
        // Kubernetes encrypts its requests, and the other services have no example client.
        ServiceKind::Kubernetes
        | ServiceKind::Chubby
        | ServiceKind::Postgres
        | ServiceKind::Consul => "",
    }
}

/// Converts a time in the model to a time in a run that began at `start`.
fn at(start: Timestamp, time: Time) -> Timestamp {
    start.after(to_std(time.since(Time::ZERO)))
}
