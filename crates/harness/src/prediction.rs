//! The run that the model predicts for a real one.

use locksim_model::{EventKind, Outcome, Period, RunEnd, Setup, Trace};

/// Returns the model's run as far as a real run follows it, which for a scheduled job is the first period.
pub fn predicted_trace(setup: &Setup) -> Trace {
    let mut trace = Trace::of(*setup);
    let second = EventKind::PeriodBegan { period: Period::FIRST.next() };
    if let Some(index) = trace.events.iter().position(|event| event.kind == second) {
        trace.events.truncate(index);
        trace.end = trace.events.last().map_or(trace.end, |event| event.at);
        let end = RunEnd { at: trace.end, guarantee: setup.guarantee(), ..RunEnd::default() };
        trace.outcome = Outcome::from_events(&trace.events, end);
    }
    trace
}
