//! What a run is made from.

use std::fmt;

use super::choice::{
    ClockSetting, JobOfA, Policy, Pool, ReleaseMode, RenewMode, Renewal, Restart, Scenario,
    SequencerCheck, ServiceKind, Shutdown, TokenSource, Unlock, Workload,
};
use super::clock::Ppm;
use super::fault::{Fault, FaultList};
use super::limits;
use super::node::ClientId;
use super::service::{Profile, Protocol, ServiceOption, profile};
use super::starts::Starts;
use super::time::Duration;

/// What a user can set, each value on its own. [`Setup::new`] checks that they go together.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Params {
    /// The lock service.
    pub service: ServiceKind,
    /// What happens in the run.
    pub scenario: Scenario,
    /// What the storage asks of a write.
    pub storage: Policy,
    /// Whether fencing tokens go along with reads too.
    pub fence_reads: bool,
    /// The lease that clients ask for. With [`Duration::FOREVER`], the lock never expires.
    pub lease: Duration,
    /// How long the scenario's fault lasts.
    pub pause: Duration,
    /// Whether a holder renews its lease.
    pub renew: Renewal,
    /// Whether a client looks at its lease right before it writes.
    pub check: bool,
    /// Whether a client stops working as soon as it learns that its lease is over.
    pub abort_on_lease_loss: bool,
    /// Whether a client begins again if it ends without a confirmed write.
    pub retry_job: bool,
    /// How long the work between reading and writing takes.
    pub work: Duration,
    /// How many clients want the lock.
    pub clients: u8,
    /// How long a message is on its way, at the least.
    pub latency: Duration,
    /// How much longer it may be, at random.
    pub jitter: Duration,
    /// The seed of all random values.
    pub seed: u32,
    /// The faults of [`Scenario::Custom`].
    pub faults: FaultList,
    /// How the job of client A differs in [`Scenario::Custom`].
    pub job: JobOfA,
    /// When each client asks for the lock.
    pub starts: Starts,
    /// ZooKeeper's tick.
    pub tick: Duration,
    /// How long a lock is held back after its holder has failed. `None`: the default of the service.
    pub lockdelay: Option<Duration>,
    /// How many servers Redlock has: 3, 5 or 7.
    pub nodes: u8,
    /// How long a client of Redis or Redlock waits before it asks again, at the least.
    pub retry: Duration,
    /// Where a single Redis gets a fencing token from.
    pub token: TokenSource,
    /// How a client of a single Redis deletes the key.
    pub release: ReleaseMode,
    /// How a client of a single Redis gives the key more time.
    pub extend: RenewMode,
    /// Whether a waiter of etcd whose turn has come looks for its own key first.
    pub recheck: bool,
    /// How a clock is set.
    pub clock: ClockSetting,
    /// How much too fast a clock runs while it is slewed.
    pub slew: Ppm,
    /// How far the replica of a single Redis is behind.
    pub lag: Duration,
    /// What the storage compares a sequencer of Chubby with.
    pub sequencer: SequencerCheck,
    /// When a server of Redlock that has lost its memory takes part again.
    pub restart: Restart,
    /// What clients do with the lock.
    pub workload: Workload,
    /// The period of a scheduled job.
    pub every: Duration,
    /// How long a client keeps the lock at the least, if it gets to its write.
    pub hold: Duration,
    /// The time between two renewals. `None`: as the usual library of the service does.
    pub interval: Option<Duration>,
    /// How long a holder tries to renew before it gives up, from the start of the first renewal
    /// that fails. `None`: as the usual library of the service does.
    pub deadline: Option<Duration>,
    /// When a client releases the lock.
    pub unlock: Unlock,
    /// What becomes of the lock of a client that is shut down.
    pub shutdown: Shutdown,
    /// Whether ShedLock goes by the clock of the database, and not by those of its clients.
    pub dbtime: bool,
    /// How the connections to PostgreSQL are pooled.
    pub pool: Pool,
    /// How long PostgreSQL keeps the connection of a host that does not answer.
    pub keepalive: Duration,
    /// Whether a waiter that polls draws the waits that delay its takeover most.
    pub unlucky: bool,
}

