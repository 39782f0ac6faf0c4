//! Redis's options and rules.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{
    ClientConnection, KeyRules, PollingPolicy, Protocol, ReleaseMode, RenewMode,
};
use crate::time::Duration;

/// Redis: a key with a TTL on a single server.
///
/// Modeled behavior, based on the Redis 8 source code and documentation:
///
/// - `SET key value NX PX ttl` succeeds if the key does not exist. The expiry is an absolute time
///   in milliseconds on the server's wall clock. The key expires once the clock is *past* that
///   time, so it still exists at exactly its TTL (`db.c`, `keyIsExpired`).
/// - A client releases the lock with the documented script, which deletes the key only if it still
///   contains the client's random value. Extending the key uses the same check. Nothing renews a
///   key automatically.
/// - Replication is asynchronous, and the replica is behind by `lag`. A promoted replica lacks the
///   writes from that window: acquisitions, renewals, releases and increments of the token counter
///   (documentation on replication and `WAIT`). The model promotes it immediately, as a planned
///   switchover with `SENTINEL FAILOVER` does, which treats the primary as unreachable (Sentinel
///   documentation). After a crash, Sentinel first waits 30 s (`down-after-milliseconds`).
/// - A primary that is partitioned from its replicas and from Sentinel keeps accepting writes from
///   the clients that can still reach it. It discards those writes when it learns of the new
///   primary (Sentinel documentation; `min-replicas-to-write` bounds that window).
/// - A client measures its lease with its wall clock, like node-redlock (`Date.now`).
/// - Without `PX`, the key never expires. That is the default for redis-py's `Lock`.
/// - A server without persistence loses its keys when it restarts.
///
/// The options cover four variants from real code, some of which are bugs:
///
/// - The acquire script increments a counter to obtain a token (Redisson's `RFencedLock`).
/// - A release deletes the key without checking its owner (laravel/framework#26213).
/// - An extension recreates a missing key (redlock-rb#36).
/// - An extension uses only `PEXPIRE`, which does not check the key's owner.
///
/// Laravel's `onOneServer()` is also an option (`once=on`). It sets a second key, whose name
/// includes the job's due time, and never deletes it. The model sets both keys atomically, and
/// ignores that the second key expires after an hour.
///
/// Not modeled: servers that persist their keys to disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Redis {
    /// The key's TTL. With [`Duration::FOREVER`], the key never expires.
    pub lease: Duration,
    /// How a waiter polls for the lock.
    pub polling: PollingPolicy,
    /// Whether each new holder increments a counter to obtain a fencing token.
    pub issues_tokens: bool,
    /// Whether a release checks that the client owns the key.
    pub release: ReleaseMode,
    /// How a renewal treats a key that the client no longer owns.
    pub renew_mode: RenewMode,
    /// How far the replica lags behind the primary.
    pub replication_lag: Duration,
    /// Whether the lock is granted only once per scheduled run. Each run sets a second Redis key,
    /// which is never deleted.
    pub is_once_per_period: bool,
}

impl Redis {
    /// The replication lag that the model assumes by default.
    pub const DEFAULT_REPLICATION_LAG: Duration = Duration::from_millis(100);

    pub(super) fn profile(&self) -> ServiceProfile {
        let issues_tokens = self.issues_tokens;
        ServiceProfile {
            protocol: Protocol::Keys(KeyRules {
                clock_resolution: Duration::from_millis(1),
                drift_allowance: Duration::ZERO,
                retries_release: true,
                issues_tokens,
                release: self.release,
                renew_mode: self.renew_mode,
                replication_lag: Some(self.replication_lag),
                uses_client_clocks: false,
                enforces_min_hold: false,
                releases_after_timeout: true,
                polling: self.polling,
                is_once_per_period: self.is_once_per_period,
            }),
            connection: ClientConnection::IDEAL,
            servers: 1,
            granted_lease: match self.lease.finite() {
                Some(lease) => Duration::from_millis(lease.as_millis()),
                None => Duration::FOREVER,
            },
            lease_clock: LeaseClock::Wall,
            client_clock: LeaseClock::Wall,
            has_tokens: issues_tokens,
            has_lock_values: true,
            has_transactions: false,
            renewal_interval: RenewalInterval::Fraction(1, 3),
            renewal_deadline: None,
            library_renews: false,
            library_releases_at_shutdown: true,
            can_omit_expiry: true,
            failover: FailoverMode::Promotion,
            loses_locks_on_restart: true,
            max_handover_delay: self.polling.retry_delay,
            scan_period: Duration::ZERO,
            is_random: true,
        }
    }
}
