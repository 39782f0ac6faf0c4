//! Sentences about ZooKeeper.

use super::{ElectionText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "ZooKeeper",
    server_software: "ZooKeeper",
    server_prefix: "zookeeper",
    no_token_reason: None,
    no_value_reason: Some("ZooKeeper has no random lock value."),
    renewal: "The client of ZooKeeper keeps its session alive by itself, whatever the program does.",
    describe_expiry: |client| {
        format!(
            "ZooKeeper ends sessions at its ticks only. Now it ends {client}’s, and {client}’s znode \
             is gone."
        )
    },
    clock_jump: Some("Sessions of ZooKeeper go by a monotonic clock, which nobody can set."),
    election: Some(ElectionText {
        leader_lost: "ZooKeeper loses its leader. The other servers close the connections of all clients.",
        leader_elected: "ZooKeeper has a new leader. It gives every session its full length again.",
    }),
    promotion: None,
    describe_in_doubt: Some(|client| {
        format!(
            "{client} is disconnected from ZooKeeper. Its library cannot tell whether {client} still \
             has the lock, and connects again."
        )
    }),
    manual_unlock: None,
    limits_caveat: None,
};
