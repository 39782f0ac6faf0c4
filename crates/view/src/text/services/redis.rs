//! Redis-specific text.

use super::ServiceText;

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
    clock_jump: None,
    election: None,
    promotion: Some(
        "By default, Sentinel waits 30 s before it promotes a replica, so a shorter lease would \
         have expired by then.",
    ),
    describe_in_doubt: None,
    manual_unlock: Some("Delete its key in Redis."),
    limits_caveat: None,
};
