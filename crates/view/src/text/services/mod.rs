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

pub use consul::CHILD_PROCESS_CAVEAT as CONSUL_LOCK_CAVEAT;
use locksim_model::{ClientId, Duration, ServiceKind, Setup};

use super::precision::format_exact;

/// The text specific to one lock service.
pub struct ServiceText {
    /// The display name.
    pub name: &'static str,
    /// The name of the system that clients connect to, as in "the database is unavailable".
    pub backend: &'static str,
    /// The name of the software that the service's servers run.
    pub server_software: &'static str,
    /// The prefix of a numbered server name, as in "redis 2". Used if there are several servers.
    pub server_prefix: &'static str,
    /// Explains why the service has no fencing tokens. `None` if it always provides them.
    pub no_token_reason: Option<&'static str>,
    /// Explains that the service has no lock values (random values that identify the holder).
    /// `None` if it has them.
    pub no_value_reason: Option<&'static str>,
    /// A description of whether and how leases are renewed by default.
    pub renewal: &'static str,
    /// Describes how the service expires a client's lock.
    pub describe_expiry: fn(ClientId) -> String,
    /// The mechanisms by which the service keeps or loses a lock.
    pub mechanisms: MechanismText,
    /// The text for leader elections. `None` if the service has no leader.
    pub election: Option<ElectionText>,
    /// The terms for a lock that lasts as long as a connection. `None` for any other protocol.
    connection: Option<ConnectionText>,
    /// Describes the client library's warning that its session may have expired. `None` if the
    /// library gives no such warning.
    pub describe_in_doubt: Option<fn(ClientId) -> String>,

    /// A note shown with the limits (pause tolerance, failover time and so on) for this service.
    pub limits_caveat: Option<&'static str>,
    /// Instructions for manually releasing a dead client's lock. `None` if the lock expires before
    /// an operator could intervene.
    pub manual_unlock: Option<&'static str>,
}

/// The terms of a service whose lock lasts as long as a connection, for the middle of a sentence.
pub struct ConnectionText {
    /// The kind of lock, with its indefinite article.
    pub lock: &'static str,
    /// The mechanism that detects a silent client, without an article.
    pub idle_check: &'static str,
    /// A sentence that says which of the server's settings time that mechanism.
    pub idle_check_settings: &'static str,
    /// The connection pool that is usually in front of the service.
    pub pool: &'static str,
    /// The lock that ends with its transaction.
    pub transaction_lock: &'static str,
}

impl ServiceText {
    /// Returns the terms for a lock on a connection, which are generic if the service has none.
    pub fn connection(&self) -> &ConnectionText {
        self.connection.as_ref().unwrap_or(&ConnectionText {
            lock: "a lock on a connection",
            idle_check: "idle detection",
            idle_check_settings: "This is a setting of the server.",
            pool: "the connection pool",
            transaction_lock: "a transaction’s lock",
        })
    }
}

/// The clauses that name a service's mechanisms in explanations, captions and the log. Each is
/// written for the middle of a sentence.
pub struct MechanismText {
    /// The clock that times a lease. Use [`clock_clause`], which also covers client clocks.
    clock: &'static str,
    /// What happens in a failover.
    pub failover: &'static str,
    /// Why a lock does or does not survive a failover.
    pub replication: &'static str,
    /// Why a lock can outlive its lease. `None` if only latency lets it.
    pub late_expiry: Option<&'static str>,
    /// What becomes of a dead holder's lock until it expires, after "cannot tell a dead client from a slow one".
    pub until_expiry: &'static str,
    /// Says that a lock with the given lease expires.
    pub expiry: fn(Duration) -> String,
}

fn lease_expires(lease: Duration) -> String {
    format!("the {} lease expires", format_exact(lease))
}

/// Says by which clock a lease expires, as in "Redis expires keys by its wall clock".
pub fn clock_clause(setup: &Setup) -> &'static str {
    if setup.profile().uses_client_clocks() {
        shedlock::CLIENT_CLOCKS
    } else {
        service_text(setup.service.kind()).mechanisms.clock
    }
}

/// The text shown when a lock service's servers elect a new leader among themselves.
pub struct ElectionText {
    /// The sentence shown when the service loses its leader.
    pub leader_lost: &'static str,
    /// The sentence shown when the service is available again under a new leader.
    pub leader_elected: &'static str,
}

/// The words for what a release does on the server, as in "deletes the key".
pub struct ReleaseText {
    /// The verb, in the present tense.
    pub verb: &'static str,
    /// The object that represents the lock.
    pub object: &'static str,
}

/// Returns the words for a release that does not check the owner. Only Redis, Redlock, Kubernetes
/// and ShedLock allow such a release.
pub fn release_text(service: ServiceKind) -> ReleaseText {
    let (verb, object) = match service {
        ServiceKind::Kubernetes => ("clears the holder of", "Lease"),
        ServiceKind::ShedLock => ("unlocks", "row"),
        ServiceKind::Etcd
        | ServiceKind::ZooKeeper
        | ServiceKind::Chubby
        | ServiceKind::Consul
        | ServiceKind::Redis
        | ServiceKind::Redlock
        | ServiceKind::Postgres => ("deletes", "key"),
    };
    ReleaseText { verb, object }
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
