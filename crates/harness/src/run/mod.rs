//! One run of a link with real servers and real processes.
//!
//! It follows the same list of faults as the model, and its result is a trace like the model's.

mod faults;
mod process;
mod record;
mod scope;
mod stalls;
mod truth;
mod witnesses;

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use locksim_model::{
    self, AbortPolicy, Anchor, Check, ClientId, EventKind, Fault, Node, Polling, Protocol,
    ReleaseMode, Start, Time, Trace,
};
use locksim_params::Resolved;
pub use process::CLIENT;
use process::{Heard, Process};
use record::Record;
pub use stalls::Stalls;
use tokio::sync::mpsc;
use tokio::time::timeout;
use witnesses::{LOOK, Witnesses};

use crate::protocol::{ClientConfig, ClientEvent, ClientEventKind, Service};
use crate::proxy::Proxy;
use crate::sandbox::Sandbox;
use crate::servers::Servers;
use crate::storage::Storage;
use crate::time::{Stamp, real, sleep_until};

/// How much longer than planned the last write may take to arrive.
const SLACK: Duration = Duration::from_millis(250);

/// How long a client may take to get ready.
const READY: Duration = Duration::from_secs(30);

/// How much longer than in the model a run may take before it is given up.
const GRACE: Duration = Duration::from_secs(30);

/// Servers that several runs can use.
pub type Shared = Arc<tokio::sync::Mutex<Servers>>;

/// What was seen of a run.
pub struct Observed {
    /// The run as the model would tell it.
    pub trace: Trace,
    /// The real fencing token of each client that got the lock, in the order in which they did.
    pub tokens: Vec<(ClientId, u64)>,
    /// The lease that the service has granted to A.
    pub granted: Option<Duration>,
    /// How often the run was begun again because the machine stood still.
    pub stalls: u32,
}

/// If the machine stands still for longer than this during a run, the run shows nothing. A client
/// of Redlock does not wait any longer for a server.
const STILL: Duration = Duration::from_millis(50);

/// How often a run is tried before the machine counts as too busy.
const TRIES: u32 = 5;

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
    servers: impl AsyncFn() -> Result<Shared>,
) -> Result<Observed> {
    for attempt in 0..TRIES {
        let servers = servers().await?;
        let stalls = Stalls::watch();
        let observed = once(sandbox, &servers, resolved, &format!("{lock}-{attempt}")).await;
        let still = stalls.longest();
        if still <= STILL {
            return Ok(Observed { stalls: attempt, ..observed? });
        }
        println!("                  made again, since the machine stood still for {still:?}");
    }
    bail!("the machine is too busy: it stood still during each of {TRIES} runs")
}

async fn once(
    sandbox: &Sandbox,
    servers: &Shared,
    resolved: Resolved,
    lock: &str,
) -> Result<Observed> {
    let mut stage = Stage::set(sandbox, servers, resolved, lock).await?;
    stage.play().await?;
    Ok(stage.observed())
}

/// Something that is due at a certain time.
#[derive(Clone, Copy, Debug)]
enum Due {
    /// A client may ask for the lock.
    Ask(ClientId),
    /// A fault begins.
    Begin(Fault),
    /// A fault ends.
    End(Fault),
}

/// A client and its links to the servers and the storage.
struct Participant {
    client: ClientId,
    process: Process,
    servers: Vec<Proxy>,
    storage: Proxy,
    /// How much longer than usual its next write takes.
    delay: Duration,
    /// Whether the process has ended.
    ended: bool,
    crashed: bool,
    /// Whether its work is kept waiting. Its renewals run on another thread.
    hangs: bool,
}

/// All that takes part in a run.
struct Stage {
    resolved: Resolved,
    servers: Shared,
    participants: Vec<Participant>,
    storage: Storage,
    heard: mpsc::UnboundedReceiver<(ClientId, Heard)>,
    event_queue: Vec<(Stamp, Due)>,
    /// Faults that wait for a client to come to a point of its job.
    waiting: Vec<Fault>,
    witnesses: Witnesses,
    record: Record,
}

