//! Sentences about Kubernetes.

use super::{ElectionText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "Kubernetes",
    server_software: "Kubernetes",
    server_prefix: "kubernetes",
    no_token_reason: None,
    no_value_reason: Some("Kubernetes has no random lock value."),
    renewal: "client-go renews the Lease by itself, whatever the program does.",
    describe_expiry: |client| {
        format!("A waiter has seen no renewal by {client} for a whole lease, and takes over.")
    },
    clock_jump: Some("Each waiter times the Lease by its own monotonic clock."),
    election: Some(ElectionText {
        leader_lost: "The etcd of Kubernetes loses its leader. Nobody gets an answer.",
        leader_elected: "Kubernetes answers again. It gives the holder no extra time.",
    }),
    promotion: None,
    describe_in_doubt: None,
    manual_unlock: None,
    limits_caveat: Some(
        "A freeze during a renewal counts against RenewDeadline. A takeover can take longer than LeaseDuration plus RetryPeriod. That common formula leaves out the waiter’s jitter.",
    ),
};
