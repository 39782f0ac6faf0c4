//! A question about a run, its right answer, and why that is right.

use locksim_model::{ClientId, Period, Time, Write};
use locksim_params::{Quiz, Subject};

use super::run::{Arrival, Run, Turn};

/// A question about a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Puzzle {
    /// The lane that has the answer.
    pub subject: Subject,
    /// What is asked.
    pub prompt: Prompt,
    /// When it is asked.
    pub now: Time,
    /// From when on that lane would give the answer away.
    pub hidden_from: Time,
    /// A write that is sent just then.
    pub flying: Option<Write>,
    /// What can be answered.
    pub answers: Vec<Answer>,
    /// The right answer.
    pub right: Answer,
    /// Why it is right.
    pub why: Solution,
}

/// What is asked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Prompt {
    /// Whose lines the storage has in the end.
    Stored,
    /// Whose write is the last that the storage takes.
    LastWriter,
    /// How often the e-mail of this period arrives.
    Mails(Period),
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
    NothingSaved,
    /// The last writer had not read the data of these clients.
    Overwrote(ClientId, Vec<ClientId>),
    /// The storage refused this client.
    Refused(ClientId),
    /// The last writer had read the other lines.
    Added(ClientId),
    /// Only this client saved.
    OnlyWriter(ClientId),
    /// This leader saved last, at this time.
    SavedLast(ClientId, Time),
    /// So many e-mails of this period arrived.
    Mails(Period, usize),
    /// This is the last turn that has begun, if any has.
    LastTurn(Option<Turn>),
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
}

impl Puzzle {
    /// Asks about a run, at the moment that the quiz names, or else at the most interesting one.
    pub fn new(run: &Run, quiz: Quiz) -> Puzzle {
        let at = quiz.at.map(|at| (Time::ZERO + at).min(run.end));
        match quiz.subject {
            Subject::Holder => holder(run, at),
            Subject::Stored if run.workload().is_leader() => last_writer(run, at),
            Subject::Stored => mails(run, at).unwrap_or_else(|| stored(run, at)),
        }
    }

    /// A question about the storage, whose answer is one of the clients or nobody.
    fn of_storage(run: &Run, prompt: Prompt, now: Time, right: Answer, why: Solution) -> Puzzle {
        let answers =
            run.setup().client_ids().map(Answer::Client).chain([Answer::Nobody]).collect();
        Puzzle {
            subject: Subject::Stored,
            prompt,
            now,
            hidden_from: now,
            flying: None,
            answers,
            right,
            why,
        }
    }
}

/// Asks what the storage has in the end. If no moment is given, it asks while the last write that
/// matters is on its way.
fn stored(run: &Run, at: Option<Time>) -> Puzzle {
    let arrivals = run.arrivals();
    let last = arrivals.iter().rfind(|write| write.is_decisive).or(arrivals.last());
    let (now, flying) = match (at, last) {
        (Some(at), _) => (at, None),
        (None, None) => (run.end, None),
        (None, Some(Arrival { at, write, is_slow: true, .. })) => {
            (write.sent + at.since(write.sent) * 17 / 20, None)
        }
        (None, Some(Arrival { write, .. })) => (write.sent, Some(*write)),
    };
    let are_two = run.clients.len() == 2;
    let right = match run.saved.last() {
        None => Answer::Nobody,
        Some(saved) if are_two && saved.parts.len() > 1 => Answer::Both,
        Some(saved) => Answer::Client(saved.write.client),
    };
    let prompt = if are_two { Prompt::Stored } else { Prompt::LastWriter };
    let mut puzzle =
        Puzzle { flying, ..Puzzle::of_storage(run, prompt, now, right, why_stored(run)) };
    if are_two {
        puzzle.answers.insert(2, Answer::Both);
    }
    puzzle
}

fn why_stored(run: &Run) -> Solution {
    let Some(last) = run.saved.last() else { return Solution::NothingSaved };
    let writer = last.write.client;
    let mut lost = run.losers();
    lost.retain(|client| !last.parts.contains(client));
    match run.refused.iter().rfind(|refused| !last.parts.contains(&refused.write.client)) {
        _ if !lost.is_empty() => Solution::Overwrote(writer, lost),
        Some(refused) => Solution::Refused(refused.write.client),
        None if last.parts.len() > 1 => Solution::Added(writer),
        None => Solution::OnlyWriter(writer),
    }
}

/// Asks how often the e-mail of a job arrives: of the one that is due at the moment, or else of the
/// first that goes wrong. `None` if the run has no jobs.
fn mails(run: &Run, at: Option<Time>) -> Option<Puzzle> {
    let job = match at {
        Some(at) => run.jobs.iter().rfind(|job| job.due <= at),
        None => run.jobs.iter().find(|job| job.sent > 1 || job.is_missed),
    };
    let job = job.or(run.jobs.first())?;
    let begun = run.tries().filter(|it| it.period == Some(job.period)).filter_map(|it| it.got);
    let now = at.or(begun.min()).unwrap_or(job.due);
    let answers = vec![Answer::Never, Answer::Once, Answer::Repeatedly];
    let (right, why) = (answers[job.sent.min(2)], Solution::Mails(job.period, job.sent));
    Some(Puzzle { answers, ..Puzzle::of_storage(run, Prompt::Mails(job.period), now, right, why) })
}

/// Asks which leader writes last. If no moment is given, it asks when the trouble begins.
fn last_writer(run: &Run, at: Option<Time>) -> Puzzle {
    let spans = run.service_faults.iter().map(|fault| &fault.span).chain(&run.idle);
    let now = at.or(spans.map(|span| span.from).min()).unwrap_or_default();
    let (right, why) = match run.saved.last() {
        Some(last) => {
            (Answer::Client(last.write.client), Solution::SavedLast(last.write.client, last.at))
        }
        None => (Answer::Nobody, Solution::NothingSaved),
    };
    Puzzle::of_storage(run, Prompt::LastWriter, now, right, why)
}

/// Asks who has the lock. Some client may still believe in a lock that it has lost.
fn holder(run: &Run, at: Option<Time>) -> Puzzle {
    let now = at.unwrap_or_else(|| {
        let mistaken = run.tries().find_map(|client| {
            let lost = client.lost?;
            // A frozen client believes nothing until it wakes up.
            let woke = client.freezes.iter().map(|freeze| freeze.to);
            Some(woke.filter(|&woke| woke > lost && woke < run.end).max().unwrap_or(lost))
        });
        mistaken.or(run.turns.last().map(|turn| turn.span.from)).unwrap_or_default()
    });
    let holder = run.turn_at(now);
    let right = holder.map_or(Answer::Nobody, |turn| Answer::Client(turn.client));
    let mistaken =
        run.tries().filter(|it| it.lost.is_some_and(|lost| lost <= now) && now <= it.done);
    let over = mistaken.filter_map(|it| it.turn).map(|turn| run.turns[turn].lease_over).min();
    let last = run.turns.iter().rfind(|turn| turn.span.from <= now);
    let hidden_from = over.or(last.map(|turn| turn.span.from)).unwrap_or_default().min(now);
    let why = Solution::LastTurn(holder.or(last).copied());
    Puzzle {
        subject: Subject::Holder,
        hidden_from,
        ..Puzzle::of_storage(run, Prompt::Holder, now, right, why)
    }
}
