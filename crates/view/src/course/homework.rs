//! Finds the answers in what a class hands in, and whose they are.
//!
//! Students paste their links into e-mails, forms and chats. So a link can stand anywhere in a line:
//! between words, in quotes or brackets, in HTML or in a field of a CSV file.

use locksim_params::{Notice, Query, ResolvedQuery};

/// What every answer has in its query.
const EXERCISE_PARAM: &str = "exercise=";

/// A link that somebody has handed in.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Submission {
    /// Its line, from 1.
    pub line: usize,
    /// The name before it in its line, or else the last one above it. Empty if there is none.
    pub student: String,
    /// The answer, or the mistakes in its link.
    pub answer: Result<ResolvedQuery, String>,
}

/// All answers in a text, in order.
///
/// A name stands before its links, or on a line of its own above them. Remarks and labels such as
/// "Exercise 3" are no names.
pub fn parse_submissions(text: &str) -> Vec<Submission> {
    let (mut found, mut student) = (Vec::new(), String::new());
    for (number, line) in (1..).zip(text.replace("&amp;", "&").lines()) {
        let links = find_urls(line);
        let before = links.first().map_or(line, |(start, _)| &line[..*start]);
        if let Some(name) = parse_student_name(before) {
            student = name;
        }
        let submission = |(_, query)| Submission {
            line: number,
            student: student.clone(),
            answer: parse_answer(query),
        };
        found.extend(links.into_iter().map(submission));
    }
    found
}

/// Whether a character can be in an address as the page writes it.
fn is_url_char(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "-._~:/?&=,;%+".contains(letter)
}

/// Each link of a line: the byte at which it begins, and its query with whatever sticks to its end.
fn find_urls(line: &str) -> Vec<(usize, &str)> {
    let mut links = Vec::new();
    let mut rest = 0;
    while let Some(key) = line[rest..].find(EXERCISE_PARAM).map(|place| rest + place) {
        let word = line[rest..key].trim_end_matches(is_url_char).len() + rest;
        // In a CSV file, only a comma stands between a name and its link.
        let query = line[word..key].rfind('?').map(|mark| word + mark + 1);
        let page = &line[word..query.unwrap_or(key)];
        let start = page.rfind([',', ';']).map_or(word, |comma| word + comma + 1);
        let after = &line[key + EXERCISE_PARAM.len()..];
        let after = &after[..after.find(|letter| !is_url_char(letter)).unwrap_or(after.len())];
        // The next link begins before its question mark, since its query can have commas too.
        let next = after.find(EXERCISE_PARAM).map(|next| after[..next].find('?').unwrap_or(next));
        let next = next.and_then(|next| after[..next].rfind([',', ';']));
        rest = key + EXERCISE_PARAM.len() + next.unwrap_or(after.len());
        links.push((start, &line[query.unwrap_or(start)..rest]));
    }
    links
}

/// Reads a query. A list of faults has commas too, so only the parser can tell where a field ends.
fn parse_answer(text: &str) -> Result<ResolvedQuery, String> {
    let read = |text: &str| {
        let (query, notices) = Query::parse(text.trim_end_matches(['.', ',', ';', ':', '?']));
        // Chats and mail programs add keys of their own.
        let counts = |it: &&Notice| it.is_error() && !matches!(it, Notice::UnknownKey { .. });
        let mistakes: Vec<String> = notices.iter().filter(counts).map(|it| it.message()).collect();
        if mistakes.is_empty() { Ok(query) } else { Err(mistakes.join(" ")) }
    };
    let last_value = text.rfind('=').unwrap_or_default();
    let fields = text.rmatch_indices([',', ';']).filter(|(place, _)| *place > last_value);
    let mut shorter = fields.filter_map(|(place, _)| read(&text[..place]).ok());
    read(text).or_else(|mistakes| shorter.next().ok_or(mistakes))
}

/// The name in the text before a link, or in a line without one.
fn parse_student_name(text: &str) -> Option<String> {
    let text = text.trim_matches(' ').trim_end_matches('"').trim_end_matches(' ');
    if text.ends_with([',', ';', '\t']) {
        return csv_fields(text)
            .find(|field| !is_label(field) && !is_timestamp(field))
            .map(String::from);
    }
    let text = ["Name:", "From:"].iter().find_map(|it| text.strip_prefix(it)).unwrap_or(text);
    let text = text.split([':', '<', '[', '(', '"']).next()?.trim().trim_end_matches([' ', '-']);
    let words: Vec<&str> = text.split_whitespace().collect();
    let is_small = |word: &str| word.starts_with(char::is_lowercase);
    let is_remark = match words[..] {
        [first, .., last] => words.len() > 4 || is_small(first) || is_small(last),
        _ => false,
    };
    (!is_remark && !is_label(text) && !text.ends_with(['!', '?'])).then(|| words.join(" "))
}

/// The fields of a row of a CSV file, without their quotes.
fn csv_fields(row: &str) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    let ends_field = move |letter: char| {
        is_quoted ^= letter == '"';
        !is_quoted && ",;\t".contains(letter)
    };
    row.split(ends_field).map(|field| field.trim_matches([' ', '"']))
}

/// Whether a text only numbers or announces a link. A longer number is that of a student.
fn is_label(text: &str) -> bool {
    const WORDS: [&str; 7] = ["", "ex", "exercise", "task", "link", "answer", "solution"];
    let word = text.trim_matches(|letter: char| !letter.is_alphabetic()).to_lowercase();
    WORDS.contains(&word.as_str()) && text.matches(char::is_numeric).count() <= 2
}

/// Whether a field is a date or a time, as in the first column of a form's export.
fn is_timestamp(field: &str) -> bool {
    field.starts_with(char::is_numeric) && field.matches(['/', '-', ':', '.']).count() >= 2
}
