//! How a real client library deviates from the standard client of its protocol.

use crate::time::Duration;

/// The timing and failure handling of a client library that are specific to its protocol. Its timeouts
/// and retries are in a [`ClientConnection`](super::ClientConnection).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ClientRules {
    /// The client that the service's documentation describes, with exact timers.
    Standard,
    /// A client of a session-based service.
    Sessions(SessionClientRules),
    /// A client of a key-based service.
    Keys(KeyClientRules),
    /// A client of a record-based service.
    Record(RecordClientRules),
}

/// When a client stops trying to release its lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReleaseTimeout {
    /// It keeps trying.
    Never,
    /// After this duration.
    After(Duration),
    /// After as long as it tries to renew, if it has a renewal deadline.
    RenewalDeadline,
}

/// What a client does with a grant that arrives after its lease has expired.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum StaleGrant {
    /// It rejects the grant, as the Redlock algorithm requires.
    Rejected,
    /// It works without the lock.
    Accepted,
    /// The library accepts the grant, but an application that times its renewed lease rejects it.
    LeftToApplication,
}

/// The behavior of a client library that holds its lock through a session.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SessionClientRules {
    /// The longest time by which the library sends a renewal late. The model delays every renewal
    /// by this much.
    pub renewal_delay: Duration,
    /// How much earlier than its renewal deadline the client may send its last retry.
    pub deadline_margin: Duration,
    /// How much earlier than its renewal deadline the client may give up instead of reading a reply
    /// that has arrived during a pause. `None` if it reads the reply however late it resumes.
    pub late_reply_margin: Option<Duration>,
    /// The longest time that the first waiter takes to acquire a lock that has become free.
    pub takeover_delay: Duration,
    /// Whether a leader steps down when it loses contact with the service, and leads again if its
    /// session has survived.
    pub suspends_leadership: bool,
    /// Whether the client measures the session timeout from when it noticed the disconnection,
    /// rather than from its last contact with the service.
    pub times_expiry_from_disconnect: bool,
    /// Whether the client measures the renewal interval from when it reads a reply, rather than from
    /// when it sent the request. A reply that was held up then postpones the next renewal.
    pub times_renewal_from_reply: bool,
    /// Whether the library manages one session for the life of the process. It then also has to
    /// reconnect before it can acquire or release, and it replaces a waiter's expired session.
    pub keeps_session: bool,
    /// Whether an application may use one session for several locks in turn, and acquiring one does not
    /// renew it. A run always has a new session, but the limits allow for one that is about to renew.
    pub may_reuse_session: bool,
    /// The longest time after a pause until the library tells the application that the lock may be
    /// lost. The application keeps working in the meantime.
    pub notification_delay: Duration,
    /// How long a request other than a renewal stalls if it arrives during a leader election. Zero
    /// if the next leader handles it.
    pub election_stall: Duration,
    /// How long the client tries to release the lock before it leaves the session to expire.
    pub release_timeout: ReleaseTimeout,
    /// Whether the library answers a denied renewal by acquiring the lock again, and reports the loss only
    /// if the lock is taken.
    pub reacquires_free_lock: bool,
    /// Whether the lock names the client instead of its process, so that a new process takes over the
    /// lock that its predecessor has left behind.
    pub keeps_identity: bool,
}

impl SessionClientRules {
    /// The rules of the standard client.
    pub const STANDARD: SessionClientRules = SessionClientRules {
        renewal_delay: Duration::ZERO,
        deadline_margin: Duration::ZERO,
        late_reply_margin: None,
        takeover_delay: Duration::ZERO,
        suspends_leadership: false,
        times_expiry_from_disconnect: false,
        times_renewal_from_reply: false,
        keeps_session: false,
        may_reuse_session: false,
        notification_delay: Duration::ZERO,
        election_stall: Duration::ZERO,
        release_timeout: ReleaseTimeout::Never,
        reacquires_free_lock: false,
        keeps_identity: false,
    };

    /// Returns whether a waiter polls for the lock, instead of taking it as soon as it is notified.
    pub(crate) fn polls(&self) -> bool {
        !self.takeover_delay.is_zero()
    }
}

