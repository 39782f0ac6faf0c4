//! The options and the rules of Consul.

use super::profile::{Failover, LeaseClock, Profile, RenewalInterval};
use crate::protocol::{Connection, Deadline, Protocol, SessionRules, Since};
use crate::time::Duration;

const LOCK_DELAY: Duration = Duration::from_secs(15);
const RETRY: Duration = Duration::from_secs(5);
const MONITOR_RETRIES: Duration = Duration::from_secs(3);
const BLOCKING_QUERY: Duration = Duration::from_secs(300);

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
    pub lockdelay: Option<Duration>,
}

impl Consul {
    pub(super) fn profile(&self) -> Profile {
        let granted_lease = self.lease.clamp(Duration::from_secs(10), Duration::from_secs(86_400));
        let lock_delay = self.lockdelay.unwrap_or(LOCK_DELAY);
        Profile {
            protocol: Protocol::Sessions(SessionRules {
                bucket: Duration::ZERO,
                scan: Duration::ZERO,
                election_bonus: Duration::ZERO,
                any_message_renews: false,
                lock_delay,
                delay_retry: RETRY,
                grace: granted_lease,
                holder_watches: true,
                token_comes_with_grant: true,
                watch_outlives_session: false,
                rechecks: true,
                connection: Connection::Kept,
                patience: Some(MONITOR_RETRIES),
                doubt: None,
                given_up: Deadline {
                    since: Since::Heard,
                    thirds: 6,
                    more: BLOCKING_QUERY,
                    scan: Duration::ZERO,
                },
            }),
            servers: 1,
            granted_lease,
            lease_clock: LeaseClock::Monotonic,
            client_clock: LeaseClock::Monotonic,
            has_tokens: true,
            has_values: false,
            has_transactions: false,
            interval: RenewalInterval::Fraction(1, 2),
            deadline: None,
            library_renews: true,
            library_releases: true,
            can_omit_expiry: false,
            failover: Failover::Election,
            forgets: false,
            release_delay: granted_lease
                + lock_delay
                + if lock_delay.is_zero() { Duration::ZERO } else { RETRY },
            cycle: Duration::ZERO,
            is_random: false,
        }
    }
}
