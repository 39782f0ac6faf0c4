//! The lock services. Each has a module with its options, its rules and the sources for them.

mod chubby;
mod consul;
mod etcd;
mod kubernetes;
mod postgres;
mod profile;
mod redis;
mod redlock;
mod shedlock;
mod zookeeper;

pub use chubby::Chubby;
pub use consul::Consul;
pub use etcd::Etcd;
pub use kubernetes::Kubernetes;
pub use postgres::Postgres;
pub use profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
pub use redis::Redis;
pub use redlock::Redlock;
pub use shedlock::ShedLock;
pub use zookeeper::ZooKeeper;

use crate::enumerable::enumerable;
use crate::protocol::{PollingPolicy, ReleaseMode, RenewMode};
use crate::time::Duration;

enumerable! {
    /// The supported lock services.
    pub enum ServiceKind {
        /// A key attached to a lease in etcd, as created by its `concurrency` package.
        Etcd,
        /// An ephemeral sequential znode in ZooKeeper, as in its lock recipe.
        ZooKeeper,
        /// `SET key value NX PX ttl` on one Redis server.
        Redis,
        /// A key with a TTL on a majority of independent Redis servers.
        Redlock,
        /// A lock with a sequencer in Google's Chubby.
        Chubby,
        /// A Kubernetes Lease object, as used by client-go's leader election.
        Kubernetes,
        /// A PostgreSQL advisory lock.
        Postgres,
        /// A row with an expiry time in an SQL database, as used by ShedLock.
        ShedLock,
        /// A Consul key acquired by a session.
        Consul,
    }
}

/// A lock service with its service-specific options.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Service {
    /// See [`ServiceKind::Etcd`].
    Etcd(Etcd),
    /// See [`ServiceKind::ZooKeeper`].
    ZooKeeper(ZooKeeper),
    /// See [`ServiceKind::Redis`].
    Redis(Redis),
    /// See [`ServiceKind::Redlock`].
    Redlock(Redlock),
    /// See [`ServiceKind::Chubby`].
    Chubby(Chubby),
    /// See [`ServiceKind::Kubernetes`].
    Kubernetes(Kubernetes),
    /// See [`ServiceKind::Postgres`].
    Postgres(Postgres),
    /// See [`ServiceKind::ShedLock`].
    ShedLock(ShedLock),
    /// See [`ServiceKind::Consul`].
    Consul(Consul),
}

impl Service {
    /// Returns a service with its default options, whose clients request `lease`. PostgreSQL has no
    /// lease, and ignores it.
    pub fn new(kind: ServiceKind, lease: Duration) -> Service {
        let polling = PollingPolicy::DEFAULT;
        let release = ReleaseMode::Safe;
        let replication_lag = Redis::DEFAULT_REPLICATION_LAG;

        match kind {
            ServiceKind::Etcd => Service::Etcd(Etcd { lease, recheck: true }),
            ServiceKind::ZooKeeper => Service::ZooKeeper(ZooKeeper {
                lease,
                tick: ZooKeeper::DEFAULT_TICK,
                max_session: None,
            }),
            ServiceKind::Redis => Service::Redis(Redis {
                lease,
                polling,
                issues_tokens: false,
                release,
                renew_mode: RenewMode::Safe,
                replication_lag,
                is_once_per_period: false,
            }),
            ServiceKind::Redlock => Service::Redlock(Redlock {
                lease,
                nodes: Redlock::DEFAULT_NODES,
                polling,
                is_once_per_period: false,
            }),
            ServiceKind::Chubby => Service::Chubby(Chubby { lease, lock_delay: None }),
            ServiceKind::Kubernetes => Service::Kubernetes(Kubernetes { lease, release }),
            ServiceKind::Postgres => Service::Postgres(Postgres {
                is_pooled: false,
                keepalive: Postgres::DEFAULT_KEEPALIVE,
            }),
            ServiceKind::ShedLock => Service::ShedLock(ShedLock {
                lease,
                polling,
                release,
                replication_lag,
                uses_db_time: false,
            }),
            ServiceKind::Consul => {
                Service::Consul(Consul { lease, lock_delay: None, checks_node: true })
            }
        }
    }

    /// Returns this service with the requested lease set to `lease`. PostgreSQL has no lease, and
    /// is returned unchanged.
    #[must_use]
    pub fn with_lease(mut self, lease: Duration) -> Service {
        if let Some(requested) = self.lease_mut() {
            *requested = lease;
        }
        self
    }

    /// Returns the lease that clients request, or `None` if the service has no leases. The service
    /// may [grant](ServiceProfile::granted_lease) a different one.
    pub fn requested_lease(mut self) -> Option<Duration> {
        self.lease_mut().copied()
    }

    fn lease_mut(&mut self) -> Option<&mut Duration> {
        match self {
            Service::Etcd(Etcd { lease, .. })
            | Service::ZooKeeper(ZooKeeper { lease, .. })
            | Service::Redis(Redis { lease, .. })
            | Service::Redlock(Redlock { lease, .. })
            | Service::Chubby(Chubby { lease, .. })
            | Service::Kubernetes(Kubernetes { lease, .. })
            | Service::ShedLock(ShedLock { lease, .. })
            | Service::Consul(Consul { lease, .. }) => Some(lease),
            Service::Postgres(_) => None,
        }
    }

    /// Returns this service with no limit on polling.
    pub(crate) fn with_unlimited_attempts(self) -> Service {
        self.with_polling_limits(None, None)
    }

    /// Returns this service with other limits on a waiter's attempts and time, if its clients poll.
    #[must_use]
    pub fn with_polling_limits(
        mut self,
        max_attempts: Option<u32>,
        max_wait: Option<Duration>,
    ) -> Service {
        match &mut self {
            Service::Redis(Redis { polling, .. })
            | Service::Redlock(Redlock { polling, .. })
            | Service::ShedLock(ShedLock { polling, .. }) => {
                *polling = PollingPolicy { max_attempts, max_wait, ..*polling };
            }
            Service::Kubernetes(_)
            | Service::Etcd(_)
            | Service::ZooKeeper(_)
            | Service::Chubby(_)
            | Service::Postgres(_)
            | Service::Consul(_) => {}
        }
        self
    }

    /// Returns the kind of service, without its options.
    pub fn kind(&self) -> ServiceKind {
        match self {
            Service::Etcd(_) => ServiceKind::Etcd,
            Service::ZooKeeper(_) => ServiceKind::ZooKeeper,
            Service::Redis(_) => ServiceKind::Redis,
            Service::Redlock(_) => ServiceKind::Redlock,
            Service::Chubby(_) => ServiceKind::Chubby,
            Service::Kubernetes(_) => ServiceKind::Kubernetes,
            Service::Postgres(_) => ServiceKind::Postgres,
            Service::ShedLock(_) => ServiceKind::ShedLock,
            Service::Consul(_) => ServiceKind::Consul,
        }
    }

    /// Returns the rules of this service for its current options.
    pub fn profile(&self) -> ServiceProfile {
        match self {
            Service::Etcd(service) => service.profile(),
            Service::ZooKeeper(service) => service.profile(),
            Service::Redis(service) => service.profile(),
            Service::Redlock(service) => service.profile(),
            Service::Chubby(service) => service.profile(),
            Service::Kubernetes(service) => service.profile(),
            Service::Postgres(service) => service.profile(),
            Service::ShedLock(service) => service.profile(),
            Service::Consul(service) => service.profile(),
        }
    }
}
