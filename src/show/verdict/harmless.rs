//! Title and reason for runs in which the data is safe and everybody had a turn.

use super::data_of;
use crate::show::phrases::{about, number};
use crate::show::run::{ClientAttempt, NEVER, Refused, Run};
use crate::show::words::{clients, policy_name, service_name};
use crate::sim::{ClientId, Ended, GaveUp, Refusal};

const NOTHING_LOST: &str = "Nothing is lost.";

/// The storage refused a write, or its check made a failed lock harmless.
pub fn protected(run: &Run) -> (String, String) {
    if let Some(refused) = run.conflict().or(run.refused.first()) {
        let client = refused.write.client;
        let title = match refused.late || attempts(run, client) > 1 {
            true => safe_data(run),
            false => format!("{} {client} has to try again.", safe_data(run)),
        };
        let all = match run.refused.len() {
            1 => String::new(),
            many => format!(" In all, {} writes were refused.", number(many)),
        };
        return (title, refusal(run, refused) + &all);
    }
    let late = run
        .first_late_save()
        .map(|it| format!("{} wrote late, but on the newest data. ", it.write.client));
    let check = policy_name(run.setup().check.policy());
    (
        NOTHING_LOST.into(),
        format!("{}The check of {check} protects the data.", late.unwrap_or_default()),
    )
}

fn safe_data(run: &Run) -> String {
    run.saved
        .last()
        .map_or(NOTHING_LOST.into(), |last| format!("{} is safe.", data_of(&last.parts)))
}

fn has_saved(run: &Run, client: ClientId) -> bool {
    run.saved.iter().any(|saved| saved.write.client == client)
}

fn attempts(run: &Run, client: ClientId) -> usize {
    run.tries().filter(|attempt| attempt.id == client).count()
}

/// What became of a client that has failed once.
fn starts_over(run: &Run, client: ClientId) -> String {
    match attempts(run, client) {
        1 => "has to start over".into(),
        _ if has_saved(run, client) => "began again".into(),
        many => format!("saved nothing in {} attempts", number(many)),
    }
}

fn refusal(run: &Run, refused: &Refused) -> String {
    let client = refused.write.client;
    let since = match (refused.why, refused.write.token) {
        (Refusal::Token { highest }, Some(token)) if refused.late => {
            let then = starts_over(run, client);
            let reader = run.turns.iter().find(|turn| turn.token == Some(highest));
            return match reader.filter(|_| run.setup().check.fences_reads()) {
                Some(turn) => format!(
                    "{} showed {highest} when it read. So {token} came too late, and {client} {then}.",
                    turn.client
                ),
                None => format!(
                    "Each new holder gets a higher number, its fencing token. {token} came too late, so {client} {then}."
                ),
            };
        }
        (Refusal::Token { highest }, _) => format!("it had seen token {highest}"),
        (Refusal::Version { .. }, _) => format!("{client} had read an older version"),
        (Refusal::Value { .. }, _) => "another client had read since".into(),
        (Refusal::Duplicate, _) => "it had seen its key".into(),
        (Refusal::Sequencer | Refusal::Transaction, _) => format!("{client}’s lock was gone"),
    };
    let late = if refused.late { "late " } else { "" };
    let retried = run.saved.iter().any(|it| it.write.client == client && it.event > refused.event);
    let then = match attempts(run, client) {
        _ if retried => format!(" {client} began again, and saved."),
        1 => String::new(),
        _ => format!(" {client} {}.", starts_over(run, client)),
    };
    format!("The storage refused {client}’s {late}write: {since}.{then}")
}

