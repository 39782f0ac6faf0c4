//! Finds all locks in a text, whether they are modeled or not, and the comments that belong to them.

use std::fmt;

use super::comment::{Comment, Comments};
use super::lock::{FoundLock, LockKind};
use super::other_locks::{OtherLock, other_locks};
use super::scan::{MAX_LOCKS, Scan};
use super::source::file_dialect;

/// The longest text that is read, in bytes.
pub const MAX_TEXT_LEN: usize = 1 << 20;

/// The reason that a text cannot be read at all.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReadError {
    /// The text is longer than [`MAX_TEXT_LEN`].
    TooLong,
    /// The text has more than [`MAX_LOCKS`] locks.
    TooManyLocks,
    /// The text is a diff of code with a lock.
    Diff,
}

impl fmt::Display for ReadError {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        const SHORTEN: &str = "Keep only the part that configures your lock.";
        match self {
            ReadError::TooLong => write!(formatter, "The text is longer than 1 MB. {SHORTEN}"),
            ReadError::TooManyLocks => {
                write!(formatter, "The text has more than {MAX_LOCKS} locks. {SHORTEN}")
            }
            ReadError::Diff => formatter.write_str(
                "The text is a diff, which mixes old lines with new ones and leaves out the other \
                settings. Check the changed file instead.",
            ),
        }
    }
}

/// Everything that the reader has found in a text.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Document {
    /// The locks that can be checked, in the order of the text.
    pub locks: Vec<FoundLock>,
    /// The locks that are not modeled, in the order of the text.
    pub others: Vec<OtherLock>,
    /// The `locksim:` comments that none of the `locks` can use, in the order of the text.
    pub stray_comments: Vec<StrayComment>,
}

/// A `locksim:` comment, or a near miss of one, that no lock can use.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StrayComment {
    /// The line, from 1.
    pub line: usize,
    /// Why it cannot be used.
    pub reason: StrayReason,
}

/// The reason that no lock can use a comment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StrayReason {
    /// It is not right above a lock that is modeled.
    NoLock,
    /// It is not written as a comment with nothing but pairs.
    NearMiss,
}

/// Returns the locks in `text`.
///
/// # Errors
///
/// Fails if the text is too long, has too many locks, or is a diff.
pub fn read(text: &str) -> Result<Document, ReadError> {
    if text.len() > MAX_TEXT_LEN {
        return Err(ReadError::TooLong);
    }
    let mut locks = Vec::new();
    for scan in LockKind::all().filter_map(|kind| Scan::new(text, kind)) {
        if locks.len() + scan.locks.len() > MAX_LOCKS {
            return Err(ReadError::TooManyLocks);
        }
        locks.extend((0..scan.locks.len()).map(|ordinal| scan.found_lock(ordinal)));
    }
    // An excerpt can be valid in two languages. Keep the reading that understands more of it.
    locks.sort_by_key(|lock| {
        (
            lock.span.start,
            lock.readings.iter().filter(|reading| reading.value.is_none()).count()
                + lock.absent.keys().count(),
        )
    });
    locks.dedup_by_key(|lock| lock.span.start);

    let mut document =
        Document { others: other_locks(text, &locks), locks, stray_comments: Vec::new() };
    document.attach_comments(text);
    if document != Document::default() && is_diff(text, &document.locks) {
        return Err(ReadError::Diff);
    }
    Ok(document)
}

/// Returns whether `text`, in which `locks` were found, is a diff.
fn is_diff(text: &str, locks: &[FoundLock]) -> bool {
    // A quoted or indented diff has the same margin on each line.
    let is_margin = |start: &str| {
        start.trim_start_matches([' ', '\t', '>']).is_empty() || start.starts_with('\u{1b}')
    };
    let hunk =
        text.lines().filter_map(|line| line.split_once("@@ -")).find(|(start, _)| is_margin(start));
    let margin = hunk.map_or("", |(margin, _)| margin);
    let lines = || text.lines().map(|line| line.strip_prefix(margin).unwrap_or(line));
    let has_change = lines()
        .zip(lines().skip(1))
        .any(|(line, next)| line.starts_with('-') && next.starts_with('+'));
    if hunk.is_none() && !has_change {
        return false;
    }

    // Git's colors start a removed line.
    let is_colored = hunk.is_some() && text.contains("\u{1b}[31m-");
    // A source file or a script may have a diff in a string, which then changes none of its locks.
    let changes_lock = (1..).zip(lines()).any(|(number, line)| {
        line.starts_with(['-', '+']) && locks.iter().any(|lock| lock.lines.contains(&number))
    });
    let first = lines().next().unwrap_or_default();
    let has_header =
        ["diff ", "--- ", "From ", "commit ", "@@ -"].iter().any(|start| first.starts_with(start));
    let is_program = text.starts_with("#!") || file_dialect(text).is_some();
    let is_embedded = is_program && !changes_lock;
    is_colored || has_header || !is_embedded
}

