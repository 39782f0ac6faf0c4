//! Kubernetes: a Lease object, as the leader election of client-go uses it.
//!
//! What the model follows, by the sources of client-go (`tools/leaderelection/leaderelection.go`):
//!
//! - `lease`, `deadline` and `interval` are LeaseDuration, RenewDeadline and RetryPeriod. The
//!   components of Kubernetes use 15, 10 and 2 s, and the defaults here keep that ratio. The
//!   Lease counts whole seconds, rounded down (`LeaseDurationSeconds`).
//! - The API server never ends a lease. An update needs the current `resourceVersion`.
//! - A waiter reads the Lease after every RetryPeriod and up to 120 % more (`JitterFactor`). It
//!   takes over when it has seen no change for a lease, by its monotonic clock (`isLeaseValid`).
//! - A holder renews one RetryPeriod after its last success. It tries until its deadline, even if
//!   it sees another holder. If it finds the Lease free, it takes it again, and no callback says
//!   so (`renew`, `tryAcquireOrRenew`). The program then still has its old token.
//! - The deadline cancels a request that is under way. So a holder gives up if it freezes during a
//!   renewal until its deadline is over. Between two renewals, the same freeze starts no deadline.
//! - A leader that stops releases only with `ReleaseOnCancel` (`shutdown=release`), and tries
//!   once. Version 0.34 asks only its cached copy whether it is the holder, so it can clear the
//!   name of its successor (`release`; here `release=naive`).
//! - The token is `leaseTransitions`. It rises whenever the holder changes.
//! - The Lease is stored in etcd, and survives an election there.
//!
//! Left out: a Lease that is deleted, two processes with one identity, the read before a release,
//! and that a leader works on while its release hangs. In an outage, requests fail and do not hang.

use super::profile::{
    Failover, LeaseClock, Profile, Protocol, RecordRules, RenewalInterval, ServiceOption,
};
use crate::sim::choice::Workload;
use crate::sim::setup::Params;
use crate::sim::time::Duration;

/// The rules of a Lease of Kubernetes.
pub fn profile(params: &Params) -> Profile {
    let granted_lease = Duration::from_secs((params.lease.as_millis() / 1_000).max(1));
    let interval = RenewalInterval::Fraction(2, 15);
    let retry = params.interval.unwrap_or(interval.of(granted_lease));
    let retry_jitter = retry * 6 / 5;
    let poll = if params.workload == Workload::Cron { params.every } else { retry + retry_jitter };
    // One poll sees the last renewal late, and another one just misses the end of the lease.
    let handover = poll * 2;
    Profile {
        protocol: Protocol::Record(RecordRules {
            retry,
            retry_jitter,
            deadline: params.deadline.unwrap_or(granted_lease * 2 / 3),
            release: params.release,
        }),
        servers: 1,
        granted_lease,
        lease_clock: LeaseClock::Monotonic,
        client_clock: LeaseClock::Monotonic,
        has_tokens: true,
        has_values: false,
        can_check_tokens: false,
        has_transactions: false,
        interval,
        library_renews: true,
        library_releases: false,
        can_omit_expiry: false,
        failover: Failover::Election,
        forgets: false,
        handover,
        cycle: Duration::ZERO,
        is_random: true,
        options: &[ServiceOption::Release, ServiceOption::Unlucky],
    }
}
