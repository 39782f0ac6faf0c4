//! Finds the links to solutions in a text, amid prose and punctuation.

use locksim_model::FaultList;
use locksim_params::{Notice, Query, ResolvedQuery, extract_query};
use percent_encoding::percent_decode_str;

/// The key that makes a link a solution.
const KEY: &str = "exercise";

/// What a link starts with. The offline file lists its solutions without a site.
const SCHEMES: [&str; 3] = ["https://", "http://", "file://"];
const PAGE: &str = "exercises.html?";

/// The signs that separate links or cells, and that a link can also contain.
const DELIMITERS: [char; 2] = [',', ';'];

/// The signs at the end of a link that belong to the text around it.
const PUNCTUATION: &str = ".,;:!?()[]{}'*_…";

/// The number of bytes after its key within which a link ends.
const MAX_TAIL_LEN: usize = 4096;

/// The number of times that mail filters may have wrapped a link.
const MAX_WRAPPERS: usize = 3;

/// Returns the part of `text` before its first link of any kind.
pub fn before_links(text: &str) -> &str {
    let first = find_key(text).map_or(text.len(), |key| link_start(text, key));
    let other = SCHEMES.iter().filter_map(|scheme| text[..first].find(scheme)).min();
    &text[..other.unwrap_or(first)]
}

/// Returns the query string of each solution in `text`.
pub fn queries(mut text: &str) -> impl Iterator<Item = String> {
    std::iter::from_fn(move || {
        loop {
            let key = find_key(text)?;
            let start = link_start(text, key);
            let link = &text[start..link_end(text, key)];

            // Prefer the longest part that parses, because a list of faults has commas too.
            let commas = link.match_indices(DELIMITERS).map(|(at, _)| at);
            let mut ends: Vec<usize> =
                commas.filter(|at| start + at > key).take(FaultList::MAX + 1).collect();
            ends.push(link.len());
            let is_valid = |end: &usize| {
                // More pairs show that the link goes on after a mistake, unless they are another's.
                let rest = &link[*end..];
                let goes_on = rest.contains('&') && rest.contains('=') && find_key(rest).is_none();
                !goes_on && query_of(&link[..*end]).is_some_and(|query| parse(&query).is_ok())
            };
            let end = match ends[..] {
                [only] => only,
                _ => ends.into_iter().rfind(is_valid).unwrap_or(link.len()),
            };

            text = &text[start + end..];
            if let Some(query) = query_of(&link[..end]) {
                return Some(query);
            }
        }
    })
}

/// Returns `text` and `next` joined by a comma, if that continues the last link of `text`.
pub fn continued(text: &str, next: &str) -> Option<String> {
    let (position, last) = queries(text).enumerate().last()?;
    let joined = [text, next].join(",");
    let longer = parse(&queries(&joined).nth(position)?).ok()?;
    if parse(&last) == Ok(longer) { None } else { Some(joined) }
}

/// Parses the query string of a solution.
///
/// # Errors
///
/// Returns the messages about its mistakes.
pub fn parse(query: &str) -> Result<ResolvedQuery, String> {
    let (query, notices) = Query::parse(query);
    // Chat and email clients append keys of their own.
    let is_mistake =
        |notice: &&Notice| !matches!(notice, Notice::UnknownKey { intended: None, .. });
    let errors: Vec<String> = notices.iter().filter(is_mistake).map(Notice::message).collect();
    if errors.is_empty() { Ok(query) } else { Err(errors.join(" ")) }
}

/// Returns the position of the first [`KEY`] that has a value, which may be percent-encoded.
fn find_key(text: &str) -> Option<usize> {
    let has_value = |at: &usize| {
        let rest = &text[at + KEY.len()..];
        ["=", "%3D", "%3d", "%25"].iter().any(|sign| rest.starts_with(sign))
    };
    text.match_indices(KEY).map(|(at, _)| at).find(has_value)
}

fn ends_word(letter: char) -> bool {
    letter.is_whitespace() || "\"<>`|“”‘’«»。，（）–—\u{200b}".contains(letter)
}

/// Returns where the link that has its key at `key` starts.
fn link_start(text: &str, key: usize) -> usize {
    let word = text[..key].rsplit(ends_word).next().unwrap_or_default();
    let scheme = SCHEMES.iter().filter_map(|scheme| word.rfind(scheme)).max();
    // A bare query string can contain delimiters, but only after its first key.
    let bare = || word.split('=').next()?.rfind([',', ';', ':', '(', '[']).map(|at| at + 1);
    key - word.len() + scheme.or_else(|| word.rfind(PAGE)).or_else(bare).unwrap_or(0)
}

/// Returns where the link that has its key at `key` ends at the latest.
fn link_end(text: &str, key: usize) -> usize {
    let rest = &text[key..];
    let word = rest[..rest.floor_char_boundary(MAX_TAIL_LEN)].split(ends_word).next().unwrap_or("");
    let next_link = SCHEMES.iter().chain([&PAGE]).filter_map(|start| word.find(start)).min();
    key + next_link.unwrap_or(word.len())
}

/// Returns the query string of `link`, or of the link that it wraps in one of its values.
fn query_of(link: &str) -> Option<String> {
    let mut link = link.to_string();
    for _ in 0..=MAX_WRAPPERS {
        let key = find_key(&link)?;
        if link[key + KEY.len()..].starts_with('=') {
            let query = extract_query(&link[link_start(&link, key)..]);
            return Some(query.trim_end_matches(|sign| PUNCTUATION.contains(sign)).into());
        }
        let value = link.split('&').find(|part| find_key(part).is_some())?;
        link = percent_decode_str(value).decode_utf8_lossy().into();
    }
    None
}
