//! The options and the rules of Chubby.

use super::profile::{FailoverMode, LeaseClock, RenewalInterval, ServiceProfile};
use crate::protocol::{ConnectionPolicy, Protocol, SessionRules, SilenceTimeout, TimeoutOrigin};
use crate::time::Duration;

/// How long a client waits in jeopardy for a new master.
const GRACE_PERIOD: Duration = Duration::from_secs(45);

/// Chubby: a lock with a sequencer.
///
/// What the model follows, by the paper (M. Burrows, "The Chubby lock service for loosely-coupled
/// distributed systems", OSDI 2006):
///
/// - The master gives each session a lease and does not end it before that is over, by its own
///   clock. The client library renews it by keep-alives (section 2.8). The master chooses the
///   length, 12 s by default. Here it chooses what the client asks for.
/// - A lock whose holder has failed is held back for the lock-delay, of at most one minute, which
///   the client asks for. A lock that was given back is free at once (section 2.4).
/// - A sequencer says which lock is held and with what generation number, which rises whenever
///   the lock goes from free to held: so it is fixed at the grant, and not while a client waits
///   (section 2.4). A storage compares it with the latest that it has seen, or asks Chubby.
/// - When a master is lost, no lease runs out, and nobody is answered. The next one gives every
///   session as much time as its predecessor may have given (section 2.9).
/// - A client that has heard of no renewal when its own, more careful lease is over is in
///   jeopardy. Its library lets it wait for 45 s of grace before it declares the session dead
///   (section 2.8).
///
/// Left out: caches and their invalidation; reader locks; that the library blocks calls to Chubby
/// while a session is in jeopardy, since writes to other storage are no such calls; and that a
/// master may give longer leases than asked. The paper does not say who of several waiters is next:
/// here it is the one that has waited longest. Nor does it speak of clocks that are set, only of
/// the rates of clocks: here a jump changes nothing.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Chubby {
    /// The lease that clients ask for.
    pub lease: Duration,
    /// How long the lock is held back after its holder has failed. `None`: not at all.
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
                election_extension: Duration::ZERO,
                any_message_renews: false,
                lock_delay: self.lock_delay.unwrap_or_default(),
                lock_delay_retry_interval: Duration::ZERO,
                grace_period: Duration::ZERO,
                holder_watches: false,
                token_comes_with_grant: true,
                watch_outlives_session: false,
                rechecks_ownership: true,
                on_leader_loss: ConnectionPolicy::KeepOpen,
                error_retry_window: None,
                disconnect_timeout: Some(silence(Duration::ZERO)),
                session_loss_timeout: silence(GRACE_PERIOD),
            }),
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
