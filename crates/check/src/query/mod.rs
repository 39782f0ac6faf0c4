//! The checker's URL query: a lock and the user's requirements for it.
//!
//! The query has the same lock settings as a run, but requirements replace the scenario and faults.

mod key_set;
mod requirements;
mod setting;

pub use key_set::KeySet;
use locksim_model::{
    Duration, FaultKind, JobTrigger, OutageMode, ServiceKind, StorageCheckKind, StorageGuarantee,
    WorkloadKind,
};
use locksim_params::alias::Scope;
use locksim_params::library::{LibraryId, NoteTopic, SymptomId};
use locksim_params::schema::{self, KEYS, name};
use locksim_params::{
    Key, Keyword, MAX_QUERY_LEN, Notice, Params, Query, QueryParser, RenewalChoice, Resolved,
    Scenario, StartTimes, ThemeChoice, Value, ValueKind, presets, ranges,
};
use locksim_view::Resource;
pub use requirements::{PROTECTS_KEY, RequirementKey, Requirements, STORE_KEY, Store};
pub use setting::{
    Setting, changed_settings, differs_from_default, is_configurable, relevant_settings,
};

/// The name of the URL parameter for [`CheckQuery::longest_gap`].
pub const LONGEST_GAP_KEY: &str = "longest-gap";

/// The value of a lock setting that is not known.
pub const UNKNOWN: &str = "unknown";

/// The name of the URL parameter for [`CheckQuery::symptom`].
const SYMPTOM_KEY: &str = "symptom";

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
fn lock_keys() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().copied().filter(|key| key.affects_run() && !SCENARIO_KEYS.contains(key))
}

/// Returns the name that the checker uses for a URL parameter, which may be an older alias.
fn canonical(name: &str) -> &str {
    Scope::Requirement.canonical(Scope::Key.canonical(name))
}

/// Returns the lock settings that a query string mentions.
pub fn keys_in(text: &str) -> KeySet {
    let pairs = form_urlencoded::parse(text.trim_start_matches('?').as_bytes());
    pairs.filter_map(|(name, _)| lock_keys().find(|it| it.name == canonical(&name))).collect()
}

/// Parses a URL parameter that is not in the schema and has one of the keywords of `T`.
fn parse_keyword<T: Keyword>(parser: &mut QueryParser, key: &'static str, text: &str) -> Option<T> {
    T::from_keyword(parser.parse_extra_key(key, &ValueKind::Choice(T::KEYWORDS), text)?.keyword()?)
}

/// The complete input of the checker, as encoded in its URL.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CheckQuery {
    /// The lock settings. They may include a storage check that the model does not support for this
    /// workload; see [`CheckQuery::run`].
    pub lock: Params,
    /// The settings whose values are not known. In `lock`, they have their defaults.
    pub unknown: KeySet,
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
    let library = library.filter(|it| it.spec().service == service);
    let defaults =
        library.map_or_else(|| presets::service_defaults(service), LibraryId::default_params);
    without_scenario(&defaults)
}

fn without_scenario(run: &Params) -> Params {
    with_scenario_of(*run, &Params { scenario: Scenario::Normal, ..Params::default() })
}

/// Returns `lock` with the scenario and faults of `run`.
pub fn with_scenario_of(mut lock: Params, run: &Params) -> Params {
    SCENARIO_KEYS.iter().for_each(|key| lock.set(key, run.get(key)));
    lock
}

