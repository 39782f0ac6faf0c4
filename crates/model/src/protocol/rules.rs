//! The four ways in which clients and lock servers talk, and the rules that a service gives each.

use crate::enumerable::enumerable;
use crate::time::{Duration, Time};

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

/// The rules of a service that keeps a queue of sessions.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SessionRules {
    /// Sessions end together at multiples of this, a session at the first one after its time is
    /// over. Zero if each ends on its own.
    pub expiry_bucket: Duration,
    /// How often the service looks for sessions that are over. Zero if it notices at once.
    pub expiry_scan_interval: Duration,
    /// How much longer than usual a session lasts after the election of a new leader.
    pub election_extension: Duration,
    /// Whether any message is a sign of life, or only a renewal.
    pub any_message_renews: bool,
    /// How long a lock is held back after its holder has failed.
    pub lock_delay: Duration,
    /// How long a waiter sleeps each time it finds the lock held back. Zero if it is woken.
    pub lock_delay_retry_interval: Duration,
    /// How much longer than its lease the service keeps a silent session.
    pub grace_period: Duration,
    /// Whether a holder watches its lock, and so hears at once that it has lost it.
    pub holder_watches: bool,
    /// Whether a client gets its token with the lock, and the lock without asking again. Otherwise
    /// it gets its token when it joins the queue, and asks whether its turn has come.
    pub token_comes_with_grant: bool,
    /// Whether a client goes on watching the one before it when its own session is over.
    pub watch_outlives_session: bool,
    /// Whether a waiter whose turn has come must still have its place in the queue.
    pub rechecks_ownership: bool,
    /// What happens to the connections of clients when the leader is lost.
    pub on_leader_loss: ConnectionPolicy,
    /// When a client's library says that it has lost touch, if it ever does.
    pub disconnect_timeout: Option<SilenceTimeout>,
    /// When the client’s library assumes that the session is lost.
    pub session_loss_timeout: SilenceTimeout,
    /// For how long a holder puts up with refused requests. `None`: they count as silence.
    pub error_retry_window: Option<Duration>,
}

impl SessionRules {
    /// When a session ends if its client was last heard from at `now`, by the clock of the service.
    pub fn session_deadline(&self, now: Time, lease: Duration) -> Time {
        if self.expiry_bucket.is_zero() {
            return now + lease + self.grace_period;
        }
        // One microsecond more makes a time on the boundary fall into the bucket after it.
        (now + lease + self.grace_period + Duration::from_micros(1)).round_up(self.expiry_bucket)
    }

    /// When the service finds out that a deadline has passed.
    pub fn expiry_detected_at(&self, deadline: Time) -> Time {
        deadline.round_up(self.expiry_scan_interval)
    }
}

/// What happens to the connections of clients when the leader is lost.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ConnectionPolicy {
    /// They stay open when the leader is lost. The next leader gets the requests late.
    KeepOpen,
    /// Servers without a leader close them. A client whose connection is closed, or that has heard
    /// nothing for too long, waits at random for up to this long before it connects again.
    Close {
        /// How long at the most.
        max_backoff: Duration,
    },
}

impl ConnectionPolicy {
    /// The longest wait before a client connects again.
    pub fn max_reconnect_backoff(self) -> Duration {
        match self {
            ConnectionPolicy::KeepOpen => Duration::ZERO,
            ConnectionPolicy::Close { max_backoff } => max_backoff,
        }
    }
}

/// When a client's library draws a conclusion from silence.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SilenceTimeout {
    /// Since when the silence counts.
    pub origin: TimeoutOrigin,
    /// How many thirds of the lease it lasts.
    pub lease_thirds: u64,
    /// How much longer.
    pub extra: Duration,
    /// How often the library looks. Zero if it notices at once.
    pub check_interval: Duration,
}

/// Since when a silence counts.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TimeoutOrigin {
    /// Since the last request was sent that was answered.
    RequestSent,
    /// Since its answer came.
    ReplyReceived,
}

