//! ShedLock: a row with an expiry in an SQL database.
//!
//! What the model follows, by the sources of ShedLock 7.9 (`SqlStatementsSource`):
//!
//! - A client takes the row if `lock_until` has passed, and sets it to now plus `lockAtMostFor`
//!   (`lease`). Both go by the client's wall clock, or with `usingDbTime()` by the database's.
//!   Nothing deletes the row. Here the lock counts as ended once every client would find it free.
//! - A released row is free at once, unless `lockAtLeastFor` (`hold`) is still running. The release
//!   is tried once, and checks only `locked_by`. By default that is the host name, which does not
//!   tell processes on the same machine apart (ShedLock#317; here `release=naive`).
//! - Nothing renews the lock, except `KeepAliveLockProvider` after half the time (`renew=on`).
//! - ShedLock tries once and never waits. In other workloads, the program calls it in a loop.
//! - An asynchronous replica can lack the last change of the row.
//!
//! `storage=transaction` is the program's own work: it locks the row `FOR SHARE`, checks owner and
//! time, and writes. It assumes a synchronous replica, since any other can lose commits too.
//!
//! Left out: the time between reading the clock and the update (ShedLock#132). A clock that is set
//! does not move the timer of a job: `starts` does that.

use super::profile::{
    Failover, KeyRules, LeaseClock, Profile, Protocol, RenewalInterval, ServiceOption,
};
use super::redis::lag;
use crate::sim::choice::{Policy, RenewMode};
use crate::sim::setup::Params;
use crate::sim::time::Duration;

/// The rules of ShedLock.
pub fn profile(params: &Params) -> Profile {
    let is_synchronous = params.storage == Policy::Transaction;
    Profile {
        protocol: Protocol::Keys(KeyRules {
            drift_allowance: Duration::ZERO,
            timeout: Duration::from_millis(500),
            insists: false,
            counts: false,
            release: params.release,
            extend: RenewMode::Safe,
            lag: Some(if is_synchronous { Duration::ZERO } else { lag(params) }),
            client_time: !params.dbtime,
            hold: params.hold,
        }),
        servers: 1,
        granted_lease: Duration::from_millis(params.lease.as_millis()),
        lease_clock: LeaseClock::Wall,
        client_clock: LeaseClock::Wall,
        has_tokens: false,
        has_values: false,
        can_check_tokens: false,
        has_transactions: true,
        interval: RenewalInterval::Fraction(1, 2),
        library_renews: false,
        library_releases: true,
        can_omit_expiry: false,
        failover: Failover::Promotion,
        forgets: false,
        handover: params.retry,
        cycle: Duration::ZERO,
        is_random: true,
        options: &[
            ServiceOption::DbTime,
            ServiceOption::Retry,
            ServiceOption::Unlucky,
            ServiceOption::Release,
            ServiceOption::Lag,
        ],
    }
}
