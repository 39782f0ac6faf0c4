//! Reads homework: a table with a header, or else one student on each line.

use csv::{Position, StringRecord};

use super::header::{Header, is_title, reader};
use super::links;

/// The largest number of rows in one file.
const MAX_ROWS: usize = 50_000;

/// The largest number of links in one row.
const MAX_LINKS: usize = 100;

/// The length of the longest name, in characters.
const MAX_NAME_LEN: usize = 200;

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
    /// The messages about lines that are ignored, and about a header without names.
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
        let header = Header::find(text);
        if count_rows(text, header.as_ref()) > MAX_ROWS {
            return Err(format!("There are more than {MAX_ROWS} rows. Split the file."));
        }

        let mut homework = Homework::default();
        if let Some(header) = header {
            homework.add_table(text, &header)?;
            return Ok(homework);
        }

        for (line, text) in (1..).zip(text.lines()) {
            if homework.rows.is_empty() && is_title(text) {
                homework.ignore(line, text, "it looks like a header");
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
            // After a stray quote, the following rows end up in one cell.
            let is_quoted =
                |cell: &str| source.contains(&format!("\"{}\"", cell.replace('"', "\"\"")));
            if record.iter().any(|cell| cell.contains('\n') && !is_quoted(cell)) {
                return Err(format!(
                    "Line {line} opens a quote that is not closed at the end of a cell."
                ));
            }

            // A link with a comma may be unquoted, and so span several cells.
            let whole = Vec::from_iter(&record).join(&delimiter);
            if start.record() < header.index {
                self.ignore(line, &whole, "it is above the header");
            } else if start.record() == header.index {
                if !header.has_names() {
                    self.notices.push(format!(
                        "line {line} is a header without the title Name, so each name is what comes \
                        before the first link."
                    ));
                }
            } else if record == header.titles {
                self.ignore(line, &whole, "it repeats the header");
            } else {
                self.add(line, header.name_in(&record), &whole)?;
            }
        }
        Ok(())
    }

    /// Adds the row with this `text`. Without a `name`, that is what comes before the first link.
    fn add(&mut self, line: usize, name: Option<String>, text: &str) -> Result<(), String> {
        let queries: Vec<String> = links::queries(text).take(MAX_LINKS + 1).collect();
        let mut name = clean_name(name.as_deref().unwrap_or(text));
        let is_name = name.contains(char::is_alphanumeric) && !name.starts_with("```");
        if queries.is_empty() && !is_name {
            self.ignore(line, text, "it has neither a name nor a link");
            return Ok(());
        }

        if let Some((end, _)) = name.char_indices().nth(MAX_NAME_LEN) {
            if !queries.is_empty() {
                return Err(format!(
                    "The name on line {line} is longer than {MAX_NAME_LEN} characters. Shorten it, \
                    or move other text behind the links."
                ));
            }
            // Without a link, there is no telling where the name ends and a message starts.
            name.replace_range(end.., "…");
        }
        if queries.len() > MAX_LINKS {
            return Err(format!("Line {line} has more than {MAX_LINKS} links."));
        }
        self.rows.push(Row { line, name, queries });
        Ok(())
    }

    fn ignore(&mut self, line: usize, text: &str, reason: &str) {
        if text.contains(char::is_alphanumeric) {
            self.notices.push(format!("line {line} is ignored, because {reason}."));
        }
    }
}

/// Counts the rows of `text` that are neither empty nor its `header`.
fn count_rows(text: &str, header: Option<&Header>) -> usize {
    let has_content = |row: &str| row.contains(char::is_alphanumeric);
    let Some(header) = header else { return text.lines().filter(|line| has_content(line)).count() };
    let records = reader(text, header.delimiter).into_records().flatten();
    records.filter(|record| has_content(record.as_slice())).skip(1).count()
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
