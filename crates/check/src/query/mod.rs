//! The link of the check: a lock, and what its owner needs of it.
//!
//! It has the settings of a run, but no scenario and no faults. The needs stand in their place.

mod needs;
mod setting;

use locksim_model::{
    Duration, FaultKind, Guarantee, OutageForm, Policy, ServiceKind, WorkloadKind,
};
use locksim_params::library::{LibraryId, SymptomId};
use locksim_params::schema::{self, KEYS};
use locksim_params::{
    Key, Keyword, Kind, LONGEST, Notice, Params, Query, Reader, Resolved, Scenario, Starts,
    ThemeChoice, Value, presets,
};
use locksim_view::Resource;
pub use needs::{Length, Needs};
pub use setting::{Setting, has_changed, offers, settings};

/// The key for [`Needs::guards`].
pub const GUARDS: &str = "guards";

/// The key for [`CheckQuery::symptom`].
const SYMPTOM: &str = "symptom";

/// The wait that a run asks for, if nothing else limits it.
const USUAL_WAIT: Duration = Duration::from_secs(60);

/// The keys of a run that say what happens to a lock, and not what it is. `work` is a need.
static EVENTS: &[&Key] = &[
    &schema::SCENARIO,
    &schema::PAUSE,
    &schema::DOWN,
    &schema::WORK,
    &schema::SEED,
    &schema::FAULTS,
    &schema::JOB,
    &schema::STARTS,
    &schema::UNLUCKY,
    &schema::LAG,
    &schema::CLOCK,
    &schema::SLEW,
    &schema::RESTART,
];

/// The other keys of a run.
fn lock_keys() -> impl Iterator<Item = &'static Key> {
    KEYS.iter().copied().filter(|key| key.is_of_run() && !EVENTS.contains(key))
}

/// Everything that a link of the check says.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CheckQuery {
    /// The lock. Its storage can have a check that no run of its workload has: see [`CheckQuery::run`].
    pub lock: Params,
    /// What its owner needs.
    pub needs: Needs,
    /// What brought the owner here.
    pub symptom: Option<SymptomId>,
    /// The colours of the page.
    pub theme: ThemeChoice,
}

/// A library or a bare service, with its defaults.
pub fn usual_lock(library: Option<LibraryId>, service: ServiceKind) -> Params {
    let own = library.filter(|it| it.spec().service == service);
    let usual = own.map_or_else(|| presets::usual(service), LibraryId::params);
    only_lock(&usual)
}

fn only_lock(run: &Params) -> Params {
    with_events_of(*run, &Params { scenario: Scenario::Normal, ..Params::default() })
}

/// A lock with all that happens in another run.
pub fn with_events_of(mut lock: Params, run: &Params) -> Params {
    EVENTS.iter().for_each(|key| lock.set(key, run.get(key)));
    lock
}

impl CheckQuery {
    /// Reads the text of a query. A key with a wrong value keeps its default and gets a notice.
    pub fn parse(text: &str) -> (CheckQuery, Vec<Notice>) {
        let text = text.strip_prefix('?').unwrap_or(text);
        if text.len() > LONGEST {
            return (CheckQuery::parse("").0, vec![Notice::TooLong]);
        }
        let pairs = || form_urlencoded::parse(text.as_bytes());
        // Other keys override the defaults of a lock, wherever they stand.
        let last = |key: &Key| pairs().filter(|(name, _)| name == key.name).last().map(|it| it.1);
        let library = last(&schema::LIBRARY).and_then(|word| LibraryId::from_word(&word));
        let service = (last(&schema::SERVICE).and_then(|word| ServiceKind::from_word(&word)))
            .or(library.map(|it| it.spec().service));
        let mut reader =
            Reader::new(usual_lock(library, service.unwrap_or(Params::default().service)).into());
        let (mut needs, mut symptom) = (Needs::default(), None);
        for (name, value) in pairs().filter(|(name, value)| !name.is_empty() || !value.is_empty()) {
            let mut keys = lock_keys().chain([&schema::LIBRARY, &schema::THEME]);
            if let Some(key) = keys.find(|key| key.name == name) {
                reader.read(key, &value);
            } else if let Some(length) = Length::from_word(&name) {
                let read = reader.value(length.word(), &Length::KIND, &value);
                needs = needs.with(length, read.and_then(Value::length));
            } else if name == GUARDS {
                let read = reader.value(GUARDS, &Kind::Choice(Resource::WORDS), &value);
                needs.guards = read.and_then(Value::word).and_then(Resource::from_word);
            } else if name == SYMPTOM {
                let read = reader.value(SYMPTOM, &Kind::Choice(SymptomId::WORDS), &value);
                symptom = read.and_then(Value::word).and_then(SymptomId::from_word);
            } else {
                reader.notices.push(Notice::unknown(&name));
            }
        }
        if let Some(library) = library.map(LibraryId::spec).filter(|it| Some(it.service) != service)
        {
            let allowed = format!("{} with library={}", library.service.word(), library.id.word());
            reader.notices.push(Notice::bad(
                schema::SERVICE.name,
                reader.query.params.service.word(),
                allowed,
                String::new(),
            ));
        }
        // Here every workload can have every check, but not every service.
        let storage = std::mem::replace(&mut reader.query.params.storage, Policy::Any);
        reader.check();
        let Reader { query, mut notices, .. } = reader;
        let mut check = CheckQuery {
            lock: *query.params.resolve().params(),
            needs,
            symptom,
            theme: query.view.theme,
        };
        match check.can_check(storage) {
            true => check.lock.storage = storage,
            false => notices.push(Notice::Unavailable { storage, service: check.lock.service }),
        }
        (check, notices)
    }

