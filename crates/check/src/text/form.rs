//! The form of the check: which fields it has, what they show, and how they read what is entered.

use locksim_model::{ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::library::{LibraryId, LibrarySpec, NoteTopic, Unit};
use locksim_params::{Key, Keyword, Params, Value, ValueKind, schema};
use locksim_view::Resource;
use locksim_view::text::limits::format_exact_nowrap;
use locksim_view::text::settings::choice_label;
use locksim_view::text::{server_software_name, service_name};

use super::symptoms::symptom_info;
use crate::adviser::Requirement;
use crate::query::{
    CheckQuery, PROTECTS_KEY, RequirementKey, Setting, default_lock, differs_from_default,
    is_configurable, relevant_settings,
};

/// Comes before the word of a bare service in the list of locks. ShedLock is a library too.
const SERVICE_PREFIX: &str = "service:";

/// A field of the form.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum FormField {
    /// The library, or a bare service.
    Lock,
    /// One update, a job or a leader.
    Workload,
    /// A key of the lock.
    Setting(Setting),
    /// What the lock is for.
    Resource,
    /// What the storage or the receiver checks.
    Storage,
    /// A need.
    Requirement(RequirementKey),
}

/// The fields of the form, in its groups.
#[derive(Clone, PartialEq, Debug)]
pub struct CheckForm {
    /// The lock, and the settings that most people know.
    pub lock: Vec<FormField>,
    /// The other settings.
    pub advanced: Vec<FormField>,
    /// What it guards.
    pub protection: Vec<FormField>,
    /// What it has to survive.
    pub requirements: Vec<FormField>,
}

impl CheckForm {
    /// The fields that make a difference to a check.
    pub fn of(query: &CheckQuery) -> CheckForm {
        let lock = &query.lock;
        let key = |key: &'static Key| {
            (key.is_relevant)(lock).then(|| FormField::Setting(Setting::of(key, lock)))
        };
        // A field must not move while somebody types in it, so only the defaults decide.
        let usual = Params {
            workload: lock.workload,
            renew: lock.renew,
            ..default_lock(lock.library, lock.service)
        };
        let is_first = |it: &Setting| it.field.is_some() || is_configurable(&usual, it.key);
        let (first, more): (Vec<Setting>, Vec<Setting>) =
            relevant_settings(lock).into_iter().partition(is_first);
        let workload = (query.supported_workloads().len() > 1).then_some(FormField::Workload);
        let has_storage = query.protected_resource() != Resource::Work;
        let reads = (query.protected_resource() == Resource::Data
            && lock.storage == StorageCheckKind::Fencing)
            .then(|| FormField::Setting(Setting::of(&schema::FENCE_READS, lock)));
        CheckForm {
            lock: [Some(FormField::Lock), workload, key(&schema::EVERY)]
                .into_iter()
                .flatten()
                .chain(first.into_iter().map(FormField::Setting))
                .collect(),
            advanced: more.into_iter().map(FormField::Setting).collect(),
            protection: [
                Some(FormField::Resource),
                has_storage.then_some(FormField::Storage),
                reads,
            ]
            .into_iter()
            .flatten()
            .collect(),
            requirements: RequirementKey::ALL
                .iter()
                .copied()
                .filter(|it| query.is_applicable(*it))
                .map(FormField::Requirement)
                .collect(),
        }
    }

    /// The field for a key of the link, if there is one.
    pub fn find(&self, key: &str) -> Option<FormField> {
        let mut all = [&self.lock, &self.advanced, &self.protection, &self.requirements]
            .into_iter()
            .flatten()
            .copied();
        all.find(|it| it.key() == key || *it == FormField::Lock && key == schema::SERVICE.name)
    }
}

/// An entry of a list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SelectOption {
    /// Its value.
    pub value: String,
    /// What the reader sees.
    pub label: String,
}

fn select_option(word: impl Into<String>, name: impl Into<String>) -> SelectOption {
    SelectOption { value: word.into(), label: name.into() }
}

/// What a service is called when none of our libraries talks to it.
pub(super) fn generic_client_name(service: ServiceKind) -> String {
    format!("{}, other client", service_name(service))
}