impl Default for Params {
    fn default() -> Params {
        Params {
            service: ServiceKind::Etcd,
            scenario: Scenario::Pause,
            storage: Policy::Any,
            fence_reads: false,
            lease: Duration::from_secs(5),
            pause: Duration::from_secs(8),
            renew: Renewal::Auto,
            check: false,
            abort_on_lease_loss: false,
            retry_job: false,
            work: Duration::from_millis(500),
            clients: 2,
            latency: Duration::from_millis(20),
            jitter: Duration::ZERO,
            seed: 0,
            faults: FaultList::default(),
            job: JobOfA::Same,
            starts: Starts::default(),
            tick: Duration::from_secs(2),
            lockdelay: None,
            nodes: 5,
            retry: Duration::from_millis(200),
            token: TokenSource::None,
            release: ReleaseMode::Safe,
            extend: RenewMode::Safe,
            recheck: true,
            clock: ClockSetting::Step,
            slew: Ppm::new(500),
            lag: Duration::from_millis(100),
            sequencer: SequencerCheck::Observed,
            restart: Restart::Prompt,
            workload: Workload::Update,
            every: Duration::from_secs(60),
            hold: Duration::ZERO,
            interval: None,
            deadline: None,
            unlock: Unlock::Confirmed,
            shutdown: Shutdown::Auto,
            dbtime: false,
            pool: Pool::Session,
            // Linux waits two hours, and then sends nine probes (`tcp(7)`).
            keepalive: Duration::from_secs(7_200 + 9 * 75),
            unlucky: false,
        }
    }
}

impl Params {
    /// The rules of the lock service.
    pub fn profile(&self) -> Profile {
        profile(self)
    }

    /// Whether a key of a link that only some services know makes a difference to this one.
    pub fn has_option(&self, option: ServiceOption) -> bool {
        self.profile().options.contains(&option)
    }

    /// Whether the lock comes with a number that rises with each holder.
    pub fn has_tokens(&self) -> bool {
        self.profile().has_tokens
    }

    /// Whether clients hold the lock under a random value of their own.
    pub fn has_values(&self) -> bool {
        self.profile().has_values
    }

    /// Whether the seed makes a difference.
    pub(crate) fn is_random(&self) -> bool {
        self.profile().is_random || !self.jitter.is_zero()
    }

    /// Whether the service and the workload provide what the storage needs for a policy.
    pub fn allows(&self, policy: Policy) -> bool {
        self.workload.policies().contains(&policy)
            && match policy {
                Policy::Any | Policy::Conditional | Policy::Idempotent => true,
                Policy::Fencing => self.has_tokens(),
                Policy::Value => self.has_values(),
                Policy::Transaction => self.profile().has_transactions,
            }
    }

    /// Whether the clients and servers that a fault needs take part.
    pub(crate) fn has_place_for(&self, fault: &Fault) -> bool {
        fault.is_possible(&self.profile(), self.clients)
    }

    /// The same without the faults whose clients or servers do not take part.
    pub fn with_possible_faults(mut self) -> Params {
        self.faults =
            self.faults.filter_map(|_, fault| self.has_place_for(&fault).then_some(fault));
        self
    }
}

/// Why a run cannot be made from some [`Params`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SetupError {
    /// The storage was to check tokens, and the service has none.
    NoTokens(ServiceKind),
    /// The storage was to compare lock values, and the service has none.
    NoValues(ServiceKind),
    /// A write was to commit together with the lock, and the service is no SQL database.
    NoTransactions(ServiceKind),
    /// The storage was to check something that writes of this workload do not carry.
    NoSuchCheck(Workload),
    /// A fault needs a client or a server that does not take part. This is the fault's place in the
    /// list, from 1.
    NoPlace(usize),
    /// A number lies outside its range in [`limits`]; this is its name in links.
    OutOfRange(&'static str),
}

