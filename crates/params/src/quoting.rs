//! Makes a user's text safe to print.

/// The maximum number of characters that a notice quotes from an invalid name or value.
const MAX_QUOTED_CHARS: usize = 40;

/// Returns `text` as one line that a terminal or a CI log can only display.
///
/// It escapes control characters other than tabs, characters that reorder or break a line, and the
/// signs with which a CI runner recognizes a command: `::` at the start of a line, and the bracket
/// of `##[` or `##vso[` anywhere. The escapes are those of JSON, so a line of JSON keeps its value.
/// Applying the function again changes nothing.
///
/// ```
/// use locksim_params::printable;
///
/// assert_eq!(printable("a\n::error::b"), r"a\n\u003a:error::b");
/// assert_eq!(printable("Cache::lock()"), "Cache::lock()");
/// ```
pub fn printable(text: &str) -> String {
    let mut output = String::with_capacity(text.len());
    let mut starts_line = true;
    for (at, letter) in text.char_indices() {
        let is_unsafe = match letter {
            '\t' => false,
            ':' => starts_line && text[at..].starts_with("::"),
            '[' => text[..at].trim_end_matches(char::is_alphabetic).ends_with("##"),
            '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => true,
            _ => letter.is_control(),
        };
        if letter == '\n' {
            output.push_str(r"\n");
        } else if is_unsafe {
            output.push_str(r"\u");
            let digit = |shift: u32| char::from_digit(u32::from(letter) >> shift & 0xf, 16);
            output.extend([12, 8, 4, 0].into_iter().filter_map(digit));
        } else {
            output.push(letter);
        }
        starts_line = letter == '\n' || (starts_line && letter.is_whitespace());
    }
    output
}

/// Prepares a user's text for quoting in a message, which truncates it if it is long.
pub(crate) fn quotable(text: &str) -> String {
    match text.char_indices().nth(MAX_QUOTED_CHARS) {
        Some((end, _)) => printable(&text[..end]) + "…",
        None => printable(text),
    }
}
