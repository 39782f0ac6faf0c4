//! Finds the answers in what a class hands in, and whose they are.
//!
//! Students paste their links into e-mails, forms and chats. So a link can stand anywhere in a line:
//! between words, in quotes or brackets, in HTML or in a field of a CSV file.

use crate::link::Query;

/// What every answer has in its query.
const KEY: &str = "exercise=";

/// A link that somebody has handed in.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Submission {
    /// Its line, from 1.
    pub line: usize,
    /// The name before it in its line, or else the last one above it. Empty if there is none.
    pub student: String,
    /// The answer, or the mistakes in its link.
    pub answer: Result<Query, String>,
}

/// All answers in a text, in order.
///
/// A line without a link is a name if it begins a paragraph. So a student can write one name above
/// many links, and remarks between them.
pub fn submissions(text: &str) -> Vec<Submission> {
    let (mut found, mut student, mut begins_paragraph) = (Vec::new(), String::new(), true);
    for (number, line) in (1..).zip(text.replace("&amp;", "&").lines()) {
        let links = links(line);
        let before = links.first().map_or(line, |(start, _)| &line[..*start]);
        if let Some(name) = name(before).filter(|_| begins_paragraph || !links.is_empty()) {
            student = name;
        }
        begins_paragraph = line.trim().is_empty();
        let submission = |(_, query)| Submission {
            line: number,
            student: student.clone(),
            answer: answer(query),
        };
        found.extend(links.into_iter().map(submission));
    }
    found
}

/// Whether a character can be in an address as the page writes it.
fn is_in_address(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "-._~:/?&=,;%+".contains(letter)
}

/// Each link of a line: the byte at which it begins, and its query with whatever sticks to its end.
fn links(line: &str) -> Vec<(usize, &str)> {
    let mut links = Vec::new();
    let mut rest = 0;
    while let Some(key) = line[rest..].find(KEY).map(|place| rest + place) {
        let word = line[rest..key].trim_end_matches(is_in_address).len() + rest;
        // In a CSV file, only a comma stands between a name and its link.
        let query = line[word..key].rfind('?').map(|mark| word + mark + 1);
        let page = &line[word..query.unwrap_or(key)];
        let start = page.rfind([',', ';']).map_or(word, |comma| word + comma + 1);
        let after = &line[key + KEY.len()..];
        let after = &after[..after.find(|letter| !is_in_address(letter)).unwrap_or(after.len())];
        let next = after.find(KEY).and_then(|next| after[..next].rfind([',', ';']));
        rest = key + KEY.len() + next.unwrap_or(after.len());
        links.push((start, &line[query.unwrap_or(start)..rest]));
    }
    links
}

/// Reads a query. A list of faults has commas too, so only the parser can tell where a field ends.
fn answer(text: &str) -> Result<Query, String> {
    let read = |text: &str| {
        let (query, notices) = Query::parse(text.trim_end_matches(['.', ',', ';', ':', '?']));
        let mistakes: Vec<String> =
            notices.iter().filter(|it| it.is_mistake()).map(|it| it.mistake()).collect();
        if mistakes.is_empty() { Ok(query) } else { Err(mistakes.join(" ")) }
    };
    let last_value = text.rfind('=').unwrap_or_default();
    let fields = text.rmatch_indices([',', ';']).filter(|(place, _)| *place > last_value);
    let mut shorter = fields.filter_map(|(place, _)| read(&text[..place]).ok());
    read(text).or_else(|mistakes| shorter.next().ok_or(mistakes))
}

/// The name in the text before a link: its first field, without a label such as "Exercise 3".
fn name(text: &str) -> Option<String> {
    let text = text.trim_start();
    let field = match text.strip_prefix('"') {
        Some(quoted) => quoted.split('"').next(),
        None => text.split([',', ';', ':', '\t', '<', '[', '(', '"']).next(),
    };
    let is_label =
        |word: &&str| !word.contains(char::is_alphabetic) || word.eq_ignore_ascii_case("exercise");
    let words: Vec<&str> = field?.split_whitespace().filter(|word| !is_label(word)).collect();
    (!words.is_empty()).then(|| words.join(" "))
}
