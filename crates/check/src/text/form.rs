//! The form of the check: which fields it has, what they show, and how they read what is entered.

use locksim_model::{Policy, ServiceKind, WorkloadKind};
use locksim_params::library::{Library, LibraryId, Topic, Unit};
use locksim_params::{Key, Keyword, Kind, Params, Value, schema};
use locksim_view::Resource;
use locksim_view::text::limits::length_of;
use locksim_view::text::settings::choice;
use locksim_view::text::{program_name, service_name};

use super::symptoms::symptom_words;
use crate::adviser::Need;
use crate::query::{
    CheckQuery, GUARDS, Length, Setting, has_changed, offers, settings, usual_lock,
};

/// Comes before the word of a bare service in the list of locks. ShedLock is a library too.
const BARE: &str = "service:";

/// A field of the form.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Input {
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
    Length(Length),
}

/// The fields of the form, in its groups.
#[derive(Clone, PartialEq, Debug)]
pub struct Form {
    /// The lock, and the settings that most people know.
    pub lock: Vec<Input>,
    /// The other settings.
    pub more: Vec<Input>,
    /// What it guards.
    pub purpose: Vec<Input>,
    /// What it has to survive.
    pub needs: Vec<Input>,
}

impl Form {
    /// The fields that make a difference to a check.
    pub fn of(query: &CheckQuery) -> Form {
        let lock = &query.lock;
        let key =
            |key: &'static Key| (key.matters)(lock).then(|| Input::Setting(Setting::of(key, lock)));
        // A field must not move while somebody types in it, so only the defaults decide.
        let usual = Params {
            workload: lock.workload,
            renew: lock.renew,
            ..usual_lock(lock.library, lock.service)
        };
        let is_first = |it: &Setting| it.field.is_some() || offers(&usual, it.key);
        let (first, more): (Vec<Setting>, Vec<Setting>) =
            settings(lock).into_iter().partition(is_first);
        let workload = (query.workloads().len() > 1).then_some(Input::Workload);
        let has_storage = query.guards() != Resource::Work;
        let reads = (query.guards() == Resource::Data && lock.storage == Policy::Fencing)
            .then(|| Input::Setting(Setting::of(&schema::MARK, lock)));
        Form {
            lock: [Some(Input::Lock), workload, key(&schema::EVERY)]
                .into_iter()
                .flatten()
                .chain(first.into_iter().map(Input::Setting))
                .collect(),
            more: more.into_iter().map(Input::Setting).collect(),
            purpose: [Some(Input::Resource), has_storage.then_some(Input::Storage), reads]
                .into_iter()
                .flatten()
                .collect(),
            needs: Length::ALL
                .iter()
                .copied()
                .filter(|it| query.asks(*it))
                .map(Input::Length)
                .collect(),
        }
    }

    /// The field for a key of the link, if there is one.
    pub fn find(&self, key: &str) -> Option<Input> {
        let mut all =
            [&self.lock, &self.more, &self.purpose, &self.needs].into_iter().flatten().copied();
        all.find(|it| it.key() == key || *it == Input::Lock && key == schema::SERVICE.name)
    }
}

/// An entry of a list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choice {
    /// Its value.
    pub word: String,
    /// What the reader sees.
    pub name: String,
}

fn entry(word: impl Into<String>, name: impl Into<String>) -> Choice {
    Choice { word: word.into(), name: name.into() }
}

/// What a service is called when none of our libraries talks to it.
pub(super) fn bare_name(service: ServiceKind) -> String {
    format!("{}, other client", service_name(service))
}

/// The value of a setting with its unit, as its library has it.
pub(super) fn written(setting: &Setting, lock: &Params) -> String {
    let (input, query) = (Input::Setting(*setting), CheckQuery::of_lock(*lock));
    [input.value(&query), input.unit(&query, None).into()].join(" ").trim_end().into()
}

/// The same for a sentence, in which ISO 8601 would be hard to read.
pub(super) fn shown(setting: &Setting, lock: &Params) -> String {
    match (setting.field.map(|it| it.unit), setting.value(lock).length()) {
        (None | Some(Unit::Iso | Unit::Millis), Some(length)) => length_of(length),
        _ => written(setting, lock).replace(' ', "\u{a0}"),
    }
}

