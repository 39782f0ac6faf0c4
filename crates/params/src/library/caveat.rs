//! The types of a library's caveats, and the conditions that several libraries share.
//!
//! A condition must be true with the default settings of a library and its server, and be about
//! something that no file shows. Any other behavior is modeled, is a setting, or is not checked.

use locksim_model::Setup;

/// A limit that can have conditions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LimitKind {
    /// The longest work.
    Work,
    /// The scheduler skew that does not repeat a job.
    Skew,
    /// The pause tolerance.
    Pause,
    /// The outage tolerance.
    Outage,
    /// The failover time after a crash.
    Failover,
    /// The time for which a partitioned leader overlaps with its successor.
    LeaderOverlap,
}

/// Something that a limit relies on.
#[derive(Debug)]
pub struct Condition {
    /// What is assumed, as a clause without a final period.
    pub clause: &'static str,
    /// The limits that rely on it.
    pub limits: &'static [LimitKind],
    /// Returns whether those limits of a lock do.
    pub applies: fn(&Setup) -> bool,
    /// Whether it is worth a line only to someone who requires one of those limits.
    pub needs_requirement: bool,
}

impl PartialEq for Condition {
    fn eq(&self, other: &Condition) -> bool {
        self.clause == other.clause
    }
}

impl Condition {
    pub(super) const ALWAYS: Condition =
        Condition { clause: "", limits: &[], applies: |_| true, needs_requirement: false };
}

/// The condition of a cron job's figures that count in scheduled runs, unless its skew is stated.
pub const ALIGNED_TIMERS: Condition =
    Condition { clause: "the timers fire almost together", ..Condition::ALWAYS };

pub(super) const STOPS_WHEN_TOLD: Condition = Condition {
    clause: "your code stops working as soon as it learns that the lock is lost",
    limits: &[LimitKind::LeaderOverlap],
    applies: |lock| lock.client_rules.keys().reports_expiry,
    ..Condition::ALWAYS
};

/// Nothing repeats a release that has failed.
pub(super) const SPARED_RELEASE: Condition = Condition {
    clause: "the holder does not release the lock during the outage (a failed release leaves it held)",
    limits: &[LimitKind::Outage],
    applies: |lock| !lock.has_renewals(),
    ..Condition::ALWAYS
};

/// `maxmemory-policy` is `noeviction` in `redis.conf`. Other policies evict keys that have an expiry.
pub const NO_EVICTION: Condition = Condition {
    clause: "Redis does not evict the key (check maxmemory-policy, because ElastiCache and Azure come with volatile-lru)",
    limits: &[LimitKind::Work],
    applies: |lock| lock.profile().expires(),
    needs_requirement: true,
};

/// Something that a real library or service does, and the model does not. Each was confirmed in the
/// source of the version that is modeled, or else in that of its link.
#[derive(Debug)]
pub struct Omission {
    /// What it does.
    pub text: &'static str,
    /// The start of the address of a file or a page that shows it.
    base: &'static str,
    /// The rest of that address.
    path: &'static str,
}

impl Omission {
    /// Returns the address of the file or the page that shows the omission.
    pub fn source_url(&self) -> String {
        [self.base, self.path].concat()
    }

    /// Returns the name of that file, or for a page, that of its site.
    pub fn source_label(&self) -> &'static str {
        match self.base.strip_prefix("https://github.com/") {
            Some(_) => self.path.rsplit('/').next().unwrap_or_default(),
            None => self.base.split('/').nth(2).unwrap_or_default(),
        }
    }
}

pub(super) const fn omission(
    base: &'static str,
    path: &'static str,
    text: &'static str,
) -> Omission {
    Omission { text, base, path }
}
