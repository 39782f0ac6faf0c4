//! Joins the parts of a lock that a scan has found in several files.

use std::cmp::Reverse;
use std::ops::Range;

use super::facts::add_deployment_facts;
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

/// Gives each lock the defaults that other files have for it, and removes each entry that is only a
/// part of another. Returns the messages about that. What a lock still assumes afterward is
/// unknown if another file may set it.
pub(super) fn join_parts(files: &mut [SourceFile]) -> Vec<Message> {
    let mut messages = Vec::new();
    let all: Vec<Entry> = files.iter().flat_map(Entry::all_in).collect();
    let mut join = |entry: Entry| {
        if entry.is_part(&all) {
            messages.push(Message::Notice(format!(
                "{}:{} is not counted as a lock of its own, because it only configures others.",
                entry.file.name, entry.lock.line
            )));
            return None;
        }
        let sources = entry.sources(&all);
        if have_rival_comments(&sources) && entry.lock.comment.is_empty() {
            messages.push(Message::Error(format!(
                "{}:{}: These flags may belong to several programs, whose comments differ. State their requirements in a comment of their own.",
                entry.file.name, entry.lock.line
            )));
        }
        let mut lock = entry.with_settings_of(&sources);
        let is_rival =
            |other: &&SourceFile| !other.shared_options.is_empty() && other.name != entry.file.name;
        let mut rivals: Vec<&SourceFile> = files.iter().filter(is_rival).collect();
        rivals.sort_by_cached_key(|other| Reverse(entry.file.closeness(other)));
        for other in rivals {
            for option in &other.shared_options {
                lock.contest(option, &other.name);
            }
        }
        Some(lock)
    };
    let joined: Vec<Vec<FoundLock>> =
        files.iter().map(|file| Entry::all_in(file).filter_map(&mut join).collect()).collect();
    for (file, locks) in files.iter_mut().zip(joined) {
        file.document.locks = locks;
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

    /// Returns the nearest of the entries from which this one may inherit.
    fn sources(self, all: &[Entry<'a>]) -> Vec<Entry<'a>> {
        let candidates = all.iter().copied().filter(|other| self.may_inherit_from(*other));
        let nearest = candidates.clone().map(|source| self.file.closeness(source.file)).max();
        candidates.filter(|source| Some(self.file.closeness(source.file)) == nearest).collect()
    }

    /// Returns whether other entries cover everything that this one says.
    fn is_part(self, all: &[Entry<'a>]) -> bool {
        let with_role = |role| {
            all.iter()
                .filter(move |other| (other.lock.kind, other.lock.role) == (self.lock.kind, role))
        };
        let is_self = |source: &Entry| std::ptr::eq(source.lock, self.lock);
        match self.lock.role {
            // A deployment without durations runs the program with its own.
            Role::Lock => {
                let replaces_self = |flags: &Entry| {
                    matches!(&flags.sources(all)[..], [only] if is_self(only))
                        && flags.keeps_requirements_of(self)
                };
                with_role(Role::Flags).any(replaces_self)
                    && !with_role(Role::Switch)
                        .any(|switch| switch.sources(all).iter().any(is_self))
            }
            Role::Flags => false,
            // The requirements in a comment must not be dropped with their entry.
            Role::Defaults | Role::Switch if !self.lock.comment.is_empty() => false,
            Role::Defaults => {
                with_role(Role::Lock).any(|lock| lock.sources(all).iter().any(is_self))
            }
            Role::Switch => !self.sources(all).is_empty(),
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
    fn with_settings_of(self, sources: &[Entry]) -> FoundLock {
        let mut lock = self.lock.clone();
        for source in sources {
            self.inherit_readings(&mut lock, *source, sources);

            let is_program = source.lock.defaults.is_none();
            if is_program {
                let open = std::mem::take(&mut lock.assumed)
                    .keys()
                    .filter(|key| source.lock.absent.contains(key));
                lock.absent = lock.absent.keys().chain(open).collect();
            }
            if is_program && !have_rival_comments(sources) {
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

    /// Gives `lock` the readings of `source`, one of `sources`, for the keys that this entry omits.
    fn inherit_readings(self, lock: &mut FoundLock, source: Entry, sources: &[Entry]) {
        for reading in source.shared_readings() {
            let Some(key) = reading.key else { continue };
            if self.lock.reading(key).is_some() {
                continue;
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
}