/// The behavior of a client library that holds its lock as a key with a TTL.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct KeyClientRules {
    /// The longest time by which the library sends a renewal late. The model delays every renewal
    /// by this much.
    pub renewal_delay: Duration,
    /// How much of the lease is left when the client renews it. With `None`, the client renews at
    /// the service's default interval.
    pub renewal_threshold: Option<Duration>,
    /// With [`RenewalRetry::UntilExpiry`](super::RenewalRetry::UntilExpiry), the longest time for which
    /// an unanswered retry can outlast the lease. The model delays the report of the loss by this much.
    pub last_retry_overrun: Duration,
    /// The longest time that the client takes to send an overdue renewal after it resumes from a
    /// pause.
    pub resume_delay: Duration,
    /// The maximum jitter that is added to or subtracted from the delay between attempts to acquire
    /// the lock. With `None`, the client adds up to a quarter of that delay.
    pub retry_jitter: Option<Duration>,
    /// The longest time by which each of a waiter's attempts comes late. It is drawn once for a wait and
    /// adds up, so even a waiter without jitter can poll at any time after the lock has become free.
    pub polling_drift: Duration,
    /// What the client does about a key that a failed request may have left behind.
    pub cleanup: CleanupPolicy,
    /// Whether a request for the lock succeeds if the key already belongs to the same client.
    pub is_reentrant: bool,
    /// What the client does with a grant that arrives after its lease has expired.
    pub stale_grant: StaleGrant,
    /// Whether a reply is ignored once the request timeout has passed, for example after a pause.
    pub ignores_late_replies: bool,
    /// Whether a waiter sleeps until it is notified of a release or the lease that it last saw has
    /// expired, instead of polling.
    pub subscribes_to_release: bool,
    /// Whether the library's usual call waits for the lock without a limit, even in a scheduled job.
    pub blocks_by_default: bool,
    /// Whether the library tells a leader that its lease has expired.
    pub reports_expiry: bool,
    /// Whether the client waits for the reply of every server, even if a majority has agreed.
    pub awaits_all_servers: bool,
    /// Whether a shutdown interrupts the application at any point, instead of at its next check for
    /// cancellation. During a request, it has no lock to release yet, so the key stays until it expires.
    pub is_interrupted_by_shutdown: bool,
}

impl KeyClientRules {
    /// The rules of the standard client.
    pub const STANDARD: KeyClientRules = KeyClientRules {
        renewal_delay: Duration::ZERO,
        renewal_threshold: None,
        last_retry_overrun: Duration::ZERO,
        resume_delay: Duration::ZERO,
        retry_jitter: None,
        polling_drift: Duration::ZERO,
        cleanup: CleanupPolicy::Background,
        is_reentrant: false,
        stale_grant: StaleGrant::Rejected,
        ignores_late_replies: false,
        subscribes_to_release: false,
        blocks_by_default: false,
        reports_expiry: true,
        awaits_all_servers: true,
        is_interrupted_by_shutdown: false,
    };
}

/// The behavior of a client library that holds its lock through a compare-and-set record.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RecordClientRules {
    /// Whether a new process has the identity of its predecessor, and so renews a record that names
    /// it without waiting for the lease.
    pub keeps_identity: bool,
}

/// What a client does about a key that a failed request may have left behind.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum CleanupPolicy {
    /// The client leaves the key to expire. It neither deletes it after a failed attempt nor
    /// retries a release indefinitely.
    LeaveToExpire,
    /// The client deletes the key without waiting for the replies.
    Background,
    /// The client deletes the key, and waits for the replies before its next attempt.
    Blocking,
}

impl ClientRules {
    /// Returns the rules for a session-based client, or the standard rules if this client uses
    /// another protocol.
    pub fn sessions(&self) -> &SessionClientRules {
        match self {
            ClientRules::Sessions(rules) => rules,
            ClientRules::Standard | ClientRules::Keys(_) | ClientRules::Record(_) => {
                &SessionClientRules::STANDARD
            }
        }
    }

    /// Returns the rules for a key-based client, or the standard rules if this client uses another
    /// protocol.
    pub fn keys(&self) -> &KeyClientRules {
        match self {
            ClientRules::Keys(rules) => rules,
            ClientRules::Standard | ClientRules::Sessions(_) | ClientRules::Record(_) => {
                &KeyClientRules::STANDARD
            }
        }
    }

    /// Returns whether a restarted client takes over the lock of its previous process.
    pub fn keeps_identity(&self) -> bool {
        match self {
            ClientRules::Standard | ClientRules::Keys(_) => false,
            ClientRules::Sessions(rules) => rules.keeps_identity,
            ClientRules::Record(rules) => rules.keeps_identity,
        }
    }

    /// Returns the longest time by which the library sends a renewal late.
    pub fn renewal_delay(&self) -> Duration {
        match self {
            ClientRules::Standard | ClientRules::Record(_) => Duration::ZERO,
            ClientRules::Sessions(rules) => rules.renewal_delay,
            ClientRules::Keys(rules) => rules.renewal_delay,
        }
    }

    /// Returns these rules for a client that has no renewal deadline.
    pub(crate) fn without_deadline(mut self) -> ClientRules {
        if let ClientRules::Sessions(rules) = &mut self {
            rules.deadline_margin = Duration::ZERO;
        }
        self
    }

    /// Returns the best case of these rules, with the shortest possible retry and takeover delays.
    /// By default, the rules describe the worst case.
    pub(crate) fn best_case(mut self) -> ClientRules {
        match &mut self {
            ClientRules::Standard | ClientRules::Record(_) => {}
            ClientRules::Sessions(rules) => {
                rules.deadline_margin = Duration::ZERO;
                rules.late_reply_margin = None;
                rules.takeover_delay = Duration::ZERO;
                rules.notification_delay = Duration::ZERO;
                rules.election_stall = Duration::ZERO;
            }
            ClientRules::Keys(rules) => {
                rules.resume_delay = Duration::ZERO;
                rules.last_retry_overrun = Duration::ZERO;
            }
        }
        self
    }
}
