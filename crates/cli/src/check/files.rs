//! Reads the files and directories that `locksim check` is given.

use std::fs::File;
use std::io::{self, Read};
use std::path::{MAIN_SEPARATOR, Path, absolute};

use ignore::gitignore::Gitignore;
use locksim_check::reader::{MAX_TEXT_LEN, ReadError, has_comment, has_lock};
use locksim_check::scan::{Message, SourceFile, Sources};

use super::stream::any_window;
use super::text::escape;
use super::walk::{FileKind, file_paths, project_of, skipped_paths};

/// The reason that a file cannot be scanned.
enum FileError {
    Unreadable(io::Error),
    OverLimit(ReadError),
}

impl FileError {
    fn describe(&self, name: &str) -> String {
        match self {
            FileError::Unreadable(error) => format!("cannot read {name}: {error}."),
            FileError::OverLimit(error) => format!("{name}: {error}"),
        }
    }
}

/// Reads stdin for `-`, each file, and the files with locks or their options in each directory.
/// Below a directory, it skips the paths that match one of the `excluded` globs.
pub fn read(arguments: &[&Path], excluded: &[String]) -> Sources {
    let mut sources = Sources::default();
    let skipped = match skipped_paths(excluded) {
        Ok(skipped) => skipped,
        Err(error) => return Sources { messages: vec![Message::Error(error)], ..sources },
    };

    for &argument in arguments {
        if argument != "-" && argument.is_dir() {
            read_directory(argument, &skipped, &mut sources);
            continue;
        }
        let file = if argument == "-" {
            parse(argument, Path::new(""), Ok(io::stdin()))
        } else {
            open(argument, argument)
        };
        match file {
            Ok(file) => sources.files.push(file),
            Err(error) => sources.messages.push(Message::Error(error.describe(&name_of(argument)))),
        }
    }
    sources
}

/// Adds the files below `root` to `sources`, with a message for each that cannot be read, and one
/// that counts those that match `skipped`.
fn read_directory(root: &Path, skipped: &Gitignore, sources: &mut Sources) {
    let first = sources.files.len();
    let mut skipped_count = 0;
    for path in file_paths(root) {
        let path = match path {
            Ok(path) => path,
            Err(error) => {
                sources.messages.push(Message::Skipped(escape(&error.to_string())));
                continue;
            }
        };

        let own_path = path.strip_prefix(root).unwrap_or(&path);
        let is_skipped = || skipped.matched_path_or_any_parents(own_path, false).is_ignore();
        // A requirement must not be dropped with its file.
        let is_commented = || any_window(&path, has_comment).unwrap_or(false);
        match FileKind::of(&path) {
            FileKind::Source if is_skipped() && !is_commented() => skipped_count += 1,
            FileKind::Source => add_file(&path, own_path, sources),
            FileKind::Other | FileKind::Deployment if is_commented() => {
                add_file(&path, own_path, sources)
            }
            FileKind::Deployment if !is_skipped() => add_deployment_file(&path, sources),
            FileKind::Other | FileKind::Deployment | FileKind::Prose => {}
        }
    }

    for file in &mut sources.files[first..] {
        file.project = file.path.as_deref().and_then(|path| project_of(path, root));
    }

    if skipped_count > 0 {
        let noun = if skipped_count == 1 { "file" } else { "files" };
        sources.messages.push(Message::Skipped(format!(
            "{skipped_count} {noun} in {} (tests, build output or --exclude).",
            escape(&root.to_string_lossy())
        )));
    }
}

fn add_if_relevant(file: SourceFile, sources: &mut Sources) {
    if file.is_relevant() {
        sources.files.push(file);
    }
}

/// Adds a file that was found in a directory, and can only show facts about the deployment.
fn add_deployment_file(path: &Path, sources: &mut Sources) {
    let name = name_of(path);
    match read_text(File::open(path)) {
        Ok(text) => {
            let mut file = SourceFile::read_deployment(&name, &with_slashes(path), &text);
            file.path = absolute(path).ok();
            add_if_relevant(file, sources);
        }
        Err(error) => {
            sources.messages.push(Message::Skipped(FileError::Unreadable(error).describe(&name)))
        }
    }
}

/// Adds a file that was found in a directory. One that exceeds the reader's limits is an error only
/// if it has a lock or a comment.
fn add_file(path: &Path, own_path: &Path, sources: &mut Sources) {
    let error = match open(path, own_path) {
        Ok(file) => return add_if_relevant(file, sources),
        Err(error) => error,
    };

    let name = name_of(path);
    let has_lock_or_comment = |part: &str| has_comment(part) || has_lock(part);
    sources.messages.push(match error {
        FileError::Unreadable(_) => Message::Skipped(error.describe(&name)),
        FileError::OverLimit(ReadError::TooManyLocks) => Message::Error(error.describe(&name)),
        FileError::OverLimit(ReadError::TooLong) => match any_window(path, has_lock_or_comment) {
            Ok(true) => Message::Error(format!(
                "{name} has a lock or a `locksim:` comment, but is longer than 1 MB, so it was not \
                checked. Move them to a smaller file. If it has no comment, you can --exclude it."
            )),
            Ok(false) => {
                Message::Skipped(format!("{name} is longer than 1 MB, and shows no lock."))
            }
            Err(error) => Message::Skipped(FileError::Unreadable(error).describe(&name)),
        },
    });
}

/// Reads a file. `own_path` is the part of its `path` that may name a library.
fn open(path: &Path, own_path: &Path) -> Result<SourceFile, FileError> {
    let mut file = parse(path, own_path, File::open(path))?;
    file.path = absolute(path).ok();
    Ok(file)
}

fn parse(
    path: &Path,
    own_path: &Path,
    reader: io::Result<impl Read>,
) -> Result<SourceFile, FileError> {
    let text = read_text(reader).map_err(FileError::Unreadable)?;
    SourceFile::read(&name_of(path), &with_slashes(own_path), &text).map_err(FileError::OverLimit)
}

/// Returns the name by which the output refers to the file at `path`.
fn name_of(path: &Path) -> String {
    if path == "-" {
        return "<stdin>".into();
    }
    escape(&with_slashes(path.strip_prefix(".").unwrap_or(path)))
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
