//! A lock that the reader has found, and its settings as a query.

use std::ops::{Range, RangeInclusive};

use locksim_model::{Duration, ServiceKind, WorkloadKind};
use locksim_params::library::syntax::{ConfigSyntax, Dialect, OptionSyntax, Reach, Unmodeled};
use locksim_params::library::{LibraryId, LibrarySpec, SET_NX};
use locksim_params::{CONNECTION_KEYS, Key, Keyword, Params, schema};

use crate::query::{
    ASSUMED, CheckQuery, KeySet, KeywordSet, LONGEST_GAP_KEY, UNKNOWN, UNMODELED_KEY, keys_in,
    value_in,
};

/// A library, or another way to write a lock, that the reader knows.
#[derive(Clone, Copy, Debug)]
pub struct LockKind {
    /// The library, or `None` for a hand-written Redis lock.
    pub library: Option<LibraryId>,
    pub(super) syntax: &'static ConfigSyntax,
}

impl PartialEq for LockKind {
    fn eq(&self, other: &LockKind) -> bool {
        std::ptr::eq(self.syntax, other.syntax)
    }
}

impl LockKind {
    pub(super) fn all() -> impl Iterator<Item = LockKind> {
        let libraries = LibrarySpec::all()
            .map(|spec| LockKind { library: Some(spec.id), syntax: spec.syntax() });
        libraries.chain(SET_NX.iter().map(|syntax| LockKind { library: None, syntax }))
    }

    /// Returns the display name.
    pub fn name(self) -> &'static str {
        self.library.map_or("Redis SET NX", |library| library.spec().name)
    }

    /// Returns the `key=value` pair that names the library, or else the service.
    pub fn pair(self) -> String {
        match self.library {
            Some(id) => format!("library={}", id.keyword()),
            None => "service=redis".into(),
        }
    }

    /// Returns whether `lock` has the library and the service of this kind.
    pub fn describes(self, lock: &Params) -> bool {
        self.library == lock.library
            && (self.library.is_some() || lock.service == ServiceKind::Redis)
    }

    /// Returns whether the option `name` is a client's default lease, which often has its own file.
    pub(super) fn is_default_lease(self, name: &str) -> bool {
        self.syntax.excerpt_markers.contains(&name)
            && self
                .syntax
                .all_options()
                .any(|option| option.name == name && option.reach == Reach::AllLocks)
    }

    /// Returns whether the reader finds the setting `key` if a text has it.
    pub fn reads(self, key: &Key) -> bool {
        self.syntax.all_options().any(|option| {
            option.key == Some(key) || option.implies.is_some_and(|(other, _)| other == key)
        })
    }
}

/// What a text contributes to a lock. By itself, each is checked like a whole lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// The text creates the lock, or has its own settings.
    Lock,
    /// The text has only the default lease for the locks of a client.
    Defaults,
    /// The text only turns on a program's lock.
    Switch,
    /// The text passes durations to a program as flags.
    Flags,
}

/// A lock in a text.
#[derive(Clone, PartialEq, Debug)]
pub struct FoundLock {
    /// How the lock is written.
    pub kind: LockKind,
    /// The language of the text.
    pub(super) dialect: Dialect,
    /// Whether the text has the lock itself, or may belong to one in another text.
    pub role: Role,
    /// The number of earlier locks of the same kind in the text.
    pub ordinal: usize,
    /// The line on which the lock is created, from 1.
    pub line: usize,
    /// The lines of the code that configures the lock.
    pub(super) lines: RangeInclusive<usize>,
    /// The byte range of the name that identifies the lock.
    pub span: Range<usize>,
    /// The receiver and the first argument of the call, which tell the lock from that of another
    /// text while its settings are being edited.
    pub signature: String,
    /// The options that the text has for this lock, in its order.
    pub readings: Vec<Reading>,
    /// What the text sets for all locks of its client, even if this one overrides it. `None` if the
    /// client is configured elsewhere, and empty if the text has no default lease.
    pub defaults: Option<Vec<Reading>>,
    /// Whether the text creates the lock's client or its provider.
    pub(super) has_client: bool,
    /// The settings of the connection that may be those of another client than the lock's.
    pub(super) untraced: KeySet,
    /// Whether the code waits for the lock without a time limit.
    pub waits_forever: bool,
    /// A job's `max-wait` as it is written in a URL, if its call limits the wait and no option shows that.
    pub(super) job_wait: Option<&'static str>,
    /// The settings that are unknown because another file may set them.
    pub contested: KeySet,
    /// The values in other files that may apply, and that leave a setting unknown.
    pub candidates: Vec<Reading>,
    /// The settings that are unknown because the text does not show them.
    pub absent: KeySet,
    /// The settings that the text does not show, and that usually have their defaults.
    pub assumed: KeySet,
    /// What the text shows that the model does not have.
    pub unmodeled: KeywordSet<Unmodeled>,
    /// The pairs in the lock's `locksim:` comments, as a query string.
    pub comment: String,
    /// Whether the code may serve another purpose, as `SET NX` does for deduplication.
    pub is_ambiguous: bool,
}

