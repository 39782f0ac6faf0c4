//! What the limits of Patroni rely on, and what the model leaves out.

use crate::library::caveat::{Condition, LimitKind, Omission, omission};

const PATRONI_TREE: &str = "https://github.com/patroni/patroni/blob/v4.1.5/";

/// `patroni/ha.py` does not promote a replica that is more than `maximum_lag_on_failover` behind.
const CURRENT_REPLICA: Condition = Condition {
    clause: "a replica is recent enough to be promoted (maximum_lag_on_failover)",
    limits: &[LimitKind::Failover],
    ..Condition::ALWAYS
};

pub const CONDITIONS: &[Condition] = &[CURRENT_REPLICA];

pub const OMISSIONS: &[Omission] = &[
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "If PostgreSQL crashes but Patroni survives, Patroni restarts it and goes on renewing the \
        leader key. No run shows that, but the failover time allows for it \
        (primary_start_timeout).",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "Patroni does not promote a replica that has the nofailover tag, is more than \
        maximum_lag_on_failover behind (1 MiB by default), or is asynchronous while \
        synchronous_mode is on. In maintenance mode, it promotes none automatically.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "Even after the leader key has expired, a replica does not take over while the old \
        primary’s REST API answers that it is still the primary. In a run, the fault also keeps \
        the replica from reaching that API.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "Before each regular renewal, Patroni asks PostgreSQL for its WAL position, and relies on \
        the server to cancel that query after 2 s. If the server process hangs, for example on a \
        disk, the renewal is never sent, and the leader key can expire although etcd is \
        reachable.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "If the primary’s data directory becomes empty or unreadable, Patroni stops PostgreSQL \
        and releases the leader key without waiting for it to expire.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "With watchdog.mode set to required, a node that cannot activate its watchdog device is \
        not promoted, and a primary in that state demotes itself.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/ha.py",
        "On SIGTERM, Patroni stops renewing and releases the leader key only after PostgreSQL has \
        written its shutdown checkpoint. That is quick for our nearly empty test database, but a \
        busy one can keep the key until it expires.",
    ),
    omission(
        PATRONI_TREE,
        "patroni/dcs/etcd.py",
        "The model gives Patroni three members of etcd, and our tests reach one server through \
        three addresses. Patroni also reloads the list of members when all of them have failed.",
    ),
];
