//! ShedLock-specific text.

use super::{MechanismText, ServiceText};

/// How a lock expires unless it uses the database's time.
pub const CLIENT_CLOCKS: &str = "ShedLock compares the expiry time with each client’s own clock";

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
    mechanisms: MechanismText {
        clock: "ShedLock expires locks by the database’s wall clock",
        failover: "the database fails over to its replica",
        replication: "the database replicates asynchronously",
        late_expiry: None,
        until_expiry: "so the row stays locked",
        expiry: super::lease_expires,
    },
    election: None,
    connection: None,
    describe_in_doubt: None,
    manual_unlock: Some("Set lock_until in the lock’s row to the current time."),
    limits_caveat: None,
};
