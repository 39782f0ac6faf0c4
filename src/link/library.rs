//! The client libraries that a link can name, and their defaults.

use super::Query;
use super::params::Params;
use crate::sim::choice::choices;

choices! {
    /// A library that takes locks.
    LibraryId {
        /// The library client-go, controller-runtime.
        ClientGo = "client-go",
        /// The library ShedLock (Spring).
        ShedLock = "shedlock",
        /// The library Redisson.
        Redisson = "redisson",
        /// The library redis-py.
        RedisPy = "redis-py",
        /// The library node-redlock.
        NodeRedlock = "node-redlock",
        /// The library redsync.
        Redsync = "redsync",
        /// The library Laravel scheduler.
        Laravel = "laravel",
        /// The library Curator.
        Curator = "curator",
    }
}

/// The value of the key `library` for a bare service.
pub(super) const NONE: &str = "none";

/// The values of the key `library`.
pub(super) static WORDS: [&str; LibraryId::WORDS.len() + 1] = {
    let mut words = [NONE; LibraryId::WORDS.len() + 1];
    words.split_at_mut(1).1.copy_from_slice(LibraryId::WORDS);
    words
};

impl LibraryId {
    /// The run with its service and its defaults. Links rely on these, so they must not change.
    pub fn params(self) -> Params {
        let link = match self {
            LibraryId::ClientGo => {
                "service=kubernetes&workload=leader&lease=15&interval=2&deadline=10"
            }
            LibraryId::ShedLock => "service=shedlock&workload=cron&lease=10m&every=1h",
            LibraryId::Redisson => "service=redis&lease=30&renew=on",
            LibraryId::RedisPy => "service=redis&lease=none&retry=100",
            LibraryId::NodeRedlock => "service=redlock&retry=200",
            LibraryId::Redsync => "service=redlock&lease=8&retry=200",
            LibraryId::Laravel => "service=redis&workload=cron&lease=24h&release=naive",
            LibraryId::Curator => "service=zookeeper&lease=60",
        };
        Query::parse(link).0.params
    }
}
