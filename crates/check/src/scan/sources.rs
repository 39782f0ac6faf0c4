//! The texts that a scan is given, and the messages about them.

use std::fmt;
use std::path::PathBuf;

use crate::reader::{
    COMMENT_MARKER, DeploymentFact, Document, ReadError, SharedOption, deployment_facts, read,
    shared_options,
};

/// A message about the input of a scan, as opposed to a finding about a lock.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Message {
    /// Input that is invalid or could not be read, so that the scan cannot pass.
    Error(String),
    /// Input that was understood differently than the user may expect.
    Notice(String),
    /// Input that was left out.
    Skipped(String),
}

impl fmt::Display for Message {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Message::Error(text) => write!(formatter, "error: {text}"),
            Message::Notice(text) => write!(formatter, "notice: {text}"),
            Message::Skipped(text) => write!(formatter, "skipped: {text}"),
        }
    }
}

/// The files of a scan, and what there is to say about reading them.
#[derive(Default)]
pub struct Sources {
    /// The files, in the order of the report.
    pub files: Vec<SourceFile>,
    /// The messages about files that were skipped or could not be read.
    pub messages: Vec<Message>,
}

/// The folder of an application.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Project {
    /// The folder with its build file, or else the one that is scanned.
    pub root: PathBuf,
    /// Whether the scan covers all of that folder.
    pub is_whole: bool,
}

/// A text and the locks in it.
pub struct SourceFile {
    /// The name by which messages refer to the text.
    pub name: String,
    /// The absolute path of the file, or `None` if the text was piped or pasted.
    pub path: Option<PathBuf>,
    /// The content.
    pub text: String,
    /// What the reader has found in the text.
    pub document: Document,
    /// The options that may apply to the locks of other files.
    pub(super) shared_options: Vec<SharedOption>,
    /// What the text shows about the deployment.
    pub(super) facts: Vec<DeploymentFact>,
    /// The application to which the file belongs, if it was found in a directory.
    pub project: Option<Project>,
}

impl SourceFile {
    /// Finds the locks in `text`. `own_path` is the part of its path that may name a library.
    ///
    /// # Errors
    ///
    /// Fails if the text is too long, has too many locks, or is a diff.
    pub fn read(name: &str, own_path: &str, text: &str) -> Result<SourceFile, ReadError> {
        let document = read(text)?;
        Ok(SourceFile {
            document,
            shared_options: shared_options(text, own_path),
            ..SourceFile::read_deployment(name, own_path, text)
        })
    }

    /// Finds only the facts about the deployment in `text`, which is of a kind that has no locks.
    pub fn read_deployment(name: &str, own_path: &str, text: &str) -> SourceFile {
        SourceFile {
            name: name.into(),
            path: None,
            text: text.into(),
            document: Document::default(),
            shared_options: Vec::new(),
            facts: deployment_facts(text, own_path),
            project: None,
        }
    }

    /// Returns the number of leading components that the file's path has in common with that of `other`.
    pub(super) fn closeness(&self, other: &SourceFile) -> usize {
        let [own, others] = [self, other].map(|file| file.path.iter().flatten());
        own.zip(others).take_while(|(own, other)| own == other).count()
    }

    /// Returns whether the file has anything that a scan uses.
    pub fn is_relevant(&self) -> bool {
        self.document != Document::default()
            || !self.shared_options.is_empty()
            || !self.facts.is_empty()
    }

    /// Removes the calls that may not be locks, and returns a notice for each. A text that was piped
    /// or pasted keeps them, because it is known to have a lock.
    pub(super) fn drop_ambiguous_locks(&mut self) -> Vec<Message> {
        if self.path.is_none() {
            return Vec::new();
        }

        let ambiguous = self.document.locks.extract_if(.., |lock| lock.is_ambiguous);
        let notices = ambiguous.map(|lock| {
            Message::Notice(format!(
                "{}:{} may be a lock ({}), but it is not checked, because the file does not show \
                that. If it is one, add a `{COMMENT_MARKER}` comment above it.",
                self.name,
                lock.line,
                lock.kind.name()
            ))
        });
        notices.collect()
    }
}