impl SilenceTimeout {
    /// The deadline. `sent` is when the last request that got an answer was sent, `heard` when that
    /// answer came.
    pub fn deadline(&self, sent: Time, heard: Time, lease: Duration) -> Time {
        let since = match self.origin {
            TimeoutOrigin::RequestSent => sent,
            TimeoutOrigin::ReplyReceived => heard,
        };
        (since + lease * self.lease_thirds / 3 + self.extra).round_up(self.check_interval)
    }
}

/// The rules of a service whose servers hold keys.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct KeyRules {
    /// What a client takes off its lease for clocks that run at different rates.
    pub drift_allowance: Duration,
    /// How long a client waits for a server that does not answer. On a slow network it is longer.
    pub request_timeout: Duration,
    /// Whether a client that gives the lock back asks again until every server has answered.
    pub retries_release: bool,
    /// Whether each new holder increments a counter, for a token.
    pub issues_tokens: bool,
    /// Whose key a release deletes.
    pub release: ReleaseMode,
    /// What a renewal does with a key that is not the client's own.
    pub renew_mode: RenewMode,
    /// How far the replica is behind, if there is one.
    pub replication_lag: Option<Duration>,
    /// Whether each client computes and compares expiries by its own clock.
    pub uses_client_clocks: bool,
    /// Whether the server keeps a released key until the minimum hold is over. Otherwise the client
    /// has to put off its release.
    pub enforces_min_hold: bool,
    /// Whether a client that gets no answer releases the key that it may have set.
    pub releases_after_timeout: bool,
    /// How a waiter asks again.
    pub polling: PollingPolicy,
    /// Whether the lock is granted only once for each period of a job.
    pub is_once_per_period: bool,
}

/// How a client asks again for a key that is taken.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PollingPolicy {
    /// The wait between two tries, before its random part.
    pub retry_delay: Duration,
    /// After how many tries it gives up. `None`: never.
    pub max_attempts: Option<u32>,
    /// Whether it always draws the longest wait.
    pub worst_case_backoff: bool,
}

impl PollingPolicy {
    /// A waiter that retries every 200 ms, and never gives up.
    pub const DEFAULT: PollingPolicy = PollingPolicy {
        retry_delay: Duration::from_millis(200),
        max_attempts: None,
        worst_case_backoff: false,
    };
}

/// The rules of a lock that is a record.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RecordRules {
    /// Whether a waiter draws the waits that delay its takeover most.
    pub worst_case_backoff: bool,
    /// How many times as often as usual a waiter reads the record.
    pub polls_per_interval: u64,
    /// Whose name a release clears.
    pub release: ReleaseMode,
}

impl RecordRules {
    /// How long a client with this deadline for renewals waits for a request that hangs.
    pub fn request_timeout(deadline: Duration) -> Duration {
        (deadline / 2).max(Duration::from_secs(1))
    }

    /// How much longer than its interval a waiter may wait between two tries, at random.
    pub fn max_jitter(interval: Duration) -> Duration {
        interval * 6 / 5
    }
}

/// The rules of a lock that lives as long as a connection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionRules {
    /// How long the server keeps the connection of a host that does not answer.
    pub keepalive: Duration,

    /// Whether each statement may run on another connection of a pool.
    pub is_pooled: bool,
}

enumerable! {
    /// How carefully a script changes a key that may be somebody else's by now.
    pub enum ReleaseMode {
        /// It compares the key's value with its own first.
        Safe,
        /// It does not look.
        Naive,
    }
}

enumerable! {
    /// What a renewal does with a key that is not the client's own any more.
    pub enum RenewMode {
        /// It fails.
        Safe,
        /// It sets the key anew if that is gone, and fails if it is somebody else's.
        Naive,
        /// It gives the key more time without looking whose it is, and fails if the key is gone.
        Blind,
    }
}
