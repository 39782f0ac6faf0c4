//! The four lock protocols, and the rules with which a service configures each of them.

use std::ops::RangeInclusive;

use crate::enumerable::enumerable;
use crate::time::{Duration, Time};

/// The duration of a leader election in etcd, also behind Kubernetes, and in ZooKeeper and Chubby.
pub(crate) const QUICK_ELECTION: Duration = Duration::from_secs(1);

/// The protocol between clients and lock servers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Protocol {
    /// Clients have sessions and wait in a queue.
    Sessions(SessionRules),
    /// Clients set a key with a TTL, and poll until they succeed.
    Keys(KeyRules),
    /// Clients update a record by compare-and-set. The waiters, rather than the server, decide when
    /// a lease has expired.
    Record(RecordRules),
    /// The lock lasts as long as its holder's connection.
    Connection(ConnectionRules),
}

impl Protocol {
    /// Returns the protocol with every periodic check running continuously, so that each deadline takes
    /// effect as early as it can at any phase of those checks.
    pub(crate) fn with_continuous_scans(mut self) -> Protocol {
        let shorten = |period: &mut Duration| *period = Duration::from_micros(1).min(*period);
        match &mut self {
            Protocol::Sessions(rules) => {
                shorten(&mut rules.expiry_bucket);
                shorten(&mut rules.expiry_scan_interval);
                shorten(&mut rules.session_loss_timeout.check_interval);
                if let Some(timeout) = &mut rules.disconnect_timeout {
                    shorten(&mut timeout.check_interval);
                }
            }
            Protocol::Keys(rules) => shorten(&mut rules.clock_resolution),
            Protocol::Record(_) | Protocol::Connection(_) => {}
        }
        self
    }
}

/// The rules of a service that keeps a queue of sessions.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SessionRules {
    /// The width of the time buckets in which sessions expire. For example, with 2 s buckets, a
    /// session that times out at 5 s expires at 6 s. Zero if sessions expire individually.
    pub expiry_bucket: Duration,
    /// The interval between scans for expired sessions. Zero if expiry is detected immediately.
    pub expiry_scan_interval: Duration,
    /// How long the service has no leader after it has lost one.
    pub election_duration: Duration,
    /// The extra time that every session is given after a leader election.
    pub election_extension: Duration,
    /// Whether any message extends the session, rather than only a renewal.
    pub any_message_renews: bool,
    /// How long the lock cannot be acquired after its holder has failed.
    pub lock_delay: Duration,
    /// How long a waiter sleeps between attempts during the lock-delay. Zero if the service
    /// notifies the waiter instead.
    pub lock_delay_retry_interval: Duration,
    /// How long the service keeps an unresponsive client's session after its lease has expired.
    pub grace_period: Duration,
    /// Whether a holder watches its lock, and is therefore notified as soon as it loses it.
    pub holder_watches: bool,
    /// Whether a client receives its fencing token when the service grants it the lock. Otherwise,
    /// the client receives its token when it joins the queue, and must later confirm that it has
    /// reached the head.
    pub token_comes_with_grant: bool,
    /// Whether real waiters watch the lock and race for it, instead of joining a queue.
    pub waiters_race: bool,
    /// Whether a waiter gives up as soon as one of its requests fails.
    pub error_ends_wait: bool,
    /// How long a client's host can be unreachable before the service ends its session, whatever is left
    /// of its lease. `None` if the service does not check hosts.
    pub node_timeout: Option<Duration>,
    /// Whether a waiter keeps watching its predecessor after its own session has expired.
    pub watch_outlives_session: bool,
    /// Whether a waiter whose predecessor is gone verifies that its own queue entry still exists.
    pub rechecks_ownership: bool,
    /// What happens to client connections when the leader is lost.
    pub on_leader_loss: ConnectionPolicy,
    /// How long the client library waits for a reply before it reports a disconnection. `None` if
    /// it never reports one.
    pub disconnect_timeout: Option<SilenceTimeout>,
    /// How long the client library waits for a reply before it assumes that the session is lost.
    pub session_loss_timeout: SilenceTimeout,
}

impl SessionRules {
    /// Returns when a session expires if its client was last heard from at `now`, by the service's
    /// clock.
    pub fn session_deadline(&self, now: Time, lease: Duration) -> Time {
        if self.expiry_bucket.is_zero() {
            return now + lease + self.grace_period;
        }
        // The extra microsecond moves a time that is exactly on a boundary into the next bucket.
        (now + lease + self.grace_period + Duration::from_micros(1)).round_up(self.expiry_bucket)
    }

    /// Returns when the service detects that `deadline` has passed.
    pub fn expiry_detected_at(&self, deadline: Time) -> Time {
        deadline.round_up(self.expiry_scan_interval)
    }
}

/// What happens to client connections when the leader is lost.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ConnectionPolicy {
    /// Connections stay open, and the next leader handles the pending requests.
    KeepOpen,
    /// Connections stay open, but watches and requests fail until there is a new leader.
    FailRequests,
    /// Servers without a leader close their connections. A client whose connection is closed or has
    /// timed out reconnects after its backoff.
    Close,
}

