//! The options and the rules of Redlock.

use super::profile::{Failover, LeaseClock, Profile, RenewalInterval};
use crate::node::ServerId;
use crate::protocol::{KeyRules, Polling, Protocol, ReleaseMode, RenewMode};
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
    pub polling: Polling,
}

impl Redlock {
    /// The number of servers in the examples of Redis's description of the algorithm.
    pub const DEFAULT_NODES: u8 = 5;

    pub(super) fn profile(&self) -> Profile {
        let granted_lease = Duration::from_millis(self.lease.as_millis());
        Profile {
            protocol: Protocol::Keys(KeyRules {
                drift_allowance: granted_lease / 100 + Duration::from_millis(2),
                timeout: Duration::from_millis(50),
                // A key that is not deleted ends by itself.
                insists: false,
                counts: false,
                release: ReleaseMode::Safe,
                extend: RenewMode::Safe,
                lag: None,
                client_time: false,
                keeps_hold: false,
                cleans_up: true,
                polling: self.polling,
                is_once_per_period: false,
            }),
            servers: self.nodes.clamp(1, ServerId::MOST),
            granted_lease,
            lease_clock: LeaseClock::Wall,
            client_clock: LeaseClock::Wall,
            has_tokens: false,
            has_values: true,
            has_transactions: false,
            interval: RenewalInterval::Fraction(1, 3),
            deadline: None,
            library_renews: false,
            library_releases: true,
            can_omit_expiry: false,
            failover: Failover::Restart,
            forgets: true,
            release_delay: self.polling.retry,
            cycle: Duration::ZERO,
            is_random: true,
        }
    }
}
