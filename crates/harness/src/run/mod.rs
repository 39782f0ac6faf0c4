//! One run of a link with real servers and real processes.
//!
//! It follows the same list of faults as the model, and its result is a trace like the model's.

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
use crate::proxy::Proxy;
use crate::sandbox::Sandbox;
use crate::servers::Servers;
use crate::storage::Storage;
use crate::time::{Timestamp, sleep_until, to_std};

/// How much longer than planned the last write may take to arrive.
const WRITE_GRACE_PERIOD: Duration = Duration::from_millis(250);

/// How long a client may take to get ready.
const READY_TIMEOUT: Duration = Duration::from_secs(30);

/// How much longer than in the model a run may take before it is given up.
const RUN_GRACE_PERIOD: Duration = Duration::from_secs(30);

/// Servers that several runs can use.
pub type ServersHandle = Arc<tokio::sync::Mutex<Servers>>;

/// What was seen of a run.
pub struct ObservedRun {
    /// The run as the model would tell it.
    pub trace: Trace,
    /// The real fencing token of each client that got the lock, in the order in which they did.
    pub tokens: Vec<(ClientId, u64)>,
    /// The lease that the service has granted to A.
    pub granted_lease: Option<Duration>,
    /// How often the run was begun again because the machine stood still.
    pub stall_retries: u32,
}

/// If the machine stands still for longer than this during a run, the run shows nothing. A client
/// of Redlock does not wait any longer for a server.
const MAX_STALL: Duration = Duration::from_millis(50);

/// How often a run is tried before the machine counts as too busy.
const MAX_ATTEMPTS: u32 = 5;

/// Runs a link on real servers, under a name that no other run on these servers uses.
///
/// If the machine stood still during a run, the run is repeated, on the servers that `servers`
/// returns then. Only the clock decides that, and not the result of the run.
///
/// # Errors
///
/// If something fails that is not a fault of the link, such as a client that does not get ready,
/// or if the machine is too busy.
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
        let still = stalls.longest_stall();
        if still <= MAX_STALL {
            return Ok(ObservedRun { stall_retries: attempt, ..observed? });
        }
        println!("                  made again, since the machine stood still for {still:?}");
    }
    bail!("the machine is too busy: it stood still during each of {MAX_ATTEMPTS} runs")
}

async fn run_once(
    sandbox: &Sandbox,
    servers: &ServersHandle,
    resolved: Resolved,
    lock: &str,
) -> Result<ObservedRun> {
    let mut stage = Runner::prepare(sandbox, servers, resolved, lock).await?;
    stage.execute().await?;
    Ok(stage.into_observed())
}

/// Something that is due at a certain time.
#[derive(Clone, Copy, Debug)]
enum ScheduledAction {
    /// A client may ask for the lock.
    StartClient(ClientId),
    /// A fault begins.
    BeginFault(Fault),
    /// A fault ends.
    EndFault(Fault),
}

/// A client and its links to the servers and the storage.
struct Participant {
    client: ClientId,
    process: ClientProcess,
    server_proxies: Vec<Proxy>,
    storage_proxy: Proxy,
    /// How much longer than usual its next write takes.
    next_write_delay: Duration,
    /// Whether the process has ended.
    exited: bool,
    crashed: bool,
    /// Whether its work is kept waiting. Its renewals run on another thread.
    is_hung: bool,
}

