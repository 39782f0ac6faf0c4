//! The causes of a harm in words.

use locksim_analysis::diagnosis::Cause;
use locksim_analysis::explanation::{Attribution, FaultEffect, ObservedCause, UncheckedRenewal};
use locksim_analysis::run::DelayedMessage;
use locksim_model::{ClientId, Fault, FaultKind, Setup, Target};
use locksim_params::faults::print_fault;
use locksim_params::schema::name;
use locksim_params::{ClientABehavior, Key, RenewalChoice, Resolved};

use crate::text::faults::{Tense, fault_clause, message_name};
use crate::text::names::{capitalize, join_with_and, service_name};
use crate::text::phrases::{format_duration, format_times, spell_number};

/// Some causes as one clause in the past tense.
pub fn describe_causes(Attribution { observed, masked }: &Attribution, run: &Resolved) -> String {
    let struck =
        join_with_counts(observed.iter().map(|culprit| cause_clause(*culprit, run)).collect());
    if masked.is_empty() {
        return struck;
    }
    let kind_and_place =
        |fault: &Fault| print_fault(fault).split(':').take(2).collect::<Vec<_>>().join(":");
    format!(
        "{struck} (or else the fault {} would have done it)",
        join_with_counts(masked.iter().map(kind_and_place).collect())
    )
}

/// The same as the beginning of a sentence.
pub fn describe_causes_capitalized(blame: &Attribution, run: &Resolved) -> String {
    let is_name = matches!(blame.observed.first(), Some(ObservedCause::Fault(it, _)) if begins_with_service(it));
    sentence_case(describe_causes(blame, run), is_name)
}

/// Whether the clause for a fault begins with the name of the service.
pub fn begins_with_service(fault: &Fault) -> bool {
    fault.target == Target::Service || fault.kind == FaultKind::SplitBrain
}

/// A service keeps the spelling of its name at the beginning of a sentence, as etcd does.
pub fn sentence_case(clauses: String, begins_with_service: bool) -> String {
    if begins_with_service { clauses } else { capitalize(&clauses) }
}

/// A list in which what is said several times in a row is counted.
fn join_with_counts(all: Vec<String>) -> String {
    let once = |same: &[String]| match same.len() {
        1 => same[0].clone(),
        count => format!("{} {}", same[0], format_times(count)),
    };
    join_with_and(&all.chunk_by(String::eq).map(once).collect::<Vec<String>>())
}

fn cause_clause(culprit: ObservedCause, run: &Resolved) -> String {
    match culprit {
        ObservedCause::Fault(it, effect) => fault_effect_clause(&it, effect, run.setup()),
        ObservedCause::UncheckedRelease { by, holder, next } => {
            let next = next.map(|next| format!(", and let {next} in"));
            format!("{by} deleted {holder}’s key{}", next.unwrap_or_default())
        }
        ObservedCause::UncheckedRenewal(renewal) => unchecked_renewal_clause(renewal),
        ObservedCause::Setting(key) => setting_clause(key, run)
            .unwrap_or_else(|| format!("the run had {}", Cause::Setting(key).to_query_text(run))),
    }
}

fn fault_effect_clause(fault: &Fault, effect: FaultEffect, setup: &Setup) -> String {
    let clause = fault_clause(fault, setup, Tense::Past);
    match (fault.kind, fault.target, effect) {
        (FaultKind::Revoke, Target::Client(client), FaultEffect { was_revoked: false, .. }) => {
            format!("{client} was thrown out by {}", service_name(setup.service.kind()))
        }
        (FaultKind::StateLossOutage, _, FaultEffect { forgotten_holder: Some(client), .. }) => {
            format!("{} restarted and forgot {client}’s lock", service_name(setup.service.kind()))
        }
        (FaultKind::Failover, _, FaultEffect { forgotten_holder: Some(client), .. }) => {
            format!("{clause} and forgot {client}’s lock")
        }
        (
            _,
            Target::Message(client, route),
            FaultEffect { message: Some(DelayedMessage { topic, delay, .. }), .. },
        ) => {
            let message = message_name(client, route, topic, setup);
            match delay {
                Some(by) => format!("{message} was {} late", format_duration(by)),
                None => format!("{message} never arrived"),
            }
        }
        _ => clause,
    }
}

/// `None` if the key has no words of its own.
fn setting_clause(key: &Key, run: &Resolved) -> Option<String> {
    let (params, setup) = (*run.to_custom().params(), run.setup());
    Some(match key.name {
        name::CLIENT_A if params.client_a == ClientABehavior::ChecksLease => {
            "A checked its lease".into()
        }
        name::CLIENT_A => {
            format!("A’s work took {}", format_duration(setup.clients[ClientId::A].work))
        }
        name::WORK => format!("the work took {}", format_duration(params.work)),
        name::POOL => "the lock belonged to a pooled connection".into(),
        name::UNLOCK => "the lock was released before the commit".into(),
        name::EVERY => format!("the job was due every {}", format_duration(params.every)),
        name::HOLD => format!("the minimum hold was {}", format_duration(params.hold)),
        name::INTERVAL => format!("renewals were {} apart", format_duration(params.interval?)),
        name::DEADLINE => {
            format!("the deadline for a renewal was {}", format_duration(params.deadline?))
        }
        name::STARTS if params.workload.is_scheduled() => format!(
            "the timers were {} apart",
            format_duration(setup.last_start().since(setup.first_start()))
        ),
        name::LEASE if params.lease.finite().is_none() => "the lock had no expiry".into(),
        name::LEASE => format!("the lease was {}", format_duration(setup.granted_lease())),
        name::LATENCY => format!("each message took {}", format_duration(params.latency)),
        name::JITTER => format!("messages took up to {} longer", format_duration(params.jitter)),
        name::CLIENTS => format!("{} clients wanted the lock", spell_number(params.clients.into())),
        name::RENEW if params.renew == RenewalChoice::Off => "renewal was off".into(),
        name::RENEW if params.renew == RenewalChoice::DuringWork => {
            "renewals stopped at the write".into()
        }
        name::RECHECK => "a waiter did not check that its own key was still there".into(),
        _ => return None,
    })
}

/// How a client renewed a key that was not its own any more.
pub fn unchecked_renewal_clause(renewal: UncheckedRenewal) -> String {
    match renewal {
        UncheckedRenewal::RenewedOtherKey { by, holder } => {
            format!("{by} renewed {holder}’s key as its own")
        }
        UncheckedRenewal::RecreatedKey(client) => format!("{client} set its expired key again"),
    }
}