/// A client-side timeout that fires when the service stops replying.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SilenceTimeout {
    /// The point from which the timeout is measured.
    pub origin: TimeoutOrigin,
    /// The duration of the timeout, in thirds of the lease.
    pub lease_thirds: u64,
    /// A fixed duration that is added to the timeout.
    pub extra: Duration,
    /// How often the library checks the timeout. Zero if it fires immediately.
    pub check_interval: Duration,
}

/// The point from which a [`SilenceTimeout`] is measured.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TimeoutOrigin {
    /// When the last acknowledged request was sent.
    RequestSent,
    /// When the last reply was received.
    ReplyReceived,
}

impl SilenceTimeout {
    /// Returns when the timeout fires, given when the last acknowledged request was sent and when
    /// its reply was received.
    pub fn deadline(&self, sent_at: Time, received_at: Time, lease: Duration) -> Time {
        let since = match self.origin {
            TimeoutOrigin::RequestSent => sent_at,
            TimeoutOrigin::ReplyReceived => received_at,
        };
        (since + lease * self.lease_thirds / 3 + self.extra).round_up(self.check_interval)
    }
}

/// The rules of a service that stores the lock as a key with a TTL.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct KeyRules {
    /// The unit in which a server reads its clock. A key that is set at the end of one has the
    /// shortest life.
    pub clock_resolution: Duration,
    /// The time that a client subtracts from its lease to allow for clock drift.
    pub drift_allowance: Duration,
    /// Whether a client retries a release until every server has replied.
    pub retries_release: bool,
    /// Whether each new holder increments a counter to obtain a fencing token.
    pub issues_tokens: bool,
    /// Whether a release checks that the client owns the key.
    pub release: ReleaseMode,
    /// How a renewal treats a key that the client no longer owns.
    pub renew_mode: RenewMode,
    /// The replication lag, or `None` if there is no replica.
    pub replication_lag: Option<Duration>,
    /// Whether each client computes and compares expiry times by its own clock.
    pub uses_client_clocks: bool,
    /// Whether the server keeps a released key until the minimum hold time has elapsed. Otherwise,
    /// the client must delay its release.
    pub enforces_min_hold: bool,
    /// Whether a client whose request times out releases the key that it may have set.
    pub releases_after_timeout: bool,
    /// How a waiter polls for the lock.
    pub polling: PollingPolicy,
    /// Whether the lock is granted only once for each scheduled run of a job.
    pub is_once_per_period: bool,
}

impl KeyRules {
    pub(crate) fn renewal_ends_min_hold(&self) -> bool {
        self.enforces_min_hold && !self.uses_client_clocks
    }
}

/// How a waiter polls for a lock that another client holds.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PollingPolicy {
    /// The delay between attempts, before jitter.
    pub retry_delay: Duration,
    /// The maximum number of attempts. `None` means unlimited.
    pub max_attempts: Option<u32>,
    /// How long a client keeps trying, from its first attempt. `None` means no time limit; see
    /// [`Setup::jobs_wait`](crate::Setup::jobs_wait) for a scheduled job.
    pub max_wait: Option<Duration>,
}

impl PollingPolicy {
    /// The default policy: retry every 200 ms, with no limit on attempts.
    pub const DEFAULT: PollingPolicy = PollingPolicy {
        retry_delay: Duration::from_millis(200),
        max_attempts: None,
        max_wait: None,
    };

    /// Returns the shortest and the longest delay between two attempts. `jitter` is the library's
    /// [`retry_jitter`](super::KeyClientRules::retry_jitter).
    pub fn backoff_range(&self, jitter: Option<Duration>) -> RangeInclusive<Duration> {
        let delay = self.retry_delay;
        match jitter {
            Some(jitter) => delay.saturating_sub(jitter)..=delay + jitter,
            None => delay..=delay + delay / 4,
        }
    }

    /// Returns whether a waiter gives up after a number of attempts or a timeout.
    pub fn is_bounded(&self) -> bool {
        self.max_attempts.is_some() || self.max_wait.is_some()
    }
}

/// The rules of a service that stores the lock as a compare-and-set record.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RecordRules {
    /// Whether a release checks that the record still names the client.
    pub release: ReleaseMode,
}

impl RecordRules {
    /// Returns the maximum jitter that a waiter adds to `interval` between attempts.
    pub fn max_jitter(interval: Duration) -> Duration {
        interval * 6 / 5
    }
}

/// The rules of a lock that lasts as long as a connection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionRules {
    /// How long the server keeps the connection of an unresponsive host open.
    pub keepalive: Duration,

    /// Whether each statement may run on a different pooled connection.
    pub is_pooled: bool,
}

enumerable! {
    /// Whether a release checks ownership of a lock that another client may hold by now.
    pub enum ReleaseMode {
        /// The release first compares the stored value with the client's own.
        Safe,
        /// The release is unconditional.
        Naive,
    }
}

enumerable! {
    /// How a renewal treats a key that the client no longer owns.
    pub enum RenewMode {
        /// The renewal fails.
        Safe,
        /// The renewal recreates a missing key, and fails if another client owns the key.
        Naive,
        /// The renewal extends the key without checking its owner, and fails if the key is missing.
        Blind,
    }
}
