//! A question about a run, its right answer, and why that is right.

use locksim_model::{ClientId, Period, Time, Write};
use locksim_params::{Quiz, QuizSubject};

use super::run::{Run, Tenure, WriteArrival};

/// A question about a run.
#[derive(Clone, PartialEq, Debug)]
pub struct QuizQuestion {
    /// The lane that has the answer.
    pub subject: QuizSubject,
    /// What is asked.
    pub prompt: Prompt,
    /// When it is asked.
    pub now: Time,
    /// From when on that lane would give the answer away.
    pub hidden_from: Time,
    /// A write that is sent just then.
    pub in_flight_write: Option<Write>,
    /// What can be answered.
    pub choices: Vec<Answer>,
    /// The right answer.
    pub correct_answer: Answer,
    /// Why it is right.
    pub solution: Solution,
}

/// What is asked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Prompt {
    /// Whose lines the storage has in the end.
    StoredData,
    /// Whose write is the last that the storage takes.
    LastWriter,
    /// How often the e-mail of this period arrives.
    EmailCount(Period),
    /// Who has the lock just then.
    Holder,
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

/// Why an answer is right.
#[derive(Clone, PartialEq, Debug)]
pub enum Solution {
    /// The storage took no write.
    NothingWritten,
    /// The last writer had not read the data of these clients.
    Overwrote(ClientId, Vec<ClientId>),
    /// The storage refused this client.
    Rejected(ClientId),
    /// The last writer had read the other lines.
    Appended(ClientId),
    /// Only this client saved.
    OnlyWriter(ClientId),
    /// This leader saved last, at this time.
    WroteLast(ClientId, Time),
    /// So many e-mails of this period arrived.
    EmailCount(Period, usize),
    /// This is the last turn that has begun, if any has.
    LastTenure(Option<Tenure>),
}

impl Answer {
    /// The word for it in a message to the page around a figure.
    pub fn keyword(self, subject: QuizSubject) -> String {
        match (self, subject) {
            (Answer::Client(client), _) => client.to_string(),
            (Answer::Both, _) => "both".into(),
            (Answer::Once, _) => "once".into(),
            (Answer::Repeatedly, _) => "repeatedly".into(),
            (Answer::Never, _) => "never".into(),
            (Answer::Nobody, QuizSubject::Stored) => "empty".into(),
            (Answer::Nobody, QuizSubject::Holder) => "nobody".into(),
        }
    }
}

impl QuizQuestion {
    /// Asks about a run, at the moment that the quiz names, or else at the most interesting one.
    pub fn new(run: &Run, quiz: Quiz) -> QuizQuestion {
        let at = quiz.at.map(|at| (Time::ZERO + at).min(run.end));
        match quiz.subject {
            QuizSubject::Holder => holder_question(run, at),
            QuizSubject::Stored if run.workload().is_leader() => last_writer_question(run, at),
            QuizSubject::Stored => {
                email_count_question(run, at).unwrap_or_else(|| stored_data_question(run, at))
            }
        }
    }

    /// A question about the storage, whose answer is one of the clients or nobody.
    fn about_storage(
        run: &Run,
        prompt: Prompt,
        now: Time,
        correct_answer: Answer,
        solution: Solution,
    ) -> QuizQuestion {
        let choices =
            run.setup().client_ids().map(Answer::Client).chain([Answer::Nobody]).collect();
        QuizQuestion {
            subject: QuizSubject::Stored,
            prompt,
            now,
            hidden_from: now,
            in_flight_write: None,
            choices,
            correct_answer,
            solution,
        }
    }
}

/// Asks what the storage has in the end. If no moment is given, it asks while the last write that
/// matters is on its way.
fn stored_data_question(run: &Run, at: Option<Time>) -> QuizQuestion {
    let arrivals = run.arrivals();
    let last = arrivals.iter().rfind(|write| write.is_decisive).or(arrivals.last());
    let (now, in_flight_write) = match (at, last) {
        (Some(at), _) => (at, None),
        (None, None) => (run.end, None),
        (None, Some(WriteArrival { at, write, is_slow: true, .. })) => {
            (write.sent_at + at.since(write.sent_at) * 17 / 20, None)
        }
        (None, Some(WriteArrival { write, .. })) => (write.sent_at, Some(*write)),
    };
    let are_two = run.first_attempts.len() == 2;
    let right = match run.accepted_writes.last() {
        None => Answer::Nobody,
        Some(saved) if are_two && saved.authors.len() > 1 => Answer::Both,
        Some(saved) => Answer::Client(saved.write.client),
    };
    let prompt = if are_two { Prompt::StoredData } else { Prompt::LastWriter };
    let mut puzzle = QuizQuestion {
        in_flight_write,
        ..QuizQuestion::about_storage(run, prompt, now, right, stored_data_solution(run))
    };
    if are_two {
        puzzle.choices.insert(2, Answer::Both);
    }
    puzzle
}

