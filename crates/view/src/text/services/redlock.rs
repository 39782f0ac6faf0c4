//! Redlock-specific text.

use super::{MechanismText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "Redlock",
    backend: "Redis",
    server_software: "Redis",
    server_prefix: "redis",
    no_token_reason: Some("Redlock has no fencing token: its lock value is random."),
    no_value_reason: None,
    renewal: "Redlock keys are not renewed automatically.",
    describe_expiry: |client| {
        format!("Client {client}’s keys expire according to the servers’ clocks.")
    },
    mechanisms: MechanismText {
        clock: "Redis expires keys by its wall clock",
        failover: "a Redis server restarts",
        replication: "Redlock’s servers do not replicate",
        late_expiry: None,
        until_expiry: "and waits",
        expiry: super::lease_expires,
    },
    election: None,
    connection: None,
    describe_in_doubt: None,
    manual_unlock: Some("Delete its key on every Redis server."),
    limits_caveat: None,
};
