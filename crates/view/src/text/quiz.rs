//! The words of a quiz.

use locksim_analysis::quiz::{Answer, Prompt, QuizQuestion, Solution};
use locksim_analysis::run::Tenure;
use locksim_model::Time;
use locksim_params::QuizSubject;

use super::phrases::{format_approx, format_times, join_possessives};

/// The question.
pub fn prompt_text(prompt: Prompt) -> String {
    match prompt {
        Prompt::StoredData => "What will be stored?".into(),
        Prompt::LastWriter => "Whose data is saved last?".into(),
        Prompt::EmailCount(period) => format!("How often will the e-mail of job {period} arrive?"),
        Prompt::Holder => "Who has the lock now?".into(),
    }
}

/// The words on the button of an answer.
pub fn answer_label(answer: Answer, subject: QuizSubject) -> String {
    match (answer, subject) {
        (Answer::Client(client), QuizSubject::Stored) => format!("{client}’s data"),
        (Answer::Client(client), QuizSubject::Holder) => client.to_string(),
        (Answer::Both, _) => "Both".into(),
        (Answer::Once, _) => "Once".into(),
        (Answer::Repeatedly, _) => "More than once".into(),
        (Answer::Never, _) => "Never".into(),
        (Answer::Nobody, QuizSubject::Stored) => "Nothing".into(),
        (Answer::Nobody, QuizSubject::Holder) => "Nobody".into(),
    }
}

/// Says whether an answer is right, and why.
pub fn feedback(puzzle: &QuizQuestion, given: Answer) -> String {
    let [said, right] =
        [given, puzzle.correct_answer].map(|answer| answer_label(answer, puzzle.subject));
    match given == puzzle.correct_answer {
        true => format!("You were right. {}", explain_solution(puzzle)),
        false => {
            format!("“{said}” is wrong. The answer is “{right}”. {}", explain_solution(puzzle))
        }
    }
}

fn explain_solution(puzzle: &QuizQuestion) -> String {
    let time = |at: Time| format_approx(at.since(Time::ZERO));
    match puzzle.solution {
        Solution::NothingWritten => "No write was saved.".into(),
        Solution::Overwrote(writer, ref lost) => {
            format!("{writer} saved last, and had not read {} data.", join_possessives(lost))
        }
        Solution::Rejected(client) => format!("The storage refused {client}’s write."),
        Solution::Appended(writer) => {
            format!("{writer} read what was saved before, and added its line.")
        }
        Solution::OnlyWriter(writer) => format!("Only {writer} saved anything."),
        Solution::WroteLast(writer, at) => format!("{writer} saved last, at {}.", time(at)),
        Solution::EmailCount(period, 0) => {
            format!("No e-mail of job {period} was accepted in this run.")
        }
        Solution::EmailCount(_, 1) => "The receiver took only one client’s e-mail.".into(),
        Solution::EmailCount(_, many) => {
            format!("The lock was free again, so the job ran {}.", format_times(many))
        }
        Solution::LastTenure(Some(Tenure { client, span, .. })) if span.contains(puzzle.now) => {
            format!("{client} got the lock at {}, and still had it.", time(span.from))
        }
        Solution::LastTenure(Some(Tenure { client, span, .. })) => {
            format!("{client} had the lock last, until {}.", time(span.to))
        }
        Solution::LastTenure(None) => "The service had not granted the lock yet.".into(),
    }
}