/// What a text says about one setting.
#[derive(Clone, PartialEq, Debug)]
pub struct Reading {
    /// The library's name for the option.
    pub name: &'static str,
    /// The setting's URL parameter, or `None` if the option is not modeled.
    pub key: Option<&'static Key>,
    /// The value as it is written in a URL, or `None` if it is unknown.
    pub value: Option<String>,
    /// Whether the value is the default of a flag, which a deployment may override.
    pub is_flag_default: bool,
    /// The value that applies if the option's placeholder is not set.
    pub fallback: Option<String>,
    /// The option's duration, if the model does not support it.
    pub unsupported: Option<Duration>,
    /// The seconds that a bare 1 stands for in the option, if it is a duration whose unit is known.
    pub unit: Option<f64>,
    /// For an irregular schedule, whose value is its shortest gap, the longest one.
    pub longest_gap: Option<Duration>,
    /// What the model lacks for the option or its value. A stated value replaces that too.
    pub adds: Option<Unmodeled>,
    /// Why the value is unknown, or how it was derived. May be empty.
    pub remark: String,
    /// The name of the file that has the option, unless that is the lock's own text.
    pub file: Option<String>,
    /// The line of the option, from 1.
    pub line: usize,
    /// The byte range of the option, or that of the lock if the option is in another `file`.
    pub span: Range<usize>,
}

impl Reading {
    /// Returns the value, if it is known and is a duration.
    pub fn duration(&self) -> Option<Duration> {
        self.key?.kind.parse(self.value.as_ref()?)?.duration()
    }

    /// Returns the reading of an option whose value is unknown, without a remark.
    pub(super) fn unknown(option: &OptionSyntax, line: usize, span: Range<usize>) -> Reading {
        Reading::named(option.name, option.key, line, span)
    }

    /// Returns the reading of the option `name`, without a value or a remark.
    pub(crate) fn named(
        name: &'static str,
        key: Option<&'static Key>,
        line: usize,
        span: Range<usize>,
    ) -> Reading {
        Reading {
            name,
            key,
            value: None,
            is_flag_default: false,
            fallback: None,
            unsupported: None,
            unit: None,
            longest_gap: None,
            adds: None,
            remark: String::new(),
            file: None,
            line,
            span,
        }
    }
}

