//! The options and the rules of PostgreSQL.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{ConnectionRules, Protocol};
use crate::time::Duration;

const CHECK_INTERVAL: Duration = Duration::from_secs(5);
const CHECK_DEADLINE: Duration = Duration::from_secs(10);

/// PostgreSQL: an advisory lock.
///
/// What the model follows, by the documentation of PostgreSQL 15 and of PgBouncer:
///
/// - `pg_advisory_lock` holds the lock until it is unlocked or the session ends ("Explicit
///   Locking"). There is no lease and no token. Waiters get it in their order (`lmgr/README`).
///   A scheduled job uses `pg_try_advisory_lock`.
/// - The kernel closes the connection of a process that dies, and answers for one that is frozen.
///   Only TCP keepalive notices a host that is gone (`tcp_keepalives_idle`). Here it counts from
///   the cut. A connection that was idle before ends sooner.
/// - A holder learns of the end of its session at its next query. PostgreSQL has no usual library
///   for leaders. Here a leader checks its lock every 5 s, and gives up after 10 s of silence.
/// - Advisory locks are not in the WAL, so a promoted standby has none ("Hot Standby").
/// - A write in the session of the lock cannot commit once the lock is gone (`storage=transaction`).
/// - With `pool_mode = transaction`, the lock belongs to a connection of the pool. Any client on
///   that connection gets it too, and each lock needs an unlock there. Here every second
///   statement runs on it, at random. A lock inside a transaction (`pg_advisory_xact_lock`) keeps
///   its connection, so `storage=transaction` is not affected.
///
/// Left out: `idle_session_timeout`, which is off by default; that a process which dies during a
/// query keeps the lock until the query ends; that PgBouncer closes a connection after 10 idle
/// minutes or an hour of use; and commits that a failover loses. A cut stops only the messages
/// about the lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Postgres {
    /// Whether each statement may run on another connection of a pool.
    pub is_pooled: bool,
    /// How long the server keeps the connection of a host that does not answer.
    pub keepalive: Duration,
}

impl Postgres {
    /// The default of Linux, which waits two hours and then sends nine probes (`tcp(7)`).
    pub const DEFAULT_KEEPALIVE: Duration = Duration::from_secs(7_200 + 9 * 75);

    pub(super) fn profile(&self) -> ServiceProfile {
        let is_pooled = self.is_pooled;
        ServiceProfile {
            protocol: Protocol::Connection(ConnectionRules {
                keepalive: self.keepalive,
                is_pooled,
            }),
            servers: 1,
            granted_lease: Duration::FOREVER,
            lease_clock: LeaseClock::Monotonic,
            client_clock: LeaseClock::Monotonic,
            has_tokens: false,
            has_lock_values: false,
            has_transactions: true,
            renewal_interval: RenewalInterval::Fixed(CHECK_INTERVAL),
            renewal_deadline: Some(CHECK_DEADLINE),
            library_renews: false,
            library_releases_at_shutdown: true,
            can_omit_expiry: true,
            failover: FailoverMode::Promotion,
            loses_locks_on_restart: false,
            max_handover_delay: Duration::ZERO,
            scan_period: Duration::ZERO,
            is_random: is_pooled,
        }
    }
}
