//! Redlock's options and rules.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::node::ServerId;
use crate::protocol::{
    ClientConnection, KeyRules, PollingPolicy, Protocol, ReleaseMode, RenewMode, RequestTimeout,
};
use crate::time::Duration;

/// Redlock: a lock on a majority of independent Redis servers.
///
/// Modeled behavior, based on the description in the Redis documentation:
///
/// - Each server stores a key, like a single [Redis](super::Redis) server. A client holds the lock
///   while a majority of the servers store its value.
/// - The client contacts all servers in parallel. It waits 50 ms for a reply, or 2.5 times the
///   one-way latency if that is longer.
/// - The lock is valid for the TTL, minus the time taken to acquire it, minus a clock drift
///   allowance of 1% plus 2 ms, as in the implementations that the documentation lists.
/// - The client measures that validity with its wall clock, like node-redlock (`Date.now`). Other
///   libraries, such as redlock-rb, use a monotonic clock.
/// - After a failed attempt, the client unlocks all servers and retries after a random delay.
/// - A server that has lost its data should stay unavailable until every key that it may have
///   stored has expired (`restart=delayed`).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Redlock {
    /// The lease that clients request.
    pub lease: Duration,
    /// The number of servers, from 1 to 7.
    pub nodes: u8,
    /// How a waiter polls for the lock.
    pub polling: PollingPolicy,
    /// See [`Redis::is_once_per_period`](super::Redis::is_once_per_period).
    pub is_once_per_period: bool,
}

impl Redlock {
    /// The number of servers in the Redis documentation's examples of the algorithm.
    pub const DEFAULT_NODES: u8 = 5;

    pub(super) fn profile(&self) -> ServiceProfile {
        let granted_lease = Duration::from_millis(self.lease.as_millis());
        ServiceProfile {
            protocol: Protocol::Keys(KeyRules {
                clock_resolution: Duration::from_millis(1),
                drift_allowance: granted_lease / 100 + Duration::from_millis(2),
                // A key that is not deleted eventually expires.
                retries_release: false,
                issues_tokens: false,
                release: ReleaseMode::Safe,
                renew_mode: RenewMode::Safe,
                replication_lag: None,
                uses_client_clocks: false,
                enforces_min_hold: false,
                releases_after_timeout: true,
                polling: self.polling,
                is_once_per_period: self.is_once_per_period,
            }),
            connection: ClientConnection {
                request_timeout: RequestTimeout::After(Duration::from_millis(50)),
                ..ClientConnection::IDEAL
            },
            servers: self.nodes.clamp(1, ServerId::MAX),
            granted_lease,
            lease_clock: LeaseClock::Wall,
            client_clock: LeaseClock::Wall,
            has_tokens: false,
            has_lock_values: true,
            has_transactions: false,
            renewal_interval: RenewalInterval::Fraction(1, 3),
            renewal_deadline: None,
            library_renews: false,
            library_releases_at_shutdown: true,
            can_omit_expiry: false,
            failover: FailoverMode::Restart,
            loses_locks_on_restart: true,
            max_handover_delay: self.polling.retry_delay,
            scan_period: Duration::ZERO,
            is_random: true,
        }
    }
}
