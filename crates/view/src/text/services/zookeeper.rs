//! Sentences about ZooKeeper.

use super::{Election, ServiceWords};

pub static WORDS: ServiceWords = ServiceWords {
    name: "ZooKeeper",
    program: "ZooKeeper",
    server: "zookeeper",
    without_tokens: None,
    without_values: Some("ZooKeeper has no random lock value."),
    renewal: "The client of ZooKeeper keeps its session alive by itself, whatever the program does.",
    expired: |client| {
        format!(
            "ZooKeeper ends sessions at its ticks only. Now it ends {client}’s, and {client}’s znode \
             is gone."
        )
    },
    clock_jump: Some("Sessions of ZooKeeper go by a monotonic clock, which nobody can set."),
    election: Some(Election {
        lost: "ZooKeeper loses its leader. The other servers close the connections of all clients.",
        won: "ZooKeeper has a new leader. It gives every session its full length again.",
    }),
    promotion: None,
    in_doubt: Some(|client| {
        format!(
            "{client} is disconnected from ZooKeeper. Its library cannot tell whether {client} still \
             has the lock, and connects again."
        )
    }),
    unlock: None,
    limits: None,
};
