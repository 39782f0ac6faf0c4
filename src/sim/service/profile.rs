//! What differs between lock services: one [`Profile`] for each.
//!
//! There are no defaults, so a new service has to answer every question here. The compiler says
//! which ones are open.

use crate::sim::choice::{ReleaseMode, RenewMode, choices};
use crate::sim::time::{Duration, Time};

/// The rules of a lock service, for the values of one run.
///
/// Each service has a function that makes one of these from [`Params`](crate::sim::Params). It has
/// a file of its own, which names the sources.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Profile {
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
    pub has_values: bool,
    /// Whether the storage can ask the service if a holder's token is still good.
    pub can_check_tokens: bool,
    /// Whether the lock is in an SQL database, so that a write can commit together with it.
    pub has_transactions: bool,
    /// How often the usual client library renews, if it does.
    pub interval: RenewalInterval,
    /// Whether the usual client library renews a holder's lease by itself, from a thread of its own
    /// that goes on while the client works.
    pub library_renews: bool,
    /// Whether the usual client releases its lock when it is shut down in good order.
    pub library_releases: bool,
    /// Whether a lock can be taken without any expiry.
    pub can_omit_expiry: bool,
    /// What the service does when it loses its leader or its primary.
    pub failover: Failover,
    /// Whether a server that restarts has forgotten the locks that it gave.
    pub forgets: bool,
    /// How long it may take after the end of a lease until the next client has the lock, apart from
    /// messages.
    pub handover: Duration,
    /// The period after which the regular work of the service, such as scans for leases that are
    /// over, repeats. Zero if there is no such work.
    pub cycle: Duration,
    /// Whether chance decides about a run, even if messages take equally long.
    pub is_random: bool,
    /// The keys of a link that only some services know.
    pub options: &'static [ServiceOption],
}

/// How clients and servers talk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Protocol {
    /// Clients have sessions and wait in a queue.
    Sessions(SessionRules),
    /// Clients store a key with a time to live, and ask again until they can.
    Keys(KeyRules),
    /// Clients change a record by compare-and-set. No server ends a lease: each waiter times it.
    Record(RecordRules),
    /// The lock lives as long as the connection of its holder.
    Connection(ConnectionRules),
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
    pub fn of(self, lease: Duration) -> Duration {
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
pub enum Failover {
    /// The others elect a new leader. They know every lock.
    Election,
    /// A replica takes over. It is a little behind, so it does not know the newest locks.
    Promotion,
    /// There is no leader to lose. One of the servers restarts instead.
    Restart,
}

choices! {
    /// A key of a link that only some services know.
    ServiceOption {
        /// ZooKeeper's tick.
        Tick = "tick",
        /// How long a lock is held back after its holder has failed.
        LockDelay = "lockdelay",
        /// How many servers there are.
        Nodes = "nodes",
        /// The delay between two tries.
        Retry = "retry",
        /// Whether a counter stands in for fencing tokens.
        Token = "token",
        /// Whose key a release deletes.
        Release = "release",
        /// What a renewal does with a key that is gone.
        Extend = "extend",
        /// Whether a waiter looks for its own key first.
        Recheck = "recheck",
        /// Whether the storage asks the service about a token.
        Sequencer = "sequencer",
        /// When a server that has lost its memory takes part again.
        Restart = "restart",
        /// How far a replica is behind.
        Lag = "lag",
        /// Whose clock ends a lease.
        DbTime = "dbtime",
        /// How connections are pooled.
        Pool = "pool",
        /// When a silent connection is closed.
        Keepalive = "keepalive",
        /// Whether a waiter draws the worst waits.
        Unlucky = "unlucky",
    }
}

/// The rules of a service that keeps a queue of sessions.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SessionRules {
    /// Sessions end together at multiples of this, a session at the first one after its time is
    /// over. Zero if each ends on its own.
    pub bucket: Duration,
    /// How often the service looks for sessions that are over. Zero if it notices at once.
    pub scan: Duration,
    /// How much longer than usual a session lasts after the election of a new leader.
    pub election_bonus: Duration,
    /// Whether any message is a sign of life, or only a renewal.
    pub any_message_renews: bool,
    /// How long a lock is held back after its holder has failed.
    pub lock_delay: Duration,
    /// How long a waiter sleeps each time it finds the lock held back. Zero if it is woken.
    pub delay_retry: Duration,
    /// How much longer than its lease the service keeps a silent session.
    pub grace: Duration,
    /// Whether a holder watches its lock, and so hears at once that it has lost it.
    pub holder_watches: bool,
    /// Whether a client gets its token with the lock, and the lock without asking again. Otherwise
    /// it gets its token when it joins the queue, and asks whether its turn has come.
    pub token_comes_with_grant: bool,
    /// Whether a client goes on watching the one before it when its own session is over.
    pub watch_outlives_session: bool,
    /// Whether a waiter whose turn has come must still have its place in the queue.
    pub rechecks: bool,
    /// What happens to the connections of clients when the leader is lost.
    pub connection: Connection,
    /// When a client's library says that it has lost touch, if it ever does.
    pub doubt: Option<Deadline>,
    /// When the client’s library assumes that the session is lost.
    pub given_up: Deadline,
}

