//! etcd-specific text.

use super::{ElectionText, MechanismText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "etcd",
    backend: "etcd",
    server_software: "etcd",
    server_prefix: "etcd",
    no_token_reason: None,
    no_value_reason: Some("etcd does not use random lock values."),
    renewal: "An etcd session renews its lease automatically in the background.",
    describe_expiry: |client| {
        format!(
            "etcd, which checks for expired leases every half second, revokes {client}’s lease."
        )
    },
    mechanisms: MechanismText {
        clock: "etcd times leases with a monotonic clock, which never jumps",
        failover: "etcd loses its leader",
        replication: "a majority of etcd’s servers stored the lock before granting it",
        late_expiry: Some("etcd checks leases only every half second"),
        until_expiry: "and waits",
        expiry: super::lease_expires,
    },
    election: Some(ElectionText {
        leader_lost: "etcd loses its leader and is unavailable until it elects a new one.",
        leader_elected: "etcd has a new leader, which resets every lease to its full duration plus 1 s.",
    }),
    connection: None,
    describe_in_doubt: None,
    manual_unlock: None,
    limits_caveat: None,
};
