//! The link of the check: a lock, and what its owner needs of it.
//!
//! It has the settings of a run, but no scenario and no faults. The needs stand in their place.

mod requirements;
mod setting;

use locksim_model::{
    Duration, FaultKind, OutageMode, ServiceKind, StorageCheckKind, StorageGuarantee, WorkloadKind,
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

/// The key for [`Needs::protects`].
pub const PROTECTS_KEY: &str = "protects";

/// The key for [`CheckQuery::symptom`].
const SYMPTOM_KEY: &str = "symptom";

/// The wait that a run asks for, if nothing else limits it.
const DEFAULT_FAILOVER_TIME: Duration = Duration::from_secs(60);

/// The keys of a run that say what happens to a lock, and not what it is. `work` is a need.
static SCENARIO_KEYS: &[&Key] = &[
    &schema::SCENARIO,
    &schema::PAUSE,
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

/// The other keys of a run.
fn lock_keys() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().copied().filter(|key| key.affects_run() && !SCENARIO_KEYS.contains(key))
}

/// Everything that a link of the check says.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CheckQuery {
    /// The lock. Its storage can have a check that no run of its workload has: see [`CheckQuery::run`].
    pub lock: Params,
    /// What its owner needs.
    pub requirements: Requirements,
    /// What brought the owner here.
    pub symptom: Option<SymptomId>,
    /// The colours of the page.
    pub theme: ThemeChoice,
}

/// A library or a bare service, with its defaults.
pub fn default_lock(library: Option<LibraryId>, service: ServiceKind) -> Params {
    let own = library.filter(|it| it.spec().service == service);
    let usual = own.map_or_else(|| presets::service_defaults(service), LibraryId::default_params);
    without_scenario(&usual)
}

fn without_scenario(run: &Params) -> Params {
    with_scenario_of(*run, &Params { scenario: Scenario::Normal, ..Params::default() })
}

/// A lock with all that happens in another run.
pub fn with_scenario_of(mut lock: Params, run: &Params) -> Params {
    SCENARIO_KEYS.iter().for_each(|key| lock.set(key, run.get(key)));
    lock
}

impl CheckQuery {
    /// Reads the text of a query. A key with a wrong value keeps its default and gets a notice.
    pub fn parse(text: &str) -> (CheckQuery, Vec<Notice>) {
        let text = text.strip_prefix('?').unwrap_or(text);
        if text.len() > MAX_QUERY_LEN {
            return (CheckQuery::parse("").0, vec![Notice::TooLong]);
        }
        let pairs = || form_urlencoded::parse(text.as_bytes());
        // Other keys override the defaults of a lock, wherever they stand.
        let last = |key: &Key| pairs().filter(|(name, _)| name == key.name).last().map(|it| it.1);
        let library = last(&schema::LIBRARY).and_then(|word| LibraryId::from_keyword(&word));
        let service = (last(&schema::SERVICE).and_then(|word| ServiceKind::from_keyword(&word)))
            .or(library.map(|it| it.spec().service));
        let mut reader = QueryParser::new(
            default_lock(library, service.unwrap_or(Params::default().service)).into(),
        );
        let (mut requirements, mut symptom) = (Requirements::default(), None);
        for (name, value) in pairs().filter(|(name, value)| !name.is_empty() || !value.is_empty()) {
            let current = Scope::Requirement.canonical(Scope::Key.canonical(&name));
            let mut keys = lock_keys().chain([&schema::LIBRARY, &schema::THEME]);
            if let Some(key) = keys.find(|key| key.name == current) {
                reader.parse_key(key, &value);
            } else if let Some(length) = RequirementKey::from_keyword(current) {
                let read = reader.parse_extra_key(length.keyword(), &RequirementKey::KIND, &value);
                requirements = requirements.with(length, read.and_then(Value::duration));
            } else if current == PROTECTS_KEY {
                let read = reader.parse_extra_key(
                    PROTECTS_KEY,
                    &ValueKind::Choice(Resource::KEYWORDS),
                    &value,
                );
                requirements.protects =
                    read.and_then(Value::keyword).and_then(Resource::from_keyword);
            } else if name == SYMPTOM_KEY {
                let read = reader.parse_extra_key(
                    SYMPTOM_KEY,
                    &ValueKind::Choice(SymptomId::KEYWORDS),
                    &value,
                );
                symptom = read.and_then(Value::keyword).and_then(SymptomId::from_keyword);
            } else {
                reader.notices.push(Notice::unknown_key(&name));
            }
        }
        if let Some(library) = library.map(LibraryId::spec).filter(|it| Some(it.service) != service)
        {
            let allowed =
                format!("{} with library={}", library.service.keyword(), library.id.keyword());
            reader.notices.push(Notice::invalid_value(
                schema::SERVICE.name,
                reader.query.params.service.keyword(),
                allowed,
                String::new(),
            ));
        }
        // Here every workload can have every check, but not every service.
        let storage =
            std::mem::replace(&mut reader.query.params.storage, StorageCheckKind::Unchecked);
        reader.validate();
        let QueryParser { query, mut notices, .. } = reader;
        let mut check = CheckQuery {
            lock: *query.params.resolve().params(),
            requirements,
            symptom,
            theme: query.view.theme,
        };
        match check.supports_policy(storage) {
            true => check.lock.storage = storage,
            false => {
                notices.push(Notice::UnsupportedPolicy { storage, service: check.lock.service })
            }
        }
        (check, notices)
    }

