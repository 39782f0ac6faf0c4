//! Finds the options in other files that may override what a lock assumes.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::nearby::Nearby;
use super::sources::SourceFile;
use crate::reader::{FoundLock, SharedOption};

/// A shared option and its file.
#[derive(Clone, Copy)]
struct Rival<'a> {
    file: &'a SourceFile,
    option: &'a SharedOption,
    /// The position among all rivals, in the order of the report.
    position: usize,
}

/// The shared options of all files, in groups that have the same effect.
pub(super) struct Rivals<'a>(Vec<Nearby<'a, Rival<'a>>>);

impl<'a> Rivals<'a> {
    pub fn of(files: &'a [SourceFile]) -> Rivals<'a> {
        let all = files
            .iter()
            .flat_map(|file| file.shared_options.iter().map(move |option| (file, option)));
        let mut groups: BTreeMap<_, Nearby<Rival>> = BTreeMap::new();
        for (position, (file, option)) in all.enumerate() {
            groups.entry(option.effect()).or_default().add(file, Rival { file, option, position });
        }
        Rivals(groups.into_values().collect())
    }

    /// Lets the nearest option of each group contest `lock`, which is in `file`.
    pub fn contest(&self, lock: &mut FoundLock, file: &SourceFile) {
        let is_elsewhere = |rival: &Rival| rival.file.name != file.name;
        let mut nearest: Vec<Rival> =
            self.0.iter().filter_map(|group| group.first(file, is_elsewhere)).collect();
        nearest.sort_by_cached_key(|rival| (Reverse(file.closeness(rival.file)), rival.position));
        for rival in nearest {
            lock.contest(rival.option, &rival.file.name);
        }
    }
}
