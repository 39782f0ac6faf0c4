//! Executes one query with real servers and real client processes.
//!
//! A real run injects the same faults as the model, and produces a trace in the same format.

mod faults;
mod ground_truth;
mod log;
mod observer;
mod process;
mod stalls;
mod unsupported;

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use locksim_model::{
    self, AbortPolicy, Anchor, ClientId, EventKind, Fault, Node, PollingPolicy, Protocol,
    ReleaseMode, Start, StorageCheck, Time, Trace,
};
use locksim_params::Resolved;
use log::RunLog;
use observer::{LockObserver, POLL_INTERVAL};
pub use process::CLIENT_SUBCOMMAND;
use process::{ClientMessage, ClientProcess};
pub use stalls::StallDetector;
use tokio::sync::mpsc;
use tokio::time::timeout;

use crate::protocol::{ClientConfig, ClientEvent, ClientEventKind, ClientKind};
use crate::proxy::{Direction, Proxy};
use crate::sandbox::Sandbox;
use crate::servers::Servers;
use crate::storage::Storage;
use crate::time::{Timestamp, sleep_until, to_std};

/// How long to wait for in-flight writes at the end of a run, in addition to the duration of the
/// longest fault.
const WRITE_GRACE_PERIOD: Duration = Duration::from_millis(250);

/// How long to wait for the clients to become ready.
const READY_TIMEOUT: Duration = Duration::from_secs(30);

/// How much longer than the model predicts a run may take before it is aborted.
const RUN_GRACE_PERIOD: Duration = Duration::from_secs(30);

/// A handle to servers that several runs can share.
pub type ServersHandle = Arc<tokio::sync::Mutex<Servers>>;

/// The result of a real run.
pub struct ObservedRun {
    /// The observed events as a model trace.
    pub trace: Trace,
    /// The real fencing token of each client that acquired the lock, in order of acquisition.
    pub tokens: Vec<(ClientId, u64)>,
    /// The lease duration that the service granted to A.
    pub granted_lease: Option<Duration>,
    /// The number of times the run was retried because the machine stalled.
    pub stall_retries: u32,
}

/// The longest that the machine may stall before a run is discarded. It equals Redlock's per-server
/// timeout.
const MAX_STALL: Duration = Duration::from_millis(50);

/// The maximum number of attempts at a run. If the machine stalls during all of them, the run
/// fails.
const MAX_ATTEMPTS: u32 = 5;

/// Runs a query on real servers. `lock` is the lock name, which must be unique among the runs that
/// share those servers.
///
/// If the machine stalls, this function calls `servers` again and repeats the run. Whether a run is
/// repeated never depends on its result.
///
/// # Errors
///
/// Fails if the machine is too busy, or if something goes wrong that is not an injected fault, such
/// as a client that never becomes ready.
pub async fn run(
    sandbox: &Sandbox,
    resolved: Resolved,
    lock: &str,
    servers: impl AsyncFn() -> Result<ServersHandle>,
) -> Result<ObservedRun> {
    for attempt in 0..MAX_ATTEMPTS {
        let servers = servers().await?;
        let stalls = StallDetector::start();
        let observed = run_once(sandbox, &servers, resolved, &format!("{lock}-{attempt}")).await;
        let stall = stalls.longest_stall();
        if stall <= MAX_STALL {
            return Ok(ObservedRun { stall_retries: attempt, ..observed? });
        }
        println!("                  retrying because the machine stalled for {stall:?}");
    }
    bail!("the machine is too busy: it stalled during all {MAX_ATTEMPTS} attempts")
}

async fn run_once(
    sandbox: &Sandbox,
    servers: &ServersHandle,
    resolved: Resolved,
    lock: &str,
) -> Result<ObservedRun> {
    let mut runner = Runner::prepare(sandbox, servers, resolved, lock).await?;
    runner.execute().await?;
    Ok(runner.into_observed())
}

/// An action in the runner's event queue.
#[derive(Clone, Copy, Debug)]
enum ScheduledAction {
    /// Tells a client to request the lock.
    StartClient(ClientId),
    BeginFault(Fault),
    EndFault(Fault),
}

/// A client process with its proxies to the lock servers and to storage.
struct Participant {
    client: ClientId,
    process: ClientProcess,
    server_proxies: Vec<Proxy>,
    storage_proxy: Proxy,
    /// Additional latency for the client's next write.
    next_write_delay: Duration,
    /// Whether the process has exited.
    exited: bool,
    crashed: bool,
    /// Whether the client's work is hung. Its renewals continue on another thread.
    is_hung: bool,
}

