//! ShedLock-specific text.

use super::ServiceText;

pub static TEXT: ServiceText = ServiceText {
    name: "ShedLock",
    backend: "the database",
    server_software: "PostgreSQL",
    server_prefix: "shedlock",
    no_token_reason: Some("A ShedLock row has no fencing token."),
    no_value_reason: Some("ShedLock does not use random lock values."),
    renewal: "ShedLock renews a lock only if you use KeepAliveLockProvider.",
    describe_expiry: |client| {
        format!("Client {client}’s lock expires because lock_until has passed.")
    },
    clock_jump: None,
    election: None,
    promotion: None,
    describe_in_doubt: None,
    manual_unlock: Some("Set lock_until in the lock’s row to the current time."),
    limits_caveat: None,
};
