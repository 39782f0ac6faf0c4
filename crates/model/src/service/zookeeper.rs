//! The options and the rules of ZooKeeper.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{ConnectionPolicy, Protocol, SessionRules, SilenceTimeout, TimeoutOrigin};
use crate::time::Duration;

const MAX_RECONNECT_BACKOFF: Duration = Duration::from_secs(1);

/// ZooKeeper: an ephemeral sequential znode, as its lock recipe makes it.
///
/// What the model follows, by the sources of ZooKeeper 3.9:
///
/// - A session's timeout is 2 to 20 ticks long (`ZooKeeperServer.getMinSessionTimeout` and
///   `getMaxSessionTimeout`). `maxSessionTimeout` sets another upper limit.
/// - The leader sorts sessions into buckets of one tick and lets a whole bucket expire at once.
///   A session that is heard of goes to the bucket after the one in which its timeout falls
///   (`ExpiryQueue.update`, `roundToNextInterval`), so it lives up to a tick longer than its
///   timeout, and never shorter. Time is monotonic (`Time.currentElapsedTime`).
/// - Everything that a client sends counts as a sign of life (`ZooKeeperServer.touch`). Its library
///   sends pings from a thread of its own (`ClientCnxn.SendThread`).
/// - A waiter watches the znode right before its own, and lists the children again when that is
///   gone (the lock recipe of the documentation).
/// - A client that has heard nothing for two thirds of its timeout is told that it is
///   disconnected, and one that has heard nothing for four thirds treats its session as expired
///   (`ClientCnxn`; the latter since ZOOKEEPER-4508).
/// - A server that has lost its leader closes the connections of its clients (`QuorumPeer`,
///   `Follower.shutdown`). A client that connects again first sleeps for up to a second
///   (`ClientCnxn.SendThread.startConnect`).
/// - A new leader gives every session its full timeout again (`SessionTrackerImpl`).
/// - The token is the zxid that created the client's znode. It is fixed when the client joins
///   the queue.
///
/// Left out: that a leader which has lost the others goes on answering pings until it notices, for
/// up to `syncLimit` ticks; the first connection, the separate listing of children after an
/// uncontended create, the time that a quorum takes to commit, and other traffic, so tokens are
/// consecutive.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ZooKeeper {
    /// The lease that clients ask for.
    pub lease: Duration,
    /// The server's `tickTime`.
    pub tick: Duration,
    /// The server's `maxSessionTimeout`. `None`: 20 ticks.
    pub max_session: Option<Duration>,
}

impl ZooKeeper {
    /// The `tickTime` of ZooKeeper's sample configuration.
    pub const DEFAULT_TICK: Duration = Duration::from_secs(2);

    /// The longest session in ticks, unless `maxSessionTimeout` is set.
    pub const MAX_SESSION_TICKS: u64 = 20;

    pub(super) fn profile(&self) -> ServiceProfile {
        let silence = |lease_thirds| SilenceTimeout {
            origin: TimeoutOrigin::ReplyReceived,
            lease_thirds,
            extra: Duration::ZERO,
            check_interval: Duration::ZERO,
        };
        ServiceProfile {
            protocol: Protocol::Sessions(SessionRules {
                // Buckets count from the beginning of the run.
                expiry_bucket: self.tick,
                expiry_scan_interval: Duration::ZERO,
                election_extension: Duration::ZERO,
                any_message_renews: true,
                lock_delay: Duration::ZERO,
                lock_delay_retry_interval: Duration::ZERO,
                grace_period: Duration::ZERO,
                holder_watches: false,
                token_comes_with_grant: false,
                watch_outlives_session: false,
                rechecks_ownership: true,
                on_leader_loss: ConnectionPolicy::Close { max_backoff: MAX_RECONNECT_BACKOFF },
                error_retry_window: None,
                disconnect_timeout: Some(silence(2)),
                session_loss_timeout: silence(4),
            }),
            servers: 1,
            granted_lease: self
                .lease
                .max(self.tick * 2)
                .min(self.max_session.unwrap_or(self.tick * ZooKeeper::MAX_SESSION_TICKS)),
            lease_clock: LeaseClock::Monotonic,
            client_clock: LeaseClock::Monotonic,
            has_tokens: true,
            has_lock_values: false,
            has_transactions: false,
            renewal_interval: RenewalInterval::Fraction(1, 3),
            renewal_deadline: None,
            library_renews: true,
            library_releases_at_shutdown: true,
            can_omit_expiry: false,
            failover: FailoverMode::Election,
            loses_locks_on_restart: false,
            max_handover_delay: self.tick,
            scan_period: self.tick,
            is_random: true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Time;

    #[test]
    fn a_session_ends_at_the_next_boundary_even_from_a_boundary() {
        let zookeeper = ZooKeeper {
            lease: Duration::from_secs(4),
            tick: Duration::from_secs(2),
            max_session: None,
        };
        let Protocol::Sessions(rules) = zookeeper.profile().protocol else {
            panic!("ZooKeeper has sessions");
        };
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        for (heard, ends) in [(0, 6_000), (1_999, 6_000), (2_000, 8_000)] {
            assert_eq!(
                rules.session_deadline(at(heard), Duration::from_secs(4)),
                at(ends),
                "{heard} ms"
            );
        }
    }
}