fn stored_data_solution(run: &Run) -> Solution {
    let Some(last) = run.accepted_writes.last() else { return Solution::NothingWritten };
    let writer = last.write.client;
    let mut lost = run.overwritten_clients();
    lost.retain(|client| !last.authors.contains(client));
    match run.rejected_writes.iter().rfind(|refused| !last.authors.contains(&refused.write.client))
    {
        _ if !lost.is_empty() => Solution::Overwrote(writer, lost),
        Some(refused) => Solution::Rejected(refused.write.client),
        None if last.authors.len() > 1 => Solution::Appended(writer),
        None => Solution::OnlyWriter(writer),
    }
}

/// Asks how often the e-mail of a job arrives: of the one that is due at the moment, or else of the
/// first that goes wrong. `None` if the run has no jobs.
fn email_count_question(run: &Run, at: Option<Time>) -> Option<QuizQuestion> {
    let job = match at {
        Some(at) => run.jobs.iter().rfind(|job| job.due <= at),
        None => run.jobs.iter().find(|job| job.deliveries > 1 || job.is_missed),
    };
    let job = job.or(run.jobs.first())?;
    let begun =
        run.attempts().filter(|it| it.period == Some(job.period)).filter_map(|it| it.acquired_at);
    let now = at.or(begun.min()).unwrap_or(job.due);
    let choices = vec![Answer::Never, Answer::Once, Answer::Repeatedly];
    let (right, why) =
        (choices[job.deliveries.min(2)], Solution::EmailCount(job.period, job.deliveries));
    Some(QuizQuestion {
        choices,
        ..QuizQuestion::about_storage(run, Prompt::EmailCount(job.period), now, right, why)
    })
}

/// Asks which leader writes last. If no moment is given, it asks when the trouble begins.
fn last_writer_question(run: &Run, at: Option<Time>) -> QuizQuestion {
    let spans = run.service_faults.iter().map(|fault| &fault.span).chain(&run.idle_intervals);
    let now = at.or(spans.map(|span| span.from).min()).unwrap_or_default();
    let (right, why) = match run.accepted_writes.last() {
        Some(last) => {
            (Answer::Client(last.write.client), Solution::WroteLast(last.write.client, last.at))
        }
        None => (Answer::Nobody, Solution::NothingWritten),
    };
    QuizQuestion::about_storage(run, Prompt::LastWriter, now, right, why)
}

/// Asks who has the lock. Some client may still believe in a lock that it has lost.
fn holder_question(run: &Run, at: Option<Time>) -> QuizQuestion {
    let now = at.unwrap_or_else(|| {
        let mistaken = run.attempts().find_map(|client| {
            let lost = client.lock_lost_at?;
            // A frozen client believes nothing until it wakes up.
            let woke = client.pauses.iter().map(|freeze| freeze.to);
            Some(woke.filter(|&woke| woke > lost && woke < run.end).max().unwrap_or(lost))
        });
        mistaken.or(run.tenures.last().map(|turn| turn.span.from)).unwrap_or_default()
    });
    let holder = run.tenure_at(now);
    let right = holder.map_or(Answer::Nobody, |turn| Answer::Client(turn.client));
    let mistaken = run
        .attempts()
        .filter(|it| it.lock_lost_at.is_some_and(|lost| lost <= now) && now <= it.hold_ended_at);
    let over =
        mistaken.filter_map(|it| it.tenure).map(|turn| run.tenures[turn].lease_expired_at).min();
    let last = run.tenures.iter().rfind(|turn| turn.span.from <= now);
    let hidden_from = over.or(last.map(|turn| turn.span.from)).unwrap_or_default().min(now);
    let why = Solution::LastTenure(holder.or(last).copied());
    QuizQuestion {
        subject: QuizSubject::Holder,
        hidden_from,
        ..QuizQuestion::about_storage(run, Prompt::Holder, now, right, why)
    }
}
