//! Compares a real run with the model's run of the same setup.

use std::time::Duration;

use locksim_conformance::{Difference, RunResult};
use locksim_model::{ClientId, EventKind, LockEndReason, Outcome, Trace};
use locksim_params::Keyword;
use locksim_view::text::{actor_name, stored_value_name};

use crate::durations::{DurationComparison, compare_durations};
use crate::run::ObservedRun;

/// How two runs compare.
pub struct Comparison {
    /// What differs and should not.
    pub differences: Vec<Difference>,
    /// All lengths, whether they agree or not.
    pub durations: Vec<DurationComparison>,
    stalls: u32,
}

impl Comparison {
    /// All that does not agree.
    pub fn result(&self) -> RunResult {
        let lengths = self.durations.iter().filter(|length| !length.is_within_tolerance());
        let lengths = lengths.map(|length| Difference {
            label: length.label.clone(),
            model: format_millis(length.model),
            real: format_millis(length.real),
        });
        RunResult {
            stalls: self.stalls,
            outcome: self.differences.clone(),
            timing: lengths.collect(),
        }
    }

    /// The same in sentences.
    pub fn describe_differences(&self) -> Vec<String> {
        let RunResult { outcome, timing, .. } = self.result();
        outcome.iter().chain(&timing).map(|difference| format!("{difference}.")).collect()
    }
}

/// Compares a real run with the model's.
pub fn compare(model: &Trace, observed: &ObservedRun) -> Comparison {
    let real = &observed.trace;
    let mut differences = Vec::new();
    let mut same = |what: &str, model: String, real: String| {
        if model != real {
            differences.push(Difference { label: what.into(), model, real });
        }
    };
    let both = |what: fn(&Outcome) -> String| (what(&model.outcome), what(&real.outcome));
    for (what, (model, real)) in [
        ("the stored value", both(|outcome| stored_value_name(outcome.stored))),
        ("the headline", both(|outcome| outcome.class().keyword().into())),
        ("accepted writes", both(|outcome| outcome.accepted.to_string())),
        ("refused writes", both(|outcome| outcome.rejected.to_string())),
        ("late writes accepted", both(|outcome| outcome.late_accepted.to_string())),
        ("late writes refused", both(|outcome| outcome.late_rejected.to_string())),
        ("later values overwritten", both(|outcome| outcome.overwritten.to_string())),
        ("lost updates", both(|outcome| outcome.lost_updates.to_string())),
        ("duplicates", both(|outcome| outcome.duplicates.to_string())),
        ("conflicts", both(|outcome| outcome.conflicts.to_string())),
        ("two promises at once", both(|outcome| yes_or_no(!outcome.lease_overlap.is_zero()))),
        ("two beliefs at once", both(|outcome| yes_or_no(!outcome.belief_overlap.is_zero()))),
        ("a dead holder", both(|outcome| yes_or_no(!outcome.held_by_dead.is_zero()))),
        ("who was left waiting", both(|outcome| format_clients(&outcome.waiting))),
        ("who was not done", both(|outcome| format_clients(&outcome.unfinished))),
    ] {
        same(what, model, real);
    }
    same("the order of holders", format_clients(&holders(model)), format_clients(&holders(real)));
    same(
        "the order of beliefs",
        format_clients(&acquirers(model)),
        format_clients(&acquirers(real)),
    );
    same("how locks ended", describe_lock_endings(model), describe_lock_endings(real));
    same("who gave up", describe_aborts(model), describe_aborts(real));
    same("what went wrong", describe_faults(model), describe_faults(real));
    let tokens: Vec<ClientId> = observed.tokens.iter().map(|&(client, _)| client).collect();
    same("who had a token", format_clients(&holders_with_token(model)), format_clients(&tokens));
    let rising = observed.tokens.windows(2).all(|pair| pair[0].1 < pair[1].1);
    same("rising tokens", yes_or_no(true), yes_or_no(rising));
    if let Some(granted) = observed.granted_lease {
        let lease = crate::time::to_std(model.setup.granted_lease());
        same("the granted lease", format!("{lease:?}"), format!("{granted:?}"));
    }
    Comparison {
        differences,
        durations: compare_durations(model, real),
        stalls: observed.stall_retries,
    }
}

fn yes_or_no(is: bool) -> String {
    if is { "yes" } else { "no" }.into()
}

fn format_clients(clients: &[ClientId]) -> String {
    let letters: Vec<String> = clients.iter().map(ToString::to_string).collect();
    if letters.is_empty() { "nobody".into() } else { letters.join(", ") }
}

fn format_millis(length: Option<Duration>) -> String {
    length.map_or("none".into(), |length| format!("{} ms", length.as_millis()))
}

fn format_list(words: Vec<String>) -> String {
    if words.is_empty() { "nothing".into() } else { words.join(", ") }
}

