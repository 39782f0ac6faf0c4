//! One request of a key store's client, from its first send to its last reply.

use crate::counter::counters;
use crate::node::Token;
use crate::protocol::MAX_GROWTH_STEPS;
use crate::protocol::client_connection::Resends;
use crate::random::{Backoff, Random};
use crate::time::{Duration, Time};

/// What a request asks for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Operation {
    Acquire,
    Renew,
    Release,
}

/// What the client does next if no further reply arrives.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RoundTimer {
    /// It stops waiting for the replies.
    Timeout,
    /// It sends the request again.
    Resend,
}

/// A round of requests: the same request, sent to all servers in parallel.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Round {
    pub operation: Operation,
    /// When the request was first sent, which identifies it.
    pub sent_at: Time,
    /// When it was last sent.
    pub resent_at: Time,
    /// The number of resends, up to [`MAX_GROWTH_STEPS`].
    pub resends: u32,
    pub timer: RoundTimer,
    /// When `timer` is due, which can be [`Time::NEVER`].
    pub due_at: Time,
    /// The servers that have replied, as a bit mask. `succeeded` and `failed` use the same layout.
    pub replied: u8,
    pub succeeded: u8,
    /// The servers that returned an error. They do not count as having replied.
    pub failed: u8,
    /// The fencing token that the server issued with the grant.
    pub token: Option<Token>,
    /// The remaining TTL of the holder's key, if the client has subscribed to its release.
    pub expires_in: Option<Duration>,
}

counters!(Round { sent_at, resent_at, due_at });

impl Round {
    /// Creates a round that is sent at `now`, and waits for its replies for `timeout`.
    pub fn new(operation: Operation, now: Time, timeout: Duration) -> Round {
        Round {
            operation,
            sent_at: now,
            resent_at: now,
            resends: 0,
            timer: RoundTimer::Timeout,
            due_at: now + timeout,
            replied: 0,
            succeeded: 0,
            failed: 0,
            token: None,
            expires_in: None,
        }
    }

    /// Returns whether each of `servers` has replied or returned an error.
    pub fn has_all_responses(&self, servers: u8) -> bool {
        (self.replied | self.failed).count_ones() == u32::from(servers)
    }

    /// Returns when the request is resent to the servers that have not replied, or `None` if the client
    /// has no resend left.
    ///
    /// The worst case after an error is the shortest wait, because it uses up the resends soonest.
    pub fn resend_time(
        &self,
        policy: &Resends,
        servers: u8,
        now: Time,
        random: &mut Random,
    ) -> Option<Time> {
        let has_timed_out = !self.has_all_responses(servers);
        let allowed = if has_timed_out { policy.after_timeout } else { policy.after_error };
        let is_resent = policy.includes_acquire || self.operation != Operation::Acquire;
        if !is_resent || self.resends >= allowed || self.replied.count_ones() == servers.into() {
            return None;
        }

        let backoff = policy.backoff.after(self.resends);
        if has_timed_out {
            return Some(now + backoff.draw(random));
        }
        let is_worst_case = random.backoff == Backoff::Longest;
        let wait = if is_worst_case { backoff.shortest() } else { backoff.draw(random) };
        Some(now.max(self.resent_at + wait.max(Duration::from_millis(1))))
    }

    /// Records that the request is sent again at `now`, and waits for its replies for `timeout`.
    pub fn resend(&mut self, now: Time, timeout: Duration) {
        self.resends = (self.resends + 1).min(MAX_GROWTH_STEPS);
        self.resent_at = now;
        self.failed = 0;
        self.timer = RoundTimer::Timeout;
        self.due_at = now + timeout;
    }
}
