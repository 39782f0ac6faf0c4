//! Joins the parts of a lock that a scan has found in several files.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::facts::add_deployment_facts;
use super::nearby::Nearby;
use super::rivals::Rivals;
use super::sources::{Message, SourceFile};
use crate::input::Input;
use crate::query::{CheckQuery, keys_in};
use crate::reader::{FoundLock, Reading, Role};

/// The flag that kubebuilder gives an operator, which may declare it in any of its files.
const OPERATOR_FLAG: &str = "--leader-elect";

/// The programs of Kubernetes itself that have this flag too.
const COMPONENTS: [&str; 5] = [
    "kube-scheduler",
    "KubeScheduler",
    "kube-controller-manager",
    "cloud-controller-manager",
    "cluster-autoscaler",
];

/// Something that the reader has found, and its file.
#[derive(Clone, Copy)]
struct Entry<'a> {
    file: &'a SourceFile,
    lock: &'a FoundLock,
}

/// The entries of a scan, and which of them inherit from which.
struct Inheritance<'a> {
    entries: Vec<Entry<'a>>,
    /// For each entry, the indices of the nearest entries from which it may inherit.
    sources: Vec<Vec<usize>>,
    /// For each entry, the indices of those that have it as a source.
    heirs: Vec<Vec<usize>>,
}

impl<'a> Inheritance<'a> {
    fn of(files: &'a [SourceFile]) -> Inheritance<'a> {
        let entries: Vec<Entry> = files.iter().flat_map(Entry::all_in).collect();
        let mut defaults: BTreeMap<&str, Nearby<usize>> = BTreeMap::new();
        let mut programs: BTreeMap<&str, Nearby<usize>> = BTreeMap::new();
        for (index, Entry { file, lock }) in entries.iter().enumerate() {
            if lock.defaults.is_some() {
                defaults.entry(lock.kind.name()).or_default().add(file, index);
            }
            if lock.role == Role::Lock {
                programs.entry(lock.kind.name()).or_default().add(file, index);
            }
        }

        let sources_of = |entry: &Entry| {
            let candidates = match entry.lock.role {
                Role::Defaults => None,
                Role::Lock => defaults.get(entry.lock.kind.name()),
                Role::Flags | Role::Switch => programs.get(entry.lock.kind.name()),
            };
            let is_source = |other: &usize| entry.may_inherit_from(entries[*other]);
            candidates.map(|nearby| nearby.nearest(entry.file, is_source)).unwrap_or_default()
        };
        let sources: Vec<Vec<usize>> = entries.iter().map(sources_of).collect();
        let mut heirs = vec![Vec::new(); entries.len()];
        for (heir, own) in sources.iter().enumerate() {
            own.iter().for_each(|source| heirs[*source].push(heir));
        }
        Inheritance { entries, sources, heirs }
    }

    /// Returns whether other entries cover everything that the one at `index` says.
    fn is_part(&self, index: usize) -> bool {
        let entry = self.entries[index];
        let heirs = |role| {
            self.heirs[index].iter().filter(move |heir| self.entries[**heir].lock.role == role)
        };
        match entry.lock.role {
            // A deployment without durations runs the program with its own.
            Role::Lock => {
                let replaces_entry = |flags: &usize| {
                    self.sources[*flags] == [index]
                        && self.entries[*flags].keeps_requirements_of(entry)
                };
                heirs(Role::Flags).any(replaces_entry) && heirs(Role::Switch).next().is_none()
            }
            Role::Flags => false,
            // The requirements in a comment must not be dropped with their entry.
            Role::Defaults | Role::Switch if !entry.lock.comment.is_empty() => false,
            Role::Defaults => heirs(Role::Lock).next().is_some(),
            Role::Switch => !self.sources[index].is_empty(),
        }
    }
}

/// Gives each lock the defaults that other files have for it, and removes each entry that is only a
/// part of another. Returns the messages about that. What a lock still assumes afterward is
/// unknown if another file may set it.
pub(super) fn join_parts(files: &mut [SourceFile]) -> Vec<Message> {
    let mut messages = Vec::new();
    let inheritance = Inheritance::of(files);
    let rivals = Rivals::of(files);
    let join = |(index, entry): (usize, &Entry)| {
        if inheritance.is_part(index) {
            messages.push(Message::Notice(format!(
                "{}:{} is not counted as a lock of its own, because it only configures others.",
                entry.file.name, entry.lock.line
            )));
            return None;
        }
        let sources: Vec<Entry> =
            inheritance.sources[index].iter().map(|source| inheritance.entries[*source]).collect();
        if have_rival_comments(&sources) && entry.lock.comment.is_empty() {
            messages.push(Message::Error(format!(
                "{}:{}: These flags may belong to several programs, whose comments differ. State their requirements in a comment of their own.",
                entry.file.name, entry.lock.line
            )));
        }
        let mut lock = entry.with_settings_of(&sources);
        rivals.contest(&mut lock, entry.file);
        Some(lock)
    };
    let joined: Vec<Option<FoundLock>> = inheritance.entries.iter().enumerate().map(join).collect();

    let mut joined = joined.into_iter();
    for file in &mut *files {
        file.document.locks = joined.by_ref().take(file.document.locks.len()).flatten().collect();
    }
    add_deployment_facts(files);
    messages
}

/// Returns whether two programs among `sources` have different comments.
fn have_rival_comments(sources: &[Entry]) -> bool {
    let programs = sources.iter().filter(|source| source.lock.defaults.is_none());
    let comments: Vec<&String> = programs
        .map(|program| &program.lock.comment)
        .filter(|comment| !comment.is_empty())
        .collect();
    comments.iter().any(|comment| *comment != comments[0])
}

impl<'a> Entry<'a> {
    fn all_in(file: &'a SourceFile) -> impl Iterator<Item = Entry<'a>> {
        file.document.locks.iter().map(move |lock| Entry { file, lock })
    }

    /// Returns whether `other` may have the settings that this entry leaves out.
    fn may_inherit_from(self, other: Entry) -> bool {
        let text = &self.file.text;
        let is_declared = |flag: &Range<usize>| {
            let name = text[flag.clone()].trim_start_matches('-').split(['=', ' ', '"']).next();
            name.is_some_and(|name| other.file.text.contains(&format!("\"{name}\"")))
        };
        let is_program = || {
            other.lock.role == Role::Lock
                && !COMPONENTS.iter().any(|component| text.contains(component))
        };
        self.lock.kind == other.lock.kind
            && match self.lock.role {
                Role::Defaults => false,
                Role::Lock => other.lock.defaults.is_some(),
                Role::Flags => {
                    is_program() && self.lock.readings.iter().all(|flag| is_declared(&flag.span))
                }
                Role::Switch => {
                    let name = &text[self.lock.span.clone()];
                    is_program()
                        && (name == OPERATOR_FLAG
                            || !name.starts_with('-')
                            || is_declared(&self.lock.span))
                }
            }
    }

    /// Returns whether this entry's comment changes none of the requirements of `program`.
    fn keeps_requirements_of(self, program: Entry) -> bool {
        let merged = Input::merge_pairs(&program.lock.comment, &self.lock.comment);
        let kept: Vec<String> = CheckQuery::parse(&merged).0.requirements.pairs().collect();
        CheckQuery::parse(&program.lock.comment)
            .0
            .requirements
            .pairs()
            .all(|pair| kept.contains(&pair))
    }

    /// Returns what the entry passes on: a client's defaults, or all settings of a program.
    fn shared_readings(self) -> &'a [Reading] {
        self.lock.defaults.as_ref().unwrap_or(&self.lock.readings)
    }

