//! Describes the causes of a violation.

use locksim_analysis::diagnosis::Cause;
use locksim_analysis::explanation::{Attribution, FaultEffect, ObservedCause, UncheckedRenewal};
use locksim_analysis::run::DelayedMessage;
use locksim_model::{ClientId, Fault, FaultKind, JobTrigger, Setup, Target};
use locksim_params::faults::print_fault;
use locksim_params::schema::name;
use locksim_params::{ClientABehavior, Key, RenewalChoice, Resolved};

use crate::text::faults::{Tense, fault_clause, message_name};
use crate::text::names::{capitalize, capitalize_article, join_with_and, service_name};
use crate::text::phrases::{format_duration, format_times, spell_number};
use crate::text::services::{ReleaseText, release_text};

/// Lists the causes of a violation in the past tense: "A paused for 8 s and renewal was off".
pub fn describe_causes(Attribution { observed, masked }: &Attribution, run: &Resolved) -> String {
    let causes = join_with_counts(observed.iter().map(|cause| cause_clause(*cause, run)).collect());
    if masked.is_empty() {
        return causes;
    }
    let kind_and_target =
        |fault: &Fault| print_fault(fault).split(':').take(2).collect::<Vec<_>>().join(":");
    format!(
        "{causes} (otherwise the fault {} would have had the same effect)",
        join_with_counts(masked.iter().map(kind_and_target).collect())
    )
}

/// Describes the causes like [`describe_causes`], but for the start of a sentence.
pub fn describe_causes_capitalized(attribution: &Attribution, run: &Resolved) -> String {
    let starts_with_service = matches!(attribution.observed.first(), Some(ObservedCause::Fault(it, _)) if begins_with_service(it));
    sentence_case(describe_causes(attribution, run), starts_with_service)
}

/// Returns whether the description of a fault begins with the service's name.
pub fn begins_with_service(fault: &Fault) -> bool {
    fault.target == Target::Service || fault.kind == FaultKind::SplitBrain
}

/// Capitalizes text for the start of a sentence. A service name keeps its spelling ("etcd"). A
/// leading "A" becomes "Client A", so that it is not mistaken for the word "a".
pub fn sentence_case(clauses: String, begins_with_service: bool) -> String {
    if begins_with_service {
        capitalize_article(&clauses)
    } else if matches!(clauses.as_bytes(), [b'A'..=b'Z', b' ', ..]) {
        format!("Client {clauses}")
    } else {
        capitalize(&clauses)
    }
}

/// Joins phrases into a list. Consecutive duplicates are merged, as in "A paused for 8 s twice".
fn join_with_counts(clauses: Vec<String>) -> String {
    let collapse = |group: &[String]| match group.len() {
        1 => group[0].clone(),
        count => format!("{} {}", group[0], format_times(count)),
    };
    join_with_and(&clauses.chunk_by(String::eq).map(collapse).collect::<Vec<String>>())
}

fn cause_clause(cause: ObservedCause, run: &Resolved) -> String {
    match cause {
        ObservedCause::Fault(it, effect) => fault_effect_clause(&it, effect, run.setup()),
        ObservedCause::UncheckedRelease { by, holder, next } => {
            let next = next.map(|next| format!(" and let {next} acquire the lock"));
            let ReleaseText { past, object, .. } = release_text(run.setup().service.kind());
            format!("{by} {past} {holder}’s {object}{}", next.unwrap_or_default())
        }
        ObservedCause::UncheckedRenewal(renewal) => unchecked_renewal_clause(renewal),
        ObservedCause::Setting(key) => setting_clause(key, run)
            .unwrap_or_else(|| format!("the run used {}", Cause::Setting(key).to_query_text(run))),
    }
}

fn fault_effect_clause(fault: &Fault, effect: FaultEffect, setup: &Setup) -> String {
    let clause = fault_clause(fault, setup, Tense::Past);
    match (fault.kind, fault.target, effect) {
        (FaultKind::Revoke, Target::Client(client), FaultEffect { was_revoked: false, .. }) => {
            format!("{client} was evicted by {}", service_name(setup.service.kind()))
        }
        (FaultKind::StateLossOutage, _, FaultEffect { forgotten_holder: Some(client), .. }) => {
            format!("{} restarted and lost {client}’s lock", service_name(setup.service.kind()))
        }
        (FaultKind::Failover, _, FaultEffect { forgotten_holder: Some(client), .. }) => {
            format!("{clause} and lost {client}’s lock")
        }
        (
            _,
            Target::Message(client, route),
            FaultEffect { message: Some(DelayedMessage { topic, delay, .. }), .. },
        ) => {
            let message = message_name(client, route, topic, setup);
            match delay {
                Some(by) => format!("{message} was delayed by {}", format_duration(by)),
                None => format!("{message} never arrived"),
            }
        }
        _ => clause,
    }
}

/// Describes a setting that caused a violation, such as "renewal was off". Returns `None` if there
/// is no specific wording for that URL parameter.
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
        name::MAX_WAIT => {
            format!("a client waited up to {} for the lock", format_duration(params.max_wait?))
        }
        name::SCHEDULE if params.schedule == JobTrigger::FixedRate => {
            "the job ran at a fixed rate".into()
        }
        name::SCHEDULE if params.schedule == JobTrigger::FixedDelay => {
            "the job ran with a fixed delay".into()
        }
        name::HOLD => format!("the minimum hold was {}", format_duration(params.hold)),
        name::INTERVAL => format!("renewals were {} apart", format_duration(params.interval?)),
        name::DEADLINE => {
            format!("the renewal deadline was {}", format_duration(params.deadline?))
        }
        name::STARTS if params.workload.is_scheduled() => format!(
            "the scheduler skew was {}",
            format_duration(setup.last_start().since(setup.first_start()))
        ),
        name::LEASE if params.lease.finite().is_none() => "the lock had no expiration".into(),
        name::LEASE => format!("the lease was {}", format_duration(setup.granted_lease())),
        name::LATENCY => format!("each message took {}", format_duration(params.latency)),
        name::JITTER => format!("messages took up to {} longer", format_duration(params.jitter)),
        name::CLIENTS => {
            format!("{} clients competed for the lock", spell_number(params.clients.into()))
        }
        name::RENEW if params.renew == RenewalChoice::Off => "renewal was off".into(),
        name::RENEW if params.renew == RenewalChoice::DuringWork => {
            "renewals stopped when the write was sent".into()
        }
        name::RECHECK => "a waiter did not check that its own key still existed".into(),
        _ => return None,
    })
}

/// Describes how a client renewed a lock key that it no longer owned.
pub fn unchecked_renewal_clause(renewal: UncheckedRenewal) -> String {
    match renewal {
        UncheckedRenewal::RenewedOtherKey { by, holder } => {
            format!("{by} renewed {holder}’s key as its own")
        }
        UncheckedRenewal::RecreatedKey(client) => format!("{client} recreated its expired key"),
    }
}
