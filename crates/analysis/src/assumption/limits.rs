//! What a limit assumes about the user's client.
//!
//! The model is calibrated with the example clients. Whatever one of them adds to its library's
//! defaults is a condition of the limits that depend on it. `docs/check.md` goes through the clients.

use locksim_model::limits::LimitValue;
use locksim_model::{Duration, ServiceKind};
use locksim_params::Resolved;
use locksim_params::library::{LibraryId, Renewer};

use super::{Assumption, has_zero_lock_delay, is_laravel_without_job};

/// A setting or a piece of code that a limit relies on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Condition {
    /// etcd's client reconnects every 0.2 s.
    CappedBackoff,
    /// The session is as young as the lock. An older one may be about to renew, and tolerates less.
    NewSession,
    /// A request to the Kubernetes API server times out after half of the renewal deadline.
    HalfDeadlineTimeout,
    /// ZooKeeper grants this session timeout instead of the requested one.
    SessionBound(Duration),
    /// The application renews the lock at this interval.
    OwnRenewal(Duration),
    /// A request to Redis times out after 0.5 s, and the application repeats a failed renewal.
    OwnRenewalRetry,
    /// ioredis times out after 0.5 s, and reconnects after 0.1 s.
    FastReconnect,
    /// node-redlock's `using()` has not spent any of the lease on retries.
    FirstAttempt,
    /// The outage is not a restart or a failover of a service that keeps its locks in memory.
    KeepsLocks,
    /// This service runs no query for the holder, and gives up on an unacknowledged reply as soon as
    /// on an idle connection. Its check of idle connections covers neither case.
    IdleConnection(ServiceKind),
    /// Patroni has one address for etcd, and does not divide its timeout among several members.
    OneEndpoint,
    /// The application, which also renews the lock, stops its leader at the local lease deadline.
    StopsAtExpiry,
    /// The application stops its leader when the library reports a lost lock.
    StopsOnLoss,
}

/// A limit that can have conditions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LimitKind {
    /// The longest work.
    Work,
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
        let (params, setup) = (lock.params(), lock.setup());
        let uses = |library| params.library == Some(library);
        let has_own_renewal = setup.has_renewals() && params.renewer() == Renewer::Application;
        let uses_grpc = params.service == ServiceKind::Etcd && !uses(LibraryId::Patroni);
        let has_own_timer = params.needs_own_lease_timer();
        let calls_using = setup.has_renewals() && uses(LibraryId::NodeRedlock);
        let is_tolerance = matches!(kind, Work | Pause | Outage);
        // Work that ends before its lease survives any outage without a renewal.
        let must_reconnect =
            kind == Outage && setup.has_renewals() && value != LimitValue::Unbounded;
        let is_brief = !params.workload.is_leader() && setup.max_work_duration() < params.lease;
        let awaits_request = must_reconnect || kind == LeaderOverlap && setup.releases_at_shutdown;
        let is_bounded = params.service == ServiceKind::ZooKeeper
            && params.max_session.is_none()
            && setup.granted_lease() != params.lease;
        let interval =
            setup.renewal_interval().saturating_sub(setup.client_rules.keys().renewal_delay);
        let must_stop = kind == LeaderOverlap && !has_own_timer;
        let survives_outage = kind == Outage && value.covers(Duration::from_millis(1));
        let conditions = [
            (CappedBackoff, uses_grpc && must_reconnect),
            (NewSession, uses(LibraryId::Etcd) && is_brief && matches!(kind, Pause | Outage)),
            (
                HalfDeadlineTimeout,
                params.service == ServiceKind::Kubernetes && !params.manager && awaits_request,
            ),
            (
                SessionBound(setup.granted_lease()),
                is_bounded && matches!(kind, Pause | Outage | Failover),
            ),
            (OwnRenewal(interval), has_own_renewal && is_tolerance),
            (OwnRenewalRetry, has_own_renewal && must_reconnect),
            (FastReconnect, calls_using && must_reconnect),
            (FirstAttempt, calls_using && is_tolerance && params.tries != Some(1)),
            (KeepsLocks, survives_outage && !setup.profile().persists_locks()),
            (IdleConnection(params.service), kind == Failover && !setup.profile().has_lease()),
            (OneEndpoint, survives_outage && uses(LibraryId::Patroni)),
            (StopsAtExpiry, must_stop && has_own_renewal),
            (StopsOnLoss, must_stop && !has_own_renewal && !uses(LibraryId::Patroni)),
        ];
        let of_runs = [
            (Assumption::OwnLeaseTimer, kind == LeaderOverlap && has_own_timer),
            (Assumption::ZeroLockDelay, kind == Failover && has_zero_lock_delay(setup)),
            (Assumption::SchedulerLock, is_tolerance && is_laravel_without_job(params)),
        ];
        let all =
            conditions.map(|(condition, is_needed)| (Assumption::Condition(condition), is_needed));
        all.into_iter()
            .chain(of_runs)
            .filter(|(_, is_needed)| *is_needed)
            .map(|(needed, _)| needed)
            .collect()
    }
}
