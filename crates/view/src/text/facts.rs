//! Sentences that state what happened in a run, with references to the step log as evidence.

use locksim_model::property::{Amount, Proof};
use locksim_model::{Property, Trace};

use super::log::{LogLine, lines_up_to};
use super::names::join_with_and;
use super::precision::format_exact;

/// Returns one sentence per fact, such as "Lost updates: 1 (steps 9 and 12).", most severe first.
pub fn facts(trace: &Trace, lines: &[LogLine]) -> Vec<String> {
    let mut facts: Vec<String> =
        trace.proofs().iter().map(|proof| describe_proof(trace, lines, proof)).collect();
    if Property::MissedJob.occurred_in(&trace.outcome) {
        facts.push(describe_amount(Property::MissedJob, trace) + ".");
    }
    let waits = trace.outcome.waits.iter().map(|(client, wait)| {
        let wait = format_exact(*wait);
        [&client.to_string(), " waited ", &wait].concat()
    });
    let waits: Vec<String> = waits.collect();
    if !waits.is_empty() {
        facts.push(["Lock acquisition: ", &join_with_and(&waits), "."].concat());
    }
    facts
}

/// Describes a property, such as "data is lost". The text completes "Can it happen that …?".
pub fn property_clause(property: Property) -> &'static str {
    property_text(property).0
}

/// Returns a property's description ("data is lost") and the heading for its count or duration
/// ("Lost updates").
fn property_text(property: Property) -> (&'static str, &'static str) {
    match property {
        Property::LostUpdate => ("data is lost", "Lost updates"),
        Property::Overwritten => (
            "a late write overwrites newer data",
            "Late writes that overwrote a later holder’s value",
        ),
        Property::Duplicate => ("an email is sent twice", "Duplicate emails"),
        Property::WorkOverlap => {
            ("two clients work concurrently", "Two clients worked concurrently")
        }
        Property::LeaseOverlap => {
            ("two clients can both rely on the lock", "Two clients could both rely on the lock")
        }
        Property::LateWrite => ("a late write is accepted", "Late writes accepted"),
        Property::Stuck => ("work is blocked forever", "Blocked work"),
        Property::MissedJob => ("a job is missed", "Missed jobs"),
        Property::Stepdown => (
            "a leader steps down while holding the lock",
            "Leaders that stepped down while holding the lock",
        ),
        Property::BeliefOverlap => (
            "two clients both believe they hold the lock",
            "Two clients both believed they held the lock",
        ),
        Property::HeldByDead => ("a dead client holds the lock", "A dead client held the lock"),
        Property::LateRejection => ("a late write is rejected", "Late writes rejected"),
        Property::Conflict => ("an on-time write is rejected", "On-time writes rejected"),
        Property::Fenced => {
            ("a token or key is rejected", "Writes rejected because of their token or key")
        }
    }
}

fn describe_amount(property: Property, trace: &Trace) -> String {
    let (_, heading) = property_text(property);
    match property.amount(&trace.outcome) {
        Amount::Count(count) => format!("{heading}: {count}"),
        Amount::Duration(duration) => format!("{heading} for {}", format_exact(duration)),
    }
}

fn describe_proof(trace: &Trace, lines: &[LogLine], Proof { property, events }: &Proof) -> String {
    let amount = describe_amount(*property, trace);
    let mut steps: Vec<String> = events.iter().map(|event| step_number(lines, *event)).collect();
    steps.dedup();
    let prefix = if steps.len() == 1 { " (step " } else { " (steps " };
    [&amount, prefix, &join_with_and(&steps), ")."].concat()
}

/// Returns the number of the log step that describes an event. If the log omits the event, returns
/// the number of the step before it.
fn step_number(lines: &[LogLine], event: usize) -> String {
    let step = lines_up_to(lines, event).next_back().or(lines.first());
    step.map(|line| line.number.to_string()).unwrap_or_default()
}