impl SessionRules {
    /// When a session ends if its client was last heard from at `now`, by the clock of the service.
    pub fn deadline(&self, now: Time, lease: Duration) -> Time {
        if self.bucket.is_zero() {
            return now + lease + self.grace;
        }
        // One microsecond more makes a time on the boundary fall into the bucket after it.
        (now + lease + self.grace + Duration::from_micros(1)).round_up(self.bucket)
    }

    /// When the service finds out that a deadline has passed.
    pub fn noticed(&self, deadline: Time) -> Time {
        deadline.round_up(self.scan)
    }
}

/// What happens to the connections of clients when the leader is lost.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Connection {
    /// They stay open when the leader is lost. The next leader gets the requests late.
    Kept,
    /// Servers without a leader close them. A client whose connection is closed, or that has heard
    /// nothing for too long, waits at random for up to this long before it connects again.
    Closed {
        /// How long at the most.
        reconnect: Duration,
    },
}

impl Connection {
    /// The longest wait before a client connects again.
    pub fn longest_reconnect(self) -> Duration {
        match self {
            Connection::Kept => Duration::ZERO,
            Connection::Closed { reconnect } => reconnect,
        }
    }
}

/// When a client's library draws a conclusion from silence.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Deadline {
    /// Since when the silence counts.
    pub since: Since,
    /// How many thirds of the lease it lasts.
    pub thirds: u64,
    /// How much longer.
    pub more: Duration,
    /// How often the library looks. Zero if it notices at once.
    pub scan: Duration,
}

/// Since when a silence counts.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Since {
    /// Since the last request was sent that was answered.
    Sent,
    /// Since its answer came.
    Heard,
}

impl Deadline {
    /// The deadline. `sent` is when the last request that got an answer was sent, `heard` when that
    /// answer came.
    pub fn after(&self, sent: Time, heard: Time, lease: Duration) -> Time {
        let since = match self.since {
            Since::Sent => sent,
            Since::Heard => heard,
        };
        (since + lease * self.thirds / 3 + self.more).round_up(self.scan)
    }
}

/// The rules of a service whose servers hold keys.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct KeyRules {
    /// What a client takes off its lease for clocks that run at different rates.
    pub drift_allowance: Duration,
    /// How long a client waits for a server that does not answer. On a slow network it is longer.
    pub timeout: Duration,
    /// Whether a client that gives the lock back asks again until every server has answered.
    pub insists: bool,
    /// Whether each new holder increments a counter, for a token.
    pub counts: bool,
    /// Whose key a release deletes.
    pub release: ReleaseMode,
    /// What a renewal does with a key that is not the client's own.
    pub extend: RenewMode,
    /// How far the replica is behind, if there is one.
    pub lag: Option<Duration>,
    /// Whether each client computes and compares expiries by its own clock.
    pub client_time: bool,
    /// A release leaves the key until so long after it was set. Zero if clients wait by themselves.
    pub hold: Duration,
}

/// The rules of a lock that is a record.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RecordRules {
    /// The time between two tries, of a holder or of a waiter.
    pub retry: Duration,
    /// How much longer a waiter may wait, at random.
    pub retry_jitter: Duration,
    /// How long a holder tries to renew before it gives up.
    pub deadline: Duration,
    /// Whose name a release clears.
    pub release: ReleaseMode,
}

/// The rules of a lock that lives as long as a connection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionRules {
    /// How long the server keeps the connection of a host that does not answer.
    pub keepalive: Duration,
    /// How long a leader waits for the answer to a check of its connection before it gives up.
    pub deadline: Duration,
    /// Whether each statement may run on another connection of a pool.
    pub is_pooled: bool,
}
