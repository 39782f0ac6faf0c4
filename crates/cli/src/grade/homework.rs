//! Reads homework: a table with a header, or else one student on each line.

use std::cmp::Reverse;

use csv::{Position, Reader, ReaderBuilder, StringRecord};

use super::links;

/// The largest number of rows in one file.
const MAX_ROWS: usize = 50_000;

/// The largest number of links in one row.
const MAX_LINKS: usize = 100;

/// The length of the longest name, in characters.
const MAX_NAME_LEN: usize = 200;

/// The number of rows at the start of a file among which its header is looked for.
const MAX_TITLE_ROWS: usize = 20;

/// The words of which the title of a column with names has one.
const NAME_WORDS: &str = "name surname firstname lastname fullname vorname nachname nom prénom \
                          nombre apellido nome naam 姓名 氏名";

/// The other words that such a title may have, unlike "File name" or "User name".
const NAME_QUALIFIERS: &str = "first middle last given family full and student s your what is \
                               please enter";

/// The other words by which a header is recognized.
const HEADER_WORDS: &str = "student students timestamp email mail id exercise exercises link links \
                            url urls solution solutions answer answers";

/// What one line or record hands in.
pub struct Row {
    /// The line on which it starts, from 1.
    pub line: usize,
    /// The student's name, which may be empty.
    pub name: String,
    /// The query string of each link.
    pub queries: Vec<String>,
}

/// The content of a file.
#[derive(Default)]
pub struct Homework {
    pub rows: Vec<Row>,
    /// One message for each line that has text, but is neither a row nor the header.
    pub notices: Vec<String>,
}

impl Homework {
    /// Parses a text whose lines end with `\n`.
    ///
    /// # Errors
    ///
    /// Fails if the text exceeds a limit, or has a quote that would swallow other rows.
    pub fn parse(text: &str) -> Result<Homework, String> {
        // Its semicolon must not count as a delimiter.
        let text = &text.replace("&amp;", "&");
        let mut homework = Homework::default();
        if let Some(header) = Header::find(text) {
            homework.add_table(text, &header)?;
            return Ok(homework);
        }

        for (line, text) in (1..).zip(text.lines()) {
            let is_title =
                homework.rows.is_empty() && words(text).all(|word| is_header_word(&word));
            if is_title {
                homework.ignore(line, text, "it looks like a header")?;
            } else {
                homework.add(line, None, text)?;
            }
        }
        Ok(homework)
    }

    fn add_table(&mut self, text: &str, header: &Header) -> Result<(), String> {
        let delimiter = char::from(header.delimiter).to_string();
        let mut reader = reader(text, header.delimiter);
        let mut record = StringRecord::new();
        while reader.read_record(&mut record).map_err(|error| error.to_string())? {
            let start = record.position().cloned().unwrap_or_else(Position::new);
            let source = &text[start.byte() as usize..reader.position().byte() as usize];
            // A record's position is that of any empty lines before it.
            let line =
                start.line() as usize + source.bytes().take_while(|byte| *byte == b'\n').count();
            if source.trim().contains('\n') && source.matches('"').count() % 2 == 1 {
                return Err(format!("Line {line} opens a quote that is never closed."));
            }

            // A link with a comma may be unquoted, and so span several cells.
            let whole = Vec::from_iter(&record).join(&delimiter);
            if start.record() < header.index {
                self.ignore(line, &whole, "it is above the header")?;
            } else if start.record() > header.index && record == header.titles {
                self.ignore(line, &whole, "it repeats the header")?;
            } else if start.record() > header.index {
                self.add(line, header.name_in(&record), &whole)?;
            }
        }
        Ok(())
    }

    /// Adds the row with this `text`. Without a `name`, that is what comes before the first link.
    fn add(&mut self, line: usize, name: Option<String>, text: &str) -> Result<(), String> {
        let queries: Vec<String> = links::queries(text).take(MAX_LINKS + 1).collect();
        let name = clean_name(name.as_deref().unwrap_or(text));
        let is_too_long = name.chars().nth(MAX_NAME_LEN).is_some();
        let is_name = name.contains(char::is_alphanumeric) && !name.starts_with("```");
        if queries.is_empty() && (!is_name || is_too_long) {
            return self.ignore(line, text, "it has neither a name nor a link");
        }

        if is_too_long {
            return Err(format!(
                "The name on line {line} is longer than {MAX_NAME_LEN} characters. Shorten it, or \
                move other text behind the links."
            ));
        }
        if queries.len() > MAX_LINKS {
            return Err(format!("Line {line} has more than {MAX_LINKS} links."));
        }
        self.rows.push(Row { line, name, queries });
        self.check_size()
    }

