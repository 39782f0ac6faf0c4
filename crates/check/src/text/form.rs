//! The checker's form: its fields, their text, and input parsing.

use locksim_model::{OutageMode, ServiceKind, StorageCheckKind, WorkloadKind};
use locksim_params::library::{LibraryId, LibrarySpec, NoteTopic, Unit};
use locksim_params::{
    CONNECTION_KEYS, Key, Keyword, Params, Value, ValueKind, schema, typed_number,
};
use locksim_view::Resource;
use locksim_view::text::limits::format_exact_nowrap;
use locksim_view::text::settings::choice_label;
use locksim_view::text::{backend_name, service_name};

use crate::input::{Input, ValueSource};
use crate::query::{
    CheckQuery, KeywordSet, PROTECTS_KEY, RequirementKey, STORE_KEY, Setting, Store, UNKNOWN,
    default_lock, differs_from_default, is_configurable, relevant_settings,
};

/// The prefix that distinguishes services from libraries in the "Library" drop-down list. It is
/// needed because `shedlock` names both a service and a library.
const SERVICE_PREFIX: &str = "service:";

/// A form field.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum FormField {
    /// The lock library, or the lock service if no library is used.
    Lock,
    /// The workload: a single update, a scheduled job or a leader.
    Workload,
    /// A lock setting.
    Setting(Setting),
    /// The resource that the lock protects.
    Resource,
    /// The system that holds that resource.
    Store,
    /// The check that storage (or the receiver of a payment or message) applies to each request.
    Storage,
    /// A requirement.
    Requirement(RequirementKey),
    /// The forms that the required outage can take.
    OutageModes,
}

/// The form's fields after [`FormField::Lock`], grouped by section.
#[derive(Clone, PartialEq, Debug)]
pub struct CheckForm {
    /// The commonly used lock settings.
    pub lock: Vec<FormField>,
    /// The remaining lock settings.
    pub advanced: Vec<FormField>,
    /// The protected resource and its storage check.
    pub protection: Vec<FormField>,
    /// The requirements.
    pub requirements: Vec<FormField>,
}

impl CheckForm {
    /// Returns the form with the fields that are relevant to `query`.
    pub fn of(query: &CheckQuery) -> CheckForm {
        let lock = &query.lock;
        // Group by the default values, so that a field does not move while the user is typing in
        // it.
        let defaults = Params {
            workload: lock.workload,
            renew: lock.renew,
            ..default_lock(lock.library, lock.service)
        };
        let is_basic =
            |setting: &Setting| setting.field.is_some() || is_configurable(&defaults, setting.key);
        let (basic, advanced): (Vec<Setting>, Vec<Setting>) =
            relevant_settings(lock).into_iter().partition(is_basic);

        let mut lock_fields = Vec::new();
        if query.supported_workloads().len() > 1 {
            lock_fields.push(FormField::Workload);
        }
        if (schema::EVERY.is_relevant)(lock) {
            lock_fields.push(FormField::Setting(Setting::of(&schema::EVERY, lock)));
        }
        lock_fields.extend(basic.into_iter().map(FormField::Setting));

        CheckForm {
            lock: lock_fields,
            advanced: advanced.into_iter().map(FormField::Setting).collect(),
            protection: protection_fields(query),
            requirements: requirement_fields(query),
        }
    }

    /// Returns the field for the URL parameter named `key`, if there is one.
    pub fn find(&self, key: &str) -> Option<FormField> {
        let mut all = [&self.lock, &self.advanced, &self.protection, &self.requirements]
            .into_iter()
            .flatten()
            .copied()
            .chain([FormField::Lock]);
        all.find(|field| {
            field.key() == key || (*field == FormField::Lock && key == schema::SERVICE.name)
        })
    }
}

/// Returns the fields for the requirements. The forms of an outage are asked for once it is stated.
fn requirement_fields(query: &CheckQuery) -> Vec<FormField> {
    let mut fields = Vec::new();
    for &key in RequirementKey::ALL {
        let is_stated = query.requirements.get(key).is_some();
        if is_stated || query.is_applicable(key) {
            fields.push(FormField::Requirement(key));
        }
        if is_stated && key == RequirementKey::Outage {
            fields.push(FormField::OutageModes);
        }
    }
    fields
}

/// Returns the usual lists of outage modes, and the current one if it is another.
fn outage_mode_options(current: &str) -> Vec<SelectOption> {
    let mut options = vec![
        select_option("", "refuse, hang, drop"),
        select_option("hang,refuse", "refuse or hang"),
        select_option("refuse", "only refuse"),
        select_option("hang", "only hang"),
        select_option("hang,refuse,drop,forget", "also lose their locks"),
    ];
    if options.iter().all(|option| option.value != current) {
        options.push(select_option(current, current));
    }
    options
}

