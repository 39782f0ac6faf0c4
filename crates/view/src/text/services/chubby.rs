//! Chubby-specific text.

use super::{ElectionText, MechanismText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "Chubby",
    backend: "Chubby",
    server_software: "Chubby",
    server_prefix: "chubby",
    no_token_reason: None,
    no_value_reason: Some("Chubby does not use random lock values."),
    renewal: "The Chubby client library renews its lease automatically in the background.",
    describe_expiry: |client| {
        format!("Client {client}’s lease expires, so Chubby ends its session.")
    },
    mechanisms: MechanismText {
        clock: "we assume that Chubby times leases with a monotonic clock (its paper does not say)",
        failover: "Chubby loses its master",
        replication: "a majority of Chubby’s replicas stored the lock before granting it",
        late_expiry: None,
        until_expiry: "and waits",
        expiry: super::lease_expires,
    },
    election: Some(ElectionText {
        leader_lost: "Chubby loses its master and is unavailable until it elects a new one.",
        leader_elected: "Chubby has a new master, which resets every lease to its full duration.",
    }),
    connection: None,
    describe_in_doubt: Some(|client| {
        format!("Client {client}’s session is in jeopardy because its local lease has expired.")
    }),
    manual_unlock: None,
    limits_caveat: None,
};
