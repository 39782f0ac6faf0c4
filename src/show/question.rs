//! A question to the reader. The picture stops there and hides the answer.

use super::phrases::{about, carried, owners, times};
use super::run::{Arrival, Run};
use super::story::{Message, Moment};
use crate::link::{Quiz, Subject};
use crate::sim::{ClientId, Duration, Ended, Time, WorkloadKind};

/// A question about a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Question {
    /// What it is about.
    pub subject: Subject,
    /// What can be answered.
    pub answers: Vec<Answer>,
    /// The right answer.
    pub right: Answer,
    /// Why it is right.
    why: String,
    /// Where the picture stops, and what is asked there.
    pub moment: Moment,
    /// The run, without what would tell the answer.
    pub shown: Run,
}

/// What can be answered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Answer {
    /// A client, or its data.
    Client(ClientId),
    /// The data of both clients.
    Both,
    /// Nobody, or no data at all.
    Nobody,
    /// An e-mail arrives once.
    Once,
    /// It arrives more than once.
    Repeatedly,
    /// It does not arrive.
    Never,
}

/// What a picture leaves open.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Gap {
    /// The lane with the gap.
    pub subject: Subject,
    /// When it begins.
    pub from: Time,
}

impl Answer {
    /// The word for it in a message to the page around a figure.
    pub fn word(self, subject: Subject) -> String {
        match (self, subject) {
            (Answer::Client(client), _) => client.to_string(),
            (Answer::Both, _) => "both".into(),
            (Answer::Once, _) => "once".into(),
            (Answer::Repeatedly, _) => "repeatedly".into(),
            (Answer::Never, _) => "never".into(),
            (Answer::Nobody, Subject::Stored) => "empty".into(),
            (Answer::Nobody, Subject::Holder) => "nobody".into(),
        }
    }