/// The components and state of one run.
struct Runner {
    resolved: Resolved,
    servers: ServersHandle,
    participants: Vec<Participant>,
    storage: Storage,
    messages: mpsc::UnboundedReceiver<(ClientId, ClientMessage)>,
    event_queue: Vec<(Timestamp, ScheduledAction)>,
    /// The faults that are waiting for a client to reach a certain point in its job, such as
    /// acquiring the lock.
    pending_faults: Vec<Fault>,
    observer: LockObserver,
    log: RunLog,
}

impl Runner {
    async fn prepare(
        sandbox: &Sandbox,
        servers: &ServersHandle,
        resolved: Resolved,
        lock: &str,
    ) -> Result<Runner> {
        if let Some(setting) = unsupported::unsupported_setting(resolved) {
            bail!("{setting} is not supported on real servers");
        }
        let service = ClientKind::of(resolved.setup().service.kind())
            .context("the harness has no built-in client for this service")?;
        let latency = to_std(resolved.setup().latency);
        let storage = Storage::start(sandbox.ip(), resolved.setup().check.kind()).await?;
        let (sender, messages) = mpsc::unbounded_channel();
        let (addresses, probes) = {
            let servers = servers.lock().await;
            (servers.addresses(), servers.probes(lock).await?)
        };
        let key_rules = if let Protocol::Keys(rules) = resolved.setup().profile().protocol {
            Some(rules)
        } else {
            None
        };
        let mut participants = Vec::new();
        for client in resolved.setup().client_ids() {
            let mut proxies = Vec::new();
            for &address in &addresses {
                proxies.push(Proxy::open(sandbox.allocate_address(), address, latency).await?);
            }
            let to_storage =
                Proxy::open(sandbox.allocate_address(), storage.address(), latency).await?;
            let job = resolved.setup().clients[client];
            let config = ClientConfig {
                service,
                servers: proxies.iter().map(Proxy::address).collect(),
                storage: to_storage.address(),
                lock: lock.to_owned(),
                value: format!("{}-{:016x}", client.index(), fastrand::u64(..)),
                lease: to_std(resolved.setup().service.requested_lease().unwrap_or_default()),
                work: to_std(job.work),
                renew: job.renewal == locksim_model::RenewalPolicy::Always,
                check_lease: job.checks_lease,
                abort_on_expiry: resolved.setup().abort_policy(client)
                    == AbortPolicy::OnLocalExpiry,
                fence_reads: matches!(
                    resolved.setup().check,
                    StorageCheck::Fencing { on_reads: true, .. }
                ),
                request_timeout: (latency * 5 / 2).max(Duration::from_millis(500)),
                server_timeout: (latency * 5 / 2).max(Duration::from_millis(50)),
                drift_allowance: to_std(resolved.setup().profile().drift_allowance()),
                retry_delay: to_std(
                    key_rules.map_or(PollingPolicy::DEFAULT, |it| it.polling).retry_delay,
                ),
                naive_release: key_rules.is_some_and(|it| it.release == ReleaseMode::Naive),
            };
            let process = ClientProcess::start(sandbox, client, &config, sender.clone())?;
            let (server_proxies, storage_proxy) = (proxies, to_storage);
            let (next_write_delay, exited, crashed) = (Duration::ZERO, false, false);
            participants.push(Participant {
                client,
                process,
                server_proxies,
                storage_proxy,
                next_write_delay,
                exited,
                crashed,
                is_hung: false,
            });
        }
        // If a poll fails, assume that the lock state is unchanged, as during a failover. The
        // exception is a Redis server that crashes, because it loses its keys.
        let crashes = |fault: &Fault| matches!(fault.kind, locksim_model::FaultKind::Restart);
        let keep_last_on_error =
            matches!(resolved.setup().profile().protocol, Protocol::Sessions(_))
                || !resolved.setup().faults.iter().any(crashes);
        let mut runner = Runner {
            resolved,
            servers: servers.clone(),
            participants,
            storage,
            messages,
            event_queue: Vec::new(),
            pending_faults: Vec::new(),
            observer: LockObserver::start(probes, keep_last_on_error),
            log: RunLog {
                start: Timestamp::now(),
                client_events: Vec::new(),
                received_writes: Vec::new(),
                observations: Vec::new(),
                fault_events: Vec::new(),
            },
        };
        timeout(READY_TIMEOUT, runner.wait_until_ready())
            .await
            .context("timed out waiting for the clients to become ready")??;
        Ok(runner)
    }

