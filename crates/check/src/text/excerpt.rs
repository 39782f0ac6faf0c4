//! Shows what the reader has found: the user's own lines, with each setting marked.

use std::ops::Range;

use locksim_params::Notice;

use super::form::format_setting_for_prose;
use crate::input::Input;
use crate::query::Setting;
use crate::reader::{Document, FoundLock, Reading, StrayComment, StrayReason};

/// The number of bytes that are shown on either side of a setting, and of the setting itself.
const CONTEXT_LEN: usize = 90;

/// The number of unmodeled locks, or of stray comments, that a message lists.
const MAX_LISTED: usize = 5;

/// The answer for a lock that is recognized but not modeled.
pub const NOT_MODELED: &str = "Not checked, because this lock is not modeled.";

/// A text to try the checker with.
pub struct Example {
    /// The label of its button.
    pub title: &'static str,
    /// The text to paste.
    pub code: &'static str,
}

/// The examples that the empty page offers.
pub const EXAMPLES: [Example; 3] = [
    Example {
        title: "A Redis lock",
        code: "client.set(\"lock:report\", owner, nx=True, ex=30)\nclient.delete(\"lock:report\")",
    },
    Example {
        title: "A ShedLock job",
        code: "@Scheduled(cron = \"0 * * * * *\")\n@SchedulerLock(name = \"sync\", lockAtMostFor = \"PT30S\")",
    },
    Example {
        title: "A Kubernetes leader",
        code: "LeaseDuration: 15 * time.Second,\nRenewDeadline: 10 * time.Second,\nRetryPeriod: 2 * time.Second,",
    },
];

/// One line of the user's text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExcerptLine {
    /// The line's number, from 1.
    pub number: usize,
    /// The line's text, without its indentation, and shortened if it is very long.
    pub fragments: Vec<Fragment>,
    /// What the line's settings mean, such as "leaseTime: 30 s".
    pub remarks: String,
}

/// A part of a line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fragment {
    /// The text.
    pub text: String,
    /// The highlight, if the text is a setting.
    pub mark: Option<Mark>,
}

/// How a setting is highlighted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mark {
    /// Its value was read.
    Read,
    /// Its value could not be read.
    Unknown,
}

/// Says why no lock can use a `locksim:` comment.
pub fn describe_stray_comment(reason: StrayReason) -> &'static str {
    match reason {
        StrayReason::NoLock => "This comment is not right above a lock that can be checked.",
        StrayReason::NearMiss => {
            "This line seems to be meant for the checker, but cannot be used. Write it right above the lock, as a line comment that has “locksim:” and nothing but key=value pairs."
        }
    }
}

/// Says which locks were found. Returns an empty string if there are none.
pub fn describe_found(document: &Document) -> String {
    let modeled = match &document.locks[..] {
        [] => None,
        [lock] => Some(format!("We found one lock that uses {}.", lock.kind.name())),
        locks => Some(format!("We found {} locks. Choose the one to check.", locks.len())),
    };
    let others = document
        .others
        .iter()
        .take(MAX_LISTED)
        .map(|other| format!("Line {}: {}. {NOT_MODELED}", other.line, other.description));
    let mut sentences: Vec<String> = modeled.into_iter().chain(others).collect();
    // Beside a lock, these are among its mistakes.
    if document.locks.is_empty() {
        sentences.extend(describe_stray_comments(document));
    }
    sentences.join(" ")
}

/// Says why the command line would reject `input`, whose text has the content `document`. Returns
/// nothing if it would not, or if the input is about another lock than those in the text.
pub fn describe_mistakes(input: &Input, document: &Document) -> Vec<String> {
    if input.found.is_none() {
        return Vec::new();
    }

    let describe = |notice: Notice| match notice {
        Notice::ContradictsCode { .. } => notice.message(),
        _ => format!("In your locksim comment: {}", notice.message()),
    };
    input.mistakes().into_iter().map(describe).chain(describe_stray_comments(document)).collect()
}

fn describe_stray_comments(document: &Document) -> impl Iterator<Item = String> {
    let listed = document.stray_comments.iter().take(MAX_LISTED);
    listed.map(|StrayComment { line, reason }| {
        format!("Line {line}: {}", describe_stray_comment(*reason))
    })
}

/// Returns a label that tells a lock from the others in its text.
pub fn describe_lock(lock: &FoundLock) -> String {
    format!("{}, line {}", lock.kind.name(), lock.line)
}

/// Returns the lines of `text` that create or configure `lock`, in order.
pub fn excerpt(text: &str, lock: &FoundLock) -> Vec<ExcerptLine> {
    let mut numbers: Vec<usize> = lock
        .readings
        .iter()
        .filter(|reading| reading.file.is_none())
        .map(|reading| reading.line)
        .chain([lock.line])
        .collect();
    numbers.sort_unstable();
    numbers.dedup();
    numbers.into_iter().filter_map(|number| excerpt_line(text, lock, number)).collect()
}

/// Returns the line `number` of `text`, with the settings of `lock` marked. Returns `None` if `lock`
/// does not belong to `text`.
fn excerpt_line(text: &str, lock: &FoundLock, number: usize) -> Option<ExcerptLine> {
    let mut spans = Vec::new();
    let mut remarks = Vec::new();
    for reading in
        lock.readings.iter().filter(|reading| reading.line == number && reading.file.is_none())
    {
        let mark = if reading.value.is_some() { Mark::Read } else { Mark::Unknown };
        spans.push((reading.span.clone(), Some(mark)));
        remarks.push(describe_reading(reading, lock));
    }
    remarks.dedup();

    // A line without a setting is the one that creates the lock.
    if spans.is_empty() {
        spans.push((lock.span.clone(), None));
    }
    Some(ExcerptLine {
        number, fragments: split_line(text, &spans)?, remarks: remarks.join(" · ")
    })
}

fn describe_reading(reading: &Reading, lock: &FoundLock) -> String {
    let Some(key) = reading.key else { return format!("{}: not modeled", reading.name) };
    let params = lock.query().lock;
    let setting = Setting::of(key, &params);
    let value =
        reading.value.as_ref().map_or(format!("unknown, because {}", reading.remark), |_| {
            format_setting_for_prose(&setting, &params)
        });
    format!("{}: {value}", setting.name())
}

/// Splits the line that contains `spans`, which are in order. Returns `None` if they do not belong
/// to `text`.
fn split_line(text: &str, spans: &[(Range<usize>, Option<Mark>)]) -> Option<Vec<Fragment>> {
    let first = spans.first()?.0.start;
    let start = text.get(..first)?.rfind('\n').map_or(0, |newline| newline + 1);
    let end = text[first..].find(['\r', '\n']).map_or(text.len(), |offset| first + offset);
    let fragment = |part: &str, mark| Fragment { text: shorten(part), mark };

    let mut at = first - text[start..first].trim_start().len();
    let mut fragments = Vec::new();
    for (span, mark) in spans {
        if span.start >= at {
            fragments.push(fragment(text.get(at..span.start)?, None));
            at = span.end.min(end);
            fragments.push(fragment(text.get(span.start..at)?, *mark));
        }
    }
    fragments.push(fragment(text.get(at..end)?, None));
    Some(fragments)
}

fn shorten(text: &str) -> String {
    if text.len() <= CONTEXT_LEN * 2 {
        return text.into();
    }
    [
        &text[..text.floor_char_boundary(CONTEXT_LEN)],
        "…",
        &text[text.ceil_char_boundary(text.len() - CONTEXT_LEN)..],
    ]
    .concat()
}