    /// Returns the lock with the settings of `sources`, which are unknown where those disagree.
    fn with_settings_of<'s>(self, sources: &[Entry<'s>]) -> FoundLock {
        let mut lock = self.lock.clone();
        let has_rival_comments = have_rival_comments(sources);
        let mut seen = BTreeSet::new();
        for source in sources {
            // Of the readings that say the same, the report cites the first.
            let is_new = |reading: &&'s Reading| {
                seen.insert((reading.key.map(|key| key.name), reading.name, &reading.value))
            };
            for reading in source.shared_readings().iter().filter(is_new) {
                self.inherit_reading(&mut lock, reading, *source, sources);
            }

            let is_program = source.lock.defaults.is_none();
            if is_program {
                let open = std::mem::take(&mut lock.assumed)
                    .keys()
                    .filter(|key| source.lock.absent.contains(key));
                lock.absent = lock.absent.keys().chain(open).collect();
            }
            if is_program && !has_rival_comments {
                // Each deployment has to confirm the defaults of the program's flags by itself.
                let is_shared =
                    |pair: &&str| !keys_in(pair).keys().any(|key| source.lock.is_guess(key));
                let shared: Vec<&str> = source.lock.comment.split('&').filter(is_shared).collect();
                lock.comment =
                    Input::merge_pairs(&Input::open_pairs(&lock, &shared.join("&")), &lock.comment);
            }
            if is_program || source.lock.role == Role::Defaults {
                lock.unmodeled = lock.unmodeled.with(source.lock.unmodeled.iter());
            }
        }
        lock
    }

    /// Gives `lock` a `reading` of `source`, one of `sources`, if this entry omits its key.
    fn inherit_reading(
        self,
        lock: &mut FoundLock,
        reading: &Reading,
        source: Entry,
        sources: &[Entry],
    ) {
        let Some(key) = reading.key else { return };
        if self.lock.reading(key).is_some() {
            return;
        }

        let mut inherited = Reading {
            file: Some(source.file.name.clone()),
            span: lock.span.clone(),
            ..reading.clone()
        };
        let agrees = |other: &Entry| {
            let same = other.shared_readings().iter().filter(|other| other.key == reading.key);
            same.map(|other| other.value == reading.value).min() == Some(true)
        };
        if !sources.iter().all(agrees) {
            lock.candidates.push(inherited.clone());
            inherited.value = None;
            inherited.adds = None;
            inherited.remark = "there is another default too".into();
        }

        if lock.reading(key).is_none() {
            lock.readings.push(inherited);
            lock.absent = lock.absent.without(key);
            lock.assumed = lock.assumed.without(key);
        }
    }
}