/// Returns the fields for the protected resource and its storage check.
fn protection_fields(query: &CheckQuery) -> Vec<FormField> {
    let mut fields = vec![FormField::Resource];
    if query.is_protected().is_some() {
        fields.push(FormField::Store);
    }
    let resource = query.drawn_resource();
    if resource != Resource::Work {
        fields.push(FormField::Storage);
    }
    if resource == Resource::Data && query.lock.storage == StorageCheckKind::Fencing {
        fields.push(FormField::Setting(Setting::of(&schema::FENCE_READS, &query.lock)));
    }
    fields
}

/// Returns the requirement that tells most about a lock, and is therefore asked for first.
pub fn main_requirement(query: &CheckQuery) -> RequirementKey {
    if query.lock.workload.is_leader() { RequirementKey::Outage } else { RequirementKey::Work }
}

/// A value for an unknown setting that the user can accept.
#[derive(Clone, PartialEq, Debug)]
pub struct Offer {
    /// The text of the button, such as "Use the default, 30 s".
    pub label: String,
    /// The value.
    pub value: Value,
}

/// An option in a drop-down list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SelectOption {
    /// The option's form value.
    pub value: String,
    /// The text that the user sees.
    pub label: String,
}

fn select_option(value: impl Into<String>, label: impl Into<String>) -> SelectOption {
    SelectOption { value: value.into(), label: label.into() }
}

/// Returns the display name of a service that is used without one of the supported libraries.
fn generic_client_name(service: ServiceKind) -> String {
    format!("{}, other client", service_name(service))
}

/// Returns the display name of a lock's library, or of its service if it has none.
pub fn lock_name(lock: &Params) -> String {
    lock.library().map_or_else(|| generic_client_name(lock.service), |library| library.name.into())
}

/// Formats a setting's value and unit the way its library expects them.
fn format_setting(setting: &Setting, lock: &Params) -> String {
    if setting.key == &schema::WORKLOAD {
        return workload_label(lock.workload).into();
    }
    let field = FormField::Setting(*setting);
    let query = CheckQuery::of_lock(*lock);
    [field.value(&query), field.unit(&query, None).into()].join(" ").trim_end().into()
}

/// Formats a setting's value for use in a sentence. ISO 8601 durations and milliseconds are
/// converted to a more readable form.
pub fn format_setting_for_prose(setting: &Setting, lock: &Params) -> String {
    if CONNECTION_KEYS.contains(&setting.key)
        || (setting.key == &schema::INTERVAL && setting.field.is_none())
    {
        return match lock.explicit_value(setting.key) {
            Value::Duration(duration) => format_exact_nowrap(duration),
            Value::Keyword("half") => "half of the renewal deadline".into(),
            Value::Keyword(word) if setting.key == &schema::RENEW_RETRY => {
                format!("“{}”", choice_label(setting.key.name, word).to_lowercase())
            }
            other => setting.key.kind.print(other),
        };
    }
    match (setting.field.map(|field| field.unit), setting.value(lock).duration()) {
        (None | Some(Unit::Iso8601 | Unit::Millis), Some(duration)) => {
            format_exact_nowrap(duration)
        }
        _ => format_setting(setting, lock).replace(' ', "\u{a0}"),
    }
}

