//! How to make the page's check in CI, so that it gives the same answer there.

use locksim_params::Notice;
use locksim_view::text::join_with_and;

use super::CodeSnippet;
use super::changes::setting_name;
use crate::input::Input;
use crate::query::{Setting, UNSTATED, keys_in};
use crate::reader::{COMMENT_MARKER, Document};

/// The command for a text, without any pairs.
const FILE_COMMAND: &str = "locksim check FILE";

const COMMAND_LABEL: &str =
    "Fails on an error, or if a requirement is not checked or not confirmed";

/// What carries the values in the form to `locksim check`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CiStep {
    /// A command line, with `FILE` in place of any text.
    Command(String),
    /// A comment for one of several locks, because a pair on the command line would apply to all.
    Comment {
        /// The line above which it belongs, from 1.
        line: usize,
        /// The comment, which takes the place of any that the lock has.
        comment: String,
    },
    /// The names of the options that have to change in the code first, because a comment must not
    /// contradict it.
    EditCode(Vec<String>),
}

impl CiStep {
    /// Returns the step for `input`, whose lock is one of those in `document` if it is from a text.
    pub fn of(input: &Input, document: &Document) -> CiStep {
        let overrides = input.overrides();
        let Some(lock) = &input.found else {
            return CiStep::Command(format!("locksim check '{overrides}'"));
        };

        if document.locks.len() + document.others.len() <= 1 {
            // In a file, a call that may not be a lock is checked only if the command names it.
            let kind = if lock.is_ambiguous { lock.kind.pair() } else { String::new() };
            let pairs = [kind, overrides].join("&");
            return CiStep::Command(with_words(FILE_COMMAND, words(&pairs)));
        }
        if overrides.is_empty() && !lock.is_ambiguous {
            return CiStep::Command(FILE_COMMAND.into());
        }

        let pairs = Input::merge_pairs(&lock.comment, &overrides);
        let mut commented = lock.clone();
        commented.comment.clone_from(&pairs);
        let contradicted = Input::new(Some(commented), "").1;
        if !contradicted.is_empty() {
            let keys = contradicted.iter().filter_map(|notice| match notice {
                Notice::ContradictsCode { key, .. } => keys_in(key).keys().next(),
                _ => None,
            });
            let names = keys.map(|key| setting_name(&Setting::of(key, &input.query.lock)));
            return CiStep::EditCode(names.collect());
        }

        let stated = words(&pairs).filter(|pair| !pair.ends_with(UNSTATED));
        let comment = with_words(&[lock.comment_sign(), COMMENT_MARKER].join(" "), stated);
        CiStep::Comment { line: lock.first_line(), comment }
    }

    /// Returns what the user has to know before copying the [`snippets`](Self::snippets) for `input`.
    pub fn note(&self, input: &Input) -> Option<String> {
        match self {
            CiStep::Command(_) if input.contradicts_text() => Some(
                "This command overrides values in your text, so it does not check those that you deploy. Change them there, and paste the text again."
                    .into(),
            ),
            CiStep::Command(_) => None,
            CiStep::Comment { .. } => Some(
                "Your text has several locks, and the command checks all of them. A comment states the values for this one."
                    .into(),
            ),
            CiStep::EditCode(names) => Some(format!(
                "Your text has several locks, so this one needs a comment, and a comment cannot contradict the code. First change {} in your code, and paste it again.",
                join_with_and(names)
            )),
        }
    }

    /// Returns the code to copy for `input`.
    pub fn snippets(&self, input: &Input) -> Vec<CodeSnippet> {
        match self {
            CiStep::Command(command) => vec![CodeSnippet::new(COMMAND_LABEL, command)],
            CiStep::Comment { line, comment } => {
                let has_comment = input.found.as_ref().is_some_and(|lock| !lock.comment.is_empty());
                let label = if has_comment {
                    format!("In place of the comment for line {line}")
                } else {
                    format!("Above line {line}")
                };
                vec![
                    CodeSnippet::new(&label, comment),
                    CodeSnippet::new(COMMAND_LABEL, FILE_COMMAND),
                ]
            }
            CiStep::EditCode(_) => Vec::new(),
        }
    }
}

fn words(pairs: &str) -> impl Iterator<Item = &str> {
    pairs.split('&').filter(|pair| !pair.is_empty())
}

fn with_words<'a>(start: &str, words: impl Iterator<Item = &'a str>) -> String {
    words.fold(start.into(), |line, word| [&line, " ", word].concat())
}
