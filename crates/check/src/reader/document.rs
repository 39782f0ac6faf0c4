//! Finds all locks in a text, whether they are modeled or not, and the comments that belong to them.

use std::fmt;

use super::comment::{Comment, Comments};
use super::lock::{FoundLock, LockKind};
use super::other_locks::{OtherLock, other_locks};
use super::scan::{MAX_LOCKS, Scan};

/// The longest text that is read, in bytes.
pub const MAX_TEXT_LEN: usize = 1 << 20;

/// The reason that a text cannot be read at all.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReadError {
    /// The text is longer than [`MAX_TEXT_LEN`].
    TooLong,
    /// The text has more than [`MAX_LOCKS`] locks.
    TooManyLocks,
}

impl fmt::Display for ReadError {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        match self {
            ReadError::TooLong => write!(formatter, "The text is longer than 1 MB."),
            ReadError::TooManyLocks => {
                write!(formatter, "The text has more than {MAX_LOCKS} locks.")
            }
        }?;
        write!(formatter, " Keep only the part that configures your lock.")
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
/// Fails if the text is too long or has too many locks.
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
    Ok(document)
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
        Err(ReadError::TooLong | ReadError::TooManyLocks) => true,
    }
}

impl Document {
    /// Gives each comment in `text` to its lock, and records those that have none.
    fn attach_comments(&mut self, text: &str) {
        let Comments { found, near_misses } = Comments::of(text);
        let lines = std::cell::LazyCell::new(|| text.lines().collect::<Vec<&str>>());
        for Comment { line, pairs } in found {
            match self.lock_below(line, &lines) {
                Some(lock) => {
                    lock.comment += &pairs;
                    lock.is_ambiguous = false;
                }
                None => {
                    self.stray_comments.push(StrayComment { line, reason: StrayReason::NoLock })
                }
            }
        }

        for line in near_misses {
            self.stray_comments.push(StrayComment { line, reason: StrayReason::NearMiss });
        }
        self.stray_comments.sort_by_key(|comment| comment.line);
    }

    /// Returns the lock that the comment on line `number` of `lines` is right above, or within.
    fn lock_below(&mut self, number: usize, lines: &[&str]) -> Option<&mut FoundLock> {
        const MAX_DISTANCE: usize = 8;
        let lock = self.locks.iter_mut().find(|lock| number <= *lock.lines.end())?;

        // The comment may be meant for a lock that was not recognized, or is not modeled.
        let between = lines.get(number..lock.lines.start() - 1).unwrap_or_default();
        let is_gap = |line: &&str| line.trim().is_empty() || line.trim_end().ends_with('}');
        let has_other_lock =
            self.others.iter().any(|other| (number..lock.line).contains(&other.line));
        if between.len() > MAX_DISTANCE || between.iter().any(is_gap) || has_other_lock {
            return None;
        }
        Some(lock)
    }
}
