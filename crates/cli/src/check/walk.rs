//! Decides which files below a directory a scan looks at.

use std::path::{Path, PathBuf, absolute};

use ignore::WalkBuilder;
use ignore::gitignore::{Gitignore, GitignoreBuilder};
use locksim_check::scan::Project;

/// The extensions of the languages in which the reader finds locks.
const SOURCE_EXTENSIONS: &[&str] = &[
    "cjs", "cts", "go", "groovy", "j2", "java", "js", "json", "jsx", "kt", "kts", "mjs", "mts",
    "php", "py", "scala", "service", "sh", "tmpl", "tpl", "ts", "tsx", "yaml", "yml",
];

/// The extensions of documents and recorded output, which may quote a `locksim:` comment.
const PROSE_EXTENSIONS: &[&str] = &[
    "adoc", "asciidoc", "diff", "htm", "html", "log", "markdown", "md", "mdx", "org", "out",
    "patch", "qmd", "rst", "snap", "tex", "txt",
];

/// The names of the documents that often have no extension. In lowercase, they may be scripts.
const PROSE_NAMES: &[&str] =
    &["CHANGELOG", "CHANGES", "CONTRIBUTING", "NEWS", "NOTES", "README", "TODO"];

/// The directories that hold other people's code.
const DEPENDENCIES: &[&str] = &["node_modules", "site-packages", "vendor"];

/// The files that mark the folder of an application.
const BUILD_FILES: &[&str] =
    &["build.gradle", "build.gradle.kts", "composer.json", "go.mod", "pom.xml"];

/// The tests and the build output that a scan skips, in the syntax of `.gitignore`.
const SKIPPED: &[&str] = &[
    "test/",
    "tests/",
    "__tests__/",
    "testdata/",
    "target/",
    "dist/",
    "*_test.go",
    "test_*.py",
    "*.test.*",
    "*.spec.*",
];

/// What the name of a file says about its content.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FileKind {
    /// Code or configuration in a language that the reader knows.
    Source,
    /// The configuration of Spring Boot or ZooKeeper, which has no lock but shows where one runs.
    Deployment,
    /// A document.
    Prose,
    /// Anything else, such as a script without an extension.
    Other,
}

impl FileKind {
    pub fn of(path: &Path) -> FileKind {
        let extension = path.extension().unwrap_or_default();
        let is_among = |all: &[&str]| all.iter().any(|known| extension.eq_ignore_ascii_case(known));
        if is_among(SOURCE_EXTENSIONS) {
            FileKind::Source
        } else if is_among(&["properties"]) || path.ends_with("zoo.cfg") {
            FileKind::Deployment
        } else if is_among(PROSE_EXTENSIONS) || PROSE_NAMES.iter().any(|name| path.ends_with(name))
        {
            FileKind::Prose
        } else {
            FileKind::Other
        }
    }
}

/// Returns the matcher for the paths that a scan skips, which are relative to its directory.
///
/// # Errors
///
/// Fails if one of the `excluded` globs is malformed.
pub fn skipped_paths(excluded: &[String]) -> Result<Gitignore, String> {
    let mut builder = GitignoreBuilder::new("");
    builder.allow_unclosed_class(false);
    for glob in SKIPPED.iter().copied().chain(excluded.iter().map(String::as_str)) {
        builder.add_line(None, glob.strip_prefix("./").unwrap_or(glob)).map_err(|_| {
            format!("Invalid value for --exclude: {glob}. Expected a glob as in .gitignore.")
        })?;
    }
    builder.build().map_err(|error| format!("Invalid value for --exclude: {error}."))
}

/// Iterates over the files below `root` in alphabetical order, without those that are hidden, ignored
/// by Git or part of a dependency.
pub fn file_paths(root: &Path) -> impl Iterator<Item = Result<PathBuf, ignore::Error>> + use<> {
    let walk = WalkBuilder::new(root)
        .require_git(false)
        .sort_by_file_name(Ord::cmp)
        .filter_entry(|entry| !DEPENDENCIES.iter().any(|name| entry.file_name() == *name))
        .build();
    walk.filter_map(|entry| match entry {
        Ok(entry) if entry.file_type()?.is_file() => Some(Ok(entry.into_path())),
        Ok(_) => None,
        Err(error) => Some(Err(error)),
    })
}

/// Returns the application of the file at the absolute `path`, which was found below `scanned`.
pub fn project_of(path: &Path, scanned: &Path) -> Option<Project> {
    let scanned = absolute(scanned).ok()?;
    let has_build_file =
        |folder: &&Path| BUILD_FILES.iter().any(|name| folder.join(name).is_file());
    let root = path.ancestors().skip(1).find(has_build_file).unwrap_or(&scanned);
    Some(Project { root: root.into(), is_whole: root.starts_with(&scanned) })
}
