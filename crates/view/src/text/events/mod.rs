//! Words the moments of a run. Each part has the sentences for one kind of moment, in both voices.

mod fault;
mod lock;
mod server;
mod storage;
mod tenure;
mod work;

use locksim_analysis::annotation::{AnnotatedEvent, Annotation, Repetition};
use locksim_analysis::run::Overlap;
use locksim_model::{ClientId, Duration, Setup, Time, Token, WorkloadKind};

use super::names::{format_exact, join_clients};
use super::phrases::format_approx;
use super::services::{ServiceText, service_text};

/// Where a sentence about a moment stands.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NarrationStyle {
    /// In the step log, which has a sentence for every moment, with exact numbers.
    Log,
    /// Below the picture, as a part of a story. That leaves out what does not decide the run.
    Caption,
}

/// The sentence for a moment of a run. `None`: this voice passes over it.
pub fn describe_event(
    moment: &AnnotatedEvent,
    voice: NarrationStyle,
    setup: &Setup,
) -> Option<String> {
    let narrator =
        Narrator { setup, at: moment.at, service_text: service_text(setup.service.kind()) };
    match voice {
        NarrationStyle::Log => moment.is_step.then(|| narrator.log(&moment.annotation)),
        NarrationStyle::Caption => narrator.caption(&moment.annotation),
    }
}

/// What a sentence may know besides its moment.
struct Narrator<'a> {
    setup: &'a Setup,
    at: Time,
    service_text: &'static ServiceText,
}

impl Narrator<'_> {
    fn log(&self, meaning: &Annotation) -> String {
        match meaning {
            Annotation::Lock(me, it) => self.log_lock(*me, *it),
            Annotation::Work(me, it) => self.log_work(*me, it),
            Annotation::Fault(me, it) => self.log_fault(*me, it),
            Annotation::Tenure(client, it) => self.log_tenure(*client, it),
            Annotation::Server(server, it) => self.log_server(*server, *it),
            Annotation::Storage(it) => self.log_storage(*it),
            Annotation::WorkOverlap(it) => self.describe_overlap(it),
            Annotation::Repetition(it) => describe_repeat(*it),
            Annotation::StepsOmitted => {
                "The later steps are left out. The JSON file has all events.".into()
            }
            Annotation::Truncated => "The run is cut short here. The rest is not known.".into(),
        }
    }

    fn describe_overlap(&self, overlap: &Overlap) -> String {
        let all = if overlap.clients.len() > 2 { "all" } else { "both" };
        let what = if self.setup.workload.kind().is_scheduled() { "run the job" } else { "lead" };
        format!(
            "Now {} {all} {what}, for {}.",
            join_clients(&overlap.clients),
            format_approx(overlap.span.duration())
        )
    }

    fn caption(&self, meaning: &Annotation) -> Option<String> {
        match meaning {
            Annotation::Lock(me, it) => lock::caption_lock(*me, *it),
            Annotation::Work(me, it) => self.caption_work(*me, it),
            Annotation::Fault(me, it) => self.caption_fault(*me, it),
            Annotation::Tenure(client, it) => self.caption_tenure(*client, it),
            Annotation::Server(server, it) => self.caption_server(*server, *it),
            Annotation::Storage(it) => self.caption_storage(*it),
            Annotation::WorkOverlap(it) => Some(self.describe_overlap(it)),
            Annotation::Repetition(it @ Repetition::Jobs { .. }) => Some(describe_repeat(*it)),
            Annotation::Repetition(Repetition::Updates { .. })
            | Annotation::StepsOmitted
            | Annotation::Truncated => None,
        }
    }
}

fn describe_repeat(repeat: Repetition) -> String {
    match repeat {
        Repetition::Jobs { first, last, same_as } => {
            let model = same_as.map_or("earlier ones".into(), |model| format!("job {model}"));
            match first == last {
                true => format!("Job {last} goes like {model}."),
                false => format!("Jobs {first} to {last} go like {model}."),
            }
        }
        Repetition::Updates { client, count } => {
            let updates = if count == 1 { "update" } else { "updates" };
            format!("{client} does {count} more {updates} with the same result.")
        }
    }
}

/// The end of a step about something that happens this many times in all.
fn repeat_count_suffix(times: usize) -> String {
    match times {
        0 | 1 => String::new(),
        2 => " That happens twice.".into(),
        _ => format!(" That happens {times} times."),
    }
}

/// " for 3 s", or nothing if there is no end.
fn duration_suffix(length: Option<Duration>) -> String {
    length.map(|length| format!(" for {}", format_exact(length))).unwrap_or_default()
}

/// ", with token 33", or nothing.
fn token_suffix(token: Option<Token>) -> String {
    token.map(|token| format!(", with token {token}")).unwrap_or_default()
}

/// The caption before anything has happened.
pub fn intro_caption(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update => "Each client reads the file, adds a line, and saves it.",
        WorkloadKind::Cron => {
            "Every client has a timer for the job. Only one should send the e-mail."
        }
        WorkloadKind::Leader => "One client leads and keeps writing. Another stands by.",
    }
}

/// The caption while a write is on its way whose fate is the point.
pub fn in_flight_write_caption(client: ClientId) -> String {
    format!("{client} sends its data.")
}

/// One caption for clients that get the lock and save, one after the other, with nothing between.
/// `follows_lock_loss`: the first gets it because the one before has lost it.
pub fn uneventful_tenures_caption(holders: &[ClientId], is_consequence: bool) -> String {
    match holders {
        [one] if is_consequence => format!("So {one} gets the lock, and saves its data."),
        [one] => format!("{one} gets the lock, and saves its data."),
        many => format!("{} get the lock in turn, and save.", join_clients(many)),
    }
}
