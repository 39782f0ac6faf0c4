//! The URL parameters that define a run, with one field for each.

use locksim_model::fault::Ppm;
use locksim_model::protocol::{PollingPolicy, ReleaseMode, RenewMode};
use locksim_model::service::{
    Chubby, Consul, Etcd, Kubernetes, Postgres, Redis, Redlock, ServiceProfile, ShedLock, ZooKeeper,
};
use locksim_model::{
    Duration, FaultList, JobTrigger, OutageMode, ReleaseTiming, Service, ServiceKind, Start,
    StorageCheckKind, WorkloadKind,
};

use super::choices::{
    ClientABehavior, ClockAdjustment, PoolMode, RenewalChoice, RestartMode, Scenario,
    SequencerCheck, ServiceOption, ShutdownMode, TokenSource, UsingMode,
};
use super::start_times::StartTimes;
use crate::connection_params::ConnectionParams;
use crate::deployment::Deployment;
use crate::library_id::LibraryId;

/// The unvalidated parameters of a run. A value that currently has no effect is kept, because a
/// later change may make it relevant. [`Params::resolve`] validates the parameters and builds the
/// run.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Params {
    /// The client library. It applies only if `service` matches; see [`Params::library`].
    pub library: Option<LibraryId>,
    /// The lock service.
    pub service: ServiceKind,
    /// The scenario, which determines the faults.
    pub scenario: Scenario,
    /// The check that storage applies to each write.
    pub storage: StorageCheckKind,
    /// Whether clients also send their fencing token with reads.
    pub fence_reads: bool,
    /// The lease duration that clients request. With [`Duration::FOREVER`], the lock never expires.
    pub lease: Duration,
    /// The duration of the scenario's fault; see [`Params::pause_meaning`].
    pub pause: Duration,
    /// When client A pauses in [`Scenario::Pause`]. `None` is shortly after it starts its work.
    pub pause_at: Option<Start>,
    /// How the service fails in [`Scenario::Outage`].
    pub outage_mode: OutageMode,
    /// Whether a holder renews its lease.
    pub renew: RenewalChoice,
    /// Whether a client checks its lease immediately before it writes.
    pub check: bool,
    /// Whether a client aborts its work as soon as it learns that its lease has expired.
    pub abort_on_lease_loss: bool,
    /// Whether a client retries if it finishes without a confirmed write.
    pub retry_work: bool,
    /// The duration of the work between the read and the write.
    pub work: Duration,
    /// The number of clients that contend for the lock.
    pub clients: u8,
    /// The minimum one-way message latency.
    pub latency: Duration,
    /// The maximum random delay that is added to the latency.
    pub jitter: Duration,
    /// The seed for all random values.
    pub seed: u32,
    /// The faults of [`Scenario::Custom`].
    pub faults: FaultList,
    /// How client A differs from the other clients in [`Scenario::Custom`].
    pub client_a: ClientABehavior,
    /// The time at which each client first requests the lock.
    pub starts: StartTimes,
    /// ZooKeeper's `tickTime`. `None` means that of its sample configuration.
    pub tick: Option<Duration>,
    /// The maximum session timeout that ZooKeeper grants. `None` means 20 ticks.
    pub max_session: Option<Duration>,
    /// How long a lock stays unavailable after its holder fails. `None` uses the service's default.
    pub lock_delay: Option<Duration>,
    /// How long a Consul holder retries its watch after an error.
    pub watch_retry: Duration,
    /// Whether a Consul session ends when its node fails the `serfHealth` check.
    pub node_check: bool,
    /// The facts about the deployment, which affect the limits but not the run.
    pub deployment: Deployment,
    /// The stated settings of the clients' connection.
    pub connection: ConnectionParams,
    /// The number of Redlock servers: 1, 3, 5 or 7.
    pub nodes: u8,
    /// The minimum delay between a polling client's attempts (Redis, Redlock and ShedLock).
    pub retry: Duration,
    /// The maximum number of attempts that a polling client makes. `None` means unlimited.
    pub tries: Option<u32>,
    /// How long a Redis client waits for the lock. `None` means no time limit, but a scheduled job then
    /// waits only if its library does, or if it has several `tries`.
    pub max_wait: Option<Duration>,
    /// How much of the lease is left when node-redlock renews it.
    pub renew_threshold: Duration,
    /// How node-redlock's lock is renewed.
    pub using: UsingMode,
    /// Whether client-go's leader election runs in a controller-runtime manager.
    pub manager: bool,
    /// Whether Redis grants the lock only once per scheduled run of a job.
    pub once: bool,
    /// The source of fencing tokens on a single Redis server.
    pub token: TokenSource,
    /// Whether a client checks that it still owns the lock before releasing it (Redis, ShedLock and
    /// Kubernetes).
    pub release: ReleaseMode,
    /// How a client renews its lock key on a single Redis server.
    pub extend: RenewMode,
    /// Whether an etcd waiter verifies that its own lock key still exists before it takes over.
    pub recheck: bool,
    /// Whether clocks are stepped or slewed.
    pub clock: ClockAdjustment,
    /// The rate at which a clock gains time while it is slewed.
    pub slew: Ppm,
    /// The replication lag of Redis or of ShedLock's database.
    pub lag: Duration,
    /// How storage validates a Chubby sequencer.
    pub sequencer: SequencerCheck,
    /// When a Redis or Redlock server rejoins after losing its data.
    pub restart: RestartMode,
    /// What clients do with the lock.
    pub workload: WorkloadKind,
    /// The time between two scheduled runs of a job.
    pub every: Duration,
    /// When each client's job is due.
    pub schedule: JobTrigger,
    /// The minimum time for which a client holds the lock. It applies only if the client gets as
    /// far as its write.
    pub hold: Duration,
    /// The renewal interval. `None` uses the default of the service's standard client library.
    pub interval: Option<Duration>,
    /// How long a holder keeps trying to renew before it aborts, measured from the start of the
    /// first failed renewal. `None` uses the default of the service's standard client library.
    pub deadline: Option<Duration>,
    /// When a client releases the lock.
    pub unlock: ReleaseTiming,
    /// Whether a client releases its lock when it is shut down.
    pub shutdown: ShutdownMode,
    /// Whether ShedLock uses the database's clock instead of each client's clock.
    pub db_time: bool,
    /// The pooling mode for PostgreSQL connections.
    pub pool: PoolMode,
    /// How long PostgreSQL keeps the connection to an unresponsive host open.
    pub keepalive: Duration,
    /// Whether clients get worst-case backoffs when they poll for the lock or reconnect.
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
            pause_at: None,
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
            tick: None,
            max_session: None,
            lock_delay: None,
            watch_retry: Duration::ZERO,
            node_check: true,
            deployment: Deployment::DEFAULT,
            connection: ConnectionParams::AUTO,
            nodes: Redlock::DEFAULT_NODES,
            retry: PollingPolicy::DEFAULT.retry_delay,
            tries: None,
            max_wait: None,
            renew_threshold: Duration::from_millis(500),
            using: UsingMode::Plain,
            manager: false,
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
            schedule: JobTrigger::Cron,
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
    /// Returns the lock service, configured with the parameters that apply to it.
    pub(super) fn lock_service(&self) -> Service {
        let Params { lease, release, lock_delay, .. } = *self;
        let polling = PollingPolicy {
            retry_delay: self.retry,
            max_attempts: self.tries,
            max_wait: if self.has_option(ServiceOption::MaxWait) { self.max_wait } else { None },
        };
        // A transaction keeps the same connection even in a pool, and the model assumes that it
        // sees no replication lag.
        let is_transaction = self.storage == StorageCheckKind::Transaction;
        match self.service {
            ServiceKind::Etcd => Service::Etcd(Etcd { lease, recheck: self.recheck }),
            ServiceKind::ZooKeeper => Service::ZooKeeper(ZooKeeper {
                lease,
                tick: self.tick_time(),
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
            ServiceKind::Redlock => Service::Redlock(Redlock {
                lease,
                nodes: self.nodes,
                polling,
                is_once_per_period: self.once,
            }),
            ServiceKind::Chubby => Service::Chubby(Chubby { lease, lock_delay }),
            ServiceKind::Kubernetes => Service::Kubernetes(Kubernetes { lease, release }),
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
            ServiceKind::Consul => Service::Consul(Consul {
                lease,
                // The Go client omits a zero, so the server uses its default (`api/session.go`).
                lock_delay: lock_delay.filter(|delay| !delay.is_zero()),
                checks_node: self.node_check,
            }),
        }
    }

    /// Returns whether a service-specific URL parameter applies to the selected service.
    pub fn has_option(&self, option: ServiceOption) -> bool {
        use ServiceOption::*;
        let options: &[ServiceOption] = match self.service {
            ServiceKind::Etcd => &[Recheck],
            ServiceKind::ZooKeeper => &[Tick, MaxSession, WorstBackoff],
            ServiceKind::Redis => {
                &[Retry, Tries, MaxWait, Once, WorstBackoff, Token, Release, Extend, Restart, Lag]
            }
            ServiceKind::Redlock => &[Nodes, Retry, Tries, Once, WorstBackoff, Restart],
            ServiceKind::Chubby => &[LockDelay, Sequencer],
            ServiceKind::Kubernetes => &[Release, WorstBackoff],
            ServiceKind::Postgres => &[Pool, Keepalive],
            ServiceKind::ShedLock => &[DbTime, Retry, Tries, WorstBackoff, Release, Lag],
            ServiceKind::Consul => &[LockDelay, WatchRetry, NodeCheck],
        };
        options.contains(&option) || (option == WorstBackoff && self.recovers_at_random())
    }

    /// Returns ZooKeeper's `tickTime`.
    pub fn tick_time(&self) -> Duration {
        self.tick.unwrap_or(ZooKeeper::DEFAULT_TICK)
    }

    /// Returns the profile of the lock service.
    pub fn profile(&self) -> ServiceProfile {
        self.lock_service().profile()
    }

    /// Returns whether and when holders renew their lease, with [`RenewalChoice::Auto`] replaced by
    /// a concrete choice. Client A may differ; see [`ClientABehavior`].
    pub fn renewal(&self) -> RenewalChoice {
        // On a service without leases, a leader checks its connection instead of renewing.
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
            RenewalChoice::Auto => self.scenario.spec().default_renewal,
            RenewalChoice::On | RenewalChoice::Off | RenewalChoice::DuringWork => self.renew,
        }
    }

    /// Returns whether any client renews its lease.
    pub(crate) fn has_renewals(&self) -> bool {
        self.renewal() != RenewalChoice::Off
            || self.client_a_behavior() == ClientABehavior::LongWorkWithRenewal
                && self.profile().expires()
    }

    /// Returns the effective replication lag. In the `failover` scenario, the primary fails as soon
    /// as client A learns that it holds the lock. The lag is raised if necessary, so that the lock
    /// has not reached the replica by then.
    fn replica_lag(&self) -> Duration {
        let min_lag = self.latency + self.jitter + Duration::from_millis(1);
        if self.scenario.spec().outruns_replica { self.lag.max(min_lag) } else { self.lag }
    }
}
