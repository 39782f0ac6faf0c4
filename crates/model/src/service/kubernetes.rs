//! The options and the rules of Kubernetes.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{Protocol, RecordRules, ReleaseMode};
use crate::time::Duration;

/// Kubernetes: a Lease object, as the leader election of client-go uses it.
///
/// What the model follows, by the sources of client-go (`tools/leaderelection/leaderelection.go`):
///
/// - `lease`, `deadline` and `interval` are LeaseDuration, RenewDeadline and RetryPeriod. The
///   components of Kubernetes use 15, 10 and 2 s, and the defaults here keep that ratio. The
///   Lease counts whole seconds, rounded down (`LeaseDurationSeconds`).
/// - The API server never ends a lease. An update needs the current `resourceVersion`.
/// - A waiter reads the Lease after every RetryPeriod and up to 120 % more (`JitterFactor`). It
///   takes over when it has seen no change for a lease, by its monotonic clock (`isLeaseValid`).
/// - A holder renews one RetryPeriod after its last success. It tries until its deadline, even if
///   it sees another holder. If it finds the Lease free, it takes it again, and no callback says
///   so (`renew`, `tryAcquireOrRenew`). The program then still has its old token.
/// - The deadline cancels a request that is under way. So a holder gives up if it freezes during a
///   renewal until its deadline is over. Between two renewals, the same freeze starts no deadline.
/// - A request that hangs times out after half the deadline (`resourcelock.NewFromKubeconfig`).
///   A renewal then reads the Lease, so two such requests use up the deadline.
/// - A leader that stops releases only with `ReleaseOnCancel` (`shutdown=release`), and tries
///   once. Version 0.37 asks only its cached copy whether it is the holder, so it can clear the
///   name of its successor (`tryRelease`; here `release=naive`).
/// - At its deadline, such a leader first reads the Lease for that release, and only then stops
///   (`renew`). If the read hangs, it leads for half a deadline more.
/// - The token is `leaseTransitions`. It rises whenever the holder changes.
/// - The Lease is stored in etcd, and survives an election there.
///
/// Left out: a Lease that is deleted, two processes with one identity, and the read before a
/// release at a shutdown.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Kubernetes {
    /// The lease that clients ask for.
    pub lease: Duration,
    /// Whose lock a release frees.
    pub release: ReleaseMode,
    /// Whether a waiter draws the waits that delay its takeover most.
    pub worst_case_backoff: bool,
}

impl Kubernetes {
    pub(super) fn profile(&self) -> ServiceProfile {
        let granted_lease = Duration::from_secs((self.lease.as_millis() / 1_000).max(1));
        ServiceProfile {
            protocol: Protocol::Record(RecordRules {
                release: self.release,
                worst_case_backoff: self.worst_case_backoff,
                polls_per_interval: 1,
            }),
            servers: 1,
            granted_lease,
            lease_clock: LeaseClock::Monotonic,
            client_clock: LeaseClock::Monotonic,
            has_tokens: true,
            has_lock_values: false,
            has_transactions: false,
            renewal_interval: RenewalInterval::Fraction(2, 15),
            renewal_deadline: Some(granted_lease * 2 / 3),
            library_renews: true,
            library_releases_at_shutdown: false,
            can_omit_expiry: false,
            failover: FailoverMode::Election,
            loses_locks_on_restart: false,
            max_handover_delay: Duration::ZERO,
            scan_period: Duration::ZERO,
            is_random: true,
        }
    }
}
