//! Sentences about PostgreSQL.

use super::ServiceText;

pub static TEXT: ServiceText = ServiceText {
    name: "PostgreSQL",
    server_software: "PostgreSQL",
    server_prefix: "postgres",
    no_token_reason: Some("An advisory lock has no fencing token."),
    no_value_reason: Some("PostgreSQL has no random lock value."),
    renewal: "An advisory lock has no lease. It lasts as long as its connection.",
    describe_expiry: |client| {
        format!("PostgreSQL sees that {client}’s connection is gone, and frees the lock.")
    },
    clock_jump: Some("An advisory lock goes by no clock."),
    election: None,
    promotion: Some("Advisory locks are not replicated."),
    describe_in_doubt: None,
    manual_unlock: Some("Find its session in pg_locks, and end that with pg_terminate_backend."),
    limits_caveat: Some(
        "The longest wait is for a host that vanishes: only TCP keepalive notices that. An idle process that dies frees the lock at once. Idle timeouts are left out.",
    ),
};
