//! Splits a text into tokens, and finds its brackets, statements and calls. This is deliberately
//! not a parser: it must cope with excerpts in six languages, and with text that is not code at all.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use locksim_params::library::syntax::Dialect;
use logos::{Filter, Lexer, Logos};

/// A range of token indices.
pub type Tokens = Range<usize>;

/// How a text is split into tokens.
#[derive(Clone, Copy)]
pub struct LexerRules {
    pub dialect: Dialect,
    /// Whether the library has command-line flags, which must be found even within quotes.
    pub has_flags: bool,
}

/// The kind of a token.
#[derive(Logos, Clone, Copy, PartialEq, Eq, Debug)]
// A Markdown fence around the code is skipped, because it would otherwise start a string.
#[logos(extras = LexerRules, skip r"\s+|```+[A-Za-z0-9+#_-]*")]
pub enum Kind {
    #[regex(r"[A-Za-z_$][A-Za-z0-9_$]*")]
    Word,
    /// A number, with any suffix, such as `5_000L` or `1m30s`.
    #[regex(r"[0-9][0-9A-Za-z_.]*")]
    Number,
    /// A command-line flag, without its value.
    #[regex(r"--[a-z][a-z-]*")]
    Flag,
    /// A string literal, with its quotes.
    #[regex("[\"'`]|\"\"\"|'''", finish_string)]
    Text,
    #[regex(r"//|/\*|#", skip_comment)]
    #[regex(r"->|::|:=|=>|[=!<>+*/-]=|\+\+|--|\*\*|\.\.\.|\?\?|\?\.|\|\|")]
    Symbol,
}

/// Consumes the rest of a string. An unclosed string ends with its line, because the quote may be
/// an apostrophe. A quoted flag is not treated as a string, so that its value can be read.
fn finish_string(lexer: &mut Lexer<Kind>) -> Filter<()> {
    if lexer.extras.has_flags && is_quote_of_flag(lexer) {
        return Filter::Skip;
    }
    lexer.bump(string_length(lexer.slice(), lexer.remainder()));
    Filter::Emit(())
}

/// Returns whether the quote that `lexer` has just read opens or closes a flag. In YAML, any quote
/// on a command line counts.
fn is_quote_of_flag(lexer: &Lexer<Kind>) -> bool {
    let before = &lexer.source()[..lexer.span().start];
    let rest = lexer.remainder();
    if lexer.extras.dialect == Dialect::Yaml {
        return is_command_line(before, rest);
    }

    let quote = lexer.slice();
    let is_flag_char =
        |letter: char| letter.is_ascii_alphanumeric() || "-=.${}()_:".contains(letter);
    let opens_flag =
        rest.starts_with("--") && rest.trim_start_matches(is_flag_char).starts_with(quote);
    let last_word =
        before.chars().rev().take(MAX_FLAG_LEN).take_while(|letter| is_flag_char(*letter));
    let word_start = before.len() - last_word.count();
    let closes_flag =
        before[..word_start].ends_with(quote) && before[word_start..].starts_with("--");
    opens_flag || closes_flag
}

/// Returns whether the quote between `before` and `rest` is on a line with flags.
fn is_command_line(before: &str, rest: &str) -> bool {
    let earlier = &before[before.ceil_char_boundary(before.len().saturating_sub(MAX_LINE_LEN))..];
    let later = &rest[..rest.floor_char_boundary(MAX_LINE_LEN)];
    [earlier.rsplit('\n').next(), later.split('\n').next()]
        .iter()
        .flatten()
        .any(|part| part.contains("--"))
}

/// Returns how many bytes of `rest` belong to the string that `quote` opens.
fn string_length(quote: &str, rest: &str) -> usize {
    let is_multiline = quote.len() > 1 || quote == "`";
    let mut is_escaped = false;
    for (at, letter) in rest.char_indices() {
        if letter == '\n' && !is_multiline {
            return at;
        }
        if !is_escaped && rest[at..].starts_with(quote) {
            return at + quote.len();
        }
        is_escaped = letter == '\\' && !is_escaped;
    }
    rest.len()
}

/// The longest flag, with its value, whose closing quote is recognized.
const MAX_FLAG_LEN: usize = 80;

/// The distance from a quote within which flags show that it is part of a command line.
const MAX_LINE_LEN: usize = 400;

