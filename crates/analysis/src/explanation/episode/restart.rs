//! The step in which a new process replaces that of a holder.

use locksim_model::activity::{Activity, Blocker};
use locksim_model::{Duration, Interval};

use crate::explanation::chain::Chain;
use crate::explanation::downtime::MIN_REPORTED_DELAY;
use crate::explanation::holder::Holder;
use crate::explanation::step::{NewProcess, ProcessStart, Step, StepKind};
use crate::run::Run;

/// Returns the step for the restart of `holder`, unless `chain` leaves out its exit, or the sentence
/// about that exit already covers the restart.
pub(super) fn new_process(holder: &Holder, chain: &Chain) -> Option<Step> {
    let Holder { run, client, tenure, .. } = *holder;
    let first = holder.halting_fault()?;
    // A crash can follow a hang, or overtake a shutdown.
    let exit = run.trace.causes.faults.iter().rfind(|exit| {
        exit.fault.kind.ends_process()
            && first.event <= exit.event
            && holder.attempt.includes(&run.trace.events[exit.event])
    })?;
    let event = exit.end_event?;
    let at = exit.span.to;

    let first_instant = Interval { from: at, to: at + Duration::from_micros(1) };
    let mut activities = run.trace.causes.activities_in(client, first_instant);
    let is_waiting = activities.any(|own| matches!(own.activity, Activity::Waiting(_)));
    let mut blocked = run.waits(client, Interval { from: at, to: tenure.span.to.max(at) });
    let start = if tenure.belongs_to(run.trace.events[event].process_of(client)) {
        ProcessStart::InheritsLock
    } else if !is_waiting {
        ProcessStart::Idles
    } else if blocked.any(|(blocker, wait)| {
        blocker == Blocker::Holder(client) && wait.span.duration() >= MIN_REPORTED_DELAY
    }) {
        ProcessStart::WaitsForOldLock
    } else {
        ProcessStart::RequestsLock
    };

    // The sentence for the main fault leaves the restart to this step, unlike that for a complication.
    let is_main_fault =
        |part: &&Step| matches!(part.kind, StepKind::Disruption(..)) && part.event == exit.event;
    let is_surprising = matches!(start, ProcessStart::InheritsLock | ProcessStart::WaitsForOldLock);
    if !chain.parts().iter().any(is_main_fault) && !(is_surprising && chain.names(exit)) {
        return None;
    }
    let last_activity = run.trace.causes.activity_before(client, at);
    let kills_writer = last_activity.is_some_and(|own| own.activity == Activity::Writing);
    let process = NewProcess {
        exit: exit.fault.kind,
        downtime: exit.span.duration(),
        start,
        kills_writer,
        is_brief: false,
    };
    Some(Step { event, kind: StepKind::Restart(client, process) })
}

/// Shortens the restart in a chain that has a single step. Unless it concerns the old lock, it moves to
/// the exit, so that the step does not run ahead of those after it.
pub(super) fn shorten(chain: &mut Chain, run: &Run) {
    for Step { event, kind } in &mut chain.complications {
        let StepKind::Restart(_, process) = kind else { continue };
        process.is_brief = true;
        let mut exits = run.trace.causes.effects().filter(|exit| exit.fault.kind == process.exit);
        if matches!(process.start, ProcessStart::RequestsLock | ProcessStart::Idles)
            && !process.kills_writer
            && let Some(exit) = exits.find(|exit| exit.end_event == Some(*event))
        {
            *event = exit.event;
        }
    }
}
