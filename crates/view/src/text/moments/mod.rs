//! Words the moments of a run. Each part has the sentences for one kind of moment, in both voices.

mod fault;
mod lock;
mod server;
mod storage;
mod turn;
mod work;

use locksim_analysis::moment::{Meaning, Moment, Repeat};
use locksim_analysis::run::Overlap;
use locksim_model::{ClientId, Duration, Setup, Time, Token, WorkloadKind};

use super::names::{clients, exact};
use super::phrases::about;
use super::services::{ServiceWords, service_words};

/// Where a sentence about a moment stands.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Voice {
    /// In the step log, which has a sentence for every moment, with exact numbers.
    Log,
    /// Below the picture, as a part of a story. That leaves out what does not decide the run.
    Caption,
}

/// The sentence for a moment of a run. `None`: this voice passes over it.
pub fn say(moment: &Moment, voice: Voice, setup: &Setup) -> Option<String> {
    let narrator = Narrator { setup, at: moment.at, words: service_words(setup.service.kind()) };
    match voice {
        Voice::Log => moment.is_step.then(|| narrator.log(&moment.meaning)),
        Voice::Caption => narrator.caption(&moment.meaning),
    }
}

/// What a sentence may know besides its moment.
struct Narrator<'a> {
    setup: &'a Setup,
    at: Time,
    words: &'static ServiceWords,
}

impl Narrator<'_> {
    fn log(&self, meaning: &Meaning) -> String {
        match meaning {
            Meaning::Lock(me, it) => self.log_lock(*me, *it),
            Meaning::Work(me, it) => self.log_work(*me, it),
            Meaning::Fault(me, it) => self.log_fault(*me, it),
            Meaning::Turn(client, it) => self.log_turn(*client, it),
            Meaning::Server(server, it) => self.log_server(*server, *it),
            Meaning::Storage(it) => self.log_storage(*it),
            Meaning::AtOnce(it) => self.at_once(it),
            Meaning::Repeat(it) => repeat(*it),
            Meaning::LeftOut => {
                "The later steps are left out. The JSON file has all events.".into()
            }
            Meaning::CutShort => "The run is cut short here. The rest is not known.".into(),
        }
    }

    fn at_once(&self, overlap: &Overlap) -> String {
        let all = if overlap.clients.len() > 2 { "all" } else { "both" };
        let what = if self.setup.workload.kind().is_scheduled() { "run the job" } else { "lead" };
        format!(
            "Now {} {all} {what}, for {}.",
            clients(&overlap.clients),
            about(overlap.span.length())
        )
    }

    fn caption(&self, meaning: &Meaning) -> Option<String> {
        match meaning {
            Meaning::Lock(me, it) => lock::caption(*me, *it),
            Meaning::Work(me, it) => self.caption_work(*me, it),
            Meaning::Fault(me, it) => self.caption_fault(*me, it),
            Meaning::Turn(client, it) => self.caption_turn(*client, it),
            Meaning::Server(server, it) => self.caption_server(*server, *it),
            Meaning::Storage(it) => self.caption_storage(*it),
            Meaning::AtOnce(it) => Some(self.at_once(it)),
            Meaning::Repeat(it @ Repeat::Jobs { .. }) => Some(repeat(*it)),
            Meaning::Repeat(Repeat::Updates { .. }) | Meaning::LeftOut | Meaning::CutShort => None,
        }
    }
}

fn repeat(repeat: Repeat) -> String {
    match repeat {
        Repeat::Jobs { first, last, model } => {
            let model = model.map_or("earlier ones".into(), |model| format!("job {model}"));
            match first == last {
                true => format!("Job {last} goes like {model}."),
                false => format!("Jobs {first} to {last} go like {model}."),
            }
        }
        Repeat::Updates { client, count } => {
            let updates = if count == 1 { "update" } else { "updates" };
            format!("{client} does {count} more {updates} with the same result.")
        }
    }
}

/// The end of a step about something that happens this many times in all.
fn in_all(times: usize) -> String {
    match times {
        0 | 1 => String::new(),
        2 => " That happens twice.".into(),
        _ => format!(" That happens {times} times."),
    }
}

/// " for 3 s", or nothing if there is no end.
fn lasting(length: Option<Duration>) -> String {
    length.map(|length| format!(" for {}", exact(length))).unwrap_or_default()
}

/// ", with token 33", or nothing.
fn with_token(token: Option<Token>) -> String {
    token.map(|token| format!(", with token {token}")).unwrap_or_default()
}

/// The caption before anything has happened.
pub fn intro(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update => "Each client reads the file, adds a line, and saves it.",
        WorkloadKind::Cron => {
            "Every client has a timer for the job. Only one should send the e-mail."
        }
        WorkloadKind::Leader => "One client leads and keeps writing. Another stands by.",
    }
}

/// The caption while a write is on its way whose fate is the point.
pub fn sending(client: ClientId) -> String {
    format!("{client} sends its data.")
}

/// One caption for clients that get the lock and save, one after the other, with nothing between.
/// `is_consequence`: the first gets it because the one before has lost it.
pub fn plain_turns(holders: &[ClientId], is_consequence: bool) -> String {
    match holders {
        [one] if is_consequence => format!("So {one} gets the lock, and saves its data."),
        [one] => format!("{one} gets the lock, and saves its data."),
        many => format!("{} get the lock in turn, and save.", clients(many)),
    }
}
