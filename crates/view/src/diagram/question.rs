//! A question to the reader. The picture stops there and hides the answer.

use locksim_analysis::Run;
use locksim_analysis::quiz::QuizQuestion;
use locksim_model::{LockEndReason, Time, Write};
use locksim_params::{Quiz, QuizSubject};

use super::story::{AnswerMask, InFlightMessage, Playhead};
use crate::text::quiz::prompt_text;
use crate::text::token_or_version;

/// A question, and the picture for it.
#[derive(Clone, PartialEq, Debug)]
pub struct Question {
    /// What is asked, and the answer.
    pub puzzle: QuizQuestion,
    /// Where the picture stops, and what is asked there.
    pub playhead: Playhead,
    /// The run, without what would tell the answer.
    pub redacted_run: Run,
}

impl Question {
    /// Asks about a run, at the moment that the quiz names, or else at the most interesting one.
    pub fn new(run: &Run, quiz: Quiz) -> Question {
        let puzzle = QuizQuestion::new(run, quiz);
        let message = |write: Write| InFlightMessage {
            client: write.client,
            is_grant: false,
            label: token_or_version(&write, run.setup()),
        };
        let playhead = Playhead {
            now: puzzle.now,
            keyframe: 0,
            caption: prompt_text(puzzle.prompt),
            is_intro: false,
            describes_loss: false,
            message: puzzle.in_flight_write.map(|write| (message(write), 0.78)),
            impact_progress: 1.0,
            mask: Some(AnswerMask { subject: puzzle.subject, from: puzzle.hidden_from }),
        };
        let redacted_run = match puzzle.subject {
            QuizSubject::Stored => run.clone(),
            QuizSubject::Holder => redact_holder(run.clone(), puzzle.hidden_from),
        };
        Question { puzzle, playhead, redacted_run }
    }
}

/// The run without anything that tells who has the lock from a moment on.
fn redact_holder(mut run: Run, from: Time) -> Run {
    run.tenures.retain(|turn| turn.span.from < from);
    for turn in &mut run.tenures {
        turn.span.to = turn.span.to.min(from);
        turn.lease_expired_at = turn.lease_expired_at.min(from);
        // Otherwise, the words about a fault that ended the turn would name the client.
        turn.end_reason = Some(LockEndReason::Released);
    }
    run.keys.retain(|key| key.span.from < from);
    for key in &mut run.keys {
        key.span.to = key.span.to.min(from);
    }
    run.lock_delays.retain(|span| span.from < from);
    for client in run.first_attempts.iter_mut().chain(&mut run.later_attempts) {
        client.lock_lost_at = None;
        client.tenure = client.tenure.filter(|&turn| turn < run.tenures.len());
    }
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

    fn parse_question(link: &str) -> Question {
        let query = Query::parse(link).0;
        Question::new(&Run::of(query.run()), query.view.quiz.expect("something is asked"))
    }

    fn seconds(at: Time) -> f64 {
        at.as_micros() as f64 / 1e6
    }

    #[test]
    fn what_will_be_stored_is_asked_while_the_last_write_is_on_its_way() {
        let asked = |link: &str| {
            let Question { puzzle: QuizQuestion { choices, correct_answer, .. }, playhead, .. } =
                parse_question(link);
            (
                choices.len(),
                answer_label(correct_answer, QuizSubject::Stored),
                seconds(playhead.now) > 8.0,
            )
        };
        assert_eq!(asked("quiz=stored"), (4, "A’s data".into(), true));
        assert_eq!(asked("storage=fencing&quiz=stored"), (4, "B’s data".into(), true));
        assert_eq!(asked("pause=3&quiz=stored"), (4, "Both".into(), false));
    }

    #[test]
    fn a_job_is_asked_about_its_e_mail_and_a_leader_about_who_writes_last() {
        for (link, right) in [
            ("cron&scenario=late", Answer::Repeatedly),
            ("cron&scenario=late&storage=idempotent", Answer::Once),
            ("cron&scenario=crash", Answer::Never),
            ("leader&scenario=crash", Answer::Client(ClientId::B)),
            ("leader&scenario=outage&lease=30", Answer::Client(ClientId::A)),
        ] {
            let question = parse_question(&format!("quiz=stored&workload={link}"));
            assert!(
                question.puzzle.correct_answer == right && question.puzzle.choices.contains(&right),
                "{link}"
            );
        }
    }

    #[test]
    fn the_reader_is_told_right_or_wrong_and_why() {
        let told = |link| {
            feedback(&parse_question(link).puzzle, Answer::Client(ClientId::B))
                .replace('\u{a0}', " ")
        };
        let wrong = "“B’s data” is wrong. The answer is “A’s data”. A saved last, and had not read B’s data.";
        assert_eq!(told("quiz=stored"), wrong);
        assert_eq!(
            told("storage=fencing&quiz=stored"),
            "You were right. The storage refused A’s write."
        );
        assert!(told("quiz=holder").ends_with("“Nobody”. B had the lock last, until 6.2 s."));
    }

    #[test]
    fn who_has_the_lock_is_asked_when_somebody_wakes_up_without_it() {
        let Question {
            puzzle: QuizQuestion { choices, correct_answer, .. },
            playhead,
            redacted_run,
            ..
        } = parse_question("quiz=holder");
        assert_eq!(choices.len(), 3);
        assert_eq!(correct_answer, Answer::Nobody);
        assert!(seconds(playhead.now) > 8.0);
        assert_eq!(redacted_run.tenures.len(), 1);
        let at = parse_question("quiz=holder~5.8");
        assert_eq!(at.puzzle.correct_answer.keyword(QuizSubject::Holder), "B");
        assert_eq!(seconds(at.playhead.now), 5.8);
    }
}
