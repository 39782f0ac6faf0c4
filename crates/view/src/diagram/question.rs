//! A question to the reader. The picture stops there and hides the answer.

use locksim_analysis::Run;
use locksim_analysis::quiz::Puzzle;
use locksim_model::{Ended, Time, Write};
use locksim_params::{Quiz, Subject};

use super::story::{Gap, Message, Playhead};
use crate::text::carried;
use crate::text::quiz::prompt;

/// A question, and the picture for it.
#[derive(Clone, PartialEq, Debug)]
pub struct Question {
    /// What is asked, and the answer.
    pub puzzle: Puzzle,
    /// Where the picture stops, and what is asked there.
    pub moment: Playhead,
    /// The run, without what would tell the answer.
    pub shown: Run,
}

impl Question {
    /// Asks about a run, at the moment that the quiz names, or else at the most interesting one.
    pub fn new(run: &Run, quiz: Quiz) -> Question {
        let puzzle = Puzzle::new(run, quiz);
        let message = |write: Write| Message {
            client: write.client,
            is_grant: false,
            carries: carried(&write, run.setup()),
        };
        let moment = Playhead {
            now: puzzle.now,
            beat: 0,
            caption: prompt(puzzle.prompt),
            is_intro: false,
            tells_loss: false,
            message: puzzle.flying.map(|write| (message(write), 0.78)),
            impact: 1.0,
            gap: Some(Gap { subject: puzzle.subject, from: puzzle.hidden_from }),
        };
        let shown = match puzzle.subject {
            Subject::Stored => run.clone(),
            Subject::Holder => without_lock(run.clone(), puzzle.hidden_from),
        };
        Question { puzzle, moment, shown }
    }
}

/// The run without anything that tells who has the lock from a moment on.
fn without_lock(mut run: Run, from: Time) -> Run {
    run.turns.retain(|turn| turn.span.from < from);
    for turn in &mut run.turns {
        turn.span.to = turn.span.to.min(from);
        turn.lease_over = turn.lease_over.min(from);
        // Otherwise, the words about a fault that ended the turn would name the client.
        turn.why = Some(Ended::Released);
    }
    run.keys.retain(|key| key.span.from < from);
    for key in &mut run.keys {
        key.span.to = key.span.to.min(from);
    }
    run.held_back.retain(|span| span.from < from);
    for client in run.clients.iter_mut().chain(&mut run.later) {
        client.lost = None;
        client.turn = client.turn.filter(|&turn| turn < run.turns.len());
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
    use crate::text::quiz::{answer_name, feedback};

    fn asked(link: &str) -> Question {
        let query = Query::parse(link).0;
        Question::new(&Run::of(query.run()), query.view.quiz.expect("something is asked"))
    }

    fn seconds(at: Time) -> f64 {
        at.as_micros() as f64 / 1e6
    }

    #[test]
    fn what_will_be_stored_is_asked_while_the_last_write_is_on_its_way() {
        let asked = |link: &str| {
            let Question { puzzle: Puzzle { answers, right, .. }, moment, .. } = asked(link);
            (answers.len(), answer_name(right, Subject::Stored), seconds(moment.now) > 8.0)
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
            let question = asked(&format!("quiz=stored&workload={link}"));
            assert!(
                question.puzzle.right == right && question.puzzle.answers.contains(&right),
                "{link}"
            );
        }
    }

    #[test]
    fn the_reader_is_told_right_or_wrong_and_why() {
        let told = |link| {
            feedback(&asked(link).puzzle, Answer::Client(ClientId::B)).replace('\u{a0}', " ")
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
        let Question { puzzle: Puzzle { answers, right, .. }, moment, shown, .. } =
            asked("quiz=holder");
        assert_eq!(answers.len(), 3);
        assert_eq!(right, Answer::Nobody);
        assert!(seconds(moment.now) > 8.0);
        assert_eq!(shown.turns.len(), 1);
        let at = asked("quiz=holder~5.8");
        assert_eq!(at.puzzle.right.word(Subject::Holder), "B");
        assert_eq!(seconds(at.moment.now), 5.8);
    }
}
