//! The checker's URL query: a lock and the user's requirements for it.
//!
//! The query has the same lock settings as a run, but requirements replace the scenario and faults.

mod key_set;
mod requirements;
mod setting;
mod url;

pub use key_set::{KeySet, KeywordSet};
use locksim_model::{
    Duration, FaultKind, JobTrigger, OutageMode, ServiceKind, Setup, StorageCheckKind,
    StorageGuarantee, WorkloadKind,
};
use locksim_params::library::syntax::Unmodeled;
use locksim_params::library::{LibraryId, SymptomId};
use locksim_params::schema::{self, KEYS};
use locksim_params::{
    Key, Params, PoolMode, Query, Resolved, Scenario, StartTimes, ThemeChoice, Value, presets,
    ranges,
};
use locksim_view::Resource;
pub use requirements::{PROTECTS_KEY, RequirementKey, Requirements, STORE_KEY, Store};
pub use setting::{
    Setting, changed_settings, differs_from_default, guessed_value, has_effect, is_configurable,
    relevant_settings,
};
pub use url::{
    ALLOW_KEY, ASSUMED, LONGEST_GAP_KEY, SYMPTOM_KEY, UNKNOWN, UNMODELED_KEY, UNSTATED, keys_in,
    value_in,
};

use crate::finding_id::FindingId;

/// The maximum failover time that [`CheckQuery::of_run`] requires of a lock without a lease.
const KEEPALIVE_FAILOVER_TIME: Duration = Duration::from_secs(60);

/// The simulator's URL parameters that describe the scenario rather than the lock. The checker
/// interprets `work` and `pause` as requirements instead.
static SCENARIO_KEYS: &[&Key] = &[
    &schema::SCENARIO,
    &schema::PAUSE,
    &schema::PAUSE_AT,
    &schema::OUTAGE_MODE,
    &schema::WORK,
    &schema::SEED,
    &schema::FAULTS,
    &schema::CLIENT_A,
    &schema::STARTS,
    &schema::WORST_BACKOFF,
    &schema::LAG,
    &schema::CLOCK,
    &schema::SLEW,
    &schema::RESTART,
];

/// Returns the simulator's URL parameters that describe the lock.
pub(crate) fn lock_keys() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().copied().filter(|key| key.affects_run() && !SCENARIO_KEYS.contains(key))
}

/// The complete input of the checker, as encoded in its URL.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CheckQuery {
    /// The lock settings. They may include a storage check that the model does not support for this
    /// workload; see [`CheckQuery::run`].
    pub lock: Params,
    /// The settings whose values are not known. In `lock`, they have their defaults.
    pub unknown: KeySet,
    /// The settings that are made elsewhere, and are checked on the condition that they have their
    /// defaults.
    pub assumed: KeySet,
    /// What the lock has that the model does not.
    pub unmodeled: KeywordSet<Unmodeled>,
    /// The findings that the user accepts.
    pub allowed: KeywordSet<FindingId>,
    /// The longest time between two runs of a job with an irregular schedule. The period in `lock`
    /// is then the shortest.
    pub longest_gap: Option<Duration>,
    /// The user's requirements.
    pub requirements: Requirements,
    /// The symptom that the user is investigating.
    pub symptom: Option<SymptomId>,
    /// The page's color theme.
    pub theme: ThemeChoice,
}

/// Returns the default settings of `library`, or those of `service` if no library is used.
pub fn default_lock(library: Option<LibraryId>, service: ServiceKind) -> Params {
    let library = library.filter(|library| library.spec().service == service);
    let defaults =
        library.map_or_else(|| presets::service_defaults(service), LibraryId::default_params);
    without_scenario(&defaults)
}

fn without_scenario(run: &Params) -> Params {
    with_scenario_of(*run, &Params { scenario: Scenario::Normal, ..Params::default() })
}

/// Returns `lock` with the scenario and faults of `run`.
pub fn with_scenario_of(mut lock: Params, run: &Params) -> Params {
    for key in SCENARIO_KEYS {
        lock.set(key, run.get(key));
    }
    lock
}

