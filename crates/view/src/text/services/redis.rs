//! Redis-specific text.

use super::{MechanismText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "Redis",
    backend: "Redis",
    server_software: "Redis",
    server_prefix: "redis",
    no_token_reason: Some("Redis has no fencing token unless you add a counter."),
    no_value_reason: None,
    renewal: "Redis keys are not renewed automatically.",
    describe_expiry: |client| {
        format!("Client {client}’s key expires according to the Redis server’s clock.")
    },
    mechanisms: MechanismText {
        clock: "Redis expires keys by its wall clock",
        failover: "the Redis primary fails over to its replica",
        replication: "Redis replicates asynchronously",
        late_expiry: None,
        until_expiry: "and waits",
        expiry: super::lease_expires,
    },
    election: None,
    connection: None,
    describe_in_doubt: None,
    manual_unlock: Some("Delete its key in Redis."),
    limits_caveat: None,
};
