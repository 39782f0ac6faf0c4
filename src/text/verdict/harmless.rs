//! Title and reason for a run without harm.

use super::downtime::{faults, reasons, rules};
use super::{Finale, data_of};
use crate::analysis::Run;
use crate::analysis::explanation::{Calm, Downtime, Fate, Harmless, Leadership, Sequel, Term};
use crate::analysis::run::Refused;
use crate::link::Params;
use crate::sim::{ClientId, Duration, GaveUp, Refusal, ServiceKind, Setup};
use crate::text::names::{clients, policy_name, service_name};
use crate::text::phrases::{about, number, seconds};

const NOTHING_LOST: &str = "Nothing is lost.";

pub fn finale(run: &Run, harmless: Harmless, downtime: Option<&Downtime>) -> Finale {
    let reason = match harmless {
        Harmless::JobsDone { dropped, skipped } => return jobs_done(dropped, skipped),
        Harmless::Led(leadership) => return led(leadership, &run.params, downtime),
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
                gave_up(client, why, left, sequel, run.params.service),
            );
        }
        Harmless::Guarded { late } => {
            let late = late.map(|it| format!("{it} wrote late, but on the newest data. "));
            let check = policy_name(run.setup().check.policy());
            format!("{}The check of {check} protects the data.", late.unwrap_or_default())
        }
        Harmless::Waited { waiter, length } => {
            let why = downtime.map(|it| reasons(it, &run.params, &[])).unwrap_or_default();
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
    // A wait for a client that is frozen, or for its lease, is no news.
    let wait = downtime.filter(|it| !it.holdups.is_empty()).map(|it| {
        format!(" Nobody worked for {}.{}", about(it.length), reasons(it, &run.params, &[]))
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

fn jobs_done(dropped: Option<ClientId>, skipped: Option<ClientId>) -> Finale {
    let reason = match (dropped, skipped) {
        (Some(client), _) => {
            format!("{client} did the job too, but the receiver dropped its e-mail.")
        }
        (None, Some(client)) => format!("{client} did not get the lock, and skipped the job."),
        (None, None) => "In each period, only one e-mail went through.".into(),
    };
    Finale::new("Each e-mail arrives once.", reason)
}

fn led(
    Leadership { first, term, refused }: Leadership,
    params: &Params,
    downtime: Option<&Downtime>,
) -> Finale {
    let title = match (term, downtime.map(|it| about(it.length))) {
        (Term::Ended { .. }, Some(idle)) => format!("No leader for {idle}."),
        (Term::Ended { successor, .. }, None) => format!("{successor} leads now."),
        (_, Some(idle)) => format!("No work for {idle}."),
        (_, None) => format!("{first} stays the leader."),
    };
    let cause = downtime.and_then(|it| faults(&it.faults, &params.setup()));
    let what = match (term, cause) {
        (Term::Ended { successor, .. }, Some(cause))
            if downtime.is_some_and(|it| it.faults.len() > 1) =>
        {
            format!("{cause}. Then {successor} took over.")
        }
        (Term::Ended { successor, .. }, Some(cause)) => {
            format!("{cause}, and {successor} took over.")
        }
        (Term::Ended { fate: end, successor }, None) => {
            format!("{first} {}, and {successor} took over.", end.map_or("lost the lock", fate))
        }
        (Term::Paused, Some(cause)) => format!("{cause}. Then {first} went on."),
        (Term::Paused, None) => format!("{first} stood still, and then went on."),
        (Term::Outage { length, has_lapsed }, _) => format!(
            "{} was down for {}, and {first} went on{}.",
            service_name(params.service),
            seconds(length),
            if has_lapsed { ", even after its own lease was over" } else { "" }
        ),
        (Term::Undisturbed, _) => "Nothing stopped its work, and nobody else began to lead.".into(),
    };
    let why = downtime.map(|it| rules(it, params, &[])).unwrap_or_default();
    let refused = refused.map(|client| format!(" The storage refused {client}’s write."));
    Finale::new(title, format!("{what}{why}{} {NOTHING_LOST}", refused.unwrap_or_default()))
}
