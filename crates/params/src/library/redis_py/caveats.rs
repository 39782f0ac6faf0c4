//! What the limits of redis-py rely on, and what the model leaves out.

use crate::library::caveat::{Condition, NO_EVICTION, Omission, SPARED_RELEASE, omission};

const REDIS_PY_TREE: &str = "https://github.com/redis/redis-py/blob/v8.2.1/";

pub const CONDITIONS: &[Condition] = &[NO_EVICTION, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "If Redis is unavailable for longer than the client retries a release, the call fails and \
        nothing repeats it later. The lock then blocks other clients until it expires.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "By default, extend() adds its argument to the remaining time, so calls that add more \
        than has elapsed make the lock last ever longer after a crash. With replace_ttl=True, it \
        sets the remaining time to its argument, just as reacquire() sets it to the timeout.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "acquire() returns True even if the lock expired while the reply was delayed or the \
        process was paused. With abort=on, a holder that renews calls reacquire() once before it \
        starts the work, as our example does.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "A connection error or timeout that outlasts the client’s retries ends acquire() with an \
        exception, even in blocking mode. In a run, a waiter without a time limit calls it \
        again, and if the outcome depends on that, the run is not marked as safe.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/_defaults.py",
        "A client created with Redis(host, port) resends a command up to 10 times after a timeout \
        or connection error. If only the reply to an acquisition was lost, the resent command \
        finds the client’s own key, and the lock appears taken until it expires.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "A Lock object remembers only its latest token if threads share it with \
        thread_local=False, or if asyncio tasks share it. A holder whose lock has expired can \
        then release the lock that another thread or task has acquired through that object.",
    ),
    omission(
        REDIS_PY_TREE,
        "redis/lock.py",
        "The lock is not reentrant. A holder that acquires it again waits until its own lock \
        expires, which never happens without a timeout.",
    ),
];
