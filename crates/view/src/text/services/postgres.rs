//! PostgreSQL-specific text.

use super::{ConnectionText, MechanismText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "PostgreSQL",
    backend: "PostgreSQL",
    server_software: "PostgreSQL",
    server_prefix: "postgres",
    no_token_reason: Some("An advisory lock has no fencing token."),
    no_value_reason: Some("PostgreSQL does not use random lock values."),
    renewal: "An advisory lock has no lease. It is held for as long as the connection stays open.",
    describe_expiry: |client| {
        format!("PostgreSQL detects that {client}’s connection is gone and releases the lock.")
    },
    mechanisms: MechanismText {
        clock: "advisory locks do not depend on a clock",
        failover: "the PostgreSQL primary fails over to its replica",
        replication: "advisory locks are not replicated",
        late_expiry: None,
        until_expiry: "and waits",
        expiry: super::lease_expires,
    },
    election: None,
    connection: Some(ConnectionText {
        lock: "an advisory lock",
        idle_check: "TCP keepalive",
        idle_check_settings: "This is tcp_keepalives_idle + tcp_keepalives_count × tcp_keepalives_interval.",
        pool: "PgBouncer",
        transaction_lock: "pg_advisory_xact_lock",
    }),
    describe_in_doubt: None,
    manual_unlock: Some("Find its session in pg_locks and terminate it with pg_terminate_backend."),
    limits_caveat: Some(
        "Failover is slowest when a host disappears, which only TCP keepalive detects. If an idle process dies, its lock is released immediately. Idle timeouts are not modeled.",
    ),
};
