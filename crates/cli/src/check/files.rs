//! Reads the files and directories that `locksim check` is given.

use std::fs::File;
use std::io::{self, Read};
use std::path::{MAIN_SEPARATOR, Path, PathBuf, absolute};

use ignore::WalkBuilder;
use ignore::gitignore::{Gitignore, GitignoreBuilder};
use locksim_check::reader::{COMMENT_MARKER, MAX_TEXT_LEN};
use locksim_check::scan::{Message, SourceFile, Sources};

/// The extensions of the files that are read in a directory. A file that is named is always read.
const EXTENSIONS: &[&str] = &[
    "cjs", "go", "groovy", "j2", "java", "js", "json", "jsx", "kt", "mjs", "mts", "php", "py",
    "scala", "service", "sh", "tmpl", "tpl", "ts", "tsx", "yaml", "yml",
];

/// The directories that hold other people's code.
const DEPENDENCIES: &[&str] = &["node_modules", "site-packages", "vendor"];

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

/// Reads stdin for `-`, each file, and the files with locks or their options in each directory.
/// Below a directory, it skips the paths that match one of the `excluded` globs.
pub fn read(arguments: &[&Path], excluded: &[String]) -> Sources {
    let mut sources = Sources::default();
    let skipped = match skipped_paths(excluded) {
        Ok(skipped) => skipped,
        Err(error) => return Sources { messages: vec![Message::Error(error)], ..sources },
    };

    for &argument in arguments {
        let file = if argument == "-" {
            parse("<stdin>", Path::new(""), read_text(Ok(io::stdin())))
        } else if argument.is_dir() {
            read_directory(argument, &skipped, &mut sources);
            continue;
        } else {
            open(argument, argument)
        };
        match file {
            Ok(file) => sources.files.push(file),
            Err(error) => sources.messages.push(Message::Error(error)),
        }
    }
    sources
}

/// Adds the files below `root` to `sources`, with a message for each that cannot be read, and one
/// that counts those that match `skipped`.
fn read_directory(root: &Path, skipped: &Gitignore, sources: &mut Sources) {
    let mut skipped_count = 0;
    for path in source_paths(root) {
        let path = match path {
            Ok(path) => path,
            Err(error) => {
                sources.messages.push(Message::Skipped(escape(&error.to_string())));
                continue;
            }
        };
        let own_path = path.strip_prefix(root).unwrap_or(&path);
        let is_skipped = skipped.matched_path_or_any_parents(own_path, false).is_ignore();
        let has_marker =
            || read_text(File::open(&path)).is_ok_and(|text| text.contains(COMMENT_MARKER));
        if is_skipped && !has_marker() {
            skipped_count += 1;
            continue;
        }

        match open(&path, own_path) {
            Ok(file) if is_skipped && !file.has_comment() => skipped_count += 1,
            Ok(file) if file.is_relevant() => sources.files.push(file),
            Ok(_) => {}
            // The requirements in a file must not be dropped with it.
            Err(error) if has_marker() => sources.messages.push(Message::Error(error)),
            Err(error) => sources.messages.push(Message::Skipped(error)),
        }
    }

    if skipped_count > 0 {
        let noun = if skipped_count == 1 { "file" } else { "files" };
        sources.messages.push(Message::Skipped(format!(
            "{skipped_count} {noun} in {} (tests, build output or --exclude).",
            escape(&root.to_string_lossy())
        )));
    }
}

/// Reads a file. `own_path` is the part of its `path` that may name a library.
fn open(path: &Path, own_path: &Path) -> Result<SourceFile, String> {
    let name = escape(&with_slashes(path.strip_prefix(".").unwrap_or(path)));
    let mut file = parse(&name, own_path, read_text(File::open(path)))?;
    file.path = absolute(path).ok();
    Ok(file)
}

fn parse(name: &str, own_path: &Path, text: io::Result<String>) -> Result<SourceFile, String> {
    let text = text.map_err(|error| format!("cannot read {name}: {error}."))?;
    SourceFile::read(name, &with_slashes(own_path), &text)
        .map_err(|error| format!("{name}: {error}"))
}

/// Reads a text of up to one byte more than the reader accepts.
pub fn read_text(reader: io::Result<impl Read>) -> io::Result<String> {
    // One more byte shows that the text is too long, without reading an endless stream.
    let mut bytes = Vec::with_capacity(1 << 14);
    reader?.take(MAX_TEXT_LEN as u64 + 1).read_to_end(&mut bytes)?;
    // A replacement character is three bytes, which would push a binary file over the limit.
    let replace = |chunk: &std::str::Utf8Chunk| if chunk.invalid().is_empty() { "" } else { "?" };
    Ok(bytes.utf8_chunks().flat_map(|chunk| [chunk.valid(), replace(&chunk)]).collect())
}

/// Writes `path` the same way on every system. Windows accepts slashes, and Git requires them.
fn with_slashes(path: &Path) -> String {
    path.to_string_lossy().replace(MAIN_SEPARATOR, "/")
}

/// Escapes what a terminal or a CI log would take for a new line or a command.
fn escape(name: &str) -> String {
    let escape = |letter: char| {
        if letter.is_control() { letter.escape_default().to_string() } else { letter.into() }
    };
    name.chars().map(escape).collect::<String>().replace("::", r":\x3a").replace("##[", r"##\x5b")
}

/// Returns the matcher for the paths that a scan skips, which are relative to its directory.
///
/// # Errors
///
/// Fails if one of the `excluded` globs is malformed.
fn skipped_paths(excluded: &[String]) -> Result<Gitignore, String> {
    let mut builder = GitignoreBuilder::new("");
    builder.allow_unclosed_class(false);
    for glob in SKIPPED.iter().copied().chain(excluded.iter().map(String::as_str)) {
        builder.add_line(None, glob.strip_prefix("./").unwrap_or(glob)).map_err(|_| {
            format!(
                "Invalid value for --exclude: {}. Expected a glob as in .gitignore.",
                escape(glob)
            )
        })?;
    }
    builder.build().map_err(|error| format!("Invalid value for --exclude: {error}."))
}

/// Iterates over the source and configuration files below `root`, in alphabetical order.
pub fn source_paths(root: &Path) -> impl Iterator<Item = Result<PathBuf, ignore::Error>> + use<> {
    let walk = WalkBuilder::new(root)
        .require_git(false)
        .sort_by_file_name(Ord::cmp)
        .filter_entry(|entry| !DEPENDENCIES.iter().any(|name| entry.file_name() == *name))
        .build();
    walk.filter_map(|entry| {
        let entry = match entry {
            Ok(entry) => entry,
            Err(error) => return Some(Err(error)),
        };
        let is_source = EXTENSIONS.contains(&entry.path().extension()?.to_str()?);
        let is_file = entry.file_type()?.is_file();
        if is_file && is_source { Some(Ok(entry.into_path())) } else { None }
    })
}
