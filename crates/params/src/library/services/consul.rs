//! What the limits of Consul rely on, and what the model leaves out.

use crate::library::caveat::{Condition, Omission, SPARED_RELEASE, STOPS_WHEN_TOLD, omission};

const CONSUL_TREE: &str = "https://github.com/hashicorp/consul/blob/v1.22.0/";

pub const CONDITIONS: &[Condition] = &[STOPS_WHEN_TOLD, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        CONSUL_TREE,
        "agent/session_endpoint.go",
        "Gossip takes longer to declare a node failed in a larger cluster, whereas the model \
        always takes 5 s. A session also ends if only its agent restarts, or if any other health \
        check on which it depends fails.",
    ),
    omission(
        CONSUL_TREE,
        "api/session.go",
        "When the Go client stops renewing after a full TTL of errors, it does not tell the \
        holder, which finds out only when its watch fails or the session expires. The model \
        reports the loss immediately.",
    ),
    omission(
        CONSUL_TREE,
        "agent/session_endpoint.go",
        "A session that you create through the HTTP API expires only if you give it a TTL. \
        Without one, a crashed process keeps its lock for as long as its node stays healthy, or \
        until someone destroys the session or frees the key.",
    ),
    omission(
        CONSUL_TREE,
        "command/lock/lock.go",
        "With the -timeout option, consul lock stops waiting after that time and exits with an \
        error, without running its command. By default, it waits indefinitely, as the model \
        does.",
    ),
    omission(
        CONSUL_TREE,
        "command/lock/lock.go",
        "When it loses the lock or shuts down, consul lock sends SIGTERM to its direct child \
        only, and SIGKILL 5 s later. By default, that child is a shell, so a program that the \
        shell started can keep running after the lock is released.",
    ),
];