impl FormField {
    /// Returns the name of the field's URL parameter.
    pub fn key(self) -> &'static str {
        match self {
            FormField::Lock => schema::LIBRARY.name,
            FormField::Workload => schema::WORKLOAD.name,
            FormField::Setting(setting) => setting.key.name,
            FormField::Resource => PROTECTS_KEY,
            FormField::Store => STORE_KEY,
            FormField::Storage => schema::STORAGE.name,
            FormField::Requirement(key) => key.keyword(),
            FormField::OutageModes => schema::OUTAGE_MODE.name,
        }
    }

    /// Returns whether the label is an identifier from the user's code.
    pub fn is_code(self) -> bool {
        matches!(self, FormField::Setting(Setting { field: Some(_), .. }))
    }

    /// Returns the field's label.
    pub fn label(self, query: &CheckQuery) -> &'static str {
        match self {
            FormField::Lock => "Library",
            FormField::Workload => "Used for",
            FormField::Setting(setting) => setting.name(),
            FormField::Resource => "It protects",
            FormField::Store if query.requirements.protects == Some(Resource::Effect) => "Sent to",
            FormField::Store => "Stored in",
            FormField::Storage if query.requirements.protects == Some(Resource::Effect) => {
                "The receiver checks"
            }
            FormField::Storage => "Storage checks",
            FormField::Requirement(RequirementKey::Work) => "Longest work",
            FormField::Requirement(RequirementKey::Pause) => "Longest pause",
            FormField::Requirement(RequirementKey::Skew) => "Scheduler skew",
            FormField::Requirement(RequirementKey::Outage) => "Longest outage",
            FormField::OutageModes => "Servers may",
            FormField::Requirement(RequirementKey::FailoverTime) => "Max failover time",
            FormField::Requirement(RequirementKey::AcquireTime) => "A waiter must try for",
        }
    }

    /// Returns the lock setting that the field edits, if it edits one.
    pub fn setting_key(self) -> Option<&'static Key> {
        match self {
            FormField::Setting(setting) => Some(setting.key),
            FormField::Workload => Some(&schema::WORKLOAD),
            FormField::Lock
            | FormField::Resource
            | FormField::Store
            | FormField::Storage
            | FormField::OutageModes
            | FormField::Requirement(_) => None,
        }
    }

    /// Returns whether the field's value is not known.
    pub fn is_unknown(self, query: &CheckQuery) -> bool {
        self.setting_key().is_some_and(|key| query.unknown.contains(key))
    }

    /// Returns a hint that explains a requirement, or says where a setting's value comes from.
    pub fn hint(self, input: &Input) -> String {
        let lock = &input.query.lock;
        match self {
            FormField::Requirement(RequirementKey::Work) => "while holding the lock",
            FormField::Requirement(RequirementKey::Pause) => "a GC pause or a blocked event loop",
            FormField::Requirement(RequirementKey::Skew) => "between your servers",
            FormField::Requirement(RequirementKey::Outage) => {
                return format!("of {} that the lock must survive", backend_name(lock.service));
            }
            FormField::Requirement(RequirementKey::AcquireTime) => "before it gives up",
            FormField::Requirement(RequirementKey::FailoverTime) => lock
                .notes_on(NoteTopic::FailoverField)
                .next()
                .unwrap_or("from a crash to the takeover"),
            _ => {
                return self
                    .setting_key()
                    .map(|key| describe_source(input, key))
                    .unwrap_or_default();
            }
        }
        .into()
    }

    /// Returns a value that the user may accept for an unknown setting: the fallback in their text,
    /// or else the default if the text does not mention the setting.
    pub fn offer(self, input: &Input) -> Option<Offer> {
        let FormField::Setting(setting) = self else { return None };
        let is_offered = self.is_unknown(&input.query) && self.choices(&input.query).is_empty();
        if !is_offered {
            return None;
        }

        let (kind, value) = match input.reading(setting.key) {
            Some(reading) => ("fallback", setting.key.kind.parse(reading.fallback.as_ref()?)?),
            None if setting.has_default() => ("default", setting.value(&input.query.lock)),
            None => return None,
        };
        let query = input.query.with_value(setting.key, value);
        let label = format!("Use the {kind}, {}", format_setting_for_prose(&setting, &query.lock));
        Some(Offer { label, value })
    }

    /// Returns the text to show while the field is empty.
    pub fn placeholder(self) -> &'static str {
        if self.setting_key().is_some() { UNKNOWN } else { "not stated" }
    }

    /// Returns the field's text, or the value of its selected option.
    pub fn value(self, query: &CheckQuery) -> String {
        let lock = &query.lock;
        match self {
            _ if self.is_unknown(query) => String::new(),
            FormField::Lock => match lock.library() {
                Some(library) => library.id.keyword().into(),
                None => [SERVICE_PREFIX, lock.service.keyword()].concat(),
            },
            FormField::Workload => lock.workload.keyword().into(),
            FormField::Setting(Setting { field: Some(field), .. }) => field.print(lock),
            FormField::Setting(setting) => setting.key.kind.display_text(setting.value(lock)),
            FormField::Resource => query.requirements.protects.map_or("", Resource::keyword).into(),
            FormField::OutageModes => {
                let modes = query.requirements.outage_modes.iter().map(OutageMode::keyword);
                modes.collect::<Vec<&str>>().join(",")
            }
            FormField::Store => query.requirements.store.map_or("", Store::keyword).into(),
            FormField::Storage
                if applicable_policies(query).any(|policy| policy == lock.storage) =>
            {
                lock.storage.keyword().into()
            }
            FormField::Storage => StorageCheckKind::Unchecked.keyword().into(),
            FormField::Requirement(key) => query
                .requirements
                .get(key)
                .map(|duration| RequirementKey::KIND.display_text(Value::Duration(duration)))
                .unwrap_or_default(),
        }
    }

    /// Returns the unit to show after the field's value, or after `typed` while the user is typing.
    /// Returns an empty string if the text already includes a unit.
    pub fn unit(self, query: &CheckQuery, typed: Option<&str>) -> &'static str {
        let text = typed.map_or_else(|| self.value(query), String::from);
        match self {
            _ if text.contains(char::is_alphabetic) => "",
            FormField::Setting(Setting { field: Some(field), .. }) => field.unit.symbol(),
            FormField::Setting(setting) => match setting.key.kind {
                ValueKind::Millis(_) => "ms",
                ValueKind::Seconds(_) | ValueKind::SecondsOr(..) => "s",
                _ => "",
            },
            FormField::Requirement(_) => "s",
            FormField::Lock
            | FormField::Workload
            | FormField::Resource
            | FormField::Store
            | FormField::OutageModes
            | FormField::Storage => "",
        }
    }

    /// Returns whether the field is a setting that is unknown or differs from the lock's default.
    pub fn is_changed(self, query: &CheckQuery) -> bool {
        let FormField::Setting(setting) = self else { return false };
        differs_from_default(&query.lock, setting.key) || self.is_unknown(query)
    }

    /// Returns the field's options, or an empty list for a text field.
    pub fn choices(self, query: &CheckQuery) -> Vec<SelectOption> {
        match self {
            FormField::Lock => {
                let bare = ServiceKind::ALL.iter().map(|service| {
                    select_option(
                        [SERVICE_PREFIX, service.keyword()].concat(),
                        generic_client_name(*service),
                    )
                });
                LibrarySpec::all()
                    .map(|library| select_option(library.id.keyword(), library.name))
                    .chain(bare)
                    .collect()
            }
            FormField::Workload => query
                .supported_workloads()
                .into_iter()
                .map(|workload| select_option(workload.keyword(), workload_label(workload)))
                .collect(),
            FormField::Setting(Setting { field: Some(field), .. }) => match field.unit {
                Unit::Choice(all) => {
                    all.iter().map(|(_, name)| select_option(*name, *name)).collect()
                }
                _ => Vec::new(),
            },
            FormField::Setting(Setting { key, .. }) => match key.kind {
                ValueKind::Choice(keywords) => keywords
                    .iter()
                    .map(|keyword| select_option(*keyword, choice_label(key.name, keyword)))
                    .collect(),
                ValueKind::Switch => vec![select_option("off", "No"), select_option("on", "Yes")],
                _ => Vec::new(),
            },
            FormField::Resource => {
                let all = Resource::ALL
                    .iter()
                    .map(|resource| select_option(resource.keyword(), resource_label(*resource)));
                [select_option("", self.placeholder())].into_iter().chain(all).collect()
            }
            FormField::Store => {
                let stores = Store::ALL
                    .iter()
                    .filter(|store| store.resources().contains(&query.drawn_resource()));
                let all = stores.map(|store| select_option(store.keyword(), store_label(*store)));
                [select_option("", self.placeholder())].into_iter().chain(all).collect()
            }
            FormField::Storage => applicable_policies(query)
                .map(|policy| select_option(policy.keyword(), policy_label(policy)))
                .collect(),
            FormField::OutageModes => outage_mode_options(&self.value(query)),
            FormField::Requirement(_) => Vec::new(),
        }
    }

    /// Returns `query` updated with the text or option that the user entered.
    ///
    /// # Errors
    ///
    /// Returns a message that quotes the invalid text and lists the allowed values.
    pub fn apply_input(self, text: &str, query: &CheckQuery) -> Result<CheckQuery, String> {
        let with_key = |key: &Key| {
            let value = key.kind.parse(&typed_number::normalize(text)?).ok_or_else(|| {
                format!("Invalid value: “{text}”. Expected {}.", key.kind.describe_allowed())
            })?;
            let next = query.with_value(key, value);
            let is_accepted = (key.get)(&next.lock.into()) == value;
            if !is_accepted {
                return Err(format!(
                    "Invalid value for this lock: “{text}”. Expected {}.",
                    key.kind.range_text()
                ));
            }
            Ok(next)
        };

        let mut next = *query;
        match self {
            FormField::Setting(setting) if text.trim().is_empty() => {
                let default = setting.value(&default_lock(query.lock.library, query.lock.service));
                next = query.with_value(setting.key, default);
                next.unknown = next.unknown.with(setting.key);
            }
            FormField::Lock => {
                let library = LibraryId::from_keyword(text);
                let bare = text.strip_prefix(SERVICE_PREFIX).and_then(ServiceKind::from_keyword);
                let service = library
                    .map(|library| library.spec().service)
                    .or(bare)
                    .unwrap_or(query.lock.service);
                next =
                    CheckQuery { symptom: None, ..query.with_lock(default_lock(library, service)) };
            }
            FormField::Workload => return with_key(&schema::WORKLOAD),
            FormField::Storage => return with_key(&schema::STORAGE),
            FormField::Setting(Setting { field: Some(field), .. }) => {
                next = query
                    .with_value(field.key, field.apply_input(text, &query.lock)?.get(field.key))
            }
            FormField::Setting(setting) => return with_key(setting.key),
            FormField::Resource => {
                next.requirements = query.requirements.protecting(Resource::from_keyword(text))
            }
            FormField::OutageModes => {
                let modes = text.split(',').filter_map(OutageMode::from_keyword);
                next.requirements.outage_modes = KeywordSet::EMPTY.with(modes);
            }
            FormField::Store => next.requirements.store = Store::from_keyword(text),
            FormField::Requirement(key) if text.trim().is_empty() => {
                next.requirements = query.requirements.with(key, None)
            }
            FormField::Requirement(key) => {
                let value = RequirementKey::KIND
                    .parse_user_input(text)
                    .map_err(|error| error + " Enter seconds, or add a unit, such as 20m.")?;
                next.requirements = query.requirements.with(key, value.duration());
            }
        }
        Ok(next)
    }
}

