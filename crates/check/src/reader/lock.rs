//! Attributes the options in a text to its locks, and turns each lock into a query.

use std::fmt;
use std::ops::Range;

use locksim_model::Duration;
use locksim_params::library::syntax::{ConfigSyntax, Dialect, Reach, ValueSyntax};
use locksim_params::library::{LibraryId, LibrarySpec};
use locksim_params::{Key, Keyword, Value, schema};

use super::evaluate::evaluate;
use super::sites::{LockSite, Occurrence, find_locks, find_options};
use super::source::{LexerRules, Source};
use super::values::{OptionValue, interpret};
use crate::query::{CheckQuery, KeySet, LONGEST_GAP_KEY, UNKNOWN};

/// The longest text that is read, in bytes.
pub const MAX_TEXT_LEN: usize = 1 << 20;

/// The largest number of locks in one text.
pub const MAX_LOCKS: usize = 100;

/// The number of places in which a setting may be written before it counts as unknown.
const MAX_OCCURRENCES: usize = 8;

/// The number of method calls whose argument is evaluated to rule out that they are made on a lock.
/// Any further call may be.
const MAX_EVALUATIONS: usize = 200;

/// The reason that a text cannot be read at all.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReadError {
    /// The text is longer than [`MAX_TEXT_LEN`].
    TooLong,
    /// The text has more than [`MAX_LOCKS`] locks.
    TooManyLocks,
}

impl fmt::Display for ReadError {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        match self {
            ReadError::TooLong => write!(formatter, "The text is longer than 1 MB."),
            ReadError::TooManyLocks => {
                write!(formatter, "The text has more than {MAX_LOCKS} locks.")
            }
        }?;
        write!(formatter, " Keep only the part that configures your lock.")
    }
}

/// A lock in a text.
#[derive(Clone, PartialEq, Debug)]
pub struct FoundLock {
    /// The library that the lock uses.
    pub library: LibraryId,
    /// The number of earlier locks of the same library in the text.
    pub ordinal: usize,
    /// The line on which the lock is created, from 1.
    pub line: usize,
    /// The byte range of the name that identifies the lock.
    pub span: Range<usize>,
    /// The receiver and the first argument of the call, which tell the lock from that of another
    /// text while its settings are being edited.
    pub signature: String,
    /// The options that the text has for this lock, in its order.
    pub readings: Vec<Reading>,
    /// The settings that are unknown because the text does not show them.
    pub absent: Vec<&'static Key>,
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
    /// The value that applies if the option's placeholder is not set.
    pub fallback: Option<String>,
    /// For an irregular schedule, whose value is its shortest gap, the longest one.
    pub longest_gap: Option<Duration>,
    /// Why the value is unknown, or how it was derived. May be empty.
    pub remark: String,
    /// The line of the option, from 1.
    pub line: usize,
    /// The byte range of the option.
    pub span: Range<usize>,
}

impl FoundLock {
    /// Returns the lock's settings as a query string, without those in `except`.
    pub fn query_string(&self, except: KeySet) -> String {
        let read = self
            .readings
            .iter()
            .filter_map(|it| Some((it.key?, it.value.as_deref().unwrap_or(UNKNOWN))));
        let pairs = read
            .chain(self.absent.iter().map(|key| (*key, UNKNOWN)))
            .filter(|(key, _)| !except.contains(key));
        let schedule = self.reading(&schema::EVERY).filter(|_| !except.contains(&schema::EVERY));
        let gap =
            schedule.and_then(|it| it.longest_gap).map(|it| format!("&{LONGEST_GAP_KEY}={it}"));
        let library = format!("library={}{}", self.library.keyword(), gap.unwrap_or_default());
        pairs.fold(library, |all, (key, value)| format!("{all}&{}={value}", key.name))
    }

    /// Returns the lock's settings, without any requirements.
    pub fn query(&self) -> CheckQuery {
        CheckQuery::parse(&self.query_string(KeySet::default())).0
    }

    /// Marks as unknown each value that the model would replace with another.
    fn without_unsupported_values(mut self) -> FoundLock {
        for notice in CheckQuery::parse(&self.query_string(KeySet::default())).1 {
            let is_about =
                |it: &&mut Reading| it.key.is_some_and(|it| Some(it.name) == notice.key());
            for reading in self.readings.iter_mut().filter(is_about) {
                (reading.value, reading.remark) =
                    (None, "the model does not support its value".into());
            }
        }
        self
    }

    /// Returns what the text says about the setting `key`, if anything.
    pub fn reading(&self, key: &Key) -> Option<&Reading> {
        self.readings.iter().find(|it| it.key == Some(key))
    }
}

