//! `locksim grade`: a row for each student.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::ExitCode;

use locksim_view::course::{EXERCISES, Exercise, Grade, Grading, Submission, parse_submissions};

use super::{replace_nbsp, text_output, write_output};

/// What stands for a student whose links have no name before them.
const UNNAMED_STUDENT: &str = "(no name)";

/// Grades a file. `assigned` are the numbers of the exercises that count; none stands for all.
pub fn grade(file: &Path, assigned: &[u8]) -> ExitCode {
    let text = match std::fs::read(file) {
        Ok(bytes) => String::from_utf8_lossy(&bytes).replace('\u{feff}', ""),
        Err(error) => return fail(&format!("cannot read {}: {error}", file.display())),
    };
    let submissions = parse_submissions(&text);
    if submissions.is_empty() {
        return fail(&format!("{} has no link with exercise= in it", file.display()));
    }
    let assigned: BTreeSet<u8> = match assigned {
        [] => (1..).take(EXERCISES.len()).collect(),
        some => some.iter().copied().collect(),
    };

    let mut class = Gradebook::default();
    submissions.iter().for_each(|submission| class.add(submission));
    let printed = write_output(text_output(&class.report(&assigned)));
    let is_complete = class.students.iter().all(|(_, solved)| assigned.is_subset(solved));
    if is_complete { printed } else { ExitCode::FAILURE }
}

/// Reads the number of an exercise.
pub fn parse_exercise_number(text: &str) -> Result<u8, String> {
    let number = text.parse().ok().filter(|number| Exercise::by_number(*number).is_ok());
    number.ok_or(format!("it takes 1 to {}", EXERCISES.len()))
}

fn fail(why: &str) -> ExitCode {
    eprintln!("error: {why}");
    ExitCode::FAILURE
}

/// The results so far.
#[derive(Default)]
struct Gradebook {
    /// Each name with the exercises that are solved, in the order of the file.
    students: Vec<(String, BTreeSet<u8>)>,
    /// A line about each link that does not count.
    rejections: Vec<String>,
    /// A class hands in the same links many times, and some take a long search.
    grade_cache: BTreeMap<String, Grade>,
}

impl Gradebook {
    fn add(&mut self, submission: &Submission) {
        let name =
            if submission.student.is_empty() { UNNAMED_STUDENT } else { &submission.student };
        let known = self.students.iter().position(|(other, _)| other == name);
        let row = known.unwrap_or_else(|| {
            self.students.push((name.into(), BTreeSet::new()));
            self.students.len() - 1
        });
        match self.evaluate(submission) {
            Ok(exercise) => self.students[row].1.extend([exercise]),
            Err(why) => self.rejections.push(format!("line {} ({name}): {why}", submission.line)),
        }
    }

    /// The exercise that a link solves, or why it solves none.
    fn evaluate(&mut self, submission: &Submission) -> Result<u8, String> {
        let answer = submission.answer.clone()?;
        let (number, link) = (answer.view.exercise, answer.print());
        let exercise = Exercise::by_number(number)?;
        let grade = self
            .grade_cache
            .entry(link)
            .or_insert_with(|| Grading::new(exercise, &answer).finish());
        match grade.is_solved {
            true => Ok(number),
            false => Err(format!("exercise {number}: {} {}", grade.title, grade.reason)),
        }
    }

    fn report(&self, assigned: &BTreeSet<u8>) -> String {
        let row = |(name, solved): &(String, BTreeSet<u8>)| {
            let (solved, missing) = (assigned & solved, assigned - solved);
            let score = format!("{} of {}", solved.len(), assigned.len());
            [name.clone(), score, format_ranges(&solved), format_ranges(&missing)]
        };
        let head = ["name", "score", "solved", "missing"].map(String::from);
        let rows: Vec<[String; 4]> =
            [head].into_iter().chain(self.students.iter().map(row)).collect();
        let [names, scores, lists] = [0, 1, 2]
            .map(|column| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0));
        let table = rows.iter().map(|[name, score, solved, missing]| {
            format!("{name:names$}  {score:scores$}  {solved:lists$}  {missing}")
        });
        let lines = table.chain([String::new()]).chain(self.rejections.iter().cloned());
        // Students wrote this text, and it goes to a terminal.
        lines.map(|line| replace_nbsp(&line).replace(char::is_control, " ") + "\n").collect()
    }
}

/// Numbers with their runs shortened: "1-3,7".
fn format_ranges(numbers: &BTreeSet<u8>) -> String {
    let numbers: Vec<u8> = numbers.iter().copied().collect();
    let range = |run: &[u8]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run[0].to_string(),
    };
    let ranges: Vec<String> = numbers.chunk_by(|one, next| one + 1 == *next).map(range).collect();
    if ranges.is_empty() { "none".into() } else { ranges.join(",") }
}
