//! Sentences about one lock service only, in a file for each.
//!
//! There are no defaults. A new service needs every sentence, and the compiler says which ones are
//! missing.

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

/// The words for a lock service.
pub struct ServiceText {
    /// What it is called.
    pub name: &'static str,
    /// What its servers run.
    pub server_software: &'static str,
    /// What one of its servers is called, if there are several. A number follows.
    pub server_prefix: &'static str,
    /// Why the storage cannot compare fencing tokens. None if there always are some.
    pub no_token_reason: Option<&'static str>,
    /// Why it cannot compare lock values. None if there are some.
    pub no_value_reason: Option<&'static str>,
    /// Who renews a holder’s lease, or that nobody does.
    pub renewal: &'static str,
    /// How the service ends a lock whose lease is over.
    pub describe_expiry: fn(ClientId) -> String,
    /// Why nothing follows when a clock is stepped. None if something does.
    pub clock_jump: Option<&'static str>,
    /// What happens when the leader is lost, and when another one is elected. None if there is no
    /// leader.
    pub election: Option<ElectionText>,
    /// What one should know about the promotion of a replica. None if there is no replica.
    pub promotion: Option<&'static str>,
    /// What a client’s library says when it has heard nothing for too long. None if it says
    /// nothing.
    pub describe_in_doubt: Option<fn(ClientId) -> String>,

    /// What a reader has to know about its limits.
    pub limits_caveat: Option<&'static str>,
    /// How to free the lock of a dead client by hand. None if that is over before anybody could.
    pub manual_unlock: Option<&'static str>,
}

/// What happens to a service that elects its leader.
pub struct ElectionText {
    /// The leader is lost.
    pub leader_lost: &'static str,
    /// Another one is there.
    pub leader_elected: &'static str,
}

/// The words for a lock service.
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