/// Returns the requirements that a lock must meet to tolerate the workload and faults of `run`.
fn requirements_of_run(run: &Resolved) -> Requirements {
    let params = run.params();
    let setup = run.setup();
    let workload = setup.workload.kind();
    let longest = |is: fn(FaultKind) -> bool| {
        setup
            .faults
            .iter()
            .filter(|fault| is(fault.kind))
            .filter_map(|fault| fault.extent.duration())
            .max()
    };
    let mut requirements = Requirements {
        pause: longest(|kind| kind == FaultKind::Pause),
        // A holder cannot distinguish a partition from an outage.
        outage: longest(|kind| {
            OutageMode::from_kind(kind).is_some() || kind == FaultKind::Partition
        }),
        failover_time: required_failover_time(setup),
        ..Requirements::default()
    };

    if setup.profile().has_bounded_wait() && !workload.repeats() {
        // A waiter must outlast the work of all others, and the lease that a fault leaves behind.
        let queue = setup.max_work_duration() * u64::from(setup.clients.count() - 1);
        let blocked = if setup.faults.is_empty() { None } else { setup.profile().lease() };
        let wait = queue + blocked.max(requirements.pause).unwrap_or_default();
        requirements.acquire_time = Some(wait.min(*ranges::FAULT.end()));
    }
    if !workload.is_leader() {
        requirements.work = Some(setup.max_work_duration());
    }
    let has_own_timers =
        params.scenario == Scenario::SchedulerSkew || params.starts != StartTimes::default();
    if workload.is_scheduled() && has_own_timers {
        requirements.skew = Some(setup.last_start().since(setup.first_start()));
    }
    requirements
}

/// Returns the failover time that the faults in `setup` call for, if any.
fn required_failover_time(setup: &Setup) -> Option<Duration> {
    // If a host disappears, a lock without a lease stays held until TCP keepalive notices.
    let has_vanished = setup
        .faults
        .iter()
        .any(|fault| fault.kind == FaultKind::Partition && fault.extent.duration().is_none());
    if has_vanished && !setup.profile().has_lease() {
        return Some(KEEPALIVE_FAILOVER_TIME);
    }

    let has_crash = setup.faults.iter().any(|fault| fault.kind == FaultKind::Crash);
    if !has_crash {
        return None;
    }
    // A crash should cost no more than the run that it interrupts, and the next.
    let period = setup.workload.period()?;
    Some((period * 2).min(*ranges::FAULT.end()))
}

impl CheckQuery {
    /// Returns a query for `lock` with no explicit requirements.
    pub fn of_lock(lock: Params) -> CheckQuery {
        CheckQuery {
            lock: without_scenario(&lock),
            unknown: KeySet::default(),
            assumed: KeySet::default(),
            unmodeled: KeywordSet::EMPTY,
            allowed: KeywordSet::EMPTY,
            longest_gap: None,
            requirements: Requirements::default(),
            symptom: None,
            theme: ThemeChoice::Auto,
        }
    }

    /// Returns a query that checks whether the lock in `run` tolerates the faults in that run.
    pub fn of_run(run: &Resolved) -> CheckQuery {
        let query = CheckQuery {
            requirements: requirements_of_run(run),
            ..CheckQuery::of_lock(*run.params())
        };
        query.with_settings(query.lock)
    }

    /// Switches to another lock, keeping the requirements that apply to it and all settings that
    /// describe the user's system rather than the lock.
    #[must_use]
    pub fn with_lock(self, lock: Params) -> CheckQuery {
        let CheckQuery { requirements, symptom, theme, .. } = self;
        let old_defaults = default_lock(self.lock.library, self.lock.service);
        let mut next = CheckQuery { requirements, symptom, theme, ..CheckQuery::of_lock(lock) };
        // Keep the workload only if the user chose it, that is, if it is not the default single
        // update.
        if self.lock.workload.repeats() && next.supported_workloads().contains(&self.lock.workload)
        {
            next.lock.workload = self.lock.workload;
        }

        let mut query = Query::from(next.lock);
        for key in [
            &schema::EVERY,
            &schema::CLIENTS,
            &schema::LATENCY,
            &schema::JITTER,
            &schema::FENCE_READS,
        ] {
            let current = (key.get)(&self.lock.into());
            let default = (key.get)(&old_defaults.into());
            if current != default {
                (key.set)(&mut query, current);
            }
        }
        next = next.with_settings(Params { storage: self.lock.storage, ..query.params });

        let is_kept = |setting: &Setting| {
            setting.key == &schema::EVERY
                && self.lock.workload.is_scheduled()
                && !self.unknown.contains(setting.key)
        };
        let open = next
            .settings()
            .into_iter()
            .filter(|setting| !setting.has_default() && !is_kept(setting));
        let requirements = next.applicable(requirements);
        CheckQuery { unknown: open.map(|setting| setting.key).collect(), requirements, ..next }
    }

