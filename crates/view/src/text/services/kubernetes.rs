//! Kubernetes-specific text.

use super::{ElectionText, MechanismText, ServiceText};
use crate::text::precision::format_exact;

pub static TEXT: ServiceText = ServiceText {
    name: "Kubernetes",
    backend: "the API server",
    server_software: "Kubernetes",
    server_prefix: "kubernetes",
    no_token_reason: None,
    no_value_reason: Some("Kubernetes does not use random lock values."),
    renewal: "client-go renews the Lease automatically in the background.",
    describe_expiry: |client| {
        format!(
            "After a full lease duration with no renewal from {client}, a candidate takes over."
        )
    },
    mechanisms: MechanismText {
        clock: "only the candidates time the Lease, each with its own monotonic clock",
        failover: "the etcd cluster behind Kubernetes loses its leader",
        replication: "a majority of etcd’s servers stored the Lease before the API server replied",
        late_expiry: Some("no other client has taken it over yet"),
        until_expiry: "and waits",
        expiry: |lease| format!("the Lease goes unchanged for {}", format_exact(lease)),
    },
    election: Some(ElectionText {
        leader_lost: "The etcd cluster behind Kubernetes loses its leader, so requests go unanswered.",
        leader_elected: "Kubernetes is available again, but does not extend the Lease.",
    }),
    connection: None,
    describe_in_doubt: None,
    manual_unlock: None,
    limits_caveat: Some(
        "A pause during a renewal counts against RenewDeadline. Failover can take longer than the commonly quoted LeaseDuration plus RetryPeriod, because candidates add jitter.",
    ),
};
