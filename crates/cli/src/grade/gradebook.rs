//! Collects the marks of each student, and formats them as a table.

use std::collections::{BTreeMap, BTreeSet};

use locksim_params::printable;
use unicode_width::UnicodeWidthStr as _;

use super::homework::Row;
use super::marks::mark_all;

/// The placeholder for the name of a row that has none.
const UNNAMED_STUDENT: &str = "no name";

struct Student {
    /// The name, as it is printed.
    name: String,
    /// The lines on which the student's rows start.
    lines: Vec<usize>,
    solved: BTreeSet<u8>,
}

/// The results of a class.
pub struct Gradebook {
    /// The students, in the order of the file.
    students: Vec<Student>,
    /// One line for each link that does not count and each row without any, with the reason.
    rejections: Vec<String>,
}

impl Gradebook {
    /// Grades `rows`. Those with the same name belong to one student.
    pub fn of(rows: &[Row]) -> Gradebook {
        let marks =
            mark_all(rows.iter().flat_map(|row| &row.queries).map(String::as_str).collect());
        let mut students = Vec::new();
        let mut rejections = Vec::new();
        let mut positions: BTreeMap<&str, usize> = BTreeMap::new();
        for row in rows {
            let position = *positions.entry(&row.name).or_insert_with(|| {
                let name = printable(if row.name.is_empty() { UNNAMED_STUDENT } else { &row.name });
                students.push(Student { name, lines: Vec::new(), solved: BTreeSet::new() });
                students.len() - 1
            });
            let Student { name, lines, solved } = &mut students[position];
            let mut reject =
                |reason: &str| rejections.push(format!("line {} ({name}): {reason}", row.line));
            if row.name.is_empty() {
                reject("Expected the student’s name before the URL, on the same line.");
                continue;
            }

            lines.push(row.line);
            if row.queries.is_empty() {
                reject("There is no link with an exercise= key.");
            }
            for query in &row.queries {
                match &marks[query.as_str()] {
                    Ok(exercise) => solved.extend([exercise]),
                    Err(reason) => reject(reason),
                }
            }
        }
        Gradebook { students, rejections }
    }

    /// Returns a notice for each student whose rows were joined.
    pub fn notices(&self) -> Vec<String> {
        let notice = |Student { name, lines, .. }: &Student| {
            let lines = format_ranges(lines.iter().copied());
            format!("lines {lines} count as one student, because each has the name {name}.")
        };
        self.students.iter().filter(|student| student.lines.len() > 1).map(notice).collect()
    }

    /// Returns whether every student has solved all `assigned` exercises.
    pub fn is_complete(&self, assigned: &BTreeSet<u8>) -> bool {
        self.students.iter().all(|student| assigned.is_subset(&student.solved))
    }

    /// Returns the table of students, and then the rejections.
    pub fn report(&self, assigned: &BTreeSet<u8>) -> String {
        let row = |Student { name, solved, .. }: &Student| {
            let missing = assigned - solved;
            let solved = assigned & solved;
            let score = format!("{} of {}", solved.len(), assigned.len());
            [name.clone(), score, format_ranges(solved), format_ranges(missing)]
        };
        let header = ["name", "score", "solved", "missing"].map(String::from);
        let mut rows = vec![header];
        rows.extend(self.students.iter().map(row));

        let [name_width, score_width, solved_width] =
            [0, 1, 2].map(|column| rows.iter().map(|row| row[column].width()).max().unwrap_or(0));
        let table = rows.iter().map(|[name, score, solved, missing]| {
            let padding = " ".repeat(name_width - name.width());
            format!("{name}{padding}  {score:score_width$}  {solved:solved_width$}  {missing}")
        });
        let lines = table.chain([String::new()]).chain(self.rejections.iter().cloned());
        lines.map(|line| line + "\n").collect()
    }
}

/// Formats ascending numbers, collapsing consecutive numbers into ranges such as "1-3,7".
fn format_ranges(numbers: impl IntoIterator<Item: Into<usize>>) -> String {
    let numbers: Vec<usize> = numbers.into_iter().map(Into::into).collect();
    let range = |run: &[usize]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run[0].to_string(),
    };
    let ranges: Vec<String> =
        numbers.chunk_by(|previous, next| previous + 1 == *next).map(range).collect();
    if ranges.is_empty() { "none".into() } else { ranges.join(",") }
}
