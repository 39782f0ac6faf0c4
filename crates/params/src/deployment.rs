//! Facts about a deployment that no run simulates, but on which a lock's limits depend.

use locksim_model::Duration;

use crate::{keyword_enum, ranges};

keyword_enum! {
    /// Which servers see the locks in Laravel's cache.
    CacheScope {
        /// All servers use the same store.
        Shared = "shared",
        /// Each server has a store of its own, such as a file or an SQLite database.
        Local = "local",
        /// Each process has a store of its own, and every run of the scheduler is a new process.
        Process = "process",
    }
}

/// The facts about a deployment. `None` means that one is not stated.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Deployment {
    /// Whether a second instance is ready to take over from a leader.
    pub has_standby: Option<bool>,
    /// Patroni's `primary_start_timeout`.
    pub start_timeout: Duration,
    /// Which servers share Laravel's cache.
    pub cache: Option<CacheScope>,
    /// The number of threads of Spring's scheduler.
    pub scheduler_threads: u32,
    /// The number of methods that Spring's scheduler runs.
    pub scheduled_jobs: Option<u32>,
    /// PostgreSQL's `client_connection_check_interval`, where zero turns the check off.
    pub query_check: Duration,
    /// PostgreSQL's `tcp_user_timeout`, where zero leaves it to the kernel.
    pub user_timeout: Duration,
}

impl Deployment {
    /// The defaults of each product, without any fact that has none.
    pub const DEFAULT: Deployment = Deployment {
        has_standby: None,
        start_timeout: Duration::from_secs(300),
        cache: None,
        scheduler_threads: 1,
        scheduled_jobs: None,
        query_check: Duration::ZERO,
        user_timeout: Duration::ZERO,
    };

    /// Returns whether Laravel's cache is known not to reach other servers.
    pub fn has_private_cache(self) -> bool {
        self.cache.is_some_and(|cache| cache != CacheScope::Shared)
    }

    /// Returns whether a scheduled job is known to share its thread with another.
    pub fn lacks_thread(self) -> bool {
        self.scheduled_jobs > Some(self.scheduler_threads)
    }

    /// Clamps every number to its range.
    pub(crate) fn clamped(self) -> Deployment {
        let longest = *ranges::SERVER_TIMEOUT.end();
        let count = |count: u32| count.clamp(*ranges::JOBS.start(), *ranges::JOBS.end());
        Deployment {
            start_timeout: self.start_timeout.min(longest),
            scheduler_threads: count(self.scheduler_threads),
            scheduled_jobs: self.scheduled_jobs.map(count),
            query_check: self.query_check.min(longest),
            user_timeout: self.user_timeout.min(longest),
            ..self
        }
    }
}
