//! What differs between lock services: one [`ServiceProfile`] for each.
//!
//! There are no defaults, so a new service has to answer every question here. The compiler says
//! which ones are open.

use crate::protocol::Protocol;
use crate::time::Duration;

/// Stands in for the lease of a lock that has none, as a measure for other lengths.
const NOMINAL_LEASE: Duration = Duration::from_secs(5);

/// The rules of a lock service, for the values of one run.
///
/// Each service makes one from its options. It has a file of its own, which names the sources.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServiceProfile {
    /// How clients and servers talk.
    pub protocol: Protocol,
    /// How many servers a client talks to.
    pub servers: u8,
    /// The lease that the service grants, which may be longer or shorter than asked.
    pub granted_lease: Duration,
    /// Which clock ends a lease.
    pub lease_clock: LeaseClock,
    /// By which clock the usual client library judges whether its lease is over.
    pub client_clock: LeaseClock,
    /// Whether a new holder gets a number that is higher than those before it.
    pub has_tokens: bool,
    /// Whether a client holds the lock under a random value of its own.
    pub has_lock_values: bool,

    /// Whether the lock is in an SQL database, so that a write can commit together with it.
    pub has_transactions: bool,
    /// How often the usual client library renews, if it does.
    pub renewal_interval: RenewalInterval,
    /// How long that library tries to renew before it gives up, if it has such a deadline.
    pub renewal_deadline: Option<Duration>,
    /// Whether the usual client library renews a holder's lease by itself, from a thread of its own
    /// that goes on while the client works.
    pub library_renews: bool,
    /// Whether the usual client releases its lock when it is shut down in good order.
    pub library_releases_at_shutdown: bool,
    /// Whether a lock can be taken without any expiry.
    pub can_omit_expiry: bool,
    /// What the service does when it loses its leader or its primary.
    pub failover: FailoverMode,
    /// Whether a server that restarts has forgotten the locks that it gave.
    pub loses_locks_on_restart: bool,
    /// How long after the end of a lease the lock may become free, and a waiter may ask for it.
    /// [`Setup::handover_delay`](crate::Setup::handover_delay) adds the polls of a waiter that times the lease.
    pub max_handover_delay: Duration,
    /// The period after which the regular work of the service, such as scans for leases that are
    /// over, repeats. Zero if there is no such work.
    pub scan_period: Duration,
    /// Whether chance decides about a run, even if messages take equally long.
    pub is_random: bool,
}

/// The time between two renewals.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RenewalInterval {
    /// A fraction of the lease: numerator and denominator.
    Fraction(u64, u64),
    /// A length that does not depend on a lease.
    Fixed(Duration),
}

impl RenewalInterval {
    /// Its length with a lease.
    pub fn for_lease(self, lease: Duration) -> Duration {
        match self {
            RenewalInterval::Fraction(numerator, denominator) => lease * numerator / denominator,
            RenewalInterval::Fixed(length) => length,
        }
    }
}

/// Which clock a lease goes by.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum LeaseClock {
    /// A monotonic clock. Nobody can set it, but slewing makes it run faster or slower.
    Monotonic,
    /// A wall clock, which can jump.
    Wall,
}

/// What a service does when it loses its leader or its primary.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum FailoverMode {
    /// The others elect a new leader. They know every lock.
    Election,
    /// A replica takes over. It is a little behind, so it does not know the newest locks.
    Promotion,
    /// There is no leader to lose. One of the servers restarts instead.
    Restart,
}

impl ServiceProfile {
    /// Whether the service has leases at all.
    pub fn has_lease(&self) -> bool {
        !matches!(self.protocol, Protocol::Connection(_))
    }

    /// Whether a lock outlives a restart of all servers. No connection does.
    pub fn persists_locks(&self) -> bool {
        !self.loses_locks_on_restart && self.has_lease()
    }

    /// Whether the lock ends by itself if nobody renews it.
    pub fn expires(&self) -> bool {
        self.granted_lease.finite().is_some()
    }

    /// The granted lease as a measure for other lengths. It is 5 s for a lock without expiry.
    pub fn finite_lease(&self) -> Duration {
        self.granted_lease.finite().unwrap_or(NOMINAL_LEASE)
    }

    /// How many servers a client must win to hold the lock.
    pub fn majority(&self) -> u8 {
        self.servers / 2 + 1
    }

    /// Whether only a waiter can end a lease, by taking the lock over.
    pub fn is_timed_by_waiters(&self) -> bool {
        matches!(self.protocol, Protocol::Record(_))
    }

    /// Whether the lock belongs to a connection that clients share.
    pub fn is_pooled(&self) -> bool {
        matches!(self.protocol, Protocol::Connection(rules) if rules.is_pooled)
    }

    /// Whether the wall clocks of the clients end a lease.
    pub fn uses_client_clocks(&self) -> bool {
        matches!(self.protocol, Protocol::Keys(rules) if rules.uses_client_clocks)
    }

    /// Whether the service keeps the minimum hold, so that a client need not wait for its end.
    pub fn enforces_min_hold(&self) -> bool {
        matches!(self.protocol, Protocol::Keys(rules) if rules.enforces_min_hold)
    }

    /// How long the lock is held back after its holder has failed.
    pub fn lock_delay(&self) -> Duration {
        if let Protocol::Sessions(rules) = self.protocol {
            rules.lock_delay
        } else {
            Duration::ZERO
        }
    }

    /// Returns how long the server keeps the connection of a silent host, or zero if the lock does not
    /// depend on a connection.
    pub fn keepalive(&self) -> Duration {
        if let Protocol::Connection(rules) = self.protocol {
            rules.keepalive
        } else {
            Duration::ZERO
        }
    }

    /// Returns after how many attempts a waiter gives up, or `None` if it never does.
    pub fn max_attempts(&self) -> Option<u32> {
        if let Protocol::Keys(rules) = self.protocol { rules.polling.max_attempts } else { None }
    }

    /// What a client takes off its lease for clocks that run at different rates.
    pub fn drift_allowance(&self) -> Duration {
        if let Protocol::Keys(rules) = self.protocol {
            rules.drift_allowance
        } else {
            Duration::ZERO
        }
    }
}