/// The value of a setting with its unit, as its library has it.
pub(super) fn format_setting(setting: &Setting, lock: &Params) -> String {
    let (input, query) = (FormField::Setting(*setting), CheckQuery::of_lock(*lock));
    [input.value(&query), input.unit(&query, None).into()].join(" ").trim_end().into()
}

/// The same for a sentence, in which ISO 8601 would be hard to read.
pub(super) fn format_setting_for_prose(setting: &Setting, lock: &Params) -> String {
    match (setting.field.map(|it| it.unit), setting.value(lock).duration()) {
        (None | Some(Unit::Iso8601 | Unit::Millis), Some(length)) => format_exact_nowrap(length),
        _ => format_setting(setting, lock).replace(' ', "\u{a0}"),
    }
}

impl FormField {
    /// Its key in the link.
    pub fn key(self) -> &'static str {
        match self {
            FormField::Lock => schema::LIBRARY.name,
            FormField::Workload => schema::WORKLOAD.name,
            FormField::Setting(setting) => setting.key.name,
            FormField::Resource => PROTECTS_KEY,
            FormField::Storage => schema::STORAGE.name,
            FormField::Requirement(length) => length.keyword(),
        }
    }

    /// Whether its label is a name in the reader's code.
    pub fn is_code(self) -> bool {
        matches!(self, FormField::Setting(Setting { field: Some(_), .. }))
    }

    /// What it asks.
    pub fn label(self, query: &CheckQuery) -> String {
        match self {
            FormField::Lock => "I use",
            FormField::Workload => "It is for",
            FormField::Setting(setting) => setting.name(),
            FormField::Resource => "It guards",
            FormField::Storage if query.protected_resource() == Resource::Effect => {
                "The receiver checks"
            }
            FormField::Storage => "My storage checks",
            FormField::Requirement(RequirementKey::Work) => "Longest work",
            FormField::Requirement(RequirementKey::Pause) => "Longest freeze",
            FormField::Requirement(RequirementKey::Skew) => "Timers differ by",
            FormField::Requirement(RequirementKey::Outage) => {
                return format!("{} is away for", server_software_name(query.lock.service));
            }
            FormField::Requirement(RequirementKey::FailoverTime) => "After a crash I can wait",
        }
        .into()
    }

    /// What it means, or what counts while it is empty.
    pub fn hint(self, query: &CheckQuery) -> &'static str {
        let FormField::Requirement(length) = self else { return "" };
        match (length, query.requirements.get(length)) {
            (RequirementKey::Work, _) => "under the lock",
            (RequirementKey::Pause, None) => "our guess, for a GC pause",
            (RequirementKey::Pause, Some(_)) => "a GC pause, a stalled VM",
            (RequirementKey::Skew, None) => "our guess, for your servers",
            (RequirementKey::Skew, Some(_)) => "between your servers",
            (RequirementKey::Outage, _) => "if the lock has to survive that",
            (RequirementKey::FailoverTime, None) if query.lock.workload.is_scheduled() => {
                "two periods, by default"
            }
            (RequirementKey::FailoverTime, _) => query
                .lock
                .notes_on(NoteTopic::FailoverField)
                .next()
                .unwrap_or("until another client takes over"),
        }
    }

    /// What an empty field stands for.
    pub fn placeholder(self, query: &CheckQuery) -> String {
        match self {
            FormField::Requirement(RequirementKey::FailoverTime)
                if query.required_value(RequirementKey::FailoverTime).is_none() =>
            {
                "any".into()
            }
            FormField::Requirement(length) => query
                .required_value(length)
                .map(|it| RequirementKey::KIND.display_text(Value::Duration(it)))
                .unwrap_or_default(),
            FormField::Lock
            | FormField::Workload
            | FormField::Setting(_)
            | FormField::Resource
            | FormField::Storage => String::new(),
        }
    }

    /// Its text, or the word that is chosen.
    pub fn value(self, query: &CheckQuery) -> String {
        let lock = &query.lock;
        match self {
            FormField::Lock => {
                lock.library().map_or([SERVICE_PREFIX, lock.service.keyword()].concat(), |it| {
                    it.id.keyword().into()
                })
            }
            FormField::Workload => lock.workload.keyword().into(),
            FormField::Setting(Setting { field: Some(field), .. }) => field.print(lock),
            FormField::Setting(setting) => setting.key.kind.display_text(setting.value(lock)),
            FormField::Resource => query.protected_resource().keyword().into(),
            FormField::Storage if applicable_policies(query).any(|it| it == lock.storage) => {
                lock.storage.keyword().into()
            }
            FormField::Storage => StorageCheckKind::Unchecked.keyword().into(),
            FormField::Requirement(length) => query
                .requirements
                .get(length)
                .map(|it| RequirementKey::KIND.display_text(Value::Duration(it)))
                .unwrap_or_default(),
        }
    }

    /// The unit after its text, or after what the reader is typing. It is empty if that text has its own.
    pub fn unit(self, query: &CheckQuery, typed: Option<&str>) -> &'static str {
        let text = typed.map_or_else(|| self.value(query), String::from);
        let text = if text.is_empty() { self.placeholder(query) } else { text };
        match self {
            _ if text.contains(char::is_alphabetic) => "",
            FormField::Setting(Setting { field: Some(field), .. }) => field.unit.symbol(),
            FormField::Setting(setting) => match setting.key.kind {
                ValueKind::Millis(_) => "ms",
                ValueKind::Seconds(_) | ValueKind::SecondsOr(..) => "s",
                _ => "",
            },
            FormField::Requirement(_) => "s",
            FormField::Lock | FormField::Workload | FormField::Resource | FormField::Storage => "",
        }
    }

    /// Whether it is a setting that differs from the default of its lock.
    pub fn is_changed(self, query: &CheckQuery) -> bool {
        matches!(self, FormField::Setting(it) if differs_from_default(&query.lock, it.key))
    }

    /// What can be chosen. It is empty for a field with text.
    pub fn choices(self, query: &CheckQuery) -> Vec<SelectOption> {
        match self {
            FormField::Lock => {
                let bare = ServiceKind::ALL.iter().map(|it| {
                    select_option([SERVICE_PREFIX, it.keyword()].concat(), generic_client_name(*it))
                });
                LibrarySpec::all()
                    .map(|it| select_option(it.id.keyword(), it.name))
                    .chain(bare)
                    .collect()
            }
            FormField::Workload => query
                .supported_workloads()
                .into_iter()
                .map(|it| select_option(it.keyword(), workload_label(it)))
                .collect(),
            FormField::Setting(Setting { field: Some(field), .. }) => match field.unit {
                Unit::Choice(all) => {
                    all.iter().map(|(_, name)| select_option(*name, *name)).collect()
                }
                _ => Vec::new(),
            },
            FormField::Setting(Setting { key, .. }) => match key.kind {
                ValueKind::Choice(words) => words
                    .iter()
                    .map(|word| select_option(*word, choice_label(key.name, word)))
                    .collect(),
                ValueKind::Switch => vec![select_option("off", "No"), select_option("on", "Yes")],
                _ => Vec::new(),
            },
            FormField::Resource => Resource::ALL
                .iter()
                .map(|it| select_option(it.keyword(), resource_label(*it)))
                .collect(),
            FormField::Storage => applicable_policies(query)
                .map(|it| select_option(it.keyword(), policy_label(it)))
                .collect(),
            FormField::Requirement(_) => Vec::new(),
        }
    }

    /// The check with what the reader has typed or chosen.
    ///
    /// # Errors
    ///
    /// Names the text, and what is allowed.
    pub fn apply_input(self, text: &str, query: &CheckQuery) -> Result<CheckQuery, String> {
        let with_key = |key: &Key| {
            let value = key.kind.parse_user_input(text).map_err(|_| {
                format!("“{text}” is not possible. It takes {}.", key.kind.describe_allowed())
            })?;
            let mut run = query.lock.into();
            (key.set)(&mut run, value);
            let next = query.with_settings(run.params);
            let is_taken = (key.get)(&next.lock.into()) == value;
            is_taken.then_some(next).ok_or_else(|| {
                format!(
                    "“{text}” is not possible with this lock. It can be {}.",
                    key.kind.range_text()
                )
            })
        };
        let mut next = *query;
        match self {
            FormField::Lock => {
                let library = LibraryId::from_keyword(text);
                let bare = text.strip_prefix(SERVICE_PREFIX).and_then(ServiceKind::from_keyword);
                let service =
                    library.map(|it| it.spec().service).or(bare).unwrap_or(query.lock.service);
                next =
                    CheckQuery { symptom: None, ..query.with_lock(default_lock(library, service)) };
            }
            FormField::Workload => return with_key(&schema::WORKLOAD),
            FormField::Storage => return with_key(&schema::STORAGE),
            FormField::Setting(Setting { field: Some(field), .. }) => {
                next = query.with_settings(field.apply_input(text, &query.lock)?)
            }
            FormField::Setting(setting) => return with_key(setting.key),
            FormField::Resource => next.requirements.protects = Resource::from_keyword(text),
            FormField::Requirement(length) if text.trim().is_empty() => {
                next.requirements = query.requirements.with(length, None)
            }
            FormField::Requirement(length) => {
                let value = RequirementKey::KIND
                    .parse_user_input(text)
                    .map_err(|why| why + " Write seconds, or a unit, as in 20m.")?;
                next.requirements = query.requirements.with(length, value.duration());
            }
        }
        Ok(next)
    }
}

