//! The causes of a diagnosis in words.

use crate::diagnosis::{Cause, without};
use crate::link::{JobOfA, Key, Renewal, schema};
use crate::show::phrases::{number, seconds, times};
use crate::show::run::Run;
use crate::show::words::{Tense, fault_clause, list, message_name, service_name};
use crate::sim::{Ended, EventKind, Fault, FaultKind, RenewMode, Target, Trace};

/// Some causes as one clause in the past tense.
pub fn clauses(run: &Run, causes: &[Cause]) -> String {
    let clause = |cause: &Cause| match cause {
        Cause::Fault(it) => fault(run, it),
        Cause::Setting(key) => {
            setting(run, key).unwrap_or_else(|| format!("the run had {}", cause.print(&run.params)))
        }
    };
    // Such a fault strikes only once the other causes are gone.
    let is_masked = |cause: &&Cause| {
        cause.is_fault()
            && causes.len() > 1
            && Trace::of(without(&run.params, &[**cause]).setup()).events == run.trace.events
    };
    let (masked, struck): (Vec<&Cause>, Vec<&Cause>) = causes.iter().rev().partition(is_masked);
    let list = |causes: &[&Cause], say: &dyn Fn(&Cause) -> String| {
        let all: Vec<String> = causes.iter().map(|it| say(it)).collect();
        let counted = |same: &[String]| match same.len() {
            1 => same[0].clone(),
            count => format!("{} {}", same[0], times(count)),
        };
        list(&all.chunk_by(String::eq).map(counted).collect::<Vec<String>>())
    };
    if masked.is_empty() || struck.is_empty() {
        return list(&[masked, struck].concat(), &clause);
    }
    let kind_and_place =
        |it: &Cause| it.print(&run.params).split(':').take(2).collect::<Vec<_>>().join(":");
    format!(
        "{} (or else the fault {} would have done it)",
        list(&struck, &clause),
        list(&masked, &kind_and_place)
    )
}

fn fault(run: &Run, fault: &Fault) -> String {
    let setup = run.setup();
    let clause = fault_clause(fault, setup, Tense::Past);
    let ended = |why| run.turns.iter().filter(move |turn| turn.why == Some(why));
    match (fault.kind, fault.target) {
        (FaultKind::Revoke, Target::Client(client))
            if !ended(Ended::Revoked).any(|it| it.client == client) =>
        {
            format!("{client} was thrown out by {}", service_name(setup.service.kind()))
        }
        (FaultKind::Failover, _) if let Some(turn) = ended(Ended::Forgotten).next() => {
            format!("{clause} and forgot {}’s lock", turn.client)
        }
        (_, Target::Message(client, route)) => {
            let mut delayed = run.tries().filter(|it| it.id == client).flat_map(|it| &it.delays);
            let Some(delayed) =
                delayed.find(|it| (it.route, it.by) == (route, fault.extent.length()))
            else {
                return clause;
            };
            let message = message_name(client, route, delayed.topic, setup);
            match delayed.by {
                Some(by) => format!("{message} was {} late", seconds(by)),
                None => format!("{message} never arrived"),
            }
        }
        _ => clause,
    }
}

/// `None` if the key has no words of its own, or if the events do not bear them out.
fn setting(run: &Run, key: &Key) -> Option<String> {
    let params = run.params.as_custom();
    Some(match key.name {
        "job" if params.job == JobOfA::Checks => "A checked its lease".into(),
        "job" => format!("A’s work took {}", seconds(params.pause)),
        "work" => format!("the work took {}", seconds(params.work)),
        "pool" => "the lock belonged to a pooled connection".into(),
        "unlock" => "the lock was released before the commit".into(),
        "every" => format!("the job was due every {}", seconds(params.every)),
        "hold" => format!("the minimum hold was {}", seconds(params.hold)),
        "interval" => format!("renewals were {} apart", seconds(params.interval?)),
        "deadline" => format!("the deadline for a renewal was {}", seconds(params.deadline?)),
        "starts" if !run.jobs.is_empty() => format!(
            "the timers were {} apart",
            seconds(run.setup().last_start().since(run.setup().first_start()))
        ),
        "lease" if params.lease.finite().is_none() => "the lock had no expiry".into(),
        "lease" => format!("the lease was {}", seconds(run.setup().granted_lease())),
        "latency" => format!("each message took {}", seconds(params.latency)),
        "jitter" => format!("messages took up to {} longer", seconds(params.jitter)),
        "clients" => format!("{} clients wanted the lock", number(params.clients.into())),
        "renew" if params.renew == Renewal::Off => "renewal was off".into(),
        "renew" if params.renew == Renewal::Work => "renewals stopped at the write".into(),
        "recheck" => "a waiter did not check that its own key was still there".into(),
        "release" => run.turns.iter().enumerate().find_map(|(index, turn)| {
            let Ended::Deleted { by } = turn.why? else { return None };
            let next = run.turns.get(index + 1).map(|next| format!(", and let {} in", next.client));
            Some(format!("{by} deleted {}’s key{}", turn.client, next.unwrap_or_default()))
        })?,
        "extend" => careless_renewal(run)?,
        _ => return None,
    })
}

/// How a client renewed a key that was not its own any more, if one did.
pub fn careless_renewal(run: &Run) -> Option<String> {
    run.trace.events.iter().find_map(|event| match event.kind {
        EventKind::Prolonged { client, by } => {
            Some(format!("{by} renewed {client}’s key as its own"))
        }
        EventKind::Granted { client, .. } => {
            let attempt = run.client_at(client, event.at);
            let is_revived =
                attempt.lost.is_some_and(|lost| lost < event.at) && event.at < attempt.done;
            let params = &run.params;
            (is_revived && params.extend == RenewMode::Naive && (schema::EXTEND.matters)(params))
                .then(|| format!("{client} set its expired key again"))
        }
        _ => None,
    })
}

/// Whether a cause is about a length of time, which readers compare with the lease.
pub fn takes_time(cause: &Cause) -> bool {
    match cause {
        Cause::Fault(fault) => fault.has_variable_length() || fault.kind == FaultKind::Partition,
        Cause::Setting(key) => [&schema::JOB, &schema::WORK, &schema::LATENCY].contains(key),
    }
}

/// Whether a reader would be misled without this condition. The verdict has the lease and the number
/// of a client's servers anyway.
pub fn is_worth_naming(run: &Run, condition: &Cause) -> bool {
    match condition {
        Cause::Fault(fault) => !matches!(fault.target, Target::Connection(_, Some(_))),
        Cause::Setting(key) => {
            [&schema::WORK, &schema::RENEW, &schema::LATENCY, &schema::DEADLINE, &schema::HOLD]
                .contains(key)
                && setting(run, key).is_some()
        }
    }
}
