//! Sentences about Consul.

use super::{Election, ServiceWords};

pub static WORDS: ServiceWords = ServiceWords {
    name: "Consul",
    program: "Consul",
    server: "consul",
    without_tokens: None,
    without_values: Some("Consul has no random lock value."),
    renewal: "The client of Consul renews its session by itself, whatever the program does.",
    expired: |client| {
        format!("Consul has had no renewal for twice the lease, and ends {client}’s session.")
    },
    clock_jump: Some("Sessions of Consul go by a monotonic clock, which nobody can set."),
    election: Some(Election {
        lost: "Consul loses its leader. Until there is another one, nobody gets an answer.",
        won: "Consul has a new leader. It gives every session its full length again.",
    }),
    promotion: None,
    in_doubt: None,
    unlock: Some("Destroy its session."),
    limits: Some("These limits rely on Consul’s waiting twice the lease. It promises only one."),
};
