//! Sentences about PostgreSQL.

use super::ServiceWords;

pub static WORDS: ServiceWords = ServiceWords {
    name: "PostgreSQL",
    program: "PostgreSQL",
    server: "postgres",
    without_tokens: Some("An advisory lock has no fencing token."),
    without_values: Some("PostgreSQL has no random lock value."),
    renewal: "An advisory lock has no lease. It lasts as long as its connection.",
    expired: |client| {
        format!("PostgreSQL sees that {client}’s connection is gone, and frees the lock.")
    },
    clock_jump: Some("An advisory lock goes by no clock."),
    election: None,
    promotion: Some("Advisory locks are not replicated."),
    in_doubt: None,
    unlock: Some("Find its session in pg_locks, and end that with pg_terminate_backend."),
    limits: Some(
        "The longest wait is for a host that vanishes: only TCP keepalive notices that. An idle process that dies frees the lock at once. Idle timeouts are left out.",
    ),
};
