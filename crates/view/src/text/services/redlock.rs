//! Sentences about Redlock.

use super::ServiceWords;

pub static WORDS: ServiceWords = ServiceWords {
    name: "Redlock",
    program: "Redis",
    server: "redis",
    without_tokens: Some("Redlock has no fencing token: its lock value is random."),
    without_values: None,
    renewal: "Nothing renews the keys of Redlock by itself.",
    expired: |client| format!("{client}’s keys expire, by the clocks of the servers."),
    clock_jump: None,
    election: None,
    promotion: None,
    in_doubt: None,
    unlock: Some("Delete its key on every Redis server."),
    limits: None,
};
