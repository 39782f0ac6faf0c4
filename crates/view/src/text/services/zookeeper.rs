//! ZooKeeper-specific text.

use super::{ElectionText, MechanismText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "ZooKeeper",
    backend: "ZooKeeper",
    server_software: "ZooKeeper",
    server_prefix: "zookeeper",
    no_token_reason: None,
    no_value_reason: Some("ZooKeeper does not use random lock values."),
    renewal: "The ZooKeeper client keeps its session alive automatically in the background.",
    describe_expiry: |client| {
        format!(
            "ZooKeeper only expires sessions on a tick. On this tick, it expires {client}’s session \
             and deletes its znode."
        )
    },
    mechanisms: MechanismText {
        clock: "ZooKeeper times sessions with a monotonic clock, which never jumps",
        failover: "ZooKeeper loses its leader",
        replication: "a majority of ZooKeeper’s servers stored the lock before granting it",
        late_expiry: Some("ZooKeeper checks leases only at fixed ticks"),
        until_expiry: "and waits",
        expiry: super::lease_expires,
    },
    election: Some(ElectionText {
        leader_lost: "ZooKeeper loses its leader, and the remaining servers close all client connections.",
        leader_elected: "ZooKeeper has a new leader, which resets every session to its full timeout.",
    }),
    connection: None,
    describe_in_doubt: Some(|client| {
        format!(
            "Client {client} is disconnected from ZooKeeper. Its library cannot tell whether it \
             still holds the lock, and tries to reconnect."
        )
    }),
    manual_unlock: None,
    limits_caveat: None,
};
