//! Chubby's options and rules.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{
    ClientConnection, ConnectionPolicy, Protocol, QUICK_ELECTION, SessionRules, SilenceTimeout,
    TimeoutOrigin,
};
use crate::time::Duration;

/// How long a client whose local lease has expired waits for a master before it declares its
/// session expired.
const GRACE_PERIOD: Duration = Duration::from_secs(45);

/// Chubby: a lock with a sequencer.
///
/// Modeled behavior, based on the paper (M. Burrows, "The Chubby lock service for loosely-coupled
/// distributed systems", OSDI 2006):
///
/// - The master grants each session a lease, and does not terminate the session before that lease
///   expires by the master's clock. The client library renews the lease with keep-alives
///   (section 2.8). The master chooses the duration, 12 s by default. In the model, it grants what
///   the client requests.
/// - If a holder fails, its lock cannot be acquired during the lock-delay, which the client
///   specifies and which is at most one minute. A released lock is free immediately (section 2.4).
/// - A sequencer identifies the lock and its generation number, which increases whenever the lock
///   goes from free to held. It is therefore assigned at the grant, not while the client waits
///   (section 2.4). Storage compares it with the latest sequencer that it has seen, or validates it
///   with Chubby.
/// - While there is no master, no lease expires and no request is answered. The new master extends
///   every session by as much as its predecessor may have granted (section 2.9).
/// - A client whose own, more conservative lease expires without a confirmed renewal is in
///   jeopardy. Its library waits for a 45 s grace period before it declares the session expired
///   (section 2.8).
///
/// Not modeled: caches and their invalidation; reader locks; the blocking of Chubby calls while a
/// session is in jeopardy, because it does not affect writes to other storage; and leases that are
/// longer than requested. The paper does not say which waiter acquires the lock next, so the model
/// picks the one that has waited longest. The paper also discusses only clock rates, not clock
/// jumps, so a jump has no effect in the model.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Chubby {
    /// The lease that clients request.
    pub lease: Duration,
    /// How long the lock cannot be acquired after its holder has failed. `None` means no delay.
    pub lock_delay: Option<Duration>,
}

impl Chubby {
    pub(super) fn profile(&self) -> ServiceProfile {
        let silence = |extra| SilenceTimeout {
            origin: TimeoutOrigin::RequestSent,
            lease_thirds: 3,
            extra,
            check_interval: Duration::ZERO,
        };
        ServiceProfile {
            protocol: Protocol::Sessions(SessionRules {
                expiry_bucket: Duration::ZERO,
                expiry_scan_interval: Duration::ZERO,
                election_duration: QUICK_ELECTION,
                election_extension: Duration::ZERO,
                any_message_renews: false,
                lock_delay: self.lock_delay.unwrap_or_default(),
                lock_delay_retry_interval: Duration::ZERO,
                grace_period: Duration::ZERO,
                holder_watches: false,
                token_comes_with_grant: true,
                waiters_race: false,
                error_ends_wait: false,
                node_timeout: None,
                watch_outlives_session: false,
                rechecks_ownership: true,
                on_leader_loss: ConnectionPolicy::KeepOpen,
                disconnect_timeout: Some(silence(Duration::ZERO)),
                session_loss_timeout: silence(GRACE_PERIOD),
            }),
            connection: ClientConnection::IDEAL,
            servers: 1,
            granted_lease: self.lease,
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
            max_handover_delay: self.lock_delay.unwrap_or_default(),
            scan_period: Duration::ZERO,
            is_random: false,
        }
    }
}
