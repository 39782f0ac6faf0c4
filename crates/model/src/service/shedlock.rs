//! The options and the rules of ShedLock.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{KeyRules, PollingPolicy, Protocol, ReleaseMode, RenewMode};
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
/// `storage=transaction` is the program's own work: it locks the row `TIMED_EXTENT SHARE`, checks owner and
/// time, and writes. It assumes a synchronous replica, since any other can lose commits too.
///
/// Left out: the time between reading the clock and the update (ShedLock#132). A clock that is set
/// does not move the timer of a job: `starts` does that.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ShedLock {
    /// The setting `lockAtMostFor`.
    pub lease: Duration,
    /// How a waiter asks again.
    pub polling: PollingPolicy,
    /// Whose lock a release frees.
    pub release: ReleaseMode,
    /// How far the replica is behind.
    pub replication_lag: Duration,
    /// Whether it goes by the database's clock, and not by those of its clients.
    pub uses_db_time: bool,
}

impl ShedLock {
    pub(super) fn profile(&self) -> ServiceProfile {
        ServiceProfile {
            protocol: Protocol::Keys(KeyRules {
                drift_allowance: Duration::ZERO,
                request_timeout: Duration::from_millis(500),
                retries_release: false,
                issues_tokens: false,
                release: self.release,
                renew_mode: RenewMode::Safe,
                replication_lag: Some(self.replication_lag),
                uses_client_clocks: !self.uses_db_time,
                enforces_min_hold: true,
                releases_after_timeout: false,
                polling: self.polling,
                is_once_per_period: false,
            }),
            servers: 1,
            granted_lease: Duration::from_millis(self.lease.as_millis()),
            lease_clock: LeaseClock::Wall,
            client_clock: LeaseClock::Wall,
            has_tokens: false,
            has_lock_values: false,
            has_transactions: true,
            renewal_interval: RenewalInterval::Fraction(1, 2),
            renewal_deadline: None,
            library_renews: false,
            library_releases_at_shutdown: true,
            can_omit_expiry: false,
            failover: FailoverMode::Promotion,
            loses_locks_on_restart: false,
            max_handover_delay: self.polling.retry_delay,
            scan_period: Duration::ZERO,
            is_random: true,
        }
    }
}