/// Says where the value of a setting comes from, such as "read from line 3".
pub fn describe_source(input: &Input, key: &'static Key) -> String {
    let place = input.reading(key).map(|reading| {
        let file = reading.file.as_ref().map(|file| format!(" of {file}")).unwrap_or_default();
        let colon = if reading.remark.is_empty() { "" } else { ": " };
        format!("line {}{file}{colon}{}", reading.line, reading.remark)
    });
    match (input.source(key), place) {
        (ValueSource::Read, Some(place)) => format!("read from {place}"),
        (ValueSource::Unknown, Some(place)) => format!("unknown; {place}"),
        (ValueSource::Unknown, None) if input.found.is_some() => "unknown; not in your text".into(),
        (ValueSource::Assumed, _) => "the default, unless it is set elsewhere".into(),
        (source, _) => source.keyword().into(),
    }
}

/// Returns the storage checks that apply to the protected resource.
fn applicable_policies(query: &CheckQuery) -> impl Iterator<Item = StorageCheckKind> {
    StorageCheckKind::ALL.iter().copied().filter(move |&policy| {
        match (query.drawn_resource(), policy) {
            (_, StorageCheckKind::Unchecked)
            | (Resource::Effect, StorageCheckKind::IdempotencyKey) => true,
            (Resource::Data, StorageCheckKind::IdempotencyKey) => {
                query.lock.workload.is_scheduled()
            }
            (Resource::Data, _) => query.supports_storage_check(policy),
            (Resource::Effect | Resource::Work, _) => false,
        }
    })
}