/// All that takes part in a run.
struct Runner {
    resolved: Resolved,
    servers: ServersHandle,
    participants: Vec<Participant>,
    storage: Storage,
    messages: mpsc::UnboundedReceiver<(ClientId, ClientMessage)>,
    event_queue: Vec<(Timestamp, ScheduledAction)>,
    /// Faults that wait for a client to come to a point of its job.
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
        if let Some(what) = unsupported::unsupported_setting(resolved) {
            bail!("{what} cannot be run on real servers");
        }
        let service = ClientKind::of(resolved.setup().service.kind())
            .context("the harness has no client of its own for this service")?;
        let latency = to_std(resolved.setup().latency);
        let storage = Storage::start(sandbox.ip(), resolved.setup().check.kind()).await?;
        let (to, messages) = mpsc::unbounded_channel();
        let (addresses, witnesses) = {
            let servers = servers.lock().await;
            (servers.addresses(), servers.probes(lock).await?)
        };
        let keys = if let Protocol::Keys(rules) = resolved.setup().profile().protocol {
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
                    keys.map_or(PollingPolicy::DEFAULT, |it| it.polling).retry_delay,
                ),
                naive_release: keys.is_some_and(|it| it.release == ReleaseMode::Naive),
            };
            let process = ClientProcess::start(sandbox, client, &config, to.clone())?;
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
        // Only a crashed Redis loses its keys. During a failover, silence says nothing about them.
        let crashes = |fault: &Fault| matches!(fault.kind, locksim_model::FaultKind::Restart);
        let keep = matches!(resolved.setup().profile().protocol, Protocol::Sessions(_))
            || !resolved.setup().faults.iter().any(crashes);
        let mut stage = Runner {
            resolved,
            servers: servers.clone(),
            participants,
            storage,
            messages,
            event_queue: Vec::new(),
            pending_faults: Vec::new(),
            observer: LockObserver::start(witnesses, keep),
            log: RunLog {
                start: Timestamp::now(),
                client_events: Vec::new(),
                received_writes: Vec::new(),
                observations: Vec::new(),
                fault_events: Vec::new(),
            },
        };
        timeout(READY_TIMEOUT, stage.wait_until_ready())
            .await
            .context("a client does not get ready")??;
        Ok(stage)
    }

    async fn wait_until_ready(&mut self) -> Result<()> {
        let mut ready = 0;
        while ready < self.participants.len() {
            match self.messages.recv().await {
                Some((
                    _,
                    ClientMessage::Event(ClientEvent { kind: ClientEventKind::Ready, .. }),
                )) => ready += 1,
                Some((client, ClientMessage::Exited(problem))) => {
                    bail!("client {client} ended before the run: {}", problem.unwrap_or_default());
                }
                Some((client, ClientMessage::Event(_))) => bail!("client {client} does not wait"),
                None => bail!("the clients are gone"),
            }
        }
        Ok(())
    }

    /// Plays the run to its end.
    async fn execute(&mut self) -> Result<()> {
        let start = self.start_time();
        self.log.start = start;
        for participant in &self.participants {
            let asks = self.resolved.setup().clients[participant.client].start.since(Time::ZERO);
            self.event_queue.push((
                start.after(to_std(asks)),
                ScheduledAction::StartClient(participant.client),
            ));
        }
        let faults = self.resolved.setup().faults;
        for &fault in faults.iter() {
            match fault.start {
                // A fault from the beginning has to be there before the first client asks.
                Start::At(at) if at.as_micros() == 0 => self.begin_fault(fault).await?,
                Start::At(at) => {
                    let at = start.after(Duration::from_micros(at.as_micros()));
                    self.event_queue.push((at, ScheduledAction::BeginFault(fault)));
                }
                Start::After { .. } => self.pending_faults.push(fault),
            }
        }
        let length = Duration::from_micros(Trace::of(*self.resolved.setup()).end.as_micros());
        let limit = start.after(length + RUN_GRACE_PERIOD);
        while !self.is_finished() {
            let next = self.event_queue.iter().map(|&(at, _)| at).min().unwrap_or(limit);
            tokio::select! {
                heard = self.messages.recv() => {
                    let (client, heard) = heard.context("the clients are gone")?;
                    self.handle_message(client, heard).await?;
                }
                () = sleep_until(next.min(limit)) => {
                    ensure!(Timestamp::now() < limit, "the run does not end: {}", self.describe_unfinished());
                    self.run_due_actions(next).await?;
                }
            }
        }
        self.settle().await
    }

    /// When the run begins. Where sessions end together, it begins at one of these times, as in the
    /// model. They are multiples of the bucket on the clock that times the run.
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

    /// Whether everybody is done or dead. A pause that is not over keeps its client from that.
    fn is_finished(&self) -> bool {
        self.participants.iter().all(|participant| participant.exited)
    }

    /// Who is not done, and what each of them said last.
    fn describe_unfinished(&self) -> String {
        let left =
            self.participants.iter().filter(|participant| !participant.exited).map(|participant| {
                let mut said = self.log.client_events.iter().rev();
                let last = said.find(|(client, _)| *client == participant.client);
                let last = last.map_or("nothing".into(), |(_, said)| format!("{:?}", said.kind));
                format!("{} said {last} last", participant.client)
            });
        left.collect::<Vec<String>>().join("; ")
    }

    /// Waits for what is still on its way, and for the witnesses to see the end of it.
    async fn settle(&mut self) -> Result<()> {
        let sent = |said: &&(ClientId, ClientEvent)| said.1.kind == ClientEventKind::WriteSent;
        let sent = self.log.client_events.iter().filter(sent).count();
        let longest = self.resolved.setup().faults.iter().map(|fault| fault.duration()).max();
        let limit =
            Timestamp::now().after(to_std(longest.unwrap_or_default()) + WRITE_GRACE_PERIOD);
        while self.storage.received_writes().len() < sent && Timestamp::now() < limit {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        self.observer.catch_up().await?;
        // The run is over, so that it does not matter how long a server takes to tell the time.
        for (_, actor, kind) in &self.log.fault_events {
            if let (Node::Server(server), EventKind::ServerClockJumped { .. }) = (actor, kind) {
                self.servers.lock().await.verify_clock_jump(*server).await?;
            }
        }
        Ok(())
    }

    async fn handle_message(&mut self, client: ClientId, heard: ClientMessage) -> Result<()> {
        match heard {
            ClientMessage::Exited(problem) => {
                let Some(participant) = self.participant(client) else {
                    return Ok(());
                };
                participant.exited = true;
                if let Some(problem) = problem.filter(|_| !participant.crashed) {
                    bail!("client {client} failed: {problem}");
                }
            }
            ClientMessage::Event(said) => {
                let (at, what) = (said.at, said.kind.clone());
                self.log.client_events.push((client, said));
                if let Some(anchor) = anchor_of(&what) {
                    self.trigger_anchored_faults(client, anchor, at).await?;
                }
                if what.is_sync_point()
                    && let Some(participant) = self.participant(client)
                    && !participant.is_hung
                {
                    if what == ClientEventKind::AboutToWrite {
                        participant
                            .storage_proxy
                            .delay_next(std::mem::take(&mut participant.next_write_delay));
                    }
                    participant.process.send_go_ahead().await;
                }
            }
        }
        Ok(())
    }

    /// A client has come to a point of its job. Faults that begin right there come before it may go
    /// on.
    async fn trigger_anchored_faults(
        &mut self,
        client: ClientId,
        anchor: Anchor,
        at: Timestamp,
    ) -> Result<()> {
        let mut rest = Vec::new();
        for fault in std::mem::take(&mut self.pending_faults) {
            match fault.start {
                Start::After { client: whose, anchor: point, offset }
                    if (whose, point) == (client, anchor) =>
                {
                    if offset.is_zero() {
                        self.begin_fault(fault).await?;
                    } else {
                        self.event_queue
                            .push((at.after(to_std(offset)), ScheduledAction::BeginFault(fault)));
                    }
                }
                Start::After { .. } | Start::At(_) => rest.push(fault),
            }
        }
        self.pending_faults = rest;
        Ok(())
    }

    /// Does everything that is due by now.
    async fn run_due_actions(&mut self, now: Timestamp) -> Result<()> {
        let (due, later) = std::mem::take(&mut self.event_queue)
            .into_iter()
            .partition::<Vec<_>, _>(|&(at, _)| at <= now);
        self.event_queue = later;
        for (_, due) in due {
            match due {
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
        for (client, said) in &self.log.client_events {
            if let ClientEventKind::Acquired { grant, .. } = &said.kind {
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

/// The point of its job to which a client has come.
fn anchor_of(what: &ClientEventKind) -> Option<Anchor> {
    match what {
        ClientEventKind::Acquired { .. } => Some(Anchor::Acquired),
        ClientEventKind::Read { .. } => Some(Anchor::Work),
        ClientEventKind::Checked { valid: true } => Some(Anchor::Checked),
        ClientEventKind::AboutToWrite => Some(Anchor::Write),
        _ => None,
    }
}
