//! Numbers as people type them into a form field, in the spelling of their own keyboard.

use crate::quoting::quotable;

/// The digit zero of the Arabic, Persian, Devanagari, Bengali and Thai scripts. The other nine digits
/// follow it in Unicode.
const ZEROS: [char; 5] = ['\u{660}', '\u{6f0}', '\u{966}', '\u{9e6}', '\u{e50}'];

/// The distance in Unicode from an ASCII character to its fullwidth form.
const FULLWIDTH_OFFSET: u32 = 0xfee0;

/// The words for units, each with its abbreviation. One that contains another comes first.
const UNIT_WORDS: [(&str, &str); 7] = [
    ("millisecond", "ms"),
    ("second", "s"),
    ("sec", "s"),
    ("minute", "min"),
    ("min", "min"),
    ("hour", "h"),
    ("day", "d"),
];

/// Returns `text` with ASCII in place of fullwidth characters, local digits and local separators.
pub(crate) fn to_ascii(text: &str) -> String {
    text.trim().chars().map(ascii_equivalent).collect()
}

fn ascii_equivalent(character: char) -> char {
    let code = u32::from(character);
    let ascii = match character {
        '！'..='～' => char::from_u32(code - FULLWIDTH_OFFSET),
        '。' | '\u{66b}' => Some('.'),
        '、' | '\u{60c}' => Some(','),
        _ => ZEROS.iter().find_map(|&zero| char::from_digit(code.checked_sub(zero.into())?, 10)),
    };
    ascii.unwrap_or(character)
}

/// Returns the text of one number or duration as a URL spells it: in ASCII, with a decimal point
/// and with abbreviated units.
///
/// # Errors
///
/// Returns a message if a comma could also be a thousands separator, as in `12,000`.
pub fn normalize(text: &str) -> Result<String, String> {
    let abbreviate = |text: String, (word, unit): &(&str, &str)| {
        text.replace(&[word, "s"].concat(), unit).replace(word, unit)
    };
    let ascii = UNIT_WORDS.iter().fold(to_ascii(text), abbreviate);
    let Some((before, after)) = ascii.split_once(',') else {
        return Ok(ascii);
    };

    let is_digit = |character: char| character.is_ascii_digit();
    let whole = &before[before.trim_end_matches(is_digit).len()..];
    let (decimals, unit) = after.split_at(after.len() - after.trim_start_matches(is_digit).len());
    let could_be_thousands = decimals.len() == 3 && !whole.trim_start_matches('0').is_empty();
    // With a further separator, the text is not a valid number in either reading.
    if could_be_thousands && !unit.contains([',', '.']) {
        let as_decimal = format!("{before}.{decimals}");
        let as_decimal = as_decimal.trim_end_matches('0').trim_end_matches('.');
        return Err(format!(
            "“{}” is ambiguous. Enter {} or {}.",
            quotable(text.trim()),
            quotable(&[as_decimal, unit].concat()),
            quotable(&[before, after].concat())
        ));
    }
    Ok([before, ".", after].concat())
}
