//! Describes the events of a run. Each submodule provides the step log text and the captions for
//! one category of events.

mod fault;
mod lock;
mod omission;
mod server;
mod storage;
mod tenure;
mod work;

use locksim_analysis::Run;
use locksim_analysis::annotation::{
    AnnotatedEvent, Annotation, Repetition, StorageAnnotation, TenureAnnotation, WriteAcceptance,
    WriteRejection,
};
use locksim_analysis::run::Overlap;
use locksim_model::event::Token;
use locksim_model::{
    ClientId, Duration, Setup, StorageCheck, StorageCheckKind, Time, WorkloadKind,
};
use locksim_params::Params;

pub(super) use self::omission::describe_omission;
use super::names::join_clients;
use super::phrases::{format_approx, overlap_bound};
use super::precision::format_exact;
use super::services::{ServiceText, service_text};

/// Where an event description is shown, which determines its level of detail.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NarrationStyle {
    /// The step log, which describes every step with exact numbers.
    Log,
    /// A caption below the diagram. Captions omit events that do not affect the outcome.
    Caption,
}

/// Returns the description of an event, or `None` if `style` omits the event.
pub fn describe_event(event: &AnnotatedEvent, style: NarrationStyle, run: &Run) -> Option<String> {
    let setup = run.setup();
    let narrator = Narrator {
        setup,
        params: run.params(),
        at: event.at,
        end: run.trace.end,
        replaced_client: replaced_client(event, run),
        service_text: service_text(setup.service.kind()),
    };
    match style {
        NarrationStyle::Log if event.is_step => Some(narrator.log(&event.annotation)),
        NarrationStyle::Log => None,
        NarrationStyle::Caption => narrator.caption(&event.annotation),
    }
}

/// Returns the client that `event` names, if the event is about one of its previous processes.
fn replaced_client(event: &AnnotatedEvent, run: &Run) -> Option<ClientId> {
    let client = match event.annotation {
        Annotation::Tenure(_, TenureAnnotation::LockDelayBegan { .. }) => return None,
        Annotation::Tenure(client, _)
        | Annotation::Storage(StorageAnnotation::WriteBlocked(client, _)) => client,
        Annotation::Storage(
            StorageAnnotation::Accepted(WriteAcceptance { write, .. })
            | StorageAnnotation::Rejected(WriteRejection { write, .. }),
        ) => write.client,
        _ => return None,
    };
    let is_replaced = run.concerns_replaced_process(event.event, client);
    if is_replaced { Some(client) } else { None }
}

/// The context needed to describe an event.
struct Narrator<'a> {
    setup: &'a Setup,
    params: &'a Params,
    at: Time,
    /// When the simulation stops.
    end: Time,
    /// The client whose previous process the event is about, if any.
    replaced_client: Option<ClientId>,
    service_text: &'static ServiceText,
}

impl Narrator<'_> {
    fn log(&self, annotation: &Annotation) -> String {
        match annotation {
            Annotation::Lock(me, lock) => self.log_lock(*me, *lock),
            Annotation::Work(me, work) => self.log_work(*me, work),
            Annotation::Fault(me, fault) => self.log_fault(*me, fault),
            Annotation::Tenure(client, tenure) => {
                self.log_tenure(*client, tenure) + &self.previous_process_note()
            }
            Annotation::Server(server, change) => self.log_server(*server, *change),
            // That sentence names the process itself.
            Annotation::Storage(access @ StorageAnnotation::Accepted(accepted))
                if accepted.write.period.is_none() =>
            {
                self.log_storage(*access)
            }
            Annotation::Storage(access) => {
                self.log_storage(*access) + &self.previous_process_note()
            }
            Annotation::WorkOverlap(overlap) => self.describe_overlap(overlap),
            Annotation::Repetition(repeat) => describe_repeat(*repeat),
            Annotation::StepsOmitted => {
                "Later steps are omitted. The JSON file contains all events.".into()
            }
            Annotation::Truncated => "The run is truncated here, so the rest is unknown.".into(),
        }
    }

    /// Returns a sentence that starts with a space if the event is about a previous process, and
    /// otherwise an empty string.
    fn previous_process_note(&self) -> String {
        let note = |client| format!(" This concerns {client}’s previous process.");
        self.replaced_client.map(note).unwrap_or_default()
    }

    fn describe_overlap(&self, overlap: &Overlap) -> String {
        let first = &overlap.first_clients;
        let all = if first.len() > 2 { "all" } else { "both" };
        let activity =
            if self.setup.workload.kind().is_scheduled() { "run the job" } else { "act as leader" };
        let later = if *first == overlap.clients { "" } else { ". At least two clients do so" };
        let bound = overlap_bound(overlap, self.setup, self.end);
        format!(
            "Clients {} now {all} {activity}{later} for {bound}{}.",
            join_clients(first),
            format_approx(overlap.span.duration())
        )
    }

    fn caption(&self, annotation: &Annotation) -> Option<String> {
        match annotation {
            Annotation::Lock(me, lock) => lock::caption_lock(*me, *lock),
            Annotation::Work(me, work) => self.caption_work(*me, work),
            Annotation::Fault(me, fault) => self.caption_fault(*me, fault),
            Annotation::Tenure(client, tenure) => self.caption_tenure(*client, tenure),
            Annotation::Server(server, change) => self.caption_server(*server, *change),
            Annotation::Storage(access) => self.caption_storage(*access),
            Annotation::WorkOverlap(overlap) => Some(self.describe_overlap(overlap)),
            Annotation::Repetition(
                repeat @ (Repetition::Jobs { .. } | Repetition::Tenures { .. }),
            ) => Some(describe_repeat(*repeat)),
            Annotation::Repetition(Repetition::Updates { .. } | Repetition::Campaigns { .. })
            | Annotation::StepsOmitted
            | Annotation::Truncated => None,
        }
    }
}

