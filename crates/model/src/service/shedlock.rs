//! ShedLock's options and rules.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{
    ClientConnection, KeyRules, PollingPolicy, Protocol, ReleaseMode, RenewMode,
};
use crate::time::Duration;

/// ShedLock: a row with an expiry time in an SQL database.
///
/// Modeled behavior, based on the ShedLock 7.9 source code (`SqlStatementsSource`):
///
/// - A client acquires the row if `lock_until` has passed, and sets that column to the current time
///   plus `lockAtMostFor` (`lease`). Both steps use the client's wall clock, or the database's with
///   `usingDbTime()`. The row is never deleted. The model considers the lock expired once every
///   client would find it free.
/// - A released row is free immediately, unless `lockAtLeastFor` (`hold`) has not yet elapsed. The
///   release is attempted once, and checks only `locked_by`. That column defaults to the hostname,
///   which does not distinguish processes on the same machine (ShedLock#317; `release=naive`).
/// - Only `KeepAliveLockProvider` renews the lock, after half the lease (`renew=on`). With
///   `usingDbTime()`, its first renewal ends `lockAtLeastFor`.
/// - ShedLock makes one attempt and never waits. With several `tries`, which a run without a library
///   has outside a job, the application calls it in a loop.
/// - An asynchronous replica may lack the latest update to the row.
///
/// The application itself implements `storage=transaction`: it locks the row `FOR SHARE`, checks
/// the owner and the time, and writes. This assumes a synchronous replica, because an asynchronous
/// one can also lose commits.
///
/// A request reads the clock before it arrives, so a delay or a short partition shortens its lease.
///
/// Not modeled: the row lock of a transaction that has not committed. Adjusting a clock does not change
/// when a job starts. Use the `starts` URL parameter for that.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ShedLock {
    /// The `lockAtMostFor` setting.
    pub lease: Duration,
    /// How a waiter polls for the lock.
    pub polling: PollingPolicy,
    /// Whether a release checks that the client owns the lock.
    pub release: ReleaseMode,
    /// How far the replica lags behind the primary.
    pub replication_lag: Duration,
    /// Whether expiry uses the database's clock rather than the clients' clocks.
    pub uses_db_time: bool,
}

impl ShedLock {
    pub(super) fn profile(&self) -> ServiceProfile {
        ServiceProfile {
            protocol: Protocol::Keys(KeyRules {
                clock_resolution: Duration::from_millis(1),
                drift_allowance: Duration::ZERO,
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
            connection: ClientConnection::IDEAL,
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
