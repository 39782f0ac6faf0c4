//! What a program tells its lock library, and what it hears back.

use super::client_rules::ClientRules;
use crate::context::Context;
use crate::event::{AbortReason, SkipReason};
use crate::event_queue::Timer;
use crate::node::{ClientId, LockValue, Token};
use crate::time::{Duration, Time};

/// How long a client waits for an answer that it cannot do without, before it repeats the question.
pub const REPLY_TIMEOUT: Duration = Duration::from_millis(500);

/// How a program uses its lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct LockOptions {
    /// The lease that the service grants.
    pub lease: Duration,
    /// Whether it waits for a lock that is taken. Otherwise it tries once.
    pub is_blocking: bool,
    /// Whether it keeps the lock until it is cancelled, and not only for one piece of work.
    pub holds_until_canceled: bool,
    /// Whether it releases the lock when it is cancelled or shut down.
    pub releases_on_cancel: bool,
    /// Whether it renews the lease while it holds the lock.
    pub renews: bool,
    /// The time between two renewals.
    pub renewal_interval: Duration,
    /// How long it tries to renew before it gives up, if it has a deadline.
    pub renewal_deadline: Option<Duration>,
    /// How long it waits for a request that hangs, if its protocol can tell that from a lost one.
    pub request_timeout: Duration,
    /// The longest time that a message takes without a fault.
    pub max_latency: Duration,
    /// How its library deviates from the standard client.
    pub client_rules: ClientRules,
}

/// How long a client waits for an answer: [`REPLY_TIMEOUT`], but longer on a slow network.
pub fn reply_timeout(longest_trip: Duration) -> Duration {
    timeout_covering_round_trip(REPLY_TIMEOUT, longest_trip)
}

/// A timeout that leaves room for a question and its answer.
pub fn timeout_covering_round_trip(usual: Duration, longest_trip: Duration) -> Duration {
    usual.max(longest_trip * 5 / 2)
}

/// What the protocol with the lock service has found out.
pub enum LockEvent {
    Acquired {
        token: Option<Token>,
        value: Option<LockValue>,
        until: Time,
    },
    Renewed {
        until: Time,
    },
    Denied {
        grants: u8,
        replies: u8,
        retry_in: Duration,
    },
    /// The library has lost touch with the service.
    InDoubt,
    /// The lock that the client held is lost.
    Lost {
        assumed: bool,
    },
    /// The client has waited, and will not get the lock in this attempt.
    WaitFailed(AbortReason),
    /// The only try has failed, and may have left a session that has to be closed.
    TryLockFailed(SkipReason),
    Released,
}

/// When a holder whose renewals get no answer gives up, if it has a deadline.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct RenewalDeadline(Option<Time>);

impl RenewalDeadline {
    /// A renewal is sent. Its repetitions do not move the deadline.
    pub fn start(&mut self, client: ClientId, options: &LockOptions, context: &mut Context) {
        if let Some(deadline) = options.renewal_deadline.filter(|_| self.0.is_none()) {
            self.set(client, context.now + deadline, context);
        }
    }

    /// The holder gives up at `at`, unless a renewal succeeds before.
    pub fn set(&mut self, client: ClientId, at: Time, context: &mut Context) {
        self.0 = Some(at);
        context.set_timer(client, at, Timer::RenewDeadline);
    }

    /// A renewal has succeeded, or none is needed any more.
    pub fn clear(&mut self) {
        self.0 = None;
    }

    /// Whether it is time to give up.
    pub fn has_passed(self, now: Time) -> bool {
        self.0.is_some_and(|at| at <= now)
    }
}
