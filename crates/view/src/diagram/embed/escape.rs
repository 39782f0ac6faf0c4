//! Escapes text for HTML and for the languages that become HTML.

/// Text as the value of an attribute in double quotes, in HTML and in JSX alike.
pub fn attribute(text: &str) -> String {
    html_escape::encode_double_quoted_attribute(text).into()
}

/// Text with character references for all that has a meaning in HTML, Markdown, JSX, Vue or Liquid.
pub fn text(text: &str) -> String {
    let escaped =
        |letter: char| match letter.is_ascii_punctuation() && !":,.-'?!()/".contains(letter) {
            true => format!("&#{};", u32::from(letter)),
            false => letter.into(),
        };
    text.chars().map(escaped).collect()
}

/// Text as the value of a parameter of a shortcode. With a quotation mark or a backslash in it, it
/// stands between backticks. Hugo knows no escapes there, so a backtick in the text becomes an
/// apostrophe.
pub fn shortcode(text: &str) -> String {
    if text.contains(['"', '\\']) {
        ["`", &text.replace('`', "'"), "`"].concat()
    } else {
        ["\"", text, "\""].concat()
    }
}
