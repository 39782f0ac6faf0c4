//! How long a client of a key-based lock keeps trying to acquire it.

use super::Setup;
use crate::protocol::Protocol;
use crate::time::Duration;

impl Setup {
    /// Returns whether the clients run a scheduled job that waits for a held lock, instead of skipping
    /// its run after one attempt. A job that claims a key for each period waits only with a time limit.
    pub fn jobs_wait(&self) -> bool {
        let Protocol::Keys(rules) = self.profile().protocol else { return false };
        if !self.workload.kind().is_scheduled() {
            return false;
        }
        match (rules.polling.max_wait, rules.polling.max_attempts) {
            (Some(Duration::ZERO), _) => false,
            (max_wait, _) if rules.is_once_per_period => max_wait.is_some(),
            (_, Some(attempts)) => attempts > 1,
            (Some(_), None) => true,
            (None, None) => self.client_rules.keys().blocks_by_default,
        }
    }

    /// Returns whether the clients run a scheduled job that waits until it has the lock.
    pub fn jobs_wait_forever(&self) -> bool {
        self.jobs_wait() && !self.profile().has_bounded_wait()
    }

    /// Returns the longest time for which a client waits for the lock, without the latency of its
    /// requests. It is [`Duration::FOREVER`] if the client never gives up.
    pub fn longest_wait(&self) -> Duration {
        if self.workload.kind().is_scheduled() && !self.jobs_wait() {
            return Duration::ZERO;
        }

        let profile = self.profile();
        let backoff = *self.polling_range().end();
        let retries = profile.max_attempts().map(|attempts| attempts.saturating_sub(1));
        let limits = [retries.map(|count| backoff * count.into()), profile.max_wait()];
        limits.into_iter().flatten().min().unwrap_or(Duration::FOREVER)
    }
}