    /// Returns those of `requirements` that apply to this lock.
    pub fn applicable(&self, requirements: Requirements) -> Requirements {
        let inapplicable = RequirementKey::ALL.iter().filter(|key| !self.is_applicable(**key));
        inapplicable.fold(requirements, |kept, key| kept.with(*key, None))
    }

    /// Returns the query for a lock of which only the name is known. Most operators leave the
    /// durations of client-go alone, so those are assumed. Any others are unknown.
    #[must_use]
    pub fn without_durations(self) -> CheckQuery {
        let others = [&schema::DEADLINE, &schema::INTERVAL]
            .into_iter()
            .filter(|key| self.lock.library_field(key).is_some());
        let keys = others.chain([&schema::LEASE]);
        if self.lock.library == Some(LibraryId::ClientGo) {
            CheckQuery { assumed: keys.collect(), ..self }
        } else {
            CheckQuery { unknown: keys.fold(self.unknown, KeySet::with), ..self }
        }
    }

    /// Returns the query with one setting changed, which is then no longer unknown.
    #[must_use]
    pub fn with_value(self, key: &Key, value: Value) -> CheckQuery {
        let mut lock = self.lock;
        lock.set(key, value);
        let mut next = self.with_settings(lock);
        // A lock that becomes a job has no period yet.
        if lock.workload.is_scheduled() && !self.lock.workload.is_scheduled() {
            next.unknown = next.unknown.with(&schema::EVERY);
        }
        CheckQuery {
            unknown: next.unknown.without(key),
            assumed: self.assumed.without(key),
            ..next
        }
    }

    /// Returns the settings that describe the lock, starting with the job's period.
    pub fn settings(&self) -> Vec<Setting> {
        let lock = &self.lock;
        let mut settings = Vec::new();
        if lock.workload.is_scheduled() {
            settings.push(Setting::of(&schema::EVERY, lock));
        }
        settings.extend(relevant_settings(lock));
        settings
    }

    /// Returns whether the setting `key` can make a difference to this check.
    fn uses(&self, key: &Key) -> bool {
        let fences = key == &schema::FENCE_READS && self.lock.storage == StorageCheckKind::Fencing;
        fences || [&schema::SERVICE, &schema::STORAGE].contains(&key) || has_effect(&self.lock, key)
    }

    /// Returns whether the text has a value that its library does not take as it is written.
    pub fn has_miswritten_value(&self) -> bool {
        self.unmodeled.contains(Unmodeled::ZeroTimeout)
            || self.unmodeled.contains(Unmodeled::RejectedSpelling)
    }

    /// Returns what the model lacks for this lock, whether a text shows that or the settings do.
    pub fn unmodeled_features(&self) -> KeywordSet<Unmodeled> {
        let blocks = self.lock.has_unmodeled_job_wait()
            && self.lock.max_wait.is_none()
            && !self.lacks(&schema::MAX_WAIT);
        self.unmodeled.with(blocks.then_some(Unmodeled::BlockingJob))
    }

    /// Returns whether the setting `key` applies to this lock and has no known value.
    pub fn lacks(&self, key: &Key) -> bool {
        self.unknown.contains(key) && (key.is_relevant)(&self.lock)
    }

    /// Replaces the lock settings. Settings that do not apply to the new lock are reset to their
    /// defaults.
    #[must_use]
    pub fn with_settings(self, lock: Params) -> CheckQuery {
        let has_same_schedule = lock.every == self.lock.every && lock.workload.is_scheduled();
        let mut next = CheckQuery {
            lock: *Params { storage: StorageCheckKind::Unchecked, ..lock }.resolve().params(),
            // The gap belongs to the schedule from which the period was read.
            longest_gap: if has_same_schedule { self.longest_gap } else { None },
            ..self
        };
        if next.supports_storage_check(lock.storage) {
            next.lock.storage = lock.storage;
        }

        let defaults = default_lock(lock.library, lock.service);
        for key in lock_keys() {
            if next.lock.get(key) != defaults.get(key) && !next.uses(key) {
                next.lock.set(key, defaults.get(key));
            }
        }
        next
    }

    /// Returns the workloads that the library is used for, plus the current workload.
    pub fn supported_workloads(&self) -> Vec<WorkloadKind> {
        let is_supported = |workload: &WorkloadKind| {
            self.lock.library().is_none_or(|library| library.workloads.contains(workload))
        };
        WorkloadKind::ALL
            .iter()
            .copied()
            .filter(|workload| *workload == self.lock.workload || is_supported(workload))
            .collect()
    }

