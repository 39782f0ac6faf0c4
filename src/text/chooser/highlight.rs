//! Colours the code of the chooser.

use crate::sim::choice::choices;

choices! {
    /// A kind of source text with a colour of its own. Its word is a CSS class.
    Syntax {
        /// A comment.
        Comment = "comment",
        /// A string or a number.
        Literal = "literal",
        /// A reserved word.
        Keyword = "keyword",
    }
}

const KEYWORDS: &str = "False None True and as class def defer else except finally from func if \
                        import in map new nil not null package pass raise return static throw \
                        throws try type var void while with yield";

/// Splits the code of an [`Advice`](super::Advice) into spans to colour. It knows only the Go, Java and Python that
/// the snippets use: no escapes, and no block comments.
pub fn highlight(mut code: &str) -> Vec<(Option<Syntax>, String)> {
    let is_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    let mut spans: Vec<(Option<Syntax>, String)> = Vec::new();
    while let Some(first) = code.chars().next() {
        let word = code.split(|letter| !is_word(letter)).next().unwrap_or_default();
        let quote = ["\"\"\"", "\"", "`"].into_iter().find(|quote| code.starts_with(quote));
        let (syntax, end) = if first == '#' || code.starts_with("//") {
            (Some(Syntax::Comment), code.find('\n'))
        } else if let Some(quote) = quote {
            (Some(Syntax::Literal), code[quote.len()..].find(quote).map(|at| at + 2 * quote.len()))
        } else if first.is_ascii_digit() {
            (Some(Syntax::Literal), Some(word.len()))
        } else {
            let is_keyword = KEYWORDS.split(' ').any(|keyword| keyword == word);
            (is_keyword.then_some(Syntax::Keyword), Some(word.len().max(first.len_utf8())))
        };
        let (text, rest) = code.split_at(end.unwrap_or(code.len()));
        match spans.last_mut().filter(|(last, _)| *last == syntax) {
            Some((_, span)) => span.push_str(text),
            None => spans.push((syntax, text.into())),
        }
        code = rest;
    }
    spans
}
