//! Estimates text widths from a character table, so that layout is identical on every platform.
//!
//! Text is not measured because the first diagram is prerendered without a browser, and because
//! measuring in a browser would force a reflow. The table holds each character's width in Arial or
//! DejaVu Sans, whichever is larger, so that text fits in either font.

/// The widths of the printable ASCII characters, in hundredths of the font size.
#[rustfmt::skip]
const ASCII_WIDTHS: [u8; 95] = [
    32, 41, 46, 84, 64, 96, 78, 28, 40, 40, 50, 84, 32, 37, 32, 34,
    64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 34, 34, 84, 84, 84, 56,
    102, 69, 69, 73, 78, 67, 62, 78, 76, 30, 50, 67, 56, 87, 75, 79,
    67, 79, 73, 67, 62, 74, 69, 99, 69, 67, 69, 40, 34, 40, 84, 56,
    50, 62, 64, 55, 64, 62, 36, 64, 64, 28, 28, 58, 28, 98, 64, 62,
    64, 64, 42, 53, 40, 64, 60, 82, 60, 60, 53, 64, 34, 64, 84,
];

fn char_width(character: char) -> i32 {
    let entry = u32::from(character).checked_sub(32).map(|index| ASCII_WIDTHS.get(index as usize));
    match (entry, character) {
        (Some(Some(&width)), _) => i32::from(width),
        (_, '·' | '’' | '\u{a0}') => 32,
        _ => 100,
    }
}

/// Returns a conservative estimate of the width of `text`, in pixels.
pub fn text_width(text: &str, size: i32, is_bold: bool) -> f64 {
    let regular: i32 = text.chars().map(char_width).sum();
    let hundredths = if is_bold { regular * 113 / 100 } else { regular };
    f64::from((hundredths * size + 99) / 100)
}

/// Returns `text` with as much of its middle left out as it takes to fit into `width` pixels. Similar
/// names usually differ at their end.
pub fn shorten(text: &str, size: i32, width: f64) -> String {
    let mut letters: Vec<char> = text.chars().collect();
    let mut line = String::from(text);
    while text_width(&line, size, false) > width && !letters.is_empty() {
        letters.remove(letters.len() / 2);
        let (start, end) = letters.split_at(letters.len().div_ceil(2));
        line = start.iter().chain(&['…']).chain(end).collect();
    }
    line
}

/// Breaks `text` into lines that fit into `width` pixels. A word that is wider than a line is split.
pub fn wrap(text: &str, size: i32, is_bold: bool, width: f64) -> Vec<String> {
    let fits = |line: &str, more: &str| text_width(&[line, more].concat(), size, is_bold) <= width;
    let mut lines = Vec::new();
    let mut line = String::new();
    for word in text.split_inclusive(' ') {
        if !fits(&line, word.trim_end()) && !line.is_empty() {
            lines.push(std::mem::take(&mut line));
        }
        for character in word.chars() {
            if !fits(&line, "") {
                lines.push(std::mem::take(&mut line));
            }
            line.push(character);
        }
    }
    lines.push(line);
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn estimate_approximates_dejavu_sans_width() {
        assert_eq!(text_width("", 12, false), 0.0);
        // At 100 px, this text is 1458 px wide in DejaVu Sans and 1278 px wide in Arial.
        assert_eq!(text_width("believes, but its lease is over", 100, false), 1474.0);
    }

    #[test]
    fn shortened_text_keeps_both_ends() {
        assert_eq!(shorten("billing-1", 10, 100.0), "billing-1");
        assert_eq!(shorten("一二三四五六七", 10, 50.0), "一二…六七");
    }

    #[test]
    fn bold_is_wider_and_unknown_characters_are_full_width() {
        assert!(text_width("etcd", 12, true) > text_width("etcd", 12, false));
        assert_eq!(text_width("鎖", 12, false), 12.0);
    }
}
