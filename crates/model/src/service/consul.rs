//! Consul's options and rules.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{
    ClientConnection, ConnectionPolicy, Protocol, SessionRules, SilenceTimeout, TimeoutOrigin,
};
use crate::time::Duration;

const DEFAULT_LOCK_DELAY: Duration = Duration::from_secs(15);
const LOCK_RETRY_INTERVAL: Duration = Duration::from_secs(5);
const ELECTION_DURATION: Duration = Duration::from_secs(10);
/// About how long gossip takes to declare a node of a small cluster failed (`ProbeInterval` and
/// `SuspicionMult` in memberlist's defaults for a LAN).
const NODE_TIMEOUT: Duration = Duration::from_secs(5);
const BLOCKING_QUERY_TIMEOUT: Duration = Duration::from_secs(300);

/// Consul: a key acquired by a session, as used by the Go client and `consul lock`.
///
/// Modeled behavior, based on the Consul source code:
///
/// - A session's TTL is between 10 s and 24 h. Consul rejects other values; the model clamps them.
/// - The leader invalidates a session twice its TTL after the last renewal, using a monotonic
///   timer. A new leader restarts every timer (`agent/consul/session_ttl.go`).
/// - If a session is invalidated while it holds the key, the key cannot be acquired during the
///   lock-delay, 15 s by default. A release frees it immediately (`state/kvs.go`,
///   `state/delay.go`).
/// - By default, a session also depends on the `serfHealth` check of its agent's node
///   (`agent/session_endpoint.go`), so it ends about 5 s after its host is partitioned.
/// - A waiter that encounters the lock-delay sleeps for 5 s and retries. It gives up at the first
///   request that fails (`api/lock.go`).
/// - The Go client handles no signal, whereas `consul lock` releases the lock at a shutdown.
/// - A holder renews after half the TTL (`Session.RenewPeriodic`). It detects a lost lock only by
///   watching the key (`Lock.monitorLock`), and that query can block for 5 min (consul#1843). In
///   the model, a holder that receives no reply therefore waits for twice the TTL plus 5 min before
///   it treats the lock as lost.
/// - If the watch query fails, the Go client reports the lock as lost, but keeps renewing its session
///   until the lock is released. With `MonitorRetries`, it first retries the query, which
///   `consul lock` does for 3 s ([`ClientConnection::watch_retry`]).
/// - A renewal that fails is retried only until a TTL has passed since the last success.
/// - The servers replace a failed leader after 5 to 10 s. The model takes 10 s, during which every
///   request and watch fails.
/// - The token is the key's `ModifyIndex` at the grant. `LockIndex` is not a valid token, because
///   it resets when the key is deleted.
///
/// Not modeled: other health checks.
/// In Consul, any waiter may acquire the lock next; the model picks the first.
/// A crash or pause affects the whole client, whereas the child process of `consul lock` keeps
/// running if only its parent is killed or paused.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Consul {
    /// The session TTL that clients request.
    pub lease: Duration,
    /// How long the lock cannot be acquired after its holder has failed. `None` means 15 s.
    pub lock_delay: Option<Duration>,
    /// Whether a session ends when its node fails the `serfHealth` check.
    pub checks_node: bool,
}

impl Consul {
    pub(super) fn profile(&self) -> ServiceProfile {
        let granted_lease = self.lease.clamp(Duration::from_secs(10), Duration::from_secs(86_400));
        let lock_delay = self.lock_delay.unwrap_or(DEFAULT_LOCK_DELAY);
        ServiceProfile {
            protocol: Protocol::Sessions(SessionRules {
                expiry_bucket: Duration::ZERO,
                expiry_scan_interval: Duration::ZERO,
                election_duration: ELECTION_DURATION,
                election_extension: Duration::ZERO,
                any_message_renews: false,
                lock_delay,
                lock_delay_retry_interval: LOCK_RETRY_INTERVAL,
                grace_period: granted_lease,
                holder_watches: true,
                token_comes_with_grant: true,
                waiters_race: true,
                error_ends_wait: true,
                node_timeout: if self.checks_node { Some(NODE_TIMEOUT) } else { None },
                watch_outlives_session: false,
                rechecks_ownership: true,
                on_leader_loss: ConnectionPolicy::FailRequests,
                disconnect_timeout: None,
                session_loss_timeout: SilenceTimeout {
                    origin: TimeoutOrigin::ReplyReceived,
                    lease_thirds: 6,
                    extra: BLOCKING_QUERY_TIMEOUT,
                    check_interval: Duration::ZERO,
                },
            }),
            connection: ClientConnection {
                watch_retry: Some(Duration::ZERO),
                ..ClientConnection::IDEAL
            },
            servers: 1,
            granted_lease,
            lease_clock: LeaseClock::Monotonic,
            client_clock: LeaseClock::Monotonic,
            has_tokens: true,
            has_lock_values: false,
            has_transactions: false,
            renewal_interval: RenewalInterval::Fraction(1, 2),
            renewal_deadline: None,
            library_renews: true,
            library_releases_at_shutdown: false,
            can_omit_expiry: false,
            failover: FailoverMode::Election,
            loses_locks_on_restart: false,
            max_handover_delay: granted_lease
                + lock_delay
                + if lock_delay.is_zero() { Duration::ZERO } else { LOCK_RETRY_INTERVAL },
            scan_period: Duration::ZERO,
            is_random: false,
        }
    }
}