/// Returns the locks in `text`, in its order. With `only`, other libraries are ignored.
///
/// # Errors
///
/// Fails if the text is too long or has too many locks.
pub fn read(text: &str, only: Option<LibraryId>) -> Result<Vec<FoundLock>, ReadError> {
    if text.len() > MAX_TEXT_LEN {
        return Err(ReadError::TooLong);
    }
    let mut locks = Vec::new();
    for library in LibrarySpec::all().filter(|it| only.is_none_or(|only| it.id == only)) {
        let Some(scan) = Scan::new(text, library) else { continue };
        if locks.len() + scan.locks.len() > MAX_LOCKS {
            return Err(ReadError::TooManyLocks);
        }
        locks.extend((0..scan.locks.len()).map(|ordinal| scan.found_lock(ordinal)));
    }
    locks.sort_by_key(|it| it.span.start);
    Ok(locks)
}

/// The locks and options of one library in a text.
pub(super) struct Scan<'a> {
    pub source: Source<'a>,
    pub locks: Vec<LockSite>,
    library: &'static LibrarySpec,
    syntax: &'static ConfigSyntax,
    /// Whether the text creates more than one client.
    has_several_clients: bool,
    /// Each option, with the lock that it belongs to.
    options: Vec<(Occurrence, Option<usize>)>,
}

