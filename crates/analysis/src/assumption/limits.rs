//! What a limit assumes about the user's client.
//!
//! The model is calibrated with the example clients. Whatever one of them adds to its library's
//! defaults is a condition of the limits that depend on it, and so is a default that the model omits
//! and that makes an ordinary answer false. `docs/check.md` goes through the clients, and the lists in
//! `src/site/conformance/omissions.rs` link to the sources.

use locksim_model::limits::LimitValue;
use locksim_model::{Duration, JobTrigger, ServiceKind};
use locksim_params::library::{LibraryId, Renewer};
use locksim_params::{Params, Resolved, ranges};

use super::{Assumption, has_zero_lock_delay, is_laravel_without_job};

/// A setting or a piece of code that a limit or a run relies on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Condition {
    /// ZooKeeper grants this session timeout instead of the requested one.
    SessionBound(Duration),
    /// node-redlock's `using()` has not spent any of the lease on retries.
    FirstAttempt,
    /// This service runs no query for the holder, and gives up on an unacknowledged reply as soon as
    /// on an idle connection. Its check of idle connections covers neither case.
    IdleConnection(ServiceKind),
    /// The application, which also renews the lock, stops its leader at the local lease deadline.
    StopsAtExpiry,
    /// The application stops its leader when the library reports a lost lock.
    StopsOnLoss,
    /// The holder's Consul agent passes its `serfHealth` check, on which a session depends by default
    /// (`agent/session_endpoint.go`).
    AgentStaysUp,
    /// The connection that holds an advisory lock is not returned to a pool, which would lend it out
    /// or close it (node-postgres, `pg-pool/index.js`).
    DedicatedConnection,
    /// A second candidate is running, although Kubebuilder generates one replica (`manager/config.go`).
    RunningStandby,
    /// Patroni fails along with its PostgreSQL, and may promote a replica (`patroni/ha.py`).
    EligibleReplica,
    /// Redis does not evict the key when its memory is full (`maxmemory-policy` in `redis.conf`).
    NoEviction,
    /// No other job occupies Spring's scheduler, which has one thread (`TaskSchedulingProperties`).
    FreeSchedulerThread,
    /// A job does not wait for its lock, although this library's usual call does.
    SingleAttempt(LibraryId),
    /// Laravel's servers share one Redis, and do not use the default store (`config/cache.php`).
    SharedCache,
    /// A Laravel server skips a task that it is still running, although each minute has its own
    /// scheduler process (`ScheduleWorkCommand`).
    OneCopyPerServer,
    /// A holder releases its lock at a shutdown, which this library does not ensure by itself.
    ReleaseAtShutdown(LibraryId),
    /// The outage does not make the release of a lock fail, which nothing would repeat later.
    SparedRelease,
    /// The minimum hold outlasts ShedLock's first renewal, which with `usingDbTime()` it does not
    /// (`KeepAliveLockProvider`).
    HoldOutlastsRenewal,
}

impl Condition {
    /// Returns whether the condition is worth a line only to someone who requires its limit. It holds
    /// for most users, and would otherwise be in every report on its service.
    pub fn needs_requirement(self) -> bool {
        self == Condition::NoEviction
    }

    /// Returns what a cron job relies on, besides its timers, in order to run only once.
    pub(super) fn of_job(params: &Params) -> Option<Condition> {
        let library = params.library?;
        let has_chosen_wait = params.max_wait.is_some() || params.tries == Some(1);
        // The key of a period turns away an instance however late it is.
        if params.once || !params.workload.is_scheduled() || params.schedule != JobTrigger::Cron {
            None
        } else if library == LibraryId::ShedLock {
            Some(Condition::FreeSchedulerThread)
        } else if default_wait(library).is_some() && !has_chosen_wait {
            Some(Condition::SingleAttempt(library))
        } else {
            None
        }
    }
}

/// Returns about how long a library's usual call waits for a lock, if the model gives its jobs a
/// single attempt instead. The longest wait that is modeled stands for no limit.
pub(super) fn default_wait(library: LibraryId) -> Option<Duration> {
    match library {
        // `blocking=True` in `redis/lock.py`, and `RedissonLock.lock()`.
        LibraryId::RedisPy | LibraryId::Redisson => Some(*ranges::MAX_WAIT.end()),
        // 31 delays of 150 ms on average (`redsync.go`).
        LibraryId::Redsync => Some(Duration::from_millis(4_650)),
        // 10 delays of 200 ms on average (`src/index.ts`).
        LibraryId::NodeRedlock => Some(Duration::from_secs(2)),
        LibraryId::ClientGo
        | LibraryId::Etcd
        | LibraryId::Patroni
        | LibraryId::ShedLock
        | LibraryId::Laravel
        | LibraryId::Curator => None,
    }
}