/// Returns whether `part`, a piece of a text that is too long to read, has a lock. The piece may
/// begin within a string or a comment, so those that span several lines are read as code.
pub fn has_lock(part: &str) -> bool {
    let delimiters = ["\"\"\"", "'''", "`", "/*"];
    let code = delimiters.iter().fold(part.to_string(), |text, sign| text.replace(sign, " "));
    match read(&code) {
        Ok(Document { locks, others, .. }) => {
            !others.is_empty() || locks.iter().any(|lock| !lock.is_ambiguous)
        }
        Err(ReadError::TooLong | ReadError::TooManyLocks | ReadError::Diff) => true,
    }
}

impl Document {
    /// Gives each comment in `text` to its lock, and records those that have none.
    fn attach_comments(&mut self, text: &str) {
        let Comments { found, near_misses } = Comments::of(text);
        let lines = std::cell::LazyCell::new(|| text.lines().collect::<Vec<&str>>());
        let mut on_variables = Vec::new();
        for Comment { line, pairs } in found {
            let Some(index) = self.lock_below(line, &lines) else {
                self.stray_comments.push(StrayComment { line, reason: StrayReason::NoLock });
                continue;
            };
            let lock = &mut self.locks[index];
            lock.comment += &pairs;
            lock.is_ambiguous = false;

            let between = lines.get(line..lock.line - 1).unwrap_or_default();
            if between.iter().any(|code| assigns(code, lock.receiver())) {
                on_variables.push(index);
            }
        }
        on_variables.dedup();
        for index in on_variables {
            self.share_comment(index, &lines);
        }

        for line in near_misses {
            self.stray_comments.push(StrayComment { line, reason: StrayReason::NearMiss });
        }
        self.stray_comments.sort_by_key(|comment| comment.line);
    }

    /// Gives the comment of the lock at `index`, which is above the variable on which that lock is
    /// taken, to the later calls on that variable that have no comment of their own.
    fn share_comment(&mut self, index: usize, lines: &[&str]) {
        let first = self.locks[index].clone();
        let below = lines.iter().skip(first.line);
        let scope_end =
            first.line + below.take_while(|code| !assigns(code, first.receiver())).count();
        for lock in &mut self.locks[index + 1..] {
            let is_same = lock.kind == first.kind && lock.receiver() == first.receiver();
            if is_same && lock.line <= scope_end && lock.comment.is_empty() {
                lock.comment.clone_from(&first.comment);
            }
        }
    }

    /// Returns the index of the lock that the comment on line `number` of `lines` is right above, or
    /// within.
    fn lock_below(&self, number: usize, lines: &[&str]) -> Option<usize> {
        const MAX_DISTANCE: usize = 8;
        let index = self.locks.iter().position(|lock| number <= *lock.lines.end())?;
        let lock = &self.locks[index];

        // The comment may be meant for a lock that was not recognized, or is not modeled.
        let between = lines.get(number..lock.lines.start() - 1).unwrap_or_default();
        let is_gap = |line: &&str| line.trim().is_empty() || line.trim_end().ends_with('}');
        let has_other_lock =
            self.others.iter().any(|other| (number..lock.line).contains(&other.line));
        if between.len() > MAX_DISTANCE || between.iter().any(is_gap) || has_other_lock {
            return None;
        }
        Some(index)
    }
}

/// Returns whether a line of code assigns a lock object, such as Redisson's `RLock`, to `variable`.
fn assigns(code: &str, variable: &str) -> bool {
    code.split_once('=').is_some_and(|(target, value)| {
        !variable.is_empty() && value.contains("Lock(") && has_name(target, variable)
    })
}

/// Returns whether `text` has `name`, other than as a part of a longer name.
fn has_name(text: &str, name: &str) -> bool {
    names(text).any(|word| word == name)
}

/// Returns the words in `text` that may be names in code.
pub fn names(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    words.filter(|word| !word.is_empty())
}
