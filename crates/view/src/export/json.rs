//! Exports a run as JSON.

use locksim_analysis::{Run, explain};
use locksim_model::{Event, EventKind, Generation, Trace};
use locksim_params::Keyword;
use serde_json::{Map, Value, json as value};

use crate::text::{LogLine, Verdict, actor_name, step_log, verdict};

/// Serializes a run as JSON.
///
/// The output contains the query, the verdict, the outcome and every event, along with the event's
/// text from the step log. Its `proofs` field lists the indices of the events that prove each
/// property.
pub fn json(run: &Run, query: &str) -> String {
    let trace = &run.trace;
    let mut lines = step_log(run);
    lines.retain(|line| line.event_index.is_some());
    let text = |event: usize| line_for_event(&lines, event).map(|line| &line.text);
    let mut outcome = value!(trace.outcome);
    outcome["headline"] = trace.outcome.class().keyword().into();
    let events: Vec<Value> = trace
        .events
        .iter()
        .enumerate()
        .map(|(index, event)| event_json(trace, event, text(index)))
        .collect();
    let proofs = trace.proofs();
    let proofs: Map<String, Value> = proofs
        .iter()
        .filter_map(|proof| Some((proof.property.proof_json_key()?.into(), value!(proof.events))))
        .collect();
    let verdict = verdict(run, &explain(run));
    let Verdict { title, tone, steps, notes, causes, .. } = &verdict;
    let verdict = value!({
        "title": title,
        "tone": tone,
        "steps": steps,
        "notes": notes,
        "reason": verdict.reason(),
        "causes": causes,
    });
    value!({ "query": query, "verdict": verdict, "outcome": outcome, "proofs": proofs, "events": events }).to_string()
}

/// Serializes an event, with its variant name as `kind` and its payload as `details`.
fn event_json(trace: &Trace, event: &Event, text: Option<&String>) -> Value {
    let (kind, details) = name_and_details(&event.kind);
    let mut json = value!({
        "at_us": event.at,
        "actor": actor_name(event.actor, &trace.setup),
        "attempt": event.attempt,
        "kind": kind,
        "details": details,
        "text": text,
    });
    if event.generation != Generation::FIRST {
        json["generation"] = value!(event.generation);
    }
    json
}

/// Splits an event kind into its variant name and payload.
fn name_and_details(kind: &EventKind) -> (String, Value) {
    match value!(kind) {
        Value::Object(map) => map.into_iter().next().unwrap_or_default(),
        name => (name.as_str().unwrap_or_default().into(), Value::Null),
    }
}

/// Returns the log line that describes an event. `lines` must be sorted by event index.
fn line_for_event(lines: &[LogLine], event: usize) -> Option<&LogLine> {
    lines
        .binary_search_by_key(&Some(event), |line| line.event_index)
        .ok()
        .map(|index| &lines[index])
}
