//! What the limits of Redisson rely on, and what the model leaves out.

use crate::library::caveat::{Condition, NO_EVICTION, Omission, SPARED_RELEASE, omission};

const REDISSON_TREE: &str =
    "https://github.com/redisson/redisson/blob/redisson-4.8.0/redisson/src/main/java/org/redisson/";

pub const CONDITIONS: &[Condition] = &[NO_EVICTION, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        REDISSON_TREE,
        "RedissonLock.java",
        "If Redis is unavailable for longer than Redisson retries a command, lock() throws an \
        exception. In a run, a waiter without a time limit calls it again, and if the outcome \
        depends on that, the run is not marked as safe.",
    ),
    omission(
        REDISSON_TREE,
        "RedissonBaseLock.java",
        "If Redis is unavailable for longer than Redisson retries a release, unlock() throws an \
        exception, and nothing repeats the release later. The lock then blocks other clients \
        until it expires.",
    ),
    omission(
        REDISSON_TREE,
        "RedissonBaseLock.java",
        "On an interrupted thread, isHeldByCurrentThread() throws an exception. A finally block \
        that checks it first then never reaches unlock(), and the watchdog can keep renewing the \
        lock until the process exits.",
    ),
    omission(
        REDISSON_TREE,
        "RedissonLock.java",
        "If a thread is interrupted while its request for the lock is in flight, lock() throws an \
        exception although Redis may still grant the lock. The watchdog then renews a lock that \
        no thread is going to release.",
    ),
    omission(
        REDISSON_TREE,
        "renewal/RenewalTask.java",
        "One watchdog renews all the locks of a client in sequence, and skips the rest after an \
        error. In Redis Cluster, an unavailable shard can therefore let locks on healthy shards \
        expire.",
    ),
    omission(
        REDISSON_TREE,
        "config/SingleServerConfig.java",
        "Our example keeps 2 idle connections instead of Redisson’s default of 24. The model has \
        no connection pool, so it does not show which connection a retry uses, or a pool that \
        other commands have exhausted.",
    ),
];