/// Skips a comment, or emits its opening symbol if that means something else in the dialect.
fn skip_comment(lexer: &mut Lexer<Kind>) -> Filter<()> {
    let has_only_hash = matches!(lexer.extras.dialect, Dialect::Python | Dialect::Yaml);
    let rest = lexer.remainder();
    let before = &lexer.source()[..lexer.span().start];
    let end = match lexer.slice() {
        // In JavaScript, this starts a private name.
        "#" if lexer.extras.dialect == Dialect::JavaScript && !rest.starts_with(' ') => None,
        "#" => Some(rest.find('\n').unwrap_or(rest.len())),
        _ if has_only_hash => None,
        "//" if before.ends_with("http:") || before.ends_with("https:") => None,
        "//" => Some(rest.find('\n').unwrap_or(rest.len())),
        // This is a wildcard in a path.
        _ if before.ends_with(char::is_alphabetic) => None,
        _ => Some(rest.find("*/").map_or(rest.len(), |at| at + 2)),
    };
    end.map_or(Filter::Emit(()), |end| {
        lexer.bump(end);
        Filter::Skip
    })
}

struct Token {
    kind: Kind,
    bytes: Range<usize>,
    /// The line number, from 1.
    line: usize,
    starts_line: bool,
    /// The first token of the line, or of the line on which the enclosing brackets open.
    head: usize,
    /// The first token of the nearest earlier line that is indented less than that of `head`.
    outer_line: Option<usize>,
    /// The innermost opening bracket around the token.
    parent: Option<usize>,
    /// The matching bracket, if the token is one.
    partner: Option<usize>,
}

/// The indentation of a line.
struct Indent {
    column: usize,
    /// The first token of the line.
    token: usize,
}

/// A call, annotation or struct literal.
#[derive(Clone, Debug)]
pub struct Call {
    /// The name and the brackets.
    pub tokens: Tokens,
    /// The comma-separated parts between the brackets.
    pub arguments: Vec<Tokens>,
}

/// A tokenized text.
pub struct Source<'a> {
    pub text: &'a str,
    pub dialect: Dialect,
    tokens: Vec<Token>,
    /// The tokens of each name, flag and quoted name.
    index: BTreeMap<&'a str, Vec<usize>>,
    /// The names that string literals may interpolate.
    interpolated: BTreeSet<&'a str>,
    /// The text in lowercase, without comments and whitespace.
    compact: String,
}

