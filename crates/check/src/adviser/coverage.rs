//! Decides which requirements can be checked with what is known about a lock.
//!
//! The key `unmodeled` lists the features of a lock that the model does not simulate, separated by
//! commas:
//!
//! | `unmodeled` | in the text | not checked |
//! | --- | --- | --- |
//! | `read-lock`, `queued-job` | Redisson’s `readLock()`, Laravel’s `job()` | everything |
//! | `error-policy` | Curator’s `connectionStateErrorPolicy` | pauses, outages, split brain |
//! | `provider`, `renewal-options`, `failsafe` | a ShedLock provider other than SQL, redsync’s `WithDriftFactor` and `WithSetNXOnExtend`, Patroni’s `failsafe_mode` | outages |
//! | `additive-renewal` | redis-py’s `extend()` without `replace_ttl=True` | the failover time; with renewal also the work, pauses, outages and split brain |
//! | `renewal-duration` | an `extend()` or `EXPIRE` whose duration is not known to be the lease | the work, pauses, outages, the failover time, split brain |
//! | `thread-local-token` | a redis-py renewal in a text that starts threads, without `thread_local=False` | with renewal, the work, pauses, outages and split brain |
//! | `other-dcs`, `etcd-v2` | Patroni with a `kubernetes`, `consul` or `raft` section, or with `etcd`, whose keys expire by a wall clock, in place of `etcd3` | outages, the failover time |
//! | `session-store` | Patroni on ZooKeeper, which caps `ttl`; the model is of Patroni on etcd | pauses, outages, the failover time, split brain |
//! | `backoff` | a waiter’s own retry delays or time limit, such as redsync’s `WithTimeoutFactor` | `acquire` |
//! | `succession` | a fair lock, a spin lock, a coordinated election | the failover time |
//! | `scheduler` | a call of node-cron, NestJS’s `@Cron` or a similar scheduler anywhere in the text, until the user states `workload` to say whether the lock protects a job | the failover time, unless it is too long anyway |
//! | `no-release` | a `@Scheduled` method that takes a lock, without any release | `skew`, and whether a minimum hold ends before the next run; there is no fix either |
//! | `blocking-job` | a job whose call waits without a time limit, so that every instance runs it in turn: Curator’s `acquire()` or etcd’s `Lock()`, unless `max-wait` sets a limit | `skew`, the minimum hold, the failover time; a cron job also gets the error `waiter-repeats-job` |
//! | `zero-timeout` | a Patroni timeout of 0, which is read as its minimum | nothing; it is an error without a fix |
//! | `rejected-spelling` | a ShedLock duration such as `1h30m`, which is read as it was meant | nothing; it is an error without a fix |
//! | `short-watchdog` | a `lockWatchdogTimeout` below 100 ms, which was probably meant in seconds | everything; it is an error without a fix |
//! | `ignored-setting` | a timeout at the top level of Patroni’s own file | nothing; it is a warning |
//! | `watchdog` | Patroni’s required watchdog | nothing; it removes the note `orphaned-child-process` |
//! | `watchdog-margin` | a `safety_margin` of Patroni’s watchdog other than the default of 5 | pauses, outages |
//!
//! In a link of format 1, `unmodeled=timeouts` and `unmodeled=own-client` mean
//! `request-timeout=unknown`, and for Redisson also `renew-retry=unknown`.

use locksim_model::{ServiceKind, Setup};
use locksim_params::library::syntax::Unmodeled;
use locksim_params::schema::{self, name};
use locksim_params::{CONNECTION_KEYS, CacheScope, Key};

use super::requirement::Requirement::{
    self, Attempts, FailoverTime, LibraryRules, Outage, Partition, Pause, Period, Skew, Work,
};
use crate::query::CheckQuery;

/// The reason that a requirement is not checked.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum UncheckedReason {
    /// The result depends on a setting whose value is unknown.
    UnknownSetting(&'static Key),
    /// The result depends on the duration of the work, which is not stated.
    UnknownWork,
    /// A cron job recovers in time if its instances' timers fire together, but not if they drift apart.
    TimerAlignment,
    /// An instance can be so late that the key of its period has expired, which never happens in
    /// the model.
    PeriodKeyExpiry,
    /// A job can wait for a thread while another job runs, which adds to its skew.
    BusyScheduler,
    /// It is not known whether all servers see the lock.
    UnknownCache,
    /// No other server sees the lock.
    LocalCache,
    /// The next leader is a pod that replaces the one on a dead node, which can take any time.
    PodReplacement,
    /// A round trip takes longer than the library allows an attempt.
    AttemptTimeout,
    /// The lock has something that the model does not.
    Unmodeled(Unmodeled),
    /// The requirement has no meaning for this lock.
    NotApplicable,
    /// The library rejects the settings, so the program never starts.
    InvalidSettings,
    /// The model cannot determine the limit.
    UnknownLimit,
}

impl UncheckedReason {
    /// Returns whether the lock's own settings meet the requirement, so that a fix has to as well.
    pub(super) fn is_about_deployment(self) -> bool {
        use UncheckedReason::*;
        matches!(self, BusyScheduler | UnknownCache | LocalCache | PodReplacement)
    }
}

/// Returns whether a lock in Laravel's cache is meant to exclude more than that cache may reach.
pub fn needs_shared_cache(query: &CheckQuery) -> bool {
    (schema::CACHE.is_relevant)(&query.lock)
        && (query.lock.once
            || query.requirements.skew.is_some()
            || query.lock.deployment.cache == Some(CacheScope::Process))
}