/// A length without which an answer would be no use.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MissingInput {
    /// Which one it is.
    pub key: RequirementKey,
    /// What stands in the place of the answer.
    pub question: &'static str,
    /// What stands at its field.
    pub prompt: &'static str,
}

impl MissingInput {
    /// The work, or the outage if that is the usual cause of the reader's symptom.
    pub fn of(query: &CheckQuery) -> Option<MissingInput> {
        let is_about_outage = query
            .symptom
            .is_some_and(|it| symptom_info(it).primary_requirement() == Some(Requirement::Outage));
        if query.is_work_missing() {
            let prompt = "Enter your longest work: 0 to 48h, in seconds or with a unit, as in 20m.";
            return Some(MissingInput {
                key: RequirementKey::Work,
                question: "How long does your work take?",
                prompt,
            });
        }
        (is_about_outage && query.requirements.outage.is_none()).then_some(MissingInput {
            key: RequirementKey::Outage,
            question: "For how long can the service be away?",
            prompt: "Enter your longest outage: 0 to 48h, in seconds or with a unit, as in 2m.",
        })
    }
}

/// The checks that make sense for what a lock guards.
fn applicable_policies(query: &CheckQuery) -> impl Iterator<Item = StorageCheckKind> {
    StorageCheckKind::ALL.iter().copied().filter(move |&policy| {
        match (query.protected_resource(), policy) {
            (_, StorageCheckKind::Unchecked)
            | (Resource::Effect, StorageCheckKind::IdempotencyKey) => true,
            (Resource::Data, StorageCheckKind::IdempotencyKey) => {
                query.lock.workload.is_scheduled()
            }
            (Resource::Data, _) => query.supports_policy(policy),
            (Resource::Effect | Resource::Work, _) => false,
        }
    })
}

