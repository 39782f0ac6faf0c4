//! A client's connection to the lock service: its timeouts, and what it retries.
//!
//! All four protocols read the same `ClientConnection`. Each service has an idealized one, which a
//! client library replaces with its real defaults and with whatever keys a URL states.

use super::backoff::{ExponentialBackoff, ReconnectBackoff, Retransmission};
use crate::random::{Backoff, Random};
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
    /// `None` if only the lock protocol ever replaces it.
    pub silence_timeout: Option<Duration>,
    /// How long an attempt to replace a silent connection takes to fail.
    pub connect_timeout: Duration,
    /// The wait before a new connection.
    pub reconnect: ReconnectBackoff,
    /// When TCP resends what a partition has dropped, unless the transport is ideal.
    pub retransmission: Retransmission,
    /// How often the client itself resends a request that has failed.
    pub resends: Resends,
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
        connect_timeout: Duration::ZERO,
        reconnect: ReconnectBackoff::IMMEDIATE,
        retransmission: Retransmission::Doubling,
        resends: Resends::NONE,
        on_error: RequestErrorPolicy::LikeDenial,
        renewal_retry: RenewalRetry::OnTimeout,
        watch_retry: None,
    };

    /// Returns whether a connection that has gone silent also holds up the client's later requests. A
    /// pool would have other connections, but the client waits forever if nothing times out.
    pub fn stays_silent(&self) -> bool {
        match self.transport {
            Transport::Ideal => false,
            Transport::LongLived => true,
            Transport::ReplacedOnTimeout | Transport::PerRequest => {
                self.request_timeout == RequestTimeout::NONE
            }
        }
    }

    /// Returns whether a driver reconnects in the background, so that the lock library sees no refusal.
    pub fn queues_requests(&self) -> bool {
        matches!(self.reconnect, ReconnectBackoff::Exponential(_))
    }

    /// Returns whether chance decides how soon the client reaches the service after an outage.
    pub fn recovers_at_random(&self) -> bool {
        self.queues_requests() || self.silence_timeout.is_some() || self.resends.is_random()
    }

    /// Returns how long it takes to replace a connection that has been silent for `elapsed`, if new
    /// connections have been silent too until now. Returns `None` if it is never replaced.
    pub(crate) fn time_to_replace(
        &self,
        elapsed: Duration,
        random: &mut Random,
    ) -> Option<Duration> {
        let detection = self.silence_timeout?.saturating_sub(elapsed);
        // The timeout is an upper limit, so at worst the client has noticed early and tried in vain.
        if !detection.is_zero() && random.backoff != Backoff::Longest {
            return Some(detection);
        }
        let failures = elapsed.as_micros().checked_div(self.connect_timeout.as_micros());
        let backoff = self.reconnect.after(failures.unwrap_or_default() as u32);
        Some(detection.max(random.backoff_up_to(self.connect_timeout) + backoff.draw(random)))
    }

    /// Returns how long a message still takes once a partition heals, which has dropped it for `elapsed`.
    /// A client that replaces its silent connection sooner sends it on the new one.
    pub(crate) fn time_to_retransmit(&self, elapsed: Duration) -> Duration {
        let wait = self.retransmission.time_to_next_attempt(elapsed);
        match self.silence_timeout {
            Some(timeout) if self.transport == Transport::LongLived => {
                wait.min(timeout.saturating_sub(elapsed))
            }
            _ => wait,
        }
    }

    /// Returns the connection with the quickest retries that a real client can make. By default, it
    /// describes the slowest.
    pub(crate) fn best_case(self) -> ClientConnection {
        // Quick retries stand for a hung request that is answered as soon as the service recovers.
        let renewal_retry = match self.renewal_retry {
            RenewalRetry::After(_) | RenewalRetry::NextInterval(_) => RenewalRetry::OnTimeout,
            other => other,
        };
        let retransmission = Retransmission::Immediate;
        ClientConnection { acquire_timeout: None, retransmission, renewal_retry, ..self }
    }
}

/// How a client library uses its connections to the lock service, which decides what a delayed or
/// lost message does to later messages.
///
/// On a real connection, TCP retransmits a message that a partition has dropped. It does so at its
/// next attempt after the partition heals, unless the client has closed that connection by then.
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
    /// The client waits forever.
    pub const NONE: RequestTimeout = RequestTimeout::After(Duration::FOREVER);

    /// Returns the timeout of a client that has this renewal deadline.
    pub fn for_deadline(self, deadline: Duration) -> Duration {
        match self {
            RequestTimeout::After(timeout) => timeout,
            RequestTimeout::HalfDeadline => (deadline / 2).max(Duration::from_secs(1)),
        }
    }
}

/// How often a key store's client resends a request that has failed, before the lock library hears of it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Resends {
    /// The number of resends if the request times out.
    pub after_timeout: u32,
    /// The number of resends if it is refused.
    pub after_error: u32,
    /// The wait before each of them.
    pub backoff: ExponentialBackoff,
    /// Whether a request for the lock is resent too.
    pub includes_acquire: bool,
}

impl Resends {
    /// No request is resent.
    pub const NONE: Resends = Resends {
        after_timeout: 0,
        after_error: 0,
        backoff: ExponentialBackoff::constant(Duration::ZERO),
        includes_acquire: false,
    };

    /// Returns whether chance decides when a request is resent.
    pub fn is_random(&self) -> bool {
        self.after_timeout.max(self.after_error) > 0 && self.backoff.after(1).is_random()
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
    /// The client sleeps for a renewal interval after the failure.
    AfterInterval,
    /// The client retries any failure, even a denial. It reports the loss only when its lease has
    /// expired before the next try, so a try that hangs delays the report beyond the expiry.
    UntilExpiry,
    /// The client stops renewing, and does not notify the application.
    Never,
}
