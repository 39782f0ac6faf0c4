//! Sentences about Redis.

use super::ServiceWords;

pub static WORDS: ServiceWords = ServiceWords {
    name: "Redis",
    program: "Redis",
    server: "redis",
    without_tokens: Some(
        "Redis has no fencing token: its lock value is random. A counter can stand in for one, see \
         the options.",
    ),
    without_values: None,
    renewal: "Nothing renews a key of Redis by itself.",
    expired: |client| format!("{client}’s key expires, by the clock of Redis."),
    clock_jump: None,
    election: None,
    promotion: Some(
        "Sentinel waits 30 s by default before it promotes a replica. A shorter lease is over by \
         then.",
    ),
    in_doubt: None,
    unlock: Some("Delete its key in Redis."),
    limits: None,
};
