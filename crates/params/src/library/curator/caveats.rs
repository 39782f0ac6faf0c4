//! What the limits of Curator rely on, and what the model leaves out.

use crate::library::caveat::{Condition, Omission, SPARED_RELEASE, STOPS_WHEN_TOLD, omission};

const CURATOR_TREE: &str = "https://github.com/apache/curator/blob/apache-curator-5.9.0/";
const ZOOKEEPER_TREE: &str = "https://github.com/apache/zookeeper/blob/release-3.8.0/zookeeper-server/src/main/java/org/apache/zookeeper/";

pub const CONDITIONS: &[Condition] = &[STOPS_WHEN_TOLD, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        CURATOR_TREE,
        "curator-recipes/src/main/java/org/apache/curator/framework/recipes/locks/LockInternals.java",
        "If someone deletes the holder’s znode, the next client acquires the lock and the holder \
        is not told. An InterProcessMutex even releases without an error, and a LeaderLatch \
        keeps leading until its connection next drops.",
    ),
    omission(
        ZOOKEEPER_TREE,
        "ClientCnxn.java",
        "A client whose own server fails has to find another one before its session expires, and \
        it notices a silent server only after two thirds of the session timeout. The model has a \
        single server, and our tests never kill the one that a client is connected to during a \
        failover.",
    ),
    omission(
        ZOOKEEPER_TREE,
        "server/persistence/FileTxnLog.java",
        "By default, ZooKeeper syncs each write to disk before it replies, so a slow disk delays \
        acquiring and releasing a lock. The model has no disk, and our test servers run with \
        forceSync turned off.",
    ),
];
