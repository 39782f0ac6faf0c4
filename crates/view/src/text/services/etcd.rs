//! Sentences about etcd.

use super::{ElectionText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "etcd",
    server_software: "etcd",
    server_prefix: "etcd",
    no_token_reason: None,
    no_value_reason: Some("etcd has no random lock value."),
    renewal: "A session of etcd renews its lease by itself, whatever the program does.",
    describe_expiry: |client| {
        format!("etcd looks every half second. It sees that {client}’s lease is over, and ends it.")
    },
    clock_jump: Some("Leases of etcd go by a monotonic clock, which nobody can set."),
    election: Some(ElectionText {
        leader_lost: "etcd loses its leader. Until there is another one, nobody gets an answer.",
        leader_elected: "etcd has a new leader. It gives every lease its full length again, and 1 s more.",
    }),
    promotion: None,
    describe_in_doubt: None,
    manual_unlock: None,
    limits_caveat: None,
};
