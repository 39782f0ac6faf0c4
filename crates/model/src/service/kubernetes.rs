//! The options and rules of Kubernetes leader election.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{ClientConnection, Protocol, RecordRules, ReleaseMode, RequestTimeout};
use crate::time::Duration;

/// Kubernetes: a Lease object, as used by client-go's leader election.
///
/// Modeled behavior, based on the client-go source code (`tools/leaderelection/leaderelection.go`):
///
/// - `lease`, `deadline` and `interval` correspond to LeaseDuration, RenewDeadline and RetryPeriod.
///   Kubernetes components use 15, 10 and 2 s, and the model's defaults keep that ratio. The Lease
///   stores whole seconds, rounded down (`LeaseDurationSeconds`).
/// - The API server never expires a lease. An update requires the current `resourceVersion`.
/// - A waiter reads the Lease every RetryPeriod plus up to 120% jitter (`JitterFactor`). It takes
///   over once it has observed no change for a full lease, by its monotonic clock (`isLeaseValid`).
/// - A holder renews one RetryPeriod after its last success, and retries until its deadline even if
///   it observes another holder. If it finds the Lease free, it reacquires it without invoking any
///   callback (`renew`, `tryAcquireOrRenew`), so the application keeps its old token.
/// - The deadline cancels an in-flight request. A holder that pauses during a renewal therefore
///   steps down if it resumes after the deadline, unless it reads the reply first. The seed decides
///   that race, which real runs win about half of the time. No deadline applies to a pause between
///   renewals.
/// - A stalled request times out after half the deadline (`resourcelock.NewFromKubeconfig`). The
///   renewal then reads the Lease, so two stalled requests use up the deadline.
/// - A leader that stops releases the Lease only with `ReleaseOnCancel` (`shutdown=release`), and
///   makes one attempt. Version 0.37 checks only its cached copy to decide whether it is the
///   holder, so it can clear its successor's identity (`tryRelease`; `release=naive` in the model).
/// - With `ReleaseOnCancel`, a leader that misses its deadline reads the Lease to release it, and
///   only then stops leading (`renew`). If that read stalls, it leads for another half deadline.
/// - The token is `leaseTransitions`, which increases whenever the holder changes.
/// - Each process has an identity of its own, so a restarted holder waits for its old lease, unless
///   the client's [rules](crate::protocol::RecordClientRules) keep the identity.
/// - The Lease is stored in etcd, and survives an etcd leader election.
///
/// Not modeled: deletion of the Lease, two live processes with the same identity, and the read
/// that precedes a release on shutdown.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Kubernetes {
    /// The lease that clients request.
    pub lease: Duration,
    /// Whether a release checks that the Lease still names the client.
    pub release: ReleaseMode,
}

impl Kubernetes {
    pub(super) fn profile(&self) -> ServiceProfile {
        let granted_lease = Duration::from_secs((self.lease.as_millis() / 1_000).max(1));
        ServiceProfile {
            protocol: Protocol::Record(RecordRules { release: self.release }),
            connection: ClientConnection {
                request_timeout: RequestTimeout::HalfDeadline,
                ..ClientConnection::IDEAL
            },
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
