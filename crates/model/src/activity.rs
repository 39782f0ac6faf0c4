//! What a client is doing at an instant, and what it waits for.

use crate::node::ClientId;

/// What a client is doing. It has exactly one activity at each instant of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Activity {
    /// It does not want the lock: it has not started, its next job is not due, or it has finished.
    Idle,
    /// It wants the lock, and has not learned that it holds it. This includes the time between two
    /// attempts, and a pause during the wait.
    Waiting(Blocker),
    /// It waits for the reply to its read.
    Reading,
    /// It works.
    Working,
    /// It waits for the reply to its write.
    Writing,
    /// Its process is paused, at a time when it does not wait for the lock.
    Paused,
    /// Its work hangs, while its lock library keeps running.
    Hung,
    /// It has finished its work, and keeps the lock for the minimum hold time.
    DeferringRelease,
    /// It waits for the reply to its release, which it may send again.
    Releasing,
    /// Its release has failed, and its library keeps the lock alive.
    Leaking,
    /// It has crashed, or has exited at a shutdown without releasing the lock.
    Dead,
}

/// What keeps a waiter from the lock.
///
/// Several of these can apply at the same time. The blocker is then the first in the order of this
/// list, which follows a request from the waiter to the lock: the waiter must be able to ask, the
/// service must answer, and the lock must be free. The last three remain when the lock is ready,
/// and the waiter has yet to find out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Blocker {
    /// The waiter's process is paused.
    OwnPause,
    /// The waiter talks to an old primary, or its connections to a majority of the servers are
    /// partitioned, silent or held up by a delayed message.
    OwnFault,
    /// The service has an outage or an election, or too few of its servers are up.
    Outage,
    /// The service withholds the lock because its last holder has failed.
    LockDelay,
    /// This client holds the lock. It can be the waiter itself, if an earlier request has left its
    /// key behind. Where waiters time the lease, the holder blocks until this waiter's timer expires.
    Holder(ClientId),
    /// Nobody holds a multi-server lock, but other clients' keys leave the waiter no majority.
    SplitVote,
    /// A request, reply or notification is in flight.
    MessageInFlight,
    /// A request or its reply was lost or will not be answered, and has not timed out yet.
    HungRequest,
    /// The waiter sleeps until its next poll, reconnection or heartbeat.
    NextPoll,
}

impl Blocker {
    /// Returns whether the lock is ready for the waiter, which has yet to find out.
    pub fn is_lock_ready(self) -> bool {
        matches!(self, Blocker::MessageInFlight | Blocker::HungRequest | Blocker::NextPoll)
    }

    /// Returns whether the service denies a request for this reason.
    pub fn denies_requests(self) -> bool {
        match self {
            Blocker::LockDelay | Blocker::Holder(_) | Blocker::SplitVote => true,
            Blocker::OwnPause
            | Blocker::OwnFault
            | Blocker::Outage
            | Blocker::HungRequest
            | Blocker::NextPoll
            | Blocker::MessageInFlight => false,
        }
    }
}
