//! The causes of a harm in words.

use locksim_analysis::diagnosis::Cause;
use locksim_analysis::explanation::{Blame, CarelessRenewal, Culprit, Effect};
use locksim_analysis::run::DelayedMessage;
use locksim_model::{ClientId, Fault, FaultKind, Setup, Target};
use locksim_params::faults::print_fault;
use locksim_params::schema::name;
use locksim_params::{JobOfA, Key, Renewal, Resolved};

use crate::text::faults::{Tense, fault_clause, message_name};
use crate::text::names::{capital, list, service_name};
use crate::text::phrases::{number, seconds, times};

/// Some causes as one clause in the past tense.
pub fn clauses(Blame { struck, masked }: &Blame, run: &Resolved) -> String {
    let struck = counted(struck.iter().map(|culprit| clause(*culprit, run)).collect());
    if masked.is_empty() {
        return struck;
    }
    let kind_and_place =
        |fault: &Fault| print_fault(fault).split(':').take(2).collect::<Vec<_>>().join(":");
    format!(
        "{struck} (or else the fault {} would have done it)",
        counted(masked.iter().map(kind_and_place).collect())
    )
}

/// The same as the beginning of a sentence.
pub fn opening(blame: &Blame, run: &Resolved) -> String {
    let is_name =
        matches!(blame.struck.first(), Some(Culprit::Fault(it, _)) if begins_with_service(it));
    sentence_case(clauses(blame, run), is_name)
}

/// Whether the clause for a fault begins with the name of the service.
pub fn begins_with_service(fault: &Fault) -> bool {
    fault.target == Target::Service || fault.kind == FaultKind::Split
}

/// A service keeps the spelling of its name at the beginning of a sentence, as etcd does.
pub fn sentence_case(clauses: String, begins_with_service: bool) -> String {
    if begins_with_service { clauses } else { capital(&clauses) }
}

/// A list in which what is said several times in a row is counted.
fn counted(all: Vec<String>) -> String {
    let once = |same: &[String]| match same.len() {
        1 => same[0].clone(),
        count => format!("{} {}", same[0], times(count)),
    };
    list(&all.chunk_by(String::eq).map(once).collect::<Vec<String>>())
}

fn clause(culprit: Culprit, run: &Resolved) -> String {
    match culprit {
        Culprit::Fault(it, effect) => fault(&it, effect, run.setup()),
        Culprit::CarelessRelease { by, holder, next } => {
            let next = next.map(|next| format!(", and let {next} in"));
            format!("{by} deleted {holder}’s key{}", next.unwrap_or_default())
        }
        Culprit::CarelessRenewal(renewal) => careless_renewal(renewal),
        Culprit::Setting(key) => setting(key, run)
            .unwrap_or_else(|| format!("the run had {}", Cause::Setting(key).print(run))),
    }
}

fn fault(fault: &Fault, effect: Effect, setup: &Setup) -> String {
    let clause = fault_clause(fault, setup, Tense::Past);
    match (fault.kind, fault.target, effect) {
        (FaultKind::Revoke, Target::Client(client), Effect { was_revoked: false, .. }) => {
            format!("{client} was thrown out by {}", service_name(setup.service.kind()))
        }
        (FaultKind::Forget, _, Effect { forgotten: Some(client), .. }) => {
            format!("{} restarted and forgot {client}’s lock", service_name(setup.service.kind()))
        }
        (FaultKind::Failover, _, Effect { forgotten: Some(client), .. }) => {
            format!("{clause} and forgot {client}’s lock")
        }
        (
            _,
            Target::Message(client, route),
            Effect { message: Some(DelayedMessage { topic, by, .. }), .. },
        ) => {
            let message = message_name(client, route, topic, setup);
            match by {
                Some(by) => format!("{message} was {} late", seconds(by)),
                None => format!("{message} never arrived"),
            }
        }
        _ => clause,
    }
}

/// `None` if the key has no words of its own.
fn setting(key: &Key, run: &Resolved) -> Option<String> {
    let (params, setup) = (*run.to_custom().params(), run.setup());
    Some(match key.name {
        name::JOB if params.job == JobOfA::Checks => "A checked its lease".into(),
        name::JOB => format!("A’s work took {}", seconds(setup.clients[ClientId::A].work)),
        name::WORK => format!("the work took {}", seconds(params.work)),
        name::POOL => "the lock belonged to a pooled connection".into(),
        name::UNLOCK => "the lock was released before the commit".into(),
        name::EVERY => format!("the job was due every {}", seconds(params.every)),
        name::HOLD => format!("the minimum hold was {}", seconds(params.hold)),
        name::INTERVAL => format!("renewals were {} apart", seconds(params.interval?)),
        name::DEADLINE => format!("the deadline for a renewal was {}", seconds(params.deadline?)),
        name::STARTS if params.workload.is_scheduled() => format!(
            "the timers were {} apart",
            seconds(setup.last_start().since(setup.first_start()))
        ),
        name::LEASE if params.lease.finite().is_none() => "the lock had no expiry".into(),
        name::LEASE => format!("the lease was {}", seconds(setup.granted_lease())),
        name::LATENCY => format!("each message took {}", seconds(params.latency)),
        name::JITTER => format!("messages took up to {} longer", seconds(params.jitter)),
        name::CLIENTS => format!("{} clients wanted the lock", number(params.clients.into())),
        name::RENEW if params.renew == Renewal::Off => "renewal was off".into(),
        name::RENEW if params.renew == Renewal::Work => "renewals stopped at the write".into(),
        name::RECHECK => "a waiter did not check that its own key was still there".into(),
        _ => return None,
    })
}

/// How a client renewed a key that was not its own any more.
pub fn careless_renewal(renewal: CarelessRenewal) -> String {
    match renewal {
        CarelessRenewal::Foreign { by, holder } => {
            format!("{by} renewed {holder}’s key as its own")
        }
        CarelessRenewal::Revived(client) => format!("{client} set its expired key again"),
    }
}
