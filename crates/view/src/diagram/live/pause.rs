//! *Pause A yourself*, which is one more way to set `pause`.

use locksim_analysis::Run;
use locksim_analysis::live::{OpenRun, TENTH, TICK};
use locksim_model::{ClientId, Interval, StorageCheckKind, Time};
use locksim_params::{PauseMeaning, Resolved};

use super::cues::{Cue, cues_within, schedule};
use super::stop::{is_ended_early, stop_after};
use super::{Horizon, LiveRun};
use crate::diagram::scene::Placement;
use crate::diagram::story::select_keyframes;
use crate::text::live::{self, ClockStopReason};

/// Returns whether `run` is a single update whose scenario pauses client A.
pub fn has_pause(run: &Resolved) -> bool {
    !run.params().workload.repeats() && run.params().pause_meaning() == Some(PauseMeaning::Pause)
}

/// Returns whether the reader can pause client A: the run [has a pause](has_pause), and reaches it.
pub fn can_pause(run: &Run) -> bool {
    has_pause(&run.resolved) && run.scenario_pause().is_some()
}

/// Returns whether to offer a longer pause after the reader has resumed A in `run`.
///
/// If A writes before the next holder, its own write is lost, which fencing does not prevent. That is
/// an outcome in its own right, but the first page is on its way to fencing.
pub fn invites_longer_pause(run: &Run, stand_in: &Run, placement: Placement) -> bool {
    let loses_own_write = |run: &Run| run.overwritten_clients().contains(&ClientId::A);
    let leads_to_fencing =
        placement == Placement::Page && run.params().storage == StorageCheckKind::Unchecked;
    is_ended_early(run, stand_in)
        || (leads_to_fencing && loses_own_write(run) && !loses_own_write(stand_in))
}

impl LiveRun {
    /// Paces the [pause of a scenario](OpenRun::of_scenario), whose stand-in is `run`. Returns `None` if
    /// that does not reach its pause.
    pub fn of_pause(open: OpenRun, run: &Run) -> Option<LiveRun> {
        let pause = run.scenario_pause()?;
        let (stop, reason) = stop(&open, run, Interval { to: pause.to - TICK, ..pause });

        let mut cues = cues_within(run, &select_keyframes(run), pause);
        cues.retain(|cue| cue.at < stop);
        cues.insert(0, Cue::new(pause.from, Some(live::start_caption(run, pause.from))));
        cues.push(Cue::new(stop, Some(live::stop_caption(run, stop, reason))));

        let duration_ms = schedule(&mut cues, 0.0, 0.0);
        let horizon = Horizon::Linear(stop + TENTH + run.end.since(pause.to));
        Some(LiveRun { open, cues, horizon, start_ms: 0.0, duration_ms })
    }
}

/// Returns when and why the clock stops within `span`.
fn stop(open: &OpenRun, run: &Run, span: Interval) -> (Time, ClockStopReason) {
    let finished = run.first_attempts.iter().skip(1).map(|other| other.finished_at).max();
    let finished = finished.unwrap_or(span.from);
    let held = run.tenure_at(span.from + OpenRun::IDLE_DURATION);
    let is_held_throughout =
        held.is_some_and(|tenure| tenure.client == ClientId::A && tenure.span.to > span.to);

    if !run.setup().profile().expires() && is_held_throughout {
        // A waiter may still give up.
        (stop_after(open, run, span, span.from), ClockStopReason::NothingExpires)
    } else if finished > span.to {
        (span.to, ClockStopReason::Limit)
    } else {
        // A client that gives up early leaves the expiry to wait for, and any grace period after it.
        let own = run.tenures.iter().filter(|tenure| tenure.client == ClientId::A);
        let ends = own.map(|tenure| tenure.span.to).chain(run.first_attempts[0].lock_lost_at);
        let last = ends.filter(|end| *end < span.to).fold(finished.max(span.from), Time::max);
        (stop_after(open, run, span, last), ClockStopReason::OthersFinished)
    }
}
