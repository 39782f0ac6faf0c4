//! The options and the rules of ShedLock.

use super::profile::{Failover, LeaseClock, Profile, RenewalInterval};
use crate::protocol::{KeyRules, Polling, Protocol, ReleaseMode, RenewMode};
use crate::time::Duration;

/// ShedLock: a row with an expiry in an SQL database.
///
/// What the model follows, by the sources of ShedLock 7.9 (`SqlStatementsSource`):
///
/// - A client takes the row if `lock_until` has passed, and sets it to now plus `lockAtMostFor`
///   (`lease`). Both go by the client's wall clock, or with `usingDbTime()` by the database's.
///   Nothing deletes the row. Here the lock counts as ended once every client would find it free.
/// - A released row is free at once, unless `lockAtLeastFor` (`hold`) is still running. The release
///   is tried once, and checks only `locked_by`. By default that is the host name, which does not
///   tell processes on the same machine apart (ShedLock#317; here `release=naive`).
/// - Nothing renews the lock, except `KeepAliveLockProvider` after half the time (`renew=on`).
/// - ShedLock tries once and never waits. In other workloads, the program calls it in a loop.
/// - An asynchronous replica can lack the last change of the row.
///
/// `storage=transaction` is the program's own work: it locks the row `FOR SHARE`, checks owner and
/// time, and writes. It assumes a synchronous replica, since any other can lose commits too.
///
/// Left out: the time between reading the clock and the update (ShedLock#132). A clock that is set
/// does not move the timer of a job: `starts` does that.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ShedLock {
    /// The setting `lockAtMostFor`.
    pub lease: Duration,
    /// How a waiter asks again.
    pub polling: Polling,
    /// Whose lock a release frees.
    pub release: ReleaseMode,
    /// How far the replica is behind.
    pub lag: Duration,
    /// Whether it goes by the database's clock, and not by those of its clients.
    pub dbtime: bool,
}

impl ShedLock {
    pub(super) fn profile(&self) -> Profile {
        Profile {
            protocol: Protocol::Keys(KeyRules {
                drift_allowance: Duration::ZERO,
                timeout: Duration::from_millis(500),
                insists: false,
                counts: false,
                release: self.release,
                extend: RenewMode::Safe,
                lag: Some(self.lag),
                client_time: !self.dbtime,
                keeps_hold: true,
                cleans_up: false,
                polling: self.polling,
                is_once_per_period: false,
            }),
            servers: 1,
            granted_lease: Duration::from_millis(self.lease.as_millis()),
            lease_clock: LeaseClock::Wall,
            client_clock: LeaseClock::Wall,
            has_tokens: false,
            has_values: false,
            has_transactions: true,
            interval: RenewalInterval::Fraction(1, 2),
            deadline: None,
            library_renews: false,
            library_releases: true,
            can_omit_expiry: false,
            failover: Failover::Promotion,
            forgets: false,
            release_delay: self.polling.retry,
            cycle: Duration::ZERO,
            is_random: true,
        }
    }
}
