//! Paces a played run from one action to where its clock stops.

use locksim_analysis::Run;
use locksim_analysis::live::{Action, OpenRun, TICK};
use locksim_model::{Duration, Interval, Time};

use super::cues::{Cue, cues_within, schedule};
use super::stop::stop_after;
use super::{Horizon, LiveRun};
use crate::diagram::clock::LOOKING_MS;
use crate::diagram::story::{Keyframe, all_keyframes};
use crate::text::{intro_caption, played};

/// A run that needs more than this many times its first horizon gets an axis with breaks.
const MAX_LINEAR_GROWTH: u64 = 8;

/// The reason that the clock of a played run starts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Occasion {
    /// The run has no faults yet, and invites the reader to add some.
    Invitation,
    /// The reader has acted.
    Action(Action),
    /// The clock had stopped, and the reader wants to watch a leader or a job for longer.
    Continuation,
}

impl LiveRun {
    /// Paces a played run, whose stand-in is `run`. `before` is the live run that has led here, with the
    /// playback time that it has reached. Its captions up to there stay as they are.
    pub fn of_played(
        open: OpenRun,
        run: &Run,
        occasion: Occasion,
        before: Option<(&LiveRun, f64)>,
    ) -> LiveRun {
        let now = open.acted_at();
        let keyframes = all_keyframes(run, played::event_caption);
        let (mut cues, start_ms) = match before {
            Some((live, elapsed_ms)) => (live.reached(elapsed_ms).to_vec(), elapsed_ms + 1.0),
            None => past(run, &keyframes, now),
        };
        let own = match occasion {
            Occasion::Action(action) => keyframe_of(action, run, &keyframes, now),
            Occasion::Invitation | Occasion::Continuation => None,
        };
        let opening = match (occasion, own) {
            (_, Some(keyframe)) => keyframe.caption.clone(),
            (Occasion::Action(action), None) => played::quiet_action_caption(action, run, now),
            (Occasion::Invitation, None) => played::invitation(run, now),
            (Occasion::Continuation, None) => played::CONTINUATION.into(),
        };

        // What an action causes immediately shares its instant.
        let own_event = own.and_then(|keyframe| keyframe.event);
        let span = Interval { from: now, to: open.limit() };
        let mut ahead = cues_within(
            run,
            &keyframes,
            Interval { from: now.max(Time::ZERO + TICK) - TICK, ..span },
        );
        ahead.retain(|cue| cue.at > now || (own_event.is_some() && cue.event > own_event));
        let all = ahead.clone();
        let mut ahead = without_repetitions(ahead);
        let last = ahead.last().map_or(now, |cue| cue.at);
        let stop = stop(&open, run, span, last).max(last + TICK);
        // The job at which the clock stops has the caption of its start, although that repeats.
        if run.workload().is_scheduled()
            && let Some(tenure) = run.tenure_at(stop)
        {
            let is_in_job = |cue: &Cue| last < cue.at && (tenure.span.from..stop).contains(&cue.at);
            ahead.extend(all.into_iter().filter(is_in_job).take(1));
        }
        ahead.insert(0, Cue::new(now, Some(opening)));
        ahead.push(Cue::new(stop, Some(played::stop_caption(run, stop))));
        let duration_ms = schedule(&mut ahead, start_ms, LOOKING_MS);
        cues.append(&mut ahead);

        let horizon = horizon(run, before.map(|(live, _)| live.horizon), stop);
        LiveRun { open, cues, horizon, start_ms, duration_ms }
    }
}

/// Returns the cues before the first action at `now`, and the playback time at which they end.
fn past(run: &Run, keyframes: &[Keyframe], now: Time) -> (Vec<Cue>, f64) {
    let mut cues = cues_within(run, keyframes, Interval { from: Time::ZERO, to: now });
    let intro = Some(intro_caption(run.workload()).to_string());
    cues.insert(0, Cue::new(Time::ZERO, intro.clone()));
    // A further caption tells when the last one has had its time.
    cues.push(Cue::new(now, intro));
    let end_ms = schedule(&mut cues, 0.0, LOOKING_MS);
    cues.pop();
    (cues, end_ms)
}

/// Returns the keyframe of the event with which `action` takes effect at `now`, if it has one.
fn keyframe_of<'a>(
    action: Action,
    run: &Run,
    keyframes: &'a [Keyframe],
    now: Time,
) -> Option<&'a Keyframe> {
    let faults = run.trace.causes.faults.iter();
    let mut own =
        faults.filter(|observed| observed.fault.has_same_kind_and_target(&action.fault()));
    let event = match action {
        Action::Start(_) => own.rfind(|effect| effect.span.from == now).map(|effect| effect.event),
        Action::End(_) => own.rfind(|effect| effect.span.from <= now).and_then(|own| own.end_event),
    }?;
    keyframes.iter().find(|keyframe| (keyframe.at, keyframe.event) == (now, Some(event)))
}

/// Drops each caption that differs from an earlier one only in its numbers, so that the clock stops where
/// the run begins to repeat itself.
fn without_repetitions(mut cues: Vec<Cue>) -> Vec<Cue> {
    let mut seen: Vec<String> = Vec::new();
    cues.retain(|cue| {
        let Some(caption) = &cue.caption else { return true };
        let words: String = caption.chars().filter(|letter| !letter.is_ascii_digit()).collect();
        let is_new = !seen.contains(&words);
        if is_new {
            seen.push(words);
        }
        is_new
    });
    // The flight of a write is pointless without the caption of its arrival.
    while cues.pop_if(|cue| cue.caption.is_none()).is_some() {}
    cues
}

/// Returns where within `span` the clock stops, if the last caption is at `last`. A job stops just after
/// it has begun, where there is most to break.
fn stop(open: &OpenRun, run: &Run, span: Interval, last: Time) -> Time {
    if !run.is_recurring() {
        let ends = run.attempts().map(|attempt| attempt.finished_at);
        let last = ends.filter(|end| *end < span.to).fold(last, Time::max);
        return stop_after(open, run, span, last);
    }

    let setup = run.setup();
    let stop = match setup.workload.period() {
        Some(period) => {
            let starts = run.attempts().filter_map(|attempt| attempt.acquired_at);
            let stops =
                starts.filter(|at| *at > span.from).map(|at| at + setup.max_work_duration() / 10);
            stops.filter(|stop| *stop >= last).min().unwrap_or(last + period / 2)
        }
        None => last + OpenRun::IDLE_DURATION,
    };
    stop.min(span.to).min(run.trace.end)
}

/// Returns a horizon that covers `stop`. A linear one only ever doubles, so that it seldom changes, and does
/// not tell when the clock will stop.
fn horizon(run: &Run, before: Option<Horizon>, stop: Time) -> Horizon {
    let setup = run.setup();
    let work = setup.max_work_duration().max(Duration::from_millis(500));
    let first = setup.profile().beyond_lease() + work * setup.clients.count().into();
    let needed = stop.since(Time::ZERO);
    if run.workload().is_scheduled() || needed > first * MAX_LINEAR_GROWTH {
        return Horizon::Fitted(stop + work);
    }

    let mut end = match before {
        Some(Horizon::Linear(end)) => end.since(Time::ZERO),
        Some(Horizon::Fitted(_)) | None => first,
    };
    while end < needed {
        end = end * 2;
    }
    Horizon::Linear(Time::ZERO + end)
}