    /// The text of the shortest query that stands for the same, without a question mark.
    pub fn print(&self) -> String {
        let library = self.lock.library().map(|it| it.id);
        let [now, usual] = [self.lock, usual_lock(library, self.lock.service)].map(Query::from);
        let pair = |name: &str, value: &str| [name, "=", value].concat();
        let lock = match library {
            Some(library) => pair(schema::LIBRARY.name, library.word()),
            None => pair(schema::SERVICE.name, self.lock.service.word()),
        };
        let settings = lock_keys()
            .filter(|key| (key.get)(&now) != (key.get)(&usual))
            .map(|key| pair(key.name, &key.kind.print((key.get)(&now))));
        let lengths = Length::ALL.iter().filter_map(|&it| {
            Some(pair(it.word(), &Length::KIND.print(Value::Length(self.needs.get(it)?))))
        });
        let words = [
            (GUARDS, self.needs.guards.map(Resource::word)),
            (SYMPTOM, self.symptom.map(SymptomId::word)),
            (schema::THEME.name, (self.theme != ThemeChoice::Auto).then(|| self.theme.word())),
        ];
        let words = words.into_iter().filter_map(|(name, word)| Some(pair(name, word?)));
        [lock].into_iter().chain(settings).chain(lengths).chain(words).collect::<Vec<_>>().join("&")
    }

    /// The check of a lock, with no needs yet.
    pub fn of_lock(lock: Params) -> CheckQuery {
        CheckQuery {
            lock: only_lock(&lock),
            needs: Needs::default(),
            symptom: None,
            theme: ThemeChoice::Auto,
        }
    }

    /// The check of a run's lock. It needs to survive what happens in that run.
    pub fn of_run(run: &Resolved) -> CheckQuery {
        let (params, setup) = (run.params(), run.setup());
        let workload = setup.workload.kind();
        let longest = |is: fn(FaultKind) -> bool| {
            setup.faults.iter().filter(|it| is(it.kind)).filter_map(|it| it.extent.length()).max()
        };
        let has_own_timers =
            params.scenario == Scenario::Late || params.starts != Starts::default();
        let skew = setup.last_start().since(setup.first_start());
        let has_vanished = setup
            .faults
            .iter()
            .any(|it| it.kind == FaultKind::Partition && it.extent.length().is_none());
        let needs = Needs {
            guards: None,
            work: (!workload.is_leader()).then(|| setup.longest_work()),
            freeze: longest(|kind| kind == FaultKind::Pause),
            skew: (workload.is_scheduled() && has_own_timers).then_some(skew),
            // A holder cannot tell a cut from an outage.
            outage: longest(|kind| OutageForm::of(kind).is_some() || kind == FaultKind::Partition),
            // Only a lease would bound the wait for a host that has vanished.
            wait: (has_vanished && !setup.profile().has_lease()).then_some(USUAL_WAIT),
        };
        CheckQuery { needs, ..CheckQuery::of_lock(*params) }
    }

