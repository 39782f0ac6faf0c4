//! Finds out whether other files use a constant that a fix would change.

use std::fs::File;
use std::path::{Path, PathBuf, absolute};

use locksim_check::reader::has_name;
use locksim_check::scan::SourceFile;
use locksim_check::text::ConstantUsage;

use super::files::read_text;
use super::walk::file_paths;

/// Searches the files beside `file`, and the files and directories in `arguments`, for a use of its
/// `constant`.
pub fn usage_of(constant: &str, file: &SourceFile, arguments: &[&Path]) -> ConstantUsage {
    let Some(own) = &file.path else { return ConstantUsage::Unknown };
    let folder = own.parent().unwrap_or(own);
    let module = if own.ends_with("__init__.py") { folder.file_name() } else { own.file_stem() };
    let module = module.unwrap_or_default().to_string_lossy();
    let extension = own.extension().unwrap_or_default();
    // Go and Kotlin use the names of their own package without naming the file.
    let has_packages = extension == "go" || extension == "kt";
    let uses_constant = |other: PathBuf| {
        if other == *own || other.extension() != Some(extension) || !other.is_file() {
            return false;
        }
        let text = read_text(File::open(&other)).unwrap_or_default();
        let is_in_package = has_packages && other.parent() == Some(folder);
        has_name(&text, constant) && (is_in_package || has_name(&text, &module))
    };

    let siblings = folder.read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
    let scanned =
        arguments.iter().filter(|path| path.exists()).flat_map(|root| file_paths(root).flatten());
    if siblings.chain(scanned).filter_map(|path| absolute(path).ok()).any(uses_constant) {
        ConstantUsage::Shared
    } else if extension == "go" || arguments.iter().any(|path| path.is_dir()) {
        // A Go constant that is not exported cannot leave its directory.
        ConstantUsage::Local
    } else {
        ConstantUsage::Unknown
    }
}
