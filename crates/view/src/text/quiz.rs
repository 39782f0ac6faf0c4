//! The words of a quiz.

use locksim_analysis::quiz::{Answer, Prompt, Puzzle, Solution};
use locksim_analysis::run::Turn;
use locksim_model::Time;
use locksim_params::Subject;

use super::phrases::{about, owners, times};

/// The question.
pub fn prompt(prompt: Prompt) -> String {
    match prompt {
        Prompt::Stored => "What will be stored?".into(),
        Prompt::LastWriter => "Whose data is saved last?".into(),
        Prompt::Mails(period) => format!("How often will the e-mail of job {period} arrive?"),
        Prompt::Holder => "Who has the lock now?".into(),
    }
}

/// The words on the button of an answer.
pub fn answer_name(answer: Answer, subject: Subject) -> String {
    match (answer, subject) {
        (Answer::Client(client), Subject::Stored) => format!("{client}’s data"),
        (Answer::Client(client), Subject::Holder) => client.to_string(),
        (Answer::Both, _) => "Both".into(),
        (Answer::Once, _) => "Once".into(),
        (Answer::Repeatedly, _) => "More than once".into(),
        (Answer::Never, _) => "Never".into(),
        (Answer::Nobody, Subject::Stored) => "Nothing".into(),
        (Answer::Nobody, Subject::Holder) => "Nobody".into(),
    }
}

/// Says whether an answer is right, and why.
pub fn feedback(puzzle: &Puzzle, given: Answer) -> String {
    let [said, right] = [given, puzzle.right].map(|answer| answer_name(answer, puzzle.subject));
    match given == puzzle.right {
        true => format!("You were right. {}", solution(puzzle)),
        false => format!("“{said}” is wrong. The answer is “{right}”. {}", solution(puzzle)),
    }
}

fn solution(puzzle: &Puzzle) -> String {
    let time = |at: Time| about(at.since(Time::ZERO));
    match puzzle.why {
        Solution::NothingSaved => "No write was saved.".into(),
        Solution::Overwrote(writer, ref lost) => {
            format!("{writer} saved last, and had not read {} data.", owners(lost))
        }
        Solution::Refused(client) => format!("The storage refused {client}’s write."),
        Solution::Added(writer) => {
            format!("{writer} read what was saved before, and added its line.")
        }
        Solution::OnlyWriter(writer) => format!("Only {writer} saved anything."),
        Solution::SavedLast(writer, at) => format!("{writer} saved last, at {}.", time(at)),
        Solution::Mails(period, 0) => {
            format!("No e-mail of job {period} was accepted in this run.")
        }
        Solution::Mails(_, 1) => "The receiver took only one client’s e-mail.".into(),
        Solution::Mails(_, many) => {
            format!("The lock was free again, so the job ran {}.", times(many))
        }
        Solution::LastTurn(Some(Turn { client, span, .. })) if span.contains(puzzle.now) => {
            format!("{client} got the lock at {}, and still had it.", time(span.from))
        }
        Solution::LastTurn(Some(Turn { client, span, .. })) => {
            format!("{client} had the lock last, until {}.", time(span.to))
        }
        Solution::LastTurn(None) => "The service had not granted the lock yet.".into(),
    }
}
