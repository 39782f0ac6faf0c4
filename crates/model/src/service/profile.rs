//! The differences between lock services, captured in one [`ServiceProfile`] per service.
//!
//! The fields have no defaults, so the compiler requires a new service to specify every one.

use crate::clock::Ppm;
use crate::protocol::{ClientConnection, Protocol};
use crate::time::Duration;

/// The rules of a lock service for one run.
///
/// Each service builds its profile from its options, and cites the sources in its own module.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct ServiceProfile {
    /// The protocol between clients and servers.
    pub protocol: Protocol,
    /// The idealized connection of a client that uses no particular library.
    pub connection: ClientConnection,
    /// The number of servers that a client contacts.
    pub servers: u8,
    /// The lease that the service grants, which may be longer or shorter than requested.
    pub granted_lease: Duration,
    /// The kind of clock by which the service expires a lease.
    pub lease_clock: LeaseClock,
    /// The kind of clock that the standard client library uses for its local lease deadline.
    pub client_clock: LeaseClock,
    /// Whether each new holder receives a monotonically increasing fencing token.
    pub has_tokens: bool,
    /// Whether each client identifies its lock by a random value.
    pub has_lock_values: bool,

    /// Whether the lock is in an SQL database, so a write can check it in the same transaction.
    pub has_transactions: bool,
    /// The renewal interval of the standard client library, when renewal is enabled.
    pub renewal_interval: RenewalInterval,
    /// How long the standard client library retries a renewal, if there is a limit.
    pub renewal_deadline: Option<Duration>,
    /// Whether the standard client library renews a holder's lease automatically, from a background
    /// thread that keeps running while the client works.
    pub library_renews: bool,
    /// Whether the standard client library releases its lock on a graceful shutdown.
    pub library_releases_at_shutdown: bool,
    /// Whether a lock can be acquired without an expiry.
    pub can_omit_expiry: bool,
    /// What the service does when it loses its leader or its primary.
    pub failover: FailoverMode,
    /// Whether a server loses the locks that it granted when it restarts.
    pub loses_locks_on_restart: bool,
    /// The longest time between the expiry of a lease and a waiter's request for the free lock. If
    /// the waiters decide when a lease has expired,
    /// [`Setup::handover_delay`](crate::Setup::handover_delay) adds their polling delay.
    pub max_handover_delay: Duration,
    /// The interval at which the service's background tasks repeat, such as scans for expired
    /// leases. Zero if it has no such tasks.
    pub scan_period: Duration,
    /// Whether a run depends on the random seed even without network jitter.
    pub is_random: bool,
}

/// The time between renewals.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RenewalInterval {
    /// A fraction of the lease: numerator and denominator.
    Fraction(u64, u64),
    /// A duration that is independent of the lease.
    Fixed(Duration),
}

impl RenewalInterval {
    /// Returns the interval for a given lease.
    pub fn for_lease(self, lease: Duration) -> Duration {
        match self {
            RenewalInterval::Fraction(numerator, denominator) => lease * numerator / denominator,
            RenewalInterval::Fixed(interval) => interval,
        }
    }
}

/// The kind of clock that measures a lease.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum LeaseClock {
    /// A monotonic clock. It cannot be stepped, but slewing makes it run faster or slower.
    Monotonic,
    /// A wall clock, which can jump.
    Wall,
}

impl LeaseClock {
    /// Returns whether the clock follows an adjustment that slews it at `rate`, or else steps it.
    pub fn follows(self, rate: Option<Ppm>) -> bool {
        rate.is_some() || self == LeaseClock::Wall
    }
}

/// What a service does when it loses its leader or its primary.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum FailoverMode {
    /// The remaining servers elect a new leader, and no lock is lost.
    Election,
    /// A replica is promoted. It lags behind the primary, so it may lack the most recent locks.
    Promotion,
    /// There is no leader to lose. One of the servers restarts instead.
    Restart,
}

impl ServiceProfile {
    /// Returns whether the service uses leases.
    pub fn has_lease(&self) -> bool {
        !matches!(self.protocol, Protocol::Connection(_))
    }

    /// Returns whether a lock survives a restart of all servers. A connection-based lock never
    /// does.
    pub fn persists_locks(&self) -> bool {
        !self.loses_locks_on_restart && self.has_lease()
    }

    /// Returns whether the lock expires unless it is renewed.
    pub fn expires(&self) -> bool {
        self.lease().is_some()
    }

    /// Returns the granted lease, or `None` if the lock never expires.
    pub fn lease(&self) -> Option<Duration> {
        self.granted_lease.finite()
    }

    /// Returns a clock jump or downtime that is long enough to expire the lock. No duration does
    /// that to a lock without expiry, for which the result is 6 s.
    pub fn beyond_lease(&self) -> Duration {
        self.lease().map_or(Duration::from_secs(6), |lease| lease + Duration::from_secs(1))
    }