    async fn wait_until_ready(&mut self) -> Result<()> {
        let mut ready = 0;
        while ready < self.participants.len() {
            match self.messages.recv().await {
                Some((
                    _,
                    ClientMessage::Event(ClientEvent { kind: ClientEventKind::Ready, .. }),
                )) => ready += 1,
                Some((client, ClientMessage::Exited(error))) => {
                    bail!(
                        "client {client} exited before the run started: {}",
                        error.unwrap_or_default()
                    );
                }
                Some((client, ClientMessage::Event(_))) => {
                    bail!("client {client} started too early")
                }
                None => bail!("all clients have exited"),
            }
        }
        Ok(())
    }

    /// Drives the run to completion.
    async fn execute(&mut self) -> Result<()> {
        let start = self.start_time();
        self.log.start = start;
        for participant in &self.participants {
            let offset = self.resolved.setup().clients[participant.client].start.since(Time::ZERO);
            self.event_queue.push((
                start.after(to_std(offset)),
                ScheduledAction::StartClient(participant.client),
            ));
        }
        let faults = self.resolved.setup().faults;
        for &fault in faults.iter() {
            match fault.start {
                // A fault at time zero must be in place before the first lock request.
                Start::At(at) if at.as_micros() == 0 => self.begin_fault(fault).await?,
                Start::At(at) => {
                    let at = start.after(Duration::from_micros(at.as_micros()));
                    self.event_queue.push((at, ScheduledAction::BeginFault(fault)));
                }
                Start::After { .. } => self.pending_faults.push(fault),
            }
        }
        let model_duration =
            Duration::from_micros(Trace::of(*self.resolved.setup()).end.as_micros());
        let limit = start.after(model_duration + RUN_GRACE_PERIOD);
        while !self.is_finished() {
            let next = self.event_queue.iter().map(|&(at, _)| at).min().unwrap_or(limit);
            tokio::select! {
                message = self.messages.recv() => {
                    let (client, message) = message.context("all clients have exited")?;
                    self.handle_message(client, message).await?;
                }
                () = sleep_until(next.min(limit)) => {
                    ensure!(Timestamp::now() < limit, "the run timed out: {}", self.describe_unfinished());
                    self.run_due_actions(next).await?;
                }
            }
        }
        self.settle().await
    }

    /// Returns the time at which the run should start. ZooKeeper expires sessions in buckets, at
    /// multiples of its tick on the monotonic clock. For such a service, the run starts on a bucket
    /// boundary, as it does in the model.
    fn start_time(&self) -> Timestamp {
        let soon = Timestamp::now().after(Duration::from_millis(50));
        match self.resolved.setup().profile().protocol {
            Protocol::Sessions(rules) if !rules.expiry_bucket.is_zero() => {
                soon.round_up(to_std(rules.expiry_bucket))
            }
            Protocol::Sessions(_)
            | Protocol::Keys(_)
            | Protocol::Record(_)
            | Protocol::Connection(_) => soon,
        }
    }

    /// Returns whether all clients have exited. A paused client cannot exit until it resumes.
    fn is_finished(&self) -> bool {
        self.participants.iter().all(|participant| participant.exited)
    }

    /// Lists the clients that are still running, each with its last event.
    fn describe_unfinished(&self) -> String {
        let unfinished =
            self.participants.iter().filter(|participant| !participant.exited).map(|participant| {
                let mut events = self.log.client_events.iter().rev();
                let last = events.find(|(client, _)| *client == participant.client);
                let last = last.map_or("none".into(), |(_, event)| format!("{:?}", event.kind));
                format!("client {} (last event: {last})", participant.client)
            });
        unfinished.collect::<Vec<String>>().join("; ")
    }

