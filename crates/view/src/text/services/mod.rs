//! Service-specific text, with one file per lock service.
//!
//! [`ServiceText`] has no defaults, so the compiler reports any text that a new service is missing.

mod chubby;
mod consul;
mod etcd;
mod kubernetes;
mod postgres;
mod redis;
mod redlock;
mod shedlock;
mod zookeeper;

use locksim_model::{ClientId, ServiceKind};

/// The text specific to one lock service.
pub struct ServiceText {
    /// The display name.
    pub name: &'static str,
    /// What clients connect to, in mid-sentence form: the subject of "… is unavailable".
    pub backend: &'static str,
    /// The name of the software that the service's servers run.
    pub server_software: &'static str,
    /// The prefix of a numbered server name, as in "redis 2". Used if there are several servers.
    pub server_prefix: &'static str,
    /// The reason that storage cannot check fencing tokens. `None` if tokens are always available.
    pub no_token_reason: Option<&'static str>,
    /// The reason that storage cannot check lock values. `None` if the service has lock values.
    pub no_value_reason: Option<&'static str>,
    /// A description of whether and how leases are renewed by default.
    pub renewal: &'static str,
    /// Describes how the service expires a client's lock.
    pub describe_expiry: fn(ClientId) -> String,
    /// The reason that a clock jump has no effect. `None` if a jump can have an effect.
    pub clock_jump: Option<&'static str>,
    /// The text for leader elections. `None` if the service has no leader.
    pub election: Option<ElectionText>,
    /// A note about replica promotion. `None` if the service has no replica.
    pub promotion: Option<&'static str>,
    /// Describes the client library's warning that its session is in doubt. `None` if the library
    /// gives no such warning.
    pub describe_in_doubt: Option<fn(ClientId) -> String>,

    /// A service-specific caveat about the computed limits.
    pub limits_caveat: Option<&'static str>,
    /// Instructions for manually releasing a dead client's lock. `None` if the lock expires before
    /// an operator could intervene.
    pub manual_unlock: Option<&'static str>,
}

/// The text for a lock service's own leader election.
pub struct ElectionText {
    /// The description of the service losing its leader.
    pub leader_lost: &'static str,
    /// The description of the service becoming available under a new leader.
    pub leader_elected: &'static str,
}

/// Returns the text specific to `service`.
pub fn service_text(service: ServiceKind) -> &'static ServiceText {
    match service {
        ServiceKind::Etcd => &etcd::TEXT,
        ServiceKind::ZooKeeper => &zookeeper::TEXT,
        ServiceKind::Redis => &redis::TEXT,
        ServiceKind::Redlock => &redlock::TEXT,
        ServiceKind::Chubby => &chubby::TEXT,
        ServiceKind::Kubernetes => &kubernetes::TEXT,
        ServiceKind::Postgres => &postgres::TEXT,
        ServiceKind::ShedLock => &shedlock::TEXT,
        ServiceKind::Consul => &consul::TEXT,
    }
}
