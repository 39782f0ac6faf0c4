//! The facts about a run, each with the steps that prove it.

use locksim_model::{Amount, Proof, Property, Trace};

use super::log::LogLine;
use super::names::{format_exact, join_with_and};

/// The facts, one sentence each, the worst first.
pub fn facts(trace: &Trace, lines: &[LogLine]) -> Vec<String> {
    let mut facts: Vec<String> =
        trace.proofs().iter().map(|proof| describe_proof(trace, lines, proof)).collect();
    if Property::MissedJob.occurred_in(&trace.outcome) {
        facts.push(describe_amount(Property::MissedJob, trace) + ".");
    }
    let waits = trace.outcome.waits.iter().map(|(client, wait)| {
        let wait = format_exact(*wait);
        [&client.to_string(), " for ", &wait].concat()
    });
    let waits: Vec<String> = waits.collect();
    if !waits.is_empty() {
        facts.push(["Waited for the lock: ", &join_with_and(&waits), "."].concat());
    }
    facts
}

/// What went wrong, in words that follow "Can it happen that".
pub fn property_clause(property: Property) -> &'static str {
    property_text(property).0
}

/// The clause for a property, and the heading of its amount.
fn property_text(property: Property) -> (&'static str, &'static str) {
    match property {
        Property::LostUpdate => ("data is lost", "Writes that replaced unread data"),
        Property::Overwritten => {
            ("a late write replaces newer data", "Late writes that replaced a later holder’s value")
        }
        Property::Duplicate => ("an e-mail is sent twice", "E-mails that were sent again"),
        Property::WorkOverlap => ("two clients work at once", "Two clients worked at once"),
        Property::LeaseOverlap => {
            ("two clients may rely on the lock at once", "Two clients could rely on the lock")
        }
        Property::LateWrite => ("a late write is accepted", "Late writes accepted"),
        Property::Stuck => ("the work is stuck for ever", "Work that is stuck"),
        Property::MissedJob => ("a job does not run", "Jobs that did not run"),
        Property::Stepdown => (
            "a leader gives up while it has the lock",
            "Leaders that gave up while they had the lock",
        ),
        Property::BeliefOverlap => (
            "two clients think at once that they have the lock",
            "Two clients believed to hold the lock",
        ),
        Property::HeldByDead => ("a dead client holds the lock", "A dead client held the lock"),
        Property::LateRejection => ("a late write is refused", "Late writes refused"),
        Property::Conflict => ("a write in time is refused", "Writes refused that were not late"),
        Property::Fenced => ("a token or a key is refused", "Writes refused for a token or a key"),
    }
}

fn describe_amount(property: Property, trace: &Trace) -> String {
    let (_, heading) = property_text(property);
    match property.amount(&trace.outcome) {
        Amount::Count(count) => format!("{heading}: {count}"),
        Amount::Duration(length) => format!("{heading} for {}", format_exact(length)),
    }
}

fn describe_proof(trace: &Trace, lines: &[LogLine], Proof { property, events }: &Proof) -> String {
    let what = describe_amount(*property, trace);
    let mut steps: Vec<String> = events.iter().map(|event| step_number(lines, *event)).collect();
    steps.dedup();
    let word = if steps.len() == 1 { " (step " } else { " (steps " };
    [&what, word, &join_with_and(&steps), ")."].concat()
}

/// The number of the step that tells of an event: its own, or else the last one before it.
fn step_number(lines: &[LogLine], event: usize) -> String {
    let after = lines.partition_point(|line| line.event_index <= event);
    let told = after.checked_sub(1).and_then(|index| lines.get(index)).or(lines.first());
    told.map(|line| line.number.to_string()).unwrap_or_default()
}