    /// The text of the shortest query that stands for the same, without a question mark.
    pub fn print(&self) -> String {
        let library = self.lock.library().map(|it| it.id);
        let [now, usual] = [self.lock, default_lock(library, self.lock.service)].map(Query::from);
        let pair = |name: &str, value: &str| [name, "=", value].concat();
        let lock = match library {
            Some(library) => pair(schema::LIBRARY.name, library.keyword()),
            None => pair(schema::SERVICE.name, self.lock.service.keyword()),
        };
        let settings = lock_keys()
            .filter(|key| (key.get)(&now) != (key.get)(&usual))
            .map(|key| pair(key.name, &key.kind.print((key.get)(&now))));
        let lengths = RequirementKey::ALL.iter().filter_map(|&it| {
            Some(pair(
                it.keyword(),
                &RequirementKey::KIND.print(Value::Duration(self.requirements.get(it)?)),
            ))
        });
        let words = [
            (PROTECTS_KEY, self.requirements.protects.map(Resource::keyword)),
            (SYMPTOM_KEY, self.symptom.map(SymptomId::keyword)),
            (schema::THEME.name, (self.theme != ThemeChoice::Auto).then(|| self.theme.keyword())),
        ];
        let words = words.into_iter().filter_map(|(name, word)| Some(pair(name, word?)));
        [lock].into_iter().chain(settings).chain(lengths).chain(words).collect::<Vec<_>>().join("&")
    }

    /// The check of a lock, with no needs yet.
    pub fn of_lock(lock: Params) -> CheckQuery {
        CheckQuery {
            lock: without_scenario(&lock),
            requirements: Requirements::default(),
            symptom: None,
            theme: ThemeChoice::Auto,
        }
    }

