//! The interface between an application and its lock library: options and events.

use super::client_connection::ClientConnection;
use super::client_rules::ClientRules;
use crate::context::Context;
use crate::counter::counters;
use crate::event::{AbortReason, SkipReason};
use crate::event_queue::Timer;
use crate::node::{ClientId, LockValue, Token};
use crate::time::{Duration, Time};

/// The time between two sends of a request, by a loop that retries promptly or by TCP.
pub const RESEND_INTERVAL: Duration = Duration::from_millis(500);

/// The options with which an application uses its lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct LockOptions {
    /// The lease that the service grants.
    pub lease: Duration,
    /// Whether the client needs the lock, rather than skipping a scheduled job without it.
    pub is_blocking: bool,
    /// Whether the client runs a scheduled job, and waits for its lock before it skips the job.
    pub job_waits: bool,
    /// Whether the client holds the lock until it is canceled, rather than for one unit of work.
    pub holds_until_canceled: bool,
    /// Whether the client releases the lock when it is canceled or shut down.
    pub releases_on_cancel: bool,
    /// Whether the client renews the lease while it holds the lock.
    pub renews: bool,
    /// Whether the client rejects a grant that arrives after its lease has expired.
    pub checks_validity: bool,
    /// The time between renewals.
    pub renewal_interval: Duration,
    /// How long the client retries a renewal before it treats the lock as lost, if there is a
    /// limit.
    pub renewal_deadline: Option<Duration>,
    /// How long after `renewal_deadline` a client that resumes still reads a reply, if there is a
    /// limit.
    pub late_reply_grace: Option<Duration>,
    /// How long the client tries to release the lock, if there is a limit.
    pub release_timeout: Option<Duration>,
    /// The [request timeout](ClientConnection::request_timeout) with this client's renewal deadline.
    pub request_timeout: Duration,
    /// The maximum one-way message latency in the absence of faults.
    pub max_latency: Duration,
    /// How the client library deviates from the standard client.
    pub client_rules: ClientRules,
    /// How the client connects to the service.
    pub connection: ClientConnection,
}

impl LockOptions {
    /// Returns how long the client waits for a reply: its request timeout, or longer on a slow network.
    pub fn reply_timeout(&self) -> Duration {
        self.request_timeout.max(round_trip_timeout(self.max_latency))
    }

    /// Returns the time between two sends of a request that the client retries promptly.
    pub fn resend_interval(&self) -> Duration {
        resend_interval(self.max_latency)
    }
}

/// Returns the [`RESEND_INTERVAL`], or a longer time on a slow network.
pub fn resend_interval(max_latency: Duration) -> Duration {
    RESEND_INTERVAL.max(round_trip_timeout(max_latency))
}

/// Returns the shortest timeout that lets a round trip complete: 2.5 times the one-way latency.
pub fn round_trip_timeout(max_latency: Duration) -> Duration {
    max_latency * 5 / 2
}

/// An event that the lock protocol reports to the application.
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
        /// The delay before the next attempt.
        retry_in: Duration,
    },
    /// A scheduled job's request has failed, so it skips this run. It has nothing to release.
    Skipped(SkipReason),
    /// The library has lost contact with the service, so the session may have expired.
    InDoubt,
    /// The client has lost the lock that it held.
    Lost {
        assumed: bool,
    },
    /// The client stopped waiting, and will not acquire the lock in this attempt.
    WaitFailed(AbortReason),
    /// A non-blocking attempt failed, and may have left a session that must be closed.
    TryLockFailed(SkipReason),
    Released,
}

/// The time, if any, at which a holder whose renewals keep failing treats the lock as lost.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct RenewalDeadline(Option<Time>);

counters!(RenewalDeadline { 0 });

impl RenewalDeadline {
    /// Starts the deadline when a renewal is sent. Retries do not extend it.
    pub fn start(&mut self, client: ClientId, options: &LockOptions, context: &mut Context) {
        if self.0.is_none()
            && let Some(deadline) = options.renewal_deadline
        {
            self.set(client, context.now + deadline, context);
        }
    }

    /// Sets the deadline to `at`. It fires unless a renewal succeeds first.
    pub fn set(&mut self, client: ClientId, at: Time, context: &mut Context) {
        self.0 = Some(at);
        context.set_timer(client, at, Timer::RenewDeadline);
    }

    /// Cancels the deadline, because a renewal has succeeded or is no longer needed.
    pub fn clear(&mut self) {
        self.0 = None;
    }

    /// Returns whether the deadline is set and has passed.
    pub fn has_passed(self, now: Time) -> bool {
        self.0.is_some_and(|at| at <= now)
    }
}