impl CheckQuery {
    /// Parses a query string. A parameter with an invalid value keeps its default and produces a
    /// notice.
    pub fn parse(text: &str) -> (CheckQuery, Vec<Notice>) {
        let text = text.strip_prefix('?').unwrap_or(text);
        if text.len() > MAX_QUERY_LEN {
            return (CheckQuery::parse("").0, vec![Notice::TooLong]);
        }
        let pairs = || form_urlencoded::parse(text.as_bytes());
        // Find the library and service first. They determine the defaults, which the other
        // parameters override regardless of their order.
        let last = |key: &Key| pairs().filter(|(name, _)| name == key.name).last().map(|it| it.1);
        let library = last(&schema::LIBRARY).and_then(|keyword| LibraryId::from_keyword(&keyword));
        let service = (last(&schema::SERVICE)
            .and_then(|keyword| ServiceKind::from_keyword(&keyword)))
        .or(library.map(|it| it.spec().service));
        let mut parser = QueryParser::new(
            default_lock(library, service.unwrap_or(Params::default().service)).into(),
        );
        let (mut requirements, mut symptom) = (Requirements::default(), None);
        let (mut unknown, mut longest_gap) = (KeySet::default(), None);
        for (name, value) in pairs().filter(|(name, value)| !name.is_empty() || !value.is_empty()) {
            let current = canonical(&name);
            let is_named = |key: &&Key| key.name == current;
            let setting = lock_keys().find(is_named);
            if let Some(key) = setting.filter(|it| value == UNKNOWN && *it != &schema::SERVICE) {
                parser.mark_seen(key.name);
                unknown = unknown.with(key);
            } else if let Some(key) =
                setting.or([&schema::LIBRARY, &schema::THEME].into_iter().find(is_named))
            {
                parser.parse_key(key, &value);
            } else if let Some(key) = RequirementKey::from_keyword(current) {
                let parsed = parser.parse_extra_key(key.keyword(), &RequirementKey::KIND, &value);
                requirements = requirements.with(key, parsed.and_then(Value::duration));
            } else if current == LONGEST_GAP_KEY {
                let parsed = parser.parse_extra_key(LONGEST_GAP_KEY, &RequirementKey::KIND, &value);
                longest_gap = parsed.and_then(Value::duration);
            } else if current == PROTECTS_KEY {
                requirements.protects = parse_keyword(&mut parser, PROTECTS_KEY, &value);
            } else if current == STORE_KEY {
                requirements.store = parse_keyword(&mut parser, STORE_KEY, &value);
            } else if current == SYMPTOM_KEY {
                symptom = parse_keyword(&mut parser, SYMPTOM_KEY, &value);
            } else {
                parser.notices.push(Notice::unknown_key(&name));
            }
        }
        let implied = requirements.store.and_then(|it| it.resources().first().copied());
        if let Some((store, protects)) = requirements.store.zip(requirements.protects)
            && !store.resources().contains(&protects)
        {
            let stores = Store::ALL.iter().filter(|it| it.resources().contains(&protects));
            let stores: Vec<&str> = stores.map(|it| it.keyword()).collect();
            let allowed = if stores.is_empty() { "no store".into() } else { stores.join(" or ") };
            let allowed = format!("{allowed} with {PROTECTS_KEY}={}", protects.keyword());
            let notice = Notice::invalid_value(STORE_KEY, store.keyword(), allowed, String::new());
            parser.notices.push(notice);
        }
        let requirements = requirements.protecting(requirements.protects.or(implied));
        if let Some(library) = library.map(LibraryId::spec).filter(|it| Some(it.service) != service)
        {
            let allowed =
                format!("{} with library={}", library.service.keyword(), library.id.keyword());
            parser.notices.push(Notice::invalid_value(
                schema::SERVICE.name,
                parser.query.params.service.keyword(),
                allowed,
                String::new(),
            ));
        }
        // The checker allows any storage check with any workload, but the service must support it.
        let storage =
            std::mem::replace(&mut parser.query.params.storage, StorageCheckKind::Unchecked);
        parser.validate();
        let QueryParser { query, mut notices, .. } = parser;
        let mut check = CheckQuery {
            lock: *query.params.resolve().params(),
            unknown,
            longest_gap: longest_gap
                .filter(|it| *it > query.params.every && query.params.workload.is_scheduled()),
            requirements,
            symptom,
            theme: query.view.theme,
        };
        match check.supports_storage_check(storage) {
            true => check.lock.storage = storage,
            false => notices
                .push(Notice::UnsupportedStorageCheck { storage, service: check.lock.service }),
        }
        (check, notices)
    }

    /// Returns the shortest equivalent query string, without a leading question mark.
    pub fn print(&self) -> String {
        let library = self.lock.library().map(|it| it.id);
        let [current, defaults] =
            [self.lock, default_lock(library, self.lock.service)].map(Query::from);
        let pair = |name: &str, value: &str| [name, "=", value].concat();
        let lock = match library {
            Some(library) => pair(schema::LIBRARY.name, library.keyword()),
            None => pair(schema::SERVICE.name, self.lock.service.keyword()),
        };
        let settings = lock_keys().filter_map(|key| match (key.get)(&current) {
            _ if self.unknown.contains(key) => Some(pair(key.name, UNKNOWN)),
            value => {
                (value != (key.get)(&defaults)).then(|| pair(key.name, &key.kind.print(value)))
            }
        });
        let gap = self
            .longest_gap
            .map(|it| pair(LONGEST_GAP_KEY, &RequirementKey::KIND.print(Value::Duration(it))));
        let keywords = [
            (SYMPTOM_KEY, self.symptom.map(SymptomId::keyword)),
            (schema::THEME.name, (self.theme != ThemeChoice::Auto).then(|| self.theme.keyword())),
        ];
        let keywords =
            keywords.into_iter().filter_map(|(name, keyword)| Some(pair(name, keyword?)));
        [lock]
            .into_iter()
            .chain(settings)
            .chain(gap)
            .chain(self.requirements.pairs())
            .chain(keywords)
            .collect::<Vec<_>>()
            .join("&")
    }

