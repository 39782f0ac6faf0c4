//! Compares a real run with the model's run of the same setup.

use std::time::Duration;

use locksim_conformance::{Difference, RunResult};
use locksim_model::{ClientId, EventKind, LockEndReason, Outcome, Trace};
use locksim_params::Keyword;
use locksim_view::text::{actor_name, stored_value_name};

use crate::durations::{DurationComparison, compare_durations};
use crate::run::ObservedRun;

/// The result of comparing a real run with the model.
pub struct Comparison {
    /// Mismatches in the outcome or in the order of events.
    pub differences: Vec<Difference>,
    /// All compared durations, including those within tolerance.
    pub durations: Vec<DurationComparison>,
    stalls: u32,
}

impl Comparison {
    /// Returns all mismatches, in outcome and in timing.
    pub fn result(&self) -> RunResult {
        let timing = self.durations.iter().filter(|duration| !duration.is_within_tolerance());
        let timing = timing.map(|duration| Difference {
            label: duration.label.clone(),
            model: format_millis(duration.model),
            real: format_millis(duration.real),
        });
        RunResult {
            stalls: self.stalls,
            outcome: self.differences.clone(),
            timing: timing.collect(),
        }
    }

    /// Returns one sentence for each mismatch.
    pub fn describe_differences(&self) -> Vec<String> {
        let RunResult { outcome, timing, .. } = self.result();
        outcome.iter().chain(&timing).map(|difference| format!("{difference}.")).collect()
    }
}

/// Compares a real run with the trace that the model predicts.
pub fn compare(model: &Trace, observed: &ObservedRun) -> Comparison {
    let real = &observed.trace;
    let mut differences = Vec::new();
    let mut check = |label: &str, model: String, real: String| {
        if model != real {
            differences.push(Difference { label: label.into(), model, real });
        }
    };
    let both = |metric: fn(&Outcome) -> String| (metric(&model.outcome), metric(&real.outcome));
    for (label, (model, real)) in [
        ("stored value", both(|outcome| stored_value_name(outcome.stored))),
        ("outcome", both(|outcome| outcome.class().keyword().into())),
        ("accepted writes", both(|outcome| outcome.accepted.to_string())),
        ("rejected writes", both(|outcome| outcome.rejected.to_string())),
        ("late writes accepted", both(|outcome| outcome.late_accepted.to_string())),
        ("late writes rejected", both(|outcome| outcome.late_rejected.to_string())),
        ("newer values overwritten", both(|outcome| outcome.overwritten.to_string())),
        ("lost updates", both(|outcome| outcome.lost_updates.to_string())),
        ("duplicates", both(|outcome| outcome.duplicates.to_string())),
        ("conflicts", both(|outcome| outcome.conflicts.to_string())),
        ("overlapping local leases", both(|outcome| yes_or_no(!outcome.lease_overlap.is_zero()))),
        ("two apparent holders", both(|outcome| yes_or_no(!outcome.belief_overlap.is_zero()))),
        (
            "lock held by a crashed client",
            both(|outcome| yes_or_no(!outcome.held_by_dead.is_zero())),
        ),
        ("clients left waiting", both(|outcome| format_clients(&outcome.waiting))),
        ("unfinished clients", both(|outcome| format_clients(&outcome.unfinished))),
    ] {
        check(label, model, real);
    }
    check("order of holders", format_clients(&holders(model)), format_clients(&holders(real)));
    check(
        "order of acquisitions seen by clients",
        format_clients(&acquirers(model)),
        format_clients(&acquirers(real)),
    );
    check("how each hold ended", describe_lock_endings(model), describe_lock_endings(real));
    check("aborted clients", describe_aborts(model), describe_aborts(real));
    check("faults", describe_faults(model), describe_faults(real));
    let tokens: Vec<ClientId> = observed.tokens.iter().map(|&(client, _)| client).collect();
    check(
        "clients with a token",
        format_clients(&holders_with_token(model)),
        format_clients(&tokens),
    );
    let increasing = observed.tokens.windows(2).all(|pair| pair[0].1 < pair[1].1);
    check("increasing tokens", yes_or_no(true), yes_or_no(increasing));
    if let Some(granted) = observed.granted_lease {
        let lease = crate::time::to_std(model.setup.granted_lease());
        check("granted lease", format!("{lease:?}"), format!("{granted:?}"));
    }
    Comparison {
        differences,
        durations: compare_durations(model, real),
        stalls: observed.stall_retries,
    }
}

fn yes_or_no(value: bool) -> String {
    if value { "yes" } else { "no" }.into()
}

fn format_clients(clients: &[ClientId]) -> String {
    let letters: Vec<String> = clients.iter().map(ToString::to_string).collect();
    if letters.is_empty() { "none".into() } else { letters.join(", ") }
}