    /// Returns whether the service provides what the storage check `policy` needs.
    pub fn supports_storage_check(&self, policy: StorageCheckKind) -> bool {
        policy == StorageCheckKind::IdempotencyKey
            || Params { workload: WorkloadKind::Update, ..self.lock }.supports_storage_check(policy)
    }

    /// Returns whether the data or side effect stays safe even if two clients work at the same time.
    /// Returns `None` if the lock is not known to protect either.
    pub fn is_protected(&self) -> Option<bool> {
        let has_key = self.lock.storage == StorageCheckKind::IdempotencyKey;
        Some(match self.requirements.protects? {
            Resource::Work => return None,
            Resource::Effect => has_key,
            // Each run has a key of its own, so a late one can still overwrite the data of the next.
            Resource::Data if has_key => false,
            Resource::Data => self.update_run().setup().guarantee() == StorageGuarantee::Always,
        })
    }

    /// Returns whether the data is a row in the database that holds the lock, so that one
    /// transaction can cover both.
    pub fn shares_database(&self) -> bool {
        self.requirements.store == Some(Store::Row) && !self.lock.profile().has_lease()
    }

    /// Returns the resource that the diagrams show: the one that the user has stated, or else what
    /// the simulator shows for this workload.
    pub fn drawn_resource(&self) -> Resource {
        self.requirements.protects.unwrap_or(Resource::Data)
    }

    /// Returns the fault-free run of this lock.
    ///
    /// The model supports idempotency keys only for jobs. Other workloads use a conditional write,
    /// which has the same effect. For example, if two clients try to pay the same invoice, storage
    /// rejects the second payment.
    ///
    /// A job whose period is unknown becomes a single update, so that no period is made up.
    pub fn run(&self) -> Resolved {
        if self.lacks(&schema::EVERY) {
            return self.update_run();
        }
        let storage = match (self.drawn_resource(), self.lock.storage) {
            (Resource::Effect, StorageCheckKind::IdempotencyKey)
                if !self.lock.workload.is_scheduled() =>
            {
                StorageCheckKind::Conditional
            }
            (Resource::Effect, StorageCheckKind::IdempotencyKey) | (Resource::Data, _) => {
                self.lock.storage
            }
            (Resource::Effect | Resource::Work, _) => StorageCheckKind::Unchecked,
        };
        let work = match self.requirements.work {
            Some(work) if self.is_applicable(RequirementKey::Work) => work,
            _ => self.lock.work,
        };
        // A transaction keeps its connection, whatever it protects.
        let is_transaction = self.lock.storage == StorageCheckKind::Transaction;
        let pool = if is_transaction { PoolMode::Session } else { self.lock.pool };
        Params { storage, work, pool, ..self.lock }.resolve()
    }

    /// Returns the fault-free run of this lock with the update workload, even if the query
    /// specifies another workload.
    pub fn update_run(&self) -> Resolved {
        let lock =
            Params { workload: WorkloadKind::Update, renew: self.lock.renewal(), ..self.lock };
        CheckQuery { lock, ..*self }.run()
    }

    /// Returns whether a requirement applies to the workload.
    pub fn is_applicable(&self, key: RequirementKey) -> bool {
        match key {
            RequirementKey::Work => !self.lock.workload.is_leader(),
            // With other triggers, the instances have no common schedule to be late for.
            RequirementKey::Skew => {
                self.lock.workload.is_scheduled() && self.lock.schedule == JobTrigger::Cron
            }
            RequirementKey::AcquireTime => {
                !self.lock.workload.repeats() && (schema::TRIES.is_relevant)(&self.lock)
            }
            RequirementKey::Pause | RequirementKey::Outage | RequirementKey::FailoverTime => true,
        }
    }

    /// Returns the required value, or `None` if none was stated or it does not apply.
    pub fn required_value(&self, key: RequirementKey) -> Option<Duration> {
        let value = self.requirements.get(key)?;
        if !self.is_applicable(key) {
            return None;
        }
        Some(value)
    }

    /// Returns whether the work duration is unknown although the lease has to cover it.
    pub fn lacks_work(&self) -> bool {
        let lock = self.run();
        self.is_applicable(RequirementKey::Work)
            && self.requirements.work.is_none()
            && lock.setup().profile().has_lease()
            && !lock.setup().has_renewals()
    }
}