impl Input {
    /// Its key in the link.
    pub fn key(self) -> &'static str {
        match self {
            Input::Lock => schema::LIBRARY.name,
            Input::Workload => schema::WORKLOAD.name,
            Input::Setting(setting) => setting.key.name,
            Input::Resource => GUARDS,
            Input::Storage => schema::STORAGE.name,
            Input::Length(length) => length.word(),
        }
    }

    /// Whether its label is a name in the reader's code.
    pub fn is_code(self) -> bool {
        matches!(self, Input::Setting(Setting { field: Some(_), .. }))
    }

    /// What it asks.
    pub fn label(self, query: &CheckQuery) -> String {
        match self {
            Input::Lock => "I use",
            Input::Workload => "It is for",
            Input::Setting(setting) => setting.name(),
            Input::Resource => "It guards",
            Input::Storage if query.guards() == Resource::Effect => "The receiver checks",
            Input::Storage => "My storage checks",
            Input::Length(Length::Work) => "Longest work",
            Input::Length(Length::Freeze) => "Longest freeze",
            Input::Length(Length::Skew) => "Timers differ by",
            Input::Length(Length::Outage) => {
                return format!("{} is away for", program_name(query.lock.service));
            }
            Input::Length(Length::Wait) => "After a crash I can wait",
        }
        .into()
    }

    /// What it means, or what counts while it is empty.
    pub fn hint(self, query: &CheckQuery) -> &'static str {
        let Input::Length(length) = self else { return "" };
        match (length, query.needs.get(length)) {
            (Length::Work, _) => "under the lock",
            (Length::Freeze, None) => "our guess, for a GC pause",
            (Length::Freeze, Some(_)) => "a GC pause, a stalled VM",
            (Length::Skew, None) => "our guess, for your servers",
            (Length::Skew, Some(_)) => "between your servers",
            (Length::Outage, _) => "if the lock has to survive that",
            (Length::Wait, None) if query.lock.workload.is_scheduled() => "two periods, by default",
            (Length::Wait, _) => query
                .lock
                .notes_on(Topic::WaitField)
                .next()
                .unwrap_or("until another client takes over"),
        }
    }

    /// What an empty field stands for.
    pub fn placeholder(self, query: &CheckQuery) -> String {
        match self {
            Input::Length(Length::Wait) if query.length(Length::Wait).is_none() => "any".into(),
            Input::Length(length) => query
                .length(length)
                .map(|it| Length::KIND.shown(Value::Length(it)))
                .unwrap_or_default(),
            Input::Lock
            | Input::Workload
            | Input::Setting(_)
            | Input::Resource
            | Input::Storage => String::new(),
        }
    }

    /// Its text, or the word that is chosen.
    pub fn value(self, query: &CheckQuery) -> String {
        let lock = &query.lock;
        match self {
            Input::Lock => lock
                .library()
                .map_or([BARE, lock.service.word()].concat(), |it| it.id.word().into()),
            Input::Workload => lock.workload.word().into(),
            Input::Setting(Setting { field: Some(field), .. }) => field.print(lock),
            Input::Setting(setting) => setting.key.kind.shown(setting.value(lock)),
            Input::Resource => query.guards().word().into(),
            Input::Storage if checks(query).any(|it| it == lock.storage) => {
                lock.storage.word().into()
            }
            Input::Storage => Policy::Any.word().into(),
            Input::Length(length) => query
                .needs
                .get(length)
                .map(|it| Length::KIND.shown(Value::Length(it)))
                .unwrap_or_default(),
        }
    }

    /// The unit after its text, or after what the reader is typing. It is empty if that text has its own.
    pub fn unit(self, query: &CheckQuery, typed: Option<&str>) -> &'static str {
        let text = typed.map_or_else(|| self.value(query), String::from);
        let text = if text.is_empty() { self.placeholder(query) } else { text };
        match self {
            _ if text.contains(char::is_alphabetic) => "",
            Input::Setting(Setting { field: Some(field), .. }) => field.unit.symbol(),
            Input::Setting(setting) => match setting.key.kind {
                Kind::Millis(_) => "ms",
                Kind::Seconds(_) | Kind::SecondsOr(..) => "s",
                _ => "",
            },
            Input::Length(_) => "s",
            Input::Lock | Input::Workload | Input::Resource | Input::Storage => "",
        }
    }

    /// Whether it is a setting that differs from the default of its lock.
    pub fn is_changed(self, query: &CheckQuery) -> bool {
        matches!(self, Input::Setting(it) if has_changed(&query.lock, it.key))
    }

    /// What can be chosen. It is empty for a field with text.
    pub fn choices(self, query: &CheckQuery) -> Vec<Choice> {
        match self {
            Input::Lock => {
                let bare = ServiceKind::ALL
                    .iter()
                    .map(|it| entry([BARE, it.word()].concat(), bare_name(*it)));
                Library::all().map(|it| entry(it.id.word(), it.name)).chain(bare).collect()
            }
            Input::Workload => query
                .workloads()
                .into_iter()
                .map(|it| entry(it.word(), workload_name(it)))
                .collect(),
            Input::Setting(Setting { field: Some(field), .. }) => match field.unit {
                Unit::Choice(all) => all.iter().map(|(_, name)| entry(*name, *name)).collect(),
                _ => Vec::new(),
            },
            Input::Setting(Setting { key, .. }) => match key.kind {
                Kind::Choice(words) => {
                    words.iter().map(|word| entry(*word, choice(key.name, word))).collect()
                }
                Kind::Switch => vec![entry("off", "No"), entry("on", "Yes")],
                _ => Vec::new(),
            },
            Input::Resource => {
                Resource::ALL.iter().map(|it| entry(it.word(), guards_name(*it))).collect()
            }
            Input::Storage => checks(query).map(|it| entry(it.word(), check_name(it))).collect(),
            Input::Length(_) => Vec::new(),
        }
    }

    /// The check with what the reader has typed or chosen.
    ///
    /// # Errors
    ///
    /// Names the text, and what is allowed.
    pub fn enter(self, text: &str, query: &CheckQuery) -> Result<CheckQuery, String> {
        let with_key = |key: &Key| {
            let value = key.kind.parse_typed(text).map_err(|_| {
                format!("“{text}” is not possible. It takes {}.", key.kind.allowed())
            })?;
            let mut run = query.lock.into();
            (key.set)(&mut run, value);
            let next = query.with_settings(run.params);
            let is_taken = (key.get)(&next.lock.into()) == value;
            is_taken.then_some(next).ok_or_else(|| {
                format!("“{text}” is not possible with this lock. It can be {}.", key.kind.range())
            })
        };
        let mut next = *query;
        match self {
            Input::Lock => {
                let library = LibraryId::from_word(text);
                let bare = text.strip_prefix(BARE).and_then(ServiceKind::from_word);
                let service =
                    library.map(|it| it.spec().service).or(bare).unwrap_or(query.lock.service);
                next =
                    CheckQuery { symptom: None, ..query.with_lock(usual_lock(library, service)) };
            }
            Input::Workload => return with_key(&schema::WORKLOAD),
            Input::Storage => return with_key(&schema::STORAGE),
            Input::Setting(Setting { field: Some(field), .. }) => {
                next = query.with_settings(field.enter(text, &query.lock)?)
            }
            Input::Setting(setting) => return with_key(setting.key),
            Input::Resource => next.needs.guards = Resource::from_word(text),
            Input::Length(length) if text.trim().is_empty() => {
                next.needs = query.needs.with(length, None)
            }
            Input::Length(length) => {
                let value = Length::KIND
                    .parse_typed(text)
                    .map_err(|why| why + " Write seconds, or a unit, as in 20m.")?;
                next.needs = query.needs.with(length, value.length());
            }
        }
        Ok(next)
    }
}

