//! etcd's options and rules.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{
    ClientConnection, ConnectionPolicy, Protocol, QUICK_ELECTION, SessionRules, SilenceTimeout,
    TimeoutOrigin,
};
use crate::time::Duration;

const EXPIRY_SCAN_INTERVAL: Duration = Duration::from_millis(500);
const DEADLINE_CHECK_INTERVAL: Duration = Duration::from_secs(1);
const ELECTION_TIMEOUT: Duration = Duration::from_millis(1_000);
const MIN_LEASE_TTL: Duration = Duration::from_secs(2);

/// etcd: a key attached to a lease, as created by the `concurrency` package.
///
/// Modeled behavior, based on the etcd 3.6 source code:
///
/// - A lease TTL is a whole number of seconds, and at least 1.5 election timeouts, which gives 2 s
///   by default (`server/etcdserver/server.go`, `minLeaseTTL`).
/// - The leader times the lease with its monotonic clock. The lease expires exactly when its TTL
///   has elapsed (`server/lease/lessor.go`, `Lease.expired`).
/// - The lessor scans for expired leases every 500 ms and revokes them (`lessor.runLoop`), which
///   deletes the attached keys.
/// - A renewal resets the lease to its full TTL. If the lease has expired but is not yet revoked,
///   the renewal waits for the revocation and then fails (`lessor.Renew`).
/// - A session renews its lease from a background goroutine, regardless of what the application is
///   doing (`client/v3/concurrency/session.go`, `NewSession`).
/// - A waiter watches the last key created before its own. Once that key is deleted, the waiter
///   checks that its own key still exists (`client/v3/concurrency`: `Mutex.Lock`, `waitDeletes`).
///   The check was added to `Mutex` in December 2019, for 3.5. Without it ([`Self::recheck`]), a waiter
///   that has lost its key wrongly believes that it holds the lock (etcd#11456). `Mutex` in 3.4
///   still has this bug, and so does `Election.Campaign`, which did not get the check.
/// - The token is the revision that created the client's key, so it is assigned when the client
///   joins the queue.
/// - A new leader resets every lease to its full TTL plus one election timeout (`lessor.Promote`),
///   because lease checkpointing is off by default. As a result, no lease expires during an outage
///   in which the cluster has no leader.
/// - A client that renews automatically treats its lease as lost one full TTL after the last reply,
///   and checks for that once per second (`client/v3/lease.go`, `deadlineLoop`). Go's `time.Now`
///   includes a monotonic reading, so a wall clock jump has no effect.
/// - A leader that is partitioned from its followers cannot renew leases, because it must first
///   confirm its leadership with them (`EtcdServer.LeaseRenew`, `ensureLeadership`; etcd#16822).
///
/// The protocol calls a lease a session. [`SessionRules::session_deadline`] and
/// [`SessionRules::expiry_detected_at`] compute its expiry.
///
/// Not modeled: the round trips that grant the lease and confirm an uncontended lock; Raft commit
/// latency; and other traffic, so tokens are consecutive.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Etcd {
    /// The lease that clients request.
    pub lease: Duration,
    /// Whether a waiter whose predecessor is gone checks that its own key still exists.
    pub recheck: bool,
}

impl Etcd {
    pub(super) fn profile(&self) -> ServiceProfile {
        ServiceProfile {
            protocol: Protocol::Sessions(SessionRules {
                expiry_bucket: Duration::ZERO,
                expiry_scan_interval: EXPIRY_SCAN_INTERVAL,
                election_duration: QUICK_ELECTION,
                election_extension: ELECTION_TIMEOUT,
                any_message_renews: false,
                lock_delay: Duration::ZERO,
                lock_delay_retry_interval: Duration::ZERO,
                grace_period: Duration::ZERO,
                holder_watches: false,
                token_comes_with_grant: false,
                waiters_race: false,
                error_ends_wait: false,
                node_timeout: None,
                watch_outlives_session: true,
                rechecks_ownership: self.recheck,
                on_leader_loss: ConnectionPolicy::KeepOpen,
                disconnect_timeout: None,
                session_loss_timeout: SilenceTimeout {
                    origin: TimeoutOrigin::ReplyReceived,
                    lease_thirds: 3,
                    extra: Duration::ZERO,
                    check_interval: DEADLINE_CHECK_INTERVAL,
                },
            }),
            connection: ClientConnection::IDEAL,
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
            // The server scans every 0.5 s and clients check every 1 s, so the pattern repeats
            // every second.
            scan_period: DEADLINE_CHECK_INTERVAL,
            is_random: false,
        }
    }
}
