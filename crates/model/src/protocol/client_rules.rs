//! How a real client library deviates from the standard client of its protocol.

use crate::time::Duration;

/// The timing and failure handling of a client library, specific to its protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ClientRules {
    /// The client that the service's documentation describes, with exact timers.
    Standard,
    /// A client of a session-based service.
    Sessions(SessionClientRules),
    /// A client of a key-based service.
    Keys(KeyClientRules),
}

/// The behavior of a client library that holds its lock through a session.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SessionClientRules {
    /// The longest delay between a renewal being due and being sent. The model always applies it.
    pub renewal_delay: Duration,
    /// The backoff before a reconnection, in addition to the service's random backoff.
    pub reconnect_delay: Duration,
    /// How long before the renewal deadline the client may already stop retrying.
    pub deadline_margin: Duration,
    /// Whether a reply is ignored once the renewal deadline has passed, for example after a pause.
    pub ignores_late_replies: bool,
    /// The longest time that the first waiter takes to acquire a lock that has become free.
    pub takeover_delay: Duration,
    /// Whether a leader stops leading while its session is in doubt, and resumes if it survives.
    pub suspends_leadership: bool,
    /// Whether the client times the session's expiry from when it noticed the disconnection, rather
    /// than from its last contact with the service.
    pub times_expiry_from_disconnect: bool,
    /// Whether a waiter whose session has expired rejoins the queue automatically.
    pub requeues_on_expiry: bool,
}

impl SessionClientRules {
    /// The rules of the standard client.
    pub const STANDARD: SessionClientRules = SessionClientRules {
        renewal_delay: Duration::ZERO,
        reconnect_delay: Duration::ZERO,
        deadline_margin: Duration::ZERO,
        ignores_late_replies: false,
        takeover_delay: Duration::ZERO,
        suspends_leadership: false,
        times_expiry_from_disconnect: false,
        requeues_on_expiry: false,
    };
}

/// The behavior of a client library that holds its lock as a key with a TTL.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct KeyClientRules {
    /// The longest delay between a renewal being due and being sent. The model always applies it.
    pub renewal_delay: Duration,
    /// The remaining lease at which the client renews. `None` means the service's default interval.
    pub renewal_threshold: Option<Duration>,
    /// The retry policy for a renewal that gets no reply.
    pub renewal_retry: RenewalRetry,
    /// The longest delay after a pause before the overdue renewal is sent.
    pub resume_delay: Duration,
    /// The largest random deviation, in either direction, from the delay between two attempts to
    /// acquire the lock. `None` adds up to a quarter of that delay.
    pub retry_jitter: Option<Duration>,
    /// The timeout of a request. `None` means the service's default.
    pub request_timeout: Option<Duration>,
    /// Whether the client skips the cleanup after a request times out: it neither retries a release
    /// nor deletes a key that it may have set.
    pub skips_cleanup: bool,
}

impl KeyClientRules {
    /// The rules of the standard client.
    pub const STANDARD: KeyClientRules = KeyClientRules {
        renewal_delay: Duration::ZERO,
        renewal_threshold: None,
        renewal_retry: RenewalRetry::OnTimeout,
        resume_delay: Duration::ZERO,
        retry_jitter: None,
        request_timeout: None,
        skips_cleanup: false,
    };
}

/// When a client retries a renewal that got no reply.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RenewalRetry {
    /// As soon as the request has timed out.
    OnTimeout,
    /// This long after the request was sent.
    After(Duration),
    /// After the renewal interval, or after this duration if it is longer.
    NextInterval(Duration),
    /// Never: the client stops renewing without notifying the application.
    Never,
}

impl ClientRules {
    /// Returns the session rules, which are the standard ones for a client of another protocol.
    pub fn sessions(&self) -> &SessionClientRules {
        match self {
            ClientRules::Sessions(rules) => rules,
            ClientRules::Standard | ClientRules::Keys(_) => &SessionClientRules::STANDARD,
        }
    }

    /// Returns the key rules, which are the standard ones for a client of another protocol.
    pub fn keys(&self) -> &KeyClientRules {
        match self {
            ClientRules::Keys(rules) => rules,
            ClientRules::Standard | ClientRules::Sessions(_) => &KeyClientRules::STANDARD,
        }
    }

    /// Returns the longest delay between a renewal being due and being sent.
    pub fn renewal_delay(&self) -> Duration {
        match self {
            ClientRules::Standard => Duration::ZERO,
            ClientRules::Sessions(rules) => rules.renewal_delay,
            ClientRules::Keys(rules) => rules.renewal_delay,
        }
    }

    /// Returns these rules with the shortest retry and takeover delays that the library can have.
    /// The rules themselves state the worst case.
    #[must_use]
    pub fn best_case(mut self) -> ClientRules {
        match &mut self {
            ClientRules::Standard => {}
            ClientRules::Sessions(rules) => {
                rules.deadline_margin = Duration::ZERO;
                rules.takeover_delay = Duration::ZERO;
            }
            ClientRules::Keys(rules) => {
                rules.resume_delay = Duration::ZERO;
                if rules.renewal_retry != RenewalRetry::Never {
                    rules.renewal_retry = RenewalRetry::OnTimeout;
                }
            }
        }
        self
    }
}
