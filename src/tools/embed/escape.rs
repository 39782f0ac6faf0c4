//! Escapes text for HTML, Markdown and other languages.

/// Text as the value of an attribute in double quotes, in HTML and in JSX alike.
pub fn attribute(text: &str) -> String {
    html_escape::encode_double_quoted_attribute(text).into()
}

/// Text between tags.
pub fn element(text: &str) -> String {
    html_escape::encode_text(text).into()
}

/// Text in brackets in Markdown, with a backslash before whatever would mean something.
pub fn markdown(text: &str) -> String {
    let mut escaped = String::new();
    for letter in text.chars() {
        if letter.is_ascii_punctuation() && !matches!(letter, ':' | ',' | '.' | '-' | '\'' | '"') {
            escaped.push('\\');
        }
        escaped.push(letter);
    }
    escaped
}

/// An address in parentheses in Markdown.
pub fn destination(address: &str) -> String {
    address.replace('(', "%28").replace(')', "%29")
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

#[cfg(test)]
mod tests {
    use super::*;

    const NASTY: &str = r#"A "quoted" <b>&amp; `tick` [x](y) \ {z}"#;

    #[test]
    fn an_attribute_cannot_be_left_from_within() {
        assert_eq!(
            attribute(NASTY),
            r"A &quot;quoted&quot; &lt;b&gt;&amp;amp; `tick` [x](y) \ {z}"
        );
    }

    #[test]
    fn nothing_in_brackets_means_anything_in_markdown() {
        assert_eq!(markdown(NASTY), r#"A "quoted" \<b\>\&amp\; \`tick\` \[x\]\(y\) \\ \{z\}"#);
        assert_eq!(destination("https://a/(b)/"), "https://a/%28b%29/");
    }

    #[test]
    fn a_parameter_of_a_shortcode_ends_where_its_value_ends() {
        assert_eq!(shortcode("Redlock: Clock jump"), "\"Redlock: Clock jump\"");
        assert_eq!(shortcode("A `tick`"), "\"A `tick`\"");
        assert_eq!(shortcode(NASTY), r#"`A "quoted" <b>&amp; 'tick' [x](y) \ {z}`"#);
        assert_eq!(shortcode("\\"), "`\\`");
    }
}
