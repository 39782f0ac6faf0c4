//! Sentences about etcd.

use super::{Election, ServiceWords};

pub static WORDS: ServiceWords = ServiceWords {
    name: "etcd",
    program: "etcd",
    server: "etcd",
    without_tokens: None,
    without_values: Some("etcd has no random lock value."),
    renewal: "A session of etcd renews its lease by itself, whatever the program does.",
    expired: |client| {
        format!("etcd looks every half second. It sees that {client}’s lease is over, and ends it.")
    },
    clock_jump: Some("Leases of etcd go by a monotonic clock, which nobody can set."),
    election: Some(Election {
        lost: "etcd loses its leader. Until there is another one, nobody gets an answer.",
        won: "etcd has a new leader. It gives every lease its full length again, and 1 s more.",
    }),
    promotion: None,
    in_doubt: None,
    unlock: None,
    limits: None,
};