    /// The words on its button.
    pub fn says(self, subject: Subject) -> String {
        match (self, subject) {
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
}

impl Question {
    /// Asks about a run, at the moment that the quiz names, or else at the most interesting one.
    pub fn new(run: &Run, quiz: Quiz) -> Question {
        let at = quiz.at.map(|at| (Time::ZERO + at).min(run.end));
        match quiz.subject {
            Subject::Stored => match run.workload() {
                WorkloadKind::Update => Question::stored(run, at),
                WorkloadKind::Cron => Question::sent(run, at),
                WorkloadKind::Leader => Question::last_writer(run, at),
            },
            Subject::Holder => Question::holder(run, at),
        }
    }

    /// Says whether an answer is right, and why.
    pub fn feedback(&self, given: Answer) -> String {
        let [said, right] = [given, self.right].map(|answer| answer.says(self.subject));
        match given == self.right {
            true => format!("You were right. {}", self.why),
            false => format!("“{said}” is wrong. The answer is “{right}”. {}", self.why),
        }
    }

    /// The moment from which the story would give the answer away.
    pub fn hidden_from(&self) -> Time {
        self.moment.gap.map_or(self.moment.now, |gap| gap.from)
    }

    /// Asks what the storage has in the end. If no moment is given, it asks while the last write
    /// that matters is on its way.
    fn stored(run: &Run, at: Option<Time>) -> Question {
        let arrivals = run.arrivals();
        let last = arrivals.iter().rfind(|write| write.is_decisive).or(arrivals.last());
        let (now, message) = match (at, last) {
            (Some(at), _) => (at, None),
            (None, None) => (run.end, None),
            (None, Some(Arrival { at, write, is_slow: true, .. })) => {
                let route = at.since(write.sent).as_micros() * 17 / 20;
                (write.sent + Duration::from_micros(route), None)
            }
            (None, Some(Arrival { write, .. })) => {
                let carries = carried(write, run.setup());
                let message = Message { client: write.client, is_grant: false, carries };
                (write.sent, Some((message, 0.78)))
            }
        };
        let two = run.clients.len() == 2;
        let right = match run.saved.last() {
            None => Answer::Nobody,
            Some(saved) if two && saved.parts.len() > 1 => Answer::Both,
            Some(saved) => Answer::Client(saved.write.client),
        };
        let says = if two { "What will be stored?" } else { "Whose data is saved last?" };
        let mut answers: Vec<Answer> = run.setup().client_ids().map(Answer::Client).collect();
        answers.extend(two.then_some(Answer::Both));
        answers.push(Answer::Nobody);
        let gap = Gap { subject: Subject::Stored, from: now };
        let moment = Moment { message, ..moment(says, now, gap) };
        Question {
            subject: Subject::Stored,
            answers,
            right,
            why: why_stored(run),
            moment,
            shown: run.clone(),
        }
    }

    /// Asks how often the e-mail of a job arrives: of the one that is due at the moment, or else of
    /// the first that goes wrong.
    fn sent(run: &Run, at: Option<Time>) -> Question {
        let job = match at {
            Some(at) => run.jobs.iter().rfind(|job| job.due <= at),
            None => run.jobs.iter().find(|job| job.sent > 1 || job.is_missed),
        };
        let Some(job) = job.or(run.jobs.first()) else {
            return Question::stored(run, at);
        };
        let begun = run.tries().filter(|it| it.period == Some(job.period)).filter_map(|it| it.got);
        let now = at.or(begun.min()).unwrap_or(job.due);
        let (right, why) = match job.sent {
            0 => (
                Answer::Never,
                format!("No e-mail of job {} was accepted in this run.", job.period),
            ),
            1 => (Answer::Once, "The receiver took only one client’s e-mail.".into()),
            many => (
                Answer::Repeatedly,
                format!("The lock was free again, so the job ran {}.", times(many)),
            ),
        };
        let says = format!("How often will the e-mail of job {} arrive?", job.period);
        let (subject, answers) =
            (Subject::Stored, vec![Answer::Never, Answer::Once, Answer::Repeatedly]);
        let moment = moment(&says, now, Gap { subject, from: now });
        Question { subject, answers, right, why, moment, shown: run.clone() }
    }

    /// Asks which leader writes last. If no moment is given, it asks when the trouble begins.
    fn last_writer(run: &Run, at: Option<Time>) -> Question {
        let spans = run.service_faults.iter().map(|fault| &fault.span).chain(&run.idle);
        let now = at.or(spans.map(|span| span.from).min()).unwrap_or_default();
        let (right, why) = match run.saved.last() {
            Some(last) => (
                Answer::Client(last.write.client),
                format!(
                    "{} saved last, at {}.",
                    last.write.client,
                    about(last.at.since(Time::ZERO))
                ),
            ),
            None => (Answer::Nobody, why_stored(run)),
        };
        let answers =
            run.setup().client_ids().map(Answer::Client).chain([Answer::Nobody]).collect();
        let subject = Subject::Stored;
        let moment = moment("Whose data is saved last?", now, Gap { subject, from: now });
        Question { subject, answers, right, why, moment, shown: run.clone() }
    }

    /// Asks who has the lock. Some client may still believe in a lock that it has lost.
    fn holder(run: &Run, at: Option<Time>) -> Question {
        let now = at.unwrap_or_else(|| {
            let mistaken = run.tries().find_map(|client| {
                let lost = client.lost?;
                // A frozen client believes nothing until it wakes up.
                let woke = client.freezes.iter().map(|freeze| freeze.to);
                Some(woke.filter(|&woke| woke > lost && woke < run.end).max().unwrap_or(lost))
            });
            let last = run.turns.last().map_or(Time::ZERO, |turn| turn.span.from);
            mistaken.unwrap_or(last)
        });
        let holder = run.turns.iter().find(|turn| turn.span.contains(now));
        let right = holder.map_or(Answer::Nobody, |turn| Answer::Client(turn.client));
        let is_mistaken = |client: &&super::run::ClientAttempt| {
            client.lost.is_some_and(|lost| lost <= now) && now <= client.done
        };
        let mistaken = run.tries().filter(is_mistaken);
        let over = mistaken.filter_map(|it| it.turn).map(|turn| run.turns[turn].lease_over).min();
        let began = run.turns.iter().rfind(|turn| turn.span.from <= now);
        let began = began.map_or(Time::ZERO, |turn| turn.span.from);
        let from = over.unwrap_or(began).min(now);
        let mut answers: Vec<Answer> = run.setup().client_ids().map(Answer::Client).collect();
        answers.push(Answer::Nobody);
        let gap = Gap { subject: Subject::Holder, from };
        let moment = moment("Who has the lock now?", now, gap);
        let shown = without_lock(run.clone(), from);
        Question {
            subject: Subject::Holder,
            answers,
            right,
            why: why_held(run, now),
            moment,
            shown,
        }
    }
}

fn why_stored(run: &Run) -> String {
    let Some(last) = run.saved.last() else {
        return "No write was saved.".into();
    };
    let writer = last.write.client;
    let refused = run.refused.iter().rfind(|refused| !last.parts.contains(&refused.write.client));
    let mut lost = run.losers();
    lost.retain(|client| !last.parts.contains(client));
    match refused {
        _ if !lost.is_empty() => {
            format!("{writer} saved last, and had not read {} data.", owners(&lost))
        }
        Some(refused) => format!("The storage refused {}’s write.", refused.write.client),
        None if last.parts.len() > 1 => {
            format!("{writer} read what was saved before, and added its line.")
        }
        None => format!("Only {writer} saved anything."),
    }
}

fn why_held(run: &Run, now: Time) -> String {
    let time = |at: Time| about(at.since(Time::ZERO));
    let held = run.turns.iter().find(|turn| turn.span.contains(now));
    match (held, run.turns.iter().rfind(|turn| turn.span.to <= now)) {
        (Some(turn), _) => {
            format!("{} got the lock at {}, and still had it.", turn.client, time(turn.span.from))
        }
        (None, Some(turn)) => {
            format!("{} had the lock last, until {}.", turn.client, time(turn.span.to))
        }
        (None, None) => "The service had not granted the lock yet.".into(),
    }
}

fn moment(says: &str, now: Time, gap: Gap) -> Moment {
    Moment {
        now,
        beat: 0,
        caption: says.into(),
        is_intro: false,
        message: None,
        impact: 1.0,
        gap: Some(gap),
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
    run
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::Query;

    fn asked(link: &str) -> Question {
        let query = Query::parse(link).0;
        Question::new(&Run::of(query.params), query.view.quiz.expect("something is asked"))
    }

    fn seconds(at: Time) -> f64 {
        at.as_micros() as f64 / 1e6
    }

    #[test]
    fn what_will_be_stored_is_asked_while_the_last_write_is_on_its_way() {
        let asked = |link: &str| {
            let Question { answers, right, moment, .. } = asked(link);
            (answers.len(), right.says(Subject::Stored), seconds(moment.now) > 8.0)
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
            assert!(question.right == right && question.answers.contains(&right), "{link}");
        }
    }

    #[test]
    fn the_reader_is_told_right_or_wrong_and_why() {
        let told = |link| asked(link).feedback(Answer::Client(ClientId::B)).replace('\u{a0}', " ");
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
        let Question { answers, right, moment, shown, .. } = asked("quiz=holder");
        assert_eq!(answers.len(), 3);
        assert_eq!(right, Answer::Nobody);
        assert!(seconds(moment.now) > 8.0);
        assert_eq!(shown.turns.len(), 1);
        let at = asked("quiz=holder~5.8");
        assert_eq!(at.right.word(Subject::Holder), "B");
        assert_eq!(seconds(at.moment.now), 5.8);
    }
}