impl<'a> Source<'a> {
    pub fn new(text: &'a str, rules: LexerRules) -> Source<'a> {
        let mut source = Source {
            text,
            dialect: rules.dialect,
            tokens: Vec::new(),
            index: BTreeMap::new(),
            interpolated: BTreeSet::new(),
            compact: String::new(),
        };
        let mut open: Vec<usize> = Vec::new();
        let mut indents: Vec<Indent> = Vec::new();
        let mut line = 1;
        let mut line_start = 0;
        let mut scanned = 0;
        for (kind, bytes) in Kind::lexer_with_extras(text, rules).spanned() {
            let index = source.tokens.len();
            let kind = kind.unwrap_or(Kind::Symbol);
            let Some(slice) = text.get(bytes.clone()) else { continue };

            for (at, _) in text[scanned..bytes.start].match_indices('\n') {
                line += 1;
                line_start = scanned + at + 1;
            }
            scanned = bytes.start;

            let closes = |opening: &mut usize| {
                matches!((source.at(*opening), slice), ("(", ")") | ("[", "]") | ("{", "}"))
            };
            let partner = open.pop_if(closes);
            if let Some(opening) = partner {
                source.tokens[opening].partner = Some(index);
            }

            let previous_end = source.tokens.last().map_or(0, |token| token.bytes.end);
            let starts_line = line_start >= previous_end;
            if starts_line && open.is_empty() && partner.is_none() {
                let column = bytes.start - line_start;
                indents.truncate(indents.partition_point(|indent| indent.column < column));
                indents.push(Indent { column, token: index });
            }

            source.tokens.push(Token {
                kind,
                line,
                starts_line,
                head: indents.last().map_or(index, |indent| indent.token),
                outer_line: indents.iter().nth_back(1).map(|indent| indent.token),
                parent: open.last().copied(),
                partner,
                bytes,
            });
            if matches!(slice, "(" | "[" | "{") {
                open.push(index);
            }
            source.index_token(index, kind, slice);
        }
        source.compact.make_ascii_lowercase();
        source
    }

    /// Makes the token at `index`, whose text is `slice`, available to searches.
    fn index_token(&mut self, index: usize, kind: Kind, slice: &'a str) {
        if matches!(kind, Kind::Word | Kind::Flag | Kind::Text) {
            self.index.entry(unquote(slice)).or_default().push(index);
        }
        if kind == Kind::Text && slice.contains(['{', '$']) {
            let is_separator = |letter: char| !letter.is_alphanumeric() && !"_$".contains(letter);
            self.interpolated.extend(slice.split(is_separator));
        }
        self.compact.push_str(slice);
    }

    /// Lets `name` also find the name under which the text imports the JavaScript module that is
    /// called the same in lowercase.
    pub fn resolve_import(&mut self, name: &'a str) {
        let local_name = |&at: &usize| match (self.before(at, 2), self.before(at, 1)) {
            (_, "from") => Some(self.at(self.head(at) + 1)),
            ("require", "(") => Some(self.before(at, 4)),
            _ => None,
        };
        let alias = self.occurrences(&name.to_lowercase()).iter().find_map(local_name);
        if let Some(uses) = alias.and_then(|alias| self.index.get(alias)).cloned() {
            self.index.insert(name, uses);
        }
    }

    /// Returns some tokens in lowercase, without comments and whitespace.
    pub fn compact(&self, tokens: Tokens) -> String {
        const MAX_TOKENS: usize = 200;
        tokens.take(MAX_TOKENS).map(|at| self.at(at).to_ascii_lowercase()).collect()
    }

    /// Returns the tokens near `index` that are on its line.
    pub fn line_around(&self, index: usize) -> Tokens {
        const REACH: usize = 24;
        let is_near = |at: &usize| self.line(*at) == self.line(index) && self.at(*at) != ";";
        let before = (index.saturating_sub(REACH)..index).rev().take_while(is_near).count();
        index - before..index + (index..self.tokens.len()).take(REACH).take_while(is_near).count()
    }

    /// Returns the method that has the annotation whose name is at `name`, with its annotations.
    pub fn annotated_method(&self, name: usize) -> Tokens {
        const MAX_HEADER_TERMS: usize = 24;
        let annotations = self.annotations(name);
        let header = std::iter::successors(Some(annotations.end), |at| Some(self.next(*at)));
        let end =
            header.take(MAX_HEADER_TERMS).find(|at| matches!(self.at(*at), "{" | ";" | "@" | "="));
        annotations.start..end.map_or(annotations.end, |at| self.next(at))
    }

    /// Returns all tokens.
    pub fn all(&self) -> Tokens {
        0..self.tokens.len()
    }

    /// Returns the text of a token, which is empty beyond the end.
    pub fn at(&self, index: usize) -> &'a str {
        self.tokens.get(index).map_or("", |token| &self.text[token.bytes.clone()])
    }

