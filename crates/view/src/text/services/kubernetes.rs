//! Sentences about Kubernetes.

use super::{Election, ServiceWords};

pub static WORDS: ServiceWords = ServiceWords {
    name: "Kubernetes",
    program: "Kubernetes",
    server: "kubernetes",
    without_tokens: None,
    without_values: Some("Kubernetes has no random lock value."),
    renewal: "client-go renews the Lease by itself, whatever the program does.",
    expired: |client| {
        format!("A waiter has seen no renewal by {client} for a whole lease, and takes over.")
    },
    clock_jump: Some("Each waiter times the Lease by its own monotonic clock."),
    election: Some(Election {
        lost: "The etcd of Kubernetes loses its leader. Nobody gets an answer.",
        won: "Kubernetes answers again. It gives the holder no extra time.",
    }),
    promotion: None,
    in_doubt: None,
    unlock: None,
    limits: Some(
        "A freeze during a renewal counts against RenewDeadline. A takeover can take longer than LeaseDuration plus RetryPeriod. That common formula leaves out the waiter’s jitter.",
    ),
};
