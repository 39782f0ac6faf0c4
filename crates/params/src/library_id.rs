//! The client library identifiers. They are separate from the catalog in
//! [`library`](crate::library) to avoid a dependency cycle: the catalog depends on the parameters
//! and the schema, which use these identifiers.

use crate::{Keyword, keyword_enum};

keyword_enum! {
    /// The identifier of a client library in the catalog. Its keyword is the value of the URL
    /// parameter `library`.
    LibraryId {
        /// Leader election in Kubernetes' client-go.
        ClientGo = "client-go",
        /// The `concurrency` package of etcd's Go client.
        Etcd = "etcd",
        /// Patroni, with etcd as its configuration store.
        Patroni = "patroni",
        /// ShedLock for Spring.
        ShedLock = "shedlock",
        /// Redisson's `RLock`.
        Redisson = "redisson",
        /// redis-py's `Lock`.
        RedisPy = "redis-py",
        /// The `redlock` package for Node.js.
        NodeRedlock = "node-redlock",
        /// redsync for Go.
        Redsync = "redsync",
        /// Laravel's task scheduler.
        Laravel = "laravel",
        /// Apache Curator.
        Curator = "curator",
    }
}

/// The value of the URL parameter `library` that selects no library.
pub(crate) const NONE_KEYWORD: &str = "none";

/// All values of the URL parameter `library`.
pub(crate) static KEYWORDS: [&str; LibraryId::KEYWORDS.len() + 1] = {
    let mut keywords = [NONE_KEYWORD; LibraryId::KEYWORDS.len() + 1];
    keywords.split_at_mut(1).1.copy_from_slice(LibraryId::KEYWORDS);
    keywords
};