    /// Returns a query for `lock` with no explicit requirements.
    pub fn of_lock(lock: Params) -> CheckQuery {
        CheckQuery {
            lock: without_scenario(&lock),
            unknown: KeySet::default(),
            longest_gap: None,
            requirements: Requirements::default(),
            symptom: None,
            theme: ThemeChoice::Auto,
        }
    }

    /// Returns a query that checks whether the lock in `run` tolerates the faults in that run.
    pub fn of_run(run: &Resolved) -> CheckQuery {
        let (params, setup) = (run.params(), run.setup());
        let workload = setup.workload.kind();
        let longest = |is: fn(FaultKind) -> bool| {
            setup.faults.iter().filter(|it| is(it.kind)).filter_map(|it| it.extent.duration()).max()
        };
        let has_own_timers =
            params.scenario == Scenario::SchedulerSkew || params.starts != StartTimes::default();
        let skew = setup.last_start().since(setup.first_start());
        let has_vanished = setup
            .faults
            .iter()
            .any(|it| it.kind == FaultKind::Partition && it.extent.duration().is_none());
        let has_crash = setup.faults.iter().any(|it| it.kind == FaultKind::Crash);
        let pause = longest(|kind| kind == FaultKind::Pause);
        // A waiter must outlast the work of all others, and the lease that a fault leaves behind.
        let queue = setup.max_work_duration() * u64::from(setup.clients.count() - 1);
        let blocked = (!setup.faults.is_empty()).then(|| setup.profile().finite_lease());
        let wait = (queue + blocked.max(pause).unwrap_or_default()).min(*ranges::FAULT.end());
        let requirements = Requirements {
            protects: None,
            store: None,
            acquire_time: (setup.profile().has_bounded_wait() && !workload.repeats())
                .then_some(wait),
            work: (!workload.is_leader()).then(|| setup.max_work_duration()),
            pause,
            skew: (workload.is_scheduled() && has_own_timers).then_some(skew),
            // A holder cannot distinguish a partition from an outage.
            outage: longest(|kind| {
                OutageMode::from_kind(kind).is_some() || kind == FaultKind::Partition
            }),
            failover_time: match setup.workload.period() {
                // If a host disappears, a lock without a lease stays held until TCP keepalive notices.
                _ if has_vanished && !setup.profile().has_lease() => Some(KEEPALIVE_FAILOVER_TIME),
                // A crash should cost no more than the run that it interrupts, and the next.
                period => period.filter(|_| has_crash).map(|it| (it * 2).min(*ranges::FAULT.end())),
            },
        };
        CheckQuery { requirements, ..CheckQuery::of_lock(*params) }
    }