    /// Waits for in-flight writes to arrive and for the observer to see the final state.
    async fn settle(&mut self) -> Result<()> {
        let sent = |entry: &&(ClientId, ClientEvent)| entry.1.kind == ClientEventKind::WriteSent;
        let sent = self.log.client_events.iter().filter(sent).count();
        let longest = self.resolved.setup().faults.iter().map(|fault| fault.duration()).max();
        let limit =
            Timestamp::now().after(to_std(longest.unwrap_or_default()) + WRITE_GRACE_PERIOD);
        while self.storage.received_writes().len() < sent && Timestamp::now() < limit {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        self.observer.catch_up().await?;
        // Verifying a clock jump takes time, so do it after the run has ended.
        for (_, actor, kind) in &self.log.fault_events {
            if let (Node::Server(server), EventKind::ServerClockJumped { .. }) = (actor, kind) {
                self.servers.lock().await.verify_clock_jump(*server).await?;
            }
        }
        Ok(())
    }

    async fn handle_message(&mut self, client: ClientId, message: ClientMessage) -> Result<()> {
        match message {
            ClientMessage::Exited(error) => {
                let Some(participant) = self.participant(client) else {
                    return Ok(());
                };
                participant.exited = true;
                if let Some(error) = error.filter(|_| !participant.crashed) {
                    bail!("client {client} failed: {error}");
                }
            }
            ClientMessage::Event(event) => {
                let (at, kind) = (event.at, event.kind.clone());
                self.log.client_events.push((client, event));
                if let Some(anchor) = anchor_of(&kind) {
                    self.trigger_anchored_faults(client, anchor, at).await?;
                }
                if kind.is_sync_point()
                    && let Some(participant) = self.participant(client)
                    && !participant.is_hung
                {
                    if kind == ClientEventKind::AboutToWrite {
                        participant.storage_proxy.delay_next(
                            Direction::Request,
                            std::mem::take(&mut participant.next_write_delay),
                        );
                    }
                    participant.process.send_go_ahead().await;
                }
            }
        }
        Ok(())
    }

    /// Starts or schedules the faults that are waiting for `client` to reach `anchor`, a point in
    /// its job. A fault with no offset starts before the client is allowed to continue.
    async fn trigger_anchored_faults(
        &mut self,
        client: ClientId,
        anchor: Anchor,
        at: Timestamp,
    ) -> Result<()> {
        let mut pending = Vec::new();
        for fault in std::mem::take(&mut self.pending_faults) {
            match fault.start {
                Start::After { client: fault_client, anchor: fault_anchor, offset }
                    if (fault_client, fault_anchor) == (client, anchor) =>
                {
                    if offset.is_zero() {
                        self.begin_fault(fault).await?;
                    } else {
                        self.event_queue
                            .push((at.after(to_std(offset)), ScheduledAction::BeginFault(fault)));
                    }
                }
                Start::After { .. } | Start::At(_) => pending.push(fault),
            }
        }
        self.pending_faults = pending;
        Ok(())
    }

    /// Executes all actions that are due by `now`.
    async fn run_due_actions(&mut self, now: Timestamp) -> Result<()> {
        let (due, later) = std::mem::take(&mut self.event_queue)
            .into_iter()
            .partition::<Vec<_>, _>(|&(at, _)| at <= now);
        self.event_queue = later;
        for (_, action) in due {
            match action {
                ScheduledAction::StartClient(client) => {
                    if let Some(participant) = self.participant(client) {
                        participant.process.send_go_ahead().await;
                    }
                }
                ScheduledAction::BeginFault(fault) => self.begin_fault(fault).await?,
                ScheduledAction::EndFault(fault) => self.end_fault(fault).await?,
            }
        }
        Ok(())
    }

    fn participant(&mut self, client: ClientId) -> Option<&mut Participant> {
        self.participants.iter_mut().find(|participant| participant.client == client)
    }

    fn into_observed(mut self) -> ObservedRun {
        self.log.received_writes = self.storage.received_writes();
        self.log.observations = self.observer.observations();
        let mut tokens: Vec<(ClientId, u64)> = Vec::new();
        for (client, event) in &self.log.client_events {
            if let ClientEventKind::Acquired { grant, .. } = &event.kind {
                tokens.extend(grant.token.map(|token| (*client, token)));
            }
        }
        let granted_lease = self.log.grant(ClientId::A).map(|grant| grant.lease);
        ObservedRun {
            trace: self.log.trace(self.resolved),
            tokens,
            granted_lease,
            stall_retries: 0,
        }
    }
}

/// Returns the point in the job that a client event marks, if faults can be scheduled relative to
/// that point.
fn anchor_of(kind: &ClientEventKind) -> Option<Anchor> {
    match kind {
        ClientEventKind::Acquired { .. } => Some(Anchor::Acquired),
        ClientEventKind::Read { .. } => Some(Anchor::Work),
        ClientEventKind::Checked { valid: true } => Some(Anchor::Checked),
        ClientEventKind::AboutToWrite => Some(Anchor::Write),
        _ => None,
    }
}
