//! Sentences about Consul.

use super::{ElectionText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "Consul",
    server_software: "Consul",
    server_prefix: "consul",
    no_token_reason: None,
    no_value_reason: Some("Consul has no random lock value."),
    renewal: "The client of Consul renews its session by itself, whatever the program does.",
    describe_expiry: |client| {
        format!("Consul has had no renewal for twice the lease, and ends {client}’s session.")
    },
    clock_jump: Some("Sessions of Consul go by a monotonic clock, which nobody can set."),
    election: Some(ElectionText {
        leader_lost: "Consul loses its leader. Until there is another one, nobody gets an answer.",
        leader_elected: "Consul has a new leader. It gives every session its full length again.",
    }),
    promotion: None,
    describe_in_doubt: None,
    manual_unlock: Some("Destroy its session."),
    limits_caveat: Some(
        "These limits rely on Consul’s waiting twice the lease. It promises only one.",
    ),
};
