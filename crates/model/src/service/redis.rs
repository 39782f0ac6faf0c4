//! The options and the rules of Redis.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{KeyRules, PollingPolicy, Protocol, ReleaseMode, RenewMode};
use crate::time::Duration;

/// Redis: one server, and a key with a time to live.
///
/// What the model follows, by the sources and the documentation of Redis 8:
///
/// - `SET key value NX PX ttl` succeeds if there is no such key. The key's end is an absolute
///   time in milliseconds by the server's wall clock, and the key is gone once the clock shows
///   *more* than that, so at exactly its TTL it is still there (`db.c`, `keyIsExpired`).
/// - A client releases with the documented script, which deletes the key only if it still holds
///   the client's own random value; it extends it in the same way. Nothing renews a key by itself.
/// - Replication is asynchronous: a replica is behind by `lag`. One that is promoted lacks the
///   writes of that time: locks, renewals, releases, and steps of the counter for tokens
///   (documentation of replication, and of `WAIT`). Here it takes over at once. Sentinel first
///   waits 30 s by default (`down-after-milliseconds`).
/// - A primary that was cut off from its replicas and from Sentinel goes on taking writes of the
///   clients that still reach it, until it hears of the new one. Then it forgets them
///   (documentation of Sentinel; `min-replicas-to-write` bounds that time).
/// - A client takes the end of its lease from its wall clock, as node-redlock does (`Date.now`).
/// - Without `PX`, the key never expires. That is the default of redis-py's `Lock`.
/// - A server that restarts without having kept its keys on disk has lost them.
///
/// Four variants found in real code, some of them bugs, are options: a token from a counter,
/// incremented by the script that sets the key, as in Redisson's `RFencedLock`; a release that
/// deletes the key without looking whose it is (laravel/framework#26213); an extension that sets
/// the key anew if it is gone (redlock-rb#36); and one by `PEXPIRE` alone, which gives the key more
/// time without looking whose it is.
///
/// Laravel's `onOneServer()` is an option too (`once=on`). It sets a second key, whose name has the
/// time at which the job is due, and never deletes it. The model takes both keys in one step,
/// and leaves out that the second one expires after an hour.
///
/// Left out: servers that keep their keys on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Redis {
    /// The time to live of the key. With [`Duration::FOREVER`], it never expires.
    pub lease: Duration,
    /// How a waiter asks again.
    pub polling: PollingPolicy,
    /// Whether each new holder increments a counter, for a fencing token.
    pub issues_tokens: bool,
    /// Whose lock a release frees.
    pub release: ReleaseMode,
    /// What a renewal does with a key that is not the client's own.
    pub renew_mode: RenewMode,
    /// How far the replica is behind.
    pub replication_lag: Duration,
    /// Whether each period of a job has a second key, which nobody releases.
    pub is_once_per_period: bool,
}

impl Redis {
    /// The replication lag that the model assumes by default.
    pub const DEFAULT_REPLICATION_LAG: Duration = Duration::from_millis(100);

    pub(super) fn profile(&self) -> ServiceProfile {
        let issues_tokens = self.issues_tokens;
        ServiceProfile {
            protocol: Protocol::Keys(KeyRules {
                drift_allowance: Duration::ZERO,
                request_timeout: Duration::from_millis(500),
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
            servers: 1,
            granted_lease: self
                .lease
                .finite()
                .map_or(Duration::FOREVER, |it| Duration::from_millis(it.as_millis())),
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