/// Returns why the settings in `query` do not allow `requirement` to be measured, if they do not.
pub fn skip_reason(query: &CheckQuery, requirement: Requirement) -> Option<UncheckedReason> {
    let feature = query
        .unmodeled_features()
        .iter()
        .find(|feature| affected_by(*feature, query).contains(&requirement));

    // No value is worth asking for if the whole lock is not modeled.
    let is_modeled = feature.is_none_or(|feature| affected_by(feature, query) != Requirement::ALL);
    if is_modeled {
        let is_missing = |key: &&Key| query.lacks(key) && depends_on(query, requirement, key);
        let mut keys = [&schema::LEASE].into_iter().chain(query.unknown.keys());
        if let Some(key) = keys.find(is_missing) {
            return Some(UncheckedReason::UnknownSetting(key));
        }
    }

    feature.map(UncheckedReason::Unmodeled)
}

fn affected_by(feature: Unmodeled, query: &CheckQuery) -> &'static [Requirement] {
    match feature {
        Unmodeled::ReadLock | Unmodeled::QueuedJob => Requirement::ALL,
        Unmodeled::ErrorPolicy => &[Pause, Outage, Partition],
        Unmodeled::Provider | Unmodeled::RenewalOptions | Unmodeled::Failsafe => &[Outage],
        // On Kubernetes, no event tells a replica that the leader key has expired.
        Unmodeled::OtherDcs | Unmodeled::EtcdV2 => &[Outage, FailoverTime],
        Unmodeled::WatchdogMargin => &[Pause, Outage],
        Unmodeled::SessionStore => &[Pause, Outage, FailoverTime, Partition],
        // An extension that nothing relies on only makes the lock last longer.
        Unmodeled::AdditiveRenewal if !query.run().setup().has_renewals() => &[FailoverTime],
        Unmodeled::AdditiveRenewal | Unmodeled::RenewalDuration => {
            &[Work, Pause, Outage, FailoverTime, Partition]
        }
        Unmodeled::ThreadLocalToken if !query.run().setup().has_renewals() => &[],
        Unmodeled::ThreadLocalToken => &[Work, Pause, Outage, Partition],
        Unmodeled::Backoff => &[Attempts],
        Unmodeled::Succession => &[FailoverTime],
        Unmodeled::NoRelease => &[Skew, Period],
        Unmodeled::BlockingJob => &[Skew, Period, FailoverTime],
        // A scheduler can only delay a failover, so one that is too slow still has to be measured.
        Unmodeled::Scheduler
        | Unmodeled::ZeroTimeout
        | Unmodeled::RejectedSpelling
        | Unmodeled::IgnoredSetting
        | Unmodeled::ShortWatchdog
        | Unmodeled::Watchdog => &[],
    }
}

/// Returns whether the result for `requirement` depends on the setting `key`.
pub fn depends_on(query: &CheckQuery, requirement: Requirement, key: &Key) -> bool {
    let affected: &[Requirement] = match key.name {
        name::DB_TIME | name::NODES | name::MANAGER | name::RECHECK | name::RELEASE => &[],
        name::EVERY if query.lock.once => &[Work, Pause, Outage, Period, Skew, FailoverTime],
        name::EVERY | name::SCHEDULE => &[Period, Skew, FailoverTime],
        name::TRIES | name::MAX_WAIT | name::RETRY => {
            return depends_on_waiting(query, requirement, key);
        }
        name::STANDBY | name::START_TIMEOUT | name::QUERY_CHECK => &[FailoverTime],
        name::CACHE | name::SCHEDULER_THREADS | name::SCHEDULED_JOBS => &[Skew],
        name::HOLD => &[LibraryRules, Period, Skew],
        name::REQUEST_TIMEOUT if awaits_request_to_step_down(query.run().setup()) => {
            &[Outage, Partition]
        }
        // A lease that is never renewed needs no connection, unless its request can shorten it.
        _ if CONNECTION_KEYS.contains(&key) => {
            let lock = *query.run().setup();
            if lock.has_renewals() || lock.service.kind() == ServiceKind::ShedLock {
                &[Outage]
            } else {
                &[]
            }
        }
        name::SHUTDOWN => &[Partition],
        name::ABORT => &[Pause, Outage, Partition],
        name::DEADLINE | name::RENEW_THRESHOLD => &[LibraryRules, Work, Pause, Outage, Partition],
        _ => Requirement::ALL,
    };
    affected.contains(&requirement)
}

/// Returns whether the result for `requirement` depends on `key`, which decides how a client waits.
fn depends_on_waiting(query: &CheckQuery, requirement: Requirement, key: &Key) -> bool {
    let lock = &query.lock;
    let is_delay = key == &schema::RETRY;
    match requirement {
        Attempts => true,
        Skew => !is_delay || lock.tries > Some(1),
        FailoverTime if is_delay => lock.profile().expires(),
        // A hand-written lock is a single attempt, unless the user says otherwise.
        FailoverTime => {
            query.requirements.failover_time.is_some()
                && lock.library.is_some()
                && !lock.workload.repeats()
        }
        Work | Pause | Outage => lock.counts_wait_against_lease() && lock.tries != Some(1),
        LibraryRules | Period | Partition => false,
    }
}

/// Returns whether a leader that cannot renew keeps leading until its release request fails.
pub fn awaits_release(lock: &Setup) -> bool {
    lock.workload.kind().is_leader()
        && lock.profile().is_timed_by_waiters()
        && lock.releases_at_shutdown
}

/// Returns whether a partitioned leader keeps leading until a release or a renewal times out.
pub fn awaits_request_to_step_down(lock: &Setup) -> bool {
    awaits_release(lock) || (lock.workload.kind().is_leader() && lock.checks_expiry_at_renewal())
}