/// A length without which an answer would be no use.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Missing {
    /// Which one it is.
    pub length: Length,
    /// What stands in the place of the answer.
    pub question: &'static str,
    /// What stands at its field.
    pub request: &'static str,
}

impl Missing {
    /// The work, or the outage if that is the usual cause of the reader's symptom.
    pub fn of(query: &CheckQuery) -> Option<Missing> {
        let is_about_outage =
            query.symptom.is_some_and(|it| symptom_words(it).usual_need() == Some(Need::Outage));
        if query.lacks_work() {
            let request =
                "Enter your longest work: 0 to 48h, in seconds or with a unit, as in 20m.";
            return Some(Missing {
                length: Length::Work,
                question: "How long does your work take?",
                request,
            });
        }
        (is_about_outage && query.needs.outage.is_none()).then_some(Missing {
            length: Length::Outage,
            question: "For how long can the service be away?",
            request: "Enter your longest outage: 0 to 48h, in seconds or with a unit, as in 2m.",
        })
    }
}

/// The checks that make sense for what a lock guards.
fn checks(query: &CheckQuery) -> impl Iterator<Item = Policy> {
    Policy::ALL.iter().copied().filter(move |&policy| match (query.guards(), policy) {
        (_, Policy::Any) | (Resource::Effect, Policy::Idempotent) => true,
        (Resource::Data, Policy::Idempotent) => query.lock.workload.is_scheduled(),
        (Resource::Data, _) => query.can_check(policy),
        (Resource::Effect | Resource::Work, _) => false,
    })
}

fn workload_name(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update => "one task at a time",
        WorkloadKind::Cron => "a scheduled job",
        WorkloadKind::Leader => "a leader",
    }
}

fn guards_name(guards: Resource) -> &'static str {
    match guards {
        Resource::Data => "data that I write",
        Resource::Effect => "a payment or a message",
        Resource::Work => "only work",
    }
}

fn check_name(policy: Policy) -> &'static str {
    match policy {
        Policy::Any => "nothing",
        Policy::Fencing => "a fencing token",
        Policy::Conditional => "a version",
        Policy::Value => "the lock’s value",
        Policy::Transaction => "in one transaction",
        Policy::Idempotent => "an idempotency key",
    }
}

/// The words in a plot of other leases.
pub struct PlotWords {
    /// What is plotted.
    pub title: &'static str,
    /// What comes before the longest lease.
    pub axis: &'static str,
    /// What comes before the length of the need.
    pub need: &'static str,
}

/// The words for the plot of the wait, or else of the freeze.
pub fn plot_words(of: Length) -> PlotWords {
    let (title, need) = match of == Length::Wait {
        true => ("Wait after a crash", "you can wait"),
        false => ("Longest freeze", "you need"),
    };
    PlotWords { title, axis: "a lease of", need }
}
