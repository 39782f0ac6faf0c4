//! Chubby-specific text.

use super::{ElectionText, ServiceText};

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
    clock_jump: Some(
        "The Chubby paper only requires clocks to run at about the same rate. It does not cover \
         clock jumps.",
    ),
    election: Some(ElectionText {
        leader_lost: "Chubby loses its master and is unavailable until it elects a new one.",
        leader_elected: "Chubby has a new master, which resets every lease to its full duration.",
    }),
    promotion: None,
    describe_in_doubt: Some(|client| {
        format!("Client {client}’s session is in jeopardy because its local lease has expired.")
    }),
    manual_unlock: None,
    limits_caveat: None,
};
