//! Sentences about ShedLock.

use super::ServiceWords;

pub static WORDS: ServiceWords = ServiceWords {
    name: "ShedLock",
    program: "PostgreSQL",
    server: "shedlock",
    without_tokens: Some("The row of ShedLock has no fencing token."),
    without_values: Some("ShedLock has no random lock value."),
    renewal: "ShedLock renews a lock only with its KeepAliveLockProvider.",
    expired: |client| format!("{client}’s lock counts as over: its lock_until has passed."),
    clock_jump: None,
    election: None,
    promotion: None,
    in_doubt: None,
    unlock: Some("Set lock_until of its row to the present time."),
    limits: None,
};