    /// Returns the number of grants that a client needs to hold the lock.
    pub fn majority(&self) -> u8 {
        self.servers / 2 + 1
    }

    /// Returns whether the waiters, rather than the server, decide when a lease has expired. The
    /// lease then ends only when a waiter takes over the lock.
    pub fn is_timed_by_waiters(&self) -> bool {
        matches!(self.protocol, Protocol::Record(_))
    }

    /// Returns whether leases stop running during an outage or an election, and restart afterward.
    pub fn suspends_leases(&self) -> bool {
        matches!(self.protocol, Protocol::Sessions(_))
    }

    /// Returns the fixed time for which the service keeps a session after its lease has expired.
    pub fn grace_period(&self) -> Duration {
        match self.protocol {
            Protocol::Sessions(rules) => rules.grace_period,
            _ => Duration::ZERO,
        }
    }

    /// Returns whether the service has a [grace period](Self::grace_period).
    pub fn has_grace_period(&self) -> bool {
        !self.grace_period().is_zero()
    }

    /// Returns whether a holder watches its lock, and so learns immediately that it has lost it.
    pub fn notifies_holder(&self) -> bool {
        matches!(self.protocol, Protocol::Sessions(rules) if rules.holder_watches)
    }

    /// Returns whether the lock belongs to a pooled connection that clients share.
    pub fn is_pooled(&self) -> bool {
        matches!(self.protocol, Protocol::Connection(rules) if rules.is_pooled)
    }

    /// Returns whether leases expire by the clients' wall clocks.
    pub fn uses_client_clocks(&self) -> bool {
        matches!(self.protocol, Protocol::Keys(rules) if rules.uses_client_clocks)
    }

    /// Returns whether the service enforces the minimum hold time, so that a client does not have
    /// to delay its release.
    pub fn enforces_min_hold(&self) -> bool {
        matches!(self.protocol, Protocol::Keys(rules) if rules.enforces_min_hold)
    }

    /// Returns whether the first renewal of a lock ends its minimum hold time. ShedLock then stores what
    /// is left of that time, but with the database's clock, it still counts from the acquisition.
    pub fn renewal_ends_min_hold(&self) -> bool {
        matches!(self.protocol, Protocol::Keys(rules) if rules.renewal_ends_min_hold())
    }

    /// Returns how long the service keeps the session of a client whose host is unreachable, if a check
    /// of that host ends it.
    pub fn node_timeout(&self) -> Option<Duration> {
        if let Protocol::Sessions(rules) = self.protocol { rules.node_timeout } else { None }
    }

    /// Returns how long a grant takes to reach the server that would take over in a failover, or
    /// `None` if locks are not replicated.
    pub fn replication_lag(&self) -> Option<Duration> {
        match self.protocol {
            Protocol::Sessions(_) | Protocol::Record(_) => Some(Duration::ZERO),
            Protocol::Keys(rules) => rules.replication_lag,
            Protocol::Connection(_) => None,
        }
    }

    /// Returns how long the lock cannot be acquired after its holder has failed.
    pub fn lock_delay(&self) -> Duration {
        if let Protocol::Sessions(rules) = self.protocol {
            rules.lock_delay
        } else {
            Duration::ZERO
        }
    }

    /// Returns how long the server keeps the connection of an unresponsive host open, or zero if
    /// the lock does not depend on a connection.
    pub fn keepalive(&self) -> Duration {
        if let Protocol::Connection(rules) = self.protocol {
            rules.keepalive
        } else {
            Duration::ZERO
        }
    }

    /// Returns a waiter's maximum number of attempts, or `None` if they are unlimited.
    pub fn max_attempts(&self) -> Option<u32> {
        if let Protocol::Keys(rules) = self.protocol { rules.polling.max_attempts } else { None }
    }

    /// Returns how long a client waits for the lock, or `None` if that has no time limit.
    pub fn max_wait(&self) -> Option<Duration> {
        if let Protocol::Keys(rules) = self.protocol { rules.polling.max_wait } else { None }
    }

    /// Returns whether the lock is granted only once per scheduled run.
    pub fn is_once_per_period(&self) -> bool {
        matches!(self.protocol, Protocol::Keys(rules) if rules.is_once_per_period)
    }

    /// Returns whether a waiter gives up after a number of attempts or a timeout.
    pub fn has_bounded_wait(&self) -> bool {
        matches!(self.protocol, Protocol::Keys(rules) if rules.polling.is_bounded())
    }

    /// Returns the time that a client subtracts from its lease to allow for clock drift.
    pub fn drift_allowance(&self) -> Duration {
        if let Protocol::Keys(rules) = self.protocol {
            rules.drift_allowance
        } else {
            Duration::ZERO
        }
    }
}
