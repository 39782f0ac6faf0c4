//! Sentences about Redlock.

use super::ServiceText;

pub static TEXT: ServiceText = ServiceText {
    name: "Redlock",
    server_software: "Redis",
    server_prefix: "redis",
    no_token_reason: Some("Redlock has no fencing token: its lock value is random."),
    no_value_reason: None,
    renewal: "Nothing renews the keys of Redlock by itself.",
    describe_expiry: |client| format!("{client}’s keys expire, by the clocks of the servers."),
    clock_jump: None,
    election: None,
    promotion: None,
    describe_in_doubt: None,
    manual_unlock: Some("Delete its key on every Redis server."),
    limits_caveat: None,
};