impl fmt::Display for SetupError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SetupError::NoTokens(service) => {
                write!(out, "{} hands out no fencing token", service.word())
            }
            SetupError::NoValues(service) => {
                write!(out, "{} has no lock value", service.word())
            }
            SetupError::NoTransactions(service) => {
                write!(out, "{} is no SQL database", service.word())
            }
            SetupError::NoSuchCheck(workload) => {
                write!(out, "the workload {} has no such check", workload.word())
            }
            SetupError::NoPlace(number) => {
                write!(out, "fault {number} happens to something that does not take part")
            }
            SetupError::OutOfRange(name) => write!(out, "{name} is out of range"),
        }
    }
}

impl std::error::Error for SetupError {}

/// Everything that a run depends on. Every setup that can be built can be run.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Setup(Params);

impl Setup {
    /// Checks that the values are within their ranges and go together.
    ///
    /// # Errors
    ///
    /// Names the first thing that is wrong with them.
    pub fn new(params: Params) -> Result<Setup, SetupError> {
        let ranges = [
            (
                "lease",
                params.lease.finite().map_or_else(
                    || params.profile().can_omit_expiry,
                    |it| limits::LEASE.contains(&it),
                ),
            ),
            ("every", limits::EVERY.contains(&params.every)),
            ("hold", limits::HOLD.contains(&params.hold)),
            ("interval", params.interval.is_none_or(|it| limits::RENEWAL.contains(&it))),
            ("deadline", params.deadline.is_none_or(|it| limits::RENEWAL.contains(&it))),
            ("pause", limits::PAUSE.contains(&params.pause)),
            ("work", limits::WORK.contains(&params.work)),
            ("clients", limits::CLIENTS.contains(&params.clients)),
            ("latency", limits::LATENCY.contains(&params.latency)),
            ("jitter", limits::LATENCY.contains(&params.jitter)),
            ("faults", params.faults.iter().all(limits::allow)),
            ("starts", params.starts.are_in_range()),
            ("tick", limits::TICK.contains(&params.tick)),
            ("lockdelay", params.lockdelay.is_none_or(|it| limits::LOCK_DELAY.contains(&it))),
            ("keepalive", limits::KEEPALIVE.contains(&params.keepalive)),
            ("nodes", limits::NODES.contains(&params.nodes)),
            ("retry", limits::RETRY.contains(&params.retry)),
            ("slew", limits::SLEW.contains(&params.slew)),
            ("lag", limits::LAG.contains(&params.lag)),
        ];
        if let Some((name, _)) = ranges.iter().find(|(_, fits)| !fits) {
            return Err(SetupError::OutOfRange(name));
        }
        let missing = params.faults.iter().position(|fault| !params.has_place_for(fault));
        if let Some(index) = missing {
            return Err(SetupError::NoPlace(index + 1));
        }
        match params.storage {
            Policy::Fencing if !params.has_tokens() => Err(SetupError::NoTokens(params.service)),
            Policy::Value if !params.has_values() => Err(SetupError::NoValues(params.service)),
            Policy::Transaction if !params.profile().has_transactions => {
                Err(SetupError::NoTransactions(params.service))
            }
            policy if !params.allows(policy) => Err(SetupError::NoSuchCheck(params.workload)),
            Policy::Any
            | Policy::Fencing
            | Policy::Conditional
            | Policy::Value
            | Policy::Transaction
            | Policy::Idempotent => Ok(Setup(params)),
        }
    }

    /// The values it was made from.
    pub fn params(&self) -> &Params {
        &self.0
    }

    /// The clients that take part.
    pub fn clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        ClientId::first(usize::from(self.0.clients))
    }

    /// How many lock servers take part.
    pub fn servers(&self) -> u8 {
        self.0.profile().servers
    }

    /// How many servers a client must win to hold the lock.
    pub fn majority(&self) -> u8 {
        self.servers() / 2 + 1
    }

    /// The lease that the service really grants, which may be longer or shorter than asked.
    pub fn granted_lease(&self) -> Duration {
        self.0.profile().granted_lease
    }

    /// What a client takes off its lease for clocks that run at different rates.
    pub fn drift_allowance(&self) -> Duration {
        match self.0.profile().protocol {
            Protocol::Sessions(_) | Protocol::Record(_) | Protocol::Connection(_) => Duration::ZERO,
            Protocol::Keys(rules) => rules.drift_allowance,
        }
    }
}
