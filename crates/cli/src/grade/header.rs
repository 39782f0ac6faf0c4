//! Finds the header of a table, and the columns that have a student's name.

use std::cmp::Reverse;

use csv::{Reader, ReaderBuilder, StringRecord};

use super::links;

/// The number of rows at the start of a file among which its header is looked for.
const MAX_TITLE_ROWS: usize = 20;

/// The words of which the title of a column with names has one.
const NAME_WORDS: &str = "name surname forename firstname lastname fullname vorname nachname \
                          familienname nom prénom nombre apellido apellidos nome cognome sobrenome \
                          naam voornaam achternaam 姓名 氏名";

/// The other words that such a title may have, unlike "File name" or "User name".
const NAME_QUALIFIERS: &str = "first middle last given family full and student s your what is \
                               please enter preferred vor und complet de famille et completo y";

/// The other words by which a header is recognized.
const HEADER_WORDS: &str = "student students timestamp email e mail address id exercise exercises link links \
                            url urls solution solutions answer answers";

/// The row of a table that has the titles of its columns.
pub struct Header {
    pub delimiter: u8,
    /// The position among the records, from 0.
    pub index: u64,
    pub titles: StringRecord,
    /// The columns whose cells make up a name.
    name_columns: Vec<usize>,
}

impl Header {
    /// Returns the row at the start of `text` that is most like a header, if any is.
    pub fn find(text: &str) -> Option<Header> {
        let mut candidates = Vec::new();
        for delimiter in *b",;\t" {
            let records = reader(text, delimiter).into_records().take(MAX_TITLE_ROWS).flatten();
            for (index, titles) in (0..).zip(records) {
                let has_link = titles.iter().any(has_solution);
                let is_match = if has_link { is_header_with_example } else { is_header };
                if titles.len() > 1 && is_match(&titles) {
                    candidates.push(Header::new(delimiter, index, titles));
                }
                if has_link {
                    break;
                }
            }
        }
        candidates.into_iter().min_by_key(|header| {
            Reverse((
                header.has_names(),
                header.titles.iter().filter(|cell| is_title(cell)).count(),
            ))
        })
    }

    fn new(delimiter: u8, index: u64, titles: StringRecord) -> Header {
        let rules: [fn(&str) -> bool; 3] = [is_name_title, is_student_title, starts_as_name_title];
        let columns = |is_match: fn(&str) -> bool| -> Vec<usize> {
            (0..titles.len()).filter(|column| is_match(&titles[*column])).collect()
        };
        let name_columns = rules.into_iter().map(columns).find(|found| !found.is_empty());
        Header { delimiter, index, name_columns: name_columns.unwrap_or_default(), titles }
    }

    /// Returns whether any column has names.
    pub fn has_names(&self) -> bool {
        !self.name_columns.is_empty()
    }

    /// Returns the name in `record`, unless its columns for that are missing or empty.
    pub fn name_in(&self, record: &StringRecord) -> Option<String> {
        let cells = self.cells_of(record);
        let names = self.name_columns.iter().filter_map(|column| cells.get(*column));
        let mut parts: Vec<&str> =
            names.map(|cell| cell.trim()).filter(|cell| !cell.is_empty()).collect();
        parts.dedup();
        if parts.is_empty() { None } else { Some(parts.join(" ")) }
    }

    /// Returns the cells of `record`, after joining those into which an unquoted link has split.
    fn cells_of(&self, record: &StringRecord) -> Vec<String> {
        let mut surplus = record.len().saturating_sub(self.titles.len());
        let mut cells: Vec<String> = Vec::new();
        for cell in record {
            if surplus > 0
                && let Some(previous) = cells.last_mut()
                && let Some(joined) = links::continued(previous, cell)
            {
                *previous = joined;
                surplus -= 1;
            } else if cells.len() < self.titles.len() {
                cells.push(cell.into());
            } else {
                break;
            }
        }
        cells
    }
}

/// Returns a reader of all records in `text`, which may differ in length.
pub fn reader(text: &str, delimiter: u8) -> Reader<&[u8]> {
    let mut builder = ReaderBuilder::new();
    builder.delimiter(delimiter).has_headers(false).flexible(true).from_reader(text.as_bytes())
}

/// Returns whether a `row` without links is a header. A single title after a name, such as "email", is a
/// student's answer.
fn is_header(row: &StringRecord) -> bool {
    row.iter().any(|cell| starts_as_name_title(cell) || is_student_title(cell))
        || is_title(&row[0])
        || row.iter().filter(|cell| is_title(cell)).count() > 1
}

/// Returns whether a `row` with a link is a header. A title may have one as an example, but not in place
/// of its words.
fn is_header_with_example(row: &StringRecord) -> bool {
    let is_answer = |cell: &str| links::before_links(cell).trim().is_empty() && has_solution(cell);
    row.iter().any(is_name_title) && !row.iter().any(is_answer)
}

fn has_solution(cell: &str) -> bool {
    links::queries(cell).next().is_some()
}

/// Returns whether `text` has only the words of a column's title, unlike "no answer" or "Student 1".
pub fn is_title(text: &str) -> bool {
    let is_pseudonym = words(text).eq(["student"]) && !is_student_title(text);
    words(text).all(|word| is_among(&word, &[NAME_WORDS, NAME_QUALIFIERS, HEADER_WORDS]))
        && words(text).any(|word| is_among(&word, &[NAME_WORDS, HEADER_WORDS]))
        && !is_pseudonym
}

fn is_student_title(title: &str) -> bool {
    words(title).eq(["student"]) && !title.contains(char::is_numeric)
}

/// Returns whether `title` is one such as "Last name" or "First name (as on your ID)".
fn is_name_title(title: &str) -> bool {
    // Unlike that of a whole name, the remark on a part of one does not say that it is somebody else's.
    let start = title.split('(').next().unwrap_or(title);
    let is_part = words(start).any(|word| is_among(&word, &["first middle last given family"]));
    let title = if is_part { start } else { title };
    words(title).all(|word| is_among(&word, &[NAME_WORDS, NAME_QUALIFIERS]))
        && starts_as_name_title(title)
}

/// Returns whether `title` is one such as "Your name, in capitals".
fn starts_as_name_title(title: &str) -> bool {
    let subject = words(title).find(|word| !is_among(word, &[NAME_QUALIFIERS]));
    subject.is_some_and(|word| is_among(&word, &[NAME_WORDS]))
}

/// Returns the words of `text`, in lowercase.
fn words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|letter: char| !letter.is_alphabetic());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase)
}

fn is_among(word: &str, lists: &[&str]) -> bool {
    lists.iter().flat_map(|list| list.split(' ')).any(|known| known == word)
}