    /// Returns the text of the token `count` places before `index`, which is empty before the start.
    pub fn before(&self, index: usize, count: usize) -> &'a str {
        index.checked_sub(count).map_or("", |earlier| self.at(earlier))
    }

    pub fn kind(&self, index: usize) -> Option<Kind> {
        self.tokens.get(index).map(|token| token.kind)
    }

    /// Returns the line of a token, from 1.
    pub fn line(&self, index: usize) -> usize {
        self.tokens.get(index).map_or(1, |token| token.line)
    }

    /// Returns the byte range of some tokens.
    pub fn bytes(&self, tokens: &Tokens) -> Range<usize> {
        let start =
            self.tokens.get(tokens.start).map_or(self.text.len(), |token| token.bytes.start);
        let last = self.tokens.get(tokens.clone()).and_then(<[Token]>::last);
        start..last.map_or(start, |token| token.bytes.end)
    }

    pub fn slice(&self, tokens: &Tokens) -> &'a str {
        &self.text[self.bytes(tokens)]
    }

    pub fn parent(&self, index: usize) -> Option<usize> {
        self.tokens.get(index)?.parent
    }

    pub fn partner(&self, index: usize) -> Option<usize> {
        self.tokens.get(index)?.partner
    }

    pub fn starts_line(&self, index: usize) -> bool {
        self.tokens.get(index).is_some_and(|token| token.starts_line)
    }

    /// Returns the first token of the line on which a token's outermost brackets open.
    pub fn head(&self, index: usize) -> usize {
        self.tokens.get(index).map_or(index, |token| token.head)
    }

    /// Returns the first token of the line below which a token's line is indented.
    pub fn outer_line(&self, index: usize) -> Option<usize> {
        self.tokens.get(index)?.outer_line
    }

    /// Returns the text that follows a token.
    pub fn text_after(&self, index: usize) -> &'a str {
        &self.text[self.bytes(&(index..index + 1)).end..]
    }

    /// Returns the documents of a YAML stream, or all tokens for any other dialect.
    pub fn documents(&self) -> Vec<Tokens> {
        let is_separator = |index: &usize| {
            self.dialect == Dialect::Yaml
                && self.starts_line(*index)
                && self.at(*index) == "--"
                && self.text_after(*index).starts_with('-')
        };
        let mut bounds = vec![0];
        bounds.extend(self.all().filter(is_separator));
        bounds.push(self.all().end);
        bounds.windows(2).map(|pair| pair[0]..pair[1]).collect()
    }

    /// Returns the index after a token, or after its closing bracket if it opens one.
    pub fn next(&self, index: usize) -> usize {
        self.partner(index).unwrap_or(index).max(index) + 1
    }

    /// Returns whether the code contains any of these lowercase strings.
    pub fn mentions(&self, evidence: &[&str]) -> bool {
        evidence.iter().any(|phrase| self.compact.contains(phrase))
    }

    /// Returns whether a string literal may use the value of `name`.
    pub fn interpolates(&self, name: &str) -> bool {
        self.interpolated.contains(name)
    }

    /// Returns the tokens that spell `name`, whether quoted or not.
    pub fn occurrences(&self, name: &str) -> &[usize] {
        self.index.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the occurrences of a name that may have a qualifier, such as `.lock` or `time.Now`.
    pub fn qualified(&self, path: &'a str) -> impl Iterator<Item = usize> {
        let (qualifier, name) = match path.rsplit_once('.') {
            Some((qualifier, name)) => (Some(qualifier), name),
            None => (None, path),
        };
        self.occurrences(name).iter().copied().filter(move |&at| {
            qualifier.is_none_or(|qualifier| {
                matches!(self.before(at, 1), "." | "?.")
                    && (qualifier.is_empty() || self.before(at, 2) == qualifier)
            })
        })
    }

    /// Returns the calls of a name that may have a qualifier. A call that is cut off is ignored.
    pub fn calls(&self, path: &'a str) -> impl Iterator<Item = Call> {
        self.qualified(path).filter_map(|name| {
            let opens = match self.at(name + 1) {
                "(" => true,
                // This is a struct literal.
                "{" => self.dialect == Dialect::Go && self.touches_next(name),
                _ => false,
            };
            if !opens || self.kind(name) != Some(Kind::Word) {
                return None;
            }
            let close = self.partner(name + 1)?;
            Some(Call { tokens: name..close + 1, arguments: self.split(name + 1) })
        })
    }

    /// Returns whether no whitespace follows a token.
    pub fn touches_next(&self, index: usize) -> bool {
        self.bytes(&(index..index + 1)).end == self.bytes(&(index + 1..index + 2)).start
    }

    /// Returns the comma-separated parts within the bracket `open`.
    pub fn split(&self, open: usize) -> Vec<Tokens> {
        let close = self.partner(open).unwrap_or(open);
        let mut parts = Vec::new();
        let mut start = open + 1;
        let mut at = start;
        while at < close {
            if self.at(at) == "," {
                parts.push(start..at);
                start = at + 1;
            }
            at = self.next(at);
        }
        if start < close {
            parts.push(start..close);
        }
        parts
    }

    /// Returns whether a statement begins at this token.
    pub fn starts_statement(&self, index: usize) -> bool {
        const OPERATORS: &[&str] = &[
            ".", "?.", "->", "::", "?", ":", "??", "||", "+", "*", "/", "%", "|", "=", ":=", "\\",
        ];
        let previous = self.before(index, 1);
        let current = self.at(index);
        // A dash at the start of a line is a list item in YAML.
        let subtracts = previous == "-"
            || (current == "-"
                && matches!(self.dialect, Dialect::Java | Dialect::JavaScript | Dialect::Php));
        let continues = OPERATORS.contains(&previous) || OPERATORS.contains(&current) || subtracts;

        let is_nested = self.parent(index).is_some_and(|open| self.at(open) != "{");
        let is_go_group = self.parent(index).is_some_and(|open| self.is_declaration_group(open));
        let may_start_here = !is_nested || is_go_group;
        previous == ";" || (self.starts_line(index) && !continues && may_start_here)
    }

    /// Returns whether a bracket opens Go's `const (…)` or `var (…)`.
    pub fn is_declaration_group(&self, open: usize) -> bool {
        self.dialect == Dialect::Go && matches!(self.before(open, 1), "const" | "var")
    }

    /// Returns the expression that begins at `start`, or its beginning if it is very long.
    pub fn expression(&self, start: usize) -> Tokens {
        const MAX_TERMS: usize = 64;
        let mut end = start;
        for _ in 0..MAX_TERMS {
            // Outside code, nothing gives a comma a meaning within a number such as `30,000`.
            let groups_digits =
                self.dialect == Dialect::Yaml && self.kind(end + 1) == Some(Kind::Number);
            let has_ended = matches!(self.at(end), "" | ";" | ")" | "]" | "}")
                || (self.at(end) == "," && !groups_digits)
                || (end > start
                    && (self.starts_statement(end) || self.kind(end) == Some(Kind::Flag)));
            if has_ended {
                break;
            }
            end = self.next(end);
        }
        start..end
    }

    /// Returns the argument of a command line that begins at `start`. A space ends it, unless digits
    /// or arithmetic follow.
    pub fn command_argument(&self, start: usize) -> Tokens {
        let expression = self.expression(start);
        let is_number = |at| self.kind(at) == Some(Kind::Number) && self.at(at + 1) != ">";
        let continues = |at: usize| match self.at(at) {
            "|" | "||" | "&" | ">" | "\\" => false,
            "*" | "+" => true,
            "/" | "-" if is_number(at + 1) => true,
            _ => self.touches_next(at - 1) || is_number(at),
        };
        start..expression.clone().skip(1).find(|at| !continues(*at)).unwrap_or(expression.end)
    }

    /// Returns the statement around a token, within the same brackets.
    pub fn statement(&self, index: usize) -> Tokens {
        let first = self.parent(index).map_or(0, |open| open + 1);
        let last =
            self.parent(index).and_then(|open| self.partner(open)).unwrap_or(self.tokens.len());
        let mut start = index;
        while start > first && !self.starts_statement(start) {
            start = self.partner(start - 1).unwrap_or(start).min(start - 1);
        }
        let mut end = self.next(index);
        while end < last && !self.starts_statement(end) {
            end = self.next(end);
        }
        start..end
    }

    /// Returns the consecutive annotations that include the one whose name is at `name`.
    pub fn annotations(&self, name: usize) -> Tokens {
        const MAX_TOKENS: usize = 500;
        let mut start = name.saturating_sub(1);
        while let Some(previous) = start.checked_sub(1).filter(|at| name - at < MAX_TOKENS) {
            let name = self.partner(previous).map_or(previous, |open| open.saturating_sub(1));
            if self.before(name, 1) != "@" || name > previous {
                break;
            }
            start = name - 1;
        }
        let mut end = if self.at(name + 1) == "(" { self.next(name + 1) } else { name + 1 };
        while self.at(end) == "@" && end - name < MAX_TOKENS {
            end = if self.at(end + 2) == "(" { self.next(end + 2) } else { end + 2 };
        }
        start..end.min(self.tokens.len())
    }

    /// Returns the key of the YAML or JSON mapping that contains the key at `index`.
    pub fn parent_key(&self, index: usize) -> Option<&'a str> {
        if let Some(open) = self.parent(index)
            && self.at(open) == "{"
        {
            if self.before(open, 1) != ":" {
                return None;
            }
            return Some(unquote(self.before(open, 2)));
        }

        if !self.starts_line(index) {
            return None;
        }
        self.outer_line(index).map(|key| unquote(self.at(key)))
    }
}

