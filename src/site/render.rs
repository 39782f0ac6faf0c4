//! Renders the templates in `templates`.

/// A template as HTML.
pub fn render(template: &impl askama::Template) -> String {
    keep_units(&template.to_string())
}

/// Puts a space at which no line breaks between each number and its unit, s or ms.
fn keep_units(text: &str) -> String {
    let mut kept = String::new();
    for (index, part) in text.split(' ').enumerate() {
        let figure = kept.ends_with(|last: char| last.is_ascii_digit());
        let unit = ["s", "ms"].iter().any(|unit| {
            let rest = part.strip_prefix(unit);
            rest.is_some_and(|rest| !rest.starts_with(|next: char| next.is_alphanumeric()))
        });
        match index {
            0 => {}
            _ if figure && unit => kept.push('\u{a0}'),
            _ => kept.push(' '),
        }
        kept += part;
    }
    kept
}

#[cfg(test)]
mod tests {
    use crate::site::render::keep_units;

    #[test]
    fn a_number_and_its_unit_stay_in_one_line() {
        let kept = keep_units("for 5 s, 4,948 ms after 3 steps of 2 s</p>");
        assert_eq!(kept, "for 5\u{a0}s, 4,948\u{a0}ms after 3 steps of 2\u{a0}s</p>");
    }
}
