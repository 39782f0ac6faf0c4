//! Quiz questions. The diagram shows the run up to the time of the question and hides the answer.

use locksim_analysis::Run;
use locksim_analysis::quiz::QuizQuestion;
use locksim_model::Time;
use locksim_model::causes::Causes;
use locksim_model::event::{LockEndReason, Write};
use locksim_params::{Quiz, QuizSubject};

use super::story::{AnswerMask, InFlightMessage, Playhead};
use crate::text::quiz::prompt_text;
use crate::text::token_or_version;

/// A quiz question and the state needed to draw its diagram.
#[derive(Clone, PartialEq, Debug)]
pub struct Question {
    /// The prompt, choices and correct answer.
    pub puzzle: QuizQuestion,
    /// The playback position at which the question is asked. Its caption is the prompt.
    pub playhead: Playhead,
    /// The run, with everything that would reveal the answer removed.
    pub redacted_run: Run,
}

impl Question {
    /// Creates a question at the time that `quiz` specifies, or else at the most interesting time.
    pub fn new(run: &Run, quiz: Quiz) -> Question {
        let puzzle = QuizQuestion::new(run, quiz);
        let message = |write: Write| InFlightMessage {
            client: write.client,
            is_grant: false,
            label: token_or_version(&write, run.setup()),
        };
        let playhead = Playhead {
            message: puzzle.in_flight_write.map(|write| (message(write), 0.78)),
            mask: Some(AnswerMask { subject: puzzle.subject, from: puzzle.hidden_from }),
            ..Playhead::new(puzzle.now, prompt_text(puzzle.prompt))
        };
        let redacted_run = match puzzle.subject {
            QuizSubject::Stored | QuizSubject::Loss => run.clone(),
            QuizSubject::Holder => redact_holder(run.clone(), puzzle.hidden_from),
        };
        Question { puzzle, playhead, redacted_run }
    }
}

/// Removes everything that reveals the lock holder at or after `from`.
fn redact_holder(mut run: Run, from: Time) -> Run {
    run.tenures.retain(|tenure| tenure.span.from < from);
    for tenure in &mut run.tenures {
        tenure.span.to = tenure.span.to.min(from);
        tenure.lease_expired_at = tenure.lease_expired_at.min(from);
        // Otherwise, the bar would show how the tenure ends.
        tenure.end = None;
        tenure.end_reason = Some(LockEndReason::Released);
    }
    run.keys.retain(|key| key.span.from < from);
    for key in &mut run.keys {
        key.span.to = key.span.to.min(from);
    }
    run.lock_delays.retain(|span| span.from < from);
    for client in run.first_attempts.iter_mut().chain(&mut run.later_attempts) {
        client.lock_lost_at = None;
        client.tenure = client.tenure.filter(|&tenure| tenure < run.tenures.len());
    }
    for fault in &mut run.service_faults {
        fault.removes_key = false;
    }
    run.trace.causes = Causes::default();
    run.lease_overlap = None;
    run.work_overlaps.clear();
    run
}

#[cfg(test)]
mod tests {
    use locksim_analysis::quiz::Answer;
    use locksim_model::ClientId;
    use locksim_params::Query;

    use super::*;
    use crate::text::quiz::{answer_label, feedback};

    fn parse_question(query: &str) -> Question {
        let query = Query::parse(query).0;
        Question::new(&Run::of(query.run()), query.view.quiz.expect("the query has a quiz"))
    }

    fn seconds(at: Time) -> f64 {
        at.as_micros() as f64 / 1e6
    }

    #[test]
    fn stored_quiz_stops_while_last_write_is_in_flight() {
        let summarize = |query: &str| {
            let Question { puzzle: QuizQuestion { choices, correct_answer, .. }, playhead, .. } =
                parse_question(query);
            (
                choices.len(),
                answer_label(correct_answer, QuizSubject::Stored),
                seconds(playhead.now.at) > 8.0,
            )
        };
        assert_eq!(summarize("quiz=stored"), (4, "A’s data".into(), true));
        assert_eq!(summarize("storage=fencing&quiz=stored"), (4, "B’s data".into(), true));
        assert_eq!(summarize("pause=3&quiz=stored"), (4, "Both".into(), false));
    }

    #[test]
    fn stored_quiz_asks_about_email_for_jobs_and_last_writer_for_leaders() {
        for (query, expected) in [
            ("cron&scenario=late", Answer::Repeatedly),
            ("cron&scenario=late&storage=idempotent", Answer::Once),
            ("cron&scenario=crash", Answer::Never),
            ("leader&scenario=crash", Answer::Client(ClientId::B)),
            ("leader&scenario=outage&lease=30", Answer::Client(ClientId::A)),
        ] {
            let question = parse_question(&format!("quiz=stored&workload={query}"));
            assert!(
                question.puzzle.correct_answer == expected
                    && question.puzzle.choices.contains(&expected),
                "{query}"
            );
        }
    }

    #[test]
    fn loss_quiz_tells_rejected_write_from_lost_one() {
        let answer = |query| parse_question(query).puzzle.correct_answer;
        assert_eq!(answer("storage=fencing&quiz=loss"), Answer::No);
        assert_eq!(answer("storage=fencing&pause=5.2&quiz=loss"), Answer::Yes);
        assert_eq!(answer("workload=cron&scenario=late&quiz=loss"), Answer::Repeatedly);
    }

    #[test]
    fn feedback_grades_and_explains_answer() {
        let feedback_for = |query| {
            feedback(&parse_question(query).puzzle, Answer::Client(ClientId::B))
                .replace('\u{a0}', " ")
        };
        let wrong = "“B’s data” is incorrect. The answer is “A’s data”. Client A wrote last, without having read B’s data.";
        assert_eq!(feedback_for("quiz=stored"), wrong);
        assert_eq!(
            feedback_for("storage=fencing&quiz=stored"),
            "Correct. Storage rejected A’s write."
        );
        assert!(
            feedback_for("quiz=holder")
                .ends_with("“Nobody”. Client B was the last holder, until 6.2 s.")
        );
    }

    #[test]
    fn holder_quiz_stops_when_client_resumes_without_lock() {
        let Question {
            puzzle: QuizQuestion { choices, correct_answer, .. },
            playhead,
            redacted_run,
            ..
        } = parse_question("quiz=holder");
        assert_eq!(choices.len(), 3);
        assert_eq!(correct_answer, Answer::Nobody);
        assert!(seconds(playhead.now.at) > 8.0);
        assert_eq!(redacted_run.tenures.len(), 1);
        let at = parse_question("quiz=holder~5.8");
        assert_eq!(at.puzzle.correct_answer.keyword(QuizSubject::Holder), "B");
        assert_eq!(seconds(at.playhead.now.at), 5.8);
    }
}
