//! Changes of a lock's design. Whether one is safe depends on code that we cannot see, so it is
//! never an edit, and no fix relies on it.

use locksim_model::protocol::{ReleaseMode, RenewMode};
use locksim_model::{Duration, JobTrigger, ReleaseTiming, StorageCheckKind};
use locksim_params::library::Renewer;
use locksim_params::library::syntax::Unmodeled;
use locksim_params::{
    CacheScope, Key, Keyword as _, Params, PoolMode, RenewalChoice, ShutdownMode, UsingMode, Value,
    schema,
};
use locksim_view::Resource;

use super::requirement::{Measurement, RequiredValues};
use super::tuning::{lease_limits_hold, lease_to_hold_ratio};
use super::waiting::{premature_timeout, with_skew_protection};
use crate::finding_id::FindingId;
use crate::query::{CheckQuery, Setting, default_lock, is_configurable};

/// A change of the lock's design that addresses a finding.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Advice {
    /// The setting that stands for the change.
    pub key: &'static Key,
    /// The check of the changed design, whose durations may need a fix of their own.
    pub query: CheckQuery,
}

impl Advice {
    /// Returns the advice to give the setting `key` its value in `target`, if that is a change that
    /// the user can make.
    fn of(query: &CheckQuery, key: &'static Key, target: Params) -> Option<Advice> {
        let is_new = query.lock.get(key) != target.get(key) && is_configurable(&query.lock, key);
        if !is_new && !query.lacks(key) {
            return None;
        }
        Some(Advice { key, query: query.with_value(key, target.get(key)) })
    }

    /// Returns the advice to give the setting `key` this value, which takes more than an option.
    fn setting(query: &CheckQuery, key: &'static Key, value: Value) -> Advice {
        Advice { key, query: query.with_value(key, value) }
    }

    /// Returns the advice to retry around node-redlock's `using()`.
    fn own_retries(query: &CheckQuery) -> Advice {
        Advice::setting(query, &schema::USING, Value::Keyword(UsingMode::Retried.keyword()))
    }

    /// Returns the change that removes the finding `id` whatever the lease, if there is one.
    pub(super) fn for_finding(id: FindingId, query: &CheckQuery) -> Option<Advice> {
        let lock = query.lock;
        let advise = |key, target| Advice::of(query, key, target);
        match id {
            FindingId::SharedConnection => {
                advise(&schema::POOL, Params { pool: PoolMode::Session, ..lock })
            }
            FindingId::LocalCache => {
                let shared = Value::Keyword(CacheScope::Shared.keyword());
                Some(Advice::setting(query, &schema::CACHE, shared))
            }
            FindingId::WaitConsumesLease if lock.using == UsingMode::Plain => {
                Some(Advice::own_retries(query))
            }
            FindingId::ClientClocks => advise(&schema::DB_TIME, Params { db_time: true, ..lock }),
            FindingId::StaleCandidate => advise(&schema::RECHECK, Params { recheck: true, ..lock }),
            FindingId::UncheckedRelease => {
                advise(&schema::RELEASE, Params { release: ReleaseMode::Safe, ..lock })
            }
            FindingId::UncheckedRenewal => {
                advise(&schema::EXTEND, Params { extend: RenewMode::Safe, ..lock })
            }
            FindingId::ReleaseBeforeCommit => advise(
                &schema::UNLOCK,
                Params { unlock: ReleaseTiming::AfterWriteConfirmed, ..lock },
            ),
            FindingId::SplitBrain | FindingId::SlowRelease
                if lock.profile().is_timed_by_waiters() =>
            {
                advise(&schema::SHUTDOWN, Params { shutdown: ShutdownMode::Auto, ..lock })
            }
            FindingId::SplitBrain => {
                if lock.abort_on_lease_loss || lock.library_field(&schema::DEADLINE).is_some() {
                    return None;
                }
                let aborting = Params { abort_on_lease_loss: true, ..lock };
                Some(Advice { key: &schema::ABORT, query: query.with_settings(aborting) })
            }
            FindingId::WaiterRepeatsJob => Some(Advice::single_attempt(query)),
            FindingId::SkewNotTolerated | FindingId::JobCanRepeat => {
                Advice::against_repetition(query)
            }
            FindingId::LockNotNeeded | FindingId::UnfencedWrites | FindingId::NotIdempotent => {
                Some(Advice { key: &schema::STORAGE, query: with_storage_check(query) })
            }
            _ => None,
        }
    }

    /// Returns the advice to tie a pooled advisory lock to a transaction, which keeps its connection.
    pub(super) fn transaction_lock(query: &CheckQuery) -> Option<Advice> {
        let lock = Params { storage: StorageCheckKind::Transaction, ..query.lock };
        if query.lock.storage != StorageCheckKind::Unchecked || lock.workload.is_leader() {
            return None;
        }
        Some(Advice { key: &schema::POOL, query: CheckQuery { lock, ..*query } })
    }

    /// Returns the advice for a `failover` that is missed because nobody is there to take over.
    pub(super) fn for_takeover(failover: &Measurement, query: &CheckQuery) -> Option<Advice> {
        let lock = query.lock;
        if lock.deployment.has_standby == Some(false) {
            return Some(Advice::setting(query, &schema::STANDBY, Value::Keyword("on")));
        }

        premature_timeout(failover)?;
        Advice::patient_waiter(query)
    }

    /// Returns the advice to wait without a limit, unless the lock does already or is that of a job.
    fn patient_waiter(query: &CheckQuery) -> Option<Advice> {
        let lock = query.lock;
        if lock.workload.is_scheduled() || !lock.profile().has_bounded_wait() {
            return None;
        }

        let patient = Params { tries: None, max_wait: None, ..lock };
        Some(if lock.counts_wait_against_lease() && lock.using == UsingMode::Plain {
            Advice::own_retries(&query.with_settings(patient))
        } else {
            Advice { key: &schema::TRIES, query: query.with_settings(patient) }
        })
    }