impl<'a> Scan<'a> {
    /// Scans `text`, or returns `None` if it has no lock of this library.
    pub fn new(text: &'a str, library: &'static LibrarySpec) -> Option<Scan<'a>> {
        let syntax = library.syntax();
        let mut names =
            syntax.locks.iter().map(|it| it.call).chain(syntax.excerpt_markers.iter().copied());
        // Tokenizing takes much longer than this search.
        let source = names
            .any(|it| text.contains(it))
            .then(|| Source::new(text, lexer_rules(text, syntax)))?;
        let locks = find_locks(&source, syntax, MAX_LOCKS + 1);
        if locks.is_empty() || source.mentions(syntax.excluded_by) {
            return None;
        }
        let variables: Vec<Option<&str>> = locks.iter().map(|it| it.variable(&source)).collect();
        let targets: Vec<&str> =
            locks.iter().filter_map(|it| Some(source.at(it.target(&source)?))).collect();
        let mut evaluations = 0..MAX_EVALUATIONS;
        let with_owner = |it: Occurrence| {
            let at = it.tokens.start;
            let around = locks.iter().enumerate().filter(|(_, lock)| lock.scope.contains(&at));
            let owner = around.min_by_key(|(_, lock)| lock.scope.len()).map(|(index, _)| index);
            if it.option.reach != Reach::Receiver {
                let owner = owner.filter(|_| it.is_certain);
                return Some((it, owner));
            }
            let method =
                if it.value.is_empty() { at } else { source.parent(at)?.checked_sub(1)? };
            let receiver = source.before(method, 2);
            let is_receiver = |index: &usize| {
                let (lock, variable) = (&locks[*index], variables[*index]);
                lock.name == method
                    || lock.scope.end + 1 == method
                    || lock.name < method && variable == Some(receiver)
            };
            let owner = (0..locks.len()).rfind(is_receiver);
            // Lists have an `extend()` too, which does not take a duration.
            let mut may_be_lock = || {
                let name = receiver.replace("block", "").replace("Block", "").to_lowercase();
                let argument = || source.split(method + 1).into_iter().next();
                !it.value.is_empty()
                    || targets.contains(&receiver)
                    || name.contains("lock")
                    || name.contains("mutex")
                    || evaluations.next().is_none()
                    || argument().and_then(|it| evaluate(&source, it)).is_some()
            };
            (owner.is_some() || may_be_lock()).then_some((it, owner))
        };
        let options = find_options(&source, syntax).into_iter().filter_map(with_owner).collect();
        let has_several_clients = syntax.clients.iter().flat_map(|it| source.calls(it)).count() > 1;
        Some(Scan { source, locks, library, syntax, has_several_clients, options })
    }

    /// Returns the options within the scope of a lock, or with `None`, those outside all scopes.
    pub fn options_of(&self, owner: Option<usize>) -> impl Iterator<Item = &Occurrence> {
        self.options.iter().filter(move |(_, it)| *it == owner).map(|(it, _)| it)
    }

    /// Returns the options that decide the setting `key` of a lock, each with its reading. The
    /// lock's own options hide all others.
    pub fn claims(&self, lock: usize, key: &Key) -> Vec<(&Occurrence, Reading)> {
        let find = |owner: Option<usize>| -> Vec<(&Occurrence, Reading)> {
            let is_about = |it: &&Occurrence| {
                let others = [it.option.implies, it.option.if_unset].into_iter().flatten();
                it.option.key == Some(key) || others.into_iter().any(|(other, _)| other == key)
            };
            let candidates = self
                .options_of(owner)
                .filter(is_about)
                .filter(|it| owner.is_some() || self.may_apply(it));
            let claims = candidates.take(MAX_OCCURRENCES + 1).flat_map(|it| {
                self.readings(it, owner.is_some() || self.reaches(it))
                    .into_iter()
                    .map(move |reading| (it, reading))
            });
            claims.filter(|(_, it)| it.key == Some(key)).collect()
        };
        // In an excerpt, everything is in scope, but a default still yields to a specific option.
        let mut own = find(Some(lock));
        if own.iter().any(|(it, _)| it.option.reach != Reach::AllLocks) {
            own.retain(|(it, _)| {
                it.option.reach != Reach::AllLocks || self.locks[lock].call.is_some()
            });
        }
        let names: Vec<&str> = own.iter().map(|(it, _)| it.option.name).collect();
        own.retain(|(it, _)| !it.option.yields_to.iter().any(|name| names.contains(name)));
        // An option that sets no limit leaves that to the others.
        let is_auto = |it: &Reading| it.value.as_deref() == Some("auto");
        if let Some(name) = own.iter().find(|(_, it)| !is_auto(it)).map(|(_, it)| it.name) {
            own.retain(|(_, it)| !is_auto(it) || it.name == name);
        }
        if own.is_empty() { find(None) } else { own }
    }

    /// Returns whether an option outside all scopes is known to apply to the text's locks.
    fn reaches(&self, occurrence: &Occurrence) -> bool {
        occurrence.is_certain
            && match occurrence.option.reach {
                Reach::None | Reach::Receiver => false,
                Reach::SoleLock => self.locks.len() == 1,
                Reach::AllLocks => !self.has_several_clients,
            }
    }

    /// Returns whether an option outside all scopes could apply to one of the text's locks. An
    /// argument of a call that has the name of a lock, but is not one, cannot.
    fn may_apply(&self, occurrence: &Occurrence) -> bool {
        let start = occurrence.tokens.start;
        let enclosing = self.source.parent(start).map_or("", |open| self.source.before(open, 1));
        let is_lock_name = |name: &str| {
            self.syntax.locks.iter().any(|it| it.call.rsplit('.').next() == Some(name))
        };
        !is_lock_name(enclosing) && !is_lock_name(self.source.at(start))
    }

    /// Returns the settings that one option makes. They are unknown unless it `applies` for certain.
    fn readings(&self, occurrence: &Occurrence, applies: bool) -> Vec<Reading> {
        let option = occurrence.option;
        let unknown = |key, remark: &str| Reading {
            name: option.name,
            key,
            value: None,
            fallback: None,
            longest_gap: None,
            remark: remark.into(),
            line: self.source.line(occurrence.tokens.start),
            span: self.source.bytes(&occurrence.tokens),
        };
        let fixed = |(key, value): (&'static Key, &str)| Reading {
            value: Some(value.into()),
            ..unknown(Some(key), "")
        };
        let implied = option.implies.map(fixed);
        if !applies && !matches!(option.value, ValueSyntax::Opaque(_)) {
            let keys = [option.key].into_iter().chain(implied.map(|it| it.key));
            return keys
                .map(|key| unknown(key, "the text does not show how this applies to the lock"))
                .collect();
        }
        let Some(interpreted) = interpret(&self.source, occurrence) else {
            let remark = match option.value {
                ValueSyntax::Opaque(reason) => reason,
                ValueSyntax::Frequency(_) => "its argument may list several times",
                _ => "its value is not in the text",
            };
            return [unknown(option.key, remark)].into_iter().chain(implied).collect();
        };
        let is_fallback = interpreted.expression.is_some_and(|it| it.is_fallback);
        if let Some(unset) =
            option.if_unset.filter(|_| interpreted.value == OptionValue::Unset && !is_fallback)
        {
            return vec![fixed(unset)];
        }
        let own = match to_url_value(option.key, interpreted.value) {
            Ok((value, _)) if is_fallback => Reading {
                fallback: Some(value),
                ..unknown(option.key, "it can be overridden from outside")
            },
            Ok((value, remark)) => Reading {
                value: Some(value),
                longest_gap: interpreted.value.longest_gap(),
                ..unknown(option.key, remark)
            },
            Err(remark) => unknown(option.key, &remark),
        };
        [own].into_iter().chain(implied).collect()
    }

    pub fn found_lock(&self, ordinal: usize) -> FoundLock {
        let (site, source) = (&self.locks[ordinal], &self.source);
        let (mut readings, mut absent) = (Vec::new(), Vec::new());
        for &key in schema::KEYS {
            let claims = self.claims(ordinal, key);
            let is_external = self.syntax.external.iter().any(|it| {
                it.key == key
                    && (it.when.is_empty() || source.mentions(it.when))
                    && !source.mentions(it.unless)
            });
            let is_hidden = site.has_hidden_options
                && self.syntax.options.iter().any(|it| {
                    it.key == Some(key)
                        && !matches!(it.value, ValueSyntax::Fixed(_) | ValueSyntax::Opaque(_))
                });
            let Some((_, first)) = claims.first() else {
                absent.extend((is_external || is_hidden).then_some(key));
                continue;
            };
            // Two schedules add up, even if each has the same period.
            let max_claims = if key == &schema::EVERY { 1 } else { MAX_OCCURRENCES };
            let is_agreed =
                claims.len() <= max_claims && claims.iter().all(|(_, it)| it.value == first.value);
            let unreadable = claims.iter().map(|(_, it)| it).find(|it| it.value.is_none());
            readings.push(match unreadable {
                _ if is_agreed => first.clone(),
                Some(it) => Reading { fallback: None, ..it.clone() },
                None => Reading {
                    value: None,
                    longest_gap: None,
                    remark: "the text sets it more than once".into(),
                    ..first.clone()
                },
            });
        }
        let outside = self.options_of(None).filter(|it| self.reaches(it));
        let unmodeled =
            self.options_of(Some(ordinal)).chain(outside).filter(|it| it.option.key.is_none());
        readings.extend(
            unmodeled
                .take(MAX_OCCURRENCES)
                .flat_map(|it| self.readings(it, true).into_iter().next()),
        );
        readings.sort_by_key(|it| it.span.start);
        let span = source.bytes(&(site.name..site.name + 1));
        let first_argument = site.call.as_ref().and_then(|it| it.arguments.first());
        let name = first_argument.map_or("", |it| source.slice(it));
        FoundLock {
            signature: [source.before(site.name, 2), name].join(" "),
            library: self.library.id,
            ordinal,
            line: source.line(site.name),
            span,
            readings,
            absent,
        }
        .without_unsupported_values()
    }
}