/// The lock did its job.
pub fn safe(run: &Run) -> (String, String) {
    if let Some(dead) = run.tries().find(|client| client.crashed.is_some()) {
        return (NOTHING_LOST.into(), crash(run, dead));
    }
    let mut unsaved = run.tries().filter(|it| !has_saved(run, it.id));
    if let Some(what) = unsaved.find_map(end_of_work) {
        return (NOTHING_LOST.into(), format!("{what}, and saved nothing."));
    }
    let Some((client, (at, why))) = run.tries().find_map(|it| Some((it.id, it.gave_up?))) else {
        return (NOTHING_LOST.into(), went_well(run));
    };
    let what = match why {
        GaveUp::Unanswered if run.later.iter().any(|it| it.id == client) => {
            "got no answer from the storage".into()
        }
        GaveUp::Unanswered => {
            return (
                safe_data(run),
                format!("{client} got no answer, and has to look at what is saved."),
            );
        }
        GaveUp::InDoubt => {
            format!("was disconnected from {}", service_name(run.setup().service.kind()))
        }
        GaveUp::SessionEnded => "lost its place in the queue".into(),
        GaveUp::LeaseOver | GaveUp::Obeyed if run.is_lease_over(client, at) => {
            "saw that its lease was over".into()
        }
        GaveUp::LeaseOver | GaveUp::Obeyed | GaveUp::Resigned => "took its lock for lost".into(),
    };
    let left = run.lease_end(client, at).filter(|end| *end > at && why == GaveUp::InDoubt);
    let left = left.map(|end| format!(" with {} of its lease left", about(end.since(at))));
    (
        safe_data(run),
        format!("{client} {what}{}, and {}.", left.unwrap_or_default(), starts_over(run, client)),
    )
}

/// What ended a client's work for good, as a clause.
pub fn end_of_work(client: &ClientAttempt) -> Option<String> {
    let hangs = client.hangs.last().filter(|hang| hang.to == NEVER);
    let what = hangs
        .map(|_| "hung")
        .or(client.crashed.map(|_| "crashed"))
        .or(client.stopped.map(|_| "was shut down"))?;
    Some(format!("{} {what}", client.id))
}

fn crash(run: &Run, dead: &ClientAttempt) -> String {
    // The next holder counts only if it waited for the lease of the dead client.
    let waiter = || {
        let crashed = dead.crashed?;
        let index = run.turns.iter().position(|turn| {
            turn.client == dead.id
                && turn.span.to > crashed
                && matches!(turn.why, Some(Ended::Expired | Ended::Disconnected))
        })?;
        let next = run.tries().find(|client| client.turn == Some(index + 1))?;
        let asked = next.asked.filter(|asked| *asked < run.turns[index].span.to)?;
        let why = if run.has_keepalive_timeout() {
            " Only TCP keepalive noticed the silent host."
        } else {
            ""
        };
        Some(format!("{} had to wait for {}.{why}", next.id, about(next.got?.since(asked))))
    };
    waiter().unwrap_or_else(|| match has_saved(run, dead.id) {
        true => format!("{} crashed, but its data is saved.", dead.id),
        false => format!("{} did not get to write.", dead.id),
    })
}

fn went_well(run: &Run) -> String {
    let a = run.client(ClientId::A);
    let all: Vec<ClientId> = run.setup().client_ids().collect();
    let saved = match all.len() {
        _ if !all.iter().all(|client| has_saved(run, *client)) => String::new(),
        2 => "Both are saved. ".into(),
        many => format!("All {} are saved. ", number(many)),
    };
    let got = a.got.unwrap_or_default();
    let is_held = |from| (got..a.done).contains(&from);
    let service = service_name(run.setup().service.kind());
    let is_slow = run.arrivals().iter().any(|arrival| arrival.is_slow);
    let slow = is_slow.then_some("The slow write came while its sender still had the lock.");
    let why = if run.setup().profile().is_pooled() {
        "That was luck: the pool chooses the connections. Try another seed.".into()
    } else if run.turns.iter().any(|turn| turn.why.is_some_and(|why| why != Ended::Released)) {
        "A lock ended without a release, but no write came late.".into()
    } else if a.freezes.iter().any(|freeze| is_held(freeze.from)) {
        ["A woke up while the lock was still its own."]
            .into_iter()
            .chain(slow)
            .collect::<Vec<_>>()
            .join(" ")
    } else if let Some(slow) = slow {
        slow.into()
    } else if a.lease_over.is_some_and(is_held) {
        format!("A’s lease ran out, but {service} gave the lock to nobody else.")
    } else if !a.renewals.is_empty() && a.done.since(got) > run.setup().granted_lease() {
        "A renewed its lease in time.".into()
    } else if a.cut_off().is_some_and(|cut| is_held(cut.span.from)) {
        "A kept the lock while it was cut off.".into()
    } else if run.service_faults.iter().any(|fault| is_held(fault.span.from)) {
        format!("{service} kept the lock through it.")
    } else {
        format!("{} took turns.", clients(&all))
    };
    saved + &why
}
