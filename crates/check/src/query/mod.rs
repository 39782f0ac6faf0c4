//! The checker's URL query: a lock and the user's requirements for it.
//!
//! The query has the same lock settings as a run, but requirements replace the scenario and faults.

mod requirements;
mod setting;

use locksim_model::{
    Duration, FaultKind, JobTrigger, OutageMode, ServiceKind, StorageCheckKind, StorageGuarantee,
    WorkloadKind,
};
use locksim_params::alias::Scope;
use locksim_params::library::{LibraryId, SymptomId};
use locksim_params::schema::{self, KEYS};
use locksim_params::{
    Key, Keyword, MAX_QUERY_LEN, Notice, Params, Query, QueryParser, Resolved, Scenario,
    StartTimes, ThemeChoice, Value, ValueKind, presets,
};
use locksim_view::Resource;
pub use requirements::{RequirementKey, Requirements};
pub use setting::{Setting, differs_from_default, is_configurable, relevant_settings};

/// The name of the URL parameter for [`Requirements::protects`].
pub const PROTECTS_KEY: &str = "protects";

/// The name of the URL parameter for [`CheckQuery::symptom`].
const SYMPTOM_KEY: &str = "symptom";

/// The maximum failover time that [`CheckQuery::of_run`] assumes for a lock without a lease.
const DEFAULT_FAILOVER_TIME: Duration = Duration::from_secs(60);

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