    /// Returns the advice to skip a run if another instance holds the lock.
    fn single_attempt(query: &CheckQuery) -> Advice {
        let mut advice =
            if query.lock.library_field(&schema::TRIES).is_some() || query.lock.tries > Some(1) {
                Advice::setting(query, &schema::TRIES, Value::Number(1))
            } else {
                Advice::setting(query, &schema::MAX_WAIT, Value::Duration(Duration::ZERO))
            };
        advice.query.unmodeled = query.unmodeled.without(Unmodeled::BlockingJob);
        advice
    }

    fn against_repetition(query: &CheckQuery) -> Option<Advice> {
        let lock = query.lock;
        let required = RequiredValues::of(query);
        let has_option = lock.library_field(&schema::HOLD).is_some();
        let hold = match lock.schedule {
            JobTrigger::Cron => {
                let once = Advice::of(query, &schema::ONCE, Params { once: true, ..lock });
                if once.is_some() || has_option {
                    return once;
                }
                return Advice::of(
                    query,
                    &schema::HOLD,
                    *with_skew_protection(&query.run(), required).params(),
                );
            }
            // A fixed delay starts only after the run, so the lock is free when it ends.
            JobTrigger::FixedDelay if has_option => lock.every,
            JobTrigger::FixedDelay | JobTrigger::FixedRate => rate_limiting_hold(lock.every),
        };

        let covering = hold * lease_to_hold_ratio(&query.run());
        let lease =
            if lease_limits_hold(&query.run()) { lock.lease.max(covering) } else { lock.lease };
        Advice::of(
            &query.with_settings(Params { lease, ..lock }),
            &schema::HOLD,
            Params { hold, ..lock },
        )
        .filter(|advice| required.meets_failover_time(&advice.query.run()))
    }

    /// Returns the other ways to keep the lock, which may meet requirements that no durations do.
    pub(super) fn alternatives(query: &CheckQuery) -> impl Iterator<Item = Advice> + use<> {
        let lock = query.lock;
        let renew = if lock.renewal() == RenewalChoice::Off {
            RenewalChoice::On
        } else {
            RenewalChoice::Off
        };
        // Renewal needs a lease. Any will do as a start, because the advice is sized afterward.
        let lease = lock.profile().lease().unwrap_or(Params::default().lease);
        let has_work = query.requirements.work.is_some();
        let renewal = if renew == RenewalChoice::On || has_work {
            Advice::change_renewal(query, renew, lease)
        } else {
            None
        };

        let deadline = Params { deadline: lock.deadline.or(Some(lease / 2)), ..lock };
        [
            Advice::patient_waiter(query),
            Advice::of(query, &schema::NODE_CHECK, Params { node_check: false, ..lock }),
            renewal,
            Advice::of(query, &schema::DEADLINE, deadline),
        ]
        .into_iter()
        .flatten()
    }

    /// Returns the advice to set the renewal to `renew`, with `lease` as the lease to start from.
    fn change_renewal(query: &CheckQuery, renew: RenewalChoice, lease: Duration) -> Option<Advice> {
        let lock = query.lock;
        let expiring = query.with_settings(Params { lease, ..lock });
        let mut advice = Advice::of(&expiring, &schema::RENEW, Params { renew, ..lock })?;

        // If another option now sets the lease, it starts from its own default.
        let setting = Setting::of(&schema::LEASE, &advice.query.lock);
        if setting != Setting::of(&schema::LEASE, &lock) && setting.has_default() {
            advice.query.lock.lease = default_lock(lock.library, lock.service).lease;
        }
        // The recommended code for a renewal stops at a lost lock, and does not wait within `using()`.
        let renewing = &mut advice.query.lock;
        if renew == RenewalChoice::On && renewing.library.is_some() {
            renewing.abort_on_lease_loss |= renewing.renewer() == Renewer::Application;
            if renewing.counts_wait_against_lease() && renewing.using == UsingMode::Plain {
                renewing.using = UsingMode::Retried;
            }
        }
        advice.query.assumed = advice.query.assumed.without(&schema::LEASE);
        Some(advice)
    }
}

/// Returns the shortest minimum hold that counts as limiting a job to one run per `period`.
pub fn rate_limiting_hold(period: Duration) -> Duration {
    period * 9 / 10
}

/// Returns `query` with a storage check that protects its resource, or unchanged if it needs none
/// or no check helps.
fn with_storage_check(query: &CheckQuery) -> CheckQuery {
    let with = |storage, fence_reads| CheckQuery {
        lock: Params { storage, fence_reads, ..query.lock },
        ..*query
    };
    let current = query.lock;
    let candidates = match query.requirements.protects {
        None | Some(Resource::Work) => return *query,
        Some(Resource::Effect) => {
            [Some(with(StorageCheckKind::IdempotencyKey, current.fence_reads)), None]
        }
        // If the data is in the lock's own database, the write can share its transaction.
        Some(Resource::Data) if query.shares_database() => {
            [Some(with(StorageCheckKind::Transaction, current.fence_reads)), None]
        }
        Some(Resource::Data) => [
            (current.storage == StorageCheckKind::Fencing)
                .then(|| with(StorageCheckKind::Fencing, true)),
            Some(with(StorageCheckKind::Conditional, current.fence_reads)),
        ],
    };

    let mut all = std::iter::once(*query).chain(candidates.into_iter().flatten());
    all.find(|candidate| candidate.is_protected() == Some(true)).unwrap_or(*query)
}
