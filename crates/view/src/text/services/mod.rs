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
pub struct ServiceWords {
    /// What it is called.
    pub name: &'static str,
    /// What its servers run.
    pub program: &'static str,
    /// What one of its servers is called, if there are several. A number follows.
    pub server: &'static str,
    /// Why the storage cannot compare fencing tokens. None if there always are some.
    pub without_tokens: Option<&'static str>,
    /// Why it cannot compare lock values. None if there are some.
    pub without_values: Option<&'static str>,
    /// Who renews a holder’s lease, or that nobody does.
    pub renewal: &'static str,
    /// How the service ends a lock whose lease is over.
    pub expired: fn(ClientId) -> String,
    /// Why nothing follows when a clock is stepped. None if something does.
    pub clock_jump: Option<&'static str>,
    /// What happens when the leader is lost, and when another one is elected. None if there is no
    /// leader.
    pub election: Option<Election>,
    /// What one should know about the promotion of a replica. None if there is no replica.
    pub promotion: Option<&'static str>,
    /// What a client’s library says when it has heard nothing for too long. None if it says
    /// nothing.
    pub in_doubt: Option<fn(ClientId) -> String>,

    /// What a reader has to know about its limits.
    pub limits: Option<&'static str>,
    /// How to free the lock of a dead client by hand. None if that is over before anybody could.
    pub unlock: Option<&'static str>,
}

/// What happens to a service that elects its leader.
pub struct Election {
    /// The leader is lost.
    pub lost: &'static str,
    /// Another one is there.
    pub won: &'static str,
}

/// The words for a lock service.
pub fn service_words(service: ServiceKind) -> &'static ServiceWords {
    match service {
        ServiceKind::Etcd => &etcd::WORDS,
        ServiceKind::ZooKeeper => &zookeeper::WORDS,
        ServiceKind::Redis => &redis::WORDS,
        ServiceKind::Redlock => &redlock::WORDS,
        ServiceKind::Chubby => &chubby::WORDS,
        ServiceKind::Kubernetes => &kubernetes::WORDS,
        ServiceKind::Postgres => &postgres::WORDS,
        ServiceKind::ShedLock => &shedlock::WORDS,
        ServiceKind::Consul => &consul::WORDS,
    }
}
