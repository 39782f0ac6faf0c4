//! Finds the `locksim:` comments in a text, and everything that was probably meant as one.
//!
//! A *pair* is `key=`, with a key of the checker or a likely typo of one. A *marker* is the word
//! `locksim`, in any case, followed by a colon or directly by a pair. A line *mentions* a value if it
//! has a key of the checker with a valid value, however that is spaced. No value after a marker is
//! dropped:
//!
//! - At the start of a comment, the rest of the marker's line is used if it starts with a pair. With
//!   the exact spelling `locksim:` it is used anyway, so that a mistake in it is reported.
//! - Each comment line that follows without a gap is used too, if it has nothing but pairs.
//! - Any other of these lines that mentions a value is a near miss. So is a marker with a pair
//!   elsewhere, as in a docstring, and a pair on the line after it.

use locksim_params::{Keyword as _, PageKeys};

use crate::query::{CheckQuery, RequirementKey};

/// The word that starts a comment with the requirements of the next lock.
pub const COMMENT_MARKER: &str = "locksim:";

const MARKER_WORD: &str = "locksim";

/// What starts a comment, or a line within a block comment.
const COMMENT_SIGNS: [&str; 3] = ["//", "#", "*"];

/// The number of bytes at the start of a text within which its first pair has its value.
const MAX_PAIR_LEN: usize = 200;

/// A `locksim:` comment.
pub(super) struct Comment {
    /// The line of the marker, from 1.
    pub line: usize,
    /// The words of the comment, each preceded by an ampersand.
    pub pairs: String,
}

/// The comments in a text.
#[derive(Default)]
pub(super) struct Comments {
    pub found: Vec<Comment>,
    /// The lines that seem to state something for the checker, but cannot be used, from 1.
    pub near_misses: Vec<usize>,
}

/// The text on either side of a marker.
struct Marker<'a> {
    before: &'a str,
    /// The rest of the line after the colon.
    after: &'a str,
    /// Whether it is spelled as [`COMMENT_MARKER`].
    is_exact: bool,
}

impl Comments {
    /// Finds the comments and the near misses in `text`.
    pub fn of(text: &str) -> Comments {
        let mut comments = Comments::default();
        if !text.to_ascii_lowercase().contains(MARKER_WORD) {
            return comments;
        }

        let keys = CheckQuery::keys();
        let lines: Vec<&str> = text.lines().collect();
        let markers: Vec<Option<Marker>> =
            lines.iter().map(|line| Marker::find(line, &keys)).collect();
        for (index, marker) in markers.iter().enumerate() {
            let Some(marker) = marker else { continue };
            let count = markers[index + 1..].iter().take_while(|next| next.is_none()).count();
            comments.add(index + 1, marker, &lines[index + 1..][..count], &keys);
        }
        comments
    }

    /// Adds what the `marker` on `line` states, with those of the `following` lines that continue it.
    fn add(&mut self, line: usize, marker: &Marker, following: &[&str], keys: &PageKeys) {
        let sign = COMMENT_SIGNS.into_iter().find(|sign| marker.before.trim_end().ends_with(sign));
        let has_pair = starts_with_pair(marker.after, keys);
        // A task runner may call its entry for the command `locksim`.
        let is_command = marker.after.contains("locksim check");

        let mut parts = Vec::new();
        if sign.is_some() && (marker.is_exact || has_pair) {
            parts.push(marker.after);
        } else if has_pair || (!is_command && mentions_value(marker.after, keys)) {
            self.near_misses.push(line);
            return;
        }

        let mut previous = marker.after;
        for (number, &text) in (line + 1..).zip(following) {
            if previous.contains("*/") {
                break;
            }
            previous = text;

            let Some(content) = comment_content(text) else {
                // A line comment is followed by code, which may well assign to `lease`.
                if !matches!(sign, Some("//" | "#")) && starts_with_pair(text, keys) {
                    self.near_misses.push(number);
                }
                break;
            };
            let has_only_pairs = starts_with_pair(content, keys)
                && words(content).all(|word| word.find('=') > Some(0));
            if has_only_pairs && sign.is_some() {
                parts.push(content);
            } else if mentions_value(content, keys) {
                self.near_misses.push(number);
            }
        }

        if !parts.is_empty() {
            let pairs = parts.into_iter().flat_map(words).flat_map(|word| ["&", word]).collect();
            self.found.push(Comment { line, pairs });
        }
    }
}

impl<'a> Marker<'a> {
    fn find(line: &'a str, keys: &PageKeys) -> Option<Marker<'a>> {
        line.to_ascii_lowercase().match_indices(MARKER_WORD).find_map(|(at, word)| {
            let before = &line[..at];
            let rest = &line[at + word.len()..];
            if before.ends_with(char::is_alphanumeric) {
                return None;
            }

            let undashed = rest.trim_start().trim_start_matches("- ");
            let is_before_pair =
                rest.starts_with(char::is_whitespace) && starts_with_pair(undashed, keys);
            let after = match rest.trim_start().strip_prefix([':', '：']) {
                Some(after) => after,
                None if is_before_pair => undashed,
                None => return None,
            };
            Some(Marker { before, after, is_exact: line[at..].starts_with(COMMENT_MARKER) })
        })
    }
}

/// Returns whether `text` has a `locksim:` comment that states anything, or a near miss of one.
pub fn has_comment(text: &str) -> bool {
    let comments = Comments::of(text);
    !comments.near_misses.is_empty()
        || comments.found.iter().any(|comment| comment.pairs.contains('='))
}

/// Returns a line without its comment sign and any bullet, or `None` if it is not a comment.
fn comment_content(line: &str) -> Option<&str> {
    let line = line.trim_start();
    if !COMMENT_SIGNS.iter().any(|sign| line.starts_with(sign)) && !line.starts_with("/*") {
        return None;
    }
    Some(line.trim_start_matches(['/', '#', '*']).trim_start().trim_start_matches("- "))
}

fn words(content: &str) -> impl Iterator<Item = &str> {
    content.trim_end().trim_end_matches("*/").split_whitespace()
}

/// Returns the key and the value on either side of each `separator` in `text`.
fn assignments(text: &str, separator: char) -> impl Iterator<Item = (&str, &str)> {
    let is_in_key = |letter: char| letter.is_alphanumeric() || "-_".contains(letter);
    let sides = text.split(separator).zip(text.split(separator).skip(1));
    sides.map(move |(before, after)| {
        let before = before.trim_end();
        let key = &before[before.trim_end_matches(is_in_key).len()..];
        (key, after.split_whitespace().next().unwrap_or_default())
    })
}

fn starts_with_pair(text: &str, keys: &PageKeys) -> bool {
    let text = text.trim_start();
    let start = &text[..text.floor_char_boundary(MAX_PAIR_LEN)];
    assignments(start, '=').next().is_some_and(|(key, value)| {
        let is_first = start.split('=').next().is_some_and(|before| before.trim_end() == key);
        is_first && !keys.drop_foreign(&[key, "=", value].concat()).is_empty()
    })
}

fn mentions_value(text: &str, keys: &PageKeys) -> bool {
    let text = text.to_ascii_lowercase();
    // Prose has many colons, so they count only after a requirement.
    let requirements =
        assignments(&text, ':').filter(|(key, _)| RequirementKey::from_keyword(key).is_some());
    assignments(&text, '=').chain(requirements).any(|(key, value)| {
        let value = value.trim_matches(|letter: char| !letter.is_alphanumeric());
        keys.has_content_key(key) && CheckQuery::accepts(&[key, "=", value].concat())
    })
}
