//! Finds the `locksim:` comments in a text, and everything that was probably meant as one.
//!
//! A *marker* is the word `locksim`, in any case, followed by a colon or directly by a pair. A *pair*
//! is `key=`, with a key of the checker or a likely typo of one. No pair after a marker is dropped:
//!
//! - In a comment, the rest of the marker's line is used if it has a pair. With the exact spelling
//!   `locksim:` it is used anyway, so that a mistake in it is reported.
//! - Each comment line that follows without a gap is used too, if it starts with a pair.
//! - A marker with a pair outside a comment, as in a docstring, is a near miss. So is a following
//!   line that has a requirement amid prose, or that starts with a pair but not with a comment sign.

use locksim_params::{Keyword as _, PageKeys};

use crate::query::{CheckQuery, RequirementKey};

/// The word that starts a comment with the requirements of the next lock.
pub const COMMENT_MARKER: &str = "locksim:";

const MARKER_WORD: &str = "locksim";

/// What starts a comment, or a line within a block comment.
const COMMENT_SIGNS: [&str; 3] = ["//", "#", "*"];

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
        let is_line_comment = matches!(sign, Some("//" | "#"));
        if sign.is_none() && starts_with_pair(marker.after, keys) {
            return self.near_misses.push(line);
        }

        let mut parts = Vec::new();
        if sign.is_some() && (marker.is_exact || has_pair(marker.after, keys)) {
            parts.push(marker.after);
        }

        let mut previous = marker.after;
        for (number, &text) in (line + 1..).zip(following) {
            if previous.contains("*/") {
                break;
            }
            previous = text;
            match comment_content(text) {
                Some(content) if starts_with_pair(content, keys) && sign.is_some() => {
                    parts.push(content);
                }
                Some(content) if starts_with_pair(content, keys) || has_requirement(content) => {
                    self.near_misses.push(number);
                }
                Some(_) => {}
                None => {
                    // A line comment is followed by code, which may well assign to `lease`.
                    if !is_line_comment && starts_with_pair(text, keys) {
                        self.near_misses.push(number);
                    }
                    break;
                }
            }
        }

        if !parts.is_empty() {
            let words = parts
                .iter()
                .flat_map(|part| part.trim_end().trim_end_matches("*/").split_whitespace());
            self.found.push(Comment { line, pairs: words.flat_map(|word| ["&", word]).collect() });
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

            let after = match rest.trim_start().strip_prefix([':', '：']) {
                Some(after) => after,
                None if rest.starts_with(char::is_whitespace) && starts_with_pair(rest, keys) => {
                    rest
                }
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

/// Returns a line without its comment sign, or `None` if it is not a comment.
fn comment_content(line: &str) -> Option<&str> {
    let line = line.trim_start();
    if !COMMENT_SIGNS.iter().any(|sign| line.starts_with(sign)) && !line.starts_with("/*") {
        return None;
    }
    Some(line.trim_start_matches(['/', '#', '*']))
}

/// Returns the key and the value on either side of each equals sign in `text`.
fn assignments(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let is_in_key = |letter: char| letter.is_alphanumeric() || "-_".contains(letter);
    let sides = text.split('=').zip(text.split('=').skip(1));
    sides.map(move |(before, after)| {
        let before = before.trim_end();
        let key = &before[before.trim_end_matches(is_in_key).len()..];
        (key, after.split_whitespace().next().unwrap_or_default())
    })
}

fn is_pair((key, value): (&str, &str), keys: &PageKeys) -> bool {
    !keys.drop_foreign(&[key, "=", value].concat()).is_empty()
}

fn has_pair(text: &str, keys: &PageKeys) -> bool {
    assignments(text).any(|assignment| is_pair(assignment, keys))
}

fn starts_with_pair(text: &str, keys: &PageKeys) -> bool {
    // A list may have a bullet before each pair.
    let first = text.split('=').next().unwrap_or_default().trim().trim_start_matches("- ");
    assignments(text).next().is_some_and(|pair| pair.0 == first && is_pair(pair, keys))
}

fn has_requirement(text: &str) -> bool {
    assignments(text).any(|(key, _)| RequirementKey::from_keyword(key).is_some())
}
