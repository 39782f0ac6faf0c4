//! Finds the things that are nearest to a file in the directory tree.

use std::collections::BTreeMap;
use std::path::Path;

use super::sources::SourceFile;

/// Items that belong to files. The nearest ones to a file share the most folders with it.
pub(super) struct Nearby<'a, T> {
    /// The items at or below each path, in the order in which they were added. The empty path has
    /// all of them, including those of a text that was piped or pasted.
    below: BTreeMap<&'a Path, Vec<T>>,
}

impl<T> Default for Nearby<'_, T> {
    fn default() -> Self {
        Nearby { below: BTreeMap::new() }
    }
}

impl<'a, T: Copy> Nearby<'a, T> {
    pub fn add(&mut self, file: &'a SourceFile, item: T) {
        for path in surroundings(file) {
            self.below.entry(path).or_default().push(item);
        }
    }

    /// Returns the nearest of the items that match, in the order in which they were added.
    pub fn nearest(&self, file: &SourceFile, is_match: impl Fn(&T) -> bool) -> Vec<T> {
        let matches = |items: &[T]| items.iter().copied().filter(&is_match).collect::<Vec<T>>();
        self.rings(file).map(matches).find(|found| !found.is_empty()).unwrap_or_default()
    }

    /// Returns the first of the [`nearest`](Self::nearest) items.
    pub fn first(&self, file: &SourceFile, is_match: impl Fn(&T) -> bool) -> Option<T> {
        self.rings(file).flatten().copied().find(is_match)
    }

    /// Returns the items of `file`, then those below its folder, and so on up to all items.
    fn rings(&self, file: &SourceFile) -> impl Iterator<Item = &[T]> {
        surroundings(file).filter_map(|path| self.below.get(path)).map(Vec::as_slice)
    }
}

fn surroundings(file: &SourceFile) -> impl Iterator<Item = &Path> {
    let ancestors = file.path.iter().flat_map(|path| path.ancestors());
    ancestors.filter(|path| !path.as_os_str().is_empty()).chain([Path::new("")])
}
