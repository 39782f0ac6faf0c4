//! Sentences about ShedLock.

use super::ServiceText;

pub static TEXT: ServiceText = ServiceText {
    name: "ShedLock",
    server_software: "PostgreSQL",
    server_prefix: "shedlock",
    no_token_reason: Some("The row of ShedLock has no fencing token."),
    no_value_reason: Some("ShedLock has no random lock value."),
    renewal: "ShedLock renews a lock only with its KeepAliveLockProvider.",
    describe_expiry: |client| format!("{client}’s lock counts as over: its lock_until has passed."),
    clock_jump: None,
    election: None,
    promotion: None,
    describe_in_doubt: None,
    manual_unlock: Some("Set lock_until of its row to the present time."),
    limits_caveat: None,
};