/// The complete input of the checker, as encoded in its URL.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CheckQuery {
    /// The lock settings. They may include a storage check that the model does not support for this
    /// workload; see [`CheckQuery::run`].
    pub lock: Params,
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
        for (name, value) in pairs().filter(|(name, value)| !name.is_empty() || !value.is_empty()) {
            let current = Scope::Requirement.canonical(Scope::Key.canonical(&name));
            let mut keys = lock_keys().chain([&schema::LIBRARY, &schema::THEME]);
            if let Some(key) = keys.find(|key| key.name == current) {
                parser.parse_key(key, &value);
            } else if let Some(key) = RequirementKey::from_keyword(current) {
                let parsed = parser.parse_extra_key(key.keyword(), &RequirementKey::KIND, &value);
                requirements = requirements.with(key, parsed.and_then(Value::duration));
            } else if current == PROTECTS_KEY {
                let parsed = parser.parse_extra_key(
                    PROTECTS_KEY,
                    &ValueKind::Choice(Resource::KEYWORDS),
                    &value,
                );
                requirements.protects =
                    parsed.and_then(Value::keyword).and_then(Resource::from_keyword);
            } else if name == SYMPTOM_KEY {
                let parsed = parser.parse_extra_key(
                    SYMPTOM_KEY,
                    &ValueKind::Choice(SymptomId::KEYWORDS),
                    &value,
                );
                symptom = parsed.and_then(Value::keyword).and_then(SymptomId::from_keyword);
            } else {
                parser.notices.push(Notice::unknown_key(&name));
            }
        }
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
        let settings = lock_keys()
            .filter(|key| (key.get)(&current) != (key.get)(&defaults))
            .map(|key| pair(key.name, &key.kind.print((key.get)(&current))));
        let durations = RequirementKey::ALL.iter().filter_map(|&it| {
            Some(pair(
                it.keyword(),
                &RequirementKey::KIND.print(Value::Duration(self.requirements.get(it)?)),
            ))
        });
        let keywords = [
            (PROTECTS_KEY, self.requirements.protects.map(Resource::keyword)),
            (SYMPTOM_KEY, self.symptom.map(SymptomId::keyword)),
            (schema::THEME.name, (self.theme != ThemeChoice::Auto).then(|| self.theme.keyword())),
        ];
        let keywords =
            keywords.into_iter().filter_map(|(name, keyword)| Some(pair(name, keyword?)));
        [lock]
            .into_iter()
            .chain(settings)
            .chain(durations)
            .chain(keywords)
            .collect::<Vec<_>>()
            .join("&")
    }

    /// Returns a query for `lock` with no explicit requirements.
    pub fn of_lock(lock: Params) -> CheckQuery {
        CheckQuery {
            lock: without_scenario(&lock),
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
        let requirements = Requirements {
            protects: None,
            work: (!workload.is_leader()).then(|| setup.max_work_duration()),
            pause: longest(|kind| kind == FaultKind::Pause),
            skew: (workload.is_scheduled() && has_own_timers).then_some(skew),
            // A holder cannot distinguish a partition from an outage.
            outage: longest(|kind| {
                OutageMode::from_kind(kind).is_some() || kind == FaultKind::Partition
            }),
            // If a host disappears, a lock without a lease stays held until TCP keepalive notices,
            // so require a maximum failover time.
            failover_time: (has_vanished && !setup.profile().has_lease())
                .then_some(DEFAULT_FAILOVER_TIME),
        };
        CheckQuery { requirements, ..CheckQuery::of_lock(*params) }
    }

    /// Switches to another lock, keeping the requirements and all settings that describe the user's
    /// system rather than the lock.
    #[must_use]
    pub fn with_lock(self, lock: Params) -> CheckQuery {
        let old_defaults = default_lock(self.lock.library, self.lock.service);
        let mut next = CheckQuery { lock, ..self };
        // Keep the workload only if the user chose it, that is, if it is not the default single
        // update.
        if self.lock.workload.repeats() && next.supported_workloads().contains(&self.lock.workload)
        {
            next.lock.workload = self.lock.workload;
        }
        if lock.library().is_some_and(|it| it.manages_storage) {
            next.requirements.protects = self.requirements.protects.or(Some(Resource::Work));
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
        next.with_settings(Params { storage: self.lock.storage, ..query.params })
    }

    /// Replaces the lock settings. Settings that do not apply to the new lock are reset to their
    /// defaults.
    #[must_use]
    pub fn with_settings(self, lock: Params) -> CheckQuery {
        let mut next = CheckQuery {
            lock: *Params { storage: StorageCheckKind::Unchecked, ..lock }.resolve().params(),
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

    /// Returns the resource that the lock protects, or the workload's default if none was given.
    pub fn protected_resource(&self) -> Resource {
        let default =
            if self.lock.workload.is_scheduled() { Resource::Effect } else { Resource::Data };
        self.requirements.protects.unwrap_or(default)
    }

    /// Returns whether the resource stays safe even if two clients work at the same time.
    pub fn is_protected(&self) -> bool {
        let has_key = self.lock.storage == StorageCheckKind::IdempotencyKey;
        match self.protected_resource() {
            Resource::Work => true,
            Resource::Effect => has_key,
            Resource::Data if has_key => self.lock.workload.is_scheduled(),
            Resource::Data => self.update_run().setup().guarantee() == StorageGuarantee::Always,
        }
    }

    /// Returns the fault-free run of this lock.
    ///
    /// The model supports idempotency keys only for jobs. Other workloads use a conditional write,
    /// which has the same effect. For example, if two clients try to pay the same invoice, storage
    /// rejects the second payment.
    pub fn run(&self) -> Resolved {
        let storage = match (self.protected_resource(), self.lock.storage) {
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
            RequirementKey::Skew => self.lock.workload.is_scheduled(),
            RequirementKey::Pause | RequirementKey::Outage | RequirementKey::FailoverTime => true,
        }
    }

    /// Returns the required value or its default, or `None` if nothing is required.
    pub fn required_value(&self, key: RequirementKey) -> Option<Duration> {
        let default = match key {
            // Without cron, each instance fires at a time that depends on when it was started.
            RequirementKey::Skew if self.lock.schedule != JobTrigger::Cron => {
                Some(self.lock.every * 3 / 4)
            }
            RequirementKey::Pause | RequirementKey::Skew => Some(RequirementKey::DEFAULT_ESTIMATE),
            RequirementKey::FailoverTime => {
                self.lock.workload.is_scheduled().then(|| self.lock.every * 2)
            }
            RequirementKey::Work | RequirementKey::Outage => None,
        };
        self.requirements.get(key).or(default).filter(|_| self.is_applicable(key))
    }

    /// Returns whether the work duration is required but missing. A report is meaningless without
    /// it.
    pub fn is_work_missing(&self) -> bool {
        self.is_applicable(RequirementKey::Work) && self.requirements.work.is_none()
    }
}
