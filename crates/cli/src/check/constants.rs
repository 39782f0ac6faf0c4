//! Finds out whether other files use a constant that a fix would change.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::{Path, PathBuf, absolute};

use locksim_check::reader::{MAX_TEXT_LEN, names};
use locksim_check::scan::{CheckedLock, SourceFile};
use locksim_check::text::ConstantUsage;
use rayon::prelude::*;

use super::walk::file_paths;
use crate::input::{decode, read_start};

/// The files that name the constants which fixes would change, or the modules of those constants.
pub struct ConstantIndex {
    /// The absolute paths of the files that have each name.
    files: BTreeMap<String, BTreeSet<PathBuf>>,
    /// Whether a directory was searched, and not only the folders of single files.
    has_directory: bool,
}

impl ConstantIndex {
    /// Searches the files beside `locks`, and the files and directories in `arguments`.
    pub fn of(locks: &[CheckedLock], arguments: &[&Path]) -> ConstantIndex {
        let mut wanted = BTreeSet::new();
        let mut owners = BTreeSet::new();
        for lock in locks {
            let Some((file, fix)) = lock.file.zip(lock.report.fix.as_ref()) else { continue };
            let Some(path) = &file.path else { continue };
            for constant in fix.edited_constants(&file.text, &lock.input) {
                wanted.extend([constant, module_of(path).into()]);
                owners.insert(path.as_path());
            }
        }

        let paths = if owners.is_empty() { BTreeSet::new() } else { searched(&owners, arguments) };
        let uses = paths.par_iter().flat_map_iter(|path| {
            // The imports of a long file are at its start.
            let start = File::open(path).and_then(|file| read_start(file, MAX_TEXT_LEN));
            let text = decode(&start.unwrap_or_default());
            let found: BTreeSet<&String> =
                names(&text).filter_map(|name| wanted.get(name)).collect();
            found.into_iter().map(move |name| (name, path))
        });

        let mut files: BTreeMap<String, BTreeSet<PathBuf>> = BTreeMap::new();
        for (name, path) in uses.collect::<Vec<_>>() {
            files.entry(name.clone()).or_default().insert(path.clone());
        }
        ConstantIndex { files, has_directory: arguments.iter().any(|path| path.is_dir()) }
    }

    /// Returns whether another file uses the `constant` of `file`.
    pub fn usage_of(&self, constant: &str, file: &SourceFile) -> ConstantUsage {
        let Some(own) = &file.path else { return ConstantUsage::Unknown };
        let folder = own.parent().unwrap_or(own);
        let extension = own.extension().unwrap_or_default();
        let is_other = |path: &PathBuf| path != own && path.extension() == Some(extension);
        let none = BTreeSet::new();
        let [with_constant, with_module] =
            [constant, &module_of(own)].map(|name| self.files.get(name).unwrap_or(&none));

        // Go and Kotlin use the names of their own package without naming the file.
        let has_packages = extension == "go" || extension == "kt";
        let below = with_constant.range(folder.to_path_buf()..);
        let is_used_in_package = has_packages
            && below
                .take_while(|path| path.starts_with(folder))
                .any(|path| path.parent() == Some(folder) && is_other(path));

        if is_used_in_package || with_constant.intersection(with_module).any(is_other) {
            ConstantUsage::Shared
        } else if extension == "go" || self.has_directory {
            // A Go constant that is not exported cannot leave its directory.
            ConstantUsage::Local
        } else {
            ConstantUsage::Unknown
        }
    }
}

/// Returns the name by which other files import the one at `path`.
fn module_of(path: &Path) -> Cow<'_, str> {
    let module = if path.ends_with("__init__.py") { path.parent().unwrap_or(path) } else { path };
    module.file_stem().unwrap_or_default().to_string_lossy()
}

/// Returns the files in the languages of `owners` that are beside one of them or among `arguments`.
fn searched(owners: &BTreeSet<&Path>, arguments: &[&Path]) -> BTreeSet<PathBuf> {
    let extensions: BTreeSet<_> = owners.iter().filter_map(|path| path.extension()).collect();
    let folders: BTreeSet<&Path> = owners.iter().filter_map(|path| path.parent()).collect();

    let entries = folders.into_iter().flat_map(Path::read_dir).flatten().flatten();
    let scanned =
        arguments.iter().filter(|path| path.exists()).flat_map(|root| file_paths(root).flatten());
    let is_in_language =
        |path: &PathBuf| path.extension().is_some_and(|extension| extensions.contains(extension));
    entries
        .map(|entry| entry.path())
        .chain(scanned)
        .filter(|path| is_in_language(path) && path.is_file())
        .filter_map(|path| absolute(path).ok())
        .collect()
}