    /// Switches to another lock, keeping the requirements and all settings that describe the user's
    /// system rather than the lock.
    #[must_use]
    pub fn with_lock(self, lock: Params) -> CheckQuery {
        let old_defaults = default_lock(self.lock.library, self.lock.service);
        let mut next = CheckQuery { lock, unknown: KeySet::default(), ..self };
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
            let [current, default] = [self.lock, old_defaults].map(|it| (key.get)(&it.into()));
            if current != default {
                (key.set)(&mut query, current);
            }
        }
        next = next.with_settings(Params { storage: self.lock.storage, ..query.params });
        let is_kept = |it: &Setting| {
            it.key == &schema::EVERY
                && self.lock.workload.is_scheduled()
                && !self.unknown.contains(it.key)
        };
        let open = next.settings().into_iter().filter(|it| !it.has_default() && !is_kept(it));
        CheckQuery { unknown: open.map(|it| it.key).collect(), ..next }
    }

    /// Returns the query with one setting changed, which is then no longer unknown.
    #[must_use]
    pub fn with_value(self, key: &Key, value: Value) -> CheckQuery {
        let mut lock = self.lock;
        lock.set(key, value);
        CheckQuery { unknown: self.unknown.without(key), ..self.with_settings(lock) }
    }

    /// Returns the settings that describe the lock, starting with the job's period.
    pub fn settings(&self) -> Vec<Setting> {
        let lock = &self.lock;
        let period = lock.workload.is_scheduled().then(|| Setting::of(&schema::EVERY, lock));
        period.into_iter().chain(relevant_settings(lock)).collect()
    }

    /// Returns the unknown settings that apply to this lock.
    pub fn unknown_settings(&self) -> impl Iterator<Item = Setting> + use<> {
        let (lock, unknown) = (self.lock, self.unknown);
        let applies = move |it: &Setting| {
            it.field.is_some() || it.key != &schema::RECHECK || lock.library.is_none()
        };
        let workload = Setting::of(&schema::WORKLOAD, &lock);
        [workload]
            .into_iter()
            .chain(self.settings().into_iter().filter(applies))
            .filter(move |it| unknown.contains(it.key))
    }

    /// Returns the unknown switches that have no downside, and should therefore be on.
    pub fn unknown_safeguards(&self) -> impl Iterator<Item = &'static Key> + use<> {
        let keys = self.unknown_settings().map(|it| it.key);
        keys.filter(|key| [name::DB_TIME, name::RECHECK].contains(&key.name))
    }

    /// Returns the query with its [`CheckQuery::unknown_safeguards`] turned on.
    #[must_use]
    pub fn with_safeguards(self) -> CheckQuery {
        self.unknown_safeguards()
            .fold(self, |query, key| query.with_value(key, Value::Switch(true)))
    }

    /// Returns the unknown settings on which the limits depend. The others each decide a single
    /// finding, which is then left open.
    pub fn missing_settings(&self) -> impl Iterator<Item = &'static Key> + use<> {
        let (is_job, Requirements { pause, outage, acquire_time, .. }) =
            (self.lock.workload.is_scheduled(), self.requirements);
        self.unknown_settings().map(|it| it.key).filter(move |key| match key.name {
            name::DB_TIME | name::NODES | name::MANAGER | name::RECHECK => false,
            name::TRIES | name::MAX_WAIT => is_job || acquire_time.is_some(),
            name::ABORT => pause.is_some() || outage.is_some(),
            _ => true,
        })
    }

    /// Replaces the lock settings. Settings that do not apply to the new lock are reset to their
    /// defaults.
    #[must_use]
    pub fn with_settings(self, lock: Params) -> CheckQuery {
        let mut next = CheckQuery {
            lock: *Params { storage: StorageCheckKind::Unchecked, ..lock }.resolve().params(),
            // The gap belongs to the schedule from which the period was read.
            longest_gap: self
                .longest_gap
                .filter(|_| lock.every == self.lock.every && lock.workload.is_scheduled()),
            ..self
        };
        if next.supports_storage_check(lock.storage) {
            next.lock.storage = lock.storage;
        }
        next
    }

    /// Returns the workloads that the library is used for, plus the current workload.
    pub fn supported_workloads(&self) -> Vec<WorkloadKind> {
        let is_supported = |workload: &WorkloadKind| {
            self.lock.library().is_none_or(|library| {
                let variants = library.example_client().into_iter().flat_map(|it| it.variants);
                let mut queries = variants.map(|it| it.query).chain([""]);
                queries.any(|query| library.id.params_with(query).workload == *workload)
            })
        };
        WorkloadKind::ALL
            .iter()
            .copied()
            .filter(|it| *it == self.lock.workload || is_supported(it))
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
            Resource::Data if has_key => self.lock.workload.is_scheduled(),
            Resource::Data => self.update_run().setup().guarantee() == StorageGuarantee::Always,
        })
    }

    /// Returns whether the data is a row in the database that holds the lock, so that one
    /// transaction can cover both.
    pub fn shares_database(&self) -> bool {
        self.requirements.store == Some(Store::Row) && !self.lock.profile().has_lease()
    }

    /// Returns whether the library's own retries count against the lease. The model assumes that the
    /// application retries instead.
    pub fn counts_wait_against_lease(&self) -> bool {
        self.lock.notes_on(NoteTopic::LongWait).next().is_some()
            && self.lock.renewal() != RenewalChoice::Off
            && !self.lock.workload.repeats()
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
    pub fn run(&self) -> Resolved {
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
        let work = self
            .requirements
            .work
            .filter(|_| self.is_applicable(RequirementKey::Work))
            .unwrap_or(self.lock.work);
        Params { storage, work, ..self.lock }.resolve()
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
                let is_bounded = self.lock.tries.is_some() || self.lock.max_wait.is_some();
                let is_open =
                    [&schema::TRIES, &schema::MAX_WAIT].iter().any(|it| self.unknown.contains(it));
                !self.lock.workload.repeats() && (is_bounded || is_open)
            }
            RequirementKey::Pause | RequirementKey::Outage | RequirementKey::FailoverTime => true,
        }
    }

    /// Returns the required value, or `None` if none was stated or it does not apply.
    pub fn required_value(&self, key: RequirementKey) -> Option<Duration> {
        self.requirements.get(key).filter(|_| self.is_applicable(key))
    }

    /// Returns whether the work duration is unknown although the lease has to cover it.
    pub fn lacks_work(&self) -> bool {
        let lock = self.run();
        self.is_applicable(RequirementKey::Work)
            && self.requirements.work.is_none()
            && lock.setup().profile().has_lease()
            && !lock.setup().has_renewals()
            && !self.unknown.contains(&schema::RENEW)
            && !(self.unknown.contains(&schema::LEASE) && self.lock.renew == RenewalChoice::On)
    }
}
