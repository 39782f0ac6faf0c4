//! Title and reason for a run without harm.

use locksim_analysis::Run;
use locksim_analysis::explanation::{Calm, Downtime, Fate, Harmless, Leadership, Sequel, Term};
use locksim_analysis::run::Refused;
use locksim_model::{ClientId, Duration, Ended, GaveUp, Refusal, ServiceKind, Setup};

use super::downtime::{faults, reasons, rules};
use super::{Finale, data_of};
use crate::text::names::{clients, policy_name, service_name};
use crate::text::phrases::{about, number, seconds};

const NOTHING_LOST: &str = "Nothing is lost.";

pub fn finale(run: &Run, harmless: Harmless, downtime: Option<&Downtime>) -> Finale {
    let reason = match harmless {
        Harmless::JobsDone { dropped, unlocked, skipped } => {
            return jobs_done(dropped, unlocked, skipped);
        }
        Harmless::Led(leadership) => return led(leadership, run.setup(), downtime),
        Harmless::Refused { refusal, reader, sequel, has_saved_later } => {
            let title = match refusal.late || sequel != Sequel::None {
                true => safe_data(run),
                false => format!("{} {} has to try again.", safe_data(run), refusal.write.client),
            };
            let all = match run.refused.len() {
                1 => String::new(),
                many => format!(" In all, {} writes were refused.", number(many)),
            };
            return Finale::new(title, refused(refusal, reader, sequel, has_saved_later) + &all);
        }
        Harmless::GaveUp { client, why, left, sequel } => {
            return Finale::new(
                safe_data(run),
                gave_up(client, why, left, sequel, run.setup().service.kind()),
            );
        }
        Harmless::Guarded { late } => {
            let late = late.map(|it| format!("{it} wrote late, but on the newest data. "));
            let check = policy_name(run.setup().check.policy());
            format!("{}The check of {check} protects the data.", late.unwrap_or_default())
        }
        Harmless::Waited { waiter, length } => {
            let why = downtime.map(|it| reasons(it, run.setup(), &[])).unwrap_or_default();
            return Finale::new(
                NOTHING_LOST,
                format!("{waiter} had to wait for {}.{why}", about(length)),
            );
        }
        Harmless::Crashed { client, has_saved: true } => {
            format!("{client} crashed, but its data is saved.")
        }
        Harmless::Crashed { client, has_saved: false } => format!("{client} did not get to write."),
        Harmless::Unsaved(client, it) => format!("{client} {}, and saved nothing.", fate(it)),
        Harmless::WentWell { are_all_saved, calm } => went_well(run.setup(), are_all_saved, calm),
    };
    // A wait for a client that is only frozen is no news.
    let wait = downtime
        .filter(|it| !it.holdups.is_empty() || it.awaited.is_some_and(|why| why != Ended::Released))
        .map(|it| {
            format!(" Nobody worked for {}.{}", about(it.length), reasons(it, run.setup(), &[]))
        });
    Finale::new(NOTHING_LOST, reason + &wait.unwrap_or_default())
}

fn safe_data(run: &Run) -> String {
    run.saved
        .last()
        .map_or(NOTHING_LOST.into(), |last| format!("{} is safe.", data_of(&last.parts)))
}

fn then(sequel: Sequel) -> String {
    match sequel {
        Sequel::None => "has to start over".into(),
        Sequel::Saved => "began again".into(),
        Sequel::Failed(attempts) => format!("saved nothing in {} attempts", number(attempts)),
    }
}

fn fate(fate: Fate) -> &'static str {
    match fate {
        Fate::Hung => "hung",
        Fate::Crashed => "crashed",
        Fate::Stopped => "was shut down",
    }
}

fn refused(
    refusal: Refused,
    reader: Option<ClientId>,
    sequel: Sequel,
    has_saved_later: bool,
) -> String {
    let (client, then) = (refusal.write.client, then(sequel));
    let since = match (refusal.why, refusal.write.token) {
        (Refusal::Token { highest }, Some(token)) if refusal.late => {
            return match reader {
                Some(reader) => format!(
                    "{reader} sent token {highest} with its read. So {token} came too late, and {client} {then}."
                ),
                None => format!(
                    "Each new holder gets a higher number, its fencing token. {token} came too late, \
                     so {client} {then}."
                ),
            };
        }
        (Refusal::Token { highest }, _) => format!("it had seen token {highest}"),
        (Refusal::Version { .. }, _) => format!("{client} had read an older version"),
        (Refusal::Value { .. }, _) => "another client had read since".into(),
        (Refusal::Duplicate, _) => "it had seen its key".into(),
        (Refusal::Sequencer | Refusal::Transaction, _) => format!("{client}’s lock was gone"),
    };
    let late = if refusal.late { "late " } else { "" };
    let then = match sequel {
        _ if has_saved_later => format!(" {client} began again, and saved."),
        Sequel::None => String::new(),
        Sequel::Saved | Sequel::Failed(_) => format!(" {client} {then}."),
    };
    format!("The storage refused {client}’s {late}write: {since}.{then}")
}