    /// The same owner with another lock. The needs stay, and so does all else that is not about the lock.
    #[must_use]
    pub fn with_lock(self, usual: Params) -> CheckQuery {
        let before = usual_lock(self.lock.library, self.lock.service);
        let mut next = CheckQuery { lock: usual, ..self };
        // One update is what a lock has before the reader has said anything.
        if self.lock.workload.repeats() && next.workloads().contains(&self.lock.workload) {
            next.lock.workload = self.lock.workload;
        }
        if usual.library().is_some_and(|it| it.manages_storage) {
            next.needs.guards = self.needs.guards.or(Some(Resource::Work));
        }
        let mut query = Query::from(next.lock);
        for key in
            [&schema::EVERY, &schema::CLIENTS, &schema::LATENCY, &schema::JITTER, &schema::MARK]
        {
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
            lock: *Params { storage: Policy::Any, ..lock }.resolve().params(),
            ..self
        };
        if next.can_check(lock.storage) {
            next.lock.storage = lock.storage;
        }
        next
    }

    /// The workloads that its library is used for.
    pub fn workloads(&self) -> Vec<WorkloadKind> {
        let is_usual = |workload: &WorkloadKind| {
            self.lock.library().is_none_or(|library| {
                let usages = library.program().into_iter().flat_map(|it| it.usages);
                let mut links = usages.map(|it| it.link).chain([""]);
                links.any(|link| library.id.with(link).workload == *workload)
            })
        };
        WorkloadKind::ALL
            .iter()
            .copied()
            .filter(|it| *it == self.lock.workload || is_usual(it))
            .collect()
    }

    /// Whether the service provides what a storage needs for a check.
    pub fn can_check(&self, policy: Policy) -> bool {
        policy == Policy::Idempotent
            || Params { workload: WorkloadKind::Update, ..self.lock }.allows(policy)
    }

    /// What the lock guards: as given, or as is usual for its workload.
    pub fn guards(&self) -> Resource {
        let usual =
            if self.lock.workload.is_scheduled() { Resource::Effect } else { Resource::Data };
        self.needs.guards.unwrap_or(usual)
    }

    /// Whether what the lock guards is safe even if two clients work at once.
    pub fn is_guarded(&self) -> bool {
        let has_key = self.lock.storage == Policy::Idempotent;
        match self.guards() {
            Resource::Work => true,
            Resource::Effect => has_key,
            Resource::Data if has_key => self.lock.workload.is_scheduled(),
            Resource::Data => self.update().setup().guarantee() == Guarantee::Always,
        }
    }

    /// The run without a fault.
    ///
    /// Outside of a job, the model has no idempotency key. A check of versions does the same there: a
    /// client pays the invoice after the last one that it has read, and the second payment is refused.
    pub fn run(&self) -> Resolved {
        let storage = match (self.guards(), self.lock.storage) {
            (Resource::Effect, Policy::Idempotent) if !self.lock.workload.is_scheduled() => {
                Policy::Conditional
            }
            (Resource::Effect, Policy::Idempotent) | (Resource::Data, _) => self.lock.storage,
            (Resource::Effect | Resource::Work, _) => Policy::Any,
        };
        let work = self.needs.work.filter(|_| self.asks(Length::Work)).unwrap_or(self.lock.work);
        Params { storage, work, ..self.lock }.resolve()
    }

    /// The same run as one update of data, whatever the workload.
    pub fn update(&self) -> Resolved {
        let lock =
            Params { workload: WorkloadKind::Update, renew: self.lock.renewal(), ..self.lock };
        CheckQuery { lock, ..*self }.run()
    }

    /// Whether a need counts for its workload.
    pub fn asks(&self, length: Length) -> bool {
        match length {
            Length::Work => !self.lock.workload.is_leader(),
            Length::Skew => self.lock.workload.is_scheduled(),
            Length::Freeze | Length::Outage | Length::Wait => true,
        }
    }

    /// The length that counts for a need: as given, or our guess. `None`: nothing is demanded.
    pub fn length(&self, length: Length) -> Option<Duration> {
        let usual = match length {
            Length::Freeze | Length::Skew => Some(Length::GUESS),
            Length::Wait => self.lock.workload.is_scheduled().then(|| self.lock.every * 2),
            Length::Work | Length::Outage => None,
        };
        self.needs.get(length).or(usual).filter(|_| self.asks(length))
    }

    /// Whether the length of the work is still missing. There is no answer without it.
    pub fn lacks_work(&self) -> bool {
        self.asks(Length::Work) && self.needs.work.is_none()
    }
}
