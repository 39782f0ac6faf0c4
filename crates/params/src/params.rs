//! The parameters of a link that make its run, one field for each key.

use locksim_model::{
    Chubby, Consul, Duration, Etcd, FaultList, Kubernetes, OutageMode, PollingPolicy, Postgres,
    Ppm, Redis, Redlock, ReleaseMode, ReleaseTiming, RenewMode, Service, ServiceKind,
    ServiceProfile, ShedLock, StorageCheckKind, WorkloadKind, ZooKeeper,
};

use super::choices::{
    ClientABehavior, ClockAdjustment, PoolMode, RenewalChoice, RestartMode, Scenario,
    SequencerCheck, ServiceOption, ShutdownMode, TokenSource,
};
use super::start_times::StartTimes;
use crate::library_id::LibraryId;

/// What a link can set, each value on its own. A value that makes no difference now is kept, since
/// it may after another choice. [`Params::resolve`] makes a run of them.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Params {
    /// The library of the clients. It counts only with its own service: see [`Params::library`].
    pub library: Option<LibraryId>,
    /// The lock service.
    pub service: ServiceKind,
    /// What happens in the run.
    pub scenario: Scenario,
    /// What the storage asks of a write.
    pub storage: StorageCheckKind,
    /// Whether fencing tokens go along with reads too.
    pub fence_reads: bool,
    /// The lease that clients ask for. With [`Duration::FOREVER`], the lock never expires.
    pub lease: Duration,
    /// How long the scenario's fault lasts.
    pub pause: Duration,
    /// The form of the outage in [`Scenario::Outage`].
    pub outage_mode: OutageMode,
    /// Whether a holder renews its lease.
    pub renew: RenewalChoice,
    /// Whether a client looks at its lease right before it writes.
    pub check: bool,
    /// Whether a client stops working as soon as it learns that its lease is over.
    pub abort_on_lease_loss: bool,
    /// Whether a client begins again if it ends without a confirmed write.
    pub retry_work: bool,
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
    pub client_a: ClientABehavior,
    /// When each client asks for the lock.
    pub starts: StartTimes,
    /// ZooKeeper's tick.
    pub tick: Duration,
    /// The longest session that ZooKeeper grants. `None`: 20 ticks.
    pub max_session: Option<Duration>,
    /// How long a lock is held back after its holder has failed. `None`: the default of the service.
    pub lock_delay: Option<Duration>,
    /// How many servers Redlock has: 1, 3, 5 or 7.
    pub nodes: u8,
    /// How long a client of Redis or Redlock waits before it asks again, at the least.
    pub retry: Duration,
    /// After how many tries such a client gives up. `None`: never.
    pub tries: Option<u32>,
    /// Whether Redis grants the lock only once in each period of a job.
    pub once: bool,
    /// Where a single Redis gets a fencing token from.
    pub token: TokenSource,
    /// How a client of a single Redis deletes the key.
    pub release: ReleaseMode,
    /// How a client of a single Redis gives the key more time.
    pub extend: RenewMode,
    /// Whether a waiter of etcd whose turn has come looks for its own key first.
    pub recheck: bool,
    /// How a clock is set.
    pub clock: ClockAdjustment,
    /// How much too fast a clock runs while it is slewed.
    pub slew: Ppm,
    /// How far the replica of a single Redis is behind.
    pub lag: Duration,
    /// What the storage compares a sequencer of Chubby with.
    pub sequencer: SequencerCheck,
    /// When a server of Redlock that has lost its memory takes part again.
    pub restart: RestartMode,
    /// What clients do with the lock.
    pub workload: WorkloadKind,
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
    pub unlock: ReleaseTiming,
    /// What becomes of the lock of a client that is shut down.
    pub shutdown: ShutdownMode,
    /// Whether ShedLock goes by the clock of the database, and not by those of its clients.
    pub db_time: bool,
    /// How the connections to PostgreSQL are pooled.
    pub pool: PoolMode,
    /// How long PostgreSQL keeps the connection of a host that does not answer.
    pub keepalive: Duration,
    /// Whether a waiter that polls draws the waits that delay its takeover most.
    pub worst_backoff: bool,
}

impl Default for Params {
    fn default() -> Params {
        Params {
            library: None,
            service: ServiceKind::Etcd,
            scenario: Scenario::Pause,
            storage: StorageCheckKind::Unchecked,
            fence_reads: false,
            lease: Duration::from_secs(5),
            pause: Duration::from_secs(8),
            outage_mode: OutageMode::Hang,
            renew: RenewalChoice::Auto,
            check: false,
            abort_on_lease_loss: false,
            retry_work: false,
            work: Duration::from_millis(500),
            clients: 2,
            latency: Duration::from_millis(20),
            jitter: Duration::ZERO,
            seed: 0,
            faults: FaultList::default(),
            client_a: ClientABehavior::Normal,
            starts: StartTimes::default(),
            tick: ZooKeeper::DEFAULT_TICK,
            max_session: None,
            lock_delay: None,
            nodes: Redlock::DEFAULT_NODES,
            retry: PollingPolicy::DEFAULT.retry_delay,
            tries: None,
            once: false,
            token: TokenSource::None,
            release: ReleaseMode::Safe,
            extend: RenewMode::Safe,
            recheck: true,
            clock: ClockAdjustment::Step,
            slew: Ppm::new(500),
            lag: Redis::DEFAULT_REPLICATION_LAG,
            sequencer: SequencerCheck::Observed,
            restart: RestartMode::Immediate,
            workload: WorkloadKind::Update,
            every: Duration::from_secs(60),
            hold: Duration::ZERO,
            interval: None,
            deadline: None,
            unlock: ReleaseTiming::AfterWriteConfirmed,
            shutdown: ShutdownMode::Auto,
            db_time: false,
            pool: PoolMode::Session,
            keepalive: Postgres::DEFAULT_KEEPALIVE,
            worst_backoff: false,
        }
    }
}

