//! What the limits of Redis rely on, and what the model leaves out.

use crate::library::caveat::{Condition, NO_EVICTION, Omission, SPARED_RELEASE, omission};

const REDIS_TREE: &str = "https://github.com/redis/redis/blob/7.0.15/";

pub const CONDITIONS: &[Condition] = &[NO_EVICTION, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        REDIS_TREE,
        "redis.conf",
        "When Redis reaches its memory limit under a policy such as volatile-lru, it can delete \
        any key that has an expiry, including a held lock. Redis itself defaults to noeviction.",
    ),
    omission(
        "https://repost.aws/",
        "knowledge-center/oom-command-not-allowed-redis",
        "Amazon ElastiCache uses volatile-lru by default.",
    ),
    omission(
        "https://learn.microsoft.com/",
        "en-us/azure/azure-cache-for-redis/cache-best-practices-memory-management",
        "Azure Cache for Redis also uses volatile-lru by default.",
    ),
    omission(
        "https://redis.io/",
        "docs/latest/commands/flushdb/",
        "FLUSHDB and FLUSHALL delete locks along with all other keys, so clearing a cache in the \
        same database lets a second client acquire a held lock. The holder is not notified.",
    ),
    omission(
        REDIS_TREE,
        "redis.conf",
        "After a crash, Redis loads its last snapshot by default, which can contain a lock that \
        has since been released. That lock blocks all clients until its original expiry, or \
        forever if it has none. Replication is asynchronous, so a replica that takes over can \
        have such a lock too.",
    ),
    omission(
        REDIS_TREE,
        "redis.conf",
        "By default, Redis rejects writes after a snapshot has failed, for example on a full \
        disk, so no lock can be acquired, renewed or released until one succeeds. Our test \
        servers take no snapshots.",
    ),
];