    fn ignore(&mut self, line: usize, text: &str, reason: &str) -> Result<(), String> {
        if text.contains(char::is_alphanumeric) {
            self.notices.push(format!("line {line} is ignored, because {reason}."));
        }
        self.check_size()
    }

    fn check_size(&self) -> Result<(), String> {
        if self.rows.len() + self.notices.len() > MAX_ROWS {
            return Err(format!("There are more than {MAX_ROWS} rows. Split the file."));
        }
        Ok(())
    }
}

/// The row of a table that has the titles of its columns.
struct Header {
    delimiter: u8,
    /// The position among the records, from 0.
    index: u64,
    titles: StringRecord,
    /// The columns whose cells make up a name.
    name_columns: Vec<usize>,
}

impl Header {
    /// Returns the row before the first link that has the most titles that we know.
    fn find(text: &str) -> Option<Header> {
        let top = links::before_links(text);
        let top = &top[..top.rfind('\n')?];
        let candidates = b",;\t".iter().flat_map(|&delimiter| {
            let records = reader(top, delimiter).into_records().take(MAX_TITLE_ROWS).flatten();
            (0..).zip(records).map(move |(index, titles)| (delimiter, index, titles))
        });
        let known_count = |titles: &StringRecord| {
            titles.iter().filter(|title| words(title).any(|word| is_header_word(&word))).count()
        };
        let (delimiter, index, titles) = candidates
            .filter(|(.., titles)| titles.len() > 1 && known_count(titles) > 0)
            .min_by_key(|(.., titles)| {
                Reverse((known_count(titles), titles.iter().any(is_name_title)))
            })?;

        let columns = |is_match: fn(&str) -> bool| -> Vec<usize> {
            (0..titles.len()).filter(|column| is_match(&titles[*column])).collect()
        };
        let mut name_columns = columns(is_name_title);
        if name_columns.is_empty() {
            name_columns = columns(|title| title.trim().eq_ignore_ascii_case("student"));
        }
        Some(Header { delimiter, index, titles, name_columns })
    }

    /// Returns the name in `record`, unless its columns for that are missing or empty.
    fn name_in(&self, record: &StringRecord) -> Option<String> {
        let cells = self.name_columns.iter().filter_map(|column| record.get(*column));
        let mut parts: Vec<&str> = cells.map(str::trim).filter(|cell| !cell.is_empty()).collect();
        parts.dedup();
        if parts.is_empty() { None } else { Some(parts.join(" ")) }
    }
}

fn reader(text: &str, delimiter: u8) -> Reader<&[u8]> {
    let mut builder = ReaderBuilder::new();
    builder.delimiter(delimiter).has_headers(false).flexible(true).from_reader(text.as_bytes())
}

/// Returns the words of `text`, in lowercase.
fn words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|letter: char| !letter.is_alphabetic());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase)
}

fn is_among(word: &str, lists: &[&str]) -> bool {
    lists.iter().flat_map(|list| list.split(' ')).any(|known| known == word)
}

fn is_header_word(word: &str) -> bool {
    is_among(word, &[NAME_WORDS, HEADER_WORDS])
}

fn is_name_title(title: &str) -> bool {
    words(title).any(|word| is_among(&word, &[NAME_WORDS]))
        && words(title).all(|word| is_among(&word, &[NAME_WORDS, NAME_QUALIFIERS]))
}

/// Returns the name at the start of `text`, with single spaces, and without the signs around it.
fn clean_name(text: &str) -> String {
    let is_separator = |letter: char| letter.is_whitespace() || ",;\"|".contains(letter);
    let mut name = links::before_links(text);
    // A label such as `url=` belongs to the link.
    if name.ends_with('=') {
        name = name.trim_end_matches(|letter| !is_separator(letter));
    }
    let name = name.trim_end_matches(|letter| is_separator(letter) || ":([<'“-–—".contains(letter));
    name.trim_start_matches(is_separator).split_whitespace().collect::<Vec<&str>>().join(" ")
}
