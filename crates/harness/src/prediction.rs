//! The model's prediction for a real run.

use locksim_model::{EventKind, Outcome, Period, RunEnd, Setup, Trace};

/// Returns the trace that the model predicts for `setup`. A real run executes a scheduled job only
/// once, so the trace is truncated where the second job period begins.
pub fn predicted_trace(setup: &Setup) -> Trace {
    let mut trace = Trace::of(*setup);
    let second_period = EventKind::PeriodBegan { period: Period::FIRST.next() };
    if let Some(index) = trace.events.iter().position(|event| event.kind == second_period) {
        trace.events.truncate(index);
        trace.end = trace.events.last().map_or(trace.end, |event| event.at);
        let end = RunEnd { at: trace.end, guarantee: setup.guarantee(), ..RunEnd::default() };
        trace.outcome = Outcome::from_events(&trace.events, end);
    }
    trace
}