/// How each lock ended, in that order. A key that was deleted looks like one that has run out.
fn describe_lock_endings(trace: &Trace) -> String {
    let ended = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::LockEnded { client, reason } => Some((client, reason)),
        _ => None,
    });
    let words = ended.map(|(client, why)| match why {
        LockEndReason::Released => format!("{client} gave it back"),
        LockEndReason::StateLost => format!("{client}’s was forgotten"),
        LockEndReason::Expired
        | LockEndReason::Revoked
        | LockEndReason::Disconnected
        | LockEndReason::ConnectionReused
        | LockEndReason::Deleted { .. } => format!("{client} lost it"),
    });
    format_list(words.collect())
}

/// Who stopped without having written, and why.
fn describe_aborts(trace: &Trace) -> String {
    let given_up = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::Aborted { reason } => Some(format!("{} ({reason:?})", event.client()?)),
        _ => None,
    });
    format_list(given_up.collect())
}

/// The faults that came to pass, in alphabetical order: some come at the same time.
fn describe_faults(trace: &Trace) -> String {
    let mut faults: Vec<String> = trace
        .events
        .iter()
        .filter_map(|event| {
            let what = match event.kind {
                EventKind::Paused { .. } => "paused",
                EventKind::Crashed => "crashed",
                EventKind::Hung => "hung",
                EventKind::OutageBegan { .. } => "answered nobody",
                EventKind::Partitioned { .. } => "was cut off",
                EventKind::ServerClockJumped { .. } => "jumped",
                EventKind::ServerDown { .. } => "went down",
                EventKind::ReplicaPromoted { .. } => "was replaced",
                EventKind::LeaderLost => "lost its leader",
                _ => return None,
            };
            Some(format!("{} {what}", actor_name(event.actor, &trace.setup)))
        })
        .collect();
    faults.sort();
    format_list(faults)
}

/// The clients that got the lock with a token, and also hold it according to the service. A waiter
/// of etcd whose key is gone may get a lock without either.
fn holders_with_token(trace: &Trace) -> Vec<ClientId> {
    let holders = holders(trace);
    let acquired = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::Acquired { token: Some(_), .. } => event.client(),
        _ => None,
    });
    acquired.filter(|client| holders.contains(client)).collect()
}

/// Who held the lock according to the service, in that order.
fn holders(trace: &Trace) -> Vec<ClientId> {
    let granted = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::Granted { client, .. } => Some(client),
        _ => None,
    });
    granted.collect()
}

/// The clients that thought that they had the lock, in that order.
fn acquirers(trace: &Trace) -> Vec<ClientId> {
    let acquired = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::Acquired { .. } => event.client(),
        _ => None,
    });
    acquired.collect()
}

#[cfg(test)]
mod tests {
    use locksim_params::Query;

    use super::*;

    /// The model's run of a link, as if it had been observed on real servers.
    fn simulated_observation(query: &str, tokens: &[u64]) -> ObservedRun {
        let trace = Trace::of(*Query::parse(query).0.run().setup());
        let granted_lease = Some(crate::time::to_std(trace.setup.granted_lease()));
        ObservedRun {
            tokens: trace.setup.client_ids().zip(tokens.iter().copied()).collect(),
            trace,
            granted_lease,
            stall_retries: 0,
        }
    }

    /// What differs between the model's run of one link and the run of another.
    fn differing_metrics(model: &str, seen: &ObservedRun) -> Vec<String> {
        let model = Trace::of(*Query::parse(model).0.run().setup());
        compare(&model, seen).differences.into_iter().map(|difference| difference.label).collect()
    }

    #[test]
    fn a_run_agrees_with_itself() {
        assert_eq!(differing_metrics("", &simulated_observation("", &[7, 9])), [""; 0]);
        assert_eq!(
            differing_metrics("service=redis", &simulated_observation("service=redis", &[])),
            [""; 0]
        );
    }

    #[test]
    fn tokens_have_to_be_there_and_to_rise() {
        assert_eq!(differing_metrics("", &simulated_observation("", &[7])), ["who had a token"]);
        assert_eq!(differing_metrics("", &simulated_observation("", &[9, 7])), ["rising tokens"]);
    }

    #[test]
    fn a_fault_that_did_not_come_to_pass_is_a_difference() {
        let differing =
            differing_metrics("pause=0.1", &simulated_observation("scenario=normal", &[7, 9]));
        assert_eq!(differing, ["what went wrong"]);
    }

    #[test]
    fn another_outcome_is_a_difference_in_all_that_it_is_made_of() {
        let differing = differing_metrics("storage=fencing", &simulated_observation("", &[7, 9]));
        for what in ["the stored value", "the headline", "accepted writes", "late writes refused"] {
            assert!(differing.contains(&what.to_owned()), "{what} is missing in {differing:?}");
        }
    }
}
