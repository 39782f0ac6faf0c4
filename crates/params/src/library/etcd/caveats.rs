//! What the limits of etcd’s Go client rely on, and what the model leaves out.

use crate::library::caveat::{Condition, Omission, SPARED_RELEASE, STOPS_WHEN_TOLD, omission};

const ETCD_TREE: &str = "https://github.com/etcd-io/etcd/blob/v3.7.4/";

pub const CONDITIONS: &[Condition] = &[STOPS_WHEN_TOLD, SPARED_RELEASE];

pub const OMISSIONS: &[Omission] = &[
    omission(
        ETCD_TREE,
        "client/v3/lease.go",
        "A client sends all its renewals over a single stream to one etcd member. If only that \
        member hangs, the client fares as in an outage whose connections go silent. In the \
        model’s failover, it is connected to another member.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/retry.go",
        "In our failover tests, no client is connected to the member that fails. Such a client \
        loses its requests in flight, so Lock or Unlock can return an error.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/mutex.go",
        "Mutex.Unlock deletes nothing if its context is already canceled or past its deadline. \
        The session keeps the key alive, so the lock stays held until another Unlock succeeds or \
        the session ends.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/session.go",
        "Our example releases the lock by closing its session, so the lease expires even if that \
        request fails. If you call Unlock or Resign on a session that stays open, a failed \
        request leaves the lock held until you repeat it or the session ends.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/session.go",
        "A session created with WithContext stops renewing when that context is canceled or \
        reaches its deadline, even during the work. Close can then no longer revoke the lease, \
        so the lock remains until the TTL has passed.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/mutex.go",
        "If the first request of Mutex.Lock takes effect but its reply is lost or late, Lock \
        returns an error and leaves its key in the queue. That key blocks later clients until \
        the session ends, or locks and unlocks again.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/mutex.go",
        "A mutex waits for every older key under its name followed by a slash. A client that \
        locks /a therefore also waits for earlier holders and waiters of /a/b, but not the other \
        way around.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/lease.go",
        "A new session ends if its first renewal gets no reply within 5 s, whatever its TTL. If \
        you set DialTimeout, the limit is that timeout plus 1 s.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/watch.go",
        "A waiter whose watch is served by a member that is partitioned from the cluster does not \
        see the release, and it blocks the waiters behind it while its session lives. If its \
        context has WithRequireLeader, the wait fails with an error instead.",
    ),
    omission(
        ETCD_TREE,
        "client/v3/concurrency/election.go",
        "Campaign returns an error when one of its requests fails, and does not try again. In a \
        run, a candidate then campaigns again with a new session, as our example does.",
    ),
    omission(
        ETCD_TREE,
        "server/etcdserver/apply/capped.go",
        "When the database reaches its quota, 2 GiB by default, etcd rejects new leases and keys, \
        so no client can create a session or join a lock’s queue. That lasts until an operator \
        frees space and clears the alarm.",
    ),
];
