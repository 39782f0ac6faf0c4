//! ZooKeeper's options and rules.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{
    ClientConnection, ConnectionPolicy, Protocol, QUICK_ELECTION, ReconnectBackoff, SessionRules,
    SilenceTimeout, TimeoutOrigin,
};
use crate::time::Duration;

const MAX_RECONNECT_BACKOFF: Duration = Duration::from_secs(1);

/// ZooKeeper: an ephemeral sequential znode, as in the ZooKeeper lock recipe.
///
/// Modeled behavior, based on the ZooKeeper 3.9 source code:
///
/// - The session timeout is between 2 and 20 ticks (`ZooKeeperServer.getMinSessionTimeout` and
///   `getMaxSessionTimeout`). `maxSessionTimeout` overrides the upper limit.
/// - The leader groups sessions into one-tick buckets, and expires a whole bucket at a time.
///   Activity moves a session to the bucket after the one that contains its timeout
///   (`ExpiryQueue.update`, `roundToNextInterval`), so a session expires up to one tick late, and
///   never early. The clock is monotonic (`Time.currentElapsedTime`).
/// - Any message from a client counts as a heartbeat (`ZooKeeperServer.touch`). The client library
///   sends pings from a background thread (`ClientCnxn.SendThread`).
/// - A waiter watches the znode immediately before its own, and lists the children again when that
///   znode is deleted (the lock recipe in the documentation).
/// - A client reports a disconnection after receiving nothing for two thirds of its timeout, and
///   treats its session as expired after four thirds (`ClientCnxn`; the latter since
///   ZOOKEEPER-4508).
/// - A server that has lost its leader closes its client connections (`QuorumPeer`,
///   `Follower.shutdown`). A client sleeps for up to one second before it reconnects
///   (`ClientCnxn.SendThread.startConnect`).
/// - A new leader resets every session to its full timeout (`SessionTrackerImpl`).
/// - The token is the zxid that created the client's znode, so it is assigned when the client joins
///   the queue.
///
/// Not modeled: a leader that has lost its quorum but keeps answering pings until it notices, for
/// up to `syncLimit` ticks; the initial connection; the separate listing of children after an
/// uncontended create; quorum commit latency; and other traffic, so tokens are consecutive.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ZooKeeper {
    /// The session timeout that clients request.
    pub lease: Duration,
    /// The server's `tickTime`.
    pub tick: Duration,
    /// The server's `maxSessionTimeout`. `None` means 20 ticks.
    pub max_session: Option<Duration>,
}

impl ZooKeeper {
    /// The `tickTime` in ZooKeeper's sample configuration.
    pub const DEFAULT_TICK: Duration = Duration::from_secs(2);
    /// The `tickTime` of a server whose configuration has none (`ZooKeeperServer`).
    pub const BUILT_IN_TICK: Duration = Duration::from_secs(3);

    /// The maximum session timeout in ticks, unless `maxSessionTimeout` is set.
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
                // Buckets are aligned to the start of the run.
                expiry_bucket: self.tick,
                expiry_scan_interval: Duration::ZERO,
                election_duration: QUICK_ELECTION,
                election_extension: Duration::ZERO,
                any_message_renews: true,
                lock_delay: Duration::ZERO,
                lock_delay_retry_interval: Duration::ZERO,
                grace_period: Duration::ZERO,
                holder_watches: false,
                token_comes_with_grant: false,
                waiters_race: false,
                error_ends_wait: false,
                node_timeout: None,
                watch_outlives_session: false,
                rechecks_ownership: true,
                on_leader_loss: ConnectionPolicy::Close,
                disconnect_timeout: Some(silence(2)),
                session_loss_timeout: silence(4),
            }),
            connection: ClientConnection {
                reconnect: ReconnectBackoff::uniform(Duration::ZERO..=MAX_RECONNECT_BACKOFF),
                ..ClientConnection::IDEAL
            },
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
    fn session_timeout_on_bucket_boundary_expires_at_next_boundary() {
        let zookeeper = ZooKeeper {
            lease: Duration::from_secs(4),
            tick: Duration::from_secs(2),
            max_session: None,
        };
        let Protocol::Sessions(rules) = zookeeper.profile().protocol else {
            panic!("ZooKeeper should use the session protocol");
        };
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        for (last_contact, expiry) in [(0, 6_000), (1_999, 6_000), (2_000, 8_000)] {
            assert_eq!(
                rules.session_deadline(at(last_contact), Duration::from_secs(4)),
                at(expiry),
                "last contact at {last_contact} ms"
            );
        }
    }
}