fn format_millis(duration: Option<Duration>) -> String {
    duration.map_or("none".into(), |duration| format!("{} ms", duration.as_millis()))
}

fn format_list(items: Vec<String>) -> String {
    if items.is_empty() { "none".into() } else { items.join(", ") }
}

/// Describes how each holder released or lost the lock, in order. The harness cannot tell a deleted
/// lock key from an expired key, so both are reported as a lost lock.
fn describe_lock_endings(trace: &Trace) -> String {
    let ended = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::LockEnded { client, reason } => Some((client, reason)),
        _ => None,
    });
    let endings = ended.map(|(client, reason)| match reason {
        LockEndReason::Released => format!("{client} released the lock"),
        LockEndReason::StateLost => format!("{client}’s lock was lost with the server’s data"),
        LockEndReason::Expired
        | LockEndReason::Revoked
        | LockEndReason::Disconnected
        | LockEndReason::ConnectionReused
        | LockEndReason::Deleted { .. } => format!("{client} lost the lock"),
    });
    format_list(endings.collect())
}

/// Lists the clients that aborted without writing, with their reasons.
fn describe_aborts(trace: &Trace) -> String {
    let aborts = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::Aborted { reason } => Some(format!("{} ({reason:?})", event.client()?)),
        _ => None,
    });
    format_list(aborts.collect())
}

/// Lists the faults that occurred, sorted alphabetically because some are simultaneous.
fn describe_faults(trace: &Trace) -> String {
    let mut faults: Vec<String> = trace
        .events
        .iter()
        .filter_map(|event| {
            let description = match event.kind {
                EventKind::Paused { .. } => "paused",
                EventKind::Crashed => "crashed",
                EventKind::Hung => "hung",
                EventKind::OutageBegan { .. } => "became unavailable",
                EventKind::Partitioned { .. } => "was partitioned",
                EventKind::ServerClockJumped { .. } => "had a clock jump",
                EventKind::ServerDown { .. } => "went down",
                EventKind::ReplicaPromoted { .. } => "failed over",
                EventKind::LeaderLost => "lost its leader",
                _ => return None,
            };
            Some(format!("{} {description}", actor_name(event.actor, &trace.setup)))
        })
        .collect();
    faults.sort();
    format_list(faults)
}

/// Returns the clients that received a fencing token and that the service also considered holders.
/// This excludes an etcd waiter whose key has expired: it can believe that it acquired the lock,
/// but it has no token and is not a holder.
fn holders_with_token(trace: &Trace) -> Vec<ClientId> {
    let holders = holders(trace);
    let acquired = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::Acquired { token: Some(_), .. } => event.client(),
        _ => None,
    });
    acquired.filter(|client| holders.contains(client)).collect()
}

/// Returns the clients that held the lock according to the service, in order.
fn holders(trace: &Trace) -> Vec<ClientId> {
    let granted = trace.events.iter().filter_map(|event| match event.kind {
        EventKind::Granted { client, .. } => Some(client),
        _ => None,
    });
    granted.collect()
}

/// Returns the clients that believed they had acquired the lock, in order.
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

    /// Simulates a query, and presents the result as if it had been observed on real servers.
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

    /// Returns the labels of the metrics in which `observed` differs from the model's run of
    /// `query`.
    fn differing_metrics(query: &str, observed: &ObservedRun) -> Vec<String> {
        let model = Trace::of(*Query::parse(query).0.run().setup());
        compare(&model, observed)
            .differences
            .into_iter()
            .map(|difference| difference.label)
            .collect()
    }

    #[test]
    fn run_matches_itself() {
        assert_eq!(differing_metrics("", &simulated_observation("", &[7, 9])), [""; 0]);
        assert_eq!(
            differing_metrics("service=redis", &simulated_observation("service=redis", &[])),
            [""; 0]
        );
    }

    #[test]
    fn reports_missing_or_decreasing_tokens() {
        assert_eq!(
            differing_metrics("", &simulated_observation("", &[7])),
            ["clients with a token"]
        );
        assert_eq!(
            differing_metrics("", &simulated_observation("", &[9, 7])),
            ["increasing tokens"]
        );
    }

    #[test]
    fn reports_fault_that_did_not_occur() {
        let differing =
            differing_metrics("pause=0.1", &simulated_observation("scenario=normal", &[7, 9]));
        assert_eq!(differing, ["faults"]);
    }

    #[test]
    fn different_outcome_reports_each_affected_metric() {
        let differing = differing_metrics("storage=fencing", &simulated_observation("", &[7, 9]));
        for label in ["stored value", "outcome", "accepted writes", "late writes rejected"] {
            assert!(differing.contains(&label.to_owned()), "{label} is missing from {differing:?}");
        }
    }
}