fn describe_repeat(repeat: Repetition) -> String {
    match repeat {
        Repetition::Jobs { first, last, same_as } => {
            let model = same_as.map_or("earlier jobs".into(), |job| format!("job {job}"));
            if first == last {
                format!("Job {last} runs the same way as {model}.")
            } else {
                format!("Jobs {first} to {last} run the same way as {model}.")
            }
        }
        Repetition::Tenures { count: 1 } => {
            "A leader is elected again, and the same steps follow.".into()
        }
        Repetition::Tenures { count } => {
            format!("A leader is elected {count} more times, and the same steps follow.")
        }
        Repetition::Campaigns { client, count } => {
            let campaigns = if count == 1 { "campaign" } else { "campaigns" };
            format!("Client {client} loses {count} more {campaigns} in the same way.")
        }
        Repetition::Updates { client, count, varies, overwrites } => {
            let updates = if count == 1 { "update" } else { "updates" };
            let result = match overwrites {
                0 if varies => " like its earlier ones".into(),
                0 => " with the same result".into(),
                1 if count == 1 => ", in which another write is lost".into(),
                _ if overwrites == count => ", and in each, another write is lost".into(),
                _ => format!(", and in {overwrites} of them, another write is lost"),
            };
            format!("Client {client} performs {count} more {updates}{result}.")
        }
    }
}

/// Returns a sentence that says how often a step occurs in total, or an empty string if it occurs
/// only once.
fn repeat_count_suffix(count: usize) -> String {
    match count {
        0 | 1 => String::new(),
        2 => " This happens twice.".into(),
        _ => format!(" This happens {count} times."),
    }
}

/// Returns " for 3 s", or an empty string if there is no duration.
fn duration_suffix(duration: Option<Duration>) -> String {
    duration.map(|duration| format!(" for {}", format_exact(duration))).unwrap_or_default()
}

/// Returns " with token 33", or an empty string if there is no token.
fn token_suffix(token: Option<Token>) -> String {
    token.map(|token| format!(" with token {token}")).unwrap_or_default()
}

/// Returns the caption shown before the first event.
pub fn intro_caption(workload: WorkloadKind) -> &'static str {
    match workload {
        WorkloadKind::Update => "Each client reads the file and adds a line.",
        WorkloadKind::Cron => "Every client schedules the job, but only one should send the email.",
        WorkloadKind::Leader => "The leader keeps writing. Another client is on standby.",
    }
}

/// Returns the caption that says what storage does with the check `after`, if that is more than it did
/// `before`.
pub fn check_introduction(before: StorageCheck, after: StorageCheck) -> Option<&'static str> {
    if before.kind() == after.kind() {
        if after.fences_reads() && !before.fences_reads() {
            return Some(
                "Clients now send their token with each read too, so storage sees it sooner.",
            );
        }
        return None;
    }

    Some(match after.kind() {
        StorageCheckKind::Unchecked => return None,
        StorageCheckKind::Fencing => {
            "Each holder now gets a higher number, its token. Storage rejects an outdated one."
        }
        StorageCheckKind::Conditional => {
            "With compare-and-set, a write fails unless the version it read (v0, v1) is still current."
        }
        StorageCheckKind::LockValue => {
            "Storage now records the latest holder’s lock value, and rejects any other."
        }
        StorageCheckKind::IdempotencyKey => {
            "Each email now has its job’s ID as a key, and the receiver drops a repeated key."
        }
        StorageCheckKind::Transaction => {
            "The write is now in the lock’s transaction, so it commits only under the lock."
        }
    })
}

/// Returns one caption for clients that take turns acquiring the lock and writing, with nothing
/// else happening. `follows_lock_loss` means that the holder before them lost the lock.
pub fn uneventful_tenures_caption(holders: &[ClientId], follows_lock_loss: bool) -> String {
    match holders {
        [one] if follows_lock_loss => format!("As a result, {one} acquires the lock and writes."),
        [one] => format!("Client {one} acquires the lock and writes."),
        many => format!("Clients {} each acquire the lock and write.", join_clients(many)),
    }
}
