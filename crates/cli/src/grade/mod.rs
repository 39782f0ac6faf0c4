//! The `locksim grade` command, which prints one row per student.

mod gradebook;
mod header;
mod homework;
mod links;
mod marks;

use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;
use std::process::ExitCode;

use locksim_view::course::{EXERCISES, Exercise};

use self::gradebook::Gradebook;
use self::homework::Homework;
use crate::input::read_text;
use crate::output::{print_message, replace_nbsp, text_output, write_output};
use crate::parallel;

/// The size of the largest file, in megabytes.
const MAX_MEGABYTES: usize = 32;

/// Grades the submissions in `file`. `assigned` lists the exercises that count, and an empty list
/// means all of them.
pub fn grade(file: &Path, assigned: &[u8]) -> ExitCode {
    let homework = match parallel::init().and_then(|()| read(file)) {
        Ok(homework) => homework,
        Err(message) => {
            print_message(&format!("error: {message}"));
            return ExitCode::FAILURE;
        }
    };
    let assigned: BTreeSet<u8> = match assigned {
        [] => (1..).take(EXERCISES.len()).collect(),
        numbers => numbers.iter().copied().collect(),
    };

    let gradebook = Gradebook::of(&homework.rows);
    for notice in homework.notices.iter().chain(&gradebook.notices()) {
        print_message(&format!("notice: {notice}"));
    }
    let printed = write_output(text_output(&replace_nbsp(&gradebook.report(&assigned))));
    if gradebook.is_complete(&assigned) { printed } else { ExitCode::FAILURE }
}

/// Parses and validates an exercise number.
pub fn parse_exercise_number(text: &str) -> Result<u8, String> {
    let number = text.parse().ok().filter(|number| Exercise::by_number(*number).is_ok());
    number.ok_or(format!("Expected 1 to {}.", EXERCISES.len()))
}

fn read(file: &Path) -> Result<Homework, String> {
    let name = file.display();
    let text = File::open(file)
        .and_then(|file| read_text(file, MAX_MEGABYTES << 20))
        .map_err(|error| format!("cannot read {name}: {error}"))?
        .ok_or_else(|| format!("{name} is longer than {MAX_MEGABYTES} MB. Split it."))?;
    if text.contains('\0') {
        return Err(format!(
            "{name} is binary, UTF-32, or UTF-16 without a byte order mark. Save it as CSV or \
            plain text, in UTF-8."
        ));
    }

    // Files that were concatenated have a byte order mark each.
    let homework = Homework::parse(&text.replace('\u{feff}', ""))
        .map_err(|error| format!("{name}: {error}"))?;
    if homework.rows.iter().all(|row| row.queries.is_empty()) {
        return Err(format!("{name} contains no URL with an exercise= key"));
    }
    Ok(homework)
}
