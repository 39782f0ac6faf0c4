//! A client's connection to the lock service: its timeouts, and what it retries.

use std::ops::RangeInclusive;

use crate::random::Random;
use crate::time::Duration;

/// How a client connects to the lock service, in any protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ClientConnection {
    /// How requests share connections.
    pub transport: Transport,
    /// How long a request may go unanswered.
    pub request_timeout: RequestTimeout,
    /// How long the client still accepts a late grant, if that is longer than `request_timeout`.
    pub acquire_timeout: Option<Duration>,
    /// How long a [long-lived](Transport::LongLived) connection stays in use after it has gone silent.
    /// `None` if that is up to the lock protocol.
    pub silence_timeout: Option<Duration>,
    /// The wait before a new connection.
    pub reconnect: ReconnectBackoff,
    /// What the client does when no server replies to an attempt to acquire or release the lock.
    pub on_error: RequestErrorPolicy,
    /// When the client retries a renewal that has failed.
    pub renewal_retry: RenewalRetry,
    /// How long a holder that watches its lock retries after an error, before it treats the lock as
    /// lost. With `None`, an error is handled like a missing reply.
    pub watch_retry: Option<Duration>,
}

impl ClientConnection {
    /// A connection that never breaks, and on which a client resends a request after 0.5 s.
    pub const IDEAL: ClientConnection = ClientConnection {
        transport: Transport::Ideal,
        request_timeout: RequestTimeout::After(Duration::from_millis(500)),
        acquire_timeout: None,
        silence_timeout: None,
        reconnect: ReconnectBackoff::IMMEDIATE,
        on_error: RequestErrorPolicy::LikeDenial,
        renewal_retry: RenewalRetry::OnTimeout,
        watch_retry: None,
    };

    /// Returns the connection with the quickest retries that a real client can make. By default, it
    /// describes the slowest.
    pub(crate) fn best_case(self) -> ClientConnection {
        // Quick retries stand for a hung request that is answered as soon as the service recovers.
        let renewal_retry = match self.renewal_retry {
            RenewalRetry::After(_) | RenewalRetry::NextInterval(_) => RenewalRetry::OnTimeout,
            other => other,
        };
        ClientConnection { acquire_timeout: None, renewal_retry, ..self }
    }
}

/// How a client library uses its connections to the lock service, which decides what a delayed or
/// lost message does to later messages.
///
/// On a real connection, TCP retransmits a message that a partition has dropped. It arrives one
/// latency after the partition heals, unless the client has closed that connection by then.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Transport {
    /// One idealized connection that never breaks. Later messages queue behind a delayed message,
    /// and are unaffected by a lost one. Only the client resends what a partition has dropped.
    Ideal,
    /// The library replaces a connection when a request on it times out. A delay or loss affects
    /// only that request, and the library waits for its full timeout.
    ReplacedOnTimeout,
    /// The library opens a connection and a transaction for each request. A fault that is waiting for a
    /// message hits that handshake, whatever its direction, so the request takes effect late, or not
    /// at all if it times out. The transaction reads the clock before it commits, so the lease of a
    /// late request counts from when it was sent.
    PerRequest,
    /// The library sends everything on one long-lived connection. Later messages queue behind a
    /// delayed message. TCP cannot skip a lost one, so the connection stays silent until the
    /// library reconnects, if it ever does.
    LongLived,
}

impl Transport {
    /// Returns whether a request reads the server's clock before it commits, and so before it arrives.
    pub(crate) fn has_transactions(self) -> bool {
        self == Transport::PerRequest
    }
}

/// How long a request may go unanswered. The model extends it if the network is too slow for any reply
/// to arrive in time.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RequestTimeout {
    /// This duration.
    After(Duration),
    /// Half of the renewal deadline, but at least a second.
    HalfDeadline,
}

impl RequestTimeout {
    /// Returns the timeout of a client that has this renewal deadline.
    pub fn for_deadline(self, deadline: Duration) -> Duration {
        match self {
            RequestTimeout::After(timeout) => timeout,
            RequestTimeout::HalfDeadline => (deadline / 2).max(Duration::from_secs(1)),
        }
    }
}

/// How long a client waits before it opens a new connection.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ReconnectBackoff {
    shortest: Duration,
    longest: Duration,
}

impl ReconnectBackoff {
    /// No wait.
    pub const IMMEDIATE: ReconnectBackoff =
        ReconnectBackoff::uniform(Duration::ZERO..=Duration::ZERO);

    /// Creates a backoff that is drawn from `range` each time.
    pub const fn uniform(range: RangeInclusive<Duration>) -> ReconnectBackoff {
        ReconnectBackoff { shortest: *range.start(), longest: *range.end() }
    }

    /// Returns the longest wait.
    pub fn longest(self) -> Duration {
        self.longest
    }

    /// Returns whether the wait depends on chance.
    pub(crate) fn is_random(self) -> bool {
        self.shortest < self.longest
    }

    /// Returns the next wait.
    pub(crate) fn draw(self, random: &mut Random) -> Duration {
        self.shortest + random.backoff_up_to(self.longest.saturating_sub(self.shortest))
    }
}

/// What a client does when no server replies to its attempt to acquire or release the lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RequestErrorPolicy {
    /// The client continues as if another client held the lock.
    LikeDenial,
    /// The library retries for a random time, and then throws an exception. The exception ends a
    /// scheduled run or a wait with a time limit. Any other waiter calls the library again.
    Throws {
        /// The shortest time for which the library retries.
        min_retry_time: Duration,
        /// The longest time for which the library retries.
        max_retry_time: Duration,
    },
}

/// When a client retries a renewal that got an error or no reply. If the service denies the renewal,
/// the lock is lost, and only [`RenewalRetry::UntilExpiry`] tries again.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RenewalRetry {
    /// The client retries as soon as the request has timed out.
    OnTimeout,
    /// The client retries this long after it sent the request.
    After(Duration),
    /// The client retries after the renewal interval or this duration, whichever is longer.
    NextInterval(Duration),
    /// The client retries any failure, even a denial. It reports the loss only when its lease has
    /// expired before the next try, so a try that hangs delays the report beyond the expiry.
    UntilExpiry,
    /// The client stops renewing, and does not notify the application.
    Never,
}
