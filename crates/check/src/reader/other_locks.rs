//! Finds the locks that are recognized but not modeled.

use locksim_params::library::syntax::Dialect;

use super::lock::FoundLock;
use super::scan::{MAX_LOCKS, has_word};
use super::source::{Kind, LexerRules, Source, file_dialect};

/// The ways to reach a lock of Laravel's cache: the facade, the helper, a store and an injected cache.
const LARAVEL_CACHE: &[&str] = &[
    "cache::lock(",
    "cache()->lock(",
    "cache()->store(",
    "cache::store(",
    "cache::driver(",
    "cache->lock(",
];

/// The package of Redisson, and the type and the factory methods of its locks.
const REDISSON: &[&str] = &["redisson", "rlock", "getlock(", "getfairlock(", "getfencedlock("];

const SEPARATE_EXPIRY: &str = "SETNX with a separate expiry";

/// The locks that are recognized but not modeled. Each row has the name of a call, pieces of
/// lowercase code of which the text must contain one, and a description.
const OTHER_LOCKS: &[(&str, &[&str], &str)] = &[
    ("lock", LARAVEL_CACHE, "Laravel’s Cache::lock()"),
    ("withoutOverlapping", &["cache"], "Laravel’s Cache::withoutOverlapping()"),
    ("WithoutOverlapping", &[""], "Laravel’s WithoutOverlapping middleware"),
    ("onOneServer", &[""], "onOneServer() without withoutOverlapping(), whose runs can overlap"),
    ("InterProcessSemaphoreMutex", &[""], "Curator’s InterProcessSemaphoreMutex"),
    ("InterProcessReadWriteLock", &[""], "Curator’s InterProcessReadWriteLock"),
    ("LeaderSelector", &["curator"], "Curator’s LeaderSelector"),
    ("RedissonMultiLock", &[""], "Redisson’s MultiLock"),
    ("RedissonRedLock", &[""], "Redisson’s RedLock"),
    (".lockAndGetToken", REDISSON, "Redisson’s lockAndGetToken()"),
    (".tryLockAndGetToken", REDISSON, "Redisson’s tryLockAndGetToken()"),
    (".lockAsync", REDISSON, "Redisson’s lockAsync()"),
    (".tryLockAsync", REDISSON, "Redisson’s tryLockAsync()"),
    (".lockAndGetTokenAsync", REDISSON, "Redisson’s lockAndGetTokenAsync()"),
    (".tryLockAndGetTokenAsync", REDISSON, "Redisson’s tryLockAndGetTokenAsync()"),
    (".obtain", &["lockregistry"], "Spring Integration’s LockRegistry"),
    (".getLock", &["hazelcast"], "A Hazelcast lock"),
    (".acquireLock", &["dynamodblockclient"], "A DynamoDB lock"),
    (".Obtain", &["redislock"], "bsm/redislock"),
    (".LockOpts", &["consul"], "A Consul lock"),
    (".LockKey", &["consul"], "A Consul lock"),
    ("redis_lock.Lock", &[""], "python-redis-lock"),
    ("Lock", &["redis.lockimport"], "redis-py’s Lock constructor"),
    ("Redlock", &["fromredlockimport"], "A Redlock client for Python"),
    ("zk.Lock", &["kazoo"], "A Kazoo lock"),
    (".SetArgs", &["mode:\"nx\""], "SET NX through SetArgs"),
    (".setnx", &["lock"], SEPARATE_EXPIRY),
    (".setNX", &["lock"], SEPARATE_EXPIRY),
    (".setIfAbsent", &["expire(", "expireat("], SEPARATE_EXPIRY),
];

/// The SQL functions that take a lock.
const SQL_LOCKS: [&str; 5] = [
    "pg_advisory_lock",
    "pg_try_advisory_lock",
    "pg_advisory_xact_lock",
    "pg_try_advisory_xact_lock",
    "GET_LOCK",
];

/// A lock that is recognized but not modeled.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OtherLock {
    /// What the lock is, such as "A Hazelcast lock".
    pub description: &'static str,
    /// The line on which it is taken, from 1.
    pub line: usize,
}

/// Returns the locks in `text` that are not modeled and not among the `known` ones.
pub(super) fn other_locks(text: &str, known: &[FoundLock]) -> Vec<OtherLock> {
    let source = std::cell::LazyCell::new(|| {
        Source::new(
            text,
            LexerRules { dialect: file_dialect(text).unwrap_or(Dialect::Php), has_flags: false },
        )
    });
    let mut others = Vec::new();
    for &(call, evidence, description) in OTHER_LOCKS {
        if text.contains(&[call, "("].concat()) && source.mentions(evidence) {
            let is_read = |at: usize| {
                known.iter().any(|lock| {
                    lock.span == source.bytes(&(at..at + 1))
                        || lock.readings.iter().any(|reading| reading.line == source.line(at))
                })
            };
            let is_method = |at: usize| {
                !call.contains('.') && source.before(at, 1) == "."
                    || source.before(at, 1) == "function"
            };
            let names = source.calls(call).take(MAX_LOCKS).map(|call| call.tokens.start);
            others.extend(
                names
                    .filter(|at| !is_read(*at) && !is_method(*at))
                    .map(|at| OtherLock { description, line: source.line(at) }),
            );
        }
    }
    for description in SQL_LOCKS.into_iter().filter(|function| has_word(text, function)) {
        let call = [description, "("].concat();
        let is_call =
            |at: &usize| source.kind(*at) == Some(Kind::Text) && source.at(*at).contains(&call);
        others.extend(
            source
                .all()
                .filter(is_call)
                .take(MAX_LOCKS)
                .map(|at| OtherLock { description, line: source.line(at) }),
        );
    }
    others.sort_by_key(|other| other.line);
    others
}
