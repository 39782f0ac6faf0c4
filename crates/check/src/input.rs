//! A query together with the source of each of its settings.

mod editing;

use locksim_model::Duration;
use locksim_params::{KEYS, Key, Notice, Value, keyword_enum, schema};
use serde::{Deserialize, Serialize};

use crate::query::{ALLOW_KEY, CheckQuery, KeySet, Setting, default_lock, keys_in};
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
        /// The setting is made elsewhere, and its default is assumed.
        Assumed = "assumed",
        /// The value is not known.
        Unknown = "unknown",
    }
}

/// What the sources of a lock's settings add to its query. The two decide the lock's status.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Provenance {
    /// The settings whose values are guesses, which the user has not confirmed.
    pub guesses: KeySet,
    /// The settings that are unknown because another file may set them.
    pub contested: KeySet,
    /// Whether a stated duration differs from one in the user's files.
    pub overrides_text: bool,
    /// The text's time limit for acquiring the lock in milliseconds, if a query cannot hold it.
    pub(crate) long_wait_ms: Option<u64>,
}

impl Provenance {
    /// Returns the provenance of a query that was not read from a text.
    pub fn of_query(query: &CheckQuery) -> Provenance {
        Provenance { guesses: query.assumed, ..Provenance::default() }
    }

    /// Returns the text's time limit for acquiring the lock, if a query cannot hold it.
    pub fn long_wait(self) -> Option<Duration> {
        self.long_wait_ms.map(Duration::from_millis)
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
    /// Combines what was read with the lock's comment and with the query string `overrides`. Each
    /// takes precedence over the one before. A key that makes no difference produces a notice, and
    /// so does a comment that contradicts a duration in its text, which then keeps its value.
    pub fn new(found: Option<FoundLock>, overrides: &str) -> (Input, Vec<Notice>) {
        let comment = found.as_ref().map_or("", |lock| &lock.comment);
        let stated = Input::merge_pairs(comment, overrides);
        let mut keys = keys_in(&stated);
        let read = found.as_ref().map(|lock| lock.query_string(&stated)).unwrap_or_default();
        let (mut query, mut notices) = CheckQuery::parse(&Input::merge_pairs(&read, &stated));
        if notices.is_empty() {
            notices = query
                .ignored_keys(&stated)
                .into_iter()
                .map(|key| Notice::NoEffect { key })
                .collect();
            for key in keys_in(comment).keys().filter(|key| !keys_in(overrides).contains(key)) {
                if let Some(lock) = &found
                    && let Some(notice) = contradiction(lock, &query, key)
                {
                    notices.push(notice);
                    query = query.with_value(key, lock.query().lock.get(key));
                    keys = keys.without(key);
                }
            }
        }
        if found.as_ref().is_some_and(|lock| !lock.kind.describes(&query.lock)) {
            notices.push(Notice::NoEffect { key: schema::LIBRARY.name });
        }
        (Input { query, stated: keys, found }.without_moved_lease(), notices)
    }

    /// Joins two query strings. For a key that both have, `overrides` applies.
    pub fn merge_pairs(base: &str, overrides: &str) -> String {
        retain_pairs(base, |name| !has_pair(overrides, name)) + "&" + overrides
    }

    /// Returns those of `pairs` that say something about `lock` that its text and its comment do not.
    pub fn open_pairs(lock: &FoundLock, pairs: &str) -> String {
        let read = lock.query();
        let is_known = |key| {
            (lock.kind.reads(key) || key == &schema::WORKLOAD && read.lock.workload.repeats())
                && !read.unknown.contains(key)
                && !read.assumed.contains(key)
        };
        let open = retain_pairs(pairs, |name| {
            !has_pair(&lock.comment, name) && !keys_in(name).keys().any(is_known)
        });
        let ignored = Input::new(Some(lock.clone()), &open).0.query.ignored_keys(&open);
        retain_pairs(&open, |name| !ignored.contains(&name))
    }

    /// Returns whether the user has stated a value that differs from the one in their text, so that
    /// an edit of the text would be that of another lock.
    pub fn contradicts_text(&self) -> bool {
        self.limits_endless_wait()
            || self.found.as_ref().is_some_and(|lock| {
                let read = lock.query();
                // The code that renews a lock has durations of its own, which we do not read.
                let renews = self.query.run().setup().has_renewals();
                let is_known = |key: &&Key| {
                    *key == &schema::RENEW && renews
                        || !read.unknown.contains(key) && lock.reading(key).is_some()
                };
                self.stated
                    .keys()
                    .filter(is_known)
                    .any(|key| read.lock.get(key) != self.query.lock.get(key))
            })
    }

    /// Returns whether the user has stated a time limit for a job whose code waits without one.
    pub fn limits_endless_wait(&self) -> bool {
        let lock = &self.query.lock;
        self.found.as_ref().is_some_and(|found| found.waits_forever)
            && lock.workload.is_scheduled()
            && lock.max_wait.is_some()
    }

    /// Returns the readings, in any file, whose durations differ from those that the user has stated.
    pub fn overridden_values(&self) -> Vec<&Reading> {
        let differs = |reading: &&Reading| {
            let Some(key) = reading.key else { return false };
            let is_same_option = key != &schema::LEASE || !self.has_moved_lease();
            // Another duration beyond the model's range has to be checked as a shorter one.
            let long_wait = if key == &schema::MAX_WAIT { reading.unsupported } else { None };
            let read = reading.duration().or(long_wait);
            self.source(key) == ValueSource::Stated
                && is_same_option
                && read.is_some_and(|read| Some(read) != self.query.lock.get(key).duration())
        };
        let readings =
            self.found.iter().flat_map(|lock| lock.readings.iter().chain(&lock.candidates));
        readings.filter(differs).collect()
    }

    /// Returns whether another option sets the lease than in the text, which renewal can cause.
    fn has_moved_lease(&self) -> bool {
        let lease = |query: &CheckQuery| Setting::of(&schema::LEASE, &query.lock);
        self.found.as_ref().is_some_and(|lock| lease(&lock.query()) != lease(&self.query))
    }

    /// Makes the lease unknown if it was read from an option that no longer sets it.
    fn without_moved_lease(mut self) -> Input {
        if self.has_moved_lease() && !self.stated.contains(&schema::LEASE) {
            let default = default_lock(self.query.lock.library, self.query.lock.service);
            self.query = self.query.with_value(&schema::LEASE, default.get(&schema::LEASE));
            self.query.unknown = self.query.unknown.with(&schema::LEASE);
        }
        self
    }

    /// Returns the settings that the user has given, whether in a field or in their text.
    pub fn given(&self) -> KeySet {
        let is_given =
            |key: &&Key| matches!(self.source(key), ValueSource::Stated | ValueSource::Read);
        KEYS.iter().copied().filter(is_given).collect()
    }

    /// Returns what a check needs to know about the sources of the settings.
    pub fn provenance(&self) -> Provenance {
        let long_wait = self.reading(&schema::MAX_WAIT).and_then(|reading| reading.unsupported);
        Provenance {
            long_wait_ms: long_wait.map(Duration::as_millis),
            guesses: self.guesses(),
            contested: self.found.as_ref().map(|lock| lock.contested).unwrap_or_default(),
            overrides_text: !self.overridden_values().is_empty() || self.limits_endless_wait(),
        }
    }

    fn guesses(&self) -> KeySet {
        let is_guess = |key: &&Key| match self.source(key) {
            ValueSource::Assumed => true,
            ValueSource::Read | ValueSource::Default => {
                self.found.as_ref().is_some_and(|lock| lock.is_guess(key))
            }
            ValueSource::Stated | ValueSource::Unknown => false,
        };
        KEYS.iter().copied().filter(is_guess).collect()
    }

    /// Returns what the user's text says about a setting, if anything.
    pub fn reading(&self, key: &Key) -> Option<&Reading> {
        self.found.as_ref()?.reading(key)
    }

    /// Returns where the value of a setting comes from.
    pub fn source(&self, key: &Key) -> ValueSource {
        match self.reading(key) {
            _ if self.query.unknown.contains(key) => ValueSource::Unknown,
            _ if self.query.assumed.contains(key) => ValueSource::Assumed,
            _ if self.stated.contains(key) => ValueSource::Stated,
            Some(_) => ValueSource::Read,
            None => ValueSource::Default,
        }
    }

    /// Returns the settings that are worth listing: the library's own, and any that the user has
    /// stated or that the text mentions.
    pub fn settings(&self) -> Vec<Setting> {
        let lock = &self.query.lock;
        let given = self.given();
        let is_listed = |setting: &Setting| {
            setting.key == &schema::EVERY
                || setting.field.is_some()
                || crate::query::is_configurable(lock, setting.key)
                || given.contains(setting.key)
        };
        let workload = Setting::of(&schema::WORKLOAD, lock);
        [workload].into_iter().chain(self.query.settings().into_iter().filter(is_listed)).collect()
    }
}

/// Returns a notice if `query` has another duration for `key` than the text of `lock`. A comment may
/// correct a flag's default, and anything that the reader can only infer.
fn contradiction(lock: &FoundLock, query: &CheckQuery, key: &'static Key) -> Option<Notice> {
    let reading =
        lock.reading(key).filter(|reading| reading.file.is_none() && !reading.is_flag_default)?;
    let stated = query.lock.get(key);
    // A duration beyond the model's range can be checked as a shorter one, but not as a longer one.
    let shorter = reading.unsupported.filter(|read| Some(*read) < stated.duration());
    let read = shorter.map(Value::Duration).or_else(|| key.kind.parse(reading.value.as_ref()?))?;

    let is_duration = read.duration().or(stated.duration()).is_some();
    if !is_duration || read == stated || query.unknown.contains(key) {
        return None;
    }
    Some(Notice::ContradictsCode {
        key: key.name,
        stated: key.kind.print(stated),
        read: key.kind.print(read),
        line: reading.line,
    })
}

fn pair_name(pair: &str) -> &str {
    pair.split('=').next().unwrap_or_default()
}

/// Returns whether a query string sets `name`. Allowed findings add up, so they never count.
fn has_pair(pairs: &str, name: &str) -> bool {
    name != ALLOW_KEY && pairs.split('&').any(|pair| pair_name(pair) == name)
}

/// Returns a query string with only the pairs whose name `is_kept`.
fn retain_pairs(pairs: &str, is_kept: impl Fn(&str) -> bool) -> String {
    pairs.split('&').filter(|pair| is_kept(pair_name(pair))).collect::<Vec<&str>>().join("&")
}