/// Returns the rules that decide what a comment and a string are in `text`.
fn lexer_rules(text: &str, syntax: &ConfigSyntax) -> LexerRules {
    const CODE: &[&str] = &["func ", ":=", "time.Second", "time.Minute", "Options{", "Config{"];
    let has = |markers: &[&str]| markers.iter().any(|it| text.contains(it));
    LexerRules {
        dialect: if has(syntax.yaml_markers) && !has(CODE) {
            Dialect::Yaml
        } else {
            syntax.dialect
        },
        has_flags: syntax.excerpt_markers.iter().any(|it| it.starts_with("--")),
    }
}

/// Returns a value as the URL parameter `key` prints it, with a remark on how it was derived.
///
/// # Errors
///
/// Returns a remark if the value is outside the parameter's range.
fn to_url_value(key: Option<&Key>, value: OptionValue) -> Result<(String, &'static str), String> {
    let text = value.to_url();
    let Some(key) = key else { return text.map(|it| (it, "not modeled")).ok_or_else(String::new) };
    if let Some(longest) = value.capped_period().filter(|_| key == &schema::EVERY) {
        return Ok((
            key.kind.print(Value::Duration(longest)),
            "checked as 48 h, the longest period that is modeled",
        ));
    }
    let parsed = text.as_deref().and_then(|text| match value {
        // Some parameters count milliseconds.
        OptionValue::Seconds(_) => {
            key.kind.parse(&key.kind.print(Value::Duration(locksim_params::parse_duration(text)?)))
        }
        _ => key.kind.parse(text),
    });
    let remark =
        if let OptionValue::Gaps { .. } = value { "the shortest gap of this schedule" } else { "" };
    parsed.map(|it| (key.kind.print(it), remark)).ok_or_else(|| {
        let shown =
            value.seconds().map(|it| format!("{it} s")).or(text).unwrap_or("this value".into());
        format!("{shown} is outside the modeled range of {}", key.kind.describe_allowed())
    })
}
