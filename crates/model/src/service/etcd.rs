//! The options and the rules of etcd.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{ConnectionPolicy, Protocol, SessionRules, SilenceTimeout, TimeoutOrigin};
use crate::time::Duration;

const EXPIRY_SCAN_INTERVAL: Duration = Duration::from_millis(500);
const DEADLINE_CHECK_INTERVAL: Duration = Duration::from_secs(1);
const ELECTION_TIMEOUT: Duration = Duration::from_millis(1_000);
const MIN_LEASE_TTL: Duration = Duration::from_secs(2);

/// etcd: a key under a lease, as its `concurrency` package makes it.
///
/// What the model follows, by the sources of etcd 3.6:
///
/// - A lease counts whole seconds, and at least one and a half election timeouts: 2 s at the
///   defaults (`server/etcdserver/server.go`, `minLeaseTTL`).
/// - The leader measures it with its monotonic clock. It is over exactly when its TTL has passed
///   (`server/lease/lessor.go`, `Lease.expired`).
/// - The lessor looks for leases that are over every 500 ms and has them revoked then
///   (`lessor.runLoop`), which deletes the keys attached to them.
/// - A renewal gives the full TTL again. For a lease that is over but not yet revoked it waits
///   for the revocation and then fails (`lessor.Renew`).
/// - A session renews its lease from a goroutine of its own, whatever the program does
///   (`client/v3/concurrency/session.go`, `NewSession`).
/// - A waiter watches the key created last before its own, and looks for its own key once that is
///   gone (`client/v3/concurrency`: `Mutex.Lock`, `waitDeletes`). That last look came in December
///   2019, with 3.5. Without this check (`recheck=off`), a waiter that had lost its key wrongly
///   believed that it had the lock (etcd#11456). Version 3.4 still has this bug.
/// - The token is the revision that created the client's key. It is fixed when the client joins
///   the queue.
/// - A new leader gives every lease its full TTL again, and an election timeout on top of it
///   (`lessor.Promote`): checkpoints of leases are off by default. So no lease ends during an
///   outage in which the cluster has no leader.
/// - A client that renews automatically treats its lease as lost one full TTL after the last
///   answer. It checks that once a second (`client/v3/lease.go`, `deadlineLoop`). Go's `time.Now`
///   has a monotonic reading, so a wall clock that is set changes nothing.
/// - A leader that is cut off from its followers cannot renew leases, since it must first confirm
///   with them that it still leads (`EtcdServer.LeaseRenew`, `ensureLeadership`; etcd#16822).
///
/// Left out: the round trips that grant the lease and confirm an uncontended lock, the time that
/// Raft takes to commit, and other traffic, so tokens are consecutive.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Etcd {
    /// The lease that clients ask for.
    pub lease: Duration,
    /// Whether a waiter whose turn has come looks for its own key first.
    pub recheck: bool,
}

impl Etcd {
    pub(super) fn profile(&self) -> ServiceProfile {
        ServiceProfile {
            protocol: Protocol::Sessions(SessionRules {
                expiry_bucket: Duration::ZERO,
                expiry_scan_interval: EXPIRY_SCAN_INTERVAL,
                election_extension: ELECTION_TIMEOUT,
                any_message_renews: false,
                lock_delay: Duration::ZERO,
                lock_delay_retry_interval: Duration::ZERO,
                grace_period: Duration::ZERO,
                holder_watches: false,
                token_comes_with_grant: false,
                watch_outlives_session: true,
                rechecks_ownership: self.recheck,
                on_leader_loss: ConnectionPolicy::KeepOpen,
                error_retry_window: None,
                disconnect_timeout: None,
                session_loss_timeout: SilenceTimeout {
                    origin: TimeoutOrigin::ReplyReceived,
                    lease_thirds: 3,
                    extra: Duration::ZERO,
                    check_interval: DEADLINE_CHECK_INTERVAL,
                },
            }),
            servers: 1,
            granted_lease: self.lease.round_up(Duration::from_secs(1)).max(MIN_LEASE_TTL),
            lease_clock: LeaseClock::Monotonic,
            client_clock: LeaseClock::Monotonic,
            has_tokens: true,
            has_lock_values: false,
            has_transactions: false,
            renewal_interval: RenewalInterval::Fraction(1, 3),
            renewal_deadline: None,
            library_renews: true,
            library_releases_at_shutdown: true,
            can_omit_expiry: false,
            failover: FailoverMode::Election,
            loses_locks_on_restart: false,
            max_handover_delay: EXPIRY_SCAN_INTERVAL,
            // Scans come every 0.5 s, and clients look every 1 s, so both repeat after 1 s.
            scan_period: DEADLINE_CHECK_INTERVAL,
            is_random: false,
        }
    }
}
