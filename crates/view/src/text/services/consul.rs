//! Consul-specific text.

use super::{ElectionText, MechanismText, ServiceText};
use crate::text::precision::format_exact;

/// The warning that a fault of `consul lock` does not stop the command that it runs.
pub const CHILD_PROCESS_CAVEAT: &str = "If only the “consul lock” process crashes or pauses, its \
    child process keeps running alongside the new holder.";

pub static TEXT: ServiceText = ServiceText {
    name: "Consul",
    backend: "Consul",
    server_software: "Consul",
    server_prefix: "consul",
    no_token_reason: None,
    no_value_reason: Some("Consul does not use random lock values."),
    renewal: "The Consul client renews its session automatically in the background.",
    describe_expiry: |client| {
        format!("Consul invalidates {client}’s session after twice the TTL without a renewal.")
    },
    mechanisms: MechanismText {
        clock: "Consul times sessions with a monotonic clock, which never jumps",
        failover: "Consul loses its leader",
        replication: "a majority of Consul’s servers stored the lock before granting it",
        late_expiry: Some("Consul keeps the lock for twice the lease"),
        until_expiry: "and waits",
        expiry: |lease| {
            format!("the lock expires after {}, twice the lease", format_exact(lease * 2))
        },
    },
    election: Some(ElectionText {
        leader_lost: "Consul loses its leader and is unavailable until it elects a new one.",
        leader_elected: "Consul has a new leader, which resets every session to its full TTL.",
    }),
    connection: None,
    describe_in_doubt: None,
    manual_unlock: Some("Destroy its session."),
    limits_caveat: Some(
        "Consul waits twice the TTL before it invalidates a session, and the limits rely on that, although it only guarantees one TTL.",
    ),
};
