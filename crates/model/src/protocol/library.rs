//! How the client of a real library differs from the textbook client of its service.

use crate::time::Duration;

/// The timing of a client library, and its reactions to trouble.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ClientRules {
    /// How long before the end of its lease it renews. `None`: after the service's usual interval.
    pub renews_before_end: Option<Duration>,
    /// How much later than due a renewal can be sent. The model always takes the worst.
    pub lateness: Duration,
    /// How long after a freeze it can take until the overdue renewal of a key gets through.
    pub wake_delay: Duration,
    /// What follows a renewal of a key that gets no answer.
    pub after_failure: AfterFailure,
    /// How much sooner or later than `retry` a waiter asks again, at random. `None`: up to a quarter
    /// later.
    pub retry_jitter: Option<Duration>,
    /// How long it sleeps before it connects again, besides the service's random wait.
    pub reconnect_delay: Duration,
    /// How much sooner than its deadline it can give a renewal up.
    pub gives_up_early: Duration,
    /// Whether an answer counts for nothing once the deadline is over, as after a freeze.
    pub is_deadline_final: bool,
    /// How long a waiter whose turn has come can take before it takes the lock.
    pub takeover_delay: Duration,
    /// Whether a leader stops as soon as it is not sure of its session, and leads again if that is still
    /// there.
    pub suspends_leader: bool,
    /// Whether a holder that has lost touch gives its session up only a whole lease after that.
    pub times_loss_from_doubt: bool,
    /// Whether a waiter that has lost its session queues again by itself.
    pub queues_again: bool,
    /// How long it waits for an answer about a key. `None`: as the service's usual client does.
    pub timeout: Option<Duration>,
    /// Whether it leaves a key alone after a request without an answer. It then neither repeats a
    /// release, nor deletes a key that it may have set.
    pub leaves_key: bool,
}

/// What a client does when a renewal gets no answer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum AfterFailure {
    /// It repeats the renewal as soon as its request has timed out.
    Repeat,
    /// It repeats the renewal this long after it was sent.
    RepeatAfter(Duration),
    /// It repeats the renewal after the usual interval, but not sooner than this.
    NextInterval(Duration),
    /// It never renews again, and tells nobody.
    Stop,
}

impl ClientRules {
    /// The client that the documentation of a service describes. Its timers are exact.
    pub const TEXTBOOK: ClientRules = ClientRules {
        renews_before_end: None,
        lateness: Duration::ZERO,
        wake_delay: Duration::ZERO,
        after_failure: AfterFailure::Repeat,
        retry_jitter: None,
        reconnect_delay: Duration::ZERO,
        gives_up_early: Duration::ZERO,
        is_deadline_final: false,
        takeover_delay: Duration::ZERO,
        suspends_leader: false,
        times_loss_from_doubt: false,
        queues_again: false,
        timeout: None,
        leaves_key: false,
    };

    /// The same library at its best. The model takes the worst of each wait that chance decides.
    #[must_use]
    pub fn luckiest(self) -> ClientRules {
        let after_failure = match self.after_failure {
            AfterFailure::Stop => AfterFailure::Stop,
            AfterFailure::Repeat | AfterFailure::RepeatAfter(_) | AfterFailure::NextInterval(_) => {
                AfterFailure::Repeat
            }
        };
        ClientRules {
            after_failure,
            wake_delay: Duration::ZERO,
            gives_up_early: Duration::ZERO,
            takeover_delay: Duration::ZERO,
            ..self
        }
    }
}
