//! Joins the parts of a lock that a scan has found in several files.

use std::path::Path;

use locksim_check::reader::{FoundLock, Reading, Role};

use super::files::SourceFile;

/// Something that the reader has found, and its file.
#[derive(Clone, Copy)]
struct Entry<'a> {
    file: &'a SourceFile,
    lock: &'a FoundLock,
}

/// Gives each lock the defaults that other files have for it, and removes each entry that is only a
/// part of another. Names those on stderr.
pub fn join_parts(files: &mut [SourceFile]) {
    let all: Vec<Entry> = files.iter().flat_map(Entry::all_in).collect();
    let join = |entry: Entry| {
        // The requirements in a comment must not be dropped with their entry.
        let Some(owner) = entry.owner(&all).filter(|_| entry.lock.comment.is_empty()) else {
            return Some(entry.with_defaults(&all));
        };
        eprintln!(
            "notice: {} is not a lock of its own. It belongs to {}.",
            entry.place(),
            owner.place()
        );
        None
    };
    let joined: Vec<Vec<FoundLock>> =
        files.iter().map(|file| Entry::all_in(file).filter_map(join).collect()).collect();
    for (file, locks) in files.iter_mut().zip(joined) {
        file.document.locks = locks;
    }
}

impl<'a> Entry<'a> {
    fn all_in(file: &'a SourceFile) -> impl Iterator<Item = Entry<'a>> {
        file.document.locks.iter().map(move |lock| Entry { file, lock })
    }

    fn place(self) -> String {
        format!("{}:{}", self.file.name.escape_debug(), self.lock.line)
    }

    /// Returns the number of folders that the two paths have in common.
    fn closeness(self, other: Entry) -> usize {
        let [own, others] = [self.file, other.file].map(|file| Path::new(&file.name).components());
        own.zip(others).take_while(|(own, other)| own == other).count()
    }

    /// Returns whether this entry has the settings that `other` leaves out.
    fn has_defaults_for(self, other: Entry) -> bool {
        let declares = |flag: &Reading| {
            let code = other.file.text[flag.span.clone()].trim_start_matches('-');
            let name = code.split(['=', ' ', '"']).next().unwrap_or_default();
            self.file.text.contains(&format!("\"{name}\""))
        };
        self.lock.kind == other.lock.kind
            && match other.lock.role {
                Role::Lock => self.lock.role == Role::Defaults,
                Role::Flags => {
                    self.lock.role == Role::Lock && other.lock.readings.iter().all(declares)
                }
                Role::Defaults | Role::Switch => false,
            }
    }

    /// Returns the nearest entry of which this one is only a part.
    fn owner(self, all: &[Entry<'a>]) -> Option<Entry<'a>> {
        let related = || all.iter().copied().filter(|other| other.lock.kind == self.lock.kind);
        // A deployment without durations runs the program with its own.
        let runs_unchanged = related().any(|other| other.lock.role == Role::Switch);
        let owners = related().filter(|other| match self.lock.role {
            Role::Switch => other.lock.role == Role::Lock,
            Role::Lock | Role::Defaults | Role::Flags => {
                !runs_unchanged && self.has_defaults_for(*other)
            }
        });
        owners.rev().max_by_key(|owner| self.closeness(*owner))
    }

    /// Returns the lock with the nearest defaults, which are unknown if they contradict each other.
    fn with_defaults(self, all: &[Entry]) -> FoundLock {
        let mut sources: Vec<Entry> =
            all.iter().copied().filter(|other| other.has_defaults_for(self)).collect();
        let nearest = sources.iter().map(|source| self.closeness(*source)).max();
        sources.retain(|source| Some(self.closeness(*source)) == nearest);
        let mut lock = self.lock.clone();
        for source in &sources {
            let is_program = source.lock.role == Role::Lock;
            let shared = source
                .lock
                .readings
                .iter()
                .filter(|reading| is_program || source.lock.kind.is_client_wide(reading));
            for reading in shared {
                let Some(key) = reading.key.filter(|key| lock.reading(key).is_none()) else {
                    continue;
                };
                let mut inherited = Reading {
                    file: Some(source.file.name.clone()),
                    span: lock.span.clone(),
                    ..reading.clone()
                };
                let agrees = |other: &Entry| {
                    other.lock.reading(key).is_some_and(|other| other.value == reading.value)
                };
                if !sources.iter().all(agrees) {
                    (inherited.value, inherited.remark) =
                        (None, "another file has another default".into());
                }
                lock.readings.push(inherited);
                (lock.absent, lock.assumed) = (lock.absent.without(key), lock.assumed.without(key));
            }
            for key in lock.assumed.keys().filter(|key| source.lock.absent.contains(key)) {
                (lock.absent, lock.assumed) = (lock.absent.with(key), lock.assumed.without(key));
            }
            lock.unmodeled = lock.unmodeled.with(source.lock.unmodeled.iter());
        }
        lock
    }
}