impl FoundLock {
    /// Returns the lock's settings as a query string, without those that the query string `stated`
    /// replaces.
    pub fn query_string(&self, stated: &str) -> String {
        let mut query = self.kind.pair();
        let schedule = self.reading(&schema::EVERY);
        let mut except = keys_in(stated);
        let is_job = match value_in(stated, &schema::WORKLOAD) {
            Some(workload) => WorkloadKind::from_keyword(&workload) == Some(WorkloadKind::Cron),
            None => schedule.is_some(),
        };
        // The user says that the schedule in the text is not that of this lock.
        if schedule.is_some() && !is_job {
            except = except.with(&schema::EVERY).with(&schema::SCHEDULE);
        }

        let read = self.readings.iter().filter_map(|reading| {
            Some((reading.key?, reading.value.as_deref().unwrap_or(UNKNOWN)))
        });
        let pairs = read
            .chain(self.absent.keys().map(|key| (key, UNKNOWN)))
            .chain(self.assumed.keys().map(|key| (key, ASSUMED)))
            .chain(schedule.map(|_| (&schema::WORKLOAD, "cron")))
            .filter(|(key, _)| !except.contains(key));
        let mut append = |pair: String| {
            query.push('&');
            query.push_str(&pair);
        };
        for (key, value) in pairs {
            append(format!("{}={value}", key.name));
        }
        if !except.contains(&schema::EVERY)
            && let Some(gap) = schedule.and_then(|reading| reading.longest_gap)
        {
            append(format!("{LONGEST_GAP_KEY}={gap}"));
        }

        let mut features = self.unmodeled_features(except);
        if !is_job {
            features = features.without(Unmodeled::NoRelease);
        } else if let Some(wait) = self.job_wait
            && !except.contains(&schema::MAX_WAIT)
        {
            append(format!("{}={wait}", schema::MAX_WAIT.name));
        }
        if let Some(pair) = features.pair(UNMODELED_KEY) {
            append(pair);
        }
        query
    }

    /// Returns what the model lacks for this lock, unless a setting in `except` replaces it.
    fn unmodeled_features(&self, except: KeySet) -> KeywordSet<Unmodeled> {
        // A stated workload says whether the scheduler in the text runs this lock.
        let is_open = |feature: &Unmodeled| {
            *feature != Unmodeled::Scheduler || !except.contains(&schema::WORKLOAD)
        };
        let kept = self
            .readings
            .iter()
            .filter(|reading| reading.key.is_none_or(|key| !except.contains(key)));
        let added = kept.filter_map(|reading| reading.adds);
        KeywordSet::EMPTY.with(self.unmodeled.iter().filter(is_open).chain(added))
    }

    /// Returns the name of the variable on which the lock's call is made.
    pub(super) fn receiver(&self) -> &str {
        self.signature.split(' ').next().unwrap_or_default()
    }

    /// Returns the line above which the lock's `locksim:` comment belongs, from 1.
    pub fn first_line(&self) -> usize {
        *self.lines.start()
    }

    /// Returns what starts a line comment in the lock's language.
    pub fn comment_sign(&self) -> &'static str {
        match self.dialect {
            Dialect::Python | Dialect::Yaml => "#",
            Dialect::Go | Dialect::Java | Dialect::JavaScript | Dialect::Php => "//",
        }
    }

    /// Returns the lock's settings, without any requirements.
    pub fn query(&self) -> CheckQuery {
        CheckQuery::parse(&self.query_string("")).0
    }

    /// Returns whether a file that we cannot see may decide the setting `key`, although it has a value.
    pub fn is_guess(&self, key: &Key) -> bool {
        let syntax = self.kind.syntax;
        if CONNECTION_KEYS.contains(&key) {
            let is_flag_default = self.reading(key).is_some_and(|reading| reading.is_flag_default);
            return self.untraced.contains(key) || is_flag_default;
        }

        let is_client_setting = syntax.can_assume(key)
            && syntax
                .all_options()
                .any(|option| option.key == Some(key) && option.reach == Reach::AllLocks);
        match self.reading(key) {
            Some(reading) => reading.is_flag_default || is_client_setting && reading.file.is_some(),
            None => self.assumed.contains(key) || is_client_setting && !self.has_client,
        }
    }

    /// Marks as unknown each value that the model would replace with another.
    pub(super) fn without_unsupported_values(mut self) -> FoundLock {
        for notice in CheckQuery::parse(&self.query_string("")).1 {
            for reading in &mut self.readings {
                if reading.key.is_some_and(|key| Some(key.name) == notice.key()) {
                    reading.value = None;
                    reading.remark = "the model does not support its value".into();
                }
            }
        }
        self
    }

    /// Returns what the text says about the setting `key`, if anything.
    pub fn reading(&self, key: &Key) -> Option<&Reading> {
        self.readings.iter().find(|reading| reading.key == Some(key))
    }
}
