//! PostgreSQL's options and rules.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{ClientConnection, ConnectionRules, Protocol, ReconnectBackoff};
use crate::time::Duration;

const CHECK_INTERVAL: Duration = Duration::from_secs(5);
const CHECK_DEADLINE: Duration = Duration::from_secs(10);
/// How long a waiter takes to reconnect after its session has ended.
const RECONNECT_DELAY: Duration = Duration::from_millis(100);

/// PostgreSQL: an advisory lock.
///
/// Modeled behavior, based on the PostgreSQL 15 and PgBouncer documentation:
///
/// - `pg_advisory_lock` holds the lock until it is unlocked or the session ends ("Explicit
///   Locking"). There is no lease and no token. Waiters acquire the lock in arrival order
///   (`lmgr/README`). A scheduled job uses `pg_try_advisory_lock`.
/// - The kernel closes the connection of a process that dies, but keeps responding for a process
///   that is paused. Only TCP keepalive detects an unreachable host (`tcp_keepalives_idle`). The
///   model starts that timer when the partition begins; a connection that was already idle would
///   time out sooner.
/// - An outage that refuses requests resets the connections, which ends every session.
/// - A holder discovers that its session has ended only on its next query. PostgreSQL has no
///   standard leader election library. In the model, a leader checks its lock every 5 s, and steps
///   down after 10 s without a reply.
/// - Advisory locks are not written to the WAL, so a promoted standby has none ("Hot Standby").
/// - A write in the lock's session cannot commit once the lock is lost (`storage=transaction`).
/// - With `pool_mode = transaction`, the lock belongs to a pooled connection. Any client on that
///   connection also acquires it, and each acquisition needs an unlock on the same connection. In
///   the model, each statement runs on that connection with probability 1/2. A transaction-level
///   lock (`pg_advisory_xact_lock`) keeps its connection, so `storage=transaction` is not affected.
///
/// Not modeled: `idle_session_timeout`, which is off by default; a process that dies during a query
/// keeping the lock until the query ends; PgBouncer closing a connection after 10 idle minutes or
/// an hour of use; and commits lost in a failover. A partition blocks only lock-related messages.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Postgres {
    /// Whether each statement may run on a different pooled connection.
    pub is_pooled: bool,
    /// How long the server keeps the connection of an unresponsive host open.
    pub keepalive: Duration,
}

impl Postgres {
    /// The Linux default: two idle hours, followed by nine probes (`tcp(7)`).
    pub const DEFAULT_KEEPALIVE: Duration = Duration::from_secs(7_200 + 9 * 75);

    pub(super) fn profile(&self) -> ServiceProfile {
        let is_pooled = self.is_pooled;
        ServiceProfile {
            protocol: Protocol::Connection(ConnectionRules {
                keepalive: self.keepalive,
                is_pooled,
            }),
            connection: ClientConnection {
                reconnect: ReconnectBackoff::uniform(RECONNECT_DELAY..=RECONNECT_DELAY),
                ..ClientConnection::IDEAL
            },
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