fn gave_up(
    client: ClientId,
    why: GaveUp,
    left: Option<Duration>,
    sequel: Sequel,
    service: ServiceKind,
) -> String {
    let what = match why {
        GaveUp::Unanswered if sequel == Sequel::None => {
            return format!("{client} got no answer, and has to look at what is saved.");
        }
        GaveUp::Unanswered => "got no answer from the storage".into(),
        GaveUp::InDoubt => {
            let left = left.map(|left| format!(" with {} of its lease left", about(left)));
            format!("was disconnected from {}{}", service_name(service), left.unwrap_or_default())
        }
        GaveUp::OutOfTries => "had no tries left".into(),
        GaveUp::SessionEnded => "lost its place in the queue".into(),
        GaveUp::LeaseOver | GaveUp::Obeyed if left.is_none() => {
            "saw that its lease was over".into()
        }
        GaveUp::LeaseOver | GaveUp::Obeyed | GaveUp::Resigned => "took its lock for lost".into(),
    };
    format!("{client} {what}, and {}.", then(sequel))
}

fn went_well(setup: &Setup, are_all_saved: bool, calm: Calm) -> String {
    const WOKE: &str = "A woke up while the lock was still its own.";
    const SLOW: &str = "The slow write came while its sender still had the lock.";
    let (all, service): (Vec<ClientId>, _) =
        (setup.client_ids().collect(), service_name(setup.service.kind()));
    let saved = match all.len() {
        _ if !are_all_saved => String::new(),
        2 => "Both are saved. ".into(),
        many => format!("All {} are saved. ", number(many)),
    };
    let why = match calm {
        Calm::LuckyPool => {
            "That was luck: the pool chooses the connections. Try another seed.".into()
        }
        Calm::NoLateWrite { client, had_saved: true } => {
            format!("{client} lost the lock, but only after it had saved.")
        }
        Calm::NoLateWrite { client, had_saved: false } => {
            format!("{client} lost the lock, but each write was based on the newest data.")
        }
        Calm::WokeInTime { has_slow_write: true } => format!("{WOKE} {SLOW}"),
        Calm::WokeInTime { has_slow_write: false } => WOKE.into(),
        Calm::SlowWrite => SLOW.into(),
        Calm::NobodyTookOver => {
            format!("A’s lease ran out, but {service} gave the lock to nobody else.")
        }
        Calm::Renewed => "A renewed its lease in time.".into(),
        Calm::CutOff => "A kept the lock while it was cut off.".into(),
        Calm::ServiceFault => format!("{service} kept the lock through it."),
        Calm::TookTurns => format!("{} took turns.", clients(&all)),
    };
    saved + &why
}

fn jobs_done(
    dropped: Option<ClientId>,
    unlocked: Option<ClientId>,
    skipped: Option<ClientId>,
) -> Finale {
    let reason = match (dropped, skipped) {
        (Some(client), _) => {
            format!("{client} did the job too, but the receiver dropped its e-mail.")
        }
        (None, _) if let Some(client) = unlocked => {
            format!("{client} lost the lock during its job, and sent the e-mail without it.")
        }
        (None, Some(client)) => format!("{client} did not get the lock, and skipped the job."),
        (None, None) => "In each period, only one e-mail went through.".into(),
    };
    Finale::new("Each e-mail arrives once.", reason)
}

fn led(
    Leadership { first, term, refused }: Leadership,
    setup: &Setup,
    downtime: Option<&Downtime>,
) -> Finale {
    let (title, what) = match downtime {
        Some(downtime) => gap(downtime, setup),
        None => without_gap(first, term, setup.service.kind()),
    };
    let why = downtime.map(|it| rules(it, setup, &[])).unwrap_or_default();
    let change = match term {
        Term::Ended { fate: end, successor }
            if downtime.is_some_and(|it| it.successor.is_none()) =>
        {
            format!(
                " At another time, {first} {}, and {successor} took over.",
                end.map_or("lost the lock", fate)
            )
        }
        Term::Ended { .. } | Term::Paused | Term::Outage { .. } | Term::Undisturbed => {
            String::new()
        }
    };
    let refused = refused.map(|client| format!(" The storage refused {client}’s write."));
    Finale::new(title, format!("{what}{why}{change}{} {NOTHING_LOST}", refused.unwrap_or_default()))
}

/// Title and first sentence for the longest time without work.
fn gap(downtime: &Downtime, setup: &Setup) -> (String, String) {
    let length = about(downtime.length);
    let (title, end) = match (downtime.successor, downtime.predecessor) {
        (Some(next), holder) if holder == Some(next) => {
            (format!("No leader for {length}."), format!("{next} got the lock again"))
        }
        (Some(next), _) => (format!("No leader for {length}."), format!("{next} took over")),
        (None, holder) => (
            format!("No work for {length}."),
            format!("{} went on", holder.map_or("the leader".into(), |it| it.to_string())),
        ),
    };
    let what = match faults(&downtime.faults, setup) {
        Some(cause) if downtime.faults.len() == 1 && downtime.successor.is_some() => {
            format!("{cause}, and {end}.")
        }
        Some(cause) => format!("{cause}. Then {end}."),
        None => format!("Then {end}."),
    };
    (title, what)
}

/// The same where somebody has worked all the time.
fn without_gap(first: ClientId, term: Term, service: ServiceKind) -> (String, String) {
    let what = match term {
        Term::Ended { fate: end, successor } => {
            let end = end.map_or("lost the lock", fate);
            return (format!("{successor} took over."), format!("Before that, {first} {end}."));
        }
        Term::Paused => format!("{first} stood still for a while."),
        Term::Outage { length, has_lapsed } => format!(
            "{} was down for {}, and {first} went on{}.",
            service_name(service),
            seconds(length),
            if has_lapsed { ", even after its own lease was over" } else { "" }
        ),
        Term::Undisturbed => "Nothing stopped its work, and nobody else began to lead.".into(),
    };
    (format!("{first} stays the leader."), what)
}
