//! A query together with the source of each of its settings.

use locksim_params::{KEYS, Key, Notice, keyword_enum, schema};

use crate::query::{CheckQuery, KeySet, Setting, keys_in};
use crate::reader::{FoundLock, Reading};

keyword_enum! {
    /// Where the value of a setting comes from.
    Source {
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
        let (query, mut notices) = match &found {
            Some(lock) => CheckQuery::parse(&[&lock.query_string(keys), "&", stated].concat()),
            None => CheckQuery::parse(stated),
        };
        // The user may name the library, to choose among those in the text.
        notices.retain(|it| {
            found.is_none() || *it != Notice::DuplicateKey { key: schema::LIBRARY.name }
        });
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
        let is_same = self
            .found
            .as_ref()
            .is_some_and(|it| (it.library, it.ordinal) == (lock.library, lock.ordinal));
        let is_open = |key: &&Key| read.unknown.contains(key) || lock.reading(key).is_none();
        let is_kept = |key: &&Key| is_same && is_open(key) && !self.query.unknown.contains(key);
        let stated: KeySet = self.stated.keys().filter(is_kept).collect();
        let symptom = self.query.symptom.filter(|_| self.query.lock.library == read.lock.library);
        let base = CheckQuery { lock: read.lock, unknown: read.unknown, symptom, ..self.query };
        let query = stated
            .keys()
            .chain([&schema::STORAGE])
            .fold(base, |query, key| query.with_value(key, self.query.lock.get(key)));
        Input { query, stated, found: Some(lock) }
    }

    /// Returns what the user's text says about a setting, if anything.
    pub fn reading(&self, key: &Key) -> Option<&Reading> {
        self.found.as_ref()?.reading(key)
    }

    /// Returns where the value of a setting comes from.
    pub fn source(&self, key: &Key) -> Source {
        match self.reading(key) {
            _ if self.query.unknown.contains(key) => Source::Unknown,
            _ if self.stated.contains(key) => Source::Stated,
            Some(_) => Source::Read,
            None => Source::Default,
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
                || matches!(self.source(it.key), Source::Stated | Source::Read)
        };
        let workload = Setting::of(&schema::WORKLOAD, lock);
        [workload].into_iter().chain(self.query.settings().into_iter().filter(is_listed)).collect()
    }
}