impl Stage {
    async fn set(
        sandbox: &Sandbox,
        servers: &Shared,
        resolved: Resolved,
        lock: &str,
    ) -> Result<Stage> {
        if let Some(what) = scope::left_out(resolved) {
            bail!("{what} cannot be run on real servers");
        }
        let service = Service::of(resolved.setup().service.kind())
            .context("the harness has no client of its own for this service")?;
        let latency = real(resolved.setup().latency);
        let storage = Storage::start(sandbox.ip(), resolved.setup().check.policy()).await?;
        let (to, heard) = mpsc::unbounded_channel();
        let (addresses, witnesses) = {
            let servers = servers.lock().await;
            (servers.addresses(), servers.witness(lock).await?)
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
                proxies.push(Proxy::open(sandbox.address(), address, latency).await?);
            }
            let to_storage = Proxy::open(sandbox.address(), storage.address(), latency).await?;
            let job = resolved.setup().clients[client];
            let config = ClientConfig {
                service,
                servers: proxies.iter().map(Proxy::address).collect(),
                storage: to_storage.address(),
                lock: lock.to_owned(),
                value: format!("{}-{:016x}", client.index(), fastrand::u64(..)),
                lease: real(resolved.setup().service.requested_lease().unwrap_or_default()),
                work: real(job.work),
                renew: job.renewal == locksim_model::RenewalPolicy::Always,
                check: job.checks_lease,
                obey: resolved.setup().abort_policy(client) == AbortPolicy::OnLocalExpiry,
                mark: matches!(resolved.setup().check, Check::Fencing { on_reads: true, .. }),
                patience: (latency * 5 / 2).max(Duration::from_millis(500)),
                server_timeout: (latency * 5 / 2).max(Duration::from_millis(50)),
                drift_allowance: real(resolved.setup().profile().drift_allowance()),
                retry: real(keys.map_or(Polling::DEFAULT, |it| it.polling).retry),
                naive_release: keys.is_some_and(|it| it.release == ReleaseMode::Naive),
            };
            let process = Process::start(sandbox, client, &config, to.clone())?;
            let (servers, storage) = (proxies, to_storage);
            let (delay, ended, crashed) = (Duration::ZERO, false, false);
            participants.push(Participant {
                client,
                process,
                servers,
                storage,
                delay,
                ended,
                crashed,
                hangs: false,
            });
        }
        // Only a crashed Redis loses its keys. During a failover, silence says nothing about them.
        let crashes = |fault: &Fault| matches!(fault.kind, locksim_model::FaultKind::Restart);
        let keep = matches!(resolved.setup().profile().protocol, Protocol::Sessions(_))
            || !resolved.setup().faults.iter().any(crashes);
        let mut stage = Stage {
            resolved,
            servers: servers.clone(),
            participants,
            storage,
            heard,
            event_queue: Vec::new(),
            waiting: Vec::new(),
            witnesses: Witnesses::start(witnesses, keep),
            record: Record {
                start: Stamp::now(),
                said: Vec::new(),
                arrivals: Vec::new(),
                sights: Vec::new(),
                done: Vec::new(),
            },
        };
        timeout(READY, stage.all_ready()).await.context("a client does not get ready")??;
        Ok(stage)
    }

    async fn all_ready(&mut self) -> Result<()> {
        let mut ready = 0;
        while ready < self.participants.len() {
            match self.heard.recv().await {
                Some((_, Heard::ClientEvent(ClientEvent { what: ClientEventKind::Ready, .. }))) => {
                    ready += 1
                }
                Some((client, Heard::Ended(problem))) => {
                    bail!("client {client} ended before the run: {}", problem.unwrap_or_default());
                }
                Some((client, Heard::ClientEvent(_))) => bail!("client {client} does not wait"),
                None => bail!("the clients are gone"),
            }
        }
        Ok(())
    }

    /// Plays the run to its end.
    async fn play(&mut self) -> Result<()> {
        let start = self.start();
        self.record.start = start;
        for participant in &self.participants {
            let asks = self.resolved.setup().clients[participant.client].start.since(Time::ZERO);
            self.event_queue.push((start.after(real(asks)), Due::Ask(participant.client)));
        }
        let faults = self.resolved.setup().faults;
        for &fault in faults.iter() {
            match fault.start {
                // A fault from the beginning has to be there before the first client asks.
                Start::At(at) if at.as_micros() == 0 => self.begin(fault).await?,
                Start::At(at) => {
                    let at = start.after(Duration::from_micros(at.as_micros()));
                    self.event_queue.push((at, Due::Begin(fault)));
                }
                Start::After { .. } => self.waiting.push(fault),
            }
        }
        let length = Duration::from_micros(Trace::of(*self.resolved.setup()).end.as_micros());
        let limit = start.after(length + GRACE);
        while !self.is_over() {
            let next = self.event_queue.iter().map(|&(at, _)| at).min().unwrap_or(limit);
            tokio::select! {
                heard = self.heard.recv() => {
                    let (client, heard) = heard.context("the clients are gone")?;
                    self.hear(client, heard).await?;
                }
                () = sleep_until(next.min(limit)) => {
                    ensure!(Stamp::now() < limit, "the run does not end: {}", self.who_is_left());
                    self.act(next).await?;
                }
            }
        }
        self.settle().await
    }

    /// When the run begins. Where sessions end together, it begins at one of these times, as in the
    /// model. They are multiples of the bucket on the clock that times the run.
    fn start(&self) -> Stamp {
        let soon = Stamp::now().after(Duration::from_millis(50));
        match self.resolved.setup().profile().protocol {
            Protocol::Sessions(rules) if !rules.bucket.is_zero() => {
                soon.round_up(real(rules.bucket))
            }
            Protocol::Sessions(_)
            | Protocol::Keys(_)
            | Protocol::Record(_)
            | Protocol::Connection(_) => soon,
        }
    }

    /// Whether everybody is done or dead. A pause that is not over keeps its client from that.
    fn is_over(&self) -> bool {
        self.participants.iter().all(|participant| participant.ended)
    }

    /// Who is not done, and what each of them said last.
    fn who_is_left(&self) -> String {
        let left =
            self.participants.iter().filter(|participant| !participant.ended).map(|participant| {
                let mut said = self.record.said.iter().rev();
                let last = said.find(|(client, _)| *client == participant.client);
                let last = last.map_or("nothing".into(), |(_, said)| format!("{:?}", said.what));
                format!("{} said {last} last", participant.client)
            });
        left.collect::<Vec<String>>().join("; ")
    }

    /// Waits for what is still on its way, and for the witnesses to see the end of it.
    async fn settle(&mut self) -> Result<()> {
        let sent = |said: &&(ClientId, ClientEvent)| said.1.what == ClientEventKind::WriteSent;
        let sent = self.record.said.iter().filter(sent).count();
        let longest = self.resolved.setup().faults.iter().map(|fault| fault.length()).max();
        let limit = Stamp::now().after(real(longest.unwrap_or_default()) + SLACK);
        while self.storage.arrivals().len() < sent && Stamp::now() < limit {
            tokio::time::sleep(LOOK).await;
        }
        self.witnesses.catch_up().await?;
        // The run is over, so that it does not matter how long a server takes to tell the time.
        for (_, actor, kind) in &self.record.done {
            if let (Node::Server(server), EventKind::Jumped { .. }) = (actor, kind) {
                self.servers.lock().await.prove_jump(*server).await?;
            }
        }
        Ok(())
    }

    async fn hear(&mut self, client: ClientId, heard: Heard) -> Result<()> {
        match heard {
            Heard::Ended(problem) => {
                let Some(participant) = self.participant(client) else {
                    return Ok(());
                };
                participant.ended = true;
                if let Some(problem) = problem.filter(|_| !participant.crashed) {
                    bail!("client {client} failed: {problem}");
                }
            }
            Heard::ClientEvent(said) => {
                let (at, what) = (said.at, said.what.clone());
                self.record.said.push((client, said));
                if let Some(anchor) = anchor(&what) {
                    self.reach(client, anchor, at).await?;
                }
                if what.waits_for_leave()
                    && let Some(participant) = self.participant(client)
                    && !participant.hangs
                {
                    if what == ClientEventKind::AboutToWrite {
                        participant.storage.delay_next(std::mem::take(&mut participant.delay));
                    }
                    participant.process.give_leave().await;
                }
            }
        }
        Ok(())
    }

    /// A client has come to a point of its job. Faults that begin right there come before it may go
    /// on.
    async fn reach(&mut self, client: ClientId, anchor: Anchor, at: Stamp) -> Result<()> {
        let mut rest = Vec::new();
        for fault in std::mem::take(&mut self.waiting) {
            match fault.start {
                Start::After { client: whose, anchor: point, offset }
                    if (whose, point) == (client, anchor) =>
                {
                    if offset.is_zero() {
                        self.begin(fault).await?;
                    } else {
                        self.event_queue.push((at.after(real(offset)), Due::Begin(fault)));
                    }
                }
                Start::After { .. } | Start::At(_) => rest.push(fault),
            }
        }
        self.waiting = rest;
        Ok(())
    }

    /// Does everything that is due by now.
    async fn act(&mut self, now: Stamp) -> Result<()> {
        let (due, later) = std::mem::take(&mut self.event_queue)
            .into_iter()
            .partition::<Vec<_>, _>(|&(at, _)| at <= now);
        self.event_queue = later;
        for (_, due) in due {
            match due {
                Due::Ask(client) => {
                    if let Some(participant) = self.participant(client) {
                        participant.process.give_leave().await;
                    }
                }
                Due::Begin(fault) => self.begin(fault).await?,
                Due::End(fault) => self.end(fault).await?,
            }
        }
        Ok(())
    }

    fn participant(&mut self, client: ClientId) -> Option<&mut Participant> {
        self.participants.iter_mut().find(|participant| participant.client == client)
    }

    fn observed(mut self) -> Observed {
        self.record.arrivals = self.storage.arrivals();
        self.record.sights = self.witnesses.sights();
        let mut tokens: Vec<(ClientId, u64)> = Vec::new();
        for (client, said) in &self.record.said {
            if let ClientEventKind::Acquired { grant, .. } = &said.what {
                tokens.extend(grant.token.map(|token| (*client, token)));
            }
        }
        let granted = self.record.grant(ClientId::A).map(|grant| grant.lease);
        Observed { trace: self.record.trace(self.resolved), tokens, granted, stalls: 0 }
    }
}

/// The point of its job to which a client has come.
fn anchor(what: &ClientEventKind) -> Option<Anchor> {
    match what {
        ClientEventKind::Acquired { .. } => Some(Anchor::Acquired),
        ClientEventKind::Read { .. } => Some(Anchor::Work),
        ClientEventKind::Checked { good: true } => Some(Anchor::Checked),
        ClientEventKind::AboutToWrite => Some(Anchor::Write),
        _ => None,
    }
}
