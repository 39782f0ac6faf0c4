//! What the limits of PostgreSQL rely on, and what the model leaves out.

use crate::library::caveat::{Condition, LimitKind, Omission, STOPS_WHEN_TOLD, omission};

const POSTGRES_MANUAL: &str = "https://www.postgresql.org/docs/15/";

/// A pool would lend the connection out, or close it (node-postgres, `pg-pool/index.js`).
const OWN_CONNECTION: Condition = Condition {
    clause: "the holder does not return its connection to a pool, and no idle timeout closes it",
    limits: &[LimitKind::Work, LimitKind::Pause],
    applies: |lock| !lock.profile().is_pooled() && !lock.check.shares_lock_connection(),
    ..Condition::ALWAYS
};

pub const CONDITIONS: &[Condition] = &[STOPS_WHEN_TOLD, OWN_CONNECTION];

pub const OMISSIONS: &[Omission] = &[
    omission(
        POSTGRES_MANUAL,
        "runtime-config-connection.html",
        "The lock of a client that has died stays held while its query runs, and while a reply to \
        it goes unacknowledged. No run shows either, but the failover time allows for both \
        (client_connection_check_interval and tcp_user_timeout).",
    ),
    omission(
        POSTGRES_MANUAL,
        "explicit-locking.html#ADVISORY-LOCKS",
        "A session-level advisory lock stays with its connection when that connection returns to \
        a pool, as it does after each pool.query() in node-postgres. The next task to use the \
        connection acquires the same lock without waiting, and an unlock sent over another \
        connection releases nothing.",
    ),
    omission(
        "https://github.com/brianc/node-postgres/blob/pg%408.23.1/",
        "packages/pg-pool/index.js",
        "By default, node-postgres closes a connection that has been unused in its pool for 10 s \
        (idleTimeoutMillis). That releases the connection’s advisory locks, even if the work is \
        still running.",
    ),
    omission(
        POSTGRES_MANUAL,
        "runtime-config-client.html",
        "PostgreSQL ends the session of a holder that sends no query for idle_session_timeout or, \
        inside a transaction, for idle_in_transaction_session_timeout. That releases its lock. \
        Both are off by default.",
    ),
    omission(
        "https://www.pgbouncer.org/",
        "config.html",
        "By default, PgBouncer closes a server connection that has been unused for 10 minutes, or \
        is unused and more than an hour old. In transaction mode, that releases any \
        session-level lock on it, whether the lock was leaked or is still needed.",
    ),
    omission(
        "https://www.pgbouncer.org/",
        "features.html",
        "Behind PgBouncer in transaction mode, the model acquires a session-level lock in \
        autocommit mode. In an open transaction, which psycopg2 starts by default, the client \
        keeps its server connection until it commits.",
    ),
    omission(
        POSTGRES_MANUAL,
        "view-pg-locks.html",
        "Each database has its own advisory locks, so clients of two databases on one server can \
        hold the same key at the same time.",
    ),
    omission(
        POSTGRES_MANUAL,
        "hot-standby.html",
        "Advisory locks are not replicated. A standby grants a lock even while another client \
        holds it on the primary.",
    ),
    omission(
        POSTGRES_MANUAL,
        "libpq-connect.html",
        "A child process that the holder forks without exec shares its connection. If the holder \
        then crashes, the lock stays held until the child exits too.",
    ),
    omission(
        POSTGRES_MANUAL,
        "runtime-config-connection.html",
        "PostgreSQL’s keepalive probes are part of TCP, so we infer that they get no further than \
        a proxy that terminates the connection. The lock of a dead host then stays held until \
        the proxy closes its connection to the server.",
    ),
    omission(
        POSTGRES_MANUAL,
        "runtime-config-client.html",
        "If statement_timeout or lock_timeout is set, a client that waits that long for an \
        advisory lock gets an error instead. Both are off by default.",
    ),
    omission(
        POSTGRES_MANUAL,
        "libpq-connect.html",
        "libpq leaves it to your code to restore a broken connection. In a run, a waiter \
        reconnects and requests the lock again.",
    ),
];