fn workload_label(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update => "one task at a time",
        WorkloadKind::Cron => "a scheduled job",
        WorkloadKind::Leader => "a leader",
    }
}

fn resource_label(guards: Resource) -> &'static str {
    match guards {
        Resource::Data => "data that I write",
        Resource::Effect => "a payment or a message",
        Resource::Work => "only work",
    }
}

fn policy_label(policy: StorageCheckKind) -> &'static str {
    match policy {
        StorageCheckKind::Unchecked => "nothing",
        StorageCheckKind::Fencing => "a fencing token",
        StorageCheckKind::Conditional => "a version",
        StorageCheckKind::LockValue => "the lock’s value",
        StorageCheckKind::Transaction => "in one transaction",
        StorageCheckKind::IdempotencyKey => "an idempotency key",
    }
}

/// The words in a plot of other leases.
pub struct PlotLabels {
    /// What is plotted.
    pub title: &'static str,
    /// What comes before the longest lease.
    pub axis: &'static str,
    /// What comes before the length of the need.
    pub requirement: &'static str,
}

/// The words for the plot of the wait, or else of the freeze.
pub fn plot_labels(of: RequirementKey) -> PlotLabels {
    let (title, requirement) = match of == RequirementKey::FailoverTime {
        true => ("Wait after a crash", "you can wait"),
        false => ("Longest freeze", "you need"),
    };
    PlotLabels { title, axis: "a lease of", requirement }
}