fn workload_label(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update => "one task at a time",
        WorkloadKind::Cron => "a scheduled job",
        WorkloadKind::Leader => "leader election",
    }
}

fn resource_label(resource: Resource) -> &'static str {
    match resource {
        Resource::Data => "data I write",
        Resource::Effect => "a payment or a message",
        Resource::Work => "against duplicate work",
    }
}

fn store_label(store: Store) -> &'static str {
    match store {
        Store::Row => "one SQL row",
        Store::Sql => "a SQL database",
        Store::Etcd => "etcd",
        Store::DynamoDb => "DynamoDB",
        Store::S3 => "S3",
        Store::Http => "an HTTP API",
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

/// The labels of a lease trade-off plot.
pub struct PlotLabels {
    /// The name of the plotted quantity.
    pub title: &'static str,
    /// The text before the longest lease on the x-axis.
    pub axis: &'static str,
    /// The text before the required value.
    pub requirement: &'static str,
}

/// Returns the labels for the failover time plot if `key` is `FailoverTime`, and the labels for the
/// pause tolerance plot otherwise.
pub fn plot_labels(key: RequirementKey) -> PlotLabels {
    let (title, requirement) = if key == RequirementKey::FailoverTime {
        ("Failover time", "your limit:")
    } else {
        ("Pause tolerance", "required:")
    };
    PlotLabels { title, axis: "lease:", requirement }
}
