//! A query together with the source of each of its settings.

use locksim_params::{KEYS, Key, Keyword, Notice, keyword_enum, schema};

use crate::query::{
    CheckQuery, KeySet, PROTECTS_KEY, RequirementKey, STORE_KEY, Setting, default_lock, keys_in,
};
use crate::reader::{FoundLock, Reading};

keyword_enum! {
    /// Where the value of a setting comes from.
    ValueSource {
        /// The user has entered the value.
        Stated = "stated",
        /// The value was read from the user's text.
        Read = "read",
        /// The setting was left out, so its default applies.
        Default = "default",
        /// The value is not known.
        Unknown = "unknown",
    }
}

/// The input of one check.
#[derive(Clone, PartialEq, Debug)]
pub struct Input {
    /// The settings and the requirements.
    pub query: CheckQuery,
    /// The settings that the user has entered.
    pub stated: KeySet,
    /// The lock in the user's text, if there is a text.
    pub found: Option<FoundLock>,
}

impl Input {
    /// Combines what was read with the query string `stated`, whose values take precedence.
    pub fn new(found: Option<FoundLock>, stated: &str) -> (Input, Vec<Notice>) {
        let keys = keys_in(stated);
        let (mut query, mut notices) = match &found {
            Some(lock) => CheckQuery::parse(&[&lock.query_string(keys), "&", stated].concat()),
            None => CheckQuery::parse(stated),
        };
        // The user may name the library, to choose among those in the text.
        notices.retain(|it| {
            found.is_none() || *it != Notice::DuplicateKey { key: schema::LIBRARY.name }
        });
        // Renewal can move the lease to another option, about which the text says nothing.
        let lease = |query: &CheckQuery| Setting::of(&schema::LEASE, &query.lock);
        let has_moved = found.as_ref().is_some_and(|it| lease(&it.query()) != lease(&query));
        if has_moved && !keys.contains(&schema::LEASE) {
            let default = default_lock(query.lock.library, query.lock.service).get(&schema::LEASE);
            query = query.with_value(&schema::LEASE, default);
            query.unknown = query.unknown.with(&schema::LEASE);
        }
        (Input { query, stated: keys, found }, notices)
    }

    /// Returns the input for a query that was not typed in field by field, such as that of a link.
    /// A setting counts as stated if the query string has it, and the text does not say the same.
    pub fn of_url(found: Option<FoundLock>, query_string: &str) -> (Input, Vec<Notice>) {
        let (query, notices) = CheckQuery::parse(query_string);
        let found = found.filter(|it| Some(it.library) == query.lock.library);
        let read = found.as_ref().map(FoundLock::query);
        let is_stated = |key: &&Key| match read
            .filter(|_| found.as_ref().is_some_and(|it| it.reading(key).is_some()))
        {
            Some(read) => read.unknown.contains(key) || read.lock.get(key) != query.lock.get(key),
            None => keys_in(query_string).contains(key),
        };
        let stated = KEYS.iter().copied().filter(is_stated).collect();
        (Input { query, stated, found }, notices)
    }

    /// Returns the input for another lock that was read. The requirements and the storage check are
    /// kept, and so are the user's answers for whatever the text leaves open.
    #[must_use]
    pub fn with_found(&self, lock: FoundLock) -> Input {
        let read = lock.query();
        let is_same = self.found.as_ref().is_some_and(|it| {
            (it.library, it.ordinal, &it.signature) == (lock.library, lock.ordinal, &lock.signature)
        });
        let is_open = |key: &&Key| read.unknown.contains(key) || lock.reading(key).is_none();
        let is_kept = |key: &&Key| is_same && is_open(key) && !self.query.unknown.contains(key);
        let stated: KeySet = self.stated.keys().filter(is_kept).collect();
        let symptom = self.query.symptom.filter(|_| self.query.lock.library == read.lock.library);
        let base = CheckQuery {
            requirements: self.query.requirements,
            symptom,
            theme: self.query.theme,
            ..read
        };
        let query = stated
            .keys()
            .chain([&schema::STORAGE])
            .fold(base, |query, key| query.with_value(key, self.query.lock.get(key)));
        Input { query, stated, found: Some(lock) }
    }

    /// Returns the input without its text. The values that were read then count as stated.
    #[must_use]
    pub fn without_text(&self) -> Input {
        let is_given =
            |it: &&Key| matches!(self.source(it), ValueSource::Stated | ValueSource::Read);
        Input {
            query: self.query,
            stated: KEYS.iter().copied().filter(is_given).collect(),
            found: None,
        }
    }

    /// Returns the command line that makes the same check, with `FILE` in place of the text.
    pub fn command(&self) -> String {
        let all = self.query.print();
        if self.found.is_none() {
            return format!("locksim check '{all}'");
        }
        let stated = self.stated.keys().filter(|it| self.source(it) == ValueSource::Stated);
        let settings =
            stated.map(|it| format!("{}={}", it.name, it.kind.print(self.query.lock.get(it))));
        let is_requirement = |pair: &&str| {
            let name = pair.split('=').next().unwrap_or_default();
            RequirementKey::KEYWORDS.iter().chain(&[PROTECTS_KEY, STORE_KEY]).any(|it| *it == name)
        };
        let pairs = settings.chain(all.split('&').filter(is_requirement).map(String::from));
        pairs.fold("locksim check FILE".into(), |command, pair| format!("{command} {pair}"))
    }

    /// Returns what the user's text says about a setting, if anything.
    pub fn reading(&self, key: &Key) -> Option<&Reading> {
        self.found.as_ref()?.reading(key)
    }

    /// Returns where the value of a setting comes from.
    pub fn source(&self, key: &Key) -> ValueSource {
        match self.reading(key) {
            _ if self.query.unknown.contains(key) => ValueSource::Unknown,
            _ if self.stated.contains(key) => ValueSource::Stated,
            Some(_) => ValueSource::Read,
            None => ValueSource::Default,
        }
    }

    /// Returns the settings that are worth listing: the library's own, and any that the user has
    /// stated or that the text mentions.
    pub fn settings(&self) -> Vec<Setting> {
        let lock = &self.query.lock;
        let is_listed = |it: &Setting| {
            it.key == &schema::EVERY
                || it.field.is_some()
                || crate::query::is_configurable(lock, it.key)
                || matches!(self.source(it.key), ValueSource::Stated | ValueSource::Read)
        };
        let workload = Setting::of(&schema::WORKLOAD, lock);
        [workload].into_iter().chain(self.query.settings().into_iter().filter(is_listed)).collect()
    }
}