    /// The check of a run's lock. It needs to survive what happens in that run.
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
            // A holder cannot tell a cut from an outage.
            outage: longest(|kind| {
                OutageMode::from_kind(kind).is_some() || kind == FaultKind::Partition
            }),
            // Only a lease would bound the wait for a host that has vanished.
            failover_time: (has_vanished && !setup.profile().has_lease())
                .then_some(DEFAULT_FAILOVER_TIME),
        };
        CheckQuery { requirements, ..CheckQuery::of_lock(*params) }
    }

    /// The same owner with another lock. The needs stay, and so does all else that is not about the lock.
    #[must_use]
    pub fn with_lock(self, usual: Params) -> CheckQuery {
        let before = default_lock(self.lock.library, self.lock.service);
        let mut next = CheckQuery { lock: usual, ..self };
        // One update is what a lock has before the reader has said anything.
        if self.lock.workload.repeats() && next.supported_workloads().contains(&self.lock.workload)
        {
            next.lock.workload = self.lock.workload;
        }
        if usual.library().is_some_and(|it| it.manages_storage) {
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
            let [own, default] = [self.lock, before].map(|it| (key.get)(&it.into()));
            if own != default {
                (key.set)(&mut query, own);
            }
        }
        next.with_settings(Params { storage: self.lock.storage, ..query.params })
    }

    /// The same with other settings, of which those without any sense get their defaults.
    #[must_use]
    pub fn with_settings(self, lock: Params) -> CheckQuery {
        let mut next = CheckQuery {
            lock: *Params { storage: StorageCheckKind::Unchecked, ..lock }.resolve().params(),
            ..self
        };
        if next.supports_policy(lock.storage) {
            next.lock.storage = lock.storage;
        }
        next
    }

    /// The workloads that its library is used for.
    pub fn supported_workloads(&self) -> Vec<WorkloadKind> {
        let is_usual = |workload: &WorkloadKind| {
            self.lock.library().is_none_or(|library| {
                let usages = library.example_client().into_iter().flat_map(|it| it.variants);
                let mut links = usages.map(|it| it.query).chain([""]);
                links.any(|link| library.id.params_with(link).workload == *workload)
            })
        };
        WorkloadKind::ALL
            .iter()
            .copied()
            .filter(|it| *it == self.lock.workload || is_usual(it))
            .collect()
    }

    /// Whether the service provides what a storage needs for a check.
    pub fn supports_policy(&self, policy: StorageCheckKind) -> bool {
        policy == StorageCheckKind::IdempotencyKey
            || Params { workload: WorkloadKind::Update, ..self.lock }.supports_policy(policy)
    }

    /// What the lock guards: as given, or as is usual for its workload.
    pub fn protected_resource(&self) -> Resource {
        let usual =
            if self.lock.workload.is_scheduled() { Resource::Effect } else { Resource::Data };
        self.requirements.protects.unwrap_or(usual)
    }

    /// Whether what the lock guards is safe even if two clients work at once.
    pub fn is_protected(&self) -> bool {
        let has_key = self.lock.storage == StorageCheckKind::IdempotencyKey;
        match self.protected_resource() {
            Resource::Work => true,
            Resource::Effect => has_key,
            Resource::Data if has_key => self.lock.workload.is_scheduled(),
            Resource::Data => self.update_run().setup().guarantee() == StorageGuarantee::Always,
        }
    }

    /// The run without a fault.
    ///
    /// Outside of a job, the model has no idempotency key. A check of versions does the same there: a
    /// client pays the invoice after the last one that it has read, and the second payment is refused.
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

    /// The same run as one update of data, whatever the workload.
    pub fn update_run(&self) -> Resolved {
        let lock =
            Params { workload: WorkloadKind::Update, renew: self.lock.renewal(), ..self.lock };
        CheckQuery { lock, ..*self }.run()
    }

    /// Whether a need counts for its workload.
    pub fn is_applicable(&self, length: RequirementKey) -> bool {
        match length {
            RequirementKey::Work => !self.lock.workload.is_leader(),
            RequirementKey::Skew => self.lock.workload.is_scheduled(),
            RequirementKey::Pause | RequirementKey::Outage | RequirementKey::FailoverTime => true,
        }
    }

    /// The length that counts for a need: as given, or our guess. `None`: nothing is demanded.
    pub fn required_value(&self, length: RequirementKey) -> Option<Duration> {
        let usual = match length {
            RequirementKey::Pause | RequirementKey::Skew => Some(RequirementKey::DEFAULT_ESTIMATE),
            RequirementKey::FailoverTime => {
                self.lock.workload.is_scheduled().then(|| self.lock.every * 2)
            }
            RequirementKey::Work | RequirementKey::Outage => None,
        };
        self.requirements.get(length).or(usual).filter(|_| self.is_applicable(length))
    }

    /// Whether the length of the work is still missing. There is no answer without it.
    pub fn is_work_missing(&self) -> bool {
        self.is_applicable(RequirementKey::Work) && self.requirements.work.is_none()
    }
}
