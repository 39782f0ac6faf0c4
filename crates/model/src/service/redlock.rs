//! The options and the rules of Redlock.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::node::ServerId;
use crate::protocol::{KeyRules, PollingPolicy, Protocol, ReleaseMode, RenewMode};
use crate::time::Duration;

/// Redlock: a majority of Redis servers that know nothing of each other.
///
/// What the model follows, by the description in the documentation of Redis:
///
/// - Each server holds a key, as a single [Redis](super::Redis) does. A client holds the lock while
///   a majority of them store its value.
/// - It asks all servers at once. It waits 50 ms for an answer, or 2.5 times the one-way latency if
///   that is longer.
/// - It may rely on the lock for the time to live, less the time that it took to get it, less an
///   allowance for clocks that run at different rates: one percent and 2 ms, as in the
///   implementations that the documentation lists.
/// - It looks at its wall clock for that, as node-redlock does (`Date.now`). Others use a monotonic
///   one, as redlock-rb does.
/// - After a failure it unlocks all servers and tries again after a random delay.
/// - A server that has lost its memory is to stay away until every key that it may have known is
///   over (`restart=delayed`).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Redlock {
    /// The lease that clients ask for.
    pub lease: Duration,
    /// How many servers there are, from 1 to 7.
    pub nodes: u8,
    /// How a waiter asks again.
    pub polling: PollingPolicy,
}

impl Redlock {
    /// The number of servers in the examples of Redis's description of the algorithm.
    pub const DEFAULT_NODES: u8 = 5;

    pub(super) fn profile(&self) -> ServiceProfile {
        let granted_lease = Duration::from_millis(self.lease.as_millis());
        ServiceProfile {
            protocol: Protocol::Keys(KeyRules {
                drift_allowance: granted_lease / 100 + Duration::from_millis(2),
                request_timeout: Duration::from_millis(50),
                // A key that is not deleted ends by itself.
                retries_release: false,
                issues_tokens: false,
                release: ReleaseMode::Safe,
                renew_mode: RenewMode::Safe,
                replication_lag: None,
                uses_client_clocks: false,
                enforces_min_hold: false,
                releases_after_timeout: true,
                polling: self.polling,
                is_once_per_period: false,
            }),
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
