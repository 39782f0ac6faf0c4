//! Sentences about Redis.

use super::ServiceText;

pub static TEXT: ServiceText = ServiceText {
    name: "Redis",
    server_software: "Redis",
    server_prefix: "redis",
    no_token_reason: Some(
        "Redis has no fencing token: its lock value is random. A counter can stand in for one, see \
         the options.",
    ),
    no_value_reason: None,
    renewal: "Nothing renews a key of Redis by itself.",
    describe_expiry: |client| format!("{client}’s key expires, by the clock of Redis."),
    clock_jump: None,
    election: None,
    promotion: Some(
        "Sentinel waits 30 s by default before it promotes a replica. A shorter lease is over by \
         then.",
    ),
    describe_in_doubt: None,
    manual_unlock: Some("Delete its key in Redis."),
    limits_caveat: None,
};