impl Params {
    /// The lock service with those options that it knows.
    pub(super) fn lock_service(&self) -> Service {
        let Params { lease, release, lock_delay, .. } = *self;
        let polling = PollingPolicy {
            retry_delay: self.retry,
            max_attempts: self.tries,
            worst_case_backoff: self.worst_backoff,
        };
        // A transaction keeps its connection, and needs a replica that is never behind.
        let is_transaction = self.storage == StorageCheckKind::Transaction;
        match self.service {
            ServiceKind::Etcd => Service::Etcd(Etcd { lease, recheck: self.recheck }),
            ServiceKind::ZooKeeper => Service::ZooKeeper(ZooKeeper {
                lease,
                tick: self.tick,
                max_session: self.max_session,
            }),
            ServiceKind::Redis => Service::Redis(Redis {
                lease,
                polling,
                issues_tokens: self.token == TokenSource::Incr,
                release,
                renew_mode: self.extend,
                replication_lag: self.replica_lag(),
                is_once_per_period: self.once,
            }),
            ServiceKind::Redlock => Service::Redlock(Redlock { lease, nodes: self.nodes, polling }),
            ServiceKind::Chubby => Service::Chubby(Chubby { lease, lock_delay }),
            ServiceKind::Kubernetes => Service::Kubernetes(Kubernetes {
                lease,
                release,
                worst_case_backoff: self.worst_backoff,
            }),
            ServiceKind::Postgres => Service::Postgres(Postgres {
                is_pooled: self.pool == PoolMode::Transaction && !is_transaction,
                keepalive: self.keepalive,
            }),
            ServiceKind::ShedLock => Service::ShedLock(ShedLock {
                lease,
                polling,
                release,
                replication_lag: if is_transaction { Duration::ZERO } else { self.replica_lag() },
                uses_db_time: self.db_time,
            }),
            ServiceKind::Consul => Service::Consul(Consul { lease, lock_delay }),
        }
    }

    /// Whether a key that only some services know makes a difference to this one.
    pub fn has_option(&self, option: ServiceOption) -> bool {
        use ServiceOption::*;
        let options: &[ServiceOption] = match self.service {
            ServiceKind::Etcd => &[Recheck],
            ServiceKind::ZooKeeper => &[Tick, MaxSession],
            ServiceKind::Redis => {
                &[Retry, Tries, Once, WorstBackoff, Token, Release, Extend, Restart, Lag]
            }
            ServiceKind::Redlock => &[Nodes, Retry, Tries, WorstBackoff, Restart],
            ServiceKind::Chubby => &[LockDelay, Sequencer],
            ServiceKind::Kubernetes => &[Release, WorstBackoff],
            ServiceKind::Postgres => &[Pool, Keepalive],
            ServiceKind::ShedLock => &[DbTime, Retry, Tries, WorstBackoff, Release, Lag],
            ServiceKind::Consul => &[LockDelay],
        };
        options.contains(&option)
    }

    /// The rules of the lock service.
    pub fn profile(&self) -> ServiceProfile {
        self.lock_service().profile()
    }

    /// How the job of client A differs from the others'.
    pub(crate) fn client_a_behavior(&self) -> ClientABehavior {
        match self.scenario {
            Scenario::CheckPause => ClientABehavior::ChecksLease,
            Scenario::Overrun => ClientABehavior::LongWork,
            // One update would be over before the cut could matter.
            Scenario::Partition if !self.workload.repeats() => ClientABehavior::LongWorkWithRenewal,
            Scenario::Custom => self.client_a,
            Scenario::Normal
            | Scenario::Pause
            | Scenario::Delay
            | Scenario::Crash
            | Scenario::Partition
            | Scenario::ClockJump
            | Scenario::Failover
            | Scenario::Outage
            | Scenario::Hang
            | Scenario::Stop
            | Scenario::Revoke
            | Scenario::SchedulerSkew => ClientABehavior::Normal,
        }
    }

    /// How holders renew their lease, unless A's job says otherwise. Never [`Renewal::Auto`].
    pub fn renewal(&self) -> RenewalChoice {
        // In place of a renewal, a leader checks the connection that has its lock.
        if !self.profile().expires()
            && (self.profile().has_lease() || self.workload != WorkloadKind::Leader)
        {
            return RenewalChoice::Off;
        }
        if self.workload == WorkloadKind::Leader {
            return RenewalChoice::On;
        }
        match self.renew {
            RenewalChoice::Auto if !self.profile().library_renews => RenewalChoice::Off,
            RenewalChoice::Auto if self.scenario == Scenario::Delay => RenewalChoice::DuringWork,
            RenewalChoice::Auto => RenewalChoice::On,
            RenewalChoice::On | RenewalChoice::Off | RenewalChoice::DuringWork => self.renew,
        }
    }

    /// Whether any holder renews its lease.
    pub(crate) fn has_renewals(&self) -> bool {
        self.renewal() != RenewalChoice::Off
            || self.client_a_behavior() == ClientABehavior::LongWorkWithRenewal
                && self.profile().expires()
    }

    /// How far the replica is behind. The scenario `failover` strikes as soon as A knows of its
    /// lock, and there the replica is far enough behind not to know of it.
    fn replica_lag(&self) -> Duration {
        let unaware = self.latency + self.jitter + Duration::from_millis(1);
        if self.scenario == Scenario::Failover { self.lag.max(unaware) } else { self.lag }
    }
}
