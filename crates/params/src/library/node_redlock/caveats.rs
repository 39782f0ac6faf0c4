//! What the limits of node-redlock rely on, and what the model leaves out.

use crate::library::caveat::{
    Condition, NO_EVICTION, Omission, SPARED_RELEASE, STOPS_WHEN_TOLD, omission,
};

const REDLOCK_PACKAGE: &str = "https://www.npmjs.com/package/redlock/v/5.0.0-beta.2";

pub const CONDITIONS: &[Condition] = &[STOPS_WHEN_TOLD, NO_EVICTION, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "A lock’s expiry counts from the first attempt to acquire it, so after a long wait, the \
        first extension fails. The limits allow for that, and a run in which it matters is not \
        marked as safe, unless your code retries around using() (using=retried).",
    ),
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "Retry settings passed to using() apply only to acquiring the lock, while extending and \
        releasing use those of the Redlock constructor. With the constructor’s defaults, a \
        failing extension is retried for about 2 s, so the abort signal can fire well after the \
        lock has expired. Our example sets retryCount: 0 there.",
    ),
    omission(
        "https://github.com/redis/ioredis/blob/v6.2.0/",
        "lib/redis/RedisOptions.ts",
        "ioredis waits up to 10 s for each new connection, so a renewal can miss the end of an \
        outage in which attempts to connect go unanswered.",
    ),
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "If Redis is unavailable for longer than the client retries a release, the call fails and \
        nothing repeats it later. The lock then blocks other clients until it expires.",
    ),
    omission(
        REDLOCK_PACKAGE,
        "?activeTab=code",
        "With an even number of servers, a call never returns if exactly half of them accept it, \
        because the library waits for a majority either for or against.",
    ),
];
