//! Decides where the clock of a single update stops.

use locksim_analysis::Run;
use locksim_analysis::live::{OpenRun, pause_until};
use locksim_model::engine::StepBudget;
use locksim_model::{Interval, Time, Trace};

use crate::diagram::pending::QUICK_SCENE_MAX_STEPS;

/// Returns where within `span` the clock stops, if nothing happens in the `stand_in` after `last`.
pub fn stop_after(open: &OpenRun, stand_in: &Run, span: Interval, last: Time) -> Time {
    // The last write needs some width in the diagram before another can replace it.
    let settled = (last + last.since(span.from) / 5).min(span.to);
    let earliest = if last > span.from { settled } else { span.from + OpenRun::IDLE_DURATION };
    if open.needs_end() { extend_until_decided(open, stand_in, span, earliest) } else { earliest }
}

/// Doubles the time from the start of `span` to `stop` until ending the open faults there has the
/// stand-in's outcome. The timers of a paused client can still be running, and the trace shows them only
/// when it resumes. Gives up if the reruns would block the page.
fn extend_until_decided(open: &OpenRun, stand_in: &Run, span: Interval, mut stop: Time) -> Time {
    let budget = StepBudget::of(QUICK_SCENE_MAX_STEPS);
    while stop < span.to {
        let ended = open.ended_after(stand_in, stop);
        let trace = Trace::with_budget(ended.setup(), &budget);
        if budget.is_exhausted() || !is_ended_early(&Run::from_trace(&ended, trace), stand_in) {
            break;
        }
        stop = (stop + pause_until(span.from, stop)).min(span.to);
    }
    stop
}

/// Returns whether the faults of `run` end too early to see what the stand-in shows: it loses nothing,
/// and storage treats its writes differently.
pub fn is_ended_early(run: &Run, stand_in: &Run) -> bool {
    let outcome = |run: &Run| {
        let rejected = run.rejected_writes.first().map(|rejected| rejected.write.client);
        // Behind a pool, chance decides whether a release works, and so who else gets to write.
        let accepted =
            if run.setup().profile().is_pooled() { None } else { Some(run.accepted_writes.len()) };
        (accepted, rejected, run.last_lost_update().is_some())
    };
    run.last_lost_update().is_none() && outcome(run) != outcome(stand_in)
}
