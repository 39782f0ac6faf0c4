//! The lock services. Each has a file with its own options, its rules, and their sources.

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
pub use profile::{Failover, LeaseClock, Profile, RenewalInterval};
pub use redis::Redis;
pub use redlock::Redlock;
pub use shedlock::ShedLock;
pub use zookeeper::ZooKeeper;

use crate::enumerable::enumerable;

enumerable! {
    /// The lock services that can be chosen.
    pub enum ServiceKind {
        /// A key under a lease in etcd, as its `concurrency` package makes it.
        Etcd,
        /// An ephemeral sequential znode in ZooKeeper, as its lock recipe makes it.
        ZooKeeper,
        /// `SET key value NX PX ttl` on one Redis server.
        Redis,
        /// The same on a majority of independent Redis servers.
        Redlock,
        /// A lock with a sequencer in Google's Chubby.
        Chubby,
        /// A Lease object of Kubernetes, as the leader election of client-go uses it.
        Kubernetes,
        /// An advisory lock of PostgreSQL.
        Postgres,
        /// A row with an expiry in an SQL database, as ShedLock uses it.
        ShedLock,
        /// A key that a session of Consul has acquired.
        Consul,
    }
}

/// A lock service with its own options.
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
    /// Which service it is, without its options.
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

    /// Its rules with these options.
    pub fn profile(&self) -> Profile {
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