/// Returns whether a real ShedLock would cut the minimum hold short at its first renewal, which comes
/// after half of the lease.
pub fn can_renewal_end_hold(lock: &Resolved) -> bool {
    let setup = lock.setup();
    setup.profile().enforces_min_hold()
        && setup.has_renewals()
        && lock.params().db_time
        && setup.workload.min_hold() > setup.granted_lease() / 2
}

/// Returns whether the lock is a Redis key with an expiry, which `volatile-lru` may evict.
pub fn is_evictable(params: &Params) -> bool {
    matches!(params.service, ServiceKind::Redis | ServiceKind::Redlock)
        && params.profile().expires()
}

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

impl Assumption {
    /// Returns what must be true of a real client for a limit of `lock` to have this `value`.
    pub fn of_limit(lock: &Resolved, kind: LimitKind, value: LimitValue) -> Vec<Assumption> {
        use Condition::*;
        use LimitKind::*;
        let params = lock.params();
        let setup = lock.setup();
        let uses = |library| params.library == Some(library);
        let has_own_renewal = setup.has_renewals() && params.renewer() == Renewer::Application;
        let has_own_timer = params.needs_own_lease_timer();
        let calls_using = setup.has_renewals() && uses(LibraryId::NodeRedlock);
        let is_tolerance = matches!(kind, Work | Pause | Outage);
        let is_bounded = params.service == ServiceKind::ZooKeeper
            && params.max_session.is_none()
            && setup.granted_lease() != params.lease;
        let must_stop = kind == LeaderOverlap && !has_own_timer;

        let conditions = [
            (
                SessionBound(setup.granted_lease()),
                is_bounded && matches!(kind, Pause | Outage | Failover),
            ),
            (FirstAttempt, calls_using && is_tolerance && params.tries != Some(1)),
            (IdleConnection(params.service), kind == Failover && !setup.profile().has_lease()),
            (StopsAtExpiry, must_stop && has_own_renewal),
            (StopsOnLoss, must_stop && !has_own_renewal && !uses(LibraryId::Patroni)),
        ];
        let of_runs = [
            (Assumption::OwnLeaseTimer, kind == LeaderOverlap && has_own_timer),
            (Assumption::ZeroLockDelay, kind == Failover && has_zero_lock_delay(setup)),
            (Assumption::SchedulerLock, is_tolerance && is_laravel_without_job(params)),
        ];

        let mut all = needed(conditions);
        all.extend(of_omitted_defaults(lock, kind, value));
        all.into_iter().map(Assumption::Condition).chain(needed(of_runs)).collect()
    }
}

/// Returns the conditions of a limit that stand for a default which the model omits.
fn of_omitted_defaults(lock: &Resolved, kind: LimitKind, value: LimitValue) -> Vec<Condition> {
    use Condition::*;
    use LimitKind::*;
    let params = lock.params();
    let setup = lock.setup();
    let profile = setup.profile();
    let uses = |library| params.library == Some(library);
    let is_consul = params.service == ServiceKind::Consul;
    let is_kubernetes = params.service == ServiceKind::Kubernetes;

    // No condition can lower a tolerance of zero.
    let is_tolerated = value.covers(Duration::from_millis(1));
    let survives_pause = kind == Pause && is_tolerated;
    let survives_outage = kind == Outage && is_tolerated;
    let survives_work = kind == Work && is_tolerated;
    let is_session_lock =
        !profile.has_lease() && !profile.is_pooled() && !setup.check.shares_lock_connection();

    let mut conditions = needed([
        (AgentStaysUp, is_consul && (survives_pause || kind == LeaderOverlap)),
        (DedicatedConnection, is_session_lock && (survives_work || survives_pause)),
        (RunningStandby, is_kubernetes && params.workload.is_leader() && kind == Failover),
        (EligibleReplica, uses(LibraryId::Patroni) && kind == Failover),
        (NoEviction, is_evictable(params) && survives_work),
        (HoldOutlastsRenewal, can_renewal_end_hold(lock) && matches!(kind, Work | Skew | Pause)),
        (SharedCache, uses(LibraryId::Laravel)),
        (SparedRelease, profile.has_lease() && !setup.has_renewals() && survives_outage),
    ]);
    if kind == Skew {
        conditions.extend(Condition::of_job(params));
    }
    conditions
}

/// Returns the items that are marked as needed.
fn needed<T>(items: impl IntoIterator<Item = (T, bool)>) -> Vec<T> {
    items.into_iter().filter(|(_, is_needed)| *is_needed).map(|(item, _)| item).collect()
}
