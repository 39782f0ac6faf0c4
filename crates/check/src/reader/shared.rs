//! Finds the options with which a file may configure the locks of other files.
//!
//! Nothing here decides whether an option does apply. It only keeps a lock from being checked with a
//! default that the same folder may override.

use locksim_params::Keyword as _;
use locksim_params::library::syntax::{ConfigSyntax, OptionSyntax, Reach};

use super::constants::Origin;
use super::lock::{FoundLock, LockKind, Reading};
use super::scan::{MAX_LOCKS, to_url_value, tokenize};
use super::sites::{Occurrence, find_locks, find_options};
use super::source::Source;
use super::values::interpret;

/// A provider, or an option for a setting that its library's locks can assume.
#[derive(Clone, Debug)]
pub struct SharedOption {
    kind: LockKind,
    option: &'static OptionSyntax,
    /// The line of the option, from 1.
    line: usize,
    /// The value as it is written in a URL, if the file determines it.
    value: Option<String>,
}

impl SharedOption {
    /// Returns what two options have in common if they have the same effect on every lock: the name
    /// of their library, their own name and their value.
    pub fn effect(&self) -> (&'static str, &'static str, Option<&str>) {
        (self.kind.name(), self.option.name, self.value.as_deref())
    }
}

/// Returns the shared options of each library that `text` or its `file_name` mentions.
pub fn shared_options(text: &str, file_name: &str) -> Vec<SharedOption> {
    let lowercase = [file_name, text].join("\n").to_ascii_lowercase();
    let mut shared = Vec::new();
    for kind in LockKind::all() {
        let syntax = kind.syntax;
        let mut names = syntax.package.iter().copied().chain(kind.library.map(|id| id.keyword()));
        if !syntax.all_options().any(|option| is_shared(syntax, option))
            || !names.any(|name| lowercase.contains(name))
        {
            continue;
        }
        let source = tokenize(text, syntax);
        let locks = find_locks(&source, syntax, MAX_LOCKS);
        // Where locks come from a client, the arguments of one lock configure no other.
        let is_private = |found: &Occurrence| {
            let mut calls = locks.iter().filter_map(|lock| lock.call.as_ref());
            !syntax.clients.is_empty()
                && (found.option.reach != Reach::AllLocks
                    || calls.any(|call| call.tokens.contains(&found.tokens.start)))
        };
        let options = find_options(&source, syntax).into_iter();
        shared.extend(
            options.filter(|found| is_shared(syntax, found.option) && !is_private(found)).map(
                |found| SharedOption {
                    kind,
                    option: found.option,
                    line: source.line(found.tokens.start),
                    value: value_of(&source, &found),
                },
            ),
        );
    }
    shared
}

fn value_of(source: &Source, found: &Occurrence) -> Option<String> {
    let read = interpret(source, found).filter(|read| read.origin() != Origin::Fallback)?;
    let (value, _remark) = to_url_value(found.option.key, read.value).ok()?;
    Some(value)
}

fn is_shared(syntax: &ConfigSyntax, option: &OptionSyntax) -> bool {
    syntax.is_provider(option) || option.key.is_some_and(|key| syntax.can_assume(key))
}

impl FoundLock {
    /// Stops assuming the default that `shared`, an option in the file `file_name`, may override. A
    /// setting becomes unknown, and a provider that is not modeled counts as present.
    pub fn contest(&mut self, shared: &SharedOption, file_name: &str) {
        let SharedOption { kind, option, line, .. } = *shared;
        if kind != self.kind || self.has_client {
            return;
        }

        let is_open = match option.key {
            // Such a default is a guess even if the lock’s own report does not call it assumed.
            Some(key) if kind.syntax.is_provider(option) || !kind.syntax.clients.is_empty() => {
                self.reading(key).is_none() && !self.absent.contains(key)
            }
            Some(key) => self.assumed.contains(key),
            None => {
                option.adds.is_some_and(|feature| !self.unmodeled.contains(feature))
                    && self.readings.iter().all(|reading| reading.name != option.name)
            }
        };

        let reading = Reading {
            file: Some(file_name.into()),
            ..Reading::unknown(option, line, self.span.clone())
        };
        if option.key.is_some_and(|key| is_open || self.contested.contains(key)) {
            self.candidates.push(Reading { value: shared.value.clone(), ..reading.clone() });
        }

        if !is_open {
            return;
        }
        if let Some(key) = option.key {
            self.assumed = self.assumed.without(key);
            self.contested = self.contested.with(key);
        }
        self.readings.push(Reading {
            adds: option.adds,
            remark: "we cannot tell whether that applies to this lock".into(),
            ..reading
        });
    }
}
