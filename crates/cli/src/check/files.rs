//! Reads the files and directories that `locksim check` is given.

use std::fs::File;
use std::io::{self, Read};
use std::path::{MAIN_SEPARATOR, Path, PathBuf, absolute};

use ignore::gitignore::Gitignore;
use locksim_check::reader::{MAX_TEXT_LEN, ReadError, has_comment, has_lock};
use locksim_check::scan::{Message, SourceFile, Sources};
use locksim_params::printable;
use rayon::prelude::*;

use super::stream::any_window;
use super::walk::{FileKind, file_paths, project_of, skipped_paths};
use crate::input::read_text;

/// The reason that a file cannot be scanned.
enum FileError {
    Unreadable(io::Error),
    Refused(ReadError),
    /// The text, which has NUL characters.
    NotText(String),
}

impl FileError {
    fn describe(&self, name: &str) -> String {
        match self {
            FileError::Unreadable(error) => format!("cannot read {name}: {error}."),
            FileError::Refused(error) => format!("{name}: {error}"),
            FileError::NotText(_) => format!(
                "{name} is binary, or has UTF-32, or UTF-16 without a byte order mark. If it is text, save \
                it as UTF-8."
            ),
        }
    }
}

/// What a file in a directory adds to a scan.
enum Entry {
    File(Box<SourceFile>),
    Message(Message),
    /// A test, build output or an excluded file, which is only counted.
    Excluded,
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
    let read = |(position, path): (usize, Result<PathBuf, ignore::Error>)| match path {
        Ok(path) => Some((position, read_entry(&path, root, skipped)?)),
        Err(error) => Some((position, Entry::Message(Message::Skipped(error.to_string())))),
    };
    let mut entries: Vec<(usize, Entry)> =
        file_paths(root).enumerate().par_bridge().filter_map(read).collect();
    entries.sort_by_key(|(position, _)| *position);

    let mut skipped_count = 0;
    for (_, entry) in entries {
        match entry {
            Entry::File(file) => sources.files.push(*file),
            Entry::Message(message) => sources.messages.push(message),
            Entry::Excluded => skipped_count += 1,
        }
    }

    if skipped_count > 0 {
        let noun = if skipped_count == 1 { "file" } else { "files" };
        sources.messages.push(Message::Skipped(format!(
            "{skipped_count} {noun} in {} (tests, build output or --exclude).",
            root.display()
        )));
    }
}

/// Reads the file at `path`, which is below `root`. Returns `None` if a scan has no use for it.
fn read_entry(path: &Path, root: &Path, skipped: &Gitignore) -> Option<Entry> {
    let own_path = path.strip_prefix(root).unwrap_or(path);
    let is_skipped = || skipped.matched_path_or_any_parents(own_path, false).is_ignore();
    // A requirement must not be dropped with its file.
    let is_commented = || any_window(path, has_comment).unwrap_or(false);
    let result = match FileKind::of(path) {
        FileKind::Source if is_skipped() && !is_commented() => return Some(Entry::Excluded),
        FileKind::Source => open(path, own_path),
        FileKind::Other | FileKind::Deployment if is_commented() => open(path, own_path),
        FileKind::Deployment if !is_skipped() => open_deployment_file(path),
        FileKind::Other | FileKind::Deployment | FileKind::Prose => return None,
    };

    match result {
        Ok(mut file) if file.is_relevant() => {
            file.project = file.path.as_deref().and_then(|path| project_of(path, root));
            Some(Entry::File(file.into()))
        }
        Ok(_) => None,
        Err(error) => message_for(error, path).map(Entry::Message),
    }
}

/// Returns the message for a file in a directory. One that the reader refuses is an error only if it
/// has a lock or a comment.
fn message_for(error: FileError, path: &Path) -> Option<Message> {
    let name = name_of(path);
    let has_lock_or_comment = |part: &str| has_comment(part) || has_lock(part);
    Some(match &error {
        FileError::Unreadable(_) => Message::Skipped(error.describe(&name)),
        FileError::NotText(text) if !has_lock_or_comment(&text.replace('\0', "")) => return None,
        FileError::NotText(_) | FileError::Refused(ReadError::TooManyLocks | ReadError::Diff) => {
            Message::Error(error.describe(&name))
        }
        FileError::Refused(ReadError::TooLong) => match any_window(path, has_lock_or_comment) {
            Ok(true) => Message::Error(format!(
                "{name} has a lock or a `locksim:` comment, but is longer than 1 MB, so it was not \
                checked. Move them to a smaller file. If it has no comment, you can --exclude it."
            )),
            Ok(false) => {
                Message::Skipped(format!("{name} is longer than 1 MB, and shows no lock."))
            }
            Err(error) => Message::Skipped(FileError::Unreadable(error).describe(&name)),
        },
    })
}

/// Reads a file that can only show facts about the deployment.
fn open_deployment_file(path: &Path) -> Result<SourceFile, FileError> {
    let text = text_of(File::open(path))?;
    let mut file = SourceFile::read_deployment(&name_of(path), &with_slashes(path), &text);
    file.path = absolute(path).ok();
    Ok(file)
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
    let text = text_of(reader)?;
    if text.contains('\0') {
        return Err(FileError::NotText(text));
    }
    SourceFile::read(&name_of(path), &with_slashes(own_path), &text).map_err(FileError::Refused)
}

fn text_of(reader: io::Result<impl Read>) -> Result<String, FileError> {
    let text = reader.and_then(|reader| read_text(reader, MAX_TEXT_LEN));
    text.map_err(FileError::Unreadable)?.ok_or(FileError::Refused(ReadError::TooLong))
}

/// Returns the name by which the output refers to the file at `path`.
fn name_of(path: &Path) -> String {
    if path == "-" {
        return "<stdin>".into();
    }
    printable(&with_slashes(path.strip_prefix(".").unwrap_or(path)))
}

/// Writes `path` the same way on every system. Windows accepts slashes, and Git requires them.
fn with_slashes(path: &Path) -> String {
    path.to_string_lossy().replace(MAIN_SEPARATOR, "/")
}
