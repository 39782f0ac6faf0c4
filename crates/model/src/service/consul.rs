//! The options and the rules of Consul.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{ConnectionPolicy, Protocol, SessionRules, SilenceTimeout, TimeoutOrigin};
use crate::time::Duration;

const DEFAULT_LOCK_DELAY: Duration = Duration::from_secs(15);
const LOCK_RETRY_INTERVAL: Duration = Duration::from_secs(5);
const MONITOR_RETRY_WINDOW: Duration = Duration::from_secs(3);
const BLOCKING_QUERY_TIMEOUT: Duration = Duration::from_secs(300);

/// Consul: a key that a session has acquired, as the Go client and `consul lock` use it.
///
/// What the model follows, by the sources of Consul:
///
/// - A session's TTL is 10 s to 24 h. Consul refuses others; here the nearest one counts.
/// - The leader ends a session twice its TTL after the last renewal, by a monotonic timer. A new
///   leader starts every timer again (`agent/consul/session_ttl.go`).
/// - If a session ends while it has the key, nobody gets that for the lock-delay, 15 s by default.
///   A release frees it at once (`state/kvs.go`, `state/delay.go`).
/// - A waiter that meets the lock-delay sleeps for 5 s, and tries again (`api/lock.go`).
/// - A holder renews after half the TTL (`Session.RenewPeriodic`). It learns of a loss only by
///   watching the key (`Lock.monitorLock`). That query can block for 5 min (consul#1843). Here a
///   holder that hears nothing gives up that long after its session can have ended.
/// - If that query fails, `consul lock` repeats it three times, a second apart, and then gives up
///   (`-monitor-retry`). The Go client by itself gives up at the first error.
/// - The token is the key's `ModifyIndex` at the grant. `LockIndex` is none: it starts again when
///   the key is deleted.
///
/// Left out: health checks, which end the session of a failed node sooner, and that a waiter
/// ends at an error. Any waiter may win: here it is the first.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Consul {
    /// The lease that clients ask for.
    pub lease: Duration,
    /// How long the lock is held back after its holder has failed. `None`: 15 s.
    pub lock_delay: Option<Duration>,
}

impl Consul {
    pub(super) fn profile(&self) -> ServiceProfile {
        let granted_lease = self.lease.clamp(Duration::from_secs(10), Duration::from_secs(86_400));
        let lock_delay = self.lock_delay.unwrap_or(DEFAULT_LOCK_DELAY);
        ServiceProfile {
            protocol: Protocol::Sessions(SessionRules {
                expiry_bucket: Duration::ZERO,
                expiry_scan_interval: Duration::ZERO,
                election_extension: Duration::ZERO,
                any_message_renews: false,
                lock_delay,
                lock_delay_retry_interval: LOCK_RETRY_INTERVAL,
                grace_period: granted_lease,
                holder_watches: true,
                token_comes_with_grant: true,
                watch_outlives_session: false,
                rechecks_ownership: true,
                on_leader_loss: ConnectionPolicy::KeepOpen,
                error_retry_window: Some(MONITOR_RETRY_WINDOW),
                disconnect_timeout: None,
                session_loss_timeout: SilenceTimeout {
                    origin: TimeoutOrigin::ReplyReceived,
                    lease_thirds: 6,
                    extra: BLOCKING_QUERY_TIMEOUT,
                    check_interval: Duration::ZERO,
                },
            }),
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
            library_releases_at_shutdown: true,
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