/// Returns a string literal without its quotes, and any other token unchanged.
pub fn unquote(token: &str) -> &str {
    token.trim_matches(['"', '\'', '`'])
}

/// Returns the language of a whole source file, as its first import or package clause shows it.
/// Returns `None` for an excerpt, and for configuration.
pub fn file_dialect(text: &str) -> Option<Dialect> {
    text.trim_start_matches('\u{feff}').lines().find_map(|line| {
        let (keyword, rest) = line.trim_end().split_once(' ').unwrap_or((line.trim_end(), ""));
        let is_jvm = rest.ends_with(';')
            || ["java.", "org.", "net.", "com.", "io."].iter().any(|root| rest.starts_with(root));
        Some(match keyword {
            "<?php" => Dialect::Php,
            "package"
                if is_jvm
                    || rest.contains('.') && !rest.contains("//")
                    || text.contains("fun ") =>
            {
                Dialect::Java
            }
            "package" => Dialect::Go,
            "import" if rest.starts_with(['(', '"']) && text.contains("func ") => Dialect::Go,
            "import" if rest.contains(['\'', '"', '{']) => Dialect::JavaScript,
            "import" if is_jvm => Dialect::Java,
            "import" => Dialect::Python,
            "from" if rest.contains(" import ") => Dialect::Python,
            "const" | "let" | "var" if rest.contains("require(") => Dialect::JavaScript,
            _ => return None,
        })
    })
}
